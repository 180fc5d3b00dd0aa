// Changes of the servers and the topics, apart from their timeouts.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "model/rules/changes.h"
#include "model/rules/rules.h"
#include "scenarios/write/cuts.h"
#include "sim/kernel/number_words.h"
#include "sim/run/impact/mechanisms.h"
#include "tools/remedies/design_rules.h"
#include "tools/remedies/proposals.h"

namespace remedies {
namespace {

using model::TopicConfig, sim::EpisodeKind, sim::PhaseKind;

// Reassigns the listed partitions that have several replicas in one rack. Kafka's own placement needs no repair.
Proposal with_spread_replicas(Proposal proposal, const sim::Plan& plan, const scenarios::Value& topics) {
  Balancer balancer(plan);
  std::vector<std::string> moves;
  for (const TopicConfig& topic : plan.config.topics) {
    const scenarios::Value& written = part_or_null(topics, topic.name);
    if (!written.is_array() && !part_or_null(written, "partitions").is_array()) continue;
    for (std::size_t number = 0; number < topic.assignment.size(); ++number) {
      const model::Replicas& old = topic.assignment[number];
      const bool is_behind = number < topic.first_isr.size() && !topic.first_isr[number].empty();
      if (is_behind || balancer.most_in_one_rack(old) == 1) continue;
      const model::Replicas replicas = balancer.better(old, topic.min_insync_replicas);
      if (replicas == old) continue;
      scenarios::JsonEdit edit{{"cluster", "topics", topic.name},
                               json_of(scenarios::partitions_value({replicas}, plan.config).items.front())};
      if (!written.is_array()) edit.path.emplace_back("partitions");
      edit.path.emplace_back(number);
      moves.push_back(fmt::format("{}-{} on {}", topic.name, number, edit.json));
      proposal.edits.push_back(std::move(edit));
    }
  }
  if (!moves.empty())
    proposal.instructions.push_back("spread the replicas over the racks: " + sim::first_few(moves, "partitions"));
  return proposal;
}

class DesignProposer {
 public:
  explicit DesignProposer(const Symptom& symptom)
      : symptom_(symptom),
        plan_(symptom.plan),
        config_(plan_.config),
        written_topics_(part_or_null(part_or_null(symptom.scenario, "cluster"), "topics")) {
    for (const sim::Episode& episode : symptom.outcome.impact.episodes) {
      for (const model::PartitionId partition : episode.partitions) harmed_.insert(config_.topic_of(partition).name);
    }
    if (!needs_coordinator()) harmed_.erase(std::string(model::kOffsetsTopic));
  }

  std::vector<Proposal> propose() {
    if (symptom_.is_loss()) propose_durability();
    propose_repairs();
    propose_racks();
    propose_replicas();
    propose_offsets_replicas();
    propose_controllers();
    if (symptom_.is_outage()) propose_trade_offs();
    return std::move(found_);
  }

 private:
  void add(Proposal proposal) {
    if (!proposal.options.empty() || !proposal.edits.empty()) found_.push_back(std::move(proposal));
  }

  Options with_brokers(std::size_t brokers, const Option& option) const {
    Options options = options_for_brokers(symptom_, brokers);
    options.push_back(option);
    return options;
  }

  bool needs_coordinator() const {
    return symptom_.waits_for(PhaseKind::group_coordinator) || sim::is_misreading(symptom_.harm);
  }
  bool lacks_quorum() const {
    return symptom_.waits_for(PhaseKind::quorum_majority) || symptom_.harm == EpisodeKind::metadata_lost;
  }
  bool has_harmed(bool (*holds)(const TopicConfig&)) const {
    return model::has_any(config_.topics,
                          [&](const TopicConfig& one) { return harmed_.contains(one.name) && holds(one); });
  }
  bool had_outage(const TopicConfig& topic) const {
    return std::ranges::any_of(symptom_.outcome.impact.outages, [&](const sim::PartitionOutage& one) {
      return one.longest() >= sim::kLate && &config_.topic_of(one.partition) == &topic;
    });
  }

  // One option changes every topic, and the __consumer_offsets of any later group. So that option is proposed only if
  // `wanted` gives all of them one value, and no ISR is short. Otherwise each harmed topic gets its own option.
  Options minimum_options(const Proposal& base, std::int32_t (*wanted)(const TopicConfig&)) const {
    Proposal grouped = with_group(symptom_, base);
    const std::optional<sim::Plan> plan = symptom_.load(grouped);
    if (!plan) return {};
    Options options;
    std::set<std::int32_t> values;
    for (const TopicConfig& topic : plan->config.topics) {
      values.insert(topic.first_isr.empty() ? wanted(topic) : 0);
      if (harmed_.contains(topic.name) && wanted(topic) != topic.min_insync_replicas)
        options.push_back(setting_option(topic.name + ":min.insync.replicas", wanted(topic)));
    }
    if (options.empty() || values.size() > 1 || values.contains(0)) return options;
    return {setting_option("min.insync.replicas", *values.begin())};
  }

