// The standard failures of `serve --drill`. A session without a failure shows what the program does. Each other row is
// a session on a new cluster, in which a Drill aims one failure and decides when the command has done its work.
#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "tools/wire/activity.h"
#include "tools/wire/live_cluster.h"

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
  kill_after_commit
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
});

// What the program did without a failure. With the defaults, a failure strikes at the first record.
struct Habits {
  bool exits = false;        // by itself
  bool reads_input = false;  // of a modelled producer
  bool has_group = false, commits = false, has_followers = false;
  std::int64_t written = 0, written_before_last_second = 0;  // records
  // Its work begins with its first record of the input, or else with its first write. The times count from then.
  model::Duration last_record{}, last_write{}, end{};
};
Habits habits_of(const sim::Plan& plan, const sim::Outcome& outcome);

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
  Drill(LiveCluster& cluster, const Activity& activity, const DrillSettings& settings);

  // Injects the fault of the cluster when its moment has come. Call it before and after the cluster advances, so that
  // the fault meets a request in flight. Returns why the cluster cannot have the fault, or "".
  std::string strike(bool has_connections);

  // `stuck`: the command has work left, but has made no progress for longer than its timeouts explain.
  enum class Progress : std::uint8_t { working, done, stuck };
  Progress progress();

 private:
  enum class Backlog : std::uint8_t { none, uncommitted, unread };

  bool is_due() const;
  model::PartitionId target() const;
  std::string fault_words() const;
  Backlog backlog() const;
  Progress progress_without_backlog(sim::Time since) const;
  model::Duration patience() const;

  LiveCluster& cluster_;
  const Activity& activity_;
  DrillSettings settings_;
  std::optional<sim::Time> fault_end_, reset_at_, caught_up_;
};

}  // namespace wire
