// A run as it is walked: single moves, the cluster and its nodes at one place, and what somebody watches. Texts for a
// terminal, each with its line breaks.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "reports/story/step_words.h"
#include "sim/kernel/condition.h"
#include "sim/why/time_machine.h"

namespace reports {

struct StepViewOptions {
  bool colour = false;
  std::size_t columns = 100;
};

// The steps of a move: number, time, who, what.
//   742    16.205  zk     session of b1 expired: /controller and /brokers/ids/1 are gone
std::string text_of_move(const sim::TimeMachine& machine, const StepWords& words,
                         const std::vector<sim::WalkedStep>& steps, const StepViewOptions& options);

// Where it stands: "after event 742 of 6,141, at 16.205 s".
std::string text_of_place(const sim::TimeMachine& machine);

// Who runs, who controls; of each partition the leader, the ISR and its replicas.
std::string text_of_cluster(const sim::TimeMachine& machine, const StepViewOptions& options);

// What a page shows of a node, one field a line.
std::string text_of_node(const sim::TimeMachine& machine, model::NodeId node, const StepViewOptions& options);
// Fields of a node under the model's names that begin with `prefix`. Empty: there is none.
std::string text_of_fields(const sim::TimeMachine& machine, model::NodeId node, std::string_view prefix);

// What the last move changed in the nodes that took a step: each field before and after.
std::string text_of_change(const sim::TimeMachine& machine, const StepViewOptions& options);

// --- watching ----------------------------------------------------------------------------------------

struct NodeField {
  model::NodeId node{};
  std::string name;  // as in state_fields: "memory.partitions[0].leader_epoch"
};
struct Watch {
  std::string text;  // "high_watermark(t-0, b2)", "b2.memory.controller_epoch"
  std::variant<sim::Condition, NodeField> what;
};
// "-": there is no such field now. Not for what is_count, of which no world knows.
std::string value_of(const Watch& watch, const sim::World& world, const model::ClusterConfig& config);
// Of every watch, where the machine stands.
std::string value_of(const Watch& watch, const sim::TimeMachine& machine);

}  // namespace reports
