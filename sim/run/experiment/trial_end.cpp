#include "sim/run/experiment/trial_end.h"

#include <algorithm>
#include <utility>

#include "sim/kernel/fault_moment.h"
#include "sim/run/story_end.h"

namespace sim {
namespace {

// At another moment, the recovery meets other heartbeats and retries.
constexpr model::Duration kLeeway = model::seconds(2);

// A client that starts late, or a single record, can still meet what a fault has left behind.
Time last_planned(const Plan& plan) {
  Time last;
  for (const Fault& fault : plan.faults) last = std::max(last, fault.at + fault.lasts.value_or(model::Duration{}));
  for (const Start& start : plan.starts) {
    last = std::max(last, start.at);
    if (!plan.config.is_producer(start.node)) continue;
    for (const model::Duration extra : plan.config.producer(start.node).extra_records)
      last = std::max(last, start.at + extra);
  }
  return last;
}

// How long a healthy cluster must be watched. Each producer has to write again, and a record is not late at once.
model::Duration time_of_proof(const Plan& plan) {
  model::Duration time = kLate * 3;
  for (const model::ProducerConfig& producer : plan.config.producers) time = std::max(time, producer.interval * 2);
  return time;
}

// If the whole run has a preferred election, which can harm records in flight, a trial waits for one too.
model::Duration time_of_election(const Plan& plan) {
  model::Duration time;
  for (const model::BrokerSettings& broker : plan.config.brokers) {
    if (broker.auto_leader_rebalance_enable && plan.begins + broker.leader_imbalance_check_interval < plan.until)
      time = std::max(time, broker.leader_imbalance_check_interval);
  }
  return time;
}

bool is_over(const Plan& trial, const Outcome& outcome) {
  if (!outcome.has_figures || outcome.verdict == Verdict::undecided || ends_with_breach(trial, outcome)) return false;
  const std::optional<Time> healthy = outcome.impact.healthy_from;
  if (!healthy)
    return !is_cut_off(trial, outcome) && end_of_story(trial, outcome) + kLongestAftermath / 2 <= trial.until;
  const auto is_open = [](const Measure& measure) { return needs_later_end(measure.doubt); };
  return std::max(*healthy, last_planned(trial)) + time_of_proof(trial) <= trial.until &&
         std::ranges::none_of(outcome.impact.harms, is_open);
}

// The share of late records depends on the length of the run. So does the median, once it lies among them.
void drop_latencies(Harms& harms) {
  if (harms[harm_index("longest_wait_us")].value == 0) return;
  for (const std::size_t harm : {harm_index("write_p99_us"), harm_index("read_p99_us")})
    harms[harm] = {0, Doubt::not_tried};
  for (const std::size_t harm : {harm_index("write_median_us"), harm_index("read_median_us")}) {
    if (harms[harm].value >= kNoticed.us) harms[harm] = {0, Doubt::not_tried};
  }
}

}  // namespace

std::optional<model::Duration> aftermath_of(const Plan& plan, const Outcome& outcome) {
  if (!outcome.has_figures || plan.config.has_application() || model::has_any(plan.faults, has_trigger))
    return std::nullopt;
  const Time last = last_planned(plan);
  if (const std::optional<Time> healthy = outcome.impact.healthy_from) return std::max(*healthy, last) - last + kLeeway;
  if (is_cut_off(plan, outcome)) return std::nullopt;
  return std::max(end_of_story(plan, outcome), last) - last + kLongestAftermath;
}

Time end_of_trial(const Plan& plan, model::Duration aftermath) {
  const Time end = last_planned(plan) + aftermath + time_of_election(plan) + time_of_proof(plan);
  return end.us < plan.until.us - plan.until.us / 8 ? end : plan.until;
}

std::optional<Outcome> run_trial(Plan& plan, model::Duration aftermath,
                                 const std::function<Outcome(const Plan&)>& run_once) {
  const Time end = end_of_trial(plan, aftermath);
  if (end == plan.until) return std::nullopt;
  Plan trial = with_later_end(plan, end - plan.until);
  Outcome outcome = run_once(trial);
  if (!is_over(trial, outcome)) return std::nullopt;
  drop_latencies(outcome.impact.harms);
  plan = std::move(trial);
  return outcome;
}

}  // namespace sim
