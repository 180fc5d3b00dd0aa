// The words that only --on-kafka needs.
#pragma once

#include <string>
#include <vector>

#include "reports/test/test_report.h"

namespace reports {

// "Kafka 4.4.0 · seed 1 · 3 of 3 expectations · 24 invariants held · writes stopped for 9.5 s"
std::string kafka_figures(const TestedScenario& scenario, const KafkaTest& kafka);

// Names the invariants that a play can show, but that no play of these scenarios has shown. May be empty.
std::string text_of_unobserved(const std::vector<TestedScenario>& scenarios, std::size_t columns);
// That text, and then the totals. There is at least one scenario.
std::string text_of_kafka_totals(const std::vector<TestedScenario>& scenarios, std::size_t columns);

}  // namespace reports
