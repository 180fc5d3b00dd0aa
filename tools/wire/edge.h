// Translates Kafka's requests into the model's messages, and the model's answers back. The edge validates, stores bytes
// and refuses what the model lacks. Every other decision is that of the asked broker.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/node.h"
#include "tools/wire/batch_store.h"
#include "tools/wire/configs.h"
#include "tools/wire/group_strings.h"
#include "tools/wire/live_cluster.h"
#include "tools/wire/protocol/codec.h"
#include "tools/wire/writers.h"

namespace wire {

inline constexpr std::string_view kLoopback = "127.0.0.1";
// The output and the saved session keep this much of a name that a client has chosen.
inline constexpr std::size_t kNameBytesMax = 250;

struct EdgeSettings {
  std::vector<std::uint16_t> ports{};  // of broker 1, 2, ...
  std::int64_t opened_ms = 0;          // when the ports opened, in milliseconds since 1970
  std::int64_t stored_bytes_max = 2'000'000'000;
  NewTopics new_topics{};
  std::vector<std::string> fed_lines{};  // the values of the feed's records; empty: their numbers
};

// What a topic's settings ask of a record.
struct RecordRules {
  bool needs_keys = false, has_append_times = false;
  std::int64_t after_max_ms = 0, before_max_ms = 0;
};

struct Caller {
  RequestHeader header{};
  model::NodeId broker{};
  std::uint32_t connection = 0;
  std::uint64_t request = 0;  // counts the requests of all connections
};

// What remains to be done for one request. `requests` go to the broker, and `then` gets their answers. An exchange
// without `then` is over, and the client gets `frame`. One with `then` but without requests asks for ApiVersions.
struct Exchange {
  using Answers = std::vector<model::Body>;
  std::vector<model::Body> requests{};
  std::function<Exchange(const Answers&)> then{};
  std::vector<model::Duration> ages{};  // as in sim::SessionInput
  Bytes frame{};
  bool closes = false;      // the connection, after the frame
  model::Duration pause{};  // before the requests are sent
};

struct Edge {
  Edge(LiveCluster& live, EdgeSettings chosen);  // the cluster outlives it

  LiveCluster& cluster;
  const model::ClusterConfig& config;
  EdgeSettings settings;
  model::Release release;
  std::vector<OfferedApi> offered;
  const std::set<model::TopicId>& deleted;             // the model still has them, but clients do not see them
  std::vector<std::string> topic_names;                // by id, as clients know them; the plan may rename a deleted one
  std::map<std::string, model::TopicId> topics;        // except deleted ones; only the model knows whether they exist
  std::map<std::string, Configs> own_configs;          // as each topic was declared or created
  std::map<model::TopicId, model::Duration> creating;  // until when a request keeps asking the controller
  std::map<std::string, bool> missing_topics;          // clients have asked for them; true: to write or read
  std::map<model::NodeId, ConfigRows> known_configs;
  std::map<std::pair<model::NodeId, model::TopicId>, RecordRules> record_rules;
  Writers writers;
  BatchStore batches;
  GroupStrings strings;
  std::int64_t stored_bytes = 0, producer_ids = 0;

  // Lists the sentence once in the session's output. Returns it as an error message for the client.
  // refuse() makes the session vacuous. name_refusal() is for what Kafka refuses too, or what a client does without.
  std::string refuse(const std::string& sentence) { return list({sentence, true}); }
  std::string name_refusal(const std::string& sentence) { return list({sentence, false}); }
  std::string list(sim::Refusal refusal);
  // The session ends as soon as possible.
  void reach_limit(const std::string& limit);
  void count_stored(std::size_t bytes);

  const ConfigRows& configs_of_broker(model::NodeId broker);
  void index_topics();  // after the plan has changed
  void hide_topic(model::TopicId topic);
  void note_missing(const std::string& topic, bool is_needed);

