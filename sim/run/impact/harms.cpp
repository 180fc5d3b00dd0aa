// To extend what a result says about harms:
// - Count a new harm in sim/run/ledger, measure it in sim/run/impact/harms.cpp, word it in
//   reports/run/impact_words.cpp, and give it a run in tests/cli/measures_test.py. Its row in
//   sim/kernel/harm_measures.h brings it to expectations, to `compare` and to the JSON output. `find` and the audit's
//   search read the ledger's totals and the stops, but no episodes.
// - List a phase or reason in sim/run/impact/mechanisms.h, and word it in reports/run/mechanism_words.cpp. A deviation
//   from Kafka that can decide a result needs a condition in reports/fidelity and a case in limits_test.py.
// - Add a remedy with its price to tools/remedies/catalogue.cpp, its rule to one of the *_proposals.cpp beside that
//   file, and a run that it cures to remedies_test.py.
// - Add a timeout to `is_time_out` in sim/why/hindrance.cpp, so that `why` traces it to the unresponsive node.
#include "sim/run/impact/harms.h"

#include <algorithm>
#include <map>
#include <set>

#include "sim/kernel/session.h"
#include "sim/run/impact/client_reach.h"
#include "sim/run/impact/episodes.h"
#include "sim/run/impact/periods.h"
#include "sim/run/impact/stops.h"

namespace sim {
namespace {

static_assert(harm_index("partitions_harmed") == kEpisodeKinds);

// The waits of all producers, or of all consumers. The times are microseconds.
struct Traffic {
  Ranges stopped, slow, growing, unseen;
  model::Duration longest_wait;
  std::vector<Measure> medians, p99s;
  std::int64_t stuck = 0;
  bool has_records = false, meets_fault = false, ends_late = false;
  Doubt cut_short = Doubt::none;
  Doubt missing = Doubt::none;  // no client had a record
  Doubt idle = Doubt::none;     // no record met a fault

  Measure of_waiting(std::int64_t value, Doubt doubt) const {
    return {value, first_doubt(missing, first_doubt(doubt, idle))};
  }
  Measure of_lateness(std::int64_t value) const { return of_waiting(value, ends_late ? Doubt::ongoing : cut_short); }
  // A record that is held up can still fail, be repeated or be skipped.
  Doubt of_outcomes() const {
    return first_doubt(missing, cut_short == Doubt::ongoing ? Doubt::records_waiting : Doubt::none);
  }
  Measure of_quantiles(const std::vector<Measure>& of_clients, Doubt if_none) const {
    const Measure worst = of_clients.empty() ? Measure{0, if_none} : worst_of(of_clients);
    return of_waiting(worst.value, worst.doubt);
  }
};

template <typename Client>
std::int64_t sum_over(const std::vector<Client>& clients, std::int64_t Client::*member) {
  std::int64_t sum = 0;
  for (const Client& client : clients) sum += client.*member;
  return sum;
}

class HarmMeter {
 public:
  HarmMeter(const Plan& plan, const Evidence& evidence, const std::vector<FaultPeriod>& faults, const Outcome& outcome)
      : plan_(plan), evidence_(evidence), faults_(faults), outcome_(outcome), impact_(outcome.impact) {}

  Harms measure() {
    const model::ClusterConfig& config = plan_.config;
    for (std::vector<Harmed>& group : grouped_periods(evidence_.harmed))
      groups_[group.front().node].push_back(std::move(group));
    for (std::size_t i = 0; i < impact_.producers.size(); ++i) {
      if (!is_feed(plan_, config.producer_id(i))) add_client(config.producer_id(i), impact_.producers[i], writes_);
    }
    for (std::size_t i = 0; i < impact_.consumers.size(); ++i)
      add_client(config.consumer_id(i), impact_.consumers[i], reads_);
    if (!writes_.has_records)
      writes_.missing = config.producers.empty() && !config.has_application() ? Doubt::no_producer : Doubt::no_writes;
    if (!reads_.has_records) reads_.missing = config.consumers.empty() ? Doubt::no_consumer : Doubt::no_reads;
    for (Traffic* traffic : {&writes_, &reads_}) {
      if (!faults_.empty() && !traffic->meets_fault) traffic->idle = Doubt::idle_faults;
    }
    measure_records();
    measure_waits();
    measure_cluster();
    if (config.has_application()) limit_to_wire();
    if (plan_.origins.samples_clients) limit_to_sample();
    return harms_;
  }

