#include "sim/why/time_machine.h"

#include <algorithm>
#include <utility>

#include "model/base/ensure.h"
#include "sim/why/thinned_causes.h"

namespace sim {
namespace {

class FaultCounter final : public Observer {
 public:
  void on_fault(const AppliedFault&) override { ++count; }
  std::size_t count = 0;
};

}  // namespace

TimeMachine::TimeMachine(Plan plan) : plan_(std::move(plan)) {
  FaultCounter faults;
  world_ = std::make_unique<World>(plan_, &faults);
  Move last;
  while (world_->step()) {
    ++last.kernel_steps;
    const auto events = static_cast<std::size_t>(world_->events());
    if (events == last.events && faults.count == last.faults) continue;
    last.at = world_->now();
    last.events = events;
    last.faults = faults.count;
    moves_.push_back(last);
  }
  // Two large worlds do not exist at once, and the number of events is known before they are kept.
  world_.reset();
  run_ = run_following(plan_, std::vector<bool>(plan_.config.partitions.size(), true), last.events);
  ENSURE(last.events == run_.events.size());
  world_ = std::make_unique<World>(plan_);
}

void TimeMachine::go_to(std::size_t place) {
  ENSURE(place <= moves_.size());
  if (place < place_) {
    world_ = std::make_unique<World>(plan_);
    place_ = 0;
  }
  advance(*world_, place_, place);
  place_ = place;
}

void TimeMachine::advance(World& world, std::size_t from, std::size_t to) const {
  const auto steps_until = [&](std::size_t place) { return place == 0 ? 0 : moves_[place - 1].kernel_steps; };
  for (std::size_t steps = steps_until(from); steps < steps_until(to); ++steps) world.step();
}

std::int64_t TimeMachine::counted(const Condition& count) const {
  std::int64_t records = 0;
  for (std::size_t i = 0; i < run_.outcome.facts.size(); ++i) {
    const RecordedFact& told = run_.outcome.facts[i];
    const std::int64_t more = counted_by(count, told.node, told.fact);
    if (more == 0) continue;
    if (move_of(run_.told_by[i]) > place_) break;
    records += more;
  }
  return records;
}

std::vector<Cause> TimeMachine::steps_of(std::size_t move) const {
  const Move before = move == 1 ? Move{} : moves_[move - 2];
  const Move& after = moves_[move - 1];
  std::vector<Cause> steps;
  for (std::size_t i = before.faults; i < after.faults; ++i) {
    steps.push_back(Cause::fault(static_cast<std::uint32_t>(i + 1)));
  }
  for (std::size_t i = before.events; i < after.events; ++i) steps.push_back(Cause::event(i + 1));
  std::sort(steps.begin(), steps.end(), [&](Cause a, Cause b) { return run_.order(a) < run_.order(b); });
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

std::size_t common_moves(const TimeMachine& a, const TimeMachine& b) {
  const auto same_event = [&](std::uint64_t number) {
    const CausalEvent &one = a.run().event(number), &two = b.run().event(number);
    return one.at == two.at && one.kind == two.kind && one.node == two.node && one.peer == two.peer &&
           one.body == two.body && one.timer == two.timer;
  };
  const auto same_fault = [&](std::uint32_t number) {
    const AppliedFault &one = a.run().fault(number).applied, &two = b.run().fault(number).applied;
    return one.at == two.at && one.undo == two.undo && one.who == two.who && one.from == two.from && one.to == two.to;
  };
  const std::size_t most = std::min(a.moves(), b.moves());
  for (std::size_t move = 1; move <= most; ++move) {
    const std::vector<Cause> one = a.steps_of(move), two = b.steps_of(move);
    if (one != two) return move - 1;
    for (const Cause step : one) {
      if (step.is_event() ? !same_event(step.event()) : !same_fault(step.fault())) return move - 1;
    }
  }
  return most;
}

}  // namespace sim
