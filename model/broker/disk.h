// When a broker forces its logs to the disk, and how it recovers them after an unclean stop (UnifiedLog.append,
// LogManager.flushDirtyLogs and loadLogs). A flush takes no time.
#pragma once

#include <algorithm>

#include "model/broker/broker.h"

namespace model {

// The topic's flush.messages, or else the broker's log.flush.interval.messages.
inline std::int64_t flush_messages_of(const ClusterConfig& config, NodeId broker, PartitionId p) {
  const std::int64_t own = config.topic_of(p).flush_messages;
  return own == kInherited ? config.broker(broker).log_flush_interval_messages : std::max<std::int64_t>(own, 1);
}

void flush_full_log(const Context& context, Broker& broker, PartitionId p);
// Follows each append of a leader or a follower.
inline void flush_if_full(const Context& context, Broker& broker, PartitionId p) {
  if (broker.memory.counts_unflushed) [[unlikely]]
    flush_full_log(context, broker, p);
}

// At the start of a process.
void open_disk(const Context& context, Broker& broker);
// Returns whether the logs are ready. Otherwise it starts the recovery, unless that is under way.
bool load_logs(const Context& context, Broker& broker);
// Returns false for a timer that is not about the disk.
bool on_disk_timer(const Context& context, Broker& broker, TimerKey key);

}  // namespace model
