#include "reports/scene/boards.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <set>
#include <utility>

#include "model/invariants/invariant.h"

namespace reports::scene {

std::size_t count_user_partitions(const model::ClusterConfig& config) {
  std::size_t count = 0;
  for (std::size_t i = 0; i < config.partitions.size(); ++i) {
    if (!is_internal(config, model::partition_id(i))) ++count;
  }
  return count;
}

bool is_small(const model::ClusterConfig& config) {
  const std::size_t partitions = count_user_partitions(config);
  return partitions > 0 && partitions <= 6 && config.brokers.size() <= 6;
}

Boards::Boards(const sim::Plan& plan, const sim::Outcome& outcome, const std::vector<Line>& lines,
               std::vector<model::PartitionId> focus)
    : partitions_(std::move(focus)), places_(plan.config.partitions.size(), -1), is_kraft_(plan.config.is_kraft()) {
  const auto is_of_user = [&](model::PartitionId partition) { return !scene::is_internal(plan.config, partition); };
  if (count_user_partitions(plan.config) <= kPartitionsMax) partitions_.clear();
  std::erase_if(partitions_, std::not_fn(is_of_user));
  if (partitions_.empty()) {
    const auto add = [&](const model::PartitionId* partition) {
      if (partition == nullptr || !is_of_user(*partition) || partitions_.size() == kPartitionsMax) return;
      if (std::exchange(places_[model::index(*partition)], 0) < 0) partitions_.push_back(*partition);
    };
    for (const sim::RecordedFact& loss : outcome.impact.losses) add(model::partition_of(loss.fact));
    for (const Line& line : lines) {
      if (!line.facts.empty()) add(model::partition_of(outcome.facts[line.facts.front()].fact));
    }
    for (std::size_t i = 0; i < places_.size(); ++i) {
      const model::PartitionId partition = model::partition_id(i);
      add(&partition);
    }
    std::sort(partitions_.begin(), partitions_.end());
  }
  of_users_ = partitions_.size();
  std::set<model::PartitionId> of_groups;
  for (const model::ConsumerConfig& consumer : plan.config.consumers) {
    if (consumer.group_offsets) of_groups.insert(*consumer.group_offsets);
  }
  for (const model::RealGroup& group : plan.config.real_groups) of_groups.insert(group.offsets);
  std::remove_copy_if(of_groups.begin(), of_groups.end(), std::back_inserter(partitions_), is_of_user);
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    places_[model::index(partitions_[i])] = static_cast<std::int32_t>(i);
  }
}

std::optional<std::size_t> Boards::of(model::PartitionId partition) const {
  if (model::index(partition) >= places_.size() || places_[model::index(partition)] < 0) return std::nullopt;
  return static_cast<std::size_t>(places_[model::index(partition)]);
}

std::optional<std::size_t> Boards::of(const model::Fact& fact) const {
  using namespace model;
  if (const PartitionId* partition = partition_of(fact)) return of(*partition);
  constexpr FactSet kOfQuorum =
      facts_of<LeaderChange, QuorumRoleChanged, VoteAnswered, MetadataAppended, MetadataTruncated,
               MetadataHighWatermarkMoved, MetadataSnapshot, MetadataLogLost, QuorumFailed, VotersChanged,
               VoterChangeRefused, ControllerElected, BelievesController, ControllerResigned>();
  return is_kraft_ && contains(kOfQuorum, fact.index()) ? std::optional(last()) : std::nullopt;
}

}  // namespace reports::scene
