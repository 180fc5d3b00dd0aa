#include "cli/rehearse/player.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string_view>

#include "cli/environment.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/source.h"
#include "scenarios/json/text_file.h"

namespace cli {
namespace {

constexpr int kNotStarted = -1, kSignalledFrom = 128;

std::string absolute_path(const std::string& path) {
  std::error_code error;
  return std::filesystem::absolute(path, error).string();
}

std::vector<std::string> environment_of(const Player& player) {
  constexpr std::string_view kPath = "PYTHONPATH=";
  std::vector<std::string> variables{"PYTHONDONTWRITEBYTECODE=1"};
  std::string path = player.packages;
  for (char** variable = environment_variables(); *variable != nullptr; ++variable) {
    const std::string_view text(*variable);
    if (!text.starts_with(kPath)) {
      variables.emplace_back(text);
    } else if (text != kPath) {
      path.append(path.empty() ? "" : ":").append(text.substr(kPath.size()));
    }
  }
  if (!path.empty()) variables.push_back(std::string(kPath) + path);
  return variables;
}

struct ArrivedSignal {
  int number = 0;
  bool is_from_terminal = false;  // only Linux can tell
};

ArrivedSignal wait_for_signal(const sigset_t& awaited) {
  ArrivedSignal arrived;
#ifdef __linux__
  siginfo_t info{};
  arrived.number = sigwaitinfo(&awaited, &info);
  arrived.is_from_terminal = info.si_code == SI_KERNEL;
#else
  sigwait(&awaited, &arrived.number);
#endif
  return arrived;
}

// Waits with SIGCHLD and SIGINT blocked. The terminal sends Ctrl-C to the child itself, but `kill` may not.
int wait_for_player(pid_t child, const sigset_t& awaited) {
  bool is_interrupted = false;
  int status = 0;
  while (waitpid(child, &status, WNOHANG) == 0) {
    const ArrivedSignal arrived = wait_for_signal(awaited);
    if (arrived.number != SIGINT) continue;
    if (!is_interrupted && !arrived.is_from_terminal) kill(child, SIGINT);
    is_interrupted = true;
  }
  if (is_interrupted) return kInterrupted;
  return WIFEXITED(status) ? WEXITSTATUS(status) : kSignalledFrom + WTERMSIG(status);
}

// Where the interpreter's standard output and standard error go. Empty: to the program's standard error.
struct PythonOutput {
  std::string out, err;
};

// Returns the exit code, or kNotStarted with errno set. Python looks for modules in its working directory first, so it
// runs in one where no file of the user can shadow a module.
int run_python(const Player& player, std::vector<std::string> words, const PythonOutput& output) {
  words.insert(words.begin(), player.python);
  std::vector<std::string> variables = environment_of(player);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  if (!output.err.empty()) posix_spawn_file_actions_addopen(&files, STDERR_FILENO, output.err.c_str(), O_WRONLY, 0);
  if (output.out.empty()) {
    posix_spawn_file_actions_adddup2(&files, STDERR_FILENO, STDOUT_FILENO);
  } else {
    posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, output.out.c_str(), O_WRONLY | O_CREAT, S_IRUSR | S_IWUSR);
  }
  posix_spawn_file_actions_addchdir_np(&files, "/");

  sigset_t awaited, before;
  sigemptyset(&awaited);
  sigaddset(&awaited, SIGCHLD);
  sigaddset(&awaited, SIGINT);
  std::signal(SIGCHLD, SIG_DFL);  // if the parent left it ignored, the exit code would be lost
  sigprocmask(SIG_BLOCK, &awaited, &before);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setsigmask(&attributes, &before);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);

  pid_t child = 0;
  const int error = posix_spawnp(&child, player.python.c_str(), &files, &attributes, pointers_to(words).data(),
                                 pointers_to(variables).data());
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  const int exit = error == 0 ? wait_for_player(child, awaited) : kNotStarted;
  sigprocmask(SIG_SETMASK, &before, nullptr);
  errno = error;
  return exit;
}

