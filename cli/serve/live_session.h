// The live part of `serve`: one loop that keeps the cluster in step with the wall clock.
#pragma once

#include "cli/arguments.h"
#include "tools/wire/drill.h"
#include "tools/wire/edge.h"

namespace cli {

struct LiveOptions {
  std::vector<std::string> command{};  // empty: faults are typed instead
  int first_port = 0;                  // 0: the system chooses the ports
  wire::EdgeSettings edge{};           // the session sets the ports and the time
  std::string check{};                 // a command for the shell
  std::optional<wire::DrillSettings> drill{};
  std::string input{};    // a file that each process of the command reads, in place of our standard input
  sim::Time least_end{};  // of the finished cluster
};

struct LiveResult {
  int exit = kGood;          // otherwise the session could not start, which has been printed
  sim::Time shown_until{};   // of the timeline
  scenarios::Value saved{};  // the scenario with its finished session
};

// Opens the ports, runs the command, and prints the timeline meanwhile. The session ends with the command, at the
// plan's end, at a limit, or after a signal or `quit`. The check then runs, but its requests are not part of the
// session.
LiveResult serve_live(wire::LiveCluster& cluster, const LiveOptions& options, const RunArguments& arguments);

}  // namespace cli
