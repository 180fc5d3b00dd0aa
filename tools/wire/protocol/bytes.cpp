#include "tools/wire/protocol/bytes.h"

namespace wire {
namespace {

std::int64_t from_zigzag(std::uint64_t value) { return static_cast<std::int64_t>((value >> 1) ^ (0 - (value & 1))); }

}  // namespace

std::string_view ByteReader::take(std::int64_t size) {
  if (size < 0 || size > std::ssize(rest_)) {
    fail(size < 0 ? "a length is negative" : "a field is cut off");
    return {};
  }
  const std::string_view taken = rest_.substr(0, static_cast<std::size_t>(size));
  rest_.remove_prefix(taken.size());
  return taken;
}

std::int64_t ByteReader::integer(int size) {
  std::uint64_t value = 0;
  for (const char byte : take(size)) value = value << 8 | static_cast<std::uint8_t>(byte);
  const int sign_extension = 64 - 8 * size;
  return static_cast<std::int64_t>(value << sign_extension) >> sign_extension;
}

std::uint64_t ByteReader::base128(int bits) {
  std::uint64_t value = 0;
  for (int shift = 0; shift < bits; shift += 7) {
    const std::uint64_t byte = static_cast<std::uint8_t>(integer(1));
    if (failed() || (bits - shift < 7 && byte >> (bits - shift) != 0)) break;
    value |= (byte & 0x7f) << shift;
    if (byte < 0x80) return value;
  }
  fail("a varint is too long");
  return 0;
}

std::uint32_t ByteReader::unsigned_varint() { return static_cast<std::uint32_t>(base128(32)); }
std::int32_t ByteReader::varint() { return static_cast<std::int32_t>(from_zigzag(base128(32))); }
std::int64_t ByteReader::varlong() { return from_zigzag(base128(64)); }

void ByteReader::fail(const char* reason) {
  if (!failed()) failure_ = reason;
  rest_ = {};
}

void append_integer(std::string& bytes, std::int64_t value, int size) {
  for (int shift = 8 * (size - 1); shift >= 0; shift -= 8) bytes += static_cast<char>(value >> shift);
}

void overwrite_integer(std::string& bytes, std::size_t position, std::int64_t value, int size) {
  for (int shift = 8 * (size - 1); shift >= 0; shift -= 8) bytes[position++] = static_cast<char>(value >> shift);
}

void append_unsigned_varint(std::string& bytes, std::uint64_t value) {
  for (; value >= 0x80; value >>= 7) bytes += static_cast<char>(value | 0x80);
  bytes += static_cast<char>(value);
}

void append_varint(std::string& bytes, std::int64_t value) {
  append_unsigned_varint(bytes, static_cast<std::uint64_t>(value) << 1 ^ static_cast<std::uint64_t>(value >> 63));
}

}  // namespace wire
