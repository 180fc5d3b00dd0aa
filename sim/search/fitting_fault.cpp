#include "sim/search/fitting_fault.h"

#include <algorithm>
#include <array>
#include <bit>

#include "model/node.h"
#include "sim/search/draw.h"
#include "sim/search/ephemeral_voters.h"
#include "sim/search/setting_concerns.h"

namespace sim {
namespace {

// Each public function draws one kind of fault. It returns nullopt if the situation has no place for that kind.
class FaultDraw {
 public:
  using Drawn = std::optional<Fault>;
  using Nodes = std::vector<model::NodeId>;

  FaultDraw(const Situation& situation, Dice& dice)
      : now_(situation),
        plan_(situation.space.plan),
        config_(plan_.config),
        dice_(dice),
        servers_(servers_of(config_)),
        partition_(situation.cue && situation.cue->partition && chance(25) ? *situation.cue->partition
                                                                           : situation.focus.partition) {}

  Drawn crash() { return end_process(FaultKind::crash, {victim()}); }
  Drawn power_loss() { return end_process(FaultKind::power_loss, {victim()}); }

  Drawn stop() {
    const model::NodeId node = victim();
    return node == model::kZooKeeper ? std::nullopt : end_process(FaultKind::stop, {node});
  }

  Drawn wipe() {
    const model::NodeId node = victim();
    if (node == model::kZooKeeper || (may_vote(config_, node) && node != now_.focus.wiped_voter)) return std::nullopt;
    return end_process(FaultKind::wipe, {node});
  }

  // Ends several processes at once: the ISR, the replicas or the voters.
  Drawn outage() {
    const model::Replicas group = config_.is_kraft() && chance(now_.focus.controller_percent) ? config_.voters
                                  : chance(50)                                                ? isr()
                                                                                              : replicas();
    Nodes nodes(group.begin(), group.end());
    if (nodes.size() > 2 && chance(50)) std::erase(nodes, one_of(group));
    return end_process(one_of(std::array{FaultKind::crash, FaultKind::power_loss, FaultKind::stop}), nodes);
  }

  // Starts a server early, or a server that has stayed down.
  Drawn start() {
    Nodes down = servers_;
    std::erase_if(down, [&](model::NodeId node) { return now_.world.is_running(node); });
    return down.empty() ? Drawn() : on_nodes(FaultKind::start, {one_of(down)});
  }

  Drawn pause() { return lasting(on_nodes(FaultKind::pause, {victim()})); }

  Drawn slow_disk() {
    if (is_about_disks(plan_) && chance(80)) {
      const model::NodeId node = victim();
      if (node == model::kZooKeeper) return std::nullopt;
      return lasting(on_nodes(chance(50) ? FaultKind::fail_disk : FaultKind::hang_disk, {node}));
    }
    Fault fault = lasting(on_nodes(FaultKind::slow_disk, {victim()}));
    fault.by = draw_magnitude(dice_, model::milliseconds(20), noticed());
    return fault;
  }

  Drawn isolation() { return cut_from(victim(), servers_); }
  Drawn cut_from_controllers() { return cut_from(victim(), metadata_servers()); }
  Drawn cut_from_replicas() {
    const model::Replicas all = replicas();
    return cut_from(victim(), {all.begin(), all.end()});
  }
  Drawn cut_link() {
    const model::NodeId node = victim();
    return cut_from(node, {peer_of(node)});
  }

  // Messages that arrive late carry old epochs and old offsets.
  Drawn delay() {
    const model::NodeId node = victim();
    const Nodes others = chance(50) ? metadata_servers() : Nodes{peer_of(node)};
    Drawn fault = cut_from(node, others);
    if (!fault) return fault;
    fault->kind = FaultKind::delay;
    fault->by = draw_magnitude(dice_, model::milliseconds(50), noticed() * 2);
    return fault;
  }

  Drawn reset() {
    Fault fault = on_nodes(FaultKind::reset, {});
    fault.from = targets({victim()});
    return fault;
  }

