// The outcome of a recording or of a run: what its controller, partitions and clients went through, without the details
// of how. outcome_judge.h decides whether two outcomes are the same.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/replay/recording.h"

namespace sim {

// The leader and the ISR of a partition, from some time until the next change. Leader epochs are not part of it.
struct Leadership {
  Millis from = 0;
  model::NodeId leader = model::kNoNode;
  model::Replicas isr;
  // The state is only a step between the lasting states before and after it. It lasts at most kTolerance, its ISR has
  // every member that both of them have, and no member that neither has. For example, two brokers that are fenced
  // within a second leave the ISR one after the other, in an order that is chance.
  bool is_step = false;
};

// What became of a client's records. A producer has one flow for each partition that it writes to. If Kafka's
// partitioner chooses among several partitions, the choice is chance, so all of them form one flow. A consumer has one
// flow, with silences only.
//
// Records are counted in the log of the partition's last leader. Without a leader, the log that lacks the fewest
// records counts.
struct Flow {
  std::optional<model::PartitionId> partition;  // nullopt: the whole topic
  std::int64_t acknowledged = 0, lost = 0;
  std::int64_t unreplicated = 0;                      // are not lost, but a member of the final ISR lacks them
  std::optional<std::int64_t> duplicated, reordered;  // nullopt: the recording does not say
  Millis usual_gap = 0;                               // between two records, when nothing is wrong
  std::vector<SilentWindow> silences;                 // more than a second longer than `usual_gap`
};

struct ClientOutcome {
  model::NodeId client{};
  std::vector<Flow> flows;
  std::optional<Millis> slowest{};  // as in ClientResult and ReaderResult
  // Of a producer:
  std::int64_t failed = 0;
  std::int64_t handovers = 0;  // the moments at which its partitions got new leaders
  // Of a consumer:
  std::int64_t read = 0, in_logs = 0;  // records that it got, and those of its topic at the end
  std::optional<CheckedReads> checked{};
};

struct ControllerChange {
  Millis t = 0;
  model::NodeId controller = model::kNoNode;
};

struct ObservedOutcome {
  Millis end = 0;
  std::vector<std::vector<Leadership>> partitions;  // by PartitionId: the state at 0, if any, and each change
  std::vector<ClientOutcome> clients;               // the producers, then the consumers
  // The controller at 0, if any, and each other node that then held the office for longer than kTolerance.
  std::vector<ControllerChange> controllers{};
  // The last elected controller was dead or paused, or had left the office.
  std::vector<SilentWindow> vacancies{};
};

ObservedOutcome outcome_of(const RecordingSetup& setup, const Observed& observed);

// Adds the records of one partition, which went through `states`, to a flow.
void count_records(const ClientPartition& written, const std::vector<Leadership>& states, Flow& flow);

// The sums over the flows of one producer, or of all.
struct RecordTotals {
  std::int64_t acknowledged = 0, lost = 0, duplicated = 0, reordered = 0, unreplicated = 0, failed = 0;
};
RecordTotals totals_of(const ClientOutcome& producer);
RecordTotals totals_of(const ObservedOutcome& outcome);

// When the producer had its last answer, if all of its records have been answered.
std::optional<Millis> finish_of(const model::ProducerConfig& producer, const ClientResult& result);

}  // namespace sim
