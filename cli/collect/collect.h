// `audit --bootstrap-server`: describes a running cluster with Kafka's own read-only tools, whose output becomes
// files that --from reads. docs/reference/audit.md is the manual.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/arguments/options.h"
#include "model/time.h"
#include "tools/audit/report/audit_report.h"

namespace cli {

struct CollectArguments {
  std::string bootstrap_server, command_config, kafka_home, timeout_text;
  model::Duration timeout = model::seconds(60);  // for each tool, in real time
};

// Adds --bootstrap-server, --command-config, --kafka-home and --tool-timeout.
void add_collect_options(Options& options, CollectArguments& collect);

// Checks the options and sets `timeout`. The other three options need --bootstrap-server.
Wrong read_collect(CollectArguments& collect);

struct CollectedFile {
  std::string name, text;  // the text is empty if the tool gave nothing
};
// Runs the tools, and returns the output of each without secrets. Progress goes to standard error. Call this before the
// program starts a thread. nullopt: one message on standard error names the cause, and `exit` is set.
std::optional<std::vector<CollectedFile>> collect_cluster(const CollectArguments& collect, int& exit);

// Returns how the commands of a fix reach the cluster.
reports::KafkaConnection connection_of(const CollectArguments& collect);

}  // namespace cli
