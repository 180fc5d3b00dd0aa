#include "model/client/producer.h"

#include <algorithm>
#include <utility>

#include "model/client/accumulator.h"
#include "model/client/metadata.h"
#include "model/client/outcomes.h"
#include "model/client/partitioner.h"
#include "model/client/sequences.h"
#include "model/data/sizes.h"
#include "model/rules/rules.h"

namespace model {

namespace {

constexpr TimerKey kPace{TimerKind::produce_next, 0};
constexpr TimerKey kBlocked{TimerKind::metadata_timeout, 0};

constexpr TimerKey kSenderPoll{TimerKind::client_timeout, 0};
constexpr TimerKey kProducerIdRetry{TimerKind::producer_id_retry, 0};

bool has_room(const Client& client, const ProducerLink& link) {
  constexpr std::int32_t kFullSocket = 1'000;  // librdkafka has no limit of its own, but TCP has
  return link.state == LinkState::open &&
         link.in_flight.size() < static_cast<std::size_t>(std::clamp(client.config.max_in_flight, 1, kFullSocket));
}

void arm_producer_id_backoff(Client& client) {
  client.memory.producer_id_backing_off = true;
  const Backoff wait = backoff(client.config.retry_backoff, client.config.retry_backoff_max, 0);
  client.context.arm(kProducerIdRetry, wait.shortest, wait.longest);
}

bool is_in_flight(const Client& client, bool ProducerRequest::*kind) {
  for (const ProducerLink& link : client.memory.links) {
    for (const ProducerRequest& request : link.in_flight) {
      if (request.*kind) return true;
    }
  }
  return false;
}

ProducerRequest& await_answer(Client& client, ProducerLink& link) {
  ProducerRequest& request = link.in_flight.emplace_back();
  request.sent = client.context.clock.now();
  request.number = ++client.memory.requests;
  constexpr std::size_t kUsualInFlight = 5;
  request.is_backlogged = link.in_flight.size() > kUsualInFlight && client.library().sends_one_partition;
  return request;
}

// Returns false if every batch has to wait after all.
bool send_batches(Client& client, ProducerLink& link) {
  SmallVec<ProducerBatch, 1> batches = drain(client, link.broker);
  if (batches.empty()) return false;
  ProduceRequest body;
  body.acks = client.config.acks;
  body.timeout = client.library().has_ack_timeout ? client.config.ack_timeout : client.config.request_timeout;
  for (const ProducerBatch& batch : batches) {
    ProduceData& data = body.partitions.emplace_back();
    data.partition = batch.partition;
    Batch& records = data.batch;
    records.count = batch.count;
    records.first_value = batch.first_value;
    records.elsewhere = batch.elsewhere;
    records.first_sequence = batch.first_sequence;
    records.producer_epoch = batch.producer_epoch;
    records.producer = client.id;
  }
  client.context.send(connection_of(client.id, link), std::move(body));
  if (client.config.acks != Acks::none) {
    await_answer(client, link).batches = std::move(batches);
    return true;
  }
  // With acks=0 there is no answer. Records count as acknowledged when they are sent.
  for (const ProducerBatch& batch : batches) complete(client, batch, ErrorCode::none, kUnknownOffset);
  return true;
}

// Without a connection, librdkafka first tries the brokers that it has never tried (rd_kafka_connect_any).
[[gnu::noinline]] void connect_to_untried_broker(Client& client) {
  SmallVec<ProducerLink*, 8> untried;
  for (ProducerLink& link : client.memory.links) {
    if (has_connection(link)) return;
    if (link.connection == 0 && client.memory.brokers.contains(link.broker)) untried.push_back(&link);
  }
  if (!untried.empty())
    connect(network_of(client), *untried[client.context.choices.below(static_cast<std::uint32_t>(untried.size()))]);
}

ProducerLink* least_loaded(Client& client) {
  if (client.library().prefers_untried_brokers) connect_to_untried_broker(client);
  return least_loaded(network_of(client), client.memory.links, client.memory.brokers,
                      [&](const ProducerLink& link) { return has_room(client, link); });
}

void ask_for_metadata(Client& client) {
  const ProducerMemory& memory = client.memory;
  if (!memory.metadata_needed || memory.metadata_backing_off) return;
  if (is_in_flight(client, &ProducerRequest::metadata)) return;
  maybe_bootstrap_anew(client);
  ProducerLink* link = least_loaded(client);
  if (link == nullptr) return;
  client.context.send(connection_of(client.id, *link), MetadataRequest{client.config.topic});
  report(client.context, MetadataAsked{link->broker});
  await_answer(client, *link).metadata = true;
}

void ask_for_producer_id(Client& client) {
  const ProducerMemory& memory = client.memory;
  if (!client.config.enable_idempotence || memory.has_producer_id || memory.producer_id_backing_off) return;
  if (is_in_flight(client, &ProducerRequest::init_producer_id)) return;
  ProducerLink* link = least_loaded(client);
  if (link == nullptr) return;
  client.context.send(connection_of(client.id, *link), InitProducerIdRequest{});
  await_answer(client, *link).init_producer_id = true;
}

// BufferPool. An empty buffer takes any burst.
bool has_buffer(const Client& client) {
  const std::int64_t buffered = client.memory.next_value - client.memory.done_records;
  if (client.config.buffer_records > 0 && buffered >= client.config.buffer_records) return false;
  return buffered == 0 || (buffered + next_burst(client)) * record_bytes(client.context.config, client.config) <=
                              client.config.buffer_memory;
}

// send() fails for the next records.
[[gnu::noinline]] void refuse_burst(Client& client, ErrorCode error, Limit limit, bool has_blocked) {
  ProducerMemory& memory = client.memory;
  const std::int32_t count = next_burst(client);
  const PartitionId partition =
      client.context.config.partition_of(client.config.topic, tied_partition(client).value_or(0));
  client.context.tell(RecordsFailed{partition, memory.next_value, count, error, false,
                                    number_records(client, partition, memory.next_value, count)});
  report(client.context, GaveUp{partition, count, error, limit, has_blocked});
  memory.next_value += count;
  memory.done_records += count;
}

// send() blocks until the producer knows the partitions of its topic, and while buffer.memory is full. Then the records
// that have become due meanwhile follow at once. Returns whether they wake the sending thread.
inline bool hand_over_due_records(Client& client) {
  ProducerMemory& memory = client.memory;
  if (memory.partitions.empty()) return true;
  bool wakes = false;
  while (memory.next_value < memory.due_records) {
    if (record_bytes(client.context.config, client.config) + kBatchHeaderBytes > client.config.max_request_size)
        [[unlikely]] {
      refuse_burst(client, ErrorCode::message_too_large,
                   {client.library().record_size_key, client.config.max_request_size}, false);
      continue;
    }
    if (!has_buffer(client)) [[unlikely]] {
      if (std::exchange(memory.buffer_is_full, true)) break;
      report(client.context, BufferFull{});
      client.context.arm(kBlocked, client.config.max_block);
      // No batch lingers while the application waits for room (RecordAccumulator.batchReady).
      for (ProducerPartition& partition : memory.partitions) end_linger(partition);
      return true;
    }
    memory.buffer_is_full = false;
    wakes |= hand_over(client);
  }
  return wakes;
}

bool has_requests_in_flight(const Client& client) {
  return has_any(client.memory.links, [](const ProducerLink& link) { return !link.in_flight.empty(); });
}

bool is_unsettled(const ProducerPartition& partition) { return partition.unresolved || partition.wants_producer_epoch; }

// What Sender.sendProducerData does. Returns whether the thread looks again at once.
bool send_and_expire(Client& client, std::size_t& in_vain) {
  ProducerMemory& memory = client.memory;
  if (memory.has_fatal_error) [[unlikely]]
    fail_waiting_batches(client, ErrorCode::out_of_order_sequence_number);
  memory.busy.may_be_unsettled = memory.busy.may_be_unsettled && has_any(memory.partitions, is_unsettled);
  if (memory.busy.may_be_unsettled) [[unlikely]]
    settle_sequences(client);
  if (client.config.enable_idempotence && !memory.has_producer_id) {  // it connects to no leader before it has one
    expire_batches(client);
    return false;
  }
  bool is_ready = false, has_sent = false;
  for (const NodeId broker : ready_brokers(client)) {
    ProducerLink& link = memory.links[static_cast<std::size_t>(broker) - 1];
    if (link.state == LinkState::closed) connect(network_of(client), link);
    if (!has_room(client, link)) continue;
    is_ready = true;
    has_sent |= send_batches(client, link);
  }
  if (memory.has_overdue_batch) [[unlikely]]
    memory.awaited = ready_timers(client);
  memory.oversleeps = expire_batches(client);
  in_vain = has_sent || memory.oversleeps ? 0 : in_vain + 1;
  return is_ready;
}

// Sender.runOnce, repeated until the thread sleeps. If the batches that are ready have to wait for others, Kafka's
// looks again and again. Here each partition has its turn once more, and then nothing can change without an event.
// Such rounds change only whose turn it is, so they are skipped once the turns repeat (Brent's cycle detection).
void run_sender(Client& client) {
  const std::size_t rounds = client.memory.partitions.size() + 1;
  std::size_t in_vain = 0, noted_at = 0;
  decltype(client.memory.drain_turns) noted;
  while (send_and_expire(client, in_vain) && in_vain < rounds) {
    if (in_vain == 0) {
      noted_at = 0;
    } else if (noted_at > 0 && noted == client.memory.drain_turns) {
      in_vain = rounds - (rounds - in_vain) % (in_vain - noted_at);
      if (in_vain == rounds) break;
    } else if (in_vain >= 2 * noted_at) {
      noted = client.memory.drain_turns;
      noted_at = in_vain;
    }
  }
  await_expiry(client);
  ask_for_metadata(client);
  ask_for_producer_id(client);
}

// The application wants to send its next burst. Returns whether another one follows.
bool make_due(Client& client) {
  ProducerMemory& memory = client.memory;
  const std::int32_t first = memory.due_records;
  memory.due_records += std::min(client.config.burst, client.config.count - first);
  const bool has_more = memory.due_records < client.config.count;
  if (client.context.reports != nullptr) {
    const Duration late{client.context.clock.now().us - memory.first_due.us - client.config.due_after(first).us};
    report(client.context, RecordsDue{memory.due_records - first, std::max(late, Duration{}), !has_more});
  }
  return has_more;
}

// A new process continues behind the last record that send() has taken, so no record is used twice.
void start(Client& client) {
  ProducerMemory& memory = client.memory;
  const ProducerConfig& config = client.config;
  if (memory.started) return;
  memory.started = true;
  memory.due_records = memory.next_value = memory.done_records = client.numbers.next_value();
  memory.first_due = {client.context.clock.now().us - config.due_after(memory.next_value).us};
  client.context.tell(ProducerStarted{});
  report(client.context, WritesBegin{config.topic, config.acks, !config.keys.empty(), config.linger});
  add_links(client.context, memory.links);
  if (memory.next_value >= config.count) return;
  memory.metadata_needed = true;
  if (make_due(client)) client.context.arm(kPace, config.pause_before(memory.due_records));
  client.context.arm(kBlocked, client.library().send_blocks ? client.config.max_block : client.config.delivery_timeout);
}

// The connection is gone, whichever side closed it. The outcome of its requests is unknown.
void fail_link(Client& client, ProducerLink& link, ErrorCode error) {
  note_lost(network_of(client), link);
  client.memory.metadata_needed = true;
  while (!link.in_flight.empty()) {
    const ProducerRequest request = std::move(link.in_flight.front());
    link.in_flight.erase(link.in_flight.begin());
    if (request.metadata) arm_metadata_backoff(client);
    if (request.init_producer_id) arm_producer_id_backoff(client);
    for (const ProducerBatch& batch : request.batches) complete(client, batch, error, kUnknownOffset);
    for (const ProducerBatch& batch : request.expired) complete_expired(client, batch, error);
  }
}

void close_link(Client& client, ProducerLink& link, ErrorCode error, Limit expired = {}) {
  report(client.context, TimedOut{link.broker, link.state, false, expired});
  client.context.out.closes.push_back(connection_of(client.id, link));
  fail_link(client, link, error);
}

// --- answers ---------------------------------------------------------------------------------

// KIP-951: the client believes a broker that names a newer leader than it knows (Metadata.updatePartitionLeadership).
void take_new_leader(Client& client, const ProduceResult& result) {
  if (result.leader == kNoNode || !client.context.rules.refusals_name_new_leader) return;
  ProducerPartition& partition = state_of(client, result.partition);
  if (result.leader_epoch <= partition.leader_epoch) return;
  report(client.context, LeaderKnown{result.partition, result.leader});
  partition.leader = result.leader;
  client.memory.busy.by_leader.clear();
  partition.leader_epoch = result.leader_epoch;
  if (client.context.rules.new_leader_ends_retry_backoff) end_retry_backoffs(client, result.partition);
}

// The partitions in the order of the answer, as Sender.handleProduceResponse.
void take_produce_answer(Client& client, const ProducerRequest& request, const ProduceResponse& answer) {
  if (request.is_backlogged && answer.partitions.front().error == ErrorCode::none &&
      client.context.clock.has_elapsed(request.sent, seconds(1)))
    enters_gap(client.context, gap_of(GapId::request_backlog));
  for (const ProduceResult& result : answer.partitions) {
    for (const ProducerBatch& batch : request.batches) {
      if (batch.partition == result.partition) complete(client, batch, result.error, result.base_offset);
    }
    for (const ProducerBatch& batch : request.expired) {
      if (batch.partition == result.partition) complete_expired(client, batch, result.error);
    }
  }
  for (const ProduceResult& result : answer.partitions) take_new_leader(client, result);
}

void take_metadata(Client& client, const MetadataResponse& answer) {
  client.memory.busy.by_leader.clear();
  const bool ends_backoffs = client.context.rules.new_leader_ends_retry_backoff;
  take_metadata(
      client, answer,
      [&] {
        client.context.disarm(kBlocked);
        for (ProducerPartition& partition : client.memory.partitions)
          partition.producer_epoch = client.memory.producer_epoch;
      },
      [&](PartitionId partition) {
        if (ends_backoffs) end_retry_backoffs(client, partition);
      });
}

void take_producer_id(Client& client, const InitProducerIdResponse& answer) {
  if (answer.error == ErrorCode::none) {
    client.memory.has_producer_id = true;
  } else {
    arm_producer_id_backoff(client);
  }
}

void receive(Client& client, const Received& received) {
  ProducerLink* link = find_link(client.memory.links, client.id, received.via);
  if (link == nullptr) return;
  if (link->state == LinkState::checking_api_versions) return note_ready(network_of(client), *link);
  if (link->in_flight.empty()) return;
  const ProducerRequest& front = link->in_flight.front();
  const auto* produced = std::get_if<ProduceResponse>(received.body);
  const auto* metadata = std::get_if<MetadataResponse>(received.body);
  const auto* producer_id = std::get_if<InitProducerIdResponse>(received.body);
  const bool awaited = front.metadata           ? metadata != nullptr
                       : front.init_producer_id ? producer_id != nullptr
                                                : produced != nullptr;
  if (!awaited) return;
  const ProducerRequest request = std::move(link->in_flight.front());
  link->in_flight.erase(link->in_flight.begin());
  if (metadata != nullptr) take_metadata(client, *metadata);
  if (producer_id != nullptr) take_producer_id(client, *producer_id);
  if (produced != nullptr) take_produce_answer(client, request, *produced);
  if (link->is_bootstrap && !client.memory.brokers.empty()) {
    leave_bootstrap_servers(network_of(client), client.memory.links);
  }
}

void connected(Client& client, const Connected& input) {
  ProducerLink* link = find_link(client.memory.links, client.id, input.via);
  if (link != nullptr) check_api_versions(network_of(client), *link);
}

void disconnected(Client& client, const Disconnected& input) {
  if (lose_idle_connection(client.memory.links, input.via)) client.memory.metadata_needed = true;
  ProducerLink* link = find_link(client.memory.links, client.id, input.via);
  if (link != nullptr) fail_link(client, *link, ErrorCode::network_exception);
}

// --- timers ----------------------------------------------------------------------------------

// send() has waited for metadata or for room for too long. The record fails, and the next one waits just as long.
void fail_blocked_record(Client& client) {
  ProducerMemory& memory = client.memory;
  if (memory.next_value >= memory.due_records) return;
  // Without metadata, librdkafka queues the records, so they expire at the pace at which they were sent.
  const bool is_queued = !client.library().send_blocks && memory.partitions.empty();
  Limit limit =
      client.library().send_blocks ? limit_of("max.block.ms", client.config.max_block) : delivery_limit(client);
  if (!client.library().send_blocks && !is_queued) {
    const std::int32_t most = client.config.buffer_records;
    limit = most > 0 && memory.next_value - memory.done_records >= most
                ? Limit{"queue.buffering.max.messages", most}
                : Limit{"queue.buffering.max.kbytes", client.config.buffer_memory / 1'024};
  }
  refuse_burst(client, ErrorCode::request_timed_out, limit, client.library().send_blocks);
  memory.buffer_is_full = false;
  if (memory.next_value >= client.config.count) return;
  client.context.arm(kBlocked, is_queued ? client.config.pause_before(memory.next_value) : client.config.max_block);
}

// NetworkClient.handleTimedOutRequests: when a request takes too long, the client closes its connection. All other
// requests on that connection fail too.
void close_timed_out_links(Client& client) {
  if (!client.context.rules.requests_time_out) return;
  for (ProducerLink& link : client.memory.links) {
    if (link.in_flight.empty()) continue;
    const ProducerRequest& oldest = link.in_flight.front();
    const bool has_expired = client.library().expiry_closes_connection && !oldest.expired.empty();
    if (!has_expired && !client.context.clock.has_elapsed(oldest.sent, client.config.request_timeout)) continue;
    close_link(client, link, client.context.rules.error_of_timed_out_request,
               has_expired ? delivery_limit(client) : request_limit(network_of(client)));
    if (!client.library().reconnects_at_timeout) continue;
    client.context.disarm(timer_of(TimerKind::client_backoff, link));
    connect(network_of(client), link);
  }
}

void fire_of_broker(Client& client, const TimerKey& key) {
  ProducerLink* link = find_link(client.memory.links, key.about);
  if (link == nullptr) return;
  const LinkState state = link->state;
  if (key.kind == TimerKind::client_backoff && state == LinkState::backing_off) {
    enter_state(network_of(client), *link, LinkState::closed);
  }
  if (key.kind == TimerKind::client_connect_timeout && gives_up_attempt(network_of(client), *link))
    close_link(client, *link, ErrorCode::network_exception);
}

void fire(Client& client, const TimerKey& key) {
  ProducerMemory& memory = client.memory;
  if (key == kBlocked) fail_blocked_record(client);
  if (key == kExpiry) expiry_timer_fired(client);
  if (key == kMetadataRetry) memory.metadata_backing_off = false;
  if (key == kMetadataAge) note_metadata_age(client);
  if (key == kProducerIdRetry) memory.producer_id_backing_off = false;
  if (key.kind == TimerKind::produce_retry) end_retry_backoff(client, static_cast<std::int16_t>(key.about));
  if (key.kind == TimerKind::produce_linger && key.about < memory.partitions.size())
    end_linger(memory.partitions[key.about]);
  fire_of_broker(client, key);
}

bool sleeps_through(Client& client, const TimerKey& key) {
  const ProducerMemory& memory = client.memory;
  if (key == kExpiry) return !(memory.oversleeps ? is_first_overdue(client) : memory.has_overdue_batch);
  if (key.kind != TimerKind::produce_retry && key.kind != TimerKind::produce_linger) return false;
  return memory.oversleeps && std::find(memory.awaited.begin(), memory.awaited.end(), key) == memory.awaited.end();
}

[[gnu::noinline]] void take_input(Client& client, const Input& input) {
  std::visit(overloaded{
                 [&](const Started&) { start(client); }, [&](const Received& received) { receive(client, received); },
                 [&](const TimerFired& timer) { fire(client, timer.key); },
                 [&](const Connected& opened) { connected(client, opened); },
                 [&](const Disconnected& closed) { disconnected(client, closed); },
                 [&](const Act&) {},  // operators act on brokers and ZooKeeper
             },
             input);
}

// The sending thread notices time-outs only when an answer, a new batch or the end of its sleep wakes it
// (Sender.runOnce, Selector.poll).
[[gnu::noinline]] void wake_sender(Client& client) {
  const Context& context = client.context;
  close_timed_out_links(client);
  run_sender(client);
  // Batches that have expired, or that wait for no answer, have made room.
  while (client.memory.buffer_is_full && has_buffer(client)) {
    hand_over_due_records(client);
    run_sender(client);
  }
  if (client.library().timeout_scan > Duration{}) client.memory.oversleeps = false;
  if (has_requests_in_flight(client))
    return context.arm(kSenderPoll, timeout_check(client.library(), client.config.request_timeout));
  // No sleep is longer (NetworkClient.poll).
  const auto has_batches = [](const ProducerPartition& partition) { return !partition.accumulated.empty(); };
  if (client.memory.oversleeps && has_any(client.memory.partitions, has_batches))
    context.arm(kSenderPoll, client.config.request_timeout);
}

}  // namespace

void step(const Context& context, Producer& producer, const Input& input) {
  Client client{context, context.config.producer(producer.id), producer.id, producer.memory, producer.numbers};
  const TimerFired* fired = std::get_if<TimerFired>(&input);
  if (fired != nullptr && fired->key.kind == kPace.kind) [[likely]] {
    if (make_due(client)) context.arm_on_grid(kPace, client.config.pause_before(client.memory.due_records));
    if (hand_over_due_records(client)) wake_sender(client);
    return;
  }
  take_input(client, input);
  hand_over_due_records(client);
  if (fired != nullptr && sleeps_through(client, fired->key)) return await_expiry(client);
  wake_sender(client);
}

}  // namespace model
