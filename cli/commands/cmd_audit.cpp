#include "cli/arguments/shared_options.h"
#include "cli/commands/audit_folder.h"
#include "cli/commands/audit_input.h"
#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/output.h"
#include "tools/audit/report/audit_report.h"
#include "tools/audit/report/finding_words.h"

namespace cli {
namespace {

const std::vector<std::string>& audit_formats() {
  static const std::vector<std::string> formats{"text", "json", "markdown"};
  return formats;
}

std::string audit_output(const sim::Audit& audit, const reports::AuditContext& context, const RunArguments& run) {
  if (run.format == Format::json) return reports::json_of_audit(audit, context);
  if (run.format == Format::markdown) return reports::markdown_of_audit(audit, context);
  return run.verbose ? reports::whole_text_of_audit(audit, context, columns())
                     : reports::text_of_audit(audit, context, columns());
}

void print_preview(const sim::Audit& preview) {
  for (const sim::AuditFinding& finding : preview.findings)
    print_error("found so far: " + reports::heading_of(finding) + ": " + reports::subject_of(finding, preview) + "\n");
}

CommandResult audit_command(const AuditArguments& arguments) {
  const RunArguments& run = arguments.search.run;
  int exit = kGood;
  AuditFolder folder(arguments);
  const std::optional<std::vector<std::string>> files = folder.gather_files(exit);
  if (!files) return exit;
  const std::optional<scenarios::AuditInput> input = load_audit_input(arguments, *files, exit);
  if (!input) return exit;
  if (!folder.claim(*input)) return kUsage;
  const sim::WorstOptions options{
      .repair = arguments.repair, .pairs = static_cast<std::size_t>(arguments.pairs), .jobs = run.jobs};
  if (shows_wall_clock(false) && input->knowledge.not_understood.empty())
    print_preview(scenarios::preview_audit(*input, options));
  sim::Audit audit = scenarios::audit(*input, options);
  reports::AuditContext context{run.program, "", connection_of(arguments.collect), shell_word, arguments.rule};
  if (!folder.save(audit, context)) return kUsage;
  if (!print(audit_output(audit, context, run))) return kUsage;
  return checks_of(audit, arguments.rule);
}

constexpr const char* kAuditHelp = R"(
Tries every single failure, and the most dangerous pairs of failures, on each kind of topic in a
cluster. It reports where acknowledged records can be lost and where writes stop. Each finding has
a cause, a scenario that reproduces it, and a fix that removed it when the audit tried that fix.
Where the input leaves something open, the audit tries the plausible cases and reports the worst.

The exit code is 10 if a harm is avoidable: it disappears with Kafka's default timeouts, three
replicas, a minimum of 2, acks=all, clean elections and persistent disks, as far as the machines
allow. It is 12 if input that matters was not understood.

--from recognises each file by its content: server.properties, the output of Kafka's tools and of
kcat, a server log, Docker Compose, Strimzi, and a producer's properties. --bootstrap-server asks a
running cluster with Kafka's own read-only tools. If FILE is a scenario, the audit uses its cluster
and ignores its clients, faults and expectations. docs/guide/audit.md explains the results.

Examples:
  fencepost audit leader-crash
  fencepost audit --from kafka/*.properties --topics topics.txt)";

void add_audit_options(Options& options, AuditArguments& audit) {
  Texts& texts = options.texts;
  add_one_run(options, audit.search.run);
  // The audit chooses its own faults and clients.
  for (const char* name : {"--fault", "--rate", "--consumers", "--until", "--shift-writes"})
    std::erase_if(options.all, [&](const Option& option) { return option.names == name; });
  add_collect_options(options, audit.collect);
  options.add({"--controller-racks", &audit.controller_racks, "A,B,C", "the rack of each dedicated controller"});
  options.add({"--repair", &texts.repair, "TIME", "a failed machine returns after TIME (default 10m)"});
  options.add({"--pairs", &texts.pairs, "N", "try N pairs of failures on each kind of partition (default 100)"});
  options.add({"--tolerate", &texts.tolerate, "N", "fail only if N failures (0 to 2) can lose records or stop writes"});
  options.add({"--accept", &audit.accept, "TOPIC", "accept the risks of these topics (a glob); can be repeated"});
  add_jobs(options, kSearchJobsAbout);
  options.add({"--out,-o", &audit.search.out, "DIR", "write scenarios and fixes to this folder (default NAME-audit)",
               FileKind::any});
  add_format(options, audit_formats(), "text for people, json for programs, markdown for a pull request");
  options.add({"--verbose,-v", &audit.search.run.verbose, "", "print every finding in full, and the table"});
}

Wrong read_audit(const Texts& texts, AuditArguments& audit) {
  RunArguments& run = audit.search.run;
  std::erase(run.files, "");
  if (auto wrong = read_collect(audit.collect)) return wrong;
  const bool has_cluster = run.has_cluster_files() || !audit.collect.bootstrap_server.empty();
  const scenarios::ScenarioEdits layout{.brokers = run.edits.brokers,
                                        .replicas = run.edits.replicas,
                                        .racks = run.edits.racks,
                                        .client_version = run.edits.client_version};
  if (has_cluster && run.edits != layout)
    return "only --brokers, --replicas, --racks, --client-version and --set change an audited cluster; save other "
           "changes with new, and audit that file";
  if (run.files.empty() && !has_cluster && run.edits.any()) run.files.emplace_back();
  if (run.files.empty() != has_cluster) return "give either a scenario or --from, --topics or --bootstrap-server";
  std::optional<model::Duration> repair;
  if (auto wrong = read_length("--repair", texts.repair, repair)) return wrong;
  audit.repair = repair.value_or(audit.repair);
  if (auto wrong = read_count("--pairs", texts.pairs, 1, 100'000, audit.pairs)) return wrong;
  if (!texts.tolerate.empty()) {
    if (auto wrong = read_count("--tolerate", texts.tolerate, 0, 2, audit.rule.emplace())) return wrong;
  }
  return read_search_with(audit_formats(), texts, audit.search);
}

}  // namespace

constexpr Command kAuditCommand = make_command<AuditArguments, add_audit_options, read_audit, audit_command>(
    {"audit", Task::check_a_cluster, "find the worst that one or two failures can do to a cluster", kAuditHelp});

}  // namespace cli
