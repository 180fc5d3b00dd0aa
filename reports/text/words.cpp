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

}  // namespace reports
