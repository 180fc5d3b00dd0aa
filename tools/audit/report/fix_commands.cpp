#include "tools/audit/report/fix_commands.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/rules/releases.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "tools/audit/report/finding_words.h"
#include "tools/audit/report/fix_script.h"

namespace reports {
namespace {

// Counts the different fixes from 1, in the order of the findings.
std::size_t number_of_fix(const sim::Fix& fix, const sim::Audit& audit) {
  std::vector<const sim::Fix*> different;
  const auto place_of = [&](const sim::Fix& wanted) {
    return std::find_if(different.begin(), different.end(), [&](const sim::Fix* other) {
      return other->remedies == wanted.remedies && other->procedure == wanted.procedure;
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

std::string reassignment_json(const sim::FixStep& step) {
  std::string out;
  JsonWriter json(out, 2);
  json.begin_object();
  json.member("version", 1);
  json.key("partitions");
  json.begin_array();
  for (const sim::Reassignment& move : step.moves) {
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

// It takes only ConfirmedSteps, so no command can contain an assumed value.
struct CommandWriter {
  const AuditContext& context;
  std::string version, reassignment_file;

  std::vector<ShellStep> write(const sim::ConfirmedSteps& confirmed) const {
    std::vector<ShellStep> steps;
    for (const sim::FixStep& step : confirmed.steps()) steps.push_back(shell_step(step));
    return steps;
  }
  ScriptTools tools() const { return {tool("topics", "2.2.0"), tool("configs", "2.5.0")}; }

 private:
  // Kafka's tools would take a value that begins with a dash for an option.
  std::string option(const char* name, const std::string& value) const {
    return fmt::format(" --{}{}{}", name, value.starts_with('-') ? "=" : " ", context.shell_word(value));
  }

  // Before the release `since`, the tool does this work through ZooKeeper.
  std::string tool(const std::string& name, std::string_view since = "") const {
    const KafkaConnection& to = context.connection;
    const std::string program = context.shell_word(to.tool_folder + "kafka-" + name + to.tool_suffix);
    if (!since.empty() && model::release_of(version) < model::release_of(since))
      return program + " --zookeeper ZOOKEEPER:2181";
    return program + option("bootstrap-server", to.bootstrap_server) +
           (to.command_config.empty() ? "" : option("command-config", to.command_config));
  }

  ShellStep shell_step(const sim::FixStep& step) const {
    using enum sim::FixStep::Kind;
    std::string configs;
    for (const auto& [key, value] : step.configs) {
      const bool is_list = value.find(',') != std::string::npos;
      configs += fmt::format("{}{}={}", configs.empty() ? "" : ",", key, is_list ? "[" + value + "]" : value);
    }
    configs = option("add-config", configs);
    const std::string describe = tool("topics", "2.2.0") + " --describe", moves = tool("reassign-partitions", "2.6.0");
    const std::string file = option("reassignment-json-file", reassignment_file);
    const std::string alter =
        tool("configs", "2.5.0") + " --alter --entity-type topics" + option("entity-name", step.topic) + configs;
    switch (step.kind) {
      case await_leaders:
        return {"Start all brokers. Wait until this lists nothing: an earlier change can keep a partition offline.",
                describe + " --unavailable-partitions", "Partition:"};
      case await_other_moves:
        return {"Wait until this shows no Adding or Removing Replicas, because a reassignment is running.", describe,
                "ing Replicas:"};
      case await_replicas:
        return {"Wait until this lists nothing, because a change can stop writes while replicas are behind.",
                describe + " --under-replicated-partitions", "Partition:"};
      case pin_min_isr:
        return {
            "Keep the minimum that the few replicas allow now, or the copy stops writes. Skip this if the topic has "
            "more replicas by now.",
            alter};
      case reassign:
        return {"The throttle, in bytes per second, must exceed the write rate of these partitions.",
                fmt::format("{} --execute --throttle {}{}", moves, step.throttle, file)};
      case await_moves:
        return {"Wait until this reports every partition as complete. It then removes all throttles.",
                moves + " --verify" + file, "in progress|rather than| failed$"};
      case restore_throttle:
        return {"Restore the throttle that was set before.",
                step.topic.empty() ? fmt::format("{} --alter --entity-type brokers --entity-name {}{}",
                                                 tool("configs", "2.5.0"), step.broker, configs)
                                   : alter};
      case configure_topic:
        return {"", alter};
      case upgrade:
        return {"Upgrade all servers and their metadata.version first.", ""};
      case set_default_min_isr:
        return {"", tool("configs") + " --alter --entity-type brokers --entity-default" + configs};
      case enable_eligible_replicas:
        break;
    }
    return {"", tool("features") + " upgrade --feature eligible.leader.replicas.version=1"};
  }
};

}  // namespace

std::vector<ShellStep> shell_steps_of(const sim::Fix& fix, const sim::Audit& audit, const AuditContext& context) {
  return CommandWriter{context, audit.version, context.path_of(reassignment_file_of(fix, audit))}.write(
      fix.procedure.confirmed());
}

std::vector<std::string> steps_of(const sim::Fix& fix, const sim::Audit& audit, const AuditContext& context) {
  std::vector<std::string> lines;
  for (const ShellStep& step : shell_steps_of(fix, audit, context)) {
    if (!step.comment.empty()) lines.push_back("# " + step.comment);
    if (!step.command.empty()) lines.push_back(step.command);
  }
  return lines;
}

std::vector<std::string> inputs_needed_by(const sim::Fix& fix) {
  using enum sim::NeededInput;
  std::vector<std::string> of_brokers, inputs;
  if (fix.procedure.needs().contains(placement)) of_brokers.emplace_back("rack");
  if (fix.procedure.needs().contains(default_min_insync_replicas)) of_brokers.emplace_back("min.insync.replicas");
  if (!of_brokers.empty())
    inputs.push_back("each broker's " + listed(of_brokers) + " (kafka-configs.sh --describe --all" +
                     (of_brokers.back() == "rack" ? ", or --broker-racks)" : ")"));
  if (fix.procedure.needs().contains(topics))
    inputs.emplace_back("the topics' state (kafka-topics.sh --describe, while no reassignment runs)");
  if (fix.procedure.needs().contains(release))
    inputs.emplace_back("the release (--kafka-version, kafka-features.sh describe)");
  return inputs;
}

std::string advice_of(const sim::Fix& fix, bool with_precautions) {
  if (fix.needs_real_racks) return "Give the real racks with --broker-racks first. The brokers may be well placed.";
  std::string text = summary_of(fix);
  if (fix.remedies.contains(sim::Remedy::more_brokers))
    text +=
        " Add a third broker, and audit again: on two replicas, min.insync.replicas=2 stops writes in every restart.";
  if (!fix.procedure.needs().empty()) text += " To get the commands, add " + listed(inputs_needed_by(fix)) + ".";
  if (fix.remedies.contains(sim::Remedy::more_racks)) text += " Move the brokers, and then audit again.";
  if (fix.lowers_min_insync_replicas) text += " A lower minimum gives up a guarantee, so no command sets it.";
  if (!fix.harm_on_the_way.empty())
    text += " There are no commands, because " + fix.harm_on_the_way + " in their simulation.";
  if (with_precautions && !fix.precautions.empty()) text += " " + joined(fix.precautions, " ");
  return text;
}

bool is_fix_file(std::string_view name) {
  if (name == kPatchFile) return true;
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
    if (!finding.fix) continue;
    const sim::Fix& fix = *finding.fix;
    const sim::ConfirmedSteps confirmed = fix.procedure.confirmed();
    for (const sim::FixStep& step : confirmed.steps()) {
      if (!step.moves.empty()) files.push_back({reassignment_file_of(fix, audit), reassignment_json(step)});
    }
    const std::vector<ShellStep> steps = shell_steps_of(fix, audit, context);
    if (steps.empty()) continue;
    const ScriptTools tools = CommandWriter{context, audit.version, ""}.tools();
    files.push_back({command_file_of(fix, audit), script_of(fix, steps, tools)});
  }
  return files;
}

}  // namespace reports
