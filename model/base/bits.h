// Small sets of numbers, for kinds of facts and rows of invariants. Bit i says whether i is in the set.
#pragma once

#include <cstddef>
#include <cstdint>

namespace model {

__extension__ typedef unsigned __int128 Bits;

inline constexpr std::size_t kBits = 128;

constexpr bool contains(Bits bits, std::size_t i) {
  return ((static_cast<std::uint64_t>(i < 64 ? bits : bits >> 64U) >> (i % 64)) & 1U) != 0;
}

}  // namespace model
