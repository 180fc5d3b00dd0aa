// An entry of the event queue, and the order of entries.
#pragma once

#include <cstdint>

namespace sim {

// Which table the slot of an event refers to.
enum class Wake : std::uint8_t {
  packet,   // PacketPool
  timer,    // Timers
  control,  // faults and starts
  act,      // an operator's act that waited for a paused process
};

struct Event {
  static constexpr unsigned kSlotBits = 24, kWakeBits = 2;
  static constexpr std::uint64_t kSlotMask = (std::uint64_t{1} << kSlotBits) - 1;

  std::int64_t at_us = 0;
  std::uint64_t order = 0;  // sequence (38 bits), wake (2), slot (24)

  Wake wake() const { return static_cast<Wake>((order >> kSlotBits) & 3U); }
  std::uint32_t slot() const { return static_cast<std::uint32_t>(order & kSlotMask); }
};
static_assert(sizeof(Event) == 16);

inline bool comes_before(const Event& a, const Event& b) {
  if (a.at_us != b.at_us) [[likely]]
    return a.at_us < b.at_us;
  return a.order < b.order;
}

}  // namespace sim
