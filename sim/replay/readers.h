// Readers, as a recording of a real cluster shows them: what a run told of its consumers, and whether both went the
// same way.
#pragma once

#include <map>
#include <vector>

#include "model/facts/facts.h"
#include "model/node_declaration.h"
#include "sim/replay/recording.h"

namespace sim {

// Gathers what one run tells of its consumers.
class ReaderLog {
 public:
  explicit ReaderLog(const RecordingSetup& setup);  // outlives it
  void note(Millis t, model::NodeId node, const model::Fact& fact);
  // `observed` has its story and its logs.
  std::vector<ReaderResult> take(const std::vector<model::Node>& nodes, const Observed& observed);

 private:
  // What one consumer has done in one partition.
  struct Reading {
    std::vector<model::RecordsConsumed> records;
    std::size_t sources = 0;
    std::optional<std::size_t> last_preferred;  // index into ReaderResult::preferred
  };
  void consumed(Millis t, ReaderResult& result, const model::RecordsConsumed& told) const;

  const RecordingSetup& setup_;
  std::vector<ReaderResult> results_;
  std::vector<std::map<model::PartitionId, Reading>> readings_;  // by consumer
};

// By PartitionId: the final log of the last leader, or else the longest one. Null if the partition has no log.
std::vector<const ReplicaLog*> deciding_logs(const RecordingSetup& setup, const Observed& observed);

// False for an old recording of a consumer with several partitions. Such a recording has a row for each fetch, and
// ends after 60 rows, so it does not show where the consumer read later.
bool shows_stays(const ReaderResult& recorded);

// Where a reader read from when: its `asked` rows of a partition without stays shorter than two seconds, equal
// neighbours merged. The last one lasts to `end`.
std::vector<ReaderAsked> stays_of(const ReaderResult& reader, model::PartitionId partition, Millis end);

}  // namespace sim
