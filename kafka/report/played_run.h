// The report of `run --on-kafka`. It has the checks and the verdict of `test --on-kafka`, and what the play showed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "kafka/verdict/kafka_findings.h"
#include "kafka/verdict/played_impact.h"
#include "reports/run/text_run.h"
#include "reports/story/narrate.h"
#include "reports/test/test_report.h"
#include "sim/replay/recording.h"

namespace reports {

struct PlayedRun {
  TestedScenario tested;  // with this play alone
  std::string folder;
  // A play that left no recording has none of these.
  std::vector<std::string> answer{};  // sentences, the worst harm first
  std::vector<Line> timeline{};
  std::optional<sim::VirtualClock> clock{};
};
// Adds the answer and the timeline.
void add_evidence(const sim::Recording& recording, const scenarios::PlayedImpact& played, bool is_verbose,
                  PlayedRun& run);
void add_story(const std::vector<scenarios::PlayEvent>& story, PlayedRun& run);

// The answer, the timeline, the checks and the verdict. Of the options, the colour, the columns, -q and -v count.
std::string text_of_played_run(const sim::Plan& plan, const PlayedRun& run, TextOptions options);
// "seed 7  PASS  rehearsals/ours-2": the line for one of several plays.
std::string text_of_played_seed(const PlayedRun& run, const TextOptions& options);

// "run_on_kafka" of docs/reference/results.schema.json, laid out or on one line.
std::string json_of_played_run(const PlayedRun& run, bool is_one_line);
// {"version": 1, "runs": [...]}
std::string json_of_played_runs(const std::vector<PlayedRun>& runs);

}  // namespace reports
