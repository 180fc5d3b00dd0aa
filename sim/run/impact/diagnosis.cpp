#include "sim/run/impact/diagnosis.h"

#include <algorithm>

#include "model/base/ensure.h"
#include "model/rules/rules.h"

namespace sim {
namespace {

Phase open_phase(PhaseKind kind, model::NodeId node = model::kNoNode) { return {kind, {}, kNoEnd, node}; }

Phase timed_phase(PhaseKind kind, Time until, model::NodeId node, std::string_view setting, model::Duration value) {
  return {kind, {}, until, node, setting, value.us / 1'000};
}

model::NodeId other_end(const Impairment& impairment, model::NodeId leader) {
  return impairment.is_of_link() && impairment.node == leader ? impairment.peer : impairment.node;
}

}  // namespace

Phase until_repair(const Impairment& impairment, model::NodeId node) {
  if (impairment.kind == Impairment::Kind::hung_disk) return open_phase(PhaseKind::hung_disk, node);
  return open_phase(impairment.is_of_link() ? PhaseKind::link_repair : PhaseKind::fault_end, node);
}

ImpairmentIndex::Spans only(bool (*is_wanted)(const Impairment&), ImpairmentIndex::Spans spans) {
  std::erase_if(spans, [&](const ImpairmentSpan* span) { return !is_wanted(span->what); });
  return spans;
}

void blame(const ImpairmentIndex::Spans& spans, Causes& causes) {
  const ImpairmentIndex::Spans blocking = only(blocks, spans);
  for (const ImpairmentSpan* span : blocking.empty() ? spans : blocking) causes.insert(span->what);
}

// A controller may have to be replaced before a session can expire. The other timeouts may start after that.
model::Duration longest_workaround(const model::ClusterConfig& config) {
  model::Duration session = config.is_kraft() ? config.quorum.broker_session_timeout : model::Duration{}, later;
  for (const model::BrokerSettings& broker : config.brokers) {
    if (!config.is_kraft()) session = std::max(session, broker.zookeeper_session_timeout);
    later = std::max(later, broker.replica_lag_time_max * 3 / 2);
  }
  for (const model::ProducerConfig& producer : config.producers) later = std::max(later, producer.request_timeout);
  for (const model::ConsumerConfig& consumer : config.consumers)
    later = std::max({later, consumer.request_timeout, consumer.subscribes ? consumer.session_timeout : later});
  return session * 2 + later;
}

Diagnosis::Diagnosis(const Plan& plan, const Evidence& evidence, const std::vector<ImpairmentSpan>& spans,
                     const std::vector<model::OpenGap>& gaps)
    : config_(plan.config),
      latencies_(plan.links.by_way),
      evidence_(evidence),
      gaps_(gaps),
      ignores_unclean_setting_(plan.config.is_kraft() && !plan.rules->kraft.unclean_election_is_configurable),
      index_(plan.config, spans, evidence) {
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
  return config_.is_producer(harmed.node) && evidence_.of(harmed.node).acks == model::Acks::all;
}

bool Diagnosis::is_down(model::NodeId node, Time at) const {
  Spans found;
  index_.of_node(node, at, at, found);
  return std::ranges::any_of(found,
                             [](const ImpairmentSpan* span) { return span->what.kind == Impairment::Kind::down; });
}

Diagnosis::Spans Diagnosis::on_path(const Moment& now) const {
  const model::NodeId leader = now.status.leader, server = server_of(now);
  Spans found;
  index_.of_node(now.harmed.node, now.at, now.at, found);
  index_.of_node(server, now.at, now.at, found);
  index_.of_link(now.harmed.node, server, now.at, now.at, found);
  index_.of_link(leader, server, now.at, now.at, found);
  Spans of_leadership;
  for (const model::NodeId member : now.status.isr) {
    if (needs_isr(now.harmed)) index_.of_node(member, now.at, now.at, found);
    index_.of_link(leader, member, now.at, now.at, needs_isr(now.harmed) ? found : of_leadership);
  }
  if (now.status.is_led) return found;
  for (const model::NodeId decider : deciders_) index_.of_link(leader, decider, now.at, now.at, of_leadership);
  // A cut has not kept the leader from its role if the leader takes that role while the cut lasts.
  const auto later = statuses_from(now.harmed.partition, now.at);
  const auto change =
      std::ranges::find_if(later, [&](const PartitionStatus& one) { return one.is_led || one.leader != leader; });
  for (const ImpairmentSpan* span : of_leadership) {
    if (change == later.end() || change->leader != leader || span->until <= change->at) found.push_back(span);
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
  Phase phase = timed_phase(PhaseKind::isr_eviction, until, follower, "replica.lag.time.max.ms",
                            config_.broker(leader).replica_lag_time_max);
  phase.leader = leader;
  return phase;
}

// In ZooKeeper mode an election needs a broker that runs and reaches ZooKeeper. The wait is for the first such broker.
std::optional<Phase> Diagnosis::without_candidate(Time at, Causes& causes) const {
  Spans last_obstacles;
  for (std::size_t i = 1; i <= config_.brokers.size(); ++i) {
    Spans own;
    of_broker(model::node_id(i), model::kNoNode, at, at, own);
    std::erase_if(own, [](const ImpairmentSpan* span) {
      return !blocks(span->what) || span->what.kind == Impairment::Kind::hung_disk;
    });
    if (own.empty()) return std::nullopt;
    last_obstacles.push_back(std::ranges::max(own, {}, &ImpairmentSpan::until));
  }
  blame(last_obstacles, causes);
  const Impairment& first = std::ranges::min(last_obstacles, {}, &ImpairmentSpan::until)->what;
  return until_repair(first, first.is_of_link() ? model::kZooKeeper : first.node);
}

// Whether some voter runs, and reaches enough running voters.
bool Diagnosis::has_majority(Time at, const Spans& impairments) const {
  Time next = kNoEnd;
  const model::Replicas* changed = value_at(evidence_.voters, at, next);
  const model::Replicas& voters = changed == nullptr ? config_.voters : *changed;
  const Spans obstacles = only(blocks, impairments);
  return std::ranges::any_of(voters, [&](model::NodeId candidate) {
    const auto is_reached = [&](model::NodeId voter) {
      return std::ranges::none_of(obstacles,
                                  [&](const ImpairmentSpan* span) { return span->what.separates(candidate, voter); });
    };
    return 2 * std::ranges::count_if(voters, is_reached) > std::ssize(voters);
  });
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
  if (only(blocks, own).empty())
    index_.of_link(former, model::node_id(former == model::node_id(1) ? 2 : 1), vacancy->from, vacancy->from, own);
  blame(own, causes);
  blame(found, causes);
  for (const ImpairmentSpan* span : own) {
    const bool stays = !vacancy->ended && span->until == kNoEnd && span->what.is_of_link();
    if (span->until == vacancy->until || stays) return until_repair(span->what, former);
  }
  if (!config_.is_kraft()) {
    if (const auto phase = without_candidate(at, causes)) return phase;
    const Time expiry = former == model::kNoNode
                            ? kNoEnd
                            : first_after(evidence_.of(former).session_ends, vacancy->from - model::microseconds(1));
    if (expiry <= at || expiry == kNoEnd || (expiry > vacancy->until && only(blocks, own).empty()))
      return open_phase(PhaseKind::controller_election);
    const Time last_ping = expiry - config_.broker(former).zookeeper_session_timeout - config_.zookeeper_tick - kLate;
    return at < last_ping ? Phase{PhaseKind::fault_end, {}, last_ping, former} : session_phase(former, expiry);
  }
  if (!has_majority(at, found)) return open_phase(PhaseKind::quorum_majority);
  // Followers wait for their fetch timeout only if the leader has disappeared without resigning.
  const auto is_sudden = [&](const ImpairmentSpan* span) { return span->from == vacancy->from; };
  const bool has_timed_out = at > vacancy->from + config_.quorum.controller_quorum_fetch_timeout;
  if (has_timed_out || first_after(evidence_.fetch_timeouts, vacancy->from) > vacancy->until ||
      std::ranges::none_of(only(blocks, own), is_sudden))
    return open_phase(PhaseKind::controller_election);
  return timed_phase(PhaseKind::controller_election, kNoEnd, model::kNoNode, "controller.quorum.fetch.timeout.ms",
                     config_.quorum.controller_quorum_fetch_timeout);
}

// A session runs out only while its broker sends no heartbeats, and only within about one timeout before it ends.
std::optional<Phase> Diagnosis::until_expiry(const Moment& now, model::NodeId broker, Time expiry) const {
  const Phase phase = session_phase(broker, expiry);
  Spans found;
  of_broker(broker, model::kNoNode, now.at, now.at, found);
  std::erase_if(found, [](const ImpairmentSpan* span) { return span->what.kind == Impairment::Kind::hung_disk; });
  if (only(blocks, found).empty()) return std::nullopt;
  // The check for expired sessions is periodic, and a refused registration is repeated only with the next heartbeat.
  const model::Duration longest =
      model::milliseconds(phase.value) * 9 / 8 +
      (config_.is_kraft() ? config_.quorum.broker_heartbeat_interval : config_.zookeeper_tick);
  // A session begins anew after a time without a controller.
  const Time end = std::min(expiry, first_after(controller_changes_, now.at));
  if (now.at >= end - longest) return phase;
  now.next = std::min(now.next, end - longest);
  return std::nullopt;
}

// Whether a controller would find enough working members of the ISR.
bool Diagnosis::could_fail_over(const Moment& now) const {
  const auto works = [&](model::NodeId member) {
    Spans found;
    index_.of_node(member, now.at, now.at, found);
    return only(blocks, found).empty();
  };
  return std::ranges::count_if(now.status.isr, works) >= (needs_isr(now.harmed) ? now.status.min_insync_replicas : 1);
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
    const bool needs_controller =
        could_fail_over(now) ||
        (config_.is_kraft() && last.what.kind == Impairment::Kind::down && index_.awaits_registration(absent, now.at));
    std::optional<Phase> phase = needs_controller ? without_controller(now.at, now.causes) : std::nullopt;
    if (!phase && is_locked_out) phase = until_expiry(now, absent, end);
    return phase.value_or(until_repair(last.what, absent));
  }

  // No session and no election matters while no broker could take over.
  if (const auto phase = config_.is_kraft() ? std::nullopt : without_candidate(now.at, now.causes)) return *phase;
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
  if (awaits_expiry) return until_expiry(now, absent, expiry).value_or(until_repair(last.what, absent));
  // Something else has ended the obstacle, such as an operator or a shutdown.
  if (!expires && now.at < end - kLate) return until_repair(last.what, absent);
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

Phase Diagnosis::phase_at(const Moment& now) const {
  const PartitionStatus& status = now.status;
  if (now.harmed.node != model::kNoNode) {
    const NodeEvents& client = evidence_.of(now.harmed.node);
    for (const Time error : client.fatal_errors) {
      const Time restart = first_after(client.starts, error);
      if (error > now.at) now.next = std::min(now.next, error);
      if (error <= now.at && now.at < restart) return {PhaseKind::client_error, {}, restart, now.harmed.node};
    }
  }
  if (status.leader == model::kNoNode) return without_replicas(now, open_phase(PhaseKind::eligible_replica));
  if (status.is_below_min_isr) {
    // The metadata may name a leader that is long dead, and only a leader that serves can refuse a write.
    const bool serves = status.is_led && !is_down(status.leader, now.at);
    if (serves && needs_isr(now.harmed)) {
      return without_replicas(
          now, {PhaseKind::isr_growth, {}, kNoEnd, model::kNoNode, "min.insync.replicas", status.min_insync_replicas});
    }
    if (!serves && lacks_successor(now)) {
      Spans of_leader;
      of_broker(status.leader, model::kNoNode, now.at, now.at, of_leader);
      blame(of_leader, now.causes);
      return without_replicas(now, open_phase(PhaseKind::eligible_replica));
    }
  }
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

Causes Diagnosis::of_misreading(const Harmed& harmed) const {
  if (harmed.follows_truncation) return around(harmed);
  Causes causes;
  if (config_.consumer(harmed.node).subscribes) {
    for (const model::NodeId member : config_.members_with(harmed.node))
      blame(absences_of(member, harmed.from, harmed.until), causes);
    return causes.empty() ? around({harmed.kind, harmed.node, config_.consumer(harmed.node).offsets_partition(),
                                    harmed.from, harmed.until})
                          : causes;
  }
  Spans own;
  index_.of_node(harmed.node, harmed.from, harmed.until, own);
  for (const ImpairmentSpan* span : own) {
    if (span->what.kind == Impairment::Kind::down) causes.insert(span->what);
  }
  for (const auto& [until, from] : evidence_.of(harmed.node).commit_troubles) {
    if (harmed.from <= until && until <= harmed.until)
      causes.merge(around({harmed.kind, harmed.node, evidence_.of(harmed.node).offsets, from, until}));
  }
  return causes;
}

Diagnosed Diagnosis::of(const Harmed& harmed) const {
  Diagnosed found;
  for (Time at = harmed.from; at < harmed.until; at = found.phases.back().until) {
    Time next = std::min({harmed.until, index_.next_change(at), first_after(controller_changes_, at)});
    Phase phase = open_phase(PhaseKind::topic_creation);
    if (harmed.kind == EpisodeKind::no_controller) {
      phase = without_controller(at, found.causes).value_or(open_phase(PhaseKind::other));
    } else if (auto statuses = statuses_from(harmed.partition, at); !statuses.empty()) {
      if (statuses.front().at <= at) {
        const Moment now{harmed, at, statuses.front(), found.causes, next};
        phase = with_log_recovery(now, !config_.is_consumer(harmed.node)          ? phase_at(now)
                                       : config_.consumer(harmed.node).subscribes ? of_group(now)
                                                                                  : of_consumer(now));
        statuses = statuses.subspan(1);
      }
      if (!statuses.empty()) next = std::min(next, statuses.front().at);
    }
    phase.from = at;
    phase.until = std::min(phase.until, next);
    ENSURE(phase.until > at);
    append_phase(found.phases, phase);
  }
  // The cluster may still work around a recent fault after the end of the run.
  for (Phase& phase : found.phases) {
    if (awaits_repair(phase.kind) && !harmed.ended && harmed.until - phase.from < longest_workaround(config_))
      phase.is_guess = true;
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
