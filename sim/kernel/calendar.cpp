#include "sim/kernel/calendar.h"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "sim/kernel/event.h"

namespace sim {
namespace {

constexpr std::int64_t kCalendarBuckets = 16'384;
static_assert(kCalendarBuckets * Calendar::kBucketUs > Calendar::kReachUs);
constexpr std::size_t kEventsOfBusyBucket = 4;

// The shift rounds down, also before time 0.
std::int64_t bucket_number_of(const Event& event) {
  return event.at_us >> std::countr_zero(std::uint64_t{Calendar::kBucketUs});
}

}  // namespace

std::vector<Event>& Calendar::bucket(std::int64_t number) {
  return buckets_[static_cast<std::size_t>(number & (kCalendarBuckets - 1))];
}

bool Calendar::offer(Event event) {
  const std::int64_t number = bucket_number_of(event);
  if (empty()) {
    buckets_.resize(kCalendarBuckets);
    current_number_ = number;
    current_.push_back(event);
    return true;
  }
  if (number <= current_number_ || number - current_number_ >= kCalendarBuckets) return false;
  bucket(number).push_back(event);
  ++waiting_;
  return true;
}

bool Calendar::pop() {
  current_.pop_back();
  if (!current_.empty()) return current_.size() % kGroup == 0;
  // A bucket gives up its memory. Otherwise every bucket would in time grow to the size of the largest burst.
  while (waiting_ > 0 && current_.empty()) {
    if (std::vector<Event>& next = bucket(++current_number_); !next.empty()) current_ = std::exchange(next, {});
  }
  waiting_ -= current_.size();
  is_busy_ = current_.size() >= kEventsOfBusyBucket;
  std::sort(current_.begin(), current_.end(), [](const Event& a, const Event& b) { return comes_before(b, a); });
  return true;
}

}  // namespace sim
