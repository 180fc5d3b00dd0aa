#include "tools/wire/protocol/compression.h"

#define ZLIB_CONST
#include <lz4frame.h>
#include <snappy-c.h>
#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <span>

#include "model/base/ensure.h"
#include "tools/wire/protocol/bytes.h"

namespace wire {
namespace {

// The result of one call to a streaming decompressor.
struct Progress {
  std::size_t consumed = 0;
  std::size_t produced = 0;
  bool ended = false;
  bool failed = false;
};
using Decompressor = std::function<Progress(std::string_view input, std::span<char> space)>;

// Grows the output as it fills, because the size that a frame declares is optional and may be false. Kafka reads
// several frames of gzip and zstd, but only one of LZ4.
Decompression drain(std::string_view input, std::size_t limit, std::string& output, const Decompressor& decompressor) {
  const std::size_t first_size = 4 * input.size() + 1024;
  std::size_t size = 0;
  Progress progress;
  while (!progress.ended) {
    if (size == output.size()) output.resize(std::min(std::max(first_size, 2 * size), limit + 1));
    progress = decompressor(input, std::span(output).subspan(size));
    const bool is_stuck = progress.consumed + progress.produced == 0 && !progress.ended;
    if (progress.failed || is_stuck) return Decompression::corrupt;
    input.remove_prefix(progress.consumed);
    size += progress.produced;
    if (size > limit) return Decompression::too_large;
  }
  output.resize(size);
  return input.empty() ? Decompression::complete : Decompression::corrupt;
}

Decompression decompress_gzip(std::string_view input, std::size_t limit, std::string& output) {
  constexpr int kGzipHeader = 16;
  z_stream state{};
  ENSURE(inflateInit2(&state, MAX_WBITS + kGzipHeader) == Z_OK);
  const std::unique_ptr<z_stream, decltype(&inflateEnd)> owner(&state, inflateEnd);
  return drain(input, limit, output, [&state](std::string_view rest, std::span<char> space) {
    state.next_in = reinterpret_cast<const Bytef*>(rest.data());
    state.avail_in = static_cast<uInt>(rest.size());
    state.next_out = reinterpret_cast<Bytef*>(space.data());
    state.avail_out = static_cast<uInt>(space.size());
    int status = inflate(&state, Z_NO_FLUSH);
    if (status == Z_STREAM_END && state.avail_in > 0) status = inflateReset(&state);
    const bool ended = status == Z_STREAM_END;
    return Progress{rest.size() - state.avail_in, space.size() - state.avail_out, ended, !ended && status != Z_OK};
  });
}

Decompression decompress_lz4(std::string_view input, std::size_t limit, std::string& output) {
  LZ4F_dctx* state = nullptr;
  ENSURE(LZ4F_isError(LZ4F_createDecompressionContext(&state, LZ4F_VERSION)) == 0);
  const std::unique_ptr<LZ4F_dctx, decltype(&LZ4F_freeDecompressionContext)> owner(state,
                                                                                   LZ4F_freeDecompressionContext);
  return drain(input, limit, output, [state](std::string_view rest, std::span<char> space) {
    std::size_t consumed = rest.size();
    std::size_t produced = space.size();
    const std::size_t status = LZ4F_decompress(state, space.data(), &produced, rest.data(), &consumed, nullptr);
    return Progress{consumed, produced, status == 0, LZ4F_isError(status) != 0};
  });
}

Decompression decompress_zstd(std::string_view input, std::size_t limit, std::string& output) {
  const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> state(ZSTD_createDCtx(), ZSTD_freeDCtx);
  ENSURE(state != nullptr);
  return drain(input, limit, output, [&state](std::string_view rest, std::span<char> space) {
    ZSTD_inBuffer source{rest.data(), rest.size(), 0};
    ZSTD_outBuffer target{space.data(), space.size(), 0};
    const std::size_t status = ZSTD_decompressStream(state.get(), &target, &source);
    return Progress{source.pos, target.pos, status == 0 && source.pos == source.size, ZSTD_isError(status) != 0};
  });
}

Decompression append_snappy_block(std::string_view block, std::size_t limit, std::string& output) {
  constexpr std::size_t kBestRatio = 22;  // a copy of 64 bytes takes 3
  std::size_t size = 0;
  if (snappy_uncompressed_length(block.data(), block.size(), &size) != SNAPPY_OK || size > kBestRatio * block.size()) {
    return Decompression::corrupt;
  }
  const std::size_t start = output.size();
  if (size > limit - start) return Decompression::too_large;
  output.resize(start + size);
  const snappy_status status = snappy_uncompress(block.data(), block.size(), output.data() + start, &size);
  return status == SNAPPY_OK ? Decompression::complete : Decompression::corrupt;
}

Decompression decompress_snappy(std::string_view input, std::size_t limit, std::string& output) {
  constexpr std::string_view kXerialMagic = "\x82SNAPPY";
  constexpr int kXerialHeaderBytes = 16;
  if (!input.starts_with(kXerialMagic)) return append_snappy_block(input, limit, output);
  ByteReader blocks(input);
  blocks.take(kXerialHeaderBytes);
  while (!blocks.rest().empty()) {
    const Decompression result = append_snappy_block(blocks.take(blocks.integer(4)), limit, output);
    if (result != Decompression::complete) return result;
  }
  return blocks.failed() ? Decompression::corrupt : Decompression::complete;
}

}  // namespace

Decompression decompress(Compression compression, std::string_view input, std::size_t limit, std::string& output) {
  switch (compression) {
    case Compression::none:
      break;
    case Compression::gzip:
      return decompress_gzip(input, limit, output);
    case Compression::snappy:
      return decompress_snappy(input, limit, output);
    case Compression::lz4:
      return decompress_lz4(input, limit, output);
    case Compression::zstd:
      return decompress_zstd(input, limit, output);
  }
  if (input.size() > limit) return Decompression::too_large;
  output = input;
  return Decompression::complete;
}

}  // namespace wire
