// Reports how far the simulation has come to whoever shows that. Nothing flows back, so no result depends on it.
#pragma once

#include <cstdint>

#include "sim/kernel/plan.h"

namespace sim {

// Any thread may call these functions. `run` only tells simultaneous runs apart. Step 0 ends the steps.
class ProgressSink {
 public:
  ProgressSink() = default;
  virtual ~ProgressSink() = default;
  ProgressSink(const ProgressSink&) = delete;
  ProgressSink& operator=(const ProgressSink&) = delete;

  virtual void reach(const void* run, Time now, Time until) = 0;
  virtual void leave(const void* run, Time now) = 0;
  virtual void expect_runs(std::uint64_t runs) = 0;
  virtual void count_runs(std::uint64_t runs) = 0;
  virtual void begin_step(int step, int steps) = 0;
};

// The process has one sink, or none. Every World reports to it, so that no caller can forget to pass it on. Set it
// while no other thread simulates.
void set_progress_sink(ProgressSink* sink);
ProgressSink* progress_sink();

// Work that knows its size says how many more runs will follow, and counts them itself. It passes 0 if it stops early.
void expect_runs(std::uint64_t runs);
void count_runs(std::uint64_t runs);

// For work that cannot know its runs, because each depends on the earlier ones. The first step begins at once.
class ProgressSteps {
 public:
  explicit ProgressSteps(int steps) : steps_(steps) { next(); }
  ~ProgressSteps();
  ProgressSteps(const ProgressSteps&) = delete;
  ProgressSteps& operator=(const ProgressSteps&) = delete;

  void next();

 private:
  int step_ = 0, steps_;
};

}  // namespace sim
