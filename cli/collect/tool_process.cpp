#include "cli/collect/tool_process.h"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <string_view>

#include "cli/environment.h"

namespace cli {
namespace {

constexpr std::size_t kToolErrorBytesMax = std::size_t{1} << 20U;
constexpr int kToolPollMilliseconds = 20;  // how late a signal, the timeout or the tool's exit may be noticed
constexpr std::array kEndingSignals{SIGINT, SIGTERM, SIGHUP, SIGQUIT};

// Holds back the signals that end this program. The terminal does not send Ctrl-C to another process group, so the
// tool would outlive a program that ended at once.
class HeldSignals {
 public:
  HeldSignals() {
    sigemptyset(&held_);
    for (const int number : kEndingSignals) {
      struct sigaction action {};
      sigaction(number, nullptr, &action);
      if (action.sa_handler != SIG_IGN) sigaddset(&held_, number);  // nohup ignores SIGHUP
    }
    sigprocmask(SIG_BLOCK, &held_, &before_);
  }
  ~HeldSignals() { sigprocmask(SIG_SETMASK, &before_, nullptr); }
  HeldSignals(const HeldSignals&) = delete;
  HeldSignals& operator=(const HeldSignals&) = delete;

  // Returns a signal that waits for the destructor, or 0.
  int arrived() const {
    sigset_t pending;
    sigpending(&pending);
    for (const int number : kEndingSignals) {
      const bool is_held = sigismember(&held_, number) == 1 && sigismember(&before_, number) == 0;
      if (is_held && sigismember(&pending, number) == 1) return number;
    }
    return 0;
  }

 private:
  sigset_t held_{}, before_{};
};

class ToolPipe {
 public:
  // macOS lacks pipe2. Setting the flag afterwards is safe, because no other thread starts a process meanwhile.
  ToolPipe() : error_(pipe(ends_.data()) == 0 ? 0 : errno) {
    if (error_ != 0) return;
    for (const int end : ends_) fcntl(end, F_SETFD, FD_CLOEXEC);
  }
  ~ToolPipe() {
    close_end(ends_[0]);
    close_end(ends_[1]);
  }
  ToolPipe(const ToolPipe&) = delete;
  ToolPipe& operator=(const ToolPipe&) = delete;

  int error() const { return error_; }
  int reader() const { return ends_[0]; }  // -1 after the end of the data, which poll() ignores
  int writer() const { return ends_[1]; }
  void close_writer() { close_end(ends_[1]); }

  // Reads one block, and discards it if `text` already has more than `most` bytes.
  void read_into(std::string& text, std::size_t most) {
    std::array<char, 65'536> block{};
    const ssize_t count = read(ends_[0], block.data(), block.size());
    if (count > 0 && text.size() <= most) text.append(block.data(), static_cast<std::size_t>(count));
    if (count == 0 || (count < 0 && errno != EINTR)) close_end(ends_[0]);
  }

 private:
  static void close_end(int& end) {
    if (end >= 0) close(end);
    end = -1;
  }

  std::array<int, 2> ends_{-1, -1};
  int error_;
};

// Ends a tool's process group, also when an exception passes.
class ToolGroup {
 public:
  explicit ToolGroup(pid_t leader) : leader_(leader) {}
  ~ToolGroup() {
    kill(-leader_, SIGKILL);
    kill(leader_, SIGKILL);  // in case the tool has left its group
    waitpid(leader_, nullptr, 0);
  }
  ToolGroup(const ToolGroup&) = delete;
  ToolGroup& operator=(const ToolGroup&) = delete;

  // Notes in `run` how the tool ended. The tool stays a zombie, so that no other process can get its group's id.
  bool has_ended(ToolRun& run) const {
    siginfo_t info{};
    if (waitid(P_PID, static_cast<id_t>(leader_), &info, WEXITED | WNOHANG | WNOWAIT) != 0) return false;
    if (info.si_pid == 0) return false;
    run.end = info.si_code == CLD_EXITED ? ToolEnd::exited : ToolEnd::signalled;
    run.code = info.si_status;
    return true;
  }

 private:
  pid_t leader_;
};

// A broker's host often exports JMX_PORT. Kafka's scripts would make the tool listen on that port, which the broker
// has.
std::vector<char*> tool_environment() {
  std::vector<char*> variables;
  for (char** variable = environment_variables(); *variable != nullptr; ++variable) {
    if (!std::string_view(*variable).starts_with("JMX_PORT=")) variables.push_back(*variable);
  }
  variables.push_back(nullptr);
  return variables;
}

// Returns an errno, or 0.
int spawn_tool(std::vector<std::string>& command, const ToolPipe& out, const ToolPipe& err, pid_t& tool) {
  if (out.error() != 0 || err.error() != 0) return std::max(out.error(), err.error());
  std::vector<char*> words(command.size() + 1, nullptr);
  std::transform(command.begin(), command.end(), words.begin(), [](std::string& word) { return word.data(); });
  const std::vector<char*> variables = tool_environment();

  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, out.writer(), STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, err.writer(), STDERR_FILENO);
  posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t none;
  sigemptyset(&none);
  posix_spawnattr_setsigmask(&attributes, &none);
  posix_spawnattr_setpgroup(&attributes, 0);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK);

  const int error = posix_spawn(&tool, words.front(), &files, &attributes, words.data(), variables.data());
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  return error;
}

}  // namespace

ToolRun run_tool(std::vector<std::string> command, model::Duration timeout) {
  std::signal(SIGCHLD, SIG_DFL);  // if the parent left it ignored, the tool's exit code would be lost
  const HeldSignals signals;
  ToolPipe out, err;
  pid_t tool = 0;
  if (const int error = spawn_tool(command, out, err, tool); error != 0) return {ToolEnd::not_started, error, "", ""};
  const ToolGroup group(tool);
  out.close_writer();
  err.close_writer();

  const auto deadline = std::chrono::steady_clock::now() + std::chrono::microseconds(timeout.us);
  ToolRun run;
  while (std::chrono::steady_clock::now() < deadline) {
    if (const int number = signals.arrived(); number != 0) return {ToolEnd::signalled, number, "", ""};
    // The pipes cannot show the tool's end, because a process that the tool has started may keep them open.
    const bool has_ended = group.has_ended(run);
    std::array<pollfd, 2> pipes{pollfd{out.reader(), POLLIN, 0}, pollfd{err.reader(), POLLIN, 0}};
    if (poll(pipes.data(), pipes.size(), has_ended ? 0 : kToolPollMilliseconds) == 0 && has_ended) return run;
    if (pipes[0].revents != 0) out.read_into(run.out, kToolOutputBytesMax);
    if (pipes[1].revents != 0) err.read_into(run.err, kToolErrorBytesMax);
    if (run.out.size() > kToolOutputBytesMax) return {ToolEnd::too_much_output, 0, "", ""};
  }
  run.end = ToolEnd::timed_out;
  return run;
}

}  // namespace cli
