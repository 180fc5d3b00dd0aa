#include "cli/kafka/kafka_options.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>

#include "cli/arguments/feed.h"
#include "cli/kafka/player.h"
#include "cli/load.h"
#include "cli/paths.h"
#include "reports/text/escape.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/on_kafka/clients.h"
#include "scenarios/plan/release.h"
#include "scenarios/plan/spoken_entries.h"
#include "scenarios/plan/upgrade.h"

namespace cli {
namespace {

constexpr int kPortMax = 65'535;

// The prediction needs the version of the Kafka in --kafka-home.
Wrong read_kafka_home(RehearseArguments& rehearse) {
  if (rehearse.kafka_home.empty() || rehearse.has_upgrade) return std::nullopt;
  std::string& version = rehearse.run.version;
  const auto [release, complaint] = release_in(rehearse.kafka_home, version);
  if (release.empty()) return complaint.empty() ? Wrong() : complaint;
  if (scenarios::is_known_version(release)) {
    const bool fits = version.empty() || (release + ".").starts_with(version + ".");
    if (!fits)
      return "--kafka-home has Kafka " + release + ", not " + version +
             (rehearse.run.is_on_kafka ? "" : "; --model-version names other rules to judge by");
    version = release;
    return std::nullopt;
  }
  // --on-kafka needs the model only to read the scenario.
  if (rehearse.run.is_on_kafka && version.empty()) version = scenarios::known_versions().back();
  if (rehearse.model_version.empty()) rehearse.model_version = version;
  if (version.empty()) version = rehearse.model_version;
  if (!version.empty()) return std::nullopt;
  return "--kafka-home has Kafka " + release +
         ", for which the model has no rules; name the nearest version with --model-version";
}

bool has_upgrade(const std::string& path, const RunArguments& run) {
  const std::string text = path.empty() ? "{}" : base_text(path, run).value.value_or("");
  const scenarios::Source source("", text);
  scenarios::Problems ignored(source);
  scenarios::Value root = scenarios::parse_json(ignored).value_or(scenarios::Value{});
  if (!root.is_object()) return false;
  scenarios::add_typed_faults(run.edits, root, ignored);
  scenarios::expand_words(root);
  return std::ranges::any_of(part_or_null(root, "faults").items,
                             [](const scenarios::Value& fault) { return fault.find(scenarios::kUpgrade) != nullptr; });
}

// Without an upgrade, --kafka-home sets the version of every scenario.
Wrong note_upgrades(RehearseArguments& kafka) {
  const std::vector<std::string> paths =
      kafka.run.files.empty() ? std::vector{std::string()} : find_scenarios(kafka.run.files).files;
  const auto upgrades = std::ranges::count_if(paths, [&](const auto& path) { return has_upgrade(path, kafka.run); });
  kafka.has_upgrade |= upgrades > 0;
  if (upgrades == 0 || upgrades == std::ssize(paths)) return std::nullopt;
  return "--kafka-home is the target of an upgrade, but some of these scenarios have none; test those separately";
}

Wrong read_classpath(RehearseArguments& rehearse) {
  const std::string& text = rehearse.classpath_text;
  for (std::size_t from = 0; !text.empty() && from <= text.size();) {
    const std::string entry = text.substr(from, text.find(':', from) - from);
    from += entry.size() + 1;
    std::error_code error;
    if (!std::filesystem::exists(entry, error))
      return "--classpath: \"" + entry + "\" does not exist; name each jar or folder of classes, joined by ':'";
    rehearse.classpath.push_back(entry);
  }
  return std::nullopt;
}

Wrong check_log(const std::string& log) {
  constexpr auto kLevels = std::to_array<std::string_view>({"TRACE", "DEBUG", "INFO", "WARN", "ERROR"});
  constexpr std::string_view kOfLogger = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.$-";
  const std::size_t equals = log.find_first_not_of(kOfLogger);
  if (equals == 0 || equals == std::string::npos || log[equals] != '=' || log.starts_with('-')) {
    return "--log takes LOGGER=LEVEL, such as org.apache.kafka.controller=DEBUG, not \"" + reports::one_line(log) +
           "\"";
  }
  const std::string level = log.substr(equals + 1);
  if (std::ranges::contains(kLevels, level)) return std::nullopt;
  return "--log: \"" + reports::one_line(level) + "\" is not a level; write TRACE, DEBUG, INFO, WARN or ERROR";
}

// Returns the first option that is given and belongs to the program of --client, or "".
std::string option_of_program(const RunArguments& run) {
  const ProgramArguments& programs = run.programs;
  if (!programs.instances_text.empty()) return "--instances";
  if (!programs.outside_ports.empty()) return "--outside-port";
  if (!programs.feed.text.empty()) return "--feed";
  if (!programs.feed.records.empty()) return "--records";
  return run.edits.topics.empty() ? "" : "--topic";
}

// Two plays at a time would share the server behind such a port.
Wrong read_outside_ports(RunArguments& run) {
  for (std::string& text : run.programs.outside_ports) {
    int port = 0;
    if (auto wrong = read_count("--outside-port", text, 1, kPortMax, port)) return wrong;
    text = std::to_string(port);
    run.jobs = 1;
  }
  return std::nullopt;
}

Wrong read_programs(RunArguments& run) {
  ProgramArguments& programs = run.programs;
  if (programs.client.empty())
    return programs.check.empty() ? Wrong() : "--check judges the service of --client, which is missing";
  if (auto wrong = read_count("--instances", programs.instances_text, 1, scenarios::kInstancesMax, programs.instances))
    return wrong;
  if (auto wrong = read_outside_ports(run)) return wrong;
  if (auto wrong = read_feed(programs.feed, run.edits)) return wrong;
  run.edits.needs_application = true;
  run.edits.feed_topic = programs.feed.topic;
  run.edits.has_default_cluster = !run.has_cluster_files() && std::ranges::all_of(run.files, &std::string::empty);
  if (programs.feed.topic.empty()) return std::nullopt;
  const scenarios::Result<std::string> json = json_of_feed(programs.feed);
  programs.feed_json = json.value.value_or("");
  return json.value ? Wrong() : "--rate: " + scenarios::sentences_of(json.errors);
}

// Two plays cannot share the port.
Wrong read_debug(RunArguments& run, RehearseArguments& kafka) {
  constexpr int kUsualPort = 5'005;
  if (!kafka.debug) return std::nullopt;
  run.jobs = 1;
  kafka.debug_port = kUsualPort;
  return read_count("--debug", *kafka.debug, 1, kPortMax, kafka.debug_port);
}

}  // namespace

void add_kafka_options(Options& options, RehearseArguments& rehearse) {
  options.add({"--kafka-home", &rehearse.kafka_home, "DIR",
               "run the Kafka in this folder: a download or your own build", FileKind::any});
  options.add({"--classpath", &rehearse.classpath_text, "PATH",
               "put these folders or jars, joined by ':', before Kafka's jars", FileKind::any});
}

Wrong read_kafka_options(RehearseArguments& rehearse) {
  if (auto wrong = read_kafka_home(rehearse)) return wrong;
  if (!rehearse.run.without.empty()) return "Kafka's own code cannot undo a change; use an older --kafka-version";
  return read_classpath(rehearse);
}

void add_application_options(Options& options, RunArguments& run) {
  options.add({"--client", &run.programs.client, "COMMAND", "run your program: 'java -cp app.jar Main {bootstrap}'"});
  options.add(
      {"--check", &run.programs.check, "COMMAND", "run this Java program after the recovery; it must exit with 0"});
  options.add({"--instances", &run.programs.instances_text, "N", "run N copies of your program, each on its own host"});
  options.add({"--outside-port", &run.programs.outside_ports, "PORT",
               "let your program reach this port of localhost; can be repeated"});
  add_feed_options(options, run.programs.feed);
  options.add({"--topic", &run.edits.topics, "NAME[:P[:R]]", "declare a topic for your program; can be repeated"});
}

void add_on_kafka(Options& options, RunArguments& run, RehearseArguments& kafka, const char* about) {
  options.add({"--on-kafka", &run.is_on_kafka, "", about});
  add_kafka_options(options, kafka);
  add_application_options(options, run);
  options.add({"--log", &kafka.logs, "LOGGER=LEVEL", "add this logger's lines to the logs; can be repeated"});
  options.add({"--debug", &kafka.debug, "", "wait for a Java debugger on 127.0.0.1:5005, or on --debug=PORT"})
      .needs_equals = true;
}

Wrong read_plays_folder(RunArguments& run, const RehearseArguments& kafka) {
  if (!run.is_on_kafka) return kafka.out == kPlaysFolder ? Wrong() : "--out needs --on-kafka";
  run.replays = false;
  return kafka.out.empty() ? "--out takes a folder" : Wrong();
}

Wrong read_on_kafka(RunArguments& run, RehearseArguments& kafka) {
  if (const std::string option = option_of_program(run); !option.empty() && run.programs.client.empty())
    return option + " is for your own program; add --on-kafka --client 'java ...', or use fencepost serve";
  if (!run.is_on_kafka) {
    if (!kafka.logs.empty()) return "--log needs --on-kafka";
    if (kafka.debug) return "--debug needs --on-kafka";
    if (!run.programs.client.empty() || !run.programs.check.empty())
      return "--client and --check need --on-kafka; fencepost serve runs a program against the model";
    const bool names_kafka = !kafka.kafka_home.empty() || !kafka.classpath_text.empty();
    return names_kafka ? Wrong("--kafka-home and --classpath need --on-kafka") : Wrong();
  }
  if (!run.defects.empty()) return "--defect is about the model; with --on-kafka, put changed classes into --classpath";
  for (const std::string& log : kafka.logs) {
    if (auto wrong = check_log(log)) return wrong;
  }
  if (auto wrong = read_programs(run)) return wrong;
  if (auto wrong = read_debug(run, kafka)) return wrong;
  kafka.run = run;
  kafka.is_virtual = true;
  if (auto wrong = kafka.kafka_home.empty() ? Wrong() : note_upgrades(kafka)) return wrong;
  if (auto wrong = read_kafka_options(kafka)) return wrong;
  run.version = kafka.run.version;
  return std::nullopt;
}

}  // namespace cli
