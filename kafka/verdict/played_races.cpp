#include "kafka/verdict/played_races.h"

#include <algorithm>
#include <map>
#include <utility>

#include "scenarios/plan/names.h"
#include "sim/run/experiment/aimed_races.h"

namespace scenarios {
namespace {

constexpr std::size_t kAttempts = 3;

// The brokers that have led a partition, from each time on. kNoNode: none.
using LeaderHistory = std::map<sim::Time, model::NodeId>;

model::NodeId leader_at(const LeaderHistory& leaders, sim::Time at) {
  const auto later = leaders.lower_bound(at);
  return later == leaders.begin() ? model::kNoNode : std::prev(later)->second;
}

// Returns the next broker that leads after that time and is not the present leader, or kNoNode.
model::NodeId successor_after(const LeaderHistory& leaders, sim::Time at) {
  const model::NodeId present = leader_at(leaders, at);
  const auto next = std::find_if(leaders.lower_bound(at), leaders.end(), [&](const auto& later) {
    return later.second != present && later.second != model::kNoNode;
  });
  return next == leaders.end() ? model::kNoNode : next->second;
}

class PlayWatcher {
 public:
  PlayWatcher(const sim::Plan& plan, const sim::Recording& recording, const KafkaFindings& findings,
              const sim::Impact& impact)
      : plan_(plan), findings_(findings), impact_(impact), leaders_(plan.config.partitions.size()) {
    const Names names(plan.config);
    for (const sim::StoryFact& fact : recording.observed.story) {
      if (fact.kind != sim::StoryFact::Kind::partition_state) continue;
      // The recording also has the partitions that a fault has added.
      if (const auto partition = names.partition(recording.setup.config.name_of(fact.partition)))
        leaders_[model::index(*partition)][sim::time_of(fact.t)] = fact.node;
    }
    for (const sim::RecordedFault& fault : findings.faults) first_fault_ = std::min(first_fault_, fault.applied.at);
  }

  sim::WatchedRun watch() {
    for (std::size_t i = 0; i < leaders_.size(); ++i) {
      const model::PartitionId partition = model::partition_id(i);
      const std::vector<sim::WatchedWrite> writes = writes_of(partition);
      const std::size_t known = run_.changes.size();
      add_elections(partition, writes);
      add_disconnects(partition);
      if (run_.changes.size() > known) add_last_write(writes);
    }
    add_lost_readers();
    return std::move(run_);
  }

 private:
  // A disk does not show who wrote a record, so each producer of the topic stands for all.
  std::vector<model::NodeId> producers_of(model::PartitionId partition) const {
    std::vector<model::NodeId> producers;
    for (std::size_t i = 0; i < plan_.config.producers.size(); ++i) {
      if (plan_.config.producers[i].topic == plan_.config.partitions[model::index(partition)].topic)
        producers.push_back(plan_.config.producer_id(i));
    }
    return producers;
  }

  std::vector<sim::WatchedWrite> writes_of(model::PartitionId partition) const {
    const LeaderHistory& leaders = leaders_[model::index(partition)];
    std::vector<sim::WatchedWrite> writes;
    for (const PlayedAppend& append : findings_.appends) {
      if (append.partition != partition) continue;
      if (writes.empty() || append.end > writes.back().end) {
        writes.push_back({model::kNoNode, partition, append.end, sim::Struck::leader,
                          successor_after(leaders, append.at), append.at});
      } else if (append.end == writes.back().end &&
                 (writes.back().successor == append.broker || writes.back().successor == model::kNoNode)) {
        writes.back().copied = append.at;
      }
    }
    return writes;
  }

  void add_elections(model::PartitionId partition, const std::vector<sim::WatchedWrite>& writes) {
    model::NodeId previous = model::kNoNode, last_leader = model::kNoNode;
    for (const auto& [at, leader] : leaders_[model::index(partition)]) {
      const bool steps_down = previous != model::kNoNode && previous != leader;
      const bool is_new = leader != model::kNoNode && last_leader != model::kNoNode && leader != last_leader;
      previous = leader;
      if (leader != model::kNoNode) last_leader = leader;
      if (at < first_fault_) continue;
      if (is_new) run_.changes.push_back({sim::Change::Kind::new_leader, at, partition});
      if (!steps_down) continue;
      run_.changes.push_back({sim::Change::Kind::step_down, at, partition});
      const auto later = std::ranges::lower_bound(writes, at, {}, &sim::WatchedWrite::appended);
      if (later == writes.begin()) continue;
      const sim::WatchedWrite& last = *std::prev(later);
      for (const model::NodeId producer : producers_of(partition))
        run_.near_misses.push_back({producer, partition, at, at - last.appended, last.copy_time()});
    }
  }

