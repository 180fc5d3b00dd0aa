#include "reports/why/episode_lines.h"

#include <algorithm>
#include <map>
#include <set>

#include "reports/story/timeline.h"
#include "sim/run/impact/mechanisms.h"

namespace reports {
namespace {

constexpr model::FactSet kOfController = model::facts_of<model::ControllerElected, model::ControllerVacated,
                                                         model::ControllerResigned, model::QuorumFailed>();
// The node that reports such a fact is the one that it is about.
constexpr model::FactSet kOfProcess =
    model::facts_of<model::StartFailed, model::Halted, model::LogRecoveryStarted, model::LogRecovered,
                    model::RegistrationRefused, model::ProducerFailed, model::ConsumerFailed, model::MemberFailed>();
constexpr model::FactSet kOfPartition = model::facts_of<model::PartitionStateChanged, model::ElectionFailed,
                                                        model::AssignmentChanged, model::PartitionAssigned>();

sim::Time first_fault_of(const sim::Outcome& outcome, const sim::Episode& episode) {
  if (episode.faults.empty()) return episode.from;
  return std::min(episode.from, outcome.faults[static_cast<std::size_t>(episode.faults.front())].applied.at);
}

// The leader of each partition at `from`, and the facts that change its leader or any of its state until `until`.
struct Leaders {
  std::map<model::PartitionId, model::NodeId> first;
  std::map<model::PartitionId, std::vector<std::size_t>> changes, states;
};

Leaders leaders_between(const sim::Outcome& outcome, sim::Time from, sim::Time until) {
  Leaders leaders;
  std::map<model::PartitionId, model::NodeId> last;
  for (std::size_t i = 0; i < outcome.facts.size() && outcome.facts[i].at <= until; ++i) {
    const auto* changed = std::get_if<model::PartitionStateChanged>(&outcome.facts[i].fact);
    if (changed == nullptr) continue;
    const model::NodeId before = std::exchange(last[changed->partition], changed->state.leader);
    if (outcome.facts[i].at < from) {
      leaders.first[changed->partition] = changed->state.leader;
      continue;
    }
    if (before != changed->state.leader) leaders.changes[changed->partition].push_back(i);
    leaders.states[changed->partition].push_back(i);
  }
  return leaders;
}

class LineChooser {
 public:
  LineChooser(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode,
              std::optional<model::PartitionId> partition, sim::Time until)
      : plan_(plan),
        outcome_(outcome),
        episode_(episode),
        partition_(partition),
        from_(first_fault_of(outcome, episode)),
        until_(until),
        leaders_(leaders_between(outcome, from_, until)),
        nodes_(episode.clients.begin(), episode.clients.end()) {
    for (const sim::Impairment& cause : episode.impairments) nodes_.insert({cause.node, cause.peer});
    for (const sim::Phase& phase : episode.phases) {
      nodes_.insert(phase.node);
      if (phase.kind == sim::PhaseKind::leader_election)
        add_decision(leaders_.changes, phase.from - sim::kNoticed, phase.until);
      if (phase.kind == sim::PhaseKind::isr_eviction)
        add_decision(leaders_.states, phase.until - sim::kNoticed, phase.until);
    }
    if (partition) {
      const auto number = static_cast<std::size_t>(plan.config.partitions[index(*partition)].number);
      for (const model::NodeId replica : plan.config.topic_of(*partition).assignment[number]) nodes_.insert(replica);
    }
    for (const sim::RecordedFault& fault : outcome.faults) {
      if (is_wanted(fault.applied)) faults_.emplace(fault.applied.at, &fault.applied);
    }
  }

  bool is_wanted(const Line& line) const {
    if (line.at < from_ || line.at > until_) return false;
    for (auto [fault, end] = faults_.equal_range(line.at); fault != end; ++fault) {
      if (is_line_of(line, plan_, *fault->second)) return true;
    }
    // A consumer also waits for the steps of a producer.
    if (!line.waiting.empty())
      return model::has_any(line.waiting, [&](model::NodeId one) { return nodes_.contains(one); });
    return model::has_any(line.facts, [&](std::size_t fact) { return is_wanted(fact); });
  }

 private:
  // The wait may also need a decision about a partition that the history does not follow.
  void add_decision(std::map<model::PartitionId, std::vector<std::size_t>>& decisions, sim::Time from,
                    sim::Time until) {
    std::vector<model::PartitionId> partitions = episode_.partitions;
    if (partition_) partitions.insert(partitions.begin(), *partition_);
    for (const model::PartitionId partition : partitions) {
      for (const std::size_t decision : decisions[partition]) {
        if (outcome_.facts[decision].at < from || outcome_.facts[decision].at > until) continue;
        decisions_.insert(decision);
        return;
      }
    }
  }

