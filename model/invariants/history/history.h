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
#include "model/invariants/gaps/open_gap.h"
#include "model/invariants/history/copy_history.h"
#include "model/invariants/history/group_history.h"
#include "model/invariants/history/quorum_history.h"
#include "model/invariants/history/reader_history.h"
#include "model/invariants/history/write_history.h"
#include "model/invariants/timeouts/timeout_history.h"

namespace model {

inline constexpr Offset kNoBound = std::numeric_limits<Offset>::max();  // beyond the end of every log

struct View;
struct Told;

inline constexpr NodeId kCommitted = kZooKeeper;  // in LogPairs: ZooKeeper has no log of its own

// Records of one producer in one partition, by their indexes: [first, end).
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
  IsrChange proposed;   // the change of the ISR that it last asked for as leader
  IsrChange abandoned;  // KRaft mode: a change that it no longer waits for, although it may still be stored
  PartitionEpoch learned_once = -1;  // it knows this change of its ISR from one of the answer and the metadata
  Replicas last_asked_isr;           // by any of its processes: the request may outlive the one that sent it
  // Where its log ended before its machine lost records; 0: it misses none (machine_losses.h).
  Offset lost_end = 0;
  Offset survived = 0;                   // it still held the committed records below this offset after that loss
  LeaderEpoch lost_in_epoch = kNoEpoch;  // the stored leader epoch at that loss
  bool registered_since = false;         // its broker has registered again after that loss
  ControllerEpoch noticed_under = 0;     // of the controller that saw its broker go after that loss; 0: none did
  Offset reported_end = 0;               // where its log ended before it was lost or deleted; 0: it has fetched since
  std::int32_t min_insync_replicas = 1;  // as its broker knows the topic
  std::int32_t isr_members = 0;          // of the ISR that it last reported as leader
  // At its machine's last loss: where its log ended, and the number of the broker's last connection.
  Offset end_at_loss = 0;
  std::uint32_t connection_at_loss = 0;
  // When it last appended records outside the ISR, and when such an append last reached the end of the leader's log.
  Instant copied = kNever, copied_all = kNever;
  bool deleted = false;  // by order of the controller, and not created again since
};

using GapNumbers = SmallVec<std::uint32_t, 1>;  // indexes into GapHistory::all, ascending

struct GapHistory {
  bool has_old_replication = false;                               // see old_releases.h
  std::vector<OpenGap> all;                                       // open and closed, in the order of their opening
  std::vector<std::uint32_t> open;                                // includes all that are open
  GapNumbers without_partition;                                   // the openings of gaps of a node or of the cluster
  std::vector<std::variant<GapOpened, InvariantSuspended>> news;  // until the judge takes them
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
  // The replicas that KIP-966 should keep eligible. They have left the ISR since it last had min.insync.replicas
  // members, and have not registered after an unclean shutdown.
  Replicas entitled;
  Replicas passed_over;        // they would be entitled, had a member not counted before its registration
  LeaderEpoch elected_in = 0;  // the epoch in which the stored leader took over from another broker, or from none
  std::vector<NodeId> leader_of_epoch;  // by leader epoch: the first leader that was stored with it
  ReplicaAssignment assignment;         // before the topic is created: the assignment that it will have
  // The brokers that are assigned now, and those that were and have not deleted their replica yet.
  SmallVec<NodeId, 4> hosts;
  // ZooKeeper mode: the replicas that a reassignment has been ready to remove, because its target was in the ISR.
  Replicas removed;
  // ZooKeeper mode: the replicas that a reassignment was adding when a second reassignment removed them. A replica
  // leaves both lists when it joins the ISR as an assigned replica.
  Replicas given_up;
  Replicas never_in_sync;  // the replicas that the last reassignment added, and that have not been in the ISR since
  std::int32_t min_insync_replicas = 1;  // of the topic
  std::int32_t configured_at_start = 1;  // the same before anybody changed it: a new process begins with it
  bool unclean_configured = false;       // of the topic
  // A controller may come late to an operator's request, or to a setting that is off again by now. Each allows one
  // unclean election, until `unclean_until`.
  std::int32_t unclean_requests = 0;
  Instant unclean_until;

