#include "sim/why/needs.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "model/text.h"
#include "sim/kernel/world.h"
#include "sim/run/budget.h"
#include "sim/run/story_end.h"
#include "sim/why/slice.h"

namespace sim {
namespace {

// A fact that comes with each record may come a moment earlier or later in another run.
constexpr model::Duration kSameTime = model::seconds(1);
constexpr model::Duration kMoment = model::milliseconds(100);

// Facts about what the cluster has committed or lost. In another run another node may tell them.
bool is_of_cluster(const model::Fact& fact) {
  using namespace model;
  constexpr FactSet kOfCluster =
      facts_of<ZkSessionOpened, ZkSessionClosed, BrokerRegistered, BrokerUnregistered, ControllerElected,
               ControllerVacated, ControllerEpochChanged, TopicCreated, PartitionStateChanged, TopicConfigChanged,
               AssignmentChanged, LeaderChange, BrokerChanged, ElrChanged, VotersChanged>() |
      kFindings | kGapFacts;
  return contains(kOfCluster, fact.index());
}

bool says_about_what(std::string_view field) {
  static constexpr auto kFields = std::to_array<std::string_view>(
      {"partition", "topic", "producer", "consumer", "broker", "owner", "leader", "candidate", "sender", "error",
       "invariant", "gap", "reason", "expired", "fenced", "role", "acks"});
  return std::find(kFields.begin(), kFields.end(), field) != kFields.end();
}

class Counter final : public Observer {
 public:
  Counter(const Plan& plan, const Finding& finding) : plan_(plan), finding_(finding) {}
  void on_fact(Time at, model::NodeId node, const model::Fact& fact) override {
    if (matches(finding_.pattern, plan_.config, node, fact) && ++count_ == finding_.times) found_ = at;
  }
  std::optional<Time> found() const { return found_; }

 private:
  const Plan& plan_;
  const Finding& finding_;
  std::int32_t count_ = 0;
  std::optional<Time> found_;
};

class RecordCounter final : public Observer {
 public:
  explicit RecordCounter(const Condition& condition) : condition_(condition) {}
  void on_fact(Time, model::NodeId node, const model::Fact& fact) override {
    count_ += counted_by(condition_, node, fact);
  }
  std::int64_t count() const { return count_; }

 private:
  const Condition& condition_;
  std::int64_t count_ = 0;
};

Needs beyond_budget() {
  Needs needs;
  needs.has_met_budget = true;
  return needs;
}

// Runs of one plan with faults left out, as long as they are few enough.
class Trials {
 public:
  Trials(Plan plan, const Finding& finding, const Outcome& outcome)
      : plan_(std::move(plan)), finding_(finding), budget_(Work::proof, plan_, cost_of(plan_, outcome)) {
    // Whatever comes much later is another event, so a long quiet end costs nothing.
    plan_.until = std::min(plan_.until, std::max(finding.at, outcome.last_fault) + kLongestAftermath);
    cost_ = cost_until(finding.kind == Finding::Kind::state ? finding.at : plan_.until, plan_, outcome);
  }

  bool can_go_on() const { return budget_.allows(cost_); }

  const Instead& found() const { return found_; }  // by the last run
  bool finds_without(const std::set<std::size_t>& left_out) {
    const Plan plan = without_faults(plan_, left_out);
    budget_.charge(cost_);
    switch (finding_.kind) {
      case Finding::Kind::none:
        break;
      case Finding::Kind::fact: {
        Counter counter(plan, finding_);
        RunOptions options;
        options.observer = &counter;
        run(plan, options);
        found_.at = counter.found();
        if (!found_.at || !finding_.comes_anyway) return found_.at.has_value();
        return *found_.at - finding_.at <= kSameTime && finding_.at - *found_.at <= kSameTime;
      }
      case Finding::Kind::breach:
        return run(plan, {.decides_liveness = finding_.at > plan.until}).invariants[finding_.invariant].broken;
      case Finding::Kind::state:
        return has_value(plan);
    }
    return true;
  }

 private:
  // At that time, or a moment before or after.
  bool has_value(const Plan& plan) {
    RecordCounter counter(finding_.condition);
    World world(plan, &counter);
    const auto value = [&] {
      return is_count(finding_.condition.word) ? std::to_string(counter.count())
                                               : value_text(finding_.condition, world.view());
    };
    while (world.step_until(finding_.at - kMoment)) {
    }
    bool is_found = value() == finding_.value;
    while (world.step_until(finding_.at)) is_found = is_found || value() == finding_.value;
    found_.value = value();
    while (!is_found && world.step_until(finding_.at + kMoment)) is_found = value() == finding_.value;
    return is_found;
  }

