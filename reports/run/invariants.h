// What a run shows about the protocol's invariants: one line for those that held, and a short proof for each that was
// broken.
#pragma once

#include <string>
#include <vector>

#include "reports/text/json_writer.h"
#include "sim/kernel/plan.h"
#include "sim/run/run.h"

namespace reports {

// Whether a broken invariant is a gap that the plan's version is known to have, and that the scenario does not ask for.
bool is_known_gap(const sim::Plan& plan, const sim::InvariantResult& result, std::size_t i);

// "11 invariants exposed, all held (7 not exposed)", of those that the plan's mode has.
std::string invariants_text(const sim::Plan& plan, const sim::Outcome& outcome);
// "the protocol's invariants held", or how many did not.
std::string invariants_in_brief(const sim::Outcome& outcome);

// "not exposed: clean-election, ...": their names; empty if there are none.
std::string unexposed_text(const sim::Plan& plan, const sim::Outcome& outcome);

// For every broken invariant: its text, what was seen where and when, the facts that led there, and, if it is no
// failure, why not. Without indentation; lines end with '\n'. `whys`, if there are some, by invariant: what led there.
// With `folds`, only the first violation that the scenario does not expect has a proof, and one line names the others.
std::vector<std::string> proofs_of(const sim::Plan& plan, const sim::Outcome& outcome,
                                   const std::vector<std::string>& whys = {}, bool folds = false);

// The member "invariants" of a run: those that the plan's mode has.
void write_invariants(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome);

}  // namespace reports
