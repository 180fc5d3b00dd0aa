#include "reports/conform/outcome_words.h"

#include <fmt/format.h>

#include "model/text.h"
#include "reports/text/words.h"

namespace reports {
namespace {

std::string change_text(const std::optional<sim::Leadership>& state, const model::ClusterConfig& config) {
  if (!state) return "no further change";
  return fmt::format("{}{} at {} s", state->leader == model::kNoNode ? "" : "leader ", leadership_text(*state, config),
                     sim::seconds_text(state->from));
}

std::string amount_text(const sim::OutcomeDifference& difference, std::int64_t amount) {
  using Kind = sim::OutcomeDifference::Kind;
  if (difference.kind == Kind::silence) {
    return amount == 0 ? "no silence" : "a silence of " + tenths(model::milliseconds(amount));
  }
  const std::string noun = difference.kind == Kind::lost         ? "lost record"
                           : difference.kind == Kind::duplicated ? "duplicated record"
                                                                 : "reordered record";
  return amount == 0 ? "no " + noun : counted(amount, noun);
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
  const std::string partition = difference.partition ? config.name_of(*difference.partition) : "";
  if (difference.kind == Kind::leadership) {
    return fmt::format("{}: the recording has {}, where {} has {}", partition,
                       change_text(difference.recorded_state, config), run,
                       change_text(difference.simulated_state, config));
  }
  std::string text =
      fmt::format("{}{}: {}the recording has {}, and {} has {}", config.name_of(difference.client),
                  partition.empty() ? "" : " on " + partition,
                  difference.kind == Kind::silence ? "from " + sim::seconds_text(difference.t) + " s on, " : "",
                  amount_text(difference, difference.recorded), run, amount_text(difference, difference.simulated));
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

}  // namespace reports
