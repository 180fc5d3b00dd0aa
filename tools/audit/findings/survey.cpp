#include "tools/audit/findings/survey.h"

#include <algorithm>

namespace scenarios {
namespace {

constexpr std::size_t kScreenedPairs = 10, kRackPairs = 4;

sim::WorstOptions options_at(Depth depth, sim::WorstOptions options, const sim::Plan& cluster) {
  options.has_second_looks = options.times_all_outages = depth == Depth::table;
  options.is_screening = depth <= Depth::screening;
  if (depth == Depth::screening) options.pairs = std::min(options.pairs, kScreenedPairs);
  if (depth >= Depth::screening) return options;
  options.pairs = depth == Depth::racks ? 0 : std::min(options.pairs, kRackPairs);
  for (const model::NodeId voter : cluster.config.voters) {
    if (!cluster.place_of(voter).empty()) options.racks.emplace(cluster.place_of(voter));
  }
  return options;
}

}  // namespace

std::optional<TriedProbe> try_probe(const AuditedCluster& cluster, model::PartitionId partition,
                                    const sim::WorstOptions& options) {
  std::optional<Probe> probe = probe_of(cluster, partition);
  if (!probe) return std::nullopt;
  std::vector<sim::Attempt> attempts = sim::attempts_on(probe->plan, options);
  return TriedProbe{cluster.plan.config.name_of(partition), std::move(*probe), std::move(attempts)};
}

std::map<sim::Risk, std::int64_t> risks_by_partitions(const Survey& survey) {
  std::map<sim::Risk, std::int64_t> counts;
  for (const Surveyed& one : survey) {
    for (const auto& [risk, witnesses] : one.tried->risks)
      counts[risk] += static_cast<std::int64_t>(one.members.partitions.size());
  }
  return counts;
}

std::optional<Survey> Surveyor::survey(const AuditedCluster& cluster, Depth depth, const std::vector<bool>& only) {
  sim::WorstOptions options = options_at(depth, options_, cluster.plan);
  options.repeats_races = depth >= Depth::thorough || (depth < Depth::screening && repeats_races_of_racks_);
  const std::string whole = shape_of(cluster);
  Survey survey;
  for (PartitionClass& members : classes_of(cluster.plan)) {
    if (!only.empty()) std::erase_if(members.partitions, [&](model::PartitionId p) { return !only[index(p)]; });
    if (members.partitions.empty()) continue;
    auto& [known_depth, known] = by_shape_[whole + members.shape];
    if (known == nullptr || known_depth < depth || depth == Depth::table) {
      std::optional<TriedProbe> tried = try_probe(cluster, members.partitions.front(), options);
      if (!tried) return std::nullopt;
      const auto races = std::ranges::count_if(tried->attempts, &sim::Attempt::was_repeated);
      count(tried->attempts.size() + static_cast<std::size_t>(races * sim::kRaceSeeds));
      tried->risks = sim::risks_in(tried->probe.plan, tried->attempts, options.repair, judges_acks1_);
      known = &tried_.emplace_back(std::move(*tried));
      known_depth = depth;
    }
    survey.push_back({std::move(members), known});
  }
  return survey;
}

void Surveyor::count(std::size_t runs) { runs_ += static_cast<std::int64_t>(runs); }

}  // namespace scenarios
