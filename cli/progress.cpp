#include "cli/progress.h"

#include <fmt/format.h>
#include <pthread.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "cli/progress_tally.h"
#include "reports/text/words.h"
#include "sim/kernel/progress.h"

namespace cli {
namespace {

constexpr std::chrono::milliseconds kRedrawInterval{200};
constexpr double kShortWork = 1;           // in seconds; it gets no line
constexpr double kQuietAfterOutput = 0.3;  // in which the reader of a pipe can print what it has got
constexpr std::string_view kErase = "\r\x1b[K";

double wall_seconds() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

double in_seconds(std::int64_t us) { return static_cast<double>(us) / 1e6; }

void write_to_terminal(std::string_view text) {
  [[maybe_unused]] const ssize_t written = write(STDERR_FILENO, text.data(), text.size());
}

// A longer line would wrap, and could not be erased.
std::size_t room_on_terminal() {
  constexpr std::size_t kUsualColumns = 80;
  winsize size{};
  return (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : kUsualColumns) - 1;
}

bool is_in_background() {
  const pid_t foreground = tcgetpgrp(STDERR_FILENO);
  return foreground > 0 && foreground != getpgrp();
}

struct Work {
  double started = wall_seconds();
  ProgressTally runs{"run", "simulated"}, plays{"play", "played"};
  bool is_playing = false, is_kafka_starting = false;
  int step = 0, steps = 0, step_depth = 0;
  std::string note{};
};

std::string text_of(const Work& work, double wall) {
  std::vector<std::string> parts{work.step > 0 && work.steps > 1 && !work.runs.expects_more()
                                     ? fmt::format("step {} of {}", work.step, work.steps)
                                     : "",
                                 (work.is_playing ? work.plays : work.runs).text(wall),
                                 work.is_playing && work.is_kafka_starting ? "starting Kafka" : work.note};
  std::erase(parts, "");
  const std::string text = reports::joined(parts, ", ");
  return fmt::format("{} s: {}", static_cast<std::int64_t>(wall - work.started), text.empty() ? "working" : text);
}

}  // namespace

class TerminalLine final : public sim::ProgressSink {
 public:
  // The thread takes no signals, because HeldSignals blocks them only on its own thread.
  void start() {
    sigset_t all, before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    try {
      thread_ = std::thread([this] { redraw_until_stopped(); });
    } catch (const std::system_error&) {
      is_stopped_ = true;  // the work does not need the line
    }
    pthread_sigmask(SIG_SETMASK, &before, nullptr);
  }

  void stop() {
    std::unique_lock lock(mutex_);
    is_stopped_ = true;
    erase();
    lock.unlock();
    stopped_.notify_one();
    if (thread_.joinable()) thread_.join();
  }

  void pause() {
    const std::lock_guard lock(mutex_);
    ++pauses_;
    erase();
  }

  void resume() {
    const std::lock_guard lock(mutex_);
    --pauses_;
    resumed_ = wall_seconds();
  }

  void set_unfinished_output(bool is_unfinished) { has_unfinished_output_ = is_unfinished; }

  void erase() {
    if (is_shown_.exchange(false)) write_to_terminal(kErase);
  }

  template <typename Change>
  void change(const Change& change_work) {
    const std::lock_guard lock(mutex_);
    change_work(work_);
  }

  void reach(const void* run, sim::Time now, sim::Time until) override {
    change([&](Work& work) { work.runs.reach(run, in_seconds(now.us), in_seconds(until.us), wall_seconds()); });
  }
  // Expected work counts its own runs, each of which may take several worlds. A trial of the boot is no run.
  void leave(const void* run, sim::Time now) override {
    change([&](Work& work) {
      work.runs.leave(run);
      if (!work.runs.expects_more() && now.us > 0) work.runs.count(1, wall_seconds());
    });
  }
  void expect_runs(std::uint64_t runs) override {
    change([&](Work& work) { work.runs.expect(runs, wall_seconds()); });
  }
  void count_runs(std::uint64_t runs) override {
    change([&](Work& work) { work.runs.count(runs, wall_seconds()); });
  }
  void begin_step(int step, int steps) override {
    change([&](Work& work) {
      if (step == 1) ++work.step_depth;
      // An audit shrinks its findings, and only the outer steps are shown.
      if (work.step_depth == 1) {
        work.step = step;
        work.steps = steps;
      }
      if (step == 0) --work.step_depth;
    });
  }

