// The playground's engine. It takes a request as JSON and returns the answer as JSON. The same code is compiled
// natively and to the WebAssembly module that the page runs. reports/page/src/engine/requests.ts lists the members of
// each request and answer.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "reports/page/watched_run.h"
#include "sim/kernel/plan.h"
#include "sim/run/experiment/summary.h"

namespace playground {

// The page refuses a module with another number. Raise the number, here and in requests.ts, whenever the page can no
// longer read the answers of an older module.
inline constexpr int kDataFormat = 5;

// The last run, which is kept so that `why` need not repeat it.
struct KeptRun {
  std::string text;
  sim::Plan plan;
  sim::CausalRun run;
  reports::PageFocus focus;
};

// The runs of the last `range`, which `advice` needs again.
struct KeptRange {
  std::string text;
  sim::Plan plan;
  model::Duration period;  // the window of faults that have exact times
  sim::Summary summary{};
};

// What the engine remembers between requests. An answer never depends on it.
struct Session {
  std::unique_ptr<KeptRun> last;
  std::unique_ptr<KeptRange> range;
};

// A request is {"ask": WORD, ...}. The request is not trusted: if it is wrong or exceeds a limit of scenario_limits.h,
// the answer is {"problems": [...]}.
std::string answer(Session& session, std::string_view request);

}  // namespace playground
