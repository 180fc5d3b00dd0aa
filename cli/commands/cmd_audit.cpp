#include "cli/commands/commands.h"
#include "cli/commands/searching.h"
#include "cli/output.h"
#include "cli/progress.h"
#include "reports/audit/audit_report.h"
#include "scenarios/audit/audit.h"

namespace cli {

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

}  // namespace cli
