// Everything that travels on a connection waits in a slot of this pool. Slots are reused, so small
// messages cost no allocation after the first moments of a run.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "model/message.h"

namespace sim {

enum class PacketType : std::uint8_t {
  data,
  fin,       // the sender's end is closed: by its process or with it
  accepted,  // the server's end is open
  refused,
  torn,  // the connection was reset: to both ends at once
  // Never seen by a process:
  syn,
  syn_retry,   // at the client: the next attempt to connect is due
  retransmit,  // at the sender: the first stalled packet is sent again
  unsent,      // an answer whose sender ended during a stall, or data that TCP has given up
};

inline constexpr std::uint32_t kNoSlot = UINT32_MAX;

struct Packet {
  model::Body body = model::ZkPing{};  // data only; that of a free slot owns nothing
  std::int64_t sent_us = 0;
  std::int64_t delay_us = 0;  // latency and processing
  std::uint32_t connection = kNoSlot;
  std::uint32_t next = kNoSlot;  // behind it in a direction that stalls or transfers, or in the free list
  PacketType type = PacketType::data;
  std::uint8_t direction = 0;
  bool held = false;         // has waited for a paused process, behind those with smaller tickets
  bool transferred = false;  // its bytes have had their time
  std::uint32_t ticket = 0;
};

class PacketPool {
 public:
  std::uint32_t take() {
    if (free_ == kNoSlot) return add();
    const std::uint32_t slot = free_;
    free_ = packets_[slot].next;
    packets_[slot].next = kNoSlot;
    packets_[slot].held = false;
    packets_[slot].transferred = false;
    return slot;
  }
  // Into a slot that was just taken. `body` owns nothing afterwards, or what a move has left.
  void put(std::uint32_t slot, model::Body&& body) {
    model::Body& place = packets_[slot].body;
    const auto move = [&](auto& held) {
      std::construct_at(&place, std::move(held));
      std::construct_at(&body, model::ZkPing{});  // a move has left these nothing to destroy
    };
    if (!visit_usual(move, body)) std::construct_at(&place, std::move(body));
  }
  void give_back(std::uint32_t slot) {
    model::Body& body = packets_[slot].body;
    if (!visit_usual([](auto& held) { std::destroy_at(&held); }, body)) std::destroy_at(&body);
    std::construct_at(&body, model::ZkPing{});
    packets_[slot].next = free_;
    free_ = slot;
  }
  Packet& operator[](std::uint32_t slot) { return packets_[slot]; }
  const Packet& operator[](std::uint32_t slot) const { return packets_[slot]; }
  std::span<const Packet> slots() const { return packets_; }  // including the free ones

 private:
  template <typename Visit>
  static bool visit_usual(Visit&& visit, model::Body& body) {
    using namespace model;
    return visit_some<FetchRequest, FetchResponse, ProduceRequest, ProduceResponse>(visit, body);
  }
  [[gnu::noinline, gnu::cold]] std::uint32_t add() {
    packets_.emplace_back();
    return static_cast<std::uint32_t>(packets_.size() - 1);
  }

  std::vector<Packet> packets_;
  std::uint32_t free_ = kNoSlot;
};

}  // namespace sim
