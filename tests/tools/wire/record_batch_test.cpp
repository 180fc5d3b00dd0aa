#include "tools/wire/protocol/record_batch.h"

#include <doctest/doctest.h>

#include <string>

#include "tests/support/tools/wire/properties.h"
#include "tests/support/tools/wire/samples.h"
#include "tools/wire/protocol/bytes.h"

namespace record_batch_test {

using namespace wire;

Bytes java_batch(const char* compression) { return wire_samples("java_batches.txt").at(compression); }
ValidBatch valid(const Bytes& batch) { return std::get<ValidBatch>(validate_batch(batch)); }

std::string refusal(const Bytes& batch) {
  const auto failure = std::get<BatchFailure>(validate_batch(batch));
  return std::to_string(static_cast<int>(failure.error_code)) + " " + failure.reason;
}

Bytes sealed(Bytes batch) {
  seal_batch(batch);
  return batch;
}

Bytes patched(Bytes batch, std::size_t position, std::int64_t value, int size = 1) {
  overwrite_integer(batch, position, value, size);
  return sealed(batch);
}

TEST_CASE("the Java client's batches are valid in every compression format") {
  for (const auto& [name, bytes] : wire_samples("java_batches.txt")) {
    const ValidBatch batch = valid(bytes);
    CHECK(batch.producer_id == 42);
    CHECK(batch.producer_epoch == 3);
    CHECK(batch.base_sequence == 10);
    REQUIRE(batch.count == 4);
    CHECK(batch.records[1].timestamp == 990);
    CHECK(batch.records[0].hash == batch.records[2].hash);
    CHECK(batch.records[0].hash != batch.records[1].hash);
  }
}

TEST_CASE("a snappy block is valid without the xerial framing") {
  CHECK(valid(sealed(java_batch("snappy").erase(kBatchHeaderBytes, 20))).compression == Compression::snappy);
}

TEST_CASE("the attributes mark transactions, control records and the broker's timestamps") {
  const Bytes batch = java_batch("none");
  CHECK(valid(patched(batch, 22, 0x10)).is_transactional);
  CHECK(!valid(patched(batch, 22, 0x10)).is_control);
  CHECK(valid(patched(batch, 22, 0x20)).is_control);
  CHECK(valid(patched(batch, 22, 0x08)).records[0].timestamp == 1300);
}

TEST_CASE("each flaw of a batch has an error code and a reason") {
  const Bytes batch = java_batch("none");
  const Bytes shorter = batch.substr(0, batch.size() - 1);
  CHECK(refusal("") == "87 there is no record batch");
  CHECK(refusal(shorter) == "2 the batch is cut off");
  CHECK(refusal(shorter + "x") == "2 the checksum is wrong");
  CHECK(refusal(batch + batch) == "87 bytes follow the first batch");
  CHECK(refusal(sealed(batch + "x")) == "87 bytes follow the last record");
  CHECK(refusal(sealed(shorter)) == "87 record 3: a field is cut off");
  CHECK(refusal(patched(batch, 16, 1)) == "43 the records have a format from before Kafka 0.11");
  CHECK(refusal(patched(batch, 22, 5)) == "76 the compression type is unknown");
  CHECK(refusal(patched(batch, 53, -1)) == "87 the batch has a producer id but no sequence");
  CHECK(refusal(patched(batch, 60, 0)) == "87 the batch has no records");
  CHECK(refusal(patched(batch, 60, 5)) == "87 the last offset does not match the number of records");
  CHECK(refusal(patched(batch, 61, -1, 5)) == "87 record 0: a varint is too long");
  CHECK(refusal(patched(batch, 64, 2)) == "87 record 0: the offset is not consecutive");
  CHECK(refusal(patched(batch, 69, 1)) == "87 record 0: the number of headers is negative");
}

TEST_CASE("decompression stops at its limit, and refuses missing or extra bytes") {
  for (const char* name : {"gzip", "snappy", "lz4", "zstd"}) {
    const Bytes batch = java_batch(name);
    const Bytes records = batch.substr(kBatchHeaderBytes);
    const std::size_t size = slice_batch(batch, 0, 4).size() - kBatchHeaderBytes;
    const auto result = [&batch](const Bytes& input, std::size_t limit) {
      Bytes output;
      return decompress(valid(batch).compression, input, limit, output);
    };
    CHECK(result(records, size) == Decompression::complete);
    CHECK(result(records, size - 1) == Decompression::too_large);
    CHECK(result(records + "x", size) == Decompression::corrupt);
    CHECK(result(records.substr(0, records.size() - 1), size) == Decompression::corrupt);
  }
}

TEST_CASE("an appended batch has its new offset and epoch, and stays valid") {
  Bytes buffer = "abc";
  append_batch(buffer, java_batch("lz4"), 500, 9);
  CHECK(buffer == "abc" + patched(patched(java_batch("lz4"), 0, 500, 8), 12, 9, 4));
  CHECK(valid(buffer.substr(3)).count == 4);
}

TEST_CASE("a slice keeps the contents, timestamps and sequences of its records") {
  const Bytes batch = java_batch("zstd");
  const ValidBatch slice = valid(slice_batch(batch, 1, 2));
  CHECK(slice.count == 2);
  CHECK(slice.base_sequence == 11);
  CHECK(slice.records[0].timestamp == 990);
  CHECK(slice.records[0].hash == valid(batch).records[1].hash);
  CHECK(valid(slice_batch(patched(batch, 53, INT32_MAX, 4), 1, 1)).base_sequence == 0);
  CHECK(slice_batch(java_batch("none"), 0, 4) == java_batch("none"));
}

TEST_CASE("a built batch encodes its records as the Java client does") {
  const KeyAndValue records[] = {{"k", "v"}, {std::nullopt, ""}};
  const ValidBatch built = valid(build_batch(records, 77));
  const ValidBatch java = valid(java_batch("none"));
  CHECK(built.producer_id == -1);
  CHECK(built.records.at(1).timestamp == 77);
  CHECK(built.records[0].hash == java.records[0].hash);
  CHECK(built.records[1].hash == java.records[3].hash);
}

TEST_CASE("a damaged batch is refused or can be sliced") {
  sim::Dice dice(1);
  for (const auto& [name, batch] : wire_samples("java_batches.txt")) {
    for (int i = 0; i < 1000; ++i) REQUIRE(is_refused_or_can_be_sliced(with_damaged_bytes(batch, dice)));
  }
}

}  // namespace record_batch_test
