// What a run did to the users of the cluster, and how it ends: which partitions had no leader or refused writes, for
// how long and why, and what is still wrong. Part of Outcome. Reports and comparisons read these figures and do not
// measure again. Times are virtual. The boot, before second 0, does not count.
#pragma once

#include <compare>
#include <cstdint>
#include <string_view>
#include <vector>

#include "model/ids.h"
#include "model/time.h"
#include "sim/kernel/measure.h"
#include "sim/kernel/plan.h"

namespace sim {

// Something that came and went, perhaps several times.
struct Outage {
  model::Duration total, longest;
  bool operator==(const Outage&) const = default;
};

// Why a broker does not do its part.
enum class Absence : std::uint8_t {
  dead,      // its process has ended
  paused,    // its process sleeps
  stopping,  // it shuts down, and hands over what it leads
  cut_off,   // a cut keeps it from the others
  behind,    // it lives and has not caught up
};
std::string_view name_of(Absence how);

struct AbsentBroker {
  model::NodeId broker = model::kNoNode;
  Absence how{};
  auto operator<=>(const AbsentBroker&) const = default;
};

inline constexpr std::int32_t kNoFault = -1;

// What something goes back to, as it was known when that began.
struct Reason {
  std::int32_t fault = kNoFault;  // index into Outcome::faults: what made those brokers absent
  std::vector<AbsentBroker> brokers;
  bool operator==(const Reason&) const = default;
};

enum class OutageKind : std::uint8_t {
  leaderless,     // nobody acts as leader: the last one is gone, and the next one has not taken the role yet
  below_min_isr,  // the committed ISR is smaller than min.insync.replicas: writes with acks=all are refused
};

struct PartitionOutage {
  model::PartitionId partition{};
  Outage leaderless, below_min_isr;
  // Of the longest single time of either kind; of two that are equally long the leaderless one.
  OutageKind kind{};
  Time from;
  Reason why;
  bool lasts = false;  // to the end of the run

  model::Duration longest() const {
    return kind == OutageKind::leaderless ? leaderless.longest : below_min_isr.longest;
  }
  bool operator==(const PartitionOutage&) const = default;
};

// The longest time in which a client had no answer.
struct Silence {
  model::Duration lasted;
  Time from;
  std::int32_t fault = kNoFault;  // index into Outcome::faults: what it most likely goes back to
  bool operator==(const Silence&) const = default;
};

struct MovingPartition {  // a reassignment that has not arrived
  model::PartitionId partition{};
  model::Replicas to;
  std::vector<AbsentBroker> waits_for;  // those that have to be in the ISR first
  bool operator==(const MovingPartition&) const = default;
};

// A running broker, and what its replicas outside the ISR have yet to copy.
struct BrokerBehind {
  model::NodeId broker{};
  std::int64_t bytes = 0;
  bool operator==(const BrokerBehind&) const = default;
};

// A client that no longer works when the run ends.
struct DeadClient {
  enum class State : std::uint8_t { down, paused, failed, stalled };  // `failed`: it has had a fatal error
  model::NodeId client{};
  State state{};
  bool operator==(const DeadClient&) const = default;
};

// The last instant of a run.
struct Ending {
  model::NodeId controller = model::kNoNode;  // who acts as controller; kNoNode: nobody
  std::vector<AbsentBroker> down;             // ZooKeeper, brokers and controllers that are dead or paused, by NodeId
  // Indexes into Outcome::faults: cuts, delays and the like that have not ended.
  std::vector<std::int32_t> at_work;
  // By PartitionId.
  std::vector<model::PartitionId> leaderless, below_min_isr;
  std::vector<model::PartitionId> under_replicated;  // the ISR lacks a replica
  std::vector<MovingPartition> moving;
  std::vector<BrokerBehind> behind{};  // by NodeId; only where data takes time
  bool lacks_majority = false;         // KRaft mode: at most half of the voters act
  // They have a leader, but their ISR has an absent member that nobody can remove. By PartitionId.
  std::vector<model::PartitionId> frozen{};
  bool lacks_working_isr = false;          // some ISR has fewer members that can keep up than its minimum
  std::vector<DeadClient> dead_clients{};  // by NodeId; not with RunOptions::totals_only
  bool operator==(const Ending&) const = default;
};

}  // namespace sim