 private:
  template <typename Client>
  void add_client(model::NodeId id, const Client& client, Traffic& traffic) {
    bool is_stuck = client.waits.cut_short == Doubt::ongoing;
    for (const std::vector<Harmed>& group : groups_[id]) {
      const Time from = group.front().from, until = end_of_group(group);
      const bool is_wait = !counts_records(group.front().kind);
      const bool has_ended = std::ranges::all_of(group, &Harmed::ended) && until != impact_.application_end;
      if (is_warm_up(group, plan_.config, evidence_, faults_, impact_)) continue;
      for (const Harmed& one : group) partitions_.insert(one.partition);
      if (!is_wait) continue;
      traffic.slow.add(from.us, until.us);
      if (has_growing_lag(group, evidence_, impact_.series.step)) traffic.growing.add(from.us, until.us);
      traffic.longest_wait =
          std::max(traffic.longest_wait, std::ranges::max(group, {}, &Harmed::longest_wait).longest_wait);
      traffic.meets_fault |= std::ranges::any_of(
          faults_, [&](const FaultPeriod& fault) { return fault.from < until && from < fault.until; });
      if (has_ended) continue;
      traffic.ends_late = is_stuck = true;
      if (is_stall(group)) traffic.cut_short = Doubt::ongoing;
    }
    traffic.stopped.add(client.waits.stops);
    traffic.unseen.add(client.waits.unseen);
    traffic.has_records |= client.waits.has_records;
    traffic.meets_fault |= client.waits.meets_fault;
    if (traffic.cut_short != Doubt::ongoing) traffic.cut_short = first_doubt(client.waits.cut_short, traffic.cut_short);
    if (is_stuck) traffic.stuck += client.waits.waiting;
    if (!client.median.is_measured()) return;
    traffic.medians.push_back(client.median);
    traffic.p99s.push_back(client.p99);
  }

  void measure_records() {
    const auto& producers = impact_.producers;
    const auto& consumers = impact_.consumers;
    std::vector<StreamEnd> streams;
    for (const ProducerFigures& one : producers) streams.insert(streams.end(), one.streams.begin(), one.streams.end());
    const Doubt of_streams = doubt_of_losses(streams);
    const Doubt of_losses = needs_later_end(of_streams) ? of_streams : first_doubt(writes_.missing, of_streams);
    harms_[harm_index("records_lost")] = {sum_over(producers, &ProducerFigures::lost), of_losses};
    harms_[harm_index("records_failed")] = {sum_over(producers, &ProducerFigures::failed), writes_.of_outcomes()};
    harms_[harm_index("records_duplicated")] = {sum_over(producers, &ProducerFigures::duplicated),
                                                writes_.of_outcomes()};
    harms_[harm_index("records_reordered")] = {sum_over(producers, &ProducerFigures::reordered), writes_.of_outcomes()};
    // An outage that has just begun has no late record yet.
    harms_[harm_index("records_stuck")] =
        writes_.ends_late ? exactly(writes_.stuck) : Measure{0, writes_.of_outcomes()};
    harms_[harm_index("records_skipped")] = {sum_over(consumers, &ConsumerFigures::skipped), reads_.of_outcomes()};
    harms_[harm_index("records_read_again")] = {sum_over(consumers, &ConsumerFigures::read_again),
                                                reads_.of_outcomes()};
    const bool has_read = sum_over(consumers, &ConsumerFigures::read) > 0;
    harms_[harm_index("records_read_then_lost")] = {
        sum_over(consumers, &ConsumerFigures::read_then_lost),
        has_read ? Doubt::none : first_doubt(reads_.missing, Doubt::no_reads)};
  }

  void measure_waits() {
    harms_[harm_index("writes_stopped_us")] = writes_.of_waiting(writes_.stopped.count(), writes_.cut_short);
    harms_[harm_index("reads_stopped_us")] = reads_.of_waiting(reads_.stopped.count(), reads_.cut_short);
    harms_[harm_index("writes_slow_us")] = writes_.of_lateness(writes_.slow.count());
    harms_[harm_index("reads_slow_us")] = reads_.of_lateness(reads_.slow.count());
    harms_[harm_index("lag_growing_us")] = reads_.of_lateness(reads_.growing.count());
    harms_[harm_index("write_median_us")] = writes_.of_quantiles(writes_.medians, Doubt::no_writes);
    harms_[harm_index("write_p99_us")] = writes_.of_quantiles(writes_.p99s, Doubt::no_writes);
    harms_[harm_index("read_median_us")] = reads_.of_quantiles(reads_.medians, Doubt::no_reads);
    harms_[harm_index("read_p99_us")] = reads_.of_quantiles(reads_.p99s, Doubt::no_reads);
    const Measure of_writes = writes_.of_lateness(writes_.longest_wait.us),
                  of_reads = reads_.of_lateness(reads_.longest_wait.us);
    Measure& longest = harms_[harm_index("longest_wait_us")];
    longest = of_writes;
    if (of_reads.is_measured()) longest = of_writes.is_measured() ? worst_of({of_writes, of_reads}) : of_reads;
  }

