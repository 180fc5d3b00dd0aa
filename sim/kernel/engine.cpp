#include "sim/kernel/engine.h"

#include <algorithm>
#include <utility>

#include "model/invariants/timeouts/timeouts.h"
#include "sim/kernel/delays.h"
#include "sim/kernel/faults.h"
#include "sim/kernel/prefetch.h"
#include "sim/kernel/trace_ring.h"
#include "sim/kernel/triggers.h"

namespace sim {
namespace {

// With fewer brokers a ReplayCache saves less time than it takes.
constexpr std::size_t kBrokersForReplayCache = 10;

bool takes_power(const Fault& fault) { return fault.kind == FaultKind::power_loss; }

std::uint32_t pick(void* source, std::uint32_t n) {
  return static_cast<std::uint32_t>(static_cast<Dice*>(source)->below(n));
}

}  // namespace

Engine::Engine(const Plan& run, Observer* watcher)
    : plan(run),
      observer(watcher),
      wants_events(watcher != nullptr && watcher->wants_events()),
      wants_causes(wants_events && watcher->wants_causes()),
      watches_steps(watcher != nullptr && run.config.checks_timeouts),
      ring(watcher == nullptr ? nullptr : watcher->trace_ring()),
      seed(run.boot_draw == 0 ? run.seed : mix(run.seed ^ mix(run.boot_draw))),
      now_us(run.begins.us),
      nodes(model::make_cluster(run.config)),
      processes(nodes.size()),
      fault_effects(run.faults.size()),
      timers(seed, nodes.size(), queue),
      connections(run.links, seed, run.config.machine_count(), queue, fault_effects),
      writeback(seed, run.begins.us, run.config,
                run.config.has_application() || std::any_of(run.faults.begin(), run.faults.end(), takes_power)) {
  for (std::size_t i = 0; i < processes.size(); ++i) {
    processes[i].rules = &rules_of(run, model::node_id(i));
    processes[i].choices = Dice(stream_key(seed, StreamKind::choices, i));
    processes[i].resume = Dice(stream_key(seed, StreamKind::resume, i));
    processes[i].exit = Dice(stream_key(seed, StreamKind::exit, i));
  }
  if (wants_causes) {
    connections.note_origins(origins);
    timers.note_origins(origins);
  }
  if (watcher != nullptr && watcher->wants_impairments()) {
    published.emplace();
    connections.report_retransmissions(*watcher);
  }
  if (run.config.is_kraft()) committed.emplace(run.config);
  if (run.config.brokers.size() >= kBrokersForReplayCache) replays.emplace();
  if (!run.links.bandwidths.empty()) transfers.emplace(run);
  if (has_throttled_replicas(run)) throttles = model::make_throttles(run.config);
  choices.pick = &pick;
  renew_context(run.rules);
  schedule_plan(*this);
  if (run.config.has_application()) application.emplace(*this).schedule(*this);
}

[[gnu::flatten]] bool Engine::advance(std::int64_t limit_us) {
  Delivery delivery;
  const std::uint64_t before = events;
  for (Event event; queue.pop_until(limit_us, event);) {
    if (queue.has_coming()) [[unlikely]]
      prefetch_events(*this, queue.take_coming());
    while (writeback.next_us() <= event.at_us) writeback.wake(nodes);
    now_us = event.at_us;
    switch (event.wake()) {
      case Wake::packet:
        if (begin_packet(event, delivery)) break;
        if (events != before) return true;  // the process has halted
        continue;
      case Wake::timer:
        if (begin_timer(event, delivery)) break;
        if (events != before) return true;
        continue;
      case Wake::control:
        carry_out_control(*this, event.slot());
        return true;
      case Wake::act:
        if (!on_act(event)) continue;
        return true;
    }
    take_step(delivery.node, delivery.input);
    if (delivery.node == plan.config.application) [[unlikely]]
      application->on_delivery(*this, delivery.input);
    if (delivery.packet != kNoSlot) connections.release(delivery.packet);
    carry_out(delivery.node);
    if (delivery.is_watched) [[unlikely]]
      observer->after_control_request(now());
    return true;
  }
  return false;
}

// An event passes a dozen small functions, and their code does not fit the processor's first cache. `flatten` joins
// them. `noinline` keeps out what is rare.

// --- events ----------------------------------------------------------------------------------------

[[gnu::noinline, gnu::cold]] void Engine::hold(Process& process, const Event& event) {
  process.waiting.push_back(event);
  if (process.paused_by != Connections::kNoRow) ++fault_effects[static_cast<std::size_t>(process.paused_by)].held;
}

void Engine::begin_message(const Arrival& arrival, Delivery& delivery) {
  begin({{now_us}, 0, EventKind::message, arrival.node, arrival.peer, arrival.via, arrival.body, {}});
  if (arrival.via.kind == model::ChannelKind::control && observer != nullptr) [[unlikely]] {
    delivery.is_watched = true;
    observer->before_control_request(arrival.node, *arrival.body);
  }
  delivery.node = arrival.node;
  delivery.input.emplace<model::Received>(model::Received{arrival.via, arrival.body});
}

bool Engine::begin_packet(const Event& event, Delivery& delivery) {
  delivery.packet = event.slot();
  const Arrival arrival = connections.plain_arrival(event.slot());
  if (arrival.body == nullptr || transfers || wants_causes || process(arrival.node).paused ||
      process(arrival.node).has_disk_fault || process(arrival.node).raft_waits_until_us > now_us) [[unlikely]]
    return begin_unusual_packet(event, delivery);
  begin_message(arrival, delivery);
  return true;
}

[[gnu::noinline]] bool Engine::begin_unusual_packet(const Event& event, Delivery& delivery) {
  const std::uint32_t packet = event.slot();
  if (transfers && connections.is_in_transfer(now_us, packet, *transfers)) return false;
  const model::NodeId receiver = connections.receiver(packet);
  if (receiver != model::kNoNode) {
    Process& there = process(receiver);
    if (there.paused) {
      connections.hold(packet);
      hold(there, event);
      return false;
    }
    if (there.raft_waits_until_us > now_us && connections.connection_of(packet).kind == model::ChannelKind::quorum) {
      connections.hold(packet);
      connections.redeliver(packet, there.raft_waits_until_us);
      return false;
    }
    if (connections.must_wait(now_us, packet)) return false;
    if (there.has_disk_fault && there.running && disk_stops_packet(*this, receiver, packet)) return false;
  }
  // What no process sees, an attempt to connect or a retransmission, hands on what it began with.
  if (wants_causes) origins.now = origins.of_packet(packet);
  const Arrival arrival = connections.arrive(now_us, packet);
  EventView view{{now_us}, 0, EventKind::message, arrival.node, arrival.peer, arrival.via, arrival.body, {}};
  switch (arrival.what) {
    case Arrival::What::nothing:
      connections.release(packet);
      return false;
    case Arrival::What::message:
      begin_message(arrival, delivery);
      return true;
    case Arrival::What::connected:
      view.kind = EventKind::connected;
      delivery.input = model::Connected{arrival.via};
      break;
    case Arrival::What::disconnected:
      view.kind = EventKind::disconnected;
      delivery.input = model::Disconnected{arrival.via, arrival.reason};
      break;
  }
  begin(view);
  delivery.node = arrival.node;
  return true;
}

bool Engine::begin_timer(const Event& event, Delivery& delivery) {
  if (!timers.is_due(event)) return false;
  const model::NodeId node = timers.node(event.slot());
  Process& there = process(node);
  if (there.paused) {
    hold(there, event);
    return false;
  }
  if (there.raft_waits_until_us > now_us && model::is_of_raft_thread(timers.key(event.slot()).kind)) [[unlikely]] {
    timers.postpone(event.slot(), there.raft_waits_until_us);
    return false;
  }
  if (there.has_disk_fault && disk_stops_timer(*this, node, event.slot())) [[unlikely]]
    return false;
  if (wants_causes) [[unlikely]]
    origins.now = origins.of_timer(event.slot());
  const model::TimerKey key = timers.take(event.slot());
  begin({{now_us}, 0, EventKind::timer, node, model::kNoNode, {}, nullptr, key});
  delivery.node = node;
  delivery.packet = kNoSlot;
  delivery.input.emplace<model::TimerFired>(model::TimerFired{key});
  return true;
}

[[gnu::noinline, gnu::cold]] bool Engine::on_act(const Event& event) {
  const WaitingAct waiting = acts[event.slot()];
  if (process(waiting.node).paused) {
    hold(process(waiting.node), event);
    return false;
  }
  origins.now = waiting.cause;
  return act(waiting.node, waiting.act);
}

// --- steps -----------------------------------------------------------------------------------------

// Every event is part of the fingerprint, with or without an observer.
void Engine::begin(const EventView& view) {
  ++events;
  // Small ids fill the first word, and fingerprints of small clusters stay as they were when all ids had eight bits.
  const auto node = static_cast<std::uint64_t>(view.node), peer = static_cast<std::uint64_t>(view.peer);
  std::uint64_t word = (static_cast<std::uint64_t>(view.kind) << 8) | (node & 0xffU) | ((peer & 0xffU) << 16);
  if (view.body != nullptr) word |= static_cast<std::uint64_t>(view.body->index()) << 24;
  word |= (static_cast<std::uint64_t>(view.timer.kind) << 32) | (static_cast<std::uint64_t>(view.timer.about) << 40);
  hasher.add(static_cast<std::uint64_t>(view.at.us));
  hasher.add(word);
  const std::uint64_t rest = view.peer == model::kNoNode ? node >> 8 : ((peer >> 8) << 8) | (node >> 8);
  if (rest != 0) [[unlikely]]
    hasher.add(rest);
  if (ring != nullptr) [[likely]]
    ring->add(view);
  if (wants_events) show({view.at, events, view.kind, view.node, view.peer, view.via, view.body, view.timer});
}

void Engine::begin_input() {
  origins.now = {};
  begin({{now_us}, 0, EventKind::act, plan.config.application, model::kNoNode, {}, nullptr, {}});
}

[[gnu::noinline, gnu::cold]] void Engine::show(EventView view) {
  if (wants_causes) view.cause = std::exchange(origins.now, Cause::event(events));
  observer->on_event(view);
}

[[gnu::noinline]] void Engine::renew_context(const model::Rules& rules) {
  context.emplace(model::Context{rules, plan.config, clock, choices, effects, throttles ? &*throttles : nullptr,
                                 replays ? &*replays : nullptr, published ? &reports : nullptr});
}

void Engine::take_step(model::NodeId node, const model::Input& input) {
  Process& there = process(node);
  clock = model::Clock(model::Instant{there.clock.shows_us(now_us)});
  choices.source = &there.choices;
  effects.clear();
  if (&context->rules != there.rules) [[unlikely]]
    renew_context(*there.rules);
  if (watches_steps) [[unlikely]] {
    take_watched_step(node, input);
  } else {
    model::step(*context, nodes[static_cast<std::size_t>(node)], input);
  }
  if (effects.writes_election) [[unlikely]]
    wait_for_election_write(node, input);
}

bool Engine::is_impaired(model::NodeId node) {
  const Process& there = process(node);
  return there.paused || there.has_disk_fault || there.causes.stopping != 0 || !there.stalls.empty() ||
         there.raft_waits_until_us > now_us || connections.disturbances().has_slow_disk(node);
}

[[gnu::noinline]] void Engine::take_watched_step(model::NodeId node, const model::Input& input) {
  const bool is_impaired_now = is_impaired(node);
  const bool was_impaired = std::exchange(process(node).was_impaired, is_impaired_now);
  model::WatchedStep step{node, clock.now(), was_impaired || is_impaired_now, &input};
  observer->on_watched_step(now(), step);
  model::step(*context, nodes[static_cast<std::size_t>(node)], input);
  step.effects = &effects;
  observer->on_watched_step(now(), step);
}

// The member's only thread syncs the file before it continues (QuorumState.durableTransitionTo).
[[gnu::noinline, gnu::cold]] void Engine::wait_for_election_write(model::NodeId node, const model::Input& input) {
  const auto* received = std::get_if<model::Received>(&input);
  if (received != nullptr && is_written(*received->body)) return;  // the delay of the message has included the write
  process(node).raft_waits_until_us = connections.disturbances().begin_quorum_write(node, now_us);
}

// A fetch can begin within a batch. A real consumer then finds the first value in the record's payload.
[[gnu::noinline]] void Engine::read_first_value(model::RecordsConsumed& consumed) const {
  if (consumed.producer == model::kNoNode) return;
  const auto& numbers = std::get<model::Producer>(nodes[static_cast<std::size_t>(consumed.producer)]).numbers;
  const std::int32_t first = first_index(consumed);
  consumed.first_value = numbers.value_at(plan.config.partitions[index(consumed.partition)].number, first);
  consumed.elsewhere = {consumed.first_value - first};
}

[[gnu::noinline]] void Engine::note_committed(model::NodeId node) {
  const model::QuorumMember member = member_of(nodes[static_cast<std::size_t>(node)]);
  // A leader that has removed itself from the voters resigns in the step that commits this.
  if (member.memory != nullptr &&
      (model::is_leader(*member.memory) || std::holds_alternative<model::Resigned>(member.memory->state))) {
    // What is committed comes first: what the step did besides may be its consequence.
    const std::size_t own = effects.facts.size();
    committed->take_in(*member.disk, *member.memory, effects.facts);
    std::rotate(effects.facts.begin(), effects.facts.begin() + static_cast<std::ptrdiff_t>(own), effects.facts.end());
  }
  model::share_partitions(committed->image().partitions, nodes[static_cast<std::size_t>(node)]);
}

void Engine::carry_out(model::NodeId node) {
  if (committed) note_committed(node);
  if (!reports.all.empty()) {
    observer->on_reports(now(), node, reports);
    reports.all.clear();
  }
  if (!effects.facts.empty() || !effects.gaps.empty()) [[likely]]
    tell_facts(node);
  if (!effects.closes.empty() || !effects.connects.empty()) open_and_close(node);
  for (const model::TimerKey key : effects.disarms) timers.disarm(node, key);
  for (const model::Arm& wanted : effects.arms) arm(node, wanted);
  for (model::Send& send : effects.sends) connections.send(now_us, node, send.via, std::move(send.body));
  if (effects.stops_listening) [[unlikely]]
    connections.stop_listening(node);
  if (effects.exits) [[unlikely]]
    end_process(node, process(node).stopped_by, ProcessEnd::exit);
}

[[gnu::noinline, gnu::cold]] void Engine::open_and_close(model::NodeId node) {
  for (const model::ConnectionId& id : effects.closes) {
    // Only the network knows that the answer was on its way.
    if (transfers && observer != nullptr && id.kind == model::ChannelKind::fetch && id.client == node &&
        connections.is_answer_in_transfer(id))
      observer->on_gap(now(), node, model::gap_of(model::GapId::fetch_outlasts_timeout, node));
    connections.close(now_us, node, id);
  }
  for (const model::ConnectionId& id : effects.connects) connections.connect(now_us, id);
}

void Engine::tell(model::NodeId node, const model::Fact& fact) {
  const auto hash = [&](const auto& held) {
    model::Hasher local = hasher;  // it stays in a register
    local.add(fact.index());
    model::hash_append(local, held);
    hasher = local;
  };
  if (!model::visit_write_fact(hash, fact)) note_unusual(node, fact);
  if (observer != nullptr) [[likely]]
    observer->on_fact(now(), node, fact);
  if (trigger_facts != 0 && model::contains(trigger_facts, fact.index())) [[unlikely]]
    pull_triggers(*this, node, fact);
}

[[gnu::noinline]] void Engine::note_unusual(model::NodeId node, const model::Fact& fact) {
  model::hash_append(hasher, fact);
  if (const auto* shorter = std::get_if<model::Truncated>(&fact)) {
    writeback.on_shorter(node, shorter->partition, shorter->to);
  } else if (const auto* deleted = std::get_if<model::ReplicaDeleted>(&fact)) {
    writeback.on_shorter(node, deleted->partition, 0);
  } else if (const auto* cut = std::get_if<model::MetadataTruncated>(&fact)) {
    writeback.on_shorter_metadata(node, cut->to);
  } else if (std::holds_alternative<model::LogRecoveryStarted>(fact) ||
             std::holds_alternative<model::LogRecovered>(fact)) {
    process(node).is_recovering = std::holds_alternative<model::LogRecoveryStarted>(fact);
    publish_machines(*this);
    if (observer != nullptr) observer->on_aftermath(now());
  }
}

[[gnu::noinline, gnu::cold]] void Engine::tell_gaps(model::NodeId node) {
  if (observer == nullptr) return;
  for (const model::GapOpened& gap : effects.gaps) observer->on_gap(now(), node, gap);
}

void Engine::tell_facts(model::NodeId node) {
  if (!effects.gaps.empty()) tell_gaps(node);
  for (model::Fact& fact : effects.facts) {
    // This fact is part of the fingerprint, and a live session does not know the values of real records.
    auto* consumed = std::get_if<model::RecordsConsumed>(&fact);
    if (consumed != nullptr && !plan.config.is_real(consumed->producer)) read_first_value(*consumed);
    tell(node, fact);
  }
  if (observer != nullptr) [[likely]]
    observer->on_step_over(now());
  const auto is_awaited = [&](const model::Fact& fact) { return model::contains(state_facts, fact.index()); };
  if (state_facts != 0 && model::has_any(effects.facts, is_awaited)) [[unlikely]]
    judge_states(*this);
}

void Engine::arm(model::NodeId node, const model::Arm& wanted) {
  if (!process(node).has_plain_timers) return arm_skewed_or_pinned(node, wanted);
  timers.arm(now_us, node, wanted);
}

[[gnu::noinline, gnu::cold]] void Engine::arm_skewed_or_pinned(model::NodeId node, const model::Arm& wanted) {
  Process& there = process(node);
  if (!there.clock.is_as_usual()) {
    if (there.skewed_by != Connections::kNoRow) ++fault_effects[static_cast<std::size_t>(there.skewed_by)].skewed;
    model::Arm skewed = wanted;
    skewed.min.us = there.clock.takes_us(wanted.min.us);
    skewed.max.us = there.clock.takes_us(wanted.max.us);
    timers.arm(now_us, node, skewed);
    return;
  }
  Pins& pins = there.pins;
  model::Arm pinned = wanted;
  std::optional<model::Duration>* pin = nullptr;
  if (wanted.key.kind == model::TimerKind::zk_start || wanted.key.kind == model::TimerKind::quorum_start) {
    pin = &pins.connect;
  }
  if (wanted.key.kind == model::TimerKind::register_broker) pin = &pins.registration;
  if (wanted.key.kind == model::TimerKind::isr_check) pin = &pins.isr_check;
  if (pin != nullptr && pin->has_value()) {
    pinned.min = pinned.max = **pin;
    pin->reset();
    there.note_timers();
  }
  timers.arm(now_us, node, pinned);
}

}  // namespace sim
