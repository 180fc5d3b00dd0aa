#include "reports/describe/scenario_list.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/base/stable_sort.h"
#include "reports/describe/library_chapters.h"
#include "reports/text/colour.h"
#include "reports/text/escape.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"

namespace reports {
namespace {

// What the scenario's file says; faults of the boot stand in none.
std::vector<const sim::Fault*> written_faults(const sim::Plan& plan) {
  std::vector<const sim::Fault*> faults;
  for (const sim::Fault& fault : plan.faults) {
    if (fault.line > 0) faults.push_back(&fault);
  }
  return faults;
}

std::string figures_of(const sim::Plan& plan) {
  const auto number = [](std::size_t count, std::string_view noun) {
    return counted(static_cast<std::int64_t>(count), noun);
  };
  return fmt::format("{}, Kafka {}, {}, {}, {}", plan.mode, plan.version, number(plan.config.brokers.size(), "broker"),
                     number(written_faults(plan).size(), "fault"), number(plan.expectations.size(), "expectation"));
}

std::string_view headline_of(const ListedScenario& scenario) {
  for (const FileProblem& problem : scenario.problems) {
    if (!problem.is_warning) return std::string_view(problem.text).substr(0, problem.text.find('\n'));
  }
  return "";
}

void write_entry(JsonWriter& json, const std::string& text, std::int32_t line) {
  json.begin_object();
  json.member("text", text);
  json.member("line", line);
  json.end_object();
}

void write_plan(JsonWriter& json, const sim::Plan& plan) {
  json.member("title", plan.title);
  json.member("story", plan.story);
  json.member("mode", plan.mode);
  json.member("kafka", plan.version);
  json.member("brokers", plan.config.brokers.size());
  json.key("topics");
  json.begin_array();
  for (const model::TopicConfig& topic : plan.config.topics) {
    json.begin_object();
    json.member("name", topic.name);
    json.member("partitions", topic.assignment.size());
    json.end_object();
  }
  json.end_array();
  json.key("faults");
  json.begin_array();
  for (const sim::Fault* fault : written_faults(plan)) write_entry(json, fault->text, fault->line);
  json.end_array();
  json.key("expectations");
  json.begin_array();
  for (const sim::Expectation& row : plan.expectations) write_entry(json, row.text, row.line);
  json.end_array();
}

struct LibraryPlace {
  const LibraryChapter* chapter = nullptr;  // null: the scenario is in no chapter
  const LibraryEntry* entry = nullptr;
  int number = 0;  // in teaching order, from 1
};

LibraryPlace place_in_library(const ListedScenario& scenario) {
  if (!scenario.is_in_library || scenario.plan == nullptr) return {};
  int number = 0;
  for (const LibraryChapter& chapter : library_chapters()) {
    for (const LibraryEntry& entry : chapter.entries) {
      ++number;
      if (entry.name == scenario.name) return {&chapter, &entry, number};
    }
  }
  return {};
}

std::string story_and_variation(const ListedScenario& scenario, std::size_t columns, const std::string& run) {
  std::string out;
  if (!scenario.plan->story.empty()) {
    out += '\n';
    append_wrapped(out, one_line(scenario.plan->story), 0, columns);
  }
  out += fmt::format("\nrun it: {}\n", one_line(run));
  if (const LibraryEntry* entry = place_in_library(scenario).entry) {
    out += fmt::format("vary it: {} {}\n  ", one_line(run), entry->options);
    append_wrapped(out, fmt::format("{} This run fails, because the file expects the original results.", entry->effect),
                   2, columns);
  }
  return out;
}

}  // namespace

std::string text_of_list(const std::vector<ListedScenario>& scenarios, std::size_t columns, bool colour,
                         const std::string& run) {
  std::size_t width = 0;
  for (const ListedScenario& scenario : scenarios) width = std::max(width, scenario.name.size());
  // A long name stands on a line of its own instead of leaving no room for the titles.
  const std::size_t indent = std::min<std::size_t>(width + 2, 34);
  std::vector<ListedScenario> ordered = scenarios;
  model::stable_sort(ordered, {}, [](const ListedScenario& scenario) { return place_in_library(scenario).number; });
  std::string out;
  const LibraryChapter* chapter = nullptr;
  for (const ListedScenario& scenario : ordered) {
    if (const LibraryChapter* next = place_in_library(scenario).chapter; next != nullptr && next != chapter) {
      chapter = next;
      out +=
          fmt::format("{}{}\n{}\n", out.empty() ? "" : "\n", chapter->title, std::string(chapter->title.size(), '-'));
      if (!chapter->about.empty()) append_wrapped(out, chapter->about, 0, columns);
    }
    const std::string name = one_line(scenario.name);
    out += paint(name, scenario.plan != nullptr ? Ink::bold : Ink::red, colour);
    if (name.size() + 2 > indent) {
      out += '\n';
      out.append(indent, ' ');
    } else {
      out.append(indent - name.size(), ' ');
    }
    if (scenario.plan == nullptr) {
      append_wrapped(out, fmt::format("BAD: {}", one_line(headline_of(scenario))), indent, columns);
      continue;
    }
    append_wrapped(out, one_line(scenario.plan->title), indent, columns);
    out.append(indent, ' ');
    out += paint(figures_of(*scenario.plan), Ink::dim, colour) + "\n";
  }
  if (run.empty()) return out;
  if (scenarios.size() == 1 && scenarios[0].plan != nullptr)
    return out + story_and_variation(scenarios[0], columns, run);
  out += fmt::format("\nrun one: {}\n", one_line(run));
  if (chapter != nullptr) out += "its story and a variation: fencepost list NAME\n";
  return out;
}

std::string json_of_list(const std::vector<ListedScenario>& scenarios) {
  std::string out;
  JsonWriter json(out, 4);
  json.begin_object();
  json.member("version", 1);
  json.key("scenarios");
  json.begin_array();
  for (const ListedScenario& scenario : scenarios) {
    json.begin_object();
    json.member("name", scenario.name);
    json.member("file", scenario.file);
    json.member("ok", scenario.plan != nullptr);
    if (scenario.plan != nullptr) write_plan(json, *scenario.plan);
    if (const LibraryPlace place = place_in_library(scenario); place.chapter != nullptr) {
      json.member("chapter", place.chapter->title);
      json.key("variation");
      json.begin_object();
      json.member("options", place.entry->options);
      json.member("text", place.entry->effect);
      json.end_object();
    }
    write_problems(json, scenario.problems);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return out;
}

}  // namespace reports
