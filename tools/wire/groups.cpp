// Translates the requests of consumer groups.
#include <fmt/format.h>

#if __has_include(<utf8cpp/utf8.h>)
#include <utf8cpp/utf8.h>
#else
#include <utf8.h>
#endif

#include <algorithm>

#include "scenarios/json/text_parts.h"
#include "scenarios/plan/session.h"
#include "tools/wire/edge.h"

namespace wire {
namespace {

constexpr ErrorCode kOffsetMetadataTooLarge{12};
constexpr std::size_t kCommitMetadataMax = 4'096;  // offset.metadata.max.bytes
constexpr std::int16_t kJoinWithMemberId = 4;      // the first version that knows member_id_required (KIP-394)
constexpr std::int16_t kJoinWithSkip = 9, kCommitWithGroupNotFound = 9;  // versions

// As Java counts the characters of UTF-8 text.
std::size_t utf16_length(std::string_view text) { return utf8::utf8to16(utf8::replace_invalid(text)).size(); }

// Returns nullopt if the group is refused.
std::optional<model::GroupSender> sender_of(Edge& edge, const std::string& name,
                                            model::Generation generation = model::kNoGeneration,
                                            const std::string& member = "",
                                            const std::optional<std::string>& instance = std::nullopt) {
  model::RealGroup group = scenarios::real_group(edge.config, name);
  if (!edge.strings.groups.contains(name)) {
    if (!name.empty() && std::ranges::count(edge.config.consumers, name, &model::ConsumerConfig::group_id) > 0) {
      edge.refuse(fmt::format(R"(the group "{}" has modelled members; choose another group.id)", name));
      return std::nullopt;
    }
    if (edge.strings.groups.size() == sim::kGroupsMax) {
      edge.reach_limit(fmt::format("{} groups", sim::kGroupsMax));
      return std::nullopt;
    }
    group.name.resize(std::min(name.size(), kNameBytesMax));
    edge.strings.groups[name] = edge.cluster.add_group(group);
  }
  return model::GroupSender{group.offsets, edge.strings.groups[name], generation, member_named(edge, member),
                            token_of(edge, instance.value_or(""))};
}

// `asked_id` is the member id of the client's request.
Exchange join_group(Edge& edge, const Caller& caller, model::JoinGroupRequest join, const std::string& asked_id) {
  return {{join}, [&edge, caller, join, asked_id](const Exchange::Answers& answers) mutable {
            const auto& answer = std::get<model::JoinGroupResponse>(answers.front());
            if (answer.member != model::MemberId{}) join.from.member = answer.member;
            if (answer.error == ErrorCode::member_id_required && caller.header.api_version < kJoinWithMemberId)
              return join_group(edge, caller, join, asked_id);
            JoinGroupResponse response{
                .error_code = answer.error, .generation_id = answer.generation, .member_id = asked_id};
            const std::string& name =
                join.from.group_instance_id.empty() ? join.client_id : join.from.group_instance_id;
            if (asked_id.empty()) response.member_id = member_text(text_of_token(edge, name), join.from.member);
            if (answer.error != ErrorCode::none) return reply(caller, std::move(response));
            const GroupProtocol protocol = protocol_of_token(edge, answer.protocol);
            response.protocol_type = protocol.type;
            response.protocol_name = protocol.name;
            const bool replaces_leader = answer.leader == model::MemberId{};
            response.skip_assignment = replaces_leader && caller.header.api_version >= kJoinWithSkip;
            response.leader = member_text(text_of_token(edge, answer.leader_name),
                                          replaces_leader ? answer.replaced_leader : answer.leader);
            if (answer.leader != answer.member && !response.skip_assignment) return reply(caller, std::move(response));
            response.leader = response.member_id;
            for (const model::MemberMetadata& member : answer.members) {
              const MemberTexts texts = texts_of_member(edge, member, answer.protocol);
              response.members.push_back({texts.member_id, texts.group_instance_id, texts.metadata});
            }
            return reply(caller, std::move(response));
          }};
}

OffsetFetchResponse::Partition committed_row(const Edge& edge, const model::CommittedOffset& stored) {
  return {edge.config.partitions[index(stored.partition)].number, stored.offset, stored.leader_epoch,
          stored.metadata == 0 ? "" : text_of_token(edge, std::to_string(stored.metadata))};
}

OffsetFetchResponse::Group committed_offsets(Edge& edge, const OffsetFetchRequest::Group& asked,
                                             const model::OffsetFetchResponse& answer) {
  OffsetFetchResponse::Group found{asked.group_id, {}, answer.error};
  if (!asked.topics) {
    for (const model::CommittedOffset& stored : answer.offsets) {
      if (edge.deleted.contains(edge.config.partitions[index(stored.partition)].topic)) continue;
      const Uuid topic = uuid_of(edge.config.partitions[index(stored.partition)].topic);
      if (found.topics.empty() || found.topics.back().topic_id != topic)
        found.topics.push_back({edge.config.topic_of(stored.partition).name, topic});
      found.topics.back().partitions.push_back(committed_row(edge, stored));
    }
    return found;
  }
  for (const OffsetFetchRequest::Topic& topic : *asked.topics) {
    auto& rows = found.topics.emplace_back(OffsetFetchResponse::Topic{topic.name, topic.topic_id}).partitions;
    for (const std::int32_t number : topic.partition_indexes) {
      rows.push_back({number, model::kUnknownOffset, model::kNoEpoch, "", answer.error});
      const auto partition = edge.find_partition(topic.name, topic.topic_id, number);
      if (error_of_unknown(edge, topic.name, topic.topic_id) == kUnknownTopicId)
        rows.back().error_code = kUnknownTopicId;
      if (!partition) continue;
      const auto stored = std::ranges::lower_bound(answer.offsets, *partition, {}, &model::CommittedOffset::partition);
      if (stored != answer.offsets.end() && stored->partition == partition) rows.back() = committed_row(edge, *stored);
    }
  }
  return found;
}

}  // namespace

Exchange translate(Edge& edge, const Caller& caller, const FindCoordinatorRequest& request) {
  Exchange exchange;
  FindCoordinatorResponse response;
  for (const std::string& key : request.coordinator_keys) {
    response.coordinators.push_back({key, -1, "", -1, ErrorCode::unsupported_version});
    std::optional<std::string>& message = response.coordinators.back().error_message;
    if (request.key_type != 0) {
      message = edge.refuse(request.key_type == 1 ? kNoTransactions : "share groups are not simulated");
      continue;
    }
    if (edge.config.unmet_offsets_replicas > 0)
      message = edge.refuse(
          "no group has a coordinator, because offsets.topic.replication.factor exceeds the number of brokers");
    exchange.requests.emplace_back(model::FindCoordinatorRequest{scenarios::real_group(edge.config, key).offsets});
  }
  exchange.then = [&edge, caller, response,
                   asked = exchange.requests.size()](const Exchange::Answers& answers) mutable {
    for (std::size_t i = 0; i < asked; ++i) {
      const auto& answer = std::get<model::FindCoordinatorResponse>(answers[i]);
      FindCoordinatorResponse::Coordinator& row = response.coordinators[i];
      row.error_code = answer.error;
      if (answer.error != ErrorCode::none) continue;
      const NodeEndpoint endpoint = edge.endpoint(answer.coordinator);
      row = {row.key, endpoint.node_id, endpoint.host, endpoint.port};
    }
    return reply(caller, std::move(response));
  };
  return exchange;
}

Exchange translate(Edge& edge, const Caller& caller, const JoinGroupRequest& request) {
  const auto from =
      sender_of(edge, request.group_id, model::kNoGeneration, request.member_id, request.group_instance_id);
  if (!from || request.group_id.empty()) return after_round_trip(reply(caller, JoinGroupResponse{0, kInvalidGroupId}));
  if (request.protocols.empty() || request.protocol_type.empty())
    return after_round_trip(reply(caller, JoinGroupResponse{0, ErrorCode::inconsistent_group_protocol}));
  model::JoinGroupRequest join{*from, timeout_of(request.session_timeout_ms), timeout_of(request.rebalance_timeout_ms)};
  std::string all;
  for (const JoinGroupRequest::Protocol& protocol : request.protocols) {
    join.protocols.push_back(token_of_protocol(edge, {request.protocol_type, protocol.name}));
    all += fmt::format("{}={} ", join.protocols.back(), token_of(edge, protocol.metadata));
  }
  join.subscription = token_of(edge, all);
  for (std::size_t i = 0; i < join.protocols.size(); ++i)
    edge.strings.subscribed[{join.subscription, join.protocols[i]}] = token_of(edge, request.protocols[i].metadata);
  join.client_id = token_of(edge, caller.header.client_id);
  return join_group(edge, caller, std::move(join), request.member_id);
}

Exchange translate(Edge& edge, const Caller& caller, const SyncGroupRequest& request) {
  SyncGroupResponse response{0, kInvalidGroupId};
  const auto from =
      sender_of(edge, request.group_id, request.generation_id, request.member_id, request.group_instance_id);
  if (!from || request.group_id.empty()) return after_round_trip(reply(caller, response));
  model::SyncGroupRequest sync{*from};
  if (request.protocol_type && request.protocol_name)
    sync.protocol = token_of_protocol(edge, {*request.protocol_type, *request.protocol_name});
  for (const SyncGroupRequest::Assignment& given : request.assignments)
    sync.assignments.push_back({member_named(edge, given.member_id), token_of(edge, given.assignment)});
  return {{std::move(sync)}, [&edge, caller, response](const Exchange::Answers& answers) mutable {
            const auto& answer = std::get<model::SyncGroupResponse>(answers.front());
            response.error_code = answer.error;
            response.assignment = text_of_token(edge, answer.assignment);
            if (answer.error == ErrorCode::none) {
              response.protocol_type = protocol_of_token(edge, answer.protocol).type;
              response.protocol_name = protocol_of_token(edge, answer.protocol).name;
            }
            return reply(caller, std::move(response));
          }};
}

Exchange translate(Edge& edge, const Caller& caller, const HeartbeatRequest& request) {
  const auto from =
      sender_of(edge, request.group_id, request.generation_id, request.member_id, request.group_instance_id);
  if (!from || request.group_id.empty()) return after_round_trip(reply(caller, HeartbeatResponse{0, kInvalidGroupId}));
  return {{model::HeartbeatRequest{*from}}, [caller](const Exchange::Answers& answers) {
            return reply(caller, HeartbeatResponse{0, std::get<model::HeartbeatResponse>(answers.front()).error});
          }};
}

Exchange translate(Edge& edge, const Caller& caller, const LeaveGroupRequest& request) {
  Exchange exchange;
  LeaveGroupResponse response;
  for (const LeaveGroupRequest::Member& member : request.members) {
    const auto from =
        sender_of(edge, request.group_id, model::kNoGeneration, member.member_id, member.group_instance_id);
    if (!from || request.group_id.empty())
      return after_round_trip(reply(caller, LeaveGroupResponse{0, kInvalidGroupId}));
    exchange.requests.emplace_back(model::LeaveGroupRequest{*from});
    response.members.push_back({member.member_id, member.group_instance_id});
  }
  exchange.then = [caller, response](const Exchange::Answers& answers) mutable {
    for (std::size_t i = 0; i < response.members.size(); ++i) {
      const ErrorCode error = response.members[i].error_code = std::get<model::LeaveGroupResponse>(answers[i]).error;
      if (error == ErrorCode::not_coordinator) response.error_code = error;
    }
    return reply(caller, std::move(response));
  };
  return exchange;
}

Exchange translate(Edge& edge, const Caller& caller, const OffsetCommitRequest& request) {
  const auto from = sender_of(edge, request.group_id, request.generation_id_or_member_epoch, request.member_id,
                              request.group_instance_id);
  model::OffsetCommitRequest commit{from.value_or(model::GroupSender{})};
  OffsetCommitResponse response;
  for (const OffsetCommitRequest::Topic& topic : request.topics) {
    auto& rows = response.topics.emplace_back(OffsetCommitResponse::Topic{topic.name, topic.topic_id}).partitions;
    for (const OffsetCommitRequest::Partition& asked : topic.partitions) {
      const auto partition = edge.find_partition(topic.name, topic.topic_id, asked.partition_index);
      const std::string metadata = asked.committed_metadata.value_or("");
      rows.push_back(
          {asked.partition_index, from ? error_of_unknown(edge, topic.name, topic.topic_id) : kInvalidGroupId});
      if (!from || !partition) continue;
      rows.back().error_code = utf16_length(metadata) > kCommitMetadataMax ? kOffsetMetadataTooLarge : ErrorCode::none;
      if (rows.back().error_code != ErrorCode::none) continue;
      commit.offsets.push_back({*partition, asked.committed_leader_epoch, asked.committed_offset,
                                scenarios::whole_number<std::int32_t>(token_of(edge, metadata)).value_or(0)});
    }
  }
  if (commit.offsets.empty()) return after_round_trip(reply(caller, std::move(response)));
  return {{std::move(commit)}, [caller, response](const Exchange::Answers& answers) mutable {
            const auto& answer = std::get<model::OffsetCommitResponse>(answers.front());
            const ErrorCode no_group =
                caller.header.api_version < kCommitWithGroupNotFound ? ErrorCode::illegal_generation : kGroupIdNotFound;
            for (OffsetCommitResponse::Topic& topic : response.topics) {
              for (OffsetCommitResponse::Partition& row : topic.partitions) {
                if (row.error_code == ErrorCode::none) row.error_code = answer.lacks_group ? no_group : answer.error;
              }
            }
            return reply(caller, std::move(response));
          }};
}

Exchange translate(Edge& edge, const Caller& caller, const OffsetFetchRequest& request) {
  Exchange exchange;
  for (const OffsetFetchRequest::Group& group : request.groups) {
    if (const auto from = sender_of(edge, group.group_id))
      exchange.requests.emplace_back(model::OffsetFetchRequest{*from});
  }
  exchange.then = [&edge, caller, request](const Exchange::Answers& answers) {
    OffsetFetchResponse response;
    auto answer = answers.begin();
    for (const OffsetFetchRequest::Group& asked : request.groups) {
      const auto group = edge.strings.groups.find(asked.group_id);
      response.groups.push_back(group == edge.strings.groups.end()
                                    ? committed_offsets(edge, asked, {kInvalidGroupId})
                                    : committed_offsets(edge, asked, std::get<model::OffsetFetchResponse>(*answer++)));
    }
    return reply(caller, std::move(response));
  };
  return exchange;
}

}  // namespace wire
