#include "sim/kernel/prefetch.h"

#include <cstddef>
#include <cstdint>
#include <span>
#include <variant>
#include <vector>

#include "model/broker/broker.h"
#include "sim/kernel/engine.h"

namespace sim {
namespace {

// Asks the processor to load every cache line of the value.
template <typename T>
void prefetch_value(const T& value) {
  constexpr std::size_t kLine = 64;
  const char* bytes = reinterpret_cast<const char*>(&value);
  for (std::size_t at = 0; at < sizeof(T); at += kLine) __builtin_prefetch(bytes + at);
  __builtin_prefetch(bytes + sizeof(T) - 1);
  asm volatile("");  // otherwise g++ removes the calls of a function that only prefetches
}

// One end of a fetch connection that a coming event will use.
struct FetchEnd {
  model::Broker* broker = nullptr;
  model::ConnectionId via;
  const model::Served* served = nullptr;  // if a parked fetch is due
  model::TimerKey timer;                  // that the event arms or disarms
};
using FetchEnds = model::SmallVec<FetchEnd, Calendar::kGroup>;

void add_fetch_end(Engine& engine, const Event& event, FetchEnds& ends) {
  const auto broker_at = [&](model::NodeId node) {
    return std::get_if<model::Broker>(&engine.nodes[static_cast<std::size_t>(node)]);
  };
  if (event.wake() == Wake::timer) {
    const model::TimerKey key = engine.timers.key(event.slot());
    model::Broker* broker = broker_at(engine.timers.node(event.slot()));
    if (key.kind != model::TimerKind::fetch_wait || broker == nullptr) return;
    if (key.about >= broker->memory.served.size()) return;
    prefetch_value(*ends.emplace_back(broker, model::ConnectionId{}, &broker->memory.served[key.about], key).served);
  } else if (event.wake() == Wake::packet) {
    const Arrival arrival = engine.connections.plain_arrival(event.slot());
    if (arrival.body == nullptr || arrival.via.kind != model::ChannelKind::fetch) return;
    if (model::Broker* broker = broker_at(arrival.node)) ends.push_back({broker, arrival.via, nullptr, {}});
  }
}

// Finds the fetcher or the served connection, which also loads it.
void find_fetch_slot(FetchEnd& end) {
  model::BrokerMemory& memory = end.broker->memory;
  if (end.served != nullptr) {
    end.via = end.served->via;
  } else if (end.via.client == end.broker->id) {
    const auto is_right = [&](const model::Fetcher& fetcher) { return fetcher.connection == end.via.number; };
    const model::Fetcher* fetcher = memory.fetcher_slots.find(memory.fetchers, end.via.server, is_right);
    if (fetcher == nullptr) return;
    prefetch_value(*fetcher);
    end.timer = {model::TimerKind::fetcher_timeout, static_cast<std::uint32_t>(fetcher - memory.fetchers.begin())};
  } else if (const model::Served* served = model::find_served(*end.broker, end.via)) {
    prefetch_value(*served);
    // The leader checks the follower's broker epoch. Once all brokers have registered, the registration is here.
    const std::size_t follower = static_cast<std::size_t>(end.via.client) - 1;
    if (memory.kraft && follower < memory.kraft->image.brokers.size()) {
      prefetch_value(memory.kraft->image.brokers[follower]);
    }
    end.timer = {model::TimerKind::fetch_wait, model::slot_of(*end.broker, *served)};
  }
}

}  // namespace

// Each loop follows the pointers in the data that the loop before has loaded.
[[gnu::noinline]] void prefetch_events(Engine& engine, std::span<const Event> events) {
  for (const Event& event : events) {
    if (event.wake() == Wake::timer) engine.timers.prefetch(event.slot());
    if (event.wake() == Wake::packet) engine.connections.prefetch_packet(event.slot());
  }
  for (const Event& event : events) {
    if (event.wake() == Wake::packet) engine.connections.prefetch_arrival(event.slot());
  }
  FetchEnds ends;
  for (const Event& event : events) add_fetch_end(engine, event, ends);
  for (FetchEnd& end : ends) find_fetch_slot(end);
  for (const FetchEnd& end : ends) {
    engine.timers.prefetch(end.broker->id, end.timer);
    engine.connections.prefetch_connection(end.broker->id, end.via);
  }
  for (const FetchEnd& end : ends) engine.connections.prefetch_dice(end.broker->id, end.via);
}

// --- what the tables of the kernel load ----------------------------------------------------------

void Timers::prefetch(std::uint32_t slot) const { prefetch_value(at(slot)); }

void Timers::prefetch(model::NodeId node, model::TimerKey key) const {
  if (const std::uint32_t slot = find(node, key); slot != kNoSlot) prefetch(slot);
}

void Connections::prefetch_packet(std::uint32_t packet) const { prefetch_value(packets_[packet]); }

void Connections::prefetch_arrival(std::uint32_t packet) const {
  prefetch_value(connections_[packets_[packet].connection]);
}

const Connections::Connection* Connections::used_last(model::NodeId node, const model::ConnectionId& id) const {
  const std::vector<std::uint32_t>& last_used = last_used_[static_cast<std::size_t>(node)];
  const std::size_t at = place_among_last_used(node, id);
  return at < last_used.size() && last_used[at] != kNoSlot ? &connections_[last_used[at]] : nullptr;
}

void Connections::prefetch_connection(model::NodeId node, const model::ConnectionId& id) const {
  if (const Connection* connection = used_last(node, id)) prefetch_value(*connection);
}

void Connections::prefetch_dice(model::NodeId node, const model::ConnectionId& id) const {
  if (const Connection* connection = used_last(node, id)) prefetch_value(dice_[connection->dice]);
}

}  // namespace sim
