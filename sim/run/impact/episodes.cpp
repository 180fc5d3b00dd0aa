#include "sim/run/impact/episodes.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "model/base/stable_sort.h"
#include "model/rules/rules.h"
#include "sim/run/impact/diagnosis.h"
#include "sim/run/impact/node_logs.h"
#include "sim/run/impact/periods.h"
#include "sim/run/impact/stops.h"

namespace sim {
namespace {

// Visits each period in which a partition's status has a property.
template <typename Has, typename Visit>
void for_each_period(const std::vector<PartitionStatus>& past, Time end, Has has, Visit visit) {
  for (auto first = std::find_if(past.begin(), past.end(), has); first != past.end();) {
    const auto next = std::find_if_not(first, past.end(), has);
    visit(first->at, next == past.end() ? end : next->at, next != past.end());
    first = std::find_if(next, past.end(), has);
  }
}

// Appends what the phases of an overlapping period add at the end.
void continue_phases(std::vector<Phase>& phases, const std::vector<Phase>& more) {
  for (Phase phase : more) {
    if (!phases.empty()) phase.from = std::max(phase.from, phases.back().until);
    if (phase.from < phase.until) append_phase(phases, phase);
  }
}

// Partitions wait for different things at once, and hold each other up on a shared connection. At each time a known
// obstacle counts before an unknown one, and then the longer wait counts.
std::vector<Phase> overlaid(std::vector<std::vector<Phase>> waits) {
  model::stable_sort(waits, {}, [](const std::vector<Phase>& wait) { return wait.front().from - wait.back().until; });
  std::vector<Phase> ranked;
  for (const std::vector<Phase>& wait : waits) ranked.insert(ranked.end(), wait.begin(), wait.end());
  model::stable_sort(ranked, {}, [](const Phase& phase) { return std::max(phase.kind, PhaseKind::fault_end); });
  std::map<Time, Phase> by_end;
  for (const Phase& phase : ranked) {
    for (Phase part = phase; part.from < phase.until;) {
      const auto next = by_end.upper_bound(part.from);
      part.until = next == by_end.end() ? phase.until : std::min(phase.until, next->second.from);
      if (part.from < part.until) by_end.emplace(part.until, part);
      part.from = next == by_end.end() ? phase.until : next->first;
    }
  }
  std::vector<Phase> phases;
  for (const auto& entry : by_end) append_phase(phases, entry.second);
  return phases;
}

// A record is on its way for a moment before a fault stops it, and news takes a moment to arrive.
std::vector<Phase> without_slivers(std::vector<Phase> phases) {
  std::vector<Phase> kept;
  for (std::size_t i = 0; i < phases.size(); ++i) {
    const bool is_sliver = phases[i].kind >= PhaseKind::catch_up && phases[i].until - phases[i].from < kNoticed;
    if (is_sliver && i + 1 < phases.size()) {
      phases[i + 1].from = phases[i].from;
    } else {
      append_phase(kept, phases[i]);
    }
  }
  return kept;
}

template <typename Id>
void sort_unique(std::vector<Id>& ids) {
  std::sort(ids.begin(), ids.end());
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
}

// A healthy partition's records are retried too when their connection times out, so the producer's wait explains them.
void share_causes(std::vector<Episode>& episodes) {
  for (Episode& harm : episodes) {
    const bool is_of_retries = harm.kind == EpisodeKind::records_duplicated ||
                               harm.kind == EpisodeKind::records_reordered || harm.kind == EpisodeKind::records_failed;
    if (!is_of_retries || !harm.faults.empty() || !harm.impairments.empty()) continue;
    const auto wait = std::ranges::find_if(episodes, [&](const Episode& one) {
      return !counts_records(one.kind) && one.clients == harm.clients && one.from <= harm.until &&
             harm.from <= one.until;
    });
    if (wait == episodes.end()) continue;
    harm.faults = wait->faults;
    harm.impairments = wait->impairments;
  }
}

// The periods overlap, have one kind and one node, and are ordered by their beginnings. A wait counts as slow.
Episode outline_of(const model::ClusterConfig& config, std::span<const Harmed> periods) {
  const Harmed& first = periods.front();
  Episode episode{first.kind, first.from, first.until};
  if (first.kind < EpisodeKind::no_leader)
    episode.clients = config.is_consumer(first.node) ? config.members_with(first.node) : std::vector{first.node};
  for (const Harmed& one : periods) {
    episode.until = std::max(episode.until, one.until);
    episode.ended = episode.ended && one.ended;
    episode.records += one.records;
    episode.longest_wait = std::max(episode.longest_wait, one.longest_wait);
    if (one.kind != EpisodeKind::no_controller) episode.partitions.push_back(one.partition);
  }
  for (const Harmed& one : periods) {
    if (is_client_wait(episode.kind) && (one.until - one.from) * 5 >= episode.length() * 4)
      episode.worst_hit.push_back(one.partition);
  }
  sort_unique(episode.worst_hit);
  for (const Harmed& one : periods) {
    if (!std::ranges::binary_search(episode.worst_hit, one.partition))
      episode.others_waited = std::max(episode.others_waited, one.until - one.from);
  }
  return episode;
}

EpisodeKind stopped(EpisodeKind slow) {
  return slow == EpisodeKind::reads_slow ? EpisodeKind::reads_stopped : EpisodeKind::writes_stopped;
}

class EpisodeFinder {
 public:
  EpisodeFinder(const Plan& plan, const Evidence& evidence, const Outcome& outcome,
                const std::vector<ImpairmentSpan>& spans)
      : plan_(plan), evidence_(evidence), outcome_(outcome), diagnosis_(plan, evidence, spans, outcome.gaps) {
    for (std::size_t i = 0; i < outcome.faults.size(); ++i) {
      const AppliedFault& applied = outcome.faults[i].applied;
      const FaultKind kind = plan.faults[applied.row].kind;
      if (applied.at >= Time{0} && (traits_of(kind).is_asked || kind == FaultKind::move_controller)) acts_.push_back(i);
    }
  }

