#include "tools/audit/findings/procedures.h"

#include <algorithm>

#include "model/rules/releases.h"
#include "model/rules/rules.h"
#include "scenarios/json/text_parts.h"

namespace scenarios {
namespace {

using sim::NeededInput;
using sim::Origin;
using StepKind = sim::FixStep::Kind;

constexpr const char* kMinIsrKey = "min.insync.replicas";

class ProcedureWriter {
 public:
  ProcedureWriter(const sim::Fix& fix, const sim::Plan& described, const AuditInput& input)
      : fix_(fix), plan_(described), input_(input), origins_(input.knowledge.origins), configs_(fix.topic_configs) {}

  sim::Procedure write() {
    const bool enables_feature = fix_.remedies.contains(sim::Remedy::eligible_leader_replicas);
    if (fix_.reassignments.empty() && configs_.empty() && !enables_feature) return {};
    await_health();
    if (!fix_.reassignments.empty()) reassign();
    for (const auto& [topic, configs] : configs_) {
      sim::Procedure::Basis basis{{NeededInput::release, origin_of_side("2.5.0")}};
      add_topic(topic, basis);
      const bool is_unseen =
          configs.contains(kMinIsrKey) && origins_.of(topic).may_inherit_unseen && releases_before("3.0.0") > 0;
      if (is_unseen) basis.emplace_back(NeededInput::default_min_insync_replicas, Origin::assumed);
      procedure_.add({StepKind::configure_topic, topic, configs}, basis);
    }
    if (enables_feature) enable_feature();
    return std::move(procedure_);
  }

 private:
  std::ptrdiff_t releases_before(std::string_view version) const {
    return std::ranges::count_if(input_.releases, [&](const AuditedCluster& one) {
      return model::release_of(one.plan.version) < model::release_of(version);
    });
  }
  // Whether the cluster is older than that version is known if all plausible releases agree.
  Origin origin_of_side(std::string_view version) const {
    return releases_before(version) % std::ssize(input_.releases) == 0 ? Origin::read : Origin::assumed;
  }
  void add_topic(const std::string& topic, sim::Procedure::Basis& basis) const {
    basis.insert(basis.end(),
                 {{NeededInput::topics, origins_.of(topic).settings}, {NeededInput::topics, origins_.of(topic).state}});
  }

  void await_health() {
    bool lacks_leader = !input_.knowledge.offline.empty();
    for (const model::TopicConfig& topic : plan_.config.topics) {
      for (std::size_t number = 0; number < topic.first_isr.size(); ++number) {
        const model::Replicas& isr = topic.first_isr[number];
        lacks_leader = lacks_leader || (!isr.empty() && std::ranges::contains(plan_.down, isr.front()));
      }
    }
    const sim::Procedure::Basis basis{{NeededInput::release, origin_of_side("2.2.0")}};
    if (lacks_leader) procedure_.add({StepKind::await_leaders}, basis);
    if (!input_.knowledge.moving.empty()) procedure_.add({StepKind::await_other_moves}, basis);
    procedure_.add({StepKind::await_replicas}, basis);
  }

  // Since Kafka 3.7, the number of replicas caps min.insync.replicas. Adding replicas lifts that cap before they are in
  // sync, so writes would stop for the whole copy.
  void pin_capped_minimum(const model::TopicConfig& topic) {
    const auto has_cap = [](const AuditedCluster& one) { return one.plan.rules->min_isr_capped_by_replicas; };
    const std::size_t most = std::ranges::max(topic.assignment, {}, &model::Replicas::size).size();
    if (std::cmp_less_equal(topic.min_insync_replicas, most) || !model::has_any(input_.releases, has_cap)) return;
    procedure_.add(
        {StepKind::pin_min_isr, topic.name, {{kMinIsrKey, std::to_string(most)}}},
        {{NeededInput::release, std::ranges::all_of(input_.releases, has_cap) ? Origin::read : Origin::assumed}});
    configs_[topic.name].emplace(kMinIsrKey, std::to_string(topic.min_insync_replicas));
  }

  void reassign() {
    sim::Procedure::Basis basis{{NeededInput::placement, origins_.placement},
                                {NeededInput::release, origin_of_side("2.6.0")}};
    std::set<std::string> moved;
    for (const sim::Reassignment& move : fix_.reassignments) moved.insert(move.topic);
    for (const model::TopicConfig& topic : plan_.config.topics) {
      if (!moved.contains(topic.name)) continue;
      add_topic(topic.name, basis);
      pin_capped_minimum(topic);
    }
    sim::FixStep copy{.kind = StepKind::reassign, .moves = fix_.reassignments};
    std::map<std::pair<std::string, std::int32_t>, std::map<std::string, std::string>> standing;
    for (const StandingThrottle& one : input_.knowledge.throttles) {
      if (one.topic.empty() || moved.contains(one.topic)) standing[{one.topic, one.broker}][one.key] = one.value;
      const std::int64_t rate = one.key.ends_with(".rate") ? whole_number<std::int64_t>(one.value).value_or(0) : 0;
      if (rate > 0) copy.throttle = std::min(copy.throttle, rate);
    }
    procedure_.add(std::move(copy), basis);
    procedure_.add({StepKind::await_moves}, basis);
    for (const auto& [owner, configs] : standing) {
      procedure_.add(
          {.kind = StepKind::restore_throttle, .topic = owner.first, .configs = configs, .broker = owner.second},
          basis);
    }
  }

  void enable_feature() {
    sim::Procedure::Basis basis{{NeededInput::default_min_insync_replicas, origins_.default_min_insync_replicas},
                                {NeededInput::release, input_.release_doubt.empty() ? Origin::read : Origin::assumed}};
    // Without a command for a topic, the operator may raise the brokers' value, which the old default would override.
    if (fix_.remedies.contains(sim::Remedy::min_insync_replicas) && !input_.placed_topics.empty())
      basis.emplace_back(NeededInput::topics, Origin::assumed);
    if (fix_.remedies.contains(sim::Remedy::newer_kafka)) procedure_.add({StepKind::upgrade}, basis);
    procedure_.add(
        {StepKind::set_default_min_isr, "", {{kMinIsrKey, std::to_string(fix_.default_min_insync_replicas)}}}, basis);
    procedure_.add({StepKind::enable_eligible_replicas}, basis);
  }

  const sim::Fix& fix_;
  const sim::Plan& plan_;
  const AuditInput& input_;
  const ValueOrigins& origins_;
  std::map<std::string, std::map<std::string, std::string>> configs_;
  sim::Procedure procedure_;
};

}  // namespace

sim::Procedure procedure_of(const sim::Fix& fix, const sim::Plan& described, const AuditInput& input) {
  // The new racks do not exist yet, so the commands come from the next audit.
  if (fix.remedies.contains(sim::Remedy::more_racks)) return {};
  return ProcedureWriter(fix, described, input).write();
}

}  // namespace scenarios
