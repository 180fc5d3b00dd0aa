// A second member of one of the application's groups, which neither reads nor commits. It is a client of the gateway,
// and joins with the application's first subscription. The application stays the leader, and runs its own assignor.
#pragma once

#include <map>
#include <optional>

#include "tools/wire/gateway.h"

namespace wire {

// Whether a copy of the group's first subscription describes a new member. That of Kafka Streams names its process.
bool takes_visitor(const GroupActivity& group);

class Visitor {
 public:
  // Joins a group that takes a visitor. Both references outlive it. `stay` counts from its first assignment.
  Visitor(LiveCluster& cluster, Gateway& gateway, model::GroupId group, model::Duration stay);

  // Takes its own answers from the gateway's outputs, and sends the request that is due.
  void proceed(std::vector<Output>& outputs);
  bool has_joined() const { return generation_ >= 0; }
  bool has_left() const { return !connection_; }
  // The application's commits that repeated or lowered an offset while the visitor owned the partition. A first commit
  // may finish work from before the rebalance, but a repeated one would undo the new owner's progress.
  std::int64_t stale_commits() const;

 private:
  void ask(ApiKey api, Request request);
  void take(const Response& response);
  void leave();

  LiveCluster& cluster_;
  Gateway& gateway_;
  model::GroupId group_;
  model::Duration stay_;
  JoinGroupRequest join_;
  std::optional<std::uint32_t> connection_;
  RequestHeader asked_;
  std::int32_t generation_ = -1;
  std::optional<sim::Time> heartbeat_at_, leave_at_;
  std::map<std::int32_t, std::set<std::string>> owned_;  // by generation: the names of partitions
};

}  // namespace wire
