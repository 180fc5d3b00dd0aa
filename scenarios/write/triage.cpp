#include "scenarios/write/triage.h"

#include <algorithm>
#include <utility>

#include "model/rules/gaps.h"
#include "scenarios/plan/release.h"
#include "scenarios/write/random_cluster.h"
#include "scenarios/write/writer.h"
#include "sim/kernel/boot.h"
#include "sim/search/record.h"

namespace scenarios {
namespace {

// Another release has other timing.
constexpr std::uint64_t kNewestSeeds = 20;

std::string newest_version(bool is_kraft) {
  std::vector<std::string> versions = known_versions();
  std::erase_if(versions, [&](const std::string& one) { return !model::applies_in(modes_of(one), is_kraft); });
  return versions.back();
}

bool has_newest_release(const sim::Plan& plan) {
  return model::release_of(plan.version) == model::release_of(newest_version(plan.config.is_kraft()));
}

// Whether the node ever has a replica of the partition, writes to it or reads it.
bool has_part_in(const sim::Plan& plan, model::NodeId node, model::PartitionId p) {
  const model::ClusterConfig& config = plan.config;
  const auto [topic, number] = config.partitions[index(p)];
  if (config.is_producer(node)) return config.producer(node).topic == topic;
  if (config.is_consumer(node)) return config.consumer(node).topic == topic || config.consumer(node).group_offsets == p;
  const auto assigns_it = [&](const sim::Fault& fault) {
    return fault.partition == p && fault.replicas.contains(node);
  };
  return config.topics[index(topic)].assignment[static_cast<std::size_t>(number)].contains(node) ||
         model::has_any(plan.faults, assigns_it);
}

HitClass tier_in(const sim::Plan& plan, const sim::Outcome& outcome) {
  for (std::size_t i = 0; i < plan.expectations.size(); ++i) {
    const sim::ExpectationResult& result = outcome.expectations[i];
    if (plan.expectations[i].is_invariant() && result.decided && !result.met) return HitClass::absolute;
  }
  HitClass worst = HitClass::finding;
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    const sim::InvariantResult& result = outcome.invariants[i];
    if (!result.broken || !result.promised) continue;
    const model::Invariant& row = model::invariants()[i];
    if (row.is_absolute) return HitClass::absolute;
    const bool follows_gap = model::has_any(outcome.gaps, [&](const model::OpenGap& gap) {
      return gap.what.gap != model::GapId::lost_records && gap.since.us <= result.at.us &&
             shares_scope(plan, gap.what, result.breach);
    });
    if (row.relies_on.is_empty() || (!follows_gap && has_newest_release(plan))) worst = HitClass::strict;
  }
  return worst;
}

Value on_newest_release(const Shrunk& hit) {
  const bool is_kraft = hit.plan.config.is_kraft();
  Value scenario = hit.scenario;
  Value& cluster = member_in(scenario, "cluster");
  member_in(cluster, "version") = string_value(newest_version(is_kraft));
  if (cluster.find("config") != nullptr) erase_member(member_in(cluster, "config"), feature_level_key(is_kraft));
  // A client can be too old for the newest brokers.
  if (scenario.find("clients") != nullptr && !plan_of_tree(scenario)) {
    for (Value& client : member_in(scenario, "clients").items) erase_member(client, "version");
  }
  return scenario;
}

std::optional<Shrunk> strict_hit_on_newest(const Shrunk& hit) {
  const Value scenario = on_newest_release(hit);
  std::optional<sim::Plan> plan = plan_of_tree(scenario);
  for (std::uint64_t i = 0; plan && i < kNewestSeeds; ++i) {
    plan->seed = hit.plan.seed + i;
    sim::fit_boot(*plan);
    // The release's timeouts may be longer than the scenario allows for.
    const sim::Outcome outcome = sim::run(*plan, {.decides_liveness = true});
    const std::optional<sim::Reached> reached = sim::reached_by({}, *plan, outcome);
    if (!reached || tier_in(*plan, outcome) == HitClass::finding) continue;
    plan->until = std::max(plan->until, reached->at);
    return Shrunk{scenario_of(*plan, scenario), *plan, *reached};
  }
  return std::nullopt;
}

Triage shrunk_within_tier(const Shrunk& hit) {
  const HitClass tier = tier_of(hit.plan);
  Shrunk small = shrunk_hit(hit, [&](const Shrunk& smaller) { return tier_of(smaller.plan) < tier; });
  return {tier_of(small.plan), std::move(small)};
}

Triage against_baseline(const Shrunk& hit, const IsKnownFailure& baseline_has) {
  if (baseline_has(hit)) return {HitClass::finding, hit};
  // Fewer faults depend less on exact timing. But the old part of a hit must not excuse a worse part.
  const int severity = sim::severity_of(hit.reached.broken);
  Shrunk small =
      shrunk_hit(hit, [&](const Shrunk& smaller) { return sim::severity_of(smaller.reached.broken) < severity; });
  return {baseline_has(small) ? HitClass::finding : HitClass::regression, std::move(small)};
}

}  // namespace

bool shares_scope(const sim::Plan& plan, const model::GapOpened& gap, const model::Breach& breach) {
  const model::ClusterConfig& config = plan.config;
  const bool is_of_consumer = config.is_consumer(breach.broker);
  const bool is_of_client = is_of_consumer || config.is_producer(breach.broker);
  if (gap.has_partition) {
    if (is_of_consumer && config.consumer(breach.broker).group_offsets == gap.partition) return true;
    return breach.has_partition ? breach.partition == gap.partition
                                : is_of_client && has_part_in(plan, breach.broker, gap.partition);
  }
  if (model::row_of(gap.gap).scope == model::GapScope::cluster || gap.broker == breach.broker) return true;
  if (is_of_consumer && std::ranges::contains(config.members_with(breach.broker), gap.broker)) return true;
  // Any client may ask any broker for metadata.
  return config.is_broker(gap.broker) &&
         (is_of_client || (breach.has_partition && has_part_in(plan, gap.broker, breach.partition)));
}

HitClass tier_of(const sim::Plan& plan) { return tier_in(plan, sim::run(plan, {.decides_liveness = true})); }

bool occurs_without_defects(const Shrunk& hit) {
  Value scenario = hit.scenario;
  erase_member(scenario, "defects");
  std::optional<sim::Plan> plan = plan_of_tree(scenario);
  std::vector<std::string> unseen = hit.reached.broken;
  for (std::uint64_t i = 0; plan && i < kBaselineSeeds && !unseen.empty(); ++i) {
    plan->seed = hit.plan.seed + i;
    sim::fit_boot(*plan);
    const auto reached = sim::reached_by({}, *plan, sim::run(*plan, {.decides_liveness = true}));
    if (!reached) continue;
    for (const std::string& name : reached->broken) std::erase(unseen, name);
  }
  return unseen.empty();
}

Shrunk shrunk_hit(const Shrunk& hit, const IsKnownFailure& is_refused) {
  return shrink(hit.scenario, {}, Shrinks::cluster, FaultsAre::drawn, 0, is_refused, ShrinkEffort::fixed).value_or(hit);
}

Triage triage(const Shrunk& hit, const IsKnownFailure& baseline_has) {
  if (baseline_has && tier_of(hit.plan) != HitClass::absolute) return against_baseline(hit, baseline_has);
  Triage small = shrunk_within_tier(hit);
  if (small.kind != HitClass::finding || has_newest_release(small.hit.plan)) return small;
  const std::optional<Shrunk> newest = strict_hit_on_newest(small.hit);
  return newest ? shrunk_within_tier(*newest) : small;
}

}  // namespace scenarios
