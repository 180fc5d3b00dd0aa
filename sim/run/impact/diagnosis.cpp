#include "sim/run/impact/diagnosis.h"

#include <algorithm>

#include "model/base/ensure.h"
#include "model/client/librdkafka.h"

namespace sim {
namespace {

Phase open_phase(PhaseKind kind, model::NodeId node = model::kNoNode) { return {kind, {}, kNoEnd, node}; }

Phase until_repair(const Impairment& impairment, model::NodeId node) {
  if (impairment.kind == Impairment::Kind::hung_disk) return open_phase(PhaseKind::hung_disk, node);
  return open_phase(impairment.is_of_link() ? PhaseKind::link_repair : PhaseKind::fault_end, node);
}

Phase timed_phase(PhaseKind kind, Time until, model::NodeId node, std::string_view setting, model::Duration value) {
  return {kind, {}, until, node, setting, value.us / 1'000};
}

ImpairmentIndex::Spans only(bool (*is_wanted)(const Impairment&), ImpairmentIndex::Spans spans) {
  std::erase_if(spans, [&](const ImpairmentSpan* span) { return !is_wanted(span->what); });
  return spans;
}

bool swallows_packets(const Impairment& one) {
  return one.kind == Impairment::Kind::no_power || one.kind == Impairment::Kind::cut;
}

model::NodeId other_end(const Impairment& impairment, model::NodeId leader) {
  return impairment.is_of_link() && impairment.node == leader ? impairment.peer : impairment.node;
}

}  // namespace

void blame(const ImpairmentIndex::Spans& spans, Causes& causes) {
  const ImpairmentIndex::Spans blocking = only(blocks, spans);
  for (const ImpairmentSpan* span : blocking.empty() ? spans : blocking) causes.insert(span->what);
}

void append_phase(std::vector<Phase>& phases, const Phase& next) {
  if (phases.empty() || phases.back().kind != next.kind || phases.back().node != next.node)
    return phases.push_back(next);
  phases.back().until = next.until;
}

Diagnosis::Diagnosis(const Plan& plan, const Evidence& evidence, const std::vector<ImpairmentSpan>& spans)
    : config_(plan.config), evidence_(evidence), index_(plan.config, spans, evidence) {
  if (!config_.is_kraft()) deciders_.push_back(model::kZooKeeper);
  for (std::size_t i = 1; i < config_.node_count(); ++i) {
    const model::NodeId node = model::node_id(i);
    if (config_.is_controller(node) || config_.voters.contains(node)) deciders_.push_back(node);
  }
  for (const Harmed& vacancy : evidence.vacancies)
    controller_changes_.insert(controller_changes_.end(), {vacancy.from, vacancy.until});
}

std::span<const PartitionStatus> Diagnosis::statuses_from(model::PartitionId partition, Time at) const {
  const std::vector<PartitionStatus>& past = evidence_.statuses[model::index(partition)];
  const auto next = std::ranges::upper_bound(past, at, {}, &PartitionStatus::at);
  return {next == past.begin() ? next : next - 1, past.end()};
}

bool Diagnosis::needs_isr(const Harmed& harmed) const {
  if (harmed.kind == EpisodeKind::below_min_isr || harmed.awaits_commit) return true;
  return config_.is_producer(harmed.node) && config_.producer(harmed.node).acks == model::Acks::all;
}

// A consumer with a rack may read from a follower.
model::NodeId Diagnosis::server_of(const Moment& now) const {
  const auto sources = evidence_.sources.find({now.harmed.node, now.harmed.partition});
  if (sources == evidence_.sources.end()) return now.status.leader;
  const auto next = sources->second.upper_bound(now.at);
  if (next == sources->second.begin()) return now.status.leader;
  const model::NodeId source = std::prev(next)->second;
  return now.status.isr.contains(source) ? source : now.status.leader;
}

Diagnosis::Spans Diagnosis::on_path(const Moment& now) const {
  const model::NodeId leader = now.status.leader, server = server_of(now);
  Spans found;
  index_.of_node(now.harmed.node, now.at, now.at, found);
  index_.of_node(server, now.at, now.at, found);
  index_.of_link(now.harmed.node, server, now.at, now.at, found);
  index_.of_link(leader, server, now.at, now.at, found);
  for (const model::NodeId member : now.status.isr) {
    if (needs_isr(now.harmed)) index_.of_node(member, now.at, now.at, found);
    if (needs_isr(now.harmed) || !now.status.is_led) index_.of_link(leader, member, now.at, now.at, found);
  }
  for (const model::NodeId decider : deciders_) {
    if (!now.status.is_led) index_.of_link(leader, decider, now.at, now.at, found);
  }
  return found;
}

void Diagnosis::of_broker(model::NodeId broker, model::NodeId leader, Time from, Time until, Spans& found) const {
  index_.of_node(broker, from, until, found);
  index_.of_link(broker, leader, from, until, found);
  for (const model::NodeId decider : deciders_) index_.of_link(broker, decider, from, until, found);
}

// An obstacle ends with its impairment, or when the partition no longer depends on the node or link.
Time Diagnosis::end_of_obstacle(const Moment& now, const ImpairmentSpan& obstacle) const {
  const model::NodeId leader = now.status.leader, other = other_end(obstacle.what, leader);
  for (const PartitionStatus& later : statuses_from(now.harmed.partition, now.at)) {
    if (later.at >= obstacle.until) break;
    const bool is_replaced = obstacle.what.touches(leader) && later.leader != leader;
    if (is_replaced || (now.status.isr.contains(other) && !later.isr.contains(other))) return later.at;
  }
  return obstacle.until;
}

Phase Diagnosis::session_phase(model::NodeId broker, Time until) const {
  if (config_.is_kraft())
    return timed_phase(PhaseKind::session_expiry, until, broker, "broker.session.timeout.ms",
                       config_.quorum.broker_session_timeout);
  return timed_phase(PhaseKind::session_expiry, until, broker, "zookeeper.session.timeout.ms",
                     config_.broker(broker).zookeeper_session_timeout);
}

Phase Diagnosis::eviction_phase(model::NodeId leader, model::NodeId follower, Time until) const {
  return timed_phase(PhaseKind::isr_eviction, until, follower, "replica.lag.time.max.ms",
                     config_.broker(leader).replica_lag_time_max);
}

std::optional<Phase> Diagnosis::without_controller(Time at, Causes& causes) const {
  Spans found;
  for (const model::NodeId decider : deciders_) of_broker(decider, model::kNoNode, at, at, found);
  if (!config_.is_kraft() && !only(blocks, found).empty()) {
    blame(found, causes);
    return open_phase(PhaseKind::fault_end, model::kZooKeeper);
  }
  const auto vacancy = std::ranges::upper_bound(evidence_.vacancies, at, {}, &Harmed::until);
  if (vacancy == evidence_.vacancies.end() || vacancy->from > at) return std::nullopt;
  const model::NodeId former = vacancy->node;
  Spans own;
  of_broker(former, model::kNoNode, vacancy->from, vacancy->from, own);
  blame(own, causes);
  blame(found, causes);
  const auto is_back_first = [&](const ImpairmentSpan* span) { return span->until == vacancy->until; };
  if (std::ranges::any_of(own, is_back_first)) return open_phase(PhaseKind::fault_end, former);
  if (!config_.is_kraft()) {
    const Time expiry = former == model::kNoNode ? kNoEnd : first_after(evidence_.of(former).session_ends, at);
    return expiry <= vacancy->until ? session_phase(former, expiry) : open_phase(PhaseKind::controller_election);
  }
  std::set<model::NodeId> absent;
  for (const ImpairmentSpan* span : only(blocks, found)) {
    if (!span->what.is_of_link() && config_.voters.contains(span->what.node)) absent.insert(span->what.node);
  }
  if (2 * absent.size() >= config_.voters.size()) return open_phase(PhaseKind::quorum_majority);
  // Followers wait for their fetch timeout only if the leader has disappeared without resigning.
  const auto is_sudden = [&](const ImpairmentSpan* span) { return span->from == vacancy->from; };
  const bool has_timed_out = at > vacancy->from + config_.quorum.controller_quorum_fetch_timeout;
  if (has_timed_out || std::ranges::none_of(only(blocks, own), is_sudden))
    return open_phase(PhaseKind::controller_election);
  return timed_phase(PhaseKind::controller_election, kNoEnd, model::kNoNode, "controller.quorum.fetch.timeout.ms",
                     config_.quorum.controller_quorum_fetch_timeout);
}

// Only the obstacles that last longest count: without the others, the wait would be just as long.
Phase Diagnosis::behind_obstacle(const Moment& now, const Spans& obstacles) const {
  const auto end_of = [&](const ImpairmentSpan* span) { return end_of_obstacle(now, *span); };
  const ImpairmentSpan& last = **std::ranges::max_element(obstacles, {}, end_of);
  const Time end = end_of(&last);
  for (const ImpairmentSpan* obstacle : obstacles) {
    if (end_of(obstacle) >= std::min(end, now.harmed.until) - kNoticed) now.causes.insert(obstacle->what);
  }
  const model::NodeId leader = now.status.leader;
  const bool is_replaced =
      last.what.touches(leader) && statuses_from(now.harmed.partition, end).front().leader != leader;
  const model::NodeId absent = is_replaced ? leader : other_end(last.what, leader);
  if (!config_.is_broker(absent)) return until_repair(last.what, absent);
  if (end == last.until) {
    const bool is_locked_out = last.what.kind == Impairment::Kind::down &&
                               first_after(evidence_.of(absent).refused_registrations, last.from) < end;
    return without_controller(now.at, now.causes)
        .value_or(is_locked_out ? session_phase(absent, end) : until_repair(last.what, absent));
  }

  // KRaft commits the fencing behind the changes of the partitions, sometimes a whole fetch later.
  const Time expiry = first_after(evidence_.of(absent).session_ends, last.from - model::microseconds(1));
  const bool expires = expiry <= end + kLate;
  const auto proposals = evidence_.shrink_proposals.find(now.harmed.partition);
  if (!is_replaced && proposals != evidence_.shrink_proposals.end()) {
    const Time proposal = first_after(proposals->second, last.from);
    const Phase eviction = eviction_phase(leader, absent, now.at < proposal ? proposal : end);
    // A new controller of an old release leaves a dead broker in the ISR, so the leader may act long after the expiry.
    if (proposal <= end && (expiry > end + kNoticed || (expiry < proposal && end - proposal < kNoticed)))
      return now.at < proposal ? eviction : without_controller(now.at, now.causes).value_or(eviction);
  }
  // ZooKeeper needs no controller to end a session, whereas a new KRaft controller starts every session anew.
  const bool awaits_expiry = expires && now.at < expiry;
  Spans of_zookeeper;
  index_.of_node(model::kZooKeeper, now.at, now.at, of_zookeeper);
  if (!awaits_expiry || config_.is_kraft() || !only(blocks, of_zookeeper).empty()) {
    if (const auto phase = without_controller(now.at, now.causes)) return *phase;
  }
  if (awaits_expiry) return session_phase(absent, expiry);
  return open_phase(is_replaced ? PhaseKind::leader_election : PhaseKind::other);
}

// The partition lacks a leader or members of its ISR. The causes are what keeps its replicas away now, or else what
// made them leave.
Phase Diagnosis::without_replicas(const Moment& now, Phase phase) const {
  const std::vector<PartitionStatus>& past = evidence_.statuses[model::index(now.harmed.partition)];
  for (const model::NodeId replica : now.status.replicas) {
    const auto serves = [&](const PartitionStatus& status) {
      return status.leader != model::kNoNode && status.isr.contains(replica);
    };
    if (serves(now.status)) continue;
    Spans found;
    of_broker(replica, now.status.leader, now.at, now.at, found);
    const PartitionStatus* left = &now.status;
    while (left != past.data() && !serves(*(left - 1))) --left;
    if (found.empty() && left != past.data()) of_broker(replica, (left - 1)->leader, left->at - kLate, left->at, found);
    blame(found, now.causes);
  }
  return phase;
}

std::optional<Phase> Diagnosis::until_timeout(const Moment& now) const {
  const Harmed& harmed = now.harmed;
  const auto& timeouts = evidence_.timeouts;
  auto timeout = std::ranges::upper_bound(timeouts, now.at, {}, &ClientTimeout::at);
  // A batch that expires at the timeout ends its wait at the same instant.
  for (; timeout != timeouts.end() && timeout->at <= harmed.stall_until; ++timeout) {
    if (timeout->client != harmed.node) continue;
    Spans found;
    const bool writes = config_.is_producer(harmed.node);
    const model::Duration limit =
        writes ? config_.producer(harmed.node).request_timeout : config_.consumer(harmed.node).request_timeout;
    // The fault that swallowed the request may be over by now.
    const Time sent = timeout->is_connecting ? now.at : std::min(now.at, timeout->at - limit);
    index_.of_node(timeout->broker, sent, now.at, found);
    index_.of_link(harmed.node, timeout->broker, sent, now.at, found);
    if (found.empty() && !now.status.replicas.contains(timeout->broker)) continue;
    blame(found, now.causes);
    if (timeout->is_connecting) return Phase{PhaseKind::connection_timeout, {}, timeout->at, harmed.node};
    if ((writes ? config_.producer(harmed.node).library : config_.consumer(harmed.node).library) ==
        model::Library::librdkafka) {
      // The new connection that followed the previous timeout has had no answer either.
      const auto earlier = std::ranges::lower_bound(
          timeouts, timeout->at - model::librdkafka::kApiVersionsTimeout - kLate, {}, &ClientTimeout::at);
      if (std::any_of(earlier, timeout, [&](const ClientTimeout& one) {
            return one.client == harmed.node && one.broker == timeout->broker;
          }))
        return Phase{PhaseKind::connection_timeout, {}, timeout->at, harmed.node};
      if (writes && config_.producer(harmed.node).delivery_timeout < limit)
        return timed_phase(PhaseKind::request_timeout, timeout->at, harmed.node, "message.timeout.ms",
                           config_.producer(harmed.node).delivery_timeout);
      return timed_phase(PhaseKind::request_timeout, timeout->at, harmed.node,
                         writes ? "socket.timeout.ms" : "consumer.socket.timeout.ms", limit);
    }
    // Brokers have a request.timeout.ms too, so the name has the prefix that --set needs.
    return timed_phase(PhaseKind::request_timeout, timeout->at, harmed.node,
                       writes ? "producer.request.timeout.ms" : "consumer.request.timeout.ms", limit);
  }
  if (harmed.node != model::kNoNode &&
      first_after(evidence_.of(harmed.node).hanging_connects, harmed.from) < harmed.until) {
    Spans found;
    for (std::size_t i = 1; i <= config_.brokers.size(); ++i) {
      index_.of_node(model::node_id(i), now.at, now.at, found);
      index_.of_link(harmed.node, model::node_id(i), now.at, now.at, found);
    }
    found = only(swallows_packets, found);
    blame(found, now.causes);
    if (!found.empty()) return open_phase(PhaseKind::connection_timeout, harmed.node);
  }
  return std::nullopt;
}

// The cluster is ready for the client.
Phase Diagnosis::at_client(const Moment& now) const {
  if (const auto phase = until_timeout(now)) return *phase;
  const Harmed& harmed = now.harmed;
  // A request to the former leader hangs until that broker answers, even though the partition has a new leader.
  const model::NodeId former = statuses_from(harmed.partition, harmed.stall_from).front().leader;
  Spans hanging;
  if (former != now.status.leader) of_broker(former, now.status.leader, now.at, now.at, hanging);
  index_.of_link(harmed.node, former, now.at, now.at, hanging);
  for (const ImpairmentSpan* span : only(blocks, hanging)) {
    const bool outlasts = span->until <= harmed.stall_until || (!harmed.ended && harmed.node != model::kNoNode);
    if (span->what.kind == Impairment::Kind::down || !outlasts) continue;
    now.causes.insert(span->what);
    return until_repair(span->what, former);
  }
  if (const Spans slow = only(slows, on_path(now)); !slow.empty()) {
    blame(slow, now.causes);
    const Impairment& first = slow.front()->what;
    return open_phase(PhaseKind::slow_path, first.is_of_link() ? model::kNoNode : first.node);
  }
  return on_open_path(now);
}

Phase Diagnosis::phase_at(const Moment& now) const {
  const PartitionStatus& status = now.status;
  if (status.is_below_min_isr && needs_isr(now.harmed) &&
      (status.leader != model::kNoNode || now.harmed.node == model::kNoNode)) {
    return without_replicas(
        now, {PhaseKind::isr_growth, {}, kNoEnd, model::kNoNode, "min.insync.replicas", status.min_insync_replicas});
  }
  if (status.leader == model::kNoNode) return without_replicas(now, open_phase(PhaseKind::eligible_replica));
  if (const Spans obstacles = only(blocks, on_path(now)); !obstacles.empty()) return behind_obstacle(now, obstacles);
  if (status.has_taken_role) return at_client(now);
  if (const auto phase = without_controller(now.at, now.causes)) return *phase;
  return until_informed(now).value_or(open_phase(PhaseKind::leader_election));
}

Phase Diagnosis::with_log_recovery(const Moment& now, Phase phase) const {
  if (phase.kind != PhaseKind::eligible_replica && phase.kind != PhaseKind::isr_growth &&
      phase.kind != PhaseKind::fault_end)
    return phase;
  Spans found;
  for (const model::NodeId replica : now.status.replicas) {
    if (phase.node == model::kNoNode || phase.node == replica) index_.of_node(replica, now.at, now.at, found);
  }
  for (const ImpairmentSpan* span : found) {
    if (span->what.kind == Impairment::Kind::recovering) return open_phase(PhaseKind::log_recovery, span->what.node);
  }
  return phase;
}

// A commit has the obstacles of a write with acks=all to the group's partition of __consumer_offsets.
std::optional<Phase> Diagnosis::until_coordinator(const Moment& now, Time& next) const {
  const model::NodeId consumer = now.harmed.node;
  if (!config_.is_consumer(consumer)) return std::nullopt;
  const std::map<Time, Time>& waits = evidence_.of(consumer).coordinator_waits;
  const auto wait = waits.upper_bound(now.at);
  if (wait == waits.end()) return std::nullopt;
  next = std::min(next, wait->second > now.at ? wait->second : wait->first);
  Harmed commit = now.harmed;
  commit.partition = config_.consumer(consumer).offsets_partition();
  commit.awaits_commit = true;
  const auto statuses = statuses_from(commit.partition, now.at);
  if (wait->second > now.at || statuses.empty() || statuses.front().at > now.at) return std::nullopt;
  if (statuses.size() > 1) next = std::min(next, statuses[1].at);
  const Phase inner = phase_at({commit, now.at, statuses.front(), now.causes});
  return inner.node == consumer ? inner : Phase{PhaseKind::group_coordinator, {}, inner.until, consumer};
}

Causes Diagnosis::of_misreading(const Harmed& harmed) const {
  if (harmed.follows_truncation) return around(harmed);
  Causes causes;
  Spans own;
  index_.of_node(harmed.node, harmed.from, harmed.until, own);
  for (const ImpairmentSpan* span : own) {
    if (span->what.kind == Impairment::Kind::down) causes.insert(span->what);
  }
  for (const auto& [until, from] : evidence_.of(harmed.node).commit_troubles) {
    if (harmed.from <= until && until <= harmed.until)
      causes.merge(around({harmed.kind, harmed.node, config_.consumer(harmed.node).offsets_partition(), from, until}));
  }
  return causes;
}

Diagnosed Diagnosis::of(const Harmed& harmed) const {
  Diagnosed found;
  for (Time at = harmed.from; at < harmed.until; at = found.phases.back().until) {
    Time next = std::min({harmed.until, index_.next_change(at), first_after(controller_changes_, at)});
    Phase phase = open_phase(PhaseKind::other);
    if (harmed.kind == EpisodeKind::no_controller) {
      phase = without_controller(at, found.causes).value_or(phase);
    } else if (auto statuses = statuses_from(harmed.partition, at); !statuses.empty()) {
      if (statuses.front().at <= at) {
        const Moment now{harmed, at, statuses.front(), found.causes};
        const std::optional<Phase> held = until_coordinator(now, next);
        phase = held ? *held : with_log_recovery(now, phase_at(now));
        statuses = statuses.subspan(1);
      }
      if (!statuses.empty()) next = std::min(next, statuses.front().at);
    }
    phase.from = at;
    phase.until = std::min(phase.until, next);
    ENSURE(phase.until > at);
    append_phase(found.phases, phase);
  }
  return found;
}

Causes Diagnosis::around(const Harmed& harmed) const {
  Causes causes;
  if (harmed.kind == EpisodeKind::no_controller) {
    // A voter that returns with a higher epoch deposes the leader with its next request.
    const model::Duration next_request =
        config_.quorum.controller_quorum_election_timeout * 2 + config_.quorum.controller_quorum_request_timeout;
    Spans found;
    for (const model::NodeId voter : config_.voters)
      of_broker(voter, model::kNoNode, harmed.from - next_request, harmed.from, found);
    blame(found, causes);
    return causes;
  }
  // A fault that comes later in a wait has not started it.
  const Time from = harmed.from - kLate, until = counts_records(harmed.kind) ? harmed.until : harmed.from + kNoticed;
  for (const PartitionStatus& status : statuses_from(harmed.partition, from)) {
    if (status.at > until) break;
    Spans found;
    index_.of_node(harmed.node, from, until, found);
    for (const model::NodeId replica : status.replicas) {
      of_broker(replica, status.leader, from, until, found);
      index_.of_link(replica, harmed.node, from, until, found);
    }
    for (const ImpairmentSpan* span : found) causes.insert(span->what);
  }
  return causes;
}

bool Diagnosis::was_moving(const Harmed& harmed) const {
  return std::ranges::any_of(statuses_from(harmed.partition, harmed.from - kLate), [&](const PartitionStatus& status) {
    return status.is_moving && status.at <= harmed.from;
  });
}

Causes Diagnosis::of_lost_metadata(Time at) const {
  Spans found;
  for (const model::NodeId decider : deciders_) {
    for (const Time loss : evidence_.of(decider).metadata_losses) {
      if (loss <= at) index_.of_node(decider, loss, loss, found);
    }
  }
  Causes causes;
  for (const ImpairmentSpan* span : found) {
    if (!slows(span->what)) causes.insert(span->what);
  }
  return causes;
}

}  // namespace sim
