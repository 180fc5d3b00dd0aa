// Three brokers, each of which leads one partition of a topic that all of them have.
#pragma once

#include <string>

#include "model/rules/rules.h"
#include "tests/support/sim/cluster_fixture.h"

namespace sim::test {

inline Plan three_partitions(const model::Rules& rules) {
  Plan plan = three_brokers(rules.name);
  plan.rules = rules;
  add_topic(plan, "t", {{kB1, kB2, kB3}, {kB2, kB3, kB1}, {kB3, kB1, kB2}});
  return plan;
}

// SettledThree by the sound rules of the version. A test takes one broker out of it and gives that one other rules.
class SettledThree : public Cluster {
 public:
  explicit SettledThree(const model::Rules& rules) : Cluster(three_partitions(model::find_profile(rules.name)->rules)) {
    run_until(at_s(5));
  }
};

inline std::string text(model::NodeId node) {
  return node == model::kNoNode ? "none" : "b" + std::to_string(number(node));
}
inline std::string text(const model::Replicas& replicas) {
  std::string all;
  for (const model::NodeId replica : replicas) all += (all.empty() ? "" : " ") + text(replica);
  return all;
}

}  // namespace sim::test
