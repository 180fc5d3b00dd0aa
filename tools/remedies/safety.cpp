#include "tools/remedies/safety.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "sim/run/experiment/paired.h"

namespace remedies {
namespace {

using sim::EpisodeKind;

constexpr auto kDamages = std::to_array<std::pair<EpisodeKind, std::string_view>>({
    {EpisodeKind::metadata_lost, "loses metadata"},
    {EpisodeKind::records_lost, "loses more records"},
    {EpisodeKind::records_skipped, "skips more records"},
    {EpisodeKind::records_failed, "fails more records"},
    {EpisodeKind::records_duplicated, "duplicates more records"},
    {EpisodeKind::records_read_again, "makes a consumer read more records again"},
    {EpisodeKind::records_reordered, "reorders more records"},
    {EpisodeKind::writes_stopped, "stops writes"},
    {EpisodeKind::reads_stopped, "stops reads"},
});

// Any change moves the duplicates and the stops of a run a little, so their growth must be new or beyond chance.
bool grows(EpisodeKind kind, std::span<const sim::RunResult> before, std::span<const sim::RunResult> after) {
  const auto harm = static_cast<std::size_t>(kind);
  std::int64_t was = 0, is = 0;
  for (const sim::RunResult& run : before) was += run.harms[harm].value;
  for (const sim::RunResult& run : after) is += run.harms[harm].value;
  if (severity_of_harm(kind) <= Severity::failed) return is > was;
  if (is - was < (sim::is_stop(kind) ? sim::kLate.us * std::ssize(after) : 1)) return false;
  return was == 0 || (after.size() > 1 &&
                      compare_paired(sim::is_stop(kind), measures_of(before, harm), measures_of(after, harm)).ranking ==
                          sim::Ranking::worse);
}

}  // namespace

Severity severity_of_harm(EpisodeKind kind) {
  if (kind <= EpisodeKind::records_skipped) return Severity::lost;
  if (kind == EpisodeKind::records_failed) return Severity::failed;
  if (sim::counts_records(kind)) return Severity::duplicated;
  return sim::is_client_wait(kind) && !sim::is_stop(kind) ? Severity::slow : Severity::stopped;
}

bool vetoes(EpisodeKind caused, EpisodeKind cured) { return severity_of_harm(caused) < severity_of_harm(cured); }

std::string damage_of(EpisodeKind cured, std::span<const sim::RunResult> before, std::span<const sim::RunResult> after,
                      bool accepts_loss) {
  for (const auto& [kind, words] : kDamages) {
    // A consumer with at-least-once delivery expects to read records again.
    const bool is_loss = kind == EpisodeKind::records_lost || kind == EpisodeKind::records_skipped;
    const bool is_price = kind == EpisodeKind::records_read_again || sim::is_stop(kind) || (accepts_loss && is_loss);
    if (!is_price && vetoes(kind, cured) && grows(kind, before, after)) return std::string(words);
  }
  for (std::size_t i = 0; i < after.size(); ++i) {
    // A stop for good is worse than any stop that ends.
    if (severity_of_harm(cured) >= Severity::stopped &&
        !std::ranges::includes(before[i].idle_clients, after[i].idle_clients))
      return "stops a client";
    if (!std::ranges::includes(before[i].broken, after[i].broken)) return "breaks an invariant";
  }
  return "";
}

std::string damage_without_faults(const sim::RunResult& before, const sim::RunResult& after) {
  std::string damage = damage_of(EpisodeKind::writes_slow, {&before, 1}, {&after, 1});
  for (const auto& [kind, words] : kDamages) {
    if (damage.empty() && grows(kind, {&before, 1}, {&after, 1})) damage = words;
  }
  // These show in the topics that no client uses, too.
  for (const std::size_t harm : {sim::harm_index("no_leader_us"), sim::harm_index("below_min_isr_us")}) {
    if (after.harms[harm].value - before.harms[harm].value >= sim::kLate.us) damage = "stops a partition";
  }
  return damage.empty() ? "" : damage + " without any fault";
}

void discount_outage(std::size_t harm, const sim::RunResult& before, sim::RunResult& after) {
  constexpr std::size_t kNoLeader = sim::harm_index("no_leader_us"),
                        kBelowMinimum = sim::harm_index("below_min_isr_us");
  sim::Measure& measure = after.harms[harm];
  const bool is_waiting = measure.doubt == sim::Doubt::uncommitted || measure.doubt == sim::Doubt::leaderless ||
                          measure.doubt == sim::Doubt::records_waiting;
  if (is_waiting && (after.unended[kNoLeader] || after.unended[kBelowMinimum])) measure.doubt = sim::Doubt::none;
  if (after.harms[kNoLeader].value >= before.harms[kNoLeader].value + sim::kLate.us)
    after.felt_faults = std::max(after.felt_faults, before.felt_faults);
}

std::vector<sim::RunResult> without_pending_harms(std::span<const sim::RunResult> before,
                                                  std::span<const sim::RunResult> after) {
  std::vector<sim::RunResult> runs(after.begin(), after.end());
  for (std::size_t i = 0; i < runs.size(); ++i) {
    for (const std::size_t harm : {sim::harm_index("records_failed"), sim::harm_index("records_duplicated"),
                                   sim::harm_index("records_reordered")}) {
      if (before[i].harms[harm].doubt == sim::Doubt::records_waiting) runs[i].harms[harm] = before[i].harms[harm];
    }
  }
  return runs;
}

sim::Plan without_faults(sim::Plan plan) {
  constexpr model::Duration kObserved = model::seconds(30);
  std::erase_if(plan.faults, [](const sim::Fault& fault) { return sim::is_disturbance(fault.kind); });
  sim::Time last;
  for (const sim::Start& start : plan.starts) last = std::max(last, start.at);
  for (const sim::Fault& fault : plan.faults) last = std::max(last, fault.at);
  plan.until = std::min(plan.until, last + kObserved);
  return plan;
}

std::optional<sim::Plan> with_added_brokers_hit(sim::Plan changed, std::size_t old_brokers,
                                                const sim::Outcome& outcome) {
  const model::ClusterConfig& config = changed.config;
  if (old_brokers < 2 || config.brokers.size() <= old_brokers) return std::nullopt;
  struct Reach {
    std::set<model::NodeId> brokers;
    std::vector<sim::Target>* widest = nullptr;  // the last of the targets with the most brokers
    std::ptrdiff_t width = 1;
  };
  std::map<sim::FaultKind, Reach> by_kind;
  const auto is_broker = [&](model::NodeId node) { return config.is_broker(node); };
  for (const sim::RecordedFault& recorded : outcome.faults) {
    const sim::AppliedFault& applied = recorded.applied;
    sim::Fault& fault = changed.faults[applied.row];
    if (applied.undo || !sim::is_disturbance(fault.kind)) continue;
    Reach& reach = by_kind[fault.kind];
    for (const auto& [nodes, targets] :
         {std::pair(&applied.who, &fault.who), {&applied.from, &fault.from}, {&applied.to, &fault.to}}) {
      std::ranges::copy_if(*nodes, std::inserter(reach.brokers, reach.brokers.end()), is_broker);
      const std::ptrdiff_t width = std::ranges::count_if(*nodes, is_broker);
      if (targets->empty() || width < reach.width) continue;
      reach.widest = targets;
      reach.width = width;
    }
  }
  bool is_extended = false;
  for (const auto& [kind, reach] : by_kind) {
    if (reach.widest == nullptr || reach.brokers.size() != old_brokers ||
        *reach.brokers.rbegin() != model::node_id(old_brokers))
      continue;
    for (std::size_t id = old_brokers + 1; id <= config.brokers.size(); ++id)
      reach.widest->emplace_back().node = model::node_id(id);
    is_extended = true;
  }
  return is_extended ? std::optional(std::move(changed)) : std::nullopt;
}

}  // namespace remedies
