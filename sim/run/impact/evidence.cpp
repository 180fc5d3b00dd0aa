#include "sim/run/impact/evidence.h"

#include <algorithm>
#include <utility>

#include "model/invariants/invariant.h"

namespace sim {
namespace {

model::Duration patience_of(const model::ClusterConfig& config, model::NodeId client) {
  if (config.is_producer(client)) return kLate + config.producer(client).linger;
  const model::ConsumerConfig& consumer = config.consumer(client);
  return consumer.fetch_min_bytes > 1 ? kLate + consumer.fetch_max_wait : kLate;
}

template <typename Finding>
bool is_about_lost_metadata(const model::Fact& fact) {
  const auto* finding = std::get_if<Finding>(&fact);
  return finding != nullptr && model::row_of(finding->invariant).name == "quorum-leader-complete";
}

}  // namespace

Evidence::Evidence(const model::ClusterConfig& config)
    : statuses(config.partitions.size()), nodes(config.node_count()), config_(config), last_served_(nodes.size()) {}

void Evidence::on_fact(Time at, model::NodeId node, const model::Fact& fact) {
  if (const auto* closed = std::get_if<model::ZkSessionClosed>(&fact)) {
    if (closed->expired) of(closed->owner).session_ends.push_back(at);
  } else if (const auto* changed = std::get_if<model::BrokerChanged>(&fact)) {
    if (changed->fenced) of(changed->broker).session_ends.push_back(at);
  } else if (const auto* registered = std::get_if<model::BrokerRegistered>(&fact)) {
    of(registered->broker).registrations.push_back(at);
  } else if (const auto* proposed = std::get_if<model::IsrShrinkProposed>(&fact)) {
    shrink_proposals[proposed->partition].push_back(at);
  } else if (const auto* source = std::get_if<model::FetchesFrom>(&fact)) {
    sources[{node, source->partition}][at] = source->broker;
  } else if (const auto* leads = std::get_if<model::BecameLeader>(&fact)) {
    replicas[{node, leads->partition}].roles.push_back({at, leads->leader_epoch, true});
  } else if (const auto* follows = std::get_if<model::BecameFollower>(&fact)) {
    replicas[{node, follows->partition}].roles.push_back({at, follows->leader_epoch, false});
  } else if (const auto* refusal = std::get_if<model::RequestFenced>(&fact)) {
    if (refusal->has_partition && refusal->error == model::ErrorCode::unknown_leader_epoch)
      replicas[{refusal->sender, refusal->partition}].early_fetches.push_back(at);
  } else if (const auto* refused = std::get_if<model::RegistrationRefused>(&fact)) {
    if (refused->error == model::ErrorCode::duplicate_broker_registration) of(node).refused_registrations.push_back(at);
  } else if (std::holds_alternative<model::BelievesController>(fact)) {
    controllers[at] = node;
  } else if (std::holds_alternative<model::MetadataLogLost>(fact)) {
    of(node).metadata_losses.push_back(at);
  } else if (std::holds_alternative<model::ProducerStarted>(fact) ||
             std::holds_alternative<model::ConsumerStarted>(fact)) {
    of(node).starts.push_back(at);
  } else if (const auto* stored = std::get_if<model::CommitStored>(&fact)) {
    NodeEvents& consumer = of(stored->consumer);
    consumer.last_commit_at = at;
    consumer.last_commit = stored->offset;
    consumer.has_failed_commit = false;
  } else if (std::holds_alternative<model::CoordinatorLost>(fact)) {
    of(node).has_failed_commit |= of(node).starts.size() == 1 || of(node).starts.back() < of(node).last_commit_at;
  } else if (const auto* loaded = std::get_if<model::CommitLoaded>(&fact)) {
    NodeEvents& consumer = of(loaded->consumer);
    if (consumer.has_failed_commit || loaded->offset < consumer.last_commit)
      consumer.commit_troubles[at] = consumer.last_commit_at;
  } else if (shows_lost_metadata(fact)) {
    metadata_lost = metadata_lost.value_or(at);
  }
}

bool shows_lost_metadata(const model::Fact& fact) {
  return is_about_lost_metadata<model::InvariantViolated>(fact) ||
         is_about_lost_metadata<model::InvariantSuspended>(fact);
}

void Evidence::on_status(model::PartitionId partition, PartitionStatus status) {
  std::vector<PartitionStatus>& past = statuses[model::index(partition)];
  const Time at = std::max(status.at, Time{0});
  if (!past.empty()) {
    status.at = past.back().at;
    if (status == past.back()) return;
    if (at == status.at) past.pop_back();
  }
  status.at = at;
  past.push_back(status);
}

void Evidence::on_load(model::NodeId node, Time at, model::Duration step, const BusyTimes& busy) {
  const BusyTimes before = std::exchange(of(node).busy, busy);
  const model::Duration network = std::max(busy.sending - before.sending, busy.receiving - before.receiving);
  const model::Duration disk = busy.disk - before.disk;
  if (std::max(network, disk) * 100 < step * kSaturatedPercent) return;
  const PhaseKind kind = network >= disk ? PhaseKind::network_limit : PhaseKind::disk_limit;
  std::vector<Saturation>& past = of(node).saturations;
  if (past.empty() || past.back().until != at - step || past.back().kind != kind) past.push_back({at - step, at, kind});
  past.back().until = at;
}

Harmed& Evidence::add(const Harmed& more) {
  const auto [latest, is_first] = latest_.try_emplace({more.kind, more.node, more.partition}, 0);
  if (is_first || harmed[latest->second].until + (counts_records(more.kind) ? kLate : model::Duration{}) < more.from) {
    latest->second = harmed.size();
    return harmed.emplace_back(more);
  }
  Harmed& known = harmed[latest->second];
  known.from = std::min(known.from, more.from);
  known.until = std::max(known.until, more.until);
  known.ended = more.ended;
  known.records += more.records;
  return known;
}

void Evidence::on_wait(model::NodeId client, model::PartitionId partition, Time since, Time at, Fate fate,
                       bool awaits_commit) {
  std::vector<Time>& served = last_served_[static_cast<std::size_t>(client)];
  const auto number = static_cast<std::size_t>(config_.partitions[model::index(partition)].number);
  if (served.size() <= number) served.resize(number + 1);
  since = std::max(since, Time{0});
  if (at - since >= kLate && at - since >= patience_of(config_, client)) {
    const EpisodeKind kind = config_.is_producer(client) ? EpisodeKind::writes_slow : EpisodeKind::reads_slow;
    Harmed& wait = add({kind, client, partition, since, at, fate != Fate::open});
    wait.longest_wait = std::max(wait.longest_wait, at - since);
    wait.awaits_commit = wait.awaits_commit || awaits_commit;
    const Time stalled = std::max(wait.from, served[number]);
    if (at - stalled > wait.stall_until - wait.stall_from) {
      wait.stall_from = stalled;
      wait.stall_until = at;
    }
  }
  if (fate == Fate::served) served[number] = at;
}

}  // namespace sim
