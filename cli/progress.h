// A line on standard error that counts the runs of long work, or the seconds of a long run, if that is a terminal.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "sim/kernel/observer.h"
#include "sim/kernel/plan.h"

namespace cli {

// One thread at a time. The line is gone when the object is.
class Progress {
 public:
  explicit Progress(std::uint64_t total);
  ~Progress();
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  void add(std::uint64_t runs);
  void count(std::uint64_t done, std::uint64_t total);  // of an experiment, whose total can grow
  // A search: `state` follows the count and the speed. A total of 0 is not shown.
  void add(std::uint64_t runs, const std::string& state);
  void reach(sim::Time now, const sim::Plan& plan);  // of the run that is under way
  void tell(const std::string& state);               // with the seconds since the start
  void clear();  // before something else is printed; the next add() may show it again

 private:
  struct Clock;
  bool is_due();
  std::uint64_t rate() const;  // runs a second
  void show(const std::string& text);

  std::unique_ptr<Clock> clock_;  // null: no terminal
  std::uint64_t total_ = 0;
  std::uint64_t done_ = 0;
  bool is_shown_ = false;
};

// Shows how far a run has come, and hands everything on to `next` unless that is null.
class RunProgress final : public sim::Observer {
 public:
  // All outlive it.
  RunProgress(Progress& progress, const sim::Plan& plan, sim::Observer* next)
      : progress_(progress), plan_(plan), next_(next) {}

  void on_start(sim::Time at, model::NodeId node) override {
    if (next_ != nullptr) next_->on_start(at, node);
  }
  void on_fact(sim::Time at, model::NodeId node, const model::Fact& fact) override {
    // Reading the clock takes as long as an event.
    constexpr std::uint64_t kFactsBetween = 1'024;
    if (++facts_ % kFactsBetween == 0) progress_.reach(at, plan_);
    if (next_ != nullptr) next_->on_fact(at, node, fact);
  }
  void on_step_over(sim::Time at) override {
    if (next_ != nullptr) next_->on_step_over(at);
  }
  void on_fault(const sim::AppliedFault& applied) override {
    if (next_ != nullptr) next_->on_fault(applied);
  }
  bool wants_events() const override { return next_ != nullptr && next_->wants_events(); }
  bool wants_causes() const override { return next_ != nullptr && next_->wants_causes(); }
  void on_event(const sim::EventView& event) override { next_->on_event(event); }

 private:
  Progress& progress_;
  const sim::Plan& plan_;
  sim::Observer* next_;
  std::uint64_t facts_ = 0;
};

}  // namespace cli
