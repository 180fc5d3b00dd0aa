#include "cli/kafka/application.h"

#include <fmt/format.h>

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "cli/kafka/folders.h"
#include "cli/kafka/player.h"
#include "cli/output.h"
#include "reports/text/escape.h"
#include "scenarios/json/text_file.h"
#include "scenarios/json/value_tree.h"

namespace cli {
namespace {

std::string application_script(const RehearsedFile& file, const RehearseArguments& arguments) {
  scenarios::Value script = scenarios::tree_of_json(script_as_written(file, arguments));
  const bool has_end = file.origin.find("until") != nullptr;
  std::error_code error;
  scenarios::Value& application = member_in(script, "application");
  application = scenarios::tree_of_json(fmt::format(R"({{"command": "", "folder": "", "has_end": {}}})", has_end));
  member_in(application, "command").text = arguments.client.front();
  member_in(application, "folder").text = std::filesystem::current_path(error).string();
  return scenarios::json_text_of(script) + "\n";
}

int refuse_application(const std::vector<std::string>& refusals) {
  for (const std::string& refusal : refusals) print_error("fencepost rehearse: " + reports::one_line(refusal) + "\n");
  return kBadScenario;
}

// Returns nullopt if the player has left no complete result.
std::optional<scenarios::Value> read_application_result(const std::string& folder) {
  const std::string text = scenarios::read_file(folder + "/result.json", scenarios::kTextBytesMax).value.value_or("");
  const scenarios::Source source("", text);
  scenarios::Problems problems(source);
  std::optional<scenarios::Value> result = scenarios::parse_json(problems);
  for (const char* key : {"kafka_version", "command_exit", "zero", "end_us", "reasons", "story"}) {
    if (!result || result->find(key) == nullptr) return std::nullopt;
  }
  return result;
}

std::string application_text(scenarios::Value result) {
  const auto line = [](const scenarios::Value& microseconds, const std::string& text) {
    return fmt::format("{:8.3f}  {}\n", microseconds.number / 1e6, reports::one_line(text));
  };
  const std::string zero = member_in(result, "zero").text;
  std::string text = fmt::format("Kafka {}; time 0 is {}\n", member_in(result, "kafka_version").text,
                                 zero == "first_write" ? "the command's first write"
                                 : zero == "exit"      ? "the exit of the command, which wrote nothing"
                                                       : "30 s after the command's start, because it had not written");
  for (scenarios::Value& event : member_in(result, "story").items) {
    const std::string what = member_in(event, "text").text;
    text += line(member_in(event, "t_us"), what);
  }
  const scenarios::Value code = member_in(result, "command_exit");
  text += line(member_in(result, "end_us"), code.is_integer() ? "the command exited with code " + code.text
                                                              : "the scenario ended, so the command was stopped");
  for (const scenarios::Value& reason : member_in(result, "reasons").items)
    text += "not played as written: " + reports::one_line(reason.text) + "\n";
  return text + "logs: " + reports::one_line(member_in(result, "folder").text) + "/logs\n";
}

CommandResult report_application(const std::string& folder, Format format) {
  std::optional<scenarios::Value> result = read_application_result(folder);
  if (!result) {
    print_error("fencepost rehearse: the play left no result in " + reports::one_line(folder) + "\n");
    return exit_code(sim::kNoChecks);
  }
  std::vector checks{
      sim::decided_check("command", member_in(*result, "command_exit").integer == 0, sim::Verdict::not_met)};
  for (const scenarios::Value& reason : member_in(*result, "reasons").items)
    checks.push_back(sim::undecided_check("the scenario is played as written", reason.text));
  scenarios::Value report =
      scenarios::tree_of_json(fmt::format(R"({{"version": 1, "exit": {}, "folder": ""}})", exit_code(checks)));
  member_in(report, "folder").text = folder;
  report.members.insert(report.members.end(), result->members.begin(), result->members.end());
  if (!print(format == Format::json ? scenarios::json_text_of(report) + "\n" : application_text(report))) return kUsage;
  return checks;
}

}  // namespace

CommandResult rehearse_application(const RehearseArguments& arguments) {
  const std::optional<RehearsedFile> file = load_rehearsed_file(arguments.run.files.front(), arguments);
  if (!file) return kUsage;
  if (!file->is_valid) return kBadScenario;
  if (!file->refusals.empty()) return refuse_application(file->refusals);
  std::optional<Player> player = find_player(arguments.kafka_home, arguments.classpath);
  if (!player) return sim::kMissingTool;
  const std::string script = application_script(*file, arguments);
  const PlayerRefusals refusals = check_scripts(*player, {script});
  if (refusals.exit != kGood) return refusals.exit;
  if (!refusals.by_script.front().empty()) return refuse_application(refusals.by_script.front());
  const std::optional<std::string> folder = make_play_folder(arguments.out, play_name(file->path));
  if (!folder || !write_file(*folder + "/script.json", script)) return kUsage;
  const int exit = play_script(*player, *folder);
  if (exit == kInterrupted || exit == kUsage || exit == sim::kMissingTool) return exit;
  return report_application(*folder, arguments.run.format);
}

}  // namespace cli
