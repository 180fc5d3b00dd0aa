// A run whose cluster was not ready at second 0 has answered another question than the scenario's.
#pragma once

#include <optional>

#include "sim/run/run.h"

namespace sim {

inline constexpr std::string_view kBootCheck = "boot";  // its Check::name

// Runs the world to the end of its boot, and returns an undecided check if the cluster is not ready then. The boot is
// not checked if the world is past it, or if the scenario disturbs it on purpose, with pins, a fault or a defect.
std::optional<Check> run_and_check_boot(const Plan& plan, World& world, Recorder& recorder, const Outcome& outcome);
// Puts that check in the place of those that say that a topic of the boot was not created.
void add_boot_check(Check check, const Plan& plan, std::vector<Check>& checks);

}  // namespace sim
