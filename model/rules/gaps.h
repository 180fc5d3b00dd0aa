// The table of gaps: situations in which Kafka itself does not keep an invariant, because of a bug or by design.
//
// A predicate reports a breach whether or not a gap is open, although the history of elections asks for open gaps
// (model/invariants/history/elections.cpp). A node opens a gap when it takes Kafka's flawed decision
// (enters_gap). The judge opens the gaps whose precondition no single node can know
// (model/invariants/gaps/gap_causes.h). An open gap suspends only the invariants of its row, and only in its scope. It
// closes when that scope is healthy again (model/invariants/gaps/recovery.h). A gap whose precondition is a lasting
// state closes with that state instead (model/invariants/gaps/standstill_gaps.h).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "model/facts/facts.h"
#include "model/rules/modes.h"
#include "model/rules/properties.h"

namespace model {

struct Context;
struct Rules;

enum class GapKind : std::uint8_t {
  kafka_bug,
  by_design,  // Kafka does not promise the invariant in this situation
};

// What an open gap is about. Each scope has one predicate that closes its gaps.
enum class GapScope : std::uint8_t {
  replica,    // the records that one replica lacks
  records,    // the logs of one partition, and what its clients know about them
  partition,  // the records of one partition, and also its leader, ISR and assignment
  node,       // one broker, controller or client; for liveness invariants also the broker's partitions and all clients
  cluster,
};
std::string_view name_of(GapScope scope);

enum class EvidenceGrade : std::uint8_t {
  read,          // in Kafka's source
  run,           // in Kafka's classes
  real_cluster,  // seen on a real cluster
};
std::string_view name_of(EvidenceGrade grade);

struct Gap {
  GapId id{};
  std::string_view name;  // "gap-skipped-epoch"
  GapKind kind = GapKind::kafka_bug;
  Modes modes = Modes::both;
  // Whether a release has the gap. It is asked before defects are planted. Null: every release has it.
  bool (*is_present)(const Rules&) = nullptr;
  std::string_view what;  // the decision and its precondition
  std::string_view harm;
  EvidenceGrade grade = EvidenceGrade::read;
  std::string_view evidence;  // class and method, KAFKA number, recordings
  GapScope scope{};
  Properties damages;
  LossReason reason = LossReason::none;  // of acknowledged records that are lost; none: the gap loses no records
  // Set for a gap that opens when a replica becomes the leader without records. If one election opens several such
  // gaps, the gap with the lowest rank explains a loss. No two rows have the same rank.
  std::optional<int> election_rank = {};
  // Removes the flawed decision from the model; tests use it to prove the row. Null: the model has no repair.
  void (*repair)(Rules&) = nullptr;
  // A planted defect that causes the same harm by a different decision. The gap must not hide it.
  std::string_view nearby_defect;
  // The id of the change that fixed the bug, for the bugs that scenarios of old releases are meant to show. A run
  // reports what such a gap suspends as broken, so that "violates" can expect it, but the run does not fail.
  std::string_view fixed_by = {};
};

// In the order of GapId, without GapId::none.
std::span<const Gap> gaps();
const Gap& row_of(GapId gap);
// Null: no gap has that name.
const Gap* find_gap(std::string_view name);

// The gaps that a release with these rules does not have.
GapSet absent_gaps_of(const Rules& rules);
// Whether the release of these rules has the gap. A planted defect does not change the answer.
bool has_gap(const Rules& rules, GapId gap);
bool is_repaired(const Rules& rules, GapId gap);

// A node is about to take Kafka's flawed decision, and the gap's whole precondition holds. Reports the gap, if the
// node's release has it. Returns false if the gap is repaired, in which case the node must decide correctly.
bool enters_gap(const Context& context, const GapOpened& gap);

// Whether a Kafka bug lost these records. False for a loss by design, and for a loss that breaks an invariant.
bool is_kafka_bug(const RecordLost& lost);

}  // namespace model
