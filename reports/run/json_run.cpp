#include "reports/run/json_run.h"

#include <algorithm>
#include <iterator>
#include "model/text.h"
#include "reports/run/assumptions.h"
#include "reports/run/check_words.h"
#include "reports/run/client_summary.h"
#include "reports/run/gaps.h"
#include "reports/run/harm_table.h"
#include "reports/run/impact_json.h"
#include "reports/run/invariants.h"
#include "reports/run/limits.h"
#include "reports/run/session_words.h"
#include "reports/run/settings.h"
#include "reports/story/fault_words.h"
#include "reports/story/outage_words.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "sim/run/alike.h"
#include "sim/run/boot_check.h"
#include "sim/run/losses.h"
#include "sim/verdict/exit_code.h"

namespace reports {
namespace {

void write_names(JsonWriter& json, std::string_view key, const std::vector<model::NodeId>& nodes,
                 const model::ClusterConfig& config) {
  json.list(key, nodes, [&](model::NodeId node) { return config.name_of(node); });
}

void write_fact(JsonWriter& json, const sim::RecordedFact& told, const model::ClusterConfig& config) {
  json.begin_object();
  json.member("t_us", told.at.us);
  json.member("node", config.name_of(told.node));
  json.member("fact", model::name_of(told.fact));
  for (const model::FieldText& field : model::fields_of(told.fact, config)) {
    json.key(field.name);
    if (field.is_number) {
      json.raw(field.text);
    } else {
      json.value(field.text);
    }
  }
  json.end_object();
}

void write_fault(JsonWriter& json, const sim::RecordedFault& fault, const sim::Plan& plan) {
  json.begin_object();
  json.member("t_us", fault.applied.at.us);
  json.member("text", fault_text(plan, fault.applied));
  json.member("kind", sim::name_of(plan.faults[fault.applied.row].kind));
  json.member("row", fault.applied.row);
  json.member("line", plan.faults[fault.applied.row].line);
  json.member("undo", fault.applied.undo);
  write_names(json, "who", fault.applied.who, plan.config);
  if (!fault.applied.from.empty() || !fault.applied.to.empty()) {
    write_names(json, "from", fault.applied.from, plan.config);
    write_names(json, "to", fault.applied.to, plan.config);
  }
  json.key("effects");
  json.begin_object();
  json.member("held", fault.effect.held);
  json.member("stalled", fault.effect.stalled);
  json.member("lost", fault.effect.lost);
  json.member("reset", fault.effect.reset);
  json.member("delayed", fault.effect.delayed);
  json.member("dropped", fault.effect.dropped);
  json.member("slowed", fault.effect.slowed);
  json.member("skewed", fault.effect.skewed);
  json.member("wiped", fault.effect.wiped);
  json.member("acted", fault.effect.acted);
  json.end_object();
  json.end_object();
}

void write_losses(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome) {
  json.key("losses");
  json.begin_array();
  for (const sim::CausedLoss& loss : losses_by_cause(plan, outcome)) {
    json.begin_object();
    json.member("producer", plan.config.name_of(loss.producer));
    json.member("records", loss.records);
    json.member("cause", name_of(loss.cause));
    json.member("kafka_bug", loss.is_kafka_bug);
    json.end_object();
  }
  json.end_array();
}

void write_expectations(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome) {
  json.key("expectations");
  json.begin_array();
  for (std::size_t i = 0; i < outcome.expectations.size(); ++i) {
    const sim::ExpectationResult& result = outcome.expectations[i];
    json.begin_object();
    json.member("text", plan.expectations[i].text);
    json.member("line", plan.expectations[i].line);
    json.member("met", result.met);
    json.member("decided", result.decided);
    if (result.decided) json.member("t_us", result.at.us);
    json.member("found", result.found + (result.cure.empty() ? "" : "; ") + result.cure);
    json.end_object();
  }
  json.end_array();
}

// Of a large cluster only one partition of each group has its facts.
void write_facts(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome) {
  constexpr std::size_t kAllToldMax = 1'024;
  const bool is_large = plan.config.partitions.size() > kAllToldMax;
  std::vector<bool> is_told(plan.config.partitions.size(), !is_large);
  json.key("alike");
  json.begin_array();
  for (const sim::Alike& alike :
       is_large && !outcome.facts.empty() ? sim::alike_partitions(plan, outcome) : std::vector<sim::Alike>()) {
    is_told[model::index(alike.partition)] = true;
    json.begin_object();
    json.member("partition", plan.config.name_of(alike.partition));
    json.member("count", alike.count);
    json.end_object();
  }
  json.end_array();
  json.key("facts");
  json.begin_array();
  for (const sim::RecordedFact& told : outcome.facts) {
    const model::PartitionId* partition = is_large ? model::partition_of(told.fact) : nullptr;
    const bool is_finding = model::contains(model::kFindings, told.fact.index());
    if (partition == nullptr || is_finding || is_told[model::index(*partition)]) write_fact(json, told, plan.config);
  }
  json.end_array();
}

void write_run(JsonWriter& json, const JsonRun& run) {
  const sim::Plan& plan = *run.plan;
  const sim::Outcome& outcome = *run.outcome;
  json.member("scenario", plan.title);
  json.member("file", run.path.empty() ? plan.file : run.path);
  json.member("kafka", plan.version);
  json.key("without");
  json.begin_array();
  for (const std::string& change : plan.without) json.value(change);
  json.end_array();
  json.key("defects");
  json.begin_array();
  for (const std::string& defect : plan.defects) json.value(defect);
  json.end_array();
  json.member("seed", outcome.seed);
  if (run.race != sim::Race::none) json.member("race", name_of(run.race));
  if (!run.options.empty() && !plan.config.has_application()) json.list("repeat_options", run.options);
  json.member("fingerprint", hex16(outcome.fingerprint));
  json.member("events", outcome.events);
  json.member("simulated_us", outcome.simulated.us);
  json.member("verdict", sim::name_of(outcome.verdict));
  json.member("exit", run.exit.value_or(sim::exit_code(outcome.verdict)));
  if (plan.config.has_application()) write_session(json, plan, outcome);
  if (const auto loss = std::ranges::find_if(outcome.checks, sim::is_loss_check); loss != outcome.checks.end())
    json.member("failing_loss", sentence_of(*loss));
  std::vector<std::string> problems;
  for (const sim::Check& check : outcome.checks) {
    const bool is_of_run = check.subject <= sim::Check::Subject::harm && !plan.config.has_application();
    if (is_of_run && prevents_pass(check) && !is_loss_check(check)) problems.push_back(sentence_of(check));
  }
  json.list("problems", problems);
  write_losses(json, plan, outcome);
  write_expectations(json, plan, outcome);
  json.list("dropped_expectations", plan.notes.dropped_expectations);
  json.member("assumptions", assumptions_sentence(plan));
  std::vector<std::string> notes = setting_notes(plan);
  std::ranges::move(permitted_harm_notes(plan, outcome.impact.harms), std::back_inserter(notes));
  for (const sim::Check& check : outcome.checks) {
    if (check.subject == sim::Check::Subject::run && check.name == sim::kBootCheck) notes.push_back(check_text(check));
  }
  json.list("notes", notes);
  json.list("not_understood", plan.origins.not_understood);
  write_invariants(json, plan, outcome);
  write_gaps(json, plan, outcome);
  write_clients(json, plan, outcome);
  write_ending(json, plan, outcome);
  write_impact(json, plan.config, outcome.impact);
  write_limits(json, limits_of(plan, outcome));
  json.key("faults");
  json.begin_array();
  for (const sim::RecordedFault& fault : outcome.faults) write_fault(json, fault, plan);
  json.end_array();
  write_facts(json, plan, outcome);
}

// The runs of one plan follow each other.
void write_spreads(JsonWriter& json, const std::vector<JsonRun>& runs) {
  json.key("scenarios");
  json.begin_array();
  for (auto run = runs.begin(); run != runs.end();) {
    const JsonRun& first = *run;
    auto worst = run;
    for (; run != runs.end() && run->summary == first.summary; ++run) {
      if (is_worse_run(*run->outcome, *worst->outcome)) worst = run;
    }
    json.begin_object();
    json.member("file", first.path.empty() ? first.plan->file : first.path);
    json.member("worst_run", worst - runs.begin());
    write_spread(json, *first.summary);
    json.end_object();
  }
  json.end_array();
}

std::string versioned(const JsonRun& run, int laid_out) {
  std::string out;
  JsonWriter json(out, laid_out);
  json.begin_object();
  json.member("version", 1);
  write_run(json, run);
  json.end_object();
  return out;
}

}  // namespace

std::string json_of_run(const JsonRun& run) { return versioned(run, 2); }
std::string json_line_of_run(const JsonRun& run) { return versioned(run, 0) + "\n"; }

std::string json_of_runs(const std::vector<JsonRun>& runs) {
  std::string out;
  JsonWriter json(out, 4);
  json.begin_object();
  json.member("version", 1);
  json.key("runs");
  json.begin_array();
  for (const JsonRun& run : runs) {
    json.begin_object();
    write_run(json, run);
    json.end_object();
  }
  json.end_array();
  write_spreads(json, runs);
  json.end_object();
  return out;
}

}  // namespace reports