  void measure_cluster() {
    std::map<EpisodeKind, Ranges> times;
    for (const Harmed& one : cluster_harms(plan_.config, evidence_, plan_.until)) {
      if (one.until - one.from < kNoticed) continue;
      times[one.kind].add(one.from.us, one.until.us);
      if (one.kind != EpisodeKind::no_controller) partitions_.insert(one.partition);
    }
    for (const Episode& episode : impact_.episodes) {
      if (episode.kind == EpisodeKind::metadata_lost)
        partitions_.insert(episode.partitions.begin(), episode.partitions.end());
    }
    const Ending& ending = impact_.ending;
    const auto of_partitions = [&](std::int64_t value, bool lasts) {
      return plan_.config.partitions.empty() ? Measure{0, Doubt::no_topic} : lasting_if(value, lasts);
    };
    const bool lacks_leader =
        std::ranges::any_of(ending.leaderless, [&](model::PartitionId one) { return !is_unused(plan_.config, one); });
    harms_[harm_index("metadata_lost_us")] = lasting_if(
        (plan_.until - evidence_.metadata_lost.value_or(plan_.until)).us, evidence_.metadata_lost.has_value());
    harms_[harm_index("no_controller_us")] =
        lasting_if(times[EpisodeKind::no_controller].count(), ending.controller == model::kNoNode);
    harms_[harm_index("no_leader_us")] = of_partitions(times[EpisodeKind::no_leader].count(), lacks_leader);
    harms_[harm_index("below_min_isr_us")] =
        of_partitions(times[EpisodeKind::below_min_isr].count(), ending.lacks_working_isr);
    harms_[harm_index("under_replicated_us")] =
        of_partitions(evidence_.redundancy.reduced().count(), evidence_.redundancy.is_reduced_at_end());
    const auto has_young_outage = [](const Traffic& traffic) {
      return traffic.cut_short == Doubt::ongoing && !traffic.ends_late;
    };
    harms_[harm_index("partitions_harmed")] =
        of_partitions(std::ssize(partitions_), has_young_outage(writes_) || has_young_outage(reads_));
    harms_[harm_index("recovery_us")] = recovery();
  }

  // From the last time when a fault began or ended.
  Measure recovery() const {
    const std::optional<Time> healthy = impact_.healthy_from;
    Measure measure{0, healthy ? Doubt::none : Doubt::not_recovered};
    if (!outcome_.faults.empty() && outcome_.faults.back().applied.at >= Time{0})
      measure.value = std::max<std::int64_t>((healthy.value_or(plan_.until) - outcome_.faults.back().applied.at).us, 0);
    return measure;
  }

  void limit_to_sample() {
    const model::ClusterConfig& config = plan_.config;
    const bool has_group =
        model::has_any(config.consumers, [](const auto& one) { return one.group_offsets.has_value(); });
    const auto is_out = [](const PartitionStatus& one) {
      return one.at >= Time{0} && (one.leader == model::kNoNode || one.is_below_min_isr);
    };
    Doubt of_all = Doubt::none, of_reads = Doubt::none;
    for (const std::vector<model::PartitionId>& group : unreached_groups(plan_, outcome_.faults)) {
      for (const model::PartitionId partition : group) {
        const model::TopicConfig& topic = config.topic_of(partition);
        if (takes_producers(topic)) of_all = Doubt::unreached;
        if (topic.name == model::kOffsetsTopic && !has_group &&
            model::has_any(evidence_.statuses[index(partition)], is_out))
          of_reads = Doubt::unreached_offsets;
      }
    }
    const std::vector<bool> written = written_partitions(config);
    bool is_sample = config.other_partitions.count > 0;
    for (std::size_t i = 0; i < written.size(); ++i)
      is_sample |= !written[i] && takes_producers(config.topic_of(model::partition_id(i)));
    for (std::size_t i = 0; i < harms_.size(); ++i) {
      if (kHarmMeasures[i].sufferer != Sufferer::cluster) doubt(i, of_all);
      if (kHarmMeasures[i].sufferer == Sufferer::consumer) doubt(i, of_reads);
      if (is_sample && !kHarmMeasures[i].is_time() && harms_[i].value > 0) doubt(i, Doubt::sampled);
    }
  }

  // The true value may be larger by up to `more`.
  void widen(std::size_t harm, Doubt doubt, std::int64_t more) {
    Measure& measure = harms_[harm];
    if (measure.is_exact() && more > 0) measure = {measure.value, doubt, measure.value + more};
  }
  void doubt(std::size_t harm, Doubt doubt) { harms_[harm].doubt = first_doubt(harms_[harm].doubt, doubt); }
  static std::int64_t unseen_time(Ranges unseen, const Ranges& seen) {
    for (const auto& [from, until] : seen.all()) unseen.remove(from, until);
    return unseen.count() >= kLate.us ? unseen.count() : 0;
  }

