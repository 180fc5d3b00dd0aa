#include "tools/wire/protocol/record_batch.h"

#include <algorithm>
#include <functional>

#include "model/base/crc.h"
#include "model/base/ensure.h"
#include "tools/wire/protocol/bytes.h"

namespace wire {
namespace {

struct HeaderField {
  std::size_t position = 0;
  int size = 0;
};
constexpr HeaderField kBaseOffset{0, 8};
constexpr HeaderField kLength{8, 4};  // counts the bytes from the leader epoch on
constexpr HeaderField kLeaderEpoch{12, 4};
constexpr HeaderField kMagic{16, 1};     // has this position in the old formats too
constexpr HeaderField kChecksum{17, 4};  // covers the bytes from the attributes on
constexpr HeaderField kAttributes{21, 2};
constexpr HeaderField kLastOffsetDelta{23, 4};
constexpr HeaderField kBaseTimestamp{27, 8};
constexpr HeaderField kMaxTimestamp{35, 8};
constexpr HeaderField kProducerId{43, 8};
constexpr HeaderField kProducerEpoch{51, 2};
constexpr HeaderField kBaseSequence{53, 4};
constexpr HeaderField kCount{57, 4};

constexpr std::int64_t kCompressionBits = 0x07;
constexpr std::int64_t kLogAppendTimeBit = 0x08;
constexpr std::int64_t kTransactionalBit = 0x10;
constexpr std::int64_t kControlBit = 0x20;

std::int64_t read_field(std::string_view batch, HeaderField field) {
  return ByteReader(batch.substr(field.position)).integer(field.size);
}

void write_field(Bytes& buffer, HeaderField field, std::int64_t value, std::size_t batch_start = 0) {
  overwrite_integer(buffer, batch_start + field.position, value, field.size);
}

std::int64_t length_of(std::string_view batch) { return std::ssize(batch.substr(kLeaderEpoch.position)); }

std::int32_t checksum_of(std::string_view batch) {
  return static_cast<std::int32_t>(model::crc_of<model::kCrc32c>(batch.substr(kAttributes.position)));
}

Compression compression_of(std::string_view batch) {
  return static_cast<Compression>(read_field(batch, kAttributes) & kCompressionBits);
}

Decompression decompress_records(std::string_view batch, Bytes& records) {
  return decompress(compression_of(batch), batch.substr(kBatchHeaderBytes), kMaxDecompressedBytes, records);
}

struct Record {
  std::int64_t timestamp_delta = 0;
  std::int32_t offset_delta = 0;
  std::string_view content{};  // the key, the value and the headers, with their lengths
};

std::int64_t timestamp_of(std::string_view batch, const Record& record) {
  if ((read_field(batch, kAttributes) & kLogAppendTimeBit) != 0) return read_field(batch, kMaxTimestamp);
  // The sum wraps around, as in Java.
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(read_field(batch, kBaseTimestamp)) +
                                   static_cast<std::uint64_t>(record.timestamp_delta));
}

std::uint64_t hash_of_key(const Record& record) {
  ByteReader fields(record.content);
  const std::int32_t size = fields.varint();
  return size < 0 ? 0 : std::hash<std::string_view>{}(fields.take(size)) | 1U;
}

void skip_nullable(ByteReader& fields) {
  const std::int32_t size = fields.varint();
  if (size != -1) fields.take(size);
}

void append_nullable(Bytes& content, const std::optional<Bytes>& bytes) {
  append_varint(content, bytes ? std::ssize(*bytes) : -1);
  if (bytes) content += *bytes;
}

Record read_record(ByteReader& records) {
  ByteReader fields(records.take(records.varint()));
  Record record;
  fields.take(1);  // unused attributes
  record.timestamp_delta = fields.varlong();
  record.offset_delta = fields.varint();
  record.content = fields.rest();
  skip_nullable(fields);  // key
  skip_nullable(fields);  // value
  const std::int32_t headers = fields.varint();
  if (headers < 0) fields.fail("the number of headers is negative");
  for (std::int32_t i = 0; i < headers && !fields.failed(); ++i) {
    fields.take(fields.varint());
    skip_nullable(fields);
  }
  if (!fields.rest().empty()) fields.fail("bytes follow the headers");
  if (fields.failed()) records.fail(fields.failure());
  return record;
}

void append_record(Bytes& batch, const Record& record) {
  Bytes start(1, '\0');
  append_varint(start, record.timestamp_delta);
  append_varint(start, record.offset_delta);
  append_varint(batch, std::ssize(start) + std::ssize(record.content));
  batch += start;
  batch += record.content;
}

std::optional<BatchFailure> check_batch_header(std::string_view batch) {
  if (batch.empty()) return BatchFailure{kInvalidRecord, "there is no record batch"};
  if (batch.size() > kMagic.position) {
    const std::int64_t magic = read_field(batch, kMagic);
    if (magic == 0 || magic == 1)
      return BatchFailure{kUnsupportedForMessageFormat, "the records have a format from before Kafka 0.11"};
    if (magic != 2) return BatchFailure{kCorruptMessage, "the batch has an unknown format"};
  }
  if (batch.size() < kBatchHeaderBytes || read_field(batch, kLength) > length_of(batch)) {
    return BatchFailure{kCorruptMessage, "the batch is cut off"};
  }
  if (read_field(batch, kLength) < length_of(batch))
    return BatchFailure{kInvalidRecord, "bytes follow the first batch"};
  if (read_field(batch, kChecksum) != checksum_of(batch)) return BatchFailure{kCorruptMessage, "the checksum is wrong"};
  if (compression_of(batch) > Compression::zstd) {
    return BatchFailure{kUnsupportedCompressionType, "the compression type is unknown"};
  }
  if (read_field(batch, kCount) < 1) return BatchFailure{kInvalidRecord, "the batch has no records"};
  if (read_field(batch, kCount) != read_field(batch, kLastOffsetDelta) + 1) {
    return BatchFailure{kInvalidRecord, "the last offset does not match the number of records"};
  }
  if (read_field(batch, kProducerId) >= 0 && read_field(batch, kBaseSequence) < 0) {
    return BatchFailure{kInvalidRecord, "the batch has a producer id but no sequence"};
  }
  return std::nullopt;
}

void finish_batch(Bytes& batch, std::int64_t count, std::int64_t max_timestamp) {
  write_field(batch, kCount, count);
  write_field(batch, kLastOffsetDelta, count - 1);
  write_field(batch, kMaxTimestamp, max_timestamp);
  seal_batch(batch);
}

}  // namespace

