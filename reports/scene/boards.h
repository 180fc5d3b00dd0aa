// Chooses the logs that the picture can show.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "reports/story/narrate.h"
#include "sim/run/run.h"

namespace reports::scene {

// A board is a set of rows that the picture can show. Each of the chosen partitions has one. The last board shows the
// metadata quorum in KRaft mode, and the brokers without any log in ZooKeeper mode.
class Boards {
 public:
  static constexpr std::size_t kPartitionsMax = 64;

  // `focus` names the partitions of a large run. If it is empty, the partitions that the story mentions come first.
  Boards(const sim::Plan& plan, const sim::Outcome& outcome, const std::vector<Line>& lines,
         std::vector<model::PartitionId> focus);

  const std::vector<model::PartitionId>& partitions() const { return partitions_; }
  std::size_t last() const { return partitions_.size(); }
  // The boards of user partitions come first. An internal partition has a board only if a group uses it.
  std::size_t of_users() const { return of_users_; }
  bool is_internal(std::size_t board) const { return of_users_ <= board && board < last(); }
  std::optional<std::size_t> of(model::PartitionId partition) const;
  std::optional<std::size_t> of(const model::Fact& fact) const;  // empty if the fact is about no board

 private:
  std::vector<model::PartitionId> partitions_;
  std::vector<std::int32_t> places_;  // by PartitionId; -1 if the partition has no board
  std::size_t of_users_ = 0;
  bool is_kraft_ = false;
};

inline bool is_internal(const model::ClusterConfig& config, model::PartitionId partition) {
  return config.topic_of(partition).name == model::kOffsetsTopic;
}
std::size_t count_user_partitions(const model::ClusterConfig& config);  // those that are not internal
// Whether the page can draw the records of all user partitions together.
bool is_small(const model::ClusterConfig& config);

}  // namespace reports::scene
