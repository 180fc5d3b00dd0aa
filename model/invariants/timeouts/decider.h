// One node during one step, as the rows of the table of timeouts see it.
#pragma once

#include <cstdint>

#include "model/invariants/timeouts/timeouts.h"
#include "model/invariants/view.h"

namespace model {

struct Decider {
  TimeoutHistory& all;
  DeciderHistory& own;
  const View& view;
  const WatchedStep& step;

  // The message that the node receives, if it is of that type.
  template <typename Message>
  const Message* received() const {
    const auto* input = std::get_if<Received>(step.input);
    return input == nullptr ? nullptr : std::get_if<Message>(input->body);
  }
  const ConnectionId& via() const { return std::get<Received>(*step.input).via; }
  // The answer that the node sends to that message in the same step. Null: there is none.
  template <typename Message>
  const Message* immediate_answer() const {
    for (const Send& sent : step.effects->sends) {
      if (sent.via == via()) return std::get_if<Message>(&sent.body);
    }
    return nullptr;
  }
  LastContact just_now() const { return {step.now, step.now}; }

  TimeoutWatch* find(const WatchKey& key) const;
  // Replaces any watch of that key.
  TimeoutWatch& begin(const WatchKey& key, Duration limit, LastContact contact) const;
  // Calls visit(key, watch) for each watch of that timeout. The call may erase that watch.
  template <typename Visit>
  void for_each(TimeoutId timeout, Visit visit) const {
    auto next = own.watches.lower_bound({timeout, NodeId{}, INT64_MIN});
    while (next != own.watches.end() && next->first.timeout == timeout) {
      auto& [key, watch] = *next++;
      visit(WatchKey(key), watch);
    }
  }
  // The node gives up the peer because of this timeout. Without a watch, nothing is judged.
  void judge_decision(const WatchKey& key) const;
};

// --- broker_sessions.cpp ---
void watch_zookeeper_sessions(const Decider& decider);
void watch_broker_sessions(const Decider& decider);

// --- replica_lag.cpp ---
void watch_followers(const Decider& decider);
bool is_shrink_due(const View& view, NodeId leader, const WatchKey& key, const TimeoutWatch& watch);

// --- quorum_timeouts.cpp ---
void watch_quorum_answer(const Decider& decider);  // before the step
void watch_quorum(const Decider& decider);
// How many other voters a leader must hear from.
std::size_t fetching_voters_needed(const RaftMemory& leader);

// --- consumer_timeouts.cpp ---
void watch_waiting_members(const Decider& decider);  // before the step
void watch_members(const Decider& decider);
void watch_leases(const Decider& decider);

}  // namespace model
