// Reads history.txt, in which the player tells what a play's clients did and what its partitions held. The file has no
// count of any harm. fencepost_player/inspection/history_file.py writes it.
//
// Each line has seven words, and "-" or -1 stands for a word that its kind does not use:
//
//   MILLISECONDS KIND NODE PARTITION NUMBER PRODUCER VALUE
//   3250 read r1 t-0 13 p1 13
//
// The last two words name a record. A record without a producer, such as a marker or a copy, has a serial number as its
// value. A topic that is created again continues the offsets of its predecessor.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"

namespace scenarios {

struct PlayedRecord {
  model::NodeId producer = model::kNoNode;
  std::int32_t value = -1;
  auto operator<=>(const PlayedRecord&) const = default;
};

struct HistoryLine {
  enum class Kind : std::uint8_t {
    // The clients.
    starts,           // a consumer names a partition of its topic, and may take `number` ms to join its group
    reads_committed,  // the consumer does so, and a transaction rightly stays open for `number` ms
    due,              // names a partition only if the scenario has chosen it
    acknowledged,     // at the offset `number`, if the answer has one
    failed,           // names a partition only if the producer has chosen one
    owns,
    reset,  // the consumer goes on at the offset `number`
    read,   // at the offset `number`
    // The partitions.
    leader,     // the node acts as leader, and has inherited the offsets below `number`; without a node, nobody does
    dropped,    // the partition's topic is deleted
    committed,  // at the offset `number`
    removed,    // a loss has taken the committed records from the offset `number` on
    // What holds for a record during the whole play.
    written,    // at this time, by somebody for whom it was not due
    stored,     // the final log has it, or Kafka has rightly deleted it; without a leader, any replica counts
    marker,     // it ends a transaction
    aborted,    // with its transaction
    compacted,  // a later record has replaced it
    vanished,   // with its topic
    end,
  };
  sim::Time at;
  Kind kind{};
  model::NodeId node = model::kNoNode;
  std::optional<model::PartitionId> partition{};
  std::int64_t number = -1;
  PlayedRecord record{};
};

struct PlayedHistory {
  model::ClusterConfig config;     // with a further consumer for each group of copiers
  std::vector<HistoryLine> lines;  // by time; within a millisecond, the starts and the due records come first
  sim::Time end;
};

// `config` has every partition that the play has had. nullopt: the file is missing, cut off, damaged, or of
// another cluster.
std::optional<PlayedHistory> read_played_history(const std::string& path, const model::ClusterConfig& config);

}  // namespace scenarios
