#include "cli/commands/protocol_gate.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <utility>

#include "cli/commands/baseline.h"
#include "cli/commands/gate_recordings.h"
#include "cli/commands/gate_search.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "reports/text/words.h"
#include "scenarios/plan/own_invariants.h"
#include "scenarios/write/shrink.h"
#include "scenarios/write/writer.h"
#include "sim/run/event_limit.h"

namespace cli {
namespace {

constexpr const char* kFindingsStage = "saved findings";
// A defect can make a run a thousand times longer. A test keeps the program's own scenarios below a quarter of this.
constexpr std::uint64_t kStoredEventsMost = 1'000'000;
// A harmless edit moves the steps that a saved finding aims at, and another seed often meets them again.
constexpr std::uint64_t kRenewalSeeds = 200;
// docs/evidence/ says what these find. A commit that changes them says why.
constexpr std::uint64_t kGateSeed = 1;
constexpr int kGateRuns = 25'000;

struct GateElection {
  const char *scenario, *version;
};
// Without pre-votes, both followers become candidates at once, so the last election is contested.
constexpr auto kGateElections = std::to_array<GateElection>({{"election-of-controller", ""},
                                                             {"election-of-partition-leader", ""},
                                                             {"election-of-controller", "2.6"},
                                                             {"election-of-quorum-leader", ""},
                                                             {"election-of-quorum-leader", "3.9"}});

// Reports for CI show the warning beside the search.
void add_warning(reports::TestedScenario& search, const std::string& code, const std::string& message) {
  search.problems.push_back({.is_warning = true, .code = code, .message = message, .hint = "", .text = message});
}

// Reports show a search, or a check across all stages, like a scenario with one run.
reports::TestedScenario gate_entry(std::string file, std::string name, std::vector<sim::Check> checks,
                                   std::uint64_t seed) {
  reports::TestedScenario scenario{std::move(file), std::move(name)};
  sim::Outcome outcome;
  const sim::Verdict verdict = outcome.verdict = sim::verdict_of(checks);
  scenario.decided_by = deciding_check(checks);
  outcome.checks = std::move(checks);
  add_run(scenario.summary, {{seed}, verdict}, std::move(outcome));
  return scenario;
}

reports::TestedScenario passed_search(const std::string& name, const GateSearch& search, std::uint64_t seed) {
  std::vector<sim::Check> checks;
  for (const auto& [invariant, runs] : search.coverage.invariants) {
    const model::Invariant* row = model::find_invariant(invariant);
    if (row == nullptr && runs.exercised == 0) continue;
    checks.push_back({.subject = row == nullptr ? sim::Check::Subject::expectation : sim::Check::Subject::invariant,
                      .row = row == nullptr ? 0 : static_cast<std::size_t>(model::id_of(*row)),
                      .name = invariant,
                      .state = runs.exercised > 0 ? sim::CheckState::held : sim::CheckState::undecided,
                      .is_required = false,
                      .is_suspended = runs.suspended > 0});
  }
  reports::TestedScenario scenario = gate_entry(name, name, std::move(checks), seed);
  scenario.summary.events = search.events;
  return scenario;
}

// Each stage returns whether the gate goes on.
struct GateStages {
  const RunArguments& run;
  const GateOptions& options;
  const TestFiles& test;
  std::uint64_t events_most = 0;
  GateResult result{};
  bool has_failed = false;

  void show(const std::string& text) const {
    if (options.shows_stages) print(text);
  }

  bool fail(const std::string& stage, const reports::TestedScenario& scenario) {
    has_failed = true;
    result.scenarios.push_back(scenario);
    const std::string text = reports::text_of_test({scenario}, is_coloured(run.colour), columns());
    show("FAIL  " + stage + "\n\n" + text.substr(0, text.rfind(reports::text_of_totals({scenario}))));
    return false;
  }

  // Returns the saved file, or "". An unmet expectation would stay unmet without the faults that it is about, so only a
  // breach is shrunk.
  std::string shrink_failure(const reports::TestedScenario& failed) const {
    if (failed.is_bad() || (events_most > 0 && failed.summary.events >= events_most)) return "";
    SearchArguments arguments;
    arguments.run = run;
    arguments.run.files = {failed.file};
    arguments.run.seed = failed.summary.worst_moment.seed;
    int exit = kGood;
    std::optional<Searched> searched = load_searched(arguments, exit, SearchedEnd::of_story);
    if (!searched) return "";
    extend_to_breach(*searched);
    // Past its end, the run had no new records. With them, a defect may keep it from ever ending.
    if (events_most > 0 && std::holds_alternative<sim::Time>(sim::run_within(events_most, searched->plan, {})))
      return "";
    const auto small = scenarios::shrink(searched->scenario, {}, scenarios::Shrinks::cluster,
                                         scenarios::FaultsAre::kept, 0, {}, scenarios::ShrinkEffort::fixed);
    if (!small) return "";
    const std::string text = scenarios::file_text(*small);
    std::string name = scenarios::file_name_for(small->reached.cause, text);
    return put_finding("test", kGateFolder, name, text) ? kGateFolder + name : "";
  }

