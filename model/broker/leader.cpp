// How a leader takes writes and moves the high watermark (server/ReplicaManager, cluster/Partition, storage
// ProducerAppendInfo). Fetches are in fetch_service.cpp.
#include <algorithm>
#include <limits>

#include "model/broker/broker.h"
#include "model/broker/disk.h"
#include "model/data/sizes.h"
#include "model/rules/gaps.h"
#include "model/rules/rules.h"

namespace model {
namespace {

constexpr std::size_t kRememberedBatches = 5;  // per producer (ProducerStateEntry.NUM_BATCHES_TO_RETAIN)

struct Admission {
  ErrorCode error = ErrorCode::none;
  bool duplicate = false;
  Offset base_offset = kUnknownOffset;  // the original's, if the batch is a duplicate
  Offset end{};
  bool skips_sequences = false;  // the log has no batch of the producer, and this batch is not its first
};

std::int32_t after(std::int32_t sequence, std::int32_t count) {
  const std::int64_t next = std::int64_t{sequence} + count;
  const std::int64_t wrap = std::int64_t{std::numeric_limits<std::int32_t>::max()} + 1;
  return static_cast<std::int32_t>(next % wrap);
}

// Finds duplicates and gaps by the sequences in the log. So after a failover the new leader finds a duplicate only if
// the original was replicated to it.
Admission admit(const Rules& rules, const Log& log, const Batch& batch) {
  if (batch.first_sequence < 0) return {};
  std::size_t seen = 0;
  const Batch* latest = nullptr;
  for (std::size_t i = log.batches.size(); i-- > 0 && seen < kRememberedBatches;) {
    const Batch& known = log.batches[i];
    if (known.producer != batch.producer || known.first_sequence < 0) continue;
    if (latest == nullptr) latest = &known;
    if (known.producer_epoch != latest->producer_epoch) break;  // ProducerStateEntry.maybeUpdateProducerEpoch
    if (known.producer_epoch == batch.producer_epoch && known.first_sequence == batch.first_sequence &&
        known.count == batch.count) {
      if (!rules.recognises_duplicates) return {};
      return {ErrorCode::none, true, known.base_offset, known.end()};
    }
    ++seen;
  }
  if (!rules.checks_sequence_order) return {};
  if (latest == nullptr) {  // ProducerAppendInfo.checkSequence
    const bool may_begin = batch.first_sequence == 0 || rules.unknown_producers_begin_anywhere;
    if (!may_begin) return {ErrorCode::unknown_producer_id};
    return {.skips_sequences = batch.first_sequence > 0};
  }
  if (batch.producer_epoch < latest->producer_epoch) return {ErrorCode::invalid_producer_epoch};
  if (batch.producer_epoch > latest->producer_epoch) {
    return {batch.first_sequence == 0 ? ErrorCode::none : ErrorCode::out_of_order_sequence_number};
  }
  const bool next = batch.first_sequence == after(latest->first_sequence, latest->count);
  return {next ? ErrorCode::none : ErrorCode::out_of_order_sequence_number};
}

ErrorCode check_min_isr(const Context& context, Broker& broker, PartitionId p, Acks acks) {
  const std::int32_t min_isr = effective_min_isr(context.config, context.rules, broker, p);
  const std::int32_t isr = static_cast<std::int32_t>(broker.partition(p).isr.size());
  if (acks != Acks::all || isr >= min_isr) return ErrorCode::none;
  context.tell(NotEnoughReplicas{p, isr, min_isr});
  return ErrorCode::not_enough_replicas;
}

ErrorCode check_write(const Context& context, Broker& broker, PartitionId p, Acks acks) {
  if (!broker.memory.cached[index(p)].known) return ErrorCode::unknown_topic_or_partition;
  const Partition& partition = broker.partition(p);
  if (partition.role != Role::leader) return ErrorCode::not_leader_or_follower;
  const Duration session_timeout = context.config.broker(broker.id).zookeeper_session_timeout;
  if (!broker.memory.kraft &&
      !context.rules.may_take_write(broker.memory.zk.last_heard, session_timeout, context.clock)) {
    return ErrorCode::not_leader_or_follower;
  }
  return context.rules.min_isr_checked_before_append ? check_min_isr(context, broker, p, acks) : ErrorCode::none;
}

void acknowledge(const Context& context, const Partition& partition, ParkedProduce::Wait& wait) {
  wait.decided = true;
  wait.error = ErrorCode::none;
  context.tell(AcksAllAnswered{wait.partition, wait.base_offset,
                               static_cast<std::int32_t>(wait.required - wait.base_offset),
                               static_cast<std::int32_t>(maximal_isr_size(partition)), partition.high_watermark});
}

// Decides the outcome for one partition, if that is possible now (Partition.checkEnoughReplicasReachOffset).
void try_decide(const Context& context, Broker& broker, ParkedProduce::Wait& wait) {
  const Partition& partition = broker.partition(wait.partition);
  if (partition.role != Role::leader) {
    wait.decided = true;
    wait.error = ErrorCode::not_leader_or_follower;
  } else if (partition.high_watermark >= wait.required) {
    const bool enough = effective_min_isr(context.config, context.rules, broker, wait.partition) <=
                        static_cast<std::int32_t>(maximal_isr_size(partition));
    if (enough) return acknowledge(context, partition, wait);
    wait.decided = true;
    wait.error = ErrorCode::not_enough_replicas_after_append;
  }
}

// A broker that does not lead says who does, as far as it knows (KIP-951, KafkaApis.getCurrentLeader).
void name_leader(const Context& context, const Broker& broker, ProduceResult& result) {
  if (!context.rules.refusals_name_new_leader || result.error != ErrorCode::not_leader_or_follower) return;
  const Partition& partition = broker.memory.partitions[index(result.partition)];
  const CachedLeader& cached = broker.memory.cached[index(result.partition)];
  result.leader = partition.hosted ? partition.leader : cached.leader;
  result.leader_epoch = partition.hosted ? partition.leader_epoch : cached.leader_epoch;
}

void answer_produce(const Context& context, Broker& broker, const ConnectionId& via, const ParkedProduce& parked) {
  if (parked.kind != ParkedProduce::Kind::produce) [[unlikely]]
    return answer_as_coordinator(context, broker, via, parked.kind, parked.waits.front());
  ProduceResponse response;
  for (const ParkedProduce::Wait& wait : parked.waits) {
    ProduceResult& result = response.partitions.emplace_back(wait.partition, wait.error);
    if (wait.error == ErrorCode::none) result.base_offset = wait.base_offset;
    name_leader(context, broker, result);
  }
  answer(context, broker, via, std::move(response));
}

bool all_decided(const ParkedProduce& parked) {
  return !has_any(parked.waits, [](const ParkedProduce::Wait& wait) { return !wait.decided; });
}

struct Appended {
  ParkedProduce::Wait wait;
  bool log_grew = false;
  bool high_watermark_moved = false;
};

Appended append_as_leader(const Context& context, Broker& broker, const ProduceData& data, Acks acks) {
  const PartitionId p = data.partition;
  Appended appended{{p, true, check_write(context, broker, p, acks)}};
  ParkedProduce::Wait& wait = appended.wait;
  if (wait.error == ErrorCode::none && is_too_large(context.config, broker.id, p, data.batch))
    wait.error = ErrorCode::message_too_large;
  if (wait.error != ErrorCode::none) return appended;
  Log& log = broker.log(p);
  const Admission admission = admit(context.rules, log, data.batch);
  wait.error = admission.error;
  if (wait.error != ErrorCode::none) return appended;
  if (admission.skips_sequences) enters_gap(context, gap_of(GapId::second_batch, p));
  wait.base_offset = admission.base_offset;
  wait.required = admission.end;
  if (!admission.duplicate) {
    wake_followers(broker, p);
    Batch batch = data.batch;
    batch.base_offset = log.end();
    batch.epoch = context.rules.stamped_epoch(log, broker.partition(p).leader_epoch);
    append(log, batch);
    flush_if_full(context, broker, p);
    context.tell(RecordsAppended{p, batch.base_offset, batch.count, true});
    wait.base_offset = batch.base_offset;
    wait.required = batch.end();
    appended.log_grew = true;
  }
  // After a duplicate too: a replica that held the high watermark back may have left the ISR since the last look
  // (Partition.appendRecordsToLeader).
  appended.high_watermark_moved = maybe_advance_high_watermark(context, broker, p);
  if (!context.rules.min_isr_checked_before_append) wait.error = check_min_isr(context, broker, p, acks);
  if (acks != Acks::all || wait.error != ErrorCode::none) return appended;
  if (context.rules.acks_all_waits_for_high_watermark) {
    wait.decided = false;
    wait.error = ErrorCode::request_timed_out;
    try_decide(context, broker, wait);
  } else {
    acknowledge(context, broker.partition(p), wait);
  }
  return appended;
}

Offset next_high_watermark(const Context& context, Broker& broker, PartitionId p) {
  const Partition& partition = broker.partition(p);
  if (partition.frozen) return partition.high_watermark;  // end_isr_write advances it when ZooKeeper has answered
  if (!context.rules.high_watermark_may_move(partition, effective_min_isr(context.config, context.rules, broker, p)))
    return partition.high_watermark;
  const Offset leader_end = broker.log(p).end();
  const Duration lag_max = context.config.broker(broker.id).replica_lag_time_max;
  Offset candidate = leader_end;
  for (const Remote& remote : partition.remotes) {
    if (remote.log_end >= candidate) continue;
    const bool alive = is_isr_eligible(context.rules, broker, remote);
    if (context.rules.holds_back_high_watermark(partition, remote, leader_end, lag_max, alive, context.clock)) {
      candidate = remote.log_end;
    }
  }
  return context.rules.leader_high_watermark(partition.high_watermark, candidate);
}

}  // namespace

std::int32_t effective_min_isr(const ClusterConfig& config, const Rules& rules, const Broker& broker, PartitionId p) {
  const PartitionConfig& row = config.partitions[index(p)];
  const std::int32_t wanted = settings_of(config, broker, row.topic).min_insync_replicas;
  if (!rules.min_isr_capped_by_replicas) return wanted;
  return std::min(wanted, static_cast<std::int32_t>(broker.memory.partitions[index(p)].replicas.size()));
}

[[gnu::flatten]] bool maybe_advance_high_watermark(const Context& context, Broker& broker, PartitionId p) {
  Partition& partition = broker.partition(p);
  const Offset next = next_high_watermark(context, broker, p);
  if (next == partition.high_watermark) return false;
  wake_followers(broker, p);
  context.tell(HighWatermarkMoved{p, partition.high_watermark, next, true});
  partition.high_watermark = next;
  return true;
}

bool can_advance_high_watermark(const Context& context, Broker& broker, PartitionId p) {
  return next_high_watermark(context, broker, p) > broker.partition(p).high_watermark;
}

void advance_high_watermark(const Context& context, Broker& broker, PartitionId p) {
  if (maybe_advance_high_watermark(context, broker, p)) complete_parked_requests(context, broker, p);
}

void complete_parked_requests(const Context& context, Broker& broker, PartitionId p) {
  complete_parked_produces(context, broker, p);
  complete_parked_fetches(context, broker, p);
}

bool serve_produce(const Context& context, Broker& broker, const ConnectionId& via, const ProduceRequest& request) {
  for (const ProduceData& data : request.partitions) {
    if (broker.partition(data.partition).frozen) return false;
  }
  ParkedProduce parked;
  bool failed = false;
  for (const ProduceData& data : request.partitions) {
    const Appended appended = append_as_leader(context, broker, data, request.acks);
    failed = failed || appended.wait.error != ErrorCode::none;
    parked.waits.push_back(appended.wait);
    if (appended.high_watermark_moved) {
      complete_parked_requests(context, broker, data.partition);
    } else if (appended.log_grew) {
      complete_parked_fetches(context, broker, data.partition);  // of followers, who read beyond the high watermark
    }
  }
  if (request.acks == Acks::none) {
    // With acks=0 there is no answer. If the write failed, the broker closes the connection, so that the client asks
    // for new metadata.
    if (failed) {
      context.out.closes.push_back(via);
      on_client_gone(context, broker, via);
    }
    return true;
  }
  if (all_decided(parked)) {
    answer_produce(context, broker, via, parked);
  } else {
    park(context, broker, *find_served(broker, via), std::move(parked), TimerKind::produce_wait, request.timeout);
  }
  return true;
}

ParkedProduce::Wait append_own_batch(const Context& context, Broker& broker, const ProduceData& data) {
  return append_as_leader(context, broker, data, Acks::leader).wait;
}

void complete_parked_produces(const Context& context, Broker& broker, PartitionId p) {
  for (Served& served : broker.memory.served) {
    ParkedProduce* parked = std::get_if<ParkedProduce>(&served.parked);
    if (parked == nullptr) continue;
    for (ParkedProduce::Wait& wait : parked->waits) {
      if (wait.partition == p && !wait.decided) try_decide(context, broker, wait);
    }
    if (all_decided(*parked)) answer_produce(context, broker, served.via, *parked);
  }
}

void on_produce_wait_over(const Context& context, Broker& broker, std::uint32_t slot) {
  Served& served = broker.memory.served[slot];
  ParkedProduce* parked = std::get_if<ParkedProduce>(&served.parked);
  if (parked == nullptr) return;  // it was answered in the step that had parked it
  answer_produce(context, broker, served.via, *parked);
}

}  // namespace model
