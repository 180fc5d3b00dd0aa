// Translates the requests that ask a broker what it knows about the cluster.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "model/base/lower_case.h"
#include "scenarios/plan/settings.h"
#include "tools/wire/edge.h"

namespace wire {
namespace {

constexpr ErrorCode kTopicAlreadyExists{36}, kPolicyViolation{44};
constexpr std::int8_t kTopicResource = 2, kBrokerResource = 4;
constexpr std::int8_t kSetForTopic = 1, kSetForBroker = 4, kDefault = 5;

using Topics = std::set<model::TopicId>;

Exchange describe(const Caller& caller, const Topics& topics,
                  std::function<Response(const model::DescribeResponse&)> respond) {
  return {{model::DescribeRequest{{topics.begin(), topics.end()}}},
          [caller, respond = std::move(respond)](const Exchange::Answers& answers) {
            return reply(caller, respond(std::get<model::DescribeResponse>(answers.front())));
          }};
}

Topics all_topics(const Edge& edge) {
  Topics topics;
  for (const auto& entry : edge.topics) topics.insert(entry.second);
  return topics;
}

void add_topic(Edge& edge, const std::string& name, Topics& topics) {
  if (const auto topic = edge.find_topic(name)) topics.insert(*topic);
}

// Null: the broker does not know the topic.
const model::DescribedTopic* known_topic(const Edge& edge, const model::DescribeResponse& view,
                                         const std::string& name) {
  const auto topic = edge.topics.find(name);
  if (topic == edge.topics.end()) return nullptr;
  const auto found = std::ranges::lower_bound(view.topics, topic->second, {}, &model::DescribedTopic::topic);
  return found->partitions.empty() ? nullptr : &*found;
}

std::vector<std::int32_t> node_ids(const Edge& edge, const model::Replicas& replicas) {
  std::vector<std::int32_t> ids;
  for (const model::NodeId replica : replicas) ids.push_back(edge.node_id(replica));
  return ids;
}

MetadataResponse::Topic topic_metadata(const Edge& edge, const model::DescribedTopic& topic,
                                       const model::Brokers& live) {
  const std::string& name = edge.config.topics[index(topic.topic)].name;
  if (topic.partitions.empty()) return {ErrorCode::unknown_topic_or_partition, name};
  MetadataResponse::Topic row{ErrorCode::none, name, uuid_of(topic.topic), name == model::kOffsetsTopic};
  for (const model::DescribedPartition& known : topic.partitions) {
    row.partitions.push_back({known.error, static_cast<std::int32_t>(row.partitions.size()), edge.node_id(known.leader),
                              known.leader_epoch, node_ids(edge, known.assignment.replicas),
                              node_ids(edge, known.isr)});
    for (const model::NodeId replica : known.assignment.replicas) {
      if (!live.contains(replica)) row.partitions.back().offline_replicas.push_back(edge.node_id(replica));
    }
  }
  return row;
}

// Only the settings that the model implements are listed.
DescribeConfigsResponse::Result configs_of(const Edge& edge, model::NodeId broker, const model::DescribeResponse& view,
                                           const DescribeConfigsRequest::Resource& asked) {
  DescribeConfigsResponse::Result result{.resource_type = asked.resource_type, .resource_name = asked.resource_name};
  const auto add = [&](std::string_view key, const std::string& value, std::int8_t source) {
    if (!value.empty() && (!asked.configuration_keys || asked.configuration_keys->empty() ||
                           std::ranges::count(*asked.configuration_keys, key) > 0))
      result.configs.push_back({std::string(key), value, false, source});
  };
  if (asked.resource_type == kBrokerResource && asked.resource_name == std::to_string(edge.node_id(broker))) {
    for (const auto& row : scenarios::broker_settings())
      add(row.key, value_text(row, edge.config.broker(broker)), kSetForBroker);
  } else if (asked.resource_type != kTopicResource) {
    if (!asked.resource_name.empty()) result.error_code = ErrorCode::invalid_request;
  } else if (const model::DescribedTopic* known = known_topic(edge, view, asked.resource_name)) {
    model::TopicConfig topic = edge.config.topics[index(known->topic)];
    topic.min_insync_replicas = known->settings.min_insync_replicas;
    topic.unclean_leader_election_enable = known->settings.unclean_leader_election_enable;
    for (const auto& row : scenarios::topic_settings()) {
      const std::string value = value_text(row, topic);
      add(row.key, value, value == value_text(row, model::TopicConfig{}) ? kDefault : kSetForTopic);
    }
  } else {
    result.error_code = ErrorCode::unknown_topic_or_partition;
  }
  return result;
}

bool passes_filter(const std::vector<std::string>& filter, const std::string& word) {
  return filter.empty() || model::has_any(filter, [&](const std::string& one) {
           return model::lower_case(one) == model::lower_case(word);
         });
}

}  // namespace

Exchange translate(Edge& edge, const Caller& caller, const MetadataRequest& request) {
  MetadataResponse response{.cluster_id = "ZmVuY2Vwb3N0LXNlcnZlZA"};
  Topics topics = request.topics ? Topics{} : all_topics(edge);
  for (const MetadataRequest::Topic& asked : request.topics.value_or(std::vector<MetadataRequest::Topic>{})) {
    if (const auto topic = edge.find_topic(asked.name, asked.topic_id)) {
      topics.insert(*topic);
    } else {
      response.topics.push_back(
          {asked.name.empty() ? kUnknownTopicId : ErrorCode::unknown_topic_or_partition, asked.name, asked.topic_id});
    }
  }
  return describe(
      caller, topics, [&edge, response, wants_all = !request.topics](const model::DescribeResponse& view) mutable {
        response.controller_id = edge.node_id(view.controller);
        for (const model::NodeId broker : view.brokers) response.brokers.push_back(edge.endpoint(broker));
        for (const model::DescribedTopic& topic : view.topics) {
          if (wants_all && topic.partitions.empty()) continue;
          response.topics.push_back(topic_metadata(edge, topic, view.brokers));
          // The first write would never come if it needs a later fault, such as the creation of its topic.
          const auto is_led = [](const model::DescribedPartition& known) { return known.error == ErrorCode::none; };
          if (!wants_all && !model::has_any(topic.partitions, is_led)) edge.cluster.begin();
        }
        return response;
      });
}

Exchange translate(Edge& edge, const Caller& caller, const DescribeConfigsRequest& request) {
  Topics topics;
  for (const DescribeConfigsRequest::Resource& asked : request.resources) {
    if (asked.resource_type == kTopicResource) add_topic(edge, asked.resource_name, topics);
  }
  return describe(caller, topics, [&edge, broker = caller.broker, request](const model::DescribeResponse& view) {
    DescribeConfigsResponse response;
    for (const auto& asked : request.resources) response.results.push_back(configs_of(edge, broker, view, asked));
    return response;
  });
}

Exchange translate(Edge& edge, const Caller& caller, const ListPartitionReassignmentsRequest& request) {
  return describe(
      caller, all_topics(edge), [&edge, broker = caller.broker, request](const model::DescribeResponse& view) {
        ListPartitionReassignmentsResponse response;
        if (view.controller != broker) response.error_code = ErrorCode::not_controller;
        for (const model::DescribedTopic& topic : view.topics) {
          ListPartitionReassignmentsResponse::Topic moving{edge.config.topics[index(topic.topic)].name};
          for (std::int32_t number = 0; number < std::ssize(topic.partitions); ++number) {
            const model::ReplicaAssignment& assignment = topic.partitions[static_cast<std::size_t>(number)].assignment;
            const auto names_it = [&](const ListPartitionReassignmentsRequest::Topic& asked) {
              return asked.name == moving.name && model::is_among(asked.partition_indexes, number);
            };
            if (is_being_reassigned(assignment) && (!request.topics || model::has_any(*request.topics, names_it)))
              moving.partitions.push_back({number, node_ids(edge, assignment.replicas),
                                           node_ids(edge, assignment.adding), node_ids(edge, assignment.removing)});
          }
          if (!moving.partitions.empty()) response.topics.push_back(std::move(moving));
        }
        return response;
      });
}

// The plan fixes the topics, so a client can only learn that its topic exists.
Exchange translate(Edge& edge, const Caller& caller, const CreateTopicsRequest& request) {
  Topics topics;
  for (const CreateTopicsRequest::Topic& asked : request.topics) add_topic(edge, asked.name, topics);
  return describe(caller, topics, [&edge, request](const model::DescribeResponse& view) {
    CreateTopicsResponse response;
    for (const CreateTopicsRequest::Topic& asked : request.topics) {
      if (known_topic(edge, view, asked.name) != nullptr) {
        response.topics.push_back(
            {asked.name, {}, kTopicAlreadyExists, fmt::format("The topic {} already exists.", asked.name)});
        continue;
      }
      const std::string sentence = edge.topics.contains(asked.name)
                                       ? fmt::format("the scenario decides when the topic {} is created", asked.name)
                                       : undeclared_topic(asked.name);
      response.topics.push_back({asked.name, {}, kPolicyViolation, edge.refuse(sentence)});
    }
    return response;
  });
}

Exchange translate(Edge& edge, const Caller& caller, const ListGroupsRequest& request) {
  return describe(caller, {}, [&edge, broker = caller.broker, request](const model::DescribeResponse&) {
    constexpr std::array kStates{"Empty", "PreparingRebalance", "CompletingRebalance", "Stable"};
    ListGroupsResponse response;
    for (const model::CoordinatedGroup& group : edge.node<model::Broker>(broker).memory.groups) {
      if (!exists(group)) continue;
      const bool is_modelled = static_cast<std::size_t>(group.id) < edge.config.consumers.size();
      const ListGroupsResponse::Group row{edge.config.name_of(group.id),
                                          is_modelled ? "consumer" : protocol_of_token(edge, group.protocol).type,
                                          kStates.at(static_cast<std::size_t>(group.state)), "classic"};
      if (passes_filter(request.states_filter, row.group_state) && passes_filter(request.types_filter, row.group_type))
        response.groups.push_back(row);
    }
    return response;
  });
}

}  // namespace wire
