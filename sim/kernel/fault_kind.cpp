#include "sim/kernel/fault_kind.h"

#include <array>

namespace sim {
namespace {

using Disturbs = FaultTraits::Disturbs;

// In the order of FaultKind.
constexpr auto kTraits = std::to_array<FaultTraits>({
    {.name = "crash", .disturbs = Disturbs::processes, .ends_process = true},
    {.name = "power_loss", .disturbs = Disturbs::processes, .ends_process = true},
    {.name = "stop", .disturbs = Disturbs::processes, .ends_process = true, .is_act = true},
    {.name = "start", .is_act = true},
    {.name = "pause", .disturbs = Disturbs::processes},
    {.name = "resume"},
    {.name = "cut", .disturbs = Disturbs::ways},
    {.name = "heal"},
    {.name = "delay", .disturbs = Disturbs::ways},
    {.name = "lose", .disturbs = Disturbs::ways},
    {.name = "reset", .disturbs = Disturbs::ways, .is_moment = true},
    {.name = "wipe", .disturbs = Disturbs::processes, .ends_process = true},
    {.name = "slow_disk", .disturbs = Disturbs::processes},
    {.name = "clock_rate", .disturbs = Disturbs::processes},
    {.name = "expire_session", .is_moment = true},
    {.name = "elect", .is_asked = true, .is_act = true},
    {.name = "move_controller", .is_act = true},
    {.name = "create_topic", .is_asked = true, .is_act = true},
    {.name = "alter_config", .is_asked = true, .is_act = true},
    {.name = "reassign", .is_asked = true, .is_act = true},
    {.name = "add_voter", .is_asked = true, .is_act = true},
    {.name = "remove_voter", .is_asked = true, .is_act = true},
    {.name = "throttle", .is_act = true},
});
static_assert(kTraits.size() == kFaultKinds);

}  // namespace

const FaultTraits& traits_of(FaultKind kind) { return kTraits[static_cast<std::size_t>(kind)]; }

}  // namespace sim