  // With two replicas, the minimum of 2 stops writes at each restart. That is a lesser harm than the loss.
  Proposal with_higher_minimum(const Proposal& base) const {
    Proposal higher = proposal_of(Remedy::min_insync_replicas, minimum_options(base, [](const TopicConfig& topic) {
                                    return std::max(topic.min_insync_replicas, std::min(fewest_replicas(topic), 2));
                                  }));
    if (higher.options.empty()) return {};
    if (base.options.empty() &&
        model::has_any(config_.topics, [](const TopicConfig& one) { return fewest_replicas(one) == 2; }))
      higher.prices.emplace_back("with 2 replicas, each restart stops writes");
    if (model::has_any(config_.producers,
                       [](const model::ProducerConfig& one) { return one.acks != model::Acks::all; }))
      higher = together(proposal_of(Remedy::acks_all, {setting_option("acks", "all")}), higher);
    return base.options.empty() ? higher : together(base, higher);
  }

  void propose_durability() {
    if (has_harmed([](const TopicConfig& one) { return one.unclean_leader_election_enable; }))
      add(proposal_of(Remedy::clean_elections, {setting_option("unclean.leader.election.enable", "false")}));
    add(with_higher_minimum({}));
    if (std::ranges::count(plan_.faults, sim::FaultKind::power_loss, &sim::Fault::kind) > 0)
      add(proposal_of(Remedy::flushes, {setting_option("flush.messages", 1)}));
  }

  void propose_repairs() {
    // The files of a real cluster do not have the keys of a scenario.
    const auto instruction = [&](const std::string& words, const std::string& keys) {
      return plan_.origins.samples_clients ? words : words + ": remove " + keys;
    };
    Proposal storage = proposal_of(Remedy::persistent_storage), isrs = proposal_of(Remedy::restore_replicas);
    storage.instructions = {instruction("use persistent storage", R"("ephemeral")")};
    if (!plan_.ephemeral.empty()) storage.edits.push_back({{"cluster", "ephemeral"}});
    isrs.instructions = {instruction("bring all replicas back into their ISRs first", R"("down" and "isr")")};
    if (!plan_.down.empty()) isrs.edits.push_back({{"cluster", "down"}});
    for (const scenarios::Member& topic : written_topics_.members) {
      if (topic.value.find("isr") != nullptr) isrs.edits.push_back({{"cluster", "topics", topic.key, "isr"}});
    }
    add(storage);
    add(isrs);
  }

  // A fault that names brokers would follow them into another rack.
  void propose_racks() {
    const auto names_rack = [](const std::vector<sim::Target>& targets) {
      return std::ranges::count(targets, sim::Target::Form::rack, &sim::Target::form) > 0;
    };
    if (!model::has_any(plan_.faults, [&](const sim::Fault& one) {
          return names_rack(one.who) || names_rack(one.from) || names_rack(one.to);
        }))
      return;
    add(with_spread_replicas(proposal_of(Remedy::spread_replicas), plan_, written_topics_));
    const std::size_t racks = std::set(config_.racks.begin(), config_.racks.end()).size();
    if (racks >= kUsualCopies && !lacks_quorum() && !symptom_.waits_for(PhaseKind::fault_end)) return;
    Proposal spread =
        proposal_of(racks < kUsualCopies ? Remedy::more_racks : Remedy::spread_controllers,
                    with_brokers(kUsualCopies, {"--racks", std::to_string(std::max(racks, kUsualCopies))}));
    const std::optional<sim::Plan> moved = symptom_.load(spread);
    add(spread);
    if (moved && racks < kUsualCopies) add(with_spread_replicas(spread, *moved, written_topics_));
  }

  // Without an outage of the topic, more replicas on more brokers could only move the work away from the fault.
  void propose_replicas() {
    const bool lacks_replica = symptom_.is_loss() || symptom_.waits_for(PhaseKind::isr_growth) ||
                               symptom_.waits_for(PhaseKind::eligible_replica);
    std::size_t least = SIZE_MAX, most = 0;
    for (const TopicConfig& topic : config_.topics) {
      if (topic.name.starts_with("__")) continue;
      const std::int32_t now = fewest_replicas(topic);
      for (const model::Replicas& replicas : topic.assignment) most = std::max(most, replicas.size());
      if (harmed_.contains(topic.name) && (lacks_replica || (now == 1 && had_outage(topic))))
        least = std::min(least, static_cast<std::size_t>(std::max(now, topic.min_insync_replicas)) + 1);
    }
    if (least > model::kReplicasMax) return;
    least = std::max(least, most);  // the option changes every topic, and must take replicas from none
    const std::size_t usual = std::max(least, kUsualCopies);
    for (const std::size_t count : std::set{std::clamp(config_.brokers.size(), least, usual), usual}) {
      if (count > config_.brokers.size() && count < usual) continue;
      const Proposal more =
          proposal_of(Remedy::more_replicas, with_brokers(count, {"--replicas", std::to_string(count)}));
      add(more);
      if (symptom_.is_loss() && count == usual) add(with_higher_minimum(more));
    }
  }

