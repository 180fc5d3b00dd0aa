#include "scenarios/cluster/assumptions.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "model/ids.h"

namespace scenarios {
namespace {

using Ids = std::vector<std::int32_t>;

}  // namespace

Ids continue_ids(std::size_t count, const Ids& taken, Ids& ids) {
  const auto has = [](const Ids& all, std::int32_t id) { return std::find(all.begin(), all.end(), id) != all.end(); };
  Ids added;
  for (std::int32_t id = ids.empty() ? 0 : ids.back(); ids.size() < count;) {
    id = id == std::numeric_limits<std::int32_t>::max() ? 1 : id + 1;
    if (has(taken, id) || has(ids, id)) continue;
    ids.push_back(id);
    added.push_back(id);
  }
  std::sort(ids.begin(), ids.end());
  return added;
}

SketchTopic assumed_topic(const Ids& brokers, std::optional<std::int32_t> partitions,
                          std::optional<std::int32_t> replicas) {
  constexpr std::int32_t kPartitionsMax = 1'000;  // a topic that nobody has need not be larger
  const auto count = static_cast<std::size_t>(std::min(partitions.value_or(1), kPartitionsMax));
  const auto each = std::min({static_cast<std::size_t>(replicas.value_or(3)), brokers.size(), model::kReplicasMax});
  SketchTopic topic;
  topic.name = "t";
  for (std::size_t p = 0; p < count; ++p) {
    Ids assignment;
    for (std::size_t r = 0; r < each; ++r) assignment.push_back(brokers[(p + r) % brokers.size()]);
    topic.partitions.push_back(std::move(assignment));
  }
  return topic;
}

}  // namespace scenarios
