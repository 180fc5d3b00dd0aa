// The plan that replays a recording. It is made from the setup and the faults alone, and not from what was observed.
//
// Recordings show neither groups nor the topics that Kafka keeps for itself, but traces of both. A reader knows the
// cluster, and its metadata grow old, seconds before its group lets it read; it stops while its coordinator, one of the
// brokers, cannot be reached; it joins again when racks change (KIP-881). Which broker coordinates is drawn by seed,
// since no recording says it. With ZooKeeper the creation of the groups' topic moves the phase of every broker's pings,
// by which its session ends.
#include <algorithm>
#include <utility>

#include "model/base/stable_sort.h"
#include "model/rules/defect.h"
#include "sim/kernel/dice.h"
#include "sim/kernel/world.h"
#include "sim/replay/replay.h"
#include "sim/replay/scripted_faults.h"

namespace sim {
namespace {

// A controller's first line tells of a member of the quorum whose timers have run for 80 to 510 ms.
constexpr Millis kQuorumLead = 250;
// From the start of a process to its session, where only the time of the session is known.
constexpr Millis kBootLead = 600;
// A start whose session was never seen, and a producer without any acknowledgement.
constexpr Millis kUsualConnect = 550, kUsualFirstAck = 700;
constexpr Millis kUsualFirstFetch = 5'400;  // of a process that joins a group
// The recorded times are those of the commit: opening the connection and the transaction itself take this long.
constexpr Millis kHandshake = 5, kCommit = 5;
constexpr Millis kZooKeeperLead = 3'000, kBootRoom = 1'000;

model::Duration duration_of(Millis ms) { return model::milliseconds(std::max<Millis>(ms, 0)); }

struct StartPins {
  std::optional<model::Duration> connect, registration, isr_check;
};

// In KRaft mode no commit lies between the two: `up` is the first state of the member, `registered` the append.
std::optional<model::Duration> registration_pin(const RecordingSetup& setup, const ProcessStart& boot) {
  if (!boot.up || !boot.registered) return std::nullopt;
  return duration_of(*boot.registered - *boot.up - (setup.config.is_kraft() ? 0 : kCommit));
}

bool is_server(const RecordingSetup& setup, model::NodeId node) {
  return setup.config.is_broker(node) || setup.config.is_controller(node);
}

const ProcessStart* boot_of(const RecordingSetup& setup, model::NodeId node) {
  for (const ProcessStart& row : setup.starts) {
    if (row.node == node) return &row;
  }
  return nullptr;
}

const ProcessStart* row_of_start(const RecordingSetup& setup, model::NodeId node, Millis at) {
  for (const ProcessStart& row : setup.starts) {
    if (row.node == node && row.started == at) return &row;
  }
  return nullptr;
}

// A server that restarts alone is faster than at the boot, when all servers share the machine. The start of its ISR
// check shows by how much. In KRaft mode that check also waits for a refused registration, which is the protocol's
// doing, so a restart never counts as slower there.
model::Duration restart_pace(const RecordingSetup& setup, const ProcessStart& row, const ProcessStart& boot,
                             model::Duration at_boot) {
  if (!row.up || !row.isr_check_from || !boot.up || boot.isr_check_from.value_or(*boot.up) <= *boot.up) return at_boot;
  const model::Duration scaled =
      duration_of(at_boot.us / 1'000 * (*row.isr_check_from - *row.up) / (boot.isr_check_from.value_or(0) - *boot.up));
  return setup.config.is_kraft() ? std::min(scaled, at_boot) : scaled;
}

// Of a process that begins at `at`; `row` is its own row, `boot` that of its broker's first start.
StartPins pins_of(const RecordingSetup& setup, const ProcessStart* row, const ProcessStart* boot, Millis at) {
  StartPins pins;
  const ProcessStart* any = row != nullptr ? row : boot;
  const bool is_controller = any != nullptr && setup.config.is_controller(any->node);
  const bool is_seen = row != nullptr && row->up.has_value();
  const Millis up = is_seen ? *row->up : at + kUsualConnect;
  const Millis lead = !setup.config.is_kraft() ? kHandshake : is_controller ? kQuorumLead : 0;
  pins.connect = duration_of(up - at - lead);
  if (boot != nullptr) pins.registration = registration_pin(setup, *boot);
  if (setup.is_rehearsal && row != nullptr && pins.registration) {
    pins.registration = restart_pace(setup, *row, *boot, *pins.registration);
  }
  if (row != nullptr && row->isr_check_from) {
    pins.isr_check = duration_of(*row->isr_check_from - at);
  } else if (boot != nullptr && boot->up && boot->isr_check_from) {
    pins.isr_check = duration_of(up - at + *boot->isr_check_from - *boot->up);
  }
  return pins;
}

// When a process of the boot began, if anything of it was seen.
std::optional<Millis> begin_of(const ProcessStart& boot) {
  if (boot.up) return *boot.up - kBootLead;
  if (boot.isr_check_from) return *boot.isr_check_from - 2 * kBootLead;
  if (boot.registered) return *boot.registered - 2 * kBootLead;
  return std::nullopt;
}

// The last step of a KRaft broker's start fixes the phase of its heartbeats, and with it the order in which brokers are
// fenced. That step slows down with the steps before it: recorded boots of 5 to 11 s took 0.2 to 0.8 s for it. The
// older recorder's boots count as usual unless every broker was more than twice as slow as the model's slowest.
void slow_down_last_step(const RecordingSetup& setup, model::StartupTimes& times) {
  Millis fastest = INT64_MAX, slowest = 0;
  for (const ProcessStart& row : setup.starts) {
    if (row.started || !row.up || !row.isr_check_from) continue;
    fastest = std::min(fastest, *row.isr_check_from - *row.up);
    slowest = std::max(slowest, *row.isr_check_from - *row.up);
  }
  if (slowest == 0 || (!setup.is_rehearsal && duration_of(fastest) <= times.isr_check_max * 2)) return;
  times.ready_max = std::max(times.ready_max, times.ready_max * duration_of(slowest).us / times.isr_check_min.us);
}

void add_servers(const RecordingSetup& setup, Plan& plan) {
  for (const ProcessStart& row : setup.starts) {
    if (row.started || !is_server(setup, row.node)) continue;
    const std::optional<Millis> at = begin_of(row);
    if (!at) continue;
    const StartPins pins = pins_of(setup, &row, &row, *at);
    plan.starts.push_back({row.node, time_of(*at), pins.connect, pins.registration, pins.isr_check});
  }
}

void add_producers(const RecordingSetup& setup, Plan& plan) {
  for (std::size_t i = 0; i < setup.producers.size(); ++i) {
    const Millis at = producer_begins(setup, i);
    const auto node = model::node_id(1 + setup.config.brokers.size() + i);
    plan.starts.push_back({node, time_of(at), std::nullopt, std::nullopt, std::nullopt});
  }
}

// A recording has only the life of the process. Its records are spread evenly over it, but for the start of the JVM.
void add_loads(const RecordingSetup& setup, Plan& plan) {
  constexpr std::int32_t kRecordHeader = 9, kBatchHeader = 61, kBatchSize = 16'384, kBurstBytes = 1 << 17;
  // Without a throttle the recorder's brokers copy 110 to 200 MB a second.
  if (!setup.loads.empty()) plan.links.bandwidths.assign(plan.config.node_count(), {.network = 150'000'000});
  std::size_t i = setup.producers.size();
  for (const RecordedLoad& load : setup.loads) {
    model::ProducerConfig& producer = plan.config.producers[i];
    producer.topic = load.topic;
    producer.acks = model::Acks::leader;
    producer.enable_idempotence = false;
    producer.count = load.records;
    producer.record_bytes = load.size + kRecordHeader + kBatchHeader / std::max(kBatchSize / load.size, 1);
    producer.burst = std::max(kBurstBytes / producer.record_bytes, 1);
    const Millis first = load.began + std::min(kUsualFirstAck, (load.ended - load.began) / 2);
    producer.interval =
        std::max(duration_of(load.ended - first) / (load.records / producer.burst + 1), model::microseconds(1));
    plan.starts.push_back({plan.config.producer_id(i++), time_of(first), std::nullopt, std::nullopt, std::nullopt});
  }
}

// The recorded one begins to fetch when its group has let it, three seconds (group.initial.rebalance.delay.ms) and a
// little after it has found its coordinator, for which it needs metadata: these grow old from then on.
void add_consumers(const RecordingSetup& setup, Plan& plan) {
  constexpr Millis kJoinMin = 3'100, kJoinMax = 4'150;
  for (std::size_t i = 0; i < setup.consumers.size(); ++i) {
    const ConsumerStart& consumer = setup.consumers[i];
    if (setup.is_rehearsal) {
      plan.starts.push_back({setup.config.consumer_id(i), time_of(consumer.start), {}, {}, {}});
      continue;
    }
    const Millis first_fetch = consumer.first_fetch.value_or(consumer.start + kUsualFirstFetch);
    const Millis join = std::clamp<Millis>(first_fetch - consumer.start, 0, kJoinMax);
    const Millis at = first_fetch - join;
    plan.config.consumers[i].group_join = model::milliseconds(join);
    plan.config.consumers[i].first_metadata_max = model::milliseconds(std::max<Millis>(join - kJoinMin, 0));
    const std::size_t node = setup.config.first_consumer() + i;
    plan.starts.push_back({model::node_id(node), time_of(at), std::nullopt, std::nullopt, std::nullopt});
  }
}

// A group's first member has the topic of the groups' offsets created, on every broker (its settings are the
// recorder's: one replica). In ZooKeeper mode each of its logs begins with a look at its settings there, after which a
// broker's pings have another phase, and with them the end of its session. Fifty logs take half a second; what counts
// is the last one, so that a broker gets one and no more.
void add_offsets_topic(const RecordingSetup& setup, Plan& plan) {
  if (setup.consumers.empty() || setup.is_rehearsal) return;
  constexpr Millis kBeforeFirstFetch = 3'500;
  Millis first_fetch = setup.end;
  for (const ConsumerStart& consumer : setup.consumers) {
    first_fetch = std::min(first_fetch, consumer.first_fetch.value_or(consumer.start + kUsualFirstFetch));
  }
  model::TopicConfig topic;
  topic.name = "__consumer_offsets";
  topic.first_partition = static_cast<std::int32_t>(plan.config.partitions.size());
  const auto id = model::topic_id(plan.config.topics.size());
  for (std::size_t b = 1; b <= plan.config.brokers.size(); ++b) {
    topic.assignment.push_back({model::node_id(b)});
    plan.config.partitions.push_back({id, static_cast<std::int32_t>(b - 1)});
  }
  plan.config.topics.push_back(std::move(topic));
  Fault create;
  create.kind = FaultKind::create_topic;
  create.at = time_of(first_fetch - kBeforeFirstFetch);
  create.topic = id;
  create.text = "create topic __consumer_offsets";
  plan.faults.push_back(std::move(create));
}

void add_start_fault(const RecordingSetup& setup, const Fault& fault, Plan& plan) {
  for (const Target& target : fault.who) {
    Fault one = fault;
    one.who = {target};
    one.text = "start " + target.text;
    if (is_server(setup, target.node)) pin_restart(setup, target.node, millis_of(fault.at), one);
    plan.faults.push_back(std::move(one));
  }
}

// The recorder gives the commands of a fault one after the other, from a whole or half second on, and notes the time
// when the last one is done. In the moments between, one follower may still hear from a leader that another has already
// lost.
model::Duration time_of_a_command(const Fault& fault, std::size_t commands) {
  constexpr std::int64_t kGrid = 500'000, kLongest = 40'000;
  const std::int64_t taken = ((fault.at.us % kGrid) + kGrid) % kGrid;
  return model::microseconds(std::min(taken / static_cast<std::int64_t>(commands), kLongest));
}

// One direction of one pair by each command.
void add_cut(const Fault& fault, Plan& plan) {
  const std::size_t ways = fault.one_way ? 1 : 2;
  std::size_t left = fault.from.size() * fault.to.size() * ways;
  const model::Duration each = time_of_a_command(fault, left);
  for (const Target& from : fault.from) {
    for (const Target& to : fault.to) {
      for (std::size_t way = 0; way < ways; ++way) {
        Fault one = fault;
        one.from = {way == 0 ? from : to};
        one.to = {way == 0 ? to : from};
        one.one_way = true;
        one.at = fault.at - each * static_cast<std::int64_t>(--left);
        plan.faults.push_back(std::move(one));
      }
    }
  }
}

// What reaches a host is let through again, host by host: brokers, controllers, the clients' host, ZooKeeper's.
void add_heal(const RecordingSetup& setup, const Fault& fault, Plan& plan) {
  const model::ClusterConfig& config = setup.config;
  std::vector<std::vector<Target>> hosts;
  std::vector<Target> clients, everybody;
  for (std::size_t i = 0; i < config.node_count(); ++i) {
    const model::NodeId node = model::node_id(i);
    Target target;
    target.node = node;
    target.text = config.name_of(node);
    everybody.push_back(target);
    if (is_server(setup, node)) {
      hosts.push_back({target});
    } else if (node != model::kZooKeeper) {
      clients.push_back(target);
    }
  }
  hosts.push_back(clients);
  if (!config.is_kraft()) hosts.push_back({everybody[static_cast<std::size_t>(model::kZooKeeper)]});
  const model::Duration each = time_of_a_command(fault, hosts.size());
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (hosts[i].empty()) continue;
    Fault one = fault;
    one.from = everybody;
    std::erase_if(one.from, [&](const Target& target) {
      const bool is_there = target.node != model::kZooKeeper || !config.is_kraft();
      return !is_there || std::find(hosts[i].begin(), hosts[i].end(), target) != hosts[i].end();
    });
    one.to = hosts[i];
    one.one_way = true;
    one.at = fault.at - each * static_cast<std::int64_t>(hosts.size() - 1 - i);
    plan.faults.push_back(std::move(one));
  }
}

// The recorder kills a process and waits until it is gone. The process stops at once, but its connections end only when
// its memory has been freed.
void add_crash(const Fault& fault, Plan& plan) {
  auto left = static_cast<std::int64_t>(fault.who.size());
  const model::Duration each = time_of_a_command(fault, fault.who.size());
  for (const Target& target : fault.who) {
    Fault killed = fault;
    killed.kind = FaultKind::pause;
    killed.who = {target};
    killed.at = fault.at - each * left--;
    killed.text = "kill " + target.text;
    plan.faults.push_back(killed);
    Fault gone = fault;
    gone.who = {target};
    gone.at = fault.at - each * left;
    plan.faults.push_back(std::move(gone));
  }
}

void add_faults(const RecordingSetup& setup, Plan& plan) {
  const bool is_spread = !setup.is_rehearsal;
  std::vector<bool> is_created(setup.config.topics.size(), false);
  const std::vector<Fault> scripted = scripted_faults(setup);
  for (const Fault& fault : scripted.empty() ? setup.faults : scripted) {
    if (fault.kind == FaultKind::create_topic) is_created[model::index(fault.topic)] = true;
    if (millis_of(fault.at) > setup.end) continue;
    if (scripted.empty() && fault.kind == FaultKind::start) {
      add_start_fault(setup, fault, plan);
    } else if (is_spread && fault.kind == FaultKind::cut) {
      add_cut(fault, plan);
    } else if (is_spread && fault.kind == FaultKind::heal && fault.from.empty()) {
      add_heal(setup, fault, plan);
    } else if (is_spread && fault.kind == FaultKind::crash) {
      add_crash(fault, plan);
    } else {
      plan.faults.push_back(fault);
    }
  }
  for (const TopicCreation& creation : setup.topics_created) {
    if (is_created[model::index(creation.topic)] || creation.t > setup.end) continue;
    Fault fault;
    fault.kind = FaultKind::create_topic;
    fault.at = time_of(creation.t);
    // Its time is that of the append, and records are held together before.
    if (setup.config.is_kraft()) fault.at = fault.at - setup.config.quorum.controller_quorum_append_linger;
    fault.topic = creation.topic;
    fault.text = "create topic " + setup.config.topics[model::index(creation.topic)].name;
    plan.faults.push_back(std::move(fault));
  }
  model::stable_sort(plan.faults, [](const Fault& a, const Fault& b) { return a.at < b.at; });
}

// ZooKeeper runs before the first broker does.
void add_zookeeper(const RecordingSetup& setup, Plan& plan) {
  std::optional<Time> first;
  for (const Start& start : plan.starts) {
    if (setup.config.is_broker(start.node) && (!first || start.at < *first)) first = start.at;
  }
  for (const Fault& fault : plan.faults) {
    if (fault.kind != FaultKind::start || !setup.config.is_broker(fault.who.front().node)) continue;
    if (!first || fault.at < *first) first = fault.at;
  }
  const Time at = first.value_or(Time{0}) - model::milliseconds(kZooKeeperLead);
  plan.starts.insert(plan.starts.begin(), {model::kZooKeeper, at, std::nullopt, std::nullopt, std::nullopt});
}

// Digests the events of a run, which its fingerprint does together with the faults.
struct EventDigest final : Observer {
  bool wants_events() const override { return true; }
  void on_event(const EventView& event) override { hash_append(hasher, event); }
  model::Hasher hasher;
};

std::pair<std::uint64_t, std::vector<FaultEffect>> events_and_effects(const Plan& plan) {
  EventDigest digest;
  World world(plan, &digest);
  world.run();
  return {digest.hasher.value(), world.fault_effects()};
}

// Returns whether it found any. A cut that stalls nothing may still hold back acknowledgements, so each is tried.
bool drop_idle_faults(Plan& plan) {
  const auto [events, effects] = events_and_effects(plan);
  for (std::size_t row = effects.size(); row-- > 0;) {
    if (effects[row].any() || plan.faults[row].kind == FaultKind::create_topic) continue;
    Plan fewer = plan;
    fewer.faults.erase(fewer.faults.begin() + static_cast<std::ptrdiff_t>(row));
    if (events_and_effects(fewer).first == events) plan = std::move(fewer);
  }
  return plan.faults.size() < effects.size();
}

}  // namespace

void pin_restart(const RecordingSetup& setup, model::NodeId node, Millis started, Fault& fault) {
  const StartPins pins = pins_of(setup, row_of_start(setup, node, started), boot_of(setup, node), started);
  fault.pin_connect = pins.connect;
  fault.pin_register = pins.registration;
  fault.pin_isr_check = pins.isr_check;
}

RecordingSetup setup_of(const Plan& plan) {
  RecordingSetup setup;
  setup.version = plan.version;
  setup.config = plan.config;
  setup.rules = plan.rules;
  setup.faults = plan.faults;
  setup.end = millis_of(plan.until);
  setup.producers.resize(plan.config.producers.size());
  setup.consumers.resize(plan.config.consumers.size());
  for (const Start& start : plan.starts) {
    if (plan.config.is_producer(start.node)) {
      setup.producers[static_cast<std::size_t>(start.node) - 1 - plan.config.brokers.size()].start =
          millis_of(start.at);
    } else if (plan.config.is_consumer(start.node)) {
      setup.consumers[plan.config.consumer_index(start.node)].start = millis_of(start.at);
    }
  }
  setup.is_rehearsal = true;
  setup.client_versions = plan.clients;
  setup.places = plan.places;
  setup.down = plan.down;
  setup.ephemeral = plan.ephemeral;
  setup.latencies = plan.links.by_way;
  return setup;
}

std::optional<model::NodeId> controller_at_zero(const Plan& plan) {
  World world(plan);
  world.run_until(Time{0});
  return world.controller() == model::kNoNode ? std::nullopt : std::optional(world.controller());
}

void plant(const model::Defect& defect, RecordingSetup& setup) {
  defect.plant(setup.rules);
  for (ClientVersion& client : setup.client_versions) defect.plant(client.rules);
  setup.defects.emplace_back(defect.name);
  if (!setup.script) return;
  setup.script->rules = setup.rules;
  setup.script->clients = setup.client_versions;
}

Millis producer_begins(const RecordingSetup& setup, std::size_t producer) {
  const ProducerStart& row = setup.producers[producer];
  return setup.is_rehearsal ? row.start : row.first_ack.value_or(row.start + kUsualFirstAck);
}

Millis due_time(const RecordingSetup& setup, std::size_t producer, std::int32_t value) {
  return producer_begins(setup, producer) + setup.config.producers[producer].due_after(value).us / 1'000;
}

void draw_coordinators(const RecordingSetup& setup, Plan& plan) {
  if (setup.is_rehearsal) return;
  const auto offsets = model::topic_id(setup.config.topics.size());
  for (std::size_t i = 0; i < plan.config.consumers.size(); ++i) {
    Dice dice(stream_key(plan.seed, StreamKind::coordinator, i));
    const std::uint64_t number = dice.below(plan.config.brokers.size());
    plan.config.consumers[i].group_offsets = plan.config.partition_of(offsets, static_cast<std::int32_t>(number));
  }
}

Plan replay_plan(const RecordingSetup& setup) {
  Plan plan;
  plan.title = setup.name;
  plan.version = setup.version;
  plan.config = setup.config;
  plan.rules = setup.rules;
  plan.defects = setup.defects;
  plan.clients = setup.client_versions;
  plan.places = setup.places;
  plan.down = setup.down;
  plan.ephemeral = setup.ephemeral;
  plan.links.by_way = setup.latencies;
  if (setup.config.is_kraft()) plan.mode = "kraft";
  plan.until = time_of(setup.end);
  // Four to seven processes came up at once on the recorder's two cores.
  plan.config.startup.quorum_serve_max = model::milliseconds(1'500);
  plan.config.startup.first_office_min = model::milliseconds(55);
  plan.config.startup.first_office_max = model::milliseconds(85);
  if (setup.config.is_kraft()) slow_down_last_step(setup, plan.config.startup);
  add_servers(setup, plan);
  add_producers(setup, plan);
  add_loads(setup, plan);
  add_consumers(setup, plan);
  add_offsets_topic(setup, plan);
  add_faults(setup, plan);
  if (!setup.config.is_kraft()) add_zookeeper(setup, plan);
  note_data(plan);
  Time first{0};
  for (const Start& start : plan.starts) first = std::min(first, start.at);
  plan.begins = first - model::milliseconds(kBootRoom);
  return plan;
}

Plan plan_of_replay(const RecordingSetup& setup, const Simulated& simulated) {
  Plan plan = replay_plan(setup);
  plan.seed = simulated.seed;
  plan.boot_draw = simulated.boot_draw;
  draw_coordinators(setup, plan);
  // Without a cut, the heal that ended it may have nothing left to do.
  while (drop_idle_faults(plan)) {
  }
  return plan;
}

bool nothing_comes_up(const RecordingSetup& setup) {
  return std::none_of(setup.starts.begin(), setup.starts.end(), [&](const ProcessStart& row) {
    return (row.up && *row.up <= setup.end) || (row.started && *row.started <= setup.end);
  });
}

}  // namespace sim
