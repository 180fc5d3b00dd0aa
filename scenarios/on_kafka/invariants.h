// The invariants that only a play of Kafka's code checks. The model has no predicate for them; the player
// (kafka/player/fencepost_player/invariants) reports them by name. Their ids follow those of model::invariants().
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

#include "model/invariants/invariant.h"

namespace scenarios {

struct InvariantWords {
  std::string_view name;
  model::InvariantKind kind{};
  std::string_view statement;
};

inline constexpr auto kKafkaInvariants = std::to_array<InvariantWords>({
    {"no-fatal-fault", model::InvariantKind::safety, "No server logs a fatal fault."},
    {"controller-knows-cluster", model::InvariantKind::liveness,
     "The active controller accepts the heartbeats of every running, connected broker, and a validate-only request "
     "for each topic."},
    {"only-assigned-replicas", model::InvariantKind::liveness,
     "No broker keeps a replica that is not assigned to it, apart from folders that end with -delete or -stray."},
    {"clients-survive", model::InvariantKind::liveness,
     "No client is in a fatal state that Kafka's documentation does not foresee."},
    {"upgrade-completes", model::InvariantKind::liveness,
     "During an upgrade, each server shuts down, and the cluster accepts the new feature levels."},
    {"application-passes", model::InvariantKind::liveness,
     "The program of --client, or else that of --check, exits with 0, and no thread of either dies of an exception."},
    {"ack-names-offset", model::InvariantKind::safety,
     "An acknowledged record is at the offset that the answer names."},
    {"reads-match-log", model::InvariantKind::safety, "A consumer gets the committed log's record at each offset."},
    {"log-start-has-cause", model::InvariantKind::safety,
     "A log's start advances only by a client's deletion, by retention, by a snapshot, or by following the leader."},
    {"topics-stay", model::InvariantKind::safety, "A topic and its settings stay until a request changes them."},
    {"producer-epochs-fenced", model::InvariantKind::safety,
     "A log takes no record of a producer's epoch after a record of a later epoch of that producer."},
    {"harms-permitted", model::InvariantKind::safety,
     "A setting or an excuse permits each lost, duplicated, reordered or skipped record."},
    {"no-programming-error", model::InvariantKind::safety,
     "No server or client logs an exception that means a programming error, such as NullPointerException."},
    {"writes-succeed", model::InvariantKind::liveness,
     "Once the cluster has recovered, a producer's new records are acknowledged."},
    {"only-committed-transactions-read", model::InvariantKind::safety,
     "A read_committed consumer gets no record of an open or aborted transaction."},
    {"transactions-atomic", model::InvariantKind::safety,
     "A committed transaction appears whole and once, an aborted one not at all, and one in doubt wholly or not at "
     "all."},
    {"copied-once", model::InvariantKind::safety,
     "A copier writes each input below its group's committed offset once, and no later input."},
    {"markers-match-decision", model::InvariantKind::safety,
     "Each transaction marker agrees with the coordinator's decision about the records that it ends."},
    {"transactions-end", model::InvariantKind::liveness,
     "No transaction stays open after the recovery and its timeout."},
    {"compaction-keeps-latest", model::InvariantKind::safety,
     "A compacted log keeps its offsets, its order and the last committed value of each key."},
    {"deleted-keys-stay-deleted", model::InvariantKind::safety,
     "A key that a tombstone has deleted does not get its old value back."},
    {"requests-take-effect", model::InvariantKind::safety,
     "An operator's acknowledged request has its effect: deleted records and topics stay deleted, and new partitions "
     "and settings are stored."},
    {"failed-directory-leads-nothing", model::InvariantKind::liveness,
     "Once a broker has noticed that a log directory failed, each of its partitions with another live in-sync replica "
     "gets a new leader."},
    {"replica-moves-complete", model::InvariantKind::liveness, "A replica's move to another log directory completes."},
    {"snapshots-match-log", model::InvariantKind::safety,
     "Each metadata snapshot of each node equals the replay of the committed metadata log up to its offset."},
    {"registrations-current", model::InvariantKind::liveness,
     "The committed registration of each running broker and controller is that of its current process."},
    {"offline-directory-has-cause", model::InvariantKind::safety,
     "A broker takes a log directory offline only if that directory has failed or is full."},
});

inline std::optional<model::InvariantId> find_kafka_invariant(std::string_view name) {
  for (std::size_t i = 0; i < kKafkaInvariants.size(); ++i) {
    if (kKafkaInvariants.at(i).name == name) return static_cast<model::InvariantId>(model::invariants().size() + i);
  }
  return std::nullopt;
}

// `row` is the id of an invariant of either table.
inline InvariantWords invariant_words(std::size_t row) {
  if (row >= model::invariants().size()) return kKafkaInvariants.at(row - model::invariants().size());
  const model::Invariant& invariant = model::invariants()[row];
  return {invariant.name, invariant.kind, invariant.statement};
}

}  // namespace scenarios
