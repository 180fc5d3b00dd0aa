#include "kafka/verdict/recorded_harms.h"

#include <algorithm>
#include <array>

#include "kafka/recording/recorded_episodes.h"
#include "scenarios/on_kafka/clients.h"
#include "scenarios/plan/kafka_acts.h"
#include "scenarios/plan/kafka_clients.h"
#include "sim/replay/outcome.h"
#include "sim/run/impact/client_reach.h"
#include "sim/run/ledger/record_set.h"

namespace scenarios {
namespace {

using sim::Doubt, sim::harm_index;

constexpr std::array kPlayedHarms{
    harm_index("records_lost"),       harm_index("records_skipped"),        harm_index("records_failed"),
    harm_index("records_duplicated"), harm_index("records_read_again"),     harm_index("records_reordered"),
    harm_index("writes_stopped_us"),  harm_index("reads_stopped_us"),       harm_index("writes_slow_us"),
    harm_index("reads_slow_us"),      harm_index("no_leader_us"),           harm_index("below_min_isr_us"),
    harm_index("no_controller_us"),   harm_index("records_read_then_lost"), harm_index("longest_wait_us")};

// The waits of all producers, or of all consumers, in microseconds.
struct RecordedWaits {
  sim::Ranges stopped, maybe_stopped, slow;
  std::int64_t longest = 0;
};

class RecordedHarms {
 public:
  RecordedHarms(const sim::Plan& plan, const sim::Recording& recording, const KafkaFindings& findings)
      : plan_(plan),
        recording_(recording),
        findings_(findings),
        outcome_(outcome_of(recording.setup, recording.observed)) {}

  sim::Harms measure() {
    const sim::Measure of_writes = measure_writes(), of_reads = measure_reads();
    harms_[harm_index("longest_wait_us")] = of_reads.is_measured() ? sim::worst_of({of_writes, of_reads}) : of_writes;
    measure_cluster();
    for (const auto& [harm, records] : findings_.counts) harms_[harm].value = records;
    for (std::size_t i = 0; i < harms_.size(); ++i) {
      if (!is_measured_by_play(plan_, i)) harms_[i] = {};
    }
    if (plan_.origins.samples_clients) limit_to_sample();
    return harms_;
  }

 private:
  // A new client may take a while to connect, unless a fault could be the reason.
  bool is_warm_up(const sim::LatePeriod& late) const {
    const auto has_just_begun = [&](const sim::Start& start) {
      return start.at <= sim::time_of(late.from) && sim::time_of(late.from) <= start.at + sim::kLate;
    };
    const auto came_before = [&](const sim::RecordedFault& one) { return one.applied.at <= sim::time_of(late.to); };
    return late.to - late.from < sim::kSettling && std::ranges::any_of(plan_.starts, has_just_begun) &&
           std::ranges::none_of(findings_.faults, came_before);
  }

  void add_waits(const std::vector<sim::LatePeriod>& periods, RecordedWaits& waits) const {
    for (const sim::LatePeriod& late : periods) {
      if (is_warm_up(late)) continue;
      const std::int64_t from = sim::time_of(late.from).us, to = sim::time_of(late.to).us;
      const std::int64_t stall = sim::time_of(late.longest_stall).us;
      waits.slow.add(from, to);
      waits.longest = std::max(waits.longest, sim::time_of(late.longest_wait).us);
      if (stall >= sim::kLate.us) waits.maybe_stopped.add(from, to);
      if (sim::is_stall({stall}, {to - from})) waits.stopped.add(from, to);
    }
  }

  // Records that fail at once are never late, but the writes have stopped all the same.
  static void add_refusals(const sim::ClientOutcome& producer, const sim::ClientError& error, RecordedWaits& waits) {
    for (const sim::Flow& flow : producer.flows) {
      for (const auto [from, to] : flow.silences) {
        if (from <= error.last && error.first <= to) waits.stopped.add(sim::time_of(from).us, sim::time_of(to).us);
      }
    }
    if (error.first < error.last) waits.maybe_stopped.add(sim::time_of(error.first).us, sim::time_of(error.last).us);
  }

