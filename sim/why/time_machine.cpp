#include "sim/why/time_machine.h"

#include <algorithm>
#include <utility>

#include "model/base/ensure.h"
#include "sim/why/slice.h"
#include "sim/why/thinned_causes.h"

namespace sim {
namespace {

CausalEvent event_of(const EventView& view) {
  const auto body = static_cast<std::uint8_t>(view.body == nullptr ? 0 : view.body->index());
  return {view.at, view.kind, view.node, view.peer, body, view.timer, {}};
}

// Sums up the steps of each move, and notes which kinds of facts occur.
class MoveDigest final : public Observer {
 public:
  bool wants_events() const override { return true; }
  void on_event(const EventView& view) override {
    const CausalEvent event = event_of(view);
    add(view.number, event.at.us, event.kind, event.node, event.peer, event.body, event.timer);
  }
  void on_fault(const AppliedFault& fault) override {
    ++faults;
    add(fault.number, fault.at.us, fault.undo, fault.who, fault.from, fault.to);
  }
  void on_fact(Time, model::NodeId, const model::Fact& fact) override { has_kind[fact.index()] = true; }

  std::uint32_t faults = 0;
  std::uint64_t digest = 0;
  std::vector<bool> has_kind = std::vector<bool>(model::fact_rows().size());

 private:
  template <typename... Parts>
  void add(const Parts&... parts) {
    ((digest = model::hash_of(digest) ^ model::hash_of(parts)), ...);
  }
};

}  // namespace

// A world that can note the steps of a move, with their routine facts.
class TimeMachine::Walker final : public Observer {
 public:
  explicit Walker(const Plan& plan) : world(plan, this) {}

  bool wants_events() const override { return true; }
  void on_event(const EventView& view) override {
    if (is_noting) steps.push_back({Cause::event(view.number), event_of(view)});
  }
  void on_fault(const AppliedFault& applied) override {
    if (is_noting) steps.push_back({Cause::fault(applied.number)});
  }
  void on_fact(Time at, model::NodeId node, const model::Fact& fact) override {
    if (!steps.empty() && steps.back().id.is_event() && is_routine(fact))
      steps.back().facts.push_back({at, node, fact});
  }

