// The group coordinator keeps commits in the ordinary log of __consumer_offsets (GroupMetadataManager.storeOffsets and
// doLoadGroupsAndOffsets; CoordinatorRuntime since 4.0). It reads that log instead of a cache, so loading takes no
// time.
#include <algorithm>

#include "model/broker/broker.h"
#include "model/rules/rules.h"

namespace model {

bool serve_commit(const Context& context, Broker& broker, const ConnectionId& via, const OffsetCommitRequest& request) {
  constexpr Duration kCommitTimeout = seconds(5);  // offsets.commit.timeout.ms
  const PartitionId p = request.offsets;
  if (const ErrorCode error = check_coordinator(broker, p); error != ErrorCode::none || request.commit == kNoCommit) {
    answer(context, broker, via, OffsetCommitResponse{error});
    return true;
  }
  if (broker.partition(p).frozen) return false;
  const RecoveryRules& rules = context.rules.recovery;
  ParkedProduce::Wait wait{p, true, ErrorCode::not_enough_replicas};
  if (rules.commit_is_appended_below_min_isr ||
      std::ssize(broker.partition(p).isr) >= effective_min_isr(context.config, context.rules, broker, p)) {
    const auto consumer = static_cast<std::int16_t>(context.config.consumer_index(via.client));
    wait = append_own_batch(
        context, broker,
        {p, {.count = 1, .first_value = request.commit, .first_sequence = Batch::kCommit, .producer_epoch = consumer}});
  }
  if (wait.error != ErrorCode::none || broker.partition(p).high_watermark >= wait.required ||
      !rules.commit_waits_for_high_watermark) {
    answer_commit(context, broker, via, wait);
    return true;
  }
  ParkedProduce parked{{}, true};
  parked.waits.push_back({p, false, ErrorCode::request_timed_out, wait.base_offset, wait.required});
  park(context, broker, *find_served(broker, via), std::move(parked), TimerKind::produce_wait, kCommitTimeout);
  return true;
}

void answer_commit(const Context& context, Broker& broker, const ConnectionId& via, const ParkedProduce::Wait& wait) {
  ErrorCode error = wait.error;
  if (error == ErrorCode::none) {
    context.tell(CommitStored{wait.partition, via.client, wait.base_offset});
  } else if (error == ErrorCode::not_leader_or_follower) {
    error = ErrorCode::not_coordinator;
  } else if (error != ErrorCode::request_timed_out || context.rules.recovery.commit_is_appended_below_min_isr) {
    error = ErrorCode::coordinator_not_available;
  }
  answer(context, broker, via, OffsetCommitResponse{error});
}

void serve_offset_fetch(const Context& context, Broker& broker, const ConnectionId& via,
                        const OffsetFetchRequest& request) {
  const PartitionId p = request.offsets;
  OffsetFetchResponse response{check_coordinator(broker, p)};
  const Partition& partition = broker.partition(p);
  // A new coordinator loads its whole log, because its high watermark may be behind that of its predecessor.
  const Offset known = std::max(partition.high_watermark, partition.epoch_start);
  // The new coordinator answers only when its pending writes are committed (waitForPendingWrites). Here the client asks
  // again meanwhile.
  const bool is_held_up = context.rules.recovery.commit_is_appended_below_min_isr && known < broker.log(p).end() &&
                          std::ssize(partition.isr) < effective_min_isr(context.config, context.rules, broker, p);
  if (response.error == ErrorCode::none && is_held_up) response.error = ErrorCode::coordinator_not_available;
  if (response.error != ErrorCode::none) return answer(context, broker, via, response);
  const Batch* last = last_commit(broker.log(p), context.config.consumer_index(via.client), known);
  if (last != nullptr && last->epoch < partition.leader_epoch && !context.rules.recovery.coordinator_loads_older_epochs)
    last = nullptr;
  if (last != nullptr) response.commit = last->first_value;
  context.tell(CommitLoaded{p, via.client, last != nullptr ? last->base_offset : kUnknownOffset});
  answer(context, broker, via, response);
}

}  // namespace model
