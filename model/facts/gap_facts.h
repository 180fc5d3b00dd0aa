// The facts about gaps in Kafka's guarantees. model/rules/gaps.h describes each gap.
#pragma once

#include <cstdint>
#include <string_view>

#include "model/base/bits.h"
#include "model/base/value.h"
#include "model/ids.h"

namespace model {

// The number of a row of model/invariants.
enum class InvariantId : std::uint16_t {};

// The rows of the table of gaps, in order.
enum class GapId : std::uint8_t {
  none,
  unclean_election,
  last_known_leader,
  power_loss,
  eligible_but_dead,
  reused_epoch,
  lost_records,
  skipped_epoch,
  forgotten_isr_change,
  lost_isr_write,
  raised_min_isr,
  admitted_after_loss,
  reassignment,
  given_up_replica,
  revived_replica,
  removed_but_eligible,
  eligible_replicas,
  second_batch,
  reused_sequence,
  given_up_leader,
  zombie_reassignment,
  elected_off_disk,
  new_disk,
  cleared_eligible,
  stopping_leader,
  pending_isr_change,
  discarded_isr_change,
  unknown_isr_change,
  high_watermark_rests,
  shrink_commits_nothing,
  forgotten_leader,
  reassignment_unclean,
  reassignment_replaced,
  still_copying,
  offset_not_available,
  removed_but_admitted,
  dead_candidate,
  leader_not_asked,
  late_registration,
  restart_keeps_leadership,
  unfenced_while_stopping,
  unseen_restart,
  early_control_request,
  late_metadata,
  voter_disk,
  no_rebootstrap,
  no_delivery_timeout,
  no_controller,
  removed_leader,
  vacancy_missed,
  rebalance_waits,
  no_connect_timeout,
  fetch_outlasts_timeout,
  expiry_order,
  high_watermark_truncation,
  unknown_epoch,
  same_leader,
  early_isr_entry,
  unfenced_fetch,
  diverged_fetch,
  epoch_not_noted,
  cached_isr,
  zombie_write,
  request_backlog,
  restarted_loser,
  old_snapshot,
  stale_isr_version,
  shared_buffer,
  unused_leader,
  unregistered_replica,
  restarted_sequence,
  late_refusal,
  no_bootstrap_voter,
  unknown_creation,
  added_voter,
  uncommitted_voters,
  late_heartbeat,
  expired_lease,
  count,
};
// "gap-skipped-epoch", or "none".
std::string_view name_of(GapId gap);

using GapSet = Bits;
constexpr GapSet set_of(GapId gap) { return GapSet{1} << static_cast<unsigned>(gap); }
static_assert(static_cast<unsigned>(GapId::count) <= kBits);

// A gap has opened. It is reported again only if it has closed in between. The gap's scope decides whether the fact
// names a node, a partition, both or neither.
struct GapOpened {
  GapId gap{};
  NodeId broker = kNoNode;  // a controller or a client for some gaps
  bool has_partition = false;
  PartitionId partition{};
  FIELDS(gap, broker, has_partition, partition);
};
constexpr GapOpened gap_of(GapId gap) { return {gap, kNoNode, false, {}}; }
constexpr GapOpened gap_of(GapId gap, NodeId node) { return {gap, node, false, {}}; }
constexpr GapOpened gap_of(GapId gap, PartitionId partition) { return {gap, kNoNode, true, partition}; }

// An invariant did not hold, and a gap suspended it. It is reported once for each invariant and each opening of a gap.
struct InvariantSuspended {
  InvariantId invariant{};
  GapId gap{};
  NodeId broker = kNoNode;  // as in GapOpened
  bool has_partition = false;
  PartitionId partition{};
  FIELDS(invariant, gap, broker, has_partition, partition);
};

}  // namespace model
