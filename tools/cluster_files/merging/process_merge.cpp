#include "tools/cluster_files/merging/process_merge.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "model/base/stable_sort.h"
#include "tools/cluster_files/merging/cluster_topics.h"
#include "tools/cluster_files/merging/disagreements.h"
#include "tools/cluster_files/merging/unmodelled_settings.h"

namespace scenarios {
namespace {

using Ids = std::vector<std::int32_t>;

bool is_id_key(std::string_view key) { return key == "broker.id" || key == "node.id"; }

InputLine line_of_id(const NodeFile& node) {
  return node.place_of(node.find("node.id") != nullptr ? "node.id" : "broker.id").line();
}

struct IdentifiedPart {
  const ProcessPart* part = nullptr;
  NodeFile node;  // what this part alone says
  bool is_template = false;
  std::map<std::string, std::string> unmodelled{};
};
using IdentifiedParts = std::vector<const IdentifiedPart*>;

class ProcessMerger {
 public:
  ProcessMerger(const Ids& brokers, ClusterInput& input)
      : input_(input), brokers_(brokers.begin(), brokers.end()), voters_(input.voters.begin(), input.voters.end()) {}

  std::vector<NodeFile> merge() {
    parts_.reserve(input_.processes.size());
    defaults_ = unmodelled_values(input_.cluster_defaults, input_);
    defaults_.merge(unmodelled_values(input_.unmodelled_defaults, input_));
    for (const ProcessPart& part : input_.processes) identify(part);
    for (const bool is_broker : {false, true}) assign_unnamed(is_broker);
    std::vector<NodeFile> nodes;
    nodes.reserve(by_id_.size());
    for (auto& [id, parts] : by_id_) nodes.push_back(node_of(id, parts));
    const bool has_broker =
        std::any_of(nodes.begin(), nodes.end(), [](const NodeFile& node) { return node.is_broker; });
    if (!has_broker && !input_.cluster_defaults.empty()) {
      nodes.push_back(read_node({input_.cluster_defaults.front().file}, input_.cluster_defaults));
      nodes.back().unmodelled = defaults_;
    }
    return nodes;
  }

 private:
  // A broker and a controller without ids get these keys in by_id_.
  static constexpr std::int32_t kUnnamedBroker = -2, kUnnamedController = -1;

  void identify(const ProcessPart& part) {
    std::vector<StatedSetting> settings = part.settings;
    // Kafka reports -1 for the key that is not in use.
    if (part.origin != SettingOrigin::file) {
      std::erase_if(settings, [](const StatedSetting& setting) { return is_id_key(setting.property.key); });
    }
    IdentifiedPart& identified = parts_.emplace_back(IdentifiedPart{&part, read_node(part.place, std::move(settings))});
    NodeFile& node = identified.node;
    if (part.id) node.id = part.id;
    identified.unmodelled = unmodelled_values(part.settings, input_);
    identified.unmodelled.merge(unmodelled_values(part.unmodelled, input_));
    if (input_.voters.empty()) voters_.insert(node.voters.begin(), node.voters.end());
    if (!node.id) return;
    by_id_[*node.id].push_back(&identified);
    if (part.origin == SettingOrigin::file) written_.insert(*node.id);
    (node.is_broker ? brokers_ : dedicated_).insert(*node.id);
    if (node.is_broker && !part.is_partial && base_ == nullptr) base_ = &identified;
  }

  Ids nodes_for_template(const NodeFile& node) const {
    std::set<std::int32_t> ids = node.is_broker ? brokers_ : dedicated_;
    if (node.is_controller) ids.insert(voters_.begin(), voters_.end());
    const std::set<std::int32_t>& of_other_role = node.is_broker ? dedicated_ : brokers_;
    std::erase_if(ids, [&](std::int32_t id) { return written_.contains(id) || of_other_role.contains(id); });
    return {ids.begin(), ids.end()};
  }

  // A controller is one of the voters, a broker alone is none.
  std::int32_t free_id(const NodeFile& node) const {
    const std::set<std::int32_t>& known = node.is_controller ? voters_ : brokers_;
    const auto is_free = [&](std::int32_t id) { return !by_id_.contains(id); };
    if (const auto id = std::find_if(known.begin(), known.end(), is_free); id != known.end()) return *id;
    std::int32_t id = 1;
    while (!is_free(id) || voters_.contains(id)) ++id;
    return id;
  }

