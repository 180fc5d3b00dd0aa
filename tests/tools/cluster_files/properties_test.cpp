#include "tools/cluster_files/readers/properties.h"

#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

#include "scenarios/json/json_value.h"
#include "tests/support/scenarios/soundness.h"

namespace properties_test {

using namespace scenarios;

namespace {

using Pairs = std::vector<std::pair<std::string, std::string>>;

Pairs pairs_of(std::string_view text) {
  Pairs pairs;
  for (const Property& property : split_properties(text).entries) pairs.emplace_back(property.key, property.value);
  return pairs;
}

// What is wrong with a text, each as "line:column code: message".
std::vector<std::string> complaints(std::string_view text) {
  const PropertiesText properties = split_properties(text);
  const Source source("server.properties", text);
  Problems problems(source);
  read_properties(properties, problems);
  const Result<int> result = problems.finish(0);
  CHECK(unsoundness_of(result, text) == "");
  std::vector<std::string> found;
  for (const auto* list : {&result.errors, &result.warnings}) {
    for (const Problem& problem : *list) found.push_back(headline_of(problem));
  }
  return found;
}

}  // namespace

TEST_CASE("a key ends at '=', ':' or a blank, and blanks around the separator are none of the value's") {
  CHECK(pairs_of("a=1\nb:2\nc 3\nd = 4\ne\t:\t5\n  f  6 \n") ==
        Pairs{{"a", "1"}, {"b", "2"}, {"c", "3"}, {"d", "4"}, {"e", "5"}, {"f", "6 "}});
  CHECK(pairs_of("a==1\nb = :2\nc : = 3\nd\ne=\n=x") ==
        Pairs{{"a", "=1"}, {"b", ":2"}, {"c", "= 3"}, {"d", ""}, {"e", ""}, {"", "x"}});
}

TEST_CASE("comments begin with # or ! and go on for no second line") {
  CHECK(pairs_of("# a=1\n  ! b=2\n#c \\\nd=4\ne=5 # no comment\n") == Pairs{{"d", "4"}, {"e", "5 # no comment"}});
}

TEST_CASE("a backslash at the end of a line joins the next one without its leading blanks") {
  CHECK(pairs_of("fruits = apple, \\\n    banana, \\\n\t pear\nx=1") ==
        Pairs{{"fruits", "apple, banana, pear"}, {"x", "1"}});
  CHECK(pairs_of("a=1\\\\\nb=2\\\\\\\n3") == Pairs{{"a", "1\\"}, {"b", "2\\3"}});
  CHECK(pairs_of("a=1\\\n# b\nc=2") == Pairs{{"a", "1# b"}, {"c", "2"}});
  CHECK(pairs_of("a=1\\\n\nc=2\\") == Pairs{{"a", "1"}, {"c", "2"}});
  CHECK(pairs_of("a=1\n\\\n# b\n") == Pairs{{"a", "1"}});
  CHECK(pairs_of("a=1\n\\") == Pairs{{"a", "1"}, {"", ""}});
}

TEST_CASE("lines end in LF, CR or both, and a byte order mark belongs to no key") {
  CHECK(pairs_of("\xEF\xBB\xBF"
                 "a=1\r\nb=2\rc=3\\\r\n  4\r\n\r\n") == Pairs{{"a", "1"}, {"b", "2"}, {"c", "34"}});
}

TEST_CASE("escapes stand for what java.util.Properties makes of them") {
  CHECK(pairs_of("a\\ b\\=\\:=\\t\\n\\r\\f\\\\\\q\\z") == Pairs{{"a b=:", "\t\n\r\f\\qz"}});
  CHECK(pairs_of("k=\\u0041\\u00e9\\u20ac\\uD83D\\uDE00") == Pairs{{"k", "A\xC3\xA9\xE2\x82\xAC\xF0\x9F\x98\x80"}});
  CHECK(pairs_of("k=\\uD83Dx\\uDE00") == Pairs{{"k", "\xEF\xBF\xBDx\xEF\xBF\xBD"}});
}

TEST_CASE("of a key that stands twice the last value counts, and the second place is told") {
  CHECK(complaints("broker.id=1\n\n  broker.id = 2\n") ==
        std::vector<std::string>{"server.properties:3:3: warning[duplicate-key]: \"broker.id\" appears in line 1 "
                                 "already; the last value is used, as in Kafka"});
  const std::string text = "a.b=1\na.b=2\n";
  const Source source("x", text);
  Problems problems(source);
  const std::vector<Property> properties = read_properties(split_properties(text), problems);
  REQUIRE(properties.size() == 1);
  CHECK(properties[0].value == "2");
}

TEST_CASE("an escape without four hexadecimal digits is an error with its place") {
  CHECK(
      complaints("a=1\nlog.dirs=C:\\users\\x\n") ==
      std::vector<std::string>{"server.properties:2:12: error[bad-escape]: \\u is followed by four hexadecimal digits; "
                               "write \\\\ for a backslash"});
  CHECK(complaints("a=\\u12").size() == 1);
  CHECK(complaints("a=\\u").size() == 1);
}

TEST_CASE("a file beyond the limits is refused by the limit's name") {
  CHECK(complaints(std::string((1 << 24) + 1, '#')).front().find("error[too-large]") != std::string::npos);
  std::string many;
  for (std::size_t i = 0; i <= kPropertiesMax; ++i) many += "k" + std::to_string(i) + "=\n";
  CHECK(complaints(many).front().find("error[too-many]: a file has at most 10000 keys") != std::string::npos);
}

}  // namespace properties_test
