// The controller that every broker carries in ZooKeeper mode (kafka.controller.KafkaController, ControllerEventManager,
// PartitionStateMachine, ReplicaStateMachine, ControllerChannelManager). It takes one event at a time from a queue. An
// event is a program of steps, and a step may wait for ZooKeeper. Steps are data: the process may be paused, cut off or
// killed between any two of them, and it continues from what these structs hold.
#pragma once

#include <optional>
#include <variant>
#include <vector>

#include "model/base/id_index.h"
#include "model/base/one_of.h"
#include "model/base/small_vec.h"
#include "model/message.h"
#include "model/step.h"

namespace model {

struct Broker;

// --- events ------------------------------------------------------------------------------------

struct ControllerStartup {  // set the watch on /controller, then try to become controller
  NO_FIELDS();
};
struct Reelect {  // /controller is gone
  NO_FIELDS();
};
struct ControllerChange {    // /controller was created or changed
  bool was_deleted = false;  // only with a planted defect
  FIELDS(was_deleted);
};
struct Expire {  // the session has expired, so the state in memory may be out of date
  NO_FIELDS();
};
struct BrokerChange {
  NO_FIELDS();
};
struct TopicChange {
  NO_FIELDS();
};
struct IsrChangeNotification {
  NO_FIELDS();
};
struct AlterPartitionReceived {
  ConnectionId via;
  AlterPartitionRequest request;
  FIELDS(via, request);
};
struct ControlledShutdownReceived {
  ConnectionId via;
  ControlledShutdownRequest request;
  FIELDS(via, request);
};
struct ReplicaLeaderElection {  // requested by an operator
  PartitionId partition{};
  bool unclean = false;
  FIELDS(partition, unclean);
};
struct AutoRebalance {
  NO_FIELDS();
};
struct UncleanElectionEnabled {  // a changed topic configuration allows unclean elections
  TopicId topic{};
  FIELDS(topic);
};
struct ApiPartitionReassignment {  // requested by an operator (AlterPartitionReassignments, KIP-455)
  PartitionId partition{};
  Replicas target;
  FIELDS(partition, target);
};
struct PartitionReassignmentIsrChange {  // the state of a partition that is being reassigned was written
  PartitionId partition{};
  FIELDS(partition);
};
using ControllerEvent = OneOf<
    std::variant<ControllerStartup, Reelect, ControllerChange, Expire, BrokerChange, TopicChange, IsrChangeNotification,
                 AlterPartitionReceived, ControlledShutdownReceived, ReplicaLeaderElection, AutoRebalance,
                 UncleanElectionEnabled, ApiPartitionReassignment, PartitionReassignmentIsrChange>>;
extern template class OneOf<ControllerEvent::Alternatives>;

// --- steps -------------------------------------------------------------------------------------

// maybeResign: reads /controller and sets a watch on it. With then_elect: if no broker holds it, tries to become
// controller.
struct ReadController {
  bool then_elect = false;
  bool expects_holder = false;  // the broker has just heard that /controller exists
  FIELDS(then_elect, expects_holder);
};
struct ReadControllerEpoch {
  NO_FIELDS();
};
struct CreateControllerEpoch {
  NO_FIELDS();
};
// Creates /controller and raises /controller_epoch in one transaction.
struct RegisterAsController {
  ControllerEpoch epoch = 0;  // the one that was read; ours will be the next
  std::int32_t version = 0;
  FIELDS(epoch, version);
};
// The transaction failed. Perhaps an earlier attempt of ours has succeeded and only its answer was lost.
struct ConfirmRegistration {
  ControllerEpoch epoch = 0;  // ours, if that is so
  bool reading_epoch = false;
  ZkCode error = ZkCode::ok;  // why the transaction failed
  FIELDS(epoch, reading_epoch, error);
};
struct ListNotifications {
  bool at_failover = false;  // a new controller deletes them without reading them
  FIELDS(at_failover);
};
struct ReadNotifications {
  std::vector<Path> paths;
  std::vector<PartitionId> partitions;
  std::uint32_t answers = 0;
  FIELDS(paths, partitions, answers);
};
struct DeleteNotifications {
  std::vector<Path> paths;
  std::uint32_t answers = 0;
  FIELDS(paths, answers);
};
struct ListBrokers {
  bool at_failover = false;
  FIELDS(at_failover);
};
struct ReadBrokers {
  bool at_failover = false;
  std::vector<Path> paths;
  SmallVec<NodeId, 4> found;
  SmallVec<BrokerEpoch, 4> epochs;
  std::uint32_t answers = 0;
  FIELDS(at_failover, paths, found, epochs, answers);
};
struct ListTopics {
  bool at_failover = false;
  FIELDS(at_failover);
};
struct ReadTopics {
  bool at_failover = false;
  std::vector<TopicId> topics;
  std::uint32_t answers = 0;
  FIELDS(at_failover, topics, answers);
};
// Reads `state` znodes into memory. A partition without one stays New. With `announce`, sends UpdateMetadata
// afterwards.
struct ReadPartitionStates {
  std::vector<PartitionId> partitions;
  bool announce = false;
  std::uint32_t answers = 0;
  FIELDS(partitions, announce, answers);
};
struct TakeTime {  // waits for as long as work takes that is not modelled
  Duration min, max;
  FIELDS(min, max);
};
struct AnnounceBrokers {  // UpdateMetadata without partitions, to all brokers
  NO_FIELDS();
};
struct StartReplicas {  // failover: sends the state to all live replicas, then takes the dead ones out of their ISRs
  NO_FIELDS();
};
struct StartPartitions {  // failover: elects leaders for new and offline partitions
  NO_FIELDS();
};
struct BrokersCameOrWent {
  Brokers added, bounced, deleted;
  SmallVec<BrokerEpoch, 4> added_epochs, bounced_epochs;
  FIELDS(added, bounced, deleted, added_epochs, bounced_epochs);
};
struct StartBrokers {  // they count as live from now on: onBrokerStartup
  Brokers brokers;
  SmallVec<BrokerEpoch, 4> epochs;
  FIELDS(brokers, epochs);
};
struct FailBrokers {  // they no longer count as live: onBrokerFailure
  Brokers brokers;
  FIELDS(brokers);
};
struct CreatePartitions {
  std::vector<PartitionId> partitions;
  std::vector<PartitionState> states;  // first leader and ISR of each
  std::uint8_t level = 0;              // 0: .../partitions, 1: .../partitions/P, 2: state
  std::uint32_t answers = 0;
  FIELDS(partitions, states, level, answers);
};
// One replica of one partition.
struct ReplicaOfPartition {
  PartitionId partition{};
  NodeId replica = kNoNode;
  FIELDS(partition, replica);
};
// The state znodes of some partitions. All of them are read, then those that have to change are written.
struct StateRound {
  bool writing = false;
  std::vector<ReplicaOfPartition> items;  // being read or written, by the tag of the request; `replica` may be kNoNode
  std::vector<PartitionState> states;     // as they were read, then as they are written
  std::vector<PartitionEpoch> versions;   // as they were read; -1: there is no such znode
  std::uint32_t answers = 0;
  FIELDS(writing, items, states, versions, answers);
};
struct TakeReplicasOffline {  // OfflineReplica: sends StopReplica, then takes the replicas out of their ISRs
  std::vector<ReplicaOfPartition> todo;
  StateRound round;
  FIELDS(todo, round);
};
enum class Strategy : std::uint8_t { offline, preferred, controlled_shutdown, reassigned };
struct ElectLeaders {
  Strategy strategy{};
  bool allow_unclean = false;
  std::vector<PartitionId> todo;
  StateRound round;
  bool tells_stopping_brokers = true;
  FIELDS(strategy, allow_unclean, todo, round, tells_stopping_brokers);
};
struct WriteAlterPartitions {
  ConnectionId via;
  AlterPartitionRequest request;
  AlterPartitionResponse response;     // has the results so far
  std::vector<std::uint32_t> written;  // indexes into request.partitions, by the tag of the ZooKeeper request
  std::uint32_t answers = 0;
  bool moved = false;
  FIELDS(via, request, response, written, answers, moved);
};
struct StopFollowers {  // controlled shutdown: StopReplica, before the replicas leave their ISRs
  std::vector<ReplicaOfPartition> replicas;
  FIELDS(replicas);
};
struct FinishControlledShutdown {
  ConnectionId via;
  NodeId broker = kNoNode;
  FIELDS(via, broker);
};
struct ReplicasBecomeOffline {  // onReplicasBecomeOffline, after the leaders were replaced
  Brokers brokers;
  std::uint32_t offline_partitions = 0;  // before the elections
  FIELDS(brokers, offline_partitions);
};
// Reads whether topics allow unclean elections, before partitions without a leader get one (ZkPartitionStateMachine).
struct ReadTopicConfigs {
  std::uint32_t answers = 0;
  FIELDS(answers);
};
// --- reassignment: phases and their order as in KafkaController.onPartitionReassignment ---

// Asks whether a reassignment was also requested through ZooKeeper (maybeRemoveFromZkReassignment). The model has no
// such requests, so the step only takes a round trip.
struct LookForZkReassignment {
  NO_FIELDS();
};
// Writes a partition's assignment to the topic's znode and to memory.
struct WriteAssignment {
  PartitionId partition{};
  ReplicaAssignment assignment;
  FIELDS(partition, assignment);
};
// If every replica of the target is in the ISR, completes the reassignment. Otherwise starts its new replicas.
struct CheckReassignment {
  PartitionId partition{};
  bool only_complete = false;  // the new replicas have been started before
  FIELDS(partition, only_complete);
};
// Phase A: writes a new leader epoch. A broker ignores a LeaderAndIsr with the epoch that it knows, so without a new
// one it would not learn the new assignment.
struct BumpLeaderEpoch {
  std::vector<PartitionId> todo;  // one partition, until its epoch is written
  StateRound round;
  FIELDS(todo, round);
};
struct StartNewReplicas {
  PartitionId partition{};
  Replicas replicas;
  FIELDS(partition, replicas);
};
// Phase B: the partition is assigned to the target alone. One replica of the target leads, and the other replicas are
// deleted.
struct CompleteReassignment {
  PartitionId partition{};
  FIELDS(partition);
};
struct DeleteReplicas {  // StopReplica with delete, to the replicas that are offline
  PartitionId partition{};
  Replicas replicas;
  FIELDS(partition, replicas);
};
struct AnnouncePartition {  // UpdateMetadata to all brokers
  PartitionId partition{};
  FIELDS(partition);
};
// Continues the reassignments that are under way.
struct ResumeReassignments {
  bool all = false;  // all of them, for a new controller; false: those with one of `brokers` in the target
  Brokers brokers;
  FIELDS(all, brokers);
};
using ControllerStep = OneOf<
    std::variant<ReadController, ReadControllerEpoch, CreateControllerEpoch, RegisterAsController, ConfirmRegistration,
                 ListNotifications, ReadNotifications, DeleteNotifications, ListBrokers, ReadBrokers, ListTopics,
                 ReadTopics, ReadPartitionStates, AnnounceBrokers, StartReplicas, StartPartitions, BrokersCameOrWent,
                 StartBrokers, FailBrokers, CreatePartitions, TakeReplicasOffline, ElectLeaders, WriteAlterPartitions,
                 FinishControlledShutdown, ReplicasBecomeOffline, ReadTopicConfigs, WriteAssignment, CheckReassignment,
                 BumpLeaderEpoch, StartNewReplicas, CompleteReassignment, DeleteReplicas, AnnouncePartition,
                 ResumeReassignments, TakeTime, LookForZkReassignment, StopFollowers>>;
extern template class OneOf<ControllerStep::Alternatives>;

// --- its state ---------------------------------------------------------------------------------

enum class PartitionPhase : std::uint8_t { unknown, fresh, online, offline };  // NonExistent, New, Online, Offline

// A replica's state in ReplicaStateMachine. The states of a deletion pass within one step, so they have no value here.
enum class ReplicaPhase : std::uint8_t { unknown, fresh, online, offline };  // NonExistent, New, Online, Offline
struct ReplicaInPhase {
  NodeId replica = kNoNode;
  ReplicaPhase phase = ReplicaPhase::online;
  FIELDS(replica, phase);
};

struct PartitionInfo {
  PartitionPhase phase = PartitionPhase::unknown;
  bool has_state = false;  // its state znode has been read or written
  bool is_completing =
      false;  // `assignment` is the target of a reassignment, but the topic's znode does not say so yet
  ReplicaAssignment assignment;
  PartitionState state;
  PartitionEpoch partition_epoch = -1;
  std::vector<ReplicaInPhase> replica_phases;  // omits the replicas that are online
  FIELDS(phase, has_state, is_completing, assignment, state, partition_epoch, replica_phases);
};

// The control requests to one broker (RequestSendThread). They are sent in order, one at a time. A request is repeated
// until it is answered.
struct Sender {
  enum class State : std::uint8_t { closed, connecting, open, waiting };
  NodeId broker = kNoNode;
  State state = State::closed;
  bool in_flight = false;
  std::uint32_t connection = 0;
  std::vector<Body> queue;  // the front is in flight, or will be next
  FIELDS(broker, state, in_flight, connection, queue);
};

// What the state machines have to tell the brokers. They gather it between two sends
// (AbstractControllerBrokerRequestBatch).
struct ControlItem {
  NodeId to = kNoNode;
  PartitionId partition{};
  bool is_new = false;                  // LeaderAndIsr
  bool deletes = false;                 // StopReplica
  LeaderEpoch leader_epoch = kNoEpoch;  // StopReplica: the epoch when the item was added
  FIELDS(to, partition, is_new, deletes, leader_epoch);
};
struct ControlBatch {
  std::vector<ControlItem> leader_and_isr;
  std::vector<ControlItem> stop_replica;
  bool metadata = false;  // UpdateMetadata is sent to metadata_to
  Brokers metadata_to;
  std::vector<PartitionId> metadata_about;  // the partitions that it names
  std::int32_t other_partitions = 0;        // how many unmodelled partitions it and every LeaderAndIsr name too
  IdIndex<NodeId> in_metadata_to;
  IdIndex<PartitionId> in_metadata_about;
  FIELDS(leader_and_isr, stop_replica, metadata, metadata_to, metadata_about, other_partitions, in_metadata_to,
         in_metadata_about);
};

struct Controller {
  NodeId active_id = kNoNode;  // the broker that it takes for the controller; a deposed one may still have itself here
  ControllerEpoch epoch = 0;
  std::int32_t epoch_version = 0;  // version of /controller_epoch, which every write checks
  SmallVec<ControllerEvent, 1> queue;
  bool busy = false;                      // an event is being processed
  std::optional<ControllerStep> current;  // its step that waits for ZooKeeper
  std::vector<ControllerStep> program;    // the steps after that one; the last one is next
  std::uint32_t generation = 0;           // number of the event; replies to steps of an older event are dropped

