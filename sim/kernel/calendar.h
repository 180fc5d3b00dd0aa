// The events of the next second of a large cluster, in buckets of 64 microseconds. A bucket is sorted when its turn
// comes. With a hundred thousand timers that is several times faster than a heap, whose every operation misses the
// processor's caches. The calendar may refuse an event, which the caller then keeps elsewhere.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/kernel/event.h"

namespace sim {

class Calendar {
 public:
  static constexpr std::int64_t kBucketUs = 64;
  static constexpr std::int64_t kReachUs = 1'000'000;
  static constexpr std::size_t kGroup = 32;

  bool empty() const { return current_.empty(); }
  std::size_t size() const { return current_.size() + waiting_; }
  // The earliest event. The calendar must not be empty.
  const Event& first() const { return current_.back(); }
  // Whether the bucket of the earliest event had many events.
  bool is_busy() const { return is_busy_; }

  // The earliest events, the earliest last. They are at most kGroup events of one bucket.
  std::span<const Event> group() const { return std::span(current_).last(std::min(kGroup, current_.size())); }

  // Returns false if the event is not in a later bucket than the earliest event, or is too far behind that event.
  bool offer(Event event);
  // Removes the earliest event. Returns true if a new group() begins.
  bool pop();

 private:
  std::vector<Event>& bucket(std::int64_t number);

  std::vector<Event> current_;               // the events of the current bucket, the earliest last
  std::int64_t current_number_ = 0;          // buckets are numbered from time 0
  std::vector<std::vector<Event>> buckets_;  // a ring of the later buckets; allocated with the first event
  std::size_t waiting_ = 0;                  // the events in buckets_
  bool is_busy_ = false;
};

}  // namespace sim
