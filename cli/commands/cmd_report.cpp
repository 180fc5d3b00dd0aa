#include <fmt/format.h>

#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/standard_input.h"
#include "cli/targets.h"
#include "reports/page/page.h"
#include "reports/text/words.h"

namespace cli {

int report_command(const ReportArguments& arguments) {
  const LoadedPlans loaded = load_plans(arguments.run);
  if (loaded.exit != kGood) return loaded.exit;
  const LoadedPlan& one = loaded.plans.front();
  // In the working directory, not beside the scenario: a library may be read-only.
  const std::string name = one.path == kStandardInput ? "standard-input" : name_of(one.plan.file);
  const std::string out = arguments.out.empty() ? name + ".html" : arguments.out;
  if (!may_write("report", out, arguments.run.files)) return kUsage;
  const std::string repeat = repeat_command(arguments.run, "run", one.path, one.plan.seed);
  const reports::Page page = reports::page_of(one.plan, repeat);
  if (out == "-") return print(page.html) ? kGood : kInternal;
  if (!write_file(out, page.html)) return kUsage;
  const bool has_passed = page.outcome.verdict == sim::Verdict::passed;
  return print(fmt::format("{}  {}  {} events, {} KB; open it in a browser\n", out,
                           has_passed ? "PASS" : "FAIL (" + std::string(sim::name_of(page.outcome.verdict)) + ")",
                           reports::grouped(page.outcome.events), reports::grouped(page.html.size() / 1024)))
             ? kGood
             : kInternal;
}

}  // namespace cli
