// Gives real records the identity that modelled records have: a producer, and an index within the partition
// (model/data/record_numbers.h). A retry gets the indexes of the first attempt.
//
// A record is a retry if it repeats the sequences of an idempotent producer, or if its content and timestamp equal
// those of a record whose attempt has failed or hangs. A library may regroup records, also under a new producer epoch.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <tuple>
#include <unordered_map>
#include <vector>

#include "model/data/log.h"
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
  static constexpr std::size_t kBytesPerRecord = 32;  // that identify it until the end

  // Both outlive it. New writers are added to `listed`.
  Writers(const model::ClusterConfig& config, std::vector<sim::SessionWriter>& listed)
      : config_(config), listed_(listed) {}

  // Returns the batch's records in their order, as parts with consecutive indexes. Empty: there are too many writers.
  std::vector<model::Batch> identify(const std::string& client_id, model::Acks acks, const WriteAttempt& attempt,
                                     const ValidBatch& batch, std::size_t bytes);
  // Some libraries repeat a whole request if one partition has failed, and a client ignores an answer after its
  // timeout. So an acknowledged record may come again.
  void on_answer(std::uint64_t request, model::Duration at, const std::map<model::PartitionId, ErrorCode>& failed);
  void on_closed(std::uint32_t connection);
  // The command's next process has other writers, so the records that it repeats are no retries. A process that has
  // exited with 0 answers for its unacknowledged records.
  void on_process_end(bool has_succeeded);
  // Returns nullopt if there are more than sim::kUnacknowledgedMax ranges.
  std::optional<std::vector<sim::UnacknowledgedRecords>> unacknowledged() const;
  // The acknowledged records of each topic, without an expected number.
  std::vector<sim::OutputCount> outputs() const;
  // Counts the records whose first copy in the log stands behind a later record of the same writer and key. `log_of`
  // may return null. Returns nullopt if no record has a key.
  std::optional<std::int64_t> reordered(const std::function<const model::Log*(model::PartitionId)>& log_of) const;
  // Whether the timestamp is later than all of that writer's earlier ones in the partition, as a time of sending is.
  bool advances_timestamp(model::NodeId writer, model::PartitionId partition, std::int64_t timestamp);

 private:
  // `repeatable`: acknowledged, but in a request that failed for another partition.
  enum class Answer : std::uint8_t { none, acknowledged, repeatable, implied };
  struct Record {
    RecordSummary summary;
    std::uint32_t arrival = 0;  // counts the records of all writers
    Answer answer{};
  };
  static_assert(sizeof(Record) == kBytesPerRecord);
  using Indexes = std::vector<std::int32_t>;
  struct Sequenced {
    std::int16_t producer_epoch = 0;
    std::int32_t base_sequence = 0;
    std::uint64_t content = 0;
    Indexes indexes{};
  };
  struct Stream {
    std::vector<Record> records;  // by index
    std::int64_t timestamp = 0;
    // The keys are hashes of content and timestamp.
    std::set<std::pair<std::uint64_t, std::int32_t>> doubtful;  // with the index
    std::unordered_map<std::uint64_t, std::int16_t> recent;     // with the producer epoch
    // The rest concerns an idempotent writer.
    std::vector<Sequenced> batches;                           // the recent ones
    std::pair<std::int16_t, std::int64_t> end{-1, 0};         // its highest producer epoch and sequence
    bool has_new_epoch = false;                               // and has sent no new record in it yet
    std::vector<std::pair<std::uint32_t, Indexes>> appended;  // by connection: in the leader's log, despite an error
  };
  struct Writer {
    std::map<model::PartitionId, Stream> streams;
    std::int64_t bytes = 0, records = 0;
    std::size_t process = 0;         // of the command, from 0
    bool keeps_timestamps = false;   // in a retry
    bool has_equal_records = false;  // in content and timestamp
  };
  struct Unanswered {
    WriteAttempt attempt;
    std::size_t writer = 0;
    Indexes indexes{};
    bool is_doubtful = false;
  };
  struct Copy {
    const Record* record = nullptr;
    std::size_t writer = 0;
    model::PartitionId partition{};
    std::int32_t index = 0;
  };

  Indexes by_sequence(std::size_t writer, const WriteAttempt& attempt, const ValidBatch& batch);
  Indexes by_content(std::size_t writer, const WriteAttempt& attempt, const ValidBatch& batch, bool may_be_retry);
  void doubt(Unanswered& open);
  void acknowledge(const Unanswered& open, Answer answer);
  // sequels.cpp
  std::vector<std::vector<Copy>> copies_of_open_records() const;
  sim::Sequel sequel_of(const Copy& copy, const Copy* next, bool repeats_anyway) const;
  std::map<const Record*, Copy> first_attempts() const;  // of each record that was sent again as a new one

  const model::ClusterConfig& config_;
  std::vector<sim::SessionWriter>& listed_;
  std::map<std::tuple<std::string, std::int64_t, model::TopicId, model::Acks>, std::size_t> numbers_;
  std::vector<Writer> writers_;
  std::multimap<std::uint64_t, Unanswered> unanswered_;  // by request
  std::vector<bool> successes_;                          // of the processes that have ended
  std::uint32_t arrivals_ = 0;
};

}  // namespace wire
