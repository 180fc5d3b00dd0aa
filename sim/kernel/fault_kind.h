// The kinds of faults and operator acts, and what holds for every fault of a kind.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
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
  fail_disk,
  hang_disk,
  stall,
  external,  // another engine carries it out, and Fault::external describes it
};
// The kinds that the model has.
inline constexpr std::size_t kFaultKinds = static_cast<std::size_t>(FaultKind::stall) + 1;

// False for a repair and for the creation of a topic.
constexpr bool is_disturbance(FaultKind kind) {
  return kind != FaultKind::start && kind != FaultKind::resume && kind != FaultKind::heal &&
         kind != FaultKind::create_topic;
}

// What the fault's key has as its value in a scenario.
enum class FaultSubject : std::uint8_t { nodes, sides, partition, topic, flag, rate };

struct NodeKinds {
  bool zookeeper = false, brokers = false, controllers = false, clients = false;
};

// The loader, `describe faults`, the reports and the playground's menu all read this row.
struct FaultTraits {
  FaultKind kind{};
  std::string_view name;  // the key in a scenario
  std::string_view noun;  // completes "the ... of b1"
  FaultSubject subject{};
  NodeKinds nodes{};                          // for which a menu offers the fault
  std::string_view only_mode{};               // empty if both modes have the fault
  std::array<std::string_view, 3> members{};  // further keys of the fault; unused entries are empty
  bool ends_process = false;                  // or tells it to end
  bool is_asked = false;                      // an operator's tool asks the controller for it
  bool is_act = false;                        // an operator does it on purpose
  bool changes_boot = false;                  // a scenario that has the fault boots differently
  std::string_view label, summary;            // for a menu
  std::string_view description;
  std::string_view undoing{};  // what "for" does; empty if the fault takes no "for"
  std::string_view vacuous_if, example;

  bool can_last() const { return !undoing.empty(); }
};
std::span<const FaultTraits> fault_table();  // of the model, in the order of FaultKind
// All external faults share one row here. traits_of(const Fault&) returns a fault's own row.
const FaultTraits& traits_of(FaultKind kind);
inline std::string_view name_of(FaultKind kind) { return traits_of(kind).name; }

}  // namespace sim
