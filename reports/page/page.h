// A run as one HTML page that needs no network and no other file. Its content policy allows only the script and the
// style that it carries, by their hashes.
#pragma once

#include <string>
#include <string_view>

#include "sim/kernel/plan.h"
#include "sim/run/run.h"

namespace reports {

struct Page {
  std::string html;
  sim::Outcome outcome;  // with every fact
};

// Runs the plan twice, once to judge it and once to look at every event. Bytes depend on the plan and on `repeat`,
// the command that the page shows to repeat the run. The page opens on the result, unless it `has_curtain`. `range`
// says what the other moments of a window did.
Page page_of(const sim::Plan& plan, const std::string& repeat, bool has_curtain = false, const std::string& range = "");

// What differs between a report and the playground, which have the same script and the same style.
struct PageParts {
  std::string title;         // plain text
  std::string fallback;      // HTML that is shown until the script runs, or if scripts are off
  std::string_view data_id;  // the id of the element that holds `data`
  std::string data;          // JSON
  bool runs_engine = false;  // the content policy then also allows WebAssembly, and workers from blobs
  bool has_curtain = false;  // a report hides its ending until the reader asks for it
};
std::string html_of(const PageParts& parts);

}  // namespace reports
