#include "reports/audit/fix_commands.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/audit/finding_words.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"

namespace reports {
namespace {

// Counts the different fixes from 1, in the order of the findings.
std::size_t number_of_fix(const sim::Fix& fix, const sim::Audit& audit) {
  std::vector<const sim::Fix*> different;
  const auto place_of = [&](const sim::Fix& wanted) {
    return std::find_if(different.begin(), different.end(), [&](const sim::Fix* other) {
      return other->remedies == wanted.remedies && other->reassignments == wanted.reassignments &&
             other->topic_configs == wanted.topic_configs;
    });
  };
  for (const sim::AuditFinding& finding : audit.findings) {
    if (finding.fix && place_of(*finding.fix) == different.end()) different.push_back(&*finding.fix);
  }
  return static_cast<std::size_t>(place_of(fix) - different.begin()) + 1;
}

std::string reassignment_file_of(const sim::Fix& fix, const sim::Audit& audit) {
  return fmt::format("fix-{}.json", number_of_fix(fix, audit));
}

std::string reassignment_json(const sim::Fix& fix) {
  std::string out;
  JsonWriter json(out, 2);
  json.begin_object();
  json.member("version", 1);
  json.key("partitions");
  json.begin_array();
  for (const sim::Reassignment& move : fix.reassignments) {
    json.begin_object();
    json.member("topic", move.topic);
    json.member("partition", move.partition);
    json.list("replicas", move.replicas);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return out + "\n";
}

}  // namespace

std::vector<std::string> commands_of(const sim::Fix& fix, const sim::Audit& audit, const AuditContext& context) {
  if (!fix.needs.empty()) return {};
  // Kafka's tools would take a value that begins with a dash for an option.
  const auto option = [&](const char* name, const std::string& value) {
    return fmt::format("--{}{}{}", name, value.starts_with('-') ? "=" : " ", context.shell_word(value));
  };
  const std::string server =
      option("bootstrap-server", context.bootstrap_server.empty() ? "HOST:9092" : context.bootstrap_server);
  std::vector<std::string> commands;
  if (!fix.reassignments.empty()) {
    commands.push_back(
        fmt::format("kafka-reassign-partitions.sh {} --execute {}", server,
                    option("reassignment-json-file", context.folder + reassignment_file_of(fix, audit))));
  }
  for (const auto& [topic, configs] : fix.topic_configs) {
    std::vector<std::string> pairs;
    for (const auto& [key, value] : configs) pairs.push_back(fmt::format("{}={}", key, value));
    commands.push_back(fmt::format("kafka-configs.sh {} --alter --entity-type topics {} --add-config {}", server,
                                   option("entity-name", topic), joined(pairs, ",")));
  }
  if (fix.remedies.contains(sim::Remedy::eligible_leader_replicas)) {
    // Without a default of the cluster, the feature would put the controller's own value in place of the brokers'.
    commands.push_back(fmt::format(
        "kafka-configs.sh {} --alter --entity-type brokers --entity-default --add-config min.insync.replicas={}",
        server, fix.default_min_insync_replicas));
    commands.push_back(
        fmt::format("kafka-features.sh {} upgrade --feature eligible.leader.replicas.version=1", server));
  }
  return commands;
}

std::vector<std::string> steps_of(const sim::Fix& fix, const sim::Audit& audit, const AuditContext& context) {
  std::vector<std::string> steps = commands_of(fix, audit, context);
  if (steps.empty()) return steps;
  // A higher min.insync.replicas would refuse writes until the new replicas have caught up.
  if (!fix.reassignments.empty() && steps.size() > 1)
    steps.insert(steps.begin() + 1, "# Wait until that command with --verify reports every partition as complete.");
  if (fix.remedies.contains(sim::Remedy::newer_kafka) && fix.remedies.contains(sim::Remedy::eligible_leader_replicas))
    steps.insert(steps.end() - 1, "# Upgrade all servers and their metadata.version first.");
  return steps;
}

std::vector<std::string> inputs_needed_by(const sim::Fix& fix) {
  using enum sim::NeededInput;
  std::vector<std::string> of_brokers, inputs;
  if (fix.needs.contains(placement)) of_brokers.emplace_back("rack");
  if (fix.needs.contains(default_min_insync_replicas)) of_brokers.emplace_back("min.insync.replicas");
  if (!of_brokers.empty())
    inputs.push_back("each broker's " + listed(of_brokers) + " (kafka-configs.sh --describe --all)");
  if (fix.needs.contains(topics))
    inputs.emplace_back("the topics' state (kafka-topics.sh --describe, while no reassignment runs)");
  if (fix.needs.contains(release)) inputs.emplace_back("the release (--kafka-version, kafka-features.sh describe)");
  return inputs;
}

std::string advice_of(const sim::Fix& fix) {
  return summary_of(fix) +
         (fix.needs.empty() ? "" : " To get the commands, add " + listed(inputs_needed_by(fix)) + ".");
}

bool is_fix_file(std::string_view name) {
  const std::size_t end = name.find_first_not_of("0123456789", 4);
  return name.starts_with("fix-") && end > 4 && end != std::string_view::npos &&
         (name.substr(end) == ".json" || name.substr(end) == ".txt");
}

std::string command_file_of(const sim::Fix& fix, const sim::Audit& audit) {
  return fmt::format("fix-{}.txt", number_of_fix(fix, audit));
}

std::vector<FixFile> fix_files_of(const sim::Audit& audit, const AuditContext& context) {
  std::vector<FixFile> files;
  for (const sim::AuditFinding& finding : audit.findings) {
    if (!finding.fix || !finding.fix->needs.empty()) continue;
    const sim::Fix& fix = *finding.fix;
    if (!fix.reassignments.empty()) files.push_back({reassignment_file_of(fix, audit), reassignment_json(fix)});
    const std::vector<std::string> steps = steps_of(fix, audit, context);
    if (steps.size() > 1)
      files.push_back({command_file_of(fix, audit), "# " + summary_of(fix) + "\n" + joined(steps, "\n") + "\n"});
  }
  return files;
}

}  // namespace reports
