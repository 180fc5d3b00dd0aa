#include "scenarios/plan/spoken.h"

#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

#include "scenarios/loader.h"
#include "scenarios/plan/fact_patterns.h"
#include "scenarios/plan/state_words.h"
#include "sim/kernel/dice.h"

namespace spoken_test {

namespace {

constexpr std::string_view kScenario = R"({
  "cluster": {"version": "3.9", "brokers": 3, "topics": {"t": {"partitions": [[1, 2, 3], [2, 3, 1]]}}},
  "clients": [{"producer": "p1", "topic": "t", "rate": "10/s", "count": 10}],
  "faults": [
    // the first one
    {"at": "1s", "crash": "b1", "for": "2s"},
    {"at": "5s", "pause": "b2", "for": "2s"}  // the last one
  ],
  "until": "20s"
})";

sim::Plan plan_of(std::string_view text) {
  auto loaded = scenarios::load_scenario("a.json", text);
  REQUIRE(loaded.ok());
  return std::move(*loaded.value);
}

template <typename T>
std::string wrong_of(const scenarios::Result<T>& result) {
  CHECK_FALSE(result.ok());
  return scenarios::sentences_of(result.errors);
}

std::string condition_text(std::string_view words) {
  const sim::Plan plan = plan_of(kScenario);
  const auto read = scenarios::spoken_condition(words, plan);
  return read.ok() ? scenarios::text_of(*read.value, plan.config) : scenarios::sentences_of(read.errors);
}

std::string fact_text(std::string_view words) {
  const auto read = scenarios::spoken_fact(words, plan_of(kScenario));
  return read.ok() ? scenarios::text_of(*read.value) : scenarios::sentences_of(read.errors);
}

std::string fault_text(std::string_view words) {
  const auto read = scenarios::spoken_fault(words, sim::Time{10'031'200}, plan_of(kScenario));
  return read.ok() ? *read.value : scenarios::sentences_of(read.errors);
}

}  // namespace

TEST_CASE("a state is spelled out") {
  CHECK(scenarios::spelled_out("hw(t-0,b2)") == "high_watermark(t-0, b2)");
  CHECK(scenarios::spelled_out("leo( t-0 , b2 )") == "log_end_offset(t-0, b2)");
  CHECK(scenarios::spelled_out("controller") == "controller");
  const sim::Plan plan = plan_of(kScenario);
  const auto read = scenarios::spoken_state("hw(t-1,b3)", plan);
  REQUIRE(read.ok());
  CHECK(scenarios::state_text(*read.value, plan.config) == "high_watermark(t-1, b3)");
  CHECK(wrong_of(scenarios::spoken_state("isr(t-7)", plan)).find("\"t-7\" is not a partition") == 0);
  CHECK(wrong_of(scenarios::spoken_state("irs(t-0)", plan)).find("did you mean \"isr\"?") != std::string::npos);
  CHECK(wrong_of(scenarios::spoken_state("", plan)).find("is not a state") != std::string::npos);
}

TEST_CASE("a condition is a state, a sign and a value") {
  CHECK(condition_text("hw(t-0,b2) >= 5") == "high_watermark(t-0, b2) >= 5");
  CHECK(condition_text("hw(t-0,b2)>5") == "high_watermark(t-0, b2) >= 6");
  CHECK(condition_text("leo(t-0, b2) < 5") == "log_end_offset(t-0, b2) <= 4");
  CHECK(condition_text("leo(t-0, b2) = 5") == "log_end_offset(t-0, b2) is 5");
  CHECK(condition_text("isr(t-0) = b1, b2") == "isr(t-0) is b1 b2");
  CHECK(condition_text("isr(t-0) is b1 b2 b3") == "isr(t-0) is b1 b2 b3");
  CHECK(condition_text("leader(t-0) == none") == "leader(t-0) is none");
  CHECK(condition_text("running(b1) = false") == "running(b1) is false");
  CHECK(condition_text("role(t-0,b1) = leader") == "role(t-0, b1) is leader");
  CHECK(condition_text("acknowledged(p1) >= 3") == "acknowledged(p1) >= 3");
  CHECK(condition_text("hw(t-0,b2)").find("is not a comparison") != std::string::npos);
  CHECK(condition_text("hw(t-0,b2) >= many").find("is a whole number") != std::string::npos);
  CHECK(condition_text("leader(t-0) = b9").find("\"b9\" is not a broker") != std::string::npos);
  CHECK(condition_text("leadr(t-0) = b1").find("did you mean \"leader\"?") != std::string::npos);
}

