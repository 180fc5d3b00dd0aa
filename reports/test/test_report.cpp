#include "reports/test/test_report.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/base/ensure.h"
#include "model/invariants/invariant.h"
#include "reports/run/harm_table.h"
#include "reports/run/impact_words.h"
#include "reports/run/limits.h"
#include "reports/run/moments.h"
#include "reports/run/settings.h"
#include "reports/run/verdict.h"
#include "reports/story/fault_words.h"
#include "reports/text/colour.h"
#include "reports/text/escape.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/checks.h"
#include "sim/run/exit_codes.h"

namespace reports {
namespace {

constexpr std::size_t kFileColumnsMax = 60;

using Places = std::vector<std::pair<std::int32_t, std::int32_t>>;

// The column of the next entry that begins on `line`; the lists of plan and file have the same order.
std::int32_t column_of(const Places& places, std::int32_t line, std::size_t& next) {
  for (std::size_t i = next; i < places.size(); ++i) {
    if (places[i].first != line) continue;
    next = i + 1;
    return places[i].second;
  }
  return line > 0 ? 1 : 0;
}

void fold(Check& check, Standing standing, std::uint64_t seed, std::string found) {
  const bool is_worse = standing > check.standing;
  const bool is_earlier = standing == check.standing && seed < check.seed;
  if (!is_worse && !is_earlier) return;
  check.standing = standing;
  check.seed = seed;
  check.found = std::move(found);
}

void fold_expectation(Check& check, const sim::Plan& plan, std::size_t row, const sim::Outcome& outcome) {
  const sim::ExpectationResult& result = outcome.expectations[row];
  const std::uint64_t seed = outcome.seed;
  if (!result.decided) {
    fold(check, Standing::idle, seed, undecided_text(plan, outcome, row));
  } else if (!result.met) {
    fold(check, Standing::failed, seed, result.found.empty() ? "none" : result.found);
  } else {
    fold(check, Standing::held, seed, result.found);
  }
}

void fold_fault(Check& check, const sim::Plan& plan, std::size_t row, const sim::Outcome& outcome) {
  const sim::RecordedFault* last = nullptr;
  bool acted = false;
  for (const sim::RecordedFault& fault : outcome.faults) {
    if (fault.applied.row != row || fault.applied.undo) continue;
    last = &fault;
    acted = acted || fault.effect.any();
  }
  const std::uint64_t seed = outcome.seed;
  if (acted) return fold(check, Standing::held, seed, "");
  if (last != nullptr) {
    return fold(check, Standing::idle, seed, "had no effect: " + idle_text(plan, last->applied));
  }
  fold(check, Standing::idle, seed, fmt::format("never happened: {}", absence_text(plan.faults[row])));
}

bool has_to_be_exposed(const sim::Plan& plan, std::size_t invariant) {
  return std::any_of(plan.exposes.begin(), plan.exposes.end(),
                     [&](model::InvariantId id) { return static_cast<std::size_t>(id) == invariant; });
}

void fold_invariant(Check& check, const sim::Plan& plan, std::size_t i, const sim::Outcome& outcome) {
  const sim::InvariantResult& result = outcome.invariants[i];
  const std::uint64_t seed = outcome.seed;
  if (!result.broken) {
    const Standing unexposed = has_to_be_exposed(plan, i) ? Standing::idle : Standing::skipped;
    check.is_suspended |= result.suspended;
    if (result.exposures > 0) return fold(check, Standing::held, seed, "");
    return fold(check, unexposed, seed, need_of(model::invariants()[i], plan, outcome));
  }
  const std::string where =
      result.breach.has_partition ? ", " + plan.config.name_of(result.breach.partition) : std::string();
  std::string found = fmt::format("at {} s{}: {}", seconds_text(result.at.us), where, result.breach.what);
  // An expected breach, or a known gap of that version of Kafka, is no failure.
  const bool may_break = is_expected(plan, i) || !result.promised;
  fold(check, may_break ? Standing::held : Standing::failed, seed, std::move(found));
}

// An invariant of the other mode is left out, unless the scenario exposes it.
bool is_checked(const sim::Plan& plan, std::size_t invariant) {
  return model::applies_to(model::invariants()[invariant], plan.config) || has_to_be_exposed(plan, invariant);
}

void fold_losses(TestedScenario& scenario, const sim::Outcome& outcome) {
  const std::int64_t lost = lost_with_reason(outcome), to_bugs = lost_to_bugs(outcome);
  scenario.most_to_bugs = std::max(scenario.most_to_bugs, to_bugs);
  scenario.most_by_design = std::max(scenario.most_by_design, lost - to_bugs);
  if (lost > 0 && !outcome.losses_are_expected) scenario.losses_are_expected = false;
  const bool is_earlier = lost == scenario.most_lost && outcome.seed < scenario.lost_seed;
  if (lost == 0 || (lost <= scenario.most_lost && !is_earlier)) return;
  scenario.most_lost = lost;
  scenario.lost_to_bugs = to_bugs;
  scenario.lost_seed = outcome.seed;
  scenario.settings_allow_it = settings_allow_losses(outcome);
}

void fold_harms(TestedScenario& scenario, const sim::Plan& plan, const sim::Outcome& outcome) {
  for (std::string& line : caveat_lines(plan, outcome)) scenario.caveats.insert(std::move(line));
  scenario.spread.add(outcome.seed, outcome.impact.harms);
  if (scenario.has_windows) scenario.moments.push_back(outcome.impact.harms);
  const auto is_milder = [](const std::vector<sim::Episode>& some, const std::vector<sim::Episode>& others) {
    return std::ranges::lexicographical_compare(some, others,
                                                [](const auto& a, const auto& b) { return sim::is_worse(b, a); });
  };
  std::vector<sim::Episode> harms = worst_harms(outcome.impact);
  if (outcome.seed < scenario.harm_seed ? is_milder(harms, scenario.harms) : !is_milder(scenario.harms, harms)) return;
  scenario.harms = std::move(harms);
  scenario.harm_seed = outcome.seed;
  scenario.harm_text = joined(harms_in_brief(plan, outcome, lost_with_reason(outcome)), " · ");
}

// A fault of the boot stands in no file, and comes before the faults of --fault.
bool is_written(const sim::Fault& fault) { return fault.line > 0 || fault.at.us >= 0; }

bool is_safety(const Check& check) { return model::find_invariant(check.text)->kind == model::InvariantKind::safety; }

bool is_single(const TestedScenario& scenario) { return scenario.first_seed == scenario.last_seed; }

std::size_t count(const TestedScenario& scenario, Check::Kind kind, bool only_held) {
  return static_cast<std::size_t>(std::count_if(
      scenario.checks.begin(), scenario.checks.end(),
      [&](const Check& check) { return check.kind == kind && (!only_held || check.standing == Standing::held); }));
}

std::size_t count_passed(const std::vector<TestedScenario>& scenarios) {
  return static_cast<std::size_t>(std::count_if(scenarios.begin(), scenarios.end(),
                                                [](const TestedScenario& scenario) { return is_good(scenario); }));
}

std::string place(const std::string& file, std::int32_t line) {
  return line > 0 ? fmt::format("{}:{}", one_line(file), line) : one_line(file);
}

std::string details(const TestedScenario& scenario) {
  std::string text;
  if (const std::string loss = loss_text(scenario); !loss.empty()) {
    text += fmt::format("  {}: {}\n", one_line(scenario.file), loss);
    if (!scenario.why_lost.empty()) text += fmt::format("  why: {}\n", one_line(scenario.why_lost));
  }
  if (scenario.moments.size() > 1) {
    text += fmt::format("  Tried {}. {}\n", counted(std::ssize(scenario.moments), "moment"),
                        range_sentences(scenario.moments));
  } else if (scenario.expects_harms && !is_single(scenario)) {
    text += text_of_spread(scenario.spread);
  }
  for (const std::string& caveat : scenario.caveats) text += "  " + one_line(caveat) + "\n";
  for (const FileProblem& problem : scenario.problems) text += text_of(problem, 2);
  for (const Check& check : scenario.checks) {
    if (is_good(check)) continue;
    text += fmt::format("  {}: {}\n", place(scenario.file, check.line), sentence_of(scenario, check));
  }
  if (!is_good(scenario) && !scenario.repeat.empty()) text += fmt::format("  again: {}\n", one_line(scenario.repeat));
  return text;
}

void write_invariant(JsonWriter& json, const Check& check) {
  json.begin_object();
  json.member("name", check.text);
  json.member("kind", is_safety(check) ? "safety" : "liveness");
  json.member("held", check.standing != Standing::failed);
  const bool is_exposed = check.standing == Standing::held || check.standing == Standing::failed;
  json.member("exposed", is_exposed);
  json.member("suspended", check.is_suspended);
  json.member("found", is_exposed ? check.found : "");
  json.member("seed", check.seed);
  json.end_object();
}

void write_check(JsonWriter& json, const Check& check) {
  if (check.kind == Check::Kind::invariant) return write_invariant(json, check);
  json.begin_object();
  json.member("text", check.text);
  json.member("line", check.line);
  json.member("column", check.column);
  if (check.kind == Check::Kind::expectation) {
    json.member("met", check.standing == Standing::held);
    json.member("decided", check.standing != Standing::idle);
  } else {
    json.member("effect", check.standing == Standing::held);
  }
  json.member("found", check.found);
  json.member("seed", check.seed);
  json.end_object();
}

void write_checks(JsonWriter& json, std::string_view key, const TestedScenario& scenario, Check::Kind kind) {
  json.key(key);
  json.begin_array();
  for (const Check& check : scenario.checks) {
    if (check.kind == kind) write_check(json, check);
  }
  json.end_array();
}

void write_scenario(JsonWriter& json, const TestedScenario& scenario) {
  json.begin_object();
  json.member("name", scenario.name);
  json.member("file", scenario.file);
  json.member("title", scenario.title);
  json.member("verdict", verdict_of(scenario));
  json.member("exit", exit_of(scenario));
  if (!scenario.is_bad) {
    json.key("seeds");
    json.raw(fmt::format("[{}, {}]", scenario.first_seed, scenario.last_seed));
    json.member("seed", scenario.verdict_seed);
    json.member("events", scenario.events);
    write_checks(json, "expectations", scenario, Check::Kind::expectation);
    json.list("dropped_expectations", scenario.dropped_expectations);
    write_checks(json, "faults", scenario, Check::Kind::fault);
    write_checks(json, "invariants", scenario, Check::Kind::invariant);
    json.key("lost");
    json.begin_object();
    json.member("records", scenario.most_lost);
    json.member("seed", scenario.lost_seed);
    json.end_object();
    json.member("losses_are_expected", scenario.most_lost > 0 && scenario.losses_are_expected);
    write_spread(json, scenario.spread);
    json.member("repeat", scenario.repeat);
  }
  write_problems(json, scenario.problems);
  json.end_object();
}

}  // namespace

TestedScenario scenario_of(const sim::Plan& plan, std::string file, const EntryPlaces& places) {
  TestedScenario scenario;
  scenario.file = std::move(file);
  scenario.title = plan.title;
  scenario.has_windows = sim::has_windows(plan);
  scenario.dropped_expectations = plan.notes.dropped_expectations;
  for (const std::string& line : note_lines(plan)) scenario.caveats.insert("note: " + line);
  std::size_t next = 0;
  for (const sim::Expectation& row : plan.expectations) {
    scenario.expects_harms |= row.form == sim::Expectation::Form::harm;
    Check check;
    check.text = row.text;
    check.line = row.line;
    check.column = column_of(places.expectations, row.line, next);
    scenario.checks.push_back(std::move(check));
  }
  next = 0;
  for (const sim::Fault& row : plan.faults) {
    if (!is_written(row)) continue;
    Check check;
    check.kind = Check::Kind::fault;
    check.text = row.text.empty() ? std::string(sim::name_of(row.kind)) : row.text;
    check.line = row.line;
    check.column = column_of(places.faults, row.line, next);
    scenario.checks.push_back(std::move(check));
  }
  for (std::size_t i = 0; i < model::invariants().size(); ++i) {
    if (!is_checked(plan, i)) continue;
    Check check;
    check.kind = Check::Kind::invariant;
    check.text = model::invariants()[i].name;
    for (std::size_t at = 0; at < std::min(plan.exposes.size(), places.exposes.size()); ++at) {
      if (static_cast<std::size_t>(plan.exposes[at]) != i) continue;
      check.line = places.exposes[at].first;
      check.column = places.exposes[at].second;
    }
    scenario.checks.push_back(std::move(check));
  }
  // Larger than every seed: the first outcome that agrees takes the place of this one.
  for (Check& check : scenario.checks) check.seed = UINT64_MAX;
  scenario.verdict_seed = UINT64_MAX;
  return scenario;
}

void add_outcome(TestedScenario& scenario, const sim::Plan& plan, const sim::Outcome& outcome) {
  ENSURE(outcome.expectations.size() == plan.expectations.size());
  std::size_t next = 0;
  for (; next < plan.expectations.size(); ++next) fold_expectation(scenario.checks[next], plan, next, outcome);
  for (std::size_t row = 0; row < plan.faults.size(); ++row) {
    if (is_written(plan.faults[row])) fold_fault(scenario.checks[next++], plan, row, outcome);
  }
  ENSURE(outcome.invariants.size() == model::invariants().size());
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    if (is_checked(plan, i)) fold_invariant(scenario.checks[next++], plan, i, outcome);
  }
  fold_losses(scenario, outcome);
  fold_harms(scenario, plan, outcome);
  const bool is_first = std::ranges::max(scenario.by_verdict) == 0;
  ++scenario.by_verdict[static_cast<std::size_t>(outcome.verdict)];
  scenario.events += outcome.events;
  const int difference = is_first ? 1 : severity_of(outcome.verdict) - severity_of(scenario.verdict);
  if (difference < 0 || (difference == 0 && outcome.seed >= scenario.verdict_seed)) return;
  scenario.verdict = outcome.verdict;
  scenario.verdict_seed = outcome.seed;
}

