#include "reports/lesson/glossary.h"

#include <doctest/doctest.h>

namespace glossary_test {

using reports::Term;

TEST_CASE("a term is found as a whole word, but not inside another word or a setting's name") {
  const Term replica{"replica", "a copy"};
  CHECK(is_used_in(replica, "Replicas follow."));
  CHECK(is_used_in(replica, "Replication needs a replica."));
  CHECK_FALSE(is_used_in(replica, "Replication"));
  CHECK_FALSE(is_used_in(replica, "Set min.insync.replicas and replica.lag.time.max.ms."));
  CHECK(is_used_in(Term{"ISR", "a set", "ISR|in sync"}, "Is b2 in sync?"));
  CHECK(is_used_in(Term{"acks", "a setting"}, "with acks=all"));
}

}  // namespace glossary_test
