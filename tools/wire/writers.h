// Gives real records the identity that modelled records have: a producer, and an index within the partition
// (model/data/record_numbers.h). A retry gets the indexes of the first attempt.
//
// An idempotent producer repeats a batch with its sequences. Any other producer may regroup and stamp its records
// again, so a record counts as a retry if its content equals that of a record whose attempt has failed or hangs.
#pragma once

#include <map>
#include <set>
#include <tuple>
#include <unordered_set>
#include <vector>

#include "sim/kernel/session.h"
#include "tools/wire/protocol/record_batch.h"

namespace wire {

struct WriteAttempt {
  std::uint32_t connection = 0;
  std::uint64_t request = 0;  // counts the requests of all connections
  model::NodeId broker{};
  model::PartitionId partition{};
  model::Duration at{};
};

class Writers {
 public:
  // Both outlive it. New writers are added to `listed`.
  Writers(const model::ClusterConfig& config, std::vector<sim::SessionWriter>& listed)
      : config_(config), listed_(listed) {}

  // Returns the batch's records in their order, as parts with consecutive indexes. Empty: there are too many writers.
  std::vector<model::Batch> identify(const std::string& client_id, model::Acks acks, const WriteAttempt& attempt,
                                     const ValidBatch& batch, std::size_t bytes);
  // Some libraries repeat a whole request if one partition has failed.
  void on_answer(std::uint64_t request, const std::set<model::PartitionId>& failed);
  void on_closed(std::uint32_t connection);
  // Whether the timestamp is later than all of that writer's earlier ones in the partition, as a time of sending is.
  bool advances_timestamp(model::NodeId writer, model::PartitionId partition, std::int64_t timestamp);

 private:
  using Record = std::pair<std::uint64_t, std::int32_t>;  // the hash of its content, and its index
  struct Sequenced {
    std::int16_t producer_epoch = 0;
    std::int32_t base_sequence = 0, first = 0;
    std::uint64_t content = 0, timestamps = 0;
  };
  struct Stream {
    std::int32_t next = 0;
    std::int64_t timestamp = 0;
    std::set<Record> doubtful;
    std::unordered_set<std::uint64_t> recent;
    std::vector<Sequenced> batches;  // the recent ones of an idempotent writer
  };
  struct Writer {
    std::map<model::PartitionId, Stream> streams;
    std::map<model::NodeId, std::uint32_t> connections;  // the open ones on which it has written, by broker
    std::int64_t bytes = 0, records = 0;
  };
  struct Unanswered {
    WriteAttempt attempt;
    std::size_t writer = 0;
    std::vector<Record> records{};  // emptied once they are doubtful
  };

  static std::int32_t by_sequence(Stream& stream, const ValidBatch& batch);
  std::vector<Record> by_content(std::size_t writer, const WriteAttempt& attempt, const ValidBatch& batch);
  void doubt(Unanswered& open);

  const model::ClusterConfig& config_;
  std::vector<sim::SessionWriter>& listed_;
  std::map<std::tuple<std::string, std::int64_t, model::TopicId, model::Acks>, std::size_t> numbers_;
  std::vector<Writer> writers_;
  std::multimap<std::uint64_t, Unanswered> unanswered_;  // by request
};

}  // namespace wire
