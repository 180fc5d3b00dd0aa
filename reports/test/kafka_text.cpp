#include "reports/test/kafka_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "reports/run/harm_table.h"
#include "reports/run/verdict.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"

namespace reports {
namespace {

std::vector<std::string> played_harms(const sim::Summary& summary) {
  using sim::harm_index;
  const sim::Harms worst = worst_harms_of(summary);
  std::vector<std::string> parts;
  for (std::size_t i = harm_index("records_lost"); i <= harm_index("no_controller_us"); ++i) {
    const sim::HarmMeasure& harm = sim::kHarmMeasures[i];
    const bool is_detail = i > harm_index("reads_stopped_us") && (i < harm_index("no_controller_us") || !parts.empty());
    if (worst[i].value == 0 || is_detail) continue;
    const std::string amount = harm_text(i, worst[i]);
    const std::string_view fate = harm.label.substr(harm.label.find(' '));  // " lost"
    parts.push_back(harm.is_time() ? fmt::format(fmt::runtime(harm.clause), amount)
                                   : fmt::format("{} record{}{}", amount, worst[i].value == 1 ? "" : "s", fate));
  }
  return parts;
}

}  // namespace

std::string kafka_figures(const TestedScenario& scenario, const KafkaTest& kafka) {
  const sim::Summary& summary = scenario.summary;
  std::vector<std::string> parts;
  if (word_of(scenario) == "FAIL") parts.emplace_back(verdict_of(scenario));
  if (!kafka.is_in_suite) parts.push_back("Kafka " + kafka.version);
  parts.push_back(summary.runs.size() == 1 ? fmt::format("seed {}", summary.worst_moment.seed) : passed_text(summary));
  const bool is_known = kafka.bug == "known";
  if (!is_known && !summary.worst.expectations.empty()) parts.push_back(score_text(summary));
  const auto held = std::ranges::count_if(summary.checks, [](const sim::Check& check) {
    return check.subject == sim::Check::Subject::invariant && check.state == sim::CheckState::held &&
           !check.is_suspended;
  });
  if (!is_known) parts.push_back(counted(held, "invariant") + " held");
  std::vector<std::string> harms = played_harms(summary);
  if (kafka.is_in_suite && is_good(scenario)) harms.resize(is_known && !harms.empty() ? 1 : 0);
  parts.insert(parts.end(), harms.begin(), harms.end());
  return joined(parts, " · ");
}

std::string text_of_unobserved(const std::vector<TestedScenario>& scenarios, std::size_t columns) {
  std::map<std::string, bool> is_observed;
  for (const TestedScenario& scenario : scenarios) {
    for (const sim::Check& check : scenario.summary.checks) {
      if (check.subject == sim::Check::Subject::invariant)
        is_observed[check.name] |= check.state != sim::CheckState::undecided;
    }
  }
  std::vector<std::string> names;
  for (const auto& [name, was_seen] : is_observed) {
    if (!was_seen) names.push_back(name);
  }
  if (names.empty()) return "";
  return with_broken_lines("not observed, because no play had the situation: " + joined(names, ", ") + "\n", columns);
}

std::string text_of_kafka_totals(const std::vector<TestedScenario>& scenarios, std::size_t columns) {
  const std::optional<KafkaTest>& first = scenarios.front().kafka;
  const std::string text = first && first->is_in_suite ? "The suite ran on Kafka " + first->version + ".\n" : "";
  return text + text_of_unobserved(scenarios, columns) + text_of_totals(scenarios) + "\n";
}

}  // namespace reports
