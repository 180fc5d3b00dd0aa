#include "tools/audit/findings/source_patch.h"

#include <algorithm>
#include <utility>

#include "tools/audit/findings/finding_sources.h"
#include "tools/audit/findings/next_topic.h"
#include "tools/audit/findings/text_patch.h"

namespace scenarios {
namespace {

constexpr const char* kPatchedMinimum = "min.insync.replicas";

// Several topics can share a line, which then gets the highest number that any of them needs.
void raise_value(std::string& known, const std::string& value) {
  if (std::pair(known.size(), known) < std::pair(value.size(), value)) known = value;
}

using SettingName = std::pair<std::string, std::string>;  // the topic and the key, as in SettingSource
using Stage = sim::ManualChange::Stage;

struct WantedValue {
  std::string value;
  Stage stage = Stage::at_once;
  bool is_in_patch = false;
};

// Whether the topic takes writes with that minimum now, and while one broker restarts.
bool can_bear(const model::TopicConfig& topic, std::int32_t minimum) {
  const auto is_short = [&](const model::Replicas& isr) { return !isr.empty() && std::ssize(isr) <= minimum; };
  return minimum < 2 || (!model::has_any(topic.assignment, is_short) && !model::has_any(topic.first_isr, is_short));
}

class SourcePatcher {
 public:
  SourcePatcher(const AuditInput& input, std::size_t worst, Surveyor& surveyor)
      : input_(input), worst_(worst), surveyor_(surveyor), index_(input.knowledge) {}

  void take(FoundRisk& found, bool is_advice) {
    sim::AuditFinding& finding = found.finding;
    if (finding.is_inherent) return;
    finding.sources = index_.lines_of(finding);
    // The fix of a topic's loss can also end an outage that has no fix of its own.
    if (!finding.fix && finding.risk.cause == sim::RiskCause::only_replica) candidates_.emplace_back(&found, is_advice);
    if (!finding.fix || finding.fix->needs_real_racks) return;
    bool has_value = finding.risk.cause == sim::RiskCause::acks;
    if (has_value) want(index_.own("", "acks"), "all", false);
    for (const auto& [topic, values] : finding.fix->new_values) {
      if (!is_advice && !input_.placed_topics.contains(topic)) continue;
      has_value = true;
      const bool may_exist = !is_advice && (!input_.knowledge.has_made_up_topic || topic.starts_with("__"));
      for (const auto& [key, value] : values)
        want(index_.deciding(topic, key), value, may_exist && key == kReplicasKey);
    }
    if (has_value) candidates_.emplace_back(&found, is_advice);
  }

  SourceChanges finish() {
    // The default number of replicas sorts before the minimum, which depends on it.
    for (auto& [name, wanted] : wanted_) wanted.is_in_patch = is_editable(name, wanted) && is_safe(name, wanted);
    edit_files();
    bool helps = false;
    for (const auto& [found, is_advice] : candidates_) {
      found->finding.is_patched = !hunks_.empty() && is_removed(*found, is_advice);
      helps = helps || found->finding.is_patched;
    }
    return {helps ? hunks_ : FileTexts(), manual_changes(helps)};
  }

 private:
  const model::ClusterConfig& config() const { return input_.releases[worst_].plan.config; }

  void want(const SourceIndex::Sources& sources, const std::string& value, bool moves_replicas) {
    if (sources.empty()) return;
    const std::string& key = sources.front()->key;
    WantedValue& wanted = wanted_[{sources.front()->topic, key}];
    raise_value(wanted.value, value);
    if (moves_replicas) wanted.stage = Stage::after_reassignment;
    if (key == kPatchedMinimum || key == "transaction.state.log.min.isr") wanted.stage = Stage::after_all_replicas;
    if (key == "acks") wanted.stage = Stage::producers;
  }

  SourceIndex::Sources lines_to_change(const SettingName& name, const WantedValue& wanted) const {
    SourceIndex::Sources sources = index_.own(name.first, name.second);
    std::erase_if(sources, [&](const SettingSource* source) { return is_as_safe(*source, wanted.value); });
    return sources;
  }

  // With eligible leader replicas, the controller keeps the default minimum as a dynamic setting (KIP-966).
  bool may_be_dynamic(const SettingName& name) const {
    const auto has_feature = [](const AuditedCluster& one) { return has_eligible_leader_replicas(one.plan); };
    const bool is_minimum = name.second == kPatchedMinimum;
    if (!name.first.empty() || (!is_minimum && name.second != "unclean.leader.election.enable")) return false;
    return std::ranges::any_of(index_.own("", name.second), &SettingSource::is_reported) ||
           (is_minimum && model::has_any(input_.releases, has_feature));
  }

  bool is_editable(const SettingName& name, const WantedValue& wanted) const {
    return !may_be_dynamic(name) &&
           std::ranges::all_of(lines_to_change(name, wanted), [&](const SettingSource* source) {
             return source->edit && input_.editable.contains(source->place.file);
           });
  }

  // An export of some topics, or with --exclude-internal, lacks the offsets topic.
  bool has_full_export() const {
    const auto is_exported = [&](const model::TopicConfig& topic) {
      const TopicOrigins origins = input_.knowledge.origins.of(topic.name);
      return origins.state == sim::Origin::read && origins.settings != sim::Origin::assumed;
    };
    return input_.placed_topics.empty() && config().other_partitions.count == 0 &&
           std::ranges::all_of(config().topics, is_exported) &&
           std::ranges::count(config().topics, sim::kConsumerOffsets, &model::TopicConfig::name) > 0;
  }

