#include "tools/audit/findings/known_bugs.h"

#include <array>

#include "model/rules/gaps.h"
#include "model/rules/rules.h"
#include "tools/audit/findings/cases.h"

namespace scenarios {
namespace {

bool has_dynamic_quorum(const sim::Plan& plan) { return plan.config.quorum.kraft_version > 0; }

struct KnownBug {
  model::GapId gap{};
  const char* name = "";
  bool (*has_feature)(const sim::Plan&) = nullptr;
  std::optional<sim::Remedy> trigger{};
  const char* precaution = "";
};
constexpr std::array kKnownBugs{
    KnownBug{model::GapId::skipped_epoch, "skipped leader epoch"},
    KnownBug{model::GapId::forgotten_isr_change, "refused ISR change"},
    KnownBug{model::GapId::eligible_replicas, "removed replica stays eligible", has_eligible_leader_replicas,
             sim::Remedy::spread_replicas,
             "Move replicas only while every ISR is full, because a removed replica can stay eligible and lead with an "
             "empty log."},
    KnownBug{model::GapId::raised_min_isr, "raised min.insync.replicas", has_eligible_leader_replicas,
             sim::Remedy::min_insync_replicas,
             "Change min.insync.replicas only while all brokers are healthy: the change clears the eligible leader "
             "replicas, and a leader can miss it."},
    KnownBug{model::GapId::removed_leader, "quorum leader removes itself", has_dynamic_quorum,
             sim::Remedy::spread_controllers, "Remove a voter only while all others run."},
    KnownBug{model::GapId::added_voter, "new voter refuses pre-votes", has_dynamic_quorum,
             sim::Remedy::spread_controllers, "Stop no controller until a new voter has caught up."},
    KnownBug{model::GapId::admitted_after_loss, "delayed ISR change (KAFKA-14139)"},
    KnownBug{model::GapId::given_up_leader, "second reassignment (KAFKA-14808)"},
    KnownBug{model::GapId::lost_isr_write, "lost ISR write (KIP-497)"},
};

bool can_occur(const KnownBug& bug, const AuditInput& input) {
  return model::has_any(input.releases, [&](const AuditedCluster& one) {
    const sim::Plan& plan = one.plan;
    return model::applies_in(model::row_of(bug.gap).modes, plan.config.is_kraft()) &&
           model::has_gap(plan.rules, bug.gap) && (bug.has_feature == nullptr || bug.has_feature(plan));
  });
}

}  // namespace

std::vector<std::string> known_bugs_of(const AuditInput& input) {
  std::vector<std::string> names;
  for (const KnownBug& bug : kKnownBugs) {
    if (can_occur(bug, input)) names.emplace_back(bug.name);
  }
  return names;
}

std::vector<std::string> fixed_bugs_of(const AuditInput& input) {
  std::vector<std::string> names;
  for (const KnownBug& bug : kKnownBugs) {
    const bool stays = model::applies_in(model::row_of(bug.gap).modes, true) &&
                       model::has_gap(model::profiles().back().rules, bug.gap);
    if (!stays && can_occur(bug, input)) names.emplace_back(bug.name);
  }
  return names;
}

std::vector<std::string> precautions_for(const sim::Fix& fix, const AuditInput& input) {
  std::vector<std::string> sentences;
  if (fix.remedies.contains(sim::Remedy::eligible_leader_replicas)) {
    sentences.emplace_back(
        "Enabling this feature can lower min.insync.replicas to the controller's value, so set the cluster's default "
        "first. The feature has two confirmed bugs of its own.");
  }
  for (const KnownBug& bug : kKnownBugs) {
    if (bug.trigger && fix.remedies.contains(*bug.trigger) && can_occur(bug, input))
      sentences.emplace_back(bug.precaution);
  }
  return sentences;
}

}  // namespace scenarios
