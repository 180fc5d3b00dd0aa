#include "cli/commands/gate_search.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <utility>

#include "cli/commands/baseline.h"
#include "scenarios/write/critical_situation.h"
#include "scenarios/write/triage.h"
#include "scenarios/write/writer.h"

namespace cli {
namespace {

// Without a baseline, only their number can show that findings come from a change.
constexpr std::size_t kFindingClustersMost = 5;
// A baseline with a common bug has hundreds of findings.
constexpr std::size_t kShrunkFindingsMost = 20;

class HitSorter {
 public:
  HitSorter(const FindArguments& find, const Campaign& campaign, scenarios::IsKnownFailure baseline_has)
      : find_(find), campaign_(campaign), baseline_has_(std::move(baseline_has)) {}

  // Returns whether the search goes on.
  bool take(const sim::Block& block) {
    result_.coverage.add(block.coverage);
    result_.events += block.events;
    for (const sim::Hit& hit : block.hits) {
      take(hit);
      if (result_.failure || !is_written_) return false;
    }
    return true;
  }

  std::optional<GateSearch> result() const { return is_written_ ? std::optional(result_) : std::nullopt; }

 private:
  void take(const sim::Hit& hit) {
    const scenarios::Shrunk whole{scenarios::scenario_of(hit.plan, campaign_.origin_of(hit)), hit.plan, hit.reached};
    // The elections have no findings of their own, so each of their hits counts as new.
    const scenarios::IsKnownFailure never = [](const scenarios::Shrunk&) { return false; };
    auto [kind, shown] = scenarios::triage(whole, find_.is_exhaustive && !baseline_has_ ? never : baseline_has_);
    if (kind == scenarios::HitClass::finding) return add_finding(hit, shown);
    const std::string reason = reason_of(kind, shown.plan);
    shown.scenario = scenarios::with_critical_situation(shown, {});
    result_.failure = {hit.run, save(shown), reason, !baseline_has_ && kind != scenarios::HitClass::absolute};
  }

  void add_finding(const sim::Hit& hit, scenarios::Shrunk shown) {
    const std::uint64_t cluster = find_.is_exhaustive ? 0 : (hit.run - 1) / sim::kClusterRuns;
    const auto [place, is_new] = places_.try_emplace({cluster, hit.reached.cause}, result_.findings.size());
    if (!is_new) {
      ++result_.findings[place->second].runs;
      return;
    }
    if (baseline_has_ && result_.findings.size() < kShrunkFindingsMost) shown = scenarios::shrunk_hit(shown);
    result_.findings.push_back({save(shown), shown.reached.cause, shown.reached.sentence});
    clusters_.insert(cluster);
    if (baseline_has_ || clusters_.size() <= kFindingClustersMost) return;
    result_.failure = {hit.run, result_.findings.back().file,
                       fmt::format("More than {} clusters have a finding.", kFindingClustersMost), true};
  }

  std::string reason_of(scenarios::HitClass kind, const sim::Plan& plan) const {
    if (kind == scenarios::HitClass::absolute) return "No baseline excuses an absolute invariant, or one of your own.";
    if (kind == scenarios::HitClass::strict)
      return "The hit is in the strict tier: no listed gap of Kafka " + plan.version +
             " can have caused it (see --help).";
    if (!baseline_has_) return "The election must survive every single fault.";
    return fmt::format("The hit is new: {} did not show it with {} seeds.",
                       find_.search.baseline.empty() ? "this build without --defect" : "the baseline",
                       scenarios::kBaselineSeeds);
  }

  std::string save(const scenarios::Shrunk& hit) {
    const std::string text = scenarios::file_text(hit);
    std::string name = scenarios::file_name_for(hit.reached.cause, text);
    is_written_ = put_finding("test", kGateFolder, name, text);
    return kGateFolder + name;
  }

  const FindArguments& find_;
  const Campaign& campaign_;
  scenarios::IsKnownFailure baseline_has_;
  GateSearch result_;
  std::map<std::pair<std::uint64_t, std::string>, std::size_t> places_;  // of the findings, by cluster and invariant
  std::set<std::uint64_t> clusters_;                                     // that have a finding
  bool is_written_ = true;
};

}  // namespace

std::optional<GateSearch> run_gate_search(const FindArguments& find, bool has_baseline) {
  int exit = kGood;
  const auto campaign = find.has_file() ? campaign_of_file(find, exit) : campaign_of_random_clusters(find.search, exit);
  if (!campaign) return std::nullopt;
  Baseline program(find.search.baseline, kGateFolder);
  scenarios::IsKnownFailure baseline_has;
  if (!find.search.baseline.empty()) {
    baseline_has = [&](const scenarios::Shrunk& hit) { return program.has({hit.plan, hit.reached}, hit.scenario); };
  } else if (has_baseline) {
    baseline_has = scenarios::occurs_without_defects;
  }
  HitSorter sorter(find, *campaign, baseline_has);
  const sim::SearchOptions options{.failures = find.search.failures,
                                   .runs = static_cast<std::uint64_t>(campaign->record.budget),
                                   .finds_all = true,
                                   .jobs = find.search.run.jobs,
                                   .lists_every_hit = true};
  campaign->run(options, [&](const sim::Block& block) { return sorter.take(block); });
  return sorter.result();
}

}  // namespace cli
