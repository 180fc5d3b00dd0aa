// Commits ISR changes through the controller (KIP-497). A broker has one request in flight, which names every partition
// that waits, and repeats it until it is answered (server/DefaultAlterPartitionManager,
// Partition.submitAlterPartition).
#include <algorithm>
#include <map>
#include <utility>

#include "model/broker/broker.h"
#include "model/rules/gaps.h"
#include "model/rules/rules.h"

namespace model {
namespace {

constexpr Duration kRetryAfterError = milliseconds(50);

void retry_later(const Context& context, Broker& broker, Duration min, Duration max) {
  broker.memory.alter_partition.backing_off = true;
  context.arm({TimerKind::alter_partition_retry}, min, max);
}

void requeue_sent(AlterPartitionChannel& channel) {
  for (const AlterPartitionItem& item : channel.waiting) channel.sent.push_back(item);
  channel.waiting = std::exchange(channel.sent, {});
  channel.in_flight = false;
}

// The controller is lost. Changes that it has not answered are sent again, to the next one.
void ask_next_controller(const Context& context, Broker& broker) {
  AlterPartitionChannel& channel = broker.memory.alter_partition;
  if (!context.rules.recovery.retried_isr_change_keeps_members && broker.memory.kraft) {
    for (AlterPartitionItem& item : channel.sent) item.new_isr.clear();
  }
  requeue_sent(channel);
  if (!channel.waiting.empty()) retry_later(context, broker, kRetryAfterError, kControllerUnknown);
}

// After these errors the leader can only wait for the next LeaderAndIsr. After any other one it asks again.
bool stays_pending(ErrorCode error) {
  return error == ErrorCode::unknown_topic_or_partition || error == ErrorCode::fenced_leader_epoch ||
         error == ErrorCode::invalid_update_version || error == ErrorCode::invalid_request ||
         error == ErrorCode::new_leader_elected;
}

// False: a LeaderAndIsr has replaced the proposed ISR. Another one is not proposed before this one is answered.
bool is_still_pending(const Partition& partition) { return partition.pending != PendingIsr::none; }

// Takes the answer for one partition. False: the leader has to ask for the same ISR again.
bool settle(const Context& context, Broker& broker, const AlterPartitionItem& item,
            const AlterPartitionResult& result) {
  Partition& partition = broker.partition(item.partition);
  if (!is_still_pending(partition)) return true;
  if (result.error == ErrorCode::none) {
    if (result.leader_epoch != partition.leader_epoch || result.partition_epoch < partition.partition_epoch)
      return true;
    partition.isr = result.isr;
    partition.partition_epoch = result.partition_epoch;
    partition.pending = PendingIsr::none;
    partition.proposed.clear();
    context.tell(IsrCommitted{item.partition, partition.isr, partition.partition_epoch});
    // Not advance_high_watermark: here fetches come before produces, as in Kafka's
    // DelayedOperations.checkAndCompleteAll.
    if (context.rules.isr_answer_moves_high_watermark &&
        maybe_advance_high_watermark(context, broker, item.partition)) {
      complete_parked_fetches(context, broker, item.partition);
      complete_parked_produces(context, broker, item.partition);
    }
    if (!context.rules.isr_answer_moves_high_watermark && can_advance_high_watermark(context, broker, item.partition))
      enters_gap(context, gap_of(GapId::shrink_commits_nothing, item.partition));
    return true;
  }
  context.tell(IsrChangeRefused{item.partition, result.error});
  if (result.error == ErrorCode::operation_not_attempted || result.error == ErrorCode::ineligible_replica) {
    partition.pending = PendingIsr::none;  // back to the committed state
    partition.proposed.clear();
    if (can_advance_high_watermark(context, broker, item.partition))
      enters_gap(context, gap_of(GapId::high_watermark_rests, item.partition));
    return true;
  }
  return stays_pending(result.error);
}

void lose_answer(const Context& context, Broker& broker) {
  SmallVec<AlterPartitionItem, 1>& sent = broker.memory.alter_partition.sent;
  if (context.rules.lost_alter_partition == LostAnswer::asked_again) return;
  if (context.rules.lost_alter_partition == LostAnswer::taken_for_refusal) {
    for (const AlterPartitionItem& item : sent) {
      AlterPartitionResult refused;
      refused.error = ErrorCode::operation_not_attempted;
      settle(context, broker, item, refused);
    }
  }
  for (const AlterPartitionItem& item : sent) broker.memory.alter_partition.queued.erase(item.partition);
  sent.clear();
}

// The broker epochs of the proposed members as of their last fetch; -1: no fetch yet. By them the controller refuses a
// replica that has restarted since (KIP-903).
SmallVec<BrokerEpoch, 1> epochs_of(const Context& context, Broker& broker, PartitionId p) {
  SmallVec<BrokerEpoch, 1> epochs;
  if (!broker.memory.kraft || !context.rules.kraft.isr_names_broker_epochs) return epochs;
  Partition& partition = broker.partition(p);
  for (const NodeId member : partition.proposed) {
    const Remote* remote = find_remote(partition, member);
    const BrokerEpoch fetched_in = remote == nullptr ? -1 : remote->broker_epoch.value_or(-1);
    epochs.push_back(member == broker.id ? broker.memory.broker_epoch : fetched_in);
  }
  return epochs;
}

// Sends the changes that wait, unless a request is in flight. Connects first if the channel is closed.
void send_waiting(const Context& context, Broker& broker) {
  AlterPartitionChannel& channel = broker.memory.alter_partition;
  if (channel.in_flight || channel.waiting.empty() || channel.backing_off) return;
  if (channel.state == AlterPartitionChannel::State::closed &&
      !connect_to_controller(context, broker, ChannelKind::alter_partition)) {
    retry_later(context, broker, kControllerUnknown, kControllerUnknown);
  }
  if (channel.state != AlterPartitionChannel::State::open) return;
  AlterPartitionRequest request{broker.id, broker.memory.broker_epoch, {}};
  for (const AlterPartitionItem& item : channel.waiting) request.partitions.push_back(item);
  channel.sent = std::exchange(channel.waiting, {});
  channel.in_flight = true;
  context.send(connection_of(broker, ChannelKind::alter_partition), std::move(request));
  // The channel's client has no other limit (NodeToControllerChannelManagerImpl.newRequestThread).
  context.arm({TimerKind::alter_partition_timeout}, context.config.broker(broker.id).controller_socket_timeout);
}

}  // namespace

void submit_alter_partition(const Context& context, Broker& broker, PartitionId p) {
  Partition& partition = broker.partition(p);
  AlterPartitionChannel& channel = broker.memory.alter_partition;
  // A partition has one item at a time. Otherwise an answer to an item of an older epoch could be taken for the answer
  // to this one.
  if (!channel.queued.insert(p)) {
    const auto is_older = [p](const AlterPartitionItem& item) { return item.partition == p; };
    if (!context.rules.isr_change_waits_for_older && has_any(channel.sent, is_older)) {
      enters_gap(context, gap_of(GapId::discarded_isr_change, p));
      return;  // it stays pending
    }
    partition.pending = PendingIsr::none;
    partition.proposed.clear();
    context.tell(IsrChangeRefused{p, ErrorCode::operation_not_attempted});
    return;
  }
  channel.waiting.push_back(
      {p, partition.leader_epoch, partition.partition_epoch, partition.proposed, epochs_of(context, broker, p)});
  send_waiting(context, broker);
}

void on_alter_partition_answer(const Context& context, Broker& broker, const AlterPartitionResponse& response) {
  AlterPartitionChannel& channel = broker.memory.alter_partition;
  if (!channel.in_flight) return;
  context.disarm({TimerKind::alter_partition_timeout});
  const bool moved = response.error == ErrorCode::not_controller ||
                     std::any_of(response.partitions.begin(), response.partitions.end(),
                                 [](const AlterPartitionResult& r) { return r.error == ErrorCode::not_controller; });
  if (moved) {
    leave_controller(context, broker, ChannelKind::alter_partition);
    return ask_next_controller(context, broker);
  }
  if (response.error != ErrorCode::none) {
    for (const AlterPartitionItem& item : channel.sent) {
      if (!is_still_pending(broker.partition(item.partition))) continue;
      context.tell(IsrChangeRefused{item.partition, response.error});
    }
    requeue_sent(channel);
    return retry_later(context, broker, kRetryAfterError, kRetryAfterError);
  }
  channel.in_flight = false;
  const SmallVec<AlterPartitionItem, 1> sent = std::exchange(channel.sent, {});
  for (const AlterPartitionItem& item : sent) channel.queued.erase(item.partition);
  std::map<PartitionId, const AlterPartitionResult*> results;
  for (const AlterPartitionResult& result : response.partitions) results.emplace(result.partition, &result);
  for (const AlterPartitionItem& item : sent) {
    const auto found = results.find(item.partition);
    if (found == results.end() || settle(context, broker, item, *found->second)) continue;
    channel.queued.insert(item.partition);
    channel.waiting.push_back(item);
  }
  send_waiting(context, broker);
}

bool on_alter_partition_connected(const Context& context, Broker& broker, const ConnectionId& via) {
  const Duration timeout = context.config.broker(broker.id).controller_socket_timeout;
  if (!on_controller_connected(context, broker, via, timeout)) return false;
  send_waiting(context, broker);
  return true;
}

void on_alter_partition_ready(const Context& context, Broker& broker, const ConnectionId& via) {
  if (on_controller_ready(context, broker, via)) send_waiting(context, broker);
}

bool on_alter_partition_disconnected(const Context& context, Broker& broker, const ConnectionId& via) {
  if (via.number != broker.memory.alter_partition.connection) return false;
  lose_answer(context, broker);
  lose_controller(context, broker, ChannelKind::alter_partition);
  ask_next_controller(context, broker);
  return true;
}

bool on_alter_partition_timer(const Context& context, Broker& broker, TimerKey key) {
  AlterPartitionChannel& channel = broker.memory.alter_partition;
  if (key.kind == TimerKind::alter_partition_retry) {
    channel.backing_off = false;
    send_waiting(context, broker);
    return true;
  }
  if (key.kind != TimerKind::alter_partition_timeout) return false;
  if (channel.state == AlterPartitionChannel::State::closed) return true;
  lose_answer(context, broker);
  leave_controller(context, broker, ChannelKind::alter_partition);
  ask_next_controller(context, broker);
  return true;
}

}  // namespace model
