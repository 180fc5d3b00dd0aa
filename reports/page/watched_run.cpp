#include "reports/page/watched_run.h"

#include "model/base/ensure.h"
#include "reports/page/page_data.h"

namespace reports {
namespace {

// Lets the lanes and the picture watch the same run.
class BothWatchers final : public sim::Observer {
 public:
  BothWatchers(PageTrace& trace, scene::Scene& scene) : trace_(trace), scene_(scene) {}

  bool wants_events() const override { return true; }
  bool wants_causes() const override { return true; }
  void on_start(sim::Time at, model::NodeId node) override { scene_.on_start(at, node); }
  void on_step_over(sim::Time at) override { trace_.on_step_over(at); }
  void on_event(const sim::EventView& event) override {
    trace_.on_event(event);
    scene_.on_event(event);
  }
  void on_fact(sim::Time at, model::NodeId node, const model::Fact& fact) override {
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

}  // namespace

WatchedRun watched_run(const sim::Plan& plan, const DataOptions& options) {
  WatchedRun watched;
  watched.run = sim::run_with_causes(plan);
  watched.focus = PageFocus(plan, watched.run);
  const std::vector<Line> lines = narrate(plan, watched.run.outcome);
  PageTrace trace(plan, watched.focus);
  scene::Scene scene(plan, watched.run, lines, watched.focus.partitions(), options.times);
  BothWatchers watchers(trace, scene);
  sim::World world(plan, &watchers);
  trace.begin(world);
  scene.record(world);
  trace.finish();
  // The observers must not change the run, or the page would show another run.
  ENSURE(world.fingerprint() == watched.run.outcome.fingerprint);
  watched.data = page_data(plan, watched.run, lines, trace, scene, options);
  return watched;
}

}  // namespace reports
