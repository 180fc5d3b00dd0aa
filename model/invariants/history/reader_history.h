// What consumers were given and told. It is folded from facts, and what they are given next is compared with it.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include <map>
#include <utility>
#include "model/config.h"
#include "model/data/log.h"
#include "model/facts/facts.h"
#include "model/ids.h"
#include "model/time.h"

namespace model {

struct Told;

// One consumer's way through one partition.
struct ReaderProgress {
  Offset next = kUnknownOffset;  // the offset that must come next; kUnknownOffset: the consumer has no position yet
  // When the consumer started, last moved, or was last level with the leader's high watermark.
  Instant waiting_since;
  bool has_moved = false;             // the consumer's present process has read records or reset its position
  LeaderEpoch last_epoch = kNoEpoch;  // of the record before `next`, if the consumer has just read that record
  bool is_from_commit = false;        // `next` comes from an earlier process
};

struct ReaderHistory {
  std::size_t partitions = 0;
  std::vector<NodeId> validating;         // the consumers whose release checks its position after an election (KIP-320)
  std::vector<ReaderProgress> progress;   // by consumer, then PartitionId
  std::vector<std::vector<Batch>> shown;  // by PartitionId: what any consumer was given, by offset, without overlaps
  std::vector<Offset> shown_end;          // by PartitionId: the highest offset that was given, or told as the end
  // The member that has got each partition in a generation of a group.
  std::map<std::pair<GroupId, Generation>, std::map<PartitionId, NodeId>> owners;
  std::map<std::pair<NodeId, GroupId>, Generation> generations;  // that each coordinator has loaded or begun last
};

ReaderHistory make_reader_history(const ClusterConfig& config);
// The cluster must have a consumer.
void observe(ReaderHistory& history, const ClusterConfig& config, Instant now, NodeId teller, const Fact& fact);

ReaderProgress& progress_of(ReaderHistory& history, const ClusterConfig& config, NodeId consumer, PartitionId p);
const ReaderProgress& progress_of(const ReaderHistory& history, const ClusterConfig& config, NodeId consumer,
                                  PartitionId p);

// The first offset of `given` at which `known` holds another record; given.end() if there is none. Offsets that
// `known` does not hold are no difference.
Offset first_difference(std::span<const Batch> known, const Batch& given);
// What a fact says was consumed, as a batch.
Batch batch_of(const RecordsConsumed& consumed);

}  // namespace model
