#include "sim/run/impact/evidence.h"

#include <algorithm>
#include <utility>

#include "model/invariants/invariant.h"
#include "sim/run/impact/mechanisms.h"

namespace sim {
namespace {

template <typename Finding>
bool is_about_lost_metadata(const model::Fact& fact) {
  const auto* finding = std::get_if<Finding>(&fact);
  return finding != nullptr && model::row_of(finding->invariant).name == "quorum-leader-complete";
}

}  // namespace

Evidence::Evidence(const model::ClusterConfig& config)
    : statuses(config.partitions.size()),
      nodes(config.node_count()),
      redundancy(statuses.size()),
      lagging_(statuses.size()) {}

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
    auto& preferred = routes[{node, source->partition}].replicas;
    if (!preferred.empty() && preferred.rbegin()->second != source->broker) preferred[at] = model::kNoNode;
  } else if (const auto* redirect = std::get_if<model::ReadReplicaPreferred>(&fact)) {
    routes[{node, redirect->partition}].replicas[at] = redirect->broker;
  } else if (const auto* leads = std::get_if<model::BecameLeader>(&fact)) {
    replicas[{node, leads->partition}].roles.push_back({at, leads->leader_epoch, true});
  } else if (const auto* follows = std::get_if<model::BecameFollower>(&fact)) {
    replicas[{node, follows->partition}].roles.push_back({at, follows->leader_epoch, false});
  } else if (const auto* refusal = std::get_if<model::RequestFenced>(&fact)) {
    if (refusal->has_partition && refusal->error == model::ErrorCode::unknown_leader_epoch)
      replicas[{refusal->sender, refusal->partition}].early_fetches.push_back(at);
    if (refusal->has_partition && refusal->error == model::ErrorCode::fenced_leader_epoch)
      replicas[{refusal->sender, refusal->partition}].late_fetches.push_back(at);
  } else if (const auto* refused = std::get_if<model::RegistrationRefused>(&fact)) {
    if (refused->error == model::ErrorCode::duplicate_broker_registration) of(node).refused_registrations.push_back(at);
  } else if (const auto* member = std::get_if<model::QuorumRoleChanged>(&fact)) {
    using enum model::QuorumRole;
    if (std::exchange(of(node).role, member->role) == follower &&
        (member->role == prospective || member->role == candidate))
      fetch_timeouts.push_back(at);
  } else if (std::holds_alternative<model::BelievesController>(fact)) {
    controllers[at] = node;
  } else if (const auto* quorum = std::get_if<model::VotersChanged>(&fact)) {
    voters[at] = quorum->voters;
  } else if (const auto* eligible = std::get_if<model::ElrChanged>(&fact)) {
    eligible_replicas[eligible->partition][at] = *eligible;
  } else if (const auto* topic = std::get_if<model::TopicConfigChanged>(&fact)) {
    unclean_settings[topic->topic][at] = topic->unclean_leader_election_enable;
  } else if (std::holds_alternative<model::StartFailed>(fact)) {
    of(node).failed_starts.push_back(at);
  } else if (std::holds_alternative<model::MetadataLogLost>(fact)) {
    of(node).metadata_losses.push_back(at);
    of(node).metadata_regained.reset();
  } else if (std::holds_alternative<model::MetadataHighWatermarkMoved>(fact)) {
    of(node).metadata_regained = of(node).metadata_regained.value_or(at);
  } else if (std::holds_alternative<model::ProducerFailed>(fact) ||
             std::holds_alternative<model::ConsumerFailed>(fact) || std::holds_alternative<model::MemberFailed>(fact)) {
    of(node).fatal_errors.push_back(at);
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
  } else {
    on_group_fact(at, node, fact);
  }
}

