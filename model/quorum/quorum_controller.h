// The controller of KRaft mode (controller/QuorumController): a state machine above the metadata log. Every voter
// carries one. The active controller is the one whose node leads the quorum. Each part is a file of its own:
//   quorum_controller.cpp  how it becomes active and stops, reading what was committed, writing, periodic tasks
//   register_broker.cpp    registrations of brokers (ClusterControlManager)
//   heartbeats.cpp         heartbeats and sessions of brokers (BrokerHeartbeatManager, BrokerHeartbeatTracker)
//   partitions.cpp         how partitions change when brokers come and go (ReplicationControlManager)
//   partition_change.cpp   one partition's next state (PartitionChangeBuilder)
//   alter_partition.cpp    AlterPartition and its checks
//   acts.cpp               requests of operators: topics, configurations, elections, reassignments, voters
//   controller_server.h    a process that has only the controller's role
//
// The memory of an active controller is ahead of the log: it replays its own records as soon as it has written them.
// The answer to a request waits until its records are committed. A controller that is no longer active returns to the
// committed state.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "model/message.h"
#include "model/metadata/image.h"
#include "model/raft/raft.h"
#include "model/step.h"
#include "model/time.h"

namespace model {

// What an active controller knows of a broker besides the log. It is lost when the controller is no longer active.
struct BrokerContact {
  NodeId broker = kNoNode;
  BrokerEpoch broker_epoch = -1;
  Instant contact;                                 // its last heartbeat in this epoch
  bool tracked = false;                            // it has sent a heartbeat, so its session can expire
  Offset metadata_offset = kUnknownOffset;         // by its last heartbeat
  Offset controlled_shutdown_at = kUnknownOffset;  // of the records that began its controlled shutdown; -1: none
  bool fenced = true;                              // as of the last heartbeat
  FIELDS(broker, broker_epoch, contact, tracked, metadata_offset, controlled_shutdown_at, fenced);
};

// An answer that waits until everything below `offset` is committed.
struct DeferredAnswer {
  Offset offset = 0;  // exclusive
  ConnectionId via;
  std::vector<Body> body;  // one
  FIELDS(offset, via, body);
};

struct QuorumController {
  RaftListener listener;
  MetadataImage stable;                          // the committed state
  LeaderEpoch claim_epoch = kNoEpoch;            // the epoch in which it is active; -1: standby
  std::optional<MetadataImage> working;          // active: the state with the records that are not committed yet
  SmallVec<BrokerContact, 4> contacts;           // active: by NodeId
  std::vector<BrokerContact> former_contacts{};  // active, since 4.0: in other broker epochs, until they expire
  std::vector<DeferredAnswer> deferred;          // in the order of their offsets
  // Active, until 3.9: the timer of that periodic election runs.
  bool preferred_election_is_due = false, unclean_election_is_due = false;
  FIELDS(listener, stable, claim_epoch, working, contacts, former_contacts, deferred, preferred_election_is_due,
         unclean_election_is_due);
};

inline bool is_active(const QuorumController& controller) { return controller.claim_epoch != kNoEpoch; }
// The state by which the controller decides.
inline const MetadataImage& image_of(const QuorumController& controller) {
  return controller.working ? *controller.working : controller.stable;
}

// A controller with its raft member, for the length of a call.
struct ControllerContext {
  const Context& context;
  Raft raft;
  QuorumController& controller;
  const MetadataImage& image() const { return image_of(controller); }
};

void start_controller(const ControllerContext& c);
// Requests of ChannelKind::broker_lifecycle and alter_partition. The answer goes out when the records of the request
// are committed. A standby controller answers not_controller.
void on_controller_request(const ControllerContext& c, const ConnectionId& via, const Body& body);
// The server's end of a connection of ChannelKind::broker_lifecycle is gone.
void on_controller_disconnected(const ControllerContext& c, const ConnectionId& via);
bool on_controller_timer(const ControllerContext& c, TimerKey key);  // false: not the controller's
void on_controller_act(const ControllerContext& c, const Act& act);  // only an active controller obeys the operator
// Reads what was committed since the last call, sends the answers that waited for it, and becomes active or standby as
// raft says. Called after raft has taken an input and before poll_raft.
void run_controller(const ControllerContext& c);

// --- within the controller -----------------------------------------------------------------------

using Records = SmallVec<MetadataRecord, 1>;

// Writes records atomically: hands them to raft and replays them in memory. Returns the offset after the last record
// written so far, even if `records` is empty. Returns nullopt, and renounces, if this node is no longer the leader.
std::optional<Offset> write(const ControllerContext& c, const Records& records);
void renounce(const ControllerContext& c);  // becomes a standby controller
// Sends `body` when everything below `written` is committed. So a request without records is answered after those that
// came before it. If `written` is nullopt, replies not_controller.
void answer(const ControllerContext& c, const ConnectionId& via, std::optional<Offset> written, Body body);

void on_register_broker(const ControllerContext& c, const ConnectionId& via, const BrokerRegistrationRequest& request);
void on_broker_heartbeat(const ControllerContext& c, const ConnectionId& via, const BrokerHeartbeatRequest& request);
void on_assign_directories(const ControllerContext& c, const ConnectionId& via,
                           const AssignReplicasToDirsRequest& request);
void on_alter_partition(const ControllerContext& c, const ConnectionId& via, const AlterPartitionRequest& request);
// The registration of the broker that sent a request. If its broker epoch is stale, replies `stale` and returns null.
const BrokerRegistration* sender_of(const ControllerContext& c, const ConnectionId& via, NodeId broker,
                                    BrokerEpoch broker_epoch, Body stale);

// heartbeats.cpp
void seed_contacts(const ControllerContext& c);  // when it becomes active (KAFKA-18138)
void arm_fence_checks(const ControllerContext& c);
void disarm_fence_checks(const ControllerContext& c);
bool has_valid_session(const ControllerContext& c, NodeId broker);
// After every record of a registration, even if the same process registers again.
void begin_contact(const ControllerContext& c, const RegisterBrokerRecord& registered);
void on_fence_check(const ControllerContext& c, std::uint32_t about);
void fence_broker(const ControllerContext& c, NodeId broker);

// partitions.cpp: these add their records to `records`, in Kafka's order. `c.image()` is the state before them.
void add_broker_fenced(const ControllerContext& c, NodeId broker, Records& records);
void add_logs_offline(const ControllerContext& c, NodeId broker, Records& records);
void add_broker_unfenced(const ControllerContext& c, NodeId broker, Records& records);
void add_controlled_shutdown(const ControllerContext& c, NodeId broker, Records& records);
// A new incarnation of a broker registers while the old one is still in ISRs (KAFKA-18106). `clean`: the old one ended
// by a controlled shutdown, so it has all its records.
void add_shutdown(const ControllerContext& c, NodeId broker, bool clean, Records& records);
bool leads_partitions(const ControllerContext& c, NodeId broker);
void elect_preferred_leaders(const ControllerContext& c);  // periodic
void elect_unclean_leaders(const ControllerContext& c);    // periodic

// partition_change.cpp
enum class ElectionKind : std::uint8_t { preferred, online, unclean };
struct PartitionTarget {
  Replicas isr;
  ReplicaAssignment assignment;
  std::optional<bool> recovering;
  ElectionKind election = ElectionKind::online;
  // Changes that the image does not have yet: brokers that are about to become active, or inactive.
  NodeId becomes_active = kNoNode;
  NodeId becomes_inactive = kNoNode;
  NodeId shut_down_uncleanly = kNoNode;
  bool knows_elr = true;  // false: the change is made as if the cluster had no eligible leader replicas
};
PartitionTarget target_of(const PartitionRegistration& partition);  // the partition as it is
// The record that changes the partition to `target`; nullopt if there is no change.
std::optional<PartitionChangeRecord> build_change(const ControllerContext& c, PartitionId partition,
                                                  const PartitionTarget& target);
bool allows_unclean_election(const ControllerContext& c, PartitionId partition);
std::int32_t min_isr_of(const ControllerContext& c, PartitionId partition);  // at most the number of replicas
bool elr_enabled(const ControllerContext& c);

}  // namespace model
