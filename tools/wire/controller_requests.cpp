// Translates the requests about elections, which a broker passes on to the controller (can_forward).
#include <algorithm>
#include <memory>

#include "tools/wire/edge.h"

namespace wire {
namespace {

constexpr model::Duration kForwardTimeout = model::seconds(60);  // as in Kafka's BrokerServer

struct Election {
  Caller caller;
  ElectLeadersRequest request;
  model::Duration deadline;
  // Once the controller has been reached. An election that is under way has request_timed_out.
  std::optional<ElectLeadersResponse> response{};
};

// Returns none if the controller can elect (ReplicationControlManager.electLeader).
ErrorCode obstacle_to_electing(Edge& edge, const std::string& topic, std::int32_t number, bool is_unclean) {
  const sim::World& world = edge.cluster.world();
  const std::optional<model::PartitionId> partition = edge.find_partition(topic, {}, number);
  if (!partition || world.partition_state(*partition) == nullptr) return ErrorCode::unknown_topic_or_partition;
  const model::PartitionState& state = *world.partition_state(*partition);
  const model::Replicas replicas = world.assignment(*partition);
  const auto is_live = [&](model::NodeId broker) { return is_registered(world.view(), broker); };
  if (is_unclean ? state.leader != model::kNoNode && is_live(state.leader) : state.leader == replicas.front())
    return ErrorCode::election_not_needed;
  if (is_unclean)
    return model::has_any(replicas, is_live) ? ErrorCode::none : ErrorCode::eligible_leaders_not_available;
  return is_live(replicas.front()) && state.isr.contains(replicas.front()) ? ErrorCode::none
                                                                           : ErrorCode::preferred_leader_not_available;
}

std::vector<ElectLeadersRequest::Topic> all_partitions(const Edge& edge) {
  std::vector<ElectLeadersRequest::Topic> all;
  for (const auto& [name, id] : edge.topics) {
    all.push_back({name});
    for (std::int32_t i = 0; i < std::ssize(edge.config.topics[index(id)].assignment); ++i)
      all.back().partitions.push_back(i);
  }
  return all;
}

// A request for all partitions gets rows only for those that need an election.
ElectLeadersResponse start_elections(Edge& edge, const ElectLeadersRequest& request, ErrorCode refusal) {
  ElectLeadersResponse response{0, refusal};
  const bool is_unclean = request.election_type == 1;
  std::set<model::PartitionId> wanted;
  for (const ElectLeadersRequest::Topic& topic : request.topic_partitions.value_or(all_partitions(edge))) {
    auto& rows =
        response.replica_election_results.emplace_back(ElectLeadersResponse::Topic{topic.topic}).partition_result;
    for (const std::int32_t number : topic.partitions) {
      const ErrorCode error =
          refusal == ErrorCode::none ? obstacle_to_electing(edge, topic.topic, number, is_unclean) : refusal;
      if (!request.topic_partitions &&
          (error == ErrorCode::election_not_needed || error == ErrorCode::unknown_topic_or_partition))
        continue;
      rows.push_back({number, error == ErrorCode::none ? ErrorCode::request_timed_out : error});
      if (error == ErrorCode::none) wanted.insert(edge.find_partition(topic.topic, {}, number).value());
    }
  }
  for (const model::PartitionId partition : wanted)
    edge.cluster.add_input({.kind = sim::SessionInput::Kind::elect, .partition = partition, .is_unclean = is_unclean});
  return response;
}

Exchange pursue_election(Edge& edge, const std::shared_ptr<Election>& shared, model::Duration pause) {
  const auto look = [&edge, shared](const model::DescribeResponse& view) {
    auto& [caller, request, deadline, response] = *shared;
    const bool is_over = edge.cluster.elapsed() >= deadline, forwards = can_forward(edge, caller.broker);
    if (!forwards && !is_over) return pursue_election(edge, shared, kForwardInterval);
    if (!response) {
      ErrorCode refusal = forwards ? ErrorCode::none : ErrorCode::request_timed_out;
      if (view.controller != caller.broker) refusal = ErrorCode::not_controller;
      if (request.election_type != 0 && request.election_type != 1) refusal = ErrorCode::invalid_request;
      response = start_elections(edge, request, refusal);
    }
    bool waits = false;
    for (ElectLeadersResponse::Topic& topic : response->replica_election_results) {
      for (ElectLeadersResponse::Partition& row : topic.partition_result) {
        if (row.error_code != ErrorCode::request_timed_out || !forwards) continue;
        const ErrorCode error = obstacle_to_electing(edge, topic.topic, row.partition_id, request.election_type == 1);
        waits = waits || error == ErrorCode::none;
        if (error != ErrorCode::none)
          row.error_code = error == ErrorCode::election_not_needed ? ErrorCode::none : error;
      }
    }
    return waits && !is_over ? pursue_election(edge, shared, kForwardInterval) : reply(caller, *response);
  };
  return with_view({}, look, pause);
}

// Kafka's nodes share one range of ids, so c1 is 1001 unless the scenario gives the controllers their ids.
std::int32_t id_in_quorum(const Edge& edge, model::NodeId node) {
  return edge.node_id(node) + (edge.config.is_controller(node) && edge.config.controller_ids.empty() ? 1'000 : 0);
}

// LeaderState.describeQuorum
DescribeQuorumResponse::Partition described_quorum(const Edge& edge) {
  const sim::World& world = edge.cluster.world();
  const model::NodeId id = world.controller();
  const model::RaftMemory& memory = *member_of(world.nodes()[static_cast<std::size_t>(id)]).memory;
  const auto& leader = std::get<model::Leader>(memory.state);
  const std::int64_t local_us = world.clock_of(id).shows_us(world.now().us);
  const auto described = [&](const model::VoterProgress& progress) {
    const auto timestamp = [&](model::Instant at) -> std::int64_t {
      if (progress.voter.node == id) at = {local_us};
      return at == model::kNever ? -1
                                 : edge.settings.opened_ms + (edge.cluster.elapsed().us - (local_us - at.us)) / 1'000;
    };
    Uuid directory{};
    if (progress.voter.directory != 0)
      directory = {'d',
                   'i',
                   's',
                   'k',
                   static_cast<std::uint8_t>(progress.voter.node),
                   static_cast<std::uint8_t>(progress.voter.directory)};
    return DescribeQuorumResponse::Replica{id_in_quorum(edge, progress.voter.node), directory, progress.end,
                                           timestamp(progress.last_fetch), timestamp(progress.last_caught_up)};
  };
  DescribeQuorumResponse::Partition row{
      0, ErrorCode::none, "", id_in_quorum(edge, id), memory.epoch, memory.high_watermark};
  for (const model::VoterProgress& voter : leader.voters) row.current_voters.push_back(described(voter));
  for (const model::VoterProgress& observer : leader.observers) row.observers.push_back(described(observer));
  return row;
}

Exchange await_quorum(Edge& edge, const Caller& caller, model::Duration deadline, model::Duration pause) {
  const auto look = [&edge, caller, deadline](const model::DescribeResponse&) {
    if (can_forward(edge, caller.broker))
      return reply(caller,
                   DescribeQuorumResponse{ErrorCode::none, "", {{"__cluster_metadata", {described_quorum(edge)}}}});
    if (edge.cluster.elapsed() < deadline) return await_quorum(edge, caller, deadline, kForwardInterval);
    return reply(caller, DescribeQuorumResponse{ErrorCode::request_timed_out});
  };
  return with_view({}, look, pause);
}

}  // namespace

Exchange translate(Edge& edge, const Caller& caller, const ElectLeadersRequest& request) {
  const model::Duration deadline = edge.cluster.elapsed() + timeout_of(request.timeout_ms);
  return pursue_election(edge, std::make_shared<Election>(Election{caller, request, deadline}), {});
}

Exchange translate(Edge& edge, const Caller& caller, const DescribeQuorumRequest& request) {
  if (request.topics.size() == 1 && request.topics[0].topic_name == "__cluster_metadata" &&
      request.topics[0].partitions == std::vector{0})
    return await_quorum(edge, caller, edge.cluster.elapsed() + kForwardTimeout, {});
  DescribeQuorumResponse response;
  for (const DescribeQuorumRequest::Topic& topic : request.topics) {
    response.topics.push_back({topic.topic_name});
    for (const std::int32_t number : topic.partitions)
      response.topics.back().partitions.push_back({number, ErrorCode::unknown_topic_or_partition});
  }
  return after_round_trip(reply(caller, std::move(response)));
}

}  // namespace wire
