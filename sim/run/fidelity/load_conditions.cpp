// The conditions that depend on sizes and rates.
#include <algorithm>
#include <map>
#include <set>

#include "model/client/libraries.h"
#include "model/data/sizes.h"
#include "sim/run/fidelity/conditions.h"
#include "sim/run/impact/mechanisms.h"

namespace sim::fidelity {
namespace {

constexpr std::int64_t kUsPerSecond = 1'000'000;
// A network card or a disk needs several seconds for this many bytes.
constexpr std::int64_t kMuchData = 1'000'000'000;

using ByLink = std::map<std::pair<model::NodeId, model::NodeId>, std::int64_t>;

std::int64_t held_bytes(const model::TopicConfig& topic) { return topic.held_records * topic.record_bytes; }

const model::Replicas& first_replicas(const model::ClusterConfig& config, model::PartitionId partition) {
  const auto number = static_cast<std::size_t>(config.partitions[model::index(partition)].number);
  return config.topic_of(partition).assignment[number];
}

// Returns the replicas of each partition that the producer writes to.
std::vector<model::Replicas> written_by(const model::ClusterConfig& config, const model::ProducerConfig& producer) {
  const std::vector<model::Replicas>& assignment = config.topics[model::index(producer.topic)].assignment;
  if (producer.partitions.empty()) return assignment;
  std::vector<model::Replicas> written;
  for (const std::int32_t number : std::set(producer.partitions.begin(), producer.partitions.end()))
    written.push_back(assignment[static_cast<std::size_t>(number)]);
  return written;
}

std::int64_t bytes_per_second(const model::ClusterConfig& config, const model::ProducerConfig& producer) {
  return model::record_bytes(config, producer) * producer.burst * kUsPerSecond /
         std::max<std::int64_t>(producer.interval.us, 1);
}

std::int64_t batch_capacity(const model::ClusterConfig& config, const model::ProducerConfig& producer) {
  return std::int64_t{producer.batch_records} * config.record_bytes;
}

// Returns how many bytes of records the broker accepts in one batch of the topic.
std::int64_t accepted_bytes(const model::ClusterConfig& config, model::TopicId topic, model::NodeId broker) {
  const std::int64_t own = config.topics[model::index(topic)].max_message_bytes;
  return (own == model::kInherited ? config.broker(broker).message_max_bytes : own) - model::kBatchHeaderBytes;
}

sim::Bandwidth bandwidth_of(const sim::Plan& plan, model::NodeId node) {
  const auto at = static_cast<std::size_t>(node);
  return at < plan.links.bandwidths.size() ? plan.links.bandwidths[at] : sim::Bandwidth{};
}

// Estimates the bytes per second from each preferred leader to its followers, and between it and its clients.
ByLink steady_loads(const model::ClusterConfig& config) {
  ByLink loads;
  for (std::size_t i = 0; i < config.modelled_producers(); ++i) {
    const model::ProducerConfig& producer = config.producers[i];
    const std::vector<model::Replicas> written = written_by(config, producer);
    const std::int64_t rate = bytes_per_second(config, producer) / std::ssize(written);
    for (const model::Replicas& replicas : written) {
      const model::NodeId leader = replicas.front();
      loads[{leader, config.producer_id(i)}] += rate;
      for (const model::NodeId replica : replicas) {
        if (replica != leader) loads[{leader, replica}] += rate;
      }
      for (std::size_t k = 0; k < config.consumers.size(); ++k) {
        if (config.consumers[k].topic == producer.topic) loads[{leader, config.consumer_id(k)}] += rate;
      }
    }
  }
  return loads;
}

// Returns the stored bytes that new or wiped replicas may copy from each other replica.
ByLink stored_copies(const FinishedRun& run) {
  ByLink bytes;
  const auto copy = [&](model::PartitionId partition, model::NodeId target, bool is_replica) {
    const model::TopicConfig& topic = run.config.topic_of(partition);
    const model::Replicas& sources = first_replicas(run.config, partition);
    if (topic.held_records == 0 || sources.contains(target) != is_replica) return;
    for (const model::NodeId source : sources) {
      if (source != target) bytes[{source, target}] += held_bytes(topic);
    }
  };
  for (const sim::RecordedFault& recorded : run.outcome.faults) {
    if (recorded.applied.undo) continue;
    const sim::Fault& fault = run.plan.faults[recorded.applied.row];
    for (const model::NodeId target : fault.replicas) copy(fault.partition, target, false);
    for (std::size_t i = 0; fault.kind == sim::FaultKind::wipe && i < run.config.partitions.size(); ++i) {
      for (const model::NodeId target : recorded.applied.who) copy(model::partition_id(i), target, true);
    }
  }
  return bytes;
}

// The longest round trip of each link, including the delays of faults.
class RoundTrips {
 public:
  explicit RoundTrips(const FinishedRun& run) : plan_(run.plan) {
    for (const sim::ImpairmentSpan& span : run.spans) {
      const sim::Fault* fault = run.fault_of(span);
      if (span.what.kind != Impaired::delayed || fault == nullptr) continue;
      std::int64_t& most = delays_[{span.what.node, span.what.peer}];
      most = std::max(most, fault->by.us);
    }
  }
  std::int64_t microseconds(model::NodeId a, model::NodeId b) const {
    return a == b ? 0 : one_way(a, b) + one_way(b, a);
  }

