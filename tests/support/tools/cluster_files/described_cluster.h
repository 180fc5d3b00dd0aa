// Builds a cluster's files for a test, and loads the scenario that describe_cluster() makes of them.
#pragma once

#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

#include "scenarios/json/text_file.h"
#include "scenarios/loader.h"
#include "tools/cluster_files/from_cluster.h"

namespace tests {

// A file of tests/cluster_files/outputs. These files describe one cluster: brokers 1 to 3 with two topics.
inline scenarios::ClusterFile tool_output(const std::string& name) {
  auto read = scenarios::read_file("tests/cluster_files/outputs/" + name, 100'000);
  REQUIRE_MESSAGE(read.ok(), name);
  return {name, read.value.value_or("")};
}

inline scenarios::ClusterFile edited(scenarios::ClusterFile file, const std::string& from, const std::string& to) {
  const std::size_t at = file.text.find(from);
  REQUIRE_MESSAGE(at != std::string::npos, from);
  file.text.replace(at, from.size(), to);
  return file;
}

inline scenarios::ClusterFiles given(std::vector<scenarios::ClusterFile> files, std::string version = {}) {
  return {std::move(files), {}, std::move(version)};
}

inline std::string problems_text(const std::vector<scenarios::Problem>& problems) {
  std::string text;
  for (const scenarios::Problem& problem : problems) text += scenarios::text_of(problem) + "\n";
  return text;
}

inline bool mentions(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

struct LoadedCluster {
  scenarios::DescribedCluster described;
  sim::Plan plan;
  std::string warnings, assumptions;

  // "orders 1,2,3 2,3,1; page-views 1,3"
  std::string replicas() const { return lists(&model::TopicConfig::assignment); }
  std::string first_isr() const { return lists(&model::TopicConfig::first_isr); }

  std::string lists(std::vector<model::Replicas> model::TopicConfig::*member) const {
    std::string text;
    for (const model::TopicConfig& topic : plan.config.topics) {
      text += (text.empty() ? "" : "; ") + topic.name;
      for (const model::Replicas& replicas : topic.*member) {
        std::string ids;
        for (const model::NodeId id : replicas)
          ids += (ids.empty() ? "" : ",") + std::to_string(plan.config.kafka_id(id));
        text += " " + (ids.empty() ? "all" : ids);
      }
    }
    return text;
  }
};

// Also checks that the scenario loads without warnings, and that no planted secret ("swordfish") appears anywhere.
inline LoadedCluster load_cluster(const scenarios::ClusterFiles& files) {
  auto made = scenarios::describe_cluster(files);
  REQUIRE_MESSAGE(made.ok(), problems_text(made.errors));
  LoadedCluster cluster{made.value.value_or(scenarios::DescribedCluster{}), {}, problems_text(made.warnings), {}};
  auto loaded = scenarios::load_scenario("made.json", cluster.described.scenario);
  CHECK(problems_text(loaded.warnings) == "");
  if (loaded.value) cluster.plan = std::move(*loaded.value);
  for (const std::string& assumption : cluster.described.assumptions) cluster.assumptions += assumption + "\n";
  CHECK_FALSE(mentions(cluster.described.scenario + cluster.warnings + cluster.assumptions, "swordfish"));
  return cluster;
}

// Returns the only error that the files cause.
inline std::string refusal_of(const scenarios::ClusterFiles& files) {
  const auto made = scenarios::describe_cluster(files);
  REQUIRE_MESSAGE(made.errors.size() == 1, problems_text(made.errors));
  CHECK_FALSE(mentions(problems_text(made.errors) + problems_text(made.warnings), "swordfish"));
  return problems_text(made.errors);
}

}  // namespace tests
