// What a run did to the users of the cluster, and why. sim/run/figures.h computes it. Every command, the page and the
// JSON output read it, and none of them measures a harm again.
#pragma once

#include <array>
#include <optional>
#include <vector>

#include "sim/kernel/harm_measures.h"
#include "sim/kernel/observer.h"
#include "sim/run/client_figures.h"
#include "sim/run/impact/episode.h"
#include "sim/run/outages.h"

namespace model {
enum class ServerNeed : std::uint8_t;
}

namespace sim {

struct RecordedFact {
  Time at;
  model::NodeId node{};
  model::Fact fact;
};

// A client has closed a connection on which it had waited in vain.
struct ClientTimeout {
  Time at;
  model::NodeId client{}, broker{};
  bool is_connecting = false;  // it had not sent a request yet
  Time began{};
  std::string_view setting{};  // that has expired; may be empty
  std::int64_t value = 0;
  bool is_to_coordinator = false;
};

// A broker could not finish its start or its shutdown.
struct ServerWait {
  model::NodeId node{};
  model::ServerNeed need{};
  Time from{}, until{};
  bool ended = false;
  bool has_failed = false;     // the broker has given up its start, and has exited
  bool has_hung_disk = false;  // for most of the time, so that `need` is not the reason
  std::string_view setting{};  // that limits the wait; may be empty
  std::int64_t value = 0;
};

// The whole cluster at one time.
struct Sample {
  // These cover the time since the previous sample.
  std::int64_t acknowledged = 0, read = 0;                 // records
  std::int64_t write_latency_us = 0, read_latency_us = 0;  // the highest, from the record's scheduled time
  std::int64_t bytes_moved = 0;                            // copied by the replicas that a reassignment adds
  // The highest values of the gauges below.
  std::int64_t peak_waiting = 0, peak_lag = 0, peak_under_replicated = 0, peak_leaderless = 0, peak_below_min_isr = 0;
  std::int64_t peak_wait_us = 0, peak_follower_lag = 0;
  // These are true at the time of the sample.
  std::int64_t waiting = 0;  // records that are due and have no outcome
  std::int64_t lag = 0;      // committed records that running consumers have not read, summed
  std::int64_t under_replicated = 0, leaderless = 0, below_min_isr = 0;  // partitions
  std::int64_t oldest_wait_us = 0;                                       // of the waiting records
  std::int64_t follower_lag = 0;   // records that the last follower lacks; replicas that are being added do not count
  std::int64_t bytes_to_move = 0;  // that those replicas lack
};
struct SampleColumn {
  std::string_view name;
  std::int64_t Sample::*member;
};
inline constexpr auto kSampleColumns = std::to_array<SampleColumn>({
    {"acknowledged", &Sample::acknowledged},
    {"read", &Sample::read},
    {"write_latency_us", &Sample::write_latency_us},
    {"read_latency_us", &Sample::read_latency_us},
    {"waiting", &Sample::waiting},
    {"peak_waiting", &Sample::peak_waiting},
    {"lag", &Sample::lag},
    {"under_replicated", &Sample::under_replicated},
    {"leaderless", &Sample::leaderless},
    {"below_min_isr", &Sample::below_min_isr},
    {"oldest_wait_us", &Sample::oldest_wait_us},
    {"follower_lag", &Sample::follower_lag},
    {"bytes_to_move", &Sample::bytes_to_move},
    {"bytes_moved", &Sample::bytes_moved},
    {"peak_lag", &Sample::peak_lag},
    {"peak_under_replicated", &Sample::peak_under_replicated},
    {"peak_leaderless", &Sample::peak_leaderless},
    {"peak_below_min_isr", &Sample::peak_below_min_isr},
    {"peak_wait_us", &Sample::peak_wait_us},
    {"peak_follower_lag", &Sample::peak_follower_lag},
});

// One of Kafka's metrics, as one server would report it. A dead or paused server reports nothing.
struct NodeMetric {
  std::string_view name;  // as the JMX exporter names it for Prometheus
  model::NodeId node{};
  std::vector<std::optional<std::int32_t>> values{};  // one for each sample
};

// A series with labels of its own, which only Prometheus gets.
struct LabelledMetric {
  struct Key {
    std::string_view name;
    model::NodeId node = model::kNoNode;  // kNoNode: kafka_exporter reports it
    std::optional<model::PartitionId> partition{};
    std::string group{};
    auto operator<=>(const Key&) const = default;
  };
  Key key;
  std::vector<std::optional<std::int32_t>> values{};
};
// Only this many partitions, the first of the cluster, have series of their own.
inline constexpr std::size_t kPartitionsWithMetrics = 1'000;

struct Series {
  model::Duration step;  // sample i is taken at i * step
  std::vector<Sample> samples;
  std::vector<NodeMetric> metrics;               // if RunOptions::keep_metrics
  std::vector<LabelledMetric> labelled_metrics;  // likewise
};

using Harms = std::array<Measure, kHarmMeasures.size()>;

struct Impact {
  // Every run has these.
  std::vector<RecordedFact> losses;     // record_lost facts, by design or not
  std::vector<RecordedFact> misplaced;  // record_duplicated and record_reordered facts

  // A run that keeps facts or figures has these.
  std::vector<ProducerFigures> producers;  // by ClusterConfig::producers
  std::vector<ConsumerFigures> consumers;  // by ClusterConfig::consumers
  Outage controller;                       // no node acted as controller
  std::vector<PartitionOutage> outages;    // by PartitionId, of those that had one
  Ending ending;
  bool has_lost_metadata = false;
  std::optional<Time> application_end;  // a real application has ended, and its waits with it
  ApplicationFigures application;
  // Totals of the ledger that do not add up, although no invariant is broken. Each shows a bug of this program.
  std::vector<std::string> imbalances;

  // Such a run also has these, and the faults behind outages and silences, unless RunOptions::totals_only is set.
  Harms harms{};
  std::vector<Episode> episodes;  // in the order of their beginnings
  bool is_diagnosed = true;       // false: nobody has looked for the episodes' causes, as in a play of Kafka's code
  std::vector<ClientTimeout> timeouts;
  std::vector<ServerWait> server_waits;  // the failed and the long ones, in the order of their beginnings
  Series series;
  // From this time on there is no episode and no impaired server or link, and every ISR is full. Empty: never.
  // Trouble that is over within kLate, such as a periodic election, does not count.
  std::optional<Time> healthy_from;
};

}  // namespace sim
