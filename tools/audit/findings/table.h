// The table of an audit: the worst that one failure and two failures do to each kind of topic.
#pragma once

#include <vector>

#include "tools/audit/findings/survey.h"
#include "tools/audit/search/audit.h"

namespace scenarios {

std::vector<sim::TopicKind> table_of(const sim::Plan& cluster, const Survey& survey, Surveyor& surveyor);

}  // namespace scenarios
