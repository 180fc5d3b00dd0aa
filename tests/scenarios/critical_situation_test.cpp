#include "scenarios/write/critical_situation.h"

#include <doctest/doctest.h>

#include "scenarios/write/writer.h"

namespace critical_situation_test {

// The session of b3 expires twice, and both facts match the same trigger. The wipe loses records after either.
scenarios::Value saved_wipe(const std::string& at) {
  scenarios::Shrunk finding;
  finding.scenario = scenarios::tree_of_json(R"({"cluster": {"mode": "zookeeper", "version": "3.9", "brokers": 3,
      "boots_first": "b1", "topics": {"t": {"partitions": [[2]]}}},
      "clients": [{"producer": "p1", "acks": "all", "rate": "10/s", "count": 5}], "until": "80s",
      "faults": [{"at": "5s", "expire_session": "b3"}, {"at": "15s", "expire_session": "b3"},
                 {"wipe": "b2", "for": "30s", "at": ")" +
                                             at + R"("}]})");
  finding.plan = scenarios::plan_of_tree(finding.scenario).value();
  sim::Goal goal;
  goal.kind = sim::Goal::Kind::lost;
  finding.reached = sim::reached_by(goal, finding.plan, sim::run(finding.plan, {})).value();
  return with_critical_situation(finding, goal).find("faults")->items.back();
}

TEST_CASE("a fault of a finding waits for a fact only if the fault keeps its time") {
  CHECK(saved_wipe("5.1s").find("when") != nullptr);
  CHECK(saved_wipe("15.1s").find("when") == nullptr);
}

TEST_CASE("the line of a triggered fault says when and how often the fault strikes") {
  const auto plan = scenarios::plan_of_tree(scenarios::tree_of_json(R"({"cluster": {"version": "3.9", "brokers": 3},
      "until": "30s", "faults": [
      {"when": {"fact": "became_leader"}, "crash": "b1"},
      {"when": {"fact": "became_leader"}, "since": "3s", "after": "5ms", "times": 2, "pause": "b2", "for": "1s"}]})"));
  const std::vector<std::string> lines = scenarios::fault_lines(plan.value());
  CHECK(lines.at(0) == R"(when {"fact": "became_leader"}: crash b1)");
  CHECK(lines.at(1) == R"(when {"fact": "became_leader"} from 3 s on, 5 ms later, up to 2 times: pause b2 for 1 s)");
}

}  // namespace critical_situation_test
