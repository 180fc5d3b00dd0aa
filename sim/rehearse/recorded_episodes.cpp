#include "sim/rehearse/recorded_episodes.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/run/impact/episodes.h"

namespace sim {
namespace {

class RecordedEpisodes {
 public:
  RecordedEpisodes(const Recording& recording, const ObservedOutcome& outcome)
      : config_(recording.setup.config), observed_(recording.observed), outcome_(outcome) {
    using enum ServerEvent::Kind;
    for (const ServerEvent& event : observed_.server_events) {
      std::vector<SilentWindow>& own = absences_[event.node];
      const bool is_absent = !own.empty() && own.back().to == outcome.end;
      if (!is_absent && (event.kind == ends || event.kind == pauses)) own.push_back({event.t, outcome.end});
      if (is_absent && event.kind == resumes) own.back().to = event.t;
      if (is_absent && event.kind == starts) own.back().to = next_registration(event);
    }
  }

  std::vector<Episode> all() {
    for (std::size_t i = 0; i < observed_.clients.size(); ++i) {
      add_records(outcome_.clients[i], observed_.clients[i]);
      add_waits(config_.producer_id(i), config_.producers[i].topic, late_writes(i));
    }
    for (std::size_t i = 0; i < observed_.readers.size(); ++i) {
      add_waits(config_.consumer_id(i), config_.consumers[i].topic, observed_.readers[i].late);
      const CheckedReads reads = observed_.readers[i].checked.value_or(CheckedReads{});
      for (const auto& [kind, records] : {std::pair(EpisodeKind::records_skipped, reads.skipped),
                                          std::pair(EpisodeKind::records_read_again, reads.repeated)}) {
        if (records > 0)
          episodes_.push_back({kind,
                               Time{0},
                               time_of(outcome_.end),
                               true,
                               {config_.consumer_id(i)},
                               partitions_of(config_.consumers[i].topic),
                               records});
      }
    }
    for (std::size_t i = 0; i < outcome_.partitions.size(); ++i) add_partition(model::partition_id(i));
    for (const SilentWindow& vacancy : outcome_.vacancies) add_outage(EpisodeKind::no_controller, vacancy, {});
    std::erase_if(episodes_, [](const Episode& one) { return one.clients.empty() && one.length() < kNoticed; });
    return joined_episodes(std::move(episodes_), {});
  }

 private:
  using Partitions = std::vector<model::PartitionId>;

  Millis next_registration(const ServerEvent& start) const {
    const auto fact = std::ranges::find_if(observed_.story, [&](const StoryFact& one) {
      return one.kind == StoryFact::Kind::broker_registered && one.node == start.node && one.t >= start.t;
    });
    return fact == observed_.story.end() ? outcome_.end : fact->t;
  }

  // An older recording has only the producer's silences.
  std::vector<LatePeriod> late_writes(std::size_t producer) const {
    std::vector<LatePeriod> periods = observed_.clients[producer].late;
    if (observed_.clients[producer].slowest || !periods.empty()) return periods;
    for (const Flow& flow : outcome_.clients[producer].flows) {
      for (const auto [from, to] : flow.silences) periods.push_back({flow.partition, from, to, to - from, to - from});
    }
    return periods;
  }

  Partitions partitions_of(model::TopicId topic) const {
    Partitions all;
    for (std::int32_t n = 0; n < std::ssize(config_.topics[model::index(topic)].assignment); ++n)
      all.push_back(config_.partition_of(topic, n));
    return all;
  }

