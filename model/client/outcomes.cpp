#include "model/client/outcomes.h"

#include <array>
#include <limits>

#include "model/client/sequences.h"
#include "model/rules/gaps.h"
#include "model/rules/rules.h"

namespace model {

namespace {

template <std::size_t N>
bool is_one_of(ErrorCode error, const std::array<ErrorCode, N>& errors) {
  return std::find(errors.begin(), errors.end(), error) != errors.end();
}

// May the leader have appended the batch, although the attempt failed?
bool may_have_appended(const ProducerConfig& config, ErrorCode error) {
  constexpr std::array kDoubtful{ErrorCode::network_exception, ErrorCode::request_timed_out,
                                 ErrorCode::not_enough_replicas_after_append, ErrorCode::kafka_storage_error,
                                 ErrorCode::unknown_server_error};
  if (is_one_of(error, kDoubtful)) return true;
  // With acks=all the leader may have appended it and lost its role while the request was parked.
  return error == ErrorCode::not_leader_or_follower && config.acks == Acks::all;
}

// InvalidMetadataException and its subclasses.
bool means_stale_metadata(ErrorCode error) {
  constexpr std::array kStale{ErrorCode::not_leader_or_follower, ErrorCode::unknown_topic_or_partition,
                              ErrorCode::leader_not_available,   ErrorCode::network_exception,
                              ErrorCode::kafka_storage_error,    ErrorCode::replica_not_available,
                              ErrorCode::fenced_leader_epoch};
  return is_one_of(error, kStale);
}

// A batch is too old when it has waited for longer than this.
struct Age {
  Instant since;
  Duration limit;
};
Age longest_age(const Client& client, const ProducerBatch& batch) {
  const ProducerConfig& config = client.config;
  // The rest of a batch that has partly expired waits for the next scan.
  const Duration scan = client.library().timeout_scan;
  if (client.library().expires_single_records && batch.attempts == 0 && batch.queued != batch.created &&
      batch.queued.us + scan.us > batch.created.us + config.delivery_timeout.us)
    return {batch.queued, scan};
  // It expires as soon as delivery.timeout.ms have passed, not after that.
  if (client.context.rules.batches_have_delivery_timeout) {
    return {batch.created, config.delivery_timeout - microseconds(1)};
  }
  return {batch.queued, config.request_timeout + (batch.attempts == 0 ? config.linger : config.retry_backoff)};
}

bool is_too_old(const Client& client, const ProducerBatch& batch) {
  if (!client.context.rules.deliveries_time_out) return false;
  const Age age = longest_age(client, batch);
  return client.context.clock.has_elapsed(age.since, age.limit);
}

bool may_try_again(const Client& client, const ProducerBatch& batch) {
  if (batch.attempts - batch.free_attempts >= client.config.retries) return false;
  return !client.context.rules.batches_have_delivery_timeout || !is_too_old(client, batch);
}

// Only reports read this limit, so the client may look at the brokers' configuration.
Limit size_limit(const Client& client, PartitionId partition) {
  const ClusterConfig& config = client.context.config;
  if (const std::int64_t own = config.topic_of(partition).max_message_bytes; own != kInherited)
    return {"max.message.bytes", own};
  const NodeId leader = state_of(client, partition).leader;
  return leader == kNoNode ? Limit{} : Limit{"broker.message.max.bytes", config.broker(leader).message_max_bytes};
}

void tell_failure(Client& client, const ProducerBatch& batch, ErrorCode error, Limit limit = {}) {
  report(client.context, GaveUp{batch.partition, batch.count, error, limit});
  client.memory.done_records += batch.count;
  client.context.tell(
      RecordsFailed{batch.partition, batch.first_value, batch.count, error, batch.maybe_appended, batch.elsewhere});
}

void expire(Client& client, ProducerBatch batch, bool in_flight) {
  // The timer of its back-off stays: the sending thread has chosen before how long it will sleep.
  batch.maybe_appended |= in_flight;
  tell_failure(client, batch, ErrorCode::request_timed_out, delivery_limit(client));
  if (batch.attempts > 0) note_unresolved(client, batch);
}

// Visits the batches that are too old, and all that may be the next to become too old. A partition's new batches are
// ordered by age, so the rest of a backlog is skipped.
template <typename Visit>
void for_each_oldest_batch(const Client& client, Visit visit) {
  for (const std::uint32_t number : client.memory.busy.numbers) {
    for (const ProducerBatch& batch : client.memory.partitions[number].accumulated) {
      visit(batch);
      if (batch.attempts == 0 && !is_too_old(client, batch)) break;
    }
  }
  for_each_batch_in_flight(client.memory, visit);
}

void look_for_overdue(Client& client) {
  client.memory.has_overdue_batch = false;
  for_each_oldest_batch(client, [&](const ProducerBatch& batch) {
    if (is_too_old(client, batch)) client.memory.has_overdue_batch = true;
  });
}

// Expires the records of an unsent batch that are too old. Returns false, and does nothing, if all of them are.
bool expire_oldest_records(Client& client, ProducerBatch& batch) {
  const auto value_at = [&](std::int32_t i) {
    return client.numbers.value_at(number_of(client, batch.partition), first_index(batch) + i);
  };
  const Instant now = client.context.clock.now();
  const auto created = [&](std::int32_t i) {
    const Duration later = client.config.due_after(value_at(i)) - client.config.due_after(batch.first_value);
    return Instant{std::min(now.us, batch.created.us + later.us)};
  };
  ProducerBatch old = batch;
  old.count = 1;
  while (old.count < batch.count && created(old.count).us + client.config.delivery_timeout.us <= now.us) ++old.count;
  if (old.count == batch.count) return false;
  batch.created = created(old.count);
  batch.first_value = value_at(old.count);
  batch.elsewhere = {batch.first_value - end_index(old)};
  batch.count -= old.count;
  batch.queued = now;
  expire(client, old, false);
  return true;
}

// The batches of a partition expire in order. The first that is not too old protects those behind it.
bool expire_waiting(Client& client, PartitionId partition) {
  auto& queue = state_of(client, partition).accumulated;
  bool any = false;
  while (!queue.empty() && is_too_old(client, queue.front())) {
    const bool splits = client.library().expires_single_records && queue.front().attempts == 0;
    if (!splits || !expire_oldest_records(client, queue.front())) expire(client, queue.take(queue.begin()), false);
    any = true;
  }
  return any;
}

// The oldest request that has a batch of the partition. nullptr: there is none.
ProducerRequest* first_request(Client& client, PartitionId partition) {
  ProducerRequest* first = nullptr;
  for (ProducerLink& link : client.memory.links) {
    for (ProducerRequest& request : link.in_flight) {
      const bool has_one = std::any_of(request.batches.begin(), request.batches.end(),
                                       [&](const ProducerBatch& batch) { return batch.partition == partition; });
      if (has_one && (first == nullptr || request.number < first->number)) first = &request;
    }
  }
  return first;
}

bool expire_in_flight(Client& client, PartitionId partition) {
  bool any = false;
  while (ProducerRequest* request = first_request(client, partition)) {
    ProducerBatch* at = std::find_if(request->batches.begin(), request->batches.end(),
                                     [&](const ProducerBatch& batch) { return batch.partition == partition; });
    if (!is_too_old(client, *at)) break;
    const ProducerBatch batch = *at;
    request->batches.erase(at);
    request->expired.push_back(batch);
    expire(client, batch, true);
    any = true;
  }
  return any;
}

}  // namespace

Limit delivery_limit(const Client& client) {
  if (!client.context.rules.batches_have_delivery_timeout)
    return limit_of("producer.request.timeout.ms", client.config.request_timeout);
  return limit_of(client.library().delivery_timeout_key, client.config.delivery_timeout);
}

bool is_retriable(ErrorCode error) {
  constexpr std::array kRetriable{ErrorCode::not_enough_replicas, ErrorCode::not_enough_replicas_after_append,
                                  ErrorCode::request_timed_out, ErrorCode::unknown_leader_epoch};
  return is_one_of(error, kRetriable) || means_stale_metadata(error);
}

void complete(Client& client, ProducerBatch batch, ErrorCode error, Offset base_offset) {
  if (error == ErrorCode::none || error == ErrorCode::duplicate_sequence_number) {
    note_appended(client, batch);
    const Offset offset = error == ErrorCode::none ? base_offset : kUnknownOffset;
    client.memory.done_records += batch.count;
    client.context.tell(RecordsAcknowledged{batch.partition, batch.first_value, batch.count, offset, batch.elsewhere});
    return;
  }
  batch.maybe_appended |= may_have_appended(client.config, error);
  if (means_stale_metadata(error)) client.memory.metadata_needed = true;
  if (!client.library().leader_change_costs_retry && error == ErrorCode::not_leader_or_follower) ++batch.free_attempts;
  const bool has_retries = batch.attempts - batch.free_attempts < client.config.retries;
  const Recovery recovery = may_try_again(client, batch) ? recovery_of(client, batch, error) : Recovery::fail;
  if (recovery == Recovery::retry) {
    if (!client.context.rules.batches_have_delivery_timeout &&
        client.context.clock.has_elapsed(batch.created, client.config.delivery_timeout))
      enters_gap(client.context, gap_of(GapId::no_delivery_timeout));
    report(client.context, ErrorLogged{error});
    queue_again(client, batch);
    return;
  }
  const bool has_gap = recovery == Recovery::fail_with_gap;
  Limit limit;
  if (!may_try_again(client, batch))
    limit = has_retries ? delivery_limit(client) : Limit{"retries", client.config.retries};
  if (error == ErrorCode::message_too_large) limit = size_limit(client, batch.partition);
  tell_failure(client, batch, has_gap ? ErrorCode::out_of_order_sequence_number : error, limit);
  // Once its retries are used up, an earlier attempt may have been appended. So the sequences stay as they are, and the
  // leader misses them if none was (Sender.completeBatch).
  note_failed(client, batch, error, has_retries && !has_gap);
}

void complete_expired(Client& client, ProducerBatch batch, ErrorCode error) {
  if (error == ErrorCode::none || error == ErrorCode::duplicate_sequence_number) return note_appended(client, batch);
  if (means_stale_metadata(error)) client.memory.metadata_needed = true;
  if (client.context.rules.expired_batches_are_done) return;
  batch.maybe_appended |= may_have_appended(client.config, error);
  note_failed(client, batch, error, batch.attempts < client.config.retries);
}

void fail_waiting_batches(Client& client, ErrorCode error) {
  for (ProducerPartition& partition : client.memory.partitions) {
    while (!partition.accumulated.empty())
      tell_failure(client, partition.accumulated.take(partition.accumulated.begin()), error);
  }
}

bool expire_batches(Client& client) {
  if (!client.memory.has_overdue_batch) return false;
  const bool in_flight_too = client.context.rules.batches_have_delivery_timeout;
  bool any = false;
  for (std::size_t number = 0; number != client.memory.partitions.size(); ++number) {
    const PartitionId id = client.context.config.partition_of(client.config.topic, static_cast<int>(number));
    any |= expire_waiting(client, id);
    if (in_flight_too) any |= expire_in_flight(client, id);
  }
  look_for_overdue(client);
  return any;
}

bool is_first_overdue(Client& client) {
  bool found = false;
  for_each_oldest_batch(client, [&](const ProducerBatch& batch) {
    if (found || !is_too_old(client, batch)) return;
    const ProducerRequest* request = first_request(client, batch.partition);
    const auto is_it = [&](const ProducerBatch& other) { return &other == &batch; };
    found = state_of(client, batch.partition).accumulated.begin() == &batch ||
            (request != nullptr && std::any_of(request->batches.begin(), request->batches.end(), is_it));
  });
  return found;
}

void await_expiry(Client& client) {
  if (client.memory.delivery_timer_armed || !client.context.rules.deliveries_time_out) return;
  std::int64_t next = std::numeric_limits<std::int64_t>::max();
  for_each_oldest_batch(client, [&](const ProducerBatch& batch) {
    const Age age = longest_age(client, batch);
    const std::int64_t at = age.since.us + age.limit.us + 1;
    if (at > client.context.clock.now().us) next = std::min(next, at);
  });
  if (next == std::numeric_limits<std::int64_t>::max()) return;
  client.memory.delivery_timer_armed = true;
  client.context.arm(kExpiry, microseconds(next - client.context.clock.now().us));
}

void expiry_timer_fired(Client& client) {
  client.memory.delivery_timer_armed = false;
  look_for_overdue(client);
}

}  // namespace model
