// Validates, copies and builds record batches in the format of Kafka 0.11 and later (magic 2).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "tools/wire/protocol/compression.h"
#include "tools/wire/protocol/field_types.h"

namespace wire {

inline constexpr std::size_t kBatchHeaderBytes = 61;
// A batch whose records decompress to more bytes is refused with message_too_large.
inline constexpr std::size_t kMaxDecompressedBytes = std::size_t{64} << 20U;

// Kafka's errors about a batch's bytes, which the model never sees.
inline constexpr ErrorCode kCorruptMessage{2};
inline constexpr ErrorCode kUnsupportedForMessageFormat{43};
inline constexpr ErrorCode kUnsupportedCompressionType{76};
inline constexpr ErrorCode kInvalidRecord{87};

struct RecordSummary {
  std::int64_t timestamp = 0;  // in milliseconds since 1970
  std::uint64_t hash = 0;      // of the key, the value and the headers; comparable only with hashes from the same build
  std::uint64_t key = 0;       // a hash of the key alone; 0: the key is null
};

struct ValidBatch {
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
  std::int32_t base_sequence = -1;  // not negative if the batch has a producer id
  std::int32_t count = 0;           // at least 1
  bool is_transactional = false;
  bool is_control = false;
  Compression compression = Compression::none;
  std::vector<RecordSummary> records{};  // `count` of them
  std::optional<std::int32_t> first_without_key{};
};

struct BatchFailure {
  ErrorCode error_code = kCorruptMessage;
  std::string reason{};
  std::optional<std::int32_t> record{};  // the position of a record that the topic's settings forbid
};

// Checks that the bytes are exactly one batch: its format, length, checksum, counts, offset deltas and every record.
std::variant<ValidBatch, BatchFailure> validate_batch(std::string_view batch);

// Sets the header's largest timestamp from the records, as a broker does.
void correct_max_timestamp(Bytes& batch, const ValidBatch& valid);

// Gives all records the broker's time (message.timestamp.type=LogAppendTime).
void stamp_batch(Bytes& batch, ValidBatch& valid, std::int64_t now_ms);

// Appends a valid batch with the given base offset and leader epoch, which the checksum does not cover.
void append_batch(Bytes& buffer, std::string_view batch, std::int64_t base_offset, std::int32_t leader_epoch);

// Returns the records [first, first + count) of a valid batch as an uncompressed batch with base offset 0. The records
// keep their timestamps and sequences. The range must lie within the batch, and must not be empty.
Bytes slice_batch(std::string_view batch, std::int32_t first, std::int32_t count);

struct KeyAndValue {
  std::optional<Bytes> key{};
  std::optional<Bytes> value{};
};
// Returns an uncompressed batch with base offset 0 and no producer id. There must be at least one record.
Bytes build_batch(std::span<const KeyAndValue> records, std::int64_t timestamp);

// Sets the length and the checksum of a batch whose other bytes have changed. The batch must have a whole header.
void seal_batch(Bytes& batch);

}  // namespace wire
