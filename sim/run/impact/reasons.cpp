// The part of the Diagnosis that finds the placements, settings and gaps behind an episode.
#include <algorithm>
#include <map>
#include <tuple>

#include "model/base/stable_sort.h"
#include "model/rules/gaps.h"
#include "sim/run/impact/diagnosis.h"

namespace sim {
namespace {

void add_reason(std::vector<EpisodeReason>& reasons, const EpisodeReason& reason) {
  if (std::ranges::count(reasons, reason.kind, &EpisodeReason::kind) == 0) reasons.push_back(reason);
}

bool is_open_during(const model::OpenGap& gap, Time from, Time until) {
  return gap.since.us <= until.us && (!gap.until || gap.until->us >= from.us);
}

bool has_kind(const ImpairmentIndex::Spans& spans, Impairment::Kind kind) {
  return std::ranges::any_of(spans, [&](const ImpairmentSpan* span) { return span->what.kind == kind; });
}

}  // namespace

RoleLoss Diagnosis::loss_of_leader(model::PartitionId partition, Time at) const {
  const PartitionStatus& status = statuses_from(partition, at).front();
  Spans own;
  index_.of_node(status.leader, at, at, own);
  if (status.leader != model::kNoNode)
    return has_kind(own, Impairment::Kind::paused) ? RoleLoss::paused : RoleLoss::missing;
  const auto still_leads = [&](model::NodeId replica) {
    const auto events = evidence_.replicas.find({replica, partition});
    if (events == evidence_.replicas.end()) return false;
    const auto next = std::ranges::upper_bound(events->second.roles, at, {}, &ReplicaEvents::Role::at);
    if (next == events->second.roles.begin() || !std::prev(next)->leads) return false;
    Spans since;
    index_.of_node(replica, std::prev(next)->at, at, since);
    return only(blocks, since).empty();
  };
  return model::has_any(status.replicas, still_leads) ? RoleLoss::in_metadata : RoleLoss::missing;
}

RoleLoss Diagnosis::loss_of_controller(Time at) const {
  Time unused;
  const model::NodeId* controller = value_at(evidence_.controllers, at, unused);
  if (controller == nullptr) return RoleLoss::missing;
  Spans own;
  of_broker(*controller, model::kNoNode, at, at, own);
  if (has_kind(own, Impairment::Kind::paused)) return RoleLoss::paused;
  std::size_t unreached = 0;
  for (std::size_t i = 1; i <= config_.brokers.size(); ++i) {
    Spans link;
    index_.of_link(*controller, model::node_id(i), at, at, link);
    if (has_kind(link, Impairment::Kind::cut)) ++unreached;
  }
  const bool is_cut_off =
      unreached > 0 && unreached + (config_.is_broker(*controller) ? 1U : 0U) == config_.brokers.size();
  return is_cut_off && only(blocks, own).empty() ? RoleLoss::unreached : RoleLoss::missing;
}

// An election takes a moment after the former holder has lost its role, so the ends of the episode do not count.
RoleLoss Diagnosis::role_loss_of(const Episode& episode) const {
  std::set<RoleLoss> losses;
  for (const std::int64_t tenths : {1, 5, 9}) {
    const Time at = episode.from + episode.length() * tenths / 10;
    if (episode.kind == EpisodeKind::no_controller) losses.insert(loss_of_controller(at));
    if (episode.kind != EpisodeKind::no_leader) continue;
    for (const model::PartitionId partition : episode.partitions) losses.insert(loss_of_leader(partition, at));
  }
  return losses.size() == 1 ? *losses.begin() : RoleLoss::missing;
}

bool Diagnosis::gap_at(model::GapId id, const Harmed& harmed) const {
  return std::ranges::any_of(gaps_, [&](const model::OpenGap& gap) {
    return gap.what.gap == id && is_open_during(gap, harmed.from, harmed.until);
  });
}

// Returns the commonest way in which the episode's records failed, and sets `middle` to the time of a typical failure.
EpisodeReason Diagnosis::of_failures(const Episode& episode, Time& middle) const {
  struct FailureCount {
    EpisodeReason reason;
    std::vector<Time> times;
  };
  std::map<std::tuple<model::ErrorCode, std::string_view, std::int64_t>, FailureCount> ways;
  for (const model::NodeId client : episode.clients) {
    const auto& all = evidence_.of(client).failures;
    auto next = std::ranges::lower_bound(all, episode.from, {}, [](const auto& one) { return one.first; });
    for (; next != all.end() && next->first <= episode.until; ++next) {
      const model::GaveUp& failure = next->second;
      FailureCount& way = ways[{failure.error, failure.limit.setting, failure.limit.value}];
      way.reason = {failure.was_blocked ? ReasonKind::send_blocked : ReasonKind::limit_expired,
                    client,
                    failure.partition,
                    failure.limit.setting,
                    failure.limit.value,
                    way.reason.count + failure.count,
                    failure.error};
      way.times.push_back(next->first);
    }
  }
  const auto most = std::ranges::max_element(ways, {}, [](const auto& way) { return way.second.reason.count; });
  if (most == ways.end()) return {};
  std::ranges::sort(most->second.times);
  middle = most->second.times[most->second.times.size() / 2] - model::microseconds(1);
  return most->second.reason;
}

void Diagnosis::add_placement(const Episode& episode, model::PartitionId partition, Time at,
                              std::vector<EpisodeReason>& reasons) const {
  const auto statuses = statuses_from(partition, at);
  if (statuses.empty()) return;
  const PartitionStatus& status = statuses.front();
  const std::int64_t replicas = std::ssize(status.replicas), minimum = status.min_insync_replicas;
  const bool is_wait =
      is_stop(episode.kind) || episode.kind == EpisodeKind::records_failed || episode.kind == EpisodeKind::no_leader;
  if (replicas == 1 && (episode.kind == EpisodeKind::records_lost || (is_wait && !status.is_led)))
    add_reason(reasons, {ReasonKind::one_replica, status.replicas.front(), partition});
  if (episode.impairments.empty() && episode.time_in(PhaseKind::slow_path) * 2 > episode.length()) {
    const model::NodeId far = farthest(episode.clients.front(), status);
    if (far != model::kNoNode)
      add_reason(reasons, {ReasonKind::long_link, far, partition, {}, latency(status.leader, far).us / 1'000});
  }
  const bool needs_minimum = episode.kind == EpisodeKind::records_failed
                                 ? evidence_.of(episode.clients.front()).acks == model::Acks::all
                                 : episode.time_in(PhaseKind::isr_growth) * 2 > episode.length();
  if (!status.is_below_min_isr || !status.is_led || !needs_minimum) return;
  if (replicas < minimum || (replicas == minimum && replicas > 1)) {
    add_reason(reasons, {replicas < minimum ? ReasonKind::too_few_replicas : ReasonKind::no_spare_replica,
                         model::kNoNode, partition, "min.insync.replicas", minimum, replicas});
  }
  for (const model::NodeId replica : model::without(status.replicas, status.isr)) {
    Spans found;
    of_broker(replica, status.leader, at - kLate, at + kLate, found);
    if (config_.data_takes_time && only(blocks, found).empty())
      add_reason(reasons, {ReasonKind::replica_copying, replica, partition});
  }
}

void Diagnosis::add_read_replica(const Episode& episode, model::PartitionId partition, Time at,
                                 std::vector<EpisodeReason>& reasons) const {
  const model::NodeId client = episode.clients.front();
  Time unused;
  const model::NodeId* replica = value_at(route_of(client, partition).replicas, at, unused);
  if (replica == nullptr || *replica == model::kNoNode) return;
  Spans found;
  index_.of_link(client, *replica, at, at, found);
  const model::Limit age = evidence_.of(client).metadata_age;
  const auto statuses = statuses_from(partition, at);
  Spans own;
  for (const model::NodeId node : {client, *replica}) index_.of_node(node, at, at, own);
  if (!only(blocks, found).empty()) {
    add_reason(reasons, {ReasonKind::unreachable_replica, *replica, partition});
  } else if (!statuses.empty() && !statuses.front().isr.contains(*replica) && only(blocks, own).empty()) {
    if (is_referred_again(client, partition, *replica, episode.from, episode.until))
      add_reason(reasons, {ReasonKind::referred_again, *replica, partition});
    add_reason(reasons, {ReasonKind::stale_replica, *replica, partition, age.setting, age.value});
  }
}

void Diagnosis::add_offsets_topic(const Episode& episode, Time at, std::vector<EpisodeReason>& reasons) const {
  if (config_.unmet_offsets_replicas > 0)
    return add_reason(reasons, {ReasonKind::no_offsets_topic,
                                model::kNoNode,
                                {},
                                "offsets.topic.replication.factor",
                                config_.unmet_offsets_replicas,
                                std::ssize(config_.brokers)});
  Episode commits = episode;
  commits.phases = {{PhaseKind::isr_growth, episode.from, episode.until}};
  const model::PartitionId offsets =
      evidence_.of(std::ranges::find(episode.phases, PhaseKind::group_coordinator, &Phase::kind)->node).offsets;
  add_placement(commits, offsets, at, reasons);
  add_last_replica(episode, offsets, reasons);
}

void Diagnosis::add_oversized_records(const Episode& episode, std::vector<EpisodeReason>& reasons) const {
  for (std::size_t i = 0; i < config_.producers.size(); ++i) {
    const model::NodeId producer = config_.producer_id(i);
    const auto& failures = evidence_.of(producer).failures;
    if (failures.empty() || failures.back().second.error != model::ErrorCode::message_too_large) continue;
    const model::GaveUp& last = failures.back().second;
    const bool is_concerned =
        config_.is_consumer(episode.clients.front()) || std::ranges::contains(episode.clients, producer);
    if (is_concerned && std::ranges::binary_search(episode.partitions, last.partition))
      add_reason(reasons,
                 {ReasonKind::oversized_records, producer, {}, last.limit.setting, last.limit.value, 0, last.error});
  }
}

// Only a preferred election replaces a working leader by the first replica, and leaves the ISR as it is.
void Diagnosis::add_preferred_election(const Episode& episode, model::PartitionId partition,
                                       std::vector<EpisodeReason>& reasons) const {
  const auto statuses = statuses_from(partition, episode.from - kLate);
  for (std::size_t i = 1; i < statuses.size() && statuses[i].at <= episode.from + kLate; ++i) {
    const PartitionStatus &before = statuses[i - 1], &after = statuses[i];
    if (before.is_led && before.isr == after.isr && before.replicas == after.replicas &&
        before.leader != after.leader && after.leader == after.replicas.front())
      add_reason(reasons, {ReasonKind::preferred_election, after.leader, partition, "auto.leader.rebalance.enable", 1});
  }
}

std::vector<EpisodeReason> Diagnosis::reasons_of(const Episode& episode) const {
  std::vector<EpisodeReason> reasons;
  Time middle = episode.from + episode.length() / 2;
  const EpisodeReason limit =
      episode.kind == EpisodeKind::records_failed ? of_failures(episode, middle) : EpisodeReason{};
  const bool has_broker = !has_no_broker(episode, middle);
  if (!has_broker && (is_stop(episode.kind) || limit.count > 0)) reasons.push_back({ReasonKind::no_broker});
  std::vector<model::PartitionId> partitions = episode.worst_hit.empty() ? episode.partitions : episode.worst_hit;
  // Commits always need the minimum, whereas a topic may have no producer with acks=all.
  if (episode.kind == EpisodeKind::below_min_isr)
    model::stable_sort(partitions, {},
                       [&](model::PartitionId one) { return config_.topic_of(one).name != model::kOffsetsTopic; });
  for (const model::PartitionId partition : partitions) {
    if (has_broker) add_placement(episode, partition, middle, reasons);
    if (has_broker) add_last_replica(episode, partition, reasons);
    if (is_client_wait(episode.kind)) add_read_replica(episode, partition, middle, reasons);
    if (episode.faults.empty()) add_preferred_election(episode, partition, reasons);
  }
  if (episode.time_in(PhaseKind::group_coordinator) * 2 > episode.length()) add_offsets_topic(episode, middle, reasons);
  if (is_stop(episode.kind)) add_oversized_records(episode, reasons);
  std::vector<Phase> phases = episode.phases;
  if (limit.partition)
    phases = of({episode.kind, limit.node, *limit.partition, middle, middle + model::microseconds(1)}).phases;
  for (const Phase& phase : phases) {
    if (phase.kind == PhaseKind::bootstrap)
      add_reason(reasons,
                 {.kind = ReasonKind::only_dead_brokers, .node = phase.node, .gap = model::GapId::no_rebootstrap});
    const bool is_left_to_tcp = phase.kind == PhaseKind::connection_timeout && phase.setting.empty();
    if (is_left_to_tcp && gap_at(model::GapId::no_connect_timeout, {.from = phase.from, .until = phase.until}))
      add_reason(reasons, {.kind = ReasonKind::open_gap, .gap = model::GapId::no_connect_timeout});
  }
  // A bug is a reason for a lasting wait if it has kept a liveness invariant from holding in one of its partitions.
  for (const model::OpenGap& gap : gaps_) {
    if (episode.ended || !gap.what.has_partition || !is_open_during(gap, middle, episode.until) ||
        model::row_of(gap.what.gap).kind != model::GapKind::kafka_bug ||
        !std::ranges::binary_search(episode.partitions, gap.what.partition))
      continue;
    if (std::ranges::count(reasons, gap.what.gap, &EpisodeReason::gap) > 0) continue;
    for (std::size_t i = 0; i < model::invariants().size(); ++i) {
      if (model::contains(gap.suspended, i) && model::invariants()[i].kind == model::InvariantKind::liveness)
        add_reason(reasons, {.kind = ReasonKind::open_gap, .partition = gap.what.partition, .gap = gap.what.gap});
    }
  }
  for (const model::OpenGap& gap : gaps_) {
    const model::Gap& row = model::row_of(gap.what.gap);
    const bool prevents_election = row.kind == model::GapKind::kafka_bug && row.scope == model::GapScope::cluster &&
                                   row.damages.overlaps({model::Property::controller});
    if (episode.kind == EpisodeKind::no_controller && prevents_election && Time{gap.since.us} <= episode.until &&
        (!gap.until || Time{gap.until->us} > middle))
      add_reason(reasons, {.kind = ReasonKind::open_gap, .gap = gap.what.gap});
  }
  if (limit.count > 0) reasons.push_back(limit);
  return reasons;
}

}  // namespace sim
