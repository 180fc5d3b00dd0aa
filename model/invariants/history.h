// What a global observer remembers of a run. It is folded from facts; where a fact says only that something moved, the
// observer looks at the nodes' logs. Invariants compare the present with it.
#pragma once

#include <limits>
#include <variant>
#include <vector>

#include "model/base/small_vec.h"
#include "model/base/sparse_vec.h"
#include "model/config.h"
#include "model/data/log.h"
#include "model/facts/facts.h"
#include "model/ids.h"
#include "model/invariants/quorum_history.h"
#include "model/invariants/reader_history.h"
#include "model/invariants/write_history.h"

namespace model {

inline constexpr Offset kNoBound = std::numeric_limits<Offset>::max();  // beyond the end of every log

struct View;
struct Told;

inline constexpr NodeId kCommitted = kZooKeeper;  // in LogPairs: ZooKeeper has no log of its own

// Acknowledged values of one producer, [first, end).
struct AcknowledgedRange {
  NodeId producer{};
  std::int32_t first = 0;
  std::int32_t end = 0;
};

// A change of the ISR that a leader asked for. Of all changes of one partition epoch at most one is carried out, and
// the next partition epoch has the ISR that it asked for.
struct IsrChange {
  PartitionEpoch changes = -1;  // the partition epoch that it changes; -1: there is no change
  Replicas isr;                 // the ISR that it asks for
  Replicas joining;             // the members of `isr` that were not in the ISR before
  Replicas bereft;              // the members of `joining` whose machines have lost records since their last fetch
  bool stored = false;          // it has been carried out
};

// One replica. observe_start forgets what only its last process knew.
struct ReplicaHistory {
  LeaderEpoch highest_epoch = kNoEpoch;  // in which it took a role
  // Its highest high watermark since it began to lead. kUnknownOffset: it does not lead.
  Offset reign_high_watermark = kUnknownOffset;
  // How many of the committed records its log held when the observer last looked: those below this offset.
  Offset committed_held = 0;
  // The change of the ISR that it last asked for was refused for good. Kafka leaves such a change pending until the
  // leader is told of another epoch.
  bool stuck_pending = false;
  // The larger ISR that it had waited for was refused, and it has not looked at its high watermark since:
  // Partition.handleAlterPartitionError returns to the ISR before and does not look. Neither does a lower
  // min.insync.replicas make it look.
  bool must_look_again = false;
  IsrChange proposed;       // the change of the ISR that it last asked for as leader
  IsrChange forgotten;      // a change that it asked for, and that metadata made it forget (see note_isr_learnt)
  IsrChange refused;        // KRaft mode: its last change that was refused; a late copy may still be carried out
  Replicas last_asked_isr;  // by any of its processes: the request may outlive the one that sent it
  // Members of the ISR that it does not wait for, although its own change admitted them (see isr_changes.h).
  Replicas unaware_of;
  // Members of the ISR whose log ends it knows from before they truncated, or may truncate (see excuses.h).
  Replicas overrated;
  // It could not follow the leader of this epoch, because its metadata showed that leader dead.
  LeaderEpoch missed_epoch = kNoEpoch;
  // Where its log ended before its machine lost records; 0: it misses none. A leader learns of the loss only with the
  // replica's next fetch.
  Offset lost_end = 0;
  LeaderEpoch lost_in_epoch = kNoEpoch;  // the stored leader epoch at that loss
  bool registered_since = false;         // its broker has registered again after that loss
  bool fetched_since = false;            // it has got records from a leader after that loss
  ControllerEpoch noticed_under = 0;     // of the controller that saw its broker go after that loss; 0: none did
  std::int32_t min_insync_replicas = 1;  // as its broker knows the topic
  bool deleted = false;                  // by order of the controller, and not created again since
  LeaderEpoch revived_in = kNoEpoch;     // a late order of this epoch made it leader again after it was deleted
};

// A replica for which a leader did not wait, although the replica may lead next. `why`: the reason that a loss has if
// it does lead.
struct Behind {
  NodeId replica{};
  LossReason why{};
};

// Values of one producer, [first, end), that were acknowledged by a leader which had no way to know that it was
// deposed, or that its ISR had changed.
struct ExcusedRange {
  NodeId producer{};
  std::int32_t first = 0;
  std::int32_t end = 0;
  LossReason why{};
};

// Records of acks=all whose leader answered and deleted its replica in one step. Its log is gone, so only the producer
// can still tell which values they have.
struct AnsweredBlindly {
  Offset base_offset = 0;
  std::int32_t count = 0;
  LossReason why{};
};

// Records that a leader has committed twice or out of order.
struct Misplaced {
  NodeId leader{};
  std::variant<RecordDuplicated, RecordReordered> fact;
};

struct PartitionHistory {
  // As ZooKeeper or the metadata log has it.
  bool created = false;
  PartitionState stored;
  PartitionEpoch stored_epoch = -1;
  PartitionState before;                              // the state before `stored`
  Replicas eligible_leader_replicas, last_known_elr;  // KIP-966
  // Eligible until the last change, which only assigned a replica to its disk (assigned_directory_keeps_elr). The next
  // change was made before that one was applied, and may elect them.
  Replicas just_eligible;
  std::vector<NodeId> leader_of_epoch;  // by leader epoch: the first leader that was stored with it
  ReplicaAssignment assignment;         // before the topic is created: the assignment that it will have
  // The brokers that are assigned now, and those that were and have not deleted their replica yet.
  SmallVec<NodeId, 4> hosts;
  // Replicas that a reassignment had added before another reassignment took its place. The ISR in ZooKeeper may still
  // name them.
  Replicas given_up;
  std::int32_t min_insync_replicas = 1;  // of the topic
  std::int32_t configured_at_start = 1;  // the same before anybody changed it: a new process begins with it
  bool unclean_configured = false;       // of the topic
  // A controller may come late to an operator's request, or to a setting that is off again by now. Each allows one
  // unclean election, until `unclean_until`.
  std::int32_t unclean_requests = 0;
  Instant unclean_until;
  // A change of min.insync.replicas has cleared the eligible leader replicas, and no full ISR has been stored since.
  bool min_insync_changed = false;

