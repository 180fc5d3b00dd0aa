#include "cli/commands/why_on_kafka.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "cli/commands/played_remedies.h"
#include "cli/kafka/kafka_plays.h"
#include "cli/kafka/kafka_run.h"
#include "cli/output.h"
#include "kafka/report/played_trace.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/plan/harm_expectations.h"
#include "scenarios/plan/kafka_only.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/record_guards.h"
#include "tools/remedies/explained_harms.h"

namespace cli {
namespace {

struct ExplainedPlay {
  scenarios::PlayEvidence evidence;
  std::string folder;
};

int refuse_event(const std::string& sentence) {
  print_error(reports::with_broken_lines("fencepost why: " + reports::one_line(sentence) + "\n", columns()));
  return kUsage;
}

bool names_invariant(const std::string& event) {
  return event == "violation" || scenarios::invariant_named(event).has_value();
}

// Keeps only the folder of the worst play.
int play_worst(KafkaCases& cases, const RehearseArguments& arguments, ExplainedPlay& worst) {
  const auto keep = [&](KafkaCase& one, const scenarios::PlayEvidence& evidence, const std::string& folder) {
    const JudgedPlay play = judge_kafka_play(one, evidence);
    add_kafka_play(one, play, evidence, folder);
    if (one.summary.worst_moment != play.moment) return false;
    std::error_code error;
    if (!worst.folder.empty()) std::filesystem::remove_all(worst.folder, error);
    worst = {evidence, folder};
    return true;
  };
  return play_kafka_cases(cases, arguments, {keep, [](KafkaCase&) { return true; }});
}

// Returns the broken invariant of that name, or else the earliest one.
const sim::Check* breach_for(const std::string& event, const scenarios::PlayEvidence& evidence) {
  if (!evidence.findings) return nullptr;
  const std::string& name = event.empty() || event == "violation" ? evidence.findings->first_broken : event;
  const std::vector<sim::Check>& checks = evidence.findings->invariants;
  const auto found = std::ranges::find(checks, name, &sim::Check::name);
  return found != checks.end() && found->state == sim::CheckState::broken ? &*found : nullptr;
}

int explain_breach(const Player& player, const reports::PlayedRun& run, const sim::Check& breach,
                   const reports::TextOptions& options) {
  const std::optional<scenarios::BreachTrace> trace =
      scenarios::read_breach_trace(explain_play(player, run.folder, breach.name));
  if (!trace) {
    print_error("fencepost why: the player cannot explain the play in " + reports::one_line(run.folder) + "\n");
    return exit_code(sim::kNoChecks);
  }
  return print(text_of_trace(run, breach, *trace, options)) ? kGood : kUsage;
}

// Each change costs a play, so only one harm gets remedies.
std::optional<std::size_t> played_harm(const std::string& event, const KafkaCase& one,
                                       const scenarios::PlayedImpact& played) {
  std::vector<std::size_t> harms;
  if (const std::optional<std::size_t> named = scenarios::find_harm(episode_name_of(event))) {
    harms = {*named};
  } else if (const auto limits = remedies::broken_limits(one.plan, one.summary.worst); !limits.empty()) {
    harms = {sim::limited_harm(*limits.front()).value_or(0)};
  } else {
    for (const sim::Episode& episode : remedies::explained_episodes(played.plan, played.outcome, ""))
      harms.push_back(static_cast<std::size_t>(episode.kind));
  }
  const auto found =
      std::ranges::find_if(harms, [&](std::size_t harm) { return played.outcome.impact.harms[harm].value != 0; });
  return found == harms.end() ? std::nullopt : std::optional(*found);
}

}  // namespace

int why_on_kafka(const WhyArguments& arguments) {
  const std::string& event = arguments.event;
  if (!event.empty() && !names_invariant(event) && !scenarios::find_harm(episode_name_of(event)))
    return refuse_event("with --on-kafka, the event is an invariant or a harm, and \"" + event + "\" is neither");
  KafkaCases cases = load_kafka_cases(arguments.kafka, arguments.run.files);
  if (cases.exit != kGood) return cases.exit;
  if (!are_all_playable(cases.all)) return kBadScenario;
  cases.player.keeps_disks = true;
  // Kafka takes locks while it logs a request, and each lock is a draw of such a play.
  if (!part_or_null(part_or_null(cases.all.front().origin, scenarios::kOnKafka), "delayed_threads").boolean)
    cases.player.logs.emplace_back("kafka.request.logger=DEBUG");
  ExplainedPlay worst;
  if (const int exit = play_worst(cases, arguments.kafka, worst); exit != kGood) return exit;
  KafkaCase& one = cases.all.front();
  conclude_case(one, arguments.kafka, "run");
  const reports::PlayedRun run = played_run_of(one.tested, worst.evidence, worst.folder, false);
  const reports::TextOptions options = text_options_of(arguments.run);
  if (const sim::Check* breach = breach_for(event, worst.evidence))
    return explain_breach(cases.player, run, *breach, options);
  if (names_invariant(event)) {
    return refuse_event(fmt::format("this play {}; its logs are in {}",
                                    event == "violation" ? "breaks no invariant" : "does not break " + event,
                                    worst.folder));
  }
  if (!print(text_of_played_run(one.plan, run, options))) return kUsage;
  if (arguments.has_no_remedies || !worst.evidence.impact) return kGood;
  const std::optional<std::size_t> harm = played_harm(event, one, *worst.evidence.impact);
  return harm ? play_remedies(arguments.kafka, one, *harm) : kGood;
}

}  // namespace cli
