#include "model/invariants/history/write_history.h"

#include <algorithm>
#include <variant>

#include "model/invariants/liveness.h"
#include "model/rules/rules.h"

namespace model {
namespace {

bool can_take_writes(const View& view, PartitionId p) {
  const PartitionHistory& past = history_of(view, p);
  if (!past.created || past.stored.leader == kNoNode) return false;
  std::int32_t wanted = past.min_insync_replicas;
  const auto replicas = static_cast<std::int32_t>(past.assignment.replicas.size());
  if (view.rules.min_isr_capped_by_replicas) wanted = std::min(wanted, replicas);
  return static_cast<std::int32_t>(past.stored.isr.size()) >= wanted;
}

struct WriteFold {
  WriteHistory& history;
  const View& view;
  NodeId teller;

  Instant now() const { return history.moment.now; }
  PartitionWrites& writes(PartitionId p) { return history.partitions[index(p)]; }

  void look_at(PartitionId p) {
    std::optional<Instant>& since = writes(p).able_since;
    if (!can_take_writes(view, p)) {
      since.reset();
    } else if (!since) {
      since = now();
    }
  }
  // The high watermark of the current leader has just moved, or it has begun to lead.
  [[gnu::noinline]] void note_progress(PartitionId p, Offset high_watermark) {
    if (current_leader(view, p) != teller) return;
    history.last_progress = now();
    writes(p).stands_since.reset();
    if (high_watermark < log_at(view, p, teller).end()) writes(p).stands_since = now();
  }
  [[gnu::noinline]] void note_leader_append(PartitionId p) {
    if (!writes(p).stands_since && current_leader(view, p) == teller) writes(p).stands_since = now();
  }
  [[gnu::noinline]] void note_outcome(PartitionId p, std::int32_t first_value) {
    if (!history.has_undisturbed) history.has_undisturbed = undisturbed_since(view, teller, p, first_value).has_value();
  }
  // The backlog that the record belongs to. Null: it has not waited for at least `wait`, or no fault has queued it.
  WriteBacklog* backlog_of(NodeId producer, PartitionId p, std::int32_t value, Duration wait) {
    const std::optional<Instant>& started = history.started[view.config.producer_index(producer)];
    if (!started) return nullptr;
    const Instant due{started->us + view.config.producer(producer).due_after(value).us};
    if (!Clock(now()).has_elapsed(due, wait)) return nullptr;
    WriteBacklog& backlog = history.backlogs[{producer, p}];
    const bool has_queued = due.us <= std::max(backlog.moved.us, backlog.moved_in_vain.us);
    return has_queued || undisturbed_since(view, p, due) != due ? &backlog : nullptr;
  }
  [[gnu::noinline]] void note_backlog(const RecordsAcknowledged& told) {
    WriteBacklog* backlog = backlog_of(teller, told.partition, told.first_value, kSlowButWorking);
    if (backlog == nullptr) return;
    backlog->moved = now();
    backlog->value = told.first_value;
  }
  // A producer does not report the acknowledgement of a batch that has expired in flight.
  [[gnu::noinline]] void note_expired_backlog(const AcksAllAnswered& told) {
    const Log& log = log_at(view, told.partition, teller);
    const std::size_t at = first_batch_at(log, told.base_offset);
    if (at == log.batches.size()) return;
    const Batch& batch = log.batches[at];
    const std::vector<NodeId>& failed = history_of(view, told.partition).failed_producers;
    if (view.config.is_real(batch.producer) || !std::ranges::contains(failed, batch.producer)) return;
    const Duration limit = view.config.producer(batch.producer).delivery_timeout;
    if (WriteBacklog* backlog = backlog_of(batch.producer, told.partition, batch.first_value, limit))
      backlog->moved_in_vain = now();
  }

