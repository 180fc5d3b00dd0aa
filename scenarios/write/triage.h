// Decides whether a hit of the gate's searches shows a broken change, or is only a finding.
//
// Random runs keep reaching situations in which Kafka breaks an invariant and no gap says so yet. That list has no end,
// so the gate asks whether the hit is new. Without a baseline, it trusts only the invariants that no flaw has touched.
#pragma once

#include <cstdint>

#include "scenarios/write/shrink.h"

namespace scenarios {

// A change of timing moves a failure to other seeds, so a baseline gets this many, beginning with the hit's own.
inline constexpr std::uint64_t kBaselineSeeds = 100;

// In the order of severity. All but the first fail the gate.
enum class HitClass : std::uint8_t {
  finding,
  // The invariant relies on nothing. Or the cluster has the newest release of its mode, and no gap except
  // gap-lost-records had opened in the breach's scope.
  strict,
  regression,  // the baseline does not have it
  absolute,    // see Invariant::is_absolute; the user's own invariants count too
};

// Whether the gap is about the whole cluster, or about the breach's partition or node, or about a node that serves
// them.
bool shares_scope(const sim::Plan& plan, const model::GapOpened& gap, const model::Breach& breach);

// Runs the plan, and returns the class of its worst breach as if there were no baseline.
HitClass tier_of(const sim::Plan& plan);

// The baseline of a planted defect: whether this build breaks the same invariants without the defects.
bool occurs_without_defects(const Shrunk& hit);

struct Triage {
  HitClass kind{};
  Shrunk hit;  // shows that class; it is shrunk, unless the baseline has it as it was
};
// `hit` breaks an invariant. An empty `baseline_has` means that there is no baseline. A hit outside the strict tier is
// then shrunk and tried on the newest release, because a needless fault or an old release may be all that keeps it out.
Triage triage(const Shrunk& hit, const IsKnownFailure& baseline_has);

// Shrinks a hit as far as possible, but to nothing that `is_refused` names.
Shrunk shrunk_hit(const Shrunk& hit, const IsKnownFailure& is_refused = {});

}  // namespace scenarios
