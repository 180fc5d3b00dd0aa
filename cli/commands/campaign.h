// The searches that `find` and `test --protocol` run.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "cli/commands/random_clusters.h"
#include "cli/commands/searching.h"
#include "scenarios/write/small_cluster.h"
#include "sim/search/search.h"

namespace cli {

// The default for random clusters. Long schedules contain many short ones, and shrinking removes the needless faults.
inline constexpr int kRandomFailures = 6;

struct FindArguments {
  SearchArguments search;
  bool is_exhaustive = false, has_budget = false;

  bool has_file() const { return !search.run.files.empty() || search.run.describes_scenario(); }
};

// The search of a small cluster in place of a large scenario.
struct SmallSearch {
  Searched large;
  scenarios::SmallCluster cluster;
  sim::Space space;
};

// One of the three kinds of search, ready to run.
struct Campaign {
  std::string name;  // of the default folder, without "-found"
  sim::Goal goal;
  std::string subject;       // differs between searches of different things
  sim::SearchRecord record;  // has the budget and the members that depend on the kind
  std::function<void(const sim::SearchOptions&, const sim::TakeBlock&)> run;
  std::function<scenarios::Value(const sim::Hit&)> origin_of;  // the scenario to which the hit adds its faults
  std::string opening, closing;                                // text before and after the result
  std::size_t fixed_faults = 0;                                // that shrinking must keep
  std::vector<sim::Check> own_checks;                          // --exhaustive: of the scenario's own run
  // It replaces `run`, unless a stored record has begun without it.
  std::optional<SmallSearch> small;
};

// These two return nullopt after printing the problem and setting `exit`.
std::optional<Campaign> campaign_of_file(const FindArguments& arguments, int& exit);
std::optional<Campaign> campaign_of_random_clusters(const SearchArguments& arguments, int& exit);

sim::SearchRecord empty_record(const SearchArguments& arguments, const Campaign& campaign);
// Runs the blocks that `record` does not have yet. It saves the record after each, unless `path` is empty. False: a
// file could not be written, or the baseline does not work.
bool continue_search(const SearchArguments& arguments, const Campaign& campaign, const std::string& folder,
                     const std::string& path, sim::SearchRecord& record);

}  // namespace cli
