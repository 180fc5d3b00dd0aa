#include "tools/audit/findings/evidence.h"

#include <fmt/format.h>

#include "scenarios/json/quantities.h"
#include "scenarios/write/finding_limits.h"
#include "scenarios/write/shrink.h"
#include "scenarios/write/writer.h"
#include "tools/audit/search/loss_causes.h"

namespace scenarios {
namespace {

constexpr std::size_t kStoppedWrites = sim::harm_index("writes_stopped_us"),
                      kNoLeader = sim::harm_index("no_leader_us"), kBelowMinimum = sim::harm_index("below_min_isr_us"),
                      kNoController = sim::harm_index("no_controller_us");

}  // namespace

std::string failure_words(const sim::Attempt& attempt) {
  if (attempt.failures.empty()) return "nothing fails";
  const sim::Failure& first = attempt.failures.front();
  std::string words = first.words;
  const bool controls = first.fault.kind == sim::FaultKind::cut && first.hits == std::vector{attempt.controller};
  if (controls && sim::rack_of(first).empty()) words.insert(words.find(' '), " (the controller)");
  for (std::size_t i = 1; i < attempt.failures.size(); ++i) {
    const model::Duration later = attempt.failures[i].fault.at - attempt.failures[i - 1].fault.at;
    words += fmt::format(", and {} {}", later.us == 0 ? "at the same time" : scenarios::text_of(later) + " later",
                         attempt.failures[i].words);
  }
  return words;
}

std::string_view does_of(sim::Harm harm) {
  constexpr sim::ByHarm<const char*> kDoes{{"loses records that were acknowledged with acks=all",
                                            "loses records that were acknowledged with acks=1", "refuses writes",
                                            "has no leader"}};
  return kDoes[harm];
}

std::string probe_text(const ChosenAttempt& choice, std::string_view does, const Value& scenario) {
  const std::string& topic = choice.of->probe.plan.config.topics.front().name;
  const std::string& own = choice.of->partition;
  std::string which = fmt::format("Here {}-0 has the replicas and settings of the cluster's {}.", topic, own);
  if (own == topic + "-0") which = fmt::format("This scenario has only one of the cluster's partitions, {}.", own);
  if (!choice.of->stands_for.empty())
    which += fmt::format(" The cluster's {} is exposed alike.", choice.of->stands_for);
  return file_text(scenario, fmt::format("{} {}", topic, does),
                   which + " In this run " + failure_words(*choice.attempt) + ".");
}

sim::AuditCell evidence_of(const ChosenAttempt& choice, sim::Harm harm, model::Duration repair, std::size_t& runs) {
  constexpr sim::ByHarm<const char*> kFileWords{{"lost", "acks1", "refused", "leaderless"}};
  const sim::Attempt& attempt = *choice.attempt;
  const Probe& probe = choice.of->probe;
  if (attempt.damage[harm].amount.value == 0) return {};
  sim::AuditCell cell{{}, failure_words(attempt), "", ""};
  if (harm == sim::Harm::writes_refused && attempt.leaves_producer_behind && attempt.damage[harm].until_repair)
    cell.failures += ", and the producer does not find the new leader";
  sim::Plan plan;
  for (const bool is_whole : {true, false}) {
    plan = sim::plan_of(probe.plan, attempt, repair, is_whole);
    cell.damage = sim::damage_of(plan, attempt)[harm];
    ++runs;
    if (cell.damage.amount.value > 0) break;
    cell.failures += ", with an early repair";
  }
  Value scenario = scenario_of(plan, probe.scenario);
  if (sim::is_loss(harm)) {
    const sim::Goal goal{.kind = sim::Goal::Kind::lost,
                         .acks = harm == sim::Harm::records_lost ? model::Acks::all : model::Acks::leader};
    const std::optional<Shrunk> small = shrink(scenario, goal, Shrinks::faults);
    ENSURE(small.has_value());
    runs += static_cast<std::size_t>(small->runs) + 1;
    if (small->plan.faults.size() == plan.faults.size()) {  // the words name them all
      scenario = small->scenario;
      cell.damage = sim::damage_of(small->plan, attempt)[harm];
    }
    scenario = with_loss_limit(std::move(scenario), goal.acks);
  } else {
    scenario = with_time_limit(std::move(scenario), harm == sim::Harm::writes_refused
                                                        ? std::vector{kStoppedWrites, kBelowMinimum}
                                                        : std::vector{kNoLeader, kStoppedWrites});
  }
  cell.scenario = probe_text(choice, does_of(harm), scenario);
  cell.file =
      file_name_for(std::string(kFileWords[harm]) + "-" + plan.config.topics.front().name.substr(0, 16), cell.scenario);
  return cell;
}

sim::AuditCell quorum_evidence_of(const ChosenAttempt& choice, model::Duration repair) {
  const Probe& probe = choice.of->probe;
  // The loss of the quorum alone stops no write, so the scenario also shows what the next crash then does.
  const sim::Attempt shown = sim::with_crash_of_leader(probe.plan, *choice.attempt);
  const sim::Plan plan = sim::plan_of(probe.plan, shown, repair, true);
  const std::string text =
      probe_text({choice.of, &shown}, "has no controller to elect a leader",
                 with_time_limit(scenario_of(plan, probe.scenario), {kNoController, kStoppedWrites}));
  return {{}, failure_words(*choice.attempt), file_name_for("no-controller", text), text};
}

sim::AuditCell failed_records_evidence_of(const ChosenAttempt& choice, model::Duration repair) {
  const sim::Plan plan = sim::plan_of(choice.of->probe.plan, *choice.attempt, repair, false);
  const std::string text = probe_text(choice, "has a producer that gives up records",
                                      without_failed_records(scenario_of(plan, choice.of->probe.scenario)));
  return {{},
          failure_words(*choice.attempt),
          file_name_for("failed-" + plan.config.topics.front().name.substr(0, 16), text),
          text};
}

sim::AuditCell lasting_evidence_of(const ChosenAttempt& choice, model::Duration repair) {
  const bool is_lost = choice.attempt->loses_metadata;
  sim::Plan plan = sim::plan_of(choice.of->probe.plan, *choice.attempt, repair, false);
  if (!is_lost) plan.until = plan.until + sim::kTimeToRecover;
  const std::string text = probe_text(
      choice, is_lost ? "is in a cluster that loses its metadata" : "is in a cluster that does not recover",
      with_time_limit(
          scenario_of(plan, choice.of->probe.scenario),
          {sim::harm_index("metadata_lost_us"), kStoppedWrites, kNoController, sim::harm_index("recovery_us")}));
  return {{}, failure_words(*choice.attempt), file_name_for(is_lost ? "metadata-lost" : "no-recovery", text), text};
}

}  // namespace scenarios
