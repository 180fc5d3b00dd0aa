// Words for a fault: what happens to whom, what effect it had, or why it had none.
#pragma once

#include <string>
#include <string_view>

#include "sim/run/run.h"

namespace reports {

// The second column of a line about a fault, about the end of a fault, and about what an operator does.
inline constexpr std::string_view kFault = "FAULT", kClear = "CLEAR", kAct = "ACT";
std::string_view actor_of(const sim::Plan& plan, const sim::AppliedFault& applied);

std::string per_mille_text(std::int32_t per_mille);  // "10%", "0.5%"

// One line for people: what happens to whom, roles resolved. "pause b1 (controller, leader of t-0) for 25 s",
// "cut b1 (controller) from zookeeper for 5 s", "heal b1 from zookeeper".
std::string fault_text(const sim::Plan& plan, const sim::AppliedFault& applied);

// It as the cause of something: "the pause of b1", "the cut between b1 and {b2, b3}".
std::string cause_text(const sim::Plan& plan, const sim::AppliedFault& applied);

// What it did to messages, connections, timers and records, as a sentence: "the cut between b1 and b2 stalled 2
// messages". Empty if it had no such effect.
std::string effect_text(const sim::Plan& plan, const sim::RecordedFault& recorded);

}  // namespace reports
