#include "tools/remedies/explained_harms.h"

#include <algorithm>

#include "reports/run/impact_words.h"
#include "reports/story/waits.h"
#include "sim/run/record_guards.h"
#include "tools/remedies/safety.h"

namespace remedies {
namespace {

bool is_latency(std::size_t harm) { return harm >= sim::harm_index("write_median_us"); }

// A measure does not depend on the kinds that its episodes are given, so a stop explains slow writes too.
bool explains(const sim::Episode& episode, std::size_t harm) {
  using enum sim::EpisodeKind;
  const sim::EpisodeKind kind = kind_of_measure(harm);
  if (harm == sim::harm_index("under_replicated_us") || harm == sim::harm_index("recovery_us")) return false;
  if (harm == sim::harm_index("partitions_harmed")) return !episode.partitions.empty();
  if (!is_client_wait(kind) || !is_client_wait(episode.kind)) return episode.kind == kind;
  const auto is_of_writes = [](sim::EpisodeKind one) { return one == writes_stopped || one == writes_slow; };
  return harm == sim::harm_index("longest_wait_us") || is_of_writes(kind) == is_of_writes(episode.kind);
}

std::vector<sim::Episode> episode_of_limit(const sim::Plan& plan, const sim::Outcome& outcome, std::size_t harm) {
  const bool is_of_reads = sim::kHarmMeasures[harm].sufferer == sim::Sufferer::consumer;
  std::vector<sim::Episode> episodes =
      is_of_reads ? outcome.impact.episodes : reports::joint_episodes(outcome.impact.episodes);
  std::erase_if(episodes, [&](const sim::Episode& one) { return !explains(one, harm); });
  if (episodes.empty() || breach_without_faults(plan, outcome)) return {};
  return {std::ranges::min(episodes, [&](const sim::Episode& a, const sim::Episode& b) {
    const auto is_exact = [&](const sim::Episode& one) { return static_cast<std::size_t>(one.kind) == harm; };
    return is_exact(a) != is_exact(b) ? is_exact(a) : sim::is_worse(a, b);
  })};
}

}  // namespace

std::vector<const sim::Expectation*> broken_limits(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<const sim::Expectation*> limits;
  for (const sim::Check& check : outcome.checks) {
    if (check.subject != sim::Check::Subject::expectation || check.state != sim::CheckState::broken) continue;
    const sim::Expectation& row = plan.expectations[check.row];
    const std::optional<std::size_t> harm = sim::limited_harm(row);
    const auto has_harm = [&](const sim::Expectation* known) { return sim::limited_harm(*known) == harm; };
    if (harm && outcome.impact.harms[*harm].value >= row.least && !model::has_any(limits, has_harm))
      limits.push_back(&row);
  }
  return limits;
}

std::optional<sim::Measure> breach_without_faults(const sim::Plan& plan, const sim::Outcome& outcome) {
  const std::vector<const sim::Expectation*> limits = broken_limits(plan, outcome);
  if (limits.empty() || !is_latency(limits.front()->harm) || plan.config.has_application()) return std::nullopt;
  sim::Plan calm = without_faults(plan);
  calm.expectations.clear();
  const sim::Measure latency = sim::run(calm, {.keep_figures = true}).impact.harms[limits.front()->harm];
  return latency.value > limits.front()->most ? std::optional(latency) : std::nullopt;
}

std::vector<sim::Episode> explained_episodes(const sim::Plan& plan, const sim::Outcome& outcome,
                                             std::string_view kind) {
  constexpr model::Duration kLongStop = model::seconds(3);
  const sim::Impact& impact = outcome.impact;
  const std::vector<const sim::Expectation*> limits = broken_limits(plan, outcome);
  const std::size_t limited = limits.empty() ? 0 : sim::limited_harm(*limits.front()).value_or(0);
  if (kind.empty() && !limits.empty() && limited != sim::harm_index("records_lost"))
    return episode_of_limit(plan, outcome, limited);
  std::vector<sim::Episode> episodes =
      kind.starts_with("reads_") ? impact.episodes : reports::joint_episodes(impact.episodes);
  const auto has_no_acks = [&](model::NodeId client) { return plan.config.producer(client).acks == model::Acks::none; };
  const bool has_long_stop = std::ranges::any_of(
      episodes, [&](const sim::Episode& one) { return sim::is_stop(one.kind) && one.length() >= kLongStop; });
  std::erase_if(episodes, [&](const sim::Episode& one) {
    if (kind.empty() ? has_long_stop && one.kind == sim::EpisodeKind::records_read_again : name_of(one.kind) != kind)
      return true;
    // Only an acknowledged record has a history to trace.
    return one.kind == sim::EpisodeKind::records_lost && !impact.losses.empty() &&
           std::ranges::all_of(one.clients, has_no_acks);
  });
  // A producer with acks=1 has accepted a loss, so the loss of a stricter one says more, even if it is smaller.
  const auto lost_strictly = [&](const sim::Episode& one) {
    return one.kind == sim::EpisodeKind::records_lost && model::has_any(one.clients, [&](model::NodeId client) {
             return plan.config.producer(client).acks == model::Acks::all;
           });
  };
  if (model::has_any(episodes, lost_strictly))
    std::erase_if(episodes, [&](const sim::Episode& one) {
      return one.kind == sim::EpisodeKind::records_lost && !lost_strictly(one);
    });
  if (episodes.empty()) return {};
  std::vector<sim::Episode> explained{std::ranges::min(episodes, sim::is_worse)};
  const Severity severity = severity_of_harm(explained.front().kind);
  const std::optional<sim::Episode> wait = reports::worst_wait(impact);
  if (kind.empty() && (severity == Severity::failed || severity == Severity::duplicated) && wait &&
      sim::is_client_wait(wait->kind))
    explained.push_back(*wait);
  return explained;
}

std::vector<std::size_t> harms_to_cure(const sim::Plan& plan, const sim::Outcome& outcome, std::string_view kind) {
  constexpr std::size_t kMostHarms = 2;
  const auto is_breach = [](const sim::InvariantResult& result) { return result.broken && result.promised; };
  std::vector<std::size_t> harms;
  const auto has_lost_disks = [](const sim::Episode& one) {
    return one.kind == sim::EpisodeKind::metadata_lost && !one.faults.empty();
  };
  if (plan.config.has_application() ||
      (model::has_any(outcome.invariants, is_breach) && !model::has_any(outcome.impact.episodes, has_lost_disks)))
    return harms;
  for (const sim::Expectation* limit : broken_limits(plan, outcome)) {
    if (kind.empty() && harms.size() < kMostHarms) harms.push_back(sim::limited_harm(*limit).value_or(0));
  }
  if (!harms.empty()) return harms;
  for (const sim::Episode& episode : explained_episodes(plan, outcome, kind))
    harms.push_back(static_cast<std::size_t>(episode.kind));
  constexpr std::size_t kReadAgain = sim::harm_index("records_read_again");
  if (kind.empty() && harms.size() == 1 && sim::is_stop(kind_of_measure(harms.front())) &&
      outcome.impact.harms[kReadAgain].value > 0)
    harms.push_back(kReadAgain);
  return harms;
}

sim::EpisodeKind kind_of_measure(std::size_t harm) {
  using enum sim::EpisodeKind;
  if (harm < sim::kEpisodeKinds) return static_cast<sim::EpisodeKind>(harm);
  if (harm == sim::harm_index("records_read_then_lost")) return records_lost;
  if (!is_latency(harm)) return writes_stopped;
  return sim::kHarmMeasures[harm].sufferer == sim::Sufferer::consumer ? reads_slow : writes_slow;
}

}  // namespace remedies
