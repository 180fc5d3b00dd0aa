// Gathers the figures of a run's clients while it runs.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "model/client/producer.h"
#include "model/data/log.h"
#include "model/node.h"
#include "sim/kernel/plan.h"
#include "sim/run/client_figures.h"
#include "sim/run/impact/evidence.h"
#include "sim/run/stopwatch.h"

namespace sim {

// Records that are sent this shortly before the end of a run may still be on their way.
inline constexpr model::Duration kStillOnTheWay = model::seconds(2);

// So many records took that long.
struct Latencies {
  model::Duration took;
  std::int32_t records = 0;
};

// When a log reached each end offset, ascending.
using OffsetTimes = std::vector<std::pair<model::Offset, Time>>;

class ClientTallier {
 public:
  explicit ClientTallier(const Plan& plan, Evidence* evidence = nullptr);  // both outlive it
  // The producers among the nodes know the value of each record. Without them, a batch has consecutive values.
  void watch(const std::vector<model::Node>& nodes) { nodes_ = &nodes; }

  void on_fact(Time at, model::NodeId node, const model::Fact& fact);
  // A client's process has ended, fallen asleep or woken up.
  void on_process(Time at, model::NodeId client, bool acts);
  // A producer's process or the run ends. `records`: how many its application had handed to the producer.
  void on_sent(model::NodeId producer, std::int64_t records);
  // The run is over: what a producer still has.
  void on_end(Time at, const model::Producer& producer);
  // The run is over: the log of a partition's leader, once for each partition.
  void on_log(model::PartitionId partition, const model::Log& log);

  // Ends the wait of every record that is left: a producer has died, a consumer starts again, or the run is over.
  void end_waits(Time at, model::NodeId client, Evidence::Fate fate);
  // Returns what the clients did since the previous sample. Needs the nodes and the evidence.
  Sample take_sample();
  // Sets the clients' values that are true at a time. Needs the nodes.
  void measure(Time at, Sample& sample) const;
  const ProducerFigures& so_far(std::size_t producer) const { return producers_[producer].figures; }
  std::int64_t committed(model::PartitionId partition) const { return committed_[index(partition)].end; }

  // When all logs have been seen. Silence::fault is left open.
  std::vector<ProducerFigures> producers(Time end);  // by ClusterConfig::producers
  std::vector<ConsumerFigures> consumers(Time end);  // by ClusterConfig::consumers

 private:
  struct Sending {
    ProducerFigures figures;
    bool started = false;   // its process has
    std::int64_t done = 0;  // records of this process that were acknowledged or given up
    Stopwatch unheard;
    std::vector<Latencies> latencies;
    std::vector<bool> in_log;                                  // by burst
    std::map<model::PartitionId, PartitionWrites> partitions;  // if it has keys
    std::vector<model::RecordsAcknowledged> unanswered;  // with acks=0, long enough before the end to have arrived
  };
  struct Reading {                                   // of one partition
    model::Offset next = model::kUnknownOffset;      // behind what it was given last
    model::Offset seen = 0;                          // the reader has seen every offset below this one
    std::optional<std::int64_t> before;              // records that were committed below the offset where it began
    model::Offset position = model::kUnknownOffset;  // of the next record that it wants
    bool has_more = false;                           // there is one
    Time since;                                      // no record has waited for the reader from before this time
    Time last_read;
    model::Offset passed = model::kUnknownOffset;  // it has read or skipped every offset below this one
    Time left_off;                                 // `last_read` at the last reset
    bool was_truncated = false;                    // that reset came from the log, not from a restart
  };
  struct Reader {
    ConsumerFigures figures;
    std::vector<Latencies> latencies;
    std::vector<Reading> reading;  // by PartitionId
    bool acts = false, has_started = false;
    std::optional<Time> held_since;  // it waits for its group coordinator
    std::int32_t with_more = 0;      // partitions that have a record for it
    Stopwatch unheard;
  };
  struct Committed {
    model::NodeId leader = model::kNoNode;
    model::LeaderEpoch epoch = model::kNoEpoch;
    model::Offset end = 0;  // beyond what the leader has shown...
    std::int64_t ever = 0;  // ...and how many records that were in all
    bool has_reader = false;
    // If there is a reader and evidence: when `end` grew, and when acks=1 acknowledged records beyond it.
    OffsetTimes ends, promised;
  };

  void told(Time at, model::NodeId node, const model::RecordsAcknowledged& fact);
  void told(Time at, model::NodeId node, const model::RecordsConsumed& fact);
  void told(Time at, model::NodeId node, const model::RecordsFailed& fact);
  void told(Time at, model::NodeId node, const model::BecameLeader& fact);
  void told(Time at, model::NodeId node, const model::HighWatermarkMoved& fact);
  void told(Time at, model::NodeId node, const model::PositionReset& fact);
  void told(Time at, model::NodeId node, const model::ConsumerStarted& fact);
  // The producer has an answer. It still waits if it has other records in flight.
  void heard(Time at, model::NodeId node, std::int32_t records);
  // Whether a partition has records for a reader may have changed.
  void look_for_more(Time at, Reader& reader, model::PartitionId partition);
  Sending& sending(model::NodeId producer);
  // Calls visit(number of the burst, its records), for a batch or a fact whose records begin with a burst.
  template <typename Records, typename Visit>
  void for_each_burst(model::NodeId producer, model::PartitionId partition, const Records& records, Visit visit) const;
  // When the record was due. After a restart values repeat, and the latest process that can have sent it by `at`
  // counts.
  Time due(model::NodeId producer, std::int32_t value, Time at) const;
  std::int64_t count_waiting() const;  // over all producers
  void note_peak() { sample_.peak_waiting = std::max(sample_.peak_waiting, count_waiting()); }
  std::int64_t lag_of(const Reader& reader) const;
  // The consumer has waited for that offset until `at`.
  void note_read(Time at, model::NodeId consumer, model::PartitionId partition, model::Offset offset,
                 Evidence::Fate fate);
  void note_misread(EpisodeKind kind, Time at, model::NodeId consumer, model::PartitionId partition,
                    std::int64_t records);
  void end_hold(Time at, model::NodeId consumer);
  void note_promise(Time at, const model::RecordsAcknowledged& fact);
  template <typename Records>
  void note_harm(EpisodeKind kind, Time at, model::NodeId producer, const Records& records);
  // How long after they were due at their producer.
  template <typename Records>
  void note_latencies(std::vector<Latencies>& latencies, Time at, model::NodeId producer, const Records& fact) const;
  void note_partition(Time at, model::NodeId producer, model::PartitionId partition, std::int32_t first_value,
                      std::int32_t count, std::int64_t PartitionWrites::*fate);
  std::int64_t bytes_between(model::NodeId a, model::NodeId b, std::int64_t bytes) const;  // 0 within a rack

  const Plan& plan_;
  const model::ClusterConfig& config_;
  const std::vector<model::Node>* nodes_ = nullptr;
  Evidence* evidence_;
  Sample sample_;
  std::vector<std::vector<Time>> starts_;  // by NodeId
  std::vector<Committed> committed_;       // by PartitionId
  std::vector<Sending> producers_;
  std::vector<Reader> consumers_;
};

}  // namespace sim
