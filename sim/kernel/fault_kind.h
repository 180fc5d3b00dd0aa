// The kinds of faults and operator acts, and what holds for every fault of a kind.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace sim {

enum class FaultKind : std::uint8_t {
  crash,
  power_loss,
  stop,
  start,
  pause,
  resume,
  cut,
  heal,
  delay,
  lose,
  reset,
  wipe,
  slow_disk,
  clock_rate,
  expire_session,
  elect,
  move_controller,
  create_topic,
  alter_config,
  reassign,
  add_voter,
  remove_voter,
  throttle,
};
inline constexpr std::size_t kFaultKinds = static_cast<std::size_t>(FaultKind::throttle) + 1;

struct FaultTraits {
  std::string_view name;  // its key in a scenario
  enum class Disturbs : std::uint8_t { nobody, processes, ways };
  Disturbs disturbs = Disturbs::nobody;  // ways: packets between processes
  bool ends_process = false;             // or tells it to end
  bool is_moment = false;                // it disturbs, and is over at once
  bool is_asked = false;                 // an operator's tool asks the controller for it
  bool is_act = false;                   // an operator does it: no fault
};
const FaultTraits& traits_of(FaultKind kind);
inline std::string_view name_of(FaultKind kind) { return traits_of(kind).name; }

}  // namespace sim
