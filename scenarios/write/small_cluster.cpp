#include "scenarios/write/small_cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "model/base/stable_sort.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/write/partition_classes.h"
#include "scenarios/write/writer.h"
#include "sim/kernel/harm_measures.h"
#include "sim/search/failures.h"

namespace scenarios {
namespace {

using model::NodeId;
using model::PartitionId;

constexpr std::int64_t kLargeWritesPerSecond = 2'000;
// For each partition. Every fault that the cluster notices then meets several writes.
constexpr std::int64_t kThinWritesPerSecond = 4;

// Load decides how many records suffer these harms, but not whether any record does.
constexpr std::array kProtocolCounts{sim::harm_index("records_lost"),       sim::harm_index("records_skipped"),
                                     sim::harm_index("records_duplicated"), sim::harm_index("records_read_again"),
                                     sim::harm_index("records_reordered"),  sim::harm_index("records_read_then_lost")};
// Timeouts decide these times.
constexpr std::array kProtocolTimes{sim::harm_index("metadata_lost_us"), sim::harm_index("writes_stopped_us"),
                                    sim::harm_index("reads_stopped_us"), sim::harm_index("no_leader_us"),
                                    sim::harm_index("below_min_isr_us"), sim::harm_index("no_controller_us")};

bool is_about_protocol(const sim::Expectation& row) {
  if (row.form != sim::Expectation::Form::harm) return false;
  const bool asks_for_any = row.least <= 1 && (row.most == 0 || row.most == INT64_MAX);
  return std::ranges::contains(kProtocolTimes, row.harm) ||
         (std::ranges::contains(kProtocolCounts, row.harm) && asks_for_any);
}

bool is_only_about_writes(const sim::Goal& goal) {
  using enum sim::Goal::Kind;
  return goal.kind == lost || goal.kind == duplicated || goal.kind == reordered;
}

// --- choosing ---------------------------------------------------------------------------------------

// "replica(t-0, 2)" has the words "replica", "t-0" and "2".
void add_words(const Value& tree, std::set<std::string>& words) {
  const auto add = [&](const std::string& text) {
    for (std::size_t at = 0; at < text.size();) {
      const std::size_t end = std::min(text.find_first_of(" ,()!=", at), text.size());
      if (end > at) words.insert(text.substr(at, end - at));
      at = end + 1;
    }
  };
  if (tree.is_string()) add(tree.text);
  for (const Value& item : tree.items) add_words(item, words);
  for (const Member& member : tree.members) {
    add(member.key);
    add_words(member.value, words);
  }
}

// Counts the records that each producer writes to each partition while a search's first faults strike.
class EarlyWrites final : public sim::Observer {
 public:
  void watch(sim::Plan plan) {
    sim::Time first = plan.until;
    for (const sim::Start& start : plan.starts) {
      if (plan.config.is_producer(start.node)) first = std::min(first, start.at);
    }
    from_ = first + model::seconds(2);
    plan.until = std::min(plan.until, from_ + model::seconds(2));
    plan.expectations.clear();
    sim::run(plan, {.observer = this});
  }
  void on_fact(sim::Time at, NodeId node, const model::Fact& fact) override {
    const auto* written = std::get_if<model::RecordsAcknowledged>(&fact);
    if (written != nullptr && at >= from_) records_[{node, written->partition}] += written->count;
  }
  std::int64_t of(NodeId producer, PartitionId partition) const {
    const auto found = records_.find({producer, partition});
    return found == records_.end() ? 0 : found->second;
  }

