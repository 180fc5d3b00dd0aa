// A scenario's file, loaded: its plan or its problems, and where its entries stand.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/arguments.h"
#include "reports/test/test_report.h"
#include "reports/text/file_problem.h"
#include "sim/kernel/plan.h"

namespace cli {

struct ScenarioFile {
  std::string path;
  std::string name;               // without folders and extension
  std::optional<sim::Plan> plan;  // empty: there are errors among the problems
  std::vector<reports::FileProblem> problems;
};
ScenarioFile load_file(const std::string& path, const RunArguments& arguments = {});

// Like load_file(), but also runs a lesson and checks its translations. The path of a translation stands for its
// lesson.
ScenarioFile load_file_and_lesson(const std::string& path);

// Returns whether the scenario has a part that only Kafka's own code can play.
bool needs_kafka(const std::string& text);

// As far as a scenario may be long; empty if it cannot be read.
std::string text_of_file(const std::string& path);

reports::EntryPlaces places_of(const std::string& path, const std::string& text);

// Names a scenario that has no file: its typed faults.
std::string name_of_question(const RunArguments& arguments);
// Returns the entry of a test's report, which still lacks the runs.
reports::TestedScenario untested_scenario(const ScenarioFile& file, const RunArguments& arguments);

}  // namespace cli
