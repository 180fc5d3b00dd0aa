#include "scenarios/cluster/cluster_settings.h"

#include <algorithm>
#include <string>
#include <utility>

#include "model/rules/rules.h"
#include "scenarios/plan/settings.h"

namespace scenarios {
namespace {

template <typename Owner>
SketchSetting setting_of(const Setting<Owner>& row, const Owner& owner) {
  return {std::string(row.key), value_text(row, owner), row.kind == SettingKind::word || row.kind == SettingKind::text};
}

bool writes(const NodeFile& node, std::string_view key) {
  return std::find(node.written.begin(), node.written.end(), key) != node.written.end();
}

void add_per_broker(std::int32_t id, SketchSetting setting, ClusterSketch& sketch) {
  for (auto& [broker, settings] : sketch.per_broker) {
    if (broker != id) continue;
    settings.push_back(std::move(setting));
    return;
  }
  sketch.per_broker.push_back({id, {std::move(setting)}});
}

// All brokers get the settings of the first one, since these fit together.
void merge_brokers(const std::vector<const NodeFile*>& brokers, const std::vector<const NodeFile*>& controllers,
                   ClusterSketch& sketch) {
  for (const auto& row : broker_settings()) {
    const auto writes_it = [&](const NodeFile* node) { return writes(*node, row.key); };
    if (std::none_of(brokers.begin(), brokers.end(), writes_it) &&
        std::none_of(controllers.begin(), controllers.end(), writes_it)) {
      continue;
    }
    if (is_of_controller(row.key) && !controllers.empty()) {
      sketch.config.push_back(setting_of(row, controllers.front()->broker));
      continue;
    }
    const SketchSetting common = setting_of(row, brokers.front()->broker);
    for (const NodeFile* node : brokers) {
      SketchSetting own = setting_of(row, node->broker);
      if (node->is_broker && node->id && own.value != common.value) add_per_broker(*node->id, std::move(own), sketch);
    }
    sketch.config.push_back(common);
  }
  std::sort(sketch.per_broker.begin(), sketch.per_broker.end(),
            [](const auto& a, const auto& b) { return a.first < b.first; });
}

// A scenario's names of racks are plainer than Kafka's may be: a character that it does not take is a hyphen.
std::string plain_name(const std::string& rack) {
  constexpr std::size_t kNameMax = 60;  // there is room for a number behind it
  std::string name;
  for (const char c : rack) {
    const bool is_plain =
        (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
    const bool is_continued = (static_cast<unsigned char>(c) & 0xC0U) == 0x80U;
    if (name.size() < kNameMax && !is_continued) name += is_plain ? c : '-';
  }
  return name == "." || name == ".." || name.empty() ? "rack" : name;
}

// Which brokers stand in which rack, by Kafka's names: the plain ones of two racks may be the same.
class Racks {
 public:
  // `first`: the broker of a file without an id.
  void place(const NodeFile& node, std::int32_t first) {
    if (node.rack.empty() || !node.is_broker) return;
    const auto known = std::find(names_.begin(), names_.end(), node.rack);
    const auto i = static_cast<std::size_t>(known - names_.begin());
    if (known == names_.end()) {
      names_.push_back(node.rack);
      racks_.push_back({free_name(plain_name(node.rack)), {}});
    }
    racks_[i].brokers.push_back(node.id.value_or(first));
    std::sort(racks_[i].brokers.begin(), racks_[i].brokers.end());
  }
  std::vector<SketchRack> take() { return std::move(racks_); }

 private:
  std::string free_name(const std::string& plain) const {
    std::string name = plain;
    const auto is_it = [&](const SketchRack& rack) { return rack.name == name; };
    for (int i = 2; std::any_of(racks_.begin(), racks_.end(), is_it); ++i) name = plain + "-" + std::to_string(i);
    return name;
  }

  std::vector<std::string> names_;
  std::vector<SketchRack> racks_;  // by name
};

}  // namespace

void merge_settings(
    const std::vector<const NodeFile*>& nodes, ClusterSketch& sketch,
    const std::function<void(std::string_view key, const NodeFile& first, const NodeFile& other)>& differs) {
  std::vector<const NodeFile*> brokers, controllers;
  for (const NodeFile* node : nodes) (node->is_broker ? brokers : controllers).push_back(node);
  merge_brokers(brokers.empty() ? controllers : brokers, controllers, sketch);
  for (const auto& row : quorum_settings()) {
    const NodeFile* first = nullptr;
    for (const NodeFile* node : nodes) {
      if (!sketch.is_kraft || !writes(*node, row.key)) continue;
      if (first == nullptr) {
        first = node;
        sketch.config.push_back(setting_of(row, node->quorum));
      } else if (row.get(first->quorum) != row.get(node->quorum)) {
        differs(row.key, *first, *node);
      }
    }
  }
  std::sort(sketch.config.begin(), sketch.config.end(),
            [](const SketchSetting& a, const SketchSetting& b) { return a.key < b.key; });
  Racks racks;
  for (const NodeFile* node : nodes) racks.place(*node, sketch.brokers.front());
  sketch.racks = racks.take();
}

TopicDefaults topic_defaults(const std::vector<const NodeFile*>& nodes, bool is_kraft, const model::Rules& rules,
                             std::vector<std::int32_t> voters) {
  // Whose settings count is as in merge_brokers.
  const auto first = [&](bool is_broker) {
    const auto at =
        std::find_if(nodes.begin(), nodes.end(), [&](const NodeFile* n) { return n->is_broker == is_broker; });
    return at == nodes.end() ? nodes.front() : *at;
  };
  TopicDefaults defaults;
  defaults.min_insync = first(true)->broker.min_insync_replicas;
  defaults.is_unclean = first(false)->broker.unclean_leader_election_enable;
  defaults.is_capped = rules.min_isr_capped_by_replicas;
  defaults.heeds_unclean = !is_kraft || rules.kraft.unclean_election_is_configurable;
  defaults.voters = std::move(voters);
  return defaults;
}

}  // namespace scenarios
