// The standard failures of `serve --drill`. A session without a failure shows what the program does. Each other row is
// a session on a new cluster, in which a Drill aims one failure, waits for the command, and counts its work.
#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "tools/wire/backlog.h"
#include "tools/wire/habits.h"
#include "tools/wire/visitor.h"

namespace wire {

enum class Failure : std::uint8_t {
  none,
  crash,
  zombie,
  no_reply,
  outage,
  exit,
  coordinator,
  kill_before_commit,
  kill_after_commit,
  kill_while_writing,
  restart,
  rebalance
};
struct DrillRow {
  Failure failure{};
  std::string_view name, title;
  bool needs_command = false;
};
inline constexpr auto kDrillRows = std::to_array<DrillRow>({
    {Failure::none, sim::kHealthyRow, "no failure", true},
    {Failure::crash, "crash", "the leader crashes"},
    {Failure::zombie, "zombie", "the leader becomes a zombie"},
    {Failure::no_reply, "no-reply", "answers are lost"},
    {Failure::outage, "outage", "all brokers are down"},
    {Failure::exit, "exit", "answers are lost at the exit", true},
    {Failure::coordinator, "coordinator", "the coordinator crashes", true},
    {Failure::kill_before_commit, "kill-before-commit", "killed before its first commit", true},
    {Failure::kill_after_commit, "kill-after-commit", "killed right after a commit", true},
    {Failure::kill_while_writing, "kill-while-writing", "killed while its writes wait", true},
    {Failure::restart, "restart", "restarted gracefully", true},
    {Failure::rebalance, "rebalance", "another member joins and leaves", true},
});

// Returns why the failure does not apply to the program, or "".
std::string_view obstacle_to(Failure failure, const Habits& habits);
// Long enough for the cluster to replace a leader.
model::Duration usual_fault_duration(const model::ClusterConfig& config);

struct DrillSettings {
  DrillRow row{};
  Habits habits{};
  model::Duration fault_duration{};
  sim::Time earliest_stop{};
};

class Drill {
 public:
  // Both references outlive it. Makes the session strict, and adds a row's fault of the application to it.
  Drill(LiveCluster& cluster, Gateway& gateway, const DrillSettings& settings);

  // Injects the fault of the cluster when its moment has come. Call it before and after the cluster advances, so that
  // the fault meets a request in flight. Returns why the cluster cannot have the fault, or "".
  std::string strike();
  void postpone();                          // the failure, beyond the records so far
  void take(std::vector<Output>& outputs);  // removes those of the gateway that are for the other member

  // `stuck`: the command has work left that no count shows, and has made no progress for longer than its timeouts
  // explain. `done` only ends the wait: the final count decides whether the work is complete. No failure strikes
  // afterwards.
  enum class Progress : std::uint8_t { working, done, stuck };
  Progress progress();
  // Call it after Gateway::finish. `ended`: when the command did.
  sim::FinalCount count(sim::Time ended) const;

 private:
  bool is_first_row() const { return settings_.row.failure == Failure::none; }
  std::optional<sim::Time> work_begin() const;
  bool is_due() const;
  model::PartitionId target() const;
  std::string fault_words() const;
  void disturb_application();
  sim::Time calm_since() const;
  std::int64_t missing_output() const;
  Progress look();
  Progress progress_without_backlog(sim::Time since) const;
  model::Duration patience() const;

  LiveCluster& cluster_;
  Gateway& gateway_;
  const Activity& activity_;
  DrillSettings settings_;
  std::vector<Visitor> visitors_;
  std::optional<sim::Time> struck_, reset_at_, caught_up_, stopped_;
  sim::Time not_before_{INT64_MIN}, fault_end_{0}, next_look_{0};
  std::array<std::int64_t, 4> most_done_{INT64_MIN, INT64_MIN, 0, 0};  // of feeding, writing, committing and fetching
  sim::Time advanced_{0};                                              // when one of these last grew
  bool is_input_complete_ = false;                                     // at the last look
};

}  // namespace wire
