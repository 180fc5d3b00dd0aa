#include "tools/audit/findings/cases.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>

#include "model/rules/rules.h"
#include "scenarios/plan/placement.h"
#include "scenarios/write/writer.h"
#include "tools/audit/search/loss_causes.h"

namespace scenarios {
namespace {

constexpr std::size_t kPlacementsMax = 6;

bool is_tried_thoroughly(const AuditInput& input, std::size_t release) {
  const sim::Plan& own = input.releases[release].plan;
  bool is_oldest = true;
  bool is_newest = true;
  for (std::size_t i = 0; i < input.releases.size(); ++i) {
    const sim::Plan& other = input.releases[i].plan;
    if (other.mode != own.mode) continue;
    if (i < release) is_oldest = false;
    if (i > release && has_eligible_leader_replicas(other) == has_eligible_leader_replicas(own)) is_newest = false;
  }
  return is_oldest || is_newest || release == input.usual;
}

// Whether two releases have the same rules and settings, so that their runs are equal.
bool run_alike(const AuditedCluster& a, AuditedCluster b) {
  // The number of the metadata version is only recorded; the other rules say what it turns on.
  model::Rules& rules = b.plan.rules;
  rules.name = a.plan.rules->name;
  rules.kraft.metadata_version = a.plan.rules->kraft.metadata_version;
  const model::ClusterConfig &one = a.plan.config, &other = b.plan.config;
  member_in(member_in(b.scenario, "cluster"), "version").text = a.plan.version;
  return rules == static_cast<const model::Rules&>(a.plan.rules) &&
         model::hash_of(one.quorum) == model::hash_of(other.quorum) &&
         model::hash_of(one.producers) == model::hash_of(other.producers) && shape_of(a) == shape_of(b) &&
         std::ranges::equal(classes_of(a.plan), classes_of(b.plan), {}, &PartitionClass::shape, &PartitionClass::shape);
}

// Counts the partitions that lose records by one failure, that are out of service, that lose records by two failures,
// and that stop after one failure.
std::array<std::size_t, 4> badness_of(const Survey& survey) {
  std::array<std::size_t, 4> counts{};
  for (const Surveyed& one : survey) {
    std::set<std::size_t> places;
    for (const auto& [risk, witnesses] : one.tried->risks) {
      if (!sim::is_finding(risk) || sim::is_of_quorum(risk.cause)) continue;
      if (risk.effect == sim::Effect::loss) {
        places.insert(risk.failures < 2 ? 0 : 2);
      } else {
        places.insert(risk.failures == 0 ? 1 : 3);
      }
    }
    for (const std::size_t place : places) counts[place] += one.members.partitions.size();
  }
  return counts;
}

// A loss by two failures that depends on the controllers' racks matters only for a partition without another loss.
Depth depth_of_racks(const AuditInput& input, const Survey& survey) {
  const auto keeps_records = [](const Surveyed& one) {
    return std::none_of(one.tried->risks.begin(), one.tried->risks.end(),
                        [](const auto& row) { return row.first.effect == sim::Effect::loss; });
  };
  return !input.is_scenario && model::has_any(survey, keeps_records) ? Depth::rack_pairs : Depth::racks;
}

bool has_unknown_rack(const sim::Plan& plan, std::size_t broker, const AuditInput& input) {
  return input.knowledge.unknown_racks.contains(plan.config.kafka_id(model::node_id(broker)));
}

// The known racks, or else one rack.
std::vector<std::string> racks_for_unknown(const sim::Plan& plan, const AuditInput& input) {
  std::set<std::string> known;
  for (std::size_t id = 1; id <= plan.config.racks.size(); ++id) {
    if (!has_unknown_rack(plan, id, input) && !plan.config.racks[id - 1].empty())
      known.insert(plan.config.racks[id - 1]);
  }
  if (known.empty()) known.insert(plan.config.racks.empty() ? "unknown" : racks_of_brokers(plan).front());
  return {known.begin(), known.end()};
}

// By the number of their last leader.
std::map<std::size_t, std::vector<bool>> offline_partitions(const sim::Plan& plan, const AuditInput& input) {
  std::map<std::size_t, std::vector<bool>> found;
  for (std::size_t p = 0; p < plan.config.partitions.size() && !input.knowledge.offline.empty(); ++p) {
    const model::Replicas isr = sim::in_sync_at_start(plan, model::partition_id(p));
    if (isr.empty() || !input.knowledge.offline.contains(plan.config.name_of(model::partition_id(p)))) continue;
    found.try_emplace(static_cast<std::size_t>(isr.front()), plan.config.partitions.size()).first->second[p] = true;
  }
  return found;
}

void set_state(model::PartitionId p, const model::Replicas& replicas, const model::Replicas& isr,
               model::ClusterConfig& config) {
  model::TopicConfig& topic = config.topics[model::index(config.partitions[index(p)].topic)];
  const auto number = static_cast<std::size_t>(config.partitions[index(p)].number);
  topic.first_isr.resize(topic.assignment.size());
  topic.first_isr[number] = isr;
  topic.assignment[number] = replicas;
}

void take_offline(std::size_t broker, const AuditInput& input, AuditedCluster& cluster) {
  sim::Plan& plan = cluster.plan;
  const model::NodeId leader = model::node_id(broker);
  const std::vector<bool> partitions = offline_partitions(plan, input).at(broker);
  for (std::size_t p = 0; p < partitions.size(); ++p) {
    const model::Replicas replicas = sim::first_replicas(plan.config, model::partition_id(p));
    if (partitions[p]) set_state(model::partition_id(p), replicas, {leader}, plan.config);
  }
  plan.down.insert(std::ranges::upper_bound(plan.down, leader), leader);
  Value& down = member_in(member_in(cluster.scenario, "cluster"), "down");
  down.kind = Value::Kind::array;
  down.items.push_back(string_value(plan.config.name_of(leader)));
}

std::vector<AuditCase> variations_of(const AuditInput& input, std::size_t release, Depth depth) {
  const sim::Plan& plan = input.releases[release].plan;
  std::vector<AuditCase> cases;
  if (lacks_controller_racks(plan)) {
    const std::size_t racks = racks_of_brokers(plan).size();
    if (racks > 1) cases.push_back({release, Variation::controllers_spread, 0, depth});
    for (std::size_t rack = 0; rack < racks; ++rack)
      cases.push_back({release, Variation::controllers_together, rack, depth});
  }
  if (!input.knowledge.unknown_racks.empty()) {
    const std::size_t racks = racks_for_unknown(plan, input).size();
    for (std::size_t rack = 0; rack < racks; ++rack)
      cases.push_back({release, Variation::brokers_together, rack, Depth::screening});
  }
  if (!input.knowledge.moving.empty()) cases.push_back({release, Variation::reassigned, 0, Depth::thorough});
  const std::size_t placements = input.placed_topics.empty() ? 0 : std::min(plan.config.brokers.size(), kPlacementsMax);
  for (std::size_t placement = 0; placement < placements; ++placement)
    cases.push_back({release, Variation::other_placement, placement, Depth::screening});
  return cases;
}

// Each controller without a rack goes where the fewest controllers are.
void spread_controllers(sim::Plan& plan, const std::vector<std::string>& racks) {
  const auto voters_in = [&](const std::string& rack) {
    return std::count_if(plan.config.voters.begin(), plan.config.voters.end(),
                         [&](model::NodeId voter) { return plan.place_of(voter) == rack; });
  };
  for (std::int32_t number = 1; number <= plan.config.controllers; ++number) {
    std::string& place = plan.places[static_cast<std::size_t>(plan.config.controller(number))];
    if (!place.empty()) continue;
    place = *std::min_element(racks.begin(), racks.end(),
                              [&](const std::string& a, const std::string& b) { return voters_in(a) < voters_in(b); });
  }
}

std::string versions_text(const std::vector<std::pair<std::string, bool>>& versions) {
  std::vector<std::string> ranges;
  for (std::size_t first = 0; first < versions.size(); ++first) {
    if (!versions[first].second) continue;
    std::size_t last = first;
    while (last + 1 < versions.size() && versions[last + 1].second) ++last;
    ranges.push_back(versions[first].first + (last > first ? " to " + versions[last].first : ""));
    first = last;
  }
  return fmt::format("{}", fmt::join(ranges, " or "));
}

}  // namespace

AuditCases try_cases(const AuditInput& input, Surveyor& surveyor) {
  AuditCases cases;
  const auto survey = [&](AuditCase& one) { one.survey = surveyor.survey(cluster_of(one, input), one.depth).value(); };
  cases.worst = input.usual;
  for (std::size_t release = 0; release < input.releases.size(); ++release) {
    const Depth depth = is_tried_thoroughly(input, release) ? Depth::thorough : Depth::screening;
    AuditCase& one = cases.all.emplace_back(AuditCase{release, {}, 0, release == input.usual ? Depth::table : depth});
    if (depth != Depth::screening) survey(one);
  }
  // A finding's scenario comes from the deepest and newest case, so it never comes from a borrowed survey.
  for (auto one = cases.all.rbegin(); one != cases.all.rend(); ++one) {
    if (one->depth != Depth::screening) continue;
    const auto twin = std::find_if(cases.all.rbegin(), one, [&](const AuditCase& newer) {
      return run_alike(input.releases[newer.release], input.releases[one->release]);
    });
    if (twin == one) {
      survey(*one);
    } else {
      one->survey = twin->survey;
    }
  }
  for (std::size_t release = input.releases.size(); release-- > 0;) {
    if (badness_of(cases.all[release].survey) > badness_of(cases.all[cases.worst].survey)) cases.worst = release;
  }
  if (AuditCase& worst = cases.all[cases.worst]; worst.depth != Depth::table) {
    worst.depth = Depth::table;
    survey(worst);
  }
  for (std::size_t release = 0; release < input.releases.size(); ++release) {
    if (cases.all[release].depth < Depth::thorough) continue;
    const Depth depth = depth_of_racks(input, cases.all[release].survey);
    surveyor.repeat_races_of_racks(release == cases.worst);
    for (AuditCase& one : variations_of(input, release, depth)) survey(cases.all.emplace_back(std::move(one)));
  }
  for (const auto& [broker, partitions] : offline_partitions(input.releases[cases.worst].plan, input)) {
    AuditCase& one = cases.all.emplace_back(AuditCase{cases.worst, Variation::offline, broker, Depth::screening});
    one.survey = surveyor.survey(cluster_of(one, input), one.depth, partitions).value();
  }
  return cases;
}

AuditedCluster cluster_of(const AuditCase& one, const AuditInput& input) {
  AuditedCluster cluster = input.releases[one.release];
  sim::Plan& plan = cluster.plan;
  const std::vector<std::string> racks = racks_of_brokers(plan);
  if (one.variation == Variation::controllers_spread) spread_controllers(plan, racks);
  if (one.variation == Variation::controllers_together) spread_controllers(plan, {racks[one.choice]});
  if (one.variation == Variation::other_placement) place_unknown_replicas(input, one.choice, plan);
  if (one.variation == Variation::offline) take_offline(one.choice, input, cluster);
  if (one.variation == Variation::reassigned) {
    for (const auto& [p, replicas] : targets_of(input.knowledge.moving, plan.config))
      set_state(p, replicas, {}, plan.config);
  }
  if (one.variation != Variation::brokers_together) return cluster;
  const std::string rack = racks_for_unknown(plan, input)[one.choice];
  for (std::size_t id = 1; id <= plan.config.brokers.size(); ++id) {
    if (has_unknown_rack(plan, id, input)) move_broker(model::node_id(id), rack, cluster);
  }
  place_unknown_replicas(input, 0, plan);
  return cluster;
}

void place_unknown_replicas(const AuditInput& input, std::size_t choice, sim::Plan& plan) {
  const std::vector<std::string> racks = input.ignores_racks ? std::vector<std::string>() : plan.config.racks;
  // Kafka draws the first broker of a topic, and the distance between its replicas.
  for (model::TopicConfig& topic : plan.config.topics) {
    if (!input.placed_topics.contains(topic.name)) continue;
    topic.assignment = place_replicas(
        {topic.assignment.size(), topic.assignment.front().size(), plan.config.brokers.size(), racks, choice, choice});
  }
}

std::vector<std::string> racks_of_brokers(const sim::Plan& cluster) {
  std::set<std::string> racks(cluster.config.racks.begin(), cluster.config.racks.end());
  racks.erase("");
  return {racks.begin(), racks.end()};
}

bool lacks_controller_racks(const sim::Plan& cluster) {
  const auto has_none = [&](model::NodeId voter) {
    return cluster.config.is_controller(voter) && cluster.place_of(voter).empty();
  };
  return !racks_of_brokers(cluster).empty() && model::has_any(cluster.config.voters, has_none);
}

bool has_eligible_leader_replicas(const sim::Plan& cluster) {
  return cluster.config.is_kraft() && cluster.rules->kraft.eligible_leader_replicas &&
         cluster.config.quorum.eligible_leader_replicas_version > 0;
}

std::string releases_text(const AuditInput& input, std::uint64_t chosen) {
  // By mode: each version once, and whether it is chosen.
  std::map<std::string, std::vector<std::pair<std::string, bool>>> modes;
  for (std::size_t i = 0; i < input.releases.size(); ++i) {
    const sim::Plan& plan = input.releases[i].plan;
    std::vector<std::pair<std::string, bool>>& versions = modes[plan.config.is_kraft() ? "KRaft" : "ZooKeeper"];
    const auto known =
        std::find_if(versions.begin(), versions.end(), [&](const auto& row) { return row.first == plan.version; });
    auto& row = known == versions.end() ? versions.emplace_back(plan.version, false) : *known;
    row.second = row.second || ((chosen >> i) & 1U) != 0;
  }
  std::vector<std::string> parts;
  for (const auto& [mode, versions] : modes) {
    const std::string text = versions_text(versions);
    if (!text.empty()) parts.push_back(modes.size() > 1 ? fmt::format("{} with {}", text, mode) : text);
  }
  return fmt::format("Kafka {}", fmt::join(parts, ", or "));
}

}  // namespace scenarios
