// The sequence numbers of an idempotent producer, by which a leader notices what is missing and what comes twice, and
// how the producer goes on when they no longer fit (clients TransactionManager). A batch without a sequence has nothing
// to do with this. Used by the producer's files only.
//
// Rules::sequence_recovery says how it goes on. Before KIP-360 it takes a new producer id. The model has no ids: a new
// one is the next producer epoch, which begins with sequence 0 as well.
#pragma once

#include "model/client/accumulator.h"

namespace model {

// At the start of each run of the sending thread. Looks at partitions with unresolved sequences that wait for no
// outcome any longer, and begins the producer epoch that somebody has asked for.
void settle_sequences(Client& client);

// Must the first batch of a partition wait until others have an outcome?
// (RecordAccumulator.shouldStopDrainBatchesForPartition)
bool waits_for_sequences(const Client& client, const ProducerBatch& first);
// The batch is about to be sent. It keeps the sequence that it has.
void assign_sequence(Client& client, ProducerBatch& batch);

void note_appended(Client& client, const ProducerBatch& batch);
// What is to become of a batch that a broker has refused, if it still has time and retries left. What has to change
// before the next attempt begins with the next run.
enum class Recovery : std::uint8_t {
  retry,
  fail,
  fail_with_gap,  // it failed for the application with out_of_order_sequence_number, whatever the broker said
};
// May give the batch a new sequence.
Recovery recovery_of(Client& client, ProducerBatch& batch, ErrorCode error);
// A batch was given up. `refused`: no broker has it, so the sequences behind it have to close up.
void note_failed(Client& client, const ProducerBatch& batch, ErrorCode error, bool refused);
// A batch that expired has been sent before: its sequences may be in the log or not.
void note_unresolved(Client& client, const ProducerBatch& batch);

}  // namespace model