  // Only the live session sees the keys and contents. A record may also have been passed before it reached the wire.
  void bound_reordered() {
    const std::optional<std::int64_t> by_key = plan_.session->reordered;
    Measure& measure = harms_[harm_index("records_reordered")];
    if (!by_key || (measure.is_exact() && *by_key <= measure.value)) return;
    measure = {std::max(measure.value, *by_key), first_doubt(measure.doubt, Doubt::inside_client),
               sum_over(impact_.producers, &ProducerFigures::sent)};
  }

  void limit_to_wire() {
    const ApplicationFigures& application = impact_.application;
    harms_[harm_index("records_failed")].value -= application.maybe_retried;
    for (std::size_t i = 0; i < harms_.size(); ++i) {
      if (harms_[i].is_measured())
        harms_[i].doubt = first_doubt(doubt_of_wire(kHarmMeasures[i].name(), *plan_.session), harms_[i].doubt);
    }
    const bool commits = std::ranges::any_of(plan_.session->inputs, [](const SessionInput& input) {
      return input.kind == SessionInput::Kind::request &&
             std::holds_alternative<model::OffsetCommitRequest>(input.request);
    });
    Measure& skipped = harms_[harm_index("records_skipped")];
    if (!commits && skipped.value == 0 && plan_.config.consumers.size() == 1)
      skipped.doubt = first_doubt(reads_.missing, Doubt::no_commit);
    if (!application.jumped_to_end) doubt(harm_index("records_skipped"), application.skips_doubt);
    widen(harm_index("records_skipped"), Doubt::inside_application, application.left_uncommitted);
    widen(harm_index("records_duplicated"), Doubt::new_timestamps, application.restamped_twice);
    bound_reordered();
    const std::int64_t of_writes = unseen_time(writes_.unseen, writes_.stopped),
                       of_reads = unseen_time(reads_.unseen, reads_.stopped);
    for (const std::size_t harm : {harm_index("writes_stopped_us"), harm_index("writes_slow_us")})
      widen(harm, Doubt::unseen_waits, of_writes);
    for (const std::size_t harm : {harm_index("reads_stopped_us"), harm_index("reads_slow_us")})
      widen(harm, Doubt::unseen_waits, of_reads);
    widen(harm_index("longest_wait_us"), Doubt::unseen_waits, std::max(of_writes, of_reads));
    if (!application.may_have_dropped) return;
    for (const std::size_t harm : {harm_index("write_median_us"), harm_index("write_p99_us")})
      doubt(harm, Doubt::inside_client);
  }

  const Plan& plan_;
  const Evidence& evidence_;
  const std::vector<FaultPeriod>& faults_;
  const Outcome& outcome_;
  const Impact& impact_;
  std::map<model::NodeId, std::vector<std::vector<Harmed>>> groups_;
  Traffic writes_, reads_;
  std::set<model::PartitionId> partitions_;
  Harms harms_{};
};

}  // namespace

std::vector<FaultPeriod> fault_periods(const Plan& plan, const Outcome& outcome) {
  std::map<std::uint32_t, Time> ends;
  for (const ImpairmentSpan& span : spans_of(outcome.impairments))
    ends[span.what.fault] = std::max(ends[span.what.fault], span.until);
  std::vector<FaultPeriod> periods;
  for (const RecordedFault& recorded : outcome.faults) {
    const AppliedFault& applied = recorded.applied;
    const FaultKind kind = plan.faults[applied.row].kind;
    if (applied.undo || !is_disturbance(kind) || (applied.at < Time{0} && ends[applied.number] <= Time{0})) continue;
    const bool stays = kind == FaultKind::alter_config || kind == FaultKind::reassign || kind == FaultKind::throttle ||
                       kind == FaultKind::add_voter || kind == FaultKind::remove_voter;
    periods.push_back({applied.at, stays ? kNoEnd : std::max(applied.at + kLate, ends[applied.number])});
    const model::NodeId application = plan.config.application;
    periods.back().cuts_application = kind == FaultKind::cut && (std::ranges::contains(applied.from, application) ||
                                                                 std::ranges::contains(applied.to, application));
  }
  if (!plan.config.has_application()) return periods;
  for (const ApplicationFault& fault : plan.session->application_faults) {
    if (fault.at) periods.push_back({*fault.at, *fault.at + fault.lasts});
  }
  return periods;
}

Harms measure_harms(const Plan& plan, const Evidence& evidence, const std::vector<FaultPeriod>& faults,
                    const Outcome& outcome) {
  return HarmMeter(plan, evidence, faults, outcome).measure();
}

}  // namespace sim
