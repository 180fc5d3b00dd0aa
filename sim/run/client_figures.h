// What came of a run for its clients, in figures.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/time.h"
#include "sim/kernel/measure.h"
#include "sim/run/ledger/record_set.h"
#include "sim/run/outages.h"

namespace sim {

// What one partition did with the records of a producer.
struct PartitionWrites {
  model::PartitionId partition{};
  std::int64_t acknowledged = 0, failed = 0;
  std::int64_t open = 0;      // in the producer when the run or its process ended
  model::Duration slowest{};  // the longest that a record was due and had no outcome
  bool operator==(const PartitionWrites&) const = default;
};

// What the ledger knows about the waits of one producer, or of one consumer or group.
struct Waits {
  // In microseconds: a partition served none of its waiting records for at least kLate.
  Ranges stalls{};
  Ranges stops{};                 // likewise: the stalls, and the waits that consist mostly of one (impact/stops.h)
  Ranges unseen{};                // likewise: a real client could not be served, and may have waited without showing it
  Doubt cut_short = Doubt::none;  // why the end of a stop was not seen
  std::int64_t waiting = 0;       // records without an outcome at the end, including those in flight
  bool has_records = false;       // it had something to write or to read
  bool meets_fault = false;       // one of those records was due during a fault
  bool operator==(const Waits&) const = default;
};

// How far the writes of one producer to one partition are settled at the end of a run.
struct StreamEnd {
  model::PartitionId partition{};
  std::int32_t acks = 0;
  bool has_records = false, has_acknowledged = false;
  bool is_held_up = false;         // its records can still fail, or be repeated
  Doubt of_losses = Doubt::none;   // why more of its records can be lost
  std::int32_t silently_lost = 0;  // records with acks=0, whose loss is no fact
  bool operator==(const StreamEnd&) const = default;
};
// Returns why the number of lost records of these streams is not exact.
inline Doubt doubt_of_losses(const std::vector<StreamEnd>& streams) {
  Doubt doubt = Doubt::no_writes;
  for (const StreamEnd& stream : streams) {
    if (stream.of_losses != Doubt::none) return stream.of_losses;
    if (stream.has_acknowledged) doubt = Doubt::none;
  }
  return doubt;
}

// sent = acknowledged + failed + open
struct ProducerFigures {
  std::int64_t sent = 0;          // records that its application has handed to it, by each of its processes
  std::int64_t acknowledged = 0;  // with acks=0, which waits for no answer, those that it sent to a broker
  std::int64_t failed = 0;        // given up
  std::int64_t open = 0;          // neither when the run or the process ended
  std::int64_t in_log = 0;        // in the leaders' logs by the end, each once
  // Of those acknowledged: a later leader lacked them. With acks=0: not in the log two seconds after they were sent.
  std::int64_t lost = 0;
  // This share of all records was acknowledged within this time after it was due. With acks=0, sending is enough.
  Measure median, p99;
  std::int64_t bytes_across_racks = 0;  // of acknowledged records whose leader stands in another rack
  Silence silence;           // the longest time in which records waited for a partition that acknowledged none
  std::int64_t blocked = 0;  // were due when the run ended, and send() had not taken them
  std::vector<PartitionWrites> partitions{};  // ascending; only of a producer with keys
  std::int64_t duplicated = 0;                // committed copies of records that were committed before
  std::int64_t reordered = 0;                 // records committed behind a later record of the same partition
  std::int64_t abandoned = 0;                 // of `open`, those that died with a process
  std::vector<model::NodeId> lost_by{};       // the brokers that had acknowledged the lost records of a real writer
  std::vector<StreamEnd> streams{};           // by partition number; empty if it never started
  Waits waits{};
  bool operator==(const ProducerFigures&) const = default;
};

// The first member of a group has the figures of all members that read its topic, except for `delivered`.
struct ConsumerFigures {
  std::int64_t read = 0;        // records, each once...
  std::int64_t read_again = 0;  // ...and those that it was given another time
  // What it could read: records of its topic that were committed at or behind the offset where it began, also those
  // that an unclean election took away later.
  std::int64_t committed = 0;
  // From the moment at which a record was due at its producer to the moment at which the consumer had it. Every delay
  // counts, also one before the producer sent the record.
  Measure median, p99;
  // How many committed records of one partition it had not been given yet, at most, once it had been given its first.
  std::int64_t most_behind = 0;
  std::int64_t bytes_across_racks = 0;  // served by a broker of another rack than its own
  Silence silence;                      // the longest time in which records were due in a partition that gave it none
  std::int64_t skipped = 0;             // committed records that a reset of its position jumped over
  std::int64_t read_then_lost = 0;      // of `read`, those that are no longer stored at the end
  std::int64_t delivered = 0;           // to this consumer itself, counting repetitions
  Waits waits{};
  bool operator==(const ConsumerFigures&) const = default;
};

// What the wire shows about a real application as a whole. The counts are records.
struct ApplicationFigures {
  struct Hindrance {
    Time at;
    std::optional<model::Duration> idle;  // as in model::ApplicationHindered
  };
  std::vector<Hindrance> hindrances{};
  std::vector<model::PartitionId> partitions{};  // that it wrote or read, and those of its groups' offsets

  // Records that were never acknowledged, by their Sequel.
  std::int64_t passed_over = 0;  // nothing followed, although their writer went on
  std::int64_t left_at_end = 0;  // nothing followed before the application ended
  std::int64_t unclear = 0, sent_again = 0;
  std::int64_t stored_twice = 0;     // of `sent_again`: the first copy is in the log too
  std::int64_t restamped_twice = 0;  // such copies that a library may have caused
  std::int64_t maybe_retried = 0;    // of ProducerFigures::failed: the program may never have seen a failure
  bool may_have_dropped = false;     // no record on the wire dates from a part of an outage

  bool has_group = false;             // that has read
  bool jumped_to_end = false;         // a group went on at the end of a log, past records that it had not fetched
  bool commit_went_back = false;      // a last commit did so without a reset; `behind_commit` has the records
  std::int64_t left_uncommitted = 0;  // fetched, but not committed before such a jump
  Doubt skips_doubt = Doubt::none;
  CheckState commits_advance = CheckState::undecided;
  std::int64_t behind_commit = 0;     // fetched by the groups whose commits stand still
  std::int64_t vain_generations = 0;  // in which one of them fetched the same records
  std::int64_t fed_and_fetched = 0;
};

}  // namespace sim
