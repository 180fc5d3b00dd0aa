// The bytes of real batches. The model's logs refer to them by Payload::number, so replication and truncation need no
// code here. Nothing is ever removed.
#pragma once

#include <deque>
#include <unordered_map>
#include <vector>

#include "model/data/log.h"
#include "tools/wire/protocol/record_batch.h"

namespace wire {

class BatchStore {
 public:
  // Keeps a valid batch, and sets the payloads of `parts`, which are its records in their order.
  // Returns false for a retry, whose bytes are already there.
  bool add(Bytes bytes, const ValidBatch& batch, std::vector<model::Batch>& parts);
  // Appends the records of a batch that a broker has read. As in Kafka, the first batch of an answer may begin before
  // the offset that was asked for.
  void append_to(Bytes& answer, const model::Batch& batch) const;
  // Returns the timestamp and the position of the batch's first record that is not older than `wanted`, or of its
  // newest record if `wanted` is negative. The timestamp is -1 if there is no such record.
  std::pair<std::int64_t, std::int32_t> find_timestamp(const model::Batch& batch, std::int64_t wanted) const;

 private:
  struct Stored {
    Bytes bytes;
    std::vector<std::int64_t> timestamps{};  // of its records
  };
  struct Part {
    std::size_t stored = 0;
    std::int32_t shift = 0;  // a record's index minus its position in the stored batch
  };
  std::deque<Stored> stored_;
  std::unordered_map<std::string_view, std::size_t> numbers_;  // of `stored_`, by their bytes
  std::deque<Part> parts_;
};

}  // namespace wire
