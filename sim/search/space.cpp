#include "sim/search/space.h"

#include <algorithm>
#include <array>

#include "sim/search/ephemeral_voters.h"

namespace sim {
namespace {

constexpr std::uint64_t kLengthsTried = 3, kMomentsTried = 2;
constexpr Time kLatestEnd{86'400'000'000};  // of a scenario

// A run must last long enough for the user's invariants to miss a deadline.
model::Duration longest_deadline(const Plan& plan) {
  model::Duration most;
  for (const Expectation& row : plan.expectations) most = std::max(most, row.within);
  return most;
}

model::Duration time_to_settle(const Plan& plan, const Goal& goal, bool is_patient) {
  model::Duration most;
  for (const model::Invariant& row : model::invariants()) {
    if (goal.kind != Goal::Kind::breaks || row.settles == nullptr || !model::applies_to(row, plan.config)) continue;
    const bool counts = goal.invariant ? *goal.invariant == model::id_of(row) : is_patient || !row.is_periodic;
    if (counts) most = std::max(most, row.settles(plan.config));
  }
  return most + plan.config.startup.log_recovery;
}

}  // namespace

Space space_of(const Plan& plan, const Goal& goal, StruckPartitions struck) {
  Space space;
  space.plan = plan;
  space.plan.exposes.clear();
  if (!goal.is_about_expectations()) {
    const bool checks_own = goal.kind == Goal::Kind::breaks && !goal.invariant;
    std::erase_if(space.plan.expectations, [&](const Expectation& row) { return !checks_own || !row.is_invariant(); });
  }
  space.goal = goal;
  space.pace = pace_of(plan.config);
  space.failures = single_failures(plan, struck);
  // The protocol promises nothing without the only copy of the metadata.
  std::erase_if(space.failures, [&](const Failure& failure) {
    return failure.fault.kind == FaultKind::wipe && plan.config.voters.size() == 1 &&
           std::ranges::contains(failure.hits, plan.config.voters.front());
  });
  for (Failure& failure : other_failures(plan)) space.failures.push_back(std::move(failure));
  // Raft promises nothing once a voter has forgotten its vote and its log. With KIP-853 it is only a voter less.
  std::erase_if(space.failures, [&](const Failure& failure) {
    const bool wipes = plan.config.quorum.kraft_version == 0 && wipes_voter(failure, plan.config);
    return goal.kind == Goal::Kind::breaks && (wipes || may_empty_voter(plan, failure.fault));
  });
  Time first_write = plan.config.producers.empty() ? Time{} : plan.until;
  for (const Start& start : plan.starts) {
    space.earliest_end = std::max(space.earliest_end, start.at);
    if (!plan.config.is_producer(start.node)) continue;
    const model::ProducerConfig& producer = plan.config.producer(start.node);
    first_write = std::min(first_write, start.at);
    space.busy_until = std::max(space.busy_until, std::min(plan.until, start.at + producer.due_after(producer.count)));
  }
  if (std::any_of(plan.faults.begin(), plan.faults.end(), [](const Fault& fault) { return !fault.is_old_topic; })) {
    space.earliest_end = space.busy_until = plan.until;  // its own story is told to the end
  }
  space.first = std::min(first_write + model::seconds(2), plan.until);
  space.longest = space.pace.notice * 2 + (goal.kind == Goal::Kind::offline ? goal.least : model::Duration{});
  space.last = goal.is_about_expectations()
                   ? plan.until
                   : std::min(std::max(space.first, space.busy_until) + space.longest * 2, kLatestEnd);
  space.busy_until = std::min(std::max(space.busy_until, space.first + space.pace.session), space.last);
  space.settles = time_to_settle(plan, goal, true);
  space.recovers = time_to_settle(plan, goal, false);
  return space;
}

std::uint64_t count_enumerated(const Space& space) { return 1 + space.failures.size() * kLengthsTried * kMomentsTried; }

Schedule enumerated(const Space& space, std::uint64_t number) {
  if (number == 0) return {space.plan.seed};
  const Failure& failure = space.failures[(number - 1) % space.failures.size()];
  const std::uint64_t round = (number - 1) / space.failures.size();
  Fault fault = failure.fault;
  fault.at = round < kLengthsTried ? space.first : space.first + (space.busy_until - space.first) / 2;
  // The cluster misses the machine; everything times out; nobody notices.
  const std::array<model::Duration, kLengthsTried> lengths{space.pace.session * 3 / 2, space.longest,
                                                           model::milliseconds(500)};
  if (failure.needs_repair || fault.lasts) fault.lasts = lengths[round % kLengthsTried];
  if (fault.kind == FaultKind::stop) fault.lasts = std::max(*fault.lasts, space.pace.session);
  return {space.plan.seed + round, {std::move(fault)}};
}

Plan plan_in(const Space& space, const Schedule& schedule, bool is_patient) {
  if (space.goal.is_about_expectations()) return with_schedule(space.plan, schedule, space.plan.until);
  const model::Duration tail =
      std::max(space.pace.notice + space.goal.least, is_patient ? space.settles : space.recovers);
  const Time quiet = schedule.faults.empty() ? space.plan.until : std::max(space.own_faults_end, end_of(schedule));
  const Time until = std::max(space.earliest_end, quiet + tail + longest_deadline(space.plan));
  return with_schedule(space.plan, schedule, std::min(Time{(until.us + 999'999) / 1'000'000 * 1'000'000}, kLatestEnd));
}

std::optional<Time> early_end(const Space& space, const Schedule& schedule, bool is_patient) {
  const Goal& goal = space.goal;
  const bool is_periodic = goal.invariant && model::row_of(*goal.invariant).is_periodic;
  const bool needs_whole = goal.is_about_expectations() || options_for(goal).keep_figures || is_periodic;
  if (needs_whole || is_patient || schedule.faults.empty()) return std::nullopt;
  return std::max(space.earliest_end, end_of(schedule) + longest_deadline(space.plan));
}

}  // namespace sim
