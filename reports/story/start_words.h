// The state in which a scenario lets its cluster begin, in words.
#pragma once

#include <string>

#include "reports/story/wording.h"
#include "sim/kernel/plan.h"

namespace reports {

// "b4 is down; t-0 has replicas that are behind and do not fetch (on b2)". Empty: the cluster begins healthy.
std::string degraded_text(const sim::Plan& plan);
// "b1 and b2 have ephemeral storage: ...". Empty: every server keeps its disk.
std::string ephemeral_text(const sim::Plan& plan);

// The plain forms of these texts, if they are not empty.
Wording degraded_wording(const sim::Plan& plan);
Wording ephemeral_wording(const sim::Plan& plan);

}  // namespace reports
