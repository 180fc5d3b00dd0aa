// How a producer's batches end: acknowledged, sent again, or given up (clients Sender.completeBatch, failBatch,
// RecordAccumulator.expiredBatches). Used by the producer's files only.
#pragma once

#include "model/client/accumulator.h"

namespace model {

// The setting by which this producer's batches expire.
Limit delivery_limit(const Client& client);

inline constexpr TimerKey kExpiry{TimerKind::delivery_timeout, 0};

// RetriableException and its subclasses, as far as a produce request can fail with them.
bool is_retriable(ErrorCode error);

// Takes the outcome of an attempt: the batch is acknowledged, queued again or given up.
void complete(Client& client, ProducerBatch batch, ErrorCode error, Offset base_offset);
// The same for a batch that had expired by then. The application is told nothing.
void complete_expired(Client& client, ProducerBatch batch, ErrorCode error);

void fail_waiting_batches(Client& client, ErrorCode error);
// Gives up every batch that is too old. Without KIP-91 that is one that has waited for request.timeout.ms, and none
// that is in flight. Returns whether there was one.
bool expire_batches(Client& client);
// The first batch of a partition is too old, of those that wait or of those in flight.
bool is_first_overdue(Client& client);
// Arms the timer for the next batch to expire, unless it is armed.
void await_expiry(Client& client);
void expiry_timer_fired(Client& client);

}  // namespace model
