// Audits the topic that the brokers' defaults would create next. Every existing topic may have good settings of its
// own.
#pragma once

#include <vector>

#include "tools/audit/findings/findings.h"

namespace scenarios {

// Returns the cluster in that release, with all brokers running and with only that topic. The input must know the
// default number of replicas.
AuditInput with_next_topic(const AuditInput& input, std::size_t release);

// Returns the findings that come from the topic's settings, with their fixes. They point into `cases`. There are none
// if the defaults are unknown or need more brokers, or if the audit is about a made-up topic anyway.
std::vector<FoundRisk> audit_next_topic(const AuditInput& input, std::size_t release, AuditCases& cases,
                                        Surveyor& surveyor);

}  // namespace scenarios
