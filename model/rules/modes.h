// ZooKeeper mode, KRaft mode or both. This stands apart from rules.h, so that a new rule recompiles few files.
#pragma once

#include <cstdint>

namespace model {

// The modes of a cluster that a row of a table is about.
enum class Modes : std::uint8_t { both, zookeeper, kraft };
constexpr bool applies_in(Modes modes, bool is_kraft) {
  return modes == Modes::both || (modes == Modes::kraft) == is_kraft;
}

}  // namespace model
