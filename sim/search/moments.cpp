#include "sim/search/moments.h"

#include <algorithm>
#include <optional>

#include "sim/kernel/engine.h"

namespace sim {
namespace {

// Notes which nodes, disks and links have been active since the last moment.
class Activity final : public Observer {
 public:
  explicit Activity(std::size_t nodes) : nodes_(nodes), is_active_(nodes * nodes, true) {}

  bool wants_events() const override { return true; }
  void on_event(const EventView& event) override {
    stepped_ = event.node;
    note(event.node, event.node);
    // One fault can cause several of these steps, and note_effects() sees only the last of them.
    if (event.kind == EventKind::started || event.kind == EventKind::act) note_with_links(event.node);
  }
  void on_fault(const AppliedFault& applied) override {
    for (const model::NodeId node : applied.who) note_with_links(node);
    for (const model::NodeId from : applied.from) {
      for (const model::NodeId to : applied.to) note(from, to);
    }
  }

  // Takes the effects of the latest step.
  void note_effects(const model::Effects& effects) {
    if (!stepped_) return;
    for (const model::Send& send : effects.sends) note(send.via.client, send.via.server);
    for (const model::ConnectionId& id : effects.connects) note(id.client, id.server);
    for (const model::ConnectionId& id : effects.closes) note(id.client, id.server);
    if (effects.exits) note_with_links(*stepped_);
    stepped_.reset();
  }
  // `is_for_machine`: no process sees the packet. For example, the machine accepts or refuses a connection.
  void note_packet(const model::ConnectionId& id, bool is_for_machine) {
    note(id.client, id.server);
    if (!is_for_machine) return;
    note(id.client, id.client);
    note(id.server, id.server);
  }
  void note_writeback() { has_written_back_ = true; }

  bool has_touched(const Fault& fault) const {
    if (fault.kind == FaultKind::cut) return is_active_[cell(fault.from.front().node, fault.to.front().node)];
    const model::NodeId node = fault.who.front().node;
    return is_active_[cell(node, node)] || (has_written_back_ && fault.kind == FaultKind::power_loss);
  }
  void clear() {
    is_active_.assign(is_active_.size(), false);
    has_written_back_ = false;
  }

 private:
  // A link has one cell for both directions. A node has the cell of its link to itself.
  std::size_t cell(model::NodeId a, model::NodeId b) const {
    return static_cast<std::size_t>(std::min(a, b)) * nodes_ + static_cast<std::size_t>(std::max(a, b));
  }
  void note(model::NodeId a, model::NodeId b) { is_active_[cell(a, b)] = true; }
  void note_with_links(model::NodeId node) {
    for (std::size_t other = 0; other < nodes_; ++other) note(node, model::node_id(other));
  }

  std::size_t nodes_;
  std::vector<bool> is_active_;
  bool has_written_back_ = false;
  std::optional<model::NodeId> stepped_;
};

// Notes the packets of the next microsecond that has events, and leaves the events in the queue. Returns that time, or
// nullopt if it comes after `limit`.
std::optional<Time> look_ahead(Engine& engine, Time limit, Activity& activity) {
  std::vector<Event> events;
  for (Event event; engine.queue.pop_until(events.empty() ? limit.us : events.front().at_us, event);)
    events.push_back(event);
  const Connections& connections = engine.connections;
  for (const Event& event : events) {
    if (event.wake() == Wake::packet)
      activity.note_packet(connections.connection_of(event.slot()),
                           connections.receiver(event.slot()) == model::kNoNode);
    engine.queue.push(event);
  }
  return events.empty() ? std::nullopt : std::optional(Time{events.front().at_us});
}

// Carries out the events up to `now`. Returns whether any of them was a step or a fault.
bool take_steps(Engine& engine, Time now, Activity& activity) {
  const std::int64_t writeback_us = engine.writeback.next_us();
  bool has_stepped = false;
  while (engine.advance(now.us)) {
    has_stepped = true;
    activity.note_effects(engine.effects);
  }
  if (engine.writeback.next_us() != writeback_us) activity.note_writeback();
  return has_stepped;
}

}  // namespace

std::vector<Injection> injections_in(const Plan& plan, std::span<const Fault> faults, const MomentRange& range) {
  Activity activity(plan.config.node_count());
  // An observer learns neither what a step sends nor what only a machine receives, so the engine is used directly.
  Engine engine(plan, &activity);
  engine.writeback = Writeback(engine.seed, plan.begins.us, plan.config, true);
  take_steps(engine, range.from - model::microseconds(1), activity);
  std::vector<Injection> injections;
  while (injections.size() <= range.most) {
    const std::optional<Time> now = look_ahead(engine, range.to, activity);
    if (!now) break;
    if (!take_steps(engine, *now, activity)) continue;
    for (std::size_t i = 0; i < faults.size(); ++i) {
      if (range.pruning == Pruning::none || activity.has_touched(faults[i]))
        injections.push_back({*now + model::microseconds(1), i});
    }
    activity.clear();
  }
  return injections;
}

}  // namespace sim
