#include "cli/kafka/player.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <span>
#include <utility>

#include "cli/kafka/folders.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/process/process.h"
#include "cli/process/signals.h"
#include "cli/progress.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/source.h"

namespace cli {
namespace {

std::string absolute_path(const std::string& path) {
  std::error_code error;
  return std::filesystem::absolute(path, error).string();
}

// Python looks for modules in its working directory first, so it runs where no file of the user can shadow a module.
// It writes no bytecode into the installation. The player keeps its bytecode in the cache.
ProcessOptions python_call(const Player& player, std::vector<std::string> words, ProcessOutput out, ProcessOutput err) {
  words.insert(words.begin(), player.python);
  ProcessOptions options{.words = std::move(words),
                         .variables = {{"PYTHONDONTWRITEBYTECODE", "1"}},
                         .folder = "/",
                         .out = out,
                         .err = err,
                         .has_own_group = false,
                         .grace = std::nullopt};
  if (!player.packages.empty()) {
    const char* path = std::getenv("PYTHONPATH");
    options.variables["PYTHONPATH"] = path == nullptr || *path == '\0' ? player.packages : player.packages + ":" + path;
  }
  return options;
}

void end_by_signal(const ProcessResult& result) {
  if (result.end == ProcessEnd::interrupted && result.interruption != SIGINT) std::raise(result.interruption);
}

std::vector<std::string> words_of_programs(const ProgramArguments& programs, const std::string& folder) {
  if (programs.client.empty()) return {};
  std::vector<std::string> words{"--client=" + programs.client, "--client-folder=" + absolute_path(".")};
  if (!programs.check.empty()) words.push_back("--check=" + programs.check);
  if (programs.instances > 1) words.insert(words.end(), {"--instances", std::to_string(programs.instances)});
  for (const std::string& port : programs.outside_ports) words.insert(words.end(), {"--outside-port", port});
  if (programs.feed_json.empty()) return words;
  words.insert(words.end(), {"--feed", absolute_path(folder + "/feed.json")});
  write_file(words.back(), programs.feed_json);  // after an error, the player refuses the missing file
  return words;
}

ProcessOptions player_call(const Player& player, const std::string& call, const std::string& folder,
                           const std::vector<std::string>& rest, ProcessOutput out) {
  std::vector<std::string> words{"-m", "fencepost_player", call};
  if (player.is_virtual) words.emplace_back("--virtual");
  if (player.inspects) words.emplace_back("--inspect");
  if (!player.kafka_home.empty()) words.insert(words.end(), {"--kafka-home", player.kafka_home});
  for (const std::string& entry : player.classpath) words.insert(words.end(), {"--classpath", absolute_path(entry)});
  for (std::string& word : words_of_programs(player.programs, folder)) words.push_back(std::move(word));
  words.insert(words.end(), rest.begin(), rest.end());
  return python_call(player, std::move(words), out, ProcessOutput::to_error);
}

scenarios::Value answer_in(const std::string& text) {
  const scenarios::Source source("", text);
  scenarios::Problems problems(source);
  return scenarios::parse_json(problems).value_or(scenarios::Value{});
}

// nullopt: this is no such answer.
std::optional<PlayerRefusals> refusals_in(const scenarios::Value& answer, std::size_t scripts) {
  const scenarios::Value* refused = answer.find("refused");
  if (refused == nullptr || refused->items.size() != scripts) return std::nullopt;
  std::vector<std::vector<std::string>> all(scripts);
  for (std::size_t i = 0; i < scripts; ++i) {
    for (const scenarios::Value& sentence : refused->items[i].items) all[i].push_back(sentence.text);
  }
  return PlayerRefusals{kGood, std::move(all), part_or_null(answer, "programs").text};
}

// A path need not be UTF-8, and may have any separator.
std::string hex_of(const std::string& bytes) {
  std::string text;
  for (const char byte : bytes) text += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return text;
}

bool lacks_package(const ProcessResult& result) {
  return result.err.find("No module named fencepost_player") != std::string::npos;
}

// Passes signals and messages on, until the check has ended or waits for a play.
void await_check(Process& check, HeldSignals& signals) {
  ProcessResult& result = check.result();
  for (bool has_answered = false; !check.has_ended();) {
    if (const std::optional<Signal> signal = signals.take()) check.interrupt(*signal);
    const std::size_t known = result.err.size();
    check.supervise(model::milliseconds(has_answered ? 0 : 10));
    if (has_answered && result.err.size() == known && !check.is_stopping()) return;
    if (!lacks_package(result)) {
      const std::size_t whole = check.has_ended() ? result.err.size() : result.err.rfind('\n') + 1;
      print_error(std::string_view(result.err).substr(0, whole));
      result.err.erase(0, whole);
    }
    has_answered = result.out.ends_with('\n') && part_or_null(answer_in(result.out), "goes_on").boolean;
  }
}

std::unique_ptr<Process> run_check(ProcessOptions call) {
  call.err = ProcessOutput::captured;
  call.takes_answers = true;
  call.variables["FENCEPOST_GOES_ON"] = "1";
  HeldSignals signals;
  auto check = std::make_unique<Process>(std::move(call));
  await_check(*check, signals);
  return check;
}

PlayerRefusals check_in_folder(Player& player, const std::vector<std::string>& scripts, const std::string& folder) {
  std::vector<std::string> paths;
  for (const std::string& script : scripts) {
    paths.push_back(folder + "/" + std::to_string(paths.size() + 1) + ".json");
    if (!write_file(paths.back(), script)) return {kUsage, {}};
  }
  std::unique_ptr<Process> check = run_check(player_call(player, "check", folder, paths, ProcessOutput::captured));
  ProcessResult& answer = check->result();
  end_by_signal(answer);
  if (lacks_package(answer)) {
    print_error(
        "fencepost rehearse: this command needs Python 3.15 with Fencepost's Python package; install Fencepost's "
        "wheel with pip (docs/guide/install.md), or run ./fencepost in a clone\n");
    return {sim::kMissingTool, {}};
  }
  const int exit = exit_of(player, answer);
  if (exit == sim::kMissingTool || exit == kUsage || exit == kInterrupted) return {exit, {}};
  auto refusals = refusals_in(answer_in(std::exchange(answer.out, "")), scripts.size());
  if (!check->has_ended()) player.idle = std::make_shared<IdlePlayer>(IdlePlayer{std::move(check)});
  if (exit == kGood && refusals) return *std::move(refusals);
  print_error("fencepost rehearse: the Python package gave no usable answer (exit code " + std::to_string(exit) +
              "); install the package that belongs to this program\n");
  return {sim::kMissingTool, {}};
}

}  // namespace

std::optional<Player> find_player(const std::string& kafka_home, const std::vector<std::string>& classpath,
                                  bool is_virtual) {
#ifndef __linux__
  if (!is_virtual) {
    print_error(
        "fencepost rehearse: this command needs Linux, because it runs each Kafka node in a network namespace; add "
        "--virtual, which needs no namespaces\n");
    return std::nullopt;
  }
#endif
  Player player{"python3", python_folder(), kafka_home.empty() ? "" : absolute_path(kafka_home), classpath, is_virtual};
  if (const char* named = std::getenv("FENCEPOST_PYTHON"); named != nullptr && *named != '\0') {
    player.python = std::strchr(named, '/') == nullptr ? named : absolute_path(named);
    return player;
  }
  const std::string beside = program_folder() + "/python3";
  if (player.packages.empty() && access(beside.c_str(), X_OK) == 0) player.python = beside;
  return player;
}

HomeRelease release_in(const std::string& kafka_home, const std::string& version) {
  const Player player = find_player(kafka_home, {}, true).value_or(Player{});
  const ProcessResult result = run_process(
      python_call(player, {"-m", "fencepost_player", "release", "--kafka-version=" + version, player.kafka_home},
                  ProcessOutput::captured, ProcessOutput::captured));
  if (result.end == ProcessEnd::interrupted) std::raise(result.interruption);
  const auto first_line = [](const std::string& text) { return text.substr(0, text.find('\n')); };
  return {result.end == ProcessEnd::succeeded ? first_line(result.out) : "",
          result.exit_code == kUsage ? first_line(result.err) : ""};
}

PlayerRefusals check_scripts(Player& player, const std::vector<std::string>& scripts) {
  const TemporaryFolder folder;
  return folder.path().empty() ? PlayerRefusals{kUsage, {}} : check_in_folder(player, scripts, folder.path());
}

int play_script(const Player& player, const std::string& folder) {
  if (player.idle) player.idle->process.reset();  // the user's application needs this program's own streams
  const ProgressPause pause;                      // the player writes to the terminal
  const ProcessResult result = run_process(play_call(player, folder, std::nullopt));
  end_by_signal(result);
  return exit_of(player, result);
}

ProcessOptions play_call(const Player& player, const std::string& folder, std::optional<std::uint64_t> seed) {
  std::vector<std::string> words;
  if (seed) words = {"--seed", std::to_string(*seed)};
  if (player.debug_port > 0) words.insert(words.end(), {"--debug", std::to_string(player.debug_port)});
  if (player.keeps_disks) words.emplace_back("--keep-disks");
  for (const std::string& log : player.logs) words.insert(words.end(), {"--log", log});
  words.push_back(absolute_path(folder));
  return player_call(player, "play", folder, words, ProcessOutput::to_error);
}

std::unique_ptr<Process> start_play(const Player& player, ProcessOptions call) {
  std::unique_ptr<Process> idle = player.idle ? std::move(player.idle->process) : nullptr;
  if (!idle) return std::make_unique<Process>(std::move(call));
  constexpr std::size_t kWordsOfPython = 3;  // PYTHON -m fencepost_player
  std::string lines;
  for (const std::string& word : std::span(call.words).subspan(kWordsOfPython)) lines += hex_of(word) + " ";
  lines += "\n";
  for (const auto& [name, value] : call.variables) lines += hex_of(name + "=" + value.value_or("")) + " ";
  idle->answer(lines + "\n");
  return idle;
}

std::string explain_play(const Player& player, const std::string& folder, const std::string& invariant) {
  const ProcessResult result = run_process(
      python_call(player, {"-m", "fencepost_player", "explain", "--invariant", invariant, absolute_path(folder)},
                  ProcessOutput::captured, ProcessOutput::to_error));
  if (result.end == ProcessEnd::interrupted) std::raise(result.interruption);
  return result.out;
}

int exit_of(const Player& player, const ProcessResult& result) {
  if (result.end == ProcessEnd::interrupted) return kInterrupted;
  if (result.start_error == 0) return result.exit_code;
  const std::string reason = std::strerror(result.start_error);
  print_error("fencepost rehearse: cannot start " + player.python + ": " + reason +
              "; install Python 3.15 (docs/guide/install.md), or name an interpreter in FENCEPOST_PYTHON\n");
  return sim::kMissingTool;
}

}  // namespace cli
