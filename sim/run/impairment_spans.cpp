#include "sim/run/impairment_spans.h"

#include <map>

namespace sim {

std::vector<ImpairmentSpan> spans_of(const std::vector<RecordedImpairment>& changes) {
  std::vector<ImpairmentSpan> spans;
  std::map<Impairment, std::size_t> latest;
  for (const RecordedImpairment& recorded : changes) {
    const ImpairmentChange& change = recorded.change;
    if (change.what.kind == Impairment::Kind::not_started) continue;
    if (change.begins) {
      latest[change.what] = spans.size();
      spans.push_back({change.what, change.at});
    } else {
      ImpairmentSpan& span = spans[latest.at(change.what)];
      span.until = change.at;
      span.ended_by = change.by;
    }
  }
  return spans;
}

}  // namespace sim