  void use_as_template(IdentifiedPart& part, const Ids& ids) {
    part.is_template = true;
    for (const std::int32_t id : ids) by_id_[id].push_back(&part);
    if (part.node.is_broker && base_ == nullptr) base_ = &part;
    if (ids.size() == 1) return;
    input_.assumptions.push_back(file_name_of(part.part->place.file->name) + " has no id, so it is used for " +
                                 (part.node.is_broker ? brokers_named(ids) : "controllers " + text_of(ids)) +
                                 (part.node.rack.empty() ? "." : ", all in its one rack."));
  }

  // One template is for the voters, and the other for the remaining brokers.
  bool use_templates_by_role(IdentifiedPart& a, IdentifiedPart& b) {
    const auto ids_of = [&](const IdentifiedPart& part) {
      Ids ids = part.part->is_deployed ? Ids{} : nodes_for_template(part.node);
      std::erase_if(ids, [&](std::int32_t id) { return voters_.contains(id) != part.node.is_controller; });
      return ids;
    };
    if (a.node.is_controller == b.node.is_controller || ids_of(a).empty() || ids_of(b).empty()) return false;
    for (IdentifiedPart* part : {&a, &b}) use_as_template(*part, ids_of(*part));
    return true;
  }

  void assign_unnamed(bool is_broker) {
    std::vector<IdentifiedPart*> unnamed;
    std::size_t of_role = 0;
    for (IdentifiedPart& part : parts_) {
      of_role += part.node.is_broker == is_broker ? 1 : 0;
      if (!part.node.id && part.node.is_broker == is_broker) unnamed.push_back(&part);
    }
    if (unnamed.size() == 1) {
      IdentifiedPart& part = *unnamed.front();
      const Ids ids = nodes_for_template(part.node);
      if (!ids.empty() && !part.part->is_deployed) return use_as_template(part, ids);
      if (of_role == 1 && !part.part->is_deployed) {
        return by_id_[is_broker ? kUnnamedBroker : kUnnamedController].push_back(&part);
      }
    }
    if (unnamed.size() == 2 && use_templates_by_role(*unnamed[0], *unnamed[1])) return;
    const auto is_listing = [](const TopicList& list) { return list.source != TopicSource::deployment; };
    const bool has_listing = std::any_of(input_.topic_lists.begin(), input_.topic_lists.end(), is_listing);
    Ids guessed;
    for (IdentifiedPart* part : unnamed) {
      const std::string key = part->node.says_kraft ? "node.id" : "broker.id";
      // A description names brokers by their numbers: which of them this is cannot be guessed.
      if (!part->part->is_deployed && (!part->part->has_open_id || has_listing)) {
        part->node.place.error("missing-key", "with several files, each file must name its node", "add " + key);
        continue;
      }
      input_.assumes_placement = true;
      guessed.push_back(free_id(part->node));
      by_id_[guessed.back()].push_back(part);
      if (part->part->is_deployed) continue;
      input_.assumptions.push_back(file_name_of(part->node.place.file->name) + " is used as the file of node " +
                                   std::to_string(guessed.back()) + ".");
    }
    if (!has_listing || guessed.size() < 2) return;
    input_.assumptions.push_back("The deployment gives no ids, so its processes are taken to be " + text_of(guessed) +
                                 " in this order.");
  }

  void add_setting(const StatedSetting& setting, std::vector<StatedSetting>& merged,
                   std::map<std::string, std::size_t>& places) const {
    const std::string& key = setting.property.key;
    const auto [place, is_new] = places.emplace(key, merged.size());
    if (is_new) return merged.push_back(setting);
    StatedSetting& earlier = merged[place->second];
    // check_reports() judges the other differences.
    if (setting.is_dynamic && shows_value(key) && earlier.origin == SettingOrigin::file &&
        comparable_value(earlier) != comparable_value(setting)) {
      earlier.key_place().warning("conflict", "\"" + key + "\" has another value in " +
                                                  input_.name_of(setting.key_place().line()) +
                                                  ", which Kafka uses because it is dynamic");
    }
    earlier = setting;
  }

