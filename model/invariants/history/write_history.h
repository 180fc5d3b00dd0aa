// Whether writes are committed and answered: since when each partition can take them, and since when its high watermark
// has not moved. Folded from facts, with the time at which they are told.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "model/config.h"
#include "model/ids.h"
#include "model/time.h"

namespace model {

struct View;
struct Told;

// What an observer knows besides the facts.
struct Moment {
  Instant now;                         // of virtual time, as all instants here
  std::optional<Instant> quiet_since;  // when the last fault ended; kNever: there was none; nullopt: one lasts
  // How much longer clients may take to recover, because their attempts to connect to machines without power time out.
  Duration client_detours{};
};

struct PartitionWrites {
  // Since then a leader is stored, and an ISR with min.insync.replicas members. nullopt: not now.
  std::optional<Instant> able_since;
  // Since then the current leader has records above its high watermark, and that has not moved. nullopt: it has none.
  std::optional<Instant> stands_since;
  Instant looked_at;  // when a replica last appended records: then the leader looks at its high watermark
};

// Late records of one producer in one partition. A fault has queued them, and the queue has not drained since.
struct WriteBacklog {
  Instant moved;           // when the last such record was acknowledged
  std::int32_t value = 0;  // of that record
  Instant moved_in_vain;   // when the leader last committed such a record after its delivery.timeout.ms
};

struct WriteHistory {
  Moment moment;
  Duration settles;  // after a fault
  // The same if no record waits for replication, so that only the controller and the producers have to recover.
  Duration settles_if_idle;
  Instant last_progress;                    // of any log or high watermark
  std::vector<PartitionWrites> partitions;  // by PartitionId
  // By ClusterConfig::producers: when record 0 was due at the pace of the latest process. nullopt: none has started.
  std::vector<std::optional<Instant>> started;
  // Whether the producer's clock has run too fast or too slow: then its times are not those of the observer.
  std::vector<bool> other_clock;  // by ClusterConfig::producers
  bool has_undisturbed = false;   // a record of acks=all has had an outcome that no fault delayed
  std::map<std::pair<NodeId, PartitionId>, WriteBacklog> backlogs;  // by producer and partition
};

WriteHistory make_write_history(const ClusterConfig& config);
// The other parts of History know the fact already.
void observe(WriteHistory& history, const View& view, const Told& told);

// The part of answer_time that is left to slow networks and disks.
inline constexpr Duration kSlowButWorking = seconds(3);
// How long a record of acks=all may wait for its answer without any fault.
Duration answer_time(const ClusterConfig& config, const ProducerConfig& producer);
// Since when no fault can have delayed a record of the partition that was created then: its creation, or the end of the
// settling time. nullopt: a fault can still delay the record.
std::optional<Instant> undisturbed_since(const View& view, PartitionId p, Instant created);
// The same for a record of a producer. It is also nullopt if acks is not all.
std::optional<Instant> undisturbed_since(const View& view, NodeId producer, PartitionId p, std::int32_t value);
// How long the cluster has let a record wait that is undisturbed `since` then. A backlog drains only as fast as the
// load allows, so the time behind the earlier records of a backlog does not count.
Duration own_wait(const View& view, NodeId producer, PartitionId p, std::int32_t value, Instant since);

}  // namespace model
