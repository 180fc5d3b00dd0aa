#include "cli/serve/child.h"

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <system_error>

#include "cli/environment.h"

namespace cli {

std::string command_name(const std::vector<std::string>& words) {
  const std::size_t script = words.size() > 2 && (words[1] == "-jar" || words[1] == "-u" || words[1] == "run") ? 2 : 1;
  std::error_code error;
  const bool runs_script =
      words.size() > script && !words[0].starts_with('.') && std::filesystem::is_regular_file(words[script], error);
  return std::filesystem::path(words[runs_script ? script : 0]).filename().string();
}

Child::~Child() {
  if (pid_ == 0) return;
  if (!has_ended_ || !shares_terminal_) send(has_ended_ ? SIGTERM : SIGKILL);
  if (!has_ended_) waitpid(pid_, nullptr, 0);
}

std::string Child::start(std::vector<std::string> words, const std::string& bootstrap, bool keeps_output) {
  constexpr std::string_view kPlaceholder = "{bootstrap}", kVariable = "KAFKA_BOOTSTRAP_SERVERS=";
  for (std::string& word : words) {
    for (std::size_t at = 0; (at = word.find(kPlaceholder, at)) != std::string::npos;)
      word.replace(at, kPlaceholder.size(), bootstrap);
  }
  std::vector<std::string> variables{std::string(kVariable) + bootstrap};
  for (char** variable = environment_variables(); *variable != nullptr; ++variable) {
    if (!std::string_view(*variable).starts_with(kVariable)) variables.emplace_back(*variable);
  }
  // A group of its own lets a signal reach the command's children, but only our group may read the terminal.
  shares_terminal_ = isatty(STDIN_FILENO) != 0;
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  if (!shares_terminal_) posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  if (!keeps_output) posix_spawn_file_actions_adddup2(&files, STDERR_FILENO, STDOUT_FILENO);
  const int error = posix_spawnp(&pid_, words.front().c_str(), &files, &attributes, pointers_to(words).data(),
                                 pointers_to(variables).data());
  posix_spawn_file_actions_destroy(&files);
  posix_spawnattr_destroy(&attributes);
  if (error != 0) pid_ = 0;
  return error == 0 ? "" : std::generic_category().message(error);
}

void Child::send(int signal) const { kill(shares_terminal_ ? pid_ : -pid_, signal); }

void Child::stop(int signal, model::Duration now) {
  if (has_ended_) return;
  if (stopped_at_) return send(SIGKILL);
  stopped_at_ = now;
  if (signal != SIGINT || !shares_terminal_) send(signal);  // the terminal sends Ctrl-C to the whole group
}

bool Child::has_ended(model::Duration now) {
  constexpr int kSignalled = 128;
  if (has_ended_) return true;
  if (stopped_at_ && now - *stopped_at_ > kGracePeriod) send(SIGKILL);
  int status = 0;
  if (waitpid(pid_, &status, WNOHANG) == 0) return false;
  exit_code_ = WIFEXITED(status) ? WEXITSTATUS(status) : kSignalled + WTERMSIG(status);
  for (const int signal : {SIGHUP, SIGINT, SIGKILL, SIGTERM}) {
    if (stopped_at_ && exit_code_ == kSignalled + signal) exit_code_.reset();
  }
  return has_ended_ = true;
}

}  // namespace cli
