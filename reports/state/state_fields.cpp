#include "reports/state/state_fields.h"

#include <map>

#include "model/node.h"
#include "reports/state/state_flattener.h"

namespace reports {

std::vector<StateField> state_fields(const model::Node& node, const model::ClusterConfig& config) {
  if (const auto* broker = std::get_if<model::Broker>(&node)) return broker_fields(*broker, config);
  Flattener flattener(config);
  std::visit(
      [&](const auto& held) {
        if constexpr (!std::is_same_v<std::remove_cvref_t<decltype(held)>, model::Broker>) flattener.add("", held);
      },
      node);
  return std::move(flattener.fields);
}

std::vector<FieldDifference> differences(const model::Node& a, const model::Node& b,
                                         const model::ClusterConfig& config) {
  const auto one = state_fields(a, config), two = state_fields(b, config);
  const auto by_name = [](const std::vector<StateField>& fields) {
    std::map<std::string, std::string> texts;
    for (const StateField& field : fields) texts.emplace(field.name, field.text);
    return texts;
  };
  const std::map<std::string, std::string> in_a = by_name(one), in_b = by_name(two);
  std::vector<FieldDifference> found;
  for (const auto& [field, text] : one) {
    const auto other = in_b.find(field);
    if (other == in_b.end()) {
      found.push_back({field, text, "-"});
    } else if (other->second != text) {
      found.push_back({field, text, other->second});
    }
  }
  for (const auto& [field, text] : two) {
    if (!in_a.contains(field)) found.push_back({field, "-", text});
  }
  return found;
}

}  // namespace reports
