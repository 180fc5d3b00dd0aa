// Raft promises nothing once a voter has forgotten its vote and its log. A voter with ephemeral storage forgets both
// whenever its process ends, so a search for broken invariants must not end that process.
#pragma once

#include <algorithm>

#include "sim/kernel/plan.h"

namespace sim {

// The node is a voter of the metadata quorum or can become one, and it has ephemeral storage.
inline bool is_ephemeral_voter(const Plan& plan, model::NodeId node) {
  return (plan.config.is_controller(node) || plan.config.voters.contains(node)) &&
         std::ranges::binary_search(plan.ephemeral, node);
}

// Whether the fault can end the process of such a node. A role is resolved only when the fault happens, so any role
// counts.
inline bool may_empty_voter(const Plan& plan, const Fault& fault) {
  if (!traits_of(fault.kind).ends_process) return false;
  return std::ranges::any_of(plan.ephemeral, [&](model::NodeId node) {
    return is_ephemeral_voter(plan, node) && std::ranges::any_of(fault.who, [&](const Target& who) {
             if (who.form == Target::Form::rack) return plan.place_of(node) == who.rack;
             return who.form != Target::Form::node || who.node == node;
           });
  });
}

}  // namespace sim
