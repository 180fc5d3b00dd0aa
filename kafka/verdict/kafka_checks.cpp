#include "kafka/verdict/kafka_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "kafka/recording/shown.h"
#include "kafka/script/timing.h"
#include "scenarios/on_kafka/clients.h"
#include "scenarios/plan/kafka_clients.h"
#include "scenarios/plan/state_words.h"
#include "scenarios/plan/upgrade.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/blind_spots.h"
#include "sim/run/checks.h"
#include "sim/run/losses.h"
#include "sim/run/record_guards.h"
#include "sim/run/unlimited_harms.h"

namespace scenarios {
namespace {

constexpr std::string_view kUseModel = "remove the expectation, or test it without --on-kafka";

sim::ExpectationResult decided_on_kafka(bool is_met, std::string found) { return {true, is_met, {}, std::move(found)}; }

sim::ExpectationResult undecided_on_kafka(std::string_view reason, std::string_view cure) {
  return {.at = {}, .found = std::string(reason), .cure = std::string(cure)};
}

sim::ExpectationResult violation_on_kafka(const sim::Expectation& row, const KafkaFindings& findings) {
  const auto check = std::ranges::find(findings.invariants, static_cast<std::size_t>(row.invariant), &sim::Check::row);
  if (check == findings.invariants.end() || check->state == sim::CheckState::undecided || check->is_suspended)
    return undecided_on_kafka("the play does not show this invariant", kUseModel);
  const bool is_broken = check->state == sim::CheckState::broken;
  if (is_broken && (row.from > sim::Time{0} || row.to != sim::Expectation{}.to))
    return undecided_on_kafka("a play does not compare the time of a violation", "remove the time");
  return decided_on_kafka(is_broken, is_broken ? "" : "the invariant held");
}

sim::ExpectationResult shown_on_kafka(sim::Expectation row, const sim::Plan& plan, const sim::Recording& recording,
                                      const PlayedImpact& played) {
  sim::Expectation as_guard = row;
  as_guard.form = sim::Expectation::Form::never;
  const bool is_state = row.form == sim::Expectation::Form::state;
  const std::optional<std::size_t> harm = is_state ? std::nullopt : limited_harm(as_guard);
  // What happens while the cluster recovers after the end counts only for the fate of the records.
  if (!harm) row.to = std::min(row.to, plan.until);
  if (is_state) row.from = std::max(row.from, sim::Time{0});
  if (is_state && model::index(row.condition.partition) < plan.config.partitions.size()) {
    // The recording also has the partitions that a fault has added.
    const model::PartitionConfig& partition = plan.config.partitions[model::index(row.condition.partition)];
    if (model::index(partition.topic) < recording.setup.config.topics.size())
      row.condition.partition = recording.setup.config.partition_of(partition.topic, partition.number);
  }
  const sim::CheckedExpectation shown =
      is_state ? check_state(row, recording) : check_fact(row, recording, played.records);
  if (shown.result == sim::Shown::not_met || shown.result == sim::Shown::met_at_another_time)
    return decided_on_kafka(false, shown.detail);
  if (shown.result != sim::Shown::met || !shown.detail.empty()) return undecided_on_kafka(shown.detail, kUseModel);
  const bool is_guard = harm && row.form == sim::Expectation::Form::never;
  const sim::Doubt doubt = is_guard ? played.outcome.impact.harms[*harm].doubt : sim::Doubt::none;
  if (doubt == sim::Doubt::none || doubt == sim::Doubt::sampled) return decided_on_kafka(true, "");
  sim::ExpectationResult result = undecided_on_kafka(words_of(doubt).reason, words_of(doubt).cure);
  result.needs_later_end = sim::needs_later_end(doubt);
  return result;
}

sim::ExpectationResult judged_on_kafka(const sim::Expectation& row, const sim::Plan& plan,
                                       const sim::Recording& recording, const KafkaFindings& findings,
                                       const PlayedImpact& played) {
  const sim::Impact& impact = played.outcome.impact;
  if (const std::optional<Unobservable> why = why_unobservable(plan, row))
    return undecided_on_kafka(why->reason, why->cure);
  if (row.form == sim::Expectation::Form::harm) return judge_limit(row, impact, words_of(impact.harms[row.harm].doubt));
  if (row.form == sim::Expectation::Form::violates) return violation_on_kafka(row, findings);
  if (needs_application(plan) && row.from > sim::time_of(recording.setup.end))
    return undecided_on_kafka("your program ended the scenario before that time", "choose an earlier time");
  return shown_on_kafka(row, plan, recording, played);
}

sim::OpenHarm open_harm_of(const sim::Plan& plan, const KafkaFindings& findings) {
  const auto is_impaired = [&](model::NodeId node) { return std::ranges::contains(findings.impaired, node); };
  const auto is_lasting = [&](const sim::RecordedFault& strike) {
    return model::has_any(strike.applied.who, is_impaired) || model::has_any(strike.applied.from, is_impaired);
  };
  const bool cuts_fault_short = model::has_any(findings.faults, [&](const sim::RecordedFault& strike) {
    const std::optional<model::Duration> lasts = plan.faults[strike.applied.row].lasts;
    return lasts && strike.applied.at + *lasts > plan.until;
  });
  sim::OpenHarm harm{nullptr, findings.impaired.empty() && !findings.lacks_leader, needs_application(plan)};
  for (const sim::RecordedFault& strike : findings.faults) {
    const sim::Fault& fault = plan.faults[strike.applied.row];
    if (cuts_fault_short || fault.lasts || !traits_of(fault).can_last() || !is_lasting(strike)) continue;
    harm.lasting_fault = &fault;
    break;
  }
  return harm;
}

void add_played_expectations(const sim::Plan& plan, const sim::Recording& recording, const KafkaFindings& findings,
                             const PlayedImpact& played, sim::Outcome& outcome) {
  for (const sim::Expectation& row : plan.expectations)
    outcome.expectations.push_back(judged_on_kafka(row, plan, recording, findings, played));
  doubt_blind_limits(plan, outcome);
  for (sim::ExpectationResult& result : outcome.expectations) {
    if (result.needs_later_end) result.cure = cure_of_open_harm(plan, open_harm_of(plan, findings));
  }
  for (std::size_t i = 0; i < plan.expectations.size(); ++i)
    outcome.checks.push_back(check_expectation(plan, outcome, i));
}

void add_played_faults(const sim::Plan& plan, sim::Outcome& outcome) {
  for (std::size_t i = 0; i < plan.faults.size(); ++i) {
    const sim::Fault& fault = plan.faults[i];
    if (fault.is_old_topic) continue;
    sim::Check check{sim::Check::Subject::fault, i, fault.text, sim::CheckState::held};
    check.line = fault.line;
    if (std::ranges::none_of(outcome.faults, [&](const sim::RecordedFault& one) { return one.applied.row == i; })) {
      check.state = sim::CheckState::undecided;
      check.reason = "never struck";
      check.cure = has_trigger(fault) ? "change its trigger or its target"
                                      : "it came too late or changed nothing; change its time or its target";
    }
    outcome.checks.push_back(std::move(check));
  }
}

void doubt_play(std::string name, std::string reason, std::string cure, sim::Outcome& outcome) {
  outcome.checks.push_back(
      {sim::Check::Subject::run, 0, std::move(name), sim::CheckState::undecided, std::move(reason), std::move(cure)});
}

// A summary merges the checks that have the same row and name, so each doubt gets its own row.
void add_doubts(const KafkaFindings& findings, sim::Outcome& outcome) {
  for (std::size_t i = 0; i < findings.undecided.size(); ++i) {
    const PlayDoubt& doubt = findings.undecided[i];
    if (doubt.code == "never-triggered") continue;  // the fault's own check says that
    doubt_play("the play can be judged (" + doubt.code + ")", doubt.what, doubt.cure, outcome);
    outcome.checks.back().row = i;
  }
}

void add_idle_producers(const sim::Recording& recording, sim::Outcome& outcome) {
  for (std::size_t i = 0; i < recording.observed.clients.size(); ++i) {
    const sim::ClientResult& result = recording.observed.clients[i];
    const std::string& name = recording.setup.config.producers[i].name;
    if (!result.partitions.empty()) continue;
    const std::string error = result.errors.empty() ? "" : " (" + result.errors.front().name + ")";
    doubt_play(name + " writes", fmt::format("no record of {} was acknowledged{}", name, error),
               "let the producer write while the cluster is healthy", outcome);
  }
}

void add_played_invariants(const sim::Plan& plan, const KafkaFindings& findings, sim::Outcome& outcome) {
  for (sim::Check check : findings.invariants) {
    check.is_allowed = model::has_any(plan.expectations, [&](const sim::Expectation& row) {
      return row.form == sim::Expectation::Form::violates && static_cast<std::size_t>(row.invariant) == check.row;
    });
    outcome.checks.push_back(std::move(check));
  }
}

// Kafka has promised nothing about a record with acks=0.
bool is_promised_loss(const sim::HarmedRecords& some) {
  return some.kind == sim::EpisodeKind::records_lost && some.acks != model::Acks::none;
}

std::int64_t promised_losses_of_program(const PlayEvidence& evidence) {
  return evidence.findings ? evidence.findings->of_program.lost - evidence.findings->of_program.lost_silently : 0;
}

std::int64_t promised_losses(const PlayEvidence& evidence) {
  if (!evidence.impact) return 0;
  std::int64_t lost = promised_losses_of_program(evidence);
  for (const sim::HarmedRecords& some : evidence.impact->records) lost += is_promised_loss(some) ? some.records : 0;
  return lost;
}

// A play shows only whose records a partition has lost. Any other filter, such as a time or a reason, leaves the
// expectation itself undecided, so the test does not pass.
bool expects_played_loss(const sim::Expectation& row, const sim::HarmedRecords& loss) {
  if (row.form == sim::Expectation::Form::violates)
    return invariant_named("acked-record-not-lost") == row.invariant && loss.acks == model::Acks::all;
  if (row.form != sim::Expectation::Form::fact || row.pattern.fact != model::kFactIndex<model::RecordLost>)
    return false;
  const sim::FactFields shown{{"producer", loss.producer},
                              {"partition", loss.partition},
                              {"acks", std::to_string(static_cast<int>(loss.acks))}};
  return std::ranges::all_of(row.pattern.fields, [&](const auto& filter) {
    const std::string* value = sim::field_of(shown, filter.first);
    return value == nullptr || sim::is_comparison(filter.second) || *value == filter.second;
  });
}

void add_played_losses(const sim::Plan& plan, const PlayEvidence& evidence, sim::Outcome& outcome) {
  if (!evidence.impact) return;
  std::int64_t unexpected = promised_losses_of_program(evidence);
  if (evidence.findings) outcome.lost_silently += evidence.findings->of_program.lost_silently;
  for (const sim::HarmedRecords& loss : evidence.impact->records) {
    const auto expects_it = [&](const sim::Expectation& row) { return expects_played_loss(row, loss); };
    if (is_promised_loss(loss) && !model::has_any(plan.expectations, expects_it)) unexpected += loss.records;
    if (loss.kind == sim::EpisodeKind::records_lost && !is_promised_loss(loss)) outcome.lost_silently += loss.records;
  }
  outcome.losses_are_expected = promised_losses(evidence) > 0 && unexpected == 0;
  add_loss_check(plan, unexpected, outcome);
}

// A play counts the lost records of the program, but its other harms only for the scenario's own clients.
bool concerns_only_application(const sim::Plan& plan, const sim::Expectation& row) {
  if (row.form == sim::Expectation::Form::harm && row.harm == sim::harm_index("records_lost")) return false;
  const std::optional<std::size_t> harm = limited_harm(row);
  return needs_application(plan) && plan.config.producers.empty() && plan.config.consumers.empty() && harm &&
         sim::kHarmMeasures[*harm].sufferer != sim::Sufferer::cluster;
}

// The recorded state of a partition stays as it was when its topic was deleted.
bool concerns_deleted_topic(const sim::Plan& plan, const sim::Expectation& row) {
  if (row.form != sim::Expectation::Form::state) return false;
  const auto word = std::ranges::find(kStateWords, row.condition.word, &StateWord::kind);
  if (word == kStateWords.end() || !word->takes_partition) return false;
  const model::TopicId topic = plan.config.partitions[model::index(row.condition.partition)].topic;
  return model::has_any(
      plan.faults, [&](const sim::Fault& one) { return traits_of(one).name == "delete_topic" && one.topic == topic; });
}

}  // namespace

std::optional<Unobservable> why_unobservable(const sim::Plan& plan, const sim::Expectation& row) {
  if (!row.why_vacuous.empty()) return Unobservable{row.why_vacuous, ""};
  if (row.form == sim::Expectation::Form::violates) return std::nullopt;
  if (concerns_only_application(plan, row))
    return Unobservable{"a play measures only records_lost for your program",
                        "verify the rest in your program or test, or with --check"};
  if (row.form == sim::Expectation::Form::harm) {
    if (is_measured_by_play(plan, row.harm)) return std::nullopt;
    const auto needs_kafka = [](const sim::Fault& one) { return one.external && !is_upgrade(one); };
    if (has_copiers(plan) || model::has_any(plan.faults, needs_kafka))
      return Unobservable{"a play of this scenario does not measure this harm", "remove the expectation"};
    return Unobservable{"a play does not measure this harm", kUseModel};
  }
  if (concerns_deleted_topic(plan, row))
    return Unobservable{"a play does not record when a deleted topic is gone", "remove the expectation"};
  if (row.needs_calm || !row.once_per.empty()) return Unobservable{"a play cannot apply this condition", kUseModel};
  if (row.from > plan.until) return Unobservable{"the scenario ends before that time", "choose a later --until"};
  std::string lack = sim::why_never_shown(row, plan.config.is_kraft());
  if (lack.empty()) return std::nullopt;
  return Unobservable{std::move(lack), kUseModel};
}

sim::Outcome outcome_of_play(const sim::Plan& drawn, const PlayEvidence& evidence) {
  const sim::Time until = evidence.findings ? evidence.findings->until.value_or(drawn.until) : drawn.until;
  const sim::Plan plan = sim::with_last_writes(with_later_end(drawn, std::max(until, drawn.until) - drawn.until));
  sim::Outcome outcome;
  outcome.seed = plan.seed;
  outcome.until = plan.until;
  if (evidence.recording && evidence.findings && evidence.impact) {
    outcome.faults = evidence.findings->faults;
    outcome.impact.harms = evidence.impact->outcome.impact.harms;
    add_idle_producers(*evidence.recording, outcome);
    add_played_expectations(plan, *evidence.recording, *evidence.findings, *evidence.impact, outcome);
    add_played_faults(plan, outcome);
  } else {
    doubt_play("the play reaches its end", "the play ended early: " + evidence.failure, "", outcome);
  }
  if (evidence.findings) {
    add_doubts(*evidence.findings, outcome);
    add_played_invariants(plan, *evidence.findings, outcome);
  }
  keep_checks_of_moment(plan, outcome.checks);
  add_mode_check(plan, outcome.checks);
  add_played_losses(plan, evidence, outcome);
  sim::Plan as_ended = plan;
  as_ended.origins.has_open_end &= !needs_application(plan);  // the program's exit ends the play
  add_unlimited_harms(as_ended, evidence.findings && evidence.findings->until, outcome);
  outcome.verdict = verdict_of(outcome.checks);
  return outcome;
}

void add_play(sim::Summary& summary, const sim::Moment& moment, sim::Outcome outcome, const PlayEvidence& evidence) {
  if (evidence.findings) {
    for (const std::string& report : evidence.findings->reports)
      summary.caveats.insert(fmt::format("reported (seed {}): {}", moment.seed, report));
    for (const std::string& line : evidence.findings->of_program.story)
      summary.caveats.insert(fmt::format("records (seed {}): {}", moment.seed, line));
    for (const std::string& note : evidence.findings->notes) summary.caveats.insert("note: " + note);
    summary.caveats.insert(evidence.findings->unchecked.begin(), evidence.findings->unchecked.end());
  }
  const sim::Verdict verdict = outcome.verdict;
  sim::RunResult result{moment, verdict, outcome.impact.harms};
  const std::int64_t lost = promised_losses(evidence);
  (verdict == sim::Verdict::safety_violated ? result.lost_to_bugs : result.lost_by_design) = lost;
  result.lost_silently = outcome.lost_silently;
  result.losses_are_expected = outcome.losses_are_expected;
  add_run(summary, std::move(result), std::move(outcome));
}

std::vector<std::string> unseen_races(const sim::Plan& plan, const sim::Summary& summary) {
  if (std::ranges::all_of(plan.faults, &sim::Fault::is_old_topic)) return {};
  const sim::Harms worst = worst_harms_of(summary);
  std::vector<std::string> sentences;
  const auto add = [&](sim::EpisodeKind harm, std::string_view risk) {
    const auto producer = std::ranges::find_if(
        plan.config.producers, [&](const model::ProducerConfig& one) { return sim::is_exposed(one, harm); });
    if (producer == plan.config.producers.end() || worst[static_cast<std::size_t>(harm)].value > 0) return;
    sentences.push_back(
        fmt::format("{} {} in a short race, which no play has met; a limit on these records makes test "
                    "aim at that race",
                    producer->name, risk));
  };
  add(sim::EpisodeKind::records_lost, "does not use acks=all, so a failover can lose a record");
  add(sim::EpisodeKind::records_duplicated, "is not idempotent, so a retry can duplicate or reorder a record");
  return sentences;
}

}  // namespace scenarios
