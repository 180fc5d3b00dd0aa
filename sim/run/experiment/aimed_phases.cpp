#include "sim/run/experiment/aimed_phases.h"

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/kernel/world.h"
#include "sim/run/impact/mechanisms.h"

namespace sim {
namespace {

// Finds the first time in a window at which its faults get the longest wait of one kind.
class PhaseWatcher final : public Observer {
 public:
  PhaseWatcher(const Plan& plan, PhaseKind wait) : plan_(plan), wait_(wait), world_(plan, this) {}

  std::optional<Time> watch(Window window) {
    world_.run_until(window.first);
    for (const Fault& fault : plan_.faults) {
      if (fault.window == FaultWindow{window.first, window.second}) add_sides(fault);
    }
    for (bool goes_on = !near_.empty(); goes_on && !found_;)
      goes_on = world_.step_until(window.second - model::microseconds(2));
    return found_;
  }

  bool wants_events() const override { return true; }
  void on_event(const EventView& event) override {
    const bool is_last = wait_ == PhaseKind::session_expiry ? renews_session(event) : follows_isr_check(event);
    if (is_last) found_ = event.at + model::microseconds(1);
  }

 private:
  std::vector<model::NodeId> brokers_among(const std::vector<Target>& targets) const {
    std::vector<model::NodeId> nodes = resolve(targets, world_.view());
    std::erase_if(nodes, [&](model::NodeId node) { return !plan_.config.is_broker(node); });
    return nodes;
  }

  void add_sides(const Fault& fault) {
    std::vector<model::NodeId> near = brokers_among(fault.who.empty() ? fault.from : fault.who),
                               far = brokers_among(fault.to);
    if (near.empty() || (!far.empty() && far.size() < near.size())) near.swap(far);
    near_.insert(near.begin(), near.end());
    far_.insert(far.begin(), far.end());
  }

  bool renews_session(const EventView& event) const {
    return event.body != nullptr && near_.contains(event.peer) &&
           (event.node == model::kZooKeeper || std::holds_alternative<model::BrokerHeartbeatRequest>(*event.body));
  }

  // A fetch may prove only that its follower was caught up at the time of the fetch before, so the second one counts.
  bool follows_isr_check(const EventView& event) {
    if (near_.empty()) return false;
    if (event.kind == EventKind::timer && event.timer.kind == model::TimerKind::isr_check) checked_.insert(event.node);
    if (event.body == nullptr || !std::holds_alternative<model::FetchRequest>(*event.body) ||
        !checked_.contains(event.node))
      return false;
    const model::NodeId leader = event.node, follower = event.peer;
    const bool is_parted = near_.contains(follower) ? !near_.contains(leader) && (far_.empty() || far_.contains(leader))
                                                    : near_.contains(leader) && far_.contains(follower);
    return is_parted && ++fetches_[{leader, follower}] == 2;
  }

  const Plan& plan_;
  PhaseKind wait_;
  std::set<model::NodeId> near_, far_;  // the brokers that the faults strike, and the larger side of a cut
  std::set<model::NodeId> checked_;     // the leaders that have checked their ISRs within the window
  std::map<std::pair<model::NodeId, model::NodeId>, int> fetches_;  // since then, by leader and follower
  std::optional<Time> found_;
  World world_;
};

}  // namespace

std::vector<AimedRace> phases_of(const Plan& plan, const Summary& runs, std::uint64_t seed) {
  std::vector<AimedRace> aimed;
  for (const PhaseKind kind : {PhaseKind::session_expiry, PhaseKind::isr_eviction}) {
    if (!runs.waits.contains(kind)) continue;
    for (const auto& [window, at] : windows_of(plan)) {
      Plan trial = plan;
      set_seed(trial, first_race_seed(seed));
      set_time(trial, window, window.second);
      const std::optional<Time> time = PhaseWatcher(trial, kind).watch(window);
      if (!time) continue;
      set_time(trial, window, *time);
      aimed.push_back({moment_of(trial)});
      aimed.back().moment.race = kind == PhaseKind::session_expiry ? Race::after_heartbeat : Race::after_isr_check;
    }
  }
  return aimed;
}

}  // namespace sim
