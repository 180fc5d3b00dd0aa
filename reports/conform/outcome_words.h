// The wording of outcomes, which `conform` and `rehearse` share.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "model/config.h"
#include "sim/replay/conform.h"
#include "sim/replay/outcome_judge.h"

namespace reports {

std::string share_text(std::int64_t per_mille);  // "71.5 %"

// "b1 (isr b1 b2)", "no leader (isr b1)"
std::string leadership_text(const sim::Leadership& state, const model::ClusterConfig& config);

// One sentence without a full stop. `run` is what the model's side is called: "the closest run (seed 17)".
std::string difference_text(const sim::OutcomeDifference& difference, const model::ClusterConfig& config,
                            const std::string& run);

// That of the closest seed. nullopt: some seed has the recording's outcome, or no seed was judged.
std::optional<std::string> first_outcome_difference(const sim::OutcomeAgreement& agreement,
                                                    const model::ClusterConfig& config);

// Explains OutcomeAgreement::untested in one sentence. nullopt: that member is not set.
std::optional<std::string> untested_text(const sim::Conformance& found);

// A producer has achieved much less than in the closest run, although it was not stalled.
std::optional<std::string> load_shortfall(const sim::OutcomeAgreement& agreement, const model::ClusterConfig& config);
// One sentence for each producer with a sim::Handful.
std::vector<std::string> handful_remarks(const sim::OutcomeAgreement& agreement, const model::ClusterConfig& config);

// "Kafka's code on a virtual clock · seed 1 · JDK 17.0.15 · fingerprint ..."
std::string virtual_clock_text(const sim::VirtualClock& clock);

}  // namespace reports