  void operator()(const ProducerStarted&) {
    const std::int32_t first = std::get<Producer>(view.nodes[static_cast<std::size_t>(teller)]).numbers.next_value();
    history.started[view.config.producer_index(teller)] =
        Instant{now().us - view.config.producer(teller).due_after(first).us};
  }
  void operator()(const PartitionStateChanged& f) { look_at(f.partition); }
  void operator()(const AssignmentChanged& f) { look_at(f.partition); }
  void operator()(const TopicConfigChanged& f) {
    for (std::size_t p = 0; p < history.partitions.size(); ++p) {
      if (view.config.partitions[p].topic == f.topic) look_at(partition_id(p));
    }
  }
  void operator()(const BecameLeader& f) { note_progress(f.partition, f.high_watermark); }
  void operator()(const HighWatermarkMoved& f) {
    if (f.as_leader) note_progress(f.partition, f.to);
  }
  void operator()(const RecordsAppended& f) {
    history.last_progress = writes(f.partition).looked_at = now();
    if (f.as_leader) note_leader_append(f.partition);
  }
  void operator()(const RecordsAcknowledged& f) {
    note_outcome(f.partition, f.first_value);
    if (history.moment.quiet_since != kNever) note_backlog(f);
  }
  void operator()(const AcksAllAnswered& f) {
    if (!history_of(view, f.partition).failed_producers.empty()) note_expired_backlog(f);
  }
  void operator()(const RecordsFailed& f) { note_outcome(f.partition, f.first_value); }
  template <typename F>
  void operator()(const F&) {}
};

[[gnu::noinline]] void observe_other(WriteHistory& history, const View& view, const Told& told) {
  std::visit(WriteFold{history, view, told.teller}, told.fact);
}

}  // namespace

WriteHistory make_write_history(const ClusterConfig& config) {
  WriteHistory history;
  history.moment = {Instant{0}, kNever};
  history.settles = isr_time(config);
  history.settles_if_idle = failover_time(config);
  for (const ProducerConfig& producer : config.producers)
    history.settles_if_idle = std::max(history.settles_if_idle, failover_time(config) + producer.request_timeout);
  history.partitions.resize(config.partitions.size());
  history.started.resize(config.producers.size());
  history.other_clock.resize(config.producers.size(), false);
  return history;
}

// A follower in sync asks again after replica.fetch.wait.max.ms, or replica.fetch.backoff.ms if something went wrong. A
// client that asked the wrong broker, since another one was elected meanwhile, learns of it and asks again after
// retry.backoff.max.ms, twice perhaps. The rest is for networks and disks that are slow but work.
Duration answer_time(const ClusterConfig& config, const ProducerConfig& producer) {
  return producer.linger + producer.retry_backoff_max * 2 + longest(config, &BrokerSettings::replica_fetch_wait_max) +
         longest(config, &BrokerSettings::replica_fetch_backoff) + kSlowButWorking;
}

std::optional<Instant> undisturbed_since(const View& view, PartitionId p, Instant created) {
  const WriteHistory& history = view.history.writes;
  const Moment& moment = history.moment;
  if (!moment.quiet_since) return std::nullopt;
  Instant since = created;
  if (*moment.quiet_since != kNever) {
    const std::int64_t quiet = moment.quiet_since->us + moment.client_detours.us;
    const std::int64_t idle = std::max(quiet, history.last_progress.us) + history.settles_if_idle.us;
    std::int64_t settled = quiet + history.settles.us;
    const auto waits = [](const PartitionWrites& writes) { return writes.stands_since.has_value(); };
    if (idle < std::min(settled, moment.now.us) && !has_any(history.partitions, waits)) settled = idle;
    since.us = std::max(since.us, settled);
  }
  const std::optional<Instant>& able = history.partitions[index(p)].able_since;
  if (since.us > moment.now.us || !able || able->us > since.us) return std::nullopt;
  // Old controllers leave a dead leader stored if no other can be elected. partition-led judges that.
  return is_alive(view, history_of(view, p).stored.leader) ? std::optional(since) : std::nullopt;
}

std::optional<Instant> undisturbed_since(const View& view, NodeId producer, PartitionId p, std::int32_t value) {
  const WriteHistory& history = view.history.writes;
  const std::size_t i = view.config.producer_index(producer);
  const ProducerConfig& config = view.config.producers[i];
  const std::optional<Instant>& started = history.started[i];
  if (config.acks != Acks::all || !started || history.other_clock[i]) return std::nullopt;
  const Instant due{started->us + config.due_after(value).us};
  return undisturbed_since(view, p, due);
}

Duration own_wait(const View& view, NodeId producer, PartitionId p, std::int32_t value, Instant since) {
  const WriteHistory& history = view.history.writes;
  const auto backlog = history.backlogs.find({producer, p});
  if (backlog != history.backlogs.end() && backlog->second.value < value)
    since.us = std::max(since.us, backlog->second.moved.us);
  return {history.moment.now.us - since.us};
}

void observe(WriteHistory& history, const View& view, const Told& told) {
  if (!visit_write_fact(WriteFold{history, view, told.teller}, told.fact)) observe_other(history, view, told);
}

}  // namespace model
