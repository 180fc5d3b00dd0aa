// What a search looks for, and how near a run came to it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/run/run.h"

namespace sim {

struct Goal {
  enum class Kind : std::uint8_t {
    breaks,      // `invariant` is broken; without one, any that this version of Kafka keeps, or the user's
    lost,        // a later leader lacks records that were acknowledged with `acks`
    silent,      // the writes of a producer stay stopped for `least` after the end of the faults
    offline,     // a partition has no leader for `least`
    met,         // every expectation of the plan is met
    unmet,       // one of them is not
    duplicated,  // a record is committed twice
    reordered,   // a record is committed behind one that its producer sent later
  };
  Kind kind = Kind::breaks;
  std::optional<model::InvariantId> invariant{};
  model::Acks acks = model::Acks::all;
  model::Duration least{};
  std::string own_invariant{};  // breaks: only the user's invariant with this name counts

  bool is_about_expectations() const { return kind == Kind::met || kind == Kind::unmet; }
};

struct Reached {
  // Equal for runs that reach the goal in the same way: the invariant that broke first, the reason of a loss.
  std::string cause;
  std::string sentence;  // what happened, for people
  Time at;
  bool is_unsafe = false;                         // records are lost, or a safety invariant is broken
  std::vector<std::string> broken{};              // all invariants of the goal that the run breaks
  std::optional<model::PartitionId> partition{};  // that it concerns, if that is known
};

// What a run has to keep for the two functions below.
RunOptions options_for(const Goal& goal);
// nullopt: the run does not reach the goal.
std::optional<Reached> reached_by(const Goal& goal, const Plan& plan, const Outcome& outcome);
// Returns the run's longest stop or time without a leader, as a goal of that kind counts it.
model::Duration longest_time(const Goal& goal, const Plan& plan, const Outcome& outcome);
// From 0 to 100.
std::int64_t nearness(const Goal& goal, const Plan& plan, const Outcome& outcome);
// The worst thing that this run shows: a broken invariant, an unmet expectation, or records that are lost,
// duplicated or out of order. nullopt: none of them.
std::optional<Goal> goal_shown_by(const Plan& plan, const Outcome& outcome);

std::int64_t records_lost(const Plan& plan, const Outcome& outcome, model::Acks acks);

}  // namespace sim