  Episode episode_of(std::span<const Harmed> periods) const {
    Episode episode = outline_of(plan_.config, periods);
    explain(periods, episode);
    if (is_client_wait(episode.kind)) classify(periods, episode);
    return episode;
  }

  std::vector<Episode> of_clients() const {
    std::vector<Episode> episodes;
    for (const std::vector<Harmed>& periods : grouped_periods(evidence_.harmed)) {
      Episode episode = episode_of(periods);
      if (!is_warm_up(episode)) episodes.push_back(std::move(episode));
    }
    share_causes(episodes);
    return episodes;
  }

  Episode of_metadata(Time at, const Forgotten& forgotten) const {
    Episode episode{EpisodeKind::metadata_lost, at, plan_.until, false, {}, forgotten.partitions, forgotten.records};
    episode.impairments = diagnosis_.of_lost_metadata(at);
    name_faults(episode);
    return episode;
  }

  // Adds what needs the whole episode.
  void complete(Episode& episode) const {
    episode.reasons = diagnosis_.reasons_of(episode);
    for (EpisodeReason& reason : episode.reasons) {
      if (reason.kind == ReasonKind::too_few_replicas && plan_.rules->min_isr_capped_by_replicas)
        reason.kind = ReasonKind::no_spare_replica;
    }
    episode.role_loss = diagnosis_.role_loss_of(episode);
    episode.errors = errors_of(plan_.config, evidence_, episode);
    const auto comes_earlier = [&](const RecordedFault& one) {
      return !one.applied.undo && Time{0} <= one.applied.at && one.applied.at <= episode.until &&
             is_disturbance(plan_.faults[one.applied.row].kind);
    };
    const std::int64_t earlier = std::ranges::count_if(outcome_.faults, comes_earlier);
    if (episode.faults.size() != 1) {
      episode.is_proven = earlier == 0;
      return;
    }
    // A wait that is older than its only candidate has another cause too.
    const bool is_wait = !counts_records(episode.kind) || episode.kind == EpisodeKind::records_failed;
    const bool is_older =
        is_wait && episode.from + kLate < outcome_.faults[static_cast<std::size_t>(episode.faults.front())].applied.at;
    episode.is_proven = !is_older && earlier <= 1;
  }