  void add_records(const ClientOutcome& client, const ClientResult& result) {
    const model::TopicId topic = config_.producer(client.client).topic;
    for (const ClientPartition& written : result.partitions) {
      const model::PartitionId partition = config_.partition_of(topic, written.number);
      Flow flow;
      count_records(written, outcome_.partitions[model::index(partition)], flow);
      for (const auto& [kind, records] : {std::pair(EpisodeKind::records_lost, flow.lost),
                                          std::pair(EpisodeKind::records_duplicated, flow.duplicated.value_or(0)),
                                          std::pair(EpisodeKind::records_reordered, flow.reordered.value_or(0))}) {
        if (records > 0)
          episodes_.push_back({kind, Time{0}, time_of(outcome_.end), true, {client.client}, {partition}, records});
      }
    }
    for (const ClientError& error : result.errors) {
      Partitions stalled;
      for (const LatePeriod& late : result.late) {
        if (late.partition && late.from <= error.last && error.first <= late.to) stalled.push_back(*late.partition);
      }
      episodes_.push_back({EpisodeKind::records_failed,
                           time_of(error.first),
                           time_of(error.last),
                           true,
                           {client.client},
                           stalled.empty() ? partitions_of(topic) : stalled,
                           error.count});
    }
  }

  void add_waits(model::NodeId client, model::TopicId topic, std::vector<LatePeriod> periods) {
    using enum EpisodeKind;
    std::ranges::stable_sort(periods, {}, &LatePeriod::from);
    for (auto next = periods.begin(); next != periods.end();) {
      LatePeriod whole = *next;
      Partitions partitions;
      for (; next != periods.end() && next->from <= std::max(whole.from, whole.to); ++next) {
        whole.to = std::max(whole.to, next->to);
        whole.longest_wait = std::max(whole.longest_wait, next->longest_wait);
        whole.longest_stall = std::max(whole.longest_stall, next->longest_stall);
        if (const auto partition = next->partition) partitions.push_back(*partition);
      }
      const bool is_stop = 2 * whole.longest_stall >= whole.to - whole.from;
      const EpisodeKind kind = config_.is_producer(client) ? (is_stop ? writes_stopped : writes_slow)
                                                           : (is_stop ? reads_stopped : reads_slow);
      episodes_.push_back({kind,
                           time_of(whole.from),
                           time_of(whole.to),
                           whole.to < outcome_.end,
                           {client},
                           partitions.empty() ? partitions_of(topic) : partitions,
                           0,
                           model::milliseconds(whole.longest_wait)});
    }
  }

  void add_outage(EpisodeKind kind, SilentWindow window, const Partitions& partitions) {
    if (window.from >= window.to) return;
    const bool continues = !episodes_.empty() && episodes_.back().kind == kind &&
                           episodes_.back().partitions == partitions && episodes_.back().until == time_of(window.from);
    if (!continues) episodes_.push_back({kind, time_of(window.from), {}, true, {}, partitions});
    episodes_.back().until = time_of(window.to);
    episodes_.back().ended = window.to < outcome_.end;
  }

  void add_partition(model::PartitionId partition) {
    const std::vector<Leadership>& states = outcome_.partitions[model::index(partition)];
    const auto end_of = [&](std::size_t i) { return i + 1 < states.size() ? states[i + 1].from : outcome_.end; };
    for (std::size_t i = 0; i < states.size(); ++i) {
      if (states[i].leader == model::kNoNode)
        add_outage(EpisodeKind::no_leader, {states[i].from, end_of(i)}, {partition});
      for (const SilentWindow& absence : absences_[states[i].leader]) {
        add_outage(EpisodeKind::no_leader, {std::max(absence.from, states[i].from), std::min(absence.to, end_of(i))},
                   {partition});
      }
    }
    for (std::size_t i = 0; i < states.size(); ++i) {
      if (states[i].leader != model::kNoNode &&
          std::ssize(states[i].isr) < config_.topic_of(partition).min_insync_replicas)
        add_outage(EpisodeKind::below_min_isr, {states[i].from, end_of(i)}, {partition});
    }
  }

  const model::ClusterConfig& config_;
  const Observed& observed_;
  const ObservedOutcome& outcome_;
  std::map<model::NodeId, std::vector<SilentWindow>> absences_;
  std::vector<Episode> episodes_;
};

}  // namespace

std::vector<Episode> recorded_episodes(const Recording& recording, const ObservedOutcome& outcome) {
  return RecordedEpisodes(recording, outcome).all();
}

}  // namespace sim
