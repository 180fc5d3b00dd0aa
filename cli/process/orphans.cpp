#include "cli/process/orphans.h"

#include <sys/wait.h>
#include <unistd.h>

#ifdef __linux__
#include <sys/prctl.h>
#endif

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <utility>

#include "scenarios/json/text_parts.h"

namespace cli {
namespace {

// Not every kernel lists the children in /proc, but waitid succeeds only for a child.
std::set<pid_t> own_children() {
  std::set<pid_t> children;
  std::error_code error;
  for (std::filesystem::directory_iterator entry("/proc", error), end; entry != end; entry.increment(error)) {
    const std::optional<pid_t> id = scenarios::whole_number<pid_t>(entry->path().filename().string());
    if (!id) continue;
    siginfo_t info{};
    const int status = waitid(P_PID, static_cast<id_t>(*id), &info, WEXITED | WNOHANG | WNOWAIT);
    if (status == 0) children.insert(*id);
  }
  return children;
}

}  // namespace

Orphans::Orphans() : inherited_(own_children()) {
#ifdef __linux__
  prctl(PR_SET_CHILD_SUBREAPER, 1);
#endif
}

bool Orphans::reap(pid_t program) {
  bool has_reaped = false;  // its own children may have come to us too late for this list
  living_.clear();
  for (const pid_t child : own_children()) {
    if (child == program || inherited_.contains(child)) continue;
    int status = 0;
    const pid_t ended = waitpid(child, &status, WNOHANG);
    if (ended == 0 && getsid(child) == getsid(0)) living_.insert(child);
    if (ended != child) continue;
    has_reaped = true;
    const int code = WIFEXITED(status) ? WEXITSTATUS(status) : kSignalled + WTERMSIG(status);
    if (code != kSignalled + SIGTERM && code != kSignalled + SIGPIPE)
      exit_code_ = std::max(exit_code_.value_or(0), code);
  }
#ifndef __linux__
  // macOS refuses a signal to a group that has only zombies.
  const int status = kill(-program, 0);
  if (status == 0) return true;
#endif
  return has_reaped || !living_.empty();
}

void Orphans::send(pid_t program, int signal) {
  for (const pid_t child : living_) {
    if (getpgid(child) != program && (signal != SIGTERM || !asked_.contains(child))) kill(child, signal);
    asked_.insert(child);
  }
}

std::optional<int> Orphans::take_exit_code() { return std::exchange(exit_code_, std::nullopt); }

}  // namespace cli
