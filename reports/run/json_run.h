// Runs as JSON, version 1. Bytes depend on the plans alone.
#pragma once

#include <string>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/run/experiment/summary.h"

namespace reports {

struct JsonRun {
  const sim::Plan* plan = nullptr;
  const sim::Outcome* outcome = nullptr;
  std::string path = {};      // of the scenario, as given; empty: its name alone
  std::optional<int> exit{};  // empty: that of the verdict
  sim::Race race = sim::Race::none;
  std::vector<std::string> options{};     // that repeat the run, if they are added to the user's own
  const sim::Summary* summary = nullptr;  // of the plan; json_of_runs() needs it
};

// {"version": 1, "scenario", "file", "kafka", "defects", "seed", "fingerprint", "events", "simulated_us", "verdict",
//  "exit", "expectations", "invariants", "producers", "consumers", "end", "faults", "facts"}
// Facts are those that the outcome has kept. Members that end with _us are microseconds of virtual time.
//
// A producer: {"name", "records": to send by its scenario,
//  "sent": of them, before the run ended; each of these is acknowledged, failed or open,
//  "acknowledged": with acks=0 those sent to a broker, "failed": given up, "open": without an answer,
//  "in_log": in the leaders' logs by the end, "lost": acknowledged, and a later leader lacked them,
//  "median_us", "p99_us": from when a record was due to its acknowledgement, "bytes_across_racks",
//  "longest_silence_us": without an acknowledgement, while it had records to send,
//  "silent_from_us": when that began, "why": "the pause of b1"}
// A consumer: {"name", "records": committed since it began to read, "read": of them, each once, "read_again",
//  "most_behind": committed records of a partition that it had not been given yet, at most,
//  "median_us", "p99_us": from when a record was due at its producer to when the consumer had it, "bytes_across_racks",
//  "longest_silence_us": without a record, while there was one to read, "silent_from_us", "why"}
// Null: no record that has a time, a client that stands in no rack, a silence that no fault explains.
//
// "end" is the last instant, by names: {"controller": or null,
//  "down": brokers, controllers and ZooKeeper that are dead or paused,
//  "leaderless", "below_min_isr", "under_replicated", "moving": partitions; the last ones are being reassigned}
std::string json_of_run(const JsonRun& run);
// The same on a line of its own.
std::string json_line_of_run(const JsonRun& run);
// {"version": 1, "runs": [...]}
std::string json_of_runs(const std::vector<JsonRun>& runs);

}  // namespace reports
