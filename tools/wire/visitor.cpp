#include "tools/wire/visitor.h"

#include <fmt/format.h>

#include <algorithm>

#include "tools/wire/protocol/bytes.h"

namespace wire {
namespace {

// Assignors sort the members, so this one gets a partition even if there is only one.
constexpr const char* kVisitorId = "0-fencepost-drill";
constexpr model::Duration kVisitorHeartbeat = model::milliseconds(250);

// Reads a ConsumerProtocolSubscription. The user data of a sticky assignor only lists the member's partitions.
bool needs_only_topics(const JoinGroupRequest::Protocol& protocol) {
  ByteReader subscription(protocol.metadata);
  subscription.integer(2);  // version
  for (std::int64_t topics = subscription.integer(4); topics > 0 && !subscription.failed(); --topics)
    subscription.take(subscription.integer(2));
  const std::int64_t user_data = subscription.integer(4);
  return !subscription.failed() &&
         (user_data <= 0 || protocol.name == "sticky" || protocol.name == "cooperative-sticky");
}

// Reads a ConsumerProtocolAssignment.
std::set<std::string> assigned_partitions(std::string_view bytes) {
  std::set<std::string> names;
  ByteReader assignment(bytes);
  assignment.integer(2);  // version
  for (std::int64_t topics = assignment.integer(4); topics > 0 && !assignment.failed(); --topics) {
    const std::string_view topic = assignment.take(assignment.integer(2));
    for (std::int64_t partitions = assignment.integer(4); partitions > 0 && !assignment.failed(); --partitions)
      names.insert(fmt::format("{}-{}", topic, assignment.integer(4)));
  }
  if (assignment.failed()) names.clear();
  return names;
}

}  // namespace

bool takes_visitor(const GroupActivity& group) {
  return group.first_join && group.first_join->protocol_type == "consumer" &&
         std::ranges::all_of(group.first_join->protocols, needs_only_topics);
}

Visitor::Visitor(LiveCluster& cluster, Gateway& gateway, model::GroupId group, model::Duration stay)
    : cluster_(cluster),
      gateway_(gateway),
      group_(group),
      stay_(stay),
      join_(gateway.activity().groups.at(group).first_join.value()) {
  join_.member_id.clear();
  join_.group_instance_id.reset();
  const model::PartitionState* state = cluster.world().partition_state(gateway.activity().groups.at(group).offsets);
  if (state == nullptr || state->leader == model::kNoNode) return;
  connection_ = gateway.open(state->leader);
  ask(ApiKey::join_group, join_);
}

// Every release since 0.11 has these versions.
void Visitor::ask(ApiKey api, Request request) {
  asked_ = {api, static_cast<std::int16_t>(api == ApiKey::join_group ? 2 : 1), asked_.correlation_id + 1, kVisitorId};
  if (connection_) gateway_.receive(*connection_, encode_request(asked_, std::move(request)));
}

void Visitor::leave() { ask(ApiKey::leave_group, LeaveGroupRequest{join_.group_id, {{join_.member_id}}}); }

void Visitor::take(const Response& response) {
  const sim::Time now = cluster_.world().now();
  if (const auto* joined = std::get_if<JoinGroupResponse>(&response)) {
    if (joined->error_code != ErrorCode::none) return leave();
    join_.member_id = joined->member_id;
    generation_ = joined->generation_id;
    // The application has dropped out of the group, and the visitor has no assignor.
    if (joined->leader == joined->member_id) return leave();
    return ask(ApiKey::sync_group, SyncGroupRequest{join_.group_id, generation_, join_.member_id});
  }
  if (std::holds_alternative<LeaveGroupResponse>(response))
    return gateway_.close(std::exchange(connection_, std::nullopt).value());
  const auto* synced = std::get_if<SyncGroupResponse>(&response);
  const ErrorCode error = synced != nullptr ? synced->error_code : std::get<HeartbeatResponse>(response).error_code;
  leave_at_ = leave_at_.value_or(now + stay_);
  if (now >= *leave_at_ || (error != ErrorCode::none && error != ErrorCode::rebalance_in_progress)) return leave();
  if (error != ErrorCode::none) return ask(ApiKey::join_group, join_);
  if (synced != nullptr) owned_[generation_] = assigned_partitions(synced->assignment);
  heartbeat_at_ = now + kVisitorHeartbeat;
}

void Visitor::proceed(std::vector<Output>& outputs) {
  const auto is_own = [&](const Output& output) { return output.connection == connection_; };
  std::vector<Output> own;
  std::ranges::copy_if(outputs, std::back_inserter(own), is_own);
  std::erase_if(outputs, is_own);
  for (const Output& output : own) {
    if (output.closes) return connection_.reset();
    gateway_.on_sent(output.connection, output.bytes.size());
    take(decode_response(asked_, std::string_view(output.bytes).substr(4)).value());
  }
  if (!heartbeat_at_ || cluster_.world().now() < *heartbeat_at_) return;
  heartbeat_at_.reset();
  ask(ApiKey::heartbeat, HeartbeatRequest{join_.group_id, generation_, join_.member_id});
}

std::int64_t Visitor::stale_commits() const {
  std::map<std::pair<std::int32_t, model::PartitionId>, model::Offset> highest;  // by generation
  std::int64_t count = 0;
  for (const sim::SessionInput& input : cluster_.session().inputs) {
    const auto* commit = std::get_if<model::OffsetCommitRequest>(&input.request);
    if (commit == nullptr || commit->from.group != group_) continue;
    const auto owned = owned_.find(commit->from.generation);
    if (owned == owned_.end()) continue;
    bool is_stale = false;
    for (const model::CommittedOffset& offset : commit->offsets) {
      if (!owned->second.contains(cluster_.plan().config.name_of(offset.partition))) continue;
      const auto [known, is_first] = highest.try_emplace({owned->first, offset.partition}, offset.offset);
      is_stale |= !is_first && offset.offset <= known->second;
      known->second = std::max(known->second, offset.offset);
    }
    count += is_stale ? 1 : 0;
  }
  return count;
}

}  // namespace wire
