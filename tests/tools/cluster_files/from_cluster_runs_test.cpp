#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "scenarios/loader.h"
#include "scenarios/plan/release.h"
#include "scenarios/write/writer.h"
#include "sim/run/run.h"
#include "sim/search/goal.h"
#include "tests/support/sim/seeds.h"
#include "tools/audit/findings/audit.h"
#include "tools/cluster_files/from_cluster.h"

namespace from_cluster_runs_test {

using namespace scenarios;

namespace {

enum class Roles { zookeeper, separate, combined };

struct Shape {
  Roles roles = Roles::zookeeper;
  int brokers = 3;
  int replicas = 3;
  int partitions = 3;
  bool has_racks = false;
  std::string keys;  // of every broker
};

std::string properties_of(const Shape& shape, int id) {
  std::string text = shape.keys;
  if (shape.has_racks) text += "broker.rack=rack-" + std::to_string(id % 3) + "\n";
  if (shape.roles == Roles::zookeeper) return text + "broker.id=" + std::to_string(id) + "\nzookeeper.connect=z:2181\n";
  text += "node.id=" + std::to_string(id) + "\n";
  if (shape.roles == Roles::separate) {
    return text + "process.roles=broker\ncontroller.quorum.voters=900@c0:9093,901@c1:9093,902@c2:9093\n";
  }
  std::string voters;
  for (int voter = 100; voter < 100 + std::min(shape.brokers, 3); ++voter) {
    voters += (voters.empty() ? "" : ",") + std::to_string(voter) + "@k" + std::to_string(voter) + ":9093";
  }
  return text + "process.roles=" + (id < 103 ? "broker,controller" : "broker") +
         "\ncontroller.quorum.voters=" + voters + "\n";
}

// The leader of the first partition is the second broker, where there is one.
std::string topics_of(const Shape& shape, const std::string& config) {
  std::string text = "Topic: orders\tPartitionCount: " + std::to_string(shape.partitions) +
                     "\tReplicationFactor: " + std::to_string(shape.replicas) + "\tConfigs: " + config + "\n";
  for (int p = 0; p < shape.partitions; ++p) {
    std::string replicas;
    for (int r = 0; r < shape.replicas; ++r) {
      replicas += (r == 0 ? "" : ",") + std::to_string(100 + (p + r + 1) % shape.brokers);
    }
    text += "\tTopic: orders\tPartition: " + std::to_string(p) +
            "\tLeader: " + std::to_string(100 + (p + 1) % shape.brokers) + "\tReplicas: " + replicas +
            "\tIsr: " + replicas + "\n";
  }
  return text;
}

// Empty, or what is wrong with its runs with the seeds from 1 on. A run that `loses` fails for that reason alone.
std::string wrong_with_runs(const std::string& scenario, std::uint64_t seeds, bool loses) {
  const auto loaded = load_scenario("made.json", scenario);
  if (!loaded.ok()) return text_of(loaded.errors.front());
  for (const sim::Outcome& outcome : tests::outcomes_of_seeds(*loaded.value, 1, seeds, 1)) {
    const bool only_loses = outcome.verdict == sim::Verdict::not_met && outcome.failing_loss > 0 &&
                            std::ranges::all_of(outcome.expectations, &sim::ExpectationResult::met);
    if (loses ? only_loses : outcome.verdict == sim::Verdict::passed) continue;
    std::string text = "seed " + std::to_string(outcome.seed) + " " + std::string(sim::name_of(outcome.verdict));
    for (std::size_t i = 0; i < outcome.expectations.size(); ++i) {
      const sim::ExpectationResult& result = outcome.expectations[i];
      if (!result.met || !result.decided) text += "\n" + loaded.value->expectations[i].text + ": " + result.found;
    }
    return text + "\n" + scenario;
  }
  return {};
}
std::string wrong_with_one(const ClusterFiles& files, bool loses = false) {
  const auto made = scenario_from_cluster(files);
  if (!made.ok() && made.errors.front().code == "one-disk") return {};  // see below
  if (!made.ok()) return text_of(made.errors.front());
  // The others take longer, and leave less to chance.
  return wrong_with_runs(*made.value, files.wanted == ClusterScenario::crash ? 20 : 4, loses);
}
std::string attack_of(const ClusterFiles& files) {
  const std::string text = scenario_from_cluster(files).value.value();
  const sim::Plan cluster = load_scenario("cluster", text).value.value();
  return worst_loss(cluster, scenario_of(cluster, tree_of_json(text)));
}
bool claims_loss_with_acks_all(const std::string& attack) {
  return attack.find("loses records that were acknowledged with acks=all") != std::string::npos;
}
// An attack loses what its title says, and fails exactly if those records had acks=all. Otherwise it passes, or is
// undecided if the cluster never confirms the writes with acks=all.
std::string wrong_with_attack(const std::string& attack) {
  const sim::Plan plan = load_scenario("attack.json", attack).value.value();
  const sim::Outcome outcome = sim::run(plan, {});
  const bool is_of_all = claims_loss_with_acks_all(attack);
  const bool has_verdict = is_of_all
                               ? outcome.verdict == sim::Verdict::not_met
                               : outcome.verdict == sim::Verdict::passed || outcome.verdict == sim::Verdict::undecided;
  const bool is_right = (sim::records_lost(plan, outcome, model::Acks::all) > 0) == is_of_all &&
                        (is_of_all || sim::records_lost(plan, outcome, model::Acks::leader) > 0) && has_verdict;
  return is_right ? "" : std::string(sim::name_of(outcome.verdict)) + "\n" + attack;
}
std::string wrong_with(const ClusterFiles& files) {
  if (const std::string crash = wrong_with_one(files); !crash.empty()) return crash;
  const std::string attack = attack_of(files);
  return attack.empty() ? "" : wrong_with_attack(attack);
}
ClusterFiles files_of(const Shape& shape, const std::string& config) {
  ClusterFiles files;
  for (int id = 100; id < 100 + shape.brokers; ++id) {
    files.properties.push_back({"broker-" + std::to_string(id) + ".properties", properties_of(shape, id)});
  }
  files.topics = ClusterFile{"topics", topics_of(shape, config)};
  return files;
}
std::string wrong_with(const Shape& shape, const std::string& config = "") {
  return wrong_with(files_of(shape, config));
}

constexpr Roles kRoles[] = {Roles::zookeeper, Roles::separate, Roles::combined};

}  // namespace

TEST_CASE("what is made of clusters of every size and mode passes with twenty seeds") {
  for (const Roles roles : kRoles) {
    for (const int brokers : {1, 2, 3, 4, 12}) {
      for (int replicas = 1; replicas <= std::min(brokers, 3); ++replicas) {
        Shape shape{roles, brokers, replicas, 3, brokers % 2 == 1, ""};
        CAPTURE(static_cast<int>(roles));
        CAPTURE(brokers);
        CAPTURE(replicas);
        CHECK(wrong_with(shape) == "");
      }
    }
  }
}

TEST_CASE("what is made passes whatever min.insync.replicas and unclean elections are set to") {
  for (const Roles roles : kRoles) {
    for (const char* keys :
         {"min.insync.replicas=2\n", "min.insync.replicas=3\n", "unclean.leader.election.enable=true\n",
          "min.insync.replicas=4\nunclean.leader.election.enable=true\n"}) {
      for (int replicas = 1; replicas <= 3; ++replicas) {
        Shape shape{roles, 3, replicas, 2, true, keys};
        CAPTURE(static_cast<int>(roles));
        CAPTURE(keys);
        CAPTURE(replicas);
        CHECK(wrong_with(shape) == "");
        if (replicas == 2) CHECK(wrong_with(shape, "min.insync.replicas=2,unclean.leader.election.enable=true") == "");
      }
    }
  }
}

TEST_CASE("what is made passes with every version's rules") {
  for (const std::string& version : known_versions()) {
    for (const Roles roles : kRoles) {
      for (const int replicas : {1, 2, 3}) {
        Shape shape{roles, 3, replicas, 2, false, "min.insync.replicas=2\n"};
        ClusterFiles files;
        files.version = version;
        for (int id = 100; id < 103; ++id) files.properties.push_back({"b.properties", properties_of(shape, id)});
        files.topics = ClusterFile{"topics", topics_of(shape, "")};
        if (const auto made = scenario_from_cluster(files); !made.ok() && made.errors.front().code == "wrong-mode")
          continue;
        CAPTURE(version);
        CAPTURE(static_cast<int>(roles));
        CAPTURE(replicas);
        CHECK(wrong_with(files) == "");
      }
    }
  }
}

TEST_CASE("what is made passes with short and long timeouts") {
  const Shape zookeeper{Roles::zookeeper, 3, 3, 2, false, ""};
  for (const char* keys :
       {"zookeeper.session.timeout.ms=2000\n", "zookeeper.session.timeout.ms=40000\n", "replica.lag.time.max.ms=500\n",
        "replica.lag.time.max.ms=600000\n", "replica.fetch.wait.max.ms=5000\n", "replica.fetch.backoff.ms=10000\n",
        "replica.socket.timeout.ms=500\n", "leader.imbalance.check.interval.seconds=5\n", "num.replica.fetchers=8\n",
        "controller.socket.timeout.ms=1000\n", "replica.fetch.max.bytes=1\n", "replica.fetch.min.bytes=100\n",
        "request.timeout.ms=1000\n", "replica.high.watermark.checkpoint.interval.ms=60000\n",
        "unclean.leader.election.enable=true\nreplica.lag.time.max.ms=500\n"}) {
    Shape shape = zookeeper;
    shape.keys = keys;
    CAPTURE(keys);
    CHECK(wrong_with(shape) == "");
    shape.replicas = 1;
    CHECK(wrong_with(shape) == "");
  }
  for (const char* keys :
       {"broker.session.timeout.ms=3000\nbroker.heartbeat.interval.ms=500\n", "broker.session.timeout.ms=60000\n",
        "broker.heartbeat.interval.ms=6000\n", "controller.quorum.election.timeout.ms=5000\n",
        "controller.quorum.fetch.timeout.ms=10000\n", "controller.quorum.election.backoff.max.ms=5000\n",
        "controller.quorum.append.linger.ms=500\n", "metadata.max.idle.interval.ms=0\n",
        "replica.lag.time.max.ms=1500\n", "controller.quorum.retry.backoff.ms=2000\n",
        "controller.quorum.request.timeout.ms=500\n"}) {
    for (const Roles roles : {Roles::separate, Roles::combined}) {
      Shape shape{roles, 3, 3, 2, false, keys};
      CAPTURE(keys);
      CAPTURE(static_cast<int>(roles));
      CHECK(wrong_with(shape) == "");
    }
  }
}

TEST_CASE("each story that can be asked for holds, whatever the cluster is like") {
  for (const ClusterStoryName& story : cluster_stories()) {
    for (const Roles roles : kRoles) {
      for (const int brokers : {1, 3, 5}) {
        for (int replicas = 1; replicas <= std::min(brokers, 3); ++replicas) {
          for (const char* keys : {"", "min.insync.replicas=2\nunclean.leader.election.enable=true\n"}) {
            ClusterFiles files = files_of({roles, brokers, replicas, 3, true, keys}, "");
            files.wanted = story.scenario;
            CAPTURE(story.name);
            CAPTURE(static_cast<int>(roles));
            CAPTURE(brokers);
            CAPTURE(replicas);
            CAPTURE(keys);
            const bool loses = replicas == 1 && (story.name == "rack-outage" || story.name == "disk-lost");
            CHECK(wrong_with_one(files, loses) == "");
            // The only controller's disk is that of the whole cluster.
            const bool is_all = story.name == "disk-lost" && roles == Roles::combined && brokers == 1;
            CHECK(scenario_from_cluster(files).ok() != is_all);
          }
        }
      }
    }
  }
}

TEST_CASE("the attack on a cluster loses what its settings can lose, and says what they keep") {
  const auto attack_on = [](Roles roles, const std::string& keys, int replicas = 3) {
    return attack_of(files_of({roles, 3, replicas, 1, false, keys}, ""));
  };
  const auto has = [](const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
  };
  const std::string loses_all = "loses records that were acknowledged with acks=all";
  const std::string keeps_all = "loses records that were acknowledged with acks=1";
  const std::string unclean = "unclean.leader.election.enable=true\n";
  for (const Roles roles : {Roles::zookeeper, Roles::separate}) {
    CAPTURE(static_cast<int>(roles));
    CHECK(has(attack_on(roles, ""), loses_all));
    CHECK(has(attack_on(roles, unclean), loses_all));
    CHECK(has(attack_on(roles, "min.insync.replicas=2\n" + unclean), loses_all));
    CHECK(has(attack_on(roles, "", 1), loses_all));
    // Only eligible leader replicas keep the records of a last member of the ISR that loses power.
    CHECK(has(attack_on(roles, "min.insync.replicas=2\n"), roles == Roles::separate ? keeps_all : loses_all));
    CHECK(has(attack_on(roles, "min.insync.replicas=3\n" + unclean), keeps_all));
  }
  // Two failures are not enough here.
  CHECK(has(attack_on(Roles::separate, "min.insync.replicas=2\n" + unclean), R"("crash": ["b101", "b102"])"));
}

namespace {

// Topics of which the last ones are weaker and weaker.
std::string topics_by_strength(std::size_t count) {
  struct Row {
    std::string name, replicas, config;
  };
  std::vector<Row> rows;
  for (int i = 0; i < 17; ++i) rows.push_back({"safe-" + std::to_string(i), "100,101,102", "min.insync.replicas=2"});
  rows.push_back({"unclean", "101,102,100", "min.insync.replicas=2,unclean.leader.election.enable=true"});
  rows.push_back({"lonely", "102,100,101", "min.insync.replicas=1"});
  rows.push_back({"one-copy", "101", ""});
  std::string text;
  for (std::size_t i = 0; i < count; ++i) {
    text += "Topic: " + rows[i].name + "\tPartitionCount: 1\tConfigs: " + rows[i].config +
            "\n\tTopic: " + rows[i].name + "\tPartition: 0\tLeader: " + rows[i].replicas.substr(0, 3) +
            "\tReplicas: " + rows[i].replicas + "\tIsr: " + rows[i].replicas + "\n";
  }
  return text;
}

}  // namespace

TEST_CASE("the topic that the fewest failures harm is attacked, wherever it stands") {
  for (const Roles roles : kRoles) {
    for (const auto& weakest :
         {std::pair<std::size_t, std::string>{17, "safe-0"}, {18, "unclean"}, {19, "lonely"}, {20, "one-copy"}}) {
      const std::size_t count = weakest.first;
      const std::string& name = weakest.second;
      // With ZooKeeper two failures harm all of them. Brokers that are the controllers too take the elections with
      // them.
      if (roles != Roles::separate && name != "one-copy") continue;
      ClusterFiles files = files_of({roles, 3, 3, 1, false, name == "one-copy" ? "" : "min.insync.replicas=2\n"}, "");
      files.topics = ClusterFile{"topics", topics_by_strength(count)};
      CAPTURE(static_cast<int>(roles));
      CAPTURE(name);
      CHECK(scenario_from_cluster(files).value->find("\"" + name + "\": {\"partitions\"") != std::string::npos);
      const std::string attack = attack_of(files);
      const auto loaded = load_scenario("attack.json", attack);
      REQUIRE(loaded.ok());
      CHECK(loaded.value->title.find(name) != std::string::npos);
      CHECK(loaded.value->story.find(name + "-0") != std::string::npos);
      REQUIRE(loaded.value->config.topics.size() == 1);
      CHECK(loaded.value->config.topics[0].name == name);
      CHECK(claims_loss_with_acks_all(attack) == (count > 17));
      CHECK(wrong_with_attack(attack) == "");
    }
  }
}

}  // namespace from_cluster_runs_test
