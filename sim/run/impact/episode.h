// An episode is one period in which the users of a cluster suffered one kind of harm. This header defines the kinds and
// their thresholds; docs/reference/output.md says the same for users. The boot, before second 0, does not count.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kernel/impairments.h"

namespace sim {

// A record is late if it waits this long from the time when it was due at its producer: a write until its outcome, and
// a read until the consumer has the record. A wait that a client has asked for (linger.ms, fetch.min.bytes) is added.
inline constexpr model::Duration kLate = model::seconds(1);
// A shorter time without a leader or a controller is an ordinary handover.
inline constexpr model::Duration kNoticed = model::milliseconds(100);
// A new client may take this long to connect, if no fault is in its way.
inline constexpr model::Duration kWarmUp = model::seconds(5);
// A network card or disk is saturated if it works for this share of the time between two samples.
inline constexpr std::int64_t kSaturatedPercent = 90;

// Harmed records come first, the worst first. The waits of clients and the states of the cluster follow.
enum class EpisodeKind : std::uint8_t {
  metadata_lost,  // a leader of the quorum lacks committed metadata
  records_lost,
  records_skipped,  // a consumer's position jumped over committed records
  records_failed,
  records_duplicated,
  records_read_again,
  records_reordered,
  writes_stopped,  // records were late, and one partition acknowledged nothing for at least half of the episode
  reads_stopped,
  lag_growing,  // reads are slow until the end, and the lag has grown by a tenth in each third of the episode
  writes_slow,  // records were late, but they kept moving, or only a slow disk or network held them up
  reads_slow,
  no_leader,  // no broker acts as leader, or the leader is cut off from the topic's clients and half of the brokers
  below_min_isr,
  no_controller,
};
inline constexpr std::size_t kEpisodeKinds = static_cast<std::size_t>(EpisodeKind::no_controller) + 1;
std::string_view name_of(EpisodeKind kind);
// Whether records measure the harm. Time measures the other kinds.
constexpr bool counts_records(EpisodeKind kind) {
  return EpisodeKind::records_lost <= kind && kind <= EpisodeKind::records_reordered;
}
constexpr bool is_client_wait(EpisodeKind kind) {
  return EpisodeKind::writes_stopped <= kind && kind <= EpisodeKind::reads_slow;
}
constexpr bool is_stop(EpisodeKind kind) {
  return kind == EpisodeKind::writes_stopped || kind == EpisodeKind::reads_stopped;
}
constexpr bool is_misreading(EpisodeKind kind) {
  return kind == EpisodeKind::records_skipped || kind == EpisodeKind::records_read_again;
}

// mechanisms.h lists the values of these two.
enum class PhaseKind : std::uint8_t;
enum class ReasonKind : std::uint8_t;
std::string_view name_of(ReasonKind kind);
std::string_view name_of(PhaseKind kind);

struct Phase {
  PhaseKind kind{};
  Time from{}, until{};
  model::NodeId node = model::kNoNode;  // the absent or slow node, or the client whose timeout ran
  std::string_view setting{};           // the Kafka setting that governs the wait; may be empty
  std::int64_t value = 0;               // of the setting, in the setting's own unit
  bool is_decisive = false;             // a rerun with half of that timeout has shortened the episode
  // One run cannot prove this wait, and no other run has (sim/why/tested_waits.h). Reports call it "other".
  bool is_guess = false;
  model::NodeId leader = model::kNoNode;  // that has to remove `node` from its ISR
  bool operator==(const Phase&) const = default;
};

// A placement, a setting or an open gap that lets the harm happen.
struct EpisodeReason {
  ReasonKind kind{};
  model::NodeId node = model::kNoNode;
  std::optional<model::PartitionId> partition{};  // the first of the episode's partitions to which it applies
  std::string_view setting{};
  std::int64_t value = 0, count = 0;
  model::ErrorCode error = model::ErrorCode::none;
  model::GapId gap = model::GapId::none;
  bool operator==(const EpisodeReason&) const = default;
};

using Causes = std::set<Impairment>;

// An error as a client's log or its application shows it. Kafka's clients use one name for several origins.
struct EpisodeError {
  enum class Origin : std::uint8_t {
    timeout,     // the client got no answer in time, and went on
    disconnect,  // a connection broke, and the client went on
    answer,      // a broker answered with the error
    warning,     // the client only logged it
    raised,      // the application got the error
  };
  std::string name;
  Origin origin{};
  auto operator<=>(const EpisodeError&) const = default;
};

// What was wrong with the leaders or the controller throughout an episode of no_leader or no_controller.
enum class RoleLoss : std::uint8_t {
  missing,      // or the episode had several of these
  paused,       // the process kept its role
  unreached,    // the controller was active, but cut off from every broker
  in_metadata,  // the metadata named no leader, but the former one still acted
};

struct Episode {
  EpisodeKind kind{};
  Time from, until;   // for harmed records: from the time when the first was sent until the last harm was done
  bool ended = true;  // false if the episode lasts until the end of the run
  std::vector<model::NodeId> clients{};          // ascending
  std::vector<model::PartitionId> partitions{};  // ascending
  std::int64_t records = 0;                      // the harmed records; 0 for a wait
  model::Duration longest_wait{};                // of a single record
  // Both are empty if the cause is unknown. An operator's act has no impairment, and a process may be down without a
  // fault.
  Causes impairments{};
  std::vector<std::int32_t> faults{};  // ascending indexes into Outcome::faults
  std::vector<Phase> phases{};         // they cover a wait without gaps; empty for harmed records
  // Those of `partitions` that suffered for four fifths of the episode, and the longest period of any other one.
  std::vector<model::PartitionId> worst_hit{};
  model::Duration others_waited{};
  std::vector<EpisodeReason> reasons{};
  // Reruns have confirmed `faults` (sim/why/causes_of_episodes.h), or no other fault had happened yet. Otherwise
  // `faults` has only candidates.
  bool is_proven = false;
  std::vector<EpisodeError> errors{};  // the commonest first
  RoleLoss role_loss = RoleLoss::missing;

  model::Duration length() const { return until - from; }
  model::Duration time_in(PhaseKind wait) const;
  bool operator==(const Episode&) const = default;
};

// Whether a wait counts as a stop, given its longest time without progress in one partition. This decides for the
// model's runs and for the recordings of Kafka's code.
constexpr bool is_stall(model::Duration without_progress, model::Duration wait) {
  return without_progress.us * 2 >= wait.us;
}

// Appends a phase, or extends the last one if it is the same wait.
void append_phase(std::vector<Phase>& phases, const Phase& next);
// Returns the phases that a report may state: each guess becomes PhaseKind::other.
std::vector<Phase> stated_phases(const std::vector<Phase>& phases);

// Harmed records come first, by kind and number. The waits of clients follow, by the time for which a stop lasted or a
// slow record waited, and then the states of the cluster.
bool is_worse(const Episode& a, const Episode& b);
// Returns the longest length of the episodes whose kind has this index in kHarmMeasures, or 0.
model::Duration longest_episode(const std::vector<Episode>& episodes, std::size_t harm);

}  // namespace sim
