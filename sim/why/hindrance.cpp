#include "sim/why/hindrance.h"

#include <algorithm>

namespace sim {
namespace {

using Nodes = std::vector<model::NodeId>;

bool is_among(const Nodes& nodes, model::NodeId node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

}  // namespace

Hindrances::Hindrances(const Plan& plan, const CausalRun& run) : spans_(fault_spans(plan, run.outcome.faults)) {}

std::vector<Hindrance> Hindrances::between(model::NodeId speaker, model::NodeId listener, Time from, Time to) const {
  std::vector<Hindrance> found;
  for (const FaultSpan& span : spans_) {
    if (span.from > to || span.to <= from) continue;
    const AppliedFault& a = *span.applied;
    const FaultTraits::Disturbs disturbs = traits_of(span.kind).disturbs;
    const bool is_one =
        disturbs == FaultTraits::Disturbs::processes && (is_among(a.who, speaker) || is_among(a.who, listener));
    // Without acknowledgements a sender stops, so a cut of one direction blocks both.
    const bool is_way =
        disturbs == FaultTraits::Disturbs::ways && ((is_among(a.from, speaker) && is_among(a.to, listener)) ||
                                                    (is_among(a.from, listener) && is_among(a.to, speaker)));
    if (!is_one && !is_way) continue;
    found.push_back({span.number, span.to <= to ? span.ended_by : 0});
  }
  return found;
}

}  // namespace sim