  // Records that some current leader held below its high watermark, so that consumers may have read them. It is cut
  // where a legitimate loss took records away. LogPairs knows it as the log of kCommitted.
  Log committed;

  // Why records may be missing after the last election. It is set when the election is stored, and none again when its
  // leader acts.
  LossReason loss = LossReason::none;
  // The last election that may have lost records. These three stay when `loss` is none again.
  LeaderEpoch loss_epoch = kNoEpoch;
  LossReason loss_reason{};
  NodeId loss_leader = kNoNode;
  // Replicas that the last LeaderAndIsr to a leader no longer named. Phase B of a reassignment tells the leader of the
  // target before the other replicas leave the ISR, and from then on the leader does not wait for them.
  Replicas left_out;
  SmallVec<Behind, 2> behind;  // each until it holds again what is committed, or is admitted to the ISR anew
  // The last leader stepped down because a reassignment had removed its replica.
  bool leader_moved_away = false;
  // A change of the ISR is stored, and the controller believes that it failed. So the controller does not check whether
  // a reassignment is complete.
  bool change_unknown = false;
  // Records acknowledged by leaders that an election of `loss_epoch` had deposed, or that did not know their ISR.
  std::vector<ExcusedRange> excused;
  std::vector<AnsweredBlindly> answered_blindly;  // each until its producer has the answer
  // An epoch that a leader kept using after losing its records. Until all logs agree again, equal epochs do not imply
  // equal records.
  LeaderEpoch reused_epoch = kNoEpoch;
  // Records that their producer gave up because it had been told that they were not written.
  std::vector<AcknowledgedRange> refused;
  // By producer: the end of the highest values that are committed.
  std::vector<std::int32_t> committed_values;
  // The offsets of the committed batches that began below that end, ascending.
  std::vector<Offset> late_batches;
  std::vector<Misplaced> misplaced;             // until the judge takes them
  std::vector<AcknowledgedRange> acknowledged;  // in the order of acknowledgement, without those of acks=0

  SparseVec<ReplicaHistory, 8> replicas;  // by NodeId
};

struct BrokerHistory {
  SessionId session = 0;        // that owns its registration
  BrokerEpoch registered = -1;  // of its last registration
  bool is_registered = false;   // in KRaft mode: and not fenced
  std::int32_t registrations = 0;
  Incarnation incarnation = 0;  // KRaft mode: of its last registration
  bool is_coming_back = false;  // KRaft mode: it has been neither fenced nor unfenced since its last registration
  // A late heartbeat, sent before its shutdown began, has unfenced it. So it may be elected where there is no leader:
  // ReplicationControlManager.handleBrokerUnfenced does not ask whether the broker is shutting down.
  bool unfenced_while_stopping = false;
  ControllerEpoch highest_controller_epoch = 0;  // that this process acted on
  BrokerEpoch process_broker_epoch = -1;         // highest registration of this process
  ControllerEpoch elected = 0;                   // of its last election as controller
  // Its list of live brokers is old: a late request of the controller has replaced a newer list. No epoch fences that
  // (ReplicaManager.maybeUpdateMetadataCache).
  bool metadata_is_late = false;
};

struct History {
  bool has_partitions = false;  // a fact has named one; until then hundreds of brokers boot without a look at each
  std::vector<PartitionHistory> partitions;  // by PartitionId
  std::vector<BrokerHistory> brokers;        // by NodeId
  ControllerEpoch controller_epoch = 0;      // stored
  NodeId controller = kNoNode;               // the broker that holds /controller
  std::vector<NodeId> controller_of_epoch;   // by epoch
  Instant elected_at = kNever;               // of the last controller
  // /controller was deleted while its holder was still taking over, or had just died in that. A broker that had heard
  // of its creation, and had not looked again yet, missed the deletion: then no broker runs for controller
  // (KafkaController.processControllerChange). Of that deletion; 0: there is no such vacancy.
  Zxid missed_vacancy = 0;
  // The last fact ended an excuse: from now on a replica counts that did not count before.
  bool excuse_ended = false;
  QuorumHistory quorum;
  ReaderHistory readers;
  WriteHistory writes;
};

History make_history(const ClusterConfig& config);
// Folds one fact in. Acknowledged records that the current leader lacks are appended to `lost`, each once.
void observe(History& history, const View& view, const Told& told, std::vector<RecordLost>& lost);
// A process of `node` began: the history forgets what only the process before knew.
void observe_start(History& history, NodeId node);
// The operator asked for an election that may lose records.
void observe_unclean_request(History& history, PartitionId p);
// The run is over: looks for lost records in every partition once more.
void observe_end(History& history, const View& view, std::vector<RecordLost>& lost);

}  // namespace model
