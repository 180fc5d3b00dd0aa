#include "sim/run/experiment/sample.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include "model/base/stable_sort.h"
#include "sim/kernel/harm_measures.h"

namespace sim {
namespace {

// The measured length of a stop is off by about two such intervals.
constexpr model::Duration kThinInterval = model::milliseconds(40);
// A run with less load takes about a tenth of a second.
constexpr std::int64_t kLeastLoad = 20'000;

// What the faults single out.
struct FaultTargets {
  std::set<model::NodeId> nodes;
  std::set<model::TopicId> topics;
  std::set<model::PartitionId> partitions;
  bool has_role = false;  // any broker may be meant, such as the controller
};

void add_target(const Plan& plan, const Target& target, FaultTargets& struck) {
  using enum Target::Form;
  const model::ClusterConfig& config = plan.config;
  if (target.form == node || target.form == others) struck.nodes.insert(target.node);
  struck.has_role |= target.form == controller || target.form == coordinator;
  for (std::size_t id = 0; id < config.machine_count(); ++id) {
    const model::NodeId one = model::node_id(id);
    const bool is_in_rack = target.form == rack && config.is_broker(one) && plan.place_of(one) == target.rack;
    const bool is_in_group = target.form == coordinator && config.is_consumer(one) &&
                             config.consumer(one).group_id == target.group && !target.group.empty();
    const bool is_voter = target.form == controllers && config.voters.contains(one);
    if (is_in_rack || is_in_group || is_voter) struck.nodes.insert(one);
  }
  if (target.form != leader && target.form != follower && target.form != followers && target.form != isr &&
      target.form != replica)
    return;
  const model::PartitionConfig& partition = config.partitions[model::index(target.partition)];
  const model::Replicas& replicas =
      config.topic_of(target.partition).assignment[static_cast<std::size_t>(partition.number)];
  struck.partitions.insert(target.partition);
  struck.nodes.insert(replicas.begin(), replicas.end());
}

FaultTargets struck_by(const Plan& plan) {
  FaultTargets struck;
  for (const Fault& fault : plan.faults) {
    if (fault.is_old_topic) continue;
    for (const std::vector<Target>* targets : {&fault.who, &fault.from, &fault.to}) {
      for (const Target& target : *targets) add_target(plan, target, struck);
    }
    const FaultSubject subject = traits_of(fault).subject;
    if (subject == FaultSubject::partition) struck.partitions.insert(fault.partition);
    if (subject == FaultSubject::topic) struck.topics.insert(fault.topic);
    struck.has_role |= fault.kind == FaultKind::move_controller;
  }
  for (const model::PartitionId id : struck.partitions)
    struck.topics.insert(plan.config.partitions[model::index(id)].topic);
  struck.nodes.insert(plan.down.begin(), plan.down.end());
  return struck;
}

// Equal for partitions whose settings agree, and whose replicas the faults strike alike. The leader counts even if no
// fault strikes it, because each leader checks its ISRs at its own times.
std::vector<std::uint64_t> kinds_of_partitions(const model::TopicConfig& topic, const FaultTargets& struck,
                                               bool counts_leader = true) {
  const std::uint64_t settings = model::hash_of(
      std::vector<std::int64_t>{topic.min_insync_replicas, topic.unclean_leader_election_enable ? 1 : 0,
                                topic.flush_messages, topic.flush_ms, topic.max_message_bytes, topic.held_records});
  std::vector<std::uint64_t> kinds;
  kinds.reserve(topic.assignment.size());
  for (const model::Replicas& replicas : topic.assignment) {
    std::vector<std::uint64_t> parts{settings, replicas.size()};
    const std::size_t number = kinds.size();
    if (number < topic.first_isr.size() && !topic.first_isr[number].empty())
      parts.push_back(model::hash_of(topic.first_isr[number]));
    const bool is_leader_known = counts_leader || struck.nodes.contains(replicas.front());
    parts.push_back(is_leader_known ? static_cast<std::uint64_t>(replicas.front()) : 0);
    for (const model::NodeId node : struck.nodes) {
      if (replicas.contains(node)) parts.push_back(static_cast<std::uint64_t>(node));
    }
    kinds.push_back(model::hash_of(parts));
  }
  return kinds;
}

// Returns the first partition of each kind that the producer writes to, by kind.
std::map<std::uint64_t, std::size_t> written_kinds(const model::ClusterConfig& config,
                                                   const model::ProducerConfig& producer, const FaultTargets& struck,
                                                   bool counts_leader = true) {
  const std::vector<std::uint64_t> kinds =
      kinds_of_partitions(config.topics[model::index(producer.topic)], struck, counts_leader);
  const std::set<std::size_t> chosen(producer.partitions.begin(), producer.partitions.end());
  std::map<std::uint64_t, std::size_t> first;
  for (std::size_t number = 0; number < kinds.size(); ++number) {
    if (chosen.empty() || chosen.contains(number)) first.emplace(kinds[number], number);
  }
  return first;
}

// Returns how many of a topic's first partitions show all its kinds. Each broker should lead a few of them.
std::size_t needed_partitions(const model::ClusterConfig& config, model::TopicId id, const FaultTargets& struck) {
  const model::TopicConfig& topic = config.topics[model::index(id)];
  std::size_t needed = 3 * config.brokers.size();
  std::vector<model::ProducerConfig> writers{{.name = "", .topic = id}};
  std::ranges::copy_if(config.producers, std::back_inserter(writers), [&](const auto& one) { return one.topic == id; });
  for (const model::ProducerConfig& writer : writers) {
    if (!writer.extra_records.empty()) return topic.assignment.size();
    for (const auto& [kind, number] : written_kinds(config, writer, struck, struck.has_role))
      needed = std::max(needed, number + 1);
  }
  return topic.name == model::kOffsetsTopic ? topic.assignment.size() : needed;
}

std::uint64_t settings_of(model::ProducerConfig producer) {
  producer.name.clear();
  producer.topic = {};
  producer.interval = {};
  producer.count = 0;
  // A producer with keys cannot avoid a dead partition.
  producer.partitions.resize(std::min<std::size_t>(producer.partitions.size(), 1));
  std::ranges::fill(producer.partitions, 0);
  producer.keys.clear();
  return model::hash_of(producer);
}

std::uint64_t settings_of(model::ConsumerConfig consumer) {
  consumer.name.clear();
  consumer.topic = {};
  consumer.group = {};
  consumer.group_id.resize(std::min<std::size_t>(consumer.group_id.size(), 1), 'g');
  std::ranges::fill(consumer.group_id, 'g');
  consumer.group_instance_id = consumer.group_instance_id.empty() ? "" : "i";
  if (consumer.group_offsets) consumer.group_offsets = model::PartitionId{};
  return model::hash_of(consumer);
}

class Sampler {
 public:
  explicit Sampler(const Plan& plan) : plan_(plan), config_(plan.config), struck_(struck_by(plan)) {}

