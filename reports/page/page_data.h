// What a page knows of a run, as JSON.
//
//   {"version":1,"title":…,"verdict":…,"nodes":[…],"partitions":[…],"texts":[…],"shapes":[…],
//    "rows":{"t":[…],"kind":[…],…},"facts":{…},"fields":[…],"state":{…},"faults":[…],"story":[…],
//    "moments":[…],"key":…,"scene":{…},"invariants":[…],…}
//
// Columns that only grow (times, rows) hold differences to the value before. A long column of "rows", "facts" or
// "state" is a string instead of an array (see base64_vlq). The member "withoutLanes" marks data whose trace left
// out what only the lanes show (see PageTrace).
#pragma once

#include <string>
#include <string_view>

#include "reports/page/page_trace.h"
#include "reports/scene/scene.h"
#include "sim/why/causes.h"

namespace reports {

// `lines` is the story of the run. The trace and the scene have watched the run to its end. `causes` is a JSON array,
// as page_causes.h describes it, and `repeat` is the command that repeats the run. `range` may be empty.
std::string page_data(const sim::Plan& plan, const sim::CausalRun& run, const std::vector<Line>& lines,
                      const PageTrace& trace, const scene::Scene& scene, std::string_view causes,
                      const std::string& repeat, const std::string& range);

}  // namespace reports
