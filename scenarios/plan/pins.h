// "pins": durations that are known beforehand, and replace a draw. A fault has them for the start that ends it. A
// scenario has them for its whole boot, as a recording of a real cluster shows it.
#pragma once

#include <array>
#include <string_view>

#include "scenarios/json/json_value.h"
#include "scenarios/plan/names.h"
#include "sim/kernel/plan.h"

namespace scenarios {

struct StartupPin {
  std::string_view key;
  model::Duration model::StartupTimes::*member;
};
inline constexpr std::array kStartupPins{
    StartupPin{"quorum_serve_max", &model::StartupTimes::quorum_serve_max},
    StartupPin{"ready_max", &model::StartupTimes::ready_max},
    StartupPin{"first_office_min", &model::StartupTimes::first_office_min},
    StartupPin{"first_office_max", &model::StartupTimes::first_office_max},
};

void read_fault_pins(const Value& pins, sim::Fault& fault, Problems& problems);

// The cluster must have been read. Returns the starts, which replace those of the boot: a server that they do not name
// does not boot.
std::vector<sim::Start> read_boot_pins(const Value& pins, const Names& names, sim::Plan& plan, Problems& problems);

}  // namespace scenarios
