// What `audit` prints. `folder`: where the scenarios are, with its slash.
#pragma once

#include <string>

#include "sim/audit/audit.h"

namespace reports {

std::string text_of_audit(const sim::Plan& cluster, const sim::Audit& audit, const std::string& folder,
                          std::size_t columns);
std::string json_of_audit(const sim::Plan& cluster, const sim::Audit& audit, const std::string& folder);

}  // namespace reports
