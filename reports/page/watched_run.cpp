#include "reports/page/watched_run.h"

#include <functional>
#ifndef __wasi__
#include <future>
#endif

#include "model/base/ensure.h"
#include "reports/page/page_causes.h"
#include "reports/page/page_data.h"
#include "sim/run/recorder.h"
#include "sim/why/causes_of_episodes.h"
#include "sim/why/tested_waits.h"

namespace reports {
namespace {

// Lets the lanes and the picture watch the same run.
class BothWatchers final : public sim::Observer {
 public:
  BothWatchers(PageTrace& trace, scene::Scene& scene) : trace_(trace), scene_(scene) {}

  bool wants_events() const override { return true; }
  bool wants_causes() const override { return true; }
  void on_impairments(std::span<const sim::ImpairmentChange> changes) override { scene_.on_impairments(changes); }
  void on_start(sim::Time at, model::NodeId node) override { scene_.on_start(at, node); }
  void on_step_over(sim::Time at) override { trace_.on_step_over(at); }
  void on_event(const sim::EventView& event) override {
    trace_.on_event(event);
    scene_.on_event(event);
  }
  void on_fact(sim::Time at, model::NodeId node, const model::Fact& fact) override {
    if (model::contains(model::kFindings | model::kGapFacts, fact.index())) return;  // the first run supplies them
    trace_.on_fact(at, node, fact);
    scene_.on_fact(at, node, fact);
  }
  void on_fault(const sim::AppliedFault& applied) override {
    trace_.on_fault(applied);
    scene_.on_fault(applied);
  }

 private:
  PageTrace& trace_;
  scene::Scene& scene_;
};

// Returns a function that gives the causes. In a large run they take a third as long as the second run, so another
// thread works on them meanwhile. The arguments must outlive the function.
std::function<std::string()> begin_causes(const sim::Plan& plan, const WatchedRun& watched) {
  const auto compute = [&] { return causes_json(plan, watched.run, watched.focus); };
#ifndef __wasi__
  if (!watched.focus.is_whole()) return [result = std::async(compute).share()] { return result.get(); };
#endif
  return compute;
}

}  // namespace

WatchedRun watched_run(const sim::Plan& plan, const DataOptions& options) {
  WatchedRun watched;
  watched.run = run_for_page(plan);
  (options.with_reruns ? sim::prove_causes : sim::test_waits)(plan, watched.run.outcome);
  watched.focus = PageFocus(plan, watched.run);
  const std::function<std::string()> causes = options.with_causes ? begin_causes(plan, watched) : nullptr;
  watched.lines = narrate(plan, watched.run.outcome);
  PageTrace trace(plan, watched.focus, options.with_lanes);
  scene::Scene scene(plan, watched.run, watched.lines, watched.focus.partitions(), options.times);
  BothWatchers watchers(trace, scene);
  const sim::RunOptions measured{.keep_figures = true, .observer = &watchers, .totals_only = true};
  sim::Outcome repeated;
  sim::Recorder recorder(plan, measured, repeated);
  sim::World world(plan, &recorder);
  recorder.watch(world);
  trace.begin(world);
  scene.record(world, recorder.figures());
  trace.finish();
  // The observers must not change the run, or the page would show another run.
  ENSURE(world.fingerprint() == watched.run.outcome.fingerprint);
  watched.data = page_data(plan, watched.run, watched.lines, trace, scene, causes ? causes() : "[]", options.repeat,
                           options.range);
  return watched;
}

}  // namespace reports
