// What a search has done and found so far. It is printed, resumed from, and merged with the records of other shards.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/verdict/check.h"

namespace sim {

inline constexpr std::int64_t kShardsMax = 10'000;
inline constexpr std::uint64_t kBlockRuns = 100;  // search.h

// What only a finding in Kafka's own code has.
struct KafkaDiscovery {
  std::int64_t episode = 0;  // 0: before the first drawn fault
  std::int64_t until_us = 0;
  std::string exception{};  // the class with which a process gave up; it tells the causes of one invariant apart
  // Each is "fails", "passes" or "undecided". Empty: that play has not been made.
  std::string replay{};     // the saved scenario
  std::string unchanged{};  // the same without --classpath and --kafka-home
};

struct Discovery {
  std::string cause, sentence;      // as in Reached
  std::vector<std::string> broken;  // invariants, before shrinking
  std::vector<std::string> faults;  // after shrinking, in words
  std::string file, scenario;       // the name and the text of the scenario that shows it
  std::string cluster;              // a random cluster after shrinking, in words; empty if the user gave the cluster
  std::int64_t run = 0, times = 0;  // the number of the run; how many runs had this cause
  std::int64_t faults_before = 0;   // shrinking
  bool is_unsafe = false;
  std::string mode{};  // of a random cluster; empty in a record of an older release
  KafkaDiscovery kafka{};
};

struct InvariantRuns {
  std::int64_t exercised = 0;  // runs in which its precondition occurred
  std::int64_t suspended = 0;  // runs in which it did not hold, because Kafka itself does not keep it there
  std::map<std::string, std::int64_t> gaps{};  // by name: the runs in which each gap suspended it
};

// What some runs have put to the test.
struct Coverage {
  std::int64_t runs = 0;                            // that are counted here; older releases counted none
  std::int64_t losing_runs = 0;                     // that lost records of acks=all
  std::map<std::string, InvariantRuns> invariants;  // by name, of those that apply to the cluster of a run
  std::int64_t undecided_runs = 0;                  // that could not decide a limit on a harm
  std::int64_t suspended_runs = 0;                  // in which a gap suspended a safety invariant

  void add(const Coverage& more);
};

struct CutOffPlay {
  std::int64_t play = 0;
  std::string reason, file;
  auto operator<=>(const CutOffPlay&) const = default;
};

// A search of Kafka's own code. Its runs are plays, its events are thread switches, and its known causes are Kafka's
// documented bugs. Its undecided runs were cut off, and its unrelated runs broke another invariant than the goal's.
struct KafkaSearch {
  std::string release, kafka_home, classpath;  // the last two as they were typed
  std::int64_t episodes = 0;                   // that were judged to their end
  std::vector<CutOffPlay> cut_off{};           // the first few, ascending
  std::string client{}, check{};               // as they were typed; only printed, never run
  std::string upgrade_to{};
  std::string service_options{};  // " --instances 2 --feed orders", quoted for a shell; only printed
};

struct SearchRecord {
  std::string campaign;  // equal for searches of the same plan, goal, budget and release of Fencepost
  std::string goal;      // in words: "loses records that were acknowledged with acks=all"
  std::int64_t failures = 0, budget = 0, shards = 1;
  std::vector<std::int64_t> shards_seen, shards_done;  // ascending
  bool is_exhaustive = false;                          // once all shards are done, everything was tried
  bool has_random_clusters = false;                    // the search had no scenario (cluster_search.h)
  std::int64_t generator = 1;                          // of the latest random clusters, see kClusterGenerator
  std::int64_t schedules = 0;                          // --exhaustive: how many schedules there are; otherwise 0
  std::vector<std::string> bounds;                     // --exhaustive: sentences that say what these schedules cover
  std::int64_t unrelated_runs = 0;                     // as Block::unrelated
  std::int64_t blocks = 0, runs = 0, events = 0, simulated_us = 0;
  std::vector<Discovery> discoveries;  // one for each cause: the fewest faults, then the first run. In that order
  Coverage coverage;
  std::string invariant;                      // that the goal names; may be empty
  std::map<std::string, std::int64_t> known;  // by cause: the runs whose hit the baseline has too
  std::optional<KafkaSearch> kafka;
  std::int64_t block_runs = kBlockRuns;
  std::string small_cluster;          // in words, if the runs had a small cluster in place of the scenario's
  std::int64_t unconfirmed_runs = 0;  // that reached the goal there, while no run of the scenario itself did
};

// 2: committed records are lost or changed; 1: another safety invariant is broken; 0: neither.
int severity_of(const std::vector<std::string>& broken);

// Discoveries of different modes or severity are never merged, even if they have the same cause.
// Whether a run would be the one that stands for its cause.
bool is_best(const SearchRecord& record, const Discovery& found);
void add_discovery(SearchRecord& record, Discovery found);
void add_cut_off_plays(KafkaSearch& search, const std::vector<CutOffPlay>& plays);
// Of two records of one campaign that have no shard in common.
void merge_records(SearchRecord& record, const SearchRecord& other);
// One mistake of a protocol breaks several invariants, and not always the same one first. Discoveries that have a
// broken invariant in common are one finding.
std::vector<Discovery> findings_in(const SearchRecord& record);
// Returns the invariant that the goal names, or else the user's own invariants.
std::vector<std::string> asked_invariants(const SearchRecord& record);
// Whether there are such invariants, and no run has exercised any of them.
bool is_vacuous(const SearchRecord& record);
// Whether no run has decided the limits, or an exhaustive search has left them undecided in some run. A hit that was
// not confirmed also leaves the question open.
bool is_undecided(const SearchRecord& record);
// Each discovery is a broken check. A search passes only if it has tried every schedule.
std::vector<Check> checks_of(const SearchRecord& record);

}  // namespace sim
