// A run that can be walked in both directions. To go back, it runs again up to the earlier place. A run depends on its
// plan alone, so the state there is the same. It keeps the story and a small index of the moves, and gets the details
// of a move by running it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/kernel/condition.h"
#include "sim/kernel/plan.h"
#include "sim/kernel/world.h"
#include "sim/why/causes.h"

namespace sim {

// An event or a fault, as a walk shows it.
struct WalkedStep {
  Cause id;
  CausalEvent event{};                // without its cause and its places in a CausalRun
  std::vector<RecordedFact> facts{};  // of an event; the routine ones come first
};

class TimeMachine {
 public:
  explicit TimeMachine(Plan plan);  // runs it to its end, then stands before its first move
  ~TimeMachine();
  TimeMachine(const TimeMachine&) = delete;
  TimeMachine& operator=(const TimeMachine&) = delete;

  const Plan& plan() const { return plan_; }
  const CausalRun& story() const { return story_; }  // as run_with_story() returns it
  std::size_t events() const { return moves_.empty() ? 0 : moves_.back().events; }
  bool has_fact(std::size_t kind) const { return has_fact_[kind]; }  // by the index of model::Fact

  // A move is what the kernel does at once: an event with its step, or a fault with all that it brings about in that
  // instant. The place is the number of moves that have been made, from 0 to moves().
  std::size_t moves() const { return moves_.size(); }
  std::size_t place() const { return place_; }
  void go_to(std::size_t place);

  // Where it stands: after the move of that number.
  Time now() const { return time_at(place_); }
  const World& world() const;
  std::int64_t counted(const Condition& count) const;  // of a word that is_count: records, until now
  const std::vector<WalkedStep>& last_steps() const { return last_steps_; }  // of that move

  // The faults and events of a move, from 1 to moves(), in order.
  std::vector<Cause> steps_of(std::size_t move) const;
  std::size_t move_of(Cause step) const;
  Time time_at(std::size_t place) const { return place == 0 ? plan_.begins : moves_[place - 1].at; }
  std::size_t place_at(Time t) const;  // after everything that happens at or before t

  // Moves `world`, which is one of the same plan, from one place to a later one.
  void advance(World& world, std::size_t from, std::size_t to) const;

  // Passes on the steps of the moves from `first` to `last`, until `take` returns false. The machine does not move.
  using TakeMove = std::function<bool(std::size_t move, const std::vector<WalkedStep>& steps)>;
  void visit_moves(std::size_t first, std::size_t last, const TakeMove& take) const;

  // How many moves are the same in both, from the first one to the first difference.
  std::size_t common_moves(const TimeMachine& other) const;

  // A value to watch, as text; and whether a change of it counts.
  using Look = std::function<std::string(const World&)>;
  using Counts = std::function<bool(const std::string& before, const std::string& after)>;
  // The next place, or the previous one, with a change that counts. nullopt: there is none. The machine does not
  // move.
  std::optional<std::size_t> next_change(const Look& look, const Counts& counts) const;
  std::optional<std::size_t> last_change(const Look& look, const Counts& counts) const;

 private:
  // A large run has millions of moves.
  struct Move {
    Time at;
    std::uint32_t kernel_steps = 0;  // since the move before, with those that no observer sees
    std::uint32_t events = 0;        // made until then
    std::uint32_t faults = 0;
    std::uint32_t digest = 0;  // of its steps
  };
  class Walker;

  void index_moves();
  std::vector<WalkedStep> make_move(Walker& walker, std::size_t move) const;
  std::optional<std::size_t> change_within(std::size_t from, std::size_t to, bool takes_first, const Look& look,
                                           const Counts& counts) const;

  Plan plan_;
  CausalRun story_;
  std::vector<std::size_t> notable_facts_;  // of the story: those that are not routine, by their events
  std::vector<bool> has_fact_;
  std::deque<Move> moves_;
  std::unique_ptr<Walker> walker_;
  std::size_t place_ = 0;
  std::vector<WalkedStep> last_steps_;
};

}  // namespace sim