  Drawn expire_session() {
    const model::NodeId node = victim();
    if (config_.is_kraft() || node == model::kZooKeeper) return std::nullopt;
    return on_nodes(FaultKind::expire_session, {node});
  }

  Drawn move_controller() { return config_.is_kraft() ? Drawn() : on_nodes(FaultKind::move_controller, {}); }

  Drawn elect() {
    Fault fault = on_nodes(FaultKind::elect, {});
    fault.partition = partition_;
    fault.unclean = leader() == model::kNoNode || chance(20);
    return fault;
  }

  Drawn reassign() {
    const model::Replicas before = replicas();
    Nodes after(before.begin(), before.end()), spare = servers_;
    std::erase_if(spare, [&](model::NodeId node) { return !config_.is_broker(node) || before.contains(node); });
    if (const model::Replicas& first = first_replicas(config_, partition_); before != first && chance(40)) {
      after.assign(first.begin(), first.end());
    } else {
      while (after.size() > 1 && chance(after.size() == before.size() ? 65 : 25)) take_one(after);
      while (!spare.empty() && after.size() < 5 && chance(after.size() < before.size() ? 80 : 45))
        after.push_back(take_one(spare));
      if (chance(50)) std::swap(after.front(), after[dice_.below(after.size())]);
    }
    Fault fault = on_nodes(FaultKind::reassign, {});
    fault.partition = partition_;
    for (const model::NodeId node : after) fault.replicas.push_back(node);
    return fault.replicas == before ? Drawn() : fault;
  }

  Drawn change_voter() {
    if (!config_.is_kraft() || config_.quorum.kraft_version == 0) return std::nullopt;
    model::NodeId node = one_of(metadata_servers());
    bool votes = config_.voters.contains(node);
    // Replacing a voter takes two changes of the same node, and adding a voter often follows the loss of its disk.
    for (const Fault& fault : now_.earlier.faults) {
      const bool is_change = fault.kind == FaultKind::add_voter || fault.kind == FaultKind::remove_voter;
      if (!(is_change || fault.kind == FaultKind::wipe) || !may_vote(config_, fault.who.front().node)) continue;
      if (fault.who.front().node != node && chance(50)) continue;
      node = fault.who.front().node;
      votes = fault.kind != FaultKind::remove_voter;
    }
    return on_nodes(votes ? FaultKind::remove_voter : FaultKind::add_voter, {node});
  }

  Drawn client_fault() {
    const bool is_consumer = !config_.consumers.empty() && chance(65);
    if (!is_consumer && config_.producers.empty()) return std::nullopt;
    const model::NodeId client = is_consumer ? config_.consumer_id(dice_.below(config_.consumers.size()))
                                             : config_.producer_id(dice_.below(config_.producers.size()));
    if (chance(50)) return cut_from(client, {one_of(replicas())});
    if (is_consumer && config_.consumer(client).subscribes && chance(30))
      return lasting(on_nodes(FaultKind::stop, {client}));
    if (is_consumer && config_.consumer(client).subscribes && chance(25))
      return lasting(on_nodes(FaultKind::stall, {client}));
    return lasting(on_nodes(is_consumer && chance(50) ? FaultKind::crash : FaultKind::pause, {client}));
  }

  // Draws from all kinds, such as packet loss and wrong clocks, without looking at the cluster.
  Drawn blind() { return drawn_fault(plan_, dice_.next(), now_.at, noticed() * 2); }

  Fault alteration() {
    Fault fault = on_nodes(FaultKind::alter_config, {});
    fault.alteration.topic = config_.partitions[index(partition_)].topic;
    if (chance(65)) {
      fault.alteration.min_insync_replicas = static_cast<std::int32_t>(1 + dice_.below(replicas().size()));
    } else {
      fault.alteration.unclean_leader_election_enable = chance(70);
    }
    return fault;
  }

 private:
  bool chance(std::uint64_t percent) { return dice_.below(100) < percent; }
  template <typename List>
  auto one_of(const List& list) -> std::decay_t<decltype(list[0])> {
    return list[dice_.below(list.size())];
  }
  model::NodeId take_one(Nodes& nodes) {
    const model::NodeId node = one_of(nodes);
    std::erase(nodes, node);
    return node;
  }

