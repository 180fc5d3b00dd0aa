#include "sim/kernel/delays.h"

#include <algorithm>
#include <array>
#include <type_traits>

namespace sim {
namespace {

enum class ServerWork : std::uint8_t { none, request, zookeeper, control, light_control, quorum };

template <typename T>
constexpr ServerWork work_of() {
  using namespace model;
  if constexpr (std::is_same_v<T, LeaderAndIsrRequest> || std::is_same_v<T, StopReplicaRequest>) {
    return ServerWork::control;
  } else if constexpr (std::is_same_v<T, UpdateMetadataRequest> || std::is_same_v<T, BrokerHeartbeatRequest>) {
    // A heartbeat passes an event queue on either side. Its period is that much longer than the interval, which after a
    // minute decides whether one more came before a crash.
    return ServerWork::light_control;
  } else if constexpr (std::is_same_v<T, ZkRequest>) {
    return ServerWork::zookeeper;
  } else if constexpr (std::is_same_v<T, VoteRequest> || std::is_same_v<T, VoteResponse> ||
                       std::is_same_v<T, BeginQuorumEpochRequest> || std::is_same_v<T, QuorumFetchResponse> ||
                       std::is_same_v<T, FetchSnapshotResponse>) {
    return ServerWork::quorum;
  } else if constexpr (std::is_same_v<T, ZkResponse> || std::is_same_v<T, ZkEvent>) {
    return ServerWork::request;  // ZooKeeper's client hands them to Kafka's threads
  } else if constexpr (std::is_same_v<T, FetchResponse> || std::is_same_v<T, ProduceResponse> ||
                       std::is_same_v<T, ZkConnectResponse> || std::is_same_v<T, ZkPong> ||
                       std::is_same_v<T, ControlResponse> || std::is_same_v<T, AlterPartitionResponse> ||
                       std::is_same_v<T, ControlledShutdownResponse> ||
                       std::is_same_v<T, OffsetsForLeaderEpochResponse> || std::is_same_v<T, ListOffsetsResponse> ||
                       std::is_same_v<T, MetadataResponse> || std::is_same_v<T, InitProducerIdResponse> ||
                       std::is_same_v<T, BrokerRegistrationResponse> || std::is_same_v<T, BrokerHeartbeatResponse> ||
                       std::is_same_v<T, FindCoordinatorResponse> || std::is_same_v<T, JoinGroupResponse> ||
                       std::is_same_v<T, OffsetCommitResponse> || std::is_same_v<T, AssignReplicasToDirsResponse> ||
                       std::is_same_v<T, ApiVersionsResponse> || std::is_same_v<T, OffsetFetchResponse> ||
                       std::is_same_v<T, SyncGroupResponse> || std::is_same_v<T, HeartbeatResponse> ||
                       std::is_same_v<T, LeaveGroupResponse> || std::is_same_v<T, DescribeResponse>) {
    return ServerWork::none;
  } else {
    return ServerWork::request;
  }
}

template <typename... T>
constexpr std::array<ServerWork, sizeof...(T)> work_by_body(const std::variant<T...>*) {
  return {work_of<T>()...};
}
constexpr auto kWork = work_by_body(static_cast<const model::Body*>(nullptr));

bool writes(const model::ZkRequest& request) {
  using model::ZkOpType;
  if (request.multi) return true;
  return std::any_of(request.ops.begin(), request.ops.end(), [](const model::ZkOp& op) {
    return op.type == ZkOpType::create || op.type == ZkOpType::remove || op.type == ZkOpType::set ||
           op.type == ZkOpType::close_session;
  });
}

// A member of the quorum writes down its epoch, leader and vote before it says anything in that state, and a voter
// flushes what it has fetched before it fetches again. A pre-vote binds nobody.
bool writes_quorum(const model::Body& body) {
  if (const auto* vote = std::get_if<model::VoteRequest>(&body)) return !vote->pre_vote;
  if (const auto* vote = std::get_if<model::VoteResponse>(&body)) return vote->granted;
  if (const auto* fetched = std::get_if<model::QuorumFetchResponse>(&body)) return !fetched->records.empty();
  if (const auto* fetched = std::get_if<model::FetchSnapshotResponse>(&body)) return !fetched->snapshot.empty();
  return std::holds_alternative<model::BeginQuorumEpochRequest>(body);
}

}  // namespace

[[gnu::noinline]] bool is_written(const model::Body& body) {
  if (const auto* request = std::get_if<model::ZkRequest>(&body)) return writes(*request);
  // A new session is a transaction, one that is taken up again is not.
  if (const auto* connect = std::get_if<model::ZkConnectRequest>(&body)) return connect->session == 0;
  if (const auto* sync = std::get_if<model::SyncGroupRequest>(&body)) return !sync->assignments.empty();
  if (std::holds_alternative<model::OffsetCommitRequest>(body)) return true;
  if (std::holds_alternative<model::ProduceRequest>(body) || writes_quorum(body)) return true;
  const auto* fetched = std::get_if<model::FetchResponse>(&body);
  return fetched != nullptr && std::any_of(fetched->partitions.begin(), fetched->partitions.end(),
                                           [](const model::FetchData& data) { return !data.records.empty(); });
}

namespace {

// What a request costs for the partitions that are not modelled.
std::int64_t others_us(const LinkSettings& links, const model::Body& body) {
  if (const auto* request = std::get_if<model::LeaderAndIsrRequest>(&body))
    return links.control_per_partition.us * request->other_partitions;
  if (const auto* request = std::get_if<model::UpdateMetadataRequest>(&body))
    return links.control_per_partition.us * request->other_partitions;
  return 0;
}

[[gnu::noinline]] std::int64_t draw_work_us(const LinkSettings& links, const model::Body& body, Dice& dice) {
  switch (kWork[body.index()]) {
    case ServerWork::none:
      return 0;
    case ServerWork::request:
      break;
    case ServerWork::zookeeper:
      if (writes(std::get<model::ZkRequest>(body))) return dice.range(links.zk_write_min.us, links.zk_write_max.us);
      break;
    case ServerWork::quorum:
      if (writes_quorum(body)) return dice.range(links.zk_write_min.us, links.zk_write_max.us);
      break;
    case ServerWork::control:
      return dice.range(links.control_min.us, links.control_max.us) + others_us(links, body);
    case ServerWork::light_control:
      return dice.range(links.control_min.us / 4, links.control_max.us / 4) + others_us(links, body);
  }
  return dice.range(links.request_min.us, links.request_max.us);
}

}  // namespace

std::int64_t draw_processing_us(const LinkSettings& links, const model::Body& body, Dice& dice) {
  const ServerWork work = kWork[body.index()];
  if (work == ServerWork::request) return dice.range(links.request_min.us, links.request_max.us);
  return work == ServerWork::none ? 0 : draw_work_us(links, body, dice);
}

std::int64_t stall_left_us(const LinkSettings& links, std::uint64_t key, std::int64_t now_us) {
  const std::uint64_t shifted = static_cast<std::uint64_t>(now_us) + key;
  constexpr auto kPeriod = static_cast<std::uint64_t>(kStallPeriodUs);
  Dice dice(mix(shifted / kPeriod));
  const std::int64_t begins = dice.range(0, kStallPeriodUs - links.stall_max.us);
  const std::int64_t elapsed = static_cast<std::int64_t>(shifted % kPeriod) - begins;
  if (elapsed < 0 || elapsed >= links.stall_max.us) [[likely]]
    return 0;
  return std::max<std::int64_t>(dice.range(0, links.stall_max.us) - elapsed, 0);
}

}  // namespace sim
