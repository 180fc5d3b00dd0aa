// Takes events out of a queue, as the kernel's loop does.
#pragma once

#include <cstdint>

#include "sim/kernel/event_queue.h"

namespace sim::test {

// Removes the earliest event. The queue must not be empty.
inline Event next_event(EventQueue& queue) {
  Event next;
  ENSURE(queue.pop_until(INT64_MAX - 1, next));
  return next;
}

}  // namespace sim::test
