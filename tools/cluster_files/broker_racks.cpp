#include "tools/cluster_files/broker_racks.h"

#include <fmt/format.h>

#include <algorithm>

#include "scenarios/json/text_parts.h"
#include "scenarios/plan/topics.h"
#include "tools/cluster_files/deployments/deployment_draft.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {

std::string read_broker_racks(const std::string& list, std::map<std::int32_t, std::string>& racks) {
  const std::vector<std::string> entries = comma_separated(list);
  if (entries.size() != racks.size())
    return fmt::format("give one rack for each of the {} brokers, not {}", racks.size(), entries.size());
  for (const std::string& entry : entries) {
    const std::size_t equals = entry.find('=');
    const std::string rack = entry.substr(equals + 1);
    if (!is_name(rack)) return "separate the racks by commas, as in zone-a,zone-b or 1=zone-a,2=zone-b";
    const auto broker = equals == std::string::npos
                            ? std::ranges::find_if(racks, [](const auto& row) { return row.second.empty(); })
                            : racks.find(whole_number<std::int32_t>(entry.substr(0, equals)).value_or(-1));
    if (broker == racks.end() || !broker->second.empty())
      return shown_name(entry) + " does not name another broker of this cluster";
    broker->second = rack;
  }
  return "";
}

std::string move_brokers(const std::string& list, ClusterSketch& sketch) {
  std::map<std::int32_t, std::string> racks;
  for (const std::int32_t id : sketch.brokers) racks[id];
  std::string wrong = read_broker_racks(list, racks);
  if (!wrong.empty()) return wrong;
  for (SketchRack& rack : sketch.racks) rack.brokers.clear();
  std::erase_if(sketch.racks, [](const SketchRack& rack) { return rack.controllers.empty(); });
  for (const auto& [id, name] : racks) {
    auto rack = std::ranges::find(sketch.racks, name, &SketchRack::name);
    if (rack == sketch.racks.end()) rack = sketch.racks.insert(rack, {name, {}});
    rack->brokers.push_back(id);
  }
  return "";
}

}  // namespace scenarios
