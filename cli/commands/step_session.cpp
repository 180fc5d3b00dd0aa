#include "cli/commands/step_session.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "model/facts/facts.h"
#include "reports/text/colour.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/json/quantities.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/names.h"
#include "scenarios/plan/spoken.h"
#include "scenarios/plan/state_words.h"

namespace cli {
namespace {

std::string_view trimmed(std::string_view text) { return scenarios::trimmed(text, " \t\r"); }

// The first word, and what stands behind it.
std::pair<std::string_view, std::string_view> split_first(std::string_view words) {
  const std::size_t end = std::min(words.find(' '), words.size());
  return {words.substr(0, end), trimmed(words.substr(end))};
}

constexpr std::string_view kRunExamples =
    "    run to controller_elected              a fact; with fields: controller_elected broker=b2\n"
    "    run to hw(t-0, b2) >= 5                a condition\n"
    "    run to isr(t-0)                        a state that changes; also b2.memory.controller_epoch\n"
    "    run to b2                              a node's next step\n"
    "    run to fault                           also start, end, told (a line of the story)\n";

bool is_fact(std::string_view word) {
  const auto& rows = model::fact_rows();
  return std::any_of(rows.begin(), rows.end(), [&](const model::FactRow& row) { return row.name == word; });
}
bool is_state(std::string_view words) { return scenarios::state_word_of(scenarios::spelled_out(words)) != nullptr; }

// What stands in front of a comparison, or everything.
std::string_view before_comparison(std::string_view words) {
  return trimmed(words.substr(0, std::min({words.find_first_of("<>="), words.find(" is "), words.size()})));
}

}  // namespace

StepAnswer StepAnswer::refused(std::string_view sentence) { return {Kind::refused, fmt::format("{}\n", sentence)}; }
StepAnswer StepAnswer::not_so(std::string_view sentence) { return {Kind::unmet, fmt::format("{}\n", sentence)}; }

StepSession::StepSession(const StepArguments& arguments, sim::Plan plan, std::string scenario,
                         reports::StepViewOptions view)
    : arguments_(arguments), scenario_(std::move(scenario)), view_(view) {
  start(std::move(plan));
}

void StepSession::start(sim::Plan plan) {
  machine_ = std::make_unique<sim::TimeMachine>(std::move(plan));
  words_ = std::make_unique<reports::StepWords>(machine_->plan(), machine_->story());
}

std::string StepSession::opening() const {
  const sim::Outcome& outcome = machine_->story().outcome;
  const bool is_kraft = machine_->plan().config.is_kraft();
  return fmt::format(
      "{}  seed {}  {} events and {} from {} to {} s: {}\n"
      "\"next\" takes one step, \"tell\" goes to the next line of the story, \"run to {}\" goes further;\n"
      "\"prev\" and \"back\" go backwards. \"look\" shows the cluster, \"help\" lists the commands.\n",
      reports::one_line(machine_->plan().file), outcome.seed, reports::grouped(outcome.events),
      reports::counted(static_cast<std::int64_t>(outcome.faults.size()), "fault"),
      reports::seconds_text(machine_->plan().begins.us), reports::seconds_text(machine_->plan().until.us),
      sim::text_of(outcome.verdict), is_kraft ? "leader_change" : "controller_elected");
}

std::string StepSession::prompt() const {
  std::uint64_t events = 0;
  for (std::size_t move = machine_->place(); move > 0 && events == 0; --move) {
    for (const sim::Cause step : machine_->steps_of(move)) events = std::max(events, step.event());
  }
  return fmt::format("{} {}> ", reports::grouped(events), reports::seconds_text(machine_->now().us));
}

const std::vector<StepSession::Command>& StepSession::commands() {
  static const std::vector<Command> kStepCommands{
      {"next", "n", "[N]", "the next step, or N of them", &StepSession::next, true},
      {"prev", "p", "[N]", "one step back, or N", &StepSession::previous, true},
      {"tell", "t", "", "go to the next step that has a line in the story", &StepSession::tell, true},
      {"run", "r", "[to] WHAT", "go to a time, a fact, a condition, a change, a node's step or a fault",
       &StepSession::run, true, kRunExamples},
      {"back", "b", "[to] WHAT", "the same, backwards", &StepSession::back, true, kRunExamples},
      {"goto", "g", "WHERE", "event 742, 10.5s, fault 1, violation, start or end", &StepSession::go, false,
       "    goto 742\n    goto 10.5s\n    goto fault 1\n"},
      {"look", "l", "[NODE [FIELD]]", "the cluster; a node; its fields with this prefix", &StepSession::look, false,
       "    look\n    look b2\n    look b2 memory.partitions[0]\n    look b2 *\n"},
      {"change", "c", "", "what this step changed in its node", &StepSession::change, false},
      {"around", "a", "[N]", "the steps before and after this one", &StepSession::around, false},
      {"why", "y", "", "what led to this step, back to the faults", &StepSession::why, false},
      {"watch", "w", "[STATE|FIELD]", "show a value whenever it changes; alone: list what is watched",
       &StepSession::watch, false,
       "    watch hw(t-0, b2)\n    watch isr(t-0)\n    watch acknowledged(p1)\n    watch b2.memory.controller_epoch\n"},
      {"unwatch", "", "[N]", "stop watching the N-th, or all", &StepSession::unwatch, false},
      {"expect", "e", "CONDITION", "check a condition; a script ends if it is not met", &StepSession::expect, false,
       "    expect leader(t-0) = b2\n    expect isr(t-0) = b1 b2\n    expect hw(t-0, b2) >= 5\n"},
      {"fork", "f", "FAULT", "add one more fault here and run on from it", &StepSession::fork, false,
       "    fork crash leader(t-0) for 5s\n    fork pause controller for 10s\n    fork cut b1 from b2, b3 for 3s\n"
       "    fork delay b1 and b2 by 100ms for 10s\n    fork {\"lose\": \"b1\", \"ratio\": \"10%\", \"for\": \"5s\"}\n"
       "    fork                                  (lists the forks)\n"},
      {"undo", "u", "", "take the last fork back", &StepSession::undo, false},
      {"save", "s", "FILE", "the scenario with its forks, as a new file", &StepSession::save, false},
      {"help", "h", "[COMMAND]", "this list, or examples of one command", &StepSession::help, false},
      {"quit", "q", "", "leave", &StepSession::quit, false},
  };
  return kStepCommands;
}

const StepSession::Command* StepSession::find_command(std::string_view word) const {
  for (const Command& row : commands()) {
    if (word == row.name || (!row.key.empty() && word == row.key)) return &row;
  }
  return nullptr;
}

StepAnswer StepSession::take(std::string_view line) {
  line = trimmed(line);
  if (line.starts_with('#')) return {};
  const std::string words(line.empty() ? last_move_ : std::string(line));
  const auto [word, rest] = split_first(words);
  const Command* command = find_command(word == "?" ? "help" : word);
  if (command == nullptr) {
    std::vector<std::string_view> known;
    for (const Command& row : commands()) known.push_back(row.name);
    return StepAnswer::refused(
        fmt::format("\"{}\" is no command; {}", word, scenarios::did_you_mean_or_list(word, known, "commands")));
  }
  if (command->moves) last_move_ = words;
  return (this->*command->handler)(rest);
}

// --- going -------------------------------------------------------------------------------------------

StepAnswer StepSession::arrive(std::size_t place) {
  machine_->go_to(place);
  std::string text = place == 0 ? reports::text_of_place(*machine_) + "\n"
                                : reports::text_of_move(*machine_, *words_, machine_->last_steps(), view_);
  return {StepAnswer::Kind::good, text + changed_watches()};
}

std::string StepSession::changed_watches() {
  std::string text;
  for (Watched& row : watched_) {
    std::string value = reports::value_of(row.watch, *machine_);
    if (value == row.last) continue;
    text += fmt::format("{:>22}{}  {} → {}\n", "", reports::paint(row.watch.text, reports::Ink::cyan, view_.colour),
                        row.last, value);
    row.last = std::move(value);
  }
  return text;
}

StepAnswer StepSession::next(std::string_view words) { return move_by(words, true); }
StepAnswer StepSession::previous(std::string_view words) { return move_by(words, false); }

StepAnswer StepSession::move_by(std::string_view words, bool forward) {
  const auto steps = words.empty() ? std::optional<std::uint64_t>(1) : scenarios::grouped_number(words);
  if (!steps || *steps == 0)
    return StepAnswer::refused(fmt::format("how many steps? \"{}\" is no number above 0", words));
  const std::size_t place = machine_->place(), left = forward ? machine_->moves() - place : place;
  if (left == 0) {
    return StepAnswer::not_so(forward ? "the run is over; \"prev\" goes back"
                                      : "this is the beginning; \"next\" goes forward");
  }
  const std::size_t count = std::min<std::size_t>(left, *steps);
  // What is passed on the way is shown, as long as a person would read it.
  constexpr std::size_t kShown = 20;
  StepAnswer answer;
  for (std::size_t i = 1; i <= count; ++i) {
    const std::size_t at = forward ? place + i : place - i;
    if (count - i >= kShown) continue;
    answer.text += arrive(at).text;
  }
  return answer;
}

template <typename IsWanted>
std::optional<std::size_t> StepSession::find_step(bool forward, IsWanted is_wanted) const {
  const std::size_t place = machine_->place();
  const std::size_t count = forward ? machine_->moves() - place : (place == 0 ? 0 : place - 1);
  for (std::size_t i = 1; i <= count; ++i) {
    const std::size_t move = forward ? place + i : place - i;
    const std::vector<sim::Cause> steps = machine_->steps_of(move);
    if (std::any_of(steps.begin(), steps.end(), is_wanted)) return move;
  }
  return std::nullopt;
}

std::optional<std::size_t> StepSession::find_event(bool forward, const IsWantedEvent& is_wanted) const {
  const std::size_t place = machine_->place(), before = place == 0 ? 0 : place - 1;
  std::optional<std::size_t> found;
  const auto take = [&](std::size_t move, const std::vector<sim::WalkedStep>& steps) {
    if (std::ranges::any_of(steps, [&](const sim::WalkedStep& step) { return step.id.is_event() && is_wanted(step); }))
      found = move;
    return !forward || !found;
  };
  machine_->visit_moves(forward ? place + 1 : 1, forward ? machine_->moves() : before, take);
  return found;
}

std::vector<std::string> StepSession::fact_names() const {
  std::vector<std::string> names;
  for (std::size_t kind = 0; kind < model::fact_rows().size(); ++kind) {
    if (machine_->has_fact(kind)) names.emplace_back(model::fact_rows()[kind].name);
  }
  return names;
}

StepAnswer StepSession::tell(std::string_view) { return search("told", true); }
StepAnswer StepSession::run(std::string_view words) { return search(words, true); }
StepAnswer StepSession::back(std::string_view words) { return search(words, false); }

StepAnswer StepSession::search(std::string_view words, bool forward) {
  if (const auto [first, rest] = split_first(words); first == "to") words = rest;
  if (words.empty()) {
    return StepAnswer::refused(
        "to what? A fact (controller_elected broker=b2), a condition (hw(t-0,b2) >= 5), a state that changes\n"
        "(isr(t-0)), a node (b2), \"fault\", \"start\" or \"end\"");
  }
  const std::string_view first = split_first(words).first, state = before_comparison(words);
  std::optional<std::size_t> found;
  if (words == "end" || words == "start") {
    found = words == "end" ? machine_->moves() : 0;
  } else if (const auto time = scenarios::duration_of(words, true); std::holds_alternative<model::Duration>(time)) {
    const std::size_t place = machine_->place_at(sim::Time{std::get<model::Duration>(time).us});
    if (forward ? place >= machine_->place() : place <= machine_->place()) found = place;
  } else if (words == "told") {
    found = find_step(forward, [&](sim::Cause step) { return words_->is_told(step); });
  } else if (words == "fault") {
    found = find_step(forward, [](sim::Cause step) { return step.is_fault(); });
  } else if (const auto node = node_named(words)) {
    found = find_event(forward, [&](const sim::WalkedStep& step) { return step.event.node == *node; });
  } else if (is_fact(first)) {
    const auto pattern = scenarios::spoken_fact(words, machine_->plan());
    if (!pattern.ok()) return StepAnswer::refused(scenarios::sentences_of(pattern.errors));
    found = find_event(forward, [&](const sim::WalkedStep& step) {
      return std::ranges::any_of(step.facts, [&](const sim::RecordedFact& told) {
        return sim::matches(*pattern.value, machine_->plan().config, told.node, told.fact);
      });
    });
  } else if (state.size() < words.size() && is_state(state)) {
    const auto condition = scenarios::spoken_condition(words, machine_->plan());
    if (!condition.ok()) return StepAnswer::refused(scenarios::sentences_of(condition.errors));
    if (sim::is_count(condition.value->word)) {
      return StepAnswer::refused("that is a count of the run and no state; watch it, or run to records_acknowledged");
    }
    const auto look = [&](const sim::World& world) {
      return std::string(sim::holds(*condition.value, world.view()) ? "so" : "not so");
    };
    const auto counts = [](const std::string&, const std::string& after) { return after == "so"; };
    found = forward ? machine_->next_change(look, counts) : machine_->last_change(look, counts);
  } else {
    std::string wrong;
    const auto watch = read_watch(words, wrong);
    if (!watch) return StepAnswer::refused(wrong);
    const auto look = [&](const sim::World& world) {
      return reports::value_of(*watch, world, machine_->plan().config);
    };
    const auto counts = [](const std::string&, const std::string&) { return true; };
    found = forward ? machine_->next_change(look, counts) : machine_->last_change(look, counts);
  }
  if (found) return arrive(*found);
  const std::vector<std::string> told = fact_names();
  const bool is_never_told = is_fact(first) && std::find(told.begin(), told.end(), first) == told.end();
  return StepAnswer::not_so(is_never_told
                                ? fmt::format("this run has no fact {}; it has {}", first, reports::joined(told, ", "))
                                : fmt::format("{} does not come {} this", words, forward ? "after" : "before"));
}

StepAnswer StepSession::go(std::string_view words) {
  const sim::CausalRun& run = machine_->story();
  const auto [first, rest] = split_first(words);
  if (words == "start") return arrive(0);
  if (words == "end") return arrive(machine_->moves());
  if (words == "violation") {
    for (std::size_t i = 0; i < run.outcome.invariants.size(); ++i) {
      const sim::InvariantResult& row = run.outcome.invariants[i];
      if (row.broken)
        return arrive(row.event == 0 ? machine_->moves() : machine_->move_of(sim::Cause::event(row.event)));
    }
    return StepAnswer::not_so("every invariant held in this run: there is no violation");
  }
  if (first == "fault") {
    const auto number = scenarios::grouped_number(rest);
    if (!number || *number == 0 || *number > run.outcome.faults.size()) {
      return StepAnswer::refused(
          fmt::format("the run has {}, counted from 1",
                      reports::counted(static_cast<std::int64_t>(run.outcome.faults.size()), "fault")));
    }
    return arrive(machine_->move_of(sim::Cause::fault(static_cast<std::uint32_t>(*number))));
  }
  const std::string_view place = first == "event" ? rest : words;
  if (const auto number = scenarios::grouped_number(place)) {
    if (*number == 0) return arrive(0);
    if (*number > machine_->events()) {
      return StepAnswer::refused(
          fmt::format("there is no event {}: the run has {}", *number, reports::grouped(machine_->events())));
    }
    return arrive(machine_->move_of(sim::Cause::event(*number)));
  }
  const auto time = scenarios::duration_of(place, true);
  if (const auto* at = std::get_if<model::Duration>(&time)) return arrive(machine_->place_at(sim::Time{at->us}));
  if (place.find_first_of("0123456789") == (place.starts_with('-') ? 1U : 0U)) {
    return StepAnswer::refused(sentence_of(std::get<scenarios::Mistake>(time)));
  }
  return StepAnswer::refused(
      fmt::format("\"{}\" is no place: write 742, 10.5s, fault 1, violation, start or end", words));
}

StepAnswer StepSession::quit(std::string_view) { return {StepAnswer::Kind::ended, ""}; }

}  // namespace cli
