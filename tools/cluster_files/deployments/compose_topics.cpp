#include "tools/cluster_files/deployments/compose_topics.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "model/base/small_vec.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/topics.h"
#include "tools/cluster_files/deployments/deployment_sources.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/readers/suspect_text.h"
#include "tools/cluster_files/readers/text_lines.h"

namespace scenarios {
namespace {

using ShellCommand = std::vector<std::string_view>;

// Splits a script into commands, and these into words without quotes. "--option=value" becomes two words.
std::vector<ShellCommand> shell_commands_in(std::string_view script) {
  std::vector<ShellCommand> commands(1);
  bool is_continued = false;
  for (const std::string_view line : split_at_any(script, "\n")) {
    if (line.starts_with('#')) continue;
    is_continued = is_continued || line.starts_with("--");
    for (const std::string_view part : split_at_any(line.substr(0, line.find(" #")), ";&|")) {
      if (!std::exchange(is_continued, false)) commands.emplace_back();
      for (std::string_view word : split_at_any(part, " \t")) {
        // YAML's folded style joins the lines of a script.
        if (has_text(word, "kafka-topics")) commands.emplace_back();
        word = trimmed(word, "\"'\\()");
        const std::size_t equals = word.starts_with("--") ? word.find('=') : std::string_view::npos;
        if (!word.empty()) commands.back().push_back(word.substr(0, equals));
        if (equals != std::string_view::npos) commands.back().push_back(trimmed(word.substr(equals + 1), "\"'\\"));
      }
    }
    is_continued = line.ends_with('\\');
  }
  return commands;
}

// nullopt: only running the script would show the topic.
std::optional<DeployedTopic> topic_created_by(const ShellCommand& command, const YamlPlace& at) {
  DeployedTopic topic{at.file, at.begin, at.end, {}, {}, {}, {}};
  for (std::size_t i = 0; i < command.size(); ++i) {
    const std::string_view option = command[i], value = i + 1 < command.size() ? command[i + 1] : "";
    const bool is_variable = i > 0 && option.starts_with('$') && !command[i - 1].starts_with("--");
    if (option == "--replica-assignment" || is_variable) return std::nullopt;
    if (option == "--topic") {
      topic.name = value;
    } else if (option == "--partitions" || option == "--replication-factor") {
      const std::optional<std::int32_t> count = whole_number<std::int32_t>(value);
      if (count.value_or(0) <= 0) return std::nullopt;
      (option == "--partitions" ? topic.partitions : topic.replicas) = count;
    } else if (option == "--config") {
      const std::size_t equals = value.find('=');
      if (equals == std::string_view::npos || contains_any(value, {"$", "`"})) return std::nullopt;
      topic.config.push_back({std::string(value.substr(0, equals)),
                              std::string(trimmed(value.substr(equals + 1), "\"'\\")), at.begin, at.end, at.begin,
                              at.end});
    }
  }
  return is_topic_name(topic.name) ? std::optional(std::move(topic)) : std::nullopt;
}

bool runs_mounted_script(const ComposeService& service, std::string_view script, const DeploymentDraft& draft) {
  const std::string& image = service.image.text;
  if (!contains_any(image, {"kafka", "cp-server"}) || contains_any(image, {"connect", "-ui", "rest", "exporter"}))
    return false;
  const auto is_own_script = [&](std::string_view word) {
    const std::string_view name = word.substr(word.rfind('/') + 1);
    return name.ends_with(".sh") && contains_any(name, {"topic", "init", "setup", "create"}) &&
           name != "kafka-topics.sh" && !draft.is_ignored(name);
  };
  return std::ranges::any_of(service.mounts, &ComposeMount::supplies_files) &&
         model::has_any(split_at_any(script, " \n;\"'"), is_own_script);
}

}  // namespace

void read_created_topics(const ComposeService& service, DeploymentDraft& draft) {
  if (draft.is_ignored(service.name)) return;
  const std::string script = service.entrypoint + " " + service.command;
  const std::string unresolved =
      "The service " + shown_name(service.name) +
      " creates or alters topics with commands that Fencepost cannot resolve, so these commands have no "
      "effect; add the output of kafka-topics.sh --describe.";
  if (runs_mounted_script(service, script, draft) || has_text(script, "kafka-reassign-partitions"))
    draft.doubt(Doubt::topics, unresolved);
  if (!contains_any(script, {"kafka-topics", "kafka-configs"})) {
    if (has_admin_command(script)) draft.doubt(Doubt::topics, unresolved);
    return;
  }
  for (const ShellCommand& command : shell_commands_in(script)) {
    const auto has = [&](std::string_view word) { return std::ranges::contains(command, word); };
    const bool alters_topic =
        has("--alter") && (has("--topic") || has("topics") || model::has_any(command, may_decide_replication));
    if ((!has("--create") && !alters_topic) || !draft.count_copy(service.at, command.size())) continue;
    std::optional<DeployedTopic> topic = alters_topic ? std::nullopt : topic_created_by(command, service.at);
    if (topic) {
      add_created_topic_sources(*topic, draft);
      draft.add_topic(std::move(*topic));
    } else if (alters_topic && !may_decide_replication(script) && !contains_any(script, {"$", "--add-config-file"})) {
      draft.assume(unresolved);
    } else {
      draft.doubt(Doubt::topics, unresolved);
    }
    if (service.defaulted_in_command.empty()) continue;
    draft.assume("The file's defaults apply to " + shown_names(service.defaulted_in_command) + " in the command of " +
                 shown_name(service.name) + "; give the output of docker compose config.");
  }
}

}  // namespace scenarios
