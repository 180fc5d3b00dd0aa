// The changes that may reduce a harm, and what each costs. `why` tries them, and the audit quotes their prices.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/run.h"

namespace remedies {

// An option of the command line, such as {"--set", "acks=all"}.
struct Option {
  std::string name, value;
  bool operator==(const Option&) const = default;
};
using Options = std::vector<Option>;

// A run, and the harm to cure in it. The first rows of sim::kHarmMeasures have the order of sim::EpisodeKind.
struct Symptom {
  const sim::Plan& plan;
  const sim::Outcome& outcome;
  sim::EpisodeKind harm{};
};

enum class Effect : std::uint8_t {
  on_timing,  // the change may also dodge a race by luck, so it must help at several moments
  on_cause,   // it removes the mechanism of the harms for which it is proposed
  weakens_durability,
};

struct Change {
  std::string_view name;  // a timeout has its Kafka key
  std::string_view price;
  Effect effect{};
  Options (*propose)(const Change&, const Symptom&) = nullptr;  // empty: the change is not in play
  std::int64_t least_ms = 0;                                    // a timeout is not lowered below this
};
std::span<const Change> changes();
std::string price_of(std::string_view name);  // the row must exist

}  // namespace remedies