  model::Replicas replicas() const { return now_.world.assignment(partition_); }
  model::Replicas isr() const {
    const model::PartitionState* state = now_.world.partition_state(partition_);
    return state == nullptr || state->isr.empty() ? replicas() : state->isr;
  }
  model::NodeId leader() const {
    const model::PartitionState* state = now_.world.partition_state(partition_);
    return state == nullptr ? model::kNoNode : state->leader;
  }
  Nodes metadata_servers() const {
    if (!config_.is_kraft()) return {model::kZooKeeper};
    Nodes voters = servers_;
    std::erase_if(voters, [&](model::NodeId node) { return !may_vote(config_, node); });
    return voters;
  }

  // May return a client or kNoNode.
  model::NodeId node_with_a_role() {
    const model::NodeId actor = now_.cue ? now_.cue->node : model::kNoNode;
    if (chance(now_.focus.controller_percent)) {
      if (chance(config_.is_kraft() ? 40 : 75)) return now_.world.controller();
      return may_vote(config_, actor) && chance(50) ? actor : one_of(metadata_servers());
    }
    const std::uint64_t role = dice_.below(100);
    if (role < 20) return config_.is_broker(actor) ? actor : model::kNoNode;
    if (role < 45) return leader();
    if (role < 60) {
      // A replica outside the ISR is catching up, or is about to.
      const model::Replicas all = replicas(), in_sync = isr();
      Nodes behind(all.begin(), all.end());
      std::erase_if(behind, [&](model::NodeId node) { return in_sync.contains(node); });
      if (!behind.empty()) return one_of(behind);
    }
    if (role < 80) return one_of(isr());
    return role < 95 ? one_of(replicas()) : one_of(servers_);
  }

  model::NodeId victim() {
    for (int draws = 0; draws < 20; ++draws) {
      const model::NodeId node = node_with_a_role();
      if (std::ranges::find(servers_, node) == servers_.end()) continue;
      if ((now_.world.is_running(node) && !now_.world.is_paused(node)) || chance(15)) return node;
    }
    return one_of(servers_);
  }

  // Returns a server that `node` probably talks to.
  model::NodeId peer_of(model::NodeId node) {
    if (config_.is_controller(node) && chance(60)) return one_of(metadata_servers());
    const model::NodeId controller = now_.world.controller();
    return controller != model::kNoNode && controller != node && chance(35) ? controller : one_of(replicas());
  }

  // Returns the time until a failure has changed the ISRs and leaders.
  model::Duration noticed() const {
    const model::Duration lag = config_.brokers.front().replica_lag_time_max * 3 / 2;
    return std::min(std::max(now_.space.pace.session, lag), now_.space.pace.notice);
  }

  model::Duration duration() {
    const model::Duration session = now_.space.pace.session;
    const auto between = [&](model::Duration least, model::Duration most) {
      return model::milliseconds(dice_.range(least.us / 1'000, most.us / 1'000));
    };
    const std::uint64_t kind = dice_.below(100);
    if (kind < 15) return draw_magnitude(dice_, model::milliseconds(20), session);
    if (kind < 30) return between(model::milliseconds(1), session);
    if (kind < 65) return between(session, noticed() + model::seconds(2));
    // The order in which nodes return decides who leads, so some faults end near the end of the earlier ones.
    const model::Duration rest = end_of(now_.earlier) - now_.at;
    if (kind < 80 && rest > model::seconds(2)) return between(rest - model::seconds(2), rest + model::seconds(3));
    return between(noticed(), noticed() * 3);
  }

  std::vector<Target> targets(const Nodes& nodes) const {
    std::vector<Target> all;
    for (const model::NodeId node : nodes) all.push_back(node_target(plan_, node));
    return all;
  }
  Fault on_nodes(FaultKind kind, const Nodes& nodes) const {
    Fault fault;
    fault.kind = kind;
    fault.at = now_.at;
    fault.who = targets(nodes);
    return fault;
  }
  Fault lasting(Fault fault) {
    fault.lasts = duration();
    return fault;
  }

