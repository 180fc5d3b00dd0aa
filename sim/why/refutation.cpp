#include "sim/why/refutation.h"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "model/base/ensure.h"
#include "model/facts/facts.h"
#include "sim/kernel/world.h"
#include "sim/why/explain.h"

namespace sim {
namespace {

struct Told {
  std::vector<std::size_t> matching;  // facts within the window, in their order
  std::optional<std::size_t> nearest;
};

std::int64_t distance(const Expectation& row, Time at) {
  return at < row.from ? row.from.us - at.us : at > row.to ? at.us - row.to.us : 0;
}

// The nearest fact has most of the wanted fields, and is least out of time. Of equals, a fact about the wanted node and
// partition wins: the read of r2 at another offset refutes "r2 reads from offset 0", and the read of r1 does not.
Told look_for(const Plan& plan, const CausalRun& run, const Expectation& row) {
  Told told;
  FactPattern subject = row.pattern;
  std::erase_if(subject.fields, [](const auto& field) { return field.first != "node" && field.first != "partition"; });
  std::tuple<std::size_t, std::int64_t, std::size_t> best;
  for (std::size_t i = 0; i < run.outcome.facts.size(); ++i) {
    const RecordedFact& one = run.outcome.facts[i];
    if (one.fact.index() != row.pattern.fact) continue;
    const std::size_t agreeing = agreeing_fields(row.pattern, plan.config, one.node, one.fact);
    const std::int64_t late = distance(row, one.at);
    if (agreeing == row.pattern.fields.size() && late == 0) told.matching.push_back(i);
    const std::tuple nearness(agreeing, -late, agreeing_fields(subject, plan.config, one.node, one.fact));
    if (told.nearest && nearness <= best) continue;
    told.nearest = i;
    best = nearness;
  }
  return told;
}

Refutation by_fact(const CausalRun& run, Refutation::Kind kind, std::size_t fact, std::string found = {}) {
  return {kind, run.told_by[fact], run.outcome.facts[fact].at, {}, fact, std::move(found)};
}

Refutation of_facts(const Plan& plan, const CausalRun& run, const Expectation& row) {
  const Told told = look_for(plan, run, row);
  if (row.form == Expectation::Form::never) {
    ENSURE(!told.matching.empty());
    return by_fact(run, Refutation::Kind::told, told.matching.front());
  }
  const auto times = static_cast<std::size_t>(row.times);
  const std::string count = std::to_string(told.matching.size());
  if (times > 0 && told.matching.size() > times) {
    return by_fact(run, Refutation::Kind::once_more, told.matching[times], count);
  }
  if (!told.matching.empty()) return by_fact(run, Refutation::Kind::too_seldom, told.matching.back(), count);
  if (told.nearest) return by_fact(run, Refutation::Kind::elsewhere, *told.nearest);
  return {Refutation::Kind::never_told, {}, plan.until, {}, {}, {}};
}

// Records acknowledged or consumed: no node knows of it, the facts do.
Refutation of_count(const Plan& plan, const CausalRun& run, const Expectation& row, Time until) {
  Refutation refutation{Refutation::Kind::always_so, {}, plan.begins, {}, {}, "0"};
  std::optional<Refutation> beyond;
  Cause later;
  std::int64_t count = 0;
  for (std::size_t i = 0; i < run.outcome.facts.size(); ++i) {
    const RecordedFact& one = run.outcome.facts[i];
    const std::int64_t more = counted_by(row.condition, one.node, one.fact);
    if (more == 0) continue;
    count += more;
    const bool is_so = row.condition.least <= count && count <= row.condition.most;
    if (one.at > until && is_so && later == Cause()) later = run.told_by[i];
    if (one.at > until) continue;
    refutation = by_fact(run, Refutation::Kind::state_since, i, std::to_string(count));
    if (count > row.condition.most && !beyond) beyond = by_fact(run, Refutation::Kind::passed, i);
  }
  if (beyond) beyond->found = refutation.found;
  if (beyond) refutation = *beyond;
  refutation.later = later;
  return refutation;
}

Refutation of_state(const Plan& plan, const Expectation& row, Time until) {
  StepFollower follower;
  World world(plan, &follower);
  Refutation refutation{Refutation::Kind::always_so, {}, plan.begins, {}, {}, value_text(row.condition, world.view())};
  while (world.step_until(until)) {
    std::string found = value_text(row.condition, world.view());
    if (found != refutation.found) {
      refutation = {Refutation::Kind::state_since, follower.last(), world.now(), {}, {}, std::move(found)};
    }
    if (row.always && world.now() > row.from && !holds(row.condition, world.view())) return refutation;
  }
  while (!row.always && world.step()) {
    if (!holds(row.condition, world.view())) continue;
    refutation.later = follower.last();
    break;
  }
  return refutation;
}

}  // namespace

Refutation refutation_of(const Plan& plan, const CausalRun& run, std::size_t expectation) {
  const Expectation& row = plan.expectations[expectation];
  const ExpectationResult& result = run.outcome.expectations[expectation];
  ENSURE(!result.met);
  if (!result.decided) return {Refutation::Kind::beyond_the_run, {}, plan.until, {}, {}, {}};
  if (row.form != Expectation::Form::state) return of_facts(plan, run, row);
  return is_count(row.condition.word) ? of_count(plan, run, row, result.at) : of_state(plan, row, result.at);
}

}  // namespace sim
