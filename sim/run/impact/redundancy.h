// The times at which some replica was missing: it was outside its ISR, it could not copy, or it lacked a record of its
// leader for kLate. The ISR notices the last two only after a timeout, and a longer timeout is no more redundancy.
#pragma once

#include <vector>

#include "model/invariants/history/history.h"
#include "sim/kernel/impairments.h"
#include "sim/run/ledger/record_set.h"

namespace sim {

// False if the replica is down or paused, has no working disk, or is cut off from its leader.
bool can_keep_up(const Impairments& impairments, model::NodeId replica, model::NodeId leader);

class Redundancy {
 public:
  explicit Redundancy(std::size_t partitions) : partitions_(partitions) {}

  // The partition's state or the impairments have changed. `lacks_copy`: a replica is outside the ISR.
  void on_state(Time at, model::PartitionId id, const model::PartitionState& state, bool lacks_copy,
                const Impairments& impairments);
  void on_append(Time at, model::NodeId broker, const model::RecordsAppended& append,
                 const model::PartitionState& state);
  void on_end(Time at);

  // These are complete after on_end(). The times are microseconds.
  const Ranges& reduced() const { return reduced_; }
  bool is_reduced_at_end() const { return is_reduced_at_end_; }

 private:
  struct Lag {
    model::NodeId follower{};
    model::Offset wanted = 0;  // the leader's log end at `since`
    Time since;
  };
  struct Partition {
    std::optional<Time> missing_since;
    model::LeaderEpoch leader_epoch = 0;
    model::Offset leader_end = 0;
    std::vector<Lag> lags;
  };
  void end_lag(Time at, const Lag& lag);

  std::vector<Partition> partitions_;
  Ranges reduced_;
  bool is_reduced_at_end_ = false;
};

}  // namespace sim
