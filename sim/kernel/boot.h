// The boot of a scenario, which ends before second 0.
//
// The usual boot takes 15 s. If the cluster needs longer, a trial run of the servers measures how long, and the boot
// begins that much earlier. A formula cannot replace the trial, because elections and retries have no upper bound.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/kernel/plan.h"

namespace sim {

class World;

// With `in_turn`, c1 has the first election for itself, and b1 registers first.
enum class BootOrder : std::uint8_t { in_turn, together };

// Adds the usual boot: the starts of the servers, and the creation of the topics that no fault creates.
void add_boot(Plan& plan, BootOrder order);

// Makes the boot as long as the plan's settings and seed need, so it must follow each change of them. The result does
// not depend on earlier calls. A pinned boot stays as it is. The boot is the usual one if a fault has a time before
// second 0, or if no length would do.
void fit_boot(Plan& plan);

// Whether the plan has the boot of add_boot(), and the servers that are not "down" can elect a controller.
bool must_become_ready(const Plan& plan);
// Whether a fault's time keeps the boot from becoming longer.
bool has_timed_boot_fault(const Plan& plan);
// Returns the last instant of the boot. The boot of a session ends when its ports open.
Time end_of_boot(const Plan& plan);

struct BootObstacle {
  enum class Kind : std::uint8_t { server_exited, no_controller, broker_unregistered, no_topic, replica_not_ready };
  Kind kind{};
  model::NodeId node = model::kNoNode;
  model::PartitionId partition{};  // of the last two kinds
};
// Returns nullopt if the cluster is ready: every server that is not "down" is in use, every partition has its first
// leader and ISR, and the followers fetch.
std::optional<BootObstacle> obstacle_to_readiness(const Plan& plan, const World& world);
// Returns what remains in the way of the longest boot that fit_boot() tries, or nullopt if that boot ends.
std::optional<BootObstacle> lasting_obstacle(const Plan& plan);

}  // namespace sim
