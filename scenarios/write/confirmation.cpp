#include "scenarios/write/confirmation.h"

#include <set>
#include <string>
#include <utility>

#include "scenarios/json/quantities.h"
#include "scenarios/write/writer.h"
#include "sim/search/failures.h"

namespace scenarios {
namespace {

Value with_later_faults(Value scenario, std::size_t fixed_faults, model::Duration delay) {
  std::vector<Value>& faults = member_in(scenario, "faults").items;
  for (std::size_t i = fixed_faults; i < faults.size(); ++i) {
    if (const Value* at = faults[i].find("at"))
      member_in(faults[i], "at") = time_value(std::get<model::Duration>(duration_of(at->text, true)) + delay);
  }
  return scenario;
}

}  // namespace

std::optional<Shrunk> confirmed_in(const Value& large, const SmallCluster& small, const sim::Plan& hit,
                                   const sim::Goal& goal, std::size_t fixed_faults) {
  const auto in_large = [&](const Value& found, Shrinks how_far) {
    const std::optional<Shrunk> shrunk = shrink(found, goal, how_far, FaultsAre::drawn, fixed_faults);
    ENSURE(shrunk.has_value());
    Value scenario = with_faults_of(large, small, shrunk->scenario);
    // The large cluster may notice a fault up to a session later.
    if (!goal.is_about_expectations())
      member_in(scenario, "until") = time_value({(shrunk->plan.until + sim::pace_of(hit.config).session).us});
    return scenario;
  };
  const Value found = scenario_of(hit, small.scenario), needed = in_large(found, Shrinks::faults);
  // The scenario's own seed comes first, because the small cluster has the partitions that are written with that seed.
  Value reseeded = needed;
  member_in(reseeded, "seed") = integer_value(static_cast<std::int64_t>(hit.seed));
  const model::Duration third = hit.config.quorum.broker_heartbeat_interval / 3;
  std::set<std::string> tried;
  for (const Value& scenario : {in_large(found, Shrinks::times), needed, with_later_faults(needed, fixed_faults, third),
                                with_later_faults(needed, fixed_faults, third * 2), reseeded}) {
    std::optional<sim::Plan> plan = tried.insert(json_of(scenario)).second ? plan_of_tree(scenario) : std::nullopt;
    if (!plan) continue;
    if (std::optional<sim::Reached> reached = sim::reached_by(goal, *plan, sim::run(*plan, sim::options_for(goal))))
      return Shrunk{scenario, std::move(*plan), std::move(*reached)};
  }
  return std::nullopt;
}

}  // namespace scenarios
