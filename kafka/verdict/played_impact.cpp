#include "kafka/verdict/played_impact.h"

#include <algorithm>
#include <array>

#include "kafka/history/played_ledger.h"
#include "kafka/recording/recorded_episodes.h"
#include "model/base/stable_sort.h"
#include "scenarios/on_kafka/clients.h"
#include "scenarios/plan/kafka_acts.h"
#include "scenarios/plan/kafka_clients.h"
#include "sim/run/impact/episodes.h"
#include "sim/run/impact/harms.h"
#include "sim/run/impact/stops.h"

namespace scenarios {
namespace {

using sim::Doubt, sim::harm_index;

// These need the model's view of the servers, or its samples.
constexpr std::array kUnplayedHarms{harm_index("metadata_lost_us"), harm_index("lag_growing_us"),
                                    harm_index("partitions_harmed"), harm_index("under_replicated_us"),
                                    harm_index("recovery_us")};

// Returns the brokers that no cut of the play has separated from the program of --client. Without a program: none.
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
    std::erase_if(brokers, [&](model::NodeId broker) { return std::ranges::contains(far_side, broker); });
  }
  return brokers;
}

sim::Plan plan_as_played(const sim::Plan& plan, const PlayedHistory& history) {
  sim::Plan played = plan;
  played.config = history.config;
  played.config.other_partitions = plan.config.other_partitions;
  played.until = history.end;
  played.places.clear();  // a history does not say which broker has served a record
  // The player may have stopped a producer early, or let it go on, so no record is still to come.
  for (model::ProducerConfig& producer : played.config.producers) producer.count = 0;
  return played;
}

// A fault without a length may last until the end.
std::vector<sim::FaultPeriod> played_fault_periods(const sim::Plan& plan, const KafkaFindings& findings) {
  std::vector<sim::FaultPeriod> periods;
  for (const sim::RecordedFault& strike : findings.faults) {
    const sim::Fault& fault = plan.faults[strike.applied.row];
    const sim::Time from = strike.applied.at;
    if (is_disturbance(fault.kind))
      periods.push_back({from, fault.lasts ? from + std::max(*fault.lasts, sim::kLate) : sim::kNoEnd});
  }
  model::stable_sort(periods, {}, &sim::FaultPeriod::from);
  return periods;
}

void add_outages(const sim::Plan& plan, const std::vector<sim::Episode>& outages, sim::Impact& impact) {
  using enum sim::EpisodeKind;
  for (const sim::EpisodeKind kind : {no_leader, below_min_isr, no_controller}) {
    const auto harm = static_cast<std::size_t>(kind);
    if (!is_measured_by_play(plan, harm)) continue;
    sim::Ranges times;
    bool lasts = false;
    for (const sim::Episode& episode : outages) {
      if (episode.kind != kind) continue;
      times.add(episode.from.us, episode.until.us);
      lasts |= !episode.ended;
      impact.episodes.push_back(episode);
    }
    const bool lacks_topic = kind != no_controller && plan.config.partitions.empty();
    impact.harms[harm] = lacks_topic ? sim::Measure{0, Doubt::no_topic} : sim::lasting_if(times.count(), lasts);
  }
  model::stable_sort(impact.episodes, {}, &sim::Episode::from);
}

std::vector<sim::HarmedRecords> harmed_records_in(const sim::Evidence& evidence, const model::ClusterConfig& config) {
  std::vector<sim::HarmedRecords> all;
  for (const sim::Harmed& one : evidence.harmed) {
    if (!counts_records(one.kind) || !config.is_producer(one.node)) continue;
    const model::ProducerConfig& producer = config.producer(one.node);
    all.push_back({one.kind, producer.name, producer.acks, config.name_of(one.partition), one.records});
  }
  return all;
}

// The ledger knows only the scenario's own producers.
void add_program_losses(const ProgramRecords& records, sim::Measure& lost) {
  if (records.acknowledged == 0 && lost.doubt == Doubt::no_producer) lost.doubt = Doubt::no_writes;
  if (records.acknowledged == 0) return;
  lost = lost.is_measured() ? sim::Measure{lost.value + records.lost, lost.doubt} : sim::exactly(records.lost);
}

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
  if (is_of_leaders && (has_fault("fail_directory") || has_fault("fill_disk") || has_fault("fail_io") ||
                        (has_copiers(plan) && has_fault("cut"))))
    return false;
  return !std::ranges::contains(kUnplayedHarms, harm);
}

PlayedImpact played_impact(const sim::Plan& plan, const PlayedHistory& history, const sim::Recording& recording,
                           const KafkaFindings& findings) {
  PlayedImpact played{plan_as_played(plan, history), {}, {}};
  const model::ClusterConfig& config = played.plan.config;
  const std::vector<sim::FaultPeriod> faults = played_fault_periods(plan, findings);
  played.outcome.faults = findings.faults;
  played.outcome.until = history.end;
  sim::Impact& impact = played.outcome.impact;
  impact.is_diagnosed = false;
  impact.series.step = sim::kLate;  // the meter divides by it, although a play has no samples
  sim::Evidence evidence(config);
  keep_ledger(played.plan, history, faults, evidence, impact);
  measure_stops(config, evidence, faults, impact);
  played.records = harmed_records_in(evidence, config);
  impact.episodes = unexplained_episodes(config, evidence, impact, faults.empty() ? sim::kNoEnd : faults.front().from);
  impact.harms = measure_harms(played.plan, evidence, faults, played.outcome);
  for (std::size_t i = 0; i < impact.harms.size(); ++i) {
    if (!is_measured_by_play(plan, i)) impact.harms[i] = {};
  }
  if (needs_application(plan)) add_program_losses(findings.of_program, impact.harms[harm_index("records_lost")]);
  // The player has stopped the producers, so the ledger cannot see that the loss would have gone on.
  if (findings.is_losing) impact.harms[harm_index("records_lost")].doubt = Doubt::ongoing;
  sim::Measure& read_then_lost = impact.harms[harm_index("records_read_then_lost")];
  if (findings.lacks_leader) read_then_lost.doubt = first_doubt(read_then_lost.doubt, Doubt::leaderless);
  add_outages(plan, recorded_outages(recording, reached_by_application(plan, findings)), impact);
  return played;
}

}  // namespace scenarios
