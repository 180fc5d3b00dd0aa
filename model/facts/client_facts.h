// The facts of producers and consumers: part of model/facts/facts.h.
#pragma once

#include <cstdint>
#include <string_view>

#include "model/base/value.h"
#include "model/data/record_numbers.h"
#include "model/errors.h"
#include "model/ids.h"

namespace model {

struct ProducerStarted {
  NO_FIELDS();
};
struct RecordsAcknowledged {
  PartitionId partition{};
  std::int32_t first_value = 0;
  std::int32_t count = 0;
  Offset base_offset = kUnknownOffset;  // unknown with acks=0 and for duplicates
  Elsewhere elsewhere{};
  FIELDS(partition, first_value, count, base_offset, elsewhere);
};
// The client gave up on these records. `outcome_unknown`: a leader may have appended them.
struct RecordsFailed {
  PartitionId partition{};
  std::int32_t first_value = 0;
  std::int32_t count = 0;
  ErrorCode error = ErrorCode::none;
  bool outcome_unknown = false;
  Elsewhere elsewhere{};
  FIELDS(partition, first_value, count, error, outcome_unknown, elsewhere);
};

struct ConsumerStarted {
  NO_FIELDS();
};
// A consumer fetches from another broker than before.
struct FetchesFrom {
  PartitionId partition{};
  NodeId broker = kNoNode;
  Offset offset = 0;
  FIELDS(partition, broker, offset);
};
// A consumer was told to read from another replica than the leader (KIP-392).
struct ReadReplicaPreferred {
  PartitionId partition{};
  NodeId broker = kNoNode;
  Offset offset = 0;
  FIELDS(partition, broker, offset);
};
// A consumer handed records of one batch to its application.
struct RecordsConsumed {
  PartitionId partition{};
  NodeId broker = kNoNode;  // the one that served them
  Offset base_offset = 0;
  std::int32_t count = 0;
  LeaderEpoch epoch = 0;
  NodeId producer = kNoNode;
  std::int32_t first_value = 0;
  Elsewhere elsewhere{};
  FIELDS(partition, broker, base_offset, count, epoch, producer, first_value, elsewhere);
};
// Why a consumer continues at another offset than its position.
enum class ResetReason : std::uint8_t {
  no_position,   // it had no position
  out_of_range,  // the leader's log ends before the position, or begins after it
  truncated,     // the records before its position are not its leader's (KIP-320)
  committed,     // a new process resumes from its group's commit
};
std::string_view name_of(ResetReason reason);
struct PositionReset {
  PartitionId partition{};
  Offset from = kUnknownOffset;
  Offset to = 0;
  ResetReason reason{};
  FIELDS(partition, from, to, reason);
};
// The consumer's application has ended with an exception, because auto.offset.reset is none.
struct ConsumerFailed {
  PartitionId partition{};
  Offset position = kUnknownOffset;
  ResetReason reason{};
  FIELDS(partition, position, reason);
};
// A leader's answer to a consumer that asked where its log ends (ListOffsets, latest).
struct LatestOffsetAnswered {
  PartitionId partition{};
  NodeId consumer = kNoNode;
  Offset offset = 0;
  FIELDS(partition, consumer, offset);
};

// librdkafka's idempotent producer has had a fatal error. Every record fails from now on.
struct ProducerFailed {
  PartitionId partition{};
  FIELDS(partition);
};

// A consumer has the acknowledgement of a commit that changes its offset in this partition.
struct OffsetCommitted {
  PartitionId partition{};
  Offset offset = 0;
  FIELDS(partition, offset);
};
// In the following facts, the partition and the offset are those of __consumer_offsets.
// A consumer cannot commit or fetch its offsets. It tells this once, until the coordinator has served it again.
struct CoordinatorLost {
  PartitionId partition{};
  ErrorCode error = ErrorCode::none;
  FIELDS(partition, error);
};
// A coordinator acknowledges a commit.
struct CommitStored {
  PartitionId partition{};
  NodeId consumer = kNoNode;
  Offset offset = 0;
  FIELDS(partition, consumer, offset);
};
// A coordinator answers a consumer that asks for its last commit.
struct CommitLoaded {
  PartitionId partition{};
  NodeId consumer = kNoNode;
  Offset offset = kUnknownOffset;  // unknown: there is no commit
  FIELDS(partition, consumer, offset);
};

}  // namespace model
