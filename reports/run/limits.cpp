#include "reports/run/limits.h"

#include <fmt/format.h>

#include "reports/fidelity/deviations.h"
#include "reports/run/session_words.h"
#include "reports/text/words.h"
#include "sim/run/blind_spots.h"
#include "sim/run/fidelity/conditions.h"

namespace reports {

std::vector<ModelLimit> limits_of(const sim::Plan& plan, const sim::Outcome& outcome) {
  const sim::fidelity::FinishedRun run{plan, plan.config, outcome, sim::spans_of(outcome.impairments)};
  std::vector<ModelLimit> limits;
  for (const fidelity::Deviation& row : fidelity::deviations()) {
    const auto* condition = std::get_if<fidelity::LimitCondition>(&row.relevance);
    if (condition != nullptr && condition->holds(run)) limits.push_back({row.name, condition->warning});
  }
  return limits;
}

std::string skipped_proofs_note(const sim::Outcome& outcome) {
  return outcome.has_skipped_proofs
             ? "note: some causes are unproven, because their reruns take long; --no-budget runs them"
             : "";
}

std::vector<std::string> caveat_lines(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<std::string> lines = session_caveats(plan, outcome);
  for (const ModelLimit& limit : limits_of(plan, outcome))
    lines.push_back(fmt::format("Model limit ({}): {}", limit.name, limit.text));
  for (const sim::BlindSpot& spot : blind_spots(plan, outcome)) {
    if (std::ranges::count(outcome.checks, spot.reason, &sim::Check::reason) == 0)
      lines.push_back("note: " + spot.reason);
  }
  if (outcome.has_skipped_proofs) lines.push_back(skipped_proofs_note(outcome));
  if (!outcome.impact.imbalances.empty())
    lines.push_back("Warning: the counts of records do not add up, which is a bug in Fencepost: " +
                    joined(outcome.impact.imbalances, "; ") + ".");
  return lines;
}

void count_dropped(const std::vector<std::string>& dropped, std::vector<std::string>& findings) {
  if (dropped.empty()) return;
  const std::string count = counted(std::ssize(dropped), "expectation") + " dropped";
  if (findings.empty()) return findings.push_back(count);
  findings.back() += " (" + count + ")";
}

void write_limits(JsonWriter& json, const std::vector<ModelLimit>& limits) {
  json.key("limits");
  json.begin_array();
  for (const ModelLimit& limit : limits) {
    json.begin_object();
    json.member("name", limit.name);
    json.member("text", limit.text);
    json.end_object();
  }
  json.end_array();
}

}  // namespace reports
