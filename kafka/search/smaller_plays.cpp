#include "kafka/search/smaller_plays.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>

#include "kafka/search/searched_play.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/upgrade.h"
#include "scenarios/write/writer.h"

namespace scenarios {
namespace {

// Until then, the clients start and fill the logs.
constexpr model::Duration kFirstEpisode = model::seconds(10), kRestartOfUpgrade = model::seconds(8);

void swap_names(const std::string& a, const std::string& b, Value& tree) {
  if (tree.is_string() && (tree.text == a || tree.text == b)) tree.text = tree.text == a ? b : a;
  for (Value& item : tree.items) swap_names(a, b, item);
  for (Member& member : tree.members) swap_names(a, b, member.value);
}

// The first dedicated controller always wins the first election, so another one has to take its name.
void start_with_controller(const Value& state, Value& scenario) {
  Value& cluster = member_in(scenario, "cluster");
  const std::string& controller = part_or_null(state, "controller").text;
  if (controller.starts_with('b')) member_in(cluster, "boots_first") = string_value(controller);
  if (!controller.starts_with('c')) return;
  if (const Value* voters = state.find("voters")) swap_names(controller, "c1", member_in(cluster, "voters") = *voters);
  swap_names(controller, "c1", member_in(scenario, "faults"));
}

// The first replica leads after the boot, and Kafka creates only a topic whose partitions have equally many replicas.
// Returns the reassignments that then restore each list.
std::vector<Value> start_with_leaders(const Value& state, Value& topics) {
  std::vector<Value> faults;
  for (const Member& topic : part_or_null(state, "replicas").members) {
    Value& written = member_in(topics, topic.key);
    erase_member(written, "replicas");
    std::vector<Value>& partitions = (member_in(written, "partitions") = topic.value).items;
    const std::vector<Value>& leaders = part_or_null(part_or_null(state, "leaders"), topic.key).items;
    std::size_t fewest = SIZE_MAX;
    for (const Value& partition : partitions) fewest = std::min(fewest, partition.items.size());
    for (std::size_t i = 0; i < partitions.size(); ++i) {
      const std::string wanted = json_of(partitions[i]);
      std::vector<Value>& replicas = partitions[i].items;
      const auto leader = std::ranges::find(replicas, i < leaders.size() ? leaders[i].integer : -1, &Value::integer);
      if (leader != replicas.end()) std::rotate(replicas.begin(), leader, leader + 1);
      replicas.resize(fewest);
      if (json_of(partitions[i]) == wanted) continue;
      faults.push_back(
          tree_of_json(fmt::format(R"({{"at": "1s", "reassign": "{}-{}", "to": {}}})", topic.key, i, wanted)));
    }
  }
  return faults;
}

// Repeats the part of an upgrade that came before the episode. Returns the time at which the episode can then begin.
model::Duration start_with_releases(const Value& state, std::span<const Value> earlier, std::vector<Value>& faults) {
  const Value& upgraded = part_or_null(state, "upgraded");
  const model::Duration start = kFirstEpisode + kRestartOfUpgrade * std::ssize(upgraded.items);
  for (Value upgrade : earlier) {
    if (upgrade.find(kUpgrade) == nullptr) continue;
    if (!upgraded.items.empty()) {
      member_in(upgrade, "at") = time_value(kFirstEpisode);
      member_in(faults.emplace_back(upgrade), kUpgrade) = upgraded;
    }
    member_in(upgrade, "at") = time_value(start);
    faults.push_back(std::move(upgrade));
  }
  return start;
}

Value from_fault_on(std::size_t first, const Value& whole) {
  const std::span<const Value> all = part_or_null(whole, "faults").items;
  const Value& state = part_or_null(all[first], "note");
  Value scenario = whole;
  Value& topics = member_in(member_in(scenario, "cluster"), "topics");
  std::vector<Value> faults = start_with_leaders(state, topics);
  for (const Value& earlier : all.first(first)) {
    if (const Value* topic = earlier.find("alter_config"))
      merge_patch(member_in(member_in(topics, topic->text), "config"), part_or_null(earlier, "config"));
  }
  const model::Duration earliest = start_with_releases(state, all.first(first), faults);
  const Value crash_time = time_value(earliest == kFirstEpisode ? model::seconds(2) : earliest - model::seconds(1));
  for (const Value& node : part_or_null(state, "down").items)
    faults.push_back(tree_of_json(fmt::format(R"({{"at": {}, "crash": {}}})", json_of(crash_time), json_of(node))));
  const model::Duration start = time_of_fault(all[first]).value_or(kFirstEpisode);
  for (Value fault : all.subspan(first)) {
    if (const std::optional<model::Duration> time = time_of_fault(fault))
      member_in(fault, fault.find("when") == nullptr ? "at" : "since") =
          time_value(*time - start + std::min(start, earliest));
    faults.push_back(std::move(fault));
  }
  replace_faults(std::move(faults), scenario);
  start_with_controller(state, scenario);
  return scenario;
}

void propose_last_episodes(const Value& scenario, std::vector<SmallerPlay>& all) {
  const std::vector<Value>& faults = part_or_null(scenario, "faults").items;
  std::vector<std::size_t> firsts;
  for (std::size_t i = faults.size(); i-- > 0;) {
    if (part_or_null(faults[i], "note").is_object() && time_of_fault(faults[i]) > kFirstEpisode) firsts.push_back(i);
  }
  constexpr auto kEpisodesAndSeeds =
      std::to_array<std::pair<std::size_t, std::int64_t>>({{1, 0}, {2, 0}, {1, 1}, {4, 0}, {1, 2}, {2, 1}, {8, 0}});
  for (const auto& [count, other_seed] : kEpisodesAndSeeds) {
    if (count > firsts.size()) continue;
    Value smaller = from_fault_on(firsts[count - 1], scenario);
    member_in(smaller, "seed") = integer_value(part_or_null(scenario, "seed").integer + other_seed);
    const std::int64_t episode = part_or_null(part_or_null(faults[firsts[count - 1]], "note"), "episode").integer;
    all.push_back({fmt::format("from episode {} with seed +{}", episode, other_seed), std::move(smaller)});
  }
}

// Removing a late fault leaves most of the play as it was, so late faults go first.
void propose_fewer_faults(const Value& scenario, std::vector<SmallerPlay>& all) {
  constexpr std::ptrdiff_t kSingleFaultsMax = 8, kPartsMax = 64;  // each proposal is a copy of the scenario
  const std::vector<Value>& faults = part_or_null(scenario, "faults").items;
  const std::ptrdiff_t count = std::ssize(faults);
  for (std::ptrdiff_t length = count > kSingleFaultsMax ? count / 3 : 1; length > 0; length /= 2) {
    for (std::ptrdiff_t end = count; end >= length; end -= length) {
      std::vector<Value> kept = faults;
      const auto first = kept.begin() + end - length;
      all.push_back({fmt::format("without {} from {}", length, json_of(*first)), scenario});
      kept.erase(first, first + length);
      replace_faults(std::move(kept), all.back().scenario);
    }
    if (length <= count / kPartsMax) break;
  }
}

}  // namespace

std::vector<SmallerPlay> smaller_plays(const Value& scenario) {
  std::vector<SmallerPlay> all;
  propose_last_episodes(scenario, all);
  propose_fewer_faults(scenario, all);
  // Without its upgrade, a scenario would give --classpath to the old release.
  const auto upgrades = [](const Value& one) {
    return model::has_any(part_or_null(one, "faults").items,
                          [](const Value& fault) { return fault.find(kUpgrade) != nullptr; });
  };
  std::erase_if(all, [&](const SmallerPlay& one) { return upgrades(one.scenario) != upgrades(scenario); });
  if (part_or_null(part_or_null(scenario, kOnKafka), "delayed_threads").boolean) {
    all.push_back({"without delayed threads", scenario});
    erase_member(member_in(all.back().scenario, kOnKafka), "delayed_threads");
  }
  if (part_or_null(scenario, "clients").items.size() > 1) {
    all.push_back({"with one client", scenario});
    member_in(all.back().scenario, "clients").items.resize(1);
    erase_member(member_in(all.back().scenario, "cluster"), "latency");
  }
  return all;
}

}  // namespace scenarios
