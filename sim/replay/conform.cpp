#include "sim/replay/conform.h"

#include <algorithm>
#include <atomic>
#include <map>
#include <tuple>

#include "model/base/ensure.h"
#include "sim/replay/readers.h"
#include "sim/run/threads.h"

namespace sim {
namespace {

// All lists are in the order of the seeds.
struct JudgedSeeds {
  std::vector<Judgement> strict;
  std::vector<OutcomeComparison> outcomes;
  std::vector<std::vector<RehearsedHarm>> harms;  // those of missing_harms() that the run has
};

// A run that lacks one of the script's faults has not played the scenario, even if it ends like the recording.
void note_untriggered(const Simulated& simulated, OutcomeComparison& comparison) {
  if (!simulated.untriggered) return;
  OutcomeDifference difference;
  difference.kind = OutcomeDifference::Kind::trigger;
  difference.fault = *simulated.untriggered;
  comparison.differences.insert(comparison.differences.begin(), difference);
}

// The outcome's rules take a Handful of lost records for chance, but a loss that every seed predicts is not chance.
void note_missing_loss(const ObservedOutcome& simulated, OutcomeComparison& comparison) {
  if (!comparison.agrees()) return;
  for (const ClientOutcome& client : simulated.clients) {
    OutcomeDifference difference;
    difference.kind = OutcomeDifference::Kind::lost;
    difference.t = simulated.end;
    difference.client = client.client;
    difference.simulated = totals_of(client).lost;
    if (difference.simulated > 0) comparison.differences.push_back(difference);
  }
}

JudgedSeeds judge_seeds(const Recording& recording, const Plan& plan, const std::vector<RehearsedHarm>& missing,
                        const ConformOptions& options) {
  const Reference reference(recording);
  const OutcomeJudge outcome_judge(recording.setup, LossSizes::compared);
  const ObservedOutcome recorded = outcome_of(recording.setup, recording.observed);
  JudgedSeeds judged{std::vector<Judgement>(options.seeds), std::vector<OutcomeComparison>(options.seeds),
                     std::vector<std::vector<RehearsedHarm>>(options.seeds)};
  std::atomic<std::uint64_t> next{0};
  on_threads(static_cast<std::size_t>(std::max(options.jobs, 1)), [&](std::size_t) {
    for (std::uint64_t i = next.fetch_add(1); i < options.seeds; i = next.fetch_add(1)) {
      const Simulated simulated = replay(recording.setup, plan, i + 1, false);
      judged.strict[i] = judge(reference, simulated);
      const ObservedOutcome outcome = outcome_of(recording.setup, simulated.observed);
      judged.outcomes[i] = outcome_judge.compare(recorded, outcome);
      for (const RehearsedHarm harm : missing) {
        if (!has_harm(outcome, harm, recording.setup.config)) continue;
        judged.harms[i].push_back(harm);
        if (harm == RehearsedHarm::loss) note_missing_loss(outcome, judged.outcomes[i]);
      }
      note_untriggered(simulated, judged.outcomes[i]);
    }
  });
  return judged;
}

// A run can have both the harm and the recorded outcome, as with a stall of 3.1 s against a real wait of 2.9 s. The
// prediction then holds within the margins of the comparison.
std::optional<UntestedHarm> first_untested(const std::vector<RehearsedHarm>& missing, const JudgedSeeds& judged) {
  for (const RehearsedHarm harm : missing) {
    UntestedHarm untested{harm, 0};
    bool is_within_margins = false;
    for (std::size_t i = 0; i < judged.harms.size(); ++i) {
      if (std::ranges::count(judged.harms[i], harm) == 0) continue;
      ++untested.seeds;
      if (judged.outcomes[i].agrees()) is_within_margins = true;
    }
    if (!is_within_margins) return untested;
  }
  return std::nullopt;
}

std::int64_t share_of(std::uint64_t part, std::uint64_t all) {
  return part == 0 ? 0 : std::max<std::int64_t>(1, static_cast<std::int64_t>(part * 1000 / all));
}

OutcomeAgreement agreement_of(const std::vector<OutcomeComparison>& outcomes) {
  const auto closest = std::ranges::min_element(outcomes, {}, [](const OutcomeComparison& one) {
    return std::tuple(one.differences.size(), one.agrees() ? 0 : -one.differences.front().t, one.largest.size());
  });
  const auto seeds = static_cast<std::uint64_t>(std::ranges::count_if(outcomes, &OutcomeComparison::agrees));
  return {seeds, share_of(seeds, outcomes.size()), static_cast<std::uint64_t>(closest - outcomes.begin()) + 1,
          *closest};
}

std::vector<std::string> not_shown_by(const Recording& recording) {
  const Observed& observed = recording.observed;
  const auto lacks_counts = [](const ClientResult& client) {
    return std::ranges::any_of(
        client.partitions, [](const ClientPartition& one) { return one.duplicated.empty() || one.reordered.empty(); });
  };
  const auto lacks_wait = [](const ClientResult& client) { return !client.partitions.empty() && !client.slowest; };
  std::vector<std::string> parts;
  if (recording.setup.settling == 0 && !observed.clients.empty()) parts.emplace_back("records of the last 2 s");
  if (std::ranges::any_of(observed.clients, lacks_counts)) parts.emplace_back("duplicates and order");
  if (std::ranges::any_of(observed.clients, lacks_wait)) parts.emplace_back("the longest waits");
  if (std::ranges::any_of(observed.readers, [](const ReaderResult& reader) { return !reader.checked; }))
    parts.emplace_back("which records consumers read");
  if (!std::ranges::all_of(observed.readers, shows_stays)) parts.emplace_back("where consumers read");
  if (recording.setup.is_rehearsal && !recording.setup.script)
    parts.emplace_back("the scenario's triggers and prediction");
  return parts;
}

// --- the race that makes a recording rare --------------------------------------------------------

constexpr Millis kFollowsAtOnce = 1'000;  // a controller's answer to a broker's coming or going

std::string role_of(const StoryFact& fact, const model::ClusterConfig& config) {
  const std::string broker = config.name_of(fact.node);
  if (fact.kind == StoryFact::Kind::broker_unregistered) {
    return "the session expiry of " + broker + " (its last ping and ZooKeeper's tick decide the second)";
  }
  if (fact.kind == StoryFact::Kind::broker_changed && fact.fenced == true) {
    return "the session of " + broker + " (its last heartbeat decides when the controller considers it dead)";
  }
  if (fact.kind == StoryFact::Kind::broker_changed) {
    return "the heartbeats of " + broker + " (when it has read the metadata log, against their interval)";
  }
  if (fact.kind == StoryFact::Kind::leader_change) {
    return "the election of the quorum's leader (fetch and election timeouts are random)";
  }
  if (fact.kind == StoryFact::Kind::broker_registered && config.is_kraft()) {
    return "the registration of " + broker + " (its attempts against the session of its earlier incarnation)";
  }
  if (fact.kind == StoryFact::Kind::broker_registered) {
    return "the registration of " + broker + " (its reconnect attempts against the expiry of its old session)";
  }
  return "the election of the controller (the first broker to create /controller)";
}

// What decides a story fact: the broker that came or went just before it, the leader's own check, or the follower.
std::string cause_of(const StoryFact& fact, const Recording& recording) {
  const model::ClusterConfig& config = recording.setup.config;
  const bool is_partition = fact.kind == StoryFact::Kind::partition_state;
  if (!is_partition && fact.kind != StoryFact::Kind::controller_epoch) {
    return role_of(fact, config);
  }
  for (const CountedFact& counted : story_after_zero(recording.observed)) {
    const bool is_fact = counted.own_check && counted.fact.t == fact.t && fact.kind == counted.fact.kind &&
                         counted.fact.partition == fact.partition;
    if (is_fact) return "the leader's ISR check (its phase against the follower's last caught-up time)";
  }
  const StoryFact* before = nullptr;
  for (const StoryFact& other : recording.observed.story) {
    if (other.kind == StoryFact::Kind::partition_state || other.kind == fact.kind) continue;
    if (other.t <= fact.t && fact.t - other.t <= kFollowsAtOnce) before = &other;
  }
  if (before != nullptr) return role_of(*before, config);
  if (fact.kind == StoryFact::Kind::controller_epoch) return role_of(fact, config);
  return "replication (when a follower has caught up, against the leader's changes of the ISR)";
}

std::string cause_of(const Miss& miss, const Recording& recording) {
  switch (miss.kind) {
    case Miss::Kind::boot:
      return recording.setup.config.is_kraft() ? "the boot (which controller wins the first election)"
                                               : "the boot (which broker becomes controller)";
    case Miss::Kind::differs:
    case Miss::Kind::absent:
    case Miss::Kind::late:
      return cause_of(*miss.recorded, recording);
    case Miss::Kind::extra:
      return cause_of(*miss.simulated, recording);
    case Miss::Kind::failed_starts:
      return "a restart (it registers before or after its old session has expired)";
    case Miss::Kind::log_epochs:
      return "replication (whether a record is appended before the next leader epoch)";
    case Miss::Kind::missing_records:
      return "replication (what was acknowledged and not yet copied)";
    case Miss::Kind::duplicated_records:
    case Miss::Kind::reordered_records:
      return "the producer's retries (whether a request was appended before its answer was lost)";
    case Miss::Kind::reader_stay:
    case Miss::Kind::reader_silence:
      return "the consumer's route to a replica (its back-off, metadata refresh and preferred replica)";
    case Miss::Kind::silence:
      break;
  }
  return "the producer's route to the new leader (its time-outs, back-off and metadata refresh)";
}

struct SeedCounts {
  std::uint64_t seeds = 0;
  Miss like;
  std::optional<Millis> earliest, latest;  // where those runs have it
};

// "the session expiry of b2 (...): 62 % of the seeds part from the recording first at b2 unregistered at 15.875,
// theirs between 13.1 and 17.9". A seed counts for the first thing in which it parts, since the rest follows.
std::string race_text(const std::vector<Judgement>& judgements, const Recording& recording) {
  const model::ClusterConfig& config = recording.setup.config;
  std::map<std::string, SeedCounts> tallies;
  for (const Judgement& judgement : judgements) {
    if (judgement.reproduces()) continue;
    const Miss& miss = first_miss(judgement);
    SeedCounts& tally =
        tallies[name_of(miss, config) + recorded_time_text(miss.kind == Miss::Kind::extra ? 0 : miss.t)];
    if (tally.seeds++ == 0) tally.like = miss;
    if (!miss.simulated) continue;
    tally.earliest = std::min(tally.earliest.value_or(miss.simulated->t), miss.simulated->t);
    tally.latest = std::max(tally.latest.value_or(miss.simulated->t), miss.simulated->t);
  }
  const auto top = std::max_element(tallies.begin(), tallies.end(),
                                    [](const auto& a, const auto& b) { return a.second.seeds < b.second.seeds; });
  ENSURE(top != tallies.end());
  const SeedCounts& tally = top->second;
  std::string text = cause_of(tally.like, recording) + ": " + std::to_string(tally.seeds * 100 / judgements.size()) +
                     " % of the seeds first diverge from the recording at " + name_of(tally.like, config) + " at " +
                     recorded_time_text(tally.like.t);
  if (tally.earliest) {
    text += ", where their times are between " + recorded_time_text(*tally.earliest) + " and " +
            recorded_time_text(*tally.latest);
  }
  return text;
}

}  // namespace

std::string_view name_of(ConformStatus status) {
  switch (status) {
    case ConformStatus::reproduced:
      return "reproduced";
    case ConformStatus::refuted:
      return "refuted";
    case ConformStatus::not_supported:
      break;
  }
  return "not_supported";
}

std::size_t best_of(const std::vector<Judgement>& judgements) {
  const auto rank = [](const Judgement& j) {
    return std::tuple(!j.reproduces(), !j.story_ok, ~j.prefix, j.late, j.misses.size());
  };
  std::size_t best = 0;
  for (std::size_t i = 1; i < judgements.size(); ++i) {
    if (rank(judgements[i]) < rank(judgements[best])) best = i;
    if (judgements[best].reproduces()) break;
  }
  return best;
}

std::optional<std::string> refutation_of(const Recording& recording, std::uint64_t seeds) {
  const Plan plan = replay_plan(recording.setup);
  const Reference reference(recording);
  std::vector<Judgement> judgements;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    judgements.push_back(judge(reference, replay(recording.setup, plan, seed, false)));
    if (judgements.back().reproduces()) return std::nullopt;
  }
  const Judgement& closest = judgements[best_of(judgements)];
  return text_of(first_miss(closest), recording.setup.config,
                 "the closest run (seed " + std::to_string(closest.seed) + ")");
}