void Evidence::on_group_fact(Time at, model::NodeId node, const model::Fact& fact) {
  if (const auto* assigned = std::get_if<model::PartitionAssigned>(&fact)) {
    groups[assigned->group].owners[assigned->partition][at] = node;
  } else if (std::holds_alternative<model::PartitionsRevoked>(fact)) {
    of(node).revocations.push_back(at);
  } else if (const auto* removed = std::get_if<model::MemberRemoved>(&fact)) {
    // The group does not notice what a deposed coordinator does.
    const std::vector<PartitionStatus>& past = statuses[model::index(removed->partition)];
    if (!past.empty() && past.back().leader != node) return;
    of(removed->consumer).removals.push_back(at);
    if (removed->reason == model::RemovalReason::session_expired) of(removed->consumer).session_ends.push_back(at);
  } else if (const auto* awaited = std::get_if<model::MemberAwaited>(&fact)) {
    groups[awaited->group].awaited[at] = awaited->consumer;
  } else if (const auto* changed = std::get_if<model::GroupStateChanged>(&fact)) {
    groups[changed->group].awaited[at] = model::kNoNode;
    groups[changed->group].states[at] = changed->state;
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

void Harmed::extend(const Harmed& more) {
  from = std::min(from, more.from);
  until = std::max(until, more.until);
  ended = ended && more.ended;
  records += more.records;
  longest_wait = std::max(longest_wait, more.longest_wait);
  if (more.stall() > stall()) std::tie(stall_from, stall_until) = std::pair(more.stall_from, more.stall_until);
}

Harmed& Evidence::add(Harmed more) {
  const auto [latest, is_first] = latest_.try_emplace({more.kind, more.node, more.partition}, 0);
  more.is_blocked = more.stall() >= kLate && more.stall() * 2 >= more.longest_wait;
  if (!is_first) {
    Harmed& known = harmed[latest->second];
    const model::Duration pause = counts_records(more.kind) ? kLate : model::Duration{};
    const bool is_backlog = known.is_blocked && more.from <= known.stall_until;
    if (more.from <= known.until + pause && known.from <= more.until + pause &&
        (is_backlog || known.is_blocked == more.is_blocked)) {
      known.extend(more);
      return known;
    }
  }
  latest->second = harmed.size();
  if (more.kind == EpisodeKind::writes_slow) routes[{more.node, more.partition}].waits.push_back(harmed.size());
  return harmed.emplace_back(more);
}

void Evidence::on_report(Time at, model::NodeId client, const model::ClientReport& report) {
  NodeEvents& own = of(client);
  if (const auto* link = std::get_if<model::LinkChanged>(&report)) {
    own.links[link->is_to_coordinator ? model::kNoNode : link->broker][at] = *link;
    const bool was_asked = !own.metadata_sources.empty() && own.metadata_sources.rbegin()->second == link->broker;
    if (was_asked && !link->is_to_coordinator) own.metadata_sources[at] = model::kNoNode;
  } else if (const auto* timeout = std::get_if<model::TimedOut>(&report)) {
    const auto& [since, state] = *own.links.at(timeout->is_to_coordinator ? model::kNoNode : timeout->broker).rbegin();
    const bool is_open = timeout->state == model::LinkState::open;
    const model::Limit limit = is_open ? timeout->limit : state.limit;
    // A client notices a timeout only when its thread wakes, which may take as long again.
    const Time began = is_open ? std::max(since, at - model::milliseconds(limit.value) * 2 - kLate) : since;
    timeouts.push_back(
        {at, client, timeout->broker, !is_open, began, limit.setting, limit.value, timeout->is_to_coordinator});
  } else if (const auto* known = std::get_if<model::LeaderKnown>(&report)) {
    routes[{client, known->partition}].leaders[at] = known->leader;
  } else if (const auto* asked = std::get_if<model::MetadataAsked>(&report)) {
    own.metadata_sources[at] = asked->broker;
  } else if (const auto* metadata = std::get_if<model::MetadataReceived>(&report)) {
    own.metadata_sources[at] = model::kNoNode;
    own.metadata_age = metadata->age;
    if (!metadata->brokers.empty()) own.brokers[at] = metadata->brokers;
  } else if (std::holds_alternative<model::MetadataExpired>(report)) {
    own.metadata_expiries.push_back(at);
  } else if (std::holds_alternative<model::PollIntervalExceeded>(report)) {
    own.poll_expiries.push_back(at);
  } else if (const auto* logged = std::get_if<model::ErrorLogged>(&report)) {
    const bool is_own = !timeouts.empty() && timeouts.back().at == at && timeouts.back().client == client;
    std::vector<Time>& times = own.errors[{logged->error, is_own}];
    if (times.empty() || times.back() + kNoticed <= at) times.push_back(at);
  } else if (const auto* waits = std::get_if<model::ServerWaits>(&report)) {
    if (own.needs.empty() || own.needs.rbegin()->second.need != waits->need) own.needs[at] = *waits;
  } else if (const auto* failure = std::get_if<model::GaveUp>(&report)) {
    own.failures.emplace_back(at, *failure);
  } else if (const auto* writes = std::get_if<model::WritesBegin>(&report)) {
    own.acks = writes->acks;
    on_start(at, client);
  } else if (const auto* reads = std::get_if<model::ReadsBegin>(&report)) {
    own.session = reads->session;
    own.poll_interval = reads->poll_interval;
    own.offsets = reads->offsets.value_or(own.offsets);
    on_start(at, client);
  }
}

// A new process knows nothing.
void Evidence::on_start(Time at, model::NodeId client) {
  NodeEvents& own = of(client);
  own.starts.push_back(at);
  own.metadata_sources[at] = model::kNoNode;
  own.brokers[at] = {};
  for (auto& [broker, states] : own.links) states[at] = {broker, model::LinkState::closed};
  for (auto route = routes.lower_bound({client, {}}); route != routes.end() && route->first.first == client; ++route)
    route->second.leaders[at] = route->second.replicas[at] = model::kNoNode;
}

void Evidence::on_append(Time at, model::NodeId broker, const model::RecordsAppended& append,
                         const model::Replicas& isr) {
  std::vector<Lagging>& lagging = lagging_[model::index(append.partition)];
  if (const auto own = std::ranges::find(lagging, broker, &Lagging::follower); own != lagging.end()) {
    if (at - own->since >= kLate / 2) replicas[{broker, append.partition}].stalls[at] = own->since;
    lagging.erase(own);
  }
  if (!append.as_leader) return;
  for (const model::NodeId member : isr) {
    if (member != broker && std::ranges::count(lagging, member, &Lagging::follower) == 0)
      lagging.push_back({member, at});
  }
}

void Evidence::on_holder(Time at, model::PartitionId partition, model::NodeId follower) {
  if (const auto known = holders_.find(partition); known != holders_.end()) {
    const auto [holder, since] = known->second;
    if (holder == follower) return;
    if (at - since >= kNoticed) replicas[{holder, partition}].holds[at] = since;
    holders_.erase(known);
  }
  if (follower != model::kNoNode) holders_[partition] = {follower, at};
}

void Evidence::on_end(Time at) {
  redundancy.on_end(at);
  while (!holders_.empty()) on_holder(at, holders_.begin()->first, model::kNoNode);
  for (std::size_t i = 0; i < lagging_.size(); ++i) {
    while (!lagging_[i].empty()) on_append(at, lagging_[i].front().follower, {model::partition_id(i)}, {});
  }
}

bool is_within(const Periods& periods, Time at, Time& next) {
  const auto period = periods.upper_bound(at);
  if (period == periods.end()) return false;
  next = std::min(next, period->second > at ? period->second : period->first);
  return period->second <= at;
}

}  // namespace sim
