// A scenario starts in the state that the files show: short ISRs, and brokers that are down.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "tests/support/tools/cluster_files/described_cluster.h"

namespace cluster_state_test {

using scenarios::ClusterFile;
using tests::edited, tests::given, tests::load_cluster, tests::mentions, tests::tool_output;

namespace {

ClusterFile description(const std::vector<std::string>& partitions) {
  ClusterFile file{"topics", "Topic: t\tPartitionCount: " + std::to_string(partitions.size()) + "\tConfigs: \n"};
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    file.text += "\tTopic: t\tPartition: " + std::to_string(i) + "\t" + partitions[i] + "\n";
  }
  return file;
}
ClusterFile broker(int id) { return {"b" + std::to_string(id), "broker.id=" + std::to_string(id) + "\n"}; }

std::string down_of(const std::vector<ClusterFile>& files) {
  const sim::Plan plan = load_cluster(given(files)).plan;
  std::string names;
  for (const model::NodeId node : plan.down) names += plan.config.name_of(node);
  return names;
}

}  // namespace

TEST_CASE("a short ISR is the first ISR, with the leader first") {
  const auto cluster = load_cluster(given({description({
      "Leader: 3 Replicas: 1,2,3 Isr: 2,3",
      "Leader: 1 Replicas: 1,2,3 Isr: 1,2,3",
      "Leader: 1 Replicas: 1,2,4 Isr: 1,2 Adding Replicas: 4 Removing Replicas: 2",
  })}));
  CHECK(cluster.first_isr() == "t 3,2 all 1,2");
  CHECK(cluster.plan.down.empty());
  CHECK(load_cluster(given({edited(tool_output("kcat.out"), "isrs: 2,3,1", "isrs: 2, Broker: Replica not available")}))
            .first_isr() == "orders all 2; page-views");
}

TEST_CASE("a broker in no ISR is down if it has no file while other brokers have one") {
  const ClusterFile topics = description({"Leader: 1 Replicas: 1,4,5 Isr: 1", "Leader: 2 Replicas: 2,5 Isr: 2,5"});
  CHECK(down_of({topics, broker(1), broker(2)}) == "b4");
  CHECK(down_of({topics, broker(1), broker(4)}) == "");
  CHECK(down_of({topics}) == "");
  CHECK(mentions(load_cluster(given({topics, broker(1)})).assumptions, "starts with broker 4 down (in no ISR"));
}

TEST_CASE("the last member of the ISR of a partition without a leader is down") {
  const std::string healthy = "Leader: 1 Replicas: 1,2 Isr: 1,2";
  CHECK(down_of({description({healthy, "Leader: none Replicas: 2,3 Isr: 3"})}) == "b3");
  const ClusterFile eligible = description({healthy, "Leader: none Replicas: 2,3 Isr: Elr: 3 LastKnownElr: 3"});
  CHECK(down_of({eligible}) == "b3");
  CHECK(load_cluster(given({eligible})).first_isr() == "t all 3");
  const auto running = load_cluster(given({description({healthy, "Leader: -1 Replicas: 1,2 Isr: 2"})}));
  CHECK(running.plan.down.empty());
  CHECK(mentions(running.assumptions, "A running replica leads t-1"));
}

TEST_CASE("a broker is down if a list of running brokers lacks it") {
  const ClusterFile lagging = description({"Leader: 1 Replicas: 1,2,4 Isr: 1,2"});
  const ClusterFile in_sync = description({"Leader: 1 Replicas: 1,2,4 Isr: 1,2,4"});
  for (const char* name : {"kcat.out", "kcat-json.out", "quorum.out", "log-dirs.out", "broker-configs.out"}) {
    CAPTURE(name);
    CHECK(down_of({lagging, tool_output(name), broker(4)}) == "b4");
    CHECK(down_of({tool_output("topics.out"), tool_output(name)}) == "");
  }
  CHECK(down_of({in_sync, tool_output("kcat.out")}) == "b4");
  CHECK(down_of({in_sync, tool_output("log-dirs.out")}) == "");  // --broker-list may have left the broker out
}

TEST_CASE("a majority of the quorum is left running") {
  const ClusterFile combined{"b1",
                             "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@a:1,2@b:1,3@c:1"};
  CHECK(down_of({combined, description({"Leader: 1 Replicas: 1,2,3 Isr: 1,2"})}) == "b3");
  const auto cluster = load_cluster(given({combined, description({"Leader: 1 Replicas: 1,2,3 Isr: 1"})}));
  CHECK(cluster.plan.down.empty());
  CHECK(cluster.first_isr() == "t 1");
  CHECK(mentions(cluster.assumptions, "A scenario needs a quorum"));
}

TEST_CASE("more short ISRs than a scenario can hold keep the smallest") {
  std::vector<std::string> partitions(10'002, "Leader: 1 Replicas: 1,2,3 Isr: 1,2");
  partitions.back() = "Leader: 1 Replicas: 1,2,3 Isr: 1";
  const auto cluster = load_cluster(given({description(partitions)}));
  CHECK(cluster.first_isr().ends_with(" 1,2 all all 1"));
  CHECK(mentions(cluster.assumptions, "no room for the ISRs of 2 partitions"));
}

}  // namespace cluster_state_test
