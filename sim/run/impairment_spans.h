// The impairments of a finished run, each with its beginning and its end.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/kernel/impairments.h"

namespace sim {

struct RecordedImpairment {
  ImpairmentChange change;
  std::size_t facts_before = 0, faults_before = 0;  // its place among Outcome::facts and Outcome::faults
};

inline constexpr Time kNoEnd{INT64_MAX};

struct ImpairmentSpan {
  Impairment what;
  Time from, until = kNoEnd;
  std::uint32_t ended_by = 0;  // the number of the fault that ended the impairment, or 0
};

// Returns the spans in the order of their beginnings, without those of processes that wait for their first start.
std::vector<ImpairmentSpan> spans_of(const std::vector<RecordedImpairment>& changes);

}  // namespace sim