 private:
  static void name_faults(Episode& episode) {
    for (const Impairment& cause : episode.impairments) {
      if (cause.fault != 0) episode.faults.push_back(static_cast<std::int32_t>(cause.fault) - 1);
    }
    sort_unique(episode.faults);
  }

  void explain(std::span<const Harmed> periods, Episode& episode) const {
    std::vector<std::vector<Phase>> waits;
    for (const Harmed& one : periods) {
      // A loss needs no obstacle, and may follow the write by minutes.
      if (one.kind == EpisodeKind::records_lost) break;
      Diagnosed found = is_misreading(one.kind) ? Diagnosed{{}, diagnosis_.of_misreading(one)} : diagnosis_.of(one);
      episode.impairments.merge(found.causes);
      if (!counts_records(one.kind) && !found.phases.empty()) waits.push_back(std::move(found.phases));
    }
    episode.phases = overlaid(std::move(waits));
    const bool has_obstacle = !episode.impairments.empty();
    for (const Harmed& one : periods) {
      if (!has_obstacle && (counts_records(one.kind) || one.from <= episode.from + kLate || one.until == episode.until))
        episode.impairments.merge(diagnosis_.around(one));
      add_acts(one, has_obstacle, episode.faults);
    }
    if (episode.impairments.empty() && episode.faults.empty()) add_fault_in_flight(periods.back(), episode);
    name_faults(episode);
  }

  // A loss with acks=0 has the time of the sending, so the fault that met the record on its way can be later.
  void add_fault_in_flight(Harmed loss, Episode& episode) const {
    if (loss.kind != EpisodeKind::records_lost || plan_.config.producer(loss.node).acks != model::Acks::none) return;
    for (const RecordedFault& fault : outcome_.faults) {
      if (fault.applied.at <= episode.until || fault.applied.at > episode.until + kLate) continue;
      loss.until = fault.applied.at;
      episode.impairments = diagnosis_.around(loss);
      if (episode.impairments.empty()) continue;
      episode.until = loss.until;
      return;
    }
  }

  // An operator's act is a cause if it concerns the partition and the harm begins or ends with it.
  void add_acts(const Harmed& harmed, bool has_obstacle, std::vector<std::int32_t>& faults) const {
    for (const std::size_t act : acts_) {
      const AppliedFault& applied = outcome_.faults[act].applied;
      const Fault& fault = plan_.faults[applied.row];
      const bool starts_it = harmed.from - kLate <= applied.at && applied.at <= harmed.from + kNoticed;
      const bool is_within = harmed.from <= applied.at && applied.at <= harmed.until;
      bool is_cause = false;
      if (harmed.kind == EpisodeKind::no_controller) {
        is_cause = starts_it && (fault.kind == FaultKind::move_controller || fault.kind == FaultKind::remove_voter);
      } else if (fault.kind == FaultKind::alter_config) {
        is_cause = (starts_it || (is_within && harmed.kind == EpisodeKind::records_lost)) &&
                   fault.alteration.topic == plan_.config.partitions[model::index(harmed.partition)].topic;
      } else if (fault.kind == FaultKind::elect || fault.kind == FaultKind::reassign) {
        const bool loses = is_within && harmed.kind == EpisodeKind::records_lost && fault.unclean;
        if (fault.partition != harmed.partition) continue;
        const bool moves =
            fault.kind == FaultKind::reassign && applied.at <= harmed.from && diagnosis_.was_moving(harmed);
        is_cause = loses || ((starts_it || moves) && !has_obstacle);
      }
      if (is_cause) faults.push_back(static_cast<std::int32_t>(act));
    }
  }

