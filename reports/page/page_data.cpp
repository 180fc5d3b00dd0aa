#include "reports/page/page_data.h"

#include <algorithm>
#include <charconv>
#include <numeric>

#include "reports/page/overview.h"
#include "reports/run/check_words.h"
#include "reports/run/closing.h"
#include "reports/run/invariants.h"
#include "reports/run/settings.h"
#include "reports/run/verdict.h"
#include "reports/story/fault_words.h"
#include "reports/story/narrate.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"

namespace reports {
namespace {

constexpr std::size_t kValuesOfArrayMax = 20'000;

// Writes the digits in place. In WebAssembly, appending each number to a string costs several times as much.
void write_array(JsonWriter& json, std::string_view name, const std::vector<std::int64_t>& values) {
  constexpr std::size_t kNumberBytesMax = 20;
  std::string text(values.size() * (kNumberBytesMax + 1) + 2, '[');
  char* end = text.data() + 1;
  for (const std::int64_t& value : values) {
    if (&value != values.data()) *end++ = ',';
    end = std::to_chars(end, end + kNumberBytesMax, value).ptr;
  }
  *end++ = ']';
  json.key(name);
  json.raw({text.data(), end});
}

// A long run opens faster with strings, which are half as long as arrays and are decoded only when they are needed.
void write_column(JsonWriter& json, std::string_view name, const std::vector<std::int64_t>& values) {
  if (values.size() <= kValuesOfArrayMax) return write_array(json, name, values);
  json.member(name, base64_vlq(values));
}

void write_steps(JsonWriter& json, std::string_view name, std::vector<std::int64_t> values) {
  std::adjacent_difference(values.begin(), values.end(), values.begin());
  write_column(json, name, values);
}

void write_texts(JsonWriter& json, std::string_view name, const std::vector<std::string>& texts) {
  json.key(name);
  json.begin_array();
  for (const std::string& text : texts) json.value(text);
  json.end_array();
}

std::vector<std::int64_t> numbers_of(const std::vector<model::NodeId>& nodes) {
  std::vector<std::int64_t> numbers;
  for (const model::NodeId node : nodes) numbers.push_back(static_cast<std::int64_t>(node));
  return numbers;
}

void write_head(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome, const std::string& repeat) {
  json.member("version", 1);
  json.member("title", plan.title);
  json.member("about", plan.story);
  json.member("file", plan.file);
  json.member("mode", plan.mode);
  json.member("kafka", plan.version);
  write_texts(json, "defects", plan.defects);
  json.member("seed", std::to_string(outcome.seed));  // 64 bits do not fit a number of JavaScript
  json.member("fingerprint", hex16(outcome.fingerprint));
  json.member("events", outcome.events);
  json.member("begins", plan.begins.us);
  json.member("until", plan.until.us);
  json.member("verdict", word_of(outcome));
  write_texts(json, "found", findings_of(outcome));
  json.member("repeat", repeat);
  write_texts(json, "complaints", complaints_of(plan, outcome, plan.file));
  write_texts(json, "proofs", proofs_of(plan, outcome));
  write_texts(json, "clients", closing_lines(plan, outcome, false));
  json.member("losses", losses_text(plan, outcome));
  json.member("score", invariants_text(plan, outcome));
  json.member("hasExpectations", !plan.expectations.empty());
  json.member("timeouts", timeouts_text(plan));
  json.key("overview");
  write_overview(json, plan, outcome);
  if (plan.finding.title.empty()) return;
  json.key("finding");
  json.begin_object();
  json.member("title", plan.finding.title);
  json.member("cause", plan.finding.cause);
  json.member("fix", plan.finding.fix);
  json.end_object();
}

void write_cluster(JsonWriter& json, const model::ClusterConfig& config, const PageTrace& trace) {
  json.key("nodes");
  json.begin_array();
  for (std::size_t i = 0; i < config.node_count(); ++i) {
    const auto node = model::node_id(i);
    json.begin_object();
    json.member("name", config.name_of(node));
    json.member("kind", node == model::kZooKeeper    ? "zookeeper"
                        : config.is_broker(node)     ? "broker"
                        : config.is_controller(node) ? "controller"
                                                     : "client");
    json.end_object();
  }
  json.end_array();
  json.key("partitions");
  json.begin_array();
  for (const model::PartitionId p : trace.state().partitions()) json.value(config.name_of(p));
  json.end_array();
  if (trace.focus().is_whole()) return;
  write_array(json, "alike", trace.focus().alike());
  json.member("focus", trace.focus().note());
}

void write_rows(JsonWriter& json, const PageTrace& trace) {
  if (!trace.has_lanes()) json.member("withoutLanes", true);
  json.key("rows");
  json.begin_object();
  const PageTrace::Rows& rows = trace.rows();
  write_steps(json, "t", rows.at_us);
  write_column(json, "kind", rows.kind);
  write_column(json, "node", rows.node);
  write_column(json, "peer", rows.peer);
  write_column(json, "what", rows.what);
  write_column(json, "via", rows.via);
  write_column(json, "back", rows.back);
  if (!rows.event.empty()) write_column(json, "event", rows.event);
  json.member("level", rows.level);
  write_column(json, "shape", trace.row_details().shapes());
  write_column(json, "numbers", trace.row_details().numbers());
  json.end_object();
  json.key("facts");
  json.begin_object();
  write_steps(json, "row", trace.facts().row);
  write_column(json, "node", trace.facts().node);
  write_column(json, "what", trace.facts().what);
  json.member("notable", trace.facts().notable);
  write_column(json, "shape", trace.fact_details().shapes());
  write_column(json, "numbers", trace.fact_details().numbers());
  json.end_object();
}

void write_state(JsonWriter& json, const PageState& state) {
  json.key("fields");
  json.begin_array();
  for (const PageField& field : state.fields()) {
    json.begin_array();
    json.value(field.node);
    json.value(field.partition);
    json.value(field.name);
    json.value(field.is_text);
    json.end_array();
  }
  json.end_array();
  json.key("state");
  json.begin_object();
  write_steps(json, "row", state.rows());
  write_column(json, "field", state.changed());
  write_column(json, "value", state.values());
  json.end_object();
}

// Wordings for a band of the time bar that has no room for the fault's whole text, from the longest to the shortest.
std::vector<std::string> shorter_texts(const sim::Plan& plan, sim::AppliedFault applied) {
  applied.note.clear();
  std::string kind(sim::name_of(plan.faults[applied.row].kind));
  std::replace(kind.begin(), kind.end(), '_', ' ');
  return {fault_text(plan, applied), cause_text(plan, applied).substr(std::string_view("the ").size()), kind};
}

void write_faults(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome, const PageTrace& trace) {
  json.key("faults");
  json.begin_array();
  for (std::size_t i = 0; i < trace.faults().size(); ++i) {
    const sim::AppliedFault& applied = trace.faults()[i].applied;
    const sim::Fault& fault = plan.faults[applied.row];
    json.begin_object();
    json.member("row", trace.faults()[i].row);
    json.member("of", applied.row);
    json.member("undo", applied.undo);
    json.member("act", sim::traits_of(fault.kind).is_act);
    json.member("kind", sim::name_of(fault.kind));
    if (fault.lasts && !applied.undo) json.member("lasts", fault.lasts->us);
    if (!applied.undo && !fault.is_old_topic) write_texts(json, "shorter", shorter_texts(plan, applied));
    write_array(json, "who", numbers_of(applied.who));
    write_array(json, "from", numbers_of(applied.from));
    write_array(json, "to", numbers_of(applied.to));
    json.member("effect", effect_text(plan, outcome.faults[applied.number - 1]));
    json.end_object();
  }
  json.end_array();
}

std::string_view ink_name(Ink ink) {
  switch (ink) {
    case Ink::red:
      return "bad";
    case Ink::green:
      return "good";
    case Ink::yellow:
      return "warn";
    case Ink::cyan:
      return "note";
    case Ink::plain:
    case Ink::bold:
    case Ink::dim:
      return "";
  }
  return "";
}

// A step is a row of the timeline: both have events and faults in the order in which they were told.
void write_story(JsonWriter& json, const sim::CausalRun& run, const std::vector<Line>& lines, const PageFocus& focus) {
  json.key("story");
  json.begin_array();
  for (const Line& line : lines) {
    json.begin_object();
    json.member("t", line.at.us);
    json.member("who", line.who);
    json.member("what", line.what);
    json.member("why", line.why);
    json.member("ink", ink_name(line.ink));
    json.member("sentence", line.plain.sentence);
    json.member("stress", line.plain.stress);
    json.member("label", line.plain.label);
    const sim::Cause teller = line.facts.empty() ? sim::Cause() : run.told_by[line.facts.front()];
    if (teller != sim::Cause()) json.member("row", focus.row_of(run.order(teller)));
    json.end_object();
  }
  json.end_array();
}

void write_scene(JsonWriter& json, const scene::Scene& scene, const PageFocus& focus) {
  json.key("moments");
  json.begin_array();
  for (const scene::Moment& moment : scene.moments()) {
    json.begin_object();
    json.member("t", moment.at.us);
    json.member("row", focus.row_of(std::max<std::size_t>(moment.steps, 1) - 1));
    json.member("line", moment.line ? static_cast<std::int64_t>(*moment.line) : -1);
    if (!moment.line) json.member("says", moment.says);
    if (!moment.remark.empty()) json.member("remark", moment.remark);
    if (!moment.label.empty()) json.member("label", moment.label);
    if (moment.weight != scene::Weight::routine)
      json.member("weight", moment.weight == scene::Weight::news ? "news" : "minor");
    if (moment.is_watch) json.member("kind", "watch");
    if (!moment.line && moment.fact) json.member("kind", moment.is_aside ? "aside" : "move");
    json.end_object();
  }
  json.end_array();
  json.member("key", scene.key());
  json.key("scene");
  scene.write(json);
}

void write_meanings(JsonWriter& json) {
  json.key("meanings");
  json.begin_object();
  for (const model::FactRow& row : model::fact_rows()) json.member(row.name, row.meaning);
  json.end_object();
}

// Side by side with the members of "invariants".
void write_promises(JsonWriter& json, const model::ClusterConfig& config) {
  json.key("promises");
  json.begin_array();
  for (const model::Invariant& row : model::invariants()) {
    if (model::applies_to(row, config)) json.value(row.statement);
  }
  json.end_array();
}

}  // namespace

std::string page_data(const sim::Plan& plan, const sim::CausalRun& run, const std::vector<Line>& lines,
                      const PageTrace& trace, const scene::Scene& scene, std::string_view causes,
                      const std::string& repeat, const std::string& range) {
  const sim::Outcome& outcome = run.outcome;
  std::string out;
  JsonWriter json(out);
  json.begin_object();
  write_head(json, plan, outcome, repeat);
  if (!range.empty()) json.member("range", range);
  write_cluster(json, plan.config, trace);
  write_rows(json, trace);
  write_state(json, trace.state());
  write_faults(json, plan, outcome, trace);
  write_story(json, run, lines, trace.focus());
  write_scene(json, scene, trace.focus());
  json.key("causes");
  json.raw(causes);
  write_invariants(json, plan, outcome);
  write_promises(json, plan.config);
  write_meanings(json);
  // At the end: writing the rest has added none, and readers of the file see words first.
  write_texts(json, "texts", trace.texts().texts());
  write_texts(json, "shapes", trace.shapes().texts());
  json.end_object();
  return out;
}

}  // namespace reports
