#include "tools/audit/search/loss_sizes.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "sim/run/threads.h"
#include "sim/search/goal.h"

namespace sim {
namespace {

// Both are well above the 35 s after which a record is on the disk.
constexpr model::Duration kTopicAge = model::seconds(60), kLongGap = model::seconds(90);
constexpr std::int64_t kWritebackPhases = 5;  // the operating system writes back every 5 s

Severity severity_of(const Attempt& attempt) {
  Severity worst = Severity::crash;
  for (const Failure& failure : attempt.failures) {
    const FaultKind kind = failure.fault.kind;
    Severity one = Severity::other;
    if (kind == FaultKind::crash || kind == FaultKind::stop) one = Severity::crash;
    if (kind == FaultKind::pause) one = Severity::pause;
    if (kind == FaultKind::cut) one = Severity::cut;
    if (kind == FaultKind::power_loss) one = Severity::power_loss;
    if (kind == FaultKind::wipe) one = Severity::lost_disk;
    worst = std::max(worst, one);
  }
  return worst;
}

struct SizeRun {
  LossWitness of;
  model::Duration later, gap;  // all failures come later, and a second one by `gap` more
  LossSize size{};
};

void measure_size(SizeRun& one, Harm harm, model::Duration repair) {
  Attempt attempt = *one.of.attempt;
  for (Failure& failure : attempt.failures) failure.fault.at = failure.fault.at + one.later;
  attempt.failures.back().fault.at = attempt.failures.back().fault.at + one.gap;
  // A leader that is cut off may acknowledge records for as long as the cut lasts.
  const bool is_whole = attempt.failures.size() == 1 && one.size.severity == Severity::cut;
  const Plan plan = plan_of(*one.of.probe, attempt, repair + one.gap, is_whole);
  const Outcome outcome = run(plan, {});
  const model::Acks acks = harm == Harm::records_lost ? model::Acks::all : model::Acks::leader;
  one.size.time = model::seconds(records_lost(plan, outcome, acks));
  const auto has_first = [&](const RecordedFact& told) {
    const auto& lost = std::get<model::RecordLost>(told.fact);
    return plan.config.producer(lost.producer).acks == acks && lost.first_value == 0;
  };
  if (one.later.us > 0 && model::has_any(outcome.impact.losses, has_first)) {
    one.size.extent = LossSize::Extent::whole_log;
  } else if (one.gap.us > 0 && one.size.time > one.gap * 2 / 3) {
    one.size.extent = LossSize::Extent::since_first_failure;
  } else if (is_whole && one.size.time > repair * 9 / 10) {
    one.size.extent = LossSize::Extent::until_repair;
  }
}

}  // namespace

std::vector<LossSize> loss_sizes(const std::vector<LossWitness>& witnesses, Harm harm, const WorstOptions& options,
                                 std::size_t& runs) {
  // Of each severity, the likeliest witness and the one that lost most.
  std::map<Severity, std::pair<LossWitness, LossWitness>> chosen;
  for (const LossWitness& witness : witnesses) {
    if (witness.attempt->failures.empty()) continue;
    LossWitness& largest = chosen.try_emplace(severity_of(*witness.attempt), witness, witness).first->second.second;
    if (witness.attempt->damage[harm].amount.value > largest.attempt->damage[harm].amount.value) largest = witness;
  }
  std::vector<SizeRun> all;
  std::map<Severity, LossSize> sizes;
  for (const auto& [severity, pair] : chosen) {
    const auto& [likeliest, largest] = pair;
    const LossSize found{severity, {}, model::seconds(largest.attempt->damage[harm].amount.value)};
    sizes.emplace(severity, found);
    const std::int64_t phases = severity == Severity::power_loss ? kWritebackPhases : 1;
    for (std::int64_t phase = 0; phase < phases; ++phase)
      all.push_back({largest, kTopicAge + model::seconds(phase), {}, found});
    if (likeliest.attempt != largest.attempt) all.push_back({likeliest, kTopicAge, {}, found});
    if (likeliest.attempt->failures.size() > 1) all.push_back({likeliest, kTopicAge, kLongGap, found});
  }
  for_each_on_threads(all.size(), options.jobs, [&](std::size_t i) { measure_size(all[i], harm, options.repair); });
  runs += all.size();
  for (const SizeRun& one : all) {
    LossSize& size = sizes[one.size.severity];
    if (std::tie(one.size.extent, one.size.time) > std::tie(size.extent, size.time)) size = one.size;
  }
  std::vector<LossSize> result;
  result.reserve(sizes.size());
  for (const auto& [severity, size] : sizes) result.push_back(size);
  return result;
}

}  // namespace sim
