#include "sim/kernel/boot.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "model/data/first_isr.h"
#include "model/node.h"
#include "sim/kernel/session.h"
#include "sim/kernel/world.h"

namespace sim {
namespace {

constexpr Time kUsualBeginning{-15'000'000}, kUsualCreation{-3'000'000};
constexpr model::Duration kInstant = model::microseconds(1);

// How a boot differs from the usual one.
struct BootLayout {
  BootOrder order{};
  model::Duration head_start{};      // of the dedicated controllers
  model::Duration first_election{};  // c1 runs alone for this much longer
  model::Duration topics_later{};
  model::Duration shift{};  // the whole boot comes this much earlier
  std::uint64_t draw = 0;   // as Plan::boot_draw
};

bool is_absent_from_boot(const Plan& plan, model::NodeId node) { return std::ranges::binary_search(plan.down, node); }

// The servers from `first` on that boot. They take the earliest places, so that the boot ends as early as ever.
std::vector<model::NodeId> booting_servers(const Plan& plan, model::NodeId first, std::size_t count) {
  std::vector<model::NodeId> servers;
  for (std::size_t i = 0; i < count; ++i) {
    const model::NodeId node = model::node_id(static_cast<std::size_t>(first) + i);
    if (!is_absent_from_boot(plan, node)) servers.push_back(node);
  }
  return servers;
}

// c1 has asked for votes, and got them from c2, before another's election timeout can be over.
void add_controllers(const Plan& plan, const BootLayout& layout, std::vector<Start>& starts) {
  constexpr model::Duration kSecond = model::milliseconds(1'400), kStep = model::milliseconds(100);
  Time at = kUsualBeginning - layout.head_start;
  const std::vector<model::NodeId> controllers =
      booting_servers(plan, plan.config.controller(1), static_cast<std::size_t>(plan.config.controllers));
  for (std::size_t i = 0; i < controllers.size(); ++i) {
    if (i > 0 && layout.order == BootOrder::in_turn) at = at + (i == 1 ? kSecond + layout.first_election : kStep);
    starts.push_back({controllers[i], at, {}, {}, {}});
  }
}

void add_brokers(const Plan& plan, BootOrder order, std::vector<Start>& starts) {
  const std::vector<model::NodeId> booting = booting_servers(plan, model::NodeId{1}, plan.config.brokers.size());
  const auto brokers = static_cast<std::int64_t>(plan.config.brokers.size());
  const bool votes = plan.config.is_kraft() && plan.config.controllers == 0;
  // The first waits no longer than 1.8 s for the second, so that it has registered by then; the others share
  // what is left until -5 s. In KRaft mode it takes longer until a broker is in use: it is fenced at first, and where
  // brokers are the controllers, somebody has to be elected before.
  constexpr Time kFirst{-12'000'000}, kTogether{-6'000'000};
  constexpr std::int64_t kStepUs = 1'800'000;
  const std::int64_t spread = plan.config.is_kraft() ? 4'200'000 : 5'200'000;
  const model::Duration earlier = model::milliseconds(votes ? 3'000 : 0);
  const std::int64_t step = brokers > 2 ? std::min(kStepUs, spread / (brokers - 2)) : kStepUs;
  for (std::int64_t i = 0; i < std::ssize(booting); ++i) {
    const std::int64_t delay = i == 0 ? 0 : kStepUs + (i - 1) * step;
    const Time at = order == BootOrder::together ? kTogether : kFirst + model::microseconds(delay);
    starts.push_back({booting[static_cast<std::size_t>(i)], at - earlier, {}, {}, {}});
  }
}

// The starts come before the layout's shift.
std::vector<Start> server_starts(const Plan& plan, const BootLayout& layout) {
  std::vector<Start> starts;
  if (!plan.config.is_kraft()) starts.push_back({model::kZooKeeper, kUsualBeginning, {}, {}, {}});
  add_controllers(plan, layout, starts);
  add_brokers(plan, layout.order, starts);
  return starts;
}

// The loader adds the session after the boot.
model::Duration lead_in_of(const Plan& plan) {
  return plan.session.is_empty() ? model::Duration{} : plan.session->lead_in;
}

// Returns nullopt for a pinned boot. Only a longer boot shifts the stalls by more than a session's lead-in, and it
// keeps the distances between the brokers.
std::optional<BootOrder> order_of_boot(const Plan& plan) {
  const model::Duration shift = plan.links.stall_shift;
  const bool is_longer = shift != lead_in_of(plan);
  if (!is_longer && (plan.begins + shift != kUsualBeginning || plan.boot_draw != 0)) return std::nullopt;
  const auto is_same = [&](const Start& usual, const Start& own) {
    if (own.connect || own.registration || own.isr_check) return false;
    return own.at + shift == usual.at || (is_longer && plan.config.is_controller(usual.node));
  };
  for (const BootOrder order : {BootOrder::in_turn, BootOrder::together}) {
    const std::vector<Start> usual = server_starts(plan, {order});
    if (usual.size() <= plan.starts.size() && std::equal(usual.begin(), usual.end(), plan.starts.begin(), is_same))
      return order;
  }
  return std::nullopt;
}

// The servers keep their places, which boot_first() may have traded.
void lay_out_boot(const BootLayout& layout, Plan& plan) {
  const model::Duration shift = layout.shift + lead_in_of(plan);
  const std::vector<Start> starts = server_starts(plan, layout);
  for (std::size_t i = 0; i < starts.size(); ++i) plan.starts[i].at = starts[i].at - shift;
  for (Fault& fault : plan.faults) {
    if (fault.is_old_topic) fault.at = kUsualCreation + layout.topics_later - shift;
  }
  const Time begins = kUsualBeginning - layout.head_start - shift;
  // A window that opens with the run still covers the whole boot.
  for (Expectation& row : plan.expectations) {
    if (row.from == plan.begins && row.to != row.from) row.from = begins;
  }
  plan.begins = begins;
  plan.boot_draw = layout.draw;
  plan.links.stall_shift = shift;
}

// --- readiness -----------------------------------------------------------------------------------

bool can_elect_controller(const Plan& plan) {
  const model::ClusterConfig& config = plan.config;
  if (!config.is_kraft()) return plan.down.size() < config.brokers.size();
  const auto absent = std::count_if(config.voters.begin(), config.voters.end(),
                                    [&](model::NodeId voter) { return is_absent_from_boot(plan, voter); });
  return static_cast<std::size_t>(absent) * 2 < config.voters.size();
}

std::optional<BootObstacle> obstacle_among_servers(const Plan& plan, const World& world) {
  using enum BootObstacle::Kind;
  for (const Start& start : plan.starts) {
    const bool is_server = plan.config.is_broker(start.node) || plan.config.is_controller(start.node);
    if (is_server && !world.is_running(start.node)) return BootObstacle{server_exited, start.node};
  }
  if (world.controller() == model::kNoNode) return BootObstacle{no_controller};
  for (const Start& start : plan.starts) {
    if (plan.config.is_broker(start.node) && !is_registered(world.view(), start.node))
      return BootObstacle{broker_unregistered, start.node};
  }
  return std::nullopt;
}

// Returns the first member of the partition's first ISR that does not do its work, or kNoNode.
model::NodeId unready_replica(const Plan& plan, const World& world, model::PartitionId id,
                              const model::PartitionState& state) {
  const model::Replicas* given = model::given_isr(plan.config, id);
  const model::Replicas isr = given != nullptr ? *given : world.assignment(id);
  if (is_absent_from_boot(plan, isr.front())) return model::kNoNode;
  // Rebalancing may move a leadership that the scenario has given to another than the preferred replica.
  if (state.leader == model::kNoNode || (given == nullptr && state.leader != isr.front())) return isr.front();
  const auto replica_at = [&](model::NodeId broker) -> const model::Partition& {
    return std::get<model::Broker>(world.nodes()[static_cast<std::size_t>(broker)]).memory.partitions[index(id)];
  };
  const model::Partition& leader = replica_at(state.leader);
  if (leader.role != model::Role::leader) return state.leader;
  for (const model::NodeId member : isr) {
    if (member == state.leader) continue;
    const model::Remote* remote = model::find_remote(leader, member);
    const bool fetches = remote != nullptr && remote->log_end != model::kUnknownOffset && !replica_at(member).delayed;
    if (!fetches || !state.isr.contains(member)) return member;
  }
  return model::kNoNode;
}

// --- trials --------------------------------------------------------------------------------------

bool is_between(model::Duration value, std::int64_t least_ms, std::int64_t most_ms) {
  return model::milliseconds(least_ms) <= value && value <= model::milliseconds(most_ms);
}

// The usual boot is long enough within these bounds. They spare most plans the trial, which would make a search a third
// slower.
bool boots_quickly(const Plan& plan) {
  constexpr std::int32_t kMostOtherPartitions = 5'000;
  const model::ClusterConfig& config = plan.config;
  const auto is_usual = [](const model::BrokerSettings& broker) {
    return is_between(broker.replica_fetch_backoff, 0, 1'000) && is_between(broker.replica_fetch_wait_max, 0, 1'000) &&
           broker.replica_socket_timeout >= broker.replica_fetch_wait_max + model::milliseconds(500);
  };
  const auto is_near = [&](const Latency& way) { return is_between(way.max, 0, config.is_kraft() ? 20 : 60); };
  if (!std::ranges::all_of(config.brokers, is_usual) || !std::ranges::all_of(plan.links.by_way, is_near)) return false;
  if (!config.is_kraft()) return config.other_partitions.count <= kMostOtherPartitions;
  // Brokers that vote and start together have no time for a second election.
  if (config.controllers == 0 && plan.starts.size() > 1 && plan.starts[0].at == plan.starts[1].at) return false;
  const model::QuorumSettings& quorum = config.quorum;
  return is_between(quorum.controller_quorum_election_timeout, 500, 2'000) &&
         is_between(quorum.controller_quorum_election_backoff_max, 0, 2'000) &&
         is_between(quorum.controller_quorum_append_linger, 0, 25) &&
         is_between(quorum.controller_quorum_retry_backoff, 0, 100) &&
         is_between(quorum.controller_quorum_fetch_timeout, 1'500, 4'000) &&
         is_between(quorum.controller_quorum_request_timeout, 1'000, 3'000) &&
         is_between(quorum.broker_heartbeat_interval, 500, 2'000) &&
         quorum.initial_broker_registration_timeout >= Time{0} - kUsualBeginning;
}

// No client runs during the boot, so the servers do in this plan what they do in the whole one.
Plan boot_alone(const Plan& plan, const BootLayout& layout) {
  Plan trial = plan;
  trial.session = {};
  trial.config.application = model::kNoNode;
  trial.expectations.clear();
  trial.starts.resize(server_starts(plan, layout).size());
  std::erase_if(trial.faults, [](const Fault& fault) { return !fault.is_old_topic; });
  lay_out_boot(layout, trial);
  return trial;
}

bool is_usual_boot_enough(const Plan& plan, BootOrder order) {
  const Plan trial = boot_alone(plan, {order});
  World world(trial);
  world.run_past_end(end_of_boot(trial));
  return !obstacle_to_readiness(trial, world);
}

struct LongerBoot {
  BootLayout layout;
  std::optional<BootObstacle> obstacle{};  // that the trial could not outwait
};

// Creates the topics when the servers are ready, and ends when the partitions are. A run does not depend on the
// absolute time, so the shifted boot repeats this trial.
LongerBoot measure_boot(const Plan& plan, BootOrder order, std::uint64_t draw) {
  constexpr Time kLatest{3'600'000'000};
  constexpr std::uint64_t kEventsPerServer = 50'000;
  constexpr model::Duration kStep = model::seconds(1);
  LongerBoot boot{{.order = order, .draw = draw}};
  if (plan.config.controllers > 0) {
    // A broker exits if it cannot register for a minute, so the brokers wait for the first election.
    const model::Duration timeout = plan.config.quorum.controller_quorum_election_timeout;
    boot.layout.head_start = timeout * 2;
    boot.layout.first_election =
        std::max(timeout - model::QuorumSettings{}.controller_quorum_election_timeout, model::Duration{});
  }
  Plan trial = boot_alone(plan, boot.layout);
  const std::vector<Fault> creations = std::exchange(trial.faults, {});
  World world(trial);
  const auto wait_from = [&](Time at, const auto& find_obstacle) {
    for (;; at = at + kStep) {
      world.run_past_end(at - kInstant);
      boot.obstacle = find_obstacle(trial, world);
      if (!boot.obstacle || boot.obstacle->kind == BootObstacle::Kind::server_exited || at >= kLatest ||
          world.events() > kEventsPerServer * trial.starts.size())
        return at;
    }
  };
  const Time created = wait_from(kUsualCreation, obstacle_among_servers);
  if (boot.obstacle) return boot;
  boot.layout.topics_later = created - kUsualCreation;
  for (const Fault& creation : creations) {
    trial.faults.emplace_back(creation).at = created;
    world.take_added_fault();
  }
  boot.layout.shift = wait_from(Time{0} + boot.layout.topics_later + kStep, obstacle_to_readiness) - Time{0};
  return boot;
}

// Brokers that vote cannot wait for the first election, so they exit if it draws a late time. An operator would then
// start them again.
LongerBoot longer_boot(const Plan& plan, BootOrder order) {
  constexpr std::uint64_t kDraws = 32;
  const model::QuorumSettings& quorum = plan.config.quorum;
  const bool depends_on_draw =
      plan.config.is_kraft() && plan.config.controllers == 0 &&
      quorum.controller_quorum_election_timeout < quorum.initial_broker_registration_timeout &&
      quorum.controller_quorum_election_timeout * 4 > quorum.initial_broker_registration_timeout;
  for (std::uint64_t draw = 0;; ++draw) {
    const LongerBoot boot = measure_boot(plan, order, draw);
    const bool has_exited = boot.obstacle && boot.obstacle->kind == BootObstacle::Kind::server_exited;
    if (!has_exited || !depends_on_draw || draw + 1 == kDraws) return boot;
  }
}

}  // namespace

void add_boot(Plan& plan, BootOrder order) {
  const std::vector<Start> starts = server_starts(plan, {order});
  plan.starts.insert(plan.starts.begin(), starts.begin(), starts.end());

  std::vector<Fault> creations;
  for (std::size_t i = 0; i < plan.config.topics.size(); ++i) {
    const auto topic = static_cast<model::TopicId>(i);
    const auto creates_it = [topic](const Fault& fault) {
      return fault.kind == FaultKind::create_topic && fault.topic == topic;
    };
    if (std::any_of(plan.faults.begin(), plan.faults.end(), creates_it) || !plan.config.can_create(topic)) continue;
    Fault creation;
    creation.kind = FaultKind::create_topic;
    creation.at = std::max(kUsualCreation, plan.begins);
    creation.topic = topic;
    creation.is_old_topic = true;
    creation.text = "create topic " + plan.config.topics[i].name;
    creations.push_back(std::move(creation));
  }
  plan.faults.insert(plan.faults.begin(), creations.begin(), creations.end());
}

void fit_boot(Plan& plan) {
  const bool is_quick = boots_quickly(plan);
  if (is_quick && plan.links.stall_shift == lead_in_of(plan)) return;
  if (!plan.session.is_empty() && !plan.session->inputs.empty()) return;  // its boot is past
  const std::optional<BootOrder> order = order_of_boot(plan);
  if (!order) return;
  BootLayout layout{*order};
  if (!is_quick && can_elect_controller(plan) && !has_timed_boot_fault(plan) && !is_usual_boot_enough(plan, *order)) {
    const LongerBoot longer = longer_boot(plan, *order);
    if (!longer.obstacle) layout = longer.layout;
  }
  lay_out_boot(layout, plan);
}

bool must_become_ready(const Plan& plan) { return can_elect_controller(plan) && order_of_boot(plan); }

bool has_timed_boot_fault(const Plan& plan) {
  return std::ranges::any_of(plan.faults, [](const Fault& fault) {
    const Time time = has_trigger(fault) ? fault.waits_from : fault.at;
    return !fault.is_old_topic && time.us != INT64_MIN && time < Time{0};
  });
}

Time end_of_boot(const Plan& plan) { return Time{0} - lead_in_of(plan) - kInstant; }

std::optional<BootObstacle> obstacle_to_readiness(const Plan& plan, const World& world) {
  using enum BootObstacle::Kind;
  if (const std::optional<BootObstacle> obstacle = obstacle_among_servers(plan, world)) return obstacle;
  for (const Fault& creation : plan.faults) {
    if (!creation.is_old_topic) continue;
    const std::size_t partitions = plan.config.topics[index(creation.topic)].assignment.size();
    for (std::size_t i = 0; i < partitions; ++i) {
      const model::PartitionId id = plan.config.partition_of(creation.topic, static_cast<std::int32_t>(i));
      const model::PartitionState* state = world.partition_state(id);
      if (state == nullptr) return BootObstacle{no_topic, model::kNoNode, id};
      const model::NodeId replica = unready_replica(plan, world, id, *state);
      if (replica != model::kNoNode) return BootObstacle{replica_not_ready, replica, id};
    }
  }
  return std::nullopt;
}

std::optional<BootObstacle> lasting_obstacle(const Plan& plan) {
  const std::optional<BootOrder> order = order_of_boot(plan);
  return order ? longer_boot(plan, *order).obstacle : std::nullopt;
}

}  // namespace sim
