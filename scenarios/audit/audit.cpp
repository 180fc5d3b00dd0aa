#include "scenarios/audit/audit.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "scenarios/json/quantities.h"
#include "scenarios/write/shrink.h"
#include "scenarios/write/writer.h"
#include "sim/run/threads.h"

namespace scenarios {
namespace {

using sim::Harm;
using Classes = std::vector<const Surveyed*>;

struct ChosenAttempt {
  const Surveyed* of = nullptr;
  const sim::Attempt* attempt = nullptr;
};

ChosenAttempt worst_among(const Classes& classes, Harm harm, std::size_t failures) {
  ChosenAttempt worst{classes.front(), &classes.front()->attempts.front()};
  for (const Surveyed* one : classes) {
    for (const sim::Attempt& attempt : one->attempts) {
      if (attempt.failures.size() <= failures && sim::is_worse(harm, attempt, *worst.attempt)) worst = {one, &attempt};
    }
  }
  return worst;
}

std::string failure_words(const sim::Attempt& attempt) {
  if (attempt.failures.empty()) return "nothing fails";
  const sim::Failure &first = attempt.failures.front(), &last = attempt.failures.back();
  std::string words = first.words;
  const bool controls = first.fault.kind == sim::FaultKind::cut && first.hits == std::vector{attempt.controller};
  if (controls && !words.starts_with("rack")) words.insert(words.find(' '), " (the controller)");
  if (&first == &last) return words;
  return fmt::format("{}, and {} later {}", words, scenarios::text_of(last.fault.at - first.fault.at), last.words);
}

std::string probe_text(const sim::Plan& cluster, const ChosenAttempt& choice, Harm harm, const Value& scenario) {
  constexpr sim::ByHarm<const char*> kDoes{{"loses records that were acknowledged with acks=all",
                                            "loses records that were acknowledged with acks=1", "refuses writes",
                                            "has no leader"}};
  const model::PartitionId p = choice.of->members.partitions.front();
  const std::string& topic = cluster.config.topic_of(p).name;
  const std::string own = cluster.config.name_of(p);
  const std::string which =
      own == topic + "-0" ? fmt::format("This scenario has only one of the cluster's partitions, {}.", own)
                          : fmt::format("Here {}-0 has the replicas and settings of the cluster's {}.", topic, own);
  return file_text(scenario, topic + " " + kDoes[harm], which + " In this run " + failure_words(*choice.attempt) + ".");
}

// Runs the attempt with the whole time of the repair. Adds its runs to `runs`.
sim::AuditCell cell_for(const sim::Plan& cluster, const ChosenAttempt& choice, Harm harm, model::Duration repair,
                        std::size_t& runs) {
  constexpr sim::ByHarm<const char*> kFileWords{{"lost", "acks1", "refused", "leaderless"}};
  const sim::Attempt& attempt = *choice.attempt;
  const Probe& probe = choice.of->probe;
  if (attempt.damage[harm].amount == 0) return {};
  sim::AuditCell cell{{}, failure_words(attempt), "", ""};
  if (harm == Harm::writes_refused && attempt.leaves_producer_behind && attempt.damage[harm].until_repair)
    cell.failures += ", and the producer does not find the new leader";
  sim::Plan plan;
  for (const bool is_whole : {true, false}) {
    plan = sim::plan_of(probe.plan, attempt, repair, is_whole);
    cell.damage = sim::damage_of(plan, attempt)[harm];
    ++runs;
    if (cell.damage.amount > 0) break;
    cell.failures += ", with an early repair";
  }
  Value scenario = scenario_of(plan, probe.scenario);
  if (sim::is_loss(harm)) {
    const sim::Goal goal{.kind = sim::Goal::Kind::lost,
                         .acks = harm == Harm::records_lost ? model::Acks::all : model::Acks::leader};
    const std::optional<Shrunk> small = shrink(scenario, goal, Shrinks::faults);
    ENSURE(small.has_value());
    runs += static_cast<std::size_t>(small->runs) + 1;
    if (small->plan.faults.size() == plan.faults.size()) {  // the words name them all
      scenario = small->scenario;
      cell.damage = sim::damage_of(small->plan, attempt)[harm];
    }
  }
  cell.scenario = probe_text(cluster, choice, harm, scenario);
  cell.file =
      file_name_for(std::string(kFileWords[harm]) + "-" + plan.config.topics.front().name.substr(0, 16), cell.scenario);
  return cell;
}

// What the rack of its n-th replica does to the probe, the rack of the n-th replica does to each partition of the
// class.
std::vector<sim::RackOutage> rack_outages(const sim::Plan& cluster, const Classes& classes) {
  std::map<std::string, std::set<model::PartitionId>> refusing;
  for (const Surveyed* one : classes) {
    const model::Replicas& replicas = sim::first_replicas(one->probe.plan.config, {});
    for (const sim::Attempt& attempt : one->attempts) {
      if (attempt.failures.size() != 1 || !attempt.damage[Harm::writes_refused].until_repair) continue;
      const sim::Fault& fault = attempt.failures.front().fault;
      if (fault.kind != sim::FaultKind::power_loss || fault.who.front().form != sim::Target::Form::rack) continue;
      for (std::size_t n = 0; n < replicas.size(); ++n) {
        if (one->probe.plan.place_of(replicas[n]) != fault.who.front().rack) continue;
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
  const model::TopicConfig& first = classes.front()->probe.plan.config.topics.front();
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
    kind.replicas =
        std::min(kind.replicas, static_cast<std::int32_t>(sim::first_replicas(one->probe.plan.config, {}).size()));
    for (const sim::Attempt& attempt : one->attempts) {
      if (!attempt.failures.empty()) ++kind.columns[attempt.failures.size() - 1].tried;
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
        safety.push_back(sim::is_loss(harm) ? damage.amount == 0 : !damage.until_repair);
      }
    }
    const sim::TopicKind kind = kind_for(cluster, classes);
    safety.insert(safety.begin() + 2, {!kind.is_unclean, kind.min_insync_replicas, kind.replicas, kind.racks.empty()});
    rows[safety].insert(rows[safety].end(), classes.begin(), classes.end());
  }
  std::vector<Classes> ordered;
  for (const auto& [safety, classes] : rows) ordered.push_back(classes);
  return ordered;
}

bool passes_with_usual_seeds(sim::Plan plan) {
  constexpr std::uint64_t kSeeds = 20;  // as the jobs of CI take
  for (plan.seed = 1; plan.seed <= kSeeds; ++plan.seed) {
    if (sim::run(plan, {}).verdict != sim::Verdict::passed) return false;
  }
  return true;
}

struct Loss {
  std::string text;  // of its scenario; empty: there is none
  std::size_t failures = 0;
};

// The scenario expects its loss. If none with so few failures has it with every seed, the worst shows it with its own.
Loss worst_loss_of(const sim::Plan& cluster, const Surveyed& one, Harm harm, model::Duration repair) {
  std::vector<sim::Attempt> attempts = one.attempts;
  std::erase_if(attempts, [&](const sim::Attempt& attempt) { return attempt.damage[harm].amount == 0; });
  std::stable_sort(attempts.begin(), attempts.end(),
                   [&](const sim::Attempt& a, const sim::Attempt& b) { return sim::is_worse(harm, a, b); });
  const std::string expectations =
      fmt::format(R"([{{"{}": "record_lost", "producer": "p1"}}, {{"fact": "record_lost", "producer": "p2"}}])",
                  harm == Harm::records_lost ? "fact" : "never");
  Loss by_luck;
  for (const sim::Attempt& attempt : attempts) {
    if (attempt.failures.size() > attempts.front().failures.size()) break;
    Value scenario = scenario_of(sim::plan_of(one.probe.plan, attempt, repair, false), one.probe.scenario);
    const auto loss = [&] {
      return Loss{probe_text(cluster, {&one, &attempt}, harm, scenario), attempt.failures.size()};
    };
    if (by_luck.text.empty()) by_luck = loss();
    member_in(scenario, "expect") = tree_of_json(expectations);
    if (passes_with_usual_seeds(plan_of_tree(scenario).value())) return loss();
  }
  return by_luck;
}

}  // namespace

sim::Audit audit(const sim::Plan& cluster, const Value& scenario, const sim::WorstOptions& options,
                 const CountRuns& tell) {
  sim::Audit result;
  result.repair = options.repair;
  const CountRuns count = [&](std::size_t runs) {
    result.runs += static_cast<std::int64_t>(runs);
    tell(runs);
  };
  Survey survey;
  for (const PartitionClass& members : classes_of(cluster)) {
    survey.push_back(survey_class(cluster, scenario, members, options));
    count(survey.back().attempts.size());
  }
  for (const Classes& classes : rows_in(cluster, survey)) {
    sim::TopicKind& kind = result.kinds.emplace_back(kind_for(cluster, classes));
    sim::ByHarm<std::size_t> runs;
    sim::for_each_on_threads(sim::kHarms.size(), options.jobs, [&](std::size_t i) {
      const Harm harm = sim::kHarms[i];
      const ChosenAttempt one = worst_among(classes, harm, 1), two = worst_among(classes, harm, 2);
      const sim::AuditCell& by_one = kind.columns[0].cells[harm] =
          cell_for(cluster, one, harm, options.repair, runs[harm]);
      sim::AuditCell& by_two = kind.columns[1].cells[harm];
      if (two.attempt != one.attempt) by_two = cell_for(cluster, two, harm, options.repair, runs[harm]);
      if (by_two.damage.amount <= by_one.damage.amount) by_two = by_one;
    });
    for (const std::size_t some : runs.each) count(some);
  }
  result.now = exposures_in(survey);
  result.advice = advice_on(cluster, scenario, survey, options, count);
  return result;
}

std::string worst_loss(const sim::Plan& cluster, const Value& scenario) {
  sim::WorstOptions options{.pairs = 8, .is_brief = true};
  std::string by_two;
  Survey survey;
  for (const PartitionClass& members : classes_of(cluster)) {
    const Surveyed& one = survey.emplace_back(survey_class(cluster, scenario, members, options));
    Loss loss = worst_loss_of(cluster, one, Harm::records_lost, options.repair);
    if (loss.text.empty()) continue;
    if (loss.failures < 2) return std::move(loss.text);
    by_two = std::move(loss.text);
    options.pairs = 0;  // only one failure would be worse
  }
  if (!by_two.empty()) return by_two;
  for (Surveyed& one : survey) {
    for (sim::Attempt& attempt : sim::last_attempts_on(one.probe.plan, options))
      one.attempts.push_back(std::move(attempt));
  }
  for (const Harm harm : {Harm::records_lost, Harm::acks1_records_lost}) {
    for (const Surveyed& one : survey) {
      if (Loss loss = worst_loss_of(cluster, one, harm, options.repair); !loss.text.empty())
        return std::move(loss.text);
    }
  }
  return "";
}

}  // namespace scenarios
