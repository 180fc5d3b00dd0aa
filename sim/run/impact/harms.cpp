#include "sim/run/impact/harms.h"

#include <algorithm>
#include <set>

namespace sim {

static_assert(harm_index("partitions_harmed") == kEpisodeKinds);

Harms harms_of(const Impact& impact) {
  Harms harms{};
  std::array<Time, kEpisodeKinds> covered{};
  std::set<model::PartitionId> partitions;
  for (const Episode& episode : impact.episodes) {
    const auto kind = static_cast<std::size_t>(episode.kind);
    const Time from = std::max(episode.from, covered[kind]);
    covered[kind] = std::max(episode.until, from);
    harms[kind] += counts_records(episode.kind) ? episode.records : (covered[kind] - from).us;
    partitions.insert(episode.partitions.begin(), episode.partitions.end());
  }
  harms[harm_index("partitions_harmed")] = std::ssize(partitions);
  const auto raise = [&](std::size_t harm, model::Duration to) { harms[harm] = std::max(harms[harm], to.us); };
  raise(harm_index("under_replicated_us"), impact.under_replicated.total);
  raise(harm_index("recovery_us"), impact.recovery);
  bool is_stuck = false;
  for (const Episode& episode : impact.episodes) {
    raise(harm_index("longest_wait_us"), episode.longest_wait);
    if (episode.kind == EpisodeKind::writes_stopped || episode.kind == EpisodeKind::writes_slow)
      is_stuck |= !episode.ended;
  }
  for (const ProducerFigures& producer : impact.producers) {
    if (is_stuck) harms[harm_index("records_stuck")] += producer.open - producer.abandoned + producer.blocked;
    raise(harm_index("write_median_us"), producer.median);
    raise(harm_index("write_p99_us"), producer.p99);
  }
  for (const ConsumerFigures& consumer : impact.consumers) {
    raise(harm_index("records_read_then_lost"), {consumer.read_then_lost});
    raise(harm_index("read_median_us"), consumer.median);
    raise(harm_index("read_p99_us"), consumer.p99);
  }
  return harms;
}

bool is_ongoing(const Impact& impact, std::size_t harm) {
  if (harm == harm_index("recovery_us")) return !impact.healthy_from;
  if (harm == harm_index("under_replicated_us")) return impact.ending.lacks_redundancy;
  return std::ranges::any_of(impact.episodes, [&](const Episode& episode) {
    if ((episode.ended && episode.until != impact.application_end) || counts_records(episode.kind)) return false;
    return harm == harm_index("longest_wait_us") ? is_stop(episode.kind)
                                                 : static_cast<std::size_t>(episode.kind) == harm;
  });
}

void HarmSpread::add(std::uint64_t seed, const Harms& harms) {
  ++runs_;
  for (std::size_t i = 0; i < harms.size(); ++i) {
    if (harms[i] > 0) values_[i].push_back(harms[i]);
    if (harms[i] > worst_[i].value || (harms[i] == worst_[i].value && seed < worst_[i].seed))
      worst_[i] = {harms[i], seed};
  }
}

std::int64_t HarmSpread::median(std::size_t harm) const {
  std::vector<std::int64_t> values = values_[harm];
  const std::size_t zeros = runs_ - values.size(), middle = (runs_ - 1) / 2;
  if (values.empty() || middle < zeros) return 0;
  std::ranges::sort(values);
  return values[middle - zeros];
}

}  // namespace sim
