// Which releases of Kafka a cluster's files allow.
#include <doctest/doctest.h>

#include <fstream>
#include <string>
#include <vector>

#include "model/rules/releases.h"
#include "tests/support/json.h"
#include "tests/support/tools/cluster_files/described_cluster.h"

namespace cluster_releases_test {

using scenarios::ClusterFile, scenarios::ClusterFiles, scenarios::KafkaRelease;
using tests::edited, tests::given, tests::load_cluster, tests::mentions, tests::tool_output;

namespace {

ClusterFile node(const std::string& roles, int id, const std::string& more = "") {
  return {"n" + std::to_string(id),
          "process.roles=" + roles + "\nnode.id=" + std::to_string(id) + "\ncontroller.quorum.voters=9@a:1\n" + more};
}
ClusterFile with_columns(const std::string& columns) {
  return {"topics.out",
          "Topic: t\tPartitionCount: 1\tConfigs: \n\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1" +
              columns + "\n"};
}

// "zookeeper 2.8-3.9, kraft 3.3-4.4, elr 4.0-4.4"
std::string ranges_of(const ClusterFiles& files) {
  const std::vector<KafkaRelease> plausible = load_cluster(files).described.plausible;
  std::string text;
  for (const std::string kind : {"zookeeper", "kraft", "elr"}) {
    std::vector<std::string> versions;
    for (const KafkaRelease& release : plausible) {
      if ((release.has_eligible_leader_replicas ? "elr" : release.mode) == kind) versions.push_back(release.version);
    }
    if (versions.empty()) continue;
    text += (text.empty() ? "" : ", ") + kind + " " + versions.front();
    if (versions.size() > 1) text += "-" + versions.back();
  }
  return text;
}

// The output of kafka-configs.sh with every key that Kafka's own classes define in that release.
ClusterFile all_keys_of(const std::vector<tests::Json>& oracle, std::int32_t line) {
  ClusterFile file{"configs", "All configs for broker 1 are:\n"};
  for (const tests::Json& row : oracle) {
    const tests::Json* value = nullptr;
    for (const auto& [release, since] : row["since"].members()) {
      if (model::release_of(release).value_or(model::Release{}).line <= line) value = &since;
    }
    if (value == nullptr || value->is<std::nullptr_t>()) continue;
    file.text += "  " + row["key"].text() + "=" + (value->is<std::string>() ? value->text() : "null") +
                 " sensitive=false synonyms={DEFAULT_CONFIG:x=y}\n";
  }
  return file;
}

}  // namespace

TEST_CASE("the columns of a description bound the release, and an empty Elr leaves the feature open") {
  CHECK(ranges_of(given({with_columns("")})) == "zookeeper 0.10.2-3.9, kraft 3.3-4.4, elr 4.0-4.4");
  CHECK(ranges_of(given({edited(with_columns(""), "\tPartitionCount", "\tTopicId: c2FtcGxl\tPartitionCount")})) ==
        "zookeeper 2.8-3.9, kraft 3.3-4.4, elr 4.0-4.4");
  CHECK(ranges_of(given({with_columns("\tElr: N/A\tLastKnownElr: N/A")})) == "zookeeper 0.10.2-3.9, kraft 3.3-3.9");
  CHECK(ranges_of(given({with_columns("\tElr: \tLastKnownElr: ")})) == "kraft 3.8-4.4, elr 4.0-4.4");
  CHECK(ranges_of(given({with_columns("\tElr: \tLastKnownElr: ")}, "4.3")) == "kraft 4.3, elr 4.3");
  CHECK(ranges_of(given({with_columns("\tElr: 2\tLastKnownElr: ")})) == "elr 4.0-4.4");
  const auto old = load_cluster(given({with_columns("\tElr: N/A"), node("broker", 1)})).described;
  CHECK(old.release == KafkaRelease{"kraft", "3.9"});
  CHECK(old.release_doubt == "topics.out shows no eligible leader replicas; set --kafka-version");
}

TEST_CASE("a key in a written file bounds the release only if Kafka needs it") {
  CHECK(ranges_of(given({node("broker", 1, "cordoned.log.dirs=x\n")})) == "kraft 3.3-4.4, elr 4.0-4.4");
  CHECK(ranges_of(given({{"b", "process.roles=broker\ncontroller.quorum.bootstrap.servers=a:1\n"}})) ==
        "kraft 3.9-4.4, elr 4.0-4.4");
  ClusterFiles held_back = given({{"b", "zookeeper.connect=z:1\ninter.broker.protocol.version=2.6\n"}});
  CHECK(ranges_of(held_back) == "zookeeper 2.6-3.9");
  held_back.version = "3.5";
  CHECK(mentions(load_cluster(held_back).described.scenario, R"("inter.broker.protocol.version": "2.6")"));
}

TEST_CASE("feature levels settle the release, and the finalized level stays in the scenario") {
  const ClusterFile features = tool_output("features.out"), broker = node("broker", 1);
  const auto on = load_cluster(given({features, broker}));
  CHECK(on.described.plausible == std::vector<KafkaRelease>{{"kraft", "4.1", true}});
  CHECK(on.described.release_doubt.empty());
  CHECK(on.plan.config.quorum.eligible_leader_replicas_version == 1);
  CHECK(on.plan.config.quorum.kraft_version == 1);
  CHECK(mentions(on.described.scenario, R"("metadata.version": "4.0")"));
  CHECK(ranges_of(given({edited(features, "Level: 1", "Level: 0"), broker})) == "kraft 4.1");
  CHECK(ranges_of(given({edited(features, "4.1-IV1", "UNKNOWN 27"), broker})) == "elr 4.1");
  const ClusterFile behind{"f",
                           "Feature: metadata.version SupportedMaxVersion: 4.2-IV1 FinalizedVersionLevel: 3.7-IV4"};
  CHECK(ranges_of(given({behind, broker})) == "kraft 4.2");
}

TEST_CASE("the complete key list of each release allows that release and few others, and causes no warning") {
  std::vector<tests::Json> oracle;
  std::ifstream lines("tests/oracle/defaults.jsonl");
  for (std::string line; std::getline(lines, line);) {
    tests::Json row = tests::Json::parse(line);
    if (row["of"].text() == "broker") oracle.push_back(std::move(row));
  }
  std::int32_t index = 0;
  for (const model::ReleaseLine& line : model::release_lines()) {
    CAPTURE(line.name);
    const auto cluster = load_cluster(given({all_keys_of(oracle, index++)}));
    const std::vector<KafkaRelease>& plausible = cluster.described.plausible;
    CHECK(plausible.front().version == line.name);
    CHECK(plausible.size() <= 6);
    CHECK(cluster.warnings == "");
  }
  CHECK(index > 20);
}

TEST_CASE("logs of a rolling upgrade allow every version between them") {
  const ClusterFile log = tool_output("server-log.out");
  CHECK(ranges_of(given({log, {"other", edited(log, "3.7.2", "7.9.0-ccs").text}})) == "kraft 3.7-3.9");
  CHECK(load_cluster(given({edited(log, "3.7.2", "3.7.0")})).described.release.version == "3.7.0");
}

TEST_CASE("an option that contradicts weak evidence is used, with a warning") {
  const auto cluster = load_cluster(given({with_columns("\tElr: N/A"), node("broker", 1)}, "4.2"));
  CHECK(cluster.described.plausible == std::vector<KafkaRelease>{{"kraft", "4.2"}, {"kraft", "4.2", true}});
  CHECK(mentions(cluster.warnings, "shows no eligible leader replicas, which contradicts the options"));
  CHECK(mentions(cluster.described.release_doubt, "kafka-features.sh"));
}

TEST_CASE("each plausible release can be asked for, and its scenario has exactly that release") {
  ClusterFiles files = given({tool_output("kcat.out"), tool_output("producer.out")});
  const std::vector<KafkaRelease> plausible = load_cluster(files).described.plausible;
  CHECK(plausible.size() > 30);
  for (const KafkaRelease& release : plausible) {
    files.mode = release.mode;
    files.version = release.version;
    files.has_eligible_leader_replicas = release.has_eligible_leader_replicas;
    const auto cluster = load_cluster(files);
    const bool is_on =
        cluster.plan.config.is_kraft() && cluster.plan.config.quorum.eligible_leader_replicas_version > 0;
    CHECK(KafkaRelease{cluster.plan.mode, cluster.plan.version, is_on} == release);
    CHECK(cluster.described.plausible == std::vector{release});
    CHECK(cluster.warnings == "");
  }
}

TEST_CASE("with eligible leader replicas the controller's min.insync.replicas is the cluster's default") {
  const ClusterFile broker = node("broker", 1, "min.insync.replicas=2\n"), controller = node("controller", 9);
  const auto with_feature = [](ClusterFiles files) {
    files.has_eligible_leader_replicas = true;
    return load_cluster(files);
  };
  CHECK(load_cluster(given({broker, controller})).plan.config.topics[0].min_insync_replicas == 2);
  const auto overruled = with_feature(given({broker, controller}));
  CHECK(overruled.plan.config.topics[0].min_insync_replicas == 1);
  CHECK(mentions(overruled.warnings, "n9:1:1: warning[conflict]: with eligible leader replicas"));
  const auto unknown = with_feature(given({broker}));
  CHECK(unknown.plan.config.topics[0].min_insync_replicas == 2);
  CHECK(mentions(unknown.assumptions, "Controllers have min.insync.replicas=2"));
  const auto in_force =
      with_feature(given({tool_output("broker-configs.out"), {"c", "process.roles=controller\nnode.id=21"}}));
  CHECK(in_force.plan.config.topics[0].min_insync_replicas == 2);
  const auto of_topic =
      with_feature(given({broker, controller, tool_output("kcat.out"), tool_output("topic-configs.out")}));
  CHECK(of_topic.plan.config.topics[1].min_insync_replicas == 2);
}

}  // namespace cluster_releases_test
