#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/output.h"
#include "reports/why/diff.h"

namespace cli {

int diff_command(const DiffArguments& arguments) {
  const LoadedPlans a = load_plans(arguments.a);
  if (a.exit != kGood) return a.exit;
  const LoadedPlans b = load_plans(arguments.b);
  if (b.exit != kGood) return b.exit;
  reports::Diff diff = reports::diff_of(a.plans.front().plan, b.plans.front().plan);
  // The changes may be the only difference between the two sides.
  diff.a.name += changes_of(arguments.a);
  diff.b.name += changes_of(arguments.b);
  const bool is_json = arguments.format == Format::json;
  return print(is_json ? reports::json_of_diff(diff)
                       : reports::text_of_diff(diff, is_coloured(arguments.a.colour), columns()))
             ? kGood
             : kInternal;
}

}  // namespace cli
