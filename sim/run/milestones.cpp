#include "sim/run/milestones.h"

#include <algorithm>

namespace sim {
namespace {

// In every handover the old leader accepts writes until the controller's decision reaches it.
constexpr model::Duration kUsualHandover = model::milliseconds(200);
constexpr model::Offset kShortestBacklog = 5;

}  // namespace

Milestones::Milestones(const model::ClusterConfig& config) : reigns_(config.partitions.size()) {
  for (std::size_t i = 0; i < reigns_.size(); ++i) {
    reigns_[i].committed = config.topic_of(model::partition_id(i)).held_records;
  }
}

bool Milestones::is_first_write_of_rival(const RecordedFact& told, model::PartitionId partition) {
  Reign& reign = reigns_[model::index(partition)];
  if (!reign.leader || *reign.leader == told.node || told.at - reign.since < kUsualHandover) return false;
  if (std::ranges::count(reign.rivals, told.node) > 0) return false;
  reign.rivals.push_back(told.node);
  return true;
}

bool Milestones::take(const RecordedFact& told) {
  if (const auto* appended = std::get_if<model::RecordsAppended>(&told.fact)) {
    return appended->as_leader && is_first_write_of_rival(told, appended->partition);
  }
  if (const auto* consumed = std::get_if<model::RecordsConsumed>(&told.fact)) {
    const auto found = pending_ == 0 ? backlogs_.end() : backlogs_.find({told.node, consumed->partition});
    if (found == backlogs_.end() || consumed->base_offset + consumed->count < found->second.to) return false;
    if (!std::exchange(found->second.is_pending, false)) return false;
    --pending_;
    return true;
  }
  if (const auto* moved = std::get_if<model::HighWatermarkMoved>(&told.fact)) {
    model::Offset& committed = reigns_[model::index(moved->partition)].committed;
    if (moved->as_leader) committed = std::max(committed, moved->to);
  } else if (const auto* changed = std::get_if<model::PartitionStateChanged>(&told.fact)) {
    Reign& reign = reigns_[model::index(changed->partition)];
    if (reign.leader != changed->state.leader) reign = {changed->state.leader, told.at, {}, reign.committed};
  } else if (const auto* fetches = std::get_if<model::FetchesFrom>(&told.fact)) {
    const model::Offset end = reigns_[model::index(fetches->partition)].committed;
    const Backlog backlog{told.at, fetches->offset, end, end - fetches->offset >= kShortestBacklog};
    if (backlogs_.try_emplace({told.node, fetches->partition}, backlog).second && backlog.is_pending) ++pending_;
  }
  return false;
}

}  // namespace sim