 private:
  sim::Time from_;
  std::map<std::pair<NodeId, PartitionId>, std::int64_t> records_;
};

// Equal for clients that differ only in their names, their topics and their traffic.
std::string kind_of_client(const sim::Plan& plan, NodeId client) {
  const std::string machine = sim::version_of(plan, client) + " " + std::string(plan.place_of(client));
  if (plan.config.is_producer(client)) {
    model::ProducerConfig producer = plan.config.producer(client);
    const model::ProducerConfig usual;
    const auto traffic = [](auto& one) {
      return std::tie(one.name, one.topic, one.interval, one.count, one.burst, one.partitions, one.keys,
                      one.extra_records, one.record_bytes, one.batch_records);
    };
    traffic(producer) = traffic(usual);
    return fmt::format("producer {:x} {}", model::hash_of(producer), machine);
  }
  model::ConsumerConfig consumer = plan.config.consumer(client);
  const model::ConsumerConfig usual;
  const auto names = [](auto& one) {
    return std::tie(one.name, one.topic, one.group, one.group_id, one.group_offsets, one.group_instance_id);
  };
  const std::string group = fmt::format("{} {}", consumer.has_group_id(), consumer.group_instance_id.empty());
  names(consumer) = names(usual);
  return fmt::format("consumer {:x} {} {}", model::hash_of(consumer), group, machine);
}

struct KeptParts {
  std::set<PartitionId> partitions;
  std::set<NodeId> clients, brokers;
};

class PartChooser {
 public:
  PartChooser(const Value& scenario, const sim::Plan& plan, std::optional<PartitionId> only)
      : plan_(plan), config_(plan.config), only_(only) {
    for (const char* key : {"faults", "expect"}) add_words(part_or_null(scenario, key), words_);
    keep_named_parts();
    find_shapes();
    if (!only) writes_.watch(plan);
  }

  KeptParts choose(const sim::Goal& goal) {
    const bool needs_all = !is_only_about_writes(goal);
    for (std::size_t i = 0; i < config_.producers.size(); ++i) add_uses(config_.producer_id(i), true);
    keep_one_of_each_kind();
    for (std::size_t i = 0; i < config_.consumers.size(); ++i) add_uses(config_.consumer_id(i), needs_all);
    keep_one_of_each_kind();
    for (std::size_t p = 0; p < shapes_.size(); ++p) {
      const PartitionId partition = model::partition_id(p);
      if (is_named(config_.topic_of(partition).name) || (needs_all && is_offered(partition)))
        uses_[shapes_[p]].push_back({partition, model::kNoNode});
    }
    keep_one_of_each_kind();
    return std::move(kept_);
  }

 private:
  struct Use {
    PartitionId partition;
    NodeId client;  // kNoNode: the partition alone
  };

  bool is_named(const std::string& name) const { return words_.contains(name); }
  bool is_offered(PartitionId partition) const { return !only_ || kept_.partitions.contains(partition); }

  void keep_partition(PartitionId partition) {
    kept_.partitions.insert(partition);
    const model::Replicas& replicas = sim::first_replicas(config_, partition);
    kept_.brokers.insert(replicas.begin(), replicas.end());
  }

  void keep_named_parts() {
    for (std::size_t id = 1; id <= config_.brokers.size(); ++id) {
      if (is_named(config_.name_of(model::node_id(id)))) kept_.brokers.insert(model::node_id(id));
    }
    if (!config_.is_kraft()) kept_.brokers.insert(sim::first_to_boot(plan_));  // the controller
    for (std::size_t p = 0; p < config_.partitions.size(); ++p) {
      if (is_named(config_.name_of(model::partition_id(p)))) keep_partition(model::partition_id(p));
    }
    named_brokers_ = kept_.brokers;
    if (only_) keep_partition(*only_);
  }

  // Besides its class, a partition's shape says how the scenario's own faults strike it.
  void find_shapes() {
    sim::Plan sizeless = plan_;  // without a bandwidth, sizes decide nothing
    for (model::TopicConfig& topic : sizeless.config.topics) topic.held_records = topic.record_bytes = 0;
    shapes_.resize(config_.partitions.size());
    for (const PartitionClass& members : classes_of(sizeless)) {
      for (const PartitionId partition : members.partitions) {
        const model::TopicConfig& topic = config_.topic_of(partition);
        std::string& shape = shapes_[index(partition)];
        shape = fmt::format("{} {} {}", members.shape, topic.max_message_bytes, is_named(topic.name) ? topic.name : "");
        std::vector<std::string> names;
        for (const NodeId replica : sim::first_replicas(config_, partition)) {
          const std::string rack(plan_.place_of(replica));
          names.push_back(fmt::format("/{} {}", named_brokers_.contains(replica) ? config_.name_of(replica) : "",
                                      is_named(rack) ? rack : ""));
        }
        std::sort(names.begin() + 1, names.end());  // a fault strikes either follower alike
        for (const std::string& name : names) shape += name;
      }
    }
  }

