#include "sim/why/causes.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/run/kept_facts.h"
#include "sim/run/story_facts.h"
#include "sim/why/slice.h"
#include "sim/why/thinned_causes.h"

namespace sim {
namespace {

class AllFacts final : public FactKeeper {
 public:
  void take(const RecordedFact& told, std::vector<RecordedFact>& facts) override { facts.push_back(told); }
};

class FollowedFacts final : public FactKeeper {
 public:
  FollowedFacts(const Plan& plan, std::vector<bool> is_followed) : story_(plan), is_followed_(std::move(is_followed)) {}

  void take(const RecordedFact& told, std::vector<RecordedFact>& facts) override {
    const model::PartitionId* partition = model::partition_of(told.fact);
    if (partition == nullptr || model::index(*partition) >= is_followed_.size() ||
        is_followed_[model::index(*partition)])
      return facts.push_back(told);
    const std::size_t before = facts.size();
    story_.take(told, facts);
    if (facts.size() == before && !is_routine(told.fact)) facts.push_back(told);
  }

 private:
  StoryFacts story_;
  std::vector<bool> is_followed_;
};

// Keeps the events, and notes the teller of each fact that `keeper` keeps.
class Gatherer final : public Observer, public FactKeeper {
 public:
  Gatherer(CausalRun& run, FactKeeper& keeper) : run_(run), keeper_(keeper) {}

  bool wants_events() const override { return true; }
  bool wants_causes() const override { return true; }
  void on_event(const EventView& event) override {
    CausalEvent kept{event.at,    event.kind,  event.node, event.peer, 0,
                     event.timer, event.cause, order_++,   facts_,     facts_};
    if (event.body != nullptr) kept.body = static_cast<std::uint8_t>(event.body->index());
    run_.events.push_back(kept);
    current_ = Cause::event(event.number);
  }
  void on_fault(const AppliedFault& applied) override {
    run_.fault_orders.push_back(order_++);
    current_ = Cause::fault(applied.number);
  }
  void take(const RecordedFact& told, std::vector<RecordedFact>& facts) override {
    keeper_.take(told, facts);
    facts_ = facts.size();
    run_.told_by.resize(facts_, current_);
    if (current_.is_event()) run_.events[current_.event() - 1].facts_end = facts_;
  }

 private:
  CausalRun& run_;
  FactKeeper& keeper_;
  Cause current_;
  std::size_t order_ = 0, facts_ = 0;
};

// Notes the teller of each fact that it keeps.
class StoryGatherer final : public Observer, public FactKeeper {
 public:
  StoryGatherer(const Plan& plan, CausalRun& run) : story_(plan), run_(run) {}

  bool wants_events() const override { return true; }
  void on_event(const EventView& event) override {
    ++order_;
    current_ = Cause::event(event.number);
  }
  void on_fault(const AppliedFault& applied) override {
    run_.fault_orders.push_back(order_++);
    current_ = Cause::fault(applied.number);
  }
  void take(const RecordedFact& told, std::vector<RecordedFact>& facts) override {
    // Any of these may end a client's wait, which has a line in the story.
    constexpr model::FactSet kProgress = model::facts_of<model::RecordsAcknowledged, model::RecordsConsumed>();
    const bool is_needed = !is_routine(told.fact) || model::contains(kProgress, told.fact.index());
    const std::size_t before = facts.size();
    story_.take(told, facts);
    if (facts.size() == before && is_needed) facts.push_back(told);
    run_.told_by.resize(facts.size(), current_);
  }

 private:
  StoryFacts story_;
  CausalRun& run_;
  Cause current_;
  std::size_t order_ = 0;
};

// The teller of a fact at the last instant is known only after the run. So those facts are held back, and the lost
// logs are kept, to which trace_destroyed() may lead them.
class Streamer final : public Observer, public FactKeeper {
 public:
  Streamer(const Plan& plan, CausalRun& run, const FactSink& sink) : until_(plan.until), run_(run), sink_(sink) {}

