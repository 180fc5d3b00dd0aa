// What people type where a file has JSON: the same words without quotes and braces. Each is turned into its JSON and
// read by the readers of scenario files, so that both mean the same.
//   a state      hw(t-0, b2)   isr(t-0)   controller        "hw" and "leo" stand for high_watermark, log_end_offset
//   a condition  hw(t-0,b2) >= 5   isr(t-0) = b1 b2   leader(t-0) = none
//   a fact       controller_elected broker=b2 epoch=2
//   a fault      crash leader(t-0) for 5s   cut b1 from b2, b3 for 3s   delay b1 by 100ms   {"pause": "controller"}
#pragma once

#include <string>
#include <string_view>

#include "scenarios/json/result.h"
#include "sim/kernel/condition.h"
#include "sim/kernel/plan.h"

namespace scenarios {

std::string spelled_time(sim::Time at);  // "10.031235s"
// "hw(t-0,b2)" as files have it: "high_watermark(t-0, b2)".
std::string spelled_out(std::string_view state);

Result<sim::Condition> spoken_state(std::string_view words, const sim::Plan& plan);  // without a value
Result<sim::Condition> spoken_condition(std::string_view words, const sim::Plan& plan);
Result<sim::FactPattern> spoken_fact(std::string_view words, const sim::Plan& plan);

// The JSON of a fault at that time, as it stands in a scenario's "faults". Checked, but for its time.
Result<std::string> spoken_fault(std::string_view words, sim::Time at, const sim::Plan& plan);

// An expectation is "writes_stopped <= 15s", "never record_lost producer=p1", a fact that occurs after the boot, a
// condition with "always" or a time, or an entry of "expect" in JSON. The first function does not check the names of
// nodes and partitions.
Result<std::string> json_of_expectation(std::string_view words);
Result<sim::Expectation> spoken_expectation(std::string_view words, const sim::Plan& plan, bool is_for_kafka = false);

// A scenario with one more fault, its comments and its layout as they were. The text is one that loads.
std::string with_fault(std::string_view scenario, std::string_view fault);

}  // namespace scenarios
