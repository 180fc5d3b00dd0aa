#include "model/metadata/partition_table.h"

#include <doctest/doctest.h>

#include <vector>

#include "sim/kernel/dice.h"

namespace partition_table_test {

using model::NodeId;
using model::PartitionRegistration;
using model::PartitionTable;

namespace {

void set_leader(PartitionTable& table, std::size_t partition, NodeId leader) {
  table.change(partition, [&](PartitionRegistration& row) { row.leader = leader; });
}

std::vector<std::size_t> changes(const PartitionTable& now, const PartitionTable& before) {
  std::vector<std::size_t> places;
  now.for_each_change(before, [&](std::size_t i) {
    if (!(now[i] == before[i])) places.push_back(i);
  });
  return places;
}

}  // namespace

TEST_CASE("a change of one table is not seen in its copies") {
  PartitionTable table(200);
  const PartitionTable before = table;
  set_leader(table, 150, NodeId{2});
  CHECK(table[150].leader == NodeId{2});
  CHECK(before[150].leader == model::kNoNode);
  CHECK_FALSE(table == before);
  CHECK(changes(table, before) == std::vector<std::size_t>{150});
  set_leader(table, 150, model::kNoNode);
  CHECK(table == before);
}

TEST_CASE("tables with the same rows are equal, however they came about, and may share them") {
  sim::Dice dice(2);
  for (int round = 0; round < 50; ++round) {
    PartitionTable one(130), other(130);
    std::vector<std::size_t> places;
    for (int change = 0; change < 30; ++change) places.push_back(dice.below(130));
    for (const std::size_t place : places) set_leader(one, place, model::node_id(place));
    for (std::size_t i = places.size(); i > 0; --i) set_leader(other, places[i - 1], model::node_id(places[i - 1]));
    CHECK(one == other);
    CHECK(model::hash_of(one) == model::hash_of(other));
    one.share_with(other);
    set_leader(one, 0, NodeId{9});
    CHECK_FALSE(other[0].leader == NodeId{9});
    CHECK_FALSE(one == other);
  }
}

TEST_CASE("tables without partitions are equal") {
  PartitionTable none(0);
  CHECK(none == PartitionTable());
  none.share_with(PartitionTable());
  CHECK(none.size() == 0);
}

TEST_CASE("the same row at another place is another table") {
  PartitionTable one(3), other(3);
  set_leader(one, 0, NodeId{1});
  set_leader(other, 1, NodeId{1});
  CHECK_FALSE(one == other);
}

}  // namespace partition_table_test
