#include "tools/cluster_files/what_if.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/loader.h"
#include "scenarios/plan/placement.h"
#include "scenarios/plan/plan_builder.h"
#include "scenarios/write/cuts.h"
#include "scenarios/write/writer.h"
#include "sim/kernel/number_words.h"
#include "sim/run/impact/client_reach.h"
#include "tools/audit/findings/probes.h"
#include "tools/cluster_files/stories/story_clients.h"

namespace scenarios {
namespace {

constexpr std::size_t kTopicsWithClients = 4, kSamplesMax = 100;
constexpr std::size_t kPartitionsOfProducerMax = 100;  // so that each gets a record about every second

std::vector<std::string> topics_for_clients(const model::ClusterConfig& config) {
  std::map<std::tuple<std::size_t, std::int32_t, bool>, int> seen;
  // The first topic of each kind comes first, and the kinds with fewer spare replicas before the others.
  std::vector<std::tuple<int, std::int64_t, std::string>> ranked;
  for (const model::TopicConfig& topic : config.topics) {
    if (topic.name.starts_with('_')) continue;
    const std::size_t replicas = topic.assignment.front().size();
    const int earlier = seen[{replicas, topic.min_insync_replicas, topic.unclean_leader_election_enable}]++;
    ranked.emplace_back(earlier, static_cast<std::int64_t>(replicas) - topic.min_insync_replicas, topic.name);
  }
  if (ranked.empty()) return {config.topics.front().name};
  std::ranges::sort(ranked);
  std::vector<std::string> names(std::min(ranked.size(), kTopicsWithClients));
  for (std::size_t i = 0; i < names.size(); ++i) names[i] = std::get<std::string>(ranked[i]);
  return names;
}

// Otherwise the invented placement would decide whether a fault hits the topic.
void spread_placed_topics(const std::vector<std::string>& names, const model::ClusterConfig& config, Value& scenario) {
  const std::set<std::string> placed(names.begin(), names.end());
  std::set<std::tuple<std::size_t, std::int32_t, bool, bool>> kinds;
  for (const model::TopicConfig& topic : config.topics) {
    const std::size_t brokers = config.brokers.size(), replicas = topic.assignment.front().size();
    if (!placed.contains(topic.name)) continue;
    const bool is_first = kinds
                              .emplace(replicas, topic.min_insync_replicas, topic.unclean_leader_election_enable,
                                       sim::takes_producers(topic))
                              .second;
    // Kafka's placement gives each leader another follower in each round.
    const std::size_t rounds = replicas == 1 || replicas == brokers
                                   ? 1
                                   : std::clamp<std::size_t>(kPartitionsOfProducerMax / brokers, 1, brokers - 1);
    if (!is_first || topic.assignment.size() >= brokers * rounds) continue;
    std::vector<model::Replicas> assignment = topic.assignment;
    for (const model::Replicas& other : place_replicas({brokers * rounds, replicas, brokers, config.racks})) {
      if (!std::ranges::contains(assignment, other)) assignment.push_back(other);
    }
    Value& written = member_in(member_in(member_in(scenario, "cluster"), "topics"), topic.name);
    (written.is_array() ? written : member_in(written, "partitions")) = partitions_value(assignment, config);
  }
}

// "from orders-1 on", or "".
std::string added_partitions(const model::ClusterConfig& real, const model::ClusterConfig& wider) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < real.topics.size(); ++i) {
    const std::size_t count = real.topics[i].assignment.size();
    if (wider.topics[i].assignment.size() > count) names.push_back(fmt::format("{}-{}", real.topics[i].name, count));
  }
  return names.empty() ? "" : "from " + sim::first_few(names, "topics") + " on";
}

class SampledClients {
 public:
  // `members` is the value of --consumers.
  SampledClients(const model::ClusterConfig& config, const std::vector<Value>& originals, const std::string& members)
      : config_(config), has_group_(!members.empty()), written_(config.partitions.size()) {
    for (const Value& client : originals) (client.find("producer") != nullptr ? writers_ : readers_).push_back(client);
    const std::size_t readers = readers_.size() * whole_number<std::uint16_t>(members).value_or(1);
    most_ = std::min({kSamplesMax, kProducersMax / writers_.size(), kConsumersMax / std::max<std::size_t>(readers, 1)});
  }

  const std::vector<Value>& clients() const { return clients_; }
  std::size_t topics() const { return topics_.size(); }

  // Without a number, the producer writes to the whole topic.
  void add(const model::TopicConfig& topic, std::optional<std::int32_t> number) {
    const std::string name = json_string(topic.name);
    if (is_full()) return;
    const std::size_t id = ++samples_;
    for (Value& writer : writers_) {
      merge_patch(writer, tree_of_json(fmt::format(R"({{"producer": "p{}", "topic": {}, "rate": "100/s", "keys": {},)"
                                                   R"( "partition": {}, "count": null, "note": null}})",
                                                   ++producers_, name, number ? "null" : "1000",
                                                   number ? std::to_string(*number) : "null")));
      clients_.push_back(writer);
    }
    const auto first = written_.begin() + topic.first_partition;
    if (number) first[*number] = true;
    if (topic.assignment.size() <= kPartitionsOfProducerMax) std::fill_n(first, topic.assignment.size(), true);
    if (topics_.contains(topic.name)) return;
    topics_.insert(topic.name);
    if (!readers_.empty()) return add_readers(topic);
    // --consumers turns app into app1, app2 and so on.
    const std::string consumer = id == 1 ? "app" : fmt::format("{}{}", has_group_ ? "reader" : "app", id);
    clients_.push_back(tree_of_json(fmt::format(R"({{"consumer": "{}", "topic": {}}})", consumer, name)));
  }

