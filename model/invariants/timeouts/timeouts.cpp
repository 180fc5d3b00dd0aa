#include "model/invariants/timeouts/timeouts.h"

#include <algorithm>
#include <array>
#include <string>

#include "model/invariants/predicates/rows.h"
#include "model/invariants/timeouts/decider.h"
#include "model/rules/rules.h"

namespace model {
namespace {

struct Timeout {
  std::string_view setting{};
  std::string_view decision{};  // "fence": the peer's name follows
  std::string_view silence{};   // "without a heartbeat"
  bool is_about_partition = false;
  // How much later Kafka may notice that the time is over, and where Kafka says so. Null: Kafka sets a timer.
  Duration (*period)(const View&, NodeId decider, Duration limit) = nullptr;
  std::string_view source{};
  // Whether the decider can and must decide, now that the time is over. Null: always.
  bool (*is_due)(const View&, NodeId decider, const WatchKey&, const TimeoutWatch&) = nullptr;
};

constexpr Duration kClockResolution = milliseconds(1);  // Kafka counts whole milliseconds
constexpr Duration kThreadWakesUp = milliseconds(100);  // also after a pause, and on a fast clock

// The periodic check fences one broker, and comes again after that write.
Duration fencing_period(const View& view, NodeId /*controller*/, Duration session) {
  if (view.rules.kraft.fence_check == FenceCheck::at_expiry) return {};
  const Duration turn = view.config.quorum.controller_quorum_append_linger + milliseconds(10);
  return session / 8 + turn * std::ssize(view.config.brokers);
}

// A parked fetch counts again when the leader reads it. With more than three voters, the last round of fetches may
// end a whole timeout after its first fetch.
Duration check_quorum_period(const View& view, NodeId leader, Duration limit) {
  return milliseconds(500) + (fetching_voters_needed(*raft_at(view, leader)) > 1 ? limit : Duration{});
}

// By TimeoutId.
constexpr std::array<Timeout, kTimeouts> kTimeoutTable{
    Timeout{.setting = "zookeeper.session.timeout.ms",
            .decision = "expire the session of",
            .silence = "without a message",
            .period = [](const View& view, NodeId, Duration) { return view.config.zookeeper_tick; },
            .source = "ExpiryQueue checks at each tick"},
    Timeout{.setting = "broker.session.timeout.ms",
            .decision = "fence",
            .silence = "without a heartbeat",
            .period = fencing_period,
            .source = "QuorumController checks at the expiry, and since 4.0 eight times per session"},
    Timeout{.setting = "replica.lag.time.max.ms",
            .decision = "propose an ISR without",
            .silence = "of lag",
            .is_about_partition = true,
            .period = [](const View&, NodeId, Duration limit) { return limit / 2; },
            .source = "ReplicaManager's task isr-expiration runs twice per timeout",
            .is_due = is_shrink_due},
    Timeout{.setting = "controller.quorum.fetch.timeout.ms",
            .decision = "give up its leader",
            .silence = "without a successful fetch",
            .source = "FollowerState sets a timer"},
    Timeout{.setting = "1.5 times controller.quorum.fetch.timeout.ms",
            .decision = "resign",
            .silence = "without fetches from a majority",
            .period = check_quorum_period,
            .source = "LeaderState sets a timer after each round of fetches, which wait for up to 500 ms"},
    Timeout{.setting = "session.timeout.ms",
            .decision = "remove the member",
            .silence = "without a request",
            .source = "GroupCoordinator sets a timer, its DelayedHeartbeat"},
    Timeout{.setting = "the lease (metadata.max.age.ms, or 5 minutes in librdkafka)",
            .decision = "leave its read replica",
            .silence = "of its lease",
            .is_about_partition = true,
            .source = "SubscriptionState.preferredReadReplica checks at each poll"},
};

const Timeout& timeout_of(const WatchKey& key) { return kTimeoutTable.at(static_cast<std::size_t>(key.timeout)); }

std::string milliseconds_text(std::int64_t us) { return number_text(us / 1'000) + " ms"; }

void report_mistiming(const Decider& decider, const WatchKey& key, const TimeoutWatch& watch, bool is_late) {
  if (decider.all.breach) return;
  const Timeout& row = timeout_of(key);
  const Instant contact = is_late ? watch.contact.latest : watch.contact.earliest;
  const Instant since = contact == kNever ? watch.able_since : contact;
  std::string text = name_of(decider.view, decider.step.node);
  text += is_late ? " has not decided to " : " decides to ";
  text += row.decision;
  if (key.peer != decider.step.node) text += " " + name_of(decider.view, key.peer);
  text += (is_late ? " after " : " after only ") + milliseconds_text(decider.step.now.us - since.us) + " ";
  text +=
      std::string(row.silence) + ", although " + std::string(row.setting) + " is " + milliseconds_text(watch.limit.us);
  if (is_late) text += " (" + std::string(row.source) + ")";
  const PartitionId partition = row.is_about_partition ? partition_id(key.about) : PartitionId{};
  decider.all.breach = Breach{decider.step.node, row.is_about_partition, partition, text};
}

std::int64_t end_of_watch(const TimeoutWatch& watch) { return watch.contact.latest.us + watch.limit.us; }

// The node has been in its present state since its previous step.
void look_for_late_decisions(const Decider& decider) {
  const WatchedStep& step = decider.step;
  std::int64_t next = INT64_MAX;
  for (auto& [key, watch] : decider.own.watches) {
    next = std::min(next, end_of_watch(watch));
    if (step.now.us < end_of_watch(watch)) continue;
    const Timeout& row = timeout_of(key);
    if (step.is_impaired || (row.is_due != nullptr && !row.is_due(decider.view, step.node, key, watch))) {
      watch.able_since = step.now;
      continue;
    }
    const Duration period = row.period == nullptr ? Duration{} : row.period(decider.view, step.node, watch.limit);
    const Instant due{std::max(end_of_watch(watch), watch.able_since.us)};
    if (Clock(step.now).has_elapsed(due, period + kThreadWakesUp)) report_mistiming(decider, key, watch, true);
  }
  decider.own.next_look = {next};
}

void before_step(const Decider& decider) {
  const WatchedStep& step = decider.step;
  if (step.input != nullptr && std::holds_alternative<Started>(*step.input)) {
    // Only ZooKeeper's sessions outlive the process.
    if (step.node != kZooKeeper) decider.own = {};
    for (auto& [key, watch] : decider.own.watches) watch.contact = decider.just_now();
    return;
  }
  if (decider.view.config.is_broker(step.node)) watch_waiting_members(decider);
  if (step.now.us >= decider.own.next_look.us) look_for_late_decisions(decider);
  if (decider.received<QuorumFetchResponse>() != nullptr) watch_quorum_answer(decider);
}

void after_step(const Decider& decider) {
  const ClusterConfig& config = decider.view.config;
  const NodeId node = decider.step.node;
  if (node == kZooKeeper) return watch_zookeeper_sessions(decider);
  if (config.is_consumer(node)) return watch_leases(decider);
  if (config.is_broker(node)) {
    watch_followers(decider);
    watch_members(decider);
  }
  if (!config.is_kraft()) return;
  watch_quorum(decider);
  watch_broker_sessions(decider);
}

bool timeouts_are_kept(const View& view, Breach& breach) {
  const std::optional<Breach>& found = view.history.timeouts.breach;
  if (found) breach = *found;
  return !found;
}

constexpr std::array kTimeoutRows{
    Invariant{
        .name = kTimeoutsKept,
        .statement = "A node gives up another when the timeout for that is over: not earlier, and at most Kafka's "
                     "checking period later.",
        .precondition =
            "a session, a replica's lag, a quorum's fetch or a lease times out with \"check_timeouts\": true",
        .holds_everywhere = timeouts_are_kept,
        .broken_by = "broker-session-late",
        .needs_timeout_check = true,
    },
};

}  // namespace

TimeoutWatch* Decider::find(const WatchKey& key) const {
  const auto found = own.watches.find(key);
  return found == own.watches.end() ? nullptr : &found->second;
}

TimeoutWatch& Decider::begin(const WatchKey& key, Duration limit, LastContact contact) const {
  TimeoutWatch& watch = own.watches[key] = {limit, contact, step.now};
  own.next_look.us = std::min(own.next_look.us, end_of_watch(watch));
  return watch;
}

void Decider::judge_decision(const WatchKey& key) const {
  const TimeoutWatch* watch = find(key);
  if (watch == nullptr || step.is_impaired) return;
  ++all.decisions;
  if (!Clock(step.now).has_elapsed(watch->contact.earliest, watch->limit - kClockResolution))
    report_mistiming(*this, key, *watch, false);
}

std::span<const Invariant> timeout_rows() { return kTimeoutRows; }

void watch_timeouts(TimeoutHistory& history, const View& view, const WatchedStep& step) {
  if (view.config.is_producer(step.node)) return;
  const Decider decider{history, history.deciders[static_cast<std::size_t>(step.node)], view, step};
  if (step.effects == nullptr) return before_step(decider);
  after_step(decider);
}

}  // namespace model
