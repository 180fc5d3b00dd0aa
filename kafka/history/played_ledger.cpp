#include "kafka/history/played_ledger.h"

#include <algorithm>
#include <map>
#include <set>

#include "kafka/history/played_logs.h"
#include "sim/run/impairment_spans.h"

namespace scenarios {
namespace {

class PlayedLedger {
 public:
  PlayedLedger(const sim::Plan& plan, const PlayedHistory& history, sim::Evidence& evidence)
      : config_(plan.config), history_(history), evidence_(evidence), logs_(history), ledger_(plan, logs_, &evidence) {
    find_losses();
  }

  void keep(const std::vector<sim::FaultPeriod>& faults, sim::Impact& impact) {
    const std::vector<HistoryLine>& lines = history_.lines;
    for (std::size_t i = 0; i < lines.size() && lines[i].at <= history_.end; ++i) {
      tell_losses_before(lines[i].at);
      if (lines[i].kind == HistoryLine::Kind::reset) commit_early(i);
      tell(lines[i]);
    }
    tell_losses_before(sim::kNoEnd);
    // Nothing shows their partitions, so they hold up each one, as when send() waits for metadata.
    for (const RecordPlace* record : unplaced_)
      report(history_.end, record->producer, model::RecordsDue{1, history_.end - record->since, true});
    for (std::size_t i = 0; i < config_.partitions.size(); ++i)
      ledger_.on_last_log(model::partition_id(i), logs_.last_log(model::partition_id(i)), true);
    ledger_.conclude(history_.end, impact, faults);
    for (const RecordPlace* record : unplaced_) {
      sim::ProducerFigures& figures = impact.producers[config_.producer_index(record->producer)];
      ++figures.sent;
      ++figures.open;
    }
  }

 private:
  void find_losses() {
    std::map<model::PartitionId, std::vector<const HistoryLine*>> terms;
    for (const HistoryLine& line : history_.lines) {
      if (line.kind == HistoryLine::Kind::leader && line.partition) terms[*line.partition].push_back(&line);
    }
    for (const HistoryLine& answer : history_.lines) {
      if (answer.kind != HistoryLine::Kind::acknowledged || !answer.partition) continue;
      const RecordPlace& record = logs_.place_of(answer.record);
      // The ledger itself finds the lost records of acks=0.
      if (record.is_stored || config_.producer(answer.record.producer).acks == model::Acks::none) continue;
      const std::vector<const HistoryLine*>& own = terms[*answer.partition];
      const auto lacking = std::ranges::find_if(own, [&](const HistoryLine* term) {
        return term->node != model::kNoNode && term->at >= answer.at && term->number <= answer.number;
      });
      // Without such a leader, the last replica has lost its disk, or a deposed leader has answered.
      const bool ends_leaderless = !own.empty() && own.back()->node == model::kNoNode;
      losses_.emplace(lacking != own.end() ? (*lacking)->at : ends_leaderless ? history_.end : answer.at, &record);
    }
  }

  void tell_losses_before(sim::Time end) {
    for (; !losses_.empty() && losses_.begin()->first < end; losses_.erase(losses_.begin()))
      tell_harm<model::RecordLost>(losses_.begin()->first, *losses_.begin()->second);
  }

  template <typename Harm>
  void tell_harm(sim::Time at, const RecordPlace& record) {
    if (record.producer == model::kNoNode || !record.partition) return;
    ledger_.on_fact(at, model::kNoNode, Harm{*record.partition, record.producer, record.index, 1});
  }

  void report(sim::Time at, model::NodeId client, const model::ClientReport& what) {
    ledger_.on_report(at, client, what);
    evidence_.on_report(at, client, what);
  }

  void tell(const HistoryLine& line) {
    using enum HistoryLine::Kind;
    if (line.kind == starts) return start(line);
    if (line.kind == due) return send(line.at, logs_.place_of(line.record));
    if (line.kind == acknowledged || line.kind == failed) return answer(line);
    if (!line.partition) return;
    const model::PartitionId partition = *line.partition;
    if (line.kind == leader || line.kind == dropped) {
      logs_.change_leader(partition, line.node);
      // Nobody waits for the leader of a deleted topic.
      evidence_.on_status(partition, {.at = line.at,
                                      .leader = line.node,
                                      .is_led = line.node != model::kNoNode || line.kind == dropped,
                                      .isr = {},
                                      .replicas = {}});
    } else if (line.kind == committed) {
      commit(line.at, partition, line);
    } else if (line.kind == removed) {
      logs_.remove_from(partition, line.number);
      note_end(line.at, partition);
    } else if (started_.contains(line.node)) {
      consume(partition, line);
    }
  }