  // The readers come first, because each needs a producer on its topic, which then stands for its kind too.
  ClusterSample choose() {
    topics_ = struck_.topics;
    std::vector<Start> clients;
    for (const Start& start : plan_.starts) {
      if (config_.is_producer(start.node) || config_.is_consumer(start.node)) clients.push_back(start);
    }
    model::stable_sort(clients, {}, [&](const Start& start) {
      return config_.is_producer(start.node) ? config_.producer(start.node).interval : model::Duration{};
    });
    for (const Start& start : clients) {
      if (config_.is_consumer(start.node)) {
        consider_consumer(start);
      } else {
        consider_producer(start);
      }
    }
    ClusterSample sample;
    for (std::size_t i = 0; i < config_.topics.size(); ++i) {
      const model::TopicConfig& topic = config_.topics[i];
      const bool is_new = shows_new_kind(0, kinds_of_partitions(topic, struck_, struck_.has_role));
      if (!is_new && !topics_.contains(static_cast<model::TopicId>(i))) {
        sample.absent_topics.insert(topic.name);
      } else if (const std::size_t needed = needed_partitions(config_, static_cast<model::TopicId>(i), struck_);
                 2 * needed <= topic.assignment.size()) {
        sample.partitions[topic.name] = needed;
      }
    }
    for (const Start& start : clients) {
      if (!clients_.contains(start.node)) sample.absent_clients.insert(config_.name_of(start.node));
    }
    return sample;
  }

