#include "model/metadata/topic_table.h"

#include <doctest/doctest.h>

#include <vector>

#include "model/base/value.h"

namespace topic_table_test {

using model::TopicRegistration;
using model::TopicTable;

TEST_CASE("tables of topics are equal if they have the same rows at the same places") {
  const TopicRegistration created{true, {2, false}};
  const TopicTable before(std::vector<TopicRegistration>(2));
  TopicTable table = before;
  table.set(1, created);
  CHECK(table[1] == created);
  CHECK_FALSE(before[1].exists);
  CHECK_FALSE(table == before);
  CHECK(model::hash_of(table) != model::hash_of(before));
  CHECK(table == TopicTable({{}, created}));
  CHECK_FALSE(table == TopicTable({created, {}}));
  table.set(1, {});
  CHECK(table == before);
}

}  // namespace topic_table_test
