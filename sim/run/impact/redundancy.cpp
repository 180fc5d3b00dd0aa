#include "sim/run/impact/redundancy.h"

#include <algorithm>

#include "sim/run/impact/episode.h"

namespace sim {

bool can_keep_up(const Impairments& impairments, model::NodeId replica, model::NodeId leader) {
  return impairments.acts(replica) && !impairments.has(replica, Impairment::Kind::hung_disk) &&
         !impairments.has(replica, Impairment::Kind::failed_disk) &&
         (leader == model::kNoNode || !impairments.is_cut_off(replica, leader));
}

void Redundancy::end_lag(Time at, const Lag& lag) {
  if (at - lag.since >= kLate) reduced_.add(lag.since.us, at.us);
}

void Redundancy::on_state(Time at, model::PartitionId id, const model::PartitionState& state, bool lacks_copy,
                          const Impairments& impairments) {
  Partition& partition = partitions_[model::index(id)];
  const auto keeps_up = [&](model::NodeId member) { return can_keep_up(impairments, member, state.leader); };
  if (lacks_copy || !std::ranges::all_of(state.isr, keeps_up)) {
    partition.missing_since = partition.missing_since.value_or(at);
  } else if (partition.missing_since) {
    reduced_.add(partition.missing_since->us, at.us);
    partition.missing_since.reset();
  }
  // The next leader may not have the records that a follower lacks.
  const auto is_over = [&](const Lag& lag) {
    return partition.leader_epoch != state.leader_epoch || !impairments.lives(state.leader) ||
           !state.isr.contains(lag.follower);
  };
  for (const Lag& lag : partition.lags) {
    if (is_over(lag)) end_lag(at, lag);
  }
  std::erase_if(partition.lags, is_over);
  partition.leader_epoch = state.leader_epoch;
}

void Redundancy::on_append(Time at, model::NodeId broker, const model::RecordsAppended& append,
                           const model::PartitionState& state) {
  Partition& partition = partitions_[model::index(append.partition)];
  const model::Offset end = append.base_offset + append.count;
  if (append.as_leader) {
    if (broker != state.leader) return;
    partition.leader_end = end;
    for (const model::NodeId member : state.isr) {
      if (member != broker && std::ranges::count(partition.lags, member, &Lag::follower) == 0)
        partition.lags.push_back({member, end, at});
    }
    return;
  }
  const auto lag = std::ranges::find(partition.lags, broker, &Lag::follower);
  if (lag == partition.lags.end() || end < lag->wanted) return;
  end_lag(at, *lag);
  *lag = {broker, partition.leader_end, at};
  if (end >= partition.leader_end) partition.lags.erase(lag);
}

void Redundancy::on_end(Time at) {
  for (const Partition& partition : partitions_) {
    if (partition.missing_since) {
      reduced_.add(partition.missing_since->us, at.us);
      is_reduced_at_end_ = true;
    }
    for (const Lag& lag : partition.lags) {
      end_lag(at, lag);
      // A slow follower's last lag can be young, but it continues the previous one.
      if (reduced_.count(lag.since.us - 1, at.us) > 0) is_reduced_at_end_ = true;
    }
  }
}

}  // namespace sim
