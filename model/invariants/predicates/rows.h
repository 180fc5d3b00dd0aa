// The invariants by subject, for the files that define them. registry.cpp puts them in order.
#pragma once

#include <span>

#include "model/invariants/invariant.h"
#include "model/invariants/view.h"

namespace model {

inline constexpr std::string_view kQuiet =
    "the faults have been over for long enough";  // what exposes a row of liveness

inline const QuorumHistory& quorum(const View& view) { return view.history.quorum; }
inline std::string number_text(std::int64_t value) { return std::to_string(value); }

std::span<const Invariant> control_rows();      // stored states, the controller, epochs
std::span<const Invariant> replication_rows();  // logs, high watermark, ISR
std::span<const Invariant> committed_rows();    // what has been committed
std::span<const Invariant> consumer_rows();     // what consumers are given
std::span<const Invariant> client_rows();       // what producers were told
std::span<const Invariant> liveness_rows();     // what must work again when the faults are over
std::span<const Invariant> write_rows();        // writes are committed and answered
std::span<const Invariant> vote_rows();
std::span<const Invariant> durability_rows();
std::span<const Invariant> group_rows();
std::span<const Invariant> group_progress_rows();
std::span<const Invariant> derived_state_rows();
std::span<const Invariant> timeout_rows();
std::span<const Invariant> quorum_rows();  // KRaft mode: the metadata quorum and its log
std::span<const Invariant> kraft_rows();   // KRaft mode: the controller above it, and brokers

// --- shared by predicates -------------------------------------------------------------------------

// Calls visit(broker) for each broker that has a replica of the partition, or may have one, until one returns false;
// returns whether none did.
template <typename Visit>
[[gnu::always_inline]] inline bool all_replicas(const View& view, PartitionId p, Visit&& visit) {
  for (const NodeId replica : history_of(view, p).hosts) {
    if (!visit(replica)) return false;
  }
  return true;
}

// Fills in the breach with the text that describe() returns, and returns false. A predicate that runs with each record
// is several times smaller without the code that builds its text.
template <typename Describe>
[[gnu::noinline, gnu::cold]] bool broken_at(NodeId broker, Breach& breach, Describe describe) {
  breach.broker = broker;
  breach.what = describe();
  return false;
}
// The same for a change of a partition. Its breach does not name the partition yet.
template <typename Describe>
[[gnu::noinline, gnu::cold]] bool broken_at(NodeId broker, PartitionId p, Breach& breach, Describe describe) {
  breach = {broker, true, p, describe()};
  return false;
}

inline bool may_have_changed(const View& view, NodeId broker) {
  return view.changed == kNoNode || view.changed == broker;
}

// The same for an invariant that each replica keeps by itself: only one that has changed can break it.
template <typename Visit>
[[gnu::always_inline]] inline bool changed_replicas(const View& view, PartitionId p, Visit&& visit) {
  const auto& hosts = history_of(view, p).hosts;
  std::span<const NodeId> changed(hosts.begin(), hosts.end());
  if (view.changed != kNoNode) {
    if (!hosts.contains(view.changed)) return true;
    changed = {&view.changed, 1};
  }
  for (const NodeId replica : changed) {
    if (!visit(replica)) return false;
  }
  return true;
}

inline std::string offset_text(Offset offset) { return std::to_string(offset); }

// A broker other than the one before is stored as leader, in a new epoch. The fact is a partition's state.
bool is_election(const View& view, const Told& told);

}  // namespace model