  bool lacks(model::PartitionId id) const {
    return index(id) < written_.size() && !written_[index(id)] && sim::takes_producers(config_.topic_of(id));
  }

  void cover(const std::vector<model::PartitionId>& group) {
    const auto open = std::ranges::find_if(group, [&](model::PartitionId id) { return lacks(id); });
    const auto is_written = [&](model::PartitionId id) { return index(id) < written_.size() && written_[index(id)]; };
    if (open == group.end() || is_full() || model::has_any(group, is_written)) return;
    const model::TopicConfig& topic = config_.topic_of(*open);
    const bool is_wide = topic.assignment.size() > kPartitionsOfProducerMax;
    add(topic, is_wide ? std::optional(config_.partitions[index(*open)].number) : std::nullopt);
  }

 private:
  bool is_full() const { return samples_ > 0 && samples_ >= most_; }

  void add_readers(const model::TopicConfig& topic) {
    for (Value reader : readers_) {
      const std::string name = consumer_name(consumers_++);
      member_in(reader, "consumer") = string_value(name);
      member_in(reader, "topic") = string_value(topic.name);
      // The copies for several topics are members of one group, and equal ids would fence each other.
      Value& settings = member_in(reader, "config");
      if (topics_.size() > 1 && settings.find("group.instance.id") != nullptr)
        member_in(settings, "group.instance.id").text += "-" + name;
      clients_.push_back(std::move(reader));
    }
  }

  const model::ClusterConfig& config_;
  std::vector<Value> writers_, readers_;
  bool has_group_;
  std::vector<bool> written_;
  std::vector<Value> clients_;
  std::set<std::string> topics_;
  std::size_t most_ = 0, samples_ = 0, producers_ = 0, consumers_ = 0;
};

// Only a run shows whom a role such as leader(orders-0) stands for. The caller reports the mistakes of the options.
void cover_faults(const Value& scenario, const ScenarioEdits& edits, SampledClients& sampled) {
  LoadOptions options;
  options.edits = edits;
  std::optional<sim::Plan> plan = load_scenario("", json_of(scenario), options).value;
  if (!plan) return;
  sim::Time last{};
  for (const sim::Fault& fault : plan->faults)
    last = std::max(last, has_trigger(fault) ? plan->until : fault.at + model::seconds(1));
  plan->until = std::min(plan->until, last);
  const sim::Outcome trial = sim::run(*plan, {.keep_figures = true, .totals_only = true});
  plan->config.producers.clear();  // SampledClients knows which partitions get enough records
  for (const std::vector<model::PartitionId>& group : sim::unreached_groups(*plan, trial.faults)) sampled.cover(group);
}

}  // namespace

void note_not_understood(const WhatIfCluster& cluster, Value& origins) {
  if (!cluster.not_understood.empty()) member_in(origins, "not_understood") = strings_value(cluster.not_understood);
  if (cluster.has_stand_ins) member_in(origins, "stand_ins") = tree_of_json("true");
}

std::string what_if_scenario(const WhatIfCluster& cluster, const ScenarioEdits& edits) {
  sim::Plan plan = load_scenario("", cluster.story).value.value();
  Value scenario = tree_of_json(cluster.story);
  merge_patch(scenario, tree_of_json(R"({"story": null, "faults": [], "expect": null, "until": null,)"
                                     R"( "origins": {"samples_clients": true}})"));
  Value spread = scenario;
  spread_placed_topics(cluster.placed_topics, plan.config, spread);
  // A cluster at the limits of a scenario has no room for more partitions, and needs none.
  std::optional<sim::Plan> wider =
      cluster.placed_topics.empty() ? std::nullopt : load_scenario("", json_of(spread)).value;
  const std::string added = wider ? added_partitions(plan.config, wider->config) : "";
  if (wider) {
    plan = std::move(*wider);
    scenario = std::move(spread);
  }
  const model::ClusterConfig& config = plan.config;
  SampledClients sampled(config, member_in(scenario, "clients").items, edits.consumers);
  for (const std::string& name : topics_for_clients(config))
    sampled.add(*std::ranges::find(config.topics, name, &model::TopicConfig::name), std::nullopt);
  for (const PartitionClass& one : classes_of(plan)) sampled.cover(one.partitions);
  member_in(scenario, "clients").items = sampled.clients();
  bool lacks_clients = false;
  for (std::size_t p = 0; p < config.partitions.size(); ++p)
    lacks_clients = lacks_clients || sampled.lacks(model::partition_id(p));
  if (lacks_clients && !edits.faults.empty()) cover_faults(scenario, edits, sampled);
  member_in(scenario, "clients").items = sampled.clients();

  WhatIfCluster open{.story = "", .not_understood = cluster.not_understood, .has_stand_ins = cluster.has_stand_ins};
  if (cluster.has_unknown_racks &&
      model::has_any(edits.faults, [](const std::string& words) { return words.find("rack(") != std::string::npos; }))
    open.not_understood.emplace_back("The files do not show the rack of every broker; give --broker-racks.");
  note_not_understood(open, member_in(scenario, "origins"));
  if (!cluster.ignored_settings.empty())
    member_in(member_in(scenario, "origins"), "ignored_settings") = strings_value(cluster.ignored_settings);
  std::string& title = member_in(scenario, "title").text = "Your cluster, with clients on ";
  title += sampled.topics() == config.topics.size()
               ? "every topic"
               : fmt::format("{} of its {} topics", sampled.topics(), config.topics.size());
  if (!added.empty())
    title +=
        "; extra partitions (" + added + ") do not exist, but stand for the other placements that Kafka could choose";
  return json_text_of(scenario) + "\n";
}

}  // namespace scenarios
