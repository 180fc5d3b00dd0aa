#include "cli/commands/event_name.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <variant>

#include "cli/arguments/values.h"
#include "model/invariants/invariant.h"
#include "model/text.h"
#include "reports/text/words.h"
#include "scenarios/json/quantities.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/spoken.h"
#include "scenarios/plan/state_words.h"

namespace cli {
namespace {

NamedEvent by_number(const sim::Plan& plan, const sim::CausalRun& run, std::uint64_t number) {
  if (number == 0 || number > run.events.size()) {
    return {{}, "", fmt::format("there is no event {}: the run has {}", number, reports::grouped(run.events.size()))};
  }
  return {sim::question_of(plan, run, sim::Cause::event(number)), "event " + reports::grouped(number), ""};
}

// "controller_elected (broker b3, epoch 2)"
std::string described(const sim::Plan& plan, const sim::RecordedFact& told) {
  const std::string name(model::name_of(told.fact)), fields = reports::fields_text(told.fact, plan.config);
  return fields.empty() ? name : fmt::format("{} ({})", name, fields);
}

NamedEvent by_fact(const sim::Plan& plan, const sim::CausalRun& run, const std::string& name,
                   const std::string& place) {
  std::vector<std::size_t> found;
  for (std::size_t i = 0; i < run.told_by.size(); ++i) {
    const bool is_of_a_step = run.told_by[i] != sim::Cause();
    if (is_of_a_step && model::name_of(run.outcome.facts[i].fact) == name) found.push_back(i);
  }
  if (found.empty()) {
    return {{}, "", fmt::format("this run has no fact {}; it has {}", name, reports::joined(told_facts(run), ", "))};
  }
  std::size_t which = found.size();
  if (!place.empty() && place != "last") {
    const auto number = place == "first" ? std::optional<std::uint64_t>(1) : scenarios::grouped_number(place);
    if (!number || *number == 0 || *number > found.size()) {
      return {{},
              "",
              fmt::format("{} takes a number from 1 to {}, first or last behind the colon, not \"{}\"", name,
                          found.size(), place)};
    }
    which = static_cast<std::size_t>(*number);
  }
  const std::size_t fact = found[which - 1];
  std::string question = described(plan, run.outcome.facts[fact]);
  if (found.size() > 1) question += fmt::format(", number {} of {}", which, found.size());
  return {{{run.told_by[fact]}, sim::finding_of_fact(plan, run, fact)}, question, ""};
}

NamedEvent by_invariant(const sim::CausalRun& run, std::size_t row) {
  const model::Invariant& invariant = model::invariants()[row];
  const sim::InvariantResult& result = run.outcome.invariants[row];
  for (const model::OpenGap& gap : run.outcome.gaps) {
    if (!result.broken && model::contains(gap.suspended, row))
      return {{},
              "",
              fmt::format("{} suspended {} in this run; ask for invariant_suspended", model::name_of(gap.what.gap),
                          invariant.name)};
  }
  if (!result.broken) return {{}, "", fmt::format("{} held in this run", invariant.name)};
  return {sim::question_of_breach(run, row), fmt::format("{} was broken: {}", invariant.name, result.breach.what), ""};
}

NamedEvent first_violation(const sim::CausalRun& run) {
  std::optional<std::size_t> first;
  for (std::size_t i = 0; i < run.outcome.invariants.size(); ++i) {
    const sim::InvariantResult& result = run.outcome.invariants[i];
    if (result.broken && (!first || result.at < run.outcome.invariants[*first].at)) first = i;
  }
  if (first) return by_invariant(run, *first);
  return {{}, "", "every invariant held in this run: there is no violation"};
}

// "isr(t-0) at 12s"
NamedEvent by_state(const sim::Plan& plan, const sim::CausalRun& run, std::string_view words) {
  const std::size_t at = words.rfind(" at ");
  const std::string_view state = words.substr(0, std::min(at, words.size()));
  sim::Time time = plan.until;
  if (at != std::string_view::npos) {
    const auto read = scenarios::duration_of(words.substr(at + 4), true);
    if (const auto* mistake = std::get_if<scenarios::Mistake>(&read)) return {{}, "", sentence_of(*mistake)};
    time = sim::Time{std::get<model::Duration>(read).us};
  }
  if (time < plan.begins || time > plan.until) {
    return {{},
            "",
            fmt::format("\"{}\" is no time of this run, which ends at {} s", words.substr(at + 4),
                        reports::seconds_text(plan.until.us))};
  }
  const auto condition = scenarios::spoken_state(state, plan);
  if (!condition.ok()) return {{}, "", scenarios::sentences_of(condition.errors)};
  sim::Question asked = sim::question_of_state(plan, run, *condition.value, time);
  std::string question = fmt::format("{} is {} at {} s", scenarios::state_text(*condition.value, plan.config),
                                     asked.finding.value, reports::seconds_text(time.us));
  return {std::move(asked), std::move(question), ""};
}

std::string unknown(const std::string& name) {
  if (std::string refusal = scenarios::refusal_of_kafka_invariant(name); !refusal.empty()) return refusal;
  std::vector<std::string> known{"violation"};
  for (const model::FactRow& row : model::fact_rows()) known.emplace_back(row.name);
  for (const model::Invariant& row : model::invariants()) known.emplace_back(row.name);
  const std::string advice = scenarios::advice_on_number(name, true);
  return fmt::format("\"{}\" is no event's number, no fact and no invariant{}", name,
                     advice.empty() ? suggestion(name, known) : "; " + advice);
}

}  // namespace

std::string name_of_event(const sim::CausalRun& run, std::size_t fact) {
  std::size_t number = 0;
  for (std::size_t i = 0; i <= fact; ++i) {
    const bool is_same = run.outcome.facts[i].fact.index() == run.outcome.facts[fact].fact.index();
    if (is_same && run.told_by[i] != sim::Cause()) ++number;
  }
  return fmt::format("{}:{}", model::name_of(run.outcome.facts[fact].fact), number);
}

std::vector<std::string> told_facts(const sim::CausalRun& run) {
  std::set<std::size_t> kinds;
  for (const sim::RecordedFact& told : run.outcome.facts) kinds.insert(told.fact.index());
  std::vector<std::string> names;
  for (const std::size_t kind : kinds) names.emplace_back(model::fact_rows()[kind].name);
  return names;
}

NamedEvent find_event(const sim::Plan& plan, const sim::CausalRun& run, const std::string& name) {
  if (const auto number = scenarios::grouped_number(name)) return by_number(plan, run, *number);
  if (name == "violation") return first_violation(run);
  const auto invariants = model::invariants();
  for (std::size_t i = 0; i < invariants.size(); ++i) {
    if (invariants[i].name == name) return by_invariant(run, i);
  }
  if (scenarios::state_word_of(scenarios::spelled_out(name.substr(0, name.rfind(" at ")))) != nullptr) {
    return by_state(plan, run, name);
  }
  const std::size_t colon = name.find(':');
  const std::string fact = name.substr(0, colon);
  const auto& rows = model::fact_rows();
  if (std::none_of(rows.begin(), rows.end(), [&](const model::FactRow& row) { return row.name == fact; })) {
    return {{}, "", unknown(fact)};
  }
  return by_fact(plan, run, fact, colon == std::string::npos ? "" : name.substr(colon + 1));
}

}  // namespace cli