 private:
  std::int64_t one_way(model::NodeId from, model::NodeId to) const {
    const sim::LinkSettings& links = plan_.links;
    const model::Duration usual =
        links.by_way.empty() ? links.latency_max : links.by_way[plan_.config.way(from, to)].max;
    const auto delay = delays_.find({from, to});
    return usual.us + (delay == delays_.end() ? 0 : delay->second);
  }

  const sim::Plan& plan_;
  ByLink delays_;
};

// Whether a fault can have moved the leadership away from the partition's first leader.
bool may_change_leader(const FinishedRun& run, model::PartitionId partition) {
  const std::vector<model::Replicas>& isrs = run.config.topic_of(partition).first_isr;
  const auto number = static_cast<std::size_t>(run.config.partitions[model::index(partition)].number);
  const bool has_isr = number < isrs.size() && !isrs[number].empty();
  if (run.was_absent((has_isr ? isrs[number] : first_replicas(run.config, partition)).front())) return true;
  return std::ranges::any_of(run.outcome.faults, [&](const sim::RecordedFault& recorded) {
    const sim::Fault& fault = run.plan.faults[recorded.applied.row];
    return sim::traits_of(fault.kind).subject == sim::FaultSubject::partition && fault.partition == partition;
  });
}

}  // namespace

bool forces_flushes(const FinishedRun& run) {
  const auto is_set = [](std::int64_t own, std::int64_t inherited) {
    return (own == model::kInherited ? inherited : own) != model::kNoFlush;
  };
  return std::ranges::any_of(run.config.producers, [&](const model::ProducerConfig& producer) {
    const model::TopicConfig& topic = run.config.topics[model::index(producer.topic)];
    return std::ranges::any_of(run.config.brokers, [&](const model::BrokerSettings& broker) {
      return is_set(topic.flush_messages, broker.log_flush_interval_messages) ||
             broker.log_flush_scheduler_interval_ms != model::kNoFlush;
    });
  });
}

// Kafka's default buffers let a fetch carry 64 KiB per round trip. At half of that, a backlog takes long to drain.
bool fills_tcp_window(const FinishedRun& run) {
  constexpr std::int64_t kHalfAWindow = 32 << 10, kLongRoundTripUs = 10'000;
  const RoundTrips trips(run);
  ByLink loads = steady_loads(run.config);
  // A new or wiped replica copies the stored records as fast as it can.
  for (const auto& [link, bytes] : stored_copies(run)) loads[link] = INT64_MAX;
  return std::ranges::any_of(loads, [&](const auto& load) {
    const std::int64_t round_trip = trips.microseconds(load.first.first, load.first.second);
    return round_trip >= kLongRoundTripUs && load.second >= kHalfAWindow * kUsPerSecond / round_trip;
  });
}

bool needs_bandwidth(const FinishedRun& run) {
  constexpr std::int64_t kGigabit = 125'000'000;
  std::map<model::NodeId, std::int64_t> carried;
  for (const auto& [link, rate] : steady_loads(run.config)) {
    const auto [leader, peer] = link;
    // The members of a group share the records.
    carried[leader] += run.config.is_consumer(peer) ? rate / std::ssize(run.config.members_with(peer)) : rate;
    if (carried[leader] >= kGigabit && bandwidth_of(run.plan, leader).network == 0) return true;
  }
  if (sim::has_throttled_replicas(run.plan)) return false;
  const auto is_unlimited = [&](model::NodeId node) { return bandwidth_of(run.plan, node) == sim::Bandwidth{}; };
  return std::ranges::any_of(stored_copies(run), [&](const auto& copy) {
    return copy.second >= kMuchData && is_unlimited(copy.first.first) && is_unlimited(copy.first.second);
  });
}

bool saturates_network(const FinishedRun& run) {
  const model::Duration session = run.config.is_kraft() ? run.config.quorum.broker_session_timeout
                                                        : run.config.brokers.front().zookeeper_session_timeout;
  return std::ranges::any_of(run.outcome.impact.episodes, [&](const sim::Episode& episode) {
    return episode.longest_wait >= session && episode.time_in(sim::PhaseKind::network_limit) >= session;
  });
}

bool reads_cold_backlog(const FinishedRun& run) {
  if (std::ranges::none_of(run.plan.links.bandwidths, [](const sim::Bandwidth& one) { return one.disk > 0; }))
    return false;
  for (std::size_t i = 0; i < run.outcome.impact.consumers.size(); ++i) {
    if (run.config.is_real(run.config.consumer_id(i))) continue;
    const model::TopicConfig& topic = run.config.topics[model::index(run.config.consumers[i].topic)];
    if (run.outcome.impact.consumers[i].most_behind * topic.record_bytes >= kMuchData) return true;
  }
  return false;
}

bool crowds_slow_disk(const FinishedRun& run) {
  constexpr std::ptrdiff_t kRequestThreads = 8;  // the default of num.io.threads
  return std::ranges::any_of(run.spans, [&](const sim::ImpairmentSpan& span) {
    const auto writes_there = [&](const model::ProducerConfig& producer) {
      return std::ranges::any_of(written_by(run.config, producer),
                                 [&](const model::Replicas& replicas) { return replicas.front() == span.what.node; });
    };
    return span.what.kind == Impaired::slow_disk &&
           std::ranges::count_if(run.config.producers, writes_there) > kRequestThreads;
  });
}

bool tunes_bursts(const FinishedRun& run) {
  constexpr model::Duration kLongestDefaultLinger = model::milliseconds(5);
  return std::ranges::any_of(run.config.producers, [&](const model::ProducerConfig& producer) {
    const model::ProducerConfig usual =
        producer.library == model::Library::java ? model::ProducerConfig{} : model::librdkafka::producer_defaults();
    return producer.burst > 1 &&
           (producer.linger > kLongestDefaultLinger || producer.batch_records != usual.batch_records);
  });
}

// A batch grows while the producer lingers, and while its partition does not answer.
bool overfills_batch(const FinishedRun& run) {
  for (std::size_t i = 0; i < std::min(run.config.modelled_producers(), run.outcome.impact.producers.size()); ++i) {
    const model::ProducerConfig& producer = run.config.producers[i];
    if (producer.library == model::Library::java) continue;
    const std::int64_t record = model::record_bytes(run.config, producer);
    const model::Duration wait = std::max(producer.linger, run.outcome.impact.producers[i].silence.lasted);
    const std::int64_t due = producer.burst * (1 + wait.us / std::max<std::int64_t>(producer.interval.us, 1));
    const std::int64_t capacity =
        std::min<std::int64_t>(batch_capacity(run.config, producer), producer.max_request_size);
    const std::int64_t batch = std::min(due, capacity / record) * record;
    for (const model::Replicas& replicas : written_by(run.config, producer)) {
      for (const model::NodeId replica : replicas) {
        const std::int64_t limit = accepted_bytes(run.config, producer.topic, replica);
        if (record <= limit && batch > limit) return true;
      }
    }
  }
  return false;
}

bool exceeds_follower_limit(const FinishedRun& run) {
  if (!run.is_before("2.6.0")) return false;
  return std::ranges::any_of(run.config.producers, [&](const model::ProducerConfig& producer) {
    const auto accepts = [&](model::NodeId broker) {
      return model::record_bytes(run.config, producer) <= accepted_bytes(run.config, producer.topic, broker);
    };
    return std::ranges::any_of(written_by(run.config, producer), [&](const model::Replicas& replicas) {
      return std::ranges::any_of(replicas, accepts) && !std::ranges::all_of(replicas, accepts);
    });
  });
}

bool endangers_held_records(const FinishedRun& run) {
  const auto is_wiped = [&](model::NodeId broker) { return run.had(broker, Impaired::empty_disk); };
  return std::ranges::any_of(run.outcome.impact.outages, [&](const sim::PartitionOutage& outage) {
    return run.config.topic_of(outage.partition).held_records > 0 && outage.leaderless.total.us > 0 &&
           std::ranges::all_of(first_replicas(run.config, outage.partition), is_wiped);
  });
}

bool skips_log_recovery(const FinishedRun& run) {
  if (run.config.startup.log_recovery.us > 0) return false;
  return std::ranges::any_of(run.spans, [&](const sim::ImpairmentSpan& span) {
    const sim::Fault* fault = run.fault_of(span);
    if (span.what.kind != Impaired::down || span.until == sim::kNoEnd || fault == nullptr) return false;
    if (fault->kind == sim::FaultKind::stop || fault->kind == sim::FaultKind::wipe) return false;
    std::int64_t bytes = 0;
    for (const model::TopicConfig& topic : run.config.topics) {
      for (const model::Replicas& replicas : topic.assignment) {
        if (replicas.contains(span.what.node)) bytes += held_bytes(topic);
        if (bytes >= kMuchData) return true;
      }
    }
    return false;
  });
}

bool loads_large_offsets_log(const FinishedRun& run) {
  constexpr std::int64_t kLargeLog = 100'000'000;  // about a second of reading
  std::set<model::PartitionId> used;
  for (const model::ConsumerConfig& consumer : run.config.consumers) {
    if (consumer.has_group_id()) used.insert(consumer.offsets_partition());
  }
  for (const model::RealGroup& group : run.config.real_groups) used.insert(group.offsets);
  return std::ranges::any_of(used, [&](model::PartitionId partition) {
    return held_bytes(run.config.topic_of(partition)) >= kLargeLog && may_change_leader(run, partition);
  });
}

bool loses_crowded_broker(const FinishedRun& run) {
  constexpr std::int64_t kManyReplicas = 4'000;
  std::map<model::NodeId, std::int64_t> counts;
  for (const model::TopicConfig& topic : run.config.topics) {
    for (const model::Replicas& replicas : topic.assignment) {
      for (const model::NodeId replica : replicas) ++counts[replica];
    }
  }
  return std::ranges::any_of(
      counts, [&](const auto& count) { return count.second > kManyReplicas && run.was_absent(count.first); });
}

bool ignores_other_partitions(const FinishedRun& run) {
  constexpr std::int32_t kManyPartitions = 10'000;
  if (run.config.other_partitions.count < kManyPartitions) return false;
  for (std::size_t id = 1; id <= run.config.brokers.size(); ++id) {
    if (run.was_absent(model::node_id(id))) return true;
  }
  return false;
}

}  // namespace sim::fidelity
