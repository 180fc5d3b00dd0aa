#include "cli/kafka/low_rate.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "scenarios/plan/upgrade.h"
#include "sim/kernel/harm_measures.h"
#include "sim/run/impact/episode.h"

namespace cli {
namespace {

// Each list below names what is known to be independent of the rate, so anything new keeps the full rate.

bool counts_no_records(const sim::Condition& condition) {
  using enum sim::Condition::Word;
  return std::ranges::contains(
      std::array{isr, leader, controller, role, running, registered, in_sync, believes_controller}, condition.word);
}

bool ignores_rate(const sim::Expectation& row) {
  constexpr auto kOfTimeouts =
      std::to_array<std::string_view>({"writes_stopped", "reads_stopped", "longest_wait", "no_leader", "below_min_isr",
                                       "no_controller", "under_replicated", "recovery"});
  if (row.form == sim::Expectation::Form::state) return counts_no_records(row.condition);
  return row.form == sim::Expectation::Form::harm && row.least == 0 &&
         std::ranges::contains(kOfTimeouts, sim::kHarmMeasures[row.harm].name());
}

// The other faults can take records, change a setting, or let the load build up a queue.
bool ignores_rate(const sim::Fault& fault) {
  using enum sim::FaultKind;
  constexpr std::array kHarmless{crash,        stop,     start,     pause,        resume,
                                 cut,          heal,     reset,     elect,        move_controller,
                                 create_topic, reassign, add_voter, remove_voter, expire_session};
  if (has_trigger(fault) && !(fault.when_state && counts_no_records(*fault.when_state))) return false;
  if (fault.unclean) return false;
  return std::ranges::contains(kHarmless, fault.kind) || scenarios::is_upgrade(fault);
}

bool ignores_rate(const std::string& setting) {
  const std::string key = setting.substr(0, setting.find('='));
  const bool is_time = key.ends_with(".ms") && key.find("retention") == std::string::npos;
  return is_time || key.ends_with("acks") || key.ends_with("min.insync.replicas");
}

}  // namespace

bool allows_low_rate(const std::string& path, const RunArguments& run, const sim::Plan& plan) {
  if (!path.empty() || run.has_cluster_files() || !run.edits.rate.empty() || plan.config.producers.empty())
    return false;
  const auto all_ignore_rate = [](const auto& rows) {
    return std::ranges::all_of(rows, [](const auto& row) { return ignores_rate(row); });
  };
  const auto awaits_all = [](const model::ProducerConfig& one) { return one.acks == model::Acks::all; };
  return run.edits.latency.empty() && std::ranges::all_of(plan.config.producers, awaits_all) &&
         all_ignore_rate(run.settings) && all_ignore_rate(plan.faults) && all_ignore_rate(plan.expectations);
}

bool is_near_limit(const sim::Plan& plan, const sim::Harms& harms) {
  // The keys choose the partitions, and less than 1 % of the gaps between the records of one partition exceed five mean
  // gaps. A stop that looks shorter than kLate does not count at all.
  constexpr std::int64_t kMeanGaps = 5, kShareOfLimit = 5;
  const std::int64_t gap = plan.config.producers.front().interval.us * std::ssize(plan.config.partitions);
  std::int64_t unseen = 0;
  for (const sim::Fault& fault : plan.faults)
    unseen += fault.is_old_topic ? 0 : fault.times * (sim::kLate.us + kMeanGaps * gap);
  return model::has_any(plan.expectations, [&](const sim::Expectation& row) {
    return row.form == sim::Expectation::Form::harm &&
           row.most - harms[row.harm].value < std::max(unseen, row.most / kShareOfLimit);
  });
}

}  // namespace cli
