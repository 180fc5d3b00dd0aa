#include "model/client/commits.h"

#include <algorithm>
#include <iterator>

namespace model {

std::int32_t Commits::add(const std::vector<CommittedPosition>& positions) {
  changes_.resize(positions.size());
  for (std::size_t i = 0; i < positions.size(); ++i) {
    if (changes_[i].empty() || changes_[i].back().to != positions[i]) changes_[i].push_back({count_, positions[i]});
  }
  return count_++;
}

CommittedPosition Commits::at(std::int32_t commit, std::size_t partition) const {
  if (partition >= changes_.size()) return {};
  const auto next = std::ranges::upper_bound(changes_[partition], commit, {}, &Changed::commit);
  return next == changes_[partition].begin() ? CommittedPosition{} : std::prev(next)->to;
}

}  // namespace model
