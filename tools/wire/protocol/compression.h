// Decompresses the records of a batch.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace wire {

// Kafka's numbers.
enum class Compression : std::uint8_t { none = 0, gzip = 1, snappy = 2, lz4 = 3, zstd = 4 };

enum class Decompression : std::uint8_t { complete, corrupt, too_large };

// Decompresses all of `input` into the empty string `output`, and gives up if that takes more than `limit` bytes.
// Snappy may be one raw block, as librdkafka sends it, or have the xerial framing of the Java client.
Decompression decompress(Compression compression, std::string_view input, std::size_t limit, std::string& output);

}  // namespace wire
