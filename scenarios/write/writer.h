// From a plan back to a scenario. The writer starts from the scenario that the plan came from, and keeps its words
// where they are still true: "40MB/s" stays "40MB/s".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/json/value_tree.h"
#include "scenarios/plan/plan_reader.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// A scenario whose run is that of `plan`. Since it was read from `origin`, the plan may have got another mode, version,
// seed and end, other settings, defects and faults; and it may have lost its expectations.
Value scenario_of(const sim::Plan& plan, const Value& origin);
// Writes the starts, the counts and the single records of the clients, if they have moved with Plan::schedule_shift.
void write_moved_clients(const sim::Plan& plan, Value& scenario);

// Completes the result of edited_scenario() with the version, the undone changes, the defects and the settings that the
// options have given to `plan`. Unlike scenario_of(), it keeps the notes and the wording of the faults.
void write_options(const sim::Plan& plan, const LoadOptions& options, Value& scenario);

// nullopt: it does not load.
std::optional<sim::Plan> plan_of_tree(const Value& scenario);
// The text of its file. A search's long faults may make a producer give up, so its findings are marked.
enum class FoundBy : std::uint8_t { nobody, search };
std::string file_text(Value scenario, const std::string& title, const std::string& story,
                      FoundBy origin = FoundBy::nobody);
// "lost-power-loss-3f2a91.json": the digits come from the text, so that no finding takes the file of another.
std::string file_name_for(const std::string& words, const std::string& text);
// "at 5 s: crash b1 for 2 s", for each fault that is no part of the boot.
std::vector<std::string> fault_lines(const sim::Plan& plan);

// Unlike merge_patch(), this keeps a null value.
void set_members(Value& object, const Value& members);
Value integer_value(std::int64_t number);
Value string_value(const std::string& text);
Value strings_value(const std::vector<std::string>& texts);
Value time_value(model::Duration time);  // "1.5s", "20ms"

}  // namespace scenarios
