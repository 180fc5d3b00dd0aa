// What an operator can do today about a server that stays down: start it, move its replicas, or elect another leader.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/kernel/number_words.h"
#include "sim/run/impact/episodes.h"
#include "sim/run/impact/mechanisms.h"
#include "tools/remedies/proposals.h"

namespace remedies {
namespace {

// A broker needs about this long to start, register and catch up.
constexpr model::Duration kComeback = model::seconds(10);

class RecoveryProposer {
 public:
  explicit RecoveryProposer(const Symptom& symptom) : symptom_(symptom), plan_(symptom.plan), config_(plan_.config) {
    for (const sim::ImpairmentSpan& span : sim::spans_of(symptom.outcome.impairments)) {
      const bool is_server = !config_.is_producer(span.what.node) && !config_.is_consumer(span.what.node);
      if (is_server && span.what.kind == sim::Impairment::Kind::down) absences_.push_back(span);
    }
    for (const sim::Fault& fault : plan_.faults) {
      if (fault.window) slack_ = std::max(slack_, fault.window->last + fault.window->offset - fault.at);
    }
  }

  std::vector<Proposal> propose() {
    propose_starts();
    propose_moves();
    if (symptom_.is_outage()) propose_elections();
    return std::move(found_);
  }

  std::vector<std::string> reassignments_off(const std::vector<model::NodeId>& gone, sim::Time at) const {
    std::map<model::NodeId, std::int64_t> spare;  // with the number of their replicas
    for (std::size_t i = 1; i <= config_.brokers.size(); ++i) {
      if (running_from(model::node_id(i), at) == at && !std::ranges::contains(gone, model::node_id(i)))
        spare[model::node_id(i)] = 0;
    }
    for (std::size_t i = 0; i < config_.partitions.size(); ++i) {
      for (const model::NodeId broker : replicas_of(model::partition_id(i))) {
        if (spare.contains(broker)) ++spare[broker];
      }
    }
    const bool is_of_clients = sim::kHarmMeasures[symptom_.measure].sufferer != sim::Sufferer::cluster;
    std::vector<std::string> faults;
    for (std::size_t i = 0; i < config_.partitions.size(); ++i) {
      const model::PartitionId partition = model::partition_id(i);
      model::Replicas replicas = replicas_of(partition);
      const std::size_t wanted = replicas.size();
      const bool has_source = model::has_any(replicas, [&](model::NodeId one) {
        return !std::ranges::contains(gone, one) || running_from(one, at) == at;
      });
      for (const model::NodeId broker : gone) replicas.remove(broker);
      if (!has_source || replicas.size() == wanted || (is_of_clients && sim::is_unused(config_, partition)) ||
          !fill_up(replicas, wanted, spare))
        continue;
      faults.push_back(
          fmt::format("reassign {} to {}", config_.name_of(partition), sim::joined(names_of(config_, replicas), ",")));
    }
    return faults;
  }

 private:
  // A new process cannot register before the session of the old one has ended.
  model::Duration least_reaction() const {
    model::Duration session = config_.is_kraft() ? config_.quorum.broker_session_timeout : model::Duration{};
    for (const model::BrokerSettings& broker : config_.brokers) {
      if (!config_.is_kraft()) session = std::max(session, broker.zookeeper_session_timeout + config_.zookeeper_tick);
    }
    return session + sim::kLate;
  }

  // The operator is quicker than usual if the run would otherwise not show the effect, or if that prevents the harm.
  model::Duration reaction_to(sim::Time from, sim::Time until) const {
    model::Duration reaction = std::min(kUsualReaction, (std::min(until, plan_.until) - from) / 3);
    if (const sim::Time need = symptom_.first_need_after(from + least_reaction() + kComeback);
        need != sim::kNoEnd && need > from + least_reaction() + kComeback)
      reaction = std::min(reaction, need - from - kComeback);
    return model::seconds(std::max(reaction, least_reaction()).us / 1'000'000);
  }

  // An action follows its cause at every moment of a window.
  std::string time_words(sim::Time at) const { return whole_seconds({(at + slack_).us}); }

  void add(Proposal proposal, const std::vector<std::string>& faults, sim::Time last, const std::string& instruction) {
    if (faults.empty()) return;
    add_faults(symptom_, faults, instruction, proposal);
    if (const sim::Time end = last + slack_ + kComeback; end > plan_.until)
      end_later_by(symptom_, end - plan_.until, proposal.options);
    found_.push_back(std::move(proposal));
  }

  // The scenario has its reasons for a short absence, and for the length of a maintenance.
  bool needs_operator(const sim::ImpairmentSpan& absence) const {
    if (absence.from.us < 0) return false;  // Remedy::restore_replicas covers a server that is down from the start
    if (absence.until == sim::kNoEnd) return true;
    const bool is_planned =
        absence.what.fault != 0 &&
        plan_.faults[symptom_.outcome.faults[absence.what.fault - 1].applied.row].kind == sim::FaultKind::stop;
    return !is_planned && absence.until - absence.from > kUsualReaction * 2;
  }

