// One quiet cluster in several sizes, to count what grows with it: a timed test would depend on the machine.
#pragma once

#include <doctest/doctest.h>

#include <string>
#include <utility>

#include "scenarios/loader.h"
#include "sim/kernel/plan.h"

namespace tests {

// Three brokers, and a producer that writes to the first topic until the end. A topic has at most 64 partitions.
inline sim::Plan quiet_plan(int partitions, int seconds, const std::string& mode = "zookeeper") {
  std::string topics;
  for (int i = 0; i < partitions; ++i) {
    const std::string name = "\"t" + std::to_string(i / 64) + "\": {\"partitions\": [";
    topics += i % 64 != 0 ? ", " : (i == 0 ? "" : "]}, ") + name;
    topics += i % 2 == 0 ? "[1, 2, 3]" : "[3, 1, 2]";
  }
  auto loaded = scenarios::load_scenario(
      "quiet.json", "{\"cluster\": {\"mode\": \"" + mode + "\", \"brokers\": 3, \"topics\": {" + topics + "]}}}," +
                        R"("clients": [{"producer": "p1", "topic": "t0", "acks": "all", "rate": "20/s"}], "until": ")" +
                        std::to_string(seconds) + "s\"}");
  REQUIRE(loaded.ok());
  return std::move(*loaded.value);
}

}  // namespace tests