  Brokers live;                          // registered brokers, also those that shut down; ascending
  SmallVec<BrokerEpoch, 4> live_epochs;  // in the same order
  Brokers shutting_down;
  std::vector<PartitionInfo> partitions;   // by PartitionId; empty unless active
  std::vector<std::uint8_t> topics_known;  // by TopicId
  SmallVec<Sender, 2> senders;             // by broker; one per live broker while active
  ControlBatch batch;
  std::vector<TopicSettings> topic_settings;  // by TopicId, as read before the last election; empty: as created
  FIELDS(active_id, epoch, epoch_version, queue, busy, current, program, generation, live, live_epochs, shutting_down,
         partitions, topics_known, senders, batch, topic_settings);
};

inline bool is_active(const Controller& controller, NodeId self) { return controller.active_id == self; }

// Queues an event. It is processed at once if the controller is not busy.
void put_event(const Context& context, Broker& broker, ControllerEvent event);
// The session has expired. Queued events are dropped, the present one is ended, and the controller resigns. It takes
// part in the next election after the broker has registered again.
void expire_controller(const Context& context, Broker& broker);
// The process stops: the controller resigns without a message to any broker.
void stop_controller(const Context& context, Broker& broker);

void on_controller_reply(const Context& context, Broker& broker, std::uint32_t tag, const ZkRequest& request,
                         const ZkResponse& response);
void on_controller_watch(const Context& context, Broker& broker, const ZkEvent& event);
void on_time_taken(const Context& context, Broker& broker);  // TimerKind::take_time

// The connections to the brokers that it controls. Each returns true if the input was for one of them.
bool on_sender_connected(const Context& context, Broker& broker, const ConnectionId& via);
bool on_sender_disconnected(const Context& context, Broker& broker, const ConnectionId& via);
bool on_sender_timer(const Context& context, Broker& broker, TimerKey key);
void on_control_answer(const Context& context, Broker& broker, const ConnectionId& via, const ControlResponse& answer);

}  // namespace model
