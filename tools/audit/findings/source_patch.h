// Writes the fixes of an audit into the user's own files.
#pragma once

#include <vector>

#include "tools/audit/findings/findings.h"

namespace scenarios {

struct SourceChanges {
  FileTexts hunks;
  std::vector<sim::ManualChange> manual;
};

// Fills `sources` and `is_patched` of each finding. `advice` is about the next topic in the release `worst`. The patch
// has only the changes that a running cluster obeys and can bear. The patched files are read and tried again, and there
// is no patch if it removes no finding.
SourceChanges patch_sources(std::vector<FoundRisk>& findings, std::vector<FoundRisk>& advice, std::size_t worst,
                            const AuditInput& input, Surveyor& surveyor);

}  // namespace scenarios