  void start(const HistoryLine& line) {
    started_.insert(line.node);
    if (config_.is_producer(line.node)) {
      const model::ProducerConfig& producer = config_.producer(line.node);
      return report(line.at, line.node, model::WritesBegin{producer.topic, producer.acks, true, producer.linger});
    }
    const model::ConsumerConfig& consumer = config_.consumer(line.node);
    model::ReadsBegin terms{consumer.topic, consumer.seek};
    if (!consumer.seek && consumer.auto_offset_reset == model::OffsetReset::earliest) terms.first = 0;
    terms.joining = model::milliseconds(std::max<std::int64_t>(line.number, 0));
    if (consumer.fetch_min_bytes > 1) terms.gathering = consumer.fetch_max_wait;
    terms.min_bytes = consumer.fetch_min_bytes;
    report(line.at, line.node, terms);
  }

  void send(sim::Time at, const RecordPlace& record) {
    if (!started_.contains(record.producer)) return;
    if (!record.partition) return unplaced_.push_back(&record);
    report(at, record.producer, model::RecordsDue{1, {}, true});
    report(at, record.producer, model::RecordsSent{*record.partition});
  }

  void answer(const HistoryLine& line) {
    const RecordPlace& record = logs_.place_of(line.record);
    if (record.producer == model::kNoNode || !record.partition) return;
    if (line.kind == HistoryLine::Kind::failed)
      return ledger_.on_fact(line.at, record.producer, model::RecordsFailed{*record.partition, record.index, 1});
    ledger_.on_fact(line.at, record.producer, model::RecordsAcknowledged{*record.partition, record.index, 1});
  }

  void note_end(sim::Time at, model::PartitionId partition) {
    ledger_.on_fact(at, model::kNoNode, model::HighWatermarkMoved{partition, 0, logs_.committed(partition).end, true});
  }

  void commit(sim::Time at, model::PartitionId partition, const HistoryLine& line) {
    const RecordPlace& record = logs_.place_of(line.record);
    const std::optional<sim::EpisodeKind> harm = logs_.commit(partition, line.number, record);
    if (harm == sim::EpisodeKind::records_duplicated) tell_harm<model::RecordDuplicated>(at, record);
    if (harm == sim::EpisodeKind::records_reordered) tell_harm<model::RecordReordered>(at, record);
    note_end(at, partition);
  }

  // A leader names only committed offsets to a consumer, even if nothing else has shown their commit yet.
  void commit_early(std::size_t reset_line) {
    const HistoryLine& reset = history_.lines[reset_line];
    if (!reset.partition) return;
    for (const HistoryLine& later : std::span(history_.lines).subspan(reset_line)) {
      if (logs_.committed(*reset.partition).end >= reset.number) return;
      if (later.partition != reset.partition) continue;
      if (later.kind == HistoryLine::Kind::removed) return;
      if (later.kind != HistoryLine::Kind::committed) continue;
      if (logs_.place_of(later.record).since > reset.at) return;
      commit(reset.at, *reset.partition, later);
    }
  }

  void consume(model::PartitionId partition, const HistoryLine& line) {
    using enum HistoryLine::Kind;
    if (line.kind == owns) {
      ledger_.on_fact(line.at, line.node, model::PartitionAssigned{partition});
    } else if (line.kind == reset) {
      const model::Offset to = std::min(line.number, logs_.committed(partition).end);
      ledger_.on_fact(line.at, line.node, model::PositionReset{partition, model::kUnknownOffset, to});
    } else if (line.kind == read) {
      const RecordPlace& record = logs_.place_of(line.record);
      const model::Batch batch = record.at(line.number);
      // By the epoch, the ledger tells a committed record from one that a deposed leader has served.
      const model::LeaderEpoch epoch = logs_.has_at(partition, line.number, record) ? batch.epoch : batch.epoch + 1;
      ledger_.on_fact(line.at, line.node,
                      model::RecordsConsumed{partition, model::kNoNode, line.number, 1, epoch, batch.producer,
                                             batch.first_value, batch.elsewhere});
    }
  }

  const model::ClusterConfig& config_;
  const PlayedHistory& history_;
  sim::Evidence& evidence_;
  PlayedLogs logs_;
  sim::Ledger ledger_;
  std::multimap<sim::Time, const RecordPlace*> losses_;  // that the ledger does not know yet
  std::set<model::NodeId> started_;
  std::vector<const RecordPlace*> unplaced_;
};

}  // namespace

void keep_ledger(const sim::Plan& plan, const PlayedHistory& history, const std::vector<sim::FaultPeriod>& faults,
                 sim::Evidence& evidence, sim::Impact& impact) {
  PlayedLedger(plan, history, evidence).keep(faults, impact);
}

}  // namespace scenarios
