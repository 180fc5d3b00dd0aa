// Which event of a run is meant.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/why/causes.h"
#include "sim/why/explain.h"

namespace cli {

struct NamedEvent {
  sim::Question asked;
  std::string question;  // the same for people; empty: `wrong` says what was wrong
  std::string wrong;     // a sentence
};
// `name` is an event's number ("3130", "3,130"), a fact ("controller_elected" the last one, "controller_elected:2" the
// second), an invariant that was broken, "violation", the first of these, or a state: "isr(t-0) at 12s", without a time
// as it was at the end.
NamedEvent find_event(const sim::Plan& plan, const sim::CausalRun& run, const std::string& name);

// The name of a fact that was told, by its place in Outcome::facts: "controller_elected:2".
std::string name_of_event(const sim::CausalRun& run, std::size_t fact);

// Names of facts that were told, in the order of `describe facts`, each once.
std::vector<std::string> told_facts(const sim::CausalRun& run);

}  // namespace cli
