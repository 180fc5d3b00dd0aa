#include "sim/kernel/condition.h"

#include <algorithm>

#include "model/facts/facts.h"
#include "model/node.h"
#include "sim/kernel/roles.h"

namespace sim {
namespace {

using Word = Condition::Word;

template <typename... Facts>
constexpr model::FactSet bits() {
  return ((model::FactSet{1} << model::kFactIndex<Facts>) | ...);
}

const model::Broker* broker_of(const Condition& condition, const ClusterView& cluster) {
  const auto i = static_cast<std::size_t>(condition.broker);
  return i < cluster.nodes.size() ? std::get_if<model::Broker>(&cluster.nodes[i]) : nullptr;
}

bool is_up(const model::Broker* broker) {
  return broker != nullptr && broker->memory.phase != model::BrokerPhase::down;
}

// What the broker's process knows of the partition; null if there is none.
const model::Partition* replica_of(const Condition& condition, const ClusterView& cluster) {
  const model::Broker* broker = broker_of(condition, cluster);
  if (!is_up(broker) || index(condition.partition) >= broker->memory.partitions.size()) return nullptr;
  return &broker->memory.partitions[index(condition.partition)];
}

model::Replicas nodes_of(const Condition& condition, const ClusterView& cluster) {
  model::NodeId one = model::kNoNode;
  if (condition.word == Word::controller) {
    one = controller_of(cluster);
  } else if (const model::PartitionState* state = state_of(cluster, condition.partition)) {
    if (condition.word == Word::isr) return state->isr;
    one = state->leader;
  }
  return one == model::kNoNode ? model::Replicas{} : model::Replicas{one};
}

model::Offset offset_of(const Condition& condition, const ClusterView& cluster) {
  if (condition.word == Word::log_end_offset) {
    const model::Broker* broker = broker_of(condition, cluster);
    return broker == nullptr ? model::kUnknownOffset : broker->log(condition.partition).end();
  }
  const model::Partition* replica = replica_of(condition, cluster);
  return replica == nullptr || !replica->hosted ? model::kUnknownOffset : replica->high_watermark;
}

model::Role role_of(const Condition& condition, const ClusterView& cluster) {
  const model::Partition* replica = replica_of(condition, cluster);
  return replica == nullptr ? model::Role::none : replica->role;
}

bool is_running(const Condition& condition, const ClusterView& cluster) {
  const auto i = static_cast<std::size_t>(condition.broker);
  const auto* server = i < cluster.nodes.size() ? std::get_if<model::ControllerServer>(&cluster.nodes[i]) : nullptr;
  return server != nullptr ? server->memory.running : is_up(broker_of(condition, cluster));
}

// Only a running process believes anything. A paused one keeps its belief.
bool believes_controller(const Condition& condition, const ClusterView& cluster) {
  const auto i = static_cast<std::size_t>(condition.broker);
  if (i >= cluster.nodes.size() || !is_running(condition, cluster)) return false;
  if (const auto* server = std::get_if<model::ControllerServer>(&cluster.nodes[i])) {
    return model::is_active(server->memory.controller);
  }
  const model::Broker* broker = broker_of(condition, cluster);
  if (broker == nullptr) return false;
  const auto& kraft = broker->memory.kraft;
  if (kraft) return kraft->controller && model::is_active(*kraft->controller);
  return broker->memory.controller.active_id == condition.broker;
}

bool is_in_sync(const model::Broker& broker, const ClusterView& cluster) {
  std::size_t i = 0;
  for (const model::TopicConfig& topic : cluster.config.topics) {
    for (const model::Replicas& at_first : topic.assignment) {
      const model::PartitionId p = model::partition_id(i++);
      if (!at_first.contains(broker.id) && !broker.disk.partitions[index(p)].created) continue;
      const model::PartitionState* state = state_of(cluster, p);
      if (state == nullptr) continue;
      const bool is_there =
          state->isr.contains(broker.id) && (state->leader != model::kNoNode || is_registered(cluster, broker.id));
      if (!is_there && assignment_of(cluster, p).contains(broker.id)) return false;
    }
  }
  return true;
}

bool flag_of(const Condition& condition, const ClusterView& cluster) {
  if (condition.word == Word::in_sync) return is_in_sync(*broker_of(condition, cluster), cluster);
  if (condition.word == Word::running) return is_running(condition, cluster);
  if (condition.word == Word::believes_controller) return believes_controller(condition, cluster);
  return is_registered(cluster, condition.broker);
}

bool is_within(model::Offset found, const Condition& condition) {
  return found != model::kUnknownOffset && condition.least <= found && found <= condition.most;
}

}  // namespace

bool holds(const Condition& condition, const ClusterView& cluster) {
  switch (condition.word) {
    case Word::isr:
    case Word::leader:
    case Word::controller:
      return same_set(nodes_of(condition, cluster), condition.nodes);
    case Word::high_watermark:
    case Word::log_end_offset:
      return is_within(offset_of(condition, cluster), condition);
    case Word::role:
      return role_of(condition, cluster) == condition.role;
    case Word::running:
    case Word::registered:
    case Word::in_sync:
    case Word::believes_controller:
      return flag_of(condition, cluster) == condition.yes;
    case Word::acknowledged:
    case Word::consumed:
      break;
  }
  return false;
}

std::string value_text(const Condition& condition, const ClusterView& cluster) {
  switch (condition.word) {
    case Word::isr:
    case Word::leader:
    case Word::controller: {
      std::string text;
      for (const model::NodeId node : nodes_of(condition, cluster)) {
        text += (text.empty() ? "" : " ") + cluster.config.name_of(node);
      }
      return text.empty() ? "none" : text;
    }
    case Word::high_watermark:
    case Word::log_end_offset: {
      const model::Offset found = offset_of(condition, cluster);
      return found == model::kUnknownOffset ? "none" : std::to_string(found);
    }
    case Word::role: {
      const model::Role role = role_of(condition, cluster);
      return role == model::Role::leader ? "leader" : role == model::Role::follower ? "follower" : "none";
    }
    case Word::running:
    case Word::registered:
    case Word::in_sync:
    case Word::believes_controller:
      return flag_of(condition, cluster) ? "true" : "false";
    case Word::acknowledged:
    case Word::consumed:
      break;
  }
  return {};
}

bool is_count(Word word) { return word == Word::acknowledged || word == Word::consumed; }

std::int64_t counted_by(const Condition& condition, model::NodeId teller, const model::Fact& fact) {
  if (!is_count(condition.word) || teller != condition.client) return 0;
  if (condition.word == Word::acknowledged) {
    const auto* acknowledged = std::get_if<model::RecordsAcknowledged>(&fact);
    return acknowledged == nullptr ? 0 : acknowledged->count;
  }
  const auto* consumed = std::get_if<model::RecordsConsumed>(&fact);
  return consumed == nullptr ? 0 : consumed->count;
}

model::FactSet facts_about(Word word) {
  using namespace model;
  switch (word) {
    case Word::isr:
    case Word::leader:
      return bits<PartitionStateChanged>();
    case Word::controller:
      return bits<ControllerElected, ControllerVacated, ControllerEpochChanged, QuorumRoleChanged>();
    case Word::high_watermark:
      return bits<HighWatermarkMoved, BecameLeader, BecameFollower, Truncated, ReplicaDeleted>();
    case Word::log_end_offset:
      return bits<RecordsAppended, Truncated, LogLost, ReplicaDeleted>();
    case Word::role:
      return bits<BecameLeader, BecameFollower, LeaderUnavailable, ReplicaDeleted>();
    case Word::running:
      return bits<Stopped, StartFailed, QuorumFailed>();
    case Word::registered:
      return bits<BrokerRegistered, BrokerUnregistered, BrokerChanged>();
    case Word::in_sync:
      return bits<PartitionStateChanged, AssignmentChanged, BecameFollower>() | facts_about(Word::registered);
    case Word::believes_controller:
      return bits<BelievesController, ControllerResigned, Stopped, StartFailed>();
    case Word::acknowledged:
      return bits<RecordsAcknowledged>();
    case Word::consumed:
      return bits<RecordsConsumed>();
  }
  return 0;
}

}  // namespace sim
