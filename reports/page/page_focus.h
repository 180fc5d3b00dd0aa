// What a page shows of a run that is too large for a browser and for a reader: one partition of each group that fared
// alike, the nodes that have to do with those, and the steps at which something changed there.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/why/causes.h"

namespace reports {

class PageFocus {
 public:
  PageFocus() = default;  // everything
  PageFocus(const sim::Plan& plan, const sim::CausalRun& run);

  bool is_whole() const { return is_whole_; }
  // In the order of the page. Empty if it is whole.
  const std::vector<model::PartitionId>& partitions() const { return partitions_; }
  const std::vector<std::int64_t>& alike() const { return alike_; }  // how many partitions each stands for
  bool shows(model::NodeId node) const { return is_whole_ || nodes_[static_cast<std::size_t>(node)]; }
  bool shows(const model::Fact& fact) const;
  // `order`: of an event or a fault (CausalRun::order).
  bool has_row(std::size_t order) const;
  // Its row of the timeline, or that of the last step before it that has one.
  std::int64_t row_of(std::size_t order) const;
  // Says to the reader what is left out. Empty if it is whole.
  const std::string& note() const { return note_; }

 private:
  void choose_nodes(const sim::Plan& plan, const sim::CausalRun& run);
  void choose_steps(const sim::Plan& plan, const sim::CausalRun& run);

  bool is_whole_ = true;
  std::vector<model::PartitionId> partitions_;
  std::vector<std::int64_t> alike_;
  std::vector<bool> is_shown_, topics_, nodes_;  // by PartitionId, TopicId, NodeId
  std::vector<std::size_t> orders_;              // by row
  std::string note_;
};

// Runs the plan with its causes. If the page will show only some partitions, then only these keep their routine facts.
sim::CausalRun run_for_page(const sim::Plan& plan);

}  // namespace reports
