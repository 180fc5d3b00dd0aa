// 32-bit cyclic redundancy checks, with reflected bits and inverted start and end values.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace model {

inline constexpr std::uint32_t kCrc32 = 0xedb88320;   // IEEE 802.3; librdkafka hashes keys with it
inline constexpr std::uint32_t kCrc32c = 0x82f63b78;  // Castagnoli; the checksum of a record batch

template <std::uint32_t kPolynomial>
std::uint32_t crc_of(std::string_view bytes) {
  static constexpr auto kRemainders = [] {
    std::array<std::uint32_t, 256> remainders{};
    for (std::uint32_t byte = 0; byte < remainders.size(); ++byte) {
      std::uint32_t rest = byte;
      for (int bit = 0; bit < 8; ++bit) rest = (rest >> 1U) ^ ((rest & 1U) * kPolynomial);
      remainders[byte] = rest;
    }
    return remainders;
  }();
  std::uint32_t crc = ~0U;
  for (const char byte : bytes) crc = (crc >> 8U) ^ kRemainders[(crc ^ static_cast<unsigned char>(byte)) & 0xffU];
  return ~crc;
}

}  // namespace model
