#include "sim/search/record.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "model/invariants/invariant.h"

namespace sim {
namespace {

bool is_simpler(const Discovery& a, const Discovery& b) {
  return std::tie(a.faults_before, a.run) < std::tie(b.faults_before, b.run);
}

bool are_alike(const Discovery& a, const Discovery& b) {
  return a.mode == b.mode && a.kafka.exception == b.kafka.exception && severity_of(a.broken) == severity_of(b.broken);
}

template <typename T>
void unite(std::vector<T>& all, const std::vector<T>& more) {
  all.insert(all.end(), more.begin(), more.end());
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
}

}  // namespace

int severity_of(const std::vector<std::string>& broken) {
  int severity = 0;
  for (const std::string& name : broken) {
    if (name == "acked-record-not-lost" || name == "leader-complete" || name == "no-committed-rewrite") return 2;
    const model::Invariant* row = model::find_invariant(name);
    if (row != nullptr && row->kind == model::InvariantKind::safety) severity = 1;
  }
  return severity;
}

void Coverage::add(const Coverage& more) {
  runs += more.runs;
  undecided_runs += more.undecided_runs;
  suspended_runs += more.suspended_runs;
  losing_runs += more.losing_runs;
  for (const auto& [name, counted] : more.invariants) {
    invariants[name].exercised += counted.exercised;
    invariants[name].suspended += counted.suspended;
    for (const auto& [gap, count] : counted.gaps) invariants[name].gaps[gap] += count;
  }
}

std::vector<std::string> asked_invariants(const SearchRecord& record) {
  std::vector<std::string> names;
  for (const auto& [name, runs] : record.coverage.invariants) {
    // Only a search of the model checks the user's own invariants.
    const bool is_own = !record.kafka && model::find_invariant(name) == nullptr;
    if (record.invariant.empty() ? is_own : name == record.invariant) names.push_back(name);
  }
  return names;
}

bool is_vacuous(const SearchRecord& record) {
  const std::vector<std::string> asked = asked_invariants(record);
  const auto is_idle = [&](const std::string& name) { return record.coverage.invariants.at(name).exercised == 0; };
  return !asked.empty() && std::ranges::all_of(asked, is_idle) && record.coverage.runs == record.runs &&
         std::cmp_equal(record.shards_done.size(), record.shards);
}

bool is_undecided(const SearchRecord& record) {
  const std::int64_t undecided = record.coverage.undecided_runs;
  const bool has_open_limit = undecided > 0 && (record.is_exhaustive || undecided == record.runs);
  return (has_open_limit || record.unconfirmed_runs > 0) && std::cmp_equal(record.shards_done.size(), record.shards);
}

bool is_best(const SearchRecord& record, const Discovery& found) {
  return std::none_of(record.discoveries.begin(), record.discoveries.end(), [&](const Discovery& known) {
    return known.cause == found.cause && are_alike(known, found) && is_simpler(known, found);
  });
}

void add_discovery(SearchRecord& record, Discovery found) {
  auto& all = record.discoveries;
  const auto known = std::find_if(
      all.begin(), all.end(), [&](const Discovery& one) { return one.cause == found.cause && are_alike(one, found); });
  if (known != all.end()) {
    if (is_simpler(*known, found)) std::swap(*known, found);
    found.times += known->times;
    unite(found.broken, known->broken);
    all.erase(known);
  }
  unite(found.broken, {});
  const auto place = std::upper_bound(all.begin(), all.end(), found, is_simpler);
  all.insert(place, std::move(found));
}

void add_cut_off_plays(KafkaSearch& search, const std::vector<CutOffPlay>& plays) {
  constexpr std::size_t kPlaysNamed = 5;
  unite(search.cut_off, plays);
  search.cut_off.resize(std::min(search.cut_off.size(), kPlaysNamed));
}

void merge_records(SearchRecord& record, const SearchRecord& other) {
  unite(record.shards_seen, other.shards_seen);
  unite(record.shards_done, other.shards_done);
  // Shards of an older release number their runs in another way, so together they may have left out some runs.
  if (record.small_cluster != other.small_cluster || record.block_runs != other.block_runs)
    record.is_exhaustive = false;
  if (record.small_cluster.empty()) record.small_cluster = other.small_cluster;
  record.unconfirmed_runs += other.unconfirmed_runs;
  record.blocks += other.blocks;
  record.runs += other.runs;
  record.unrelated_runs += other.unrelated_runs;
  record.coverage.add(other.coverage);
  for (const auto& [cause, runs] : other.known) record.known[cause] += runs;
  record.events += other.events;
  record.simulated_us += std::min(other.simulated_us, INT64_MAX - record.simulated_us);
  for (const Discovery& found : other.discoveries) add_discovery(record, found);
  if (!record.kafka || !other.kafka) return;
  record.kafka->episodes += other.kafka->episodes;
  add_cut_off_plays(*record.kafka, other.kafka->cut_off);
}

std::vector<Discovery> findings_in(const SearchRecord& record) {
  std::vector<Discovery> findings;
  for (const Discovery& found : record.discoveries) {
    const auto same = std::find_if(findings.begin(), findings.end(), [&](const Discovery& known) {
      return are_alike(known, found) &&
             std::find_first_of(known.broken.begin(), known.broken.end(), found.broken.begin(), found.broken.end()) !=
                 known.broken.end();
    });
    if (same == findings.end()) {
      findings.push_back(found);
      continue;
    }
    same->times += found.times;
    unite(same->broken, found.broken);
  }
  return findings;
}

std::vector<Check> checks_of(const SearchRecord& record) {
  const bool has_tried_all = record.is_exhaustive && std::cmp_equal(record.shards_done.size(), record.shards);
  std::vector<Check> checks{decided_check("every schedule is tried", has_tried_all, Verdict::unfinished)};
  if (is_vacuous(record) || is_undecided(record)) checks.push_back(undecided_check("a run decides the goal"));
  for (const Discovery& found : record.discoveries)
    checks.push_back(decided_check(found.cause, false, found.is_unsafe ? Verdict::safety_violated : Verdict::not_met));
  return checks;
}

}  // namespace sim