 private:
  bool shows_new_kind(std::uint64_t client, const std::vector<std::uint64_t>& partitions) {
    const std::size_t known = shown_.size();
    for (const std::uint64_t partition : partitions) shown_.emplace(client, partition);
    return shown_.size() > known;
  }

  std::uint64_t kind_of_client(const Start& start, std::uint64_t settings) const {
    const std::string place(plan_.place_of(start.node));
    return model::hash_of(std::vector{settings, model::hash_of(version_of(plan_, start.node)), model::hash_of(place),
                                      static_cast<std::uint64_t>(start.at.us / model::seconds(1).us)});
  }

  void consider_consumer(const Start& start) {
    const model::ConsumerConfig& consumer = config_.consumer(start.node);
    std::vector<std::uint64_t> kinds =
        kinds_of_partitions(config_.topics[model::index(consumer.topic)], struck_, struck_.has_role);
    if (consumer.group_offsets) {
      const auto number = static_cast<std::size_t>(config_.partitions[model::index(*consumer.group_offsets)].number);
      kinds.push_back(
          ~kinds_of_partitions(config_.topic_of(*consumer.group_offsets), struck_, struck_.has_role)[number]);
    }
    const auto is_written = [&](const model::ProducerConfig& one) { return one.topic == consumer.topic; };
    const std::uint64_t kind =
        kind_of_client(start, settings_of(consumer)) + (model::has_any(config_.producers, is_written) ? 1 : 0);
    const bool is_new = shows_new_kind(kind, kinds);
    if (!is_new && !struck_.nodes.contains(start.node) && !struck_.topics.contains(consumer.topic)) return;
    for (const model::NodeId member : config_.members_with(start.node)) clients_.insert(member);
    topics_.insert(consumer.topic);
    unwritten_.insert(consumer.topic);
    if (consumer.group_offsets) topics_.insert(config_.partitions[model::index(*consumer.group_offsets)].topic);
  }

  void consider_producer(const Start& start) {
    const model::ProducerConfig& producer = config_.producer(start.node);
    std::vector<std::uint64_t> kinds;
    for (const auto& [kind, number] : written_kinds(config_, producer, struck_)) kinds.push_back(kind);
    const bool is_new = shows_new_kind(kind_of_client(start, settings_of(producer)), kinds);
    const bool is_awaited = unwritten_.erase(producer.topic) > 0;
    if (!is_new && !is_awaited && !struck_.nodes.contains(start.node) && !struck_.topics.contains(producer.topic))
      return;
    clients_.insert(start.node);
    topics_.insert(producer.topic);
  }

