// Which faults kept one process from being heard by another.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/run/impairment_spans.h"
#include "sim/why/causes.h"

namespace sim {

// Whether a timer of this kind fires because another process was not heard.
bool is_time_out(model::TimerKind kind);
// Those whose silence a step noticed, as it told; empty: it did not say.
std::vector<model::NodeId> silent_ones(const model::Fact& fact);

struct Hindrance {
  std::uint32_t number = 0;    // of the fault
  std::uint32_t ended_by = 0;  // 0: it was at work still
};

class Hindrances {
 public:
  explicit Hindrances(const CausalRun& run);

  // Faults that were at work within (from, to] and kept `speaker` from being heard by `listener`: one of the two
  // processes, or the way between them. In order.
  std::vector<Hindrance> between(model::NodeId speaker, model::NodeId listener, Time from, Time to) const;

 private:
  std::vector<ImpairmentSpan> spans_;
};

}  // namespace sim
