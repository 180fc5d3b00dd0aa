#include "model/base/id_index.h"

#include <doctest/doctest.h>

#include <set>

#include "model/ids.h"
#include "sim/kernel/dice.h"

namespace id_index_test {

TEST_CASE("an index of ids answers as a set does") {
  sim::Dice dice(1);
  model::IdIndex<model::PartitionId> index;
  std::set<model::PartitionId> plain;
  for (int round = 0; round < 3'000; ++round) {
    const model::PartitionId id = model::partition_id(dice.below(300));
    if (dice.below(2) == 0) {
      REQUIRE(index.insert(id) == plain.insert(id).second);
    } else {
      index.erase(id);
      plain.erase(id);
    }
  }
}

}  // namespace id_index_test