  // Whether a producer was at work during the fault. A fault without a length may last until the end.
  bool meets_records(const sim::RecordedFault& fault) const {
    const sim::Time from = fault.applied.at;
    const sim::Time until =
        from + std::max(plan_.faults[fault.applied.row].lasts.value_or(plan_.until - from), sim::kLate);
    return std::ranges::any_of(plan_.starts, [&](const sim::Start& start) {
      if (!plan_.config.is_producer(start.node)) return false;
      const model::ProducerConfig& producer = plan_.config.producer(start.node);
      return start.at < until && from <= start.at + producer.interval * ((producer.count - 1) / producer.burst);
    });
  }

  // Returns the longest wait.
  sim::Measure measure_waits(RecordedWaits waits, Doubt doubt, std::size_t stopped, std::size_t slow) {
    const bool meets_fault = model::has_any(findings_.faults, [&](const auto& one) { return meets_records(one); });
    if (!findings_.faults.empty() && !meets_fault && waits.longest == 0) doubt = first_doubt(doubt, Doubt::idle_faults);
    waits.maybe_stopped.add(waits.stopped);
    waits.slow.add(waits.stopped);
    harms_[stopped] = {waits.stopped.count(), doubt};
    if (doubt == Doubt::none && waits.maybe_stopped != waits.stopped)
      harms_[stopped] = {waits.stopped.count(), Doubt::unseen_waits, waits.maybe_stopped.count()};
    harms_[slow] = {waits.slow.count(), doubt};
    return {waits.longest, doubt};
  }

  Doubt doubt_of_losses(const sim::RecordTotals& totals) const {
    if (findings_.is_losing) return Doubt::ongoing;
    if (findings_.lacks_leader) return Doubt::leaderless;
    return totals.unreplicated > 0 ? Doubt::uncommitted : Doubt::none;
  }

  sim::Measure measure_writes() {
    const sim::RecordTotals totals = totals_of(outcome_);
    const Doubt missing = plan_.config.producers.empty() ? Doubt::no_producer : Doubt::none;
    const Doubt open = first_doubt(missing, findings_.writes_wait ? Doubt::records_waiting : Doubt::none);
    harms_[harm_index("records_lost")] = {totals.lost, first_doubt(doubt_of_losses(totals), missing)};
    harms_[harm_index("records_failed")] = {totals.failed, open};
    harms_[harm_index("records_duplicated")] = {totals.duplicated, open};
    harms_[harm_index("records_reordered")] = {totals.reordered, open};
    RecordedWaits waits;
    for (std::size_t i = 0; i < recording_.observed.clients.size(); ++i) {
      const sim::ClientResult& result = recording_.observed.clients[i];
      add_waits(result.late, waits);
      for (const sim::ClientError& error : result.errors) add_refusals(outcome_.clients[i], error, waits);
    }
    return measure_waits(waits, first_doubt(missing, doubt_of_end(waits, findings_.writes_wait)),
                         harm_index("writes_stopped_us"), harm_index("writes_slow_us"));
  }

  // The producers stop at "until", so an outage can outlast their last record, which then fails.
  Doubt doubt_of_end(const RecordedWaits& waits, bool is_waiting) const {
    const bool ends_in_failure = model::has_any(recording_.observed.clients, [&](const sim::ClientResult& producer) {
      return model::has_any(producer.errors, [&](const sim::ClientError& error) {
        return model::has_any(producer.partitions, [&](const auto& one) { return one.last_ack < error.last; });
      });
    });
    const bool is_cut_short = ends_in_failure && (waits.slow.count() > 0 || waits.maybe_stopped.count() > 0);
    return is_waiting || is_cut_short ? Doubt::ongoing : Doubt::none;
  }

  sim::Measure measure_reads() {
    RecordedWaits waits;
    sim::CheckedReads all;
    Doubt missing = plan_.config.consumers.empty() ? Doubt::no_consumer : Doubt::no_reads;
    for (const sim::ReaderResult& reader : recording_.observed.readers) {
      const sim::CheckedReads own = reader.checked.value_or(sim::CheckedReads{});
      all = {all.repeated + own.repeated, all.skipped + own.skipped, all.vanished + own.vanished};
      add_waits(reader.late, waits);
      if (reader.read > 0) missing = Doubt::none;
    }
    const Doubt open = first_doubt(missing, findings_.reads_wait ? Doubt::records_waiting : Doubt::none);
    harms_[harm_index("records_skipped")] = {all.skipped, open};
    harms_[harm_index("records_read_again")] = {all.repeated, open};
    harms_[harm_index("records_read_then_lost")] = {
        all.vanished, first_doubt(missing, findings_.lacks_leader ? Doubt::leaderless : Doubt::none)};
    const Doubt of_end = doubt_of_end(waits, findings_.reads_wait || findings_.writes_wait);
    return measure_waits(waits, first_doubt(missing, of_end), harm_index("reads_stopped_us"),
                         harm_index("reads_slow_us"));
  }