bool is_good(const Check& check) { return check.standing == Standing::held || check.standing == Standing::skipped; }
bool is_good(const TestedScenario& scenario) { return exit_of(scenario) == 0; }

int exit_of(const TestedScenario& scenario) {
  return scenario.is_bad ? sim::kBadScenario : sim::exit_code(scenario.verdict);
}

std::string_view word_of(const TestedScenario& scenario) {
  if (scenario.is_bad) return "BAD";
  return word_of(scenario.verdict, scenario.most_lost, scenario.losses_are_expected);
}

std::string_view verdict_of(const TestedScenario& scenario) {
  return scenario.is_bad ? "bad" : sim::name_of(scenario.verdict);
}

std::string figures_of(const TestedScenario& scenario) {
  if (scenario.is_bad) {
    return counted(static_cast<std::int64_t>(count_errors(scenario.problems)), "error") + ", not run";
  }
  std::vector<std::string> parts;
  if (severity_of(scenario.verdict) > severity_of(sim::Verdict::vacuous)) {
    parts.emplace_back(sim::name_of(scenario.verdict));
  }
  if (is_single(scenario)) {
    parts.push_back(fmt::format("seed {}", scenario.first_seed));
  } else {
    std::int64_t runs = 0;
    for (const std::int64_t count : scenario.by_verdict) runs += count;
    parts.push_back(fmt::format("{} of {} passed", grouped(static_cast<std::uint64_t>(scenario.by_verdict[0])),
                                counted(runs, "seed")));
  }
  const std::size_t all = count(scenario, Check::Kind::expectation, false);
  parts.push_back(all == 0 ? "no expectations"
                           : fmt::format("{} of {}", count(scenario, Check::Kind::expectation, true),
                                         counted(static_cast<std::int64_t>(all), "expectation")));
  const std::size_t exposed = count(scenario, Check::Kind::invariant, true);
  parts.push_back(counted(static_cast<std::int64_t>(exposed), "invariant") + " exercised");
  if (const auto suspended = std::ranges::count(scenario.checks, true, &Check::is_suspended); suspended > 0)
    parts.back() += fmt::format(", {} of them suspended by a gap", suspended);
  for (const FileProblem& problem : scenario.problems) {
    if (problem.code == "known-alarm") parts.push_back(problem.message);
  }
  if (scenario.most_to_bugs > 0) parts.push_back(bug_loss_text(scenario.most_to_bugs, scenario.most_to_bugs));
  if (scenario.most_by_design > 0) {
    parts.push_back(counted(scenario.most_by_design, "acknowledged record") + " lost by design");
  }
  if (!scenario.harm_text.empty())
    parts.push_back(scenario.harm_text + (is_single(scenario) ? "" : fmt::format(" (seed {})", scenario.harm_seed)));
  parts.push_back(grouped(scenario.events) + " events");
  return joined(parts, " · ");
}

