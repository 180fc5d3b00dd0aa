// What the invariant timeouts-kept remembers: when each node has last heard from the peers that it may have to give up.
// Every instant is on the clock of that node, the decider.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "model/invariants/invariant.h"
#include "model/message.h"
#include "model/rules/rules_timeouts.h"

namespace model {

struct WatchKey {
  TimeoutId timeout{};
  NodeId peer = kNoNode;
  std::int64_t about = 0;  // a session, an incarnation, a partition or a member's slot
  auto operator<=>(const WatchKey&) const = default;
};

// The messages do not always show whether or when the decider has counted a request, as when the request waits behind
// another one. A decision is early by the first bound, and late by the second.
struct LastContact {
  Instant earliest{}, latest{};
};

struct LastFetch {
  LastContact at{};
  FetchPartition asked{{}, kNoEpoch, kNoEpoch, kUnknownOffset};
  Offset leader_end = kUnknownOffset;
  bool is_queued = false;  // the leader has not read it yet
};

// One partition in the fetch session of a follower's connection.
struct SessionPartition {
  FetchPartition asked{};  // by the last request that named it
  bool rests = false;      // by the last answer that named it
};

// An election or a rebalance ends a lease before its time.
struct LeaseBasis {
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch = kNoEpoch;
  std::int32_t revocations = 0;
  bool operator==(const LeaseBasis&) const = default;
};

struct TimeoutWatch {
  Duration limit{};
  LastContact contact{};
  Instant able_since{};               // until then the decider was impaired, or the decision was not due
  std::optional<ConnectionId> via{};  // of a ZooKeeper session
  LastFetch fetch{};                  // of a follower
  LeaseBasis basis{};                 // of a lease
};

struct MemberRequest {
  ConnectionId via{};
  std::optional<WatchKey> member{};
  Instant arrived{};
};

struct DeciderHistory {
  std::map<WatchKey, TimeoutWatch> watches;
  Instant next_look;  // no watch expires earlier
  bool has_queued_fetch = false;
  std::map<ConnectionId, std::map<PartitionId, SessionPartition>> fetch_sessions;
  Offset image_offset = kUnknownOffset;         // of an active controller, when its brokers were last compared
  Voters voters;                                // of a quorum leader
  std::map<NodeId, LastContact> voter_fetches;  // that it has had from them
  std::vector<MemberRequest> member_requests;   // that a coordinator has not answered yet
};

struct TimeoutHistory {
  std::vector<DeciderHistory> deciders;  // by NodeId; empty unless ClusterConfig::checks_timeouts
  std::int64_t decisions = 0;            // that were judged
  std::optional<Breach> breach;          // the first one
};

}  // namespace model
