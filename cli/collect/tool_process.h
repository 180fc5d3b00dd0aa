// Runs another program without a shell, within limits on time and output, and leaves no process behind.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "model/time.h"

namespace cli {

inline constexpr std::size_t kToolOutputBytesMax = std::size_t{64} << 20U;

enum class ToolEnd : std::uint8_t { exited, signalled, not_started, timed_out, too_much_output };

struct ToolRun {
  ToolEnd end = ToolEnd::exited;
  int code = 0;     // the exit code, the signal, or the errno of a program that did not start
  std::string out;  // may hold secrets
  std::string err;  // may hold secrets; only the first megabyte is kept
};

// `command` begins with the program's path. The program reads from /dev/null and runs in a process group of its own,
// which is killed before this function returns. If SIGINT, SIGTERM, SIGHUP or SIGQUIT arrives, the group is killed
// first and the signal then has its usual effect. That works only while the calling program has one thread.
ToolRun run_tool(std::vector<std::string> command, model::Duration timeout);

}  // namespace cli