  bool is_noting = false;
  std::vector<WalkedStep> steps;
  World world;
};

TimeMachine::TimeMachine(Plan plan) : plan_(std::move(plan)), story_(run_with_story(plan_)) {
  index_moves();
  for (std::size_t i = 0; i < story_.told_by.size(); ++i) {
    const RecordedFact& told = story_.outcome.facts[i];
    const Cause teller = story_.told_by[i];
    has_fact_[told.fact.index()] = true;
    // The end of the run blames some losses on an earlier step, which has not reported them.
    const bool is_blamed =
        std::holds_alternative<model::RecordLost>(told.fact) && told.at == plan_.until && teller.event() < events();
    if (teller.is_event() && !is_routine(told.fact) && !is_blamed) notable_facts_.push_back(i);
  }
  walker_ = std::make_unique<Walker>(plan_);
}

TimeMachine::~TimeMachine() = default;

void TimeMachine::index_moves() {
  MoveDigest seen;
  World world(plan_, &seen);
  Move last;
  for (std::uint32_t steps = 1; world.step(); ++steps) {
    if (world.events() == last.events && seen.faults == last.faults) continue;
    ENSURE(world.events() <= UINT32_MAX);
    last = {world.now(), std::exchange(steps, 0), static_cast<std::uint32_t>(world.events()), seen.faults,
            static_cast<std::uint32_t>(std::exchange(seen.digest, 0))};
    moves_.push_back(last);
  }
  has_fact_ = std::move(seen.has_kind);
}

const World& TimeMachine::world() const { return walker_->world; }

void TimeMachine::go_to(std::size_t place) {
  ENSURE(place <= moves_.size());
  if (place < place_) {
    walker_.reset();  // two large worlds need not exist at once
    walker_ = std::make_unique<Walker>(plan_);
    last_steps_.clear();
    place_ = 0;
  }
  if (place == place_) return;
  advance(walker_->world, place_, place - 1);
  last_steps_ = make_move(*walker_, place);
  place_ = place;
}

void TimeMachine::advance(World& world, std::size_t from, std::size_t to) const {
  for (std::size_t move = from; move < to; ++move) {
    for (std::uint32_t steps = 0; steps < moves_[move].kernel_steps; ++steps) world.step();
  }
}

// The facts that are not routine come from the story, because a world alone lacks those of the invariant checker.
std::vector<WalkedStep> TimeMachine::make_move(Walker& walker, std::size_t move) const {
  walker.is_noting = true;
  advance(walker.world, move - 1, move);
  walker.is_noting = false;
  for (WalkedStep& step : walker.steps) {
    const auto is_earlier = [&](std::size_t fact) { return story_.told_by[fact].event() < step.id.event(); };
    auto fact = std::partition_point(notable_facts_.begin(), notable_facts_.end(), is_earlier);
    for (; fact != notable_facts_.end() && story_.told_by[*fact] == step.id; ++fact)
      step.facts.push_back(story_.outcome.facts[*fact]);
  }
  return std::exchange(walker.steps, {});
}

void TimeMachine::visit_moves(std::size_t first, std::size_t last, const TakeMove& take) const {
  if (first > last) return;
  Walker walker(plan_);
  advance(walker.world, 0, first - 1);
  for (std::size_t move = first; move <= last; ++move) {
    if (!take(move, make_move(walker, move))) return;
  }
}

std::int64_t TimeMachine::counted(const Condition& count) const {
  std::int64_t records = 0;
  for (std::size_t i = 0; i < story_.outcome.facts.size(); ++i) {
    const RecordedFact& told = story_.outcome.facts[i];
    const std::int64_t more = counted_by(count, told.node, told.fact);
    if (more == 0) continue;
    if (move_of(story_.told_by[i]) > place_) break;
    records += more;
  }
  return records;
}

std::vector<Cause> TimeMachine::steps_of(std::size_t move) const {
  const Move before = move == 1 ? Move{} : moves_[move - 2];
  const Move& after = moves_[move - 1];
  std::vector<Cause> steps;
  for (std::uint32_t events = before.events, faults = before.faults; events < after.events || faults < after.faults;) {
    const bool is_fault = faults < after.faults && story_.fault_orders[faults] == std::size_t{events} + faults;
    steps.push_back(is_fault ? Cause::fault(++faults) : Cause::event(++events));
  }
  return steps;
}

std::size_t TimeMachine::move_of(Cause step) const {
  const auto is_before = [&](const Move& move) {
    return step.is_event() ? move.events < step.event() : move.faults < step.fault();
  };
  const auto found = std::partition_point(moves_.begin(), moves_.end(), is_before);
  return static_cast<std::size_t>(found - moves_.begin()) + 1;
}

std::size_t TimeMachine::place_at(Time t) const {
  const auto found = std::partition_point(moves_.begin(), moves_.end(), [&](const Move& move) { return move.at <= t; });
  return static_cast<std::size_t>(found - moves_.begin());
}

std::optional<std::size_t> TimeMachine::change_within(std::size_t from, std::size_t to, bool takes_first,
                                                      const Look& look, const Counts& counts) const {
  World world(plan_);
  advance(world, 0, from);
  std::string before = look(world);
  std::optional<std::size_t> found;
  for (std::size_t place = from + 1; place <= to && !(found && takes_first); ++place) {
    advance(world, place - 1, place);
    std::string after = look(world);
    if (after != before && counts(before, after)) found = place;
    before = std::move(after);
  }
  return found;
}

std::optional<std::size_t> TimeMachine::next_change(const Look& look, const Counts& counts) const {
  return change_within(place_, moves_.size(), true, look, counts);
}

std::optional<std::size_t> TimeMachine::last_change(const Look& look, const Counts& counts) const {
  return change_within(0, place_ == 0 ? 0 : place_ - 1, false, look, counts);
}

std::size_t TimeMachine::common_moves(const TimeMachine& other) const {
  const auto is_same = [](const Move& a, const Move& b) { return a.at == b.at && a.digest == b.digest; };
  const auto first =
      std::mismatch(moves_.begin(), moves_.end(), other.moves_.begin(), other.moves_.end(), is_same).first;
  return static_cast<std::size_t>(first - moves_.begin());
}

}  // namespace sim
