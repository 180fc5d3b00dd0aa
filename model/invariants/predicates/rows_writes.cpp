// Without faults, writes are committed and answered. These invariants are needed because a cluster that commits no
// records loses none either.
#include <algorithm>
#include <array>

#include "model/invariants/liveness.h"
#include "model/invariants/predicates/rows.h"

namespace model {
namespace {

// Every member of the ISR asks for more after replica.fetch.wait.max.ms, or replica.fetch.backoff.ms if something went
// wrong.
Duration commit_time(const ClusterConfig& config) {
  return longest(config, &BrokerSettings::replica_fetch_wait_max) +
         longest(config, &BrokerSettings::replica_fetch_backoff) + seconds(3);
}
Duration longest_answer_time(const ClusterConfig& config) {
  Duration most;
  for (const ProducerConfig& producer : config.producers) most = std::max(most, answer_time(config, producer));
  return most;
}
Duration commit_time_after_faults(const ClusterConfig& config) { return isr_time(config) + commit_time(config); }
Duration answer_time_after_faults(const ClusterConfig& config) {
  return isr_time(config) + longest_answer_time(config);
}

std::string seconds_text(Duration duration) { return std::to_string(duration.us / 1'000'000) + " s"; }

bool writes_are_committed(const View& view, PartitionId p, Breach& breach) {
  const WriteHistory& history = view.history.writes;
  const PartitionWrites& writes = history.partitions[index(p)];
  const NodeId leader = current_leader(view, p);
  if (leader == kNoNode || !writes.able_since || !writes.stands_since) return true;
  const Instant since{std::max(writes.able_since->us, writes.stands_since->us)};
  const Duration stands{history.moment.now.us - since.us};
  if (stands <= commit_time(view.config)) return true;
  breach.broker = leader;
  breach.what = "the high watermark of " + name_of(view, leader) + " has been " +
                offset_text(leader_at(view, p, leader)->high_watermark) + " for " + seconds_text(stands) +
                ", its log ends at " + offset_text(log_at(view, p, leader).end()) + ", and the ISR has " +
                std::to_string(history_of(view, p).stored.isr.size()) + " members";
  return false;
}

// Calls visit(producer, batch) for the batches of acks=all that have no answer yet, until one returns false; returns
// whether none did.
template <typename Visit>
bool all_unanswered(const View& view, Visit&& visit) {
  for (std::size_t i = 0; i < view.config.producers.size(); ++i) {
    if (view.config.producers[i].acks != Acks::all || view.history.writes.other_clock[i]) continue;
    const auto visit_own = [&](const ProducerBatch& batch) { return visit(view.config.producer_id(i), batch); };
    if (!all_open_batches(view, i, visit_own)) return false;
  }
  return true;
}

// The batch has had no answer for longer than one may take, and no fault delayed it.
bool is_overdue(const View& view, NodeId producer, const ProducerBatch& batch) {
  const std::optional<Instant> since = undisturbed_since(view, batch.partition, batch.created);
  return since && own_wait(view, producer, batch.partition, batch.first_value, *since) >
                      answer_time(view.config, view.config.producer(producer));
}

bool outcome_is_in_time(const View& view, const Told& told, Breach& breach) {
  const auto* failed = std::get_if<RecordsFailed>(&told.fact);
  const std::int32_t value =
      failed != nullptr ? failed->first_value : std::get<RecordsAcknowledged>(told.fact).first_value;
  const PartitionId p = *partition_of(told.fact);
  const std::optional<Instant> due = undisturbed_since(view, told.teller, p, value);
  if (!due || !copies_at_once(view)) return true;
  const Duration waited = own_wait(view, told.teller, p, value, *due);
  if (waited <= kSlowButWorking || waited <= answer_time(view.config, view.config.producer(told.teller))) return true;
  broken_at(told.teller, p, breach, [&, failed, value, waited] {
    return "record " + std::to_string(value) + " of " + name_of(view, told.teller) +
           (failed != nullptr ? " was given up" : " was acknowledged") + " after " + seconds_text(waited) +
           " in which no fault had delayed it";
  });
  breach.since = due;
  return false;
}

bool writes_are_answered(const View& view, Breach& breach) {
  return all_unanswered(view, [&](NodeId producer, const ProducerBatch& batch) {
    if (!is_overdue(view, producer, batch)) return true;
    breach = {producer, true, batch.partition, {}, kNoNode, undisturbed_since(view, batch.partition, batch.created)};
    breach.what = "record " + std::to_string(batch.first_value) + " of " + name_of(view, producer) +
                  " has had no answer for " + seconds_text({view.history.writes.moment.now.us - batch.created.us}) +
                  ", although no fault delays it";
    return false;
  });
}

bool has_undisturbed_writes(const View& view) {
  if (!copies_at_once(view)) return false;
  if (view.history.writes.has_undisturbed) return true;
  return !all_unanswered(
      view, [&](NodeId producer, const ProducerBatch& batch) { return !is_overdue(view, producer, batch); });
}

const std::array kWritesRows{
    Invariant{
        .name = "writes-committed",
        .statement = "With min.insync.replicas in sync, the high watermark reaches the end of the leader's log.",
        .precondition = "the faults have been over for long enough",
        .kind = InvariantKind::liveness,
        .holds = writes_are_committed,
        .settles = commit_time_after_faults,
        .settles_without_fault = commit_time,
        .broken_by = "high-watermark-wants-one-more",
        .relies_on = {Property::controller, Property::node_view, Property::isr_changes, Property::replication,
                      Property::high_watermark},
    },
    Invariant{
        .name = "writes-answered",
        .statement = "With min.insync.replicas in sync, every acks=all record is acknowledged within seconds.",
        .precondition = "an acks=all record is waiting after the faults have been over for long enough",
        .kind = InvariantKind::liveness,
        .facts = facts_of<RecordsAcknowledged, RecordsFailed>(),
        .allows = outcome_is_in_time,
        .holds_everywhere = writes_are_answered,
        .settles = answer_time_after_faults,
        .settles_without_fault = longest_answer_time,
        .was_tested = has_undisturbed_writes,
        .waits_for_clients = true,
        .broken_by = "leader-refuses-writes",
        .relies_on = {Property::controller, Property::producer_order, Property::node_view, Property::isr_changes,
                      Property::write_path},
    },
};

}  // namespace

std::span<const Invariant> write_rows() { return kWritesRows; }

}  // namespace model
