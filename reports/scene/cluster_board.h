// The whole cluster at a moment. The numbers come from sim::Figures, which also measures the run's Impact, and the
// causes come from that Impact.
#pragma once

#include <vector>

#include "reports/scene/moments.h"
#include "reports/scene/sight.h"
#include "sim/run/figures.h"

namespace reports::scene {

class ClusterBoard {
 public:
  // All arguments outlive it.
  ClusterBoard(const sim::Plan& plan, const sim::Outcome& outcome, const Boards& boards)
      : plan_(plan), outcome_(outcome), boards_(boards) {}

  void watch(const sim::Figures& figures) { figures_ = &figures; }
  void on_fact(sim::Time at, const model::Fact& fact);
  void on_fault(const sim::AppliedFault& applied);

  std::vector<BrokerView> brokers(const Sight& sight) const;  // by NodeId
  // ClusterView::lines stays empty. Its reasons say what the clients wait for.
  ClusterView view(const Sight& sight, const std::vector<ServerView>& servers);
  // Returns how many records that were sent with acks=0 are known to be lost by that time. No fact reports them.
  std::int64_t lost_unanswered(sim::Time now) const;

 private:
  const sim::Episode* episode_at(sim::Time now, std::initializer_list<sim::EpisodeKind> kinds) const;
  std::string because(const sim::Episode* episode) const;
  Statement of_clients(sim::Time now, const ClusterView& view) const;
  Statement of_partitions(const Sight& sight) const;
  Statement of_reassignment(sim::Time now, const sim::Sample& gauges) const;
  Statement of_records(const ClusterView& view) const;
  void add_awaited(sim::Time now, ClusterView& view) const;

  const sim::Plan& plan_;
  const sim::Outcome& outcome_;
  const Boards& boards_;
  const sim::Figures* figures_ = nullptr;
  std::int64_t lost_ = 0;   // acknowledged records
  std::size_t faults_ = 0;  // so far
  sim::Time last_success_{0};
  std::optional<std::int64_t> throttle_;
  // The last moment without a reassignment.
  sim::Time settled_at_{0};
  std::int64_t settled_bytes_ = 0;
};

}  // namespace reports::scene
