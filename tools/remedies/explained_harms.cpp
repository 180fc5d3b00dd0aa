#include "tools/remedies/explained_harms.h"

#include <algorithm>

#include "reports/run/impact_words.h"
#include "reports/story/waits.h"
#include "sim/run/record_guards.h"
#include "tools/remedies/safety.h"

namespace remedies {
namespace {

std::string_view kind_of_broken_limit(const sim::Plan& plan, const sim::Outcome& outcome) {
  for (const sim::Check& check : outcome.checks) {
    if (check.subject != sim::Check::Subject::expectation || check.state != sim::CheckState::broken) continue;
    for (const sim::Episode& episode : outcome.impact.episodes) {
      if (sim::limited_harm(plan.expectations[check.row]) == static_cast<std::size_t>(episode.kind))
        return name_of(episode.kind);
    }
  }
  return "";
}

}  // namespace

std::vector<sim::Episode> explained_episodes(const sim::Plan& plan, const sim::Outcome& outcome,
                                             std::string_view kind) {
  const sim::Impact& impact = outcome.impact;
  if (kind.empty() && impact.losses.empty()) kind = kind_of_broken_limit(plan, outcome);
  std::vector<sim::Episode> episodes =
      kind.starts_with("reads_") ? impact.episodes : reports::joint_episodes(impact.episodes);
  const auto has_no_acks = [&](model::NodeId client) { return plan.config.producer(client).acks == model::Acks::none; };
  std::erase_if(episodes, [&](const sim::Episode& one) {
    if (!kind.empty() && name_of(one.kind) != kind) return true;
    // The verdict counts acknowledged records, and acks=0 has none.
    return one.kind == sim::EpisodeKind::records_lost && !impact.losses.empty() &&
           std::ranges::all_of(one.clients, has_no_acks);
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

std::vector<sim::EpisodeKind> harms_to_cure(const sim::Plan& plan, const sim::Outcome& outcome, std::string_view kind) {
  const auto is_breach = [](const sim::InvariantResult& result) { return result.broken && result.promised; };
  std::vector<sim::EpisodeKind> harms;
  if (plan.config.has_application() || model::has_any(outcome.invariants, is_breach)) return harms;
  std::ranges::transform(explained_episodes(plan, outcome, kind), std::back_inserter(harms), &sim::Episode::kind);
  return harms;
}

}  // namespace remedies
