#include <algorithm>

#include "cli/commands/commands.h"
#include "cli/commands/event_name.h"
#include "cli/load.h"
#include "cli/output.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "reports/why/why.h"
#include "sim/why/explain.h"

namespace cli {
namespace {

int refuse_question(const std::string& sentence) {
  std::string text;
  reports::append_wrapped(text, "fencepost why: " + sentence, 0, columns());
  print_error(text + "Try \"fencepost why --help\".\n");
  return kUsage;
}

// What went wrong: a broken invariant, or records that were lost by design.
std::string default_event(const sim::CausalRun& run) {
  const auto& invariants = run.outcome.invariants;
  const bool is_broken = std::any_of(invariants.begin(), invariants.end(), [](const auto& row) { return row.broken; });
  return is_broken ? "violation" : run.outcome.losses.empty() ? "" : "record_lost";
}

}  // namespace

int why_command(const WhyArguments& arguments) {
  LoadedPlans loaded = load_plans(arguments.run);
  if (loaded.exit != kGood) return loaded.exit;
  const sim::Plan& plan = loaded.plans.front().plan;
  const sim::CausalRun run = sim::run_with_causes(plan);
  const std::string event = arguments.event.empty() ? default_event(run) : arguments.event;
  if (event.empty()) {
    return refuse_question("which EVENT? Every invariant held and no record was lost; the facts of this run are: " +
                           reports::joined(told_facts(run), ", "));
  }
  const NamedEvent named = find_event(plan, run, event);
  if (named.question.empty()) return refuse_question(named.wrong);
  const sim::Explanation explanation = sim::explain(plan, run, named.asked);
  const bool is_state = named.asked.finding.kind == sim::Finding::Kind::state;
  const reports::WhyOptions options{is_coloured(arguments.run.colour), columns(), named.question, is_state};
  const std::string text = arguments.format == "mermaid" ? reports::mermaid_of_why(plan, run, explanation)
                           : arguments.format == "dot"   ? reports::dot_of_why(plan, run, explanation)
                           : arguments.format == "json"  ? reports::json_of_why(plan, run, explanation, named.question)
                                                         : reports::text_of_why(plan, run, explanation, options);
  return print(text) ? kGood : kInternal;
}

}  // namespace cli
