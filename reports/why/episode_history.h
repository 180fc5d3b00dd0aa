// Explains one episode in plain sentences: for harmed records the history of one record, and for a wait what was
// waited for.
#pragma once

#include <map>
#include <string>

#include "reports/text/json_writer.h"
#include "sim/run/run.h"

namespace reports {

inline constexpr std::int64_t kHistoryLines = 25;

// Puts timed sentences between two wrapped texts, and leaves out the middle ones to stay within kHistoryLines.
std::string brief_history(const std::string& head, const std::multimap<sim::Time, std::string>& history,
                          const std::string& foot, std::size_t columns);

// The text begins with `head`, and has at most 25 lines at 80 columns or more. For harmed records the outcome must have
// all facts, including those of each record.
std::string text_of_episode(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode,
                            std::size_t columns, std::string head);

// Writes the same as an object: the members of the episode, "text", "history" and "explanation".
void write_episode_history(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome,
                           const sim::Episode& episode);

}  // namespace reports
