// The controller of ZooKeeper mode, taken out of its cluster, with steps that the test begins and answers. Nobody else
// answers it. stepped_controller.h has one whose ZooKeeper and brokers answer.
#pragma once

#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

#include "model/controller/steps.h"
#include "tests/support/model/controller/stepped_controller.h"

namespace model::test {

using sim::test::kB1, sim::test::kB2, sim::test::kB3;
using sim::test::kT, sim::test::kU, sim::test::kT0, sim::test::kT1, sim::test::kT2;
using sim::test::Settled, sim::test::two_partitions;

// b1 is the controller.
struct Alone {
  Alone() : Alone(Settled(two_partitions())) {}
  explicit Alone(const Settled& settled)
      : rules(settled.cluster.plan().rules), config(settled.cluster.plan().config), b1(settled.cluster.broker(kB1)) {}

  template <typename F>
  auto with(F act) {
    out.clear();
    const Clock clock(Instant{seconds(5).us});
    const Choices choices;
    return act(Context{rules, config, clock, choices, out});
  }
  template <typename Step>
  Progress answer(Step&& step, ZkCode code, ZnodeData found = {}, std::uint32_t number = 0) {
    ZkResponse response;
    response.code = code;
    response.results.push_back({code, {}, {}, std::move(found)});
    controller().program.clear();
    return with([&](const Context& context) { return resume(context, b1, step, number, response); });
  }
  template <typename Step>
  Progress begin(Step&& step) {
    controller().program.clear();
    return with([&](const Context& context) { return enter(context, b1, step); });
  }
  void put(ControllerEvent event) {
    with([&](const Context& context) { return put_event(context, b1, std::move(event)), 0; });
  }
  // What it asks ZooKeeper for in the last step.
  std::vector<ZkRequest> asked() const {
    std::vector<ZkRequest> found;
    for (const Send& send : out.sends) {
      if (const auto* request = std::get_if<ZkRequest>(&send.body)) found.push_back(*request);
    }
    return found;
  }
  PartitionInfo& partition(PartitionId p) { return controller().partitions[index(p)]; }
  Controller& controller() { return b1.memory.controller; }
  template <typename Step>
  const Step* next() {
    return controller().program.empty() ? nullptr : std::get_if<Step>(&controller().program.back());
  }
  template <typename F>
  bool tells() const {
    for (const Fact& fact : out.facts) {
      if (std::holds_alternative<F>(fact)) return true;
    }
    return false;
  }

  Rules rules;
  ClusterConfig config;
  Broker b1;
  Effects out;
};

}  // namespace model::test
