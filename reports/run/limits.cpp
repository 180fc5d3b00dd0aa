#include "reports/run/limits.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "model/data/sizes.h"
#include "reports/run/session_words.h"
#include "reports/text/words.h"

namespace reports {
namespace {

bool forces_flushes(const sim::Plan& plan, const sim::Outcome&) {
  const auto is_set = [](std::int64_t own, std::int64_t inherited) {
    return (own == model::kInherited ? inherited : own) != model::kNoFlush;
  };
  return std::ranges::any_of(plan.config.producers, [&](const model::ProducerConfig& producer) {
    const model::TopicConfig& topic = plan.config.topics[model::index(producer.topic)];
    return std::ranges::any_of(plan.config.brokers, [&](const model::BrokerSettings& broker) {
      return is_set(topic.flush_messages, broker.log_flush_interval_messages) ||
             broker.log_flush_scheduler_interval_ms != model::kNoFlush;
    });
  });
}

using ByLink = std::map<std::pair<model::NodeId, model::NodeId>, std::int64_t>;

// Estimates the bytes per second between each preferred leader and its followers and clients.
ByLink steady_loads(const model::ClusterConfig& config) {
  ByLink loads;
  for (std::size_t i = 0; i < config.modelled_producers(); ++i) {
    const model::ProducerConfig& producer = config.producers[i];
    const std::vector<model::Replicas>& assignment = config.topics[model::index(producer.topic)].assignment;
    const std::set<std::int32_t> used(producer.partitions.begin(), producer.partitions.end());
    const std::int64_t rate = model::record_bytes(config, producer) * producer.burst * 1'000'000 /
                              std::max<std::int64_t>(producer.interval.us, 1) /
                              (used.empty() ? std::ssize(assignment) : std::ssize(used));
    for (std::size_t number = 0; number < assignment.size(); ++number) {
      if (!used.empty() && !used.contains(static_cast<std::int32_t>(number))) continue;
      const model::NodeId leader = assignment[number].front();
      loads[{leader, config.producer_id(i)}] += rate;
      for (const model::NodeId replica : assignment[number]) loads[{leader, replica}] += rate;
      for (std::size_t k = 0; k < config.consumers.size(); ++k) {
        if (config.consumers[k].topic == producer.topic) loads[{leader, config.consumer_id(k)}] += rate;
      }
    }
  }
  return loads;
}

// Kafka's default buffers let a fetch carry 64 KiB per round trip. At half of that, a backlog takes long to drain.
bool fills_tcp_window(const sim::Plan& plan, const sim::Outcome& outcome) {
  constexpr std::int64_t kHalfAWindow = 32 << 10, kLongRoundTripUs = 10'000;
  const model::ClusterConfig& config = plan.config;
  ByLink delays;
  for (const sim::RecordedImpairment& recorded : outcome.impairments) {
    const sim::Impairment& what = recorded.change.what;
    if (what.kind != sim::Impairment::Kind::delayed || what.fault == 0) continue;
    std::int64_t& most = delays[{what.node, what.peer}];
    most = std::max(most, plan.faults[outcome.faults[what.fault - 1].applied.row].by.us);
  }
  const auto one_way = [&](model::NodeId from, model::NodeId to) {
    const std::size_t way = config.way(from, to);
    return (plan.links.by_way.empty() ? plan.links.latency_max : plan.links.by_way[way].max).us + delays[{from, to}];
  };
  ByLink loads = steady_loads(config);
  // A new or wiped replica copies the stored records as fast as it can.
  for (const sim::RecordedFault& recorded : outcome.faults) {
    const sim::Fault& fault = plan.faults[recorded.applied.row];
    const auto copies = [&](model::PartitionId partition, model::NodeId target, bool is_replica) {
      const model::TopicConfig& topic = config.topic_of(partition);
      const model::Replicas& sources =
          topic.assignment[static_cast<std::size_t>(config.partitions[model::index(partition)].number)];
      if (topic.held_records == 0 || sources.contains(target) != is_replica) return;
      for (const model::NodeId source : sources) loads[{source, target}] = INT64_MAX;
    };
    for (const model::NodeId target : fault.replicas) copies(fault.partition, target, false);
    for (std::size_t i = 0; fault.kind == sim::FaultKind::wipe && i < config.partitions.size(); ++i) {
      for (const model::NodeId target : recorded.applied.who) copies(model::partition_id(i), target, true);
    }
  }
  return std::ranges::any_of(loads, [&](const auto& load) {
    const auto [a, b] = load.first;
    const std::int64_t round_trip = a == b ? 0 : one_way(a, b) + one_way(b, a);
    return round_trip >= kLongRoundTripUs && load.second >= kHalfAWindow * 1'000'000 / round_trip;
  });
}

// A member would have to join again after a restart or a long absence, and joining needs a working coordinator.
bool disturbs_group(const sim::Plan& plan, const sim::Outcome& outcome) {
  constexpr model::Duration kShortestSession = model::seconds(10);  // the default before Kafka 3.0
  using enum sim::Impairment::Kind;
  for (std::size_t i = 0; i < plan.config.consumers.size(); ++i) {
    const model::ConsumerConfig& consumer = plan.config.consumers[i];
    if (!consumer.has_group_id() || consumer.subscribes) continue;
    for (const sim::PartitionOutage& outage : outcome.impact.outages) {
      if (outage.partition == consumer.offsets_partition() && outage.longest() >= sim::kLate) return true;
    }
    for (const sim::ImpairmentSpan& span : sim::spans_of(outcome.impairments)) {
      if (!span.what.touches(plan.config.consumer_id(i)) || span.until == sim::kNoEnd) continue;
      const bool is_silent = span.what.kind == paused || span.what.kind == cut;
      if (span.what.kind == down || (is_silent && span.until - span.from >= kShortestSession)) return true;
    }
  }
  return false;
}

constexpr auto kModelLimits = std::to_array<ModelLimit>({
    {"flush-settings", "A flush takes no time here, so its cost is missing.", forces_flushes},
    {"tcp-window", "No TCP window slows a long link here, so a real one may carry less.", fills_tcp_window},
    {"consumers", R"(A consumer uses assign(). With "subscribe": true it may wait much longer.)", disturbs_group},
});

}  // namespace

std::vector<ModelLimit> limits_of(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<ModelLimit> limits(kModelLimits.begin(), kModelLimits.end());
  std::erase_if(limits, [&](const ModelLimit& limit) { return !limit.is_touched(plan, outcome); });
  return limits;
}

std::vector<std::string> caveat_lines(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<std::string> lines = session_caveats(plan);
  for (const ModelLimit& limit : limits_of(plan, outcome))
    lines.push_back(fmt::format("Model limit ({}): {}", limit.name, limit.text));
  if (!outcome.impact.imbalances.empty())
    lines.push_back("Warning: the counts of records do not add up, which is a bug in Fencepost: " +
                    joined(outcome.impact.imbalances, "; ") + ".");
  return lines;
}

void write_limits(JsonWriter& json, const std::vector<ModelLimit>& limits) {
  json.key("limits");
  json.begin_array();
  for (const ModelLimit& limit : limits) {
    json.begin_object();
    json.member("name", limit.name);
    json.member("text", limit.text);
    json.end_object();
  }
  json.end_array();
}

}  // namespace reports
