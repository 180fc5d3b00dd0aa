// The observer's facts about records that were lost, duplicated or reordered: part of model/facts/facts.h.
#pragma once

#include <cstdint>
#include <string_view>

#include "model/base/value.h"
#include "model/data/record_numbers.h"
#include "model/facts/gap_facts.h"
#include "model/ids.h"

namespace model {

// Why acknowledged records may be missing although no invariant is broken.
enum class LossReason : std::uint8_t {
  none,                   // no reason: an invariant is broken
  acks,                   // acks=1: only the leader had to have them
  unclean_election,       // allowed by unclean.leader.election.enable or by the operator
  power_loss,             // every replica that could still lead had lost them in a power failure
  lost_isr_write,         // before KIP-497: the leader's session expired before the answer to its ISR change came
  reassignment,           // a replica that a reassignment removes led, and the leader before no longer waited for it
  forgotten_isr_change,   // KRaft mode: new metadata made the leader forget an ISR change that was carried out
  raised_min_isr,         // KIP-966: the controller knew of a higher min.insync.replicas before the leader did
  skipped_leader_epoch,   // a leader never heard that another had led, and trusted what its followers had before that
  reused_sequence,        // an old producer gave a new batch the sequence of a batch that had been written
  fixed_replication_bug,  // the gap names the bug, which later releases do not have
};
std::string_view name_of(LossReason reason);

// The partition's current leader does not have records that were acknowledged to a producer. The observer finds them by
// its history of all acknowledgements, and names the leader as the teller.
struct RecordLost {
  PartitionId partition{};
  NodeId producer = kNoNode;
  std::int32_t first_value = 0;
  std::int32_t count = 0;
  std::int32_t acks = 0;
  LossReason reason{};
  GapId gap = GapId::none;  // the gap that explains the loss; none for the reasons `none` and `acks`
  Elsewhere elsewhere{};
  FIELDS(partition, producer, first_value, count, acks, reason, gap, elsewhere);
};
// The leader has committed records that the partition has committed before. The observer names the leader as the
// teller.
struct RecordDuplicated {
  PartitionId partition{};
  NodeId producer = kNoNode;
  std::int32_t first_value = 0;
  std::int32_t count = 0;
  Offset offset = 0;        // of this copy of the first record
  Offset first_offset = 0;  // of its earlier copy
  Elsewhere elsewhere{};
  FIELDS(partition, producer, first_value, count, offset, first_offset, elsewhere);
};
// The leader has committed records for the first time, but behind a record that their producer sent later.
struct RecordReordered {
  PartitionId partition{};
  NodeId producer = kNoNode;
  std::int32_t first_value = 0;
  std::int32_t count = 0;
  Offset offset = 0;             // of the first record
  std::int32_t after_value = 0;  // the producer's latest record that stands before it
  Elsewhere elsewhere{};
  FIELDS(partition, producer, first_value, count, offset, after_value, elsewhere);
};

}  // namespace model
