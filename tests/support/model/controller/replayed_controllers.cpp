#include "tests/support/model/controller/replayed_controllers.h"

#include <algorithm>
#include <span>
#include <utility>
#include <variant>

namespace model::test {
namespace {

using tests::Json;

std::string transcribe(std::span<const NodeId> brokers) {
  std::string text;
  for (const NodeId id : brokers) text += (text.empty() ? "" : ",") + std::to_string(number(id));
  return "[" + text + "]";
}

std::string transcribe(PartitionId p) { return "p" + std::to_string(index(p)); }

template <typename State>
std::string transcribe(const State& state, PartitionEpoch version) {
  return " L" + std::to_string(state.leader == kNoNode ? 0 : number(state.leader)) + " e" +
         std::to_string(state.leader_epoch) + " v" + std::to_string(version) + " " + transcribe(state.isr);
}

std::string transcribe(const LeaderAndIsrPartition& item) {
  return transcribe(item, item.partition_epoch) + " c" + std::to_string(item.controller_epoch) + " of " +
         transcribe(item.replicas) + (item.is_new ? " new" : "");
}

std::string transcribe(const UpdateMetadataPartition& item) {
  return transcribe(item, item.partition_epoch) + " of " + transcribe(item.replicas);
}

std::string transcribe(const StopReplicaPartition& item) {
  return " e" + std::to_string(item.leader_epoch) + (item.delete_partition ? " delete" : "");
}

template <typename Request>
std::string transcribe_request(const Request& request, const std::string& name, BrokerEpoch registered) {
  std::vector<std::string> items;
  for (const auto& item : request.partitions) items.push_back("; " + transcribe(item.partition) + transcribe(item));
  std::sort(items.begin(), items.end());
  std::string text =
      "b" + std::to_string(number(request.controller)) + " c" + std::to_string(request.controller_epoch) + " " + name;
  for (const std::string& item : items) text += item;
  return request.broker_epoch == registered ? text : text + "; stale";
}

std::string transcribe_request(const Body& body, BrokerEpoch registered) {
  if (const auto* roles = std::get_if<LeaderAndIsrRequest>(&body))
    return transcribe_request(*roles, "LeaderAndIsr", registered);
  if (const auto* update = std::get_if<UpdateMetadataRequest>(&body))
    return transcribe_request(*update, "UpdateMetadata " + transcribe(update->live_brokers), registered);
  return transcribe_request(std::get<StopReplicaRequest>(body), "StopReplica", registered);
}

std::string transcribe_response(const Body& body) {
  if (const auto* shutdown = std::get_if<ControlledShutdownResponse>(&body)) {
    if (shutdown->error != ErrorCode::none) return std::string(name_of(shutdown->error));
    std::string remaining;
    for (const PartitionId p : shutdown->remaining)
      remaining += (remaining.empty() ? "" : ",") + std::to_string(index(p));
    return "none [" + remaining + "]";
  }
  const auto& response = std::get<AlterPartitionResponse>(body);
  if (response.error != ErrorCode::none) return std::string(name_of(response.error));
  const AlterPartitionResult& result = response.partitions.front();
  if (result.error != ErrorCode::none) return std::string(name_of(result.error));
  return "none" + transcribe(result, result.partition_epoch);
}

Replicas listed_replicas(const Json& list) {
  Replicas replicas;
  for (const Json& id : list) replicas.push_back(node_id(id.index()));
  return replicas;
}

// One connection carries the requests of all brokers.
ConnectionId connection_to(NodeId controller) { return {controller, controller, ChannelKind::alter_partition, 0, 1}; }

bool counts_as_round_trip(const ZkRequest& request) {
  const Word root = request.ops.front().path.name(0).word_part;
  return request.multi || (root != Word::controller && root != Word::controller_epoch && root != Word::config);
}

}  // namespace

ReplayedControllers::ReplayedControllers(const Rules& rules) : rules_(&rules) {
  config_.brokers.resize(4);
  config_.topics.resize(2);
  config_.topics[0].assignment.resize(2);
  config_.topics[1].assignment.resize(1);
  config_.topics[1].first_partition = 2;
  config_.partitions = {{topic_id(0), 0}, {topic_id(0), 1}, {topic_id(1), 0}};
  for (const Path& path : {paths::topics().parent(), paths::topics(), paths::broker_ids(), paths::isr_changes(),
                           paths::config(), paths::topic_configs()})
    write(zk_create(path, {}, false));
}

ControllerOutcome ReplayedControllers::apply(const Json& operation, const Choices& choices) {
  choices_ = choices;
  perform(operation);
  for (const auto& [id, broker] : running_) {
    if (is_active(broker.memory.controller, id)) outcome_.active.push_back(number(id));
  }
  return std::exchange(outcome_, {});
}

void ReplayedControllers::perform(const Json& operation) {
  if (operation["do"].text() == "start") return start(node_id(operation["broker"].index()));
  if (operation["do"].text() == "crash") return crash(node_id(operation["broker"].index()));
  Broker& broker = running_.at(node_id(operation["at"].index()));
  const Clock clock(Instant{});
  Effects out;
  const Context context{*rules_, config_, clock, choices_, out};
  begin_event(context, broker, operation);
  record_requests(broker);
  std::int64_t writes_left = operation.contains("after-write") ? operation["after-write"].integer() : -1;
  while (broker.memory.controller.current) {
    if (broker.memory.zk.pending.empty()) {
      on_time_taken(context, broker);
    } else {
      const Zxid before = znodes_.last_zxid;
      answer_round_trip(context, broker);
      if (znodes_.last_zxid != before && record_changes() && --writes_left == 0) {
        for (const Json& nested : operation["meanwhile"]) perform(nested);
      }
    }
    record_requests(broker);
  }
  for (const Send& send : out.sends) outcome_.got += transcribe_response(send.body);
  for (const Fact& fact : out.facts) {
    if (const auto* refused = std::get_if<ReassignmentRefused>(&fact)) outcome_.got += name_of(refused->error);
  }
}

void ReplayedControllers::start(NodeId id) {
  write(zk_create(paths::broker_id(id), BrokerInfo{id}, true));
  broker_epochs_[id] = znodes_.last_zxid;
  Broker& broker = running_[id];
  broker.id = id;
  broker.memory.topic_settings.resize(config_.topics.size());
  Served& served = broker.memory.served.emplace_back();
  served.used = true;
  served.via = connection_to(id);
}

void ReplayedControllers::crash(NodeId id) {
  const Znode* holder = find(znodes_, paths::controller());
  if (holder != nullptr && std::get<ControllerInfo>(holder->data).broker == id) write(zk_delete(paths::controller()));
  write(zk_delete(paths::broker_id(id)));
  running_.erase(id);
}

void ReplayedControllers::begin_event(const Context& context, Broker& broker, const Json& operation) {
  const std::string& name = operation["do"].text();
  const PartitionId p = partition_id(operation.contains("partition") ? operation["partition"].index() : 0);
  const TopicId topic = config_.partitions[index(p)].topic;
  const auto put = [&](ControllerEvent event) { put_event(context, broker, std::move(event)); };
  if (name == "see-controller") return put(ControllerChange{});
  if (name == "see-brokers") return put(BrokerChange{});
  if (name == "rebalance") return put(AutoRebalance{});
  if (name == "elect") return put(ReplicaLeaderElection{p, operation.contains("unclean")});
  if (name == "reassign") return put(ApiPartitionReassignment{p, listed_replicas(operation["replicas"])});
  if (name == "take-over") {
    write(zk_delete(paths::controller()));
    return on_controller_watch(context, broker, {ZkEventType::node_deleted, paths::controller(), 0});
  }
  if (name == "create") {
    TopicInfo info;
    for (const Json& replicas : operation["replicas"]) info.assignment.push_back({listed_replicas(replicas), {}, {}});
    write(zk_create(paths::topic(topic), std::move(info), false));
    return put(TopicChange{});
  }
  if (name == "allow-unclean") {
    write(zk_create(paths::topic_config(topic), TopicSettings{1, true}, false));
    return put(UncleanElectionEnabled{topic});
  }
  const NodeId sender = node_id(operation["broker"].index());
  const BrokerEpoch epoch = operation.contains("stale") ? 0 : broker_epochs_.at(sender);
  if (name == "stop") return put(ControlledShutdownReceived{connection_to(broker.id), {sender, epoch}});
  ENSURE(name == "alter-partition");
  AlterPartitionItem item;
  item.partition = p;
  item.leader_epoch = static_cast<LeaderEpoch>(operation["epoch"].integer());
  item.partition_epoch = static_cast<PartitionEpoch>(operation["change"].integer());
  item.new_isr = listed_replicas(operation["isr"]);
  put(AlterPartitionReceived{connection_to(broker.id), {sender, epoch, {item}}});
}

// The broker has no connection to ZooKeeper, so its requests stay in its client's queue.
void ReplayedControllers::answer_round_trip(const Context& context, Broker& broker) {
  const auto asked = std::exchange(broker.memory.zk.pending, {});
  if (counts_as_round_trip(asked.begin()->request)) ++outcome_.round_trips;
  for (const ZkPending& pending : asked) {
    const ZkOp& op = pending.request.ops.front();
    const bool reads = op.type == ZkOpType::get || op.type == ZkOpType::exists || op.type == ZkOpType::children;
    std::vector<ZnodeChange> changes;
    const ZkResponse response = reads ? answer_read(znodes_, op) : apply_write(znodes_, 1, pending.request, changes);
    on_controller_reply(context, broker, pending.tag, pending.request, response);
  }
}

void ReplayedControllers::write(const ZkOp& op) {
  std::vector<ZnodeChange> changes;
  apply_write(znodes_, 1, zk_single(op), changes);
}

void ReplayedControllers::record_requests(Broker& broker) {
  for (Sender& sender : broker.memory.controller.senders) {
    for (const Body& request : std::exchange(sender.queue, {})) {
      outcome_.requests[std::to_string(number(sender.broker))].push_back(
          transcribe_request(request, broker_epochs_.at(sender.broker)));
    }
  }
}

bool ReplayedControllers::record_changes() {
  const std::size_t before = outcome_.stored.size();
  for (std::size_t p = 0; p < config_.partitions.size(); ++p) {
    const auto record = [&](std::string& last, const std::string& now) {
      if (std::exchange(last, now) != now) outcome_.stored.push_back(transcribe(partition_id(p)) + now);
    };
    const PartitionConfig& config = config_.partitions[p];
    if (const Znode* topic = find(znodes_, paths::topic(config.topic))) {
      const auto& stored = std::get<TopicInfo>(topic->data).assignment[static_cast<std::size_t>(config.number)];
      record(assignments_[p], " of " + transcribe(stored.replicas) + " +" + transcribe(stored.adding) + " -" +
                                  transcribe(stored.removing));
    }
    if (const Znode* state = find(znodes_, paths::partition_state(config.topic, config.number))) {
      const auto& stored = std::get<PartitionState>(state->data);
      record(states_[p], transcribe(stored, state->stat.version) + " c" + std::to_string(stored.controller_epoch));
    }
  }
  return outcome_.stored.size() > before;
}

}  // namespace model::test
