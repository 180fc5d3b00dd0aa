#include "tools/audit/findings/remedies.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "model/rules/rules.h"
#include "scenarios/plan/layout.h"
#include "scenarios/plan/release.h"
#include "scenarios/write/writer.h"
#include "tools/audit/findings/cases.h"
#include "tools/remedies/design_rules.h"

namespace scenarios {
namespace {

using remedies::Balancer, remedies::kUsualCopies, remedies::Remedy;

constexpr std::string_view kEligibleKey = "eligible.leader.replicas.version";

// The new replicas catch up, and those that were behind stay behind.
void follow_reassignment(model::Replicas& isr, const model::Replicas& old, const model::Replicas& replicas) {
  if (isr.empty()) return;
  model::Replicas next;
  for (const model::NodeId replica : replicas) {
    if (isr.contains(replica) || !old.contains(replica)) next.push_back(replica);
  }
  isr = next;
}

void reassign(const std::vector<bool>& partitions, bool keeps_three, const AuditInput& input, sim::Plan& plan,
              sim::Fix& fix) {
  Balancer balancer(plan);
  const Balancer before = balancer;
  for (model::TopicConfig& topic : plan.config.topics) {
    const auto bytes = input.topic_bytes.find(topic.name);
    for (std::size_t number = 0; number < topic.assignment.size(); ++number) {
      model::Replicas& old = topic.assignment[number];
      if (keeps_three && old.size() >= kUsualCopies) continue;
      const model::Replicas replicas = balancer.better(old, topic.min_insync_replicas);
      if (replicas == old || !partitions[static_cast<std::size_t>(topic.first_partition) + number]) continue;
      fix.remedies.insert(replicas.size() > old.size() ? Remedy::more_replicas : Remedy::spread_replicas);
      if (replicas.size() > old.size()) {
        fix.replicas = std::max(fix.replicas, static_cast<std::int32_t>(replicas.size()));
        fix.new_values[topic.name][kReplicasKey] = std::to_string(replicas.size());
      }
      sim::Reassignment move{topic.name, static_cast<std::int32_t>(number), {}};
      for (const model::NodeId replica : replicas) {
        move.replicas.push_back(plan.config.kafka_id(replica));
        if (old.contains(replica)) continue;
        ++fix.copied_replicas;
        if (bytes != input.topic_bytes.end())
          fix.copied_bytes += bytes->second / static_cast<std::int64_t>(topic.assignment.size());
      }
      for (const model::NodeId replica : old) move.before.push_back(plan.config.kafka_id(replica));
      if (!input.placed_topics.contains(topic.name)) fix.reassignments.push_back(std::move(move));
      if (number < topic.first_isr.size()) follow_reassignment(topic.first_isr[number], old, replicas);
      old = replicas;
    }
  }
  const Balancer after(plan);
  for (std::size_t id = 1; id <= plan.config.brokers.size(); ++id) {
    const model::NodeId broker = model::node_id(id);
    if (after.load_of(broker) > std::max(before.load_of(broker), fix.fullest.after))
      fix.fullest = {plan.config.name_of(broker), before.load_of(broker), after.load_of(broker)};
  }
}

void add_racks(AuditedCluster& cluster, sim::Fix& fix) {
  const std::vector<std::string>& of_brokers = cluster.plan.config.racks;
  std::vector<std::string> racks = racks_of_brokers(cluster.plan);
  if (racks.empty() || racks.size() >= kUsualCopies || of_brokers.size() < kUsualCopies) return;
  while (racks.size() < kUsualCopies) racks.push_back(fmt::format("new-rack-{}", racks.size() + 1));
  std::vector<std::string> homes = of_brokers;
  spread_evenly(racks, homes);
  for (std::size_t i = 0; i < homes.size(); ++i) {
    if (homes[i] != of_brokers[i]) move_broker(model::node_id(i + 1), homes[i], cluster);
  }
  fix.remedies.insert(Remedy::more_racks);
}

void change_topic(const std::set<Remedy>& remedies, bool prefers_writes, const AuditInput& input,
                  model::TopicConfig& topic, sim::Fix& fix) {
  const auto set = [&](Remedy remedy, const char* key, const std::string& value) {
    fix.remedies.insert(remedy);
    fix.new_values[topic.name][key] = value;
    if (!input.placed_topics.contains(topic.name)) fix.topic_configs[topic.name][key] = value;
  };
  const std::int32_t least = remedies::better_min_insync_replicas(topic, prefers_writes);
  if (remedies.contains(Remedy::min_insync_replicas) && least != topic.min_insync_replicas) {
    const bool is_lower = least < std::exchange(topic.min_insync_replicas, least);
    fix.min_insync_replicas.insert(least);
    fix.remedies.insert(Remedy::min_insync_replicas);
    fix.lowers_min_insync_replicas = fix.lowers_min_insync_replicas || is_lower;
    if (!is_lower) set(Remedy::min_insync_replicas, "min.insync.replicas", std::to_string(least));
  }
  if (remedies.contains(Remedy::clean_elections) && topic.unclean_leader_election_enable) {
    topic.unclean_leader_election_enable = false;
    set(Remedy::clean_elections, "unclean.leader.election.enable", "false");
  }
}

void restore_replicas(const std::vector<bool>& partitions, AuditedCluster& cluster, sim::Fix& fix) {
  sim::Plan& plan = cluster.plan;
  bool is_needed = model::has_any(plan.down, [&](model::NodeId node) { return plan.config.voters.contains(node); });
  for (const model::TopicConfig& topic : plan.config.topics) {
    for (std::size_t number = 0; number < topic.first_isr.size(); ++number) {
      const std::size_t members = topic.first_isr[number].size();
      is_needed = is_needed || (partitions[static_cast<std::size_t>(topic.first_partition) + number] && members > 0 &&
                                (members < topic.assignment[number].size() ||
                                 std::ranges::contains(plan.down, topic.first_isr[number].front())));
    }
  }
  if (!is_needed) return;
  fix.remedies.insert(Remedy::restore_replicas);
  plan.down.clear();
  erase_member(member_in(cluster.scenario, "cluster"), "down");
  for (model::TopicConfig& topic : plan.config.topics) topic.first_isr.clear();
}

// Takes the servers that are no brokers out of the lists that name them.
void forget_deciders(Value& cluster) {
  const auto is_decider = [](const Value& item) { return item.is_string() && !item.text.starts_with('b'); };
  for (Member& part : cluster.members) {
    if (part.key == "ephemeral" || part.key == "down") std::erase_if(part.value.items, is_decider);
    if (part.key != "racks") continue;
    for (Member& rack : part.value.members) std::erase_if(rack.value.items, is_decider);
    std::erase_if(part.value.members, [](const Member& rack) { return rack.value.items.empty(); });
  }
  std::erase_if(cluster.members, [](const Member& part) {
    return part.key == "voters" || part.key == "bootstrap_servers" || part.key == "zookeeper_tick_ms" ||
           ((part.key == "ephemeral" || part.key == "down") && part.value.items.empty());
  });
}

// Replaces ZooKeeper or the quorum. Returns the number of racks that the new controllers use.
std::int32_t use_dedicated_controllers(std::int32_t count, AuditedCluster& cluster) {
  sim::Plan& plan = cluster.plan;
  Value& part = member_in(cluster.scenario, "cluster");
  forget_deciders(part);
  std::vector<std::string> racks = racks_of_brokers(plan);
  while (!racks.empty() && racks.size() < kUsualCopies) racks.push_back(fmt::format("new-rack-{}", racks.size() + 1));
  Value& controllers = member_in(part, "controllers") = tree_of_json("[]");
  std::int32_t id = 0;
  for (std::int32_t i = 0; i < count; ++i) {
    do {
      ++id;
    } while (plan.config.broker_ids.empty() ? std::cmp_less_equal(id, plan.config.brokers.size())
                                            : std::ranges::contains(plan.config.broker_ids, id));
    controllers.items.push_back(integer_value(id));
    if (racks.empty()) continue;
    Value& rack = member_in(member_in(part, "racks"), racks[static_cast<std::size_t>(i) % racks.size()]);
    rack.kind = Value::Kind::array;
    rack.items.push_back(string_value(fmt::format("c{}", id)));
  }
  // The plan must not move the new controllers as if they were the old ones.
  plan.config.controllers = 0;
  return std::min(static_cast<std::int32_t>(racks.size()), count);
}

// A bug may be fixed without a change of the mode. Eligible leader replicas exist only in KRaft mode.
const model::Profile& target_of_upgrade(const sim::Plan& plan, bool needs_newest) {
  const model::Profile& last = remedies::newest_release_in_mode(plan);
  return needs_newest && plan.version != last.version ? last : model::profiles().back();
}

void upgrade(bool needs_newest, AuditedCluster& cluster, sim::Fix& fix) {
  const sim::Plan& plan = cluster.plan;
  Value& part = member_in(cluster.scenario, "cluster");
  const model::Profile& target = target_of_upgrade(plan, needs_newest);
  const bool has_feature = plan.config.is_kraft() && plan.rules->kraft.eligible_leader_replicas;
  if (!has_feature || (needs_newest && plan.version != target.version)) {
    fix.remedies.insert(Remedy::newer_kafka);
    fix.version = target.version;
    fix.leaves_zookeeper = !plan.config.is_kraft() && !target.zookeeper;
    if (fix.leaves_zookeeper) {
      use_dedicated_controllers(kUsualCopies, cluster);
      member_in(part, "mode") = string_value("kraft");
    }
    member_in(part, "version") = string_value(target.version);
    erase_member(part, "without");
    for (const bool is_kraft : {false, true}) erase_member(member_in(part, "config"), feature_level_key(is_kraft));
    // An upgraded cluster does not get the feature by itself, as a new cluster does.
    if (!target.zookeeper && !has_eligible_leader_replicas(plan))
      member_in(member_in(part, "config"), kEligibleKey) = integer_value(0);
  }
  if (needs_newest || has_eligible_leader_replicas(plan)) return;
  fix.remedies.insert(Remedy::eligible_leader_replicas);
  fix.default_min_insync_replicas = plan.config.brokers.front().min_insync_replicas;
  member_in(member_in(part, "config"), kEligibleKey) = integer_value(1);
}

void change_quorum(const std::set<Remedy>& remedies, AuditedCluster& cluster, sim::Fix& fix) {
  const auto voters = static_cast<std::int32_t>(cluster.plan.config.voters.size());
  const bool grows = remedies.contains(Remedy::more_controllers) || voters < 3;
  fix.controllers = grows ? remedies::better_quorum_size(voters) : voters;
  fix.racks = use_dedicated_controllers(fix.controllers, cluster);
  fix.remedies.insert(fix.controllers > voters ? Remedy::more_controllers : Remedy::spread_controllers);
}

}  // namespace

bool is_selected(const model::TopicConfig& topic, const std::vector<bool>& partitions) {
  const auto first = partitions.begin() + topic.first_partition;
  const auto end = first + std::ssize(topic.assignment);
  return std::find(first, end, true) != end;
}

sim::Fix apply_remedies(const std::set<Remedy>& remedies, const std::vector<bool>& partitions, RemedyOptions options,
                        const AuditInput& input, AuditedCluster& cluster) {
  sim::Fix fix;
  if (remedies.contains(Remedy::more_racks)) add_racks(cluster, fix);
  // The new replicas are chosen first, so that they do not depend on the other remedies.
  if (remedies.contains(Remedy::more_replicas))
    reassign(partitions, options.keeps_three_replicas, input, cluster.plan, fix);
  if (remedies.contains(Remedy::restore_replicas)) restore_replicas(partitions, cluster, fix);
  if (remedies.contains(Remedy::persistent_storage) && !cluster.plan.ephemeral.empty()) {
    fix.remedies.insert(Remedy::persistent_storage);
    cluster.plan.ephemeral.clear();
    erase_member(member_in(cluster.scenario, "cluster"), "ephemeral");
  }
  for (model::TopicConfig& topic : cluster.plan.config.topics) {
    if (is_selected(topic, partitions)) change_topic(remedies, options.prefers_writes, input, topic, fix);
  }
  if (remedies.contains(Remedy::newer_kafka)) upgrade(true, cluster, fix);
  if (remedies.contains(Remedy::eligible_leader_replicas)) upgrade(false, cluster, fix);
  const bool changes_quorum =
      remedies.contains(Remedy::more_controllers) || remedies.contains(Remedy::spread_controllers);
  if (changes_quorum && cluster.plan.config.is_kraft()) change_quorum(remedies, cluster, fix);
  return fix;
}

}  // namespace scenarios
