// The part of the Diagnosis for moments at which the cluster is ready, and the client's own reports explain its wait.
#include <algorithm>

#include "sim/run/impact/diagnosis.h"

#include "model/client/libraries.h"

namespace sim {
namespace {

Phase pending_request_timeout(const model::ClusterConfig& config, model::NodeId client) {
  const auto limit_for = [](const auto& own, auto key) {
    return model::limit_of(library_rules(own.library).*key, own.request_timeout);
  };
  const model::Limit limit = config.is_producer(client)
                                 ? limit_for(config.producer(client), &model::LibraryRules::producer_timeout_key)
                                 : limit_for(config.consumer(client), &model::LibraryRules::consumer_timeout_key);
  return {PhaseKind::request_timeout, {}, kNoEnd, client, limit.setting, limit.value};
}

// Returns no broker if the client's list reaches all of them, or if the client does not return to its list.
model::Brokers bootstrap_brokers(const model::ClusterConfig& config, model::NodeId client, bool has_metadata) {
  model::Brokers brokers;
  if (config.is_real(client) || config.bootstrap_of(client).empty()) return brokers;
  const model::RecoveryStrategy strategy = config.is_producer(client)
                                               ? config.producer(client).metadata_recovery_strategy
                                               : config.consumer(client).metadata_recovery_strategy;
  if (has_metadata && strategy == model::RecoveryStrategy::none) return brokers;
  for (std::size_t id = 1; id <= config.brokers.size(); ++id) {
    if (config.is_listed(config.bootstrap_of(client), model::node_id(id))) brokers.push_back(model::node_id(id));
  }
  return brokers;
}

Phase metadata_age_phase(model::NodeId client, model::Limit age, Time until) {
  return {PhaseKind::metadata_age, {}, until, client, age.setting, age.value, false, true};
}

}  // namespace

const Route& Diagnosis::route_of(model::NodeId client, model::PartitionId partition) const {
  const auto route = evidence_.routes.find({client, partition});
  return route == evidence_.routes.end() ? no_route_ : route->second;
}

model::NodeId Diagnosis::known_leader(const Moment& now) const {
  const model::NodeId* leader = value_at(route_of(now.harmed.node, now.harmed.partition).leaders, now.at, now.next);
  return leader == nullptr ? model::kNoNode : *leader;
}

model::NodeId Diagnosis::read_replica(const Moment& now) const {
  const model::NodeId* replica = value_at(route_of(now.harmed.node, now.harmed.partition).replicas, now.at, now.next);
  return replica == nullptr || now.harmed.awaits_commit ? model::kNoNode : *replica;
}

model::NodeId Diagnosis::server_of(const Moment& now) const {
  const model::NodeId replica = read_replica(now);
  return now.status.isr.contains(replica) ? replica : now.status.leader;
}

// The broker kNoNode stands for a consumer's connection to its coordinator.
std::optional<Phase> Diagnosis::until_answer(const Moment& now, model::NodeId link) const {
  const Harmed& harmed = now.harmed;
  const auto states = evidence_.of(harmed.node).links.find(link);
  if (states == evidence_.of(harmed.node).links.end()) return std::nullopt;
  Time change = kNoEnd;
  const model::LinkChanged* state = value_at(states->second, now.at, change);
  now.next = std::min(now.next, change);
  if (state == nullptr || state->state < model::LinkState::connecting) return std::nullopt;
  const auto between = [&](Time from) {
    Spans found;
    index_.of_node(state->broker, from, now.at, found);
    index_.of_link(harmed.node, state->broker, from, now.at, found);
    return found;
  };
  auto next = std::ranges::lower_bound(evidence_.timeouts, change, {}, &ClientTimeout::at);
  for (; next != evidence_.timeouts.end() && next->at == change; ++next) {
    const ClientTimeout& timeout = *next;
    // A batch that expires at the timeout ends its wait at the same instant, or when the client next looks.
    if (timeout.client != harmed.node || timeout.broker != state->broker || timeout.at > harmed.until) continue;
    if (timeout.began > now.at) {
      now.next = std::min(now.next, timeout.began);
      continue;
    }
    // The fault that swallowed the request may be over by now.
    const Spans found =
        between(std::min(now.at, std::max(timeout.began, timeout.at - model::milliseconds(timeout.value))));
    // The fault that will swallow the request may be still to come.
    Spans coming;
    index_.of_node(state->broker, now.at, timeout.at, coming);
    index_.of_link(harmed.node, state->broker, now.at, timeout.at, coming);
    if (found.empty() && !timeout.is_connecting && !only(blocks, coming).empty()) continue;
    // A leader that is in good health has its own reason for not answering.
    if (found.empty() && !timeout.is_connecting && state->broker == now.status.leader &&
        timeout.at + kLate * 2 < harmed.stall_until)
      continue;
    blame(found, now.causes);
    return Phase{timeout.is_connecting ? PhaseKind::connection_timeout : PhaseKind::request_timeout,
                 {},
                 timeout.at,
                 harmed.node,
                 timeout.setting,
                 timeout.value};
  }
  for (const ImpairmentSpan* span : between(now.at)) {
    if (!blocks(span->what) || span->what.kind == Impairment::Kind::down ||
        (harmed.ended && span->until > harmed.until))
      continue;
    now.causes.insert(span->what);
    if (state->state == model::LinkState::connecting && span->until > harmed.until)
      return Phase{PhaseKind::connection_timeout, {}, kNoEnd, harmed.node};
    // Another broker leads, so the request's timeout would end the wait, although not within the run.
    const bool is_replaced = link != model::kNoNode && now.status.is_led && state->broker != now.status.leader;
    if (is_replaced && span->until > harmed.until && state->state == model::LinkState::open &&
        span->what.touches(state->broker) && !config_.is_real(harmed.node))
      return pending_request_timeout(config_, harmed.node);
    return until_repair(span->what, state->broker);
  }
  // TCP repeats an attempt to connect at growing intervals, too.
  const Time since = std::prev(states->second.upper_bound(now.at))->first;
  if (state->state != model::LinkState::connecting || change < since + kLate || (harmed.ended && change > harmed.until))
    return retransmission_between(now, harmed.node, state->broker);
  blame(between(since), now.causes);
  return Phase{PhaseKind::retransmission, {}, change, state->broker};
}

std::optional<Phase> Diagnosis::until_reconnect(const Moment& now, model::NodeId link) const {
  const auto& links = evidence_.of(now.harmed.node).links;
  const auto states = links.find(link);
  if (states == links.end()) return std::nullopt;
  Time change = kNoEnd;
  const model::LinkChanged* state = value_at(states->second, now.at, change);
  if (state == nullptr || state->state != model::LinkState::backing_off) return std::nullopt;
  // A shorter pause is part of catching up.
  if (change <= std::prev(states->second.upper_bound(now.at))->first + kLate) return std::nullopt;
  return Phase{PhaseKind::reconnect_backoff, {}, change, now.harmed.node, state->limit.setting, state->limit.value};
}

// The client has the wrong leader, or none.
std::optional<Phase> Diagnosis::until_metadata(const Moment& now) const {
  const model::NodeId client = now.harmed.node;
  const NodeEvents& own = evidence_.of(client);
  const model::NodeId* asked = value_at(own.metadata_sources, now.at, now.next);
  if (asked != nullptr && *asked != model::kNoNode) return until_answer(now, *asked);
  const model::Brokers* known = value_at(own.brokers, now.at, now.next);
  Spans dead;
  const auto is_dead = [&](model::NodeId broker) {
    index_.of_node(broker, now.at, now.at, dead);
    return is_down(broker, now.at);
  };
  Time answer = kNoEnd;
  value_at(own.brokers, now.at, answer);
  const auto are_dead = [&](const model::Brokers& brokers) {
    dead.clear();
    return !brokers.empty() && std::ranges::all_of(brokers, is_dead);
  };
  const bool has_known = known != nullptr && !known->empty();
  if (answer > now.at + kLate && gap_at(model::GapId::no_rebootstrap, now.harmed) &&
      ((has_known && are_dead(*known)) || are_dead(bootstrap_brokers(config_, client, has_known)))) {
    blame(dead, now.causes);
    return Phase{PhaseKind::bootstrap, {}, kNoEnd, client};
  }
  // A client opens no other connection for metadata while one attempt is under way (NetworkClient.leastLoadedNode).
  for (const auto& [link, states] : own.links) {
    Time change = kNoEnd;
    const model::LinkChanged* state = value_at(states, now.at, change);
    now.next = std::min(now.next, change);
    if (state == nullptr || state->state == model::LinkState::open || change > answer) continue;
    if (const auto phase = until_answer(now, link)) return phase;
  }
  const Time expiry = first_after(own.metadata_expiries, now.at);
  const bool is_content = known_leader(now) != model::kNoNode && !is_down(known_leader(now), now.at);
  if (is_content && expiry <= answer &&
      (expiry <= now.harmed.until || (!now.harmed.ended && now.harmed.until > now.at + kWarmUp))) {
    blame(towards_controller(known_leader(now), now.at, now.at), now.causes);
    return metadata_age_phase(client, own.metadata_age, expiry);
  }
  return std::nullopt;
}

// A follower that has left the ISR keeps answering, so only the end of the lease takes the consumer away (KIP-392).
std::optional<Phase> Diagnosis::behind_stale_replica(const Moment& now) const {
  const model::NodeId replica = read_replica(now), client = now.harmed.node;
  if (replica == model::kNoNode || replica == now.status.leader) return std::nullopt;
  Spans own, upstream;
  index_.of_node(client, now.at, now.at, own);
  index_.of_node(replica, now.at, now.at, own);
  index_.of_link(client, replica, now.at, now.at, own);
  index_.of_link(now.status.leader, replica, now.at, now.at, upstream);
  // While the replica is in the ISR, nothing is committed that it lacks.
  if (!only(blocks, own).empty() || now.status.isr.contains(replica)) return std::nullopt;
  if (only(blocks, upstream).empty()) {
    return retransmission_between(now, now.status.leader, replica)
        .value_or(Phase{PhaseKind::follower_fetch, {}, kNoEnd, replica});
  }
  blame(upstream, now.causes);
  Time lease_end = kNoEnd;
  value_at(route_of(client, now.harmed.partition).replicas, now.at, lease_end);
  const ImpairmentSpan* cut = std::ranges::max(only(blocks, upstream), {}, &ImpairmentSpan::until);
  if (cut->until < lease_end || is_referred_again(client, now.harmed.partition, replica, now.at, cut->until))
    return until_repair(cut->what, replica);
  return metadata_age_phase(client, evidence_.of(client).metadata_age, kNoEnd);
}

// Before KAFKA-14372, a leader refers consumers to replicas outside the ISR too.
bool Diagnosis::is_referred_again(model::NodeId consumer, model::PartitionId partition, model::NodeId replica,
                                  Time from, Time until) const {
  const std::map<Time, model::NodeId>& replicas = route_of(consumer, partition).replicas;
  for (auto next = replicas.upper_bound(from); next != replicas.end() && next->first < until; ++next) {
    if (next->second == replica && !statuses_from(partition, next->first).front().isr.contains(replica)) return true;
  }
  return false;
}

Phase Diagnosis::at_client(const Moment& now) const {
  const model::NodeId client = now.harmed.node, leader = known_leader(now), replica = read_replica(now);
  const bool is_commit = config_.is_consumer(client) && now.harmed.awaits_commit;
  std::optional<Phase> phase;
  if (client != model::kNoNode && (!is_commit || now.harmed.partition == evidence_.of(client).offsets)) {
    const model::NodeId target = is_commit ? model::kNoNode : replica == model::kNoNode ? leader : replica;
    if (is_commit || target != model::kNoNode) phase = until_answer(now, target);
    // A request to a former leader hangs until that broker answers, even though the client knows the new leader.
    const auto& leaders = route_of(client, now.harmed.partition).leaders;
    for (auto former = std::make_reverse_iterator(leaders.upper_bound(now.at)); !phase && former != leaders.rend();
         ++former) {
      if (former->second != model::kNoNode && former->second != target) phase = until_answer(now, former->second);
      if (former->first <= std::max(now.harmed.from, now.at - now.harmed.longest_wait)) break;
    }
    if (!phase && leader != now.status.leader) phase = until_metadata(now);
    if (!phase && (is_commit || leader == now.status.leader)) phase = until_reconnect(now, target);
  }
  return phase ? *phase : on_open_path(now);
}

// A commit has the obstacles of a write with acks=all to the group's partition of __consumer_offsets.
std::optional<Phase> Diagnosis::towards_coordinator(const Moment& now, model::NodeId consumer) const {
  Harmed commit = now.harmed;
  commit.node = consumer;
  commit.partition = evidence_.of(consumer).offsets;
  commit.awaits_commit = true;
  const auto statuses = statuses_from(commit.partition, now.at);
  if (statuses.empty() || statuses.front().at > now.at) return std::nullopt;
  if (statuses.size() > 1) now.next = std::min(now.next, statuses[1].at);
  return phase_at({commit, now.at, statuses.front(), now.causes, now.next});
}

std::optional<Phase> Diagnosis::until_coordinator(const Moment& now) const {
  const model::NodeId consumer = now.harmed.node;
  if (!is_within(evidence_.of(consumer).coordinator_waits, now.at, now.next)) return std::nullopt;
  const std::optional<Phase> inner = towards_coordinator(now, consumer);
  return !inner || inner->node == consumer ? inner : Phase{PhaseKind::group_coordinator, {}, inner->until, consumer};
}

// A consumer that has read every committed record waits for whatever holds up the next write.
Phase Diagnosis::of_consumer(const Moment& now) const {
  const Harmed& harmed = now.harmed;
  if (const auto phase = behind_stale_replica(now)) return *phase;
  if (is_within(route_of(config_.members_with(harmed.node).front(), harmed.partition).backlogs, now.at, now.next)) {
    const std::optional<Phase> held = until_coordinator(now);
    const Phase usual = held ? *held : phase_at(now);
    if (harmed.node != config_.application || usual.kind < PhaseKind::catch_up) return usual;
    // A fetch names no group, so a rebalance explains the wait only if no other real group could be reading.
    bool rebalances = false;
    for (const auto& [id, group] : evidence_.groups) {
      const model::GroupState* state = value_at(group.states, now.at, now.next);
      if (state == nullptr || static_cast<std::size_t>(id) < config_.consumers.size()) continue;
      if (*state == model::GroupState::stable) return usual;
      rebalances = rebalances || *state != model::GroupState::empty;
    }
    return rebalances ? Phase{PhaseKind::rebalance, {}, kNoEnd} : usual;
  }
  for (std::size_t i = 0; i < config_.producers.size(); ++i) {
    const std::vector<std::size_t>& waits = route_of(config_.producer_id(i), harmed.partition).waits;
    const auto wait =
        std::ranges::upper_bound(waits, now.at, {}, [&](std::size_t one) { return evidence_.harmed[one].until; });
    if (wait == waits.end()) continue;
    const Harmed& write = evidence_.harmed[*wait];
    now.next = std::min(now.next, write.from > now.at ? write.from : write.until);
    if (write.from <= now.at) return phase_at({write, now.at, now.status, now.causes, now.next});
  }
  Harmed commit = harmed;
  commit.awaits_commit = true;
  return phase_at({commit, now.at, now.status, now.causes, now.next});
}

}  // namespace sim
