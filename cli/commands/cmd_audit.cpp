#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/commands/searching.h"
#include "cli/output.h"
#include "cli/progress.h"
#include "reports/audit/audit_report.h"
#include "scenarios/audit/audit.h"

namespace cli {
namespace {

int audit_command(const SearchArguments& arguments) {
  int exit = kGood;
  const std::optional<Searched> searched = load_searched(arguments, exit);
  if (!searched) return exit;
  const sim::Plan& cluster = searched->plan;
  if (cluster.config.topics.empty()) {
    print_error("fencepost audit: this cluster has no topic, so nothing can be lost; add \"topics\" to it\n");
    return kBadScenario;
  }
  const std::optional<std::string> folder =
      made_folder(arguments.out.empty() ? searched->name + "-audit" : arguments.out);
  if (!folder) return kUsage;
  Progress progress(0);
  const sim::WorstOptions options{
      .repair = arguments.repair, .pairs = static_cast<std::size_t>(arguments.pairs), .jobs = arguments.run.jobs};
  const sim::Audit audit =
      scenarios::audit(cluster, searched->scenario, options, [&](std::size_t runs) { progress.add(runs, ""); });
  progress.clear();
  for (const sim::TopicKind& kind : audit.kinds) {
    for (const sim::AuditColumn& column : kind.columns) {
      for (const sim::AuditCell& cell : column.cells.each) {
        if (!cell.file.empty() && !put_scenario("audit", *folder + cell.file, cell.scenario)) return kUsage;
      }
    }
  }
  const bool is_json = arguments.run.format == Format::json;
  if (!print(is_json ? reports::json_of_audit(cluster, audit, *folder)
                     : reports::text_of_audit(cluster, audit, *folder, columns())))
    return kInternal;
  const bool loses =
      (arguments.tolerate == 1 && audit.now.lose_by_one > 0) || (arguments.tolerate == 2 && audit.now.lose_by_two > 0);
  return loses ? kRefuted : kGood;
}

constexpr const char* kAuditHelp = R"(
Tries every single failure, and the most dangerous pairs of failures, on each kind of topic in a
cluster. A table shows whether acknowledged records can be lost, how long writes are refused, and
how long a partition has no leader. Each answer names the failure and a scenario that reproduces it.
Below the table, the command shows what changed when it tried other settings.

If FILE is a scenario, the audit uses its cluster and ignores its clients, faults and expectations.
docs/search.md explains the table.

Examples:
  fencepost audit leader-crash
  fencepost audit --from kafka/*.properties --topics topics.txt --tolerate 1)";

void add_audit_options(Options& options, SearchArguments& audit) {
  Texts& texts = options.texts;
  add_one_run(options, audit.run);
  options.all.front().is_required = false;  // --from replaces FILE
  options.add({"--from", &audit.from, "FILE...",
               "the server.properties of the brokers and controllers, or their folder", FileKind::any});
  options.add(
      {"--topics", &audit.topics, "FILE", "with --from: the output of kafka-topics.sh --describe", FileKind::any});
  options.add({"--repair", &texts.repair, "TIME", "a failed machine returns after TIME (default 10m)"});
  options.add({"--pairs", &texts.pairs, "N", "try N pairs of failures on each kind of partition (default 100)"});
  options.add({"--tolerate", &texts.tolerate, "N", "exit with 10 if N failures (1 or 2) can lose acks=all records"});
  add_jobs(options, kSearchJobsAbout);
  options.add(
      {"--out,-o", &audit.out, "DIR", "write the scenarios to this folder (default NAME-audit)", FileKind::any});
  add_format(options);
}

Wrong read_audit(const Texts& texts, SearchArguments& audit) {
  std::erase(audit.run.files, "");
  if (audit.run.files.empty() == audit.from.empty()) return "give either a scenario or --from server.properties";
  if (audit.from.empty() && !audit.topics.empty()) return "--topics goes with --from server.properties";
  std::optional<model::Duration> repair;
  if (auto wrong = read_length("--repair", texts.repair, repair)) return wrong;
  audit.repair = repair.value_or(audit.repair);
  if (auto wrong = read_count("--pairs", texts.pairs, 1, 100'000, audit.pairs)) return wrong;
  if (auto wrong = read_count("--tolerate", texts.tolerate, 0, 2, audit.tolerate)) return wrong;
  return read_search(texts, audit);
}

}  // namespace

constexpr Command kAuditCommand = make_command<SearchArguments, add_audit_options, read_audit, audit_command>(
    {"audit", Task::check_a_cluster, "find the worst that one or two failures can do to a cluster", kAuditHelp});

}  // namespace cli
