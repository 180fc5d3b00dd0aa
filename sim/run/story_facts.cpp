#include "sim/run/story_facts.h"

#include <utility>

namespace sim {
namespace {

// Facts that have no line in any story, unless they are milestones.
bool is_never_told(const model::Fact& fact) {
  const auto* checked = std::get_if<model::CommitChecked>(&fact);
  return std::holds_alternative<model::RecordsAppended>(fact) || std::holds_alternative<model::AcksAllAnswered>(fact) ||
         std::holds_alternative<model::OffsetCommitted>(fact) || std::holds_alternative<model::CommitStored>(fact) ||
         (checked != nullptr && checked->error == model::ErrorCode::none) ||
         std::holds_alternative<model::ControlRequestApplied>(fact) ||
         std::holds_alternative<model::RecordsAcknowledged>(fact) ||
         std::holds_alternative<model::MetadataAppended>(fact) ||
         std::holds_alternative<model::MetadataHighWatermarkMoved>(fact);
}

}  // namespace

StoryFacts::StoryFacts(const Plan& plan)
    : milestones_(plan.config),
      committed_(plan.config.partitions.size()),
      highest_(plan.config.partitions.size(), -1) {}

void StoryFacts::take(const RecordedFact& told, std::vector<RecordedFact>& facts) {
  const bool is_milestone = milestones_.take(told);
  if (is_never_told(told.fact) && !is_milestone) return;
  if (const auto* moved = std::get_if<model::HighWatermarkMoved>(&told.fact)) {
    const std::size_t partition = model::index(moved->partition);
    if (!moved->as_leader || moved->to <= highest_[partition]) return;
    highest_[partition] = moved->to;
    committed_[partition] = told;
    return;
  }
  const auto* consumed = std::get_if<model::RecordsConsumed>(&told.fact);
  if (consumed != nullptr && asks_.erase({told.node, consumed->partition}) == 0 && !is_milestone) return;
  const auto* cut = std::get_if<model::Truncated>(&told.fact);
  const auto* follows = std::get_if<model::BecameFollower>(&told.fact);
  const auto keep_committed = [&](model::PartitionId partition) {
    std::optional<RecordedFact>& committed = committed_[model::index(partition)];
    if (committed) facts.push_back(*std::exchange(committed, std::nullopt));
  };
  if (cut != nullptr || follows != nullptr) {
    keep_committed(cut != nullptr ? cut->partition : follows->partition);
  } else if (const auto* from = std::get_if<model::FetchesFrom>(&told.fact)) {
    keep_committed(from->partition);
    asks_.emplace(told.node, from->partition);
  }
  facts.push_back(told);
}

Outcome run_for_story(const Plan& plan, Observer* observer) {
  StoryFacts story(plan);
  return run_keeping(plan, story, observer);
}

}  // namespace sim