  void classify(std::span<const Harmed> periods, Episode& episode) const {
    const bool is_only_slowed = std::ranges::any_of(episode.phases, [&](const Phase& phase) {
      return PhaseKind::slow_path <= phase.kind && phase.kind <= PhaseKind::disk_limit &&
             (phase.until - phase.from) * 2 >= episode.length();
    });
    if ((is_only_slowed || !is_stall(periods)) && has_growing_lag(periods, evidence_, outcome_.impact.series.step)) {
      episode.kind = EpisodeKind::lag_growing;
    } else if (!is_only_slowed && is_mostly_stopped(periods, plan_.config, outcome_.impact)) {
      episode.kind = stopped(episode.kind);
    }
  }

  bool is_warm_up(const Episode& episode) const {
    if (counts_records(episode.kind) || !episode.impairments.empty() || !episode.faults.empty()) return false;
    return episode.ended && follows_client_start(plan_.config, evidence_, episode.from, episode.until);
  }

  const Plan& plan_;
  const Evidence& evidence_;
  const Outcome& outcome_;
  Diagnosis diagnosis_;
  std::vector<std::size_t> acts_;  // of Outcome::faults
};

// The fault that started a harm is the last one that had come by then.
std::int32_t trigger_of(const Outcome& outcome, const Episode& episode, Time from) {
  std::int32_t trigger = kNoFault;
  for (const std::int32_t fault : episode.faults) {
    if (trigger == kNoFault || outcome.faults[static_cast<std::size_t>(fault)].applied.at <= from) trigger = fault;
  }
  return trigger;
}

void blame_silence(const Outcome& outcome, model::NodeId client, Silence& silence) {
  if (silence.lasted <= kLate) return;
  model::Duration most = silence.lasted / 2;
  for (const Episode& episode : outcome.impact.episodes) {
    const bool is_wait = !counts_records(episode.kind) || episode.kind == EpisodeKind::records_failed;
    const model::Duration shared =
        std::min(episode.until, silence.from + silence.lasted) - std::max(episode.from, silence.from);
    if (!is_wait || shared <= most || !std::ranges::binary_search(episode.clients, client)) continue;
    most = shared;
    silence.fault = trigger_of(outcome, episode, silence.from + kLate);
  }
}

std::optional<Time> time_of_recovery(const Plan& plan, const Evidence& evidence,
                                     const std::vector<ImpairmentSpan>& spans, const Impact& impact) {
  Time last;
  const auto note = [&](Time from, Time until, bool ended) {
    if (!ended || from + kLate <= until) last = std::max(last, ended ? until : kNoEnd);
  };
  for (const Episode& episode : impact.episodes) {
    // A healthy cluster refuses oversized records too.
    if (std::ranges::count(episode.reasons, model::ErrorCode::message_too_large, &EpisodeReason::error) == 0)
      note(episode.from, episode.until, episode.ended);
  }
  for (const ImpairmentSpan& span : spans) {
    const bool is_client = plan.config.is_producer(span.what.node) || plan.config.is_consumer(span.what.node);
    if (!is_client || span.what.is_of_link()) note(span.from, span.until, true);
  }
  const auto is_degraded = [](const PartitionStatus& status) { return !status.is_led || status.is_under_replicated; };
  for (const auto& past : evidence.statuses) for_each_period(past, plan.until, is_degraded, note);
  for (const auto& [from, until] : evidence.redundancy.reduced().all()) note({from}, {until}, true);
  for (const model::NodeId voter : plan.config.voters) {
    const NodeEvents& own = evidence.of(voter);
    if (!own.metadata_losses.empty())
      note(own.metadata_losses.back(), own.metadata_regained.value_or(plan.until), own.metadata_regained.has_value());
  }
  if (last == kNoEnd || evidence.redundancy.is_reduced_at_end() || !impact.ending.moving.empty()) return std::nullopt;
  return last;
}

}  // namespace

std::vector<Harmed> cluster_harms(const model::ClusterConfig& config, const Evidence& evidence, Time end) {
  std::vector<Harmed> all = evidence.vacancies;
  for (std::size_t i = 0; i < evidence.statuses.size(); ++i) {
    if (is_unused(config, model::partition_id(i))) continue;
    for (const EpisodeKind kind : {EpisodeKind::no_leader, EpisodeKind::below_min_isr}) {
      const auto has = [&](const PartitionStatus& status) {
        return kind == EpisodeKind::no_leader ? !status.is_led : status.is_below_min_isr;
      };
      for_each_period(evidence.statuses[i], end, has, [&](Time from, Time until, bool ended) {
        all.push_back({kind, model::kNoNode, model::partition_id(i), from, until, ended});
      });
    }
  }
  return all;
}

bool is_unused(const model::ClusterConfig& config, model::PartitionId partition) {
  return config.topic_of(partition).name == model::kOffsetsTopic &&
         (config.has_application() || std::ranges::any_of(config.consumers, &model::ConsumerConfig::subscribes)) &&
         std::ranges::count(config.real_groups, partition, &model::RealGroup::offsets) == 0 &&
         std::ranges::count(config.consumers, std::optional(partition), &model::ConsumerConfig::group_offsets) == 0;
}

std::vector<Episode> joined_episodes(std::vector<Episode> episodes, const std::vector<RecordedFault>& faults) {
  // Faults of one instant are one reason, however the scenario has divided them into entries.
  const auto reason = [&](const Episode& episode) {
    std::set<Time> times;
    for (const std::int32_t fault : episode.faults) times.insert(faults[static_cast<std::size_t>(fault)].applied.at);
    return times;
  };
  model::stable_sort(episodes, {}, &Episode::from);
  std::vector<Episode> joined;
  std::vector<Time> first_ends;
  for (Episode& next : episodes) {
    Episode* same = nullptr;
    for (std::size_t i = joined.size(); i-- > 0 && next.from - joined[i].from <= kLate && same == nullptr;) {
      const Episode& known = joined[i];
      const model::Duration apart = std::max(next.until - first_ends[i], first_ends[i] - next.until);
      const bool is_together = next.from <= known.until && apart <= std::min(kLate, next.length() / 4);
      if (is_together && known.kind == next.kind && known.ended == next.ended && reason(known) == reason(next))
        same = &joined[i];
    }
    if (same == nullptr) {
      first_ends.push_back(next.until);
      joined.push_back(std::move(next));
      continue;
    }
    same->until = std::max(same->until, next.until);
    same->clients.insert(same->clients.end(), next.clients.begin(), next.clients.end());
    same->partitions.insert(same->partitions.end(), next.partitions.begin(), next.partitions.end());
    same->faults.insert(same->faults.end(), next.faults.begin(), next.faults.end());
    sort_unique(same->faults);
    same->worst_hit.insert(same->worst_hit.end(), next.worst_hit.begin(), next.worst_hit.end());
    same->others_waited = std::max(same->others_waited, next.others_waited);
    same->records += next.records;
    same->longest_wait = std::max(same->longest_wait, next.longest_wait);
    same->impairments.merge(next.impairments);
    continue_phases(same->phases, next.phases);
  }
  for (Episode& episode : joined) {
    sort_unique(episode.clients);
    sort_unique(episode.partitions);
    sort_unique(episode.worst_hit);
    episode.phases = without_slivers(std::move(episode.phases));
  }
  return joined;
}

std::vector<Episode> unexplained_episodes(const model::ClusterConfig& config, const Evidence& evidence,
                                          const Impact& impact, Time first_fault) {
  std::vector<Episode> episodes;
  for (const std::vector<Harmed>& periods : grouped_periods(evidence.harmed)) {
    Episode episode = outline_of(config, periods);
    if (is_client_wait(episode.kind)) {
      const bool is_early = episode.ended && episode.until < first_fault;
      if (is_early && follows_client_start(config, evidence, episode.from, episode.until)) continue;
      if (is_mostly_stopped(periods, config, impact)) episode.kind = stopped(episode.kind);
    }
    episodes.push_back(std::move(episode));
  }
  return joined_episodes(std::move(episodes), {});
}

void add_episodes(const Plan& plan, const Evidence& evidence, const Forgotten& forgotten, Outcome& outcome) {
  const std::vector<ImpairmentSpan> spans = spans_of(outcome.impairments);
  std::vector<ImpairmentSpan> felt = spans;
  std::erase_if(felt, [&](const ImpairmentSpan& span) {
    return span.what.fault != 0 && !is_measurable(plan, outcome.faults[span.what.fault - 1]);
  });
  const EpisodeFinder finder(plan, evidence, outcome, felt);
  std::vector<Episode> episodes = finder.of_clients();
  for (const Harmed& harmed : cluster_harms(plan.config, evidence, plan.until)) {
    if (harmed.until - harmed.from >= kNoticed) episodes.push_back(finder.episode_of({&harmed, 1}));
  }
  if (evidence.metadata_lost) episodes.push_back(finder.of_metadata(*evidence.metadata_lost, forgotten));

  Impact& impact = outcome.impact;
  impact.episodes = joined_episodes(std::move(episodes), outcome.faults);
  for (Episode& episode : impact.episodes) finder.complete(episode);
  impact.timeouts = evidence.timeouts;
  impact.server_waits = server_waits_of(plan, evidence, spans);
  impact.healthy_from = time_of_recovery(plan, evidence, spans, impact);
  for (PartitionOutage& outage : impact.outages) {
    const EpisodeKind kind =
        outage.kind == OutageKind::leaderless ? EpisodeKind::no_leader : EpisodeKind::below_min_isr;
    const Harmed harmed{kind, model::kNoNode, outage.partition, outage.from, outage.from + outage.longest()};
    outage.why.fault = trigger_of(outcome, finder.episode_of({&harmed, 1}), outage.from);
  }
  name_triggers(plan, outcome);
}

bool is_measurable(const Plan& plan, const RecordedFault& recorded) {
  const Fault& fault = plan.faults[recorded.applied.row];
  constexpr std::int32_t kAsUsual = 1'000;
  if (fault.kind == FaultKind::clock_rate) return 5 * std::abs(fault.per_mille - kAsUsual) >= kAsUsual;
  if (fault.kind == FaultKind::lose) return recorded.effect.dropped > 0;
  if (fault.kind != FaultKind::delay && fault.kind != FaultKind::slow_disk) return true;
  if (fault.per_mille > kAsUsual && plan.config.data_takes_time) return true;
  const model::Duration each =
      fault.by + fault.jitter + plan.links.zk_write_max * std::max(fault.per_mille - kAsUsual, 0) / kAsUsual;
  const std::int64_t held_up = recorded.effect.delayed + recorded.effect.slowed;
  return held_up > 0 &&
         (each * 10 >= kNoticed || each * held_up * 2 >= fault.lasts.value_or(plan.until - recorded.applied.at));
}

void name_triggers(const Plan& plan, Outcome& outcome) {
  Impact& impact = outcome.impact;
  for (const Episode& episode : impact.episodes) {
    if (episode.kind != EpisodeKind::no_leader && episode.kind != EpisodeKind::below_min_isr) continue;
    for (const model::PartitionId partition : episode.partitions) {
      const auto outage = std::ranges::lower_bound(impact.outages, partition, {}, &PartitionOutage::partition);
      if (outage != impact.outages.end() && outage->partition == partition && episode.from <= outage->from &&
          outage->from < episode.until &&
          (outage->kind == OutageKind::leaderless) == (episode.kind == EpisodeKind::no_leader))
        outage->why.fault = trigger_of(outcome, episode, outage->from);
    }
  }
  for (std::size_t i = 0; i < impact.producers.size(); ++i) {
    blame_silence(outcome, plan.config.producer_id(i), impact.producers[i].silence);
  }
  for (std::size_t i = 0; i < impact.consumers.size(); ++i) {
    blame_silence(outcome, plan.config.consumer_id(i), impact.consumers[i].silence);
  }
}

}  // namespace sim