  // A play does not record connections, so the faults and the longest wait of each producer stand for them.
  void add_disconnects(model::PartitionId partition) {
    for (const model::NodeId producer : producers_of(partition)) {
      const std::size_t number = plan_.config.producer_index(producer);
      const auto is_long = [&](const sim::PartitionWrites& writes) {
        return writes.slowest >= plan_.config.producers[number].request_timeout;
      };
      const bool has_timed_out =
          number < impact_.producers.size() && model::has_any(impact_.producers[number].partitions, is_long);
      for (const sim::RecordedFault& fault : findings_.faults) {
        const sim::AppliedFault& applied = fault.applied;
        const sim::FaultTraits& traits = traits_of(plan_.faults[applied.row]);
        const model::NodeId leader = leader_at(leaders_[model::index(partition)], applied.at);
        const auto parts = [&](model::NodeId one, model::NodeId other) {
          return std::ranges::contains(applied.from, one) &&
                 (applied.to.empty() || std::ranges::contains(applied.to, other));
        };
        const bool kills = traits.ends_process && !traits.is_act && std::ranges::contains(applied.who, leader);
        const bool resets =
            traits.kind == sim::FaultKind::reset && (parts(leader, producer) || parts(producer, leader));
        if (kills || resets || has_timed_out)
          run_.changes.push_back({sim::Change::Kind::disconnect, applied.at, partition, producer});
      }
    }
  }

  void add_lost_readers() {
    for (const sim::RecordedFault& fault : findings_.faults) {
      const sim::Fault& row = plan_.faults[fault.applied.row];
      if (!traits_of(row).ends_process || traits_of(row).is_act) continue;
      for (const model::NodeId node : fault.applied.who) {
        if (plan_.config.is_consumer(node) && (row.lasts || plan_.config.consumer(node).subscribes))
          run_.changes.push_back({sim::Change::Kind::lost_reader, fault.applied.at, {}, node});
      }
    }
  }

  // On Kafka's code, a disk shows a record before the leader's threads answer anybody. The leader cannot answer with
  // acks=all until its successor has the record. With acks=1, it answers soon after the append.
  void add_last_write(const std::vector<sim::WatchedWrite>& writes) {
    const sim::Time faults_at = windows_of(plan_).begin()->second;
    const auto last = std::find_if(writes.rbegin(), writes.rend(), [&](const sim::WatchedWrite& write) {
      return write.copied.value_or(write.appended) < faults_at;
    });
    if (last == writes.rend() || last->appended < windows_of(plan_).begin()->first.first) return;
    for (const model::NodeId producer : producers_of(last->partition)) {
      sim::WatchedWrite& write = run_.writes.emplace_back(*last);
      const bool awaits_copy = plan_.config.producer(producer).acks == model::Acks::all;
      write.producer = producer;
      write.answered = (awaits_copy ? write.copied.value_or(write.appended) : write.appended) + model::microseconds(1);
      write.appended = write.appended + write.copy_time() / 3;
    }
  }

  const sim::Plan& plan_;
  const KafkaFindings& findings_;
  const sim::Impact& impact_;
  std::vector<LeaderHistory> leaders_;  // by PartitionId
  sim::Time first_fault_{INT64_MAX};
  sim::WatchedRun run_;
};

bool has_change_for(const sim::Plan& plan, const sim::WantedRace& race, const WatchedPlay& play) {
  return model::has_any(play.run.changes, [&](const sim::Change& change) { return can_cause(plan, race, change); });
}

}  // namespace

WatchedPlay watch_play(const sim::Plan& plan, const PlayEvidence& evidence) {
  if (!evidence.recording || !evidence.findings || !evidence.impact) return {moment_of(plan), {}};
  return {moment_of(plan),
          PlayWatcher(plan, *evidence.recording, *evidence.findings, evidence.impact->outcome.impact).watch()};
}

std::vector<sim::WantedRace> unmet_races(const sim::Plan& plan, const sim::Summary& summary,
                                         const std::vector<WatchedPlay>& plays) {
  std::vector<sim::WantedRace> races = wanted_races(plan, summary);
  std::erase_if(races, [&](const sim::WantedRace& race) {
    return race.limits.empty() ||
           std::ranges::none_of(plays, [&](const WatchedPlay& play) { return has_change_for(plan, race, play); });
  });
  return races;
}

std::vector<sim::Moment> attempts_on_kafka(const sim::Plan& plan, const std::vector<sim::WantedRace>& races,
                                           const std::vector<WatchedPlay>& plays) {
  std::vector<sim::Moment> attempts;
  for (std::size_t i = 0; i < plays.size() && attempts.size() < kAttempts && !races.empty(); ++i) {
    const std::vector<sim::Moment> aimed = attempts_at(plan_at(plan, plays[i].moment), windows_of(plan).begin()->first,
                                                       plays[i].run, races[attempts.size() % races.size()]);
    if (!aimed.empty()) attempts.push_back(aimed.front());
  }
  return attempts;
}

}  // namespace scenarios
