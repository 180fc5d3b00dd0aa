#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "playground/engine.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/lab/lesson.h"

namespace lesson_requests_test {

using scenarios::json_of;
using scenarios::json_string;
using scenarios::Value;

namespace {

constexpr const char* kFive = "05-the-price-of-an-unclean-election";
constexpr const char* kTwelve = "12-design-an-outage";

std::string file_text(const std::string& name) {
  std::ifstream file("scenarios/lessons/" + name + ".json");
  return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
}

std::string asked(const std::string& ask, const std::string& name, const std::string& members,
                  const std::string& text) {
  playground::Session session;
  return playground::answer(session, "{\"ask\": " + json_string(ask) + ", \"name\": " + json_string(name) +
                                         ", \"text\": " + json_string(text) + members + "}");
}

Value reply_to(const std::string& ask, const std::string& name, const std::string& members = "") {
  return scenarios::tree_of_json(asked(ask, name, members, file_text(name)));
}

Value verdict_on(const std::string& name, const std::string& id, const std::string& answer) {
  return reply_to("judge", name, ", \"question\": " + json_string(id) + ", \"answer\": " + answer);
}

const Value& at(const Value& object, const char* key) {
  const Value* value = object.find(key);
  REQUIRE_MESSAGE(value != nullptr, key, " is missing in ", json_of(object));
  return *value;
}

std::string problem_code(const Value& reply) { return at(at(reply, "problems").items.front(), "code").text; }

}  // namespace

TEST_CASE("every lesson offers its right answers among the options, and gives no reason away") {
  for (const auto& entry : std::filesystem::directory_iterator("scenarios/lessons")) {
    if (entry.path().extension() != ".json") continue;
    const std::string name = entry.path().stem().string();
    CAPTURE(name);
    const auto loaded = scenarios::load_lesson(name, file_text(name));
    REQUIRE(loaded.value);
    const std::vector<scenarios::Question> questions = loaded.value.value_or(scenarios::Lesson()).questions;
    const Value reply = reply_to("lesson", name);
    std::vector<Value> offered;
    for (const Value& part : at(reply, "parts").items) {
      for (const Value& round : at(part, "rounds").items) {
        offered.insert(offered.end(), at(round, "questions").items.begin(), at(round, "questions").items.end());
      }
    }
    REQUIRE(offered.size() == questions.size());
    for (std::size_t i = 0; i < questions.size(); ++i) {
      CHECK(at(offered[i], "id").text == questions[i].id);
      CHECK(json_of(reply).find(questions[i].wrong.front().because) == std::string::npos);
      if (at(offered[i], "kind").text != "one_of") continue;
      CHECK(json_of(at(offered[i], "options")).find(json_of(questions[i].answer)) != std::string::npos);
    }
  }
}

TEST_CASE("a verdict names the belief, the truth, and what the run shows where") {
  const Value wrong = verdict_on(kFive, "2b", "[]");
  CHECK_FALSE(at(wrong, "right").boolean);
  CHECK(at(wrong, "said").text == "none");
  CHECK(at(wrong, "truth").text == "b2");
  CHECK(at(wrong, "because").text.starts_with("The ISR never becomes empty."));
  CHECK(at(wrong, "finding").text.starts_with("At 45 s the ISR of t-0 is b2."));
  CHECK(at(at(wrong, "proof"), "t").integer == 45'000'000);
  const Value right = verdict_on(kFive, "1a", R"(["b2"])");
  CHECK(at(right, "right").boolean);
  CHECK(at(right, "because").text.starts_with("b3's session expired"));
  CHECK(at(at(right, "proof"), "t").integer / 1'000'000 == 16);
}

TEST_CASE("a verdict names the partition and the nodes of its expectation") {
  const auto about = [](const char* name, const char* id, const char* answer) {
    return json_of(at(verdict_on(name, id, answer), "about"));
  };
  CHECK(about("03-in-sync-is-about-time", "1c", "[]") == R"({"partition": "quiet-0", "nodes": ["b1", "b2", "b3"]})");
  CHECK(about("04-acks-and-min-insync", "1b", "7") == R"({"partition": "strict-all-0", "nodes": ["p-strict-all"]})");
  CHECK(about("10-the-other-quorum", "2a", R"("c2")") == R"({"partition": "", "nodes": ["c1"]})");
}

TEST_CASE("the subjects of an open question do not point at its answer") {
  const Value reply = reply_to("lesson", kFive);
  const Value& round = at(at(reply, "parts").items.front(), "rounds").items.front();
  CHECK(json_of(at(at(round, "questions").items.front(), "about")) == R"({"partition": "t-0", "nodes": []})");
}

TEST_CASE("a design is judged by its own run, and a failed design does not reveal the solution") {
  const Value works = verdict_on(kTwelve, "1a", R"([{"at": "12s", "stop": "b2"}])");
  CHECK(at(works, "right").boolean);
  CHECK(at(works, "text").text.find(R"("stop": "b2")") != std::string::npos);
  const Value fails = verdict_on(kTwelve, "1b", R"([{"at": "12s", "stop": "b2"}])");
  CHECK_FALSE(at(fails, "right").boolean);
  CHECK(at(fails, "because").text.empty());
  CHECK(at(fails, "finding").text == "No acknowledged record is lost in this run.");
}

TEST_CASE("the scenario of part 2 carries the defect that the switch plants") {
  Value file = scenarios::tree_of_json(file_text("104-two-controllers"));
  scenarios::merge_patch(file, scenarios::tree_of_json(R"({"lesson": {"switch": {"defect": "commits-alone"}}})"));
  const Value parts = at(scenarios::tree_of_json(asked("lesson", "104", "", json_of(file))), "parts");
  CHECK(scenarios::tree_of_json(at(parts.items[0], "text").text).find("defects") == nullptr);
  CHECK(json_of(at(scenarios::tree_of_json(at(parts.items[1], "text").text), "defects")) == R"(["commits-alone"])");
}

TEST_CASE("a sheet keeps the first answers, the last ones, the learner's words and the fingerprints") {
  const Value reply = reply_to("sheet", kFive, R"(, "learner": "Zoë \"Z\"", "sentence": "a\nb",
      "first": {"1a": [], "1b": "b3"}, "last": {"1a": ["b2"], "1b": "b3"})");
  CHECK(at(reply, "file").text == "lab-05-the-price-of-an-unclean-election.json");
  const Value sheet = scenarios::tree_of_json(at(reply, "sheet").text);
  CHECK(at(sheet, "name").text == "Zoë \"Z\"");
  CHECK(at(sheet, "sentence").text == "a\nb");
  CHECK(json_of(at(sheet, "1a")) == R"(["b2"])");
  CHECK(json_of(at(sheet, "2a")) == "null");
  CHECK(json_of(at(at(sheet, "checked"), "first")) == R"({"1a": [], "1b": "b3"})");
  CHECK(json_of(at(at(sheet, "checked"), "runs")) == R"({"1": "9d97797666a2bc7b"})");
}

TEST_CASE("a wrong request about a lesson is answered with a problem") {
  CHECK(problem_code(verdict_on(kFive, "9z", "1")) == "unknown-key");
  CHECK(problem_code(verdict_on(kFive, "1b", R"("b9")")) == "unknown-node");
  CHECK(problem_code(verdict_on(kFive, "1b", "null")) == "missing-key");
  CHECK(problem_code(verdict_on("01-a-log-and-its-leader", "1a", R"({"at_least": 0})")) == "bad-value");
  CHECK(problem_code(verdict_on(kTwelve, "1a", "[{}, {}, {}]")) == "too-many");
  CHECK(problem_code(reply_to("sheet", kFive, R"(, "first": {"1c": "perhaps"})")) == "bad-value");
  CHECK(problem_code(scenarios::tree_of_json(asked("lesson", "x", "", "{"))) == "syntax");
}

}  // namespace lesson_requests_test