  // A server stays down if it restarts too early: before it has stopped, or before its ZooKeeper session has expired.
  Drawn end_process(FaultKind kind, const Nodes& nodes) {
    Fault fault = lasting(on_nodes(kind, nodes));
    const bool keeps_session = !config_.is_kraft() && nodes.front() != model::kZooKeeper;
    const model::Duration least = kind == FaultKind::stop ? model::seconds(3)
                                  : keeps_session         ? now_.space.pace.session
                                                          : model::Duration{};
    if (*fault.lasts < least && chance(90)) fault.lasts = least + *fault.lasts / 4;
    // A restart would hide a cluster that cannot go on without this server.
    if (chance(8)) fault.lasts.reset();
    return fault;
  }

  Drawn cut_from(model::NodeId node, Nodes others) {
    std::erase(others, node);
    if (others.empty()) return std::nullopt;
    Fault fault = lasting(on_nodes(FaultKind::cut, {}));
    fault.from = targets({node});
    fault.to = targets(others);
    fault.one_way = chance(35);
    if (fault.one_way && chance(50)) std::swap(fault.from, fault.to);
    return fault;
  }

  const Situation& now_;
  const Plan& plan_;
  const model::ClusterConfig& config_;
  Dice& dice_;
  Nodes servers_;
  model::PartitionId partition_;
};

bool has_commits(const Plan& plan) {
  return std::ranges::any_of(plan.config.consumers, &model::ConsumerConfig::has_group_id);
}
bool has_spare_voter(const Plan& plan) {
  return plan.config.quorum.kraft_version > 0 && plan.config.bootstrap_servers().size() > plan.config.voters.size();
}

struct WeightedKind {
  FaultDraw::Drawn (FaultDraw::*draw)() = nullptr;
  std::uint64_t weight = 0;
  bool (*is_needed)(const Plan&) = nullptr;  // the cluster has a rare feature that only this kind puts to the test
};
constexpr auto kWeightedKinds = std::to_array<WeightedKind>({
    {&FaultDraw::crash, 12},
    {&FaultDraw::power_loss, 8, is_about_disks},
    {&FaultDraw::stop, 8},
    {&FaultDraw::wipe, 8},
    {&FaultDraw::outage, 3},
    {&FaultDraw::start, 4},
    {&FaultDraw::pause, 12},
    {&FaultDraw::slow_disk, 3, is_about_disks},
    {&FaultDraw::isolation, 5},
    {&FaultDraw::cut_from_controllers, 8},
    {&FaultDraw::cut_from_replicas, 5},
    {&FaultDraw::cut_link, 8},
    {&FaultDraw::delay, 7},
    {&FaultDraw::reset, 2},
    {&FaultDraw::expire_session, 5},
    {&FaultDraw::move_controller, 4},
    {&FaultDraw::elect, 5},
    {&FaultDraw::reassign, 12},
    {&FaultDraw::change_voter, 5, has_spare_voter},
    {&FaultDraw::client_fault, 5, has_commits},
    {&FaultDraw::blind, 4},
});

using DrawOfKind = decltype(WeightedKind::draw);
std::array<DrawOfKind, 3> kinds_for(Concern concern) {
  switch (concern) {
    case Concern::shutdowns:
      return {&FaultDraw::stop, &FaultDraw::power_loss, &FaultDraw::cut_from_controllers};
    case Concern::restarts:
      return {&FaultDraw::crash, &FaultDraw::power_loss, &FaultDraw::wipe};
    case Concern::lost_isr:
      return {&FaultDraw::cut_from_replicas, &FaultDraw::outage, &FaultDraw::elect};
    case Concern::lagging_replicas:
      return {&FaultDraw::cut_from_replicas, &FaultDraw::pause, &FaultDraw::crash};
    case Concern::moved_replicas:
      return {&FaultDraw::reassign, &FaultDraw::stop, &FaultDraw::wipe};
    case Concern::lost_controllers:
      return {&FaultDraw::cut_from_controllers, &FaultDraw::crash, &FaultDraw::pause};
    case Concern::lost_requests:
      break;
  }
  return {&FaultDraw::client_fault, &FaultDraw::reset, &FaultDraw::pause};
}

// Half of the foci favour the faults that one of the cluster's uncommon settings concerns.
void favour_a_setting(const model::ClusterConfig& config, Dice& dice, FaultFocus& focus) {
  constexpr std::uint64_t kFavouredWeight = 60, kControllerPercent = 50;
  const std::vector<Concern> concerns = concerns_of(config);
  if (concerns.empty()) return;
  const std::uint64_t drawn = dice.below(2 * concerns.size());
  if (drawn >= concerns.size()) return;
  for (std::size_t i = 0; i < kWeightedKinds.size(); ++i) {
    if (std::ranges::contains(kinds_for(concerns[drawn]), kWeightedKinds[i].draw)) focus.weights[i] += kFavouredWeight;
  }
  if (concerns[drawn] == Concern::lost_controllers)
    focus.controller_percent = std::max(focus.controller_percent, kControllerPercent);
}

}  // namespace

model::Duration draw_magnitude(Dice& dice, model::Duration least, model::Duration most) {
  const auto halvings = static_cast<std::uint64_t>(std::bit_width(static_cast<std::uint64_t>(most.us / least.us)));
  const std::int64_t bound = most.us >> dice.below(halvings);
  return {dice.range((bound + 1) / 2, bound)};
}

FaultFocus draw_focus(const Space& space, Dice& dice) {
  constexpr auto kFactors = std::to_array<std::uint64_t>({0, 0, 0, 1, 1, 4});
  constexpr auto kControllerPercents = std::to_array<std::uint64_t>({0, 10, 10, 25, 25, 50, 90});
  constexpr auto kAlterPercents = std::to_array<std::uint64_t>({0, 0, 0, 10, 70});
  const model::ClusterConfig& config = space.plan.config;
  FaultFocus focus;
  for (const WeightedKind& kind : kWeightedKinds) {
    constexpr std::uint64_t kNeededWeight = 40;
    focus.weights.push_back(kind.weight * kFactors[dice.below(kFactors.size())]);
    if (kind.is_needed != nullptr && kind.is_needed(space.plan)) focus.weights.back() += kNeededWeight;
  }
  // The first partition is the one that is sure to get records.
  const std::vector<model::PartitionId> used = used_partitions(config);
  focus.partition = used[dice.below(3) == 0 ? dice.below(used.size()) : 0];
  focus.controller_percent = kControllerPercents[dice.below(kControllerPercents.size())];
  focus.alter_percent = kAlterPercents[dice.below(kAlterPercents.size())];
  // Raft makes no guarantees if a voter forgets its state, except that kraft.version=1 lets one of several voters do
  // so.
  if (config.quorum.kraft_version > 0 && config.voters.size() > 1)
    focus.wiped_voter = config.voters[dice.below(config.voters.size())];
  favour_a_setting(config, dice, focus);
  return focus;
}

Fault fitting_fault(const Situation& situation, Dice& dice) {
  constexpr int kDrawsInFocus = 20;
  const Plan& plan = situation.space.plan;
  FaultDraw draw(situation, dice);
  for (int draws = 0;; ++draws) {
    const auto weight_of = [&](std::size_t i) { return draws < kDrawsInFocus ? situation.focus.weights[i] : 1; };
    std::uint64_t sum = 0;
    for (std::size_t i = 0; i < kWeightedKinds.size(); ++i) sum += weight_of(i);
    if (sum == 0) continue;
    std::size_t kind = 0;
    for (std::uint64_t rest = dice.below(sum); rest >= weight_of(kind); ++kind) rest -= weight_of(kind);
    const std::optional<Fault> fault = (draw.*kWeightedKinds[kind].draw)();
    if (fault && is_sensible(*fault, plan.config) && !may_empty_voter(plan, *fault)) return *fault;
  }
}

Fault fitting_alteration(const Situation& situation, Dice& dice) { return FaultDraw(situation, dice).alteration(); }

}  // namespace sim
