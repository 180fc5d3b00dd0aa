// The words that only --on-kafka needs.
#pragma once

#include <string>
#include <vector>

#include "reports/test/test_report.h"

namespace reports {

// "3 of 3 expectations · 24 invariants held on Kafka's code · writes stopped for 9.5 s". `findings` begin the line.
VerdictLine kafka_verdict_line(const TestedScenario& scenario, const KafkaTest& kafka,
                               const std::vector<std::string>& findings);

// Names the invariants that a play can show, but that no play of these scenarios has shown. May be empty.
std::string text_of_unobserved(const std::vector<TestedScenario>& scenarios, std::size_t columns);
// The release of a suite, and then the totals. There is at least one scenario.
std::string text_of_kafka_totals(const std::vector<TestedScenario>& scenarios);

}  // namespace reports
