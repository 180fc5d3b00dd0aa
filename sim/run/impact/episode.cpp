#include "sim/run/impact/episode.h"

#include <array>
#include <tuple>

namespace sim {

std::string_view name_of(EpisodeKind kind) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"metadata_lost", "records_lost", "records_skipped", "records_failed", "records_duplicated", "records_read_again",
       "records_reordered", "writes_stopped", "reads_stopped", "lag_growing", "writes_slow", "reads_slow", "no_leader",
       "below_min_isr", "no_controller"});
  static_assert(kNames.size() == kEpisodeKinds);
  return kNames[static_cast<std::size_t>(kind)];
}

std::string_view name_of(PhaseKind kind) {
  constexpr auto kNames = std::to_array<std::string_view>({"session_expiry",   "controller_election",
                                                           "leader_election",  "isr_eviction",
                                                           "eligible_replica", "isr_growth",
                                                           "request_timeout",  "connection_timeout",
                                                           "quorum_majority",  "group_coordinator",
                                                           "log_recovery",     "hung_disk",
                                                           "link_repair",      "fault_end",
                                                           "stale_broker",     "retransmission",
                                                           "fetch_backoff",    "slow_path",
                                                           "network_limit",    "disk_limit",
                                                           "catch_up",         "other"});
  static_assert(kNames.size() == static_cast<std::size_t>(PhaseKind::other) + 1);
  return kNames[static_cast<std::size_t>(kind)];
}

model::Duration Episode::time_in(PhaseKind wait) const {
  model::Duration sum;
  for (const Phase& phase : phases) {
    if (phase.kind == wait) sum = sum + (phase.until - phase.from);
  }
  return sum;
}

bool is_worse(const Episode& a, const Episode& b) {
  return std::tuple(a.kind, b.records, b.length()) < std::tuple(b.kind, a.records, a.length());
}

}  // namespace sim
