// The impairments of a hand-written outcome, for which no kernel has run.
#pragma once

#include <vector>

#include "sim/run/run.h"

namespace sim::test {

// Replaces the impairments of `node` by those of `kinds`, as a result of the outcome's last fault. Returns the changes.
inline std::vector<ImpairmentChange> impair(Outcome& outcome, Time at, model::NodeId node,
                                            const std::vector<Impairment::Kind>& kinds,
                                            model::NodeId peer = model::kNoNode) {
  const auto fault = static_cast<std::uint32_t>(outcome.faults.size());
  std::vector<ImpairmentChange> changes;
  for (const ImpairmentSpan& span : spans_of(outcome.impairments)) {
    if (span.until == kNoEnd && span.what.node == node) changes.push_back({at, span.what, false, fault});
  }
  for (const Impairment::Kind kind : kinds) changes.push_back({at, {node, peer, kind, fault}, true, fault});
  for (const ImpairmentChange& change : changes) outcome.impairments.push_back({change, outcome.facts.size(), fault});
  return changes;
}

inline std::vector<Impairment::Kind> left_by(FaultKind kind, bool undo) {
  if (undo) return {};
  if (kind == FaultKind::pause) return {Impairment::Kind::paused};
  if (kind == FaultKind::stop) return {Impairment::Kind::stopping};
  if (traits_of(kind).ends_process) return {Impairment::Kind::down};
  return {};
}

}  // namespace sim::test
