#include "tools/audit/report/audit_verdict.h"

#include <fmt/format.h>

#include <algorithm>

#include <utility>
#include "reports/run/verdict.h"
#include "reports/text/words.h"
#include "tools/audit/report/finding_words.h"

namespace reports {
namespace {

const sim::AuditFinding* first_lasting(const sim::Audit& audit, bool rests_on_placement) {
  const auto found = std::ranges::find_if(audit.findings, [&](const sim::AuditFinding& finding) {
    return sim::does_lasting_harm(finding, 1) && finding.rests_on_placement == rests_on_placement;
  });
  return found == audit.findings.end() ? nullptr : &*found;
}

// Returns the one with the fewest failures.
const sim::AuditFinding* first_breaking(const sim::Audit& audit, sim::AuditRule rule, bool is_open) {
  const sim::AuditFinding* first = nullptr;
  for (const sim::AuditFinding& finding : audit.findings) {
    if (!sim::breaks(finding, rule) || sim::is_open(finding, rule) != is_open) continue;
    if (first == nullptr || finding.risk.failures < first->risk.failures) first = &finding;
  }
  return first;
}

// Follows "can".
std::string harm_words(const sim::Risk& risk) {
  if (risk.cause == sim::RiskCause::lost_metadata) return "lose the cluster's metadata";
  if (risk.cause == sim::RiskCause::never_recovers) return "cause an outage that the repair does not end";
  if (risk.effect == sim::Effect::loss) return "lose acknowledged records";
  if (risk.effect == sim::Effect::failed_records) return "make the producer give up records";
  return sim::is_of_quorum(risk.cause) ? "stop the controller quorum" : "stop writes";
}

std::string worst_of_one_failure(const sim::Audit& audit, sim::AuditRule rule) {
  if (const sim::AuditFinding* worst = first_lasting(audit, false)) {
    if (worst->risk.failures == 0) return "Out of service now: " + subject_of(*worst, audit) + ".";
    return "One failure can " + harm_words(worst->risk) + ".";
  }
  if (!audit.not_understood.empty()) {
    const sim::AuditFinding* worst = first_breaking(audit, rule, false);
    if (worst == nullptr) return "No verdict, because a part of the input was not understood.";
    return as_sentence(failures_text(worst->risk) + " can " + harm_words(worst->risk));
  }
  if (const sim::AuditFinding* open = first_lasting(audit, true)) {
    const bool is_undecided = audit_verdict(audit, rule) == sim::Verdict::undecided;
    return fmt::format("{} unknown placement decides whether one failure can {}.",
                       is_undecided ? "No verdict: an" : "An", harm_words(open->risk));
  }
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
  if (!audit.not_understood.empty() || !std::ranges::all_of(audit.findings, needs_two)) return "";
  if (const sim::AuditFinding* worst = first_breaking(audit, std::nullopt, false)) {
    const std::string failures = failures_text(worst->risk);
    return " " + as_sentence(failures + (failures.ends_with("failures") ? " do" : " does") + " avoidable harm");
  }
  if (!std::ranges::all_of(audit.findings, &sim::AuditFinding::is_inherent)) return "";
  // The topic is accepted, or no attempt could expose its weak setting.
  for (const sim::TopicKind& kind : audit.kinds) {
    if (kind.is_unclean) return " Elections may be unclean in " + first_names(kind.topics, 1) + ".";
    if (kind.min_insync_replicas < 2) return " min.insync.replicas is only 1 in " + first_names(kind.topics, 1) + ".";
  }
  if (!audit.ephemeral.empty()) return " Its storage is ephemeral.";
  return audit.scope.empty() && audit.advice.empty() ? " No setting to change." : "";
}

// A pass must not read as if it denied a finding.
std::string pass_line(const sim::Audit& audit, sim::AuditRule rule) {
  if (rule == 2 && std::cmp_less(audit.pairs, sim::WorstOptions{}.pairs))
    return "--tolerate 2 passes, but it covers only " + counted(audit.pairs, "pair") + " of failures.";
  if (rule || std::ranges::all_of(audit.findings, &sim::AuditFinding::is_inherent)) return "";
  return std::string("The audit passes, because no setting avoids its findings on these machines.") +
         (audit_verdict(audit, 1) == sim::Verdict::safety_violated ? " --tolerate 1 would fail." : "");
}

}  // namespace

bool lacks_verdict(const sim::Audit& audit, sim::AuditRule rule) {
  return !audit.not_understood.empty() && audit_verdict(audit, rule) == sim::Verdict::undecided;
}

std::string verdict_of(const sim::Audit& audit, sim::AuditRule rule) {
  std::string text = worst_of_one_failure(audit, rule) + remaining_weakness(audit);
  if (lacks_verdict(audit, rule) || audit_verdict(audit, rule) == sim::Verdict::safety_violated) return text;
  if (!audit.advice.empty()) text += " The brokers' defaults would put a new topic at risk.";
  for (const std::string& sentence : audit.scope) text += " " + sentence;
  return text;
}

std::string headline_of(const sim::Audit& audit, sim::AuditRule rule) {
  return fmt::format("{}  {}", word_of(audit_verdict(audit, rule), false, false), verdict_of(audit, rule));
}

std::string gate_line(const sim::Audit& audit, sim::AuditRule rule) {
  if (audit_verdict(audit, rule) == sim::Verdict::passed) return pass_line(audit, rule);
  const std::string subject = rule ? fmt::format("--tolerate {}", *rule) : "The audit";
  if (const sim::AuditFinding* worst = first_breaking(audit, rule, false))
    return fmt::format("{} fails{}: {}.", subject, rule ? "" : " on avoidable harm", heading_of(*worst));
  std::vector<std::string> missing;
  if (!audit.not_understood.empty()) missing.emplace_back("the input that is listed as not understood");
  if (const sim::AuditFinding* open = first_breaking(audit, rule, true)) {
    missing.push_back(open->rests_on_placement ? "the real placement (assumed: " + open->assumption +
                                                     "), from --broker-racks, --controller-racks or --topics"
                                               : "the real release (assumed: " + open->assumption +
                                                     "), from --kafka-version or kafka-features.sh describe");
  }
  return fmt::format("{} cannot be decided without {}.", subject, listed(missing));
}

std::vector<std::string> assumptions_of(const sim::Audit& audit, bool is_whole) {
  std::vector<std::string> assumptions = audit.assumptions;
  if (!audit.release_doubt.empty()) assumptions.insert(assumptions.begin(), release_assumption(audit));
  if (!is_whole) std::erase_if(assumptions, [](const std::string& one) { return one.find("; ") == std::string::npos; });
  return assumptions;
}

std::vector<std::string> limits_of(const sim::Audit& audit, bool is_whole) {
  std::vector<std::string> harms, lines;
  for (const sim::AuditFinding& finding : audit.findings) {
    if (finding.is_inherent && !std::ranges::contains(harms, harm_words(finding.risk)))
      harms.push_back(harm_words(finding.risk));
  }
  if (!harms.empty()) lines.push_back("As in any such cluster, two failures can " + joined(harms, ", or ") + ".");
  if (const std::vector<std::string>& bugs = is_whole ? audit.known_bugs : audit.fixed_bugs; !bugs.empty()) {
    lines.push_back(fmt::format("Confirmed Kafka bugs that {}: {} (docs/evidence/kafka-bugs.md).",
                                is_whole ? "apply" : "an upgrade fixes", joined(bugs, "; ")));
  }
  return lines;
}

}  // namespace reports
