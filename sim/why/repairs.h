// The ways to correct a plan's rules: remove a planted defect, or give Kafka a change that the plan lacks.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/rules/held_rules.h"
#include "sim/kernel/plan.h"

namespace sim {

struct Repair {
  std::vector<std::string> defects;  // the planted defects that it removes
  std::vector<std::string> changes;  // the ids of the changes of Kafka that it adds
  model::HeldRules rules;
  std::vector<model::HeldRules> client_rules;  // by Plan::clients
};

// Returns the repairs that could prevent a violation of the invariant, in the order in which to try them: each planted
// defect, each entry of `without`, each later change that helped Kafka to keep the invariant, and then all of these
// together. The result is empty if the plan runs a release as it is, and that release should keep the invariant.
std::vector<Repair> repairs_of(const Plan& plan, std::string_view invariant);

// Overwrites the plan's rules in place, so a world that runs the plan uses the new rules from its next step on.
void apply(const Repair& repair, Plan& plan);

}  // namespace sim
