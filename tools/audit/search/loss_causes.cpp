#include "tools/audit/search/loss_causes.h"

#include <algorithm>

#include "model/base/small_vec.h"
#include "model/data/first_isr.h"

namespace sim {
namespace {

bool wipes_by_restart(const Plan& probe, const Failure& failure, model::NodeId node) {
  return traits_of(failure.fault.kind).ends_process && failure.fault.kind != FaultKind::wipe && hits(failure, node) &&
         std::ranges::contains(probe.ephemeral, node);
}

RiskCause cause_of_single_copy(const Plan& probe) {
  if (first_replicas(probe.config, {}).size() == 1) return RiskCause::only_replica;
  return in_sync_at_start(probe, {}).size() == 1 ? RiskCause::shrunken_isr : RiskCause::leader_alone;
}

// Returns nullopt if one of the replicas in `isr` kept its copy.
std::optional<RiskCause> cause_of_destruction(const Plan& probe, const std::vector<Failure>& failures,
                                              const model::Replicas& isr) {
  for (const model::NodeId holder : isr) {
    if (!model::has_any(failures, [&](const Failure& failure) { return destroys_copy(probe, failure, holder); }))
      return std::nullopt;
  }
  // Replicas that only a reassignment has put into one rack say nothing about the topic's placement.
  const auto takes_several = [&](const Failure& failure) {
    return std::count_if(isr.begin(), isr.end(), [&](model::NodeId holder) {
             return first_replicas(probe.config, {}).contains(holder) && destroys_copy(probe, failure, holder);
           }) > 1;
  };
  return model::has_any(failures, takes_several) ? RiskCause::shared_rack : RiskCause::every_copy;
}

}  // namespace

std::set<RiskCause> loss_causes(const Plan& probe, const std::vector<Failure>& failures,
                                const std::vector<Acknowledgement>& acknowledgements, const Outcome& outcome) {
  std::set<RiskCause> causes;
  bool is_lost = false;
  for (const RecordedFact& told : outcome.impact.losses) {
    const auto& lost = std::get<model::RecordLost>(told.fact);
    if (lost.producer != probe.config.producer_id(0)) continue;
    is_lost = true;
    const bool is_unclean = lost.reason == model::LossReason::unclean_election;
    if (is_unclean) causes.insert(RiskCause::unclean_election);
    if (!is_unclean && lost.reason != model::LossReason::power_loss) {
      causes.insert(RiskCause::kafka_bug);
      continue;
    }
    for (const Acknowledgement& one : acknowledgements) {
      if (one.first_value >= lost.first_value + lost.count || one.first_value + one.count <= lost.first_value) continue;
      // An answer can reach the producer after the ISR has shrunk. If the topic demands two copies, two existed.
      const bool is_single = one.isr.size() == 1;
      if (is_single && probe.config.topics.front().min_insync_replicas > 1 &&
          first_replicas(probe.config, {}).size() > 1)
        continue;
      const std::optional<RiskCause> cause =
          is_single ? cause_of_single_copy(probe) : cause_of_destruction(probe, failures, one.isr);
      if (cause) causes.insert(*cause);
    }
  }
  if (!is_lost) return {};
  if (causes.empty()) causes.insert(RiskCause::last_replica_standing);
  for (const model::NodeId replica : first_replicas(probe.config, {})) {
    if (model::has_any(failures, [&](const Failure& failure) { return wipes_by_restart(probe, failure, replica); }))
      causes.insert(RiskCause::ephemeral_storage);
  }
  return causes;
}

model::Replicas in_sync_at_start(const Plan& plan, model::PartitionId partition) {
  const model::Replicas* given = model::given_isr(plan.config, partition);
  model::Replicas running;
  for (const model::NodeId replica : given != nullptr ? *given : first_replicas(plan.config, partition)) {
    if (!std::ranges::contains(plan.down, replica)) running.push_back(replica);
  }
  return running;
}

bool destroys_copy(const Plan& probe, const Failure& failure, model::NodeId node) {
  const FaultKind kind = failure.fault.kind;
  return ((kind == FaultKind::power_loss || kind == FaultKind::wipe) && hits(failure, node)) ||
         wipes_by_restart(probe, failure, node);
}

bool hits(const Failure& failure, model::NodeId node) { return std::ranges::contains(failure.hits, node); }

std::string_view rack_of(const Failure& failure) {
  const std::vector<Target>& targets = failure.fault.who.empty() ? failure.fault.from : failure.fault.who;
  if (targets.empty() || targets.front().form != Target::Form::rack) return {};
  return targets.front().rack;
}

}  // namespace sim
