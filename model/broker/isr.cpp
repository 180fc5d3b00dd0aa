// When a leader shrinks or expands the ISR, and how it commits the change through ZooKeeper (up to 2.6). The way
// through the controller is in alter_partition.cpp (cluster/Partition.maybeExpandIsr, maybeShrinkIsr, expandIsr,
// shrinkIsr; utils/ReplicationUtils).
#include <algorithm>

#include "model/broker/broker.h"
#include "model/rules/gaps.h"
#include "model/rules/rules.h"

namespace model {
namespace {

// The tag of a direct write is the partition, with this bit if the leader reads the state back.
constexpr std::uint32_t kReadBack = 1U << 31;

constexpr Duration kPropagationCheck = milliseconds(2'500);
constexpr Duration kPropagationLinger = milliseconds(5'000);
constexpr Duration kPropagationMax = milliseconds(60'000);
// A planted defect checks this often. No real broker does.
constexpr Duration kCheckAtOnce = milliseconds(50);

IsrChannel isr_channel(const Context& context, const Broker& broker) {
  return broker.memory.kraft ? IsrChannel::alter_partition : context.rules.isr_channel;
}

// The leader writes the znode itself. It holds the partition's lock until ZooKeeper has answered. So the high watermark
// cannot move while the ISR in ZooKeeper may differ from the one that the leader knows.
void write_isr(const Context& context, Broker& broker, PartitionId p) {
  Partition& partition = broker.partition(p);
  partition.frozen = true;
  const PartitionState state{broker.id, partition.leader_epoch, partition.proposed, partition.controller_epoch};
  const PartitionEpoch expected = context.rules.isr_writes_compare_epochs ? partition.partition_epoch : kAnyVersion;
  zk_request(context, broker, ZkOwner::isr_change, static_cast<std::uint32_t>(index(p)),
             zk_single(zk_set(state_path(context, p), state, expected)));
}

void propose(const Context& context, Broker& broker, PartitionId p, PendingIsr pending, const Replicas& isr) {
  Partition& partition = broker.partition(p);
  wake_followers(broker, p);
  partition.pending = pending;
  partition.proposed = isr;
  if (isr_channel(context, broker) == IsrChannel::zookeeper) return write_isr(context, broker, p);
  submit_alter_partition(context, broker, p);
  if (context.rules.asked_isr_change_is_pending) return;
  partition.pending = PendingIsr::none;
  partition.proposed.clear();
}

Replicas lagging_replicas(const Context& context, Broker& broker, PartitionId p) {
  Partition& partition = broker.partition(p);
  const Offset leader_end = broker.log(p).end();
  const Duration lag_max =
      context.rules.timeouts.applied(TimeoutId::replica_lag, context.config.broker(broker.id).replica_lag_time_max);
  for (Remote& remote : partition.remotes) note_resting_fetches(broker, remote);
  Replicas lagging;
  for (const NodeId replica : partition.isr) {
    if (replica == broker.id) continue;
    const Remote* remote = find_remote(partition, replica);
    if (remote == nullptr || context.rules.must_leave_isr(*remote, leader_end, lag_max, context.clock))
      lagging.push_back(replica);
  }
  return lagging;
}

// True if a change was proposed. A follower knows of no ISR that could shrink.
bool maybe_shrink_isr(const Context& context, Broker& broker, PartitionId p) {
  Partition& partition = broker.partition(p);
  if (partition.pending != PendingIsr::none) return false;
  const Replicas lagging = lagging_replicas(context, broker, p);
  if (lagging.empty()) return false;
  const Replicas rest = without(partition.isr, lagging);
  context.tell(IsrShrinkProposed{p, partition.isr, rest, partition.high_watermark, broker.log(p).end()});
  propose(context, broker, p, PendingIsr::shrink, rest);
  return true;
}

// Checks the partitions from isr_check_next on. The checking thread waits for each direct write to ZooKeeper.
void continue_isr_check(const Context& context, Broker& broker) {
  BrokerMemory& memory = broker.memory;
  while (true) {
    while (static_cast<std::size_t>(memory.isr_check_next) < memory.partitions.size()) {
      const std::size_t next = memory.partitions.next_used(static_cast<std::size_t>(memory.isr_check_next));
      memory.isr_check_next = static_cast<std::int32_t>(next);
      if (next == memory.partitions.size()) break;
      const PartitionId p = partition_id(memory.isr_check_next++);
      if (maybe_shrink_isr(context, broker, p) && isr_channel(context, broker) == IsrChannel::zookeeper) {
        memory.isr_check_blocked = true;
        return;
      }
    }
    memory.isr_check_blocked = false;
    if (memory.isr_checks_missed == 0) return;
    --memory.isr_checks_missed;  // a fixed-rate task catches up
    memory.isr_check_next = 0;
  }
}

void end_isr_write(const Context& context, Broker& broker, PartitionId p, bool applied, PartitionEpoch version) {
  Partition& partition = broker.partition(p);
  const bool was_shrink = partition.pending == PendingIsr::shrink;
  partition.frozen = false;
  if (applied) {
    partition.isr = partition.proposed;
    partition.partition_epoch = version;
    context.tell(IsrCommitted{p, partition.isr, version});
    if (!std::count(broker.memory.isr_changes.begin(), broker.memory.isr_changes.end(), p))
      broker.memory.isr_changes.push_back(p);
    broker.memory.last_isr_change = context.clock.now();
  } else {
    context.tell(IsrChangeRefused{p, ErrorCode::invalid_update_version});
  }
  partition.pending = PendingIsr::none;
  partition.proposed.clear();
  advance_high_watermark(context, broker, p);
  unblock_requests(broker);
  if (was_shrink) continue_isr_check(context, broker);
}

}  // namespace

bool is_isr_eligible(const Rules& rules, const Broker& broker, const Remote& remote) {
  if (!broker.memory.kraft) return broker.memory.cached_live.contains(remote.replica);
  const BrokerEpoch published = published_broker_epoch(broker, remote.replica);
  // Since KIP-903, a replica must have fetched from this leader (Partition.isBrokerEpochIsrEligible).
  if (!remote.broker_epoch) return published != -1 && !rules.kraft.isr_names_broker_epochs;
  return published != -1 && (remote.broker_epoch == -1 || remote.broker_epoch == published);
}

void maybe_expand_isr(const Context& context, Broker& broker, PartitionId p, NodeId replica) {
  Partition& partition = broker.partition(p);
  if (partition.pending != PendingIsr::none || partition.isr.contains(replica)) [[likely]]
    return;
  const Remote* remote = find_remote(partition, replica);
  if (!context.rules.may_join_isr(partition, *remote, is_isr_eligible(context.rules, broker, *remote))) return;
  Replicas larger = partition.isr;
  larger.push_back(replica);
  context.tell(IsrExpandProposed{p, partition.isr, larger});
  propose(context, broker, p, PendingIsr::expand, larger);
}

void run_isr_check(const Context& context, Broker& broker) {
  BrokerMemory& memory = broker.memory;
  if (memory.isr_check_blocked) {
    ++memory.isr_checks_missed;
    return;
  }
  memory.isr_check_next = 0;
  continue_isr_check(context, broker);
}

void on_isr_check_due(const Context& context, Broker& broker) {
  if (!broker.memory.isr_check_started) {
    broker.memory.isr_check_started = true;
    context.tell(IsrCheckStarted{});
    if (isr_channel(context, broker) == IsrChannel::zookeeper)
      context.arm({TimerKind::isr_change_propagation}, kPropagationCheck);
  }
  run_isr_check(context, broker);
  const Duration lag_max = context.config.broker(broker.id).replica_lag_time_max;
  const Duration half = milliseconds(lag_max.us / 1000 / 2);  // integer milliseconds, as in ReplicaManager.startup
  context.arm_on_grid({TimerKind::isr_check}, context.rules.isr_check_is_periodic ? half : kCheckAtOnce);
}

void on_isr_write_reply(const Context& context, Broker& broker, std::uint32_t tag, const ZkResponse& response) {
  const PartitionId p = partition_id(tag & ~kReadBack);
  const Partition& partition = broker.partition(p);
  if (response.code == ZkCode::ok && (tag & kReadBack) == 0) {
    return end_isr_write(context, broker, p, true, response.results.front().stat.version);
  }
  if (response.code == ZkCode::ok) {
    // If the znode has the state that we wanted to write, our first attempt has succeeded and only its answer was lost.
    const PartitionState& found = std::get<PartitionState>(response.results.front().data);
    const PartitionState wanted{broker.id, partition.leader_epoch, partition.proposed, partition.controller_epoch};
    if (found != wanted && partition.pending == PendingIsr::expand)
      enters_gap(context, gap_of(GapId::lost_isr_write, p));
    return end_isr_write(context, broker, p, found == wanted, response.results.front().stat.version);
  }
  if (response.code == ZkCode::bad_version && context.rules.refused_isr_write_is_read_back) {
    return zk_request(context, broker, ZkOwner::isr_change, tag | kReadBack,
                      zk_single(zk_read(ZkOpType::get, state_path(context, p), false)));
  }
  if (response.code == ZkCode::session_expired && partition.pending == PendingIsr::expand)
    enters_gap(context, gap_of(GapId::lost_isr_write, p));
  if (response.code == ZkCode::session_expired) enters_gap(context, gap_of(GapId::stale_isr_version, p));
  end_isr_write(context, broker, p, false, 0);
}

void on_isr_propagation_due(const Context& context, Broker& broker) {
  BrokerMemory& memory = broker.memory;
  const Clock& clock = context.clock;
  if (!memory.isr_changes.empty() && (clock.has_elapsed(memory.last_isr_change, kPropagationLinger) ||
                                      clock.has_elapsed(memory.last_isr_propagation, kPropagationMax))) {
    IsrChangeInfo info;
    for (const PartitionId p : memory.isr_changes) info.partitions.push_back(p);
    memory.isr_changes.clear();
    memory.last_isr_propagation = clock.now();
    zk_request(context, broker, ZkOwner::isr_change, 0,
               zk_single(zk_create(paths::isr_change_prefix(), info, false, true)));
  }
  context.arm_on_grid({TimerKind::isr_change_propagation}, kPropagationCheck);
}

}  // namespace model
