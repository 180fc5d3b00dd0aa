#include "scenarios/plan/vacuous_expectations.h"

#include <fmt/format.h>

#include <algorithm>

#include "scenarios/plan/fact_patterns.h"
#include "sim/kernel/session.h"

namespace scenarios {
namespace {

template <typename... Facts>
bool is_fact_among(std::size_t fact) {
  return ((fact == model::kFactIndex<Facts>) || ...);
}

// tests/cli/guards_test.py compares these lists with the facts of the library's runs.
bool is_never_emitted(std::size_t fact, const model::ClusterConfig& config) {
  if (config.is_kraft()) {
    return is_fact_among<model::ZkSessionOpened, model::ZkSessionClosed, model::ControllerElected,
                         model::ControllerVacated, model::ControllerEpochChanged, model::ZnodeCreated,
                         model::ZnodeDeleted, model::ZkConnectionLost, model::ZkSessionExpiredSeen,
                         model::ControllerMoved, model::ControllerRaceLost, model::ControllerSeesBrokers,
                         model::ControlRequestApplied, model::LeaderUnavailable, model::BrokerUnregistered>(fact);
  }
  return is_fact_among<model::LeaderChange, model::BrokerChanged, model::ElrChanged, model::QuorumRoleChanged,
                       model::VoteAnswered, model::MetadataAppended, model::MetadataTruncated,
                       model::MetadataHighWatermarkMoved, model::MetadataSnapshot, model::MetadataLogLost,
                       model::QuorumFailed, model::RegistrationRefused, model::VotersChanged,
                       model::VoterChangeRefused>(fact);
}

std::string_view advice_on_missing_fact(std::size_t fact) {
  if (is_fact_among<model::ControllerElected, model::ControllerEpochChanged, model::LeaderChange>(fact))
    return "believes_controller marks an election in both modes, including the election of the boot";
  if (is_fact_among<model::BrokerUnregistered>(fact)) return "broker_changed with fenced=true marks a lost session";
  return "`fencepost describe facts` lists the others";
}

std::vector<const sim::FactPattern*> patterns_in(const sim::Expectation& row) {
  if (row.form == sim::Expectation::Form::state || row.form == sim::Expectation::Form::harm ||
      row.form == sim::Expectation::Form::catches)
    return {};
  if (row.form == sim::Expectation::Form::followed_by) return {&row.pattern, &row.sequel};
  return {&row.pattern};
}

std::string why_impossible(const sim::FactPattern& pattern, const model::ClusterConfig& config) {
  const std::string_view fact = model::fact_rows()[pattern.fact].name;
  if (is_never_emitted(pattern.fact, config)) {
    return fmt::format("{} mode never emits {}; {}", config.is_kraft() ? "KRaft" : "ZooKeeper", fact,
                       advice_on_missing_fact(pattern.fact));
  }
  const Names names(config);
  const std::vector<FactField> fields = fields_of_fact(pattern.fact);
  for (const auto& [name, wanted] : pattern.fields) {
    const auto field = std::ranges::find(fields, name, &FactField::name);
    if (field == fields.end() || wanted.starts_with(' ')) continue;
    const std::string value = wanted.substr(sim::is_comparison(wanted) ? 2 : 0);
    if (!field->words.empty() && std::ranges::count(field->words, value) == 0) {
      std::string known;
      for (const std::string_view word : field->words) known.append(known.empty() ? "" : ", ").append(word);
      return fmt::format(R"(the {} of {} is never "{}"; it is one of {})", name, fact, value, known);
    }
    const std::optional<model::NodeId> node = field->kind == FieldKind::node ? names.node(wanted) : std::nullopt;
    if (!node) continue;
    const bool is_client = config.is_producer(*node) || config.is_consumer(*node);
    if (name == "producer" ? !config.is_producer(*node) : is_client && (name == "broker" || name == "leader"))
      return fmt::format("{} cannot be the {} of {}", value, name, fact);
  }
  return "";
}

}  // namespace

bool writes_end_before_faults(const sim::Plan& plan) {
  std::optional<sim::Time> first;
  for (const sim::Fault& fault : plan.faults) {
    if (has_trigger(fault)) return false;
    if (!fault.is_old_topic) first = std::min(fault.at, first.value_or(fault.at));
  }
  return first && !plan.config.producers.empty() && std::ranges::all_of(plan.starts, [&](const sim::Start& start) {
           if (!plan.config.is_producer(start.node)) return true;
           const model::ProducerConfig& producer = plan.config.producer(start.node);
           const model::Duration before = *first - start.at - producer.linger - model::seconds(1);
           return producer.extra_records.empty() && producer.count / producer.burst < before.us / producer.interval.us;
         });
}

bool needs_other_mode(const sim::Expectation& expectation, const model::ClusterConfig& config) {
  return std::ranges::any_of(patterns_in(expectation),
                             [&](const sim::FactPattern* pattern) { return is_never_emitted(pattern->fact, config); });
}

void mark_vacuous_expectations(sim::Plan& plan) {
  for (sim::Expectation& row : plan.expectations) {
    for (const sim::FactPattern* pattern : patterns_in(row)) {
      if (row.why_vacuous.empty()) row.why_vacuous = why_impossible(*pattern, plan.config);
      if (row.why_vacuous.empty() && row.form == sim::Expectation::Form::never && plan.config.has_application())
        row.why_vacuous = explanation_of(doubt_of_wire(model::fact_rows()[pattern->fact].name, *plan.session));
    }
  }
}

}  // namespace scenarios
