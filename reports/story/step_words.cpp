#include "reports/story/step_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "model/text.h"
#include "reports/story/fault_words.h"
#include "reports/story/narrate.h"
#include "reports/text/words.h"
#include "sim/why/slice.h"

namespace reports {
namespace {

constexpr std::size_t kFactsShown = 3;

}  // namespace

StepWords::StepWords(const sim::Plan& plan, const sim::CausalRun& run)
    : plan_(plan), run_(run), is_in_line_(run.outcome.facts.size(), false) {
  for (const Line& line : narrate(plan, run.outcome, Telling::in_full)) {
    if (line.facts.empty()) continue;
    const std::string text = line.why.empty() ? line.what : fmt::format("{} ({})", line.what, line.why);
    lines_.push_back({line.who, text, line.facts});
    for (const std::size_t fact : line.facts) {
      is_in_line_[fact] = true;
      const sim::Cause teller = run.told_by[fact];
      if (!teller.is_event()) continue;
      std::vector<std::size_t>& lines = lines_of_[teller.event()];
      if (lines.empty() || lines.back() != lines_.size() - 1) lines.push_back(lines_.size() - 1);
    }
  }
}

std::string StepWords::name(model::NodeId node) const { return short_name(node, plan_.config); }

std::string StepWords::who(sim::Cause step) const {
  if (step.is_event()) return name(run_.event(step.event()).node);
  return std::string(actor_of(plan_, run_.fault(step.fault()).applied));
}

std::string StepWords::what(sim::Cause step, std::optional<model::PartitionId> about) const {
  if (step.is_fault()) return fault_text(plan_, run_.fault(step.fault()).applied);
  const std::string text = about ? what_of_event(step.event(), about) : "";
  return text.empty() ? what_of_event(step.event(), {}) : text;
}

// One of them is, or is about no partition at all.
bool StepWords::is_about(const std::vector<std::size_t>& facts, model::PartitionId partition) const {
  return std::any_of(facts.begin(), facts.end(), [&](std::size_t fact) {
    const model::PartitionId* told = model::partition_of(run_.outcome.facts[fact].fact);
    return told == nullptr || *told == partition;
  });
}

std::vector<std::string> StepWords::told_parts(std::uint64_t number, model::NodeId node,
                                               std::optional<model::PartitionId> about) const {
  std::vector<std::string> parts;
  const auto lines = lines_of_.find(number);
  for (const std::size_t line : lines == lines_of_.end() ? std::span<const std::size_t>() : std::span(lines->second)) {
    const Told& told = lines_[line];
    if (about && !is_about(told.facts, *about)) continue;
    parts.push_back(told.who == name(node) ? told.text : told.who + ": " + told.text);
  }
  return parts;
}

// Routine facts are worded only if there are no others.
std::vector<std::string> StepWords::fact_parts(const std::vector<const model::Fact*>& facts) const {
  std::vector<std::string> parts;
  for (const bool routine : {false, true}) {
    for (const model::Fact* fact : facts) {
      if (parts.size() < kFactsShown && sim::is_routine(*fact) == routine && !sim::cuts_nothing(*fact))
        parts.push_back(words_of(*fact));
    }
    if (!parts.empty()) break;
  }
  return parts;
}

std::string StepWords::what_of_event(std::uint64_t number, std::optional<model::PartitionId> about) const {
  const sim::CausalEvent& event = run_.event(number);
  std::vector<std::string> parts = told_parts(number, event.node, about);
  // A step with a line in the story needs no other words.
  if (parts.empty()) {
    std::vector<const model::Fact*> untold;
    for (std::size_t f = event.facts_begin; f < event.facts_end; ++f) {
      if (!is_in_line_[f] && (!about || is_about({f}, *about))) untold.push_back(&run_.outcome.facts[f].fact);
    }
    parts = fact_parts(untold);
  }
  if (parts.empty() && about) return "";
  return parts.empty() ? beginning(event) : joined(parts, "; ");
}

std::string StepWords::what(std::uint64_t number, const sim::CausalEvent& event,
                            const std::vector<sim::RecordedFact>& facts) const {
  std::vector<const model::Fact*> untold;
  untold.reserve(facts.size());
  for (const sim::RecordedFact& told : facts) untold.push_back(&told.fact);
  std::vector<std::string> parts = told_parts(number, event.node, {});
  if (parts.empty()) parts = fact_parts(untold);
  return parts.empty() ? beginning(event) : joined(parts, "; ");
}

// A fact without a line of its own: its name and what it says.
std::string StepWords::words_of(const model::Fact& fact) const {
  std::string name(model::name_of(fact));
  std::replace(name.begin(), name.end(), '_', ' ');
  std::vector<std::string> fields;
  for (const model::FieldText& field : model::fields_of(fact, plan_.config)) {
    if (field.name == "zxid" || field.text == "none") continue;
    std::string key(field.name);
    std::replace(key.begin(), key.end(), '_', ' ');
    const bool names_itself = field.name == "partition" || field.name == "topic";
    fields.push_back(names_itself ? field.text : key + " " + field.text);
  }
  return fields.empty() ? name : fmt::format("{} ({})", name, joined(fields, ", "));
}

std::string StepWords::beginning(const sim::CausalEvent& event) const {
  switch (event.kind) {
    case sim::EventKind::message:
      return fmt::format("receives {} from {}", model::name_of_body(event.body), name(event.peer));
    case sim::EventKind::timer:
      return fmt::format("timer {} fires", model::name_of(event.timer.kind));
    case sim::EventKind::connected:
      return "is connected to " + name(event.peer);
    case sim::EventKind::disconnected:
      return "its connection with " + name(event.peer) + " is gone";
    case sim::EventKind::started:
      return "starts";
    case sim::EventKind::act:
      return plan_.config.is_real(event.node) ? "acts" : "is asked by an operator";
  }
  return "";
}

sim::RecordedFact whole_fact(const sim::CausalRun& run, std::size_t fact) {
  sim::RecordedFact told = run.outcome.facts[fact];
  auto* whole = std::get_if<model::RecordsAppended>(&told.fact);
  if (whole == nullptr) return told;
  std::size_t i = fact;
  while (i > 0 && run.told_by[i - 1] == run.told_by[fact]) --i;
  for (; i < run.told_by.size() && run.told_by[i] == run.told_by[fact]; ++i) {
    const auto* batch = std::get_if<model::RecordsAppended>(&run.outcome.facts[i].fact);
    if (i == fact || batch == nullptr || batch->partition != whole->partition) continue;
    whole->base_offset = std::min(whole->base_offset, batch->base_offset);
    whole->count += batch->count;
  }
  return told;
}

}  // namespace reports