  bool wants_events() const override { return true; }
  void on_event(const EventView& event) override { current_ = Cause::event(event.number); }
  void on_fault(const AppliedFault& applied) override { current_ = Cause::fault(applied.number); }
  void take(const RecordedFact& told, std::vector<RecordedFact>& facts) override {
    const bool is_held_back = told.at >= until_ || facts.size() > passed_on_;
    if (!is_held_back) {
      sink_(told, current_);
      if (!std::holds_alternative<model::LogLost>(told.fact)) return;
      ++passed_on_;
    }
    facts.push_back(told);
    run_.told_by.push_back(current_);
  }
  void pass_on_rest() const {
    for (std::size_t i = passed_on_; i < run_.told_by.size(); ++i) sink_(run_.outcome.facts[i], run_.told_by[i]);
  }

 private:
  Time until_;
  CausalRun& run_;
  const FactSink& sink_;
  Cause current_;
  std::size_t passed_on_ = 0;  // of the kept facts
};

// Takes this fact and the later ones from the event that told it, if the run has kept its events.
void end_event_before(CausalRun& run, std::size_t fact) {
  if (!run.told_by[fact].is_event() || run.events.empty()) return;
  std::size_t& end = run.events[run.told_by[fact].event() - 1].facts_end;
  end = std::min(end, fact);
}

// Facts that the judge finds at the end of the run belong to no step.
void part_from_last_event(const Plan& plan, CausalRun& run) {
  bool is_last = true;  // no later fact stays with its event
  for (std::size_t i = run.told_by.size(); i-- > 0 && run.outcome.facts[i].at == plan.until;) {
    const model::Fact& fact = run.outcome.facts[i].fact;
    if (std::holds_alternative<model::RecordLost>(fact)) {
      is_last = false;
      continue;
    }
    const auto* broken = std::get_if<model::InvariantViolated>(&fact);
    const bool is_of_end = broken != nullptr
                               ? run.outcome.invariants[static_cast<std::size_t>(broken->invariant)].event == 0
                               : model::contains(model::kGapFacts, fact.index());
    if (!is_of_end) return;
    if (is_last) end_event_before(run, i);
    run.told_by[i] = {};
  }
}

// Records whose every copy was destroyed are reported at the end of the run. Their cause is the step that took the last
// copy.
void trace_destroyed(const Plan& plan, CausalRun& run) {
  const std::vector<RecordedFact>& facts = run.outcome.facts;
  if (run.outcome.impact.losses.empty() || run.outcome.impact.losses.back().at != plan.until) return;
  std::map<model::PartitionId, Cause> last_loss;
  for (std::size_t i = 0; i < facts.size(); ++i) {
    if (const auto* cut = std::get_if<model::LogLost>(&facts[i].fact)) last_loss[cut->partition] = run.told_by[i];
    const auto* lost = std::get_if<model::RecordLost>(&facts[i].fact);
    if (lost == nullptr || facts[i].at != plan.until || !last_loss.contains(lost->partition)) continue;
    end_event_before(run, i);
    run.told_by[i] = last_loss[lost->partition];
  }
}

CausalRun gather(const Plan& plan, FactKeeper& keeper, std::uint64_t events) {
  CausalRun run;
  run.events.reserve(static_cast<std::size_t>(events));
  Gatherer gatherer(run, keeper);
  run.outcome = run_keeping(plan, gatherer, &gatherer);
  part_from_last_event(plan, run);
  trace_destroyed(plan, run);
  return run;
}

}  // namespace

CausalRun run_with_causes(const Plan& plan) {
  AllFacts all;
  return gather(plan, all, 0);
}

CausalRun run_following(const Plan& plan, std::vector<bool> is_followed, std::uint64_t events) {
  FollowedFacts followed(plan, std::move(is_followed));
  return gather(plan, followed, events);
}

CausalRun run_with_story(const Plan& plan) {
  CausalRun run;
  StoryGatherer gatherer(plan, run);
  run.outcome = run_keeping(plan, gatherer, &gatherer);
  part_from_last_event(plan, run);
  trace_destroyed(plan, run);
  return run;
}

void stream_facts(const Plan& plan, const FactSink& sink) {
  CausalRun run;
  Streamer streamer(plan, run, sink);
  run.outcome = run_keeping(plan, streamer, &streamer);
  part_from_last_event(plan, run);
  trace_destroyed(plan, run);
  streamer.pass_on_rest();
}

}  // namespace sim