  bool is_wanted(const sim::AppliedFault& applied) const {
    const auto has_row = [&](std::int32_t cause) {
      return outcome_.faults[static_cast<std::size_t>(cause)].applied.row == applied.row;
    };
    const auto is_concerned = [&](model::NodeId node) { return nodes_.contains(node); };
    const sim::FaultKind kind = plan_.faults[applied.row].kind;
    return model::has_any(episode_.faults, has_row) ||
           (!is_disturbance(kind) && (kind == sim::FaultKind::heal || model::has_any(applied.who, is_concerned)));
  }

  bool is_wanted(std::size_t place) const {
    const auto& [at, node, fact] = outcome_.facts[place];
    if (const auto* closed = std::get_if<model::ZkSessionClosed>(&fact)) return nodes_.contains(closed->owner);
    if (const auto* changed = std::get_if<model::BrokerChanged>(&fact)) return nodes_.contains(changed->broker);
    if (const auto* removed = std::get_if<model::MemberRemoved>(&fact)) return nodes_.contains(removed->consumer);
    if (const auto* role = std::get_if<model::QuorumRoleChanged>(&fact))
      return role->role == model::QuorumRole::leader || role->role == model::QuorumRole::resigned ||
             (role->role != model::QuorumRole::candidate && role->role != model::QuorumRole::prospective &&
              node == first_controller());
    if (std::holds_alternative<model::MetadataLogLost>(fact))
      return plan_.config.is_controller(node) || plan_.config.voters.contains(node);
    if (model::contains(kOfController, fact.index()) || decisions_.contains(place)) return true;
    if (model::contains(kOfProcess, fact.index())) return nodes_.contains(node);
    const model::PartitionId* partition = model::partition_of(fact);
    if (partition == nullptr || *partition != partition_) return false;
    // A zombie leader appends records, until it learns of its successor. A consumer turns to another broker.
    const auto first = leaders_.first.find(*partition);
    const bool is_former_leader = first != leaders_.first.end() && first->second == node;
    return model::contains(kOfPartition, fact.index()) ||
           (is_former_leader && std::holds_alternative<model::RecordsAppended>(fact)) ||
           (std::holds_alternative<model::FetchesFrom>(fact) && at >= episode_.from &&
            std::ranges::contains(episode_.clients, node));
  }

  model::NodeId first_controller() const {
    return episode_.faults.empty() ? model::kNoNode
                                   : outcome_.faults[static_cast<std::size_t>(episode_.faults.front())].controller;
  }

  const sim::Plan& plan_;
  const sim::Outcome& outcome_;
  const sim::Episode& episode_;
  std::optional<model::PartitionId> partition_;
  sim::Time from_, until_;
  Leaders leaders_;
  std::set<model::NodeId> nodes_;  // that the episode concerns
  std::multimap<sim::Time, const sim::AppliedFault*> faults_;
  std::set<std::size_t> decisions_;  // of Outcome::facts
};

}  // namespace

model::PartitionId followed_partition(const sim::Outcome& outcome, const sim::Episode& episode) {
  const Leaders leaders = leaders_between(outcome, first_fault_of(outcome, episode), episode.until);
  return std::ranges::max(episode.partitions, {}, [&](model::PartitionId partition) {
    const auto first = leaders.first.find(partition);
    const bool is_impaired =
        first != leaders.first.end() && std::ranges::any_of(episode.impairments, [&](const sim::Impairment& one) {
          return one.touches(first->second);
        });
    const auto states = leaders.states.find(partition);
    const sim::Time settled = states == leaders.states.end() ? sim::Time{} : outcome.facts[states->second.back()].at;
    return std::tuple(leaders.changes.contains(partition), std::ranges::contains(episode.worst_hit, partition),
                      is_impaired, settled);
  });
}

std::vector<Line> lines_of_episode(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode,
                                   std::optional<model::PartitionId> partition, sim::Time until) {
  const LineChooser chooser(plan, outcome, episode, partition, until);
  std::vector<Line> lines = timeline_of(plan, outcome, false);
  std::erase_if(lines, [&](const Line& line) { return !chooser.is_wanted(line); });
  return lines;
}

}  // namespace reports
