// Watches one run: judges invariants and expectations, and keeps the last events and the facts that were asked for.
#pragma once

#include <optional>

#include "model/invariants/judge.h"
#include "sim/kernel/observer.h"
#include "sim/kernel/trace_ring.h"
#include "sim/kernel/world.h"
#include "sim/run/expect.h"
#include "sim/run/figures.h"
#include "sim/run/kept_facts.h"
#include "sim/run/quiet.h"
#include "sim/run/run.h"

namespace sim {

// A cluster counts as recovered if Recorder::has_recovered() says so several times in a row.
inline constexpr model::Duration kLookEvery = model::milliseconds(500);
inline constexpr int kLooksInARow = 3;
// A run goes past its end for this many events at most, or for as many as it has had.
inline constexpr std::uint64_t kEventsPastEnd = 500'000;

class Recorder final : public Observer {
 public:
  // All outlive it. A keeper decides which facts are kept.
  Recorder(const Plan& plan, const RunOptions& options, Outcome& outcome, FactKeeper* keeper = nullptr);

  // Before the world takes its first step.
  void watch(const World& world);
  // Between two events: no fault is at work, and nothing is left of any (Judge::has_recovered).
  bool has_recovered();
  // The time of the next sample of the impact's series, if there is one. The caller runs the world up to that time.
  std::optional<Time> next_sample() const { return figures_ ? figures_->next_sample() : std::nullopt; }
  void take_sample() { figures_->take_sample(*world_); }
  // The run is over.
  void conclude();
  // Afterwards: runs the world past its end, if RunOptions::decides_liveness asks for that, or if the last
  // change of the metadata is still on its way to a broker.
  void decide_liveness(World& world);
  model::RowSet tested_by_recovery() const { return judge_->tested_by_recovery(); }
  Expectations& expectations() { return expectations_; }
  const model::History& history() const { return judge_->history(); }
  const Figures& figures() const { return *figures_; }  // after watch(), if the options keep them

  void on_start(Time at, model::NodeId node) override;
  void on_fact(Time at, model::NodeId node, const model::Fact& fact) override;
  void on_gap(Time at, model::NodeId node, const model::GapOpened& gap) override;
  void on_step_over(Time at) override;
  void on_fault(const AppliedFault& applied) override;
  void before_control_request(model::NodeId broker, const model::Body& request) override {
    judge_->before_control_request(broker, request);
  }
  void after_control_request(Time at) override;
  void on_watched_step(Time at, const model::WatchedStep& step) override;
  bool wants_impairments() const override { return options_.keep_facts || options_.keep_figures; }
  void on_impairments(std::span<const ImpairmentChange> changes) override;
  void on_reports(Time at, model::NodeId client, const model::ClientReports& reports) override {
    if (figures_) figures_->on_reports(at, client, reports);
  }
  void on_aftermath(Time at) override { quiet_.restart(at); }
  void on_retransmission(const Retransmission& repetition) override {
    if (figures_) figures_->on_retransmission(repetition);
  }
  bool wants_events() const override { return options_.keep_metrics || passes_events_on(); }
  bool wants_causes() const override { return observer_ != nullptr && observer_->wants_causes(); }
  void on_event(const EventView& event) override {
    if (figures_) figures_->on_event(event);
    if (passes_events_on()) observer_->on_event(event);
  }
  TraceRing* trace_ring() override { return &ring_; }

 private:
  bool passes_events_on() const { return observer_ != nullptr && observer_->wants_events(); }
  void take_inputs(Time at);  // of a session, up to that time
  void judge_and_take(Time at, model::NodeId node, const model::Fact& fact);
  void take(Time at, model::NodeId node, const model::Fact& fact);
  void keep(Time at, model::NodeId node, const model::Fact& fact);
  void take_news(Time at);
  void take_gap_news(Time at);
  void take_verdicts(Time at, bool is_of_step);
  void sum_up();
  model::RowSet awaiting_last_commit() const;

  const Plan& plan_;
  RunOptions options_;
  Observer* observer_;  // null after the end
  Outcome& outcome_;
  FactKeeper* keeper_;
  Expectations expectations_;
  std::optional<model::Judge> judge_;
  std::optional<Figures> figures_;  // if facts or figures are kept
  TraceRing ring_;
  const World* world_ = nullptr;
  Quiet quiet_;
  std::size_t inputs_taken_ = 0;
  bool takes_facts_ = false;  // somebody besides the judge wants them
  bool at_end_ = false;
  bool is_past_end_ = false;
  model::RowSet undecided_ = 0;
  model::RowSet deferred_ = 0;  // of `undecided_`: every run goes past its end for these
};

}  // namespace sim