  void measure_cluster() {
    using enum sim::EpisodeKind;
    const std::vector<sim::Episode> episodes =
        recorded_episodes(recording_, outcome_, reached_by_application(plan_, findings_));
    for (const sim::EpisodeKind kind : {no_leader, below_min_isr, no_controller}) {
      sim::Ranges times;
      bool lasts = false;
      for (const sim::Episode& episode : episodes) {
        if (episode.kind != kind) continue;
        times.add(episode.from.us, episode.until.us);
        lasts |= !episode.ended;
      }
      const bool lacks_topic = kind != no_controller && plan_.config.partitions.empty();
      harms_[static_cast<std::size_t>(kind)] =
          lacks_topic ? sim::Measure{0, Doubt::no_topic} : sim::lasting_if(times.count(), lasts);
    }
  }

  void limit_to_sample() {
    const bool misses_partitions = model::has_any(unreached_groups(plan_, findings_.faults), [&](const auto& group) {
      return sim::takes_producers(plan_.config.topic_of(group.front()));
    });
    for (std::size_t i = 0; i < harms_.size(); ++i) {
      if (sim::kHarmMeasures[i].sufferer == sim::Sufferer::cluster || !harms_[i].is_exact()) continue;
      if (!sim::kHarmMeasures[i].is_time() && harms_[i].value > 0) harms_[i].doubt = Doubt::sampled;
      if (misses_partitions) harms_[i].doubt = Doubt::unreached;
    }
  }

  const sim::Plan& plan_;
  const sim::Recording& recording_;
  const KafkaFindings& findings_;
  sim::ObservedOutcome outcome_;
  sim::Harms harms_{};
};

}  // namespace

bool is_measured_by_play(const sim::Plan& plan, std::size_t harm) {
  // The episodes know only the first min.insync.replicas.
  const bool is_of_isr = harm == harm_index("below_min_isr_us");
  if (is_of_isr && model::has_any(plan.faults, alters_min_insync_replicas)) return false;
  const auto has_fault = [&](std::string_view name) {
    return model::has_any(plan.faults, [&](const sim::Fault& one) { return traits_of(one).name == name; });
  };
  // A recording does not show that a topic is gone.
  const bool is_of_leaders = harm == harm_index("no_leader_us");
  if ((is_of_isr || is_of_leaders) && has_fault("delete_topic")) return false;
  // Nor does it show that a running leader has lost its directory, or which brokers a copier can reach.
  if (is_of_leaders &&
      (has_fault("fail_directory") || has_fault("fill_disk") || (has_copiers(plan) && has_fault("cut"))))
    return false;
  return model::is_among(kPlayedHarms, harm);
}

std::vector<model::NodeId> reached_by_application(const sim::Plan& plan, const KafkaFindings& findings) {
  if (!needs_application(plan)) return {};
  std::vector<model::NodeId> brokers;
  for (std::size_t i = 1; i <= plan.config.brokers.size(); ++i) brokers.push_back(model::node_id(i));
  const auto is_application = [](const sim::Target& target) { return names_application(target.text); };
  for (const sim::RecordedFault& fault : findings.faults) {
    const sim::Fault& row = plan.faults[fault.applied.row];
    if (row.kind != sim::FaultKind::cut) continue;
    const bool is_source = model::has_any(row.from, is_application);
    if (!is_source && !row.to.empty() && !model::has_any(row.to, is_application)) continue;
    if (row.times > 1) return {};  // the findings have only the nodes of its first time
    const std::vector<model::NodeId>& far_side = is_source ? fault.applied.to : fault.applied.from;
    std::erase_if(brokers, [&](model::NodeId broker) { return model::is_among(far_side, broker); });
  }
  return brokers;
}

sim::Harms recorded_harms(const sim::Plan& plan, const sim::Recording& recording, const KafkaFindings& findings) {
  return RecordedHarms(plan, recording, findings).measure();
}

}  // namespace scenarios