std::string loss_text(const TestedScenario& scenario) {
  if (word_of(scenario) != "LOST") return "";
  const bool expects_something = count(scenario, Check::Kind::expectation, false) > 0;
  std::string text = scenario.lost_to_bugs > 0
                         ? bug_loss_text(scenario.most_lost, scenario.lost_to_bugs)
                         : fmt::format("{} lost, {}", counted(scenario.most_lost, "acknowledged record"),
                                       scenario.settings_allow_it ? "as the settings allow" : "by design");
  text += expects_something ? ", and no expectation names them" : ", and the scenario has no expectations";
  if (!is_single(scenario)) text += fmt::format(" (seed {})", scenario.lost_seed);
  return text;
}

std::string sentence_of(const TestedScenario& scenario, const Check& check) {
  std::string text;
  switch (check.kind) {
    case Check::Kind::expectation:
      text =
          fmt::format("expected {}; {}{}", check.text, check.standing == Standing::idle ? "" : "found: ", check.found);
      break;
    case Check::Kind::fault:
      text = fmt::format("\"{}\" {}", check.text, check.found);
      break;
    case Check::Kind::invariant: {
      const model::Invariant& row = *model::find_invariant(check.text);
      text = check.standing == Standing::failed
                 ? fmt::format("{} {} {}. {}", row.name, is_safety(check) ? "violated" : "not met", check.found,
                               row.statement)
                 : fmt::format("{} was never exercised; needed: {}", row.name, check.found);
      break;
    }
  }
  if (!is_single(scenario) && check.standing != Standing::skipped) text += fmt::format(" (seed {})", check.seed);
  return one_line(text);
}

