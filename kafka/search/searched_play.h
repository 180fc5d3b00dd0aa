// What the program and the player exchange about one play of a search. The player's side is in
// kafka/player/fencepost_player/search.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"
#include "sim/search/record.h"

namespace scenarios {

// A play ends at its first breach of the goal, or when the cluster has recovered from the last episode.
struct PlayOrder {
  Value scenario;
  std::string goal{};                  // an invariant; empty: any
  model::Duration draws_for{};         // after the scenario's own faults; 0: the play has only those
  int failures = 0;                    // of one episode, at most
  std::set<std::string> fixed_keys{};  // no operator changes these settings
};

// The text of script.json. Its end is so late that the producers write for the whole play. nullopt: the scenario does
// not load.
std::optional<std::string> script_of(const PlayOrder& order);

struct SearchedPlay {
  Value scenario;  // with the faults that were played; `test --on-kafka` repeats the play with it
  std::int64_t episodes = 0, switches = 0, simulated_us = 0;
  sim::Coverage coverage{};
  std::optional<sim::Discovery> breach{};  // of the goal; it has no file, faults or run yet
  std::string known{};                     // the first documented bug of a play without a breach
  std::string cut_off{};                   // why the play could not go on
  bool has_other_breach = false;
};

// `text` is that of searched.json. nullopt: it is no such result.
std::optional<SearchedPlay> read_searched_play(const std::string& text, const PlayOrder& order);

// The time of a fault that the writer or the player has written, or the "since" of its trigger. nullopt: it has
// neither.
std::optional<model::Duration> time_of_fault(const Value& fault);

// Replaces the scenario's faults. A topic goes with the fault that creates it, unless it exists at the boot.
void replace_faults(std::vector<Value> faults, Value& scenario);

}  // namespace scenarios