  bool is_named_client(NodeId client) const {
    if (is_named(config_.name_of(client))) return true;
    if (config_.is_producer(client) || !config_.consumer(client).has_group_id()) return false;
    const auto first = std::ranges::find_if(config_.consumers, &model::ConsumerConfig::has_group_id);
    return is_named(config_.consumer(client).group_id) ||
           (is_named("coordinator") && &*first == &config_.consumer(client));
  }

  std::vector<PartitionId> partitions_of(NodeId client) const {
    const bool writes = config_.is_producer(client);
    const model::TopicId topic = writes ? config_.producer(client).topic : config_.consumer(client).topic;
    std::set<std::int32_t> chosen;
    if (writes) chosen.insert(config_.producer(client).partitions.begin(), config_.producer(client).partitions.end());
    std::vector<PartitionId> partitions;
    for (std::int32_t number = 0; number < std::ssize(config_.topics[index(topic)].assignment); ++number) {
      if (chosen.empty() || chosen.contains(number)) partitions.push_back(config_.partition_of(topic, number));
    }
    return partitions;
  }

  void add_uses(NodeId client, bool is_needed) {
    const std::string kind = kind_of_client(plan_, client);
    const bool must_stay = is_named_client(client);
    for (const PartitionId partition : partitions_of(client)) {
      if (must_stay) uses_[config_.name_of(client)].push_back({partition, client});
      if (is_needed && is_offered(partition)) uses_[shapes_[index(partition)] + kind].push_back({partition, client});
    }
  }

  // A hit can be confirmed only where the large scenario writes too. A producer without keys stays with one partition
  // for a while, so most of its partitions are idle.
  auto worth_of(const Use& use) const {
    const model::Replicas& replicas = sim::first_replicas(config_, use.partition);
    const auto new_brokers = std::ranges::count_if(replicas, [&](NodeId one) { return !kept_.brokers.contains(one); });
    const bool is_producer = use.client != model::kNoNode && config_.is_producer(use.client);
    const std::int64_t records = writes_.of(use.client, use.partition);
    return std::tuple(records > 0, kept_.partitions.contains(use.partition), -new_brokers,
                      is_producer && !config_.producer(use.client).partitions.empty(), records);
  }

  // The rarest kinds leave the least choice, so they come first, and the others can share their brokers.
  void keep_one_of_each_kind() {
    std::vector<std::vector<Use>> kinds;
    for (auto& [kind, uses] : std::exchange(uses_, {})) kinds.push_back(std::move(uses));
    model::stable_sort(kinds, [](const auto& a, const auto& b) { return a.size() < b.size(); });
    for (const std::vector<Use>& uses : kinds) {
      const Use best = *std::ranges::max_element(uses, {}, [&](const Use& use) { return worth_of(use); });
      keep_partition(best.partition);
      if (best.client != model::kNoNode) keep_client(best.client);
      if (best.client != model::kNoNode && config_.is_consumer(best.client)) keep_company_of(best);
    }
  }

  void keep_client(NodeId client) {
    kept_.clients.insert(client);
    const model::BootstrapIds& listed = config_.bootstrap_of(client);
    for (std::size_t id = 1; !listed.empty() && id <= config_.brokers.size(); ++id) {
      if (config_.is_listed(listed, model::node_id(id))) kept_.brokers.insert(model::node_id(id));
    }
  }

