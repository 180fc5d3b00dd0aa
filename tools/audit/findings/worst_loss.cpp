#include <fmt/format.h>

#include "model/base/stable_sort.h"
#include "scenarios/write/finding_limits.h"
#include "scenarios/write/writer.h"
#include "sim/kernel/boot.h"
#include "sim/run/run.h"
#include "tools/audit/findings/audit.h"
#include "tools/audit/findings/evidence.h"

namespace scenarios {
namespace {

using sim::Harm;

bool passes_with_usual_seeds(sim::Plan plan) {
  constexpr std::uint64_t kSeeds = 20;  // as the jobs of CI take
  for (plan.seed = 1; plan.seed <= kSeeds; ++plan.seed) {
    sim::fit_boot(plan);
    if (sim::run(plan, {}).verdict != sim::Verdict::passed) return false;
  }
  return true;
}

struct Loss {
  std::string text;  // of its scenario; empty: there is none
  std::size_t failures = 0;
};

// Prefers an attempt that has its loss with every seed. If none with so few failures has, the worst shows it with its
// own seed. The scenario fails if a record with acks=all is lost.
Loss worst_loss_of(const TriedProbe& one, Harm harm, model::Duration repair) {
  std::vector<sim::Attempt> attempts = one.attempts;
  std::erase_if(attempts, [&](const sim::Attempt& attempt) { return attempt.damage[harm].amount.value == 0; });
  model::stable_sort(attempts, [&](const sim::Attempt& a, const sim::Attempt& b) { return sim::is_worse(harm, a, b); });
  const std::string expectations =
      fmt::format(R"([{{"{}": "record_lost", "producer": "p1"}}, {{"fact": "record_lost", "producer": "p2"}}])",
                  harm == Harm::records_lost ? "fact" : "never");
  Loss by_luck;
  for (const sim::Attempt& attempt : attempts) {
    if (attempt.failures.size() > attempts.front().failures.size()) break;
    Value scenario = scenario_of(sim::plan_of(one.probe.plan, attempt, repair, false), one.probe.scenario);
    Loss loss{probe_text({&one, &attempt}, does_of(harm), with_loss_limit(scenario, model::Acks::all)),
              attempt.failures.size()};
    if (by_luck.text.empty()) by_luck = loss;
    member_in(scenario, "expect") = tree_of_json(expectations);
    if (passes_with_usual_seeds(plan_of_tree(scenario).value())) return loss;
  }
  return by_luck;
}

}  // namespace

std::string worst_loss(const sim::Plan& cluster, const Value& scenario) {
  sim::WorstOptions options{.pairs = 8, .is_brief = true};
  std::string by_two;
  const AuditedCluster audited = audited_cluster(cluster, scenario, false);
  std::vector<TriedProbe> survey;
  for (const PartitionClass& members : classes_of(cluster)) {
    const TriedProbe& one = survey.emplace_back(try_probe(audited, members.partitions.front(), options).value());
    Loss loss = worst_loss_of(one, Harm::records_lost, options.repair);
    if (loss.text.empty()) continue;
    if (loss.failures < 2) return std::move(loss.text);
    by_two = std::move(loss.text);
    options.pairs = 0;  // only one failure would be worse
  }
  if (!by_two.empty()) return by_two;
  for (TriedProbe& one : survey) {
    for (sim::Attempt& attempt : sim::last_attempts_on(one.probe.plan, options))
      one.attempts.push_back(std::move(attempt));
  }
  for (const Harm harm : {Harm::records_lost, Harm::acks1_records_lost}) {
    for (const TriedProbe& one : survey) {
      if (Loss loss = worst_loss_of(one, harm, options.repair); !loss.text.empty()) return std::move(loss.text);
    }
  }
  return "";
}

}  // namespace scenarios
