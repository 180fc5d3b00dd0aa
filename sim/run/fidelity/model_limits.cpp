#include "sim/run/fidelity/model_limits.h"

#include <algorithm>
#include <array>
#include <set>

#include "sim/run/fidelity/conditions.h"
#include "sim/run/harm_sets.h"
#include "sim/run/record_guards.h"

namespace sim {
namespace {

using namespace harm_sets;

constexpr std::uint64_t kRecovery = kCatchUp | 1ULL << harm_index("recovery_us");
constexpr std::uint64_t kLatencies = 1ULL << harm_index("write_median_us") | 1ULL << harm_index("write_p99_us") |
                                     1ULL << harm_index("read_median_us") | 1ULL << harm_index("read_p99_us");
// What later answers can cause for clients. They neither repeat nor skip a record.
constexpr std::uint64_t kReadWaits = kAllReads & kDelays & ~kPositions;
constexpr std::uint64_t kFailover = kDelays & ~kSkips;
// What slower transfers can cause. They cost no leader and no controller.
constexpr std::uint64_t kThroughput =
    kDelays & ~(kPositions | 1ULL << harm_index("no_leader_us") | 1ULL << harm_index("no_controller_us"));
constexpr std::uint64_t kLosses = kSkips | 1ULL << harm_index("records_lost");
constexpr std::uint64_t kOfPartitions =
    kAllHarms & ~(1ULL << harm_index("metadata_lost_us") | 1ULL << harm_index("no_controller_us"));

// Returns for how long brokers' disks have hung in all, or nullopt if one still hangs at the end.
std::optional<model::Duration> time_with_hung_disks(const fidelity::FinishedRun& run) {
  model::Duration total;
  for (const ImpairmentSpan& span : run.spans) {
    if (span.what.kind != Impairment::Kind::hung_disk || !run.config.is_broker(span.what.node)) continue;
    if (span.until == kNoEnd) return std::nullopt;
    total = total + run.length_of(span);
  }
  return total;
}

struct OptimisticLimit {
  bool (*holds)(const fidelity::FinishedRun&);
  std::uint64_t harms;
  std::string_view reason, cure;
  bool delays_replica = false;  // a real replica is back in sync later, which can decide any harm of its partitions
  // Returns how much longer Kafka can take, if that is known. A limit on a time with so much room still holds.
  std::optional<model::Duration> (*most_delay)(const fidelity::FinishedRun&) = nullptr;
};
// The other conditions have no row, because the model is the pessimist: it waits longer after packet loss, a very long
// cut, a stall of librdkafka or the loss of all known brokers, and its ZooKeeper fails with one rack. An application
// that connects through a cut still waits for its first answer.
constexpr auto kOptimisticLimits = std::to_array<OptimisticLimit>({
    {fidelity::needs_bandwidth, kThroughput, "the model moved the data over an unlimited network",
     R"(give the cluster a "network", such as "10Gbit/s")", true},
    {fidelity::skips_log_recovery, kRecovery, "the model recovered large logs in no time",
     R"(give the cluster a "log_recovery", such as "30s")", true},
    {fidelity::fills_tcp_window, kThroughput, "the model has no TCP window that slows a long link",
     "move less data over that link, or test this limit on a real cluster", true},
    {fidelity::saturates_network, kFailover, "the model delays no heartbeat on a saturated network",
     R"(raise the cluster's "network" or lower the traffic)"},
    {fidelity::reads_cold_backlog, kThroughput, "the model read a large backlog without the disk",
     "keep each consumer less than 1 GB behind, or test this limit on a real cluster"},
    {fidelity::crowds_slow_disk, kThroughput, "the model queues no writes for a slow disk",
     "let at most 8 producers write to that broker, or use test --on-kafka"},
    {fidelity::hangs_broker_disk, kFailover, "the model blocks fewer requests than Kafka while a disk hangs",
     "use test --on-kafka", false, time_with_hung_disks},
    {fidelity::forces_flushes, kLatencies, "the model flushed in no time",
     "remove the settings that force flushes, or test this limit on a real cluster"},
    {fidelity::tunes_bursts, kLatencies, "a rate in bytes hides the effect of batch.size and linger.ms",
     "give the rate in records"},
    {fidelity::overfills_batch, kDelays& kAllTraffic, "the model accepted batches that a real broker may refuse",
     "set the producer's batch.size below the topic's max.message.bytes"},
    {fidelity::exceeds_follower_limit, kRecovery, "the model's followers accepted records above their limit",
     "give all brokers the same message.max.bytes", true},
    {fidelity::endangers_held_records, kLosses, R"(the count leaves out the records that a partition "holds")",
     R"(remove "holds" from the topic)"},
    {fidelity::loads_large_offsets_log, kReadWaits, "the model's coordinator loaded a large log in no time",
     R"(remove "holds" from __consumer_offsets, or test this limit on a real cluster)"},
    {fidelity::loses_crowded_broker, kFailover, "the model's failover of so many replicas is faster than Kafka's",
     "keep each broker at 4,000 replicas or fewer, or test this limit on a real cluster"},
    {fidelity::ignores_other_partitions, kFailover, R"(the model elected no leaders for the "other_partitions")",
     R"(keep "other_partitions" below 10,000, or test this limit on a real cluster)"},
    {fidelity::disturbs_group, kReadWaits, "a consumer used assign(), so it never waited for its group",
     R"(give it "subscribe": true, as --consumers does, or use test --on-kafka)"},
    {fidelity::assigns_by_rack, kAllReads& kDelays, "the model's group does not assign or rebalance by rack",
     "remove client.rack, or use test --on-kafka"},
    {fidelity::times_out_control_request, kFailover,
     "the model's controller waits for controller.socket.timeout.ms instead of request.timeout.ms",
     "give both settings the same value, or use test --on-kafka"},
    {fidelity::reconnects_old_broker, kRecovery, "a real broker of this release may reconnect later after the cut",
     "use Kafka 2.7 or later, or test this limit on a real cluster", true},
    {fidelity::reassigns_in_old_release, kRecovery, "the model reassigns as Kafka 2.4 does",
     "use Kafka 2.4 or later, or test this limit on a real cluster"},
    {fidelity::truncates_old_follower, kFailover, "a real follower of this release may exit instead of truncating",
     "use Kafka 2.0.1 or later, or test this limit on a real cluster"},
});

// Whether the other replicas carry every partition, however long one broker takes to catch up.
bool can_spare_replica(const Plan& plan, const Outcome& outcome) {
  const model::ClusterConfig& config = plan.config;
  std::set<model::NodeId> impaired(plan.down.begin(), plan.down.end());
  for (const RecordedFault& fault : outcome.faults) {
    const AppliedFault& applied = fault.applied;
    // A cut with one broker on a side impairs only that broker.
    const auto& side = applied.to.empty() || applied.from.size() <= applied.to.size() ? applied.from : applied.to;
    impaired.insert(side.begin(), side.end());
    if (traits_of(plan.faults[applied.row]).subject == FaultSubject::nodes)
      impaired.insert(applied.who.begin(), applied.who.end());
  }
  const auto has_spare = [](const model::TopicConfig& topic) {
    return topic.first_isr.empty() && std::ranges::all_of(topic.assignment, [&](const model::Replicas& replicas) {
             return std::ssize(replicas) > topic.min_insync_replicas;
           });
  };
  return std::ranges::count_if(impaired, [&](model::NodeId node) { return config.is_broker(node); }) <= 1 &&
         std::ranges::all_of(config.topics, has_spare);
}

// A worse run still meets a lower limit.
bool is_held_upper_limit(const Expectation& row, const ExpectationResult& result) {
  return result.met && limited_harm(row) && (row.form != Expectation::Form::harm || row.most != INT64_MAX);
}

}  // namespace

void doubt_beyond_model(const Plan& plan, Outcome& outcome) {
  if (!outcome.has_figures ||
      std::ranges::none_of(plan.expectations, [](const Expectation& row) { return limited_harm(row).has_value(); }))
    return;
  const fidelity::FinishedRun run{plan, plan.config, outcome, spans_of(outcome.impairments)};
  for (const OptimisticLimit& limit : kOptimisticLimits) {
    if (!limit.holds(run)) continue;
    const std::uint64_t harms = limit.delays_replica && !can_spare_replica(plan, outcome) ? kOfPartitions : limit.harms;
    const std::optional<model::Duration> delay = limit.most_delay != nullptr ? limit.most_delay(run) : std::nullopt;
    for (std::size_t i = 0; i < plan.expectations.size(); ++i) {
      const Expectation& row = plan.expectations[i];
      ExpectationResult& result = outcome.expectations[i];
      if (!is_held_upper_limit(row, result) || (harms >> *limited_harm(row) & 1) == 0) continue;
      const bool limits_time = row.form == Expectation::Form::harm && kHarmMeasures[row.harm].is_time();
      if (delay && limits_time && outcome.impact.harms[row.harm].value + delay->us <= row.most) continue;
      result.found = limit.reason;
      result.cure = limit.cure;
      result.met = result.decided = false;
    }
  }
}

}  // namespace sim