TEST_CASE("a fact is its name and its fields") {
  CHECK(fact_text("controller_elected") == "controller_elected");
  CHECK(fact_text("controller_elected broker=b2 epoch=2") == "controller_elected broker=b2 epoch=2");
  CHECK(fact_text("partition_state partition=t-0 isr=b1,b2") == "partition_state partition=t-0 isr=[b1 b2]");
  CHECK(fact_text("partition_state isr=[b1 b2]") == "partition_state isr=[b1 b2]");
  CHECK(fact_text("partition_state leader=none") == "partition_state leader=none");
  CHECK(fact_text("controler_elected").find("did you mean \"controller_elected\"?") != std::string::npos);
  CHECK(fact_text("controller_elected brokr=b2").find("did you mean \"broker\"?") != std::string::npos);
  CHECK(fact_text("controller_elected b2").find("is not a field") != std::string::npos);
  CHECK(fact_text("controller_elected epoch=two").find("is a whole number") != std::string::npos);
}

TEST_CASE("a fault is what a file has, at that time") {
  CHECK(fault_text("crash b2") == R"x({"at": "10.0312s", "crash": "b2"})x");
  CHECK(fault_text("crash leader(t-0) for 5s") == R"x({"at": "10.0312s", "crash": "leader(t-0)", "for": "5s"})x");
  CHECK(fault_text("pause b1, b2 for 5s") == R"x({"at": "10.0312s", "pause": ["b1", "b2"], "for": "5s"})x");
  CHECK(fault_text("cut b1 from b2, zookeeper for 3s one_way") ==
        R"x({"at": "10.0312s", "cut": [["b1"], ["b2", "zookeeper"]], "for": "3s", "one_way": true})x");
  CHECK(fault_text("delay replica(t-0, 1) and b1 by 100ms jitter 10ms") ==
        R"x({"at": "10.0312s", "delay": [["replica(t-0, 1)"], ["b1"]], "by": "100ms", "jitter": "10ms"})x");
  CHECK(fault_text("lose b1 ratio 10%") == R"x({"at": "10.0312s", "lose": "b1", "ratio": "10%"})x");
  CHECK(fault_text("slow_disk b1 factor 10") == R"x({"at": "10.0312s", "slow_disk": "b1", "factor": 10})x");
  CHECK(fault_text("heal all") == R"x({"at": "10.0312s", "heal": "all"})x");
  CHECK(fault_text("move_controller") == R"x({"at": "10.0312s", "move_controller": true})x");
  CHECK(fault_text("reassign t-0 to b2 b3") == R"x({"at": "10.0312s", "reassign": "t-0", "to": ["b2", "b3"]})x");
  CHECK(fault_text("elect t-0 type unclean") == R"x({"at": "10.0312s", "elect": "t-0", "type": "unclean"})x");
  CHECK(fault_text(R"({"crash": "b2", "for": "1s"})") == R"x({"at": "10.0312s", "crash": "b2", "for": "1s"})x");
  CHECK(fault_text("").find("which fault?") == 0);
  CHECK(fault_text("{}").find("which fault?") == 0);
  CHECK(fault_text(" , ").find("which fault?") == 0);
  CHECK(fault_text("crsh b2").find("did you mean \"crash\"?") != std::string::npos);
  CHECK(fault_text("crash b7").find("\"b7\" is not a node") == 0);
  CHECK(fault_text("crash b2 for ever").find("is not a duration") != std::string::npos);
  CHECK(fault_text("crash \"b2\"").find("is not a node") != std::string::npos);
  CHECK(fault_text(R"({"crash": "b2", "at": "3s"})").find("no \"at\" of its own") != std::string::npos);
  CHECK(fault_text(R"({"crash": "b2", "when": {"fact": "became_leader"}})").find("no \"when\" of its own") !=
        std::string::npos);
  CHECK(fault_text(R"({"crash": "b1"}, {"crash": "b2"})").find("one fault at a time") == 0);
  CHECK(fault_text(R"({"crash": )").find("fault") == std::string::npos);  // what the reader of JSON says
}