std::string text_of_totals(const std::vector<TestedScenario>& scenarios) {
  const std::size_t passed = count_passed(scenarios);
  std::int64_t findings = 0;
  for (const TestedScenario& scenario : scenarios) findings += std::ssize(scenario.findings);
  return fmt::format("{} passed, {} failed{}", passed, scenarios.size() - passed,
                     findings == 0 ? "" : ", " + counted(findings, "finding"));
}

std::string text_of_test(const std::vector<TestedScenario>& scenarios, bool colour, bool omits_passes) {
  std::size_t width = 0, file_width = 0;
  for (const TestedScenario& scenario : scenarios) {
    width = std::max(width, word_of(scenario).size());
    // A path that is longer than usual moves its own figures only.
    const std::size_t columns = width_of(one_line(scenario.file));
    if (columns <= kFileColumnsMax) file_width = std::max(file_width, columns);
  }
  std::string text;
  for (const TestedScenario& scenario : scenarios) {
    const std::string_view word = word_of(scenario);
    if (omits_passes && word == "PASS" && scenario.caveats.empty()) continue;
    const std::string file = one_line(scenario.file);
    const std::size_t blanks = file_width - std::min(file_width, width_of(file));
    text += fmt::format("{}{:{}}  {}{:{}}  {}\n", paint(word, ink_of_word(word), colour), "", width - word.size(), file,
                        "", blanks, paint(figures_of(scenario), Ink::dim, colour));
    text += details(scenario);
  }
  return text + text_of_totals(scenarios) + "\n";
}

std::string json_of_test(const std::vector<TestedScenario>& scenarios) {
  std::string out;
  JsonWriter json(out, 4);
  json.begin_object();
  json.member("version", 1);
  json.key("scenarios");
  json.begin_array();
  for (const TestedScenario& scenario : scenarios) write_scenario(json, scenario);
  json.end_array();
  const std::size_t passed = count_passed(scenarios);
  json.member("passed", passed);
  json.member("failed", scenarios.size() - passed);
  json.key("findings");
  json.begin_array();
  for (const TestedScenario& scenario : scenarios) {
    for (const GateFinding& finding : scenario.findings) {
      json.begin_object();
      json.member("scenario", finding.file);
      json.member("invariant", finding.invariant);
      json.member("sentence", finding.sentence);
      json.member("runs", finding.runs);
      json.end_object();
    }
  }
  json.end_array();
  json.end_object();
  return out;
}

}  // namespace reports
