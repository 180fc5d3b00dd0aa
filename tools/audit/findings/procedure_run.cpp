// Simulates the steps of a fix (procedures.h).
#include <fmt/format.h>

#include <algorithm>

#include "model/data/first_isr.h"
#include "scenarios/write/writer.h"
#include "sim/run/run.h"
#include "tools/audit/findings/procedures.h"

namespace scenarios {
namespace {

// The copy takes ten seconds, so that a step which does not wait for it shows its harm. A handover is much shorter.
constexpr std::int64_t kCopiedBytes = 10 * sim::kFixThrottle;
constexpr model::Duration kHandoverMost = model::seconds(3), kBetweenLooks = model::seconds(20);
constexpr int kLooksMax = 7;  // the time between them doubles

// The operator's actions become the faults of a probe. Each wait runs the probe again, until its condition holds.
class Operator {
 public:
  Operator(Probe probe, Surveyor& surveyor)
      : probe_(std::move(probe)), topic_(probe_.plan.config.topics.front().name), surveyor_(surveyor) {
    member_in(probe_.scenario, "faults") = tree_of_json("[]");
    Value& topic = member_in(member_in(member_in(probe_.scenario, "cluster"), "topics"), topic_);
    member_in(topic, "holds") = integer_value(kCopiedBytes);
  }

  std::string harm_of(std::span<const sim::FixStep> steps, const model::Replicas& target,
                      const model::ClusterConfig& names) {
    using enum sim::FixStep::Kind;
    for (const sim::FixStep& step : steps) {
      if (step.kind == await_leaders || step.kind == await_replicas) {
        if (!std::exchange(has_restored_, true)) restore_replicas();
        if (!await(step.kind)) return "does not recover";
        watched_from_ = sim::Time{0} + now_;
      } else if (step.kind == reassign && !target.empty()) {
        Value& fault = act("reassign", topic_ + "-0");
        member_in(fault, "throttle") = integer_value(sim::kFixThrottle);
        Value& to = member_in(fault, "to") = tree_of_json("[]");
        for (const model::NodeId broker : target) to.items.push_back(string_value(names.name_of(broker)));
      } else if (step.kind == await_moves && !target.empty()) {
        if (!await(step.kind)) return "never finishes its reassignment";
        act("throttle", "none");
      } else if (step.topic == topic_ && step.kind != restore_throttle) {
        Value& config = member_in(act("alter_config", topic_), "config");
        for (const auto& [key, value] : step.configs) member_in(config, key) = tree_of_json(value);
      }
    }
    return look(kBetweenLooks) ? harm_seen() : "cannot be simulated";
  }

 private:
  Value& act(const char* kind, const std::string& target) {
    now_ = now_ + model::seconds(1);
    Value& fault = member_in(probe_.scenario, "faults").items.emplace_back(tree_of_json("{}"));
    member_in(fault, "at") = time_value(now_);
    member_in(fault, kind) = string_value(target);
    return fault;
  }

  // A replica that starts behind fetches again after a restart.
  void restore_replicas() {
    const sim::Plan& plan = probe_.plan;
    for (const model::NodeId node : plan.down) act("start", plan.config.name_of(node));
    for (const model::NodeId replica : sim::first_replicas(plan.config, {})) {
      if (std::ranges::contains(plan.down, replica) || !model::starts_behind(plan.config, {}, replica)) continue;
      now_ = now_ + kBetweenLooks;
      member_in(act("stop", plan.config.name_of(replica)), "for") = time_value(model::seconds(1));
    }
  }

  bool look(model::Duration later) {
    now_ = now_ + later;
    member_in(probe_.scenario, "until") = time_value(now_);
    const std::optional<sim::Plan> plan = plan_of_tree(probe_.scenario);
    if (!plan) return false;
    surveyor_.count(1);
    impact_ = sim::run(*plan, {.keep_figures = true}).impact;
    return true;
  }

  bool await(sim::FixStep::Kind what) {
    for (int looks = 0; looks < kLooksMax && look(kBetweenLooks * (1 << looks)); ++looks) {
      const sim::Ending& state = impact_.ending;
      const bool is_in_sync = what != sim::FixStep::Kind::await_replicas || state.under_replicated.empty();
      if (state.leaderless.empty() && state.moving.empty() && is_in_sync) return true;
    }
    return false;
  }

  std::string harm_seen() const {
    for (const sim::RecordedFact& loss : impact_.losses) {
      if (std::get<model::RecordLost>(loss.fact).acks < 0 && loss.at >= watched_from_) return "loses records";
    }
    if (!impact_.ending.leaderless.empty()) return "has no leader";
    for (const sim::Episode& episode : impact_.episodes) {
      if (episode.from < watched_from_ || episode.length() <= kHandoverMost) continue;
      if (episode.kind == sim::EpisodeKind::no_leader) return "has no leader";
      if (episode.kind == sim::EpisodeKind::below_min_isr || episode.kind == sim::EpisodeKind::writes_stopped)
        return "refuses writes";
    }
    return "";
  }

  Probe probe_;
  std::string topic_;
  Surveyor& surveyor_;
  model::Duration now_ = model::seconds(5);
  sim::Time watched_from_ = sim::Time{0} + now_;
  bool has_restored_ = false;
  sim::Impact impact_;
};

}  // namespace

std::string harm_of_steps(std::span<const sim::FixStep> steps, const AuditedCluster& described, Surveyor& surveyor) {
  const model::ClusterConfig& config = described.plan.config;
  std::map<std::string, std::string> settings;  // all that the steps set, by topic
  std::map<model::PartitionId, model::Replicas> targets;
  for (const sim::FixStep& step : steps) {
    for (const auto& [key, value] : step.configs) settings[step.topic].append(key).append(value);
    if (!step.moves.empty()) targets.merge(targets_of(step.moves, config));
  }
  std::set<std::string> tried;
  for (const PartitionClass& members : classes_of(described.plan)) {
    for (const model::PartitionId p : members.partitions) {
      const model::Replicas& old = sim::first_replicas(config, p);
      std::string change = settings[config.topic_of(p).name];
      for (const model::NodeId broker : targets[p])
        change += fmt::format(" {}", std::ranges::find(old, broker) - old.begin());
      if (change.empty() || !tried.insert(members.shape + "|" + change).second) continue;
      const std::string harm =
          Operator(probe_of(described, p, targets[p]).value(), surveyor).harm_of(steps, targets[p], config);
      if (!harm.empty()) return config.name_of(p) + " " + harm;
    }
  }
  return "";
}

}  // namespace scenarios
