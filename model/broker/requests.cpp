// The connections that a broker serves. Each has one request in progress, and the others wait (network/SocketServer
// mutes a channel from the request to its response).
#include <utility>

#include "model/broker/broker.h"

namespace model {
namespace {

[[gnu::noinline, gnu::cold]] Served& add_served(Broker& broker, const ConnectionId& via) {
  Served* unused = nullptr;
  for (Served& served : broker.memory.served) {
    if (!served.used && unused == nullptr) unused = &served;
  }
  if (unused == nullptr) unused = &broker.memory.served.emplace_back();
  unused->used = true;
  unused->via = via;
  return *unused;
}

void forget(const Context& context, Broker& broker, Served& served) {
  end_request(context, broker, served);
  end_fetch_session(broker, served);
  broker.memory.requests_queued -= static_cast<std::int32_t>(served.queue.size());
  served = {};
}

[[gnu::noinline]] bool serve_other(const Context& context, Broker& broker, const ConnectionId& via, const Body& body) {
  return std::visit(
      overloaded{
          [&](const LeaderAndIsrRequest& r) { return on_leader_and_isr(context, broker, via, r); },
          [&](const UpdateMetadataRequest& r) { return on_update_metadata(context, broker, via, r), true; },
          [&](const StopReplicaRequest& r) { return on_stop_replica(context, broker, via, r); },
          [&](const OffsetsForLeaderEpochRequest& r) { return serve_epochs(context, broker, via, r), true; },
          [&](const ListOffsetsRequest& r) { return serve_list_offsets(context, broker, via, r), true; },
          [&](const MetadataRequest& r) { return serve_metadata(context, broker, via, r), true; },
          [&](const DescribeRequest& r) { return serve_describe(context, broker, via, r), true; },
          [&](const FindCoordinatorRequest& r) { return serve_find_coordinator(context, broker, via, r), true; },
          [&](const JoinGroupRequest& r) { return serve_join(context, broker, via, r), true; },
          [&](const SyncGroupRequest& r) { return serve_sync(context, broker, via, r), true; },
          [&](const HeartbeatRequest& r) { return serve_heartbeat(context, broker, via, r), true; },
          [&](const LeaveGroupRequest& r) { return serve_leave(context, broker, via, r), true; },
          [&](const OffsetCommitRequest& r) { return serve_commit(context, broker, via, r); },
          [&](const OffsetFetchRequest& r) { return serve_offset_fetch(context, broker, via, r), true; },
          [&](const ApiVersionsRequest&) { return answer(context, broker, via, ApiVersionsResponse{}), true; },
          [&](const InitProducerIdRequest&) { return answer(context, broker, via, InitProducerIdResponse{}), true; },
          [&](const AlterPartitionRequest& r) {
            find_served(broker, via)->parked = ParkedEvent{};
            put_event(context, broker, AlterPartitionReceived{via, r});
            return true;
          },
          [&](const ControlledShutdownRequest& r) {
            find_served(broker, via)->parked = ParkedEvent{};
            put_event(context, broker, ControlledShutdownReceived{via, r});
            return true;
          },
          [](const auto&) { return true; },  // not a request: ignored
      },
      body);
}

// False: it waits for a frozen partition.
inline bool serve(const Context& context, Broker& broker, Served& served, const Body& body) {
  if (const auto* fetch = std::get_if<FetchRequest>(&body)) return serve_fetch(context, broker, served, *fetch);
  const ConnectionId via = served.via;  // the request may close its connection
  if (const auto* produce = std::get_if<ProduceRequest>(&body)) return serve_produce(context, broker, via, *produce);
  return serve_other(context, broker, via, body);
}

bool is_free(const Served& served) { return std::holds_alternative<std::monostate>(served.parked); }

}  // namespace

void on_request(const Context& context, Broker& broker, const ConnectionId& via, const Body& body) {
  if (broker.memory.shutdown.stage == ShutdownProgress::Stage::closing) return;
  Served* known = find_served(broker, via);
  Served& served = known != nullptr ? *known : add_served(broker, via);
  const bool is_next = broker.memory.serving && is_free(served) && served.queue.empty();
  if (is_next && serve(context, broker, served, body)) [[likely]]
    return;
  served.queue.push_back(body);
  ++broker.memory.requests_queued;
}

void on_client_gone(const Context& context, Broker& broker, const ConnectionId& via) {
  if (Served* served = find_served(broker, via)) forget(context, broker, *served);
}

[[gnu::flatten]] void end_request(const Context& context, Broker& broker, Served& served) {
  if (std::holds_alternative<ParkedFetch>(served.parked))
    context.disarm({TimerKind::fetch_wait, slot_of(broker, served)});
  if (std::holds_alternative<ParkedProduce>(served.parked))
    context.disarm({TimerKind::produce_wait, slot_of(broker, served)});
  served.parked = std::monostate{};
}

void unblock_requests(Broker& broker) {
  for (Served& served : broker.memory.served) {
    if (std::holds_alternative<Blocked>(served.parked)) served.parked = std::monostate{};
  }
}

void serve_queued_requests(const Context& context, Broker& broker) {
  if (!broker.memory.serving) return;
  for (std::size_t i = 0; i < broker.memory.served.size(); ++i) {
    while (is_free(broker.memory.served[i]) && !broker.memory.served[i].queue.empty()) {
      Served& served = broker.memory.served[i];
      Body body = std::move(served.queue.front());
      served.queue.erase(served.queue.begin());
      --broker.memory.requests_queued;
      if (serve(context, broker, served, body)) continue;
      served.parked = Blocked{};
      served.queue.insert(served.queue.begin(), std::move(body));
      ++broker.memory.requests_queued;
    }
  }
}

void close_served_connections(const Context& context, Broker& broker) {
  for (Served& served : broker.memory.served) {
    if (!served.used) continue;
    context.out.closes.push_back(served.via);
    forget(context, broker, served);
  }
}

}  // namespace model
