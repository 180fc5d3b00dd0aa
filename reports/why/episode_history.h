// Explains one episode with lines of the timeline. For harmed records, it adds the history of one record.
#pragma once

#include <string>
#include <vector>

#include "reports/story/narrate.h"
#include "reports/text/json_writer.h"
#include "sim/run/run.h"

namespace reports {

inline constexpr std::int64_t kHistoryLines = 25;

// Puts lines of a timeline between two wrapped texts, and leaves out the middle ones to stay within kHistoryLines.
std::string brief_history(const std::string& head, const std::vector<Line>& history, const std::string& foot,
                          std::size_t columns);

// The text begins with `head`, and has at most 25 lines at 80 columns or more. For harmed records the outcome must have
// all facts, including those of each record.
std::string text_of_episode(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode,
                            std::size_t columns, std::string head);

// Writes the same as an object: the members of the episode, "text", "history" and "explanation".
void write_episode_history(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome,
                           const sim::Episode& episode);

}  // namespace reports
