#include "model/client/sequences.h"

#include <array>
#include <limits>
#include <tuple>

#include "model/client/outcomes.h"
#include "model/rules/gaps.h"
#include "model/rules/rules.h"

namespace model {

namespace {

bool takes_new_ids(const Client& client) {
  return client.context.rules.sequence_recovery == SequenceRecovery::new_producer_id;
}

bool is_of_present_epoch(const Client& client, const ProducerBatch& batch) {
  return client.memory.has_producer_id && batch.producer_epoch == client.memory.producer_epoch;
}

// Has it a sequence, and no outcome yet? A producer forgets what it has sent under an older id.
bool is_outstanding(const Client& client, const ProducerBatch& batch, PartitionId partition) {
  if (batch.partition != partition || batch.first_sequence < 0) return false;
  return !takes_new_ids(client) || is_of_present_epoch(client, batch);
}

template <typename Visit>
void for_each_outstanding(const Client& client, PartitionId partition, Visit visit) {
  const auto visit_outstanding = [&](ProducerBatch& batch) {
    if (is_outstanding(client, batch, partition)) visit(batch);
  };
  for_each_retried_batch(client.memory.partitions[static_cast<std::size_t>(number_of(client, partition))],
                         visit_outstanding);
  for_each_batch_in_flight(client.memory, visit_outstanding);
}

auto order_of(const ProducerBatch& batch) {
  return std::tuple(batch.producer_epoch, batch.first_sequence, batch.first_value);
}

// The first of the batches that are in flight or queued again; nullptr: there is none.
const ProducerBatch* first_outstanding(const Client& client, PartitionId partition) {
  const ProducerBatch* first = nullptr;
  for_each_outstanding(client, partition, [&](const ProducerBatch& batch) {
    if (first == nullptr || order_of(batch) < order_of(*first)) first = &batch;
  });
  return first;
}

// In the present producer epoch the partition's outstanding batches are numbered from 0 again
// (TxnPartitionEntry.startSequencesAtBeginning). Records whose outcome was unknown may be written twice.
// `refused`: a batch whose answer is being handled. It is outstanding too, although no request or queue holds it now.
void start_at_beginning(Client& client, PartitionId partition, ProducerBatch* refused = nullptr) {
  SmallVec<ProducerBatch*, 8> outstanding;
  if (refused != nullptr) outstanding.push_back(refused);
  for_each_outstanding(client, partition, [&](ProducerBatch& batch) { outstanding.push_back(&batch); });
  std::sort(outstanding.begin(), outstanding.end(),
            [](const ProducerBatch* a, const ProducerBatch* b) { return order_of(*a) < order_of(*b); });
  ProducerPartition& state = state_of(client, partition);
  if (state.producer_epoch != client.memory.producer_epoch) state.doubtful_end = 0;
  state.producer_epoch = client.memory.producer_epoch;
  state.next_sequence = 0;
  state.last_acked_sequence = -1;
  for (ProducerBatch* batch : outstanding) {
    batch->first_sequence = state.next_sequence;
    batch->producer_epoch = state.producer_epoch;
    batch->sequence_was_reset = true;
    state.next_sequence += batch->count;
  }
}

void begin_next_epoch(Client& client) {
  if (client.memory.producer_epoch < std::numeric_limits<std::int16_t>::max()) ++client.memory.producer_epoch;
}

// TransactionManager.resetProducerId: all partitions begin anew, and the producer waits for another id.
void give_up_producer_id(Client& client) {
  begin_next_epoch(client);
  client.memory.has_producer_id = false;
  for (ProducerPartition& partition : client.memory.partitions) {
    partition.producer_epoch = client.memory.producer_epoch;
    partition.next_sequence = 0;
    partition.last_acked_sequence = -1;
    partition.doubtful_end = 0;
    partition.unresolved = false;
  }
}

void ask_for_epoch(Client& client, PartitionId partition) {
  if (takes_new_ids(client)) {
    give_up_producer_id(client);
  } else {
    state_of(client, partition).wants_producer_epoch = client.memory.busy.may_be_unsettled = true;
  }
}

// TransactionManager.bumpIdempotentProducerEpoch
void begin_wanted_epoch(Client& client) {
  auto& partitions = client.memory.partitions;
  const bool is_wanted = has_any(partitions, [](const ProducerPartition& each) { return each.wants_producer_epoch; });
  if (!is_wanted) return;
  begin_next_epoch(client);
  for (std::size_t number = 0; number != partitions.size(); ++number) {
    if (!partitions[number].wants_producer_epoch) continue;
    start_at_beginning(client, client.context.config.partition_of(client.config.topic, static_cast<int>(number)));
    partitions[number].unresolved = false;
    partitions[number].wants_producer_epoch = false;
  }
}

// The leader refused a batch for good, and expects its sequences from the next one
// (TransactionManager.adjustSequencesDueToFailedBatch).
void close_up(Client& client, const ProducerBatch& refused) {
  ProducerPartition& partition = state_of(client, refused.partition);
  if (partition.next_sequence < refused.count) return;
  if (refused.maybe_appended || !is_of_present_epoch(client, refused)) {
    partition.doubtful_end = std::max(partition.doubtful_end, partition.next_sequence);
    enters_gap(client.context, gap_of(GapId::reused_sequence, refused.partition));
  }
  partition.next_sequence -= refused.count;
  for_each_outstanding(client, refused.partition, [&](ProducerBatch& batch) {
    if (batch.first_sequence < refused.first_sequence) return;
    batch.first_sequence = std::max(batch.first_sequence - refused.count, 0);
    batch.sequence_was_reset = true;
  });
}

}  // namespace

void settle_sequences(Client& client) {
  for (std::size_t number = 0; number != client.memory.partitions.size(); ++number) {
    ProducerPartition& partition = client.memory.partitions[number];
    if (!partition.unresolved) continue;
    const PartitionId id = client.context.config.partition_of(client.config.topic, static_cast<int>(number));
    if (first_outstanding(client, id) != nullptr) continue;
    partition.unresolved = false;
    if (partition.next_sequence != partition.last_acked_sequence + 1) ask_for_epoch(client, id);
  }
  begin_wanted_epoch(client);
}

bool waits_for_sequences(const Client& client, const ProducerBatch& first) {
  if (!client.config.enable_idempotence) return false;
  const ProducerPartition& partition = state_of(client, first.partition);
  // No batch can be from an earlier epoch than the first, so the batches in flight need not be searched.
  if (first.first_sequence < 0 && client.memory.producer_epoch == 0) return partition.unresolved;
  const ProducerBatch* outstanding = first_outstanding(client, first.partition);
  // A batch that is retried waits until all batches before it are done. So retries go one at a time, in order.
  if (first.first_sequence >= 0) {
    return outstanding != nullptr && outstanding->first_sequence != first.first_sequence;
  }
  if (partition.unresolved) return true;
  if (outstanding == nullptr) return false;
  const bool by_partition = client.context.rules.sequence_recovery == SequenceRecovery::new_epoch_by_partition;
  return (by_partition ? partition.producer_epoch : outstanding->producer_epoch) != client.memory.producer_epoch;
}

void assign_sequence(Client& client, ProducerBatch& batch) {
  if (!client.config.enable_idempotence || batch.first_sequence >= 0) return;
  ProducerPartition& partition = state_of(client, batch.partition);
  const bool by_partition = client.context.rules.sequence_recovery == SequenceRecovery::new_epoch_by_partition;
  if (by_partition && partition.producer_epoch != client.memory.producer_epoch) {
    start_at_beginning(client, batch.partition);
  }
  if (partition.next_sequence < partition.doubtful_end)
    enters_gap(client.context,
               gap_of(takes_new_ids(client) ? GapId::reused_sequence : GapId::restarted_sequence, batch.partition));
  batch.first_sequence = partition.next_sequence;
  batch.producer_epoch = client.memory.producer_epoch;
  partition.next_sequence += batch.count;
}

// TransactionManager.handleCompletedBatch
void note_appended(Client& client, const ProducerBatch& batch) {
  if (batch.first_sequence < 0) return;
  const bool is_present = is_of_present_epoch(client, batch);
  if (takes_new_ids(client) && !is_present) return;
  ProducerPartition& partition = state_of(client, batch.partition);
  partition.last_acked_sequence = std::max(partition.last_acked_sequence, batch.first_sequence + batch.count - 1);
  if (client.context.rules.sequence_recovery != SequenceRecovery::new_epoch || is_present) return;
  if (first_outstanding(client, batch.partition) != nullptr) return;
  if (partition.producer_epoch == client.memory.producer_epoch)
    partition.doubtful_end = std::max(partition.doubtful_end, partition.next_sequence);
  start_at_beginning(client, batch.partition);
}

// Sender.canRetry, TransactionManager.canRetry
Recovery recovery_of(Client& client, ProducerBatch& batch, ErrorCode error) {
  if (batch.first_sequence < 0) return is_retriable(error) ? Recovery::retry : Recovery::fail;
  const ProducerPartition& partition = state_of(client, batch.partition);
  const bool is_next = batch.first_sequence == partition.last_acked_sequence + 1;
  const bool waits_for_another = !partition.unresolved && (batch.sequence_was_reset || !is_next);
  if (takes_new_ids(client)) {
    if (is_retriable(error)) return is_of_present_epoch(client, batch) ? Recovery::retry : Recovery::fail_with_gap;
    if (error == ErrorCode::unknown_producer_id && is_of_present_epoch(client, batch)) {
      // Kafka tests whether the log starts after the last acknowledged offset. Here a log always starts at 0.
      if (batch.sequence_was_reset) return Recovery::retry;
      if (partition.last_acked_sequence >= 0) return Recovery::fail;
      start_at_beginning(client, batch.partition, &batch);
      return Recovery::retry;
    }
    const bool comes_too_early = error == ErrorCode::out_of_order_sequence_number && waits_for_another;
    return comes_too_early && is_of_present_epoch(client, batch) ? Recovery::retry : Recovery::fail;
  }
  if (error == ErrorCode::unknown_producer_id) {
    if (!batch.sequence_was_reset) ask_for_epoch(client, batch.partition);
    return Recovery::retry;
  }
  if (error == ErrorCode::out_of_order_sequence_number) {
    // If it is not the next one, an earlier batch has failed too and will be sent again first.
    if (waits_for_another) return Recovery::retry;
    if (client.library().sequence_gap_is_fatal && !partition.unresolved && !partition.wants_producer_epoch &&
        is_of_present_epoch(client, batch)) {
      client.memory.has_fatal_error = true;
      client.context.tell(ProducerFailed{batch.partition});
      return Recovery::fail;
    }
    const bool is_gap = !partition.unresolved || batch.first_sequence == partition.after_unresolved;
    if (is_gap) ask_for_epoch(client, batch.partition);
    return Recovery::retry;
  }
  return is_retriable(error) ? Recovery::retry : Recovery::fail;
}

// Sender.failBatch, TransactionManager.handleFailedBatch
void note_failed(Client& client, const ProducerBatch& batch, ErrorCode error, bool refused) {
  if (batch.first_sequence < 0) return;
  // UnknownProducerIdException is an OutOfOrderSequenceException.
  const bool is_gap = error == ErrorCode::out_of_order_sequence_number || error == ErrorCode::unknown_producer_id;
  const bool is_present = is_of_present_epoch(client, batch);
  if (takes_new_ids(client)) {
    if (is_gap && is_present) {
      give_up_producer_id(client);
    } else if (refused && (is_present || !client.context.rules.ignores_failures_of_older_ids)) {
      close_up(client, batch);
    }
    return;
  }
  if (client.context.rules.sequence_recovery == SequenceRecovery::new_epoch && !is_present) return;
  if (is_gap || refused) ask_for_epoch(client, batch.partition);
}

void note_unresolved(Client& client, const ProducerBatch& batch) {
  if (batch.first_sequence < 0) return;
  ProducerPartition& partition = state_of(client, batch.partition);
  const std::int32_t next = batch.first_sequence + batch.count;
  partition.after_unresolved = partition.unresolved ? std::max(partition.after_unresolved, next) : next;
  partition.unresolved = client.memory.busy.may_be_unsettled = true;
}

}  // namespace model
