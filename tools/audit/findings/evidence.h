// Writes an attempt of an audit as a scenario that shows its harm, and fails `test` until that harm is cured.
#pragma once

#include <string>
#include <string_view>

#include "tools/audit/findings/survey.h"
#include "tools/audit/search/audit.h"

namespace scenarios {

struct ChosenAttempt {
  const TriedProbe* of = nullptr;
  const sim::Attempt* attempt = nullptr;
};

std::string failure_words(const sim::Attempt& attempt);  // "b1 crashes, and 13 s later b5 loses power"
std::string_view does_of(sim::Harm harm);                // "refuses writes"
// The text of the file of `scenario`. Its title says that the topic `does` something.
std::string probe_text(const ChosenAttempt& choice, std::string_view does, const Value& scenario);

// Runs the attempt with the whole time of the repair. The result is empty if the attempt does not do that harm. Adds
// its runs to `runs`.
sim::AuditCell evidence_of(const ChosenAttempt& choice, sim::Harm harm, model::Duration repair, std::size_t& runs);
// The scenario of an attempt that leaves the cluster without a controller. The cell has no damage.
sim::AuditCell quorum_evidence_of(const ChosenAttempt& choice, model::Duration repair);

// The same for an attempt that loses the metadata, or from which the cluster never recovers.
sim::AuditCell lasting_evidence_of(const ChosenAttempt& choice, model::Duration repair);
// The same for an attempt in which the producer gives up records.
sim::AuditCell failed_records_evidence_of(const ChosenAttempt& choice, model::Duration repair);

}  // namespace scenarios