  bool fail_scenario(const std::string& stage, reports::TestedScenario failed) {
    const std::string shrunk = shrink_failure(failed);
    // Outside the gate, only the saved file checks the timeouts.
    const auto is_mistimed = [](const sim::Check& check) {
      return check.name == model::kTimeoutsKept && check.state == sim::CheckState::broken;
    };
    if (!shrunk.empty() && model::has_any(failed.summary.checks, is_mistimed))
      failed.repeat = shell_word(run.program) + " run " + shrunk;
    fail(stage, failed);
    if (!shrunk.empty()) show("shrunk: " + shell_word(run.program) + " why " + shrunk + "\n");
    return false;
  }

  // Returns the run of the first seed that exercises a saved finding, if there is one.
  std::optional<reports::TestedScenario> renewed(const std::string& file) const {
    RunArguments other = run;
    for (std::uint64_t seed = 1; seed <= kRenewalSeeds; ++seed) {
      other.seed = seed;
      const auto tested = test(other, {file}, events_most);
      if (tested && verdict_of(tested->front().decided_by) != sim::Verdict::undecided) return tested->front();
    }
    return std::nullopt;
  }

  bool scenarios_pass(const std::string& stage, const std::vector<std::string>& files) {
    RunArguments own_seeds = run;
    own_seeds.seed.reset();
    std::int64_t passed = 0;
    // A defect can make runs very slow, so the gate does not wait for the rest of the stage.
    constexpr std::ptrdiff_t kAtOnce = 4;
    for (auto next = files.begin(); next != files.end();) {
      const auto first = std::exchange(next, next + std::min(kAtOnce, files.end() - next));
      const auto tested = test(own_seeds, {first, next}, events_most);
      if (!tested) return false;
      for (const reports::TestedScenario& one : *tested) {
        const bool is_stale = stage == kFindingsStage && verdict_of(one.decided_by) == sim::Verdict::undecided;
        const std::optional<reports::TestedScenario> decided = is_stale ? renewed(one.file) : one;
        if (!decided) {
          result.stale_findings.push_back(one.name);
          show(fmt::format("UNDECIDED  {} is stale, also with {} other seeds\n", one.name, kRenewalSeeds));
          continue;
        }
        if (!reports::is_good(*decided)) return fail_scenario(stage, *decided);
        result.scenarios.push_back(*decided);
        ++passed;
      }
    }
    show(fmt::format("PASS  {}: {}\n", stage, reports::counted(passed, "scenario")));
    return true;
  }

  bool recordings_pass() {
    const std::string stage = "recordings of real clusters";
    const std::optional<GateReplays> replays = replay_recordings(run.defects);
    if (!replays) return false;
    sim::Check check{sim::Check::Subject::expectation, 0, "a seed that reproduces the recording",
                     sim::CheckState::held};
    if (replays->refuted.empty()) {
      result.scenarios.push_back(gate_entry(stage, stage, {check}, 1));
      show(fmt::format("PASS  {}: {}\n", stage, reports::counted(replays->reproduced, "recording")));
      return true;
    }
    check.state = sim::CheckState::broken;
    check.reason = fmt::format("none among {}; {}", kGateReplaySeeds, replays->difference);
    reports::TestedScenario refuted = gate_entry(replays->refuted, stage, {check}, 1);
    refuted.repeat = shell_word(run.program) + " conform " + shell_word(replays->refuted);
    for (const std::string& defect : run.defects) refuted.repeat += " --defect " + defect;
    return fail(stage, refuted);
  }

  bool folder_passes(const std::string& stage, const std::string& folder) {
    const Found found = folder.empty() ? Found{} : find_scenarios({folder});
    if (found.files.empty()) print_error("fencepost test: the installation lacks the " + stage + "\n");
    return !found.files.empty() && scenarios_pass(stage, found.files);
  }

  bool has_baseline() const { return !options.baseline.empty() || (!run.defects.empty() && !options.has_no_baseline); }

  void fail_search(const std::string& stage, const GateFailure& failure) {
    RunArguments plain;  // the file has the defects and the invariants
    plain.program = run.program;
    const auto tested = test(plain, {failure.file}, 0);
    ENSURE(tested && !reports::is_good(tested->front()));
    reports::TestedScenario shrunk = tested.value().front();
    shrunk.problems.clear();  // advice on how to write a generated file would only hide the failure
    fail(fmt::format("{}: schedule {}, shrunk", stage, failure.run), shrunk);
    show(failure.reason + "\n");
    if (!failure.needs_baseline) return;
    const std::string hint = "--baseline PROGRAM shows whether an earlier build has this failure too.";
    show(hint + "\n");
    add_warning(result.scenarios.back(), "no-baseline", failure.reason + " " + hint);
  }

