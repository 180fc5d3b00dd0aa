#include "sim/kernel/progress.h"

namespace sim {
namespace {

ProgressSink* sink_of_process = nullptr;

}  // namespace

void set_progress_sink(ProgressSink* sink) { sink_of_process = sink; }
ProgressSink* progress_sink() { return sink_of_process; }

void expect_runs(std::uint64_t runs) {
  if (sink_of_process != nullptr) sink_of_process->expect_runs(runs);
}

void count_runs(std::uint64_t runs) {
  if (sink_of_process != nullptr) sink_of_process->count_runs(runs);
}

ProgressSteps::~ProgressSteps() {
  if (sink_of_process != nullptr) sink_of_process->begin_step(0, steps_);
}

void ProgressSteps::next() {
  ++step_;
  if (sink_of_process != nullptr) sink_of_process->begin_step(step_, steps_);
}

}  // namespace sim
