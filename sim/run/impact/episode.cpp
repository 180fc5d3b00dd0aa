#include "sim/run/impact/episode.h"

#include <algorithm>
#include <array>
#include <tuple>

#include "sim/run/impact/mechanisms.h"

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
                                                           "member_session",   "poll_interval",
                                                           "log_recovery",     "hung_disk",
                                                           "bootstrap",        "metadata_age",
                                                           "client_error",     "topic_creation",
                                                           "link_repair",      "fault_end",
                                                           "rebalance",        "returning_follower",
                                                           "stale_broker",     "retransmission",
                                                           "fetch_backoff",    "reconnect_backoff",
                                                           "slow_path",        "network_limit",
                                                           "disk_limit",       "follower_fetch",
                                                           "client_metadata",  "catch_up",
                                                           "fetch_wait",       "other"});
  static_assert(kNames.size() == static_cast<std::size_t>(PhaseKind::other) + 1);
  return kNames[static_cast<std::size_t>(kind)];
}

std::string_view name_of(ReasonKind kind) {
  constexpr auto kNames = std::to_array<std::string_view>({"no_broker",
                                                           "one_replica",
                                                           "too_few_replicas",
                                                           "no_spare_replica",
                                                           "replica_copying",
                                                           "only_dead_brokers",
                                                           "unreachable_replica",
                                                           "stale_replica",
                                                           "send_blocked",
                                                           "limit_expired",
                                                           "preferred_election",
                                                           "long_link",
                                                           "no_offsets_topic",
                                                           "oversized_records",
                                                           "referred_again",
                                                           "last_in_sync_replica",
                                                           "last_eligible_replica",
                                                           "last_known_leader",
                                                           "new_disk",
                                                           "clean_elections",
                                                           "open_gap"});
  static_assert(kNames.size() == static_cast<std::size_t>(ReasonKind::open_gap) + 1);
  return kNames[static_cast<std::size_t>(kind)];
}

model::Duration Episode::time_in(PhaseKind wait) const {
  model::Duration sum;
  for (const Phase& phase : phases) {
    if (phase.kind == wait) sum = sum + (phase.until - phase.from);
  }
  return sum;
}

void append_phase(std::vector<Phase>& phases, const Phase& next) {
  const auto wait_of = [](const Phase& one) {
    return std::tie(one.kind, one.node, one.setting, one.is_guess, one.leader);
  };
  if (phases.empty() || wait_of(phases.back()) != wait_of(next)) return phases.push_back(next);
  phases.back().until = next.until;
}

std::vector<Phase> stated_phases(const std::vector<Phase>& phases) {
  std::vector<Phase> stated;
  for (const Phase& phase : phases)
    append_phase(stated, phase.is_guess ? Phase{PhaseKind::other, phase.from, phase.until} : phase);
  return stated;
}

model::Duration longest_episode(const std::vector<Episode>& episodes, std::size_t harm) {
  model::Duration longest;
  for (const Episode& episode : episodes) {
    if (static_cast<std::size_t>(episode.kind) == harm && episode.length() > longest) longest = episode.length();
  }
  return longest;
}

bool is_worse(const Episode& a, const Episode& b) {
  const auto rank = [](const Episode& one) {
    const bool is_slow = is_client_wait(one.kind) && !is_stop(one.kind);
    return std::tuple(is_client_wait(one.kind) ? EpisodeKind::writes_stopped : one.kind, -one.records,
                      -(is_slow ? one.longest_wait : one.length()).us, one.kind);
  };
  return rank(a) < rank(b);
}

}  // namespace sim
