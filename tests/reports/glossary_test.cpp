#include "reports/lesson/glossary.h"

#include <doctest/doctest.h>

#include <fstream>
#include <iterator>
#include <string>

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

TEST_CASE("the manual lists the glossary") {
  std::ifstream file("docs/reference/glossary.md");
  const std::string page{std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
  std::string table = "| Kafka term | meaning |\n|---|---|\n";
  for (const Term& term : reports::glossary()) {
    table.append("| ").append(term.name).append(" | ").append(term.meaning).append(" |\n");
  }
  CHECK_MESSAGE(page.find(table + "\n") != std::string::npos, "docs/reference/glossary.md needs this table:\n", table);
}

}  // namespace glossary_test
