// Runs a plan and produces the data that the page shows. `report` and the playground's engine share this step.
#pragma once

#include <string>
#include <vector>

#include "reports/page/page_focus.h"
#include "reports/story/narrate.h"
#include "sim/kernel/plan.h"
#include "sim/why/causes.h"

namespace reports {

struct DataOptions {
  std::string repeat;            // the command that repeats the run
  bool with_causes = true;       // the playground leaves the causes out, and asks for them one at a time
  std::vector<sim::Time> times;  // the run gets an additional moment at each of these times
  bool with_lanes = true;        // the playground asks for the data of the lanes only when it shows them
  bool with_reruns = true;       // they prove the causes of episodes, and are too slow for a click in the playground
  std::string range{};           // of the other moments of a window, as sentences
};

struct WatchedRun {
  sim::CausalRun run;
  PageFocus focus;
  std::vector<Line> lines;
  std::string data;  // as page_data.h describes it
};

// Runs the plan once to judge it (run_for_page), and once to look at every event.
WatchedRun watched_run(const sim::Plan& plan, const DataOptions& options);

}  // namespace reports