  Plan plan_;
  const Finding& finding_;
  Budget budget_;
  std::uint64_t cost_ = 0;  // of one run
  Instead found_;
};

}  // namespace

Plan without_faults(Plan plan, const std::set<std::size_t>& rows) {
  for (auto row = rows.rbegin(); row != rows.rend(); ++row)
    plan.faults.erase(plan.faults.begin() + static_cast<std::ptrdiff_t>(*row));
  return plan;
}

Finding finding_of_fact(const Plan& plan, const CausalRun& run, std::size_t fact) {
  const RecordedFact& told = run.outcome.facts[fact];
  Finding finding;
  finding.kind = Finding::Kind::fact;
  finding.at = told.at;
  finding.comes_anyway = is_routine(told.fact);
  if (const model::PartitionId* partition = model::partition_of(told.fact)) finding.partition = *partition;
  finding.pattern.fact = told.fact.index();
  if (!is_of_cluster(told.fact) && told.node != model::kNoNode) {
    finding.pattern.fields.emplace_back("node", plan.config.name_of(told.node));
  }
  for (const model::FieldText& field : model::fields_of(told.fact, plan.config)) {
    if (says_about_what(field.name)) finding.pattern.fields.emplace_back(field.name, field.text);
  }
  finding.times = 0;
  for (std::size_t i = 0; i <= fact; ++i) {
    const RecordedFact& one = run.outcome.facts[i];
    if (matches(finding.pattern, plan.config, one.node, one.fact)) ++finding.times;
  }
  return finding;
}

Finding finding_of_step(const Plan& plan, const CausalRun& run, Cause step) {
  if (!step.is_event()) return {};
  const CausalEvent& event = run.event(step.event());
  if (event.facts_begin == event.facts_end) return {};
  std::size_t chosen = event.facts_begin;
  for (std::size_t f = event.facts_end; f-- > event.facts_begin;) {
    const model::Fact& fact = run.outcome.facts[f].fact;
    if (!is_routine(fact) && !cuts_nothing(fact)) chosen = f;
  }
  return finding_of_fact(plan, run, chosen);
}

Needs needs_of(const Plan& plan, const CausalRun& run, const Finding& finding, Time until) {
  Needs needs;
  if (finding.kind == Finding::Kind::none || plan.config.has_application()) return needs;
  std::set<std::size_t> before, left_out;
  for (const RecordedFault& fault : run.outcome.faults) {
    const AppliedFault& applied = fault.applied;
    if (applied.at >= Time{0} && applied.at <= until && !applied.undo) before.insert(applied.row);
  }
  // Leave out later faults too: they could cause what the earlier ones caused here.
  for (std::size_t row = 0; row < plan.faults.size(); ++row) {
    const auto is_of_row = [&](const RecordedFault& fault) { return fault.applied.row == row; };
    const auto first = std::find_if(run.outcome.faults.begin(), run.outcome.faults.end(), is_of_row);
    if (first == run.outcome.faults.end() || first->applied.at > until) left_out.insert(row);
  }
  Trials trials(plan, finding, run.outcome);
  for (const std::size_t row : before) {
    if (!trials.can_go_on()) return beyond_budget();
    std::set<std::size_t> without = left_out;
    without.insert(row);
    if (trials.finds_without(without)) continue;
    needs.each.push_back(row);
    needs.instead.push_back(trials.found());
  }
  std::set<std::size_t> others = before;
  for (const std::size_t row : needs.each) others.erase(row);
  std::set<std::size_t> without = left_out;
  without.insert(others.begin(), others.end());
  needs.is_known = true;
  needs.tried = before.size();
  needs.enough = needs.each;
  if (others.empty() || trials.finds_without(without)) return needs;
  // Some faults can replace each other. The first of them was the cause, so the later ones are left out first.
  std::set<std::size_t> kept = others;
  for (auto row = others.rbegin(); row != others.rend(); ++row) {
    if (!trials.can_go_on()) return beyond_budget();
    left_out.insert(*row);
    if (trials.finds_without(left_out)) {
      kept.erase(*row);
    } else {
      left_out.erase(*row);
    }
  }
  needs.enough.insert(needs.enough.end(), kept.begin(), kept.end());
  std::sort(needs.enough.begin(), needs.enough.end());
  return needs;
}

}  // namespace sim