  // Records that some current leader held below its high watermark, so that consumers may have read them. It is cut
  // where a legitimate loss took records away. LogPairs knows it as the log of kCommitted.
  Log committed;
  Offset lowest_cut = INT64_MAX;  // a gap has taken committed or consumed records from here on

  GapNumbers gaps;  // the openings of gaps of this partition and its replicas
  // An invariant of the committed log has broken, or an acknowledged record was never written, and no gap explained
  // that. No later gap may explain a loss.
  bool is_damaged = false;

  // Records that their producer gave up because it had been told that they were not written.
  std::vector<AcknowledgedRange> refused;
  // The producers that have given up a batch, and those that have said before that they reuse sequence numbers.
  std::vector<NodeId> failed_producers, reusing_producers;
  // By producer: the end of the highest indexes that are committed.
  std::vector<std::int32_t> committed_values;
  // The offsets of the committed batches that began below that end, ascending.
  std::vector<Offset> late_batches;
  std::vector<Misplaced> misplaced;             // until the judge takes them
  std::vector<AcknowledgedRange> acknowledged;  // in the order of acknowledgement, without those of acks=0

  SparseVec<ReplicaHistory, 8> replicas;  // by NodeId
};

inline ReplicaHistory& replica_of(PartitionHistory& past, NodeId id) {
  return past.replicas[static_cast<std::size_t>(id)];
}

struct BrokerHistory {
  SessionId session = 0;        // that owns its registration
  BrokerEpoch registered = -1;  // of its last registration
  bool is_registered = false;   // in KRaft mode: and not fenced
  Instant unfenced_at;          // KRaft mode: when that was last committed
  std::int32_t registrations = 0;
  Incarnation incarnation = 0;  // KRaft mode: of its last registration
  bool is_stopping = false;     // KRaft mode: the metadata log says that it is in controlled shutdown
  // KRaft mode: a process has started after an unclean shutdown, and the broker has not been unfenced since.
  bool started_uncleanly = false;
  ControllerEpoch highest_controller_epoch = 0;  // that this process acted on
  BrokerEpoch process_broker_epoch = -1;         // highest registration of this process
  ControllerEpoch elected = 0;                   // of its last election as controller
};

// A loss that a gap explains has taken these batches, from `end` on, out of a partition's committed log.
struct CommittedCut {
  PartitionId partition{};
  Offset end = 0;
  std::vector<Batch> batches;  // the first may begin below `end`
};

struct History {
  bool has_partitions = false;  // a fact has named one; until then hundreds of brokers boot without a look at each
  std::vector<PartitionHistory> partitions;  // by PartitionId
  std::vector<BrokerHistory> brokers;        // by NodeId
  ControllerEpoch controller_epoch = 0;      // stored
  NodeId controller = kNoNode;               // the broker that holds /controller
  std::vector<NodeId> controller_of_epoch;   // by epoch
  Instant elected_at;                        // when any partition last got another leader
  Instant notified_at;                       // when a notification was last created in ZooKeeper
  std::vector<CommittedCut> cuts;
  CopyHistory copies;
  GapHistory gaps;
  GroupHistory groups;
  QuorumHistory quorum;
  ReaderHistory readers;
  TimeoutHistory timeouts;
  WriteHistory writes;
};

History make_history(const ClusterConfig& config);
// Folds one fact in. Acknowledged records that the current leader lacks are appended to `lost`, each once.
void observe(History& history, const View& view, const Told& told, std::vector<RecordLost>& lost);
// A process of `node` began: the history forgets what only the process before knew.
void observe_start(History& history, const View& view, NodeId node);
// The operator asked for an election that may lose records.
void observe_unclean_request(History& history, PartitionId p);
// The run is over: looks for lost records in every partition once more.
void observe_end(History& history, const View& view, std::vector<RecordLost>& lost);

}  // namespace model
