#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "tools/audit/report/audit_report.h"
#include "tools/audit/report/audit_verdict.h"
#include "tools/audit/report/finding_words.h"
#include "tools/audit/report/fix_commands.h"
#include "tools/audit/report/source_words.h"

namespace reports {
namespace {

using sim::Harm;

constexpr sim::ByHarm<const char*> kHarmMembers{
    {"records_lost", "acks1_records_lost", "writes_refused_us", "leaderless_us"}};

void write_audit_column(JsonWriter& json, const char* name, const sim::AuditColumn& column, const std::string& folder) {
  json.key(name);
  json.begin_object();
  std::vector<const char*> until_repair, endless;
  for (const Harm harm : sim::kHarms) {
    const sim::Damage& damage = column.cells[harm].damage;
    json.member(kHarmMembers[harm], damage.amount.value);
    if (damage.until_repair) until_repair.push_back(kHarmMembers[harm]);
    if (damage.is_endless()) endless.push_back(kHarmMembers[harm]);
  }
  json.list("until_repair", until_repair);
  json.list("endless", endless);
  for (const bool is_files : {false, true}) {
    json.key(is_files ? "scenarios" : "failures");
    json.begin_object();
    for (const Harm harm : sim::kHarms) {
      const sim::AuditCell& cell = column.cells[harm];
      json.key(kHarmMembers[harm]);
      cell.damage.amount.value == 0 ? json.null() : json.value(is_files ? folder + cell.file : cell.failures);
    }
    json.end_object();
  }
  json.member("tried", column.tried);
  json.end_object();
}

void write_topic_kind(JsonWriter& json, const sim::TopicKind& kind, const std::string& folder) {
  json.begin_object();
  json.list("topics", kind.topics);
  json.member("partitions", kind.partitions);
  json.member("replicas", kind.replicas);
  json.member("min_insync_replicas", kind.min_insync_replicas);
  json.member("unclean", kind.is_unclean);
  write_audit_column(json, "one_failure", kind.columns[0], folder);
  write_audit_column(json, "two_failures", kind.columns[1], folder);
  json.key("racks");
  json.begin_array();
  for (const sim::RackOutage& outage : kind.racks) {
    json.begin_object();
    json.member("rack", outage.rack);
    json.list("refusing", outage.partitions);
    json.end_object();
  }
  json.end_array();
  json.end_object();
}

void write_audit_finding(JsonWriter& json, const sim::AuditFinding& finding, const sim::Audit& audit,
                         const AuditContext& context) {
  constexpr auto kEffects = std::to_array<const char*>({"loss", "records_failed", "no_writes", "no_leader"});
  const auto text_or_null = [&](const char* name, const std::string& text) {
    json.key(name);
    text.empty() ? json.null() : json.value(text);
  };
  std::vector<std::string> commands, waits;
  for (const ShellStep& step : finding.fix ? shell_steps_of(*finding.fix, audit, context) : std::vector<ShellStep>()) {
    if (step.command.empty()) continue;
    commands.push_back(step.command);
    waits.push_back(step.repeats_while);
  }
  json.begin_object();
  json.member("harm", kEffects.at(static_cast<std::size_t>(finding.risk.effect)));
  json.member("failures", finding.risk.failures);
  json.list("topics", finding.topics);
  json.member("partitions", finding.partitions);
  json.member("title", heading_of(finding) + ": " + subject_of(finding, audit));
  json.member("cause", (finding.assumption.empty() ? "" : "Assumed: " + finding.assumption + ". ") + cause_of(finding));
  text_or_null("assumption", finding.assumption);
  json.member("likeliest", finding.failures);
  json.member("machines", finding.machines);
  text_or_null("largest_loss", losses_text(finding.losses));
  std::vector<std::string> fix = finding.fix ? steps_of(*finding.fix, audit, context) : commands;
  if (finding.fix) fix.insert(fix.begin(), advice_of(*finding.fix));
  text_or_null("fix", joined(fix, "\n"));
  json.list("commands", commands);
  json.list("repeat_while", waits);
  json.key("sources");
  json.begin_array();
  for (const sim::SourceLine& source : finding.sources) {
    json.begin_object();
    json.member("file", source.file);
    json.member("line", source.line);
    json.member("key", source.key);
    json.member("is_set", source.is_set);
    json.end_object();
  }
  json.end_array();
  json.member("patched", finding.is_patched);
  json.member("inherent", finding.is_inherent);
  json.member("avoidable", finding.is_avoidable);
  json.member("lost_races", finding.lost_races);
  json.list("needs", finding.fix ? inputs_needed_by(*finding.fix) : std::vector<std::string>());
  text_or_null("cost", finding.fix ? cost_of(*finding.fix) : "");
  json.member("scenario", context.folder + finding.file);
  json.end_object();
}

// Each change once, with what it did wherever it was tried as a fix.
void write_tried_settings(JsonWriter& json, const sim::Audit& audit) {
  std::vector<std::pair<std::string, std::vector<std::string>>> rows;
  for (const sim::AuditFinding& finding : audit.findings) {
    if (!finding.fix || finding.fix->remedies.contains(sim::Remedy::more_brokers)) continue;
    const std::string setting = joined(changes_of(*finding.fix), ", ");
    auto row = std::find_if(rows.begin(), rows.end(), [&](const auto& one) { return one.first == setting; });
    if (row == rows.end()) row = rows.insert(row, {setting, {}});
    row->second.push_back("removes " + heading_of(finding) + ": " + subject_of(finding, audit));
  }
  for (const sim::ShorterTimeout& timeout : audit.timeouts) rows.emplace_back(timeout.setting, gains_of(timeout));
  json.begin_array();
  for (const auto& [setting, effects] : rows) {
    json.begin_object();
    json.member("setting", setting);
    json.list("effects", effects);
    json.end_object();
  }
  json.end_array();
}

}  // namespace

std::string json_of_audit(const sim::Audit& audit, const AuditContext& context) {
  std::string out;
  JsonWriter json(out, 4);
  json.begin_object();
  json.member("version", 1);
  json.member("answer", lacks_verdict(audit, context.rule) ? verdict_of(audit, context.rule) : answer_of(audit));
  json.member("verdict", verdict_of(audit, context.rule));
  const auto word_for = [&](sim::AuditRule rule) {
    const sim::Verdict verdict = audit_verdict(audit, rule);
    return verdict == sim::Verdict::passed ? "yes" : verdict == sim::Verdict::undecided ? "unknown" : "no";
  };
  json.member("passes", word_for(context.rule));
  json.list("tolerates", std::vector{word_for(1), word_for(2)});
  json.list("not_understood", audit.not_understood);
  json.list("files", audit.files);
  json.key("understood_command");
  audit.understood_command.empty() ? json.null() : json.value(audit.understood_command);
  json.list("known_bugs", audit.known_bugs);
  json.member("mode", audit.mode);
  json.member("kafka", audit.version);
  std::vector<std::string> assumptions = assumptions_of(audit, true);
  assumptions.insert(assumptions.end(), audit.not_understood.begin(), audit.not_understood.end());
  json.list("assumptions", assumptions);
  for (const auto& [name, findings] : {std::pair("findings", &audit.findings), std::pair("accepted", &audit.accepted),
                                       std::pair("advice", &audit.advice)}) {
    json.key(name);
    json.begin_array();
    for (const sim::AuditFinding& finding : *findings) write_audit_finding(json, finding, audit, context);
    json.end_array();
  }
  json.key("patch_command");
  audit.patch.empty() ? json.null() : json.value(context.patch_command);
  json.list("manual_steps", manual_steps(audit, SIZE_MAX));
  json.list("remarks", remarks_on(audit));
  json.member("markdown", markdown_of_audit(audit, context));
  json.member("runs", audit.runs);
  json.member("repair_us", audit.repair.us);
  json.key("kinds");
  json.begin_array();
  for (const sim::TopicKind& kind : audit.kinds) write_topic_kind(json, kind, context.folder);
  json.end_array();
  json.key("settings");
  write_tried_settings(json, audit);
  json.list("not_tried", audit.not_tried);
  json.end_object();
  return out + "\n";
}

}  // namespace reports
