#include "reports/lesson/evidence_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <variant>
#include <vector>

#include "model/facts/facts.h"
#include "reports/story/narrate.h"
#include "reports/story/step_words.h"
#include "reports/text/words.h"

namespace reports {
namespace {

std::string time_in_words(sim::Time at) {
  std::string seconds = seconds_text(at.us);
  seconds.erase(seconds.find_last_not_of('0') + 1);
  if (seconds.ends_with('.')) seconds.pop_back();
  return seconds + " s";
}

// "b1 b2 b3" becomes "b1, b2 and b3".
std::string listed_members(const std::string& value) {
  std::vector<std::string> names(1);
  for (const char c : value) {
    if (c == ' ') names.emplace_back();
    if (c != ' ') names.back() += c;
  }
  return listed(names);
}

// `value` is in the words of sim::value_text.
std::string state_clause(const sim::Condition& state, const std::string& value, const model::ClusterConfig& config) {
  using enum sim::Condition::Word;
  const bool is_none = value == "none";
  const std::string_view is_or_not = value == "true" ? "is" : "is not";
  const std::string records = value + (value == "1" ? " record" : " records");
  const auto partition = [&] { return config.name_of(state.partition); };
  const auto broker = [&] { return config.name_of(state.broker); };
  switch (state.word) {
    case isr:
      return fmt::format("the ISR of {} is {}", partition(), is_none ? "empty" : listed_members(value));
    case leader:
      return is_none ? partition() + " has no leader" : fmt::format("{} leads {}", value, partition());
    case controller:
      return is_none ? "there is no controller" : value + " is the controller";
    case high_watermark:
      if (is_none) return fmt::format("{} has no high watermark for {}", broker(), partition());
      return fmt::format("the high watermark of {} on {} is {}", partition(), broker(), value);
    case log_end_offset:
      if (is_none) return fmt::format("{} has no log of {}", broker(), partition());
      return fmt::format("the log of {} on {} ends at offset {}", partition(), broker(), value);
    case role:
      if (is_none) return fmt::format("{} has no role for {}", broker(), partition());
      return fmt::format("{} believes that it {} {}", broker(), value == "leader" ? "leads" : "is a follower of",
                         partition());
    case running:
      return fmt::format("{} {} running", broker(), is_or_not);
    case registered:
      return fmt::format("{} {} registered", broker(), is_or_not);
    case in_sync:
      return fmt::format("{} {} in sync", broker(), is_or_not);
    case believes_controller:
      return fmt::format("{} {} that it is the controller", broker(),
                         value == "true" ? "believes" : "does not believe");
    case acknowledged:
      return fmt::format("{} has had {} acknowledged", config.name_of(state.client), records);
    case consumed:
      return fmt::format("{} has received {}", config.name_of(state.client), records);
  }
  return {};
}

// For a fact that the story leaves out.
std::string untold_fact_sentence(const sim::RecordedFact& told, const model::ClusterConfig& config) {
  const std::string node = short_name(told.node, config);
  if (const auto* fact = std::get_if<model::RecordsAcknowledged>(&told.fact)) {
    return fmt::format("{} gets an acknowledgement for {}.", node, counted(fact->count, "record"));
  }
  if (const auto* fact = std::get_if<model::RecordsAppended>(&told.fact)) {
    return fmt::format("{} {} {} at offset {}.", node, fact->as_leader ? "appends" : "copies",
                       counted(fact->count, "record"), fact->base_offset);
  }
  if (const auto* fact = std::get_if<model::BecameLeader>(&told.fact)) {
    return fmt::format("{} begins to lead {}.", node, config.name_of(fact->partition));
  }
  if (const auto* fact = std::get_if<model::ControlRequestApplied>(&told.fact)) {
    return fmt::format("{} accepts a request of the controller {}.", node, config.name_of(fact->controller));
  }
  return fmt::format("On {}: {}", node, model::fact_rows()[told.fact.index()].meaning);
}

// The story's sentence about the fact of the evidence. A state has no fact, so its step is looked up instead.
std::string deciding_sentence(const sim::Plan& plan, const sim::CausalRun& run, const sim::Expectation& row,
                              const sim::Refutation& evidence) {
  const bool is_state = row.form == sim::Expectation::Form::state;
  const auto is_deciding = [&](std::size_t fact) {
    if (!is_state) return fact == evidence.fact;
    const model::PartitionId* partition = model::partition_of(run.outcome.facts[fact].fact);
    return run.told_by[fact] == evidence.step && (partition == nullptr || *partition == row.condition.partition);
  };
  for (const Line& line : narrate(plan, run.outcome, Telling::in_full)) {
    if (std::ranges::any_of(line.facts, is_deciding) && !line.plain.sentence.empty()) return line.plain.sentence;
  }
  return is_state || !evidence.fact ? "" : untold_fact_sentence(whole_fact(run, *evidence.fact), plan.config);
}

std::string absence_sentence(const sim::Plan& plan, const sim::Expectation& row) {
  const bool has_start = row.from > plan.begins, has_end = row.to < plan.until;
  std::string when = "in this run";
  if (has_start) when = "after " + time_in_words(row.from);
  if (has_end) when = "before " + time_in_words(row.to);
  if (has_start && has_end) when = fmt::format("between {} and {}", time_in_words(row.from), time_in_words(row.to));
  if (row.pattern.fact == model::kFactIndex<model::RecordLost>) {
    return fmt::format("No {}acknowledged record is lost {}.", row.pattern.fields.empty() ? "" : "such ", when);
  }
  const bool is_forbidden = row.form == sim::Expectation::Form::never;
  return fmt::format("No event {} {}.", when, is_forbidden ? "shows otherwise" : "confirms that prediction");
}

// Adds the names that the expectation gives and the sentence lacks: "(partition t-1, node b2)".
std::string with_missing_fields(std::string sentence, const sim::FactPattern& pattern,
                                const model::ClusterConfig& config) {
  constexpr auto kNaming =
      std::to_array<std::string_view>({"broker", "candidate", "consumer", "leader", "node", "partition", "producer"});
  std::vector<std::string> missing;
  for (const auto& [name, value] : pattern.fields) {
    if (name == "partition" && config.partitions.size() == 1) continue;
    if (std::ranges::count(kNaming, name) > 0 && sentence.find(value) == std::string::npos) {
      missing.push_back(fmt::format("{} {}", name, value));
    }
  }
  if (missing.empty()) return sentence;
  if (sentence.ends_with('.')) sentence.pop_back();
  return fmt::format("{} ({}).", sentence, joined(missing, ", "));
}

}  // namespace

EvidenceWords words_of_evidence(const sim::Plan& plan, const sim::CausalRun& run, std::size_t expectation,
                                const sim::Refutation& evidence) {
  using enum sim::Refutation::Kind;
  const sim::Expectation& row = plan.expectations[expectation];
  if (evidence.kind == beyond_the_run) return {"The run ends before that time.", "", ""};
  if (evidence.kind == never_told || evidence.kind == elsewhere) return {absence_sentence(plan, row), "", ""};
  EvidenceWords words;
  const bool is_state = row.form == sim::Expectation::Form::state;
  if (is_state) {
    words.finding = fmt::format("At {} {}.", time_in_words(run.outcome.expectations[expectation].at),
                                state_clause(row.condition, evidence.found, plan.config));
  } else if (evidence.kind != told) {
    words.finding = fmt::format("That happens {}.", evidence.found == "1" ? "once" : evidence.found + " times");
  }
  if (is_state && (evidence.step == sim::Cause() || evidence.at <= sim::Time{0})) {
    words.finding += " That has been so since the start.";
    return words;
  }
  // The count went on growing after the step that passed the prediction, so that step explains nothing.
  if (evidence.kind == passed) return words;
  const std::string at = seconds_text(evidence.at.us);
  if (is_state) {
    const bool is_count = sim::is_count(row.condition.word);
    words.finding += fmt::format(" {} {} s.", is_count ? "The latest one came at" : "That has been so since", at);
  }
  words.place = evidence.step.is_event()        ? fmt::format("event {} at {} s", grouped(evidence.step.event()), at)
                : evidence.step == sim::Cause() ? fmt::format("the end of the run at {} s", at)
                                                : fmt::format("the fault at {} s", at);
  words.event = deciding_sentence(plan, run, row, evidence);
  return words;
}

std::string headline_of_evidence(const sim::Plan& plan, const sim::CausalRun& run, std::size_t expectation,
                                 const sim::Refutation& evidence) {
  const sim::Expectation& row = plan.expectations[expectation];
  if (row.form == sim::Expectation::Form::state && evidence.kind != sim::Refutation::Kind::beyond_the_run) {
    std::string clause = state_clause(row.condition, evidence.found, plan.config);
    if (clause.starts_with("the ") || clause.starts_with("there ")) clause.front() = 'T';
    return clause + ".";
  }
  const EvidenceWords words = words_of_evidence(plan, run, expectation, evidence);
  std::string sentence = words.event.empty() ? words.finding : words.event;
  if (const std::size_t stop = sentence.find(". "); stop != std::string::npos) sentence.resize(stop + 1);
  return with_missing_fields(sentence, row.pattern, plan.config);
}

std::string text_of_evidence(const EvidenceWords& words) {
  if (words.place.empty()) return words.finding;
  return fmt::format("{}{}See {}{}{}", words.finding, words.finding.empty() ? "" : " ", words.place,
                     words.event.empty() ? "." : ": ", words.event);
}

}  // namespace reports
