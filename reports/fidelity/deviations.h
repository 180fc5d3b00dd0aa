// The known differences between the model and a real cluster. `describe fidelity` prints all of them, and a result
// names those whose condition holds (reports/run/limits.h).
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <variant>

namespace sim::fidelity {
struct FinishedRun;
}

namespace reports::fidelity {

// Says when a deviation can decide a result. An ordinary run must not meet the condition, or users stop reading.
// If Kafka may fare worse than the model, the condition also needs a row in sim/run/fidelity/model_limits.cpp.
struct LimitCondition {
  bool (&holds)(const sim::fidelity::FinishedRun&);
  std::string_view when;     // completes "A result names this limit if"
  std::string_view warning;  // the sentences in that result
};

// Says why no result names a deviation.
struct NoCondition {
  explicit constexpr NoCondition(std::string_view why) : reason(why) {}
  std::string_view reason;
};

struct Deviation {
  std::string name;                                     // appears in JSON results, so it never changes
  std::string what;                                     // how the model behaves
  std::string why;                                      // what that means for a user
  std::variant<LimitCondition, NoCondition> relevance;  // has no default, so a row without it does not compile
};

// Returns the table, which lives as long as the program.
std::span<const Deviation> deviations();

}  // namespace reports::fidelity
