// The table of `audit -v`.
#pragma once

#include <cstddef>
#include <string>

#include "tools/audit/search/audit.h"

namespace reports {

std::string table_of_audit(const sim::Audit& audit, std::size_t columns);

}  // namespace reports