TEST_CASE("a scenario gets one more fault and keeps its comments") {
  const std::string fault = R"({"at": "10s", "crash": "b3"})";
  const std::string text = scenarios::with_fault(kScenario, fault);
  CHECK(text.find("\"for\": \"2s\"},  // the last one\n    {\"at\": \"10s\", \"crash\": \"b3\"}\n  ],") !=
        std::string::npos);
  CHECK(text.find("// the first one") != std::string::npos);
  CHECK(plan_of(text).faults.size() == plan_of(kScenario).faults.size() + 1);
  for (const std::string_view layout :
       {R"({"cluster": {"version": "3.9", "brokers": 3}, "faults": [], "until": "20s"})",
        R"({"cluster": {"version": "3.9", "brokers": 3}, "faults": [ // none yet
         ], "until": "20s"})",
        R"({"cluster": {"version": "3.9", "brokers": 3}, "faults": [{"at": "1s", "crash": "b1"}], "until": "20s"})",
        R"({"cluster": {"version": "3.9", "brokers": 3}, "until": "20s"})",
        R"({"cluster": {"version": "3.9", "brokers": 3}, "until": "20s" // the end
        })"}) {
    CAPTURE(layout);
    const sim::Plan before = plan_of(layout), after = plan_of(scenarios::with_fault(layout, fault));
    REQUIRE(after.faults.size() == before.faults.size() + 1);
    const sim::Plan twice = plan_of(scenarios::with_fault(scenarios::with_fault(layout, fault), fault));
    CHECK(twice.faults.size() == before.faults.size() + 2);
  }
}

TEST_CASE("words of any kind are a fault that loads, or a mistake that is told") {
  const std::vector<std::string_view> words{"crash", "b1",  "b2",     "leader(t-0)", "cut",  "from", "to",   "for",
                                            "5s",    "and", "{",      "}",           "\"",   "\\",   ",",    "by",
                                            "ratio", "10%", "pause",  "reassign",    "t-0",  "(",    ")",    "[",
                                            "]",     "all", "factor", "-1",          "heal", "at",   "true", "one_way"};
  const sim::Plan plan = plan_of(kScenario);
  sim::Dice dice(7);
  int good = 0;
  for (int i = 0; i < 20'000; ++i) {
    std::string text = dice.below(2) == 0 ? "pause b1 " : "";
    const std::uint64_t count = 1 + dice.below(6);
    for (std::uint64_t k = 0; k < count; ++k) text += std::string(words[dice.below(words.size())]) + " ";
    const auto fault = scenarios::spoken_fault(text, sim::Time{10'000'000}, plan);
    if (!fault.ok()) {
      CHECK_FALSE(scenarios::sentences_of(fault.errors).empty());
      continue;
    }
    ++good;
    const auto loaded = scenarios::load_scenario("a.json", scenarios::with_fault(kScenario, *fault.value));
    CAPTURE(text);
    CAPTURE(*fault.value);
    REQUIRE(loaded.ok());
    CHECK(loaded.value->faults.size() == plan.faults.size() + 1);
  }
  CHECK(good > 100);
}

}  // namespace spoken_test
