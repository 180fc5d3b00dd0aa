#include "sim/kernel/timers.h"

#include <algorithm>

#include "sim/kernel/local_clock.h"
#include "sim/kernel/pool.h"

namespace sim {
namespace {

// What tells a timer's stream from that of every other timer. Nodes have 16 bits, kinds 8.
std::uint64_t name_of_stream(model::NodeId node, model::TimerKey key) {
  const std::uint64_t about_low = key.about & 0xffffU, about_high = key.about >> 16;
  return (static_cast<std::uint64_t>(node) << 32) | (static_cast<std::uint64_t>(key.kind) << 16) | about_low |
         (about_high << 48);
}

}  // namespace

Timers::Timers(std::uint64_t seed, std::size_t nodes, EventQueue& queue) : seed_(seed), tables_(nodes), queue_(queue) {}

std::uint32_t Timers::find(model::NodeId node, model::TimerKey key) const {
  const auto& slots = tables_[static_cast<std::size_t>(node)].by_name[static_cast<std::size_t>(key.kind)];
  return key.about < slots.size() ? slots[key.about] : kNoSlot;
}

[[gnu::noinline, gnu::cold]] std::uint32_t Timers::add(model::NodeId node, model::TimerKey key) {
  Table& table = tables_[static_cast<std::size_t>(node)];
  auto& slots = table.by_name[static_cast<std::size_t>(key.kind)];
  while (key.about >= slots.size()) slots.push_back(kNoSlot);
  const auto slot = static_cast<std::uint32_t>(timers_.size());
  slots[key.about] = slot;
  table.slots.push_back(slot);
  Timer& added = timers_.emplace_back();
  added.node = node;
  added.key = key;
  added.dice = Dice(stream_key(seed_, StreamKind::timer, name_of_stream(node, key)));
  return slot;
}

void Timers::set_deadline(Timer& timer, std::uint32_t slot, std::int64_t at_us) {
  timer.armed = true;
  const Event deadline{at_us, queue_.draw_order(Wake::timer, slot)};
  timer.deadline = deadline;
  // An entry that comes up earlier will be pushed again; one that would come up later is left to itself.
  if (timer.queued && comes_before(timer.entry, deadline)) return;
  timer.queued = true;
  timer.entry = deadline;
  queue_.push(deadline);
}

[[gnu::flatten]] void Timers::arm(std::int64_t now_us, model::NodeId node, const model::Arm& arm) {
  std::uint32_t slot = find(node, arm.key);
  if (slot == kNoSlot) slot = add(node, arm.key);
  Timer& timer = at(slot);
  const std::int64_t after = timer.dice.range(arm.min.us, arm.max.us);
  timer.grid_us = (arm.on_grid && timer.grid_us != kNever ? timer.grid_us : now_us) + after;
  if (origins_ != nullptr) [[unlikely]]
    origins_->note_timer(slot);
  set_deadline(timer, slot, std::max(timer.grid_us, now_us));
}

void Timers::disarm(model::NodeId node, model::TimerKey key) {
  const std::uint32_t slot = find(node, key);
  if (slot != kNoSlot) at(slot).armed = false;
}

std::optional<std::int64_t> Timers::due_us(model::NodeId node, model::TimerKey key) const {
  const std::uint32_t slot = find(node, key);
  if (slot == kNoSlot || !at(slot).armed) return std::nullopt;
  return at(slot).deadline.at_us;
}

void Timers::disarm_all(model::NodeId node) {
  for (const std::uint32_t slot : tables_[static_cast<std::size_t>(node)].slots) {
    Timer& timer = at(slot);
    timer.armed = false;
    timer.grid_us = kNever;
  }
}

std::int64_t Timers::rescale(std::int64_t now_us, model::NodeId node, std::int32_t before, std::int32_t after) {
  std::int64_t moved = 0;
  if (before == after) return moved;
  for (const std::uint32_t slot : tables_[static_cast<std::size_t>(node)].slots) {
    Timer& timer = at(slot);
    if (!timer.armed || timer.grid_us <= now_us) continue;  // overdue ones wait for a paused process or a hung disk
    // Both steps round up, so that the timer does not fire early on the node's clock.
    constexpr std::int64_t kUsual = LocalClock::kAsUsual;
    const std::int64_t local_us = ((timer.deadline.at_us - now_us) * before + kUsual - 1) / kUsual;
    const std::int64_t at_us = now_us + (local_us * kUsual + after - 1) / after;
    timer.grid_us = at_us;
    set_deadline(timer, slot, at_us);
    ++moved;
  }
  return moved;
}

bool Timers::is_due(const Event& event) {
  Timer& due = at(event.slot());
  if (!due.queued || due.entry.order != event.order) return false;  // replaced by an earlier one
  due.queued = false;
  if (!due.armed) return false;
  if (due.deadline.order == event.order) [[likely]]
    return true;
  due.queued = true;
  due.entry = due.deadline;
  queue_.push(due.entry);
  return false;
}

model::TimerKey Timers::take(std::uint32_t slot) {
  Timer& due = at(slot);
  due.armed = false;
  return due.key;
}

void Timers::postpone(std::uint32_t slot, std::int64_t at_us) { set_deadline(at(slot), slot, at_us); }

}  // namespace sim
