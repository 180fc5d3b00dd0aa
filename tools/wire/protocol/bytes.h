// Reads and writes the integers of Kafka's protocol: big-endian ones, and varints as in Protocol Buffers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace wire {

// Reads untrusted bytes. After the first failure, every read returns zero or no bytes, so a caller can check once.
class ByteReader {
 public:
  explicit ByteReader(std::string_view bytes) : rest_(bytes) {}

  std::string_view take(std::int64_t size);  // fails if the size is negative or too large
  std::int64_t integer(int size);            // signed, of 1 to 8 bytes
  std::uint32_t unsigned_varint();
  std::int32_t varint();
  std::int64_t varlong();

  // Keeps the first reason, which must be a string literal.
  void fail(const char* reason);
  bool failed() const { return failure_ != nullptr; }
  const char* failure() const { return failure_; }
  std::string_view rest() const { return rest_; }

 private:
  std::uint64_t base128(int bits);

  std::string_view rest_;
  const char* failure_ = nullptr;
};

void append_integer(std::string& bytes, std::int64_t value, int size);
void overwrite_integer(std::string& bytes, std::size_t position, std::int64_t value, int size);
void append_unsigned_varint(std::string& bytes, std::uint64_t value);
void append_varint(std::string& bytes, std::int64_t value);

}  // namespace wire
