#include "sim/kernel/operator_acts.h"

#include <vector>

#include "sim/kernel/engine.h"

namespace sim {
namespace {

// Who answers a tool of KRaft mode now: an active controller, awake. kNoNode: nobody.
model::NodeId answering_controller(Engine& engine) {
  const model::NodeId leader = controller_of(engine.view());
  if (leader == model::kNoNode || engine.process(leader).paused) return model::kNoNode;
  const model::QuorumMember member = member_of(engine.nodes[static_cast<std::size_t>(leader)]);
  return member.controller != nullptr && model::is_active(*member.controller) ? leader : model::kNoNode;
}

// What a tool asks, whichever the mode.
std::vector<model::Act> acts_of(const Fault& fault, const std::vector<model::NodeId>& who) {
  if (fault.kind == FaultKind::elect) return {model::Elect{fault.partition, fault.unclean}};
  if (fault.kind == FaultKind::create_topic) return {model::CreateTopic{fault.topic}};
  if (fault.kind == FaultKind::alter_config) return {fault.alteration};
  if (fault.kind == FaultKind::reassign) return {model::Reassign{fault.partition, fault.replicas}};
  std::vector<model::Act> changes;
  changes.reserve(who.size());
  for (const model::NodeId node : who) {
    changes.emplace_back(model::ChangeVoter{node, fault.kind == FaultKind::add_voter});
  }
  return changes;
}

// kNoNode: nobody answers.
model::NodeId tool_asks(Engine& engine, const Fault& fault, const AppliedFault& applied) {
  if (engine.committed) return answering_controller(engine);
  if (fault.kind == FaultKind::create_topic || fault.kind == FaultKind::alter_config) return model::kZooKeeper;
  if (fault.kind == FaultKind::add_voter || fault.kind == FaultKind::remove_voter) return model::kNoNode;  // no quorum
  return applied.who.empty() ? model::kNoNode : applied.who.front();
}

}  // namespace

void set_throttles(Engine& engine, const Fault& fault) {
  if (!engine.throttles) return;
  model::Throttles& throttles = *engine.throttles;
  const model::ClusterConfig& config = engine.plan.config;
  const bool is_missed = fault.kind == FaultKind::create_topic && !fault.is_old_topic && !config.is_kraft();
  for (std::size_t id = 1; id <= config.brokers.size(); ++id) {
    if (is_missed) model::set_known(throttles, fault.topic, model::node_id(id), false);
    if (fault.kind == FaultKind::alter_config)
      model::set_known(throttles, fault.alteration.topic, model::node_id(id), true);
  }
  const std::size_t topic = model::index(fault.alteration.topic);
  if (fault.throttled_leaders)
    throttles.leader.replicas[topic] = *model::throttled_replicas_of(*fault.throttled_leaders);
  if (fault.throttled_followers)
    throttles.follower.replicas[topic] = *model::throttled_replicas_of(*fault.throttled_followers);
  if (!fault.throttle) return;
  if (fault.kind == FaultKind::throttle) {
    for (std::size_t id = 1; id <= config.brokers.size(); ++id)
      model::set_rate(throttles, model::node_id(id), *fault.throttle);
    return;
  }
  model::throttle_reassignment(throttles, config, fault.partition, assignment_of(engine.view(), fault.partition),
                               fault.replicas, *fault.throttle);
}

bool ask_cluster(Engine& engine, const Fault& fault, const AppliedFault& applied) {
  const model::NodeId asked = tool_asks(engine, fault, applied);
  if (asked == model::kNoNode) return false;
  set_throttles(engine, fault);
  bool any = false;
  for (const model::Act& act : acts_of(fault, applied.who)) any |= engine.act(asked, act);
  return any;
}

}  // namespace sim
