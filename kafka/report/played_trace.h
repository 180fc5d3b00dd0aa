// The answer of `why --on-kafka` about a broken invariant. fencepost_player/explanation chooses its rows.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "kafka/report/played_run.h"

namespace reports {

// A request with its answer, a line of a log, or a change on a disk or in the metadata.
struct TraceRow {
  Line line;
  bool is_shown = false;  // without -v
};

struct LoggedException {
  sim::Time at;
  std::string host;
  std::vector<std::string> lines;  // the message, and the stack trace without the JDK's frames
};

struct PlayedTrace {
  std::vector<std::string> subjects;  // the partitions, servers and clients
  sim::Time wrong_at, end;            // when the state became wrong, and when the check failed
  bool has_requests = false;          // Kafka logs them as JSON since 2.8
  std::vector<TraceRow> rows;         // in the order of time
  std::optional<LoggedException> exception;
};
// nullopt: the text is not the player's answer to `explain`.
std::optional<PlayedTrace> read_played_trace(const std::string& text);

// `breach` is a check of `run`. Of the options, the colour, the columns, -q and -v count.
std::string text_of_trace(const PlayedRun& run, const sim::Check& breach, const PlayedTrace& trace,
                          const TextOptions& options);

}  // namespace reports
