// Writes the fixes of an audit into the user's own files.
#pragma once

#include <vector>

#include "tools/audit/findings/findings.h"

namespace scenarios {

// Fills `sources` and `is_patched` of each finding, and returns the hunks by file. `advice` is about the next topic in
// the release `worst`. The patched files are read and tried again. There is no patch if it removes no finding, or if it
// would make a restart stop the writes to some topic.
FileTexts patch_sources(std::vector<FoundRisk>& findings, std::vector<FoundRisk>& advice, std::size_t worst,
                        const AuditInput& input, Surveyor& surveyor);

}  // namespace scenarios
