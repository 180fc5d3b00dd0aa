#include "tools/audit/findings/findings.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "model/base/stable_sort.h"
#include "tools/audit/findings/evidence.h"
#include "tools/audit/search/loss_causes.h"

namespace scenarios {
namespace {

// The cases in which a partition has a risk.
struct Presence {
  std::uint64_t releases = 0;  // a bit for each release that has it without a variation
  std::set<Variation> variations;
};
using Presences = std::map<sim::Risk, std::map<model::PartitionId, Presence>>;

// Each release has the same partitions.
const model::ClusterConfig& config_of(const AuditInput& input) { return input.releases[input.usual].plan.config; }

bool loses_without_variation(const Presences& presences, model::PartitionId partition) {
  return std::any_of(presences.begin(), presences.end(), [&](const auto& row) {
    const auto found = row.second.find(partition);
    return row.first.effect == sim::Effect::loss && found != row.second.end() && found->second.releases != 0;
  });
}

void add_presence(const AuditCase& one, const sim::Risk& risk, model::PartitionId partition, Presences& presences) {
  if (one.variation == Variation::none) {
    presences[risk][partition].releases |= std::uint64_t{1} << one.release;
    return;
  }
  if (one.variation == Variation::offline) {
    if (risk.failures == 0 && !sim::is_of_quorum(risk.cause)) presences[risk][partition].releases = UINT64_MAX;
    return;
  }
  // A variation tries other pairs, so it may name another cause for a loss that does not depend on the variation.
  const bool is_pair = risk.failures >= 2 && risk.effect == sim::Effect::loss;
  if (!is_pair || !loses_without_variation(presences, partition))
    presences[risk][partition].variations.insert(one.variation);
}

Presences presences_in(const AuditCases& cases, std::size_t partitions) {
  Presences presences;
  for (const AuditCase& one : cases.all) {
    std::set<sim::Risk> of_quorum;
    for (const Surveyed& surveyed : one.survey) {
      for (const auto& [risk, witnesses] : surveyed.tried->risks) {
        if (sim::is_of_quorum(risk.cause)) of_quorum.insert(risk);
        if (risk.cause == sim::RiskCause::partial_cut) continue;
        for (const model::PartitionId p : surveyed.members.partitions) add_presence(one, risk, p, presences);
      }
    }
    for (const sim::Risk& risk : of_quorum) {
      for (std::size_t p = 0; p < partitions; ++p) add_presence(one, risk, model::partition_id(p), presences);
    }
  }
  return presences;
}

// The releases whose search could have found the risk.
std::uint64_t judges_of(const sim::Risk& risk, const AuditCases& cases) {
  std::uint64_t judges = 0;
  for (const AuditCase& one : cases.all) {
    if (one.variation == Variation::none && (risk.failures < 2 || one.depth >= Depth::thorough))
      judges |= std::uint64_t{1} << one.release;
  }
  return judges;
}

std::string assumption_of(const Presence& presence, std::uint64_t judges, const AuditInput& input) {
  if (presence.releases == 0) {
    if (presence.variations.contains(Variation::reassigned)) return "the running reassignment completes";
    if (presence.variations.contains(Variation::controllers_spread)) return "the controllers are in the brokers' racks";
    if (presence.variations.contains(Variation::controllers_together)) return "all controllers are in one rack";
    if (presence.variations.contains(Variation::brokers_together)) return "the brokers without a known rack share one";
    return "one of the placements that Kafka may choose";
  }
  std::uint64_t eligible = 0;
  std::uint64_t kraft = 0;
  for (std::size_t i = 0; i < input.releases.size(); ++i) {
    if (has_eligible_leader_replicas(input.releases[i].plan)) eligible |= std::uint64_t{1} << i;
    if (input.releases[i].plan.config.is_kraft()) kraft |= std::uint64_t{1} << i;
  }
  const std::uint64_t found = presence.releases & judges;
  if (found == judges) return "";
  if (found == 0) return releases_text(input, presence.releases);
  if (found == (judges & ~eligible)) return "eligible leader replicas are off";
  if (found == (judges & eligible)) return "eligible leader replicas are on";
  if (found == (judges & kraft)) return "KRaft mode";
  if (found == (judges & ~kraft)) return "ZooKeeper mode";
  return releases_text(input, presence.releases);
}

// Partitions with the same key share a finding.
struct GroupKey {
  sim::Risk risk;
  int assumed = 0;  // 0: nothing, 1: the release, 2: a variation
  bool is_accepted = false;
  auto operator<=>(const GroupKey&) const = default;
};
struct Group {
  Presence presence;
  std::vector<bool> partitions;
};

// A release that was tried with few pairs shows with every replica what the others show with two failures.
bool needs_fewer_failures(const Presences& presences, const sim::Risk& risk, model::PartitionId partition) {
  const auto fewer = presences.find({2, risk.effect, risk.cause});
  return risk.failures > 2 && fewer != presences.end() && fewer->second.contains(partition);
}

std::map<GroupKey, Group> groups_in(const AuditCases& cases, const AuditInput& input) {
  const model::ClusterConfig& config = config_of(input);
  const Presences presences = presences_in(cases, config.partitions.size());
  std::map<GroupKey, Group> groups;
  // A variation tries only racks, so it does not know that a single crash does as much.
  const bool has_fragile_quorum = presences.contains({1, sim::Effect::no_leader, sim::RiskCause::small_quorum});
  for (const auto& [risk, partitions] : presences) {
    if (has_fragile_quorum && risk.cause == sim::RiskCause::quorum_in_rack) continue;
    const std::uint64_t judges = judges_of(risk, cases);
    for (const auto& [p, presence] : partitions) {
      const std::string& topic = config.topic_of(p).name;
      // Brokers write the offsets themselves, always with acks=all.
      if (sim::is_of_producer(risk.cause) && topic == sim::kConsumerOffsets) continue;
      if (risk.cause == sim::RiskCause::impatient_producer && !input.has_producer) continue;
      if ((presence.releases & judges) == 0 && needs_fewer_failures(presences, risk, p)) continue;
      const int by_release = (presence.releases & judges) == judges ? 0 : 1;
      Group& group = groups[{risk, presence.releases == 0 ? 2 : by_release,
                             !sim::is_of_quorum(risk.cause) && input.accepted_topics.contains(topic)}];
      group.partitions.resize(config.partitions.size());
      group.partitions[index(p)] = true;
      group.presence.releases |= presence.releases;
      group.presence.variations.insert(presence.variations.begin(), presence.variations.end());
    }
  }
  return groups;
}

sim::TopicRole role_of(const std::string& topic, const AuditInput& input) {
  if (topic == sim::kConsumerOffsets) return sim::TopicRole::offsets;
  if (topic.starts_with("__")) return sim::TopicRole::internal;
  return input.knowledge.has_made_up_topic ? sim::TopicRole::made_up : sim::TopicRole::of_user;
}

// The attempts of one case that show the risk in the group's partitions, the likeliest first.
std::vector<ChosenAttempt> witnesses_in(const AuditCase& one, const sim::Risk& risk, const Group& group) {
  std::vector<ChosenAttempt> witnesses;
  for (const Surveyed& surveyed : one.survey) {
    const auto found = surveyed.tried->risks.find(risk);
    const auto is_in_group = [&](model::PartitionId p) { return group.partitions[index(p)]; };
    if (found == surveyed.tried->risks.end() || !model::has_any(surveyed.members.partitions, is_in_group)) continue;
    for (const std::size_t i : found->second) witnesses.push_back({surveyed.tried, &surveyed.tried->attempts[i]});
  }
  // An attempt with an unclean election would not show what another cause does by itself.
  const auto is_mixed = [&](const ChosenAttempt& witness) {
    return risk.cause != sim::RiskCause::unclean_election &&
           witness.attempt->loss_causes.contains(sim::RiskCause::unclean_election);
  };
  if (!std::all_of(witnesses.begin(), witnesses.end(), is_mixed)) std::erase_if(witnesses, is_mixed);
  model::stable_sort(witnesses, [](const ChosenAttempt& a, const ChosenAttempt& b) {
    return sim::is_likelier(a.of->probe.plan, *a.attempt, b.of->probe.plan, *b.attempt);
  });
  return witnesses;
}

// Prefers the worst release, and otherwise a newer one, without a variation.
const AuditCase& case_that_shows(const sim::Risk& risk, const Group& group, const AuditCases& cases) {
  const AuditCase* best = nullptr;
  const auto preference = [&](const AuditCase& one) {
    return std::tuple(one.variation == Variation::none, one.variation == Variation::reassigned,
                      one.variation == Variation::controllers_spread, one.release == cases.worst, one.depth,
                      one.release);
  };
  for (const AuditCase& one : cases.all) {
    if ((best == nullptr || preference(one) > preference(*best)) && !witnesses_in(one, risk, group).empty())
      best = &one;
  }
  ENSURE(best != nullptr);
  return *best;
}

void name_topics(const Group& group, const AuditInput& input, sim::AuditFinding& finding) {
  finding.is_of_whole_topics = true;
  for (const model::TopicConfig& topic : config_of(input).topics) {
    const auto first = group.partitions.begin() + topic.first_partition;
    const auto size = static_cast<std::ptrdiff_t>(topic.assignment.size());
    const std::ptrdiff_t count = std::count(first, first + size, true);
    if (count == 0) continue;
    finding.topics.push_back(topic.name);
    finding.partitions += count;
    finding.is_of_whole_topics = finding.is_of_whole_topics && count == size;
  }
  model::stable_sort(finding.topics, {}, [&](const std::string& topic) { return role_of(topic, input); });
  finding.role = role_of(finding.topics.front(), input);
}

sim::Harm harm_of(const sim::Risk& risk, const sim::Attempt& attempt) {
  if (risk.cause == sim::RiskCause::acks) return sim::Harm::acks1_records_lost;
  if (risk.effect == sim::Effect::loss) return sim::Harm::records_lost;
  const bool is_leaderless =
      risk.effect == sim::Effect::no_leader && attempt.damage[sim::Harm::leaderless].amount.value > 0;
  return is_leaderless ? sim::Harm::leaderless : sim::Harm::writes_refused;
}

// For each probe, a partition that it stands for. Only those of the finding's most important topics count.
std::map<const TriedProbe*, model::PartitionId> shown_partitions(const std::vector<ChosenAttempt>& witnesses,
                                                                 const FoundRisk& found, const AuditInput& input) {
  std::map<sim::TopicRole, std::map<const TriedProbe*, model::PartitionId>> by_role;
  for (const Surveyed& surveyed : found.in->survey) {
    if (std::ranges::find(witnesses, surveyed.tried, &ChosenAttempt::of) == witnesses.end()) continue;
    for (const model::PartitionId p : surveyed.members.partitions) {
      if (found.partitions[index(p)])
        by_role[role_of(config_of(input).topic_of(p).name, input)].emplace(surveyed.tried, p);
    }
  }
  return by_role.begin()->second;
}

// A class may have been tried with a partition of another topic. The scenario is about one of the finding's own.
TriedProbe own_probe(const TriedProbe& tried, model::PartitionId partition, const sim::AuditFinding& finding,
                     const AuditInput& input) {
  TriedProbe own{tried.partition, tried.probe, {}};
  const std::string& topic = config_of(input).topic_of(partition).name;
  std::string& name = own.probe.plan.config.topics.front().name;
  if (std::ranges::contains(finding.topics, name) && role_of(name, input) == role_of(topic, input)) return own;
  // Only the name changes, so that the run stays the same.
  member_in(member_in(own.probe.scenario, "cluster"), "topics").members.front().key = topic;
  for (Value& client : member_in(own.probe.scenario, "clients").items) member_in(client, "topic").text = topic;
  name = topic;
  own.stands_for = config_of(input).name_of(partition);
  return own;
}

// The loss of the quorum alone may stop no write, but then the crash of a leader does.
std::int32_t stopping_machines(const sim::Risk& risk, const std::vector<ChosenAttempt>& witnesses) {
  if (risk.effect <= sim::Effect::failed_records || risk.cause == sim::RiskCause::never_recovers) return 0;
  std::int32_t fewest = INT32_MAX;
  for (const ChosenAttempt& witness : witnesses) {
    const bool needs_crash =
        sim::is_of_quorum(risk.cause) && !witness.attempt->damage[sim::Harm::writes_refused].until_repair;
    fewest = std::min(fewest, sim::machines_hit(witness.of->probe.plan, *witness.attempt) + (needs_crash ? 1 : 0));
  }
  return fewest;
}

void describe_witness(const std::vector<ChosenAttempt>& witnesses, const AuditInput& input, Surveyor& surveyor,
                      FoundRisk& found) {
  sim::AuditFinding& finding = found.finding;
  const std::map<const TriedProbe*, model::PartitionId> shown = shown_partitions(witnesses, found, input);
  const auto chosen = std::ranges::find_if(witnesses, [&](const ChosenAttempt& one) { return shown.contains(one.of); });
  ENSURE(chosen != witnesses.end());
  const TriedProbe own = own_probe(*chosen->of, shown.at(chosen->of), finding, input);
  const ChosenAttempt likeliest{&own, chosen->attempt};
  const sim::Plan& probe = own.probe.plan;
  const sim::Harm harm = harm_of(finding.risk, *likeliest.attempt);
  std::size_t runs = 0;
  const sim::RiskCause cause = finding.risk.cause;
  const bool is_lasting = cause == sim::RiskCause::lost_metadata || cause == sim::RiskCause::never_recovers;
  const model::Duration repair = surveyor.options().repair;
  sim::AuditCell cell = is_lasting                                    ? lasting_evidence_of(likeliest, repair)
                        : cause == sim::RiskCause::impatient_producer ? failed_records_evidence_of(likeliest, repair)
                        : sim::is_of_quorum(cause)                    ? quorum_evidence_of(likeliest, repair)
                                                                      : evidence_of(likeliest, harm, repair, runs);
  finding.failures = failure_words(*likeliest.attempt);
  finding.file = std::move(cell.file);
  finding.scenario = std::move(cell.scenario);
  finding.lost_races = sim::does_lasting_harm(finding, 2) ? likeliest.attempt->lost_races : 0;
  finding.stopping_machines = stopping_machines(finding.risk, witnesses);
  finding.machines = sim::machines_hit(probe, *likeliest.attempt);
  finding.needs_rack = model::has_any(likeliest.attempt->failures,
                                      [](const sim::Failure& failure) { return !sim::rack_of(failure).empty(); });
  finding.replicas = static_cast<std::int32_t>(sim::first_replicas(probe.config, {}).size());
  finding.in_sync = static_cast<std::int32_t>(sim::in_sync_at_start(probe, {}).size());
  finding.min_insync_replicas = probe.config.topics.front().min_insync_replicas;
  const auto numbers_of = [](const ChosenAttempt& witness) {
    const sim::Plan& plan = witness.of->probe.plan;
    return std::tuple(sim::first_replicas(plan.config, {}).size(), sim::in_sync_at_start(plan, {}).size(),
                      plan.config.topics.front().min_insync_replicas);
  };
  finding.has_mixed_topics =
      model::has_any(witnesses, [&](const ChosenAttempt& other) { return numbers_of(other) != numbers_of(likeliest); });
  finding.voters = static_cast<std::int32_t>(probe.config.voters.size());
  if (sim::is_loss(harm) && !is_lasting) {
    std::vector<sim::LossWitness> losing;
    losing.reserve(witnesses.size());
    for (const ChosenAttempt& witness : witnesses) {
      // An aimed attempt lasts longer than a pair, so it would displace the pair that can lose most.
      if (shown.contains(witness.of) && witness.attempt->aim.has_value() == chosen->attempt->aim.has_value())
        losing.push_back({&witness.of->probe.plan, witness.attempt});
    }
    finding.losses = sim::loss_sizes(losing, harm, surveyor.options(), runs);
  }
  surveyor.count(runs);
}

// Marks a finding that every case has, but that follows from a value which all cases assume.
void mark_assumed_values(const AuditInput& input, sim::AuditFinding& finding) {
  const ClusterKnowledge& known = input.knowledge;
  const sim::Plan& plan = input.releases[input.usual].plan;
  const auto is_assumed = [&](const std::string& topic) {
    return known.origins.of(topic).settings == sim::Origin::assumed;
  };
  const auto add = [&](const char* words) {
    finding.assumption.append(finding.assumption.empty() ? "" : "; ").append(words);
  };
  bool has_guess = false;
  for (std::size_t id = 1; id <= plan.config.racks.size(); ++id)
    has_guess = has_guess || (!plan.config.racks[id - 1].empty() &&
                              known.unknown_racks.contains(plan.config.kafka_id(model::node_id(id))));
  if (has_guess && finding.needs_rack && !finding.is_inherent && !finding.rests_on_placement) {
    add("the brokers' racks");
    finding.rests_on_placement = true;
  }
  if (sim::is_of_quorum(finding.risk.cause)) {
    if (known.origins.quorum == sim::Origin::assumed) add("the number of controllers");
  } else if (input.hides_topics || model::has_any(finding.topics, is_assumed)) {
    finding.rests_on_placement = finding.rests_on_placement || input.hides_topics;
    add("a topic with the cluster's defaults");
  }
}

// find_fix() takes this back if a setting avoids the harm.
bool is_inherent(const sim::AuditFinding& finding) {
  using enum sim::RiskCause;
  const sim::RiskCause cause = finding.risk.cause;
  if (finding.risk.failures < 2) return false;
  if (cause == every_copy) return !finding.has_mixed_topics && finding.in_sync >= 3 && finding.min_insync_replicas >= 2;
  return cause == last_replica_standing || cause == kafka_bug || cause == small_quorum || cause == lost_metadata ||
         cause == never_recovers || cause == two_replicas_down;
}

}  // namespace

std::vector<FoundRisk> findings_in(const AuditCases& cases, const AuditInput& input, Surveyor& surveyor,
                                   const std::function<bool(const sim::Risk&)>& is_wanted) {
  std::vector<FoundRisk> all;
  for (const auto& [key, group] : groups_in(cases, input)) {
    if (!is_wanted(key.risk)) continue;
    FoundRisk& found = all.emplace_back();
    found.in = &case_that_shows(key.risk, group, cases);
    found.partitions = group.partitions;
    found.is_accepted = key.is_accepted;
    found.finding.risk = key.risk;
    if (key.assumed > 0) {
      found.finding.assumption = assumption_of(group.presence, judges_of(key.risk, cases), input);
      // Together the partitions cover every release, although none of them has the risk in all.
      if (found.finding.assumption.empty()) found.finding.assumption = "a release that depends on the partition";
    }
    name_topics(group, input, found.finding);
    describe_witness(witnesses_in(*found.in, key.risk, group), input, surveyor, found);
    found.finding.is_inherent = is_inherent(found.finding);
    found.finding.rests_on_placement = key.assumed == 2 && !group.presence.variations.contains(Variation::reassigned);
    found.finding.rests_on_release = key.assumed == 1 && ((group.presence.releases >> input.usual) & 1U) == 0;
    mark_assumed_values(input, found.finding);
  }
  const auto order = [](const FoundRisk& found) {
    const sim::Risk& risk = found.finding.risk;
    return std::tuple(risk.failures > 0, risk.effect, risk.failures, found.finding.role,
                      !found.finding.assumption.empty());
  };
  model::stable_sort(all, [&](const FoundRisk& a, const FoundRisk& b) { return order(a) < order(b); });
  return all;
}

}  // namespace scenarios
