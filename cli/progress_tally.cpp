#include "cli/progress_tally.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <vector>

#include "reports/text/words.h"

namespace cli {
namespace {

constexpr double kLongestSilence = 1;  // of a run that is still under way
constexpr double kShortestSample = 0.25;

std::string whole_seconds(double seconds) { return reports::grouped(static_cast<std::uint64_t>(seconds)); }

std::string rough_time(double seconds) {
  constexpr double kMinute = 60, kHour = 3'600;
  if (seconds < 2 * kMinute) return fmt::format("{:.0f} s", std::max(std::ceil(seconds), 1.0));
  if (seconds < 2 * kHour) return fmt::format("{:.0f} min", seconds / kMinute);
  return fmt::format("{:.0f} h", seconds / kHour);
}

}  // namespace

void ProgressTally::expect(std::uint64_t more, double wall) {
  to_go_ = more;
  done_when_expected_ = done_;
  expected_at_ = counted_at_ = wall;
}

void ProgressTally::count(std::uint64_t runs, double wall) {
  done_ += runs;
  if (to_go_ == 0 || runs == 0) return;
  to_go_ -= std::min(to_go_, runs);
  counted_at_ = wall;
  pace_ = (wall - expected_at_) / static_cast<double>(done_ - done_when_expected_);
}

void ProgressTally::reach(const void* run, double now, std::optional<double> until, double wall) {
  const bool is_followed = followed_ && followed_->run == run;
  if (!is_followed && is_following(wall)) return;
  // The boot says nothing about the speed of the rest, and a search takes a run back to an earlier time.
  const Reading reading{std::max(now, 0.0), wall};
  if (!is_followed || !is_following(wall) || now <= 0 || now < followed_->last.now)
    followed_ = FollowedRun{run, reading, reading, until, wall};
  if (reading.now > followed_->last.now) followed_->last = reading;
  followed_->until = until;
  followed_->heard = wall;
}

void ProgressTally::leave(const void* run) {
  if (followed_ && followed_->run == run) followed_.reset();
}

bool ProgressTally::is_following(double wall) const { return followed_ && wall - followed_->heard < kLongestSilence; }

std::optional<double> ProgressTally::rest_of_run(double wall) const {
  if (!is_following(wall) || !followed_->until) return std::nullopt;
  const Reading &first = followed_->first, &last = followed_->last;
  if (last.wall - first.wall < kShortestSample || last.now >= *followed_->until) return std::nullopt;
  return (*followed_->until - last.now) * (last.wall - first.wall) / (last.now - first.now);
}

std::string ProgressTally::text(double wall) const {
  std::vector<std::string> parts;
  const std::optional<double> rest = rest_of_run(wall);
  if (done_ > 0) parts.push_back(reports::counted(static_cast<std::int64_t>(done_), noun_) + " done");
  const bool has_estimate = to_go_ > 1 && pace_;
  if (to_go_ > 0) {
    const auto count = static_cast<std::int64_t>(to_go_);
    parts.push_back((done_ > 0 ? reports::grouped(to_go_) : reports::counted(count, noun_)) + " to go");
  }
  if (has_estimate) {
    const double left = *pace_ * static_cast<double>(to_go_) - std::min(wall - counted_at_, *pace_);
    parts.back() += " (about " + rough_time(std::max(left, rest.value_or(0))) + ")";
  }
  if (is_following(wall)) {
    const double now = followed_->last.now, until = followed_->until.value_or(-1);
    parts.push_back(
        fmt::format("{}{} s {}", whole_seconds(now), now <= until ? " of " + whole_seconds(until) : "", verb_));
    if (rest && !has_estimate) parts.back() += " (about " + rough_time(*rest) + " left)";
  }
  return reports::joined(parts, ", ");
}

}  // namespace cli
