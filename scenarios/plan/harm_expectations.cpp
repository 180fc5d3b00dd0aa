#include "scenarios/plan/harm_expectations.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "scenarios/json/decode.h"
#include "scenarios/json/suggest.h"
#include "scenarios/plan/plan_reader.h"
#include "sim/kernel/harm_measures.h"

namespace scenarios {
namespace {

struct HarmBound {
  std::string_view key, sign;
  bool is_upper = false;
  std::int64_t inward = 0;  // turns a strict bound into an inclusive bound
};
constexpr auto kHarmBounds = std::to_array<HarmBound>({{"at_least", ">=", false, 0},
                                                       {"more_than", ">", false, 1},
                                                       {"at_most", "<=", true, 0},
                                                       {"less_than", "<", true, -1}});

std::optional<std::int64_t> read_harm_amount(const Value& value, const sim::HarmMeasure& measure, Problems& problems) {
  const std::string what = fmt::format("the limit of {}", measure.name());
  if (!measure.is_time()) return read_integer(value, what, 0, 1'000'000'000'000, problems);
  if (value.is_integer() && value.integer == 0) return 0;
  const std::optional<model::Duration> time = read_duration(value, what, {{0}, kUntilMax}, problems);
  return time ? std::optional(time->us) : std::nullopt;
}

}  // namespace

std::optional<std::size_t> find_harm(std::string_view name) {
  for (std::size_t i = 0; i < sim::kHarmMeasures.size(); ++i) {
    if (name == sim::kHarmMeasures[i].name() || name == sim::kHarmMeasures[i].key) return i;
  }
  return std::nullopt;
}

bool read_harm(const Value& object, sim::Expectation& expectation, Problems& problems) {
  constexpr auto kKeys = std::to_array<std::string_view>({"at_least", "at_most", "harm", "less_than", "more_than"});
  check_keys(object, kKeys, "an expectation of a harm", problems);
  const Value& name = *object.find("harm");
  const std::optional<std::size_t> harm = find_harm(name.text);
  if (!harm) {
    std::array<std::string_view, sim::kHarmMeasures.size()> known;
    std::ranges::transform(sim::kHarmMeasures, known.begin(), &sim::HarmMeasure::name);
    const std::string hint = did_you_mean(name.text, known);
    problems.error("bad-value", name, describe(name) + " is not a harm",
                   hint.empty() ? "`fencepost describe harms` lists them" : hint);
    return false;
  }
  const sim::HarmMeasure& measure = sim::kHarmMeasures[*harm];
  expectation.form = sim::Expectation::Form::harm;
  expectation.harm = *harm;
  for (const HarmBound& bound : kHarmBounds) {
    const Value* written = object.find(bound.key);
    if (written == nullptr) continue;
    const std::optional<std::int64_t> amount = read_harm_amount(*written, measure, problems);
    if (!amount) return false;
    if (bound.is_upper) expectation.most = std::min(expectation.most, *amount + bound.inward);
    if (!bound.is_upper) expectation.least = std::max(expectation.least, *amount + bound.inward);
    expectation.text += fmt::format("{} {} {}", expectation.text.empty() ? measure.name() : " and", bound.sign,
                                    measure.is_time() ? text_of(model::Duration{*amount}) : std::to_string(*amount));
  }
  if (expectation.text.empty()) {
    problems.error("missing-key", object, "the harm has no limit",
                   measure.is_time() ? R"(add "at_most": "15s")" : R"(add "at_most": 0)");
    return false;
  }
  if (expectation.least == expectation.most && object.find("at_least") != nullptr && object.find("at_most") != nullptr)
    expectation.text = fmt::format("{} =={}", measure.name(), expectation.text.substr(expectation.text.rfind('=') + 1));
  if (expectation.least <= expectation.most) return true;
  problems.error("conflict", object, "no run can have " + expectation.text);
  return false;
}

}  // namespace scenarios
