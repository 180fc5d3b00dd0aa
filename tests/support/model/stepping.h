// Functions for the fixtures that give a node its inputs by hand.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "model/step.h"

namespace tests {

// Returns the facts of type F among the effects of a step.
template <typename F>
std::vector<F> facts_in(const model::Effects& effects) {
  std::vector<F> found;
  for (const model::Fact& fact : effects.facts) {
    if (const F* one = std::get_if<F>(&fact)) found.push_back(*one);
  }
  return found;
}

template <typename B>
bool has_sent(const model::Effects& effects) {
  return model::has_any(effects.sends, [](const model::Send& send) { return std::holds_alternative<B>(send.body); });
}

// Removes and returns the timer that is due first, if it is due by `until_us`.
template <typename Armed>
std::optional<Armed> take_due(std::vector<Armed>& timers, std::int64_t until_us) {
  const auto next =
      std::min_element(timers.begin(), timers.end(), [](const Armed& a, const Armed& b) { return a.due < b.due; });
  if (next == timers.end() || next->due > until_us) return std::nullopt;
  const Armed timer = *next;
  timers.erase(next);
  return timer;
}

}  // namespace tests