std::variant<ValidBatch, BatchFailure> validate_batch(std::string_view batch) {
  if (const auto failure = check_batch_header(batch)) return *failure;
  Bytes plain;
  const Decompression result = decompress_records(batch, plain);
  if (result == Decompression::corrupt) return BatchFailure{kCorruptMessage, "the records cannot be decompressed"};
  if (result == Decompression::too_large) {
    return BatchFailure{ErrorCode::message_too_large,
                        "the uncompressed records exceed " + std::to_string(kMaxDecompressedBytes >> 20U) + " MiB"};
  }
  // Kafka's own reader of LZ4 throws an exception for which the protocol has no error.
  constexpr HeaderField kLz4Flags{kBatchHeaderBytes + 4, 1};
  constexpr std::int64_t kIndependentBlocks = 0x20;
  if (compression_of(batch) == Compression::lz4 && (read_field(batch, kLz4Flags) & kIndependentBlocks) == 0)
    return BatchFailure{ErrorCode::unknown_server_error, "Kafka cannot read LZ4 with linked blocks"};
  ValidBatch valid{
      .producer_id = read_field(batch, kProducerId),
      .producer_epoch = static_cast<std::int16_t>(read_field(batch, kProducerEpoch)),
      .base_sequence = static_cast<std::int32_t>(read_field(batch, kBaseSequence)),
      .count = static_cast<std::int32_t>(read_field(batch, kCount)),
      .is_transactional = (read_field(batch, kAttributes) & kTransactionalBit) != 0,
      .is_control = (read_field(batch, kAttributes) & kControlBit) != 0,
      .compression = compression_of(batch),
  };
  ByteReader records(plain);
  for (std::int32_t i = 0; i < valid.count; ++i) {
    const Record record = read_record(records);
    if (record.offset_delta != i) records.fail("the offset is not consecutive");
    if (records.failed()) return BatchFailure{kInvalidRecord, "record " + std::to_string(i) + ": " + records.failure()};
    const std::uint64_t key = hash_of_key(record);
    if (!valid.first_without_key && key == 0) valid.first_without_key = i;
    valid.records.push_back({timestamp_of(batch, record), std::hash<std::string_view>{}(record.content), key});
  }
  if (!records.rest().empty()) return BatchFailure{kInvalidRecord, "bytes follow the last record"};
  return valid;
}

