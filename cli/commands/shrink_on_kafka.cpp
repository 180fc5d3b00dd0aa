#include "cli/commands/shrink_on_kafka.h"

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/commands/searching.h"
#include "cli/kafka/kafka_search.h"
#include "cli/kafka/kafka_shrinking.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/standard_input.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/write/writer.h"

namespace cli {
namespace {

constexpr ShrinkingBudget kBudgetOfShrink{.plays = 40, .switches = 4'000'000};

// The "note" of an episode's first fault says how that episode can start alone, and a plan does not keep notes.
scenarios::Value with_episode_notes(scenarios::Value scenario, const RunArguments& run) {
  const scenarios::Value file =
      scenarios::edited_scenario(base_text(run.files.front(), run).value.value_or("{}"), load_options(run));
  const std::vector<scenarios::Value>& written = part_or_null(file, "faults").items;
  std::vector<scenarios::Value>& faults = member_in(scenario, "faults").items;
  for (std::size_t i = 0; i < faults.size() && faults.size() == written.size(); ++i) {
    if (const scenarios::Value* note = written[i].find("note")) member_in(faults[i], "note") = *note;
  }
  return scenario;
}

std::string failure_of(const scenarios::SearchedPlay& play) {
  return play.breach ? play.breach->sentence : "The play meets Kafka's documented bug " + play.known;
}

bool is_same_failure(const scenarios::SearchedPlay& one, const scenarios::SearchedPlay& other) {
  if (!one.breach || !other.breach) return !one.breach && !other.breach && one.known == other.known;
  return one.breach->cause == other.breach->cause && one.breach->kafka.exception == other.breach->kafka.exception;
}

std::vector<std::string> fault_lines_of(const scenarios::Value& scenario) {
  const std::optional<sim::Plan> plan = plan_of_tree(scenario);
  return plan ? scenarios::fault_lines(*plan) : std::vector<std::string>();
}

std::string played_size(const scenarios::Value& scenario) {
  return fmt::format("{}, {}, {}", reports::counted(std::ssize(fault_lines_of(scenario)), "fault"),
                     reports::counted(std::ssize(part_or_null(scenario, "clients").items), "client"),
                     part_or_null(scenario, "until").text);
}

int report_smallest(const PreparedSearch& prepared, const scenarios::Value& before,
                    const scenarios::SearchedPlay& smallest, const ShrinkingResult& result) {
  const SearchArguments& search = prepared.search;
  const std::string title = smallest.breach ? "Kafka breaks " + smallest.breach->cause : smallest.known;
  const std::string scenario =
      scenarios::file_text(smallest.scenario, title, failure_of(smallest) + ".", scenarios::FoundBy::search);
  const std::string bound =
      result.is_cut_short ? "The budget ran out before every simplification was tried; --no-budget tries all.\n" : "";
  if (search.out == "-") print_error(bound);
  if (search.out == "-") return print(scenario) ? kGood : kUsage;
  const std::string& given = search.run.files.front();
  std::string path =
      !search.out.empty() ? search.out : (given.empty() ? "kafka" : stem_for_results(given)) + "-small.json";
  if (!(search.out.empty() ? put_finding("shrink", "", path, scenario) : put_named_scenario("shrink", path, scenario)))
    return kUsage;
  const ProgramArguments& programs = search.run.programs;
  std::string text = reports::one_line(failure_of(smallest)) + "\n";
  for (const std::string& line : fault_lines_of(smallest.scenario)) text += "  " + line + "\n";
  text += fmt::format("before  {}\nafter   {}\nwrote {} after {}\n{}again: {} test {}{}{}\n", played_size(before),
                      played_size(smallest.scenario), path, reports::counted(result.plays + 1, "play"), bound,
                      shell_word(search.run.program), shell_word(path),
                      on_kafka_words(prepared.kafka.kafka_home, prepared.kafka.classpath_text),
                      application_words(programs.client, programs.check) + service_words(programs));
  return print(reports::with_broken_lines(text, columns())) ? kGood : kUsage;
}

int report_no_failure(const scenarios::SearchedPlay& play, const std::string& goal) {
  const std::string of_pass = fmt::format("this play {}; \"fencepost find --on-kafka\" searches for faults that do",
                                          goal.empty() ? "breaks no invariant" : "does not break " + goal);
  print_error(fmt::format("fencepost shrink: {}\n",
                          play.cut_off.empty() ? of_pass : "the play was cut off: " + reports::one_line(play.cut_off)));
  return exit_code(sim::kNoChecks);
}

}  // namespace

int shrink_on_kafka(const SearchArguments& search, const RehearseArguments& kafka) {
  int exit = kGood;
  const std::optional<PreparedSearch> prepared = prepare_search("shrink", search, kafka, exit);
  if (!prepared) return exit;
  const scenarios::PlayOrder drawing = prepared->plays.at(1);
  const scenarios::PlayOrder given{with_episode_notes(drawing.scenario, search.run), drawing.goal};
  std::optional<scenarios::PlayOrder> only = given;
  scenarios::SearchedPlay smallest;
  exit = play_orders(
      prepared->player, kafka, [&] { return std::exchange(only, std::nullopt); },
      [&](const scenarios::SearchedPlay& play) {
        smallest = play;
        return true;
      });
  if (exit != kGood) return exit;
  if (!smallest.breach && smallest.known.empty()) return report_no_failure(smallest, given.goal);
  const ShrinkingBudget budget = search.run.has_no_budget ? ShrinkingBudget{INT32_MAX, INT64_MAX} : kBudgetOfShrink;
  const auto fails_alike = [&](const scenarios::SearchedPlay& play) {
    const bool is_alike = is_same_failure(play, smallest);
    if (is_alike) smallest = play;
    return is_alike;
  };
  const ShrinkingResult result =
      shrink_play(prepared->player, kafka, {smallest.scenario, given.goal}, budget, fails_alike);
  // An interrupted command keeps what it has gained.
  if (result.exit != kGood && result.exit != kInterrupted) return result.exit;
  exit = report_smallest(*prepared, given.scenario, smallest, result);
  return result.exit == kInterrupted ? kInterrupted : exit;
}

}  // namespace cli
