#include <algorithm>
#include <optional>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/commands/event_name.h"
#include "cli/known_words.h"
#include "cli/load.h"
#include "cli/output.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "reports/why/why.h"
#include "sim/why/explain.h"
#include "sim/why/wrong_step.h"

namespace cli {
namespace {

struct WhyArguments {
  RunArguments run;             // has one file
  std::string event;            // number, fact, "fact:2", invariant, "violation"
  std::string format = "text";  // of why_formats()
};

const std::vector<std::string>& why_formats() {
  static const std::vector<std::string> kWords{"text", "mermaid", "dot", "json"};
  return kWords;
}

int refuse_question(const std::string& sentence) {
  std::string text;
  reports::append_wrapped(text, "fencepost why: " + sentence, 0, columns());
  print_error(text + "Try \"fencepost why --help\".\n");
  return kUsage;
}

// What went wrong: a broken invariant, or records that were lost, duplicated or reordered.
std::string default_event(const sim::CausalRun& run) {
  const auto& invariants = run.outcome.invariants;
  const bool is_broken = std::any_of(invariants.begin(), invariants.end(), [](const auto& row) { return row.broken; });
  if (is_broken) return "violation";
  if (!run.outcome.losses.empty()) return "record_lost";
  return run.outcome.misplaced.empty() ? "" : std::string(model::name_of(run.outcome.misplaced.front().fact));
}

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
  if (arguments.format == "mermaid") return print(reports::mermaid_of_why(plan, run, explanation)) ? kGood : kInternal;
  if (arguments.format == "dot") return print(reports::dot_of_why(plan, run, explanation)) ? kGood : kInternal;
  const sim::Finding& finding = named.asked.finding;
  const std::optional<sim::WrongStep> wrong =
      finding.kind == sim::Finding::Kind::breach ? sim::wrong_step_of(plan, run, finding.invariant) : std::nullopt;
  const reports::WhyOptions options{is_coloured(arguments.run.colour), columns(), named.question,
                                    finding.kind == sim::Finding::Kind::state, wrong ? &*wrong : nullptr};
  const std::string text = arguments.format == "json"
                               ? reports::json_of_why(plan, run, explanation, named.question, options.wrong_step)
                               : reports::text_of_why(plan, run, explanation, options);
  return print(text) ? kGood : kInternal;
}

constexpr const char* kWhyHelp = R"(
Explains one event of a run, step by step from the faults to the event. To find out which faults are
necessary, the command runs the scenario again without each of them. For a broken safety invariant,
the command first shows the step that made the state wrong.

EVENT has one of five forms.
  3130                the number of an event, as --trace prints it
  controller_elected  the last fact with this name; controller_elected:2 is the second one
  leader-complete     a broken invariant (fencepost describe invariants)
  violation           the first broken invariant
  'isr(t-0) at 12s'   a state at a given time

Without EVENT, the command explains the first broken invariant, or else the loss of records.

Examples:
  fencepost why zombie-controller controller_elected
  fencepost why zombie-controller 'leader(t-1) at 20s'
  fencepost why zombie-controller truncates --format mermaid
  fencepost why unclean-by-hand record_lost:1 --format dot)";

void add_why_options(Options& options, WhyArguments& why) {
  add_one_run(options, why.run);
  options.add({"EVENT", &why.event, "", "what to explain: an event number, a fact, an invariant or a state"}).choices =
      event_names();
  add_format(options, why_formats(), "text for people, mermaid or dot for a diagram, json for programs");
  add_colour(options);
}

Wrong read_why(const Texts& texts, WhyArguments& why) {
  if (auto wrong = read_runs(texts, why.run)) return wrong;
  why.format = texts.format;
  return choose("--format", why.format, why_formats());
}

}  // namespace

constexpr Command kWhyCommand = make_command<WhyArguments, add_why_options, read_why, why_command>(
    {"why", Task::investigate, "trace an event back to the faults that caused it", kWhyHelp});

}  // namespace cli