  std::vector<StatedSetting> settings_of(const IdentifiedParts& parts, bool has_settings) {
    std::vector<const StatedSetting*> all;
    // A broker with only dynamic settings is assumed to be like the others in everything else.
    if (!has_settings && base_ != nullptr) {
      for (const StatedSetting& setting : base_->part->settings) {
        const std::string& key = setting.property.key;
        if (shows_value(key) && key != "broker.rack" && key != "process.roles") all.push_back(&setting);
      }
    }
    for (const IdentifiedPart* part : parts) {
      // The other keys of a template only cause messages, which are needed once.
      const bool is_first_use = used_.insert(part).second;
      for (const StatedSetting& setting : part->part->settings) {
        if (is_first_use || shows_value(setting.property.key)) all.push_back(&setting);
      }
    }
    for (const StatedSetting& setting : input_.cluster_defaults) all.push_back(&setting);
    model::stable_sort(all, [](const StatedSetting* a, const StatedSetting* b) { return a->origin < b->origin; });
    std::vector<StatedSetting> merged;
    std::map<std::string, std::size_t> places;
    for (const StatedSetting* setting : all) {
      if (!is_id_key(setting->property.key)) add_setting(*setting, merged, places);
    }
    return merged;
  }

  // The same ranks apply as in settings_of(). `parts` is sorted, and insert() keeps an earlier value.
  std::map<std::string, std::string> unmodelled_of(const IdentifiedParts& parts, bool has_settings) const {
    std::map<std::string, std::string> values;
    for (auto part = parts.rbegin(); part != parts.rend(); ++part) {
      if ((*part)->part->origin < SettingOrigin::cluster_default) values.insert(defaults_.begin(), defaults_.end());
      values.insert((*part)->unmodelled.begin(), (*part)->unmodelled.end());
    }
    values.insert(defaults_.begin(), defaults_.end());
    if (!has_settings && base_ != nullptr) values.insert(base_->unmodelled.begin(), base_->unmodelled.end());
    return values;
  }

  NodeFile node_of(std::int32_t id, IdentifiedParts& parts) {
    // The result must not depend on the order of the files. The last part wins.
    model::stable_sort(parts, [](const IdentifiedPart* a, const IdentifiedPart* b) {
      return std::tie(a->part->origin, a->part->logged_at, a->node.place.file->name) <
             std::tie(b->part->origin, b->part->logged_at, b->node.place.file->name);
    });
    const auto any = [&](const auto& holds) { return std::any_of(parts.begin(), parts.end(), holds); };
    const bool has_settings = any([](const IdentifiedPart* each) { return !each->part->is_partial; });
    NodeFile node = read_node(parts.front()->node.place, settings_of(parts, has_settings));
    if (id >= 0) node.id = id;
    for (const IdentifiedPart* each : parts) {
      // Only the last start of a process counts.
      if (each->part->origin == SettingOrigin::log && !node.parts.empty() &&
          node.parts.back()->origin == SettingOrigin::log)
        node.parts.pop_back();
      node.parts.push_back(each->part);
    }
    node.has_settings = has_settings;
    node.unmodelled = unmodelled_of(parts, has_settings);
    node.has_own_file = any([](const IdentifiedPart* each) { return !each->is_template && !each->part->is_partial; });
    node.has_broker_id = any([](const IdentifiedPart* each) { return each->node.find("broker.id") != nullptr; });
    node.is_ephemeral = any([](const IdentifiedPart* each) { return each->part->is_ephemeral; });
    // A template with both roles cannot make more controllers than the quorum has.
    if (!node.has_own_file && node.is_broker && node.is_controller) {
      constexpr std::size_t kUsualVoters = 3;
      node.is_controller = voters_.empty() ? ++templated_voters_ <= std::max(node.bootstrap_servers, kUsualVoters)
                                           : voters_.contains(id);
    }
    for (std::size_t i = 1; i < parts.size() && parts[i]->part->origin == SettingOrigin::file; ++i) {
      input_.disagree(line_of_id(parts[i - 1]->node), line_of_id(parts[i]->node),
                      "which file is that of node " + std::to_string(id), "give one file for each node");
    }
    return node;
  }

  ClusterInput& input_;
  std::set<std::int32_t> brokers_, voters_;
  std::set<std::int32_t> dedicated_;  // controllers that are no brokers
  std::set<std::int32_t> written_;    // nodes with a file that somebody wrote
  std::vector<IdentifiedPart> parts_;
  std::map<std::int32_t, IdentifiedParts> by_id_;
  std::set<const IdentifiedPart*> used_;
  const IdentifiedPart* base_ = nullptr;         // the first complete settings of a broker
  std::map<std::string, std::string> defaults_;  // the unmodelled ones of the cluster
  std::size_t templated_voters_ = 0;
};

}  // namespace

std::vector<NodeFile> merge_processes(const Ids& brokers, ClusterInput& input) {
  return ProcessMerger(brokers, input).merge();
}

}  // namespace scenarios
