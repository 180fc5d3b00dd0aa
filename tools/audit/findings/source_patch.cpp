#include "tools/audit/findings/source_patch.h"

#include <algorithm>
#include <utility>

#include "tools/audit/findings/finding_sources.h"
#include "tools/audit/findings/next_topic.h"
#include "tools/audit/findings/text_patch.h"

namespace scenarios {
namespace {

constexpr const char* kPatchedMinimum = "min.insync.replicas";

std::int32_t fewest_replicas_of(const model::TopicConfig& topic) {
  return static_cast<std::int32_t>(std::ranges::min(topic.assignment, {}, &model::Replicas::size).size());
}

// Several topics can share a line, which then gets the highest number that any of them needs.
void raise_value(std::string& known, const std::string& value) {
  if (std::pair(known.size(), known) < std::pair(value.size(), value)) known = value;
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
    if (has_value) wanted_[&index_.own("", "acks")] = "all";
    for (const auto& [topic, values] : finding.fix->new_values) {
      if (!is_advice && !input_.placed_topics.contains(topic)) continue;
      has_value = true;
      for (const auto& [key, value] : values) raise_value(wanted_[&index_.deciding(topic, key)], value);
    }
    if (has_value) candidates_.emplace_back(&found, is_advice);
  }

  FileTexts finish() {
    if (!edit_files()) return {};
    if (stops_restarts()) {
      wanted_.erase(&index_.own("", kPatchedMinimum));
      if (!edit_files() || stops_restarts()) return {};
    }
    bool helps = false;
    for (const auto& [found, is_advice] : candidates_) {
      found->finding.is_patched = is_removed(*found, is_advice);
      helps = helps || found->finding.is_patched;
    }
    return helps ? hunks_ : FileTexts();
  }

 private:
  // Returns false if no file changes.
  bool edit_files() {
    std::map<std::string, NewValues> by_file;
    for (const auto& [sources, value] : wanted_) {
      for (const SettingSource* source : *sources) {
        if (!source->edit || is_as_safe(*source, value) || !input_.editable.contains(source->place.file)) continue;
        raise_value(by_file[source->place.file][*source->edit], value);
      }
    }
    texts_ = hunks_ = {};
    patched_.clear();
    for (const auto& [name, values] : by_file) {
      PatchedText patched = patch_text(input_.editable.at(name), values);
      if (patched.hunks.empty()) continue;
      texts_[name] = std::move(patched.text);
      hunks_[name] = std::move(patched.hunks);
    }
    return !hunks_.empty();
  }

  const std::optional<AuditInput>& patched(std::size_t release) {
    if (!patched_.contains(release)) patched_[release] = input_.reread(texts_, input_.releases[release].plan);
    return patched_[release];
  }

  bool stops_restarts() {
    const std::optional<AuditInput>& result = patched(worst_);
    if (!result) return true;
    const model::ClusterConfig &before = input_.releases[worst_].plan.config,
                               &after = result->releases.front().plan.config;
    const std::int32_t old_default = before.brokers.front().min_insync_replicas;
    const std::int32_t new_default = after.brokers.front().min_insync_replicas;
    if (new_default > old_default && new_default >= result->knowledge.default_replicas) return true;
    std::map<std::string_view, std::int32_t> old_minimum;
    for (const model::TopicConfig& topic : before.topics) old_minimum[topic.name] = topic.min_insync_replicas;
    return model::has_any(after.topics, [&](const model::TopicConfig& topic) {
      // An export shows an inherited value as if it were the topic's own.
      const bool may_inherit = !input_.placed_topics.contains(topic.name) && topic.min_insync_replicas == old_default;
      const std::int32_t minimum = may_inherit ? new_default : topic.min_insync_replicas;
      const bool is_stricter = minimum > old_minimum[topic.name] || result->judges_acks1 != input_.judges_acks1;
      return is_stricter && minimum > 1 && minimum >= fewest_replicas_of(topic);
    });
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
    return survey && std::ranges::none_of(risks_by_partitions(*survey), [&](const auto& row) {
             const sim::Risk& left = row.first;
             return left.cause == risk.cause && left.effect == risk.effect && left.failures <= risk.failures;
           });
  }

  const AuditInput& input_;
  std::size_t worst_;
  Surveyor& surveyor_;
  SourceIndex index_;
  std::map<const SourceIndex::Sources*, std::string> wanted_;
  std::vector<std::pair<FoundRisk*, bool>> candidates_;
  FileTexts texts_, hunks_;
  std::map<std::size_t, std::optional<AuditInput>> patched_;  // by release
};

}  // namespace

FileTexts patch_sources(std::vector<FoundRisk>& findings, std::vector<FoundRisk>& advice, std::size_t worst,
                        const AuditInput& input, Surveyor& surveyor) {
  SourcePatcher patcher(input, worst, surveyor);
  for (FoundRisk& found : findings) patcher.take(found, false);
  for (FoundRisk& found : advice) patcher.take(found, true);
  return patcher.finish();
}

}  // namespace scenarios
