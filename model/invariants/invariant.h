// The invariants of the protocol, one row each. A safety invariant is judged whenever a fact occurs that can break it;
// a test judges all of them after every event and demands the same verdict. A liveness invariant is judged when the
// faults are over and things had time to settle. An invariant counts as exposed when its precondition occurred, however
// often it was judged.
//
// The invariants are those of Kafka's design and of its formal models (kafka-specification by J. Gustafson,
// kafka-tlaplus by J. Vanlightly). Where Kafka itself does not keep one, a gap suspends it
// (model/rules/gaps.h).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "model/facts/facts.h"

#include "model/rules/modes.h"
#include "model/rules/properties.h"

namespace model {

struct Told;
struct View;

enum class InvariantKind : std::uint8_t { safety, liveness };

using RowSet = Bits;  // bit i: InvariantId i
static_assert(kFactKinds < kBits - 1);
// A follower's high watermark breaks fewer invariants when it moves than a leader's does. So it has a bit of its own in
// `facts`, and HighWatermarkMoved stands for leaders alone there.
inline constexpr std::size_t kFollowerHighWatermark = kBits - 1;
template <typename... F>
constexpr FactSet facts_of() {
  return ((FactSet{1} << kFactIndex<F>) | ... | FactSet{0});
}

// The harms that no node reports: the judge finds them.
inline constexpr FactSet kFindings = facts_of<RecordLost, RecordDuplicated, RecordReordered, InvariantViolated>();
// The judge reports these too.
inline constexpr FactSet kGapFacts = facts_of<GapOpened, InvariantSuspended>();

// Where an invariant is broken, and by what. `what` is a sentence for people that leaves out the place: "b2 leads in
// epoch 3, and so does b1".
struct Breach {
  NodeId broker = kNoNode;
  bool has_partition = false;
  PartitionId partition{};
  std::string what;
  NodeId lacking = kNoNode;        // the replica that lacks records, if the breach is about one
  std::optional<Instant> since{};  // liveness: since when a write has waited in vain
  std::optional<GapId> cause{};    // a loss of records: the gap that explains it, or GapId::none
};

struct Invariant {
  std::string_view name;          // "leader-in-isr"
  std::string_view statement;     // one sentence that holds in every run
  std::string_view precondition;  // when it is put to the test: "another leader is elected"
  InvariantKind kind = InvariantKind::safety;
  Modes modes = Modes::both;  // that have what the invariant is about
  FactSet facts = 0;          // the facts that can break it during the run

  // The facts that can be occurrences of the precondition. `occurs` says which of them are; null: all.
  FactSet exposed_by = 0;
  bool (*occurs)(const View&, const Told&) = nullptr;

  // One of these three. Each returns false, and fills in the breach, if the invariant is broken. A liveness invariant
  // can have `allows` as well, for a fact that comes too late. The judge reports it when it next judges liveness.
  bool (*allows)(const View&, const Told&, Breach&) = nullptr;  // a change, before the history knows it
  bool (*holds)(const View&, PartitionId, Breach&) = nullptr;   // a state of one partition
  bool (*holds_everywhere)(const View&, Breach&) = nullptr;     // a state of the cluster

  // Liveness: how long after the last fault the cluster may take. Null for safety.
  Duration (*settles)(const ClusterConfig&) = nullptr;
  // Liveness: how long after the start the cluster may take if there was no fault. Null: as long as `settles` says.
  Duration (*settles_without_fault)(const ClusterConfig&) = nullptr;
  // Liveness: whether the run had anything that the invariant is about. Null: always.
  bool (*was_tested)(const View&) = nullptr;
  // Liveness: whether the goal is reached already, if `holds` also accepts a cluster that still has time. May be null.
  bool (*is_reached)(const View&) = nullptr;
  // Liveness: whether the last change is so recent that its news may still be on the way. May be null.
  bool (*is_under_way)(const View&) = nullptr;
  // Liveness: a periodic task brings it about, minutes after everything else has recovered.
  bool is_periodic = false;
  // Liveness: Moment::client_detours adds to the time that it may take.
  bool waits_for_clients = false;

  // A planted defect that must break it in random runs. Which others do is measured: see sightings.h.
  std::string_view broken_by;
  Properties relies_on{};  // empty: no gap suspends it
  // An invariant of elections or fencing that has no exception. It relies on nothing, and no baseline excuses it.
  bool is_absolute = false;
  bool needs_timeout_check = false;  // it applies only with ClusterConfig::checks_timeouts
};

inline constexpr std::string_view kTimeoutsKept = "timeouts-kept";  // model/invariants/timeouts/timeouts.h

// In a fixed order; InvariantId is the place in it. At most kBits.
std::span<const Invariant> invariants();
const Invariant& row_of(InvariantId id);
// Null if there is none of that name.
const Invariant* find_invariant(std::string_view name);
InvariantId id_of(const Invariant& row);
// The names of the invariants that rely on one of these properties.
std::vector<std::string_view> invariants_relying_on(Properties damaged);
// Whether the cluster has what the invariant is about.
bool applies_to(const Invariant& row, const ClusterConfig& config);
// How much time a liveness invariant needs before it can be judged: since the last fault, or since the start.
Duration quiet_needed(const Invariant& row, const ClusterConfig& config, bool had_faults);

}  // namespace model
