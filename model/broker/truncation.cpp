// Where a follower truncates its log (server/AbstractFetcherThread.getOffsetTruncationState, UnifiedLog.truncateTo).
#include <algorithm>

#include "model/broker/broker.h"
#include "model/rules/rules.h"

namespace model {

void truncate_replica(const Context& context, Broker& broker, PartitionId p, Offset to) {
  Partition& partition = broker.partition(p);
  Log& log = broker.log(p);
  const Offset before = log.end();
  const auto epochs = log.epochs;
  truncate(log, to);
  if (!context.rules.recovery.truncation_trims_epoch_cache) log.epochs = epochs;
  Offset& recovery_point = broker.disk.partitions[index(p)].recovery_point;
  recovery_point = std::min(recovery_point, log.end());
  context.tell(Truncated{p, before, log.end(), partition.leader_epoch});
  if (partition.high_watermark > log.end()) {
    context.tell(HighWatermarkMoved{p, partition.high_watermark, log.end(), false});
    partition.high_watermark = log.end();
  }
}

// The leader has answered (epoch, end) for our last epoch. If it does not know our epoch, it answers for an earlier
// one. Then the logs can only agree up to the end of that epoch in our own log. If our log does not have that epoch
// either, we truncate to the end of the one before it and ask again (KIP-279).
bool truncate_by_epoch_end(const Context& context, Broker& broker, PartitionId p, const EpochEnd& leader) {
  Partition& partition = broker.partition(p);
  Log& log = broker.log(p);
  const auto cut = [&](Offset to) {
    truncate_replica(context, broker, p, std::min(to, log.end()));
    if (context.rules.recovery.truncation_moves_fetch_offset) partition.fetch_offset = log.end();
    partition.last_fetched_epoch = log.latest_epoch();
  };
  if (leader.end == kUnknownOffset) {
    cut(partition.high_watermark);
    return true;
  }
  const EpochEnd own = end_of_epoch(log, leader.epoch);
  if (own.epoch == kNoEpoch) {
    cut(leader.end);
    return true;
  }
  if (own.epoch != leader.epoch) {
    cut(own.end);
    return false;
  }
  cut(std::min(own.end, leader.end));
  return true;
}

}  // namespace model
