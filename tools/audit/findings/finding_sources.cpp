#include "tools/audit/findings/finding_sources.h"

#include <algorithm>
#include <set>

#include "model/base/lower_case.h"
#include "scenarios/json/text_parts.h"

namespace scenarios {
namespace {

// The keys, each with a value that cannot have caused the finding.
std::vector<std::pair<std::string, std::string>> suspects_of(const sim::AuditFinding& finding) {
  using enum sim::RiskCause;
  if (finding.fix && !finding.fix->timeouts.empty()) {
    std::vector<std::pair<std::string, std::string>> timeouts;
    for (const std::string& key : finding.fix->timeouts) timeouts.emplace_back(key, "");
    return timeouts;
  }
  switch (finding.risk.cause) {
    case only_replica:
      return {{kReplicasKey, "2"}};
    case shrunken_isr:
      return {{kIsrKey, ""}};
    case ephemeral_storage:
    case never_recovers:
      return {{kStorageKey, ""}};
    case acks:
      return {{"acks", "all"}};
    case unclean_election:
      return {{"unclean.leader.election.enable", "false"}};
    case leader_alone:
      return {{"min.insync.replicas", "2"}};
    case shared_rack:
      return {{kReplicasKey, ""}, {"broker.rack", ""}};
    case every_copy:
    case no_spare_replica:
      return {{kReplicasKey, ""}, {"min.insync.replicas", ""}};
    case lost_metadata:
      return {{kStorageKey, ""}, {"controller.quorum.voters", ""}, {"controller.quorum.bootstrap.servers", ""}};
    case quorum_in_rack:
    case small_quorum:
      return {{"controller.quorum.voters", ""}, {"controller.quorum.bootstrap.servers", ""}};
    case impatient_producer:
    case kafka_bug:
    case last_replica_standing:
    case partial_cut:
    case two_replicas_down:
    case unexplained:
      break;
  }
  return {};
}

std::string default_key_of(const std::string& topic, const std::string& key) {
  const bool is_of_transactions = topic == "__transaction_state";
  if (key != kReplicasKey)
    return is_of_transactions && key == "min.insync.replicas" ? "transaction.state.log.min.isr" : key;
  if (is_of_transactions) return "transaction.state.log.replication.factor";
  return topic == sim::kConsumerOffsets ? "offsets.topic.replication.factor" : "default.replication.factor";
}

}  // namespace

bool is_as_safe(const SettingSource& source, const std::string& value) {
  const std::optional<std::int32_t> number = whole_number<std::int32_t>(value);
  if (number) return whole_number<std::int32_t>(source.value) >= number;
  return !value.empty() && (model::lower_case(source.value) == value || (value == "all" && source.value == "-1"));
}

SourceIndex::SourceIndex(const ClusterKnowledge& knowledge) {
  for (const SettingSource& source : knowledge.sources) by_setting_[{source.topic, source.key}].push_back(&source);
}

const SourceIndex::Sources& SourceIndex::own(const std::string& topic, const std::string& key) const {
  const auto found = by_setting_.find({topic, key});
  return found == by_setting_.end() ? none_ : found->second;
}

const SourceIndex::Sources& SourceIndex::deciding(const std::string& topic, const std::string& key) const {
  return own(topic, key).empty() ? own("", default_key_of(topic, key)) : own(topic, key);
}

std::vector<sim::SourceLine> SourceIndex::lines_of(const sim::AuditFinding& finding) const {
  std::vector<sim::SourceLine> lines;
  for (const auto& [key, harmless] : suspects_of(finding)) {
    std::set<const Sources*> lists;
    std::set<std::string> exported;
    for (const std::string& topic : finding.topics) lists.insert(&deciding(topic, key));
    std::set<sim::SourceLine> found;
    for (const Sources* list : lists) {
      const auto is_guilty = [&, &safe = harmless](const SettingSource* one) {
        return one->place.is_set && !is_as_safe(*one, safe);
      };
      const bool is_written = std::ranges::any_of(*list, is_guilty);
      for (const SettingSource* source : *list) {
        if (is_written ? is_guilty(source) : !source->place.is_set) found.insert(source->place);
        if (!source->topic.empty() && source->is_reported && is_guilty(source)) exported.insert(source->value);
      }
    }
    // kafka-topics.sh also shows the values that a topic inherits.
    for (const SettingSource* source : own("", key)) {
      if (source->place.is_set && exported.contains(source->value)) found.insert(source->place);
    }
    lines.insert(lines.end(), found.begin(), found.end());
  }
  return lines;
}

}  // namespace scenarios
