#include "sim/why/tested_waits.h"

#include <algorithm>

#include "sim/kernel/fault_moment.h"
#include "sim/run/budget.h"
#include "sim/run/event_limit.h"
#include "sim/run/impact/diagnosis.h"

namespace sim {
namespace {

// Returns how long the other episode has the same harm for the same clients or partitions.
model::Duration shared_harm(const Episode& episode, const Episode& other) {
  const auto meet = [](const auto& a, const auto& b) {
    return a.empty() || std::ranges::find_first_of(a, b) != a.end();
  };
  const bool is_same = family_of(other.kind) == family_of(episode.kind) && meet(episode.clients, other.clients) &&
                       meet(episode.partitions, other.partitions);
  const model::Duration shared = std::min(other.until, episode.until) - std::max(other.from, episode.from);
  return is_same ? std::max(shared, model::Duration{}) : model::Duration{};
}

model::Duration time_guessed(const Episode& episode, PhaseKind kind) {
  model::Duration sum;
  for (const Phase& phase : episode.phases) {
    if (phase.is_guess && phase.kind == kind) sum = sum + (phase.until - phase.from);
  }
  return sum;
}

// The state of the cluster proves these waits, however they will end.
bool is_seen(PhaseKind kind) {
  using enum PhaseKind;
  return kind == eligible_replica || kind == isr_growth || kind == quorum_majority || kind == topic_creation ||
         kind == client_error;
}

bool needs_longer_run(const Episode& episode) {
  if (episode.ended || episode.phases.empty()) return false;
  return !is_seen(episode.phases.back().kind) || std::ranges::any_of(episode.phases, &Phase::is_guess);
}

// A changed or longer run may meet a node that repeats its work without a pause.
std::optional<std::vector<Episode>> episodes_within(std::uint64_t events, Plan plan) {
  plan.expectations.clear();
  auto ran = run_within(events, plan, {.keep_figures = true});
  auto* outcome = std::get_if<Outcome>(&ran);
  return outcome == nullptr ? std::nullopt : std::optional(std::move(outcome->impact.episodes));
}

// Removes what a wait of that kind and length is blamed on.
void relieve(PhaseKind kind, model::Duration wait, Plan& plan) {
  for (Bandwidth& machine : plan.links.bandwidths) {
    if (kind == PhaseKind::network_limit) machine.network = 0;
    if (kind == PhaseKind::disk_limit) machine.disk = 0;
  }
  if (kind != PhaseKind::metadata_age) return;
  // A client may ask a broker with old metadata, so it needs several attempts within the wait.
  constexpr std::int64_t kAttempts = 8;
  const auto shorten = [&](model::Duration& age) {
    age = std::min(age, std::max(std::min(age, wait) / kAttempts, kNoticed));
  };
  for (model::ProducerConfig& producer : plan.config.producers) shorten(producer.metadata_max_age);
  for (model::ConsumerConfig& consumer : plan.config.consumers) shorten(consumer.metadata_max_age);
}

// Under a lasting overload, the next limit keeps the records late, although they wait much less.
bool is_relieved(const Episode& episode, model::Duration guessed, const std::vector<Episode>& others) {
  model::Duration longest_wait;
  for (const Episode& other : others) {
    if (shared_harm(episode, other).us > 0) longest_wait = std::max(longest_wait, other.longest_wait);
  }
  return (episode.length() - time_in_harm(episode, others)) * 4 >= guessed ||
         (!is_stop(episode.kind) && longest_wait * 4 <= episode.longest_wait * 3);
}

void confirm_guesses(PhaseKind kind, std::uint64_t events, Plan plan, std::vector<Episode>& episodes) {
  model::Duration longest;
  Time until;
  for (const Episode& episode : episodes) {
    longest = std::max(longest, time_guessed(episode, kind));
    if (time_guessed(episode, kind).us > 0) until = std::max(until, episode.until + kLate);
  }
  if (longest < kNoticed) return;
  plan.until = std::min(plan.until, until);
  relieve(kind, longest, plan);
  const std::optional<std::vector<Episode>> relieved = episodes_within(events, std::move(plan));
  if (!relieved) return;
  for (Episode& episode : episodes) {
    const model::Duration guessed = time_guessed(episode, kind);
    if (guessed.us == 0 || !is_relieved(episode, guessed, *relieved)) continue;
    for (Phase& phase : episode.phases) phase.is_guess = phase.is_guess && phase.kind != kind;
  }
}

// The episode keeps its own phases where the longer one has none.
void take_phases(const Episode& longer, Episode& episode) {
  std::vector<Phase> phases;
  const auto take = [&](const std::vector<Phase>& source, Time from, Time until) {
    for (Phase phase : source) {
      phase.from = std::max({phase.from, from, episode.from});
      phase.until = std::min({phase.until, until, episode.until});
      if (phase.from < phase.until) append_phase(phases, phase);
    }
  };
  take(episode.phases, episode.from, longer.from);
  take(longer.phases, longer.from, longer.until);
  take(episode.phases, longer.until, episode.until);
  episode.phases = std::move(phases);
}

}  // namespace

EpisodeKind family_of(EpisodeKind kind) {
  if (kind == EpisodeKind::writes_slow) return EpisodeKind::writes_stopped;
  return kind == EpisodeKind::reads_slow || kind == EpisodeKind::lag_growing ? EpisodeKind::reads_stopped : kind;
}

model::Duration time_in_harm(const Episode& episode, const std::vector<Episode>& others) {
  Ranges times;
  for (const Episode& other : others) {
    if (shared_harm(episode, other).us > 0)
      times.add(std::max(other.from, episode.from).us, std::min(other.until, episode.until).us);
  }
  return {times.count()};
}

void test_waits(const Plan& plan, Outcome& outcome) {
  // Each of these reruns first repeats the run itself.
  const std::uint64_t cost = cost_of(plan, outcome), events = cost + Budget(Work::proof, plan, cost).left();
  std::vector<Episode>& episodes = outcome.impact.episodes;
  // Without a fault or after the end, a real application would have sent other requests.
  if (plan.config.has_application()) return;
  const auto confirm = [&](const Plan& tested, std::vector<Episode>& found) {
    for (const PhaseKind kind : {PhaseKind::network_limit, PhaseKind::disk_limit, PhaseKind::metadata_age})
      confirm_guesses(kind, events, tested, found);
  };
  if (std::ranges::none_of(episodes, needs_longer_run)) return confirm(plan, episodes);
  const Plan longer = with_later_end(plan, longest_workaround(plan.config) + kLate);
  std::optional<std::vector<Episode>> continued;
  if (cost_until(longer.until, plan, outcome) <= events + events / 4) continued = episodes_within(events, longer);
  outcome.has_skipped_proofs |= !continued;
  if (!continued) return confirm(plan, episodes);
  std::erase_if(*continued, [&](const Episode& one) { return one.from >= plan.until || one.phases.empty(); });
  confirm(longer, *continued);
  for (Episode& episode : episodes) {
    if (episode.ended && std::ranges::none_of(episode.phases, &Phase::is_guess)) continue;
    const auto rank = [&](const Episode& other) { return std::pair(shared_harm(episode, other), other.length()); };
    const auto same = std::ranges::max_element(*continued, {}, rank);
    if (same == continued->end() || shared_harm(episode, *same).us == 0) continue;
    take_phases(*same, episode);
  }
}

}  // namespace sim
