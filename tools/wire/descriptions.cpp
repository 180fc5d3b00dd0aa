// Translates the requests that ask a broker what it knows about the cluster.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "model/base/lower_case.h"
#include "scenarios/plan/session.h"
#include "scenarios/plan/topics.h"
#include "tools/wire/edge.h"

namespace wire {
namespace {

// Without an authorizer, every operation is allowed. The bits are the codes of AclOperation.
constexpr std::int32_t kTopicOperations = 0b1101'1111'1000, kClusterOperations = 0b1'1111'1010'0000;
constexpr std::int32_t kGroupOperations = 0b1'0100'1000;
constexpr const char* kClusterId = "ZmVuY2Vwb3N0LXNlcnZlZA";

Topics all_topics(const Edge& edge) {
  Topics topics;
  for (const auto& entry : edge.topics) topics.insert(entry.second);
  return topics;
}

std::vector<std::int32_t> node_ids(const Edge& edge, const model::Replicas& replicas) {
  std::vector<std::int32_t> ids;
  for (const model::NodeId replica : replicas) ids.push_back(edge.node_id(replica));
  return ids;
}

MetadataResponse::Topic topic_metadata(const Edge& edge, const model::DescribedTopic& topic,
                                       const model::Brokers& live) {
  const std::string& name = edge.topic_names[index(topic.topic)];
  if (topic.partitions.empty() || edge.deleted.contains(topic.topic))
    return {ErrorCode::unknown_topic_or_partition, name};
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

bool passes_filter(const std::vector<std::string>& filter, const std::string& word) {
  return filter.empty() || model::has_any(filter, [&](const std::string& one) {
           return model::lower_case(one) == model::lower_case(word);
         });
}

std::string state_word(const model::CoordinatedGroup& group) {
  constexpr std::array kStates{"Empty", "PreparingRebalance", "CompletingRebalance", "Stable"};
  return kStates.at(static_cast<std::size_t>(group.state));
}

GroupProtocol protocol_of(const Edge& edge, const model::CoordinatedGroup& group) {
  const bool is_modelled = static_cast<std::size_t>(group.id) < edge.config.consumers.size();
  return is_modelled ? GroupProtocol{"consumer", "range"} : protocol_of_token(edge, group.protocol);
}

// Only a stable group shows its protocol and its assignments (GroupMetadataManager.describeGroups).
DescribeGroupsResponse::Group described_group(Edge& edge, const Caller& caller, const std::string& name) {
  constexpr std::int16_t kWithGroupNotFound = 6;  // a version
  const auto& broker = edge.node<model::Broker>(caller.broker);
  if (broker.memory.partitions[index(scenarios::real_group(edge.config, name).offsets)].role != model::Role::leader)
    return {ErrorCode::not_coordinator, {}, name};
  const auto real = edge.strings.groups.find(name);
  const auto group = std::ranges::find_if(broker.memory.groups, [&](const model::CoordinatedGroup& one) {
    return exists(one) &&
           (real == edge.strings.groups.end() ? edge.config.name_of(one.id) == name : one.id == real->second);
  });
  if (group == broker.memory.groups.end())
    return {caller.header.api_version < kWithGroupNotFound ? ErrorCode::none : kGroupIdNotFound,
            "The group does not exist.", name, "Dead"};
  const bool is_stable = group->state == model::GroupState::stable;
  const GroupProtocol protocol = protocol_of(edge, *group);
  DescribeGroupsResponse::Group row{
      ErrorCode::none, {}, name, state_word(*group), protocol.type, is_stable ? protocol.name : ""};
  for (const model::CoordinatedMember& member : group->members) {
    const MemberTexts texts = texts_of_member(edge, member.metadata, group->protocol);
    row.members.push_back({texts.member_id, texts.group_instance_id, texts.client_id, "/" + std::string(kLoopback),
                           is_stable ? texts.metadata : "", is_stable ? texts.assignment : ""});
  }
  return row;
}

}  // namespace

Exchange translate(Edge& edge, const Caller& caller, const MetadataRequest& request) {
  MetadataResponse response{.cluster_id = kClusterId};
  if (request.include_cluster_authorized_operations) response.cluster_authorized_operations = kClusterOperations;
  Topics topics = request.topics ? Topics{} : all_topics(edge);
  std::set<std::string> unknown;
  for (const MetadataRequest::Topic& asked : request.topics.value_or(std::vector<MetadataRequest::Topic>{})) {
    if (const auto topic = edge.find_topic(asked.name, asked.topic_id)) {
      topics.insert(*topic);
    } else if (asked.topic_id != Uuid{} && asked.name.empty()) {
      response.topics.push_back({kUnknownTopicId, "", asked.topic_id});
    } else {
      unknown.insert(asked.name);
    }
  }
  for (const std::string& name : unknown) {
    response.topics.push_back(
        {scenarios::is_topic_name(name) ? ErrorCode::unknown_topic_or_partition : kInvalidTopic, name});
    edge.note_missing(name, request.allow_auto_topic_creation);
  }
  return describe(
      caller, topics, [&edge, broker = caller.broker, response, request](const model::DescribeResponse& view) mutable {
        response.controller_id = edge.node_id(view.controller);
        for (const model::NodeId live : view.brokers) response.brokers.push_back(edge.endpoint(live));
        for (const model::DescribedTopic& topic : view.topics) {
          if (!request.topics && (topic.partitions.empty() || edge.deleted.contains(topic.topic))) continue;
          response.topics.push_back(topic_metadata(edge, topic, view.brokers));
          if (request.include_topic_authorized_operations)
            response.topics.back().topic_authorized_operations = kTopicOperations;
          // The first write would never come if it needs a later fault, such as the creation of its topic.
          const auto is_led = [](const model::DescribedPartition& known) { return known.error == ErrorCode::none; };
          if (request.topics && !edge.config.is_late(topic.topic) && !model::has_any(topic.partitions, is_led))
            edge.cluster.begin();
        }
        if (request.allow_auto_topic_creation && edge.settings.new_topics.is_automatic)
          create_automatically(edge, broker, view, response);
        return response;
      });
}

Exchange translate(Edge& edge, const Caller& caller, const ListPartitionReassignmentsRequest& request) {
  return describe(
      caller, all_topics(edge), [&edge, broker = caller.broker, request](const model::DescribeResponse& view) {
        ListPartitionReassignmentsResponse response;
        if (view.controller != broker) response.error_code = ErrorCode::not_controller;
        for (const model::DescribedTopic& topic : view.topics) {
          ListPartitionReassignmentsResponse::Topic moving{edge.topic_names[index(topic.topic)]};
          for (std::int32_t number = 0; number < std::ssize(topic.partitions); ++number) {
            const model::ReplicaAssignment& assignment = topic.partitions[static_cast<std::size_t>(number)].assignment;
            const auto names_it = [&](const ListPartitionReassignmentsRequest::Topic& asked) {
              return asked.name == moving.name && std::ranges::contains(asked.partition_indexes, number);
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

Exchange translate(Edge& edge, const Caller& caller, const ListGroupsRequest& request) {
  return describe(caller, {}, [&edge, broker = caller.broker, request](const model::DescribeResponse&) {
    ListGroupsResponse response;
    for (const model::CoordinatedGroup& group : edge.node<model::Broker>(broker).memory.groups) {
      if (!exists(group)) continue;
      const ListGroupsResponse::Group row{edge.config.name_of(group.id), protocol_of(edge, group).type,
                                          state_word(group), "classic"};
      if (passes_filter(request.states_filter, row.group_state) && passes_filter(request.types_filter, row.group_type))
        response.groups.push_back(row);
    }
    return response;
  });
}

Exchange translate(Edge& edge, const Caller& caller, const DescribeGroupsRequest& request) {
  return describe(caller, {}, [&edge, caller, request](const model::DescribeResponse&) {
    DescribeGroupsResponse response;
    for (const std::string& name : request.groups) {
      DescribeGroupsResponse::Group& row = response.groups.emplace_back(described_group(edge, caller, name));
      if (request.include_authorized_operations && row.error_code == ErrorCode::none)
        row.authorized_operations = kGroupOperations;
    }
    return response;
  });
}

Exchange translate(Edge& edge, const Caller& caller, const DescribeClusterRequest& request) {
  constexpr ErrorCode kMismatchedEndpointType{114};
  if (request.endpoint_type != 1)
    return after_round_trip(
        reply(caller, DescribeClusterResponse{0, kMismatchedEndpointType,
                                              edge.name_refusal("controllers have no ports; use --bootstrap-server")}));
  return describe(caller, {}, [&edge, request](const model::DescribeResponse& view) {
    DescribeClusterResponse response{.cluster_id = kClusterId, .controller_id = edge.node_id(view.controller)};
    if (request.include_cluster_authorized_operations) response.cluster_authorized_operations = kClusterOperations;
    for (std::size_t i = 1; i <= edge.config.brokers.size(); ++i) {
      const bool is_fenced = !view.brokers.contains(model::node_id(i));
      if (!is_fenced || request.include_fenced_brokers)
        response.brokers.push_back({edge.endpoint(model::node_id(i)), is_fenced});
    }
    return response;
  });
}

}  // namespace wire
