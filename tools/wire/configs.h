// The settings of brokers and topics as clients see them, including those that the model ignores.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "model/rules/releases.h"
#include "scenarios/plan/scenario_edits.h"
#include "sim/kernel/plan.h"
#include "tools/wire/protocol/cluster_messages.h"

namespace wire {

struct Edge;

using Configs = std::map<std::string, std::string>;
// The members of the "config" of a cluster or a topic, which may be null.
Configs configs_in(const scenarios::Value* owner);

// What a topic gets if its creator does not choose. The defaults are Kafka's.
struct NewTopics {
  bool is_automatic = true;
  std::int32_t partitions = 1, replicas = 1;
  bool needs_two_of_three = false;  // with three replicas or more, min.insync.replicas is 2
  Configs configs{};                // from --set
  std::string deletable{};          // delete.topic.enable; empty: the default of the release
};
// The default cluster creates topics like its own `t`. `settings` are those of --set.
NewTopics new_topics_of(const scenarios::Value& scenario, const std::vector<std::string>& settings,
                        const scenarios::ServedEdits& served, const scenarios::ScenarioEdits& edits,
                        const sim::Plan& plan);
std::string sentence_of(const NewTopics& topics);

// By name. Each has its value, source and type.
using ConfigRows = std::map<std::string, DescribeConfigsResponse::Config>;
ConfigRows broker_configs(const Edge& edge, model::NodeId broker);
// `own` has the settings of the topic itself.
ConfigRows topic_configs(const ConfigRows& of_broker, const Configs& own, const model::Release& release);

}  // namespace wire
