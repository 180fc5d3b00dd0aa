// How a broker answers fetches (server/ReplicaManager.fetchMessages, DelayedFetch, Partition.fetchRecords): what a
// follower or a consumer may read, what the leader learns from a fetch, and the purgatory of fetches that wait for
// records. Questions about epochs and offsets are at the end.
#include <algorithm>
#include <utility>

#include "model/broker/broker.h"
#include "model/data/sizes.h"
#include "model/data/throttles.h"
#include "model/rules/gaps.h"
#include "model/rules/rules.h"

namespace model {
namespace {

struct Read {
  FetchResponse response;
  std::int64_t bytes = 0;
  std::int64_t cut_off = 0;  // Kafka fills a partition's limit with the beginning of a batch, which clients discard
  bool at_once = false;      // an error or a divergence is answered without waiting for records
};

[[gnu::noinline]] void add_content(const Log& log, const Batch& batch, FetchData& data) {
  data.group_records.push_back(content_of(log, batch));
}

void drop_records(FetchData& data) {
  data.records.clear();
  data.group_records.clear();
}

// Reads whole batches that end at or below `bound`, and returns their bytes. The first one is cut so that it begins at
// `from`, and is read even if it is larger than `bytes_max` (KIP-74).
[[gnu::always_inline]] inline std::int64_t read_records(const ClusterConfig& config, const Log& log, Offset from,
                                                        Offset bound, std::int64_t bytes_max, FetchData& data) {
  std::int64_t bytes = 0;
  for (std::size_t i = first_batch_at(log, from); i < log.batches.size(); ++i) {
    if (log.batches[i].end() > bound) break;
    Batch& batch = data.records.emplace_back(log.batches[i]);
    if (batch.base_offset < from) {
      const std::int32_t skip = static_cast<std::int32_t>(from - batch.base_offset);
      batch.base_offset = from;
      batch.count -= skip;
      batch.first_value += skip;
      if (batch.first_sequence >= 0) batch.first_sequence += skip;
    }
    const std::int64_t each = record_bytes(config, data.partition, batch.producer);
    if (batch.is_held())
      batch.count = static_cast<std::int32_t>(std::clamp<Offset>((bytes_max - bytes) / each, 1, batch.count));
    const std::int64_t size = batch.payload.bytes > 0 ? batch.payload.bytes : header_bytes(batch) + batch.count * each;
    if (bytes > 0 && bytes + size > bytes_max) {
      data.records.pop_back();
      break;
    }
    bytes += size;
    if (batch.is_of_group()) [[unlikely]]
      add_content(log, batch, data);
    if (batch.end() < log.batches[i].end()) break;
  }
  return bytes;
}

// ReplicaManager.shouldLeaderThrottle. Members of the ISR count against the rate, but are never held back.
bool is_held_back(const Context& context, Broker& broker, PartitionId p, NodeId replica) {
  if (context.throttles == nullptr) [[likely]]
    return false;
  if (replica == kNoNode || broker.partition(p).isr.contains(replica)) return false;
  return holds_back(context, context.throttles->leader, broker.memory.leader_quota, p, broker.id);
}

using EpochCheck = ErrorCode (*)(LeaderEpoch requested, LeaderEpoch local);

// `replica`: kNoNode for a consumer, which may read from a follower too. `asker`: the consumer or the replica.
[[gnu::always_inline]] inline ErrorCode check_fetch(const Context& context, Broker& broker, NodeId replica,
                                                    NodeId asker, const FetchPartition& asked, EpochCheck check_epoch) {
  const Partition& partition = broker.partition(asked.partition);
  if (!broker.memory.cached[index(asked.partition)].known) return ErrorCode::unknown_topic_or_partition;
  if (partition.role == Role::none) return ErrorCode::not_leader_or_follower;
  // The epoch is checked before the role, so that a sender in another epoch learns of that first.
  const ErrorCode fenced = check_epoch(asked.current_leader_epoch, partition.leader_epoch);
  if (fenced != ErrorCode::none) [[unlikely]] {
    context.tell(
        RequestFenced{asker, fenced, true, asked.partition, asked.current_leader_epoch, partition.leader_epoch});
    return fenced;
  }
  if (replica == kNoNode) {
    const bool serves = partition.role == Role::leader || context.rules.consumers_read_from_followers;
    return serves ? ErrorCode::none : ErrorCode::not_leader_or_follower;
  }
  if (partition.role != Role::leader) return ErrorCode::not_leader_or_follower;
  if (!partition.replicas.contains(replica)) {
    return asked.current_leader_epoch != kNoEpoch ? ErrorCode::unknown_leader_epoch : ErrorCode::not_leader_or_follower;
  }
  return ErrorCode::none;
}

[[gnu::always_inline]] inline void read_partition(const Context& context, Broker& broker, const FetchRequest& request,
                                                  const FetchPartition& asked, Read& read) {
  const bool is_consumer = request.replica == kNoNode;
  FetchData& data = read.response.partitions.emplace_back();
  data.partition = asked.partition;
  const Partition& partition = broker.partition(asked.partition);
  data.error = check_fetch(context, broker, request.replica, is_consumer ? request.client : request.replica, asked,
                           context.rules.check_fetch_epoch);
  if (request.only_leader && data.error == ErrorCode::none && partition.role != Role::leader) {
    data.error = ErrorCode::not_leader_or_follower;  // FetchParams.fetchOnlyLeader
  }
  if (data.error != ErrorCode::none) [[unlikely]] {
    read.at_once = true;
    return;
  }
  const Log& log = broker.log(asked.partition);
  const Offset log_end = log.end();
  data.high_watermark = partition.high_watermark;
  data.log_start = log.start;
  if (asked.last_fetched_epoch != kNoEpoch) {
    const EpochEnd end = end_of_epoch(log, asked.last_fetched_epoch);
    if (end.epoch == kNoEpoch || asked.fetch_offset < log.start) {
      data.error = ErrorCode::offset_out_of_range;
      read.at_once = true;
      return;
    }
    if (end.epoch < asked.last_fetched_epoch || end.end < asked.fetch_offset) {
      data.diverging = end;
      read.at_once = true;
      return;
    }
  }
  const bool is_too_high =
      is_consumer && !context.rules.recovery.range_ends_at_log_end && asked.fetch_offset > partition.high_watermark;
  if (asked.fetch_offset < log.start || asked.fetch_offset > log_end || is_too_high) {
    data.error = ErrorCode::offset_out_of_range;
    read.at_once = true;
    return;
  }
  if (is_consumer) data.preferred_read_replica = preferred_read_replica(context, broker, request, asked);
  if (data.preferred_read_replica != kNoNode) [[unlikely]] {
    read.at_once = context.rules.refers_consumers_at_once;
    const Offset ready = context.rules.consumer_bound(partition, log) - asked.fetch_offset;
    if (ready > 0) read.bytes += kBatchHeaderBytes + record_bytes(context.config, asked.partition, kNoNode) * ready;
    return;
  }
  if (is_held_back(context, broker, asked.partition, request.replica) || asked.fetch_offset == log_end) return;
  const std::int64_t bytes_max = request.partition_max_bytes > 0
                                     ? request.partition_max_bytes
                                     : context.config.broker(broker.id).replica_fetch_max_bytes;
  const Offset bound = is_consumer ? context.rules.consumer_bound(partition, log) : log_end;
  const std::int64_t bytes = read_records(context.config, log, asked.fetch_offset, bound, bytes_max, data);
  // Only the first batch of an answer may exceed the limit (KIP-74). A real client therefore rotates its partitions.
  if (bytes > bytes_max && read.bytes > 0 && is_consumer && request.client == context.config.application) {
    read.cut_off += bytes_max;
    return drop_records(data);
  }
  read.bytes += bytes;
  if (request.min_bytes > 1 && 0 < bytes && bytes < bytes_max && data.records.back().end() < bound)
    read.cut_off += bytes_max - bytes;
}

// The answer is too large. Partitions fill it in turn, and only its first batch may exceed the limit
// (ReplicaManager.readFromLog).
[[gnu::noinline]] void share_answer(const Context& context, const Broker& broker, const FetchRequest& request,
                                    FetchResponse& response) {
  std::int64_t bytes = 0;
  for (const bool is_turn : {true, false}) {
    for (FetchData& data : response.partitions) {
      if ((data.partition >= request.turn) != is_turn || data.records.empty()) continue;
      const std::int64_t left = request.max_bytes - bytes;
      const std::int64_t most = std::min(left, bytes_of(context.config, data.partition, data.records));
      const Offset from = data.records.front().base_offset;
      const Log& log = broker.log(data.partition);
      drop_records(data);
      const std::int64_t read = read_records(context.config, log, from, log.end(), most, data);
      if (bytes > 0 && read > left) drop_records(data);
      bytes += read;  // once a partition has not fitted, none behind it gets ahead
    }
  }
}

// A large answer to a consumer leaves out the partitions without news, as Kafka's fetch sessions do (KIP-227).
[[gnu::noinline]] Read read_news(const Context& context, Broker& broker, const FetchRequest& request) {
  Read read;
  for (const FetchPartition& asked : request.partitions) {
    const Partition& partition = std::as_const(broker.memory.partitions)[index(asked.partition)];
    const bool is_idle = partition.role == Role::leader && asked.current_leader_epoch == partition.leader_epoch &&
                         asked.fetch_offset == partition.high_watermark &&
                         broker.memory.cached[index(asked.partition)].known;
    if (!is_idle) read_partition(context, broker, request, asked, read);
  }
  return read;
}

[[gnu::noinline]] Read read_all(const Context& context, Broker& broker, const FetchRequest& request) {
  constexpr std::size_t kSmallFetch = 64;
  if (request.partitions.size() > kSmallFetch && request.replica == kNoNode && request.rack == kNoRack &&
      context.rules.consumer_bound == consumer_bound)
    return read_news(context, broker, request);
  Read read;
  for (const FetchPartition& asked : request.partitions) read_partition(context, broker, request, asked, read);
  return read;
}

// Replica.updateFetchStateOrThrow. A replica is caught up if it fetches at the leader's log end. If it fetches at what
// was the log end at its last fetch, it was caught up at that time.
void note_fetch(const Context& context, Remote& remote, Offset fetch_offset, Offset leader_end) {
  const Clock& clock = context.clock;
  if (fetch_offset >= leader_end) {
    remote.last_caught_up = clock.later_of(remote.last_caught_up, clock.now());
  } else if (fetch_offset >= remote.last_fetch_leader_end) {
    remote.last_caught_up = clock.later_of(remote.last_caught_up, remote.last_fetch);
  }
  if (context.rules.known_replica_end_may_fall || fetch_offset > remote.log_end) remote.log_end = fetch_offset;
  remote.last_fetch_leader_end = std::max(leader_end, remote.last_fetch_leader_end);
  remote.last_fetch = clock.now();
}

// What the leader learns from a follower's fetch. It does so once, when the fetch arrives, after it has read the
// records for it. A follower in another leader epoch may still truncate its log. Rules say whether such a fetch counts
// (KIP-320).
void learn_from_fetch(const Context& context, Broker& broker, const ConnectionId& via, const FetchRequest& request,
                      const FetchPartition& asked) {
  const PartitionId p = asked.partition;
  Partition& partition = broker.partition(p);
  Remote* remote = find_remote(partition, request.replica);
  if (remote == nullptr) return;  // a consumer
  const bool same_epoch =
      asked.current_leader_epoch == kNoEpoch || asked.current_leader_epoch == partition.leader_epoch;
  if (remote->rest) wake_follower(broker, p, *remote);  // in the session of another connection
  const Offset end_before = remote->log_end;
  std::optional<Remote> kept;
  if (!same_epoch && !context.rules.other_epochs_move_high_watermark) kept = *remote;
  note_fetch(context, *remote, asked.fetch_offset, broker.log(p).end());
  remote->broker_epoch = request.replica_epoch;
  remote->connection = via.number;
  if (same_epoch || context.rules.other_epochs_join_isr) maybe_expand_isr(context, broker, p, request.replica);
  if (kept) *remote = *kept;
  if (end_before == remote->log_end) return;
  advance_high_watermark(context, broker, p);
}

// The fetch is from an older process of the follower, which has restarted since and may have lost records (KIP-903,
// Replica.updateFetchStateOrThrow).
bool is_from_older_incarnation(const Broker& broker, const FetchRequest& request) {
  return request.replica_epoch != -1 && request.replica_epoch < published_broker_epoch(broker, request.replica);
}

[[gnu::cold]] void refuse_older_incarnation(const Context& context, const Broker& broker, const FetchRequest& request,
                                            Read& read, FetchData& data) {
  const PartitionId p = data.partition;
  data = {};
  data.partition = p;
  data.error = ErrorCode::not_leader_or_follower;
  read.at_once = true;
  context.tell(RequestFenced{request.replica, data.error, true, p, request.replica_epoch,
                             published_broker_epoch(broker, request.replica)});
}

bool is_enough(const Read& read, const FetchRequest& request) {
  return read.at_once || read.bytes + read.cut_off >= request.min_bytes;
}

// KafkaApis.sizeOfThrottledPartitions
[[gnu::noinline]] void count_throttled(const Context& context, Broker& broker, const FetchResponse& response) {
  std::int64_t bytes = 0;
  for (const FetchData& data : response.partitions) {
    if (!is_throttled(context.throttles->leader, context.config, data.partition, broker.id)) continue;
    bytes += bytes_of(context.config, data.partition, data.records);
  }
  record(broker.memory.leader_quota, context.config.broker(broker.id), context.clock, bytes);
}

void answer_fetch(const Context& context, Broker& broker, Served& served, const FetchRequest& request, Read& read) {
  if (read.bytes > request.max_bytes) share_answer(context, broker, request, read.response);
  if (context.throttles != nullptr && request.replica != kNoNode) count_throttled(context, broker, read.response);
  if (request.kind != FetchKind::sessionless) let_rest(broker, served, request, read.response);
  context.send(served.via, std::move(read.response));
  end_request(context, broker, served);
}

// `request` has all partitions that do not rest.
bool serve_partitions(const Context& context, Broker& broker, Served& served, const FetchRequest& request,
                      bool is_older) {
  for (const FetchPartition& asked : request.partitions) {
    if (broker.partition(asked.partition).frozen) return false;
  }
  if (request.kind != FetchKind::sessionless) {
    FetchSession& session = served.session;
    ++session.fetches;
    session.last_fetch = context.clock.now();
    session.replica_epoch = request.replica_epoch;
    session.woken.clear();
  }
  Read read = read_all(context, broker, request);
  for (std::size_t i = 0; request.replica != kNoNode && i < request.partitions.size(); ++i) {
    FetchData& data = read.response.partitions[i];
    if (data.error != ErrorCode::none) continue;
    if (data.diverging.epoch != kNoEpoch && context.rules.diverged_fetches_are_ignored) continue;
    if (data.diverging.epoch != kNoEpoch) enters_gap(context, gap_of(GapId::diverged_fetch, data.partition));
    if (is_older) {
      refuse_older_incarnation(context, broker, request, read, data);
    } else {
      learn_from_fetch(context, broker, served.via, request, request.partitions[i]);
    }
  }
  const bool is_empty = request.partitions.empty() && request.kind != FetchKind::incremental;
  if (is_enough(read, request) || is_empty || request.max_wait.us <= 0) {
    answer_fetch(context, broker, served, request, read);
  } else {
    served.parked.emplace<ParkedFetch>(ParkedFetch{request});
    context.arm({TimerKind::fetch_wait, slot_of(broker, served)}, request.max_wait);
  }
  return true;
}

}  // namespace

bool serve_fetch(const Context& context, Broker& broker, Served& served, const FetchRequest& request) {
  if (request.kind != FetchKind::incremental && served.session.fetches > 0) end_fetch_session(broker, served);
  const bool is_older = is_from_older_incarnation(broker, request) && context.rules.kraft.fetches_check_broker_epoch;
  if (request.kind != FetchKind::incremental) return serve_partitions(context, broker, served, request, is_older);
  const bool anew = is_older || request.replica_epoch != served.session.replica_epoch;
  return serve_partitions(context, broker, served, with_woken(broker, served, request, anew), is_older);
}

void complete_parked_fetches(const Context& context, Broker& broker, PartitionId p) {
  for (Served& served : broker.memory.served) {
    const ParkedFetch* parked = std::get_if<ParkedFetch>(&served.parked);
    if (parked == nullptr) continue;
    const bool concerned =
        has_any(parked->request.partitions, [&](const FetchPartition& asked) { return asked.partition == p; });
    if (!concerned) continue;
    Read read = read_all(context, broker, parked->request);
    if (is_enough(read, parked->request)) answer_fetch(context, broker, served, parked->request, read);
  }
}

void on_fetch_wait_over(const Context& context, Broker& broker, std::uint32_t slot) {
  Served& served = broker.memory.served[slot];
  const ParkedFetch* parked = std::get_if<ParkedFetch>(&served.parked);
  if (parked == nullptr) return;  // it was answered in the step that had parked it
  Read read = read_all(context, broker, parked->request);
  answer_fetch(context, broker, served, parked->request, read);
}

namespace {

// Only a leader answers these questions, even those of a consumer.
ErrorCode check_leader(const Context& context, Broker& broker, const ConnectionId& via, const FetchPartition& asked,
                       EpochCheck check_epoch) {
  const bool is_consumer = context.config.is_consumer(via.client);
  const ErrorCode error =
      check_fetch(context, broker, is_consumer ? kNoNode : via.client, via.client, asked, check_epoch);
  const bool leads = broker.partition(asked.partition).role == Role::leader;
  return error == ErrorCode::none && !leads ? ErrorCode::not_leader_or_follower : error;
}

// For a consumer the latest offset is the end of the committed records.
void tell_consumer(const Context& context, Broker& broker, NodeId consumer, bool is_latest, const Log& log,
                   ListOffsetsResponse& response) {
  const Partition& partition = broker.partition(response.partition);
  if (is_latest) response.error = context.rules.check_latest_offset(partition);
  response.log_end = context.rules.consumer_bound(partition, log);
  if (is_latest && response.error == ErrorCode::none) {
    context.tell(LatestOffsetAnswered{response.partition, consumer, response.log_end});
  }
}

}  // namespace

void serve_epochs(const Context& context, Broker& broker, const ConnectionId& via,
                  const OffsetsForLeaderEpochRequest& request) {
  OffsetsForLeaderEpochResponse response;
  for (const EpochQuery& query : request.partitions) {
    EpochAnswer& entry = response.partitions.emplace_back();
    entry.partition = query.partition;
    entry.asked_in = query.current_leader_epoch;
    entry.error = check_leader(context, broker, via, {query.partition, query.current_leader_epoch},
                               context.rules.check_truncation_epoch);
    if (entry.error == ErrorCode::none)
      entry.end = context.rules.answer_epoch_end(broker.log(query.partition), query.epoch);
  }
  answer(context, broker, via, std::move(response));
}

void serve_list_offsets(const Context& context, Broker& broker, const ConnectionId& via,
                        const ListOffsetsRequest& request) {
  ListOffsetsResponse response;
  response.partition = request.partition;
  response.error = check_leader(context, broker, via, {request.partition, request.current_leader_epoch},
                                context.rules.check_fetch_epoch);
  if (response.error == ErrorCode::none) {
    const Log& log = broker.log(request.partition);
    response.log_start = log.start;
    response.log_end = log.end();
    if (context.config.is_consumer(via.client))
      tell_consumer(context, broker, via.client, !request.earliest, log, response);
  }
  answer(context, broker, via, std::move(response));
}

}  // namespace model