  void propose_starts() {
    std::map<std::string, std::vector<std::string>> servers;  // by the time of their start
    model::Duration quickest{INT64_MAX};
    sim::Time last;
    for (const sim::ImpairmentSpan& absence : absences_) {
      if (!needs_operator(absence)) continue;
      const model::Duration reaction = reaction_to(absence.from, absence.until);
      const sim::Time at = absence.from + reaction;
      if (symptom_.first_need_after(at) >= absence.until) continue;
      servers[time_words(at)].push_back(config_.name_of(absence.what.node));
      quickest = std::min(quickest, reaction);
      last = std::max(last, at);
    }
    if (servers.empty()) return;
    std::vector<std::string> faults;
    faults.reserve(servers.size());
    for (const auto& [at, names] : servers)
      faults.push_back(fmt::format("start {} at {}", sim::joined(names, ","), at));
    Proposal proposal = proposal_of(Remedy::start_server);
    proposal.prices = {reaction_price(quickest)};
    add(proposal, faults, last, "start each server that stays down");
  }

  const model::Replicas& replicas_of(model::PartitionId partition) const {
    const auto number = static_cast<std::size_t>(config_.partitions[index(partition)].number);
    return config_.topic_of(partition).assignment[number];
  }

  // Returns when the broker runs again, or `at` if it is not down then.
  sim::Time running_from(model::NodeId broker, sim::Time at) const {
    for (const sim::ImpairmentSpan& absence : absences_) {
      if (absence.what.node == broker && absence.from <= at && at < absence.until) return absence.until;
    }
    return at;
  }

  // Fills the list up from the spare brokers. The rack with the fewest of its replicas comes first, and then the broker
  // with the fewest replicas. Returns false if there are too few brokers.
  bool fill_up(model::Replicas& replicas, std::size_t wanted, std::map<model::NodeId, std::int64_t>& spare) const {
    const auto in_rack_of = [&](model::NodeId broker) {
      return std::ranges::count_if(replicas,
                                   [&](model::NodeId one) { return config_.rack_of(one) == config_.rack_of(broker); });
    };
    while (replicas.size() < wanted) {
      const auto best = std::ranges::min_element(spare, {}, [&](const auto& one) {
        return std::tuple(replicas.contains(one.first), in_rack_of(one.first), one.second);
      });
      if (best == spare.end() || replicas.contains(best->first)) return false;
      replicas.push_back(best->first);
      ++best->second;
    }
    return true;
  }

  void propose_moves() {
    std::vector<model::NodeId> gone;
    sim::Time at;
    for (const sim::ImpairmentSpan& absence : absences_) {
      if (absence.until != sim::kNoEnd || !config_.is_broker(absence.what.node)) continue;
      const sim::Time from = std::max(absence.from, sim::Time{0}), due = from + reaction_to(from, absence.until);
      if (symptom_.first_need_after(due) == sim::kNoEnd) continue;
      gone.push_back(absence.what.node);
      at = std::max(at, due);
    }
    if (gone.empty()) return;
    std::vector<std::string> faults = reassignments_off(gone, at);
    for (std::string& words : faults) words += " at " + time_words(at);
    add(proposal_of(Remedy::replace_replicas), faults, at,
        fmt::format("move the replicas of {} to the other brokers at {} ({})",
                    sim::first_few(names_of(config_, gone), "brokers"), time_words(at),
                    sim::counted(std::ssize(faults), "partition")));
  }

  // Returns the first time from `at` on when a broker other than the awaited ones could be elected, or sim::kNoEnd.
  sim::Time time_with_candidate(const sim::Episode& episode, model::PartitionId partition, sim::Time at) const {
    sim::Time first = sim::kNoEnd;
    for (const model::NodeId broker : replicas_of(partition)) {
      const auto awaits = [&](const sim::EpisodeReason& one) {
        return one.node == broker && one.partition == partition;
      };
      // A broker that has only just started has not registered yet.
      const sim::Time running = running_from(broker, at - kComeback / 2);
      if (model::has_any(episode.reasons, awaits) || running == sim::kNoEnd) continue;
      if (running_from(broker, running + kComeback / 2) == running + kComeback / 2)
        first = std::min(first, running + kComeback / 2);
    }
    return first;
  }

  void propose_elections() {
    std::vector<std::string> faults;
    sim::Time last;
    for (const sim::Episode& episode : symptom_.outcome.impact.episodes) {
      const bool is_barred =
          std::ranges::count(episode.reasons, sim::ReasonKind::clean_elections, &sim::EpisodeReason::kind) > 0;
      if (episode.kind != sim::EpisodeKind::no_leader || !is_barred) continue;
      for (const model::PartitionId partition : episode.partitions) {
        const sim::Time at =
            time_with_candidate(episode, partition, episode.from + reaction_to(episode.from, episode.until));
        if (at == sim::kNoEnd || (episode.ended && at + kComeback > episode.until)) continue;
        faults.push_back(fmt::format("elect {} type unclean at {}", config_.name_of(partition), time_words(at)));
        last = std::max(last, at);
      }
    }
    add(proposal_of(Remedy::forced_election), faults, last,
        fmt::format("ask for an unclean election in the {} without a leader, by {}",
                    sim::counted(std::ssize(faults), "partition"), time_words(last)));
  }

  const Symptom& symptom_;
  const sim::Plan& plan_;
  const model::ClusterConfig& config_;
  std::vector<sim::ImpairmentSpan> absences_;  // of the servers' processes
  model::Duration slack_;                      // by how much the faults may come later than in this run
  std::vector<Proposal> found_;
};

}  // namespace

std::vector<Proposal> recovery_proposals(const Symptom& symptom) { return RecoveryProposer(symptom).propose(); }

std::vector<std::string> reassignments_off(const Symptom& symptom, const std::vector<model::NodeId>& brokers,
                                           sim::Time at) {
  return RecoveryProposer(symptom).reassignments_off(brokers, at);
}

}  // namespace remedies
