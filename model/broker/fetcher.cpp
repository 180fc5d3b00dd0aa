// Replica fetchers (server/AbstractFetcherThread, ReplicaFetcherThread, AbstractFetcherManager). There is one for each
// leader and fetcher id. It has one request in flight, and sends the next one as soon as it has processed the answer.
#include <algorithm>
#include <optional>
#include <utility>

#include "model/broker/broker.h"
#include "model/broker/disk.h"
#include "model/data/sizes.h"
#include "model/data/throttles.h"
#include "model/rules/gaps.h"
#include "model/rules/rules.h"

namespace model {
namespace {

std::uint8_t fetcher_id(const Context& context, const Broker& broker, PartitionId p) {
  const int fetchers = context.config.broker(broker.id).num_replica_fetchers;
  if (fetchers == 1) [[likely]]
    return 0;  // spares a division for every partition of every fetch
  const PartitionConfig& config = context.config.partitions[index(p)];
  return static_cast<std::uint8_t>((31 * static_cast<int>(index(config.topic)) + config.number) % fetchers);
}

[[gnu::always_inline]] inline bool is_fetched_by(const Context& context, const Broker& broker, const Fetcher& fetcher,
                                                 PartitionId p) {
  const Partition& partition = broker.memory.partitions[index(p)];
  return partition.leader == fetcher.leader &&
         (partition.fetch_state == FetchState::fetching || partition.fetch_state == FetchState::truncating) &&
         fetcher_id(context, broker, p) == fetcher.id;
}

std::uint32_t slot_of(const Broker& broker, const Fetcher& fetcher) {
  return static_cast<std::uint32_t>(&fetcher - broker.memory.fetchers.begin());
}

ConnectionId channel_id(const Broker& broker, const Fetcher& fetcher) {
  return {broker.id, fetcher.leader, ChannelKind::fetch, fetcher.id, fetcher.connection};
}

// By the number alone: a broker gives each one to a single connection.
Fetcher* find_fetcher(Broker& broker, const ConnectionId& via) {
  return broker.memory.fetcher_slots.find(broker.memory.fetchers, via.server,
                                          [&](const Fetcher& fetcher) { return fetcher.connection == via.number; });
}

void delay(const Context& context, Broker& broker, PartitionId p) {
  broker.partition(p).delayed = true;
  context.arm({TimerKind::fetch_backoff, static_cast<std::uint32_t>(index(p))},
              context.config.broker(broker.id).replica_fetch_backoff);
}

// Those that do not rest.
template <typename Visit>
void for_each_partition(const Context& context, Broker& broker, Fetcher& fetcher, Visit&& visit) {
  fetcher.given.visit(
      [&](PartitionId p) { return !broker.partition(p).rests && is_fetched_by(context, broker, fetcher, p); },
      [&](PartitionId p) { visit(p, broker.partition(p)); });
}

inline void note_asked(Fetcher& fetcher, PartitionId p, const Partition& partition) {
  fetcher.request.emplace_back(p, partition.leader_epoch, partition.last_fetched_epoch, partition.fetch_offset);
}

// The partition was part of the outstanding request without being named. The caller orders that request again.
void end_rest(Broker& broker, Fetcher& fetcher, PartitionId p) {
  broker.partition(p).rests = false;
  --fetcher.resting;
  fetcher.given.add(p);
  note_asked(fetcher, p, broker.partition(p));
}

// The next fetch names all partitions.
void leave_session(Broker& broker, Fetcher& fetcher) {
  fetcher.in_session = false;
  const std::size_t named = fetcher.request.size();
  fetcher.rested.visit([&](PartitionId p) { return broker.partition(p).rests; },
                       [&](PartitionId p) { end_rest(broker, fetcher, p); });
  fetcher.rested = {};
  merge_partitions(fetcher.request, named);
}

// RemoteLeaderEndPoint.shouldFollowerThrottle
bool is_held_back(const Context& context, Broker& broker, PartitionId p) {
  return context.throttles != nullptr && broker.partition(p).lags &&
         holds_back(context, context.throttles->follower, broker.memory.follower_quota, p, broker.id);
}

[[gnu::noinline]] void open_connection(const Context& context, Broker& broker, Fetcher& fetcher) {
  fetcher.connection = connect_to(context, broker, fetcher.leader, ChannelKind::fetch, fetcher.id).number;
  fetcher.state = Fetcher::State::connecting;
  // Whichever ends first (BrokerBlockingSender.sendRequest, ClusterConnectionStates).
  const TimerKey timer{TimerKind::fetcher_timeout, slot_of(broker, fetcher)};
  const BrokerSettings& settings = context.config.broker(broker.id);
  if (settings.replica_socket_timeout * 5 < settings.socket_connection_setup_timeout * 4) {
    return context.arm(timer, settings.replica_socket_timeout);
  }
  arm_connect_timeout(context, broker, timer);
}

template <typename Request>
void ask(const Context& context, Broker& broker, Fetcher& fetcher, Fetcher::Asked asked, Request&& request) {
  fetcher.asked = asked;
  context.send(channel_id(broker, fetcher), std::forward<Request>(request));
  context.arm({TimerKind::fetcher_timeout, slot_of(broker, fetcher)}, context.config.broker(broker.id).request_timeout);
}

// Partitions in the state Truncating: the fetcher asks the leader where their last epoch ends. If a log has no epoch,
// it is truncated to the high watermark instead.
[[gnu::noinline]] bool ask_epochs(const Context& context, Broker& broker, Fetcher& fetcher) {
  OffsetsForLeaderEpochRequest request{broker.id, {}};
  for_each_partition(context, broker, fetcher, [&](PartitionId p, Partition& partition) {
    if (partition.fetch_state != FetchState::truncating || partition.delayed) return;
    const LeaderEpoch latest = broker.log(p).latest_epoch();
    if (latest == kNoEpoch) {
      truncate_replica(context, broker, p, partition.high_watermark);
      partition.fetch_offset = broker.log(p).end();
      partition.fetch_state = FetchState::fetching;
      return;
    }
    const LeaderEpoch current = context.rules.fetch_names_leader_epoch ? partition.leader_epoch : kNoEpoch;
    request.partitions.push_back({p, current, latest});
    fetcher.request.push_back({p, partition.leader_epoch, latest, partition.fetch_offset});
  });
  if (request.partitions.empty()) return false;
  ask(context, broker, fetcher, Fetcher::Asked::epochs, std::move(request));
  return true;
}

[[gnu::noinline]] bool ask_offsets(const Context& context, Broker& broker, Fetcher& fetcher) {
  bool asked = false;
  for_each_partition(context, broker, fetcher, [&](PartitionId p, Partition& partition) {
    if (asked || !partition.out_of_range || partition.delayed) return;
    asked = true;
    const LeaderEpoch current = context.rules.fetch_names_leader_epoch ? partition.leader_epoch : kNoEpoch;
    ask(context, broker, fetcher, Fetcher::Asked::offsets, ListOffsetsRequest{p, current});
  });
  return asked;
}

// The replicas of a large cluster do not fit the processor's caches, so a session pays even for a single partition.
bool is_worth_a_session(const ClusterConfig& config, const FetchRequest& request) {
  constexpr std::size_t kManyBrokers = 100;
  return std::cmp_greater_equal(request.partitions.size(), config.fetch_session_partitions) ||
         config.brokers.size() >= kManyBrokers;
}

[[gnu::always_inline]] inline void ask_records(const Context& context, Broker& broker, Fetcher& fetcher) {
  const BrokerSettings& settings = context.config.broker(broker.id);
  FetchRequest request;
  request.replica = broker.id;
  request.max_wait = settings.replica_fetch_wait_max;
  request.min_bytes = settings.replica_fetch_min_bytes;
  request.partition_max_bytes = settings.replica_fetch_max_bytes;
  request.max_bytes = settings.replica_fetch_response_max_bytes;
  request.turn = fetcher.turn;
  if (broker.memory.kraft && context.rules.kraft.isr_names_broker_epochs) {
    request.replica_epoch = broker.memory.broker_epoch;
  }
  const bool name_last_epoch = context.rules.truncation == TruncationProtocol::fetch_answer;
  bool is_any_held_back = false;
  for_each_partition(context, broker, fetcher, [&](PartitionId p, Partition& partition) {
    if (partition.delayed) return;
    if (is_held_back(context, broker, p)) {
      is_any_held_back = true;
      return;
    }
    const LeaderEpoch current = context.rules.fetch_names_leader_epoch ? partition.leader_epoch : kNoEpoch;
    const LeaderEpoch last = name_last_epoch ? partition.last_fetched_epoch : kNoEpoch;
    request.partitions.emplace_back(p, current, last, partition.fetch_offset);
    note_asked(fetcher, p, partition);
  });
  if (request.partitions.empty() && fetcher.resting == 0) {
    if (!is_any_held_back) return;
    // With a back-off of 0 Kafka's thread would spin.
    fetcher.asked = Fetcher::Asked::throttled;
    return context.arm({TimerKind::fetcher_throttled, slot_of(broker, fetcher)},
                       std::max(settings.replica_fetch_backoff, milliseconds(1)));
  }
  if (fetcher.in_session) {
    request.kind = FetchKind::incremental;
  } else if (is_worth_a_session(context.config, request)) {
    request.kind = FetchKind::full;
    fetcher.in_session = true;
  }
  ask(context, broker, fetcher, Fetcher::Asked::fetch, std::move(request));
}

void ask_leader(const Context& context, Broker& broker, Fetcher& fetcher) {
  if (fetcher.leader == kNoNode || fetcher.asked != Fetcher::Asked::nothing) return;
  if (fetcher.state == Fetcher::State::connecting) return;
  if (fetcher.state == Fetcher::State::closed) {
    bool ready = false;
    for_each_partition(context, broker, fetcher,
                       [&](PartitionId, const Partition& partition) { ready = ready || !partition.delayed; });
    if (ready) open_connection(context, broker, fetcher);
    return;
  }
  fetcher.request.clear();
  bool is_usual = true;
  for_each_partition(context, broker, fetcher, [&](PartitionId, const Partition& partition) {
    if (partition.fetch_state == FetchState::truncating || partition.out_of_range) is_usual = false;
  });
  if (!is_usual && (ask_epochs(context, broker, fetcher) || ask_offsets(context, broker, fetcher))) return;
  ask_records(context, broker, fetcher);
}

// The whole request failed: every partition of the fetcher backs off.
void fail_request(const Context& context, Broker& broker, Fetcher& fetcher) {
  leave_session(broker, fetcher);
  fetcher.state = Fetcher::State::closed;
  fetcher.asked = Fetcher::Asked::nothing;
  context.disarm({TimerKind::fetcher_timeout, slot_of(broker, fetcher)});
  for_each_partition(context, broker, fetcher, [&](PartitionId p, const Partition& partition) {
    if (!partition.delayed) delay(context, broker, p);
  });
}

void append_fetched(const Context& context, Broker& broker, PartitionId p, const FetchData& data) {
  Partition& partition = broker.partition(p);
  Log& log = broker.log(p);
  for (const Batch& batch : data.records) {
    append(log, batch);
    context.tell(RecordsAppended{p, batch.base_offset, batch.count, false});
  }
  if (!data.group_records.empty()) [[unlikely]]
    log.group_records.insert(log.group_records.end(), data.group_records.begin(), data.group_records.end());
  flush_if_full(context, broker, p);
  partition.fetch_offset = log.end();
  const bool lags = log.end() < data.high_watermark;
  // An empty answer of a throttled leader does not make a follower lag (AbstractFetcherThread.processFetchRequest).
  partition.lags = lags && (partition.lags || !data.records.empty());
  if (!data.records.empty()) {
    partition.last_fetched_epoch = data.records.back().epoch;
    if (context.throttles != nullptr && is_throttled(context.throttles->follower, context.config, p, broker.id)) {
      record(broker.memory.follower_quota, context.config.broker(broker.id), context.clock,
             bytes_of(context.config, p, data.records));
    }
  }
  const Offset moved_to = context.rules.follower_high_watermark(data.high_watermark, log);
  if (moved_to == partition.high_watermark) return;
  context.tell(HighWatermarkMoved{p, partition.high_watermark, moved_to, false});
  partition.high_watermark = moved_to;
  if (context.rules.followers_wake_fetches) complete_parked_fetches(context, broker, p);
}

[[gnu::cold]] void on_fetch_error(const Context& context, Broker& broker, const FetchPartition& asked,
                                  ErrorCode error) {
  Partition& partition = broker.partition(asked.partition);
  if (error == ErrorCode::offset_out_of_range) {
    partition.out_of_range = true;
  } else if (error == ErrorCode::fenced_leader_epoch && asked.current_leader_epoch == partition.leader_epoch) {
    partition.fetch_state = FetchState::failed;  // the leader is in a later epoch, so a LeaderAndIsr will follow
  } else {
    delay(context, broker, asked.partition);
  }
}

void on_fetched(const Context& context, Broker& broker, const FetchPartition& asked, const FetchData& data) {
  const PartitionId p = asked.partition;
  if (data.error != ErrorCode::none) return on_fetch_error(context, broker, asked, data.error);
  if (data.diverging.epoch != kNoEpoch) {
    if (!context.rules.recovery.truncation_drops_empty_epochs) {
      const Log& log = broker.log(p);
      const Offset agreed = std::min(data.diverging.end, end_of_epoch(log, data.diverging.epoch).end);
      if (agreed >= log.end()) return delay(context, broker, p);
    }
    truncate_by_epoch_end(context, broker, p, data.diverging);
    return;
  }
  if (!data.records.empty() && data.records.front().base_offset != broker.log(p).end()) {
    broker.partition(p).fetch_state = FetchState::failed;
    return;
  }
  append_fetched(context, broker, p, data);
}

Fetcher* answered(Broker& broker, const ConnectionId& via) {
  Fetcher* fetcher = find_fetcher(broker, via);
  if (fetcher != nullptr) fetcher->asked = Fetcher::Asked::nothing;
  return fetcher;
}

// Requests name their partitions in ascending order.
const FetchPartition* find_asked(const Fetcher& fetcher, PartitionId p) {
  const auto* at =
      std::lower_bound(fetcher.request.begin(), fetcher.request.end(), p,
                       [](const FetchPartition& asked, PartitionId wanted) { return asked.partition < wanted; });
  return at != fetcher.request.end() && at->partition == p ? at : nullptr;
}

// Partitions that got records go to the end of the line, so that a full answer starves none (KIP-74).
void pass_turn(Fetcher& fetcher, const FetchResponse& response) {
  std::optional<PartitionId> last;
  for (const FetchData& data : response.partitions) {
    if (last && *last < fetcher.turn && data.partition >= fetcher.turn) break;
    if (!data.records.empty()) last = data.partition;
  }
  if (last) fetcher.turn = partition_id(index(*last) + 1);
}

// The leader names a resting partition when it has changed.
[[gnu::noinline]] void end_rests(Broker& broker, Fetcher& fetcher, const FetchResponse& response) {
  const std::size_t named = fetcher.request.size();
  for (const FetchData& data : response.partitions) {
    if (broker.partition(data.partition).rests) end_rest(broker, fetcher, data.partition);
  }
  merge_partitions(fetcher.request, named);
}

// Null: the partition's leader has no fetcher of that id.
Fetcher* fetcher_of(const Context& context, Broker& broker, PartitionId p) {
  const NodeId leader = broker.partition(p).leader;
  const std::uint8_t id = fetcher_id(context, broker, p);
  return broker.memory.fetcher_slots.find(broker.memory.fetchers, leader, [&](const Fetcher& fetcher) {
    return fetcher.leader == leader && fetcher.id == id;
  });
}

// Chooses how the follower will find the offset at which its log diverges from the leader's.
void begin_truncation(const Context& context, Broker& broker, PartitionId p, NodeId previous_leader) {
  Partition& partition = broker.partition(p);
  const Log& log = broker.log(p);
  const bool trusts_leader = previous_leader == partition.leader && !context.rules.truncates_for_same_leader;
  if (trusts_leader) enters_gap(context, gap_of(GapId::same_leader, p));
  const TruncationProtocol how = trusts_leader ? TruncationProtocol::never : context.rules.truncation;
  const bool by_answer = how == TruncationProtocol::fetch_answer && log.latest_epoch() != kNoEpoch;
  if (how == TruncationProtocol::high_watermark) truncate_replica(context, broker, p, partition.high_watermark);
  const bool asks_first =
      !by_answer && (how == TruncationProtocol::fetch_answer || how == TruncationProtocol::offsets_for_leader_epoch);
  partition.fetch_state = asks_first ? FetchState::truncating : FetchState::fetching;
  partition.fetch_offset = asks_first ? partition.high_watermark : log.end();
  partition.last_fetched_epoch = by_answer ? log.latest_epoch() : kNoEpoch;
}

}  // namespace

void start_fetching(const Context& context, Broker& broker, PartitionId p, NodeId previous_leader) {
  Partition& partition = broker.partition(p);
  begin_truncation(context, broker, p, previous_leader);
  partition.out_of_range = false;
  partition.lags = true;
  Fetcher* fetcher = fetcher_of(context, broker, p);
  if (fetcher == nullptr) {
    auto& all = broker.memory.fetchers;
    fetcher = std::find_if(all.begin(), all.end(), [](const Fetcher& slot) { return slot.leader == kNoNode; });
    if (fetcher == all.end()) fetcher = &all.emplace_back();
    fetcher->leader = partition.leader;
    fetcher->id = fetcher_id(context, broker, p);
  }
  fetcher->given.add(p);
  if (fetcher->asked == Fetcher::Asked::throttled) fetcher->asked = Fetcher::Asked::nothing;
}

void stop_fetching(const Context& context, Broker& broker, PartitionId p) {
  Partition& partition = broker.partition(p);
  if (partition.delayed) context.disarm({TimerKind::fetch_backoff, static_cast<std::uint32_t>(index(p))});
  Fetcher* fetcher = partition.fetch_state == FetchState::none ? nullptr : fetcher_of(context, broker, p);
  if (fetcher != nullptr) leave_session(broker, *fetcher);
  partition.delayed = false;
  partition.fetch_state = FetchState::none;
}

void drop_idle_fetchers(const Context& context, Broker& broker) {
  for (Fetcher& fetcher : broker.memory.fetchers) {
    if (fetcher.leader == kNoNode || fetcher.resting > 0) continue;
    bool idle = true;
    for_each_partition(context, broker, fetcher, [&](PartitionId, const Partition&) { idle = false; });
    if (!idle) continue;
    if (fetcher.state != Fetcher::State::closed) context.out.closes.push_back(channel_id(broker, fetcher));
    context.disarm({TimerKind::fetcher_timeout, slot_of(broker, fetcher)});
    fetcher = {};
  }
}

void run_fetchers(const Context& context, Broker& broker) {
  for (Fetcher& fetcher : broker.memory.fetchers) ask_leader(context, broker, fetcher);
}

bool on_fetcher_connected(const Context& context, Broker& broker, const ConnectionId& via) {
  Fetcher* fetcher = find_fetcher(broker, via);
  if (fetcher == nullptr || fetcher->state != Fetcher::State::connecting) return false;
  fetcher->state = Fetcher::State::open;
  context.disarm({TimerKind::fetcher_timeout, slot_of(broker, *fetcher)});
  ask_leader(context, broker, *fetcher);
  return true;
}

bool on_fetcher_disconnected(const Context& context, Broker& broker, const ConnectionId& via) {
  Fetcher* fetcher = find_fetcher(broker, via);
  if (fetcher == nullptr) return false;
  fail_request(context, broker, *fetcher);
  return true;
}

bool on_fetcher_timer(const Context& context, Broker& broker, TimerKey key) {
  if (key.kind == TimerKind::fetch_backoff) {
    broker.memory.partitions[key.about].delayed = false;
    if (Fetcher* fetcher = fetcher_of(context, broker, partition_id(key.about))) ask_leader(context, broker, *fetcher);
    return true;
  }
  if (key.kind == TimerKind::fetcher_throttled) {
    Fetcher& fetcher = broker.memory.fetchers[key.about];
    if (fetcher.asked == Fetcher::Asked::throttled) fetcher.asked = Fetcher::Asked::nothing;
    ask_leader(context, broker, fetcher);
    return true;
  }
  if (key.kind != TimerKind::fetcher_timeout) return false;
  Fetcher& fetcher = broker.memory.fetchers[key.about];
  const bool waits = fetcher.state == Fetcher::State::connecting || fetcher.asked != Fetcher::Asked::nothing;
  if (!waits || fetcher.asked == Fetcher::Asked::throttled) return true;
  context.out.closes.push_back(channel_id(broker, fetcher));
  fail_request(context, broker, fetcher);
  return true;
}

void on_fetch_answer(const Context& context, Broker& broker, const ConnectionId& via, const FetchResponse& response) {
  Fetcher* fetcher = answered(broker, via);
  if (fetcher == nullptr) return;
  pass_turn(*fetcher, response);
  if (fetcher->in_session) end_rests(broker, *fetcher, response);
  for (const FetchData& data : response.partitions) {
    const FetchPartition* asked = find_asked(*fetcher, data.partition);
    if (asked == nullptr || !is_fetched_by(context, broker, *fetcher, data.partition)) continue;
    Partition& partition = broker.partition(data.partition);
    // The leader may have truncated its log since it answered in an earlier epoch (KAFKA-18723).
    if (partition.leader_epoch != asked->current_leader_epoch && context.rules.late_fetch_answers_are_ignored) continue;
    if (partition.fetch_state != FetchState::fetching) continue;
    if (partition.fetch_offset != asked->fetch_offset) continue;
    on_fetched(context, broker, *asked, data);
    if (!data.rests || !fetcher->in_session) continue;
    partition.rests = true;
    ++fetcher->resting;
    fetcher->rested.add(data.partition);
  }
  ask_leader(context, broker, *fetcher);
}

void on_epochs_answer(const Context& context, Broker& broker, const ConnectionId& via,
                      const OffsetsForLeaderEpochResponse& response) {
  Fetcher* fetcher = answered(broker, via);
  if (fetcher == nullptr) return;
  for (const EpochAnswer& entry : response.partitions) {
    const FetchPartition* asked = find_asked(*fetcher, entry.partition);
    if (asked == nullptr || !is_fetched_by(context, broker, *fetcher, entry.partition)) continue;
    Partition& partition = broker.partition(entry.partition);
    if (partition.leader_epoch != asked->current_leader_epoch) {  // asked in another epoch: ask again
      const bool stops = !context.rules.late_epoch_answers_are_ignored && entry.error == ErrorCode::fenced_leader_epoch;
      if (stops) enters_gap(context, gap_of(GapId::late_refusal, entry.partition));
      if (stops) partition.fetch_state = FetchState::failed;
      continue;
    }
    if (entry.error != ErrorCode::none) {
      on_fetch_error(context, broker, *asked, entry.error);
    } else if (truncate_by_epoch_end(context, broker, entry.partition, entry.end)) {
      partition.fetch_state = FetchState::fetching;
    }
  }
  ask_leader(context, broker, *fetcher);
}

void on_offsets_answer(const Context& context, Broker& broker, const ConnectionId& via,
                       const ListOffsetsResponse& response) {
  Fetcher* fetcher = answered(broker, via);
  if (fetcher == nullptr) return;
  const PartitionId p = response.partition;
  Partition& partition = broker.partition(p);
  if (is_fetched_by(context, broker, *fetcher, p) && partition.out_of_range) {
    const bool is_beyond = response.log_end < broker.log(p).end();
    if (response.error != ErrorCode::none || (is_beyond && context.rules.truncation == TruncationProtocol::never)) {
      delay(context, broker, p);
    } else {
      if (is_beyond) truncate_replica(context, broker, p, response.log_end);
      partition.fetch_offset = broker.log(p).end();
      partition.last_fetched_epoch = broker.log(p).latest_epoch();
      partition.out_of_range = false;
    }
  }
  ask_leader(context, broker, *fetcher);
}

}  // namespace model
