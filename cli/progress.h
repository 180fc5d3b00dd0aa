// The line on standard error that shows the progress of long work, if standard error is a terminal. A thread redraws
// the line from what the runs report (sim/kernel/progress.h), so a command has to do nothing for it.
#pragma once

#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "model/time.h"

namespace cli {

class TerminalLine;

// main() has the only one. Without it, or without a terminal, the rest of this header has no effect.
class ProgressLine {
 public:
  ProgressLine();
  ~ProgressLine();  // erases the line
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

 private:
  std::unique_ptr<TerminalLine> line_;
};

// Erases the line and keeps it away, while the user or another program may use the terminal.
class ProgressPause {
 public:
  ProgressPause();
  ~ProgressPause();
  ProgressPause(const ProgressPause&) = delete;
  ProgressPause& operator=(const ProgressPause&) = delete;
};

bool has_progress_line();
// Whether the stream is a terminal, or a pipe to a program that may write to the terminal.
bool may_meet_progress(std::FILE* stream);
// Writes and flushes the text without mixing it with the line. After a failure, errno has the cause.
bool write_beside_progress(std::FILE* stream, std::string_view text);
// A signal handler may call this.
void erase_progress_at_exit();

// The user has given an interactive command its next task, so the time and the counts begin again.
void restart_progress();
// The note ends the line until another one replaces it.
void note_progress(std::string note);

// Plays on Kafka's code take the place of the model's runs, from the first reach_in_play() until count_play().
void expect_plays(std::uint64_t plays);
// Without `now`, Kafka is starting. Without `until`, the end is open.
void reach_in_play(std::optional<model::Duration> now, std::optional<model::Duration> until);
void count_play();

}  // namespace cli
