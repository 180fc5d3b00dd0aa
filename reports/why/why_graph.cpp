// Slices for other programs: diagrams and JSON.
#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "model/text.h"
#include "reports/export/mermaid.h"
#include "reports/run/limits.h"
#include "reports/run/log_words.h"
#include "reports/story/step_words.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/why/episode_history.h"
#include "reports/why/standstill.h"
#include "reports/why/why.h"
#include "reports/why/wrong_step_report.h"

namespace reports {
namespace {

using sim::Cause;

std::string id_of(Cause step) {
  return step.is_event() ? fmt::format("e{}", step.event()) : fmt::format("f{}", step.fault());
}

std::string dot_quoted(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c == '\n' ? ' ' : c;
  }
  return quoted + "\"";
}

std::string label(const sim::CausalRun& run, const StepWords& words, Cause step,
                  std::optional<model::PartitionId> about) {
  return fmt::format("{} s {}: {}", seconds_text(run.at(step).us), words.who(step), words.what(step, about));
}

// Without it there is no such event.
bool is_needed(const sim::CausalRun& run, const sim::Explanation& explanation, Cause fault) {
  const std::vector<std::size_t>& rows = explanation.needs.each;
  return std::binary_search(rows.begin(), rows.end(), run.fault(fault.fault()).applied.row);
}

bool is_message(const sim::Link& link) { return link.kind == sim::LinkKind::message; }

}  // namespace

std::string mermaid_of_why(const sim::Plan& plan, const sim::CausalRun& run, const sim::Explanation& explanation) {
  const sim::Slice& slice = explanation.story;
  const StepWords words(plan, run);
  MermaidSequence diagram(plan.config);
  for (const Cause step : slice.steps) {
    if (step.is_event()) diagram.participant(run.event(step.event()).node);
  }
  for (const Cause step : slice.steps) {
    const std::string when = seconds_text(run.at(step).us);
    if (step.is_fault()) {
      diagram.note_over_all(fmt::format("{} {}: {}", when, words.who(step), words.what(step, explanation.partition)));
      continue;
    }
    const sim::CausalEvent& event = run.event(step.event());
    for (const sim::Link& link : slice.links) {
      if (link.to != step || !is_message(link) || !link.from.is_event()) continue;
      const auto more =
          link.through.empty() ? std::string() : fmt::format(" ({} more steps before)", link.through.size());
      diagram.message(event.peer, event.node, fmt::format("{}{}", model::name_of_body(event.body), more));
    }
    diagram.note(event.node,
                 fmt::format("{} event {}: {}", when, step.event(), words.what(step, explanation.partition)));
  }
  return diagram.text();
}

std::string dot_of_why(const sim::Plan& plan, const sim::CausalRun& run, const sim::Explanation& explanation) {
  const sim::Slice& slice = explanation.story;
  const StepWords words(plan, run);
  std::string text = "digraph why {\n  rankdir=TB;\n  node [shape=box, fontname=\"sans-serif\"];\n";
  for (const Cause step : slice.steps) {
    const bool is_target = std::find(slice.targets.begin(), slice.targets.end(), step) != slice.targets.end();
    const char* style = step.is_fault() ? ", shape=octagon" : is_target ? ", penwidth=3" : "";
    text += fmt::format("  {} [label={}{}];\n", id_of(step), dot_quoted(label(run, words, step, explanation.partition)),
                        style);
  }
  for (const sim::Link& link : slice.links) {
    const std::string more = link.through.empty() ? "" : fmt::format(" +{}", link.through.size());
    const bool is_inferred = link.kind == sim::LinkKind::silence || link.kind == sim::LinkKind::state ||
                             link.kind == sim::LinkKind::decided || link.kind == sim::LinkKind::held_back ||
                             link.kind == sim::LinkKind::not_copied || link.kind == sim::LinkKind::needed;
    text += fmt::format("  {} -> {} [label={}{}];\n", id_of(link.from), id_of(link.to),
                        dot_quoted(std::string(sim::name_of(link.kind)) + more), is_inferred ? ", style=dashed" : "");
  }
  return text + "}\n";
}

std::string json_of_why(const sim::Plan& plan, const sim::CausalRun& run, const sim::Explanation& explanation,
                        const std::string& question, const sim::WrongStep* wrong_step,
                        const std::optional<sim::Episode>& episode,
                        const std::function<void(JsonWriter&)>& write_more) {
  const sim::Slice& slice = explanation.story;
  const StepWords words(plan, run);
  std::string out;
  JsonWriter json(out, 2);
  json.begin_object();
  json.member("version", 1);
  json.member("file", plan.file);
  json.member("seed", run.outcome.seed);
  json.member("fingerprint", hex16(run.outcome.fingerprint));
  json.member("question", question);
  json.list("standstill", standstill_sentences(plan, run, explanation.finding));
  if (wrong_step != nullptr) {
    json.key("wrong_step");
    write_wrong_step(json, plan, run, *wrong_step);
  }
  if (episode) {
    json.key("episode");
    write_episode_history(json, plan, run.outcome, *episode);
  }
  if (write_more) write_more(json);
  write_server_waits(json, plan.config, run.outcome.impact);
  write_limits(json, limits_of(plan, run.outcome));
  json.key("targets");
  json.begin_array();
  for (const Cause target : slice.targets) json.value(id_of(target));
  json.end_array();
  json.key("steps");
  json.begin_array();
  for (const Cause step : slice.steps) {
    json.begin_object();
    json.member("id", id_of(step));
    json.member("kind", step.is_fault() ? "fault" : "event");
    json.member("number", step.is_fault() ? std::uint64_t{step.fault()} : step.event());
    json.member("t_us", run.at(step).us);
    json.member("who", words.who(step));
    json.member("text", words.what(step, explanation.partition));
    if (step.is_event()) json.member("began_with", words.beginning(run.event(step.event())));
    for (const sim::Repeated& one : explanation.repeated) {
      if (one.step == step) json.member("more_like_this", one.times);
    }
    if (step.is_fault() && explanation.needs.is_known) json.member("needed", is_needed(run, explanation, step));
    json.end_object();
  }
  json.end_array();
  json.key("links");
  json.begin_array();
  for (const sim::Link& link : slice.links) {
    json.begin_object();
    json.member("from", id_of(link.from));
    json.member("to", id_of(link.to));
    json.member("kind", sim::name_of(link.kind));
    json.key("through");
    json.begin_array();
    for (const std::uint64_t event : link.through) json.value(event);
    json.end_array();
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return out + "\n";
}

}  // namespace reports