  // A consumer needs its coordinator, another member to rebalance with, and something to read.
  void keep_company_of(const Use& use) {
    const model::ConsumerConfig& consumer = config_.consumer(use.client);
    if (consumer.has_group_id()) keep_partition(consumer.offsets_partition());
    std::vector<NodeId> members = config_.members_with(use.client);
    std::erase(members, use.client);
    if (!members.empty()) keep_client(members.front());
    std::optional<NodeId> producer;
    for (std::size_t i = 0; i < config_.producers.size(); ++i) {
      const NodeId one = config_.producer_id(i);
      if (config_.producers[i].topic != consumer.topic || !std::ranges::contains(partitions_of(one), use.partition))
        continue;
      if (!producer || kept_.clients.contains(one)) producer = one;
    }
    if (producer) keep_client(*producer);
  }

  const sim::Plan& plan_;
  const model::ClusterConfig& config_;
  std::optional<PartitionId> only_;
  std::set<std::string> words_;  // of the faults and expectations
  std::set<NodeId> named_brokers_;
  std::vector<std::string> shapes_;  // by PartitionId
  EarlyWrites writes_;
  std::map<std::string, std::vector<Use>> uses_;  // by kind, until one of them is kept
  KeptParts kept_;
};

// --- cutting ----------------------------------------------------------------------------------------

std::vector<std::size_t> kept_numbers(const model::ClusterConfig& config, model::TopicId topic, const KeptParts& kept) {
  std::vector<std::size_t> numbers;
  for (const PartitionId partition : kept.partitions) {
    const model::PartitionConfig& row = config.partitions[index(partition)];
    if (row.topic == topic) numbers.push_back(static_cast<std::size_t>(row.number));
  }
  return numbers;
}

// Makes the producer write to the partitions that are left, and for as long as before.
void fit_producer(const model::ProducerConfig& producer, std::vector<std::size_t> numbers, bool thins_traffic,
                  Value& client) {
  constexpr std::int64_t kKeysPerPartition = 20;  // so that no partition stays without a key
  if (client.find("partition") != nullptr) {
    const auto place = std::ranges::find(numbers, static_cast<std::size_t>(producer.partitions.front()));
    member_in(client, "partition") = integer_value(place - numbers.begin());
    numbers.resize(1);
  }
  if (numbers.size() > 1) member_in(client, "keys") = integer_value(kKeysPerPartition * std::ssize(numbers));
  const std::int64_t rate = kThinWritesPerSecond * std::ssize(numbers), second = model::seconds(1).us;
  if (!thins_traffic || producer.burst * second <= rate * producer.interval.us) return;
  member_in(client, "rate") = string_value(fmt::format("{}/s", rate));
  if (client.find("count") != nullptr)
    member_in(client, "count") = integer_value(producer.due_after(producer.count).us * rate / second + 1);
}

void keep_clients(Value& scenario, const model::ClusterConfig& config, const KeptParts& kept, bool thins_traffic) {
  if (scenario.find("clients") == nullptr) return;
  std::map<std::string, NodeId> ids;
  for (const NodeId id : kept.clients) ids[config.name_of(id)] = id;
  std::vector<Value>& clients = member_in(scenario, "clients").items;
  for (Value& client : std::exchange(clients, {})) {
    const bool writes = client.find("producer") != nullptr;
    const auto id = ids.find(part_or_null(client, writes ? "producer" : "consumer").text);
    if (id == ids.end()) continue;
    const model::TopicId topic = writes ? config.producer(id->second).topic : config.consumer(id->second).topic;
    member_in(client, "topic") = string_value(config.topics[index(topic)].name);
    if (writes) fit_producer(config.producer(id->second), kept_numbers(config, topic, kept), thins_traffic, client);
    clients.push_back(std::move(client));
  }
}

// Returns SmallCluster::real_names.
PartitionNames keep_topics(Value& scenario, const model::ClusterConfig& config, const KeptParts& kept) {
  PartitionNames real_names, new_names;
  for (std::size_t t = 0; t < config.topics.size(); ++t) {
    const std::vector<std::size_t> numbers = kept_numbers(config, model::topic_id(t), kept);
    keep_partitions(scenario, config, t, numbers);
    for (std::size_t i = 0; i < numbers.size(); ++i)
      real_names[fmt::format("{}-{}", config.topics[t].name, i)] =
          fmt::format("{}-{}", config.topics[t].name, numbers[i]);
  }
  for (const auto& [name, real_name] : real_names) new_names[real_name] = name;
  if (scenario.find("expect") != nullptr) rename_partitions(member_in(scenario, "expect"), new_names);
  // A new controller still has to load the partitions that are gone.
  if (!config.is_kraft() && config.partitions_to_reload() > 0)
    member_in(member_in(scenario, "cluster"), "other_partitions") = integer_value(config.partitions_to_reload());
  return real_names;
}

}  // namespace

bool is_large(const sim::Plan& plan) {
  std::int64_t partitions = 0, writes_per_hour = 0;
  for (const model::TopicConfig& topic : plan.config.topics)
    partitions += topic.name == model::kOffsetsTopic ? 0 : std::ssize(topic.assignment);
  for (const model::ProducerConfig& producer : plan.config.producers) {
    // A short burst of writes is cheap, so a producer counts for at most its records over a minute.
    const std::int64_t writes = std::int64_t{producer.count} / producer.burst * 60;
    writes_per_hour += std::min(writes, model::seconds(3'600).us / std::max<std::int64_t>(producer.interval.us, 1));
  }
  return partitions > model::kPartitionsOfUsualFailover || writes_per_hour > kLargeWritesPerSecond * 3'600;
}

bool can_load_decide(const sim::Plan& plan, const sim::Goal& goal) {
  if (!plan.links.bandwidths.empty() || sim::has_throttled_replicas(plan)) return true;
  if (goal.is_about_expectations()) return !std::ranges::all_of(plan.expectations, is_about_protocol);
  if (goal.kind == sim::Goal::Kind::breaks && !goal.invariant)
    return std::ranges::any_of(plan.expectations, &sim::Expectation::is_invariant);
  return goal.kind == sim::Goal::Kind::silent;  // any one of a producer's partitions can end its silence
}

bool is_about_time(const sim::Plan& plan, const sim::Goal& goal) {
  const auto is_time = [](const sim::Expectation& row) { return sim::kHarmMeasures[row.harm].is_time(); };
  return goal.least.us > 0 || (goal.is_about_expectations() && std::ranges::any_of(plan.expectations, is_time));
}

std::optional<SmallCluster> small_cluster_of(const Value& scenario, const sim::Plan& plan, const sim::Goal& goal,
                                             const SmallClusterOptions& options) {
  const model::ClusterConfig& config = plan.config;
  if (config.has_application() || scenario.find("pins") != nullptr) return std::nullopt;  // they need every node
  const KeptParts kept = PartChooser(scenario, plan, options.only).choose(goal);
  Value small = scenario;
  keep_clients(small, config, kept, options.thins_traffic);
  PartitionNames real_names = keep_topics(small, config, kept);

  std::set<std::string_view> racks;
  for (const NodeId server : sim::servers_of(config)) racks.insert(plan.place_of(server));
  for (const NodeId client : kept.clients) racks.insert(plan.place_of(client));
  keep_latencies(member_in(small, "cluster"), racks);

  std::size_t most_replicas = 0;
  for (const PartitionId partition : kept.partitions)
    most_replicas = std::max(most_replicas, sim::first_replicas(config, partition).size());
  Value fewer = small;
  keep_brokers(fewer, config, brokers_around(plan, kept.brokers, most_replicas + 1));  // one more for reassignments
  // The scenario may name a broker in another way, for example as a later voter or by its rack.
  for (Value* candidate : {&fewer, &small}) {
    if (std::optional<sim::Plan> loaded = plan_of_tree(*candidate))
      return SmallCluster{std::move(*candidate), std::move(*loaded), std::move(real_names)};
  }
  return std::nullopt;
}

Value with_faults_of(Value large, const SmallCluster& small, const Value& changed) {
  Value& faults = member_in(large, "faults") = part_or_null(changed, "faults");
  rename_partitions(faults, small.real_names);
  return large;
}

}  // namespace scenarios
