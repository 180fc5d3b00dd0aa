#include "reports/page/watched_run.h"

#include "model/base/ensure.h"
#include "reports/page/page_data.h"

namespace reports {

WatchedRun watched_run(const sim::Plan& plan, const DataOptions& options) {
  WatchedRun watched;
  watched.run = sim::run_with_causes(plan);
  watched.focus = PageFocus(plan, watched.run);
  PageTrace trace(plan, watched.focus);
  // The observer must not change the run, or the page would show another run.
  ENSURE(watch(plan, trace) == watched.run.outcome.fingerprint);
  watched.data = page_data(plan, watched.run, trace, options.repeat);
  return watched;
}

}  // namespace reports