void correct_max_timestamp(Bytes& batch, const ValidBatch& valid) {
  const std::int64_t largest = std::ranges::max(valid.records, {}, &RecordSummary::timestamp).timestamp;
  if (read_field(batch, kMaxTimestamp) != largest) finish_batch(batch, valid.count, largest);
}

void stamp_batch(Bytes& batch, ValidBatch& valid, std::int64_t now_ms) {
  write_field(batch, kAttributes, read_field(batch, kAttributes) | kLogAppendTimeBit);
  finish_batch(batch, valid.count, now_ms);
  for (RecordSummary& record : valid.records) record.timestamp = now_ms;
}

void append_batch(Bytes& buffer, std::string_view batch, std::int64_t base_offset, std::int32_t leader_epoch) {
  ENSURE(batch.size() >= kBatchHeaderBytes);
  const std::size_t start = buffer.size();
  buffer += batch;
  write_field(buffer, kBaseOffset, base_offset, start);
  write_field(buffer, kLeaderEpoch, leader_epoch, start);
}

Bytes slice_batch(std::string_view batch, std::int32_t first, std::int32_t count) {
  ENSURE(first >= 0 && count > 0 && count <= read_field(batch, kCount) - first);
  Bytes plain;
  ENSURE(decompress_records(batch, plain) == Decompression::complete);
  ByteReader records(plain);
  for (std::int32_t i = 0; i < first; ++i) read_record(records);
  Bytes slice(batch.substr(0, kBatchHeaderBytes));
  std::int64_t max_timestamp = INT64_MIN;
  for (std::int32_t i = 0; i < count; ++i) {
    Record record = read_record(records);
    record.offset_delta = i;
    append_record(slice, record);
    max_timestamp = std::max(max_timestamp, timestamp_of(batch, record));
  }
  ENSURE(!records.failed());
  write_field(slice, kBaseOffset, 0);
  write_field(slice, kAttributes, read_field(batch, kAttributes) & ~kCompressionBits);
  // Sequences wrap around to 0.
  const std::int64_t sequence = read_field(batch, kBaseSequence);
  if (sequence >= 0) write_field(slice, kBaseSequence, (sequence + first) & INT32_MAX);
  finish_batch(slice, count, max_timestamp);
  return slice;
}

Bytes build_batch(std::span<const KeyAndValue> records, std::int64_t timestamp) {
  ENSURE(!records.empty());
  Bytes batch(kBatchHeaderBytes, '\0');
  write_field(batch, kMagic, 2);
  write_field(batch, kBaseTimestamp, timestamp);
  for (const HeaderField absent : {kLeaderEpoch, kProducerId, kProducerEpoch, kBaseSequence}) {
    write_field(batch, absent, -1);
  }
  std::int32_t count = 0;
  for (const KeyAndValue& record : records) {
    Bytes content;
    append_nullable(content, record.key);
    append_nullable(content, record.value);
    append_varint(content, 0);  // headers
    append_record(batch, {.offset_delta = count++, .content = content});
  }
  finish_batch(batch, count, timestamp);
  return batch;
}

void seal_batch(Bytes& batch) {
  ENSURE(batch.size() >= kBatchHeaderBytes);
  write_field(batch, kLength, length_of(batch));
  write_field(batch, kChecksum, checksum_of(batch));
}

}  // namespace wire
