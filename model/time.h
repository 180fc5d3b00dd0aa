// The protocol's view of time: durations, which it may ask for, and instants, which it may only compare by a Clock. The
// state of a node has no other time. So the hash of a node's state needs no instants.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <limits>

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

class Clock {
 public:
  explicit Clock(Instant now) : now_(now) {}

  Instant now() const { return now_; }
  // now - since > limit. The comparison is strict, as in Kafka and ZooKeeper. `never` has always elapsed.
  bool has_elapsed(Instant since, Duration limit) const {
    if (since == kNever) return true;
    return now_.us - since.us > limit.us;
  }
  // How long it takes until has_elapsed() holds.
  Duration time_left(Instant since, Duration limit) const {
    return {has_elapsed(since, limit) ? 0 : since.us + limit.us + 1 - now_.us};
  }
  // `never` is older than every other instant.
  bool is_older(Instant a, Instant b) const { return a.us < b.us; }
  Instant later_of(Instant a, Instant b) const { return {std::max(a.us, b.us)}; }

 private:
  Instant now_;
};

}  // namespace model