 private:
  void redraw_until_stopped() {
    std::unique_lock lock(mutex_);
    while (!stopped_.wait_for(lock, kRedrawInterval, [&] { return is_stopped_; })) {
      const double wall = wall_seconds();
      const bool is_due = wall - work_.started >= kShortWork && wall - resumed_ >= kQuietAfterOutput;
      if (!is_due || pauses_ > 0 || has_unfinished_output_ || is_in_background()) continue;
      is_shown_ = true;
      write_to_terminal("\r" + text_of(work_, wall).substr(0, room_on_terminal()) + "\x1b[K");
    }
  }

  std::atomic<bool> is_shown_ = false;
  std::atomic<bool> has_unfinished_output_ = false;  // the terminal's last line has text that a redraw would destroy
  std::mutex mutex_;                                 // guards the rest
  Work work_;
  int pauses_ = 0;
  double resumed_ = 0;
  bool is_stopped_ = false;
  std::condition_variable stopped_;
  std::thread thread_;
};

namespace {

// The terminal is state of the process, and a signal handler must reach the line.
std::atomic<TerminalLine*> line_of_process = nullptr;

void set_line(TerminalLine* line) {
  line_of_process = line;
  sim::set_progress_sink(line);
}

template <typename Change>
void change_progress(const Change& change) {
  if (TerminalLine* line = line_of_process) line->change(change);
}

}  // namespace

ProgressLine::ProgressLine() {
  if (isatty(STDERR_FILENO) != 1) return;
  line_ = std::make_unique<TerminalLine>();
  set_line(line_.get());
  // A copy of the process lacks the thread, which may have held the mutex.
  pthread_atfork(nullptr, nullptr, [] { set_line(nullptr); });
  line_->start();
}

ProgressLine::~ProgressLine() {
  if (line_ == nullptr) return;
  line_->stop();
  set_line(nullptr);
}

ProgressPause::ProgressPause() {
  if (TerminalLine* line = line_of_process) line->pause();
}

ProgressPause::~ProgressPause() {
  if (TerminalLine* line = line_of_process) line->resume();
}

bool has_progress_line() { return line_of_process != nullptr; }

bool may_meet_progress(std::FILE* stream) {
  struct stat status {};
  if (!has_progress_line() || fstat(fileno(stream), &status) != 0) return false;
  return S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode) || isatty(fileno(stream)) == 1;
}

bool write_beside_progress(std::FILE* stream, std::string_view text) {
  std::optional<ProgressPause> pause;
  if (!text.empty() && may_meet_progress(stream)) {
    pause.emplace();
    if (isatty(fileno(stream)) == 1) line_of_process.load()->set_unfinished_output(!text.ends_with('\n'));
  }
  return std::fwrite(text.data(), 1, text.size(), stream) == text.size() && std::fflush(stream) == 0;
}

void erase_progress_at_exit() {
  TerminalLine* line = line_of_process;
  if (line == nullptr) return;
  line->set_unfinished_output(true);
  line->erase();
}

void restart_progress() {
  change_progress([](Work& work) { work = {}; });
  if (TerminalLine* line = line_of_process) line->set_unfinished_output(false);  // the user has ended the prompt's line
}

void note_progress(std::string note) {
  change_progress([&](Work& work) { work.note = std::move(note); });
}

void expect_plays(std::uint64_t plays) {
  change_progress([&](Work& work) { work.plays.expect(plays, wall_seconds()); });
}

void reach_in_play(std::optional<model::Duration> now, std::optional<model::Duration> until) {
  change_progress([&](Work& work) {
    work.is_playing = true;
    work.is_kafka_starting = !now;
    const std::optional<double> end = until ? std::optional(in_seconds(until->us)) : std::nullopt;
    if (now) work.plays.reach(nullptr, in_seconds(now->us), end, wall_seconds());
  });
}

void count_play() {
  change_progress([](Work& work) {
    work.is_playing = false;
    work.plays.leave(nullptr);
    work.plays.count(1, wall_seconds());
  });
}

}  // namespace cli
