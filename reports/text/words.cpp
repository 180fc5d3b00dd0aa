#include "reports/text/words.h"

#include <fmt/format.h>

#include "model/text.h"

namespace reports {

std::string names_of(const std::vector<model::NodeId>& nodes, const model::ClusterConfig& config) {
  std::vector<std::string> names;
  for (const model::NodeId node : nodes) names.push_back(config.name_of(node));
  return joined(names, " ");
}

std::string short_name(model::NodeId node, const model::ClusterConfig& config) {
  return node == model::kZooKeeper ? "zk" : config.name_of(node);
}

std::string fields_text(const model::Fact& fact, const model::ClusterConfig& config) {
  std::vector<std::string> fields;
  for (const model::FieldText& field : model::fields_of(fact, config)) {
    if (field.name != "zxid") fields.push_back(fmt::format("{} {}", field.name, field.text));
  }
  return joined(fields, ", ");
}

std::vector<model::NodeId> nodes_of(const model::ClusterConfig& config) {
  std::vector<model::NodeId> nodes;
  for (std::size_t i = config.is_kraft() ? 1 : 0; i < config.node_count(); ++i) {
    nodes.push_back(model::node_id(i));
  }
  return nodes;
}

std::string loss_text(model::LossReason reason) {
  switch (reason) {
    case model::LossReason::none:
      return "no reason";
    case model::LossReason::acks:
      return "acks=1, the leader did not wait for its followers";
    case model::LossReason::unclean_election:
      return "unclean election, a replica outside the ISR leads";
    case model::LossReason::power_loss:
      return "power loss, no replica that could lead still had them";
    case model::LossReason::lost_isr_write:
      return "before KIP-497, the leader never learned that its ISR change was stored";
    case model::LossReason::reassignment:
      return "reassignment, the ISR kept a replica that was being removed";
    case model::LossReason::forgotten_isr_change:
      return "the leader had abandoned an ISR change that was applied anyway";
    case model::LossReason::raised_min_isr:
      return "the leader had not heard yet that min.insync.replicas was raised";
    case model::LossReason::skipped_leader_epoch:
      return "the leader skipped an epoch and trusted stale follower offsets";
    case model::LossReason::reused_sequence:
      return "the producer reused a sequence number, so the leader took new records for a duplicate";
    case model::LossReason::fixed_replication_bug:
      return "a flaw in replication that a later release has fixed";
  }
  return "";
}

}  // namespace reports
