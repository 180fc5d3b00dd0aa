#include "reports/why/wrong_step_report.h"

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "model/invariants/invariant.h"
#include "reports/story/step_words.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "reports/why/step_changes.h"
#include "sim/why/wrong_step.h"

namespace reports {
namespace {

constexpr std::size_t kEffectsShown = 5;

struct WrongStepWords {
  std::string who;
  std::string input;  // of a fault: the fault itself
  std::vector<std::string> effects, alternatives;
  std::string evidence;
};

// "without the defect commits-alone", "with KIP-101"
std::string repair_text(const sim::Repair& repair) {
  std::vector<std::string> parts;
  if (!repair.defects.empty()) {
    parts.push_back(
        fmt::format("without the defect{} {}", repair.defects.size() == 1 ? "" : "s", listed(repair.defects)));
  }
  if (!repair.changes.empty()) parts.push_back("with " + listed(repair.changes));
  return joined(parts, " and ");
}

// Completes "This step …" for a violation that another step showed.
std::string_view lead_text(sim::Lead lead) {
  switch (lead) {
    case sim::Lead::broke:
      break;
    case sim::Lead::unreported:
      return "made the invariant false, but reported no fact that triggers the check";
    case sim::Lead::wrote:
      return "wrote the change that was then stored";
    case sim::Lead::elected:
      return "elected the broker that then became leader";
    case sim::Lead::proposed:
      return "proposed the ISR that was then stored";
    case sim::Lead::overtook:
      return "made a pending ISR change unsafe, and that change was then stored";
    case sim::Lead::appended:
      return "appended the record that was then committed";
    case sim::Lead::answered:
      return "sent the answer that the client then accepted";
    case sim::Lead::truncated:
      return "decided which records the follower kept, and the follower then appended to them";
  }
  return "";
}

std::string evidence_of_trace(const sim::CausalRun& run, const sim::WrongStep& wrong, const sim::WrongValue& traced) {
  const std::string_view name = model::invariants()[traced.invariant].name;
  const sim::InvariantResult& first = run.outcome.invariants[traced.invariant];
  std::string text = traced.lead == sim::Lead::broke
                         ? fmt::format("This step broke {}", name)
                         : fmt::format("This step {}. The violation of {} showed at {} s (event {})",
                                       lead_text(traced.lead), name, seconds_text(first.at.us), grouped(first.event));
  if (traced.invariant == wrong.invariant) return text + ".";
  return fmt::format("{}: {}. That is the earliest related violation, and so the likely cause.", text,
                     first.breach.what);
}

WrongStepWords words_of(const sim::Plan& plan, const sim::CausalRun& run, const sim::WrongStep& wrong) {
  const StepWords step_words(plan, run);
  WrongStepWords words;
  words.who = step_words.who(wrong.step);
  if (wrong.traced) words.evidence = evidence_of_trace(run, wrong, *wrong.traced);
  if (!wrong.record) {
    words.input = step_words.what(wrong.step);
    return words;
  }
  const model::Breach& breach = run.outcome.invariants[wrong.invariant].breach;
  const StepChanges changes(plan.config, breach.has_partition ? std::optional(breach.partition) : std::nullopt);
  words.input = step_words.beginning(run.event(wrong.step.event()));
  const std::string content = wrong.record->input ? changes.content_of(*wrong.record->input) : "";
  if (!content.empty()) words.input += " (" + content + ")";
  words.effects = changes.effects_of(*wrong.record);
  if (wrong.repaired) {
    words.alternatives = changes.alternatives_of(*wrong.record, wrong.repaired->record);
    words.evidence = fmt::format(
        "If the run continues {} from this step on, the violation does not happen. One step later is too late.",
        repair_text(wrong.repaired->repair));
  }
  return words;
}

void append_rows(std::string& text, std::string_view label, const std::vector<std::string>& rows, std::size_t columns) {
  constexpr std::size_t kLabelWidth = 10, kRowIndent = 2 + kLabelWidth;
  for (std::size_t i = 0; i < rows.size() && i < kEffectsShown; ++i) {
    text += "  " + padded(i == 0 ? label : "", kLabelWidth);
    append_wrapped(text, rows[i], kRowIndent + 2, columns, kRowIndent);
  }
  if (rows.size() > kEffectsShown) {
    text += fmt::format("{}… {} more in --format json\n", padded("", kRowIndent), grouped(rows.size() - kEffectsShown));
  }
}

}  // namespace

std::string text_of_wrong_step(const sim::Plan& plan, const sim::CausalRun& run, const sim::WrongStep& wrong,
                               std::size_t columns) {
  const WrongStepWords words = words_of(plan, run, wrong);
  const sim::Time at = run.at(wrong.step);
  const model::Duration earlier = run.outcome.invariants[wrong.invariant].at - at;
  const std::string place =
      wrong.step.is_event() ? fmt::format("on {}, in event {}", words.who, grouped(wrong.step.event())) : "by a fault";
  std::string text;
  append_wrapped(text,
                 fmt::format("The state went wrong at {} s {}{}.", seconds_text(at.us), place,
                             earlier.us == 0 ? "" : fmt::format(", {} before the violation", short_seconds(earlier))),
                 0, columns);
  append_rows(text, wrong.step.is_event() ? "input" : "fault", {words.input}, columns);
  append_rows(text, "effects", words.effects, columns);
  append_rows(text, "if fixed", words.alternatives, columns);
  append_wrapped(text, words.evidence, 0, columns);
  return text;
}

void write_wrong_step(JsonWriter& json, const sim::Plan& plan, const sim::CausalRun& run, const sim::WrongStep& wrong) {
  const WrongStepWords words = words_of(plan, run, wrong);
  json.begin_object();
  json.member("kind", wrong.step.is_fault() ? "fault" : "event");
  json.member("number", wrong.step.is_fault() ? std::uint64_t{wrong.step.fault()} : wrong.step.event());
  json.member("t_us", run.at(wrong.step).us);
  json.member("who", words.who);
  json.member("input", words.input);
  json.list("effects", words.effects);
  json.member("found_by", wrong.traced ? "trace" : "repair");
  if (wrong.repaired) json.list("if_fixed", words.alternatives);
  if (wrong.traced) {
    json.member("invariant", model::invariants()[wrong.traced->invariant].name);
    json.member("link", sim::name_of(wrong.traced->lead));
  }
  json.member("evidence", words.evidence);
  json.end_object();
}

}  // namespace reports
