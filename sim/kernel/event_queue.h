// What happens next: events of 16 bytes. The order is total, by time and then by the sequence
// number drawn when the event was scheduled, so no run depends on how a heap breaks ties.
//
// Nearly all events that come up were scheduled a moment ago, and nearly all that wait are time-outs of seconds. So the
// first have a short sorted row of their own, and never climb through the 4-ary heap of the others. When that heap is
// large, a Calendar takes the events of the next second.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "model/base/ensure.h"
#include "sim/kernel/calendar.h"
#include "sim/kernel/event.h"

namespace sim {

class EventQueue {
 public:
  // A place in the order among events of the same time.
  std::uint64_t draw_order(Wake wake, std::uint32_t slot) {
    const std::uint64_t sequence = sequence_;
    sequence_ += kSequenceStep;
    ENSURE(slot <= Event::kSlotMask && sequence_ != 0);
    return order_of(sequence, wake, slot);
  }
  // A start or a fault of the plan. It comes before all other events of its time, however late it is pushed.
  void push_planned(std::int64_t at_us, std::uint32_t slot) {
    ENSURE(slot <= Event::kSlotMask && planned_ < kPlannedEnd - 1);
    push(Event{at_us, order_of(planned_++ * kSequenceStep, Wake::control, slot)});
  }
  // The next input of a real application. It follows the planned events of its time, however late those are pushed.
  void push_input(std::int64_t at_us, std::uint32_t slot) {
    push(Event{at_us, order_of((kPlannedEnd - 1) * kSequenceStep, Wake::control, slot)});
  }
  // No event comes before this time.
  std::int64_t first_us() const { return std::min(soon_[soon_count_].at_us, first_later_.at_us); }
  void push(std::int64_t at_us, Wake wake, std::uint32_t slot) { push(Event{at_us, draw_order(wake, slot)}); }

  void push(const Event event) {
    if (event.at_us > soon_until_us_ || soon_count_ == kSoonMost) [[unlikely]]
      return push_later(event);
    Event* at = &soon_[++soon_count_];
    for (; comes_before(at[-1], event); --at) *at = {at[-1].at_us, at[-1].order};
    *at = event;
  }

  bool empty() const { return size() == 0; }
  std::size_t size() const { return soon_count_ + heap_.size() + calendar_.size(); }

  // False: no event comes at or before `limit_us`.
  bool pop_until(std::int64_t limit_us, Event& next) {
    next = {soon_[soon_count_].at_us, soon_[soon_count_].order};
    if (comes_before(next, first_later_)) [[likely]] {
      if (next.at_us > limit_us) return false;
      --soon_count_;
    } else {
      if (first_later_.order == kEnd.order || first_later_.at_us > limit_us) return false;
      next = pop_later();
    }
    soon_until_us_ = next.at_us + soon_us_;
    return true;
  }

  // Whether many events will come up soon that take_coming has not returned yet.
  bool has_coming() const { return has_coming_; }
  // Those events, which stay in the queue. They are valid until the queue changes.
  std::span<const Event> take_coming() {
    has_coming_ = false;
    return calendar_.group();
  }

 private:
  // A sequence number is kept in the bits that it has in Event::order. It wraps to 0 when it runs out.
  static constexpr std::uint64_t kSequenceStep = std::uint64_t{1} << (Event::kSlotBits + Event::kWakeBits);
  static constexpr std::uint64_t kPlannedEnd = std::uint64_t{1} << Event::kSlotBits;
  static constexpr std::int64_t kSoonUs = 10'000;
  static constexpr std::size_t kSoonMost = 128;
  static constexpr std::size_t kLargeHeap = 2'048;
  static constexpr Event kEnd{INT64_MAX, UINT64_MAX};  // after every event

  static std::uint64_t order_of(std::uint64_t sequence, Wake wake, std::uint32_t slot) {
    return sequence | (static_cast<std::uint64_t>(wake) << Event::kSlotBits) | slot;
  }

  [[gnu::noinline]] void push_later(const Event event) {
    if (comes_before(event, first_later_)) first_later_ = event;
    const bool suits_calendar = heap_.size() >= kLargeHeap && event.at_us < soon_until_us_ + Calendar::kReachUs;
    if (suits_calendar && calendar_.offer(event)) return;
    heap_.push_back(event);
    std::size_t at = heap_.size() - 1;
    while (at != 0) {
      const std::size_t parent = (at - 1) / 4;
      if (!comes_before(event, heap_[parent])) break;
      heap_[at] = heap_[parent];
      at = parent;
    }
    heap_[at] = event;
  }

  [[gnu::noinline]] Event pop_later() {
    const Event first = first_later_;
    if (!calendar_.empty() && !comes_before(first, calendar_.first())) {
      has_coming_ = calendar_.pop() && calendar_.is_busy();
      // The sorted row is only fast while it is short.
      soon_us_ = calendar_.is_busy() ? Calendar::kBucketUs : kSoonUs;
    } else {
      const Event last = heap_.back();
      heap_.pop_back();
      if (!heap_.empty()) sink(last);
    }
    first_later_ = heap_.empty() ? kEnd : heap_.front();
    if (!calendar_.empty() && comes_before(calendar_.first(), first_later_)) first_later_ = calendar_.first();
    return first;
  }

  // Puts `event` where the root was.
  void sink(const Event& event) {
    const std::size_t size = heap_.size();
    std::size_t at = 0;
    for (;;) {
      const std::size_t first = 4 * at + 1;
      if (first >= size) break;
      const std::size_t end = first + 4 < size ? first + 4 : size;
      std::size_t least = first;
      for (std::size_t child = first + 1; child < end; ++child) {
        if (comes_before(heap_[child], heap_[least])) least = child;
      }
      if (!comes_before(heap_[least], event)) break;
      heap_[at] = heap_[least];
      at = least;
    }
    heap_[at] = event;
  }

  std::vector<Event> heap_;
  Calendar calendar_;
  bool has_coming_ = false;
  std::int64_t soon_us_ = kSoonUs;
  std::uint64_t planned_ = 0, sequence_ = kPlannedEnd * kSequenceStep;
  std::int64_t soon_until_us_ = INT64_MIN;
  std::size_t soon_count_ = 0;
  Event first_later_ = kEnd;                     // the earliest of the heap and the calendar
  std::array<Event, kSoonMost + 1> soon_{kEnd};  // the earliest last
};

}  // namespace sim
