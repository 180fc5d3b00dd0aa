#include "cli/progress.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>

#include "reports/text/words.h"

namespace cli {
namespace {

constexpr std::chrono::milliseconds kInterval{100};
constexpr const char* kErase = "\r\x1b[K";

}  // namespace

struct Progress::Clock {
  std::chrono::steady_clock::time_point start = std::chrono::steady_clock::now();
  std::chrono::steady_clock::time_point shown = start;
};

Progress::Progress(std::uint64_t total) : total_(total) {
  if (isatty(STDERR_FILENO) == 1) clock_ = std::make_unique<Clock>();
}
Progress::~Progress() { clear(); }

bool Progress::is_due() {
  if (clock_ == nullptr) return false;
  const auto now = std::chrono::steady_clock::now();
  if (now - clock_->shown < kInterval) return false;
  clock_->shown = now;
  return true;
}

std::uint64_t Progress::rate() const {
  const double seconds = std::chrono::duration<double>(clock_->shown - clock_->start).count();
  return static_cast<std::uint64_t>(static_cast<double>(done_) / std::max(seconds, 1e-3));
}

void Progress::add(std::uint64_t runs) {
  done_ += runs;
  if (!is_due()) return;
  show(fmt::format("{} of {} runs, {} seeds/s", reports::grouped(done_), reports::grouped(total_),
                   reports::grouped(rate())));
}

void Progress::add(std::uint64_t runs, const std::string& state) {
  done_ += runs;
  if (!is_due()) return;
  show(fmt::format("{}{} runs, {} runs/s{}", reports::grouped(done_),
                   total_ == 0 ? "" : " of " + reports::grouped(total_), reports::grouped(rate()), state));
}

void Progress::count(std::uint64_t done, std::uint64_t total) {
  done_ = done;
  total_ = total;
  add(0);
}

void Progress::reach(sim::Time now, const sim::Plan& plan) {
  if (!is_due()) return;
  const auto seconds = [](sim::Time t) { return reports::grouped(static_cast<std::uint64_t>(t.us) / 1'000'000); };
  show(fmt::format("{} of {} s simulated", seconds(std::max(now, sim::Time{0})), seconds(plan.until)));
}

void Progress::tell(const std::string& state) {
  if (!is_due()) return;
  show(fmt::format("{} s: {}", std::chrono::duration_cast<std::chrono::seconds>(clock_->shown - clock_->start).count(),
                   state));
}

void Progress::show(const std::string& text) {
  fmt::print(stderr, "\r{}\x1b[K", text);
  is_shown_ = true;
}

void Progress::clear() {
  if (is_shown_) std::fputs(kErase, stderr);
  is_shown_ = false;
}

}  // namespace cli
