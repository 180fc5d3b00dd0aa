// The conditions under which a deviation can decide a result. `describe fidelity` states each of them in words.
// A condition must not read Outcome::facts, because `test` and `compare` keep none. Thresholds are estimates of where
// a user would notice the difference.
#pragma once

#include <string_view>
#include <vector>

#include "sim/run/run.h"

namespace sim::fidelity {

using Impaired = sim::Impairment::Kind;

struct FinishedRun {
  const sim::Plan& plan;
  const model::ClusterConfig& config;      // of the plan
  const sim::Outcome& outcome;             // with its figures
  std::vector<sim::ImpairmentSpan> spans;  // of the outcome

  // A span without an end lasts until the end of the run.
  model::Duration length_of(const sim::ImpairmentSpan& span) const;
  // Returns null if no fault caused the span.
  const sim::Fault* fault_of(const sim::ImpairmentSpan& span) const;
  // Whether the node or one of its links had that impairment for at least that long without a break.
  bool had(model::NodeId node, Impaired kind, model::Duration least = {}) const;
  // Whether the broker may have lost its session: it was down, paused, or cut off from ZooKeeper or a controller.
  bool was_absent(model::NodeId broker) const;
  // Whether the brokers are older than the release. Use this only for a change that the model's history lacks.
  bool is_before(std::string_view release) const;
};

// These depend on faults and settings.
bool outlasts_tcp(const FinishedRun& run);
bool reconnects_old_broker(const FinishedRun& run);
bool waits_during_packet_loss(const FinishedRun& run);
bool connects_through_cut(const FinishedRun& run);
bool outlasts_rebootstrap_trigger(const FinishedRun& run);
bool times_out_control_request(const FinishedRun& run);
bool hangs_broker_disk(const FinishedRun& run);
bool loses_zookeeper_site(const FinishedRun& run);
bool reassigns_in_old_release(const FinishedRun& run);
bool truncates_old_follower(const FinishedRun& run);
bool disturbs_group(const FinishedRun& run);
bool assigns_by_rack(const FinishedRun& run);
bool stalls_librdkafka_member(const FinishedRun& run);

// These depend on sizes and rates (load_conditions.cpp).
bool forces_flushes(const FinishedRun& run);
bool fills_tcp_window(const FinishedRun& run);
bool needs_bandwidth(const FinishedRun& run);
bool saturates_network(const FinishedRun& run);
bool reads_cold_backlog(const FinishedRun& run);
bool crowds_slow_disk(const FinishedRun& run);
bool tunes_bursts(const FinishedRun& run);
bool overfills_batch(const FinishedRun& run);
bool exceeds_follower_limit(const FinishedRun& run);
bool endangers_held_records(const FinishedRun& run);
bool skips_log_recovery(const FinishedRun& run);
bool loads_large_offsets_log(const FinishedRun& run);
bool loses_crowded_broker(const FinishedRun& run);
bool ignores_other_partitions(const FinishedRun& run);

}  // namespace sim::fidelity
