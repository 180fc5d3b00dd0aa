// Checks an expectation of a scenario against a recording of its rehearsal. A recording has only some facts, some of
// their fields and some states. An expectation is decided only if the missing parts could not change the answer.
//
// One exception: the "reason", "gap" and "times" of a lost, duplicated or reordered record are the model's account of
// it. An expectation of such a record is checked without them, and its detail says so.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/replay/recording.h"
#include "sim/run/impact/episode.h"

namespace sim {

enum class Shown : std::uint8_t {
  met,
  met_at_another_time,  // outside its window, but after the last fault that precedes the window
  not_met,
  not_shown,
  not_comparable,  // the timing was changed, and the model itself no longer meets the expectation
};

struct CheckedExpectation {
  Shown result = Shown::not_shown;
  std::string detail;  // what the recording has instead, or what it lacks; may be empty
};

// Some records of one producer that have met the same fate.
struct HarmedRecords {
  EpisodeKind kind{};
  std::string producer;
  model::Acks acks{};
  std::string partition;  // empty: unknown
  std::int64_t records = 0;
};

// --- shown_facts.cpp ---

// The lost, duplicated and reordered records that the final logs show.
std::vector<HarmedRecords> harmed_records_of(const Recording& recording);

// Returns a sentence if no recording of this mode can decide the expectation, and else an empty text.
std::string why_never_shown(const Expectation& expectation, bool is_kraft);

// For the forms `fact`, `never` and `violates`. Only `harmed` says which records were lost, duplicated or reordered.
CheckedExpectation check_fact(const Expectation& expectation, const Recording& recording,
                              const std::vector<HarmedRecords>& harmed);

// --- shown_states.cpp ---

bool is_shown_state(Condition::Word word);
CheckedExpectation check_state(const Expectation& expectation, const Recording& recording);

// The time of the last recorded fault before the expectation's window. What happened earlier has another cause.
Millis cause_of_window(const Expectation& expectation, const RecordingSetup& setup);

}  // namespace sim
