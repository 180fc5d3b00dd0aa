#include "sim/search/scout.h"

#include <algorithm>

#include "model/invariants/invariant.h"

namespace sim {

// Draws depend on the numbers of features. Faults keep theirs when facts are added, so that seeds keep their schedules.
constexpr std::size_t kKindOfFaults = model::kFactIndex<model::Halted>;

void Scout::add(Opening opening, std::size_t kind, std::size_t detail) {
  constexpr std::size_t kDetails = kFeatures / model::kBits, kEachMost = 6;
  opening.feature = static_cast<std::uint16_t>(kind * kDetails + detail % kDetails);
  if (opening.at.us < 0 || seen_[opening.feature] == kEachMost) return;
  ++seen_[opening.feature];
  openings.push_back(opening);
}

void Scout::on_fact(Time at, model::NodeId node, const model::Fact& fact) {
  using namespace model;
  // Of those that come with each record, an acknowledgement stands for all.
  constexpr FactSet kRoutine = facts_of<HighWatermarkMoved, RecordsAppended, RecordsAcknowledged, RecordsConsumed,
                                        MetadataHighWatermarkMoved, OffsetCommitted, CommitStored, CommitChecked>();
  if (contains(kRoutine, fact.index())) return;
  Opening opening{at, node, {}};
  if (const PartitionId* partition = partition_of(fact)) opening.partition = *partition;
  std::size_t detail = 0;
  if (const auto* changed = std::get_if<PartitionStateChanged>(&fact);
      changed != nullptr && changed->state.leader != kNoNode) {
    opening.node = changed->state.leader;
    detail = changed->state.isr.size();
    smallest_isr = std::min(smallest_isr, detail);
  }
  if (const auto* answered = std::get_if<AcksAllAnswered>(&fact)) {
    detail = static_cast<std::size_t>(answered->isr);
    if (detail == 1 && !single_copy) single_copy = opening;
  }
  if (const auto* fenced = std::get_if<RequestFenced>(&fact)) detail = static_cast<std::size_t>(fenced->error);
  if (const auto* refused = std::get_if<IsrChangeRefused>(&fact)) detail = static_cast<std::size_t>(refused->error);
  if (const auto* role = std::get_if<QuorumRoleChanged>(&fact)) detail = static_cast<std::size_t>(role->role);
  add(opening, fact.index() + (fact.index() >= kKindOfFaults ? 1 : 0), detail);
}

void Scout::on_fault(const AppliedFault& applied) {
  const std::vector<model::NodeId>& hit = applied.who.empty() ? applied.from : applied.who;
  // What is routine comes anew after a fault.
  if (!applied.undo) std::fill(seen_.begin(), seen_.end(), 0);
  if (!hit.empty()) add({applied.at, hit.front(), {}}, kKindOfFaults, applied.undo ? 1 : 0);
}

}  // namespace sim