int call_player(const Player& player, const std::string& call, const std::vector<std::string>& paths,
                const std::string& out) {
  std::vector<std::string> words{"-m", "fencepost.rehearse", call};
  if (!player.kafka_home.empty()) words.insert(words.end(), {"--kafka-home", player.kafka_home});
  for (const std::string& entry : player.classpath) words.insert(words.end(), {"--classpath", absolute_path(entry)});
  words.insert(words.end(), paths.begin(), paths.end());
  const int exit = run_python(player, std::move(words), {out, ""});
  if (exit != kNotStarted) return exit;
  const std::string reason = std::strerror(errno);
  print_error("fencepost rehearse: cannot start " + player.python + ": " + reason +
              "; install Python 3 (on Debian: apt-get install python3), or name an interpreter in FENCEPOST_PYTHON\n");
  return sim::kMissingTool;
}

// nullopt: the text is no such answer.
std::optional<std::vector<std::vector<std::string>>> refusals_in(const std::string& text, std::size_t scripts) {
  const scenarios::Source source("", text);
  scenarios::Problems problems(source);
  const std::optional<scenarios::Value> answer = scenarios::parse_json(problems);
  const scenarios::Value* refused = answer ? answer->find("refused") : nullptr;
  if (refused == nullptr || refused->items.size() != scripts) return std::nullopt;
  std::vector<std::vector<std::string>> all(scripts);
  for (std::size_t i = 0; i < scripts; ++i) {
    for (const scenarios::Value& sentence : refused->items[i].items) all[i].push_back(sentence.text);
  }
  return all;
}

PlayerRefusals check_in_folder(const Player& player, const std::vector<std::string>& scripts,
                               const std::string& folder) {
  std::vector<std::string> paths;
  for (const std::string& script : scripts) {
    paths.push_back(folder + "/" + std::to_string(paths.size() + 1) + ".json");
    if (!write_file(paths.back(), script)) return {kUsage, {}};
  }
  const std::string answer = folder + "/answer";
  const int exit = call_player(player, "check", paths, answer);
  if (exit == sim::kMissingTool || exit == kUsage || exit == kInterrupted) return {exit, {}};
  auto refusals =
      refusals_in(scenarios::read_file(answer, scenarios::kTextBytesMax).value.value_or(""), scripts.size());
  if (exit == kGood && refusals) return {kGood, std::move(*refusals)};
  print_error("fencepost rehearse: the Python package gave no usable answer (exit code " + std::to_string(exit) +
              "); install the package that belongs to this program\n");
  return {sim::kMissingTool, {}};
}

}  // namespace

std::optional<Player> find_player(const std::string& kafka_home, const std::vector<std::string>& classpath) {
#ifndef __linux__
  print_error(
      "fencepost rehearse: this command needs Linux, because it runs each Kafka node in a network namespace; run it in "
      "a Linux virtual machine\n");
  return std::nullopt;
#endif
  Player player{"python3", python_folder(), kafka_home.empty() ? "" : absolute_path(kafka_home), classpath};
  if (const char* named = std::getenv("FENCEPOST_PYTHON"); named != nullptr && *named != '\0') {
    player.python = std::strchr(named, '/') == nullptr ? named : absolute_path(named);
    return player;
  }
  if (!player.packages.empty()) return player;
  if (const std::string beside = program_folder() + "/python3"; access(beside.c_str(), X_OK) == 0)
    player.python = beside;
  if (run_python(player, {"-c", "import fencepost.rehearse"}, {"", "/dev/null"}) == kGood) return player;
  print_error(
      "fencepost rehearse: this command needs Python 3 with Fencepost's Python package; install Fencepost's wheel with "
      "pip (docs/guide/install.md), or run ./fencepost in a clone\n");
  return std::nullopt;
}

PlayerRefusals check_scripts(const Player& player, const std::vector<std::string>& scripts) {
  std::error_code error;
  std::string folder =
      absolute_path((std::filesystem::temp_directory_path(error) / ("fencepost-" + std::string(6, 'X'))).string());
  if (mkdtemp(folder.data()) == nullptr) {
    const std::string reason = std::strerror(errno);
    print_error("fencepost rehearse: cannot make a temporary folder: " + reason + "; set TMPDIR\n");
    return {kUsage, {}};
  }
  PlayerRefusals refusals = check_in_folder(player, scripts, folder);
  std::filesystem::remove_all(folder, error);
  return refusals;
}

int play_script(const Player& player, const std::string& folder) {
  return call_player(player, "play", {absolute_path(folder)}, "");
}

}  // namespace cli
