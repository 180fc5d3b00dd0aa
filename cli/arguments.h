// The arguments that several files share. Arguments that only one file reads are declared in that file.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/time.h"
#include "scenarios/plan/scenario_edits.h"
#include "sim/verdict/exit_code.h"
#include "tools/cluster_files/cluster_changes.h"
#include "tools/cluster_files/what_if.h"

namespace cli {

using sim::CommandResult, sim::kBadScenario, sim::kGood, sim::kInternal, sim::kInterrupted, sim::kUsage;

// Only `run` has jsonl, only `test` and `rehearse` have junit, only `test` has github, and only `audit` has markdown.
enum class Format : std::uint8_t { text, json, jsonl, junit, github, markdown, html };
enum class Colour : std::uint8_t { automatic, always, never };

struct RealCluster {
  scenarios::WhatIfCluster described;
  std::vector<std::string> assumptions;  // what the files leave open
  std::string origins{};                 // the same as JSON; only for `new`
  // Reads the same files with another --kafka-version or other changes, and prints nothing. nullopt: they do not fit.
  std::function<std::optional<RealCluster>(const std::string&, const scenarios::ClusterChanges&)> read_again{};
  std::string version{};  // the files were read with these two
  scenarios::ClusterChanges changes{};
  std::vector<std::string> paths{};  // of the files that were read
};

struct FeedArguments {
  std::string text{}, records{};  // of --feed and --records, as typed
  std::string topic{}, rate{};    // empty: there is no feed
  int count = 0;
  std::vector<std::string> lines{};  // of the file; empty: the values are 0, 1, 2, ...
};

// The user's Java programs, with --on-kafka.
struct ProgramArguments {
  std::string client{}, check{};  // their command lines
  std::string instances_text{};
  int instances = 1;
  std::vector<std::string> outside_ports{};  // of real servers on this machine
  FeedArguments feed{};
  std::string feed_json{};  // for the player; empty: there is no feed
};

struct RunArguments {
  std::string program = "fencepost";  // as it was called, for commands that can be repeated
  std::vector<std::string> words;     // the rest of that call
  std::vector<std::string> files;
  std::optional<std::uint64_t> seed;
  std::optional<std::pair<std::uint64_t, std::uint64_t>> seeds;  // A:B, both inclusive
  int jobs = 1;
  int moment_jobs = 1;                // for the runs that a command adds by itself: --jobs, or else all cores
  std::vector<std::string> settings;  // "key=value", Kafka's keys
  bool has_acks_option = false;       // the first setting has come from --acks
  std::vector<std::string> defects;   // planted, by name
  std::vector<std::string> never;     // facts that no run may tell, "record_lost producer=p1"; of run and test
  std::vector<std::string> expect;    // "writes_stopped <= 15s"
  bool checks_timeouts = false;       // every scenario without defects of its own checks timeouts-kept
  bool tests_protocol = false;        // the scenarios run as written, and a loss fails only if it breaks an invariant
  bool is_on_kafka = false;           // the model will not run the scenario, which may have parts that only Kafka has
  bool skips_unfit = false;           // an invariant skips the scenarios that lack its mode, nodes or topics
  std::string invariants;             // a file with the user's own; empty: none
  std::string invariants_text;        // of that file
  std::string mode, version;          // in place of the file's; empty: as the file says
  std::vector<std::string> without;   // changes of Kafka that are put back, by id
  scenarios::ScenarioEdits edits;
  ProgramArguments programs;
  // An empty name in `files` stands for the cluster of these files, or else for the default cluster.
  std::vector<std::string> from;
  std::string topics;
  std::vector<std::string> ignore;
  std::string broker_racks;            // "a,b,c" or "1=a,2=b,3=c"
  std::optional<RealCluster> cluster;  // read from them once; nullopt if that has failed
  // Of diff's B: how many of its settings and defects are A's as well. The others come from --set-b and --defect-b.
  std::string suffix;
  std::size_t shared_settings = 0, shared_defects = 0;
  std::string trace;  // file; empty: none
  Format format = Format::text;
  Colour colour = Colour::automatic;
  bool replays = false;  // the command runs a plan as it is, so it can take a saved session
  std::optional<scenarios::ServedEdits> served;
  bool verbose = false;  // wall-clock figures on standard error even where it is no terminal
  bool quiet = false;
  bool has_no_budget = false;

  bool has_cluster_files() const { return !from.empty() || !topics.empty(); }
  bool describes_scenario() const { return edits.any() || has_cluster_files(); }
};

struct StepArguments {
  RunArguments run;    // has one file
  std::string script;  // a file with commands; "-": standard input; empty: standard input, with a prompt on a terminal
};

// At most one of them is given.
struct GoalArguments {
  bool lost = false, duplicated = false, reordered = false, unmet = false;
  std::optional<model::Duration> silent, offline;
  std::string breaks;  // an invariant, or "any"
  std::string expect;  // as in RunArguments; with `unmet`, the goal is a run that fails it
  int count() const {
    return lost + duplicated + reordered + unmet + silent.has_value() + offline.has_value() + !breaks.empty() +
           (!expect.empty() && !unmet);
  }
};

// Of audit, find, shrink and merge.
struct SearchArguments {
  RunArguments run;  // has one file; of merge, records and their folders
  GoalArguments goal;
  std::string out;         // a folder; of shrink, a file; empty: named after the scenario
  std::string baseline;    // an earlier build of the program; empty: none
  std::string upgrade_to;  // of find --on-kafka
  int failures = 2, runs = 10'000, shard = 1, shards = 1;
  bool finds_all = false, keeps_record = false;
};

struct LabArguments {
  RunArguments run;                  // of it the program and the colour
  std::string action;                // of lab_actions()
  std::vector<std::string> which;    // a lesson's number or name; sheets; sheets and folders
  std::vector<std::string> lessons;  // the teacher's own files and folders
  std::string out;                   // of start: the sheet; empty: named after the lesson
  bool page = false;                 // of start: print the page and write no sheet
  Format format = Format::text;      // of list and grade
};

}  // namespace cli
