#include "sim/kernel/publication.h"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/kernel/engine.h"

namespace sim {
namespace {

void publish_difference(Engine& engine, std::vector<Impairment>& before, std::vector<Impairment> now) {
  std::sort(now.begin(), now.end());
  now.erase(std::unique(now.begin(), now.end()), now.end());  // the two sides of a fault may overlap
  std::vector<ImpairmentChange> changes;
  for (const bool begins : {false, true}) {
    const std::vector<Impairment>& other = begins ? before : now;
    for (const Impairment& one : begins ? now : before) {
      if (std::binary_search(other.begin(), other.end(), one)) continue;
      changes.push_back({engine.now(), one, begins, engine.current_fault});
    }
  }
  before = std::move(now);
  if (!changes.empty()) engine.observer->on_impairments(changes);
}

}  // namespace

[[gnu::noinline, gnu::cold]] void publish_machines(Engine& engine) {
  for (std::size_t i = 0; engine.watches_steps && i < engine.processes.size(); ++i)
    engine.processes[i].was_impaired |= engine.is_impaired(model::node_id(i));
  if (!engine.published) return;
  using Kind = Impairment::Kind;
  std::vector<Impairment> now;
  for (std::size_t i = engine.plan.config.is_kraft() ? 1 : 0; i < engine.plan.config.machine_count(); ++i) {
    const model::NodeId node = model::node_id(i);
    const Process& process = engine.processes[i];
    const auto add = [&](Kind kind, std::uint32_t fault) { now.push_back({node, model::kNoNode, kind, fault}); };
    if (!process.running) {
      const bool is_missed =
          process.has_run || process.awaits_release || std::ranges::binary_search(engine.plan.down, node);
      add(is_missed ? Kind::down : Kind::not_started, process.causes.down);
    }
    if (process.running && process.causes.stopping != 0) add(Kind::stopping, process.causes.stopping);
    if (process.paused) add(Kind::paused, process.causes.paused);
    if (!engine.connections.has_power(node)) add(Kind::no_power, process.causes.no_power);
    if (process.causes.empty_disk != 0) add(Kind::empty_disk, process.causes.empty_disk);
    if (!process.clock.is_as_usual()) add(Kind::skewed_clock, process.causes.skewed_clock);
    if (process.is_recovering) add(Kind::recovering, process.causes.down);
    for (const std::uint32_t fault : process.stalls) add(Kind::stalled, fault);
    for (const DiskFault& fault : process.disk.faults)
      add(fault.kind == FaultKind::fail_disk ? Kind::failed_disk : Kind::hung_disk, fault.number);
  }
  engine.connections.disturbances().list_disks(now);
  publish_difference(engine, engine.published->machines, std::move(now));
}

void publish_links(Engine& engine) {
  if (!engine.published) return;
  std::vector<Impairment> now;
  engine.connections.cuts().list(now);
  engine.connections.disturbances().list_ways(now);
  if (engine.plan.config.is_kraft()) {
    std::erase_if(now, [](const Impairment& link) { return link.touches(model::kZooKeeper); });
  }
  publish_difference(engine, engine.published->links, std::move(now));
}

void publish_moment(Engine& engine, Impairment::Kind kind, model::NodeId node, model::NodeId peer) {
  if (!engine.published || node == peer) return;
  const Impairment what{node, peer, kind, engine.current_fault};
  const std::array changes{ImpairmentChange{engine.now(), what, true, what.fault},
                           ImpairmentChange{engine.now(), what, false, 0}};
  engine.observer->on_impairments(changes);
}

}  // namespace sim
