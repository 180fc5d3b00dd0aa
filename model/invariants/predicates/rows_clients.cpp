// What producers were told, and what becomes of what they sent.
#include <algorithm>
#include <array>

#include "model/invariants/gaps/gap_history.h"
#include "model/invariants/predicates/rows.h"

namespace model {
namespace {

bool loss_was_not_promised(const View& view, const Told& told, Breach& breach) {
  const auto& lost = std::get<RecordLost>(told.fact);
  if (lost.reason == LossReason::acks) return true;
  breach = {told.teller, true, lost.partition, {}, kNoNode, {}, lost.gap};
  breach.what = (told.teller == kNoNode ? "nobody" : name_of(view, told.teller)) + " leads without " +
                std::to_string(lost.count) + (lost.count == 1 ? " record" : " records") + " from value " +
                std::to_string(lost.first_value) + " onward that " +
                (lost.acks == static_cast<std::int32_t>(Acks::leader)
                     ? "had been committed for " + name_of(view, lost.producer)
                     : name_of(view, lost.producer) + " had been told were safe");
  return false;
}

std::string values_text(const View& view, const Told& told, const Batch& batch) {
  const auto text = [&](std::int32_t record) {
    return std::to_string(value_at(view, *partition_of(told.fact), batch.producer, record));
  };
  return "values " + text(first_index(batch)) + " to " + text(end_index(batch) - 1);
}

// Calls visit(batch) for the records that the current leader commits by moving its high watermark, until one returns
// false; returns whether none did.
template <typename Visit>
bool each_newly_committed(const View& view, const Told& told, Visit&& visit) {
  const auto& moved = std::get<HighWatermarkMoved>(told.fact);
  const PartitionHistory& past = history_of(view, moved.partition);
  if (!moved.as_leader) return true;
  const Log& log = log_at(view, moved.partition, told.teller);
  for (std::size_t i = first_batch_at(log, past.committed.end()); i < log.batches.size(); ++i) {
    Batch batch = log.batches[i];
    if (batch.base_offset >= moved.to) break;
    const Offset end = std::min(batch.end(), moved.to);
    const auto skipped = static_cast<std::int32_t>(std::max<Offset>(0, past.committed.end() - batch.base_offset));
    batch.base_offset += skipped;
    batch.first_value += skipped;
    batch.count = static_cast<std::int32_t>(end - batch.base_offset);
    // Nearly every batch passes, so it is cheaper to ask last whether the broker's high watermark counts.
    if (batch.count > 0 && batch.has_producer() && !visit(batch))
      return !defines_committed(view, moved.partition, told.teller);
  }
  return true;
}

bool is_refused(const PartitionHistory& past, NodeId producer, std::int32_t first, std::int32_t end) {
  return has_any(past.refused, [&](const AcknowledgedRange& range) {
    return range.producer == producer && range.first < end && first < range.end;
  });
}

std::int32_t committed_end(const View& view, const PartitionHistory& past, NodeId producer) {
  return past.committed_values[view.config.producer_index(producer)];
}

bool committed_was_sent(const View& view, const Told& told, Breach& breach) {
  const PartitionId p = *partition_of(told.fact);
  const PartitionHistory& past = history_of(view, p);
  if (const auto* failed = std::get_if<RecordsFailed>(&told.fact)) {
    if (failed->outcome_unknown || first_index(*failed) >= committed_end(view, past, told.teller)) return true;
    const std::int32_t end = end_index(*failed);
    for (auto batch = past.committed.batches.end(); batch != past.committed.batches.begin();) {
      --batch;
      if (batch->producer != told.teller || first_index(*batch) >= end || end_index(*batch) <= first_index(*failed)) {
        continue;
      }
      return broken_at(told.teller, p, breach, [&, batch] {
        return name_of(view, told.teller) + " is told that " + values_text(view, told, *batch) +
               " were not written; they are committed at offset " + std::to_string(batch->base_offset);
      });
    }
    return true;
  }
  return each_newly_committed(view, told, [&](const Batch& batch) {
    const auto& producer = std::get<Producer>(view.nodes[static_cast<std::size_t>(batch.producer)]);
    if (end_index(batch) > producer.numbers.next_index(view.config.partitions[index(p)].number)) {
      return broken_at(told.teller, p, breach, [&, batch] {
        return values_text(view, told, batch) + " are committed, which " + name_of(view, batch.producer) +
               " never sent";
      });
    }
    if (!is_refused(past, batch.producer, first_index(batch), end_index(batch))) return true;
    return broken_at(told.teller, p, breach, [&, batch] {
      return values_text(view, told, batch) + " are committed at offset " + std::to_string(batch.base_offset) +
             ", although " + name_of(view, batch.producer) + " had been told that they were not written";
    });
  });
}

// The committed batch that holds one of these values already.
const Batch* earlier_copy(const PartitionHistory& past, const Batch& batch) {
  for (const Batch& held : past.committed.batches) {
    if (held.producer == batch.producer && first_index(held) < end_index(batch) &&
        first_index(batch) < end_index(held)) {
      return &held;
    }
  }
  return nullptr;
}

// Idempotence needs a correct client too. The ledger counts the duplicates and the order of a real one.
bool is_modelled_and_idempotent(const ClusterConfig& config, NodeId producer) {
  return config.producer(producer).enable_idempotence && !config.is_real(producer);
}

// After the client has given itself a new producer epoch, a record of unknown outcome may come twice.
bool committed_once(const View& view, const Told& told, Breach& breach) {
  const PartitionHistory& past = history_of(view, *partition_of(told.fact));
  return each_newly_committed(view, told, [&](const Batch& batch) {
    if (!is_modelled_and_idempotent(view.config, batch.producer)) return true;
    if (first_index(batch) >= committed_end(view, past, batch.producer)) return true;
    const Batch* copy = earlier_copy(past, batch);
    if (copy == nullptr || copy->producer_epoch != batch.producer_epoch) return true;
    return broken_at(told.teller, *partition_of(told.fact), breach, [&, batch, copy] {
      return values_text(view, told, batch) + " of " + name_of(view, batch.producer) + " are committed at offset " +
             std::to_string(batch.base_offset) + " and, before, at offset " + std::to_string(copy->base_offset);
    });
  });
}

bool committed_in_order(const View& view, const Told& told, Breach& breach) {
  const PartitionHistory& past = history_of(view, *partition_of(told.fact));
  return each_newly_committed(view, told, [&](const Batch& batch) {
    if (!is_modelled_and_idempotent(view.config, batch.producer)) return true;
    if (first_index(batch) >= committed_end(view, past, batch.producer)) return true;
    if (earlier_copy(past, batch) != nullptr) return true;
    return broken_at(told.teller, *partition_of(told.fact), breach, [&, batch] {
      return values_text(view, told, batch) + " of " + name_of(view, batch.producer) + " are committed at offset " +
             std::to_string(batch.base_offset) + ", after later records";
    });
  });
}

bool has_acknowledged(const View& view, const Told& told) {
  return !history_of(view, std::get<BecameLeader>(told.fact).partition).acknowledged.empty();
}
bool is_definite(const View&, const Told& told) { return !std::get<RecordsFailed>(told.fact).outcome_unknown; }

const std::array kClientsRows{
    Invariant{
        .name = "acked-record-not-lost",
        .statement = "A record acknowledged with acks=all is in the log of every later leader.",
        .precondition = "a broker begins to lead after records were acknowledged",
        .facts = facts_of<RecordLost>(),
        .exposed_by = facts_of<BecameLeader>(),
        .occurs = has_acknowledged,
        .allows = loss_was_not_promised,
        .broken_by = "election-outside-isr",
        .relies_on = {Property::committed_log, Property::deduplication},
    },
    Invariant{
        .name = "no-phantom",
        .statement = "No record is committed that was never sent, or that its producer was told had not been written.",
        .precondition = "a producer gives up on records as not written",
        .facts = facts_of<HighWatermarkMoved, RecordsFailed>(),
        .exposed_by = facts_of<RecordsFailed>(),
        .occurs = is_definite,
        .allows = committed_was_sent,
        .broken_by = "min-isr-checked-after-append",
    },
    Invariant{
        .name = "no-duplicate",
        .statement = "A record of an idempotent producer is committed once.",
        .precondition = "a leader's high watermark moves",
        .facts = facts_of<HighWatermarkMoved>(),
        .exposed_by = facts_of<HighWatermarkMoved>(),
        .allows = committed_once,
        .broken_by = "duplicates-appended",
        .relies_on = {Property::log_agreement},
    },
    Invariant{
        .name = "committed-order",
        .statement = "Records of an idempotent producer are committed in the order in which it sent them.",
        .precondition = "a leader's high watermark moves",
        .facts = facts_of<HighWatermarkMoved>(),
        .exposed_by = facts_of<HighWatermarkMoved>(),
        .allows = committed_in_order,
        .broken_by = "sequence-gaps-taken",
        .relies_on = {Property::log_agreement, Property::producer_order},
    },
};

}  // namespace

std::span<const Invariant> client_rows() { return kClientsRows; }

}  // namespace model
