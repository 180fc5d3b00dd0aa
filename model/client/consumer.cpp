#include "model/client/consumer.h"

#include <algorithm>
#include <utility>

#include "model/client/group.h"
#include "model/client/membership.h"
#include "model/client/metadata.h"
#include "model/client/positions.h"
#include "model/rules/rules.h"

namespace model {
namespace {

constexpr TimerKey kPoll{TimerKind::client_timeout, 0};
constexpr TimerKey kFirstMetadata{TimerKind::group_join, 0};
constexpr TimerKey kGroupJoined{TimerKind::group_join, 1};

bool takes_records(const ConsumerMemory& memory) { return !memory.is_stalled || memory.takes_last_poll; }

// --- what is sent ----------------------------------------------------------------------------

Body body_of(Reader& reader, const ConsumerRequest& request) {
  const ConsumerConfig& config = reader.config;
  if (request.kind == ConsumerRequest::Kind::metadata) return MetadataRequest{config.topic};
  if (request.partitions.empty()) return group_request_body(reader, request.kind);
  const FetchPartition& asked = request.partitions.front();
  if (request.kind == ConsumerRequest::Kind::list_offsets) {
    const bool earliest = reader.config.auto_offset_reset == OffsetReset::earliest;
    return ListOffsetsRequest{asked.partition, asked.current_leader_epoch, earliest};
  }
  if (request.kind == ConsumerRequest::Kind::offsets_for_leader_epoch) {
    OffsetsForLeaderEpochRequest body;
    body.partitions.push_back({asked.partition, asked.current_leader_epoch, asked.last_fetched_epoch});
    return body;
  }
  FetchRequest body;
  body.max_wait = reader.config.fetch_max_wait;
  body.min_bytes = reader.config.fetch_min_bytes;
  body.partition_max_bytes = reader.config.max_partition_fetch_bytes;
  body.client = reader.id;
  body.only_leader = !reader.context.rules.consumers_accept_followers;
  if (!body.only_leader) body.rack = reader.context.config.rack_id(reader.config.client_rack);
  for (const FetchPartition& partition : request.partitions) body.partitions.push_back(partition);
  return body;
}

void send(Reader& reader, ConsumerLink& link, ConsumerRequest& request) {
  request.sent = reader.context.clock.now();
  reader.context.send(connection_of(reader.id, link), body_of(reader, request));
}

// ConsumerNetworkClient.send: if the broker has no open connection, the request waits for one. It fails if the attempt
// to connect fails.
void enqueue(Reader& reader, ConsumerLink& link, ConsumerRequest request) {
  if (link.state == LinkState::closed) connect(network_of(reader), link);
  request.revocations = reader.memory.member.revocations;
  link.in_flight.push_back(std::move(request));
  if (link.state == LinkState::open) send(reader, link, link.in_flight.back());
}

// Null: the broker is unknown, or its back-off is not over.
ConsumerLink* link_to(Reader& reader, NodeId broker) {
  ConsumerLink* link = find_link(reader.memory.links, static_cast<std::uint32_t>(broker));
  return link == nullptr || link->state == LinkState::backing_off ? nullptr : link;
}

// The partitions for which a request of one kind is in flight, by partition number. It is filled on first use.
using AskedPartitions = std::vector<bool>;

void ask_about_position(Reader& reader, ConsumerPartition& partition, PartitionId id, ConsumerRequest::Kind kind,
                        AskedPartitions& asked) {
  if (partition.waits) return;
  if (partition.leader == kNoNode) reader.memory.metadata_needed = true;
  const auto number = [&](PartitionId one) {
    return static_cast<std::size_t>(reader.context.config.partitions[index(one)].number);
  };
  if (asked.empty()) {
    asked.resize(reader.memory.partitions.size());
    for (const ConsumerLink& link : reader.memory.links) {
      for (const ConsumerRequest& request : link.in_flight) {
        if (request.kind == kind) asked[number(request.partitions.front().partition)] = true;
      }
    }
  }
  if (asked[number(id)]) return;
  ConsumerLink* link = link_to(reader, partition.leader);
  if (link == nullptr) return;
  ConsumerRequest request;
  request.kind = kind;
  request.partitions.push_back({id, partition.leader_epoch, partition.position_epoch, partition.position});
  enqueue(reader, *link, std::move(request));
}

// AbstractFetch.selectReadReplica.
NodeId read_replica(Reader& reader, ConsumerPartition& partition, PartitionId id) {
  if (partition.preferred == kNoNode) return partition.leader;
  if (reader.memory.brokers.contains(partition.preferred)) return partition.preferred;
  forget_preferred(reader, partition, id);
  reader.memory.metadata_needed = true;
  return partition.leader;
}

// AbstractFetch.prepareFetchRequests: one request at a time to each broker, with all partitions that the consumer reads
// there.
void send_fetches(Reader& reader) {
  ConsumerMemory& memory = reader.memory;
  SmallVec<ConsumerRequest, 4> requests;
  SmallVec<ConsumerLink*, 4> to;
  SmallVec<bool, 16> is_fetching;
  for (const ConsumerLink& link : memory.links)
    is_fetching.push_back(has_in_flight(link, ConsumerRequest::Kind::fetch));
  for (std::size_t i = 0; i < memory.partitions.size(); ++i) {
    ConsumerPartition& partition = memory.partitions[i];
    if (partition.state != PositionState::fetching || (partition.waits && reader.library().backs_off_after_fetch_error))
      continue;
    const PartitionId id = reader.context.config.partition_of(reader.config.topic, static_cast<std::int32_t>(i));
    if (partition.leader == kNoNode) {
      memory.metadata_needed = true;
      continue;
    }
    ConsumerLink* link = link_to(reader, read_replica(reader, partition, id));
    if (link == nullptr || is_fetching[static_cast<std::size_t>(link - memory.links.begin())]) continue;
    if (partition.fetches_from != link->broker) {
      reader.context.tell(FetchesFrom{id, link->broker, partition.position});
      partition.fetches_from = link->broker;
    }
    std::size_t at = 0;
    while (at < to.size() && to[at] != link) ++at;
    if (at == to.size()) {
      to.push_back(link);
      requests.emplace_back().kind = ConsumerRequest::Kind::fetch;
    }
    const bool names_epoch = reader.context.rules.consumers_name_leader_epoch;
    requests[at].partitions.push_back(
        {id, names_epoch ? partition.position_leader_epoch : kNoEpoch, kNoEpoch, partition.position});
  }
  for (std::size_t i = 0; i < to.size(); ++i) enqueue(reader, *to[i], std::move(requests[i]));
}

// Sends a request that any broker can answer, unless one of that kind is in flight.
void ask_anybody(Reader& reader, ConsumerRequest::Kind kind) {
  ConsumerMemory& memory = reader.memory;
  for (const ConsumerLink& link : memory.links) {
    if (has_in_flight(link, kind)) return;
  }
  ConsumerLink* link =
      least_loaded(network_of(reader), memory.links, memory.brokers, [](const ConsumerLink&) { return true; });
  if (link == nullptr) return;
  if (kind == ConsumerRequest::Kind::metadata) report(reader.context, MetadataAsked{link->broker});
  ConsumerRequest request;
  request.kind = kind;
  enqueue(reader, *link, std::move(request));
}

void ask_for_metadata(Reader& reader) {
  ConsumerMemory& memory = reader.memory;
  if (!memory.metadata_needed || memory.metadata_backing_off) return;
  maybe_bootstrap_anew(reader);
  ask_anybody(reader, ConsumerRequest::Kind::metadata);
}

void turn_to_coordinator(Reader& reader) {
  GroupSession& group = reader.memory.group;
  if (group.waits) return;
  if (group.coordinator == kNoNode) return ask_anybody(reader, ConsumerRequest::Kind::find_coordinator);
  if (group.link.state == LinkState::closed) connect(network_of(reader), group.link);
  while (group.link.state == LinkState::open) {
    const std::optional<ConsumerRequest::Kind> kind = next_group_request(reader);
    if (!kind || has_in_flight(group.link, *kind)) return;
    enqueue(reader, group.link, {*kind, {}, {}});
  }
}

// What the application's poll() does now: sends every request that can be sent.
void poll(Reader& reader) {
  ConsumerMemory& memory = reader.memory;
  if (!memory.joined) return ask_for_metadata(reader);
  if (reader.config.group_offsets) {
    advance_member(reader);
    if (reader.context.out.exits) return;
    if (next_group_request(reader)) turn_to_coordinator(reader);
    if (is_held_by_group(reader.config, memory)) return ask_for_metadata(reader);
  }
  if (!takes_records(memory)) return ask_for_metadata(reader);
  AskedPartitions resetting, validating;
  const bool visits_all = reader.has_changed_all || memory.brokers.empty();
  bool may_fetch = visits_all || reader.has_ended_fetch;
  for (std::size_t i = 0; i < (visits_all ? memory.partitions.size() : reader.changed.size()); ++i) {
    const PartitionId id = visits_all
                               ? reader.context.config.partition_of(reader.config.topic, static_cast<std::int32_t>(i))
                               : reader.changed[i];
    ConsumerPartition& partition = partition_of(reader, id);
    if (partition.state == PositionState::unassigned) continue;
    follow_leader(reader, partition, id);
    if (memory.failed) return;
    if (partition.state == PositionState::awaits_reset) {
      ask_about_position(reader, partition, id, ConsumerRequest::Kind::list_offsets, resetting);
    } else if (partition.state == PositionState::awaits_validation) {
      ask_about_position(reader, partition, id, ConsumerRequest::Kind::offsets_for_leader_epoch, validating);
    } else if (!may_fetch) {
      const ConsumerLink* link = link_to(reader, partition.leader);
      may_fetch =
          partition.preferred != kNoNode || link == nullptr || !has_in_flight(*link, ConsumerRequest::Kind::fetch);
    }
  }
  if (may_fetch) send_fetches(reader);
  ask_for_metadata(reader);
}

// --- what comes back -------------------------------------------------------------------------

// The connection of the request is gone. The consumer will ask again, for most requests after a back-off.
void give_up(Reader& reader, const ConsumerRequest& request) {
  if (request.kind == ConsumerRequest::Kind::metadata) return arm_metadata_backoff(reader);
  if (request.kind == ConsumerRequest::Kind::find_coordinator)
    return lose_coordinator(reader, ErrorCode::network_exception);
  if (request.kind == ConsumerRequest::Kind::offset_commit) reader.memory.group.commits = true;
  for (const FetchPartition& asked : request.partitions) {
    ConsumerPartition& partition = partition_of(reader, asked.partition);
    if (request.kind == ConsumerRequest::Kind::fetch) {
      forget_preferred(reader, partition, asked.partition);
    } else {
      wait_with_position(reader, partition, asked.partition);
    }
  }
}

void fail_link(Reader& reader, ConsumerLink& link) {
  note_lost(network_of(reader), link);
  reader.has_changed_all = true;
  const bool serves_group = link.is_to_coordinator || !reader.config.has_group_id();
  if (serves_group && link.broker == reader.memory.group.coordinator)
    lose_coordinator(reader, ErrorCode::network_exception);
  reader.memory.metadata_needed = true;
  while (!link.in_flight.empty()) {
    const ConsumerRequest request = std::move(link.in_flight.front());
    link.in_flight.erase(link.in_flight.begin());
    give_up(reader, request);
  }
}

void close_link(Reader& reader, ConsumerLink& link, Limit limit) {
  report(reader.context, TimedOut{link.broker, link.state, link.is_to_coordinator, limit});
  reader.context.out.closes.push_back(connection_of(reader.id, link));
  fail_link(reader, link);
}

void take_answer(Reader& reader, NodeId from, const ConsumerRequest& request, const Body& body) {
  if (const auto* metadata = std::get_if<MetadataResponse>(&body)) {
    const Brokers before = reader.memory.brokers;
    take_metadata(
        reader, *metadata, [&] { seek(reader); }, [](PartitionId) {});
    look_at_racks(reader, before);
  }
  // A real client buffers these answers for a stalled application. The model asks again after the stall.
  const bool is_unwanted = !takes_records(reader.memory) || request.revocations != reader.memory.member.revocations;
  if (!request.partitions.empty() && is_unwanted) return;
  if (const auto* offsets = std::get_if<ListOffsetsResponse>(&body)) take_offsets(reader, request, *offsets);
  if (const auto* epochs = std::get_if<OffsetsForLeaderEpochResponse>(&body)) take_epoch_end(reader, request, *epochs);
  const auto* fetched = std::get_if<FetchResponse>(&body);
  if (fetched == nullptr) return take_group_answer(reader, request, body);
  for (const FetchData& data : fetched->partitions) {
    const FetchPartition* asked =  // a broker answers for no other
        std::ranges::lower_bound(request.partitions, data.partition, {}, &FetchPartition::partition);
    if (data.error != ErrorCode::none) reader.has_changed_all = true;
    take_fetched(reader, from, *asked, data);
  }
}

bool answers(const Body& body, ConsumerRequest::Kind kind) {
  switch (kind) {
    case ConsumerRequest::Kind::fetch:
      return std::holds_alternative<FetchResponse>(body);
    case ConsumerRequest::Kind::metadata:
      return std::holds_alternative<MetadataResponse>(body);
    case ConsumerRequest::Kind::list_offsets:
      return std::holds_alternative<ListOffsetsResponse>(body);
    case ConsumerRequest::Kind::offsets_for_leader_epoch:
      return std::holds_alternative<OffsetsForLeaderEpochResponse>(body);
    case ConsumerRequest::Kind::find_coordinator:
      return std::holds_alternative<FindCoordinatorResponse>(body);
    case ConsumerRequest::Kind::join_group:
      return std::holds_alternative<JoinGroupResponse>(body);
    case ConsumerRequest::Kind::offset_commit:
      return std::holds_alternative<OffsetCommitResponse>(body);
    case ConsumerRequest::Kind::offset_fetch:
      return std::holds_alternative<OffsetFetchResponse>(body);
    case ConsumerRequest::Kind::sync_group:
      return std::holds_alternative<SyncGroupResponse>(body);
    case ConsumerRequest::Kind::heartbeat:
      return std::holds_alternative<HeartbeatResponse>(body);
    case ConsumerRequest::Kind::leave_group:
      return std::holds_alternative<LeaveGroupResponse>(body);
  }
  return false;
}

ConsumerLink* link_with(Reader& reader, const ConnectionId& via) {
  ConsumerLink& own = reader.memory.group.link;
  return has_connection(own) && via == connection_of(reader.id, own) ? &own
                                                                     : find_link(reader.memory.links, reader.id, via);
}

void receive(Reader& reader, const Received& received) {
  ConsumerLink* link = link_with(reader, received.via);
  if (link == nullptr) return;
  if (link->state == LinkState::checking_api_versions) {
    note_ready(network_of(reader), *link);
    for (ConsumerRequest& request : link->in_flight) send(reader, *link, request);
    return;
  }
  if (link->in_flight.empty() || !answers(*received.body, link->in_flight.front().kind)) return;
  const ConsumerRequest request = std::move(link->in_flight.front());
  link->in_flight.erase(link->in_flight.begin());
  reader.has_changed_all = request.partitions.empty() || link->is_bootstrap;
  reader.has_ended_fetch = request.kind == ConsumerRequest::Kind::fetch;
  if (!reader.has_changed_all && !reader.has_ended_fetch)
    reader.changed.push_back(request.partitions.front().partition);
  take_answer(reader, link->broker, request, *received.body);
  if (link->is_bootstrap && !reader.memory.brokers.empty()) {
    leave_bootstrap_servers(network_of(reader), reader.memory.links);
  }
}

void connected(Reader& reader, const Connected& input) {
  ConsumerLink* link = link_with(reader, input.via);
  if (link != nullptr) check_api_versions(network_of(reader), *link);
}

void disconnected(Reader& reader, const Disconnected& input) {
  if (lose_idle_connection(reader.memory.links, input.via)) reader.memory.metadata_needed = true;
  ConsumerLink* link = link_with(reader, input.via);
  if (link != nullptr) fail_link(reader, *link);
}

// --- timers ----------------------------------------------------------------------------------

ReadsBegin terms_of(const Reader& reader) {
  const ConsumerConfig& config = reader.config;
  ReadsBegin terms{config.topic, config.seek, config.seek.has_value()};
  if (!config.seek && config.auto_offset_reset == OffsetReset::earliest) terms.first = 0;
  terms.offsets = config.group_offsets;
  terms.awaits_commits = config.commits_each_poll();
  terms.joining = config.group_join;
  if (config.subscribes) {
    terms.session = limit_of("session.timeout.ms", config.session_timeout);
    terms.poll_interval = limit_of("max.poll.interval.ms", config.max_poll_interval);
    // A second member doubles the coordinator's initial delay.
    const ClusterConfig& cluster = reader.context.config;
    const auto members = std::ranges::count_if(cluster.consumers, [&](const ConsumerConfig& other) {
      return other.subscribes && other.group == config.group;
    });
    terms.joining = terms.joining + cluster.brokers.front().group_initial_rebalance_delay * (members > 1 ? 2 : 1);
  }
  if (config.fetch_min_bytes > 1) terms.gathering = config.fetch_max_wait;
  terms.min_bytes = config.fetch_min_bytes;
  return terms;
}

void start(Reader& reader) {
  if (reader.memory.started) return;
  reader.memory.started = true;
  reader.memory.joined = reader.config.group_join == Duration{};
  reader.memory.metadata_needed = reader.memory.joined;
  if (!reader.memory.joined) {
    reader.context.arm(kFirstMetadata, Duration{}, reader.config.first_metadata_max);
    reader.context.arm(kGroupJoined, reader.config.group_join);
  }
  reader.context.tell(ConsumerStarted{});
  report(reader.context, terms_of(reader));
  add_links(reader.context, reader.memory.links);
  start_commits(reader);
}

// How long a request may take, and the setting from which that time follows.
std::pair<Duration, Limit> timeout_of(Reader& reader, ConsumerRequest::Kind kind) {
  using enum ConsumerRequest::Kind;
  const ConsumerConfig& config = reader.config;
  const LibraryRules& library = reader.library();
  const Duration join = config.max_poll_interval + library.join_grace;
  if (kind == join_group && (library.session_limits_requests || join > config.request_timeout))
    return {join, limit_of("max.poll.interval.ms", config.max_poll_interval)};
  if (library.session_limits_requests && (kind == heartbeat || kind == sync_group))
    return {config.session_timeout + (kind == sync_group ? library.join_grace : Duration{}),
            limit_of("session.timeout.ms", config.session_timeout)};
  const bool is_extended = kind == fetch && library.fetch_wait_extends_timeout;
  return {config.request_timeout + (is_extended ? config.fetch_max_wait : Duration{}),
          limit_of(library.consumer_timeout_key, config.request_timeout)};
}

void close_timed_out_links(Reader& reader) {
  if (!reader.context.rules.requests_time_out) return;
  const auto check = [&](ConsumerLink& link) {
    if (link.state != LinkState::open || link.in_flight.empty()) return;
    // Only the requests to the coordinator have very different limits.
    for (std::size_t i = 0; i < (link.is_to_coordinator ? link.in_flight.size() : 1); ++i) {
      const auto [time, limit] = timeout_of(reader, link.in_flight[i].kind);
      if (reader.context.clock.has_elapsed(link.in_flight[i].sent, time)) return close_link(reader, link, limit);
    }
  };
  for (ConsumerLink& link : reader.memory.links) check(link);
  check(reader.memory.group.link);
}

void fire(Reader& reader, const TimerKey& key) {
  ConsumerMemory& memory = reader.memory;
  if (key == kMetadataRetry) memory.metadata_backing_off = false;
  if (key == kMetadataAge || key == kFirstMetadata) note_metadata_age(reader);
  if (key == kGroupJoined) memory.joined = true;
  on_group_timer(reader, key);
  on_member_timer(reader, key);
  if (key.kind == TimerKind::group_session && owns_partitions(memory.member) && has_connection(memory.group.link))
    close_link(reader, memory.group.link, limit_of("session.timeout.ms", reader.config.session_timeout));
  if (key.kind == TimerKind::preferred_replica_lease)
    memory.partitions[key.about].expired = std::exchange(memory.partitions[key.about].preferred, kNoNode);
  if (key.kind == TimerKind::position_retry) {
    memory.partitions[key.about].waits = reader.has_changed_all = false;
    reader.changed.push_back(
        reader.context.config.partition_of(reader.config.topic, static_cast<std::int32_t>(key.about)));
  }
  ConsumerLink* link = key.about == 0 ? &memory.group.link : find_link(memory.links, key.about);
  if (link == nullptr) return;
  if (key.kind == TimerKind::client_backoff && link->state == LinkState::backing_off)
    enter_state(network_of(reader), *link, LinkState::closed);
  if (key.kind == TimerKind::client_connect_timeout && gives_up_attempt(network_of(reader), *link))
    close_link(reader, *link, request_limit(network_of(reader)));
}

// The application has ended. Its client closes all connections.
void leave(Reader& reader) {
  close_coordinator_link(reader);
  for (ConsumerLink& link : reader.memory.links) {
    if (has_connection(link)) reader.context.out.closes.push_back(connection_of(reader.id, link));
    close_idle_connection(network_of(reader), link);
    link = {};
  }
}

}  // namespace

// The heartbeat thread looks at the session before the poll interval (AbstractCoordinator.HeartbeatThread). After a
// pause beyond the session, the member therefore sends no LeaveGroup, and joins again when it learns of its expulsion.
void note_pause(const ClusterConfig& config, Consumer& consumer, Duration length) {
  const ConsumerConfig& own = config.consumer(consumer.id);
  consumer.memory.member.has_missed_poll |=
      owns_partitions(consumer.memory.member) && own.max_poll_interval < length && length < own.session_timeout;
}

void step(const Context& context, Consumer& consumer, const Input& input) {
  if (consumer.id == context.config.application) return;  // a real program makes its decisions
  Reader reader{context, context.config.consumer(consumer.id), consumer.id, consumer.memory};
  if (consumer.memory.member.has_missed_poll) exceed_poll_interval(reader);
  std::visit(overloaded{
                 [&](const Started&) { start(reader); },
                 [&](const Received& received) { receive(reader, received); },
                 [&](const TimerFired& timer) { fire(reader, timer.key); },
                 [&](const Connected& opened) { connected(reader, opened); },
                 [&](const Disconnected& closed) { disconnected(reader, closed); },
                 [&](const Act& act) {
                   if (reader.config.subscribes && std::holds_alternative<Stop>(act)) close_member(reader);
                   if (const auto* stall = std::get_if<Stall>(&act)) set_stalled(reader, stall->begins);
                 },
             },
             input);
  if (consumer.memory.failed) return leave(reader);
  close_timed_out_links(reader);
  poll(reader);
  if (consumer.memory.failed) return leave(reader);
  const bool waits = std::any_of(consumer.memory.links.begin(), consumer.memory.links.end(),
                                 [](const ConsumerLink& link) { return !link.in_flight.empty(); });
  if (!waits && consumer.memory.group.link.in_flight.empty()) return;
  const Duration check = timeout_check(reader.library(), reader.config.request_timeout);
  // The heartbeat thread of a member looks at the connections too.
  context.arm(kPoll, reader.config.subscribes ? std::min(check, seconds(1)) : check);
}

}  // namespace model
