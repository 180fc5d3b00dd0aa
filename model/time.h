// The protocol's view of time: durations, which it may ask for, and instants, which it may only compare by a Clock. The
// state of a node has no other time. So the hash of a node's state needs no instants.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <limits>
#include <vector>

#include "model/base/value.h"

namespace model {

struct Duration {
  std::int64_t us = 0;
  FIELDS(us);
  auto operator<=>(const Duration&) const = default;
};
constexpr Duration microseconds(std::int64_t n) { return {n}; }
constexpr Duration milliseconds(std::int64_t n) { return {n * 1000}; }
constexpr Duration seconds(std::int64_t n) { return {n * 1'000'000}; }
constexpr Duration operator+(Duration a, Duration b) { return {a.us + b.us}; }
constexpr Duration operator-(Duration a, Duration b) { return {a.us - b.us}; }
constexpr Duration operator*(Duration a, std::int64_t n) { return {a.us * n}; }
constexpr Duration operator/(Duration a, std::int64_t n) { return {a.us / n}; }

// How long `bytes` take at `rate` bytes a second, rounded up. At most a thousand years, which is also the time at rate
// 0.
constexpr Duration time_for(std::int64_t bytes, std::int64_t rate) {
  __extension__ using Wide = __int128;  // both compilers have it, ISO C++ does not
  constexpr std::int64_t kLongest = 31'557'600'000'000'000;
  if (bytes == 0) return {};
  if (rate == 0) return {kLongest};
  return {static_cast<std::int64_t>(std::min<Wide>((Wide{bytes} * 1'000'000 + rate - 1) / rate, kLongest))};
}

// A moment, stamped from Clock::now(). Not part of hashes: see hash_append below.
struct Instant {
  std::int64_t us = std::numeric_limits<std::int64_t>::min();  // the initial value is `never`
  bool operator==(const Instant&) const = default;
};
inline constexpr Instant kNever{};
inline void hash_append(Hasher&, const Instant&) {}

// The answers to has_elapsed and is_older, in order, that a search chooses instead of virtual time. `asked` counts the
// questions of the last step.
struct ScriptedAnswers {
  std::vector<bool> answers;
  std::size_t asked = 0;
};

class Clock {
 public:
  explicit Clock(Instant now, ScriptedAnswers* script = nullptr) : now_(now), script_(script) {}

  Instant now() const { return now_; }
  // now - since > limit. The comparison is strict, as in Kafka and ZooKeeper. `never` has always elapsed.
  bool has_elapsed(Instant since, Duration limit) const {
    if (since == kNever) return true;
    if (script_ != nullptr) return next_answer();
    return now_.us - since.us > limit.us;
  }
  bool is_older(Instant a, Instant b) const {
    if (a == kNever || b == kNever) return a == kNever && b != kNever;
    if (script_ != nullptr) return next_answer();
    return a.us < b.us;
  }
  // Does not count as a question to the search: the result is one of the two instants.
  Instant later_of(Instant a, Instant b) const { return {std::max(a.us, b.us)}; }

 private:
  bool next_answer() const {
    const std::size_t i = script_->asked++;
    return i < script_->answers.size() && script_->answers[i];
  }

  Instant now_;
  ScriptedAnswers* script_;
};

}  // namespace model