  // A request has either the name or the id. Neither finds a deleted topic.
  std::optional<model::TopicId> find_topic(const std::string& name, const Uuid& id = {});
  std::optional<model::PartitionId> find_partition(const std::string& name, const Uuid& id, std::int32_t number);
  // For a write or a read: the session is vacuous if the partition has never existed.
  std::optional<model::PartitionId> need_partition(const std::string& name, const Uuid& id, std::int32_t number);
  std::int64_t now_ms() const { return settings.opened_ms + cluster.elapsed().us / 1'000; }  // since 1970
  std::int32_t node_id(model::NodeId broker) const { return broker == model::kNoNode ? -1 : config.kafka_id(broker); }
  NodeEndpoint endpoint(model::NodeId broker) const;
  // For what the model's answers lack. Read it only when that node has just answered.
  template <typename Node>
  const Node& node(model::NodeId id) const {
    return std::get<Node>(cluster.world().nodes()[static_cast<std::size_t>(id)]);
  }
  // KIP-951. The codec leaves the hint out of older versions.
  LeaderIdAndEpoch hint(model::NodeId leader, model::LeaderEpoch epoch, std::vector<NodeEndpoint>& endpoints) const;
};

inline constexpr ErrorCode kInvalidTopic{17}, kInvalidGroupId{24}, kPolicyViolation{44}, kGroupIdNotFound{69},
    kUnknownTopicId{100};
// The error for a partition that find_partition() does not know.
ErrorCode error_of_unknown(Edge& edge, const std::string& name, const Uuid& id);

Uuid uuid_of(model::TopicId topic);
// Lists the topics that clients have asked for in vain until the end.
void name_missing_topics(Edge& edge);
inline model::Duration timeout_of(std::int32_t ms) { return model::milliseconds(std::max(ms, 0)); }
inline constexpr const char* kNoTransactions = "transactions are not simulated; remove transactional.id";

// Ends an exchange.
Exchange reply(const Caller& caller, Response response);
// A broker that is paused or cut off must not answer, so even a refusal takes a round trip through the model.
Exchange after_round_trip(Exchange last);

using Topics = std::set<model::TopicId>;
void add_topic(Edge& edge, const std::string& name, Topics& topics);  // unless the plan lacks it
// Both ask the broker what it knows about these topics.
Exchange with_view(const Topics& topics, std::function<Exchange(const model::DescribeResponse&)> next,
                   model::Duration pause = {});
Exchange describe(const Caller& caller, const Topics& topics,
                  std::function<Response(const model::DescribeResponse&)> respond);
// Null: the broker does not know the topic, or was not asked about it.
const model::DescribedTopic* known_topic(const Edge& edge, const model::DescribeResponse& view,
                                         const std::string& name);

// Whether the target runs, and packets get there and back.
bool can_reach(const sim::World& world, model::NodeId from, model::NodeId target);
// The model has no message that passes a client's request on. So the edge hands the request over as an operator's act,
// provided that the broker can reach the active KRaft controller, or ZooKeeper.
bool can_forward(const Edge& edge, model::NodeId broker);
inline constexpr model::Duration kForwardInterval = model::milliseconds(50);  // between two looks at the outcome
// A brief timeout asks Kafka not to wait. The creation or deletion goes on there, so it gets this long here.
inline constexpr model::Duration kTopicTimeoutMin = model::seconds(1);

// new_topics.cpp
inline constexpr std::size_t kCreatedTopicsMax = 1'000, kCreatedPartitionsMax = 20'000;
Exchange translate(Edge& edge, const Caller& caller, const CreateTopicsRequest& request);
// Starts the creation of the unknown topics in a broker's answer, and sets their errors.
void create_automatically(Edge& edge, model::NodeId broker, const model::DescribeResponse& view,
                          MetadataResponse& response);
// delete_topics.cpp
Exchange translate(Edge& edge, const Caller& caller, const DeleteTopicsRequest& request);
// configs.cpp
Exchange translate(Edge& edge, const Caller& caller, const DescribeConfigsRequest& request);
// produce.cpp
Exchange translate(Edge& edge, const Caller& caller, ProduceRequest& request);  // takes the records
Exchange translate(Edge& edge, const Caller& caller, const InitProducerIdRequest& request);
// fetch.cpp
std::string fed_value(const EdgeSettings& settings, std::size_t number);  // of the feed's record, from 0
Exchange translate(Edge& edge, const Caller& caller, const FetchRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const ListOffsetsRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const OffsetForLeaderEpochRequest& request);
// groups.cpp
Exchange translate(Edge& edge, const Caller& caller, const FindCoordinatorRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const JoinGroupRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const SyncGroupRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const HeartbeatRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const LeaveGroupRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const OffsetCommitRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const OffsetFetchRequest& request);
// descriptions.cpp
Exchange translate(Edge& edge, const Caller& caller, const MetadataRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const ListPartitionReassignmentsRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const ListGroupsRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const DescribeGroupsRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const DescribeClusterRequest& request);
// controller_requests.cpp
Exchange translate(Edge& edge, const Caller& caller, const ElectLeadersRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const DescribeQuorumRequest& request);
// handshake.cpp
Exchange translate(Edge& edge, const Caller& caller, const ApiVersionsRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const SaslHandshakeRequest& request);
Exchange translate(Edge& edge, const Caller& caller, const DecodeFailure& failure, std::string_view frame);
// `start` has the first bytes of a frame whose size is negative or above the limit.
Exchange refuse_frame(Edge& edge, std::string_view start);
inline constexpr std::int64_t kFrameBytesMax = 104'857'600;  // Kafka's socket.request.max.bytes

}  // namespace wire
