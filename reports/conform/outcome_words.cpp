#include "reports/conform/outcome_words.h"

#include <fmt/format.h>

#include <map>

#include "model/text.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"

namespace reports {
namespace {

std::string change_text(const std::optional<sim::Leadership>& state, const model::ClusterConfig& config) {
  if (!state) return "no further change";
  return fmt::format("{}{} at {} s", state->leader == model::kNoNode ? "" : "leader ", leadership_text(*state, config),
                     sim::recorded_time_text(state->from));
}

std::string amount_text(sim::OutcomeDifference::Kind kind, std::int64_t amount) {
  using enum sim::OutcomeDifference::Kind;
  const std::string length = tenths(model::milliseconds(amount));
  const auto number_of = [&](const std::string& noun) { return amount == 0 ? "no " + noun : counted(amount, noun); };
  switch (kind) {
    case leadership:
    case trigger:
      break;
    case controllers:
      return number_of("change");
    case vacancy:
      return amount == 0 ? "a controller" : "no controller for " + length;
    case silence:
      return amount == 0 ? "no silence" : "a silence of " + length;
    case slowest:
      return "a longest wait of " + length;
    case load:
      return number_of("answered record");
    case lost:
      return number_of("lost record");
    case duplicated:
      return number_of("duplicated record");
    case reordered:
      return number_of("reordered record");
    case failed:
      return number_of("failed send");
    case unreplicated:
      return number_of("record") + " that a member of the ISR lacks";
    case read:
      return number_of("record") + " read";
    case repeated:
      return number_of("record") + " read twice";
    case skipped:
      return number_of("skipped record");
    case vanished:
      return number_of("record") + " read and later truncated";
    case unread:
      return number_of("unread record");
  }
  return "";
}

}  // namespace

std::string share_text(std::int64_t per_mille) { return fmt::format("{}.{} %", per_mille / 10, per_mille % 10); }

std::string leadership_text(const sim::Leadership& state, const model::ClusterConfig& config) {
  return fmt::format("{} (isr {})", state.leader == model::kNoNode ? "no leader" : config.name_of(state.leader),
                     model::text_of(state.isr, config));
}

std::string difference_text(const sim::OutcomeDifference& difference, const model::ClusterConfig& config,
                            const std::string& run) {
  using Kind = sim::OutcomeDifference::Kind;
  if (difference.kind == Kind::trigger) return fmt::format("\"{}\" is never triggered in {}", difference.fault, run);
  const std::string partition = difference.partition ? config.name_of(*difference.partition) : "";
  if (difference.kind == Kind::leadership) {
    return fmt::format("{}: the recording has {}, where {} has {}", partition,
                       change_text(difference.recorded_state, config), run,
                       change_text(difference.simulated_state, config));
  }
  std::string text = fmt::format("{}{}: {}the recording has {}, and {} has {}",
                                 difference.client == model::kNoNode ? "controller" : config.name_of(difference.client),
                                 partition.empty() ? "" : " on " + partition,
                                 difference.kind == Kind::silence || difference.kind == Kind::vacancy
                                     ? "from " + sim::recorded_time_text(difference.t) + " s on, "
                                     : "",
                                 amount_text(difference.kind, difference.recorded), run,
                                 amount_text(difference.kind, difference.simulated));
  if (difference.group == 1) return text;
  const bool is_recorded = difference.recorded_alike > difference.simulated_alike;
  return text + fmt::format("; of {} equal clients, {} in the recording and {} in that run have the {} fate",
                            difference.group, difference.recorded_alike, difference.simulated_alike,
                            is_recorded ? "first" : "second");
}

std::optional<std::string> first_outcome_difference(const sim::OutcomeAgreement& agreement,
                                                    const model::ClusterConfig& config) {
  if (agreement.closest.agrees()) return std::nullopt;
  return difference_text(agreement.closest.differences.front(), config,
                         fmt::format("the closest run (seed {})", agreement.closest_seed));
}

std::optional<std::string> untested_text(const sim::Conformance& found) {
  const std::optional<sim::UntestedHarm>& untested = found.outcome.untested;
  if (!untested) return std::nullopt;
  return fmt::format(
      "all {} seeds of the scenario predict the {} that Kafka did not show, but with the played timing of faults and "
      "starts, {} of {} do; play the scenario again, or leave more time between its faults",
      sim::kForecastSeeds, name_of(untested->harm), untested->seeds, found.seeds_tried);
}

std::string virtual_clock_text(const sim::VirtualClock& clock) {
  return fmt::format("Kafka's code on a virtual clock · seed {} · JDK {} · fingerprint {}", clock.seed,
                     one_line(clock.jdk), one_line(clock.fingerprint));
}

std::optional<std::string> load_shortfall(const sim::OutcomeAgreement& agreement, const model::ClusterConfig& config) {
  for (const sim::OutcomeDifference& difference : agreement.closest.differences) {
    if (difference.kind != sim::OutcomeDifference::Kind::load || difference.recorded > difference.simulated) continue;
    return fmt::format("the cluster did not carry the load: {} had answers for {} of about {}",
                       config.name_of(difference.client), grouped(static_cast<std::uint64_t>(difference.recorded)),
                       counted(difference.simulated, "record"));
  }
  return std::nullopt;
}

std::vector<std::string> handful_remarks(const sim::OutcomeAgreement& agreement, const model::ClusterConfig& config) {
  std::map<model::NodeId, std::vector<std::string>> harms;
  for (const sim::Handful& one : agreement.handfuls) harms[one.producer].push_back(amount_text(one.kind, one.records));
  std::vector<std::string> remarks;
  remarks.reserve(harms.size());
  for (const auto& [producer, amounts] : harms)
    remarks.push_back(fmt::format("{} has {}; its settings allow a handful when a leader changes",
                                  config.name_of(producer), listed(amounts)));
  return remarks;
}

}  // namespace reports
