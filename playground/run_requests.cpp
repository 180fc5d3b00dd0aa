#include "playground/run_requests.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/base/ensure.h"
#include "playground/mode_switch.h"
#include "playground/scenario_limits.h"
#include "playground/setting_menus.h"
#include "reports/page/comparison_data.h"
#include "reports/page/page_causes.h"
#include "scenarios/loader.h"

namespace playground {
namespace {

constexpr std::size_t kExtraTimesMax = 100;

// The name becomes part of the command that the page offers for copying, so a link must not be able to put shell
// syntax or an option there.
std::string file_name_in(const scenarios::Value& request) {
  constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
  constexpr std::size_t kNameBytesMax = 100;
  const std::string name(text_member(request, "name"));
  const bool is_plain = name.find_first_not_of(kPlain) == std::string::npos && !name.starts_with('-');
  if (name.empty() || name.size() > kNameBytesMax || !is_plain) return "scenario.json";
  return name.ends_with(".json") ? name : name + ".json";
}

std::vector<sim::Time> extra_times_in(const scenarios::Value& request, const sim::Plan& plan) {
  std::vector<sim::Time> times;
  const scenarios::Value* list = request.find("times");
  if (list == nullptr) return times;
  for (const scenarios::Value& item : list->items) {
    const sim::Time time{item.integer};
    const bool is_in_run = item.is_integer() && plan.begins <= time && time <= plan.until;
    if (is_in_run && times.size() < kExtraTimesMax) times.push_back(time);
  }
  return times;
}

// The loader puts the steps of the boot before the faults of the text, and keeps the order of the text.
void write_planned_faults(reports::JsonWriter& json, const sim::Plan& plan, const scenarios::Value& root) {
  const scenarios::Value* written = root.find("faults");
  std::int64_t index = (written == nullptr ? 0 : std::ssize(written->items)) - std::ssize(plan.faults);
  json.key("faults");
  json.begin_array();
  for (const sim::Fault& fault : plan.faults) {
    json.begin_object();
    json.member("index", index < 0 ? -1 : index);
    json.member("kind", sim::name_of(fault.kind));
    json.member("text", fault.text);
    if (!has_trigger(fault)) json.member("at", fault.at.us);
    if (fault.lasts) json.member("lasts", fault.lasts->us);
    json.end_object();
    ++index;
  }
  json.end_array();
}

// The page writes these lists into the scenario before it resizes the cluster, so that no replica moves.
void write_assignments(reports::JsonWriter& json, const model::ClusterConfig& config) {
  json.key("assignments");
  json.begin_object();
  for (const model::TopicConfig& topic : config.topics) {
    json.key(topic.name);
    json.begin_array();
    for (const model::Replicas& replicas : topic.assignment) {
      json.begin_array();
      for (const model::NodeId broker : replicas) json.value(config.kafka_id(broker));
      json.end_array();
    }
    json.end_array();
  }
  json.end_object();
}

}  // namespace

scenarios::Result<sim::Plan> load_within_limits(const scenarios::Value& request, std::string_view key) {
  const std::string_view text = text_member(request, key);
  if (ProblemList problems = check_text_size(text); !problems.empty()) return {{}, std::move(problems), {}};
  scenarios::Result<sim::Plan> loaded = scenarios::load_scenario(file_name_in(request), text);
  if (!loaded.value) return loaded;
  if (ProblemList problems = check_plan_size(*loaded.value); !problems.empty()) return {{}, std::move(problems), {}};
  end_within_limits(*loaded.value);
  return loaded;
}

ProblemList answer_run(const scenarios::Value& request, Session& session, reports::JsonWriter& json) {
  scenarios::Result<sim::Plan> loaded = load_within_limits(request);
  if (!loaded.value) return loaded.errors;
  sim::Plan& plan = *loaded.value;
  session.last.reset();  // the module's memory need not hold two runs
  const scenarios::Value* lanes = request.find("lanes");
  const scenarios::Value* reruns = request.find("reruns");  // only the comparison with `report` asks for them
  reports::WatchedRun watched = reports::watched_run(plan, {.repeat = "fencepost run " + plan.file,
                                                            .with_causes = false,
                                                            .times = extra_times_in(request, plan),
                                                            .with_lanes = lanes == nullptr || lanes->boolean,
                                                            .with_reruns = reruns != nullptr && reruns->boolean});
  json.key("run");
  json.raw(watched.data);

  const scenarios::Source source(plan.file, text_member(request, "text"));
  scenarios::Problems problems(source);
  std::optional<scenarios::Value> root = scenarios::parse_json(problems);
  ENSURE(root.has_value());
  std::vector<scenarios::JsonEdit> expansions;
  if (plan.origins.has_typed_faults) {
    const scenarios::Value written = std::exchange(*root, scenarios::edited_scenario(source.text(), {}));
    expansions = edits_between(written, *root);
    std::erase_if(expansions, [](const auto& edit) {
      return edit.path.front() != scenarios::PathStep("faults") && edit.path.front() != scenarios::PathStep("until");
    });
  }
  json.key("without_words");
  json.raw(json_of(expansions));
  write_planned_faults(json, plan, *root);
  write_resolved_settings(json, plan, *root);
  write_mode_switch(json, plan, *root, source, expansions);
  const auto start = std::ranges::find(plan.starts, plan.config.producer_id(0), &sim::Start::node);
  if (!plan.config.producers.empty() && start != plan.starts.end()) json.member("first_write", start->at.us);
  const auto is_ordinary = [](const model::TopicConfig& one) { return one.name != model::kOffsetsTopic; };
  if (const auto first = std::ranges::find_if(plan.config.topics, is_ordinary); first != plan.config.topics.end()) {
    const model::TopicConfig& topic = *first;
    json.key("topic");
    json.begin_object();
    json.member("name", topic.name);
    json.member("partitions", topic.assignment.size());
    json.member("replicas", topic.assignment.front().size());
    json.end_object();
  }
  write_assignments(json, plan.config);
  write_problems(json, "warnings", loaded.warnings);
  session.last = std::make_unique<KeptRun>(
      KeptRun{std::string(source.text()), std::move(plan), std::move(watched.run), std::move(watched.focus)});
  return {};
}

ProblemList answer_compare(const scenarios::Value& request, Session& /*session*/, reports::JsonWriter& json) {
  const scenarios::Result<sim::Plan> first = load_within_limits(request), second = load_within_limits(request, "other");
  if (!first.value || !second.value) return first.value ? second.errors : first.errors;
  json.key("comparison");
  json.raw(reports::comparison_data({{{*first.value, std::string(text_member(request, "label"))},
                                      {*second.value, std::string(text_member(request, "other_label"))}}})
               .json);
  return {};
}

ProblemList answer_why(const scenarios::Value& request, Session& session, reports::JsonWriter& json) {
  const std::string_view text = text_member(request, "text");
  if (session.last == nullptr || session.last->text != text) {
    scenarios::Result<sim::Plan> loaded = load_within_limits(request);
    if (!loaded.value) return loaded.errors;
    session.last = std::make_unique<KeptRun>(KeptRun{std::string(text), std::move(*loaded.value), {}, {}});
    session.last->run = reports::run_for_page(session.last->plan);
    session.last->focus = reports::PageFocus(session.last->plan, session.last->run);
  }
  const KeptRun& kept = *session.last;
  const scenarios::Value* row = request.find("row");
  if (row != nullptr && row->is_integer() &&
      reports::write_causes_of_row(json, kept.plan, kept.run, kept.focus, row->integer)) {
    return {};
  }
  return {problem_without_place("bad-request", "The run has no such row.")};
}

}  // namespace playground
