#include "kafka/recording/recorded_episodes.h"

#include <algorithm>
#include <map>
#include <utility>

#include "model/base/stable_sort.h"
#include "sim/replay/replay.h"
#include "sim/run/impact/episodes.h"
#include "sim/run/reachability.h"

namespace sim {
namespace {

class RecordedEpisodes {
 public:
  RecordedEpisodes(const Recording& recording, const ObservedOutcome& outcome,
                   const std::vector<model::NodeId>& reached)
      : config_(recording.setup.config), observed_(recording.observed), outcome_(outcome), reached_(reached) {
    using enum ServerEvent::Kind;
    for (const ServerEvent& event : observed_.server_events) {
      std::vector<SilentWindow>& own = absences_[event.node];
      const bool is_absent = !own.empty() && own.back().to == outcome.end;
      if (!is_absent && (event.kind == ends || event.kind == pauses)) own.push_back({event.t, outcome.end});
      if (is_absent && event.kind == resumes) own.back().to = event.t;
      if (is_absent && event.kind == starts) own.back().to = next_registration(event);
    }
    if (std::ranges::any_of(recording.setup.faults, [](const Fault& fault) { return !fault.from.empty(); })) {
      RecordingSetup as_played = recording.setup;
      as_played.script.reset();  // so that each cut has its recorded time
      impairments_ = run(replay_plan(as_played), {.keep_figures = true, .totals_only = true}).impairments;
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
    for (Episode& one : episodes_) {
      if (!one.clients.empty() && config_.is_consumer(one.clients.front()))
        one.clients = config_.members_with(one.clients.front());
    }
    return with_outages();
  }

  std::vector<Episode> with_outages() {
    for (std::size_t i = 0; i < outcome_.partitions.size(); ++i) {
      if (!is_unused(config_, model::partition_id(i))) add_partition(model::partition_id(i));
    }
    add_vacancies();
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
    model::stable_sort(periods, {}, &LatePeriod::from);
    for (auto next = periods.begin(); next != periods.end();) {
      LatePeriod whole = *next;
      Partitions partitions;
      for (; next != periods.end() && next->from <= std::max(whole.from, whole.to); ++next) {
        whole.to = std::max(whole.to, next->to);
        whole.longest_wait = std::max(whole.longest_wait, next->longest_wait);
        whole.longest_stall = std::max(whole.longest_stall, next->longest_stall);
        if (const auto partition = next->partition) partitions.push_back(*partition);
      }
      const bool is_stop =
          is_stall(model::milliseconds(whole.longest_stall), model::milliseconds(whole.to - whole.from));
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

  // Appends the parts of `term` in which the cuts satisfy the predicate.
  template <typename Predicate>
  void append_cut_off(SilentWindow term, Predicate is_cut_off, std::vector<SilentWindow>& windows) const {
    Impairments now(config_.node_count());
    for (std::size_t i = 0; i < impairments_.size(); ++i) {
      now.apply(impairments_[i].change);
      const Millis from = std::max(term.from, millis_of(impairments_[i].change.at));
      const Millis to =
          i + 1 < impairments_.size() ? std::min(term.to, millis_of(impairments_[i + 1].change.at)) : term.to;
      if (from < to && is_cut_off(now)) windows.push_back({from, to});
    }
  }

  void add_outages(EpisodeKind kind, std::vector<SilentWindow> windows, const Partitions& partitions) {
    std::ranges::sort(windows, {}, &SilentWindow::from);
    const std::size_t first = episodes_.size();
    for (const auto [from, to] : windows) {
      if (from >= to) continue;
      if (episodes_.size() == first || episodes_.back().until < time_of(from))
        episodes_.push_back({kind, time_of(from), time_of(to), true, {}, partitions});
      episodes_.back().until = std::max(episodes_.back().until, time_of(to));
      episodes_.back().ended = episodes_.back().until < time_of(outcome_.end);
    }
  }

  void add_vacancies() {
    std::vector<SilentWindow> windows = outcome_.vacancies;
    const std::vector<ControllerChange>& terms = outcome_.controllers;
    for (std::size_t i = 0; i < terms.size(); ++i) {
      append_cut_off(
          {terms[i].t, i + 1 < terms.size() ? terms[i + 1].t : outcome_.end},
          [&](const Impairments& now) {
            return is_isolated_controller(config_, now, terms[i].controller, config_.voters);
          },
          windows);
    }
    add_outages(EpisodeKind::no_controller, windows, {});
  }

  void add_partition(model::PartitionId partition) {
    const std::vector<Leadership>& states = outcome_.partitions[model::index(partition)];
    const model::TopicId topic = config_.partitions[model::index(partition)].topic;
    std::vector<SilentWindow> leaderless, below_minimum;
    for (std::size_t i = 0; i < states.size(); ++i) {
      const SilentWindow term{states[i].from, i + 1 < states.size() ? states[i + 1].from : outcome_.end};
      const model::NodeId leader = states[i].leader;
      if (leader == model::kNoNode) {
        leaderless.push_back(term);
        continue;
      }
      for (const SilentWindow& absence : absences_[leader])
        leaderless.push_back({std::max(absence.from, term.from), std::min(absence.to, term.to)});
      const auto is_cut_off = [&](const Impairments& now) {
        return is_unreachable_leader(config_, now, leader, topic);
      };
      if (!std::ranges::contains(reached_, leader)) append_cut_off(term, is_cut_off, leaderless);
      if (std::ssize(states[i].isr) < config_.topic_of(partition).min_insync_replicas) below_minimum.push_back(term);
    }
    add_outages(EpisodeKind::no_leader, leaderless, {partition});
    add_outages(EpisodeKind::below_min_isr, below_minimum, {partition});
  }

  const model::ClusterConfig& config_;
  const Observed& observed_;
  const ObservedOutcome& outcome_;
  const std::vector<model::NodeId>& reached_;
  std::map<model::NodeId, std::vector<SilentWindow>> absences_;
  std::vector<RecordedImpairment> impairments_;
  std::vector<Episode> episodes_;
};

}  // namespace

std::vector<Episode> recorded_episodes(const Recording& recording, const ObservedOutcome& outcome) {
  return RecordedEpisodes(recording, outcome, {}).all();
}

std::vector<Episode> recorded_outages(const Recording& recording, const std::vector<model::NodeId>& reached) {
  return RecordedEpisodes(recording, outcome_of(recording.setup, recording.observed), reached).with_outages();
}

}  // namespace sim
