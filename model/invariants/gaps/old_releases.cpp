#include "model/invariants/gaps/old_releases.h"

#include <algorithm>

#include "model/invariants/gaps/gap_history.h"
#include "model/rules/gaps.h"

namespace model {
namespace {

Offset shared_end(const View& view, PartitionId p, NodeId leader, NodeId follower) {
  return view.logs.agree_until(p, leader, log_at(view, p, leader), follower, log_at(view, p, follower), kNoBound);
}

// Whether another broker than `leader` has led in one of the two epochs or between them.
bool has_rival(const View& view, PartitionId p, NodeId leader, LeaderEpoch a, LeaderEpoch b) {
  const std::vector<NodeId>& leaders = history_of(view, p).leader_of_epoch;
  for (LeaderEpoch epoch = std::max(std::min(a, b), 0); epoch <= std::max(a, b) && epoch < std::ssize(leaders);
       ++epoch) {
    const NodeId other = leaders[static_cast<std::size_t>(epoch)];
    if (other != kNoNode && other != leader) return true;
  }
  return false;
}

bool is_in_other_epoch(const View& view, PartitionId p, NodeId leader, NodeId follower) {
  const Partition *serving = replica_at(view, p, leader), *fetching = replica_at(view, p, follower);
  return serving == nullptr || fetching == nullptr || serving->leader_epoch != fetching->leader_epoch;
}

void open_gaps_of_truncation(History& history, const View& view, NodeId follower, const Truncated& cut) {
  const PartitionId p = cut.partition;
  const Partition* replica = replica_at(view, p, follower);
  if (replica == nullptr || replica->leader == kNoNode) return;
  view.logs.cut(p, follower, cut.to);
  const bool drops = cut.to < cut.from, keeps_fork = has_diverged(view, p, follower);
  const bool is_at_high_watermark = cut.to == replica->high_watermark;
  if (is_at_high_watermark && (drops || keeps_fork))
    open_gap(history, view, gap_of(GapId::high_watermark_truncation, p));
  const auto& known = log_at(view, p, replica->leader).epochs;
  const bool is_unknown = std::ranges::count(known, log_at(view, p, follower).latest_epoch(), &EpochStart::epoch) == 0;
  if (keeps_fork && is_unknown) open_gap(history, view, gap_of(GapId::unknown_epoch, p));
  const bool drops_committed = drops && cut.to < history_of(view, p).committed.end();
  if (is_at_high_watermark && (drops_committed || keeps_fork))
    open_gap(history, view, gap_of(GapId::epoch_not_noted, p));
  if (is_in_other_epoch(view, p, replica->leader, follower)) open_gap(history, view, gap_of(GapId::unfenced_fetch, p));
}

void open_gaps_of_copy(History& history, const View& view, PartitionId p, NodeId follower) {
  const Partition* replica = replica_at(view, p, follower);
  if (replica == nullptr || replica->leader == kNoNode) return;
  if (is_in_other_epoch(view, p, replica->leader, follower)) open_gap(history, view, gap_of(GapId::unfenced_fetch, p));
}

// The leader relies on what its followers have fetched.
void open_gaps_of_counting(History& history, const View& view, PartitionId p, NodeId id) {
  const Partition* leader = leader_at(view, p, id);
  if (leader == nullptr || leader->leader_epoch == 0) return;
  for (const Remote& remote : leader->remotes) {
    if (!is_in_other_epoch(view, p, id, remote.replica)) continue;
    const bool has_fetched = remote.connection > 0 && replica_at(view, p, remote.replica) != nullptr;
    if (has_fetched || remote.log_end > shared_end(view, p, id, remote.replica))
      open_gap(history, view, gap_of(GapId::unfenced_fetch, p));
  }
}

void open_gaps_of_admission(History& history, const View& view, NodeId id, const IsrExpandProposed& proposal) {
  const Partition* leader = leader_at(view, proposal.partition, id);
  for (const NodeId joining : without(proposal.to, proposal.isr)) {
    const Remote* remote = leader == nullptr ? nullptr : find_remote(*leader, joining);
    if (remote != nullptr && leader->high_watermark <= remote->log_end && remote->log_end < leader->epoch_start)
      open_gap(history, view, gap_of(GapId::early_isr_entry, proposal.partition));
  }
  open_gaps_of_counting(history, view, proposal.partition, id);
}

void open_gaps_of_reset(History& history, const View& view, PartitionId p) {
  const PartitionHistory& past = history_of(view, p);
  const auto is_deposed = [&](NodeId host) {
    const Partition* leader = leader_at(view, p, host);
    return leader != nullptr && has_rival(view, p, host, leader->leader_epoch, past.stored.leader_epoch);
  };
  if (has_any(past.hosts, is_deposed)) open_gap(history, view, gap_of(GapId::unfenced_fetch, p));
}

}  // namespace

bool has_diverged(const View& view, PartitionId p, NodeId follower) {
  const Partition* replica = replica_at(view, p, follower);
  if (replica == nullptr || replica->leader == kNoNode) return false;
  return shared_end(view, p, replica->leader, follower) < log_at(view, p, follower).end();
}

bool counts_diverged_follower(const View& view, PartitionId p, NodeId leader) {
  const Partition* leading = leader_at(view, p, leader);
  return leading != nullptr && has_any(leading->remotes, [&](const Remote& remote) {
           return remote.log_end > shared_end(view, p, leader, remote.replica);
         });
}

bool has_old_replication(const Rules& rules) {
  using enum GapId;
  return std::ranges::any_of(std::array{high_watermark_truncation, unknown_epoch, epoch_not_noted, early_isr_entry,
                                        unfenced_fetch, zombie_write},
                             [&](GapId gap) { return has_gap(rules, gap); });
}

void open_gaps_of_old_release(History& history, const View& view, const Told& told) {
  if (const auto* cut = std::get_if<Truncated>(&told.fact)) {
    open_gaps_of_truncation(history, view, told.teller, *cut);
  } else if (const auto* appended = std::get_if<RecordsAppended>(&told.fact)) {
    if (!appended->as_leader) open_gaps_of_copy(history, view, appended->partition, told.teller);
  } else if (const auto* moved = std::get_if<HighWatermarkMoved>(&told.fact)) {
    if (moved->as_leader) open_gaps_of_counting(history, view, moved->partition, told.teller);
  } else if (const auto* proposal = std::get_if<IsrExpandProposed>(&told.fact)) {
    open_gaps_of_admission(history, view, told.teller, *proposal);
  } else if (const auto* changed = std::get_if<PartitionStateChanged>(&told.fact)) {
    const bool is_new_epoch = changed->state.leader_epoch > history_of(view, changed->partition).stored.leader_epoch;
    if (is_new_epoch && changed->state.controller_epoch < history.controller_epoch)
      open_gap(history, view, gap_of(GapId::zombie_write, changed->partition));
  } else if (const auto* reset = std::get_if<PositionReset>(&told.fact)) {
    if (reset->reason == ResetReason::out_of_range) open_gaps_of_reset(history, view, reset->partition);
  } else if (const auto* failed = std::get_if<ConsumerFailed>(&told.fact)) {
    if (failed->reason == ResetReason::out_of_range) open_gaps_of_reset(history, view, failed->partition);
  }
}

}  // namespace model
