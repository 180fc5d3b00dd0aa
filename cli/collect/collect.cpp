#include "cli/collect/collect.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <variant>

#include "cli/collect/kept_output.h"
#include "cli/collect/tool_failure.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/process/process.h"
#include "scenarios/json/text_parts.h"
#include "tools/cluster_files/merging/topic_merge.h"
#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/topic_description.h"

namespace cli {
namespace {

struct KafkaTool {
  std::string_view name;  // without ".sh"
  // These follow the options for the connection, because two tools accept those options only before their subcommand.
  std::array<std::string_view, 4> words;
  std::string_view file;
  std::string (*kept_of)(std::string_view output) = nullptr;
  bool is_required = false;
};

// Every command here only reads.
constexpr std::array kKafkaTools{
    KafkaTool{"kafka-topics", {"--describe"}, "topics.txt", kept_of_topics, true},
    KafkaTool{
        "kafka-configs", {"--describe", "--all", "--entity-type", "brokers"}, "configs.txt", kept_of_configs, true},
    KafkaTool{"kafka-features", {"describe"}, "features.txt", kept_of_features},
    KafkaTool{"kafka-metadata-quorum", {"describe", "--status"}, "quorum.txt", kept_of_quorum},
    KafkaTool{"kafka-log-dirs", {"--describe"}, "log-dirs.txt", kept_of_log_dirs},
};

// Kafka's client also accepts a listener's name in front, as in SASL_SSL://host:9093.
bool is_host_and_port(std::string_view address) {
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-%:[]/";
  const std::size_t colon = address.rfind(':');
  if (colon == std::string_view::npos || colon == 0 || address.starts_with('-')) return false;
  return address.find_first_not_of(kLetters) == std::string_view::npos &&
         scenarios::whole_number<std::uint16_t>(address.substr(colon + 1)).value_or(0) > 0;
}

bool is_server_list(std::string_view list) {
  for (std::size_t begin = 0; begin <= list.size();) {
    const std::size_t end = std::min(list.find(',', begin), list.size());
    if (!is_host_and_port(scenarios::trimmed(list.substr(begin, end - begin)))) return false;
    begin = end + 1;
  }
  return true;
}

// A program would take a path that begins with a dash for an option.
std::string path_as_argument(const std::string& path) { return path.starts_with('-') ? "./" + path : path; }

std::vector<std::string> tool_folders(const std::string& kafka_home) {
  if (!kafka_home.empty()) return {path_as_argument(kafka_home) + "/bin", path_as_argument(kafka_home)};
  const char* variable = std::getenv("PATH");
  const std::string path = variable == nullptr ? "" : variable;
  std::vector<std::string> folders;
  for (std::size_t begin = 0; begin < path.size();) {
    const std::size_t end = std::min(path.find(':', begin), path.size());
    if (end > begin) folders.push_back(path.substr(begin, end - begin));
    begin = end + 1;
  }
  return folders;
}

// Apache's scripts end with .sh, and those of Confluent and Homebrew do not. Empty: the tool was not found.
std::string tool_path(const KafkaTool& tool, const std::string& kafka_home) {
  for (const std::string& folder : tool_folders(kafka_home)) {
    for (const char* extension : {".sh", ""}) {
      const std::filesystem::path path = std::filesystem::path(folder) / (std::string(tool.name) + extension);
      std::error_code error;
      if (std::filesystem::is_regular_file(path, error) && access(path.c_str(), X_OK) == 0) return path.string();
    }
  }
  return "";
}

std::string missing_tool(const KafkaTool& tool, const std::string& kafka_home) {
  const std::string name(tool.name);
  return "no executable " + name + ".sh or " + name + " was found in " +
         (kafka_home.empty() ? "PATH" : (std::filesystem::path(kafka_home) / "bin").string());
}

std::vector<std::string> tool_command(const KafkaTool& tool, const CollectArguments& collect) {
  std::vector<std::string> command{tool_path(tool, collect.kafka_home), "--bootstrap-server", collect.bootstrap_server};
  if (!collect.command_config.empty()) {
    command.insert(command.end(), {"--command-config", path_as_argument(collect.command_config)});
  }
  for (const std::string_view word : tool.words) {
    if (!word.empty()) command.emplace_back(word);
  }
  return command;
}

// Warnings of log4j and of the JVM begin with a bracket.
bool has_only_log_lines(std::string_view output) {
  return std::ranges::all_of(output_lines(output),
                             [](std::string_view line) { return line.empty() || line.starts_with('['); });
}

// Returns why an audit would refuse this output. An optional output need not name a broker.
std::optional<ToolFailure> reading_failure(const KafkaTool& tool, const std::string& output) {
  scenarios::ClusterInput input;
  scenarios::read_cluster_input({{{std::string(tool.file), output}}, {}, {}}, input);
  if (!input.has_errors()) scenarios::merge_topics(input);
  std::vector<scenarios::Problem> errors, warnings;
  scenarios::take_problems(input, errors, warnings);
  for (const scenarios::Problem& error : errors) {
    if (error.code != "no-broker") return ToolFailure{"an audit cannot read the output: " + error.message, ""};
  }
  return std::nullopt;
}

// Returns the text to save. That text is empty only for a cluster without topics.
std::variant<std::string, ToolFailure> ask_tool(const KafkaTool& tool, const CollectArguments& collect) {
  const std::vector<std::string> command = tool_command(tool, collect);
  if (command.front().empty()) return ToolFailure{missing_tool(tool, collect.kafka_home), ""};
  print_error("running " + std::string(tool.name) + "\n");
  // A broker's host often exports JMX_PORT. Kafka's scripts would make the tool listen on the broker's port.
  const ProcessResult run = run_tool({.words = command, .variables = {{"JMX_PORT", std::nullopt}}}, collect.timeout);
  if (std::optional<ToolFailure> failure = tool_failure(run, collect.timeout)) return std::move(*failure);
  std::string kept = tool.kept_of(run.out);
  if (kept.size() > scenarios::kDescriptionBytesMax) {
    return ToolFailure{"the output is larger than the " + std::to_string(scenarios::kDescriptionBytesMax >> 20U) +
                           " MiB that an audit reads",
                       ""};
  }
  if (!kept.empty() && !tool.is_required) {
    if (std::optional<ToolFailure> failure = reading_failure(tool, kept)) return std::move(*failure);
  }
  if (!kept.empty()) return kept;
  if (tool.kept_of != kept_of_topics || !has_only_log_lines(run.out)) {
    return ToolFailure{"the tool printed nothing in the expected format", ""};
  }
  print_error("fencepost audit: kafka-topics listed no topic; Kafka hides the topics that the user may not Describe\n");
  return kept;
}

void print_tool_failure(const KafkaTool& tool, const CollectArguments& collect, const ToolFailure& failure) {
  std::string text = "fencepost audit: " + std::string(tool.name) + " failed: " + failure.cause + "\n";
  if (!failure.hint.empty()) text += "  hint: " + failure.hint + "\n";
  text += "  The tool's own messages can hold secrets. To see them, run:";
  for (const std::string& word : tool_command(tool, collect)) text += " " + shell_word(word);
  print_error(text + "\n");
}

}  // namespace

void add_collect_options(Options& options, CollectArguments& collect) {
  options.add({"--bootstrap-server", &collect.bootstrap_server, "HOST:PORT",
               "read a running cluster with Kafka's own read-only tools"});
  options.add(
      {"--command-config", &collect.command_config, "FILE", "the client properties for Kafka's tools", FileKind::any});
  options.add(
      {"--kafka-home", &collect.kafka_home, "DIR", "take Kafka's tools from DIR/bin instead of PATH", FileKind::any});
  options.add({"--tool-timeout", &collect.timeout_text, "TIME", "stop each of Kafka's tools after TIME (default 60s)"});
}

Wrong read_collect(CollectArguments& collect) {
  if (collect.bootstrap_server.empty()) {
    if (!collect.command_config.empty()) return "--command-config needs --bootstrap-server";
    if (!collect.kafka_home.empty()) return "--kafka-home needs --bootstrap-server";
    if (!collect.timeout_text.empty()) return "--tool-timeout needs --bootstrap-server";
    return std::nullopt;
  }
  // These two messages do not repeat the value, because people put passwords there by mistake.
  if (!is_server_list(collect.bootstrap_server)) {
    return "--bootstrap-server takes HOST:PORT, or several with commas between them";
  }
  std::error_code error;
  const std::string& config = collect.command_config;
  const bool is_readable = std::filesystem::is_regular_file(config, error) && access(config.c_str(), R_OK) == 0;
  if (!config.empty() && (!is_readable || config == "/dev/stdin")) {
    return "--command-config must name a readable file; a pipe does not work, because each tool reads the file";
  }
  if (!collect.kafka_home.empty() && !std::filesystem::is_directory(collect.kafka_home, error)) {
    return "--kafka-home: " + collect.kafka_home + " is not a folder";
  }
  std::optional<model::Duration> timeout;
  if (auto wrong = read_length("--tool-timeout", collect.timeout_text, timeout)) return wrong;
  collect.timeout = timeout.value_or(collect.timeout);
  return std::nullopt;
}

reports::KafkaConnection connection_of(const CollectArguments& collect) {
  if (collect.bootstrap_server.empty()) return {};
  const std::string tool = tool_path(kKafkaTools.front(), collect.kafka_home);
  return {collect.bootstrap_server, path_as_argument(collect.command_config),
          collect.kafka_home.empty() ? "" : tool.substr(0, tool.rfind('/') + 1), tool.ends_with(".sh") ? ".sh" : ""};
}

std::optional<std::vector<CollectedFile>> collect_cluster(const CollectArguments& collect, int& exit) {
  for (const KafkaTool& tool : kKafkaTools) {
    if (!tool.is_required || !tool_path(tool, collect.kafka_home).empty()) continue;
    print_error("fencepost audit: " + missing_tool(tool, collect.kafka_home) +
                "\n  hint: give --kafka-home the folder of a Kafka installation\n");
    exit = kUsage;
    return std::nullopt;
  }
  std::vector<CollectedFile> files;
  for (const KafkaTool& tool : kKafkaTools) {
    std::variant<std::string, ToolFailure> answer = ask_tool(tool, collect);
    const ToolFailure* failure = std::get_if<ToolFailure>(&answer);
    files.push_back({std::string(tool.file), failure == nullptr ? std::move(std::get<std::string>(answer)) : ""});
    if (failure == nullptr) continue;
    // Tenants of a shared cluster may describe their topics, but not the brokers.
    const bool has_topics = !files.front().text.empty();
    if (tool.is_required && !(has_topics && failure->is_denial)) {
      print_tool_failure(tool, collect, *failure);
      exit = kBadScenario;
      return std::nullopt;
    }
    print_error("fencepost audit: continuing without " + std::string(tool.name) + ": " + failure->cause + "\n");
  }
  return files;
}

}  // namespace cli