  bool can_raise_default(std::int32_t minimum) const {
    const auto replicas = wanted_.find({"", "default.replication.factor"});
    const bool is_patched = replicas != wanted_.end() && replicas->second.is_in_patch;
    if ((is_patched ? std::stoi(replicas->second.value) : input_.knowledge.default_replicas) <= minimum) return false;
    if (!has_full_export() || input_.knowledge.origins.default_min_insync_replicas == sim::Origin::assumed)
      return false;
    // An export shows an inherited value as if it were the topic's own.
    return std::ranges::all_of(config().topics,
                               [&](const model::TopicConfig& topic) { return can_bear(topic, minimum); });
  }

  // No file moves the replicas of an existing topic: Strimzi needs Cruise Control for that, and Kafka uses a factor
  // only when it creates the topic. Such an edit would only hide the finding.
  bool is_safe(const SettingName& name, const WantedValue& wanted) const {
    if (!input_.knowledge.not_understood.empty() || wanted.stage == Stage::after_reassignment) return false;
    if (wanted.stage == Stage::at_once)
      return name.second != "default.replication.factor" || !input_.knowledge.has_made_up_brokers;
    if (wanted.stage == Stage::producers)
      return std::ranges::all_of(config().topics,
                                 [](const auto& topic) { return can_bear(topic, topic.min_insync_replicas); });
    if (name.first.empty()) return name.second == kPatchedMinimum && can_raise_default(std::stoi(wanted.value));
    const auto topic = std::ranges::find(config().topics, name.first, &model::TopicConfig::name);
    return !index_.own(name.first, kReplicasKey).empty() && can_bear(*topic, std::stoi(wanted.value));
  }

  void edit_files() {
    std::map<std::string, NewValues> by_file;
    for (const auto& [name, wanted] : wanted_) {
      for (const SettingSource* source : lines_to_change(name, wanted)) {
        if (wanted.is_in_patch && source->edit) raise_value(by_file[source->place.file][*source->edit], wanted.value);
      }
    }
    for (const auto& [name, values] : by_file) {
      PatchedText patched = patch_text(input_.editable.at(name), values);
      texts_[name] = std::move(patched.text);
      hunks_[name] = std::move(patched.hunks);
    }
    if (!hunks_.empty() && !changes_only_wanted_values()) hunks_.clear();
  }

  // A YAML anchor can give one line several meanings.
  bool changes_only_wanted_values() {
    const std::optional<AuditInput>& result = patched(worst_);
    if (!result) return false;
    return std::ranges::all_of(result->knowledge.sources, [&](const SettingSource& source) {
      const auto wanted = wanted_.find({source.topic, source.key});
      if (wanted != wanted_.end() && wanted->second.is_in_patch) return is_as_safe(source, wanted->second.value);
      return std::ranges::any_of(index_.own(source.topic, source.key),
                                 [&](const SettingSource* old) { return old->value == source.value; });
    });
  }

  std::vector<sim::ManualChange> manual_changes(bool has_patch) const {
    std::map<std::tuple<Stage, std::string, std::string, bool>, std::set<sim::SourceLine>> groups;
    for (const auto& [name, wanted] : wanted_) {
      if (has_patch && wanted.is_in_patch) continue;
      const bool is_doubtful = may_be_dynamic(name);
      for (const SettingSource* source : lines_to_change(name, wanted)) {
        if (!source->is_reported)
          groups[{wanted.stage, source->place.key, wanted.value, is_doubtful}].insert(source->place);
      }
    }
    std::vector<sim::ManualChange> changes;
    changes.reserve(groups.size());
    for (const auto& [group, lines] : groups) {
      const auto& [stage, key, value, is_doubtful] = group;
      changes.push_back({stage, value, {lines.begin(), lines.end()}, is_doubtful});
    }
    return changes;
  }

  const std::optional<AuditInput>& patched(std::size_t release) {
    if (!patched_.contains(release)) patched_[release] = input_.reread(texts_, input_.releases[release].plan);
    return patched_[release];
  }

  bool is_removed(const FoundRisk& found, bool is_advice) {
    const sim::Risk& risk = found.finding.risk;
    const std::optional<AuditInput>& result = patched(is_advice ? worst_ : found.in->release);
    if (!result) return false;
    if (risk.cause == sim::RiskCause::acks) return !result->judges_acks1;
    const AuditedCluster cluster =
        cluster_of({0, found.in->variation, found.in->choice}, is_advice ? with_next_topic(*result, 0) : *result);
    const std::set<std::string> topics(found.finding.topics.begin(), found.finding.topics.end());
    std::vector<bool> partitions(cluster.plan.config.partitions.size());
    for (std::size_t p = 0; p < partitions.size(); ++p)
      partitions[p] = topics.contains(cluster.plan.config.topic_of(model::partition_id(p)).name);
    const std::optional<Survey> survey =
        surveyor_.survey(cluster, risk.failures < 2 ? Depth::screening : Depth::thorough, partitions);
    return survey && std::ranges::none_of(risks_by_partitions(*survey),
                                          [&](const auto& row) { return sim::is_same_harm(row.first, risk); });
  }

  const AuditInput& input_;
  std::size_t worst_;
  Surveyor& surveyor_;
  SourceIndex index_;
  std::map<SettingName, WantedValue> wanted_;
  std::vector<std::pair<FoundRisk*, bool>> candidates_;
  FileTexts texts_, hunks_;
  std::map<std::size_t, std::optional<AuditInput>> patched_;  // by release
};

}  // namespace

SourceChanges patch_sources(std::vector<FoundRisk>& findings, std::vector<FoundRisk>& advice, std::size_t worst,
                            const AuditInput& input, Surveyor& surveyor) {
  SourcePatcher patcher(input, worst, surveyor);
  for (FoundRisk& found : findings) patcher.take(found, false);
  for (FoundRisk& found : advice) patcher.take(found, true);
  return patcher.finish();
}

}  // namespace scenarios
