// Judges the expectations of a plan while it runs.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <set>
#include "model/facts/facts.h"
#include "sim/kernel/plan.h"
#include "sim/kernel/world.h"
#include "sim/run/run.h"

namespace sim {

class Expectations {
 public:
  explicit Expectations(const Plan& plan);

  void on_fact(Time at, model::NodeId teller, const model::Fact& fact);
  // Whether an invariant of the user's needs on_step_over().
  bool watches_steps() const { return watches_steps_; }
  // The cluster is calm while no fault lasts, every server runs, the voters can elect a leader, and no gap of a Kafka
  // bug or of lost records is open.
  void on_step_over(Time at, const World& world, bool is_calm);
  // Runs the world to its end and looks at states on the way: at single times, and after every event while the
  // window of some expectation is open.
  void run(World& world) { run_until(world, plan_.until); }
  void run_until(World& world, Time end);
  // The run is over. The impact must have its harms if the plan expects a harm.
  std::vector<ExpectationResult> conclude(const Impact& impact);

 private:
  struct Sighting {
    RecordedFact told;
    std::int64_t number = 0;  // among the facts of its kind
  };
  struct Progress {
    std::int64_t seen = 0;  // facts of the pattern's kind
    // Of a relation, by the values of `per`: the last match, or the oldest one that waits for its sequel.
    std::map<std::string, Sighting> sightings;
    std::set<std::string> counted;  // the values of `once_per`
    std::int32_t count = 0;         // matches within the window
    // Of the fact of that name that came nearest so far: in how much it agrees, how far it is outside the window.
    std::size_t agreeing = 0;
    model::Duration nearest_outside;
    bool has_nearest = false;
  };

  void judge_fact(std::size_t i, Time at, model::NodeId teller, const model::Fact& fact);
  void judge_relation(std::size_t i, Time at, model::NodeId teller, const model::Fact& fact);
  void restart_groups(std::size_t i, model::NodeId teller, const model::Fact& fact);
  // kNoDeadline: it does not run now.
  Time deadline_of(const Expectation& row, Time at) const;
  void look_for_overdue(std::size_t i, Time now);
  void note_nearest(std::size_t i, Time at, model::NodeId teller, const model::Fact& fact);
  void judge_states(Time at, bool is_complete, const World& world);
  void judge_state(std::size_t i, Time at, bool is_last, const World& world);
  // Windows of states that are still to be judged: is one open just after `at`? When is the next to be looked at?
  bool is_watching(Time at) const;
  std::optional<Time> next_look(Time after) const;
  void decide(std::size_t i, bool met, Time at);

  const Plan& plan_;
  Time looked_ = plan_.begins - model::microseconds(1);  // states are judged up to this time
  static constexpr Time kNoDeadline{INT64_MAX};
  bool watches_steps_ = false;
  std::optional<Time> calm_since_;
  std::vector<ExpectationResult> results_;
  std::vector<Progress> progress_;
  model::FactSet facts_ = 0;          // bit i: some expectation is about the i-th kind
  std::vector<std::int64_t> counts_;  // of records, by expectation that is about a count
};

}  // namespace sim
