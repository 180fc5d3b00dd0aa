// What has led to a broken invariant in a play. fencepost_player/explanation chooses these rows.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "kafka/verdict/kafka_findings.h"

namespace scenarios {

// A request with its answer, a line of a log, or a change on a disk or in the metadata.
struct TraceRow {
  PlayEvent event;
  bool is_shown = false;  // without -v
};

struct LoggedException {
  sim::Time at;
  std::string host;
  std::vector<std::string> lines;  // the message, and the stack trace without the JDK's frames
};

struct BreachTrace {
  std::vector<std::string> subjects;  // the partitions, servers and clients
  sim::Time wrong_at, end;            // when the state became wrong or a recovery due, and when the check failed
  bool has_requests = false;          // Kafka logs them as JSON since 2.8
  std::vector<TraceRow> rows{};       // in the order of time
  std::optional<LoggedException> exception{};
};
// nullopt: the text is not the player's answer to `explain`.
std::optional<BreachTrace> read_breach_trace(const std::string& text);

}  // namespace scenarios
