// The tree of a scenario as a Plan.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/time.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/result.h"
#include "scenarios/plan/scenario_edits.h"
#include "sim/kernel/plan.h"

namespace scenarios {

inline constexpr model::Duration kUntilMax = model::seconds(86'400);

struct LoadOptions {
  std::string mode;                       // "zookeeper" or "kraft", which comes before the file's; empty: the file's
  std::string version;                    // the same: "3.9", "3.7.1", "7.6" of Confluent Platform
  std::vector<std::string> without = {};  // changes of Kafka that are put back, by id
  // load_scenario() ignores "exposes", "lesson", and all of "expect" except the named invariants.
  bool without_expectations = false;
  // The "key=value" of each `--set`. The loader takes only those on which rules or defaults depend, such as the
  // feature level. The caller gives all of them to apply_settings() afterwards, which reports their mistakes.
  std::vector<std::string> settings = {};
  ScenarioEdits edits = {};                // load_scenario() applies them
  bool takes_session = false;              // the caller runs the plan as it is, so the file may be a saved session
  std::optional<ServedEdits> served = {};  // load_scenario() makes the scenario a new session
  bool is_for_kafka = false;               // the model will not run the plan, so the file may have Kafka's own parts
  bool needs_mode = false;                 // load_scenario() sets Plan::Origins::lacks_mode
};
// `file_name` is for messages; Plan::file gets its last component. With errors among `problems` the plan is of no use.
// "lesson" is not looked into.
sim::Plan read_plan(Value root, std::string_view file_name, Problems& problems, const LoadOptions& options = {});

// Keys of a scenario and of its "cluster", alphabetically; the schema has the same.
std::span<const std::string_view> scenario_keys();
std::span<const std::string_view> cluster_keys();
std::span<const std::string_view> producer_keys();
std::span<const std::string_view> consumer_keys();

}  // namespace scenarios
