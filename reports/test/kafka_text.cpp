#include "reports/test/kafka_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>

#include "reports/run/harm_table.h"
#include "reports/run/verdict.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"

namespace reports {
namespace {

// The worst harm to records and the longest stop come first.
std::vector<std::string> played_harms(const sim::Summary& summary) {
  using sim::harm_index;
  const sim::Harms worst = worst_harms_of(summary);
  std::vector<std::size_t> harms;
  for (std::size_t i = harm_index("records_lost"); i <= harm_index("reads_stopped_us"); ++i) {
    if (worst[i].value > 0 && worst[i].is_measured()) harms.push_back(i);
  }
  const auto stops = std::ranges::lower_bound(harms, harm_index("writes_stopped_us"));
  std::ranges::stable_sort(stops, harms.end(), std::greater(), [&](std::size_t i) { return worst[i].value; });
  if (stops != harms.begin() && stops != harms.end()) std::rotate(harms.begin() + 1, stops, stops + 1);
  if (harms.empty() && worst[harm_index("no_controller_us")].value > 0) harms.push_back(harm_index("no_controller_us"));
  std::vector<std::string> parts;
  for (const std::size_t i : harms) {
    const sim::HarmMeasure& harm = sim::kHarmMeasures[i];
    const std::string amount = harm_text(i, worst[i]);
    const std::string_view fate = harm.label.substr(harm.label.find(' '));  // " lost"
    parts.push_back(harm.is_time() ? fmt::format(fmt::runtime(harm.clause), amount)
                                   : fmt::format("{} record{}{}", amount, worst[i].value == 1 ? "" : "s", fate));
  }
  return parts;
}

}  // namespace

VerdictLine kafka_verdict_line(const TestedScenario& scenario, const KafkaTest& kafka,
                               const std::vector<std::string>& findings) {
  constexpr std::ptrdiff_t kHarmsOnLine = 2;
  const auto held = std::ranges::count_if(scenario.summary.checks, [](const sim::Check& check) {
    return check.subject == sim::Check::Subject::invariant && check.state == sim::CheckState::held &&
           !check.is_suspended;
  });
  const bool is_known = scenario.is_known_bug();
  const std::string invariants = counted(held, "invariant") + " held" + (kafka.is_in_suite ? "" : " on Kafka's code");
  std::vector<std::string> harms = played_harms(scenario.summary);
  if (kafka.is_in_suite && is_good(scenario)) harms.resize(is_known && !harms.empty() ? 1 : 0);
  const auto rest = harms.begin() + std::min(std::ssize(harms), kHarmsOnLine);
  VerdictLine line = verdict_line(findings, is_known ? "" : invariants, joined(std::vector(harms.begin(), rest), ", "));
  line.remarks.insert(line.remarks.end(), rest, harms.end());
  if (line.text.empty()) line.text = fmt::format("seed {}", scenario.summary.worst_moment.seed);
  return line;
}

std::string text_of_unobserved(const std::vector<TestedScenario>& scenarios, std::size_t columns) {
  std::map<std::string, bool> is_observed;  // or named beside the verdict, with the reason
  for (const TestedScenario& scenario : scenarios) {
    for (const sim::Check& check : scenario.summary.checks) {
      if (check.subject == sim::Check::Subject::invariant)
        is_observed[check.name] |= check.state != sim::CheckState::undecided || !check.reason.empty();
    }
  }
  std::vector<std::string> names;
  for (const auto& [name, was_seen] : is_observed) {
    if (!was_seen) names.push_back(name);
  }
  if (names.empty()) return "";
  const std::string reason = "not observed, because no play had the settings and the situation: ";
  return with_broken_lines(reason + joined(names, ", ") + "\n", columns);
}

std::string text_of_kafka_totals(const std::vector<TestedScenario>& scenarios) {
  const std::optional<KafkaTest>& first = scenarios.front().kafka;
  const std::string text = first && first->is_in_suite ? "The suite ran on Kafka " + first->version + ".\n" : "";
  return text + text_of_totals(scenarios) + "\n";
}

}  // namespace reports
