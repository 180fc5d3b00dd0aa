#include "sim/why/hindrance.h"

#include <algorithm>

#include "model/base/small_vec.h"

namespace sim {
namespace {

using Nodes = std::vector<model::NodeId>;

}  // namespace

Hindrances::Hindrances(const Plan& plan, const CausalRun& run) : spans_(fault_spans(plan, run.outcome.faults)) {}

std::vector<Hindrance> Hindrances::between(model::NodeId speaker, model::NodeId listener, Time from, Time to) const {
  std::vector<Hindrance> found;
  for (const FaultSpan& span : spans_) {
    if (span.from > to || span.to <= from) continue;
    const AppliedFault& a = *span.applied;
    const FaultTraits::Disturbs disturbs = traits_of(span.kind).disturbs;
    const bool is_one = disturbs == FaultTraits::Disturbs::processes &&
                        (model::is_among(a.who, speaker) || model::is_among(a.who, listener));
    // Without acknowledgements a sender stops, so a cut of one direction blocks both.
    const bool is_way = disturbs == FaultTraits::Disturbs::ways &&
                        ((model::is_among(a.from, speaker) && model::is_among(a.to, listener)) ||
                         (model::is_among(a.from, listener) && model::is_among(a.to, speaker)));
    if (!is_one && !is_way) continue;
    found.push_back({span.number, span.to <= to ? span.ended_by : 0});
  }
  return found;
}

}  // namespace sim
