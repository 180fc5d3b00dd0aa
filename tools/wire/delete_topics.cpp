// Deletes topics for clients. The checks follow ControllerApis.deleteTopics, and KafkaApis in ZooKeeper mode.
//
// The model has no deletion. It keeps replicating the topic, and the edge hides the topic on all brokers at once. A
// deletion is therefore no input of the session, and does not wait for a replica that is down.
#include <algorithm>

#include "model/base/lower_case.h"
#include "scenarios/plan/late_topics.h"
#include "tools/wire/edge.h"

namespace wire {
namespace {

constexpr ErrorCode kTopicDeletionDisabled{73};
constexpr std::int16_t kDeleteWithDisabled = 3;  // the first version that knows that error

struct Deletion {
  Caller caller{};
  DeleteTopicsRequest request{};
  model::Duration deadline{};
};

// No record goes through the modelled quorum, so the edge checks that one could be committed.
bool can_commit_deletion(const Edge& edge, model::NodeId broker) {
  if (!can_forward(edge, broker)) return false;
  if (!edge.config.is_kraft()) return true;
  const sim::World& world = edge.cluster.world();
  const model::RaftMemory& memory = *member_of(world.nodes()[static_cast<std::size_t>(world.controller())]).memory;
  const auto& voters = std::get<model::Leader>(memory.state).voters;
  const auto is_reached = [&](const model::VoterProgress& one) {
    return can_reach(world, world.controller(), one.voter.node);
  };
  return 2 * std::ranges::count_if(voters, is_reached) > std::ssize(voters);
}

bool allows_deletion(Edge& edge, model::NodeId broker) {
  const auto& row = edge.configs_of_broker(broker).at(std::string(scenarios::kDeleteEnable));
  return model::lower_case(row.value.value_or("")) != "false";
}

// Returns who would go on using the hidden topic, or "".
std::string modelled_user(const model::ClusterConfig& config, model::TopicId topic) {
  if (config.topics[index(topic)].name == model::kOffsetsTopic) return "the group coordinator";
  for (const model::ProducerConfig& producer : config.producers) {
    if (producer.topic == topic) return "the modelled producer " + producer.name;
  }
  for (const model::ConsumerConfig& consumer : config.consumers) {
    if (consumer.name == sim::kApplicationName) continue;  // it only stands for the application's machine
    if (consumer.topic == topic) return "the modelled consumer " + consumer.name;
  }
  return "";
}

// A row without an error has both the name and the id.
DeleteTopicsResponse::Topic check_deletion(Edge& edge, const DeleteTopicsRequest::Topic& asked) {
  if (asked.name.has_value() == (asked.topic_id != Uuid{}))
    return {asked.name, asked.topic_id, ErrorCode::invalid_request, "A topic needs either its name or its id."};
  const std::optional<model::TopicId> topic = edge.find_topic(asked.name.value_or(""), asked.topic_id);
  if (!topic || edge.cluster.world().partition_state(edge.config.partition_of(*topic, 0)) == nullptr)
    return {asked.name, asked.topic_id, asked.name ? ErrorCode::unknown_topic_or_partition : kUnknownTopicId};
  const std::string name = edge.topic_names[index(*topic)], user = modelled_user(edge.config, *topic);
  if (user.empty()) return {name, uuid_of(*topic)};
  return {name, uuid_of(*topic), kPolicyViolation,
          edge.refuse("the topic " + name + " was not deleted, because " + user + " uses it")};
}

// Only a KRaft controller objects to a topic that the request names twice.
DeleteTopicsResponse decide_deletion(Edge& edge, const DeleteTopicsRequest& request) {
  std::map<DeleteTopicsRequest::Topic, int> mentions;
  for (const DeleteTopicsRequest::Topic& asked : request.topics) ++mentions[asked];
  DeleteTopicsResponse response;
  std::vector<model::TopicId> doomed;
  for (const auto& [asked, count] : mentions) {
    DeleteTopicsResponse::Topic row = check_deletion(edge, asked);
    const bool has_name_and_id = row.error_code == ErrorCode::none && mentions.contains({row.name}) &&
                                 mentions.contains({std::nullopt, row.topic_id});
    if (edge.config.is_kraft() && count > 1) {
      row = {asked.name, asked.topic_id, ErrorCode::invalid_request, "The request names the topic twice."};
    } else if (edge.config.is_kraft() && has_name_and_id) {
      if (!asked.name) continue;
      row = {row.name, row.topic_id, ErrorCode::invalid_request, "The request also has the id of this topic."};
    }
    if (row.error_code == ErrorCode::none) doomed.push_back(edge.find_topic("", row.topic_id).value());
    response.responses.push_back(std::move(row));
  }
  for (const model::TopicId topic : doomed) edge.hide_topic(topic);
  return response;
}

Exchange fail_deletion(const Deletion& deletion, ErrorCode error) {
  DeleteTopicsResponse response;
  for (const DeleteTopicsRequest::Topic& asked : deletion.request.topics)
    response.responses.push_back({asked.name, asked.topic_id, error});
  return reply(deletion.caller, std::move(response));
}

Exchange pursue_deletion(Edge& edge, Deletion waiting, model::Duration pause) {
  auto look = [&edge, deletion = std::move(waiting)](const model::DescribeResponse& view) mutable {
    const Caller& caller = deletion.caller;
    if (view.controller != caller.broker) return fail_deletion(deletion, ErrorCode::not_controller);
    if (!allows_deletion(edge, caller.broker))
      return fail_deletion(deletion, caller.header.api_version < kDeleteWithDisabled ? ErrorCode::invalid_request
                                                                                     : kTopicDeletionDisabled);
    if (edge.cluster.elapsed() >= deletion.deadline) return fail_deletion(deletion, ErrorCode::request_timed_out);
    if (!can_commit_deletion(edge, caller.broker)) return pursue_deletion(edge, std::move(deletion), kForwardInterval);
    return reply(caller, decide_deletion(edge, deletion.request));
  };
  return with_view({}, std::move(look), pause);
}

}  // namespace

Exchange translate(Edge& edge, const Caller& caller, const DeleteTopicsRequest& request) {
  const model::Duration patience = std::max(timeout_of(request.timeout_ms), kTopicTimeoutMin);
  return pursue_deletion(edge, {caller, request, edge.cluster.elapsed() + patience}, {});
}

}  // namespace wire
