#include "tools/cluster_files/yaml/yaml_documents.h"

#include <doctest/doctest.h>

#include <string>

#include "scenarios/json/value_tree.h"

namespace yaml_documents_test {

using namespace scenarios;

namespace {

// The documents as JSON, or the error as "line:column code".
std::string read_as_json(const std::string& text) {
  const auto result = read_yaml(Source("a.yml", text));
  std::string json;
  for (const Problem& problem : result.errors) {
    CHECK(problem.source_line.empty());
    CHECK_FALSE(problem.hint.empty());
    json += std::to_string(problem.line) + ":" + std::to_string(problem.column) + " " + problem.code;
  }
  for (const Value& document : result.value.value_or(std::vector<Value>{})) json += json_of(document);
  return json;
}

std::string repeated(const std::string& part, std::size_t count) {
  std::string text;
  for (std::size_t i = 0; i < count; ++i) text += part;
  return text;
}

}  // namespace

TEST_CASE("YAML scalars stay as they are written, and tags are ignored") {
  CHECK(read_as_json("[3.10, yes, 007, ~, 'null', !reset x, !override [a]]") ==
        R"(["3.10", "yes", "007", null, "null", "x", ["a"]])");
  CHECK(read_as_json("a: 1\na: 2\n---\n- b\n") == R"({"a": "2"}["b"])");
  CHECK(read_as_json("") == "");
}

TEST_CASE("a mapping's own keys outrank merged keys, and earlier merges outrank later ones") {
  CHECK(
      read_as_json("- &x {a: 1, b: 1}\n- &y {<<: *x, b: 2, c: 2}\n- {d: 3, <<: [*y, {c: 4, e: 4}], a: 3}\n") ==
      R"([{"a": "1", "b": "1"}, {"b": "2", "c": "2", "a": "1"}, {"d": "3", "a": "3", "b": "2", "c": "2", "e": "4"}])");
  CHECK(read_as_json("'<<': 1\n") == R"({"<<": "1"})");
}

TEST_CASE("the place of a YAML value is in bytes, after a byte-order mark, CR LF and wide characters") {
  const std::string text = "\xEF\xBB\xBF# Zürich 東京\r\nä: 😀\r\nb: {ü: rack}\r\n";
  const std::vector<Value> documents = read_yaml(Source("a.yml", text)).value.value_or(std::vector<Value>{});
  REQUIRE(documents.size() == 1);
  const Value* value = value_at(documents.front(), "b ü");
  REQUIRE(value != nullptr);
  CHECK(text.substr(value->at.offset, value->end - value->at.offset) == "rack");
  CHECK(value->at.line == 3);
  CHECK(value->at.column == 8);
}

TEST_CASE("invalid YAML gives one error with its place and without its line") {
  CHECK(read_as_json("a: 1\npassword: x: y\n") == "2:12 yaml");
  CHECK(read_as_json("ä: 1\nb: \x01\n") == "2:4 yaml");
  CHECK(read_as_json("a: &x [*x]\n") == "1:8 yaml");
  CHECK(read_as_json("a: &x 1\n---\nb: *x\n") == "3:4 yaml");
  CHECK(read_as_json("<<: [1]\n") == "1:5 yaml");
  CHECK(read_as_json("a: {{ b }}\n") == "1:5 yaml");
  CHECK(read_as_json("%TAG ! tag:a\n---\na: 1\n") == "1:1 yaml");
}

TEST_CASE("an alias bomb is refused before it is expanded") {
  std::string text = "a0: &a0 [x, x, x, x, x, x, x, x, x]\n";
  for (int level = 1; level < 30; ++level) {
    const std::string name = "a" + std::to_string(level);
    text.append(name).append(": &").append(name).append(" [");
    text.append(repeated("*a" + std::to_string(level - 1) + ", ", 9)).append("]\n");
  }
  CHECK(read_as_json(text) == "6:15 too-large");
  CHECK(read_as_json("- &a " + std::string(1'000'000, 'x') + "\n" + repeated("- *a\n", 10'000)) == "18:3 too-large");
}

// libyaml alone needs minutes for a million brackets.
TEST_CASE("deep or oversized YAML is refused where it passes the limit") {
  CHECK(read_as_json(std::string(1'000'000, '[')) == "1:65 too-deep");
  CHECK(read_as_json(repeated("- ", 100'000)) == "1:129 too-deep");
  const std::string open(40, '['), close(40, ']');
  CHECK(read_as_json("- &a " + open + close + "\n- " + open + "*a" + close) == "2:43 too-deep");
  CHECK(read_as_json(repeated("a: 1\n", kMembersMax + 1)) == "10001:1 too-large");
}

}  // namespace yaml_documents_test
