#include "reports/why/election_obstacle.h"

#include <fmt/format.h>

#include <vector>

#include "model/node.h"
#include "reports/text/words.h"

namespace reports {
namespace {

// What the metadata log has committed besides the partition's state.
struct CommittedRoles {
  model::Replicas voters, eligible;
};

CommittedRoles committed_roles(const sim::Plan& plan, const sim::Outcome& outcome, model::PartitionId partition,
                               sim::Time at) {
  CommittedRoles roles{plan.config.voters, {}};
  for (const sim::RecordedFact& told : outcome.facts) {
    if (told.at > at) break;
    if (const auto* changed = std::get_if<model::VotersChanged>(&told.fact)) roles.voters = changed->voters;
    const auto* changed = std::get_if<model::ElrChanged>(&told.fact);
    if (changed != nullptr && changed->partition == partition) roles.eligible = changed->eligible_leader_replicas;
  }
  return roles;
}

bool is_awake(const sim::World& world, model::NodeId node) { return world.is_running(node) && !world.is_paused(node); }

std::string absence_word(const sim::World& world, model::NodeId node) {
  return world.is_running(node) ? "paused" : "dead";
}

template <typename Test>
std::vector<std::string> names_where(const sim::Plan& plan, const model::Replicas& nodes, Test test) {
  std::vector<std::string> names;
  for (const model::NodeId node : nodes) {
    if (test(node)) names.push_back(plan.config.name_of(node));
  }
  return names;
}

// Empty: a controller acts, and can commit what it decides.
std::string lack_of_controller(const sim::Plan& plan, const sim::World& world, const model::Replicas& voters) {
  const auto absent = names_where(plan, voters, [&](model::NodeId node) { return !is_awake(world, node); });
  if (plan.config.is_kraft() && voters.size() - absent.size() <= voters.size() / 2) {
    return fmt::format("the metadata quorum has no majority without {}", listed(absent));
  }
  if (!plan.config.is_kraft() && !is_awake(world, model::kZooKeeper)) {
    return "ZooKeeper is " + absence_word(world, model::kZooKeeper);
  }
  const model::NodeId controller = world.controller();
  if (controller == model::kNoNode) return "there is no controller";
  if (is_awake(world, controller)) return "";
  return fmt::format("the controller {} is {}", plan.config.name_of(controller), absence_word(world, controller));
}

std::string lack_of_candidate(const sim::Plan& plan, const sim::World& world, model::PartitionId partition,
                              const model::Replicas& eligible) {
  const auto is_available = [&](model::NodeId node) {
    return is_awake(world, node) && sim::is_registered(world.view(), node);
  };
  model::Replicas clean = world.partition_state(partition)->isr;
  for (const model::NodeId node : eligible) clean.push_back(node);
  if (const auto ready = names_where(plan, clean, is_available); !ready.empty()) {
    return fmt::format("the controller {} has not yet chosen {}", plan.config.name_of(world.controller()),
                       joined(ready, " or "));
  }
  const auto others = names_where(plan, world.assignment(partition), is_available);
  if (others.empty()) return "no replica is both running and registered";
  const auto waited_for = names_where(plan, clean, [](model::NodeId) { return true; });
  return fmt::format("{}, and only an unclean election may choose {}",
                     waited_for.empty() ? "no replica is known to have all committed records"
                                        : "the controller waits for " + joined(waited_for, " or "),
                     joined(others, " or "));
}

}  // namespace

std::string election_obstacle(const sim::Plan& plan, const sim::World& world, const sim::CausalRun& run,
                              model::PartitionId partition) {
  const model::PartitionState* state = world.partition_state(partition);
  if (state == nullptr || (state->leader != model::kNoNode && is_awake(world, state->leader))) return "";
  const bool names_leader = state->leader != model::kNoNode;
  const CommittedRoles roles = committed_roles(plan, run.outcome, partition, world.now());
  std::string reason = lack_of_controller(plan, world, roles.voters);
  if (reason.empty() && names_leader && sim::is_registered(world.view(), state->leader)) {
    reason = fmt::format("the session of {} has not ended yet", plan.config.name_of(state->leader));
  }
  if (reason.empty()) reason = lack_of_candidate(plan, world, partition, roles.eligible);
  const std::string name = plan.config.name_of(partition);
  if (!names_leader) return fmt::format("No leader is elected for {}, because {}.", name, reason);
  return fmt::format("{}, the leader of {}, is {}. No other leader is elected, because {}.",
                     plan.config.name_of(state->leader), name, absence_word(world, state->leader), reason);
}

}  // namespace reports
