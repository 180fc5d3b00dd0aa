#include "tools/audit/report/audit_verdict.h"

#include <fmt/format.h>

#include <algorithm>

#include <utility>
#include "reports/text/words.h"
#include "tools/audit/report/finding_words.h"

namespace reports {
namespace {

const sim::AuditFinding* first_intolerable(const sim::Audit& audit, std::int32_t failures, bool rests_on_placement) {
  const auto found = std::ranges::find_if(audit.findings, [&](const sim::AuditFinding& finding) {
    return sim::is_intolerable(finding, failures) && finding.rests_on_placement == rests_on_placement;
  });
  return found == audit.findings.end() ? nullptr : &*found;
}

// Follows "can".
std::string harm_words(const sim::Risk& risk) {
  if (risk.cause == sim::RiskCause::lost_metadata) return "lose the cluster's metadata";
  if (risk.cause == sim::RiskCause::never_recovers) return "cause an outage that the repair does not end";
  if (risk.effect == sim::Effect::loss) return "lose acknowledged records";
  return sim::is_of_quorum(risk.cause) ? "stop the controller quorum" : "stop writes";
}

std::string worst_of_one_failure(const sim::Audit& audit) {
  if (const sim::AuditFinding* worst = first_intolerable(audit, 1, false)) {
    if (worst->risk.failures == 0) return "Out of service now: " + subject_of(*worst, audit) + ".";
    return "One failure can " + harm_words(worst->risk) + ".";
  }
  if (!audit.not_understood.empty()) return "No verdict, because a part of the input was not understood.";
  if (const sim::AuditFinding* open = first_intolerable(audit, 1, true))
    return "No verdict: an unknown placement decides whether one failure can " + harm_words(open->risk) + ".";
  const std::string loss = audit.racks > 0 ? "the loss of any one broker or rack" : "the loss of any one broker";
  std::string condition;
  for (const sim::AuditFinding& finding : audit.findings) {
    if (finding.risk.failures > 1) continue;
    if (!finding.rests_on_placement) return "One failure loses no records, but can " + harm_words(finding.risk) + ".";
    condition = ", if the unknown placement is good";
  }
  return "Survives " + loss + condition + (audit.accepted.empty() ? "." : ", except in the accepted topics.");
}

// Follows the sentence about one failure.
std::string remaining_weakness(const sim::Audit& audit) {
  const auto needs_two = [](const sim::AuditFinding& finding) { return finding.risk.failures >= 2; };
  if (sim::tolerance_of(audit, 1) != sim::Tolerance::yes || !std::ranges::all_of(audit.findings, needs_two)) return "";
  const auto is_avoidable = [](const sim::AuditFinding& one) { return one.risk.failures == 2 && !one.is_inherent; };
  if (std::ranges::any_of(audit.findings, is_avoidable)) return " Two failures do avoidable harm.";
  // A few pairs can miss the harm of a weak setting.
  for (const sim::TopicKind& kind : audit.kinds) {
    if (kind.is_unclean) return " Elections may be unclean in " + first_names(kind.topics, 1) + ".";
    if (kind.min_insync_replicas < 2) return " min.insync.replicas is only 1 in " + first_names(kind.topics, 1) + ".";
  }
  if (!audit.ephemeral.empty()) return " Its storage is ephemeral.";
  return audit.scope.empty() && audit.advice.empty() ? " No setting to change." : "";
}

}  // namespace

bool lacks_verdict(const sim::Audit& audit, std::int32_t failures) {
  return !audit.not_understood.empty() && sim::tolerance_of(audit, std::max(failures, 1)) == sim::Tolerance::unknown;
}

std::string verdict_of(const sim::Audit& audit) {
  std::string text = worst_of_one_failure(audit) + remaining_weakness(audit);
  if (!audit.advice.empty() && sim::tolerance_of(audit, 1) == sim::Tolerance::yes)
    text += " The next topic is at risk.";
  if (lacks_verdict(audit, 1)) return text;
  for (const std::string& sentence : audit.scope) text += " " + sentence;
  return text;
}

std::string gate_line(const sim::Audit& audit, std::int32_t failures) {
  if (failures == 0 || sim::tolerance_of(audit, failures) == sim::Tolerance::yes) {
    const bool is_shallow = failures == 2 && std::cmp_less(audit.pairs, sim::WorstOptions{}.pairs);
    return is_shallow ? "--tolerate 2 passes, but it covers only " + counted(audit.pairs, "pair") + " of failures."
                      : "";
  }
  if (const sim::AuditFinding* worst = first_intolerable(audit, failures, false))
    return fmt::format("--tolerate {} fails: {}.", failures, heading_of(*worst));
  std::vector<std::string> missing;
  if (!audit.not_understood.empty()) missing.emplace_back("the input that is listed as not understood");
  if (const sim::AuditFinding* open = first_intolerable(audit, failures, true))
    missing.push_back("the real placement (assumed: " + open->assumption +
                      "), from --broker-racks, --controller-racks or --topics");
  return fmt::format("--tolerate {} cannot be decided without {}.", failures, listed(missing));
}

std::vector<std::string> limits_of(const sim::Audit& audit) {
  std::vector<std::string> harms, lines;
  for (const sim::AuditFinding& finding : audit.findings) {
    if (finding.is_inherent && !model::is_among(harms, harm_words(finding.risk)))
      harms.push_back(harm_words(finding.risk));
  }
  if (!harms.empty()) lines.push_back("As in any such cluster, two failures can " + joined(harms, ", or ") + ".");
  if (!audit.known_bugs.empty())
    lines.push_back("Confirmed Kafka bugs that apply: " + joined(audit.known_bugs, "; ") +
                    " (docs/evidence/kafka-bugs.md).");
  return lines;
}

}  // namespace reports