  bool search_passes(const std::string& stage, FindArguments find) {
    find.search.baseline = options.baseline;
    const std::optional<GateSearch> search = run_gate_search(find, has_baseline());
    if (!search) return false;
    for (const reports::GateFinding& finding : search->findings)
      show(fmt::format("FINDING  {}\n  {} why {}\n", finding.sentence, shell_word(run.program), finding.file));
    if (search->failure) {
      fail_search(stage, *search->failure);
    } else {
      result.scenarios.push_back(passed_search(stage, *search, find.search.run.seed.value_or(1)));
      show(fmt::format("PASS  {}: {}\n", stage, reports::counted(search->coverage.runs, "schedule")));
      if (!search->findings.empty()) {
        show(has_baseline() ? "KNOWN  The baseline has each finding too.\n"
                            : "Without a baseline, only the strict tier fails. --baseline PROGRAM shows whether a "
                              "finding is new.\n");
      }
    }
    result.scenarios.back().findings = search->findings;
    for (const reports::GateFinding& finding : search->findings)
      add_warning(result.scenarios.back(), "known-alarm", finding.file + ": " + finding.sentence);
    return !search->failure;
  }

  bool election_passes(const GateElection& election) {
    FindArguments find{.search = {}, .is_exhaustive = true};
    RunArguments& own = find.search.run = run;
    own.files = {built_in_folder("library") + "/" + election.scenario + ".json"};
    own.version = election.version;
    find.search.failures = 1;
    const std::string variant = own.version.empty() ? "" : ", Kafka " + own.version;
    return search_passes("every fault in " + (election.scenario + variant), find);
  }

  bool random_runs_pass() {
    FindArguments find;
    find.search.run = run;
    find.search.run.seed = run.seed.value_or(kGateSeed);
    find.search.failures = kRandomFailures;
    find.search.runs = kGateRuns;
    return search_passes("random clusters", find);
  }

  // A rule that checks nothing must not pass.
  void demand_own_invariants() {
    for (const std::string& name : scenarios::names_of_invariants(run.invariants_text)) {
      const auto is_exercise = [&](const sim::Check& check) {
        return check.state != sim::CheckState::undecided && (check.name == name || check.name.starts_with(name + ": "));
      };
      const auto exercises = [&](const reports::TestedScenario& one) {
        return model::has_any(one.summary.checks, is_exercise);
      };
      if (model::has_any(result.scenarios, exercises)) continue;
      const sim::Check idle{
          sim::Check::Subject::expectation,  0, name, sim::CheckState::undecided, "no run exercised it",
          "check its fact, nodes and topics"};
      result.scenarios.push_back(gate_entry(run.invariants, name, {idle}, 0));
      show("UNDECIDED  No run exercised your invariant " + name + ". Check its fact, nodes and topics.\n");
    }
  }
};

// Returns a line that names the invariants whose precondition occurred in no stage, or an empty text.
std::string unexercised_in(const std::vector<reports::TestedScenario>& scenarios) {
  std::map<std::string, bool> is_exercised;
  for (const reports::TestedScenario& scenario : scenarios) {
    for (const sim::Check& check : scenario.summary.checks) {
      if (check.subject == sim::Check::Subject::invariant)
        is_exercised[check.name] |= check.state != sim::CheckState::undecided;
    }
  }
  std::vector<std::string> names;
  for (const auto& [name, is_so] : is_exercised) {
    if (!is_so) names.push_back(name);
  }
  return names.empty() ? "" : "never exercised: " + reports::listed(names) + "\n";
}

}  // namespace

std::optional<GateResult> run_gate(RunArguments run, const GateOptions& options,
                                   const std::vector<std::string>& own_files, const TestFiles& test) {
  run.files.clear();
  run.shared_defects = run.defects.size();  // a defect of one mode is no mistake in scenarios of the other
  if (!options.baseline.empty() && !Baseline(options.baseline, kGateFolder).works()) return std::nullopt;
  std::error_code error;
  const bool had_folder = std::filesystem::exists(kGateFolder, error);
  // The scenarios that come with the program show what Kafka can do wrong, so the user's invariants do not apply there.
  RunArguments built_in = run;
  built_in.invariants.clear();
  GateStages first{built_in, options, test, kStoredEventsMost};
  bool goes_on = first.folder_passes("library", built_in_folder("library")) &&
                 first.folder_passes("history", built_in_folder("history")) &&
                 first.folder_passes(kFindingsStage, built_in_folder("findings"));
  GateStages stages{run, options, test, 0, std::move(first.result), first.has_failed};
  goes_on = goes_on && (own_files.empty() || stages.scenarios_pass("your scenarios", own_files));
  for (const GateElection& election : kGateElections) goes_on = goes_on && stages.election_passes(election);
  goes_on = goes_on && stages.random_runs_pass() && stages.recordings_pass();
  if (!had_folder) std::filesystem::remove(kGateFolder, error);  // only if it is empty
  if (!goes_on && !stages.has_failed) return std::nullopt;
  if (goes_on) stages.demand_own_invariants();
  if (goes_on) stages.result.text += unexercised_in(stages.result.scenarios);
  const std::vector<std::string>& stale = stages.result.stale_findings;
  for (const std::string& name : stale)
    add_warning(stages.result.scenarios.back(), "stale-finding", "No seed exercises the saved finding " + name + ".");
  stages.result.text += reports::text_of_totals(stages.result.scenarios);
  stages.result.text += stale.empty() ? "\n" : fmt::format(", {} stale\n", stale.size());
  return std::move(stages.result);
}

}  // namespace cli
