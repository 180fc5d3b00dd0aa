#include "tools/audit/findings/table.h"

#include <algorithm>
#include <map>
#include <set>

#include "sim/run/threads.h"
#include "tools/audit/findings/evidence.h"

namespace scenarios {
namespace {

using sim::Harm;
using Classes = std::vector<const Surveyed*>;

ChosenAttempt worst_among(const Classes& classes, Harm harm, std::size_t failures) {
  ChosenAttempt worst{classes.front()->tried, &classes.front()->tried->attempts.front()};
  for (const Surveyed* one : classes) {
    for (const sim::Attempt& attempt : one->tried->attempts) {
      if (attempt.failures.size() <= failures && sim::is_worse(harm, attempt, *worst.attempt))
        worst = {one->tried, &attempt};
    }
  }
  return worst;
}

// What the rack of its n-th replica does to the probe, the rack of the n-th replica does to each partition of the
// class.
std::vector<sim::RackOutage> rack_outages(const sim::Plan& cluster, const Classes& classes) {
  std::map<std::string, std::set<model::PartitionId>> refusing;
  for (const Surveyed* one : classes) {
    const model::Replicas& replicas = sim::first_replicas(one->tried->probe.plan.config, {});
    for (const sim::Attempt& attempt : one->tried->attempts) {
      if (attempt.failures.size() != 1 || !attempt.damage[Harm::writes_refused].until_repair) continue;
      const sim::Fault& fault = attempt.failures.front().fault;
      if (fault.kind != sim::FaultKind::power_loss || fault.who.front().form != sim::Target::Form::rack) continue;
      for (std::size_t n = 0; n < replicas.size(); ++n) {
        if (one->tried->probe.plan.place_of(replicas[n]) != fault.who.front().rack) continue;
        for (const model::PartitionId p : one->members.partitions) {
          refusing[std::string(cluster.place_of(sim::first_replicas(cluster.config, p)[n]))].insert(p);
        }
      }
    }
  }
  std::vector<sim::RackOutage> outages;
  for (const auto& [rack, partitions] : refusing) {
    outages.push_back({rack, {}});
    for (const model::PartitionId p : partitions) outages.back().partitions.push_back(cluster.config.name_of(p));
  }
  return outages;
}

// All but its cells.
sim::TopicKind kind_for(const sim::Plan& cluster, const Classes& classes) {
  const model::TopicConfig& first = classes.front()->tried->probe.plan.config.topics.front();
  sim::TopicKind kind{{},
                      0,
                      INT32_MAX,
                      first.min_insync_replicas,
                      first.unclean_leader_election_enable,
                      {},
                      rack_outages(cluster, classes)};
  std::set<model::TopicId> topics;
  for (const Surveyed* one : classes) {
    for (const model::PartitionId p : one->members.partitions) topics.insert(cluster.config.partitions[index(p)].topic);
    kind.partitions += static_cast<std::int64_t>(one->members.partitions.size());
    kind.replicas = std::min(kind.replicas,
                             static_cast<std::int32_t>(sim::first_replicas(one->tried->probe.plan.config, {}).size()));
    for (const sim::Attempt& attempt : one->tried->attempts) {
      // An attempt that aims at a risk can have more failures than the table has columns.
      const std::size_t failures = attempt.failures.size();
      if (failures > 0 && failures <= kind.columns.size() && !attempt.is_quorum_check)
        ++kind.columns[failures - 1].tried;
    }
  }
  for (const model::TopicId topic : topics) kind.topics.push_back(cluster.config.topics[index(topic)].name);
  return kind;
}

// Kinds with the same settings and the same answers are one row. The most endangered come first.
std::vector<Classes> rows_in(const sim::Plan& cluster, const Survey& survey) {
  std::map<std::size_t, Classes> kinds;
  for (const Surveyed& one : survey) kinds[one.members.kind].push_back(&one);
  std::map<std::vector<int>, Classes> rows;
  for (const auto& [number, classes] : kinds) {
    std::vector<int> safety;
    for (const Harm harm : sim::kHarms) {
      for (const std::size_t failures : {1U, 2U}) {
        const sim::Damage& damage = worst_among(classes, harm, failures).attempt->damage[harm];
        safety.push_back(sim::is_loss(harm) ? damage.amount.value == 0 : !damage.until_repair);
      }
    }
    const sim::TopicKind kind = kind_for(cluster, classes);
    safety.insert(safety.begin() + 2, {!kind.is_unclean, kind.min_insync_replicas, kind.replicas, kind.racks.empty()});
    rows[safety].insert(rows[safety].end(), classes.begin(), classes.end());
  }
  std::vector<Classes> ordered;
  ordered.reserve(rows.size());
  for (const auto& [safety, classes] : rows) ordered.push_back(classes);
  return ordered;
}

}  // namespace

std::vector<sim::TopicKind> table_of(const sim::Plan& cluster, const Survey& survey, Surveyor& surveyor) {
  std::vector<sim::TopicKind> kinds;
  const model::Duration repair = surveyor.options().repair;
  for (const Classes& classes : rows_in(cluster, survey)) {
    sim::TopicKind& kind = kinds.emplace_back(kind_for(cluster, classes));
    sim::ByHarm<std::size_t> runs;
    sim::for_each_on_threads(sim::kHarms.size(), surveyor.options().jobs, [&](std::size_t i) {
      const Harm harm = sim::kHarms[i];
      const ChosenAttempt one = worst_among(classes, harm, 1), two = worst_among(classes, harm, 2);
      const sim::AuditCell& by_one = kind.columns[0].cells[harm] = evidence_of(one, harm, repair, runs[harm]);
      sim::AuditCell& by_two = kind.columns[1].cells[harm];
      if (two.attempt != one.attempt) by_two = evidence_of(two, harm, repair, runs[harm]);
      if (by_two.damage.amount.value <= by_one.damage.amount.value) by_two = by_one;
    });
    for (const std::size_t some : runs.each) surveyor.count(some);
  }
  return kinds;
}

}  // namespace scenarios