Conformance conform(const Recording& recording, const ConformOptions& options) {
  Conformance result;
  if (!recording.not_supported.empty()) {
    result.reason = recording.not_supported;
    return result;
  }
  if (!recording.setup.starts.empty() && nothing_comes_up(recording.setup)) {
    result.reason = "no process starts before the end of this recording, so there is nothing to compare";
    return result;
  }
  const Plan plan = replay_plan(recording.setup);
  result.has_run = true;
  if (!recording.has_observations) {
    result.reason = "the file holds no observations to check against";
    result.simulated = replay(recording.setup, plan, options.shown.value_or(1), true);
    result.judgement.seed = result.simulated.seed;
    return result;
  }
  ENSURE(options.seeds > 0);
  const ObservedOutcome recorded = outcome_of(recording.setup, recording.observed);
  const std::vector<RehearsedHarm> missing = missing_harms(recording.setup, recorded);
  const JudgedSeeds judged = judge_seeds(recording, plan, missing, options);
  const std::vector<Judgement>& judgements = judged.strict;
  result.outcome = agreement_of(judged.outcomes);
  if (result.outcome.seeds > 0) result.outcome.untested = first_untested(missing, judged);
  result.outcome.handfuls = handfuls_of(recording.setup.config, recorded);
  result.outcome.not_compared = not_shown_by(recording);
  result.seeds_tried = options.seeds;
  for (const Judgement& judgement : judgements) result.reproducing += judgement.reproduces() ? 1U : 0U;
  result.status = result.reproducing > 0 ? ConformStatus::reproduced : ConformStatus::refuted;
  result.share = share_of(result.reproducing, options.seeds);
  if (result.reproducing > 0 && result.share < kCommonShare) result.race = race_text(judgements, recording);
  const std::uint64_t shown = options.shown.value_or(judgements[best_of(judgements)].seed);
  result.simulated = replay(recording.setup, plan, shown, true);
  result.judgement = judge(Reference(recording), result.simulated);
  if (!result.judgement.misses.empty()) {
    const std::string seed = std::to_string(shown);
    const std::string run = options.shown ? "the run of seed " + seed : "the closest run (seed " + seed + ")";
    result.first_difference = text_of(first_miss(result.judgement), recording.setup.config, run);
  }
  return result;
}

}  // namespace sim