  const Plan& plan_;
  const model::ClusterConfig& config_;
  FaultTargets struck_;
  std::set<std::pair<std::uint64_t, std::uint64_t>> shown_;  // kinds of a client, or 0, and of a partition
  std::set<model::TopicId> topics_, unwritten_;
  std::set<model::NodeId> clients_;
};

// The records of one minute. To create a partition and to fail it over costs about as much as twenty records.
std::int64_t load_of(const Plan& plan) {
  constexpr std::int64_t kRecordsPerPartition = 20;
  std::int64_t load = 0;
  for (const Start& start : plan.starts) {
    if (!plan.config.is_producer(start.node)) continue;
    const model::ProducerConfig& producer = plan.config.producer(start.node);
    load += std::min<std::int64_t>(producer.count, model::seconds(60).us / producer.interval.us);
  }
  for (const Fault& fault : plan.faults) {
    if (fault.kind == FaultKind::create_topic)
      load += kRecordsPerPartition * std::ssize(plan.config.topics[model::index(fault.topic)].assignment);
  }
  return load;
}

bool depends_on_load(const Fault& fault) {
  using enum FaultKind;
  // A trigger may wait for a fact of any partition, or for a count of records.
  return has_trigger(fault) || fault.kind == delay || fault.kind == lose || fault.kind == slow_disk ||
         fault.kind == throttle;
}

// The other partitions keep their ids, as a topic that is never created.
void shorten_topic(model::TopicId id, std::size_t kept, const FaultTargets& struck, model::ClusterConfig& config) {
  for (const model::PartitionId partition : struck.partitions) {
    const model::PartitionConfig& row = config.partitions[model::index(partition)];
    if (row.topic == id) kept = std::max(kept, static_cast<std::size_t>(row.number) + 1);
  }
  model::TopicConfig& topic = config.topics[model::index(id)];
  if (kept >= topic.assignment.size()) return;
  model::TopicConfig rest{topic.name + " (rest)",
                          {topic.assignment.begin() + static_cast<std::ptrdiff_t>(kept), topic.assignment.end()}};
  rest.first_partition = topic.first_partition + static_cast<std::int32_t>(kept);
  topic.assignment.resize(kept);
  topic.first_isr.resize(std::min(topic.first_isr.size(), kept));
  for (std::size_t i = 0; i < rest.assignment.size(); ++i)
    config.partitions[static_cast<std::size_t>(rest.first_partition) + i] = {model::topic_id(config.topics.size()),
                                                                             static_cast<std::int32_t>(i)};
  config.topics.push_back(std::move(rest));
}

// Whether a real producer meets a dead partition can be luck, which a sample cannot repeat. So each producer of a
// sample has the worst luck: it writes to each kind of partition in turn, and in between to those whose leader is
// struck.
std::vector<std::int32_t> turns_of(const model::ProducerConfig& producer, const model::ClusterConfig& config,
                                   const FaultTargets& struck) {
  const model::TopicConfig& topic = config.topics[model::index(producer.topic)];
  std::vector<std::int32_t> all, led, turns;
  for (const auto& [kind, number] : written_kinds(config, producer, struck)) {
    const model::Replicas& replicas = topic.assignment[number];
    const auto is_struck = [&](model::NodeId node) { return struck.nodes.contains(node); };
    if (all.empty() || struck.has_role || model::has_any(replicas, is_struck))
      all.push_back(static_cast<std::int32_t>(number));
    if (is_struck(replicas.front())) led.push_back(static_cast<std::int32_t>(number));
  }
  for (std::size_t i = 0; i < all.size(); ++i) {
    turns.push_back(all[i]);
    if (!led.empty()) turns.push_back(led[i % led.size()]);
  }
  return turns;
}

void thin_out(const Start& start, const FaultTargets& struck, Plan& plan) {
  model::ProducerConfig& producer = plan.config.producers[plan.config.producer_index(start.node)];
  if (!producer.extra_records.empty()) return;
  const model::Duration written = producer.due_after(producer.count - 1), whole = plan.until - start.at;
  // A producer that writes until the end follows the end when that moves (fault_moment.h).
  const model::Duration lasts = written + producer.interval > whole ? whole : written;
  producer.partitions = turns_of(producer, plan.config, struck);
  producer.keys.clear();
  producer.count = static_cast<std::int32_t>(lasts.us / kThinInterval.us + 1);
  producer.burst = 1;
  producer.interval = kThinInterval;
}

}  // namespace

std::optional<ClusterSample> sample_of(const Plan& plan) {
  const std::int64_t load = load_of(plan);
  if (load < kLeastLoad || plan.origins.has_no_budget || plan.config.data_takes_time || plan.config.has_application() ||
      model::has_any(plan.faults, depends_on_load))
    return std::nullopt;
  ClusterSample sample = Sampler(plan).choose();
  return 2 * load_of(sampled(plan, sample)) <= load ? std::optional(std::move(sample)) : std::nullopt;
}

Plan sampled(Plan plan, const ClusterSample& sample) {
  model::ClusterConfig& config = plan.config;
  const FaultTargets struck = struck_by(plan);
  plan.expectations.clear();
  plan.exposes.clear();
  std::erase_if(plan.faults, [&](const Fault& fault) {
    return fault.is_old_topic && !struck.topics.contains(fault.topic) &&
           sample.absent_topics.contains(config.topics[model::index(fault.topic)].name);
  });
  std::erase_if(plan.starts, [&](const Start& start) {
    const bool is_client = config.is_producer(start.node) || config.is_consumer(start.node);
    return is_client && sample.absent_clients.contains(config.name_of(start.node));
  });
  for (std::size_t i = 0, topics = config.topics.size(); i < topics; ++i) {
    const auto kept = sample.partitions.find(config.topics[i].name);
    if (kept != sample.partitions.end()) shorten_topic(model::topic_id(i), kept->second, struck, config);
  }
  for (const Start& start : plan.starts) {
    if (config.is_producer(start.node)) thin_out(start, struck, plan);
  }
  return plan;
}

bool is_ranked_by_sample(std::size_t harm) {
  return harm == harm_index("writes_stopped_us") || harm == harm_index("reads_stopped_us") ||
         harm == harm_index("no_leader_us") || harm == harm_index("below_min_isr_us") ||
         harm == harm_index("no_controller_us");
}

bool depends_on_luck(const Plan& plan) {
  const model::ClusterConfig& config = plan.config;
  const auto has_client = [&](const Target& one) {
    return one.form == Target::Form::rack || one.form == Target::Form::others ||
           (one.form == Target::Form::node && (config.is_producer(one.node) || config.is_consumer(one.node)));
  };
  const auto leaves_clients_waiting = [&](const Fault& fault) {
    using enum FaultKind;
    if (fault.kind != cut)
      return fault.kind == pause || fault.kind == power_loss || fault.kind == hang_disk || fault.kind == stall;
    return fault.to.empty() || model::has_any(fault.from, has_client) || model::has_any(fault.to, has_client);
  };
  if (model::has_any(plan.faults, leaves_clients_waiting)) return true;
  // The default partitioner moves on after about 200 small records.
  constexpr std::int64_t kRecordsOfVisit = 200;
  std::int64_t visits = 0;  // of a partition, within a second
  for (const model::ProducerConfig& producer : config.producers) {
    if (!producer.partitions.empty()) return false;
    visits += 1 + model::seconds(1).us / producer.interval.us / kRecordsOfVisit;
  }
  return !config.producers.empty() && visits < 3 * std::ssize(config.brokers);
}

bool permits_loss(const Plan& plan) {
  const model::ClusterConfig& config = plan.config;
  const auto is_weak = [](const model::ProducerConfig& one) { return one.acks != model::Acks::all; };
  const auto elects_uncleanly = [](const Fault& one) { return one.unclean || one.kind == FaultKind::alter_config; };
  if (!plan.defects.empty() || model::has_any(config.producers, is_weak) ||
      model::has_any(plan.faults, elects_uncleanly) ||
      std::ranges::any_of(config.topics, &model::TopicConfig::unclean_leader_election_enable))
    return true;
  const auto takes_records = [&](const Fault& one) {
    return one.kind == FaultKind::power_loss || one.kind == FaultKind::wipe || one.kind == FaultKind::fail_disk ||
           (traits_of(one).ends_process && !plan.ephemeral.empty());
  };
  const auto taking = std::ranges::find_if(plan.faults, takes_records);
  if (taking == plan.faults.end()) return false;
  // One broker may lose its disk if nothing else fails, and each acknowledged record has a second copy.
  const auto is_single_copy = [&](const model::ProducerConfig& one) {
    return config.topics[model::index(one.topic)].min_insync_replicas < 2;
  };
  const auto disturbs = [](const Fault& one) { return is_disturbance(one.kind); };
  using enum Target::Form;
  const auto is_one_node = [](Target::Form form) { return form == node || form == leader || form == follower; };
  return std::ranges::count_if(plan.faults, disturbs) > 1 || taking->who.size() != 1 ||
         !is_one_node(taking->who.front().form) || model::has_any(config.producers, is_single_copy);
}

}  // namespace sim