  void propose_offsets_replicas() {
    if (!needs_coordinator()) return;
    const std::string_view key = "offsets.topic.replication.factor";
    if (config_.unmet_offsets_replicas > 0) {
      Proposal fewer = proposal_of(Remedy::more_offsets_replicas, {setting_option(key, std::ssize(config_.brokers))});
      fewer.names = {std::string(key)};
      fewer.prices = {"the commits have fewer copies"};
      fewer.kind = Kind::weakens_durability;
      add(fewer);
      return add(proposal_of(Remedy::more_brokers,
                             options_for_brokers(symptom_, static_cast<std::size_t>(config_.unmet_offsets_replicas))));
    }
    const auto offsets = std::ranges::find(config_.topics, model::kOffsetsTopic, &TopicConfig::name);
    if (offsets == config_.topics.end() || std::cmp_greater_equal(fewest_replicas(*offsets), kUsualCopies) ||
        !had_outage(*offsets))
      return;
    add(proposal_of(Remedy::more_offsets_replicas, with_brokers(kUsualCopies, setting_option(key, kUsualCopies))));
    // The setting does not change a topic that exists.
    std::size_t count = kUsualCopies;
    for (const TopicConfig& topic : config_.topics) count = std::max(count, topic.assignment.front().size());
    if (written_topics_.find(model::kOffsetsTopic) != nullptr)
      add(proposal_of(Remedy::more_offsets_replicas, with_brokers(count, {"--replicas", std::to_string(count)})));
  }

  void propose_controllers() {
    const auto now = static_cast<std::int32_t>(config_.voters.size()), voters = better_quorum_size(now);
    // A fault that hits every voter would hit a new one too.
    const auto hits_all = [&](const sim::RecordedFault& one) {
      const auto is_hit = [&](model::NodeId voter) { return std::ranges::contains(one.applied.who, voter); };
      return now > 1 && one.applied.at.us >= 0 && is_disturbance(plan_.faults[one.applied.row].kind) &&
             std::ranges::all_of(config_.voters, is_hit);
    };
    if (!config_.is_kraft() || !lacks_quorum() || voters == now || model::has_any(symptom_.outcome.faults, hits_all))
      return;
    const std::size_t brokers = config_.controllers == 0 ? static_cast<std::size_t>(voters) : 0;
    Proposal more =
        proposal_of(Remedy::more_controllers, with_brokers(brokers, {"--controllers", std::to_string(voters)}));
    if (config_.quorum.kraft_version == 0)
      more.prices.emplace_back("a running quorum can add voters only with kraft.version=1, since Kafka 3.9 (KIP-853)");
    add(more);
  }

  void propose_trade_offs() {
    if (symptom_.waits_for(PhaseKind::isr_growth) || symptom_.waits_for(PhaseKind::group_coordinator)) {
      Proposal lower = proposal_of(
          Remedy::lower_min_insync_replicas, minimum_options({}, [](const TopicConfig& topic) {
            return std::max(std::min(better_min_insync_replicas(topic, true), topic.min_insync_replicas - 1), 1);
          }));
      if (std::ranges::none_of(lower.options, [](const Option& one) { return one.value.ends_with("=1"); })) {
        lower.prices = {"an acknowledged record may have fewer copies, but still at least 2"};
        // A minimum that needs every replica is a mistake of design, as the audit says too.
        if (!has_harmed([](const TopicConfig& one) { return one.min_insync_replicas < fewest_replicas(one); }))
          lower.kind = Kind::design;
      }
      add(lower);
    }
    const auto could_elect = [](const TopicConfig& one) {
      return !one.unclean_leader_election_enable && fewest_replicas(one) > 1;
    };
    if (symptom_.waits_for(PhaseKind::eligible_replica) && has_harmed(could_elect))
      add(proposal_of(Remedy::unclean_elections, {setting_option("unclean.leader.election.enable", "true")}));
  }

  const Symptom& symptom_;
  const sim::Plan& plan_;
  const model::ClusterConfig& config_;
  const scenarios::Value& written_topics_;
  std::set<std::string> harmed_;  // the names of topics
  std::vector<Proposal> found_;
};

}  // namespace

std::vector<Proposal> design_proposals(const Symptom& symptom) { return DesignProposer(symptom).propose(); }

}  // namespace remedies
