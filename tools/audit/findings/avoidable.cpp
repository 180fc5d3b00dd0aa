#include "tools/audit/findings/avoidable.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/write/writer.h"
#include "tools/audit/findings/evidence.h"
#include "tools/audit/findings/fix_trial.h"
#include "tools/audit/findings/remedies.h"
#include "tools/remedies/design_rules.h"

namespace scenarios {
namespace {

using Keys = std::set<std::string>;

constexpr std::int32_t kSoundMinimum = 2;

// The fixes leave a minimum of 1 on two brokers, and a minimum of 3 on four replicas. The sound configuration has 2.
void use_sound_minimum(const sim::Risk& risk, model::TopicConfig& topic, sim::Fix& fix) {
  const std::int32_t now = topic.min_insync_replicas;
  const std::int32_t wanted = risk.effect == sim::Effect::loss
                                  ? std::max(now, std::min(kSoundMinimum, remedies::fewest_replicas(topic)))
                                  : std::min(now, kSoundMinimum);
  if (wanted == now) return;
  topic.min_insync_replicas = wanted;
  fix.remedies.insert(sim::Remedy::min_insync_replicas);
  fix.min_insync_replicas = {wanted};
  fix.lowers_min_insync_replicas = fix.lowers_min_insync_replicas || wanted < now;
}

sim::Fix use_sound_settings(const sim::Risk& risk, const std::vector<bool>& partitions, const AuditInput& input,
                            AuditedCluster& cluster) {
  using enum sim::Remedy;
  sim::Fix fix =
      apply_remedies({restore_replicas, persistent_storage, more_replicas, min_insync_replicas, clean_elections},
                     partitions, {.keeps_three_replicas = true}, input, cluster);
  for (model::TopicConfig& topic : cluster.plan.config.topics) {
    if (is_selected(topic, partitions)) use_sound_minimum(risk, topic, fix);
  }
  return fix;
}

// A lost disk destroys the metadata of a single controller with any storage, so there the failures must be the same.
bool shows_harm(const TriedProbe& tried, const sim::AuditFinding& finding) {
  return std::ranges::any_of(tried.risks, [&](const auto& row) {
    const auto is_same = [&](std::size_t i) { return failure_words(tried.attempts[i]) == finding.failures; };
    return sim::is_same_harm(row.first, finding.risk) &&
           (finding.risk.cause != sim::RiskCause::lost_metadata || model::has_any(row.second, is_same));
  });
}

bool cures_a_partition(const Survey& before, const Survey& after, const sim::AuditFinding& finding) {
  std::set<model::PartitionId> harmed;
  for (const Surveyed& one : before) {
    if (one.tried->risks.contains(finding.risk))
      harmed.insert(one.members.partitions.begin(), one.members.partitions.end());
  }
  const auto was_harmed = [&](model::PartitionId p) { return harmed.contains(p); };
  return model::has_any(after, [&](const Surveyed& one) {
    return !shows_harm(*one.tried, finding) && model::has_any(one.members.partitions, was_harmed);
  });
}

// Returns the timeouts that the servers and the clients set, and removes those among `reset`.
void reset_timeouts(Value& part, const Keys& reset, Keys& found) {
  for (Value& item : part.items) reset_timeouts(item, reset, found);
  for (Member& member : part.members) {
    // A topic or a rack can have any name.
    if (member.key == "topics" || member.key == "racks") continue;
    if (is_timeout(member.key)) found.insert(member.key);
    reset_timeouts(member.value, reset, found);
  }
  std::erase_if(part.members, [&](const Member& member) { return reset.contains(member.key); });
}

// Any other timeout gives other runs, so a search can miss a harm by luck. That happens to a race that is seldom lost,
// and to a pair of failures, which can destroy two copies at any pace.
bool may_depend_on_timeouts(const sim::AuditFinding& finding) {
  constexpr std::int32_t kSeldom = sim::kRaceSeeds / 10;  // all seeds miss a race with this rate once in 37,000 times
  if (finding.lost_races > 0 && finding.lost_races < kSeldom) return false;
  return finding.risk.effect != sim::Effect::loss || finding.risk.failures < 2;
}

std::optional<sim::Fix> default_timeouts_for(const FixTrial& sound, const FoundRisk& found, Surveyor& surveyor) {
  const sim::Risk& risk = found.finding.risk;
  const auto try_defaults = [&](const Keys& keys) -> std::optional<sim::Fix> {
    FixTrial trial = sound;
    Keys ignored;
    reset_timeouts(trial.cluster.scenario, keys, ignored);
    trial.fix.remedies.insert(sim::Remedy::default_timeouts);
    trial.fix.timeouts = keys;
    // A default can do harm beside another timeout that the user has chosen, as a session beside a slow heartbeat.
    const auto is_harm = [](const sim::Risk& other) { return sim::is_finding(other) && other.failures == 0; };
    if (!run_trial(trial, *found.in, risk, surveyor) || !removes(trial.fix, risk) || adds_risk(trial.fix, is_harm))
      return std::nullopt;
    return std::move(trial.fix);
  };
  Keys all;
  Value scenario = sound.cluster.scenario;
  reset_timeouts(scenario, {}, all);
  std::optional<sim::Fix> best = all.empty() ? std::nullopt : try_defaults(all);
  for (const std::string& key : all) {
    if (!best || best->timeouts.size() == 1) break;
    Keys fewer = best->timeouts;
    fewer.erase(key);
    if (std::optional<sim::Fix> fix = try_defaults(fewer)) best = std::move(fix);
  }
  return best;
}

// Before Kafka 2.1, a producer does not retry by default.
std::optional<sim::Fix> more_retries_for(FixTrial trial, const FoundRisk& found, Surveyor& surveyor) {
  for (Value& client : member_in(trial.cluster.scenario, "clients").items)
    member_in(member_in(client, "config"), "retries") = integer_value(INT32_MAX);
  trial.fix.remedies = {sim::Remedy::more_retries};
  const sim::Risk& risk = found.finding.risk;
  if (!run_trial(trial, *found.in, risk, surveyor) || !removes(trial.fix, risk)) return std::nullopt;
  return std::move(trial.fix);
}

}  // namespace

bool is_sound(const sim::Fix& fix) {
  using enum sim::Remedy;
  return std::ranges::all_of(fix.remedies, [&](sim::Remedy remedy) {
    if (remedy == more_replicas) return std::cmp_less_equal(fix.replicas, remedies::kUsualCopies);
    if (remedy == min_insync_replicas) return !fix.min_insync_replicas.contains(1);
    return remedy == restore_replicas || remedy == persistent_storage || remedy == clean_elections ||
           remedy == acks_all || remedy == default_timeouts;
  });
}

std::optional<sim::Fix> sound_change_for(const FoundRisk& found, const AuditInput& input, Surveyor& surveyor) {
  const sim::Risk& risk = found.finding.risk;
  FixTrial trial = trial_of(*found.in, found.partitions, risk, input);
  if (risk.cause == sim::RiskCause::impatient_producer)
    return default_timeouts_for(trial, found, surveyor).or_else([&] {
      return more_retries_for(trial, found, surveyor);
    });
  trial.fix = use_sound_settings(risk, trial.partitions, input, trial.cluster);
  trial.fix.is_of_quorum = sim::is_of_quorum(risk.cause);
  if (!trial.fix.remedies.empty()) {
    const std::optional<Survey> after = run_trial(trial, *found.in, risk, surveyor);
    if (after && cures_a_partition(found.in->survey, *after, found.finding)) return std::move(trial.fix);
  }
  return may_depend_on_timeouts(found.finding) ? default_timeouts_for(trial, found, surveyor) : std::nullopt;
}

}  // namespace scenarios
