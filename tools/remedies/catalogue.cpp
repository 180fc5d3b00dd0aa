#include "tools/remedies/catalogue.h"

#include <algorithm>
#include <array>

#include "model/base/ensure.h"

namespace remedies {
namespace {

constexpr std::string_view kMachines = "new or moved machines",
                           kReactionTime = "an alarm and an operator must react in that time",
                           kFewerReplicas = "the broker's partitions have one replica less meanwhile";

constexpr auto kChangeRows = [] {
  using enum Remedy;
  using enum Kind;
  return std::to_array<Change>({
      {acks_all, "acks=all", "each write waits for the followers", design, true},
      {idempotence, "enable.idempotence", "a producer needs acks=all, and has at most 5 requests in flight", design,
       true},
      {clean_elections, "clean elections", "a partition has no leader while its whole ISR is down", design, true},
      {min_insync_replicas, "a higher min.insync.replicas",
       "a leader that is cut off from its followers refuses writes", design, true},
      {restore_replicas, "full ISRs", "the missing replicas must catch up", design},
      {wait_for_isr, "waiting until the ISR is full", "the maintenance takes longer", design},
      {start_server, "starting a server that is down", kReactionTime, gentle_action},
      {replace_replicas, "moving the replicas of a broker that is gone", "replicas must be copied", gentle_action},
      {persistent_storage, "persistent storage", "persistent volumes", design, true},
      {default_timeouts, "Kafka's default timeouts", "the problem that led to the change can return", design},
      {more_brokers, "more brokers", kMachines, design},
      {more_racks, "a third rack", kMachines, design},
      {spread_replicas, "replicas in different racks", "replicas must be copied", design},
      {more_replicas, "more replicas", "more disk space and replication traffic", design},
      {more_offsets_replicas, "more replicas of __consumer_offsets",
       "an existing __consumer_offsets must be reassigned", design},
      {more_controllers, "more controllers", kMachines, design},
      {spread_controllers, "controllers in different racks", kMachines, design},
      {eligible_leader_replicas, "eligible leader replicas", "a partition may wait longer for a safe leader", design},
      {static_membership, "static membership", "a member that stops keeps its partitions until its session expires",
       design},
      {committed_offsets, "committed offsets", "the consumer depends on its coordinator", design, true},
      {earliest_reset, "auto.offset.reset", "a consumer without a position reads the whole log", design, true},
      {more_retries, "longer retries", "the application learns of a failure later", design, true},
      {rebootstrap, "metadata.recovery.strategy", "bootstrap.servers must always name a running broker", design, true},
      {more_bootstrap_servers, "more bootstrap servers", "the list must follow changes of the brokers", design, true},
      {larger_records, "a higher limit on the size of records", "brokers and clients need more memory", design, true},
      {throttle, "a throttled reassignment", "the reassignment takes longer", gentle_action},
      {clean_stop, "a clean stop", "only a planned restart allows it, and the process needs time to exit",
       gentle_action},
      {slower_roll, "a slower rolling restart", "the restart takes longer", gentle_action},
      {throttled_copy, "a throttled copy", "a replica takes longer to rejoin the ISR", gentle_action},
      {stop_sick_broker, "stopping a broker with a bad disk", kFewerReplicas, gentle_action},
      {stop_cut_broker, "stopping a broker that is cut off", kFewerReplicas, gentle_action},
      {stop_slow_broker, "stopping a broker with a bad link", kFewerReplicas, gentle_action},
      {stop_controller, "stopping a troubled controller", "the quorum has one voter less meanwhile", gentle_action},
      {keep_down, "keeping a flapping server down", "the cluster has one server less meanwhile", gentle_action},
      {move_leaders, "moving the leaders off a troubled broker", "the other brokers get its clients", gentle_action},
      {move_replicas, "moving the replicas off a troubled broker", "replicas must be copied", gentle_action},
      {larger_buffer, "a larger buffer", "the producer needs more memory, and loses more if it crashes", tuning, true},
      {flushes, "flush.messages", "each write waits for the disk", tuning, true},
      {newer_kafka, "a newer release", "an upgrade", upgrade},
      {newer_clients, "newer clients", "an upgrade of the clients", upgrade},
      {lower_min_insync_replicas, "a lower min.insync.replicas",
       "less durability, because a leader may acknowledge records that its followers lack", weakens_durability, true},
      {forced_election, "one unclean election", "the records that only the absent replica has are lost",
       weakens_durability, true},
      {unclean_elections, "unclean elections", "a replica that lacks acknowledged records may become the leader",
       weakens_durability, true},
      {acks_one, "acks=1", "a leader's failure can lose acknowledged records", weakens_durability, true},
  });
}();
static_assert(kChangeRows.size() == static_cast<std::size_t>(Remedy::acks_one) + 1);

constexpr std::string_view kEarlyRetries = "a slow broker causes retries sooner",
                           kLateRetries = "a client waits longer for a dead broker",
                           kEarlyFailover = "a shorter stall of a broker counts as a failure",
                           kLateFailover = "the failover after a real crash takes longer",
                           kMoreMetadata = "the clients ask for metadata more often",
                           kMoreAttempts = "a dead broker gets more connection attempts",
                           kLateError = "the application learns of a failure later";

constexpr auto kTimeoutRows = std::to_array<Timeout>({
    {"delivery.timeout.ms", 0, "", kLateError},
    {"message.timeout.ms", 0, "", kLateError},
    {"max.block.ms", 0, "", "send() blocks the application for longer"},
    {"replica.lag.time.max.ms", 2'000, "a slow follower leaves the ISR sooner",
     "writes wait longer for a follower that is cut off"},
    {"broker.session.timeout.ms", 4'000, kEarlyFailover, kLateFailover},
    {"zookeeper.session.timeout.ms", 4'000, kEarlyFailover, kLateFailover},
    {"session.timeout.ms", 6'000, "a shorter pause of a member causes a rebalance",
     "the partitions of a dead member wait longer"},
    {"max.poll.interval.ms", 5'000, "slow processing causes a rebalance sooner",
     "a member that hangs keeps its partitions for longer"},
    {"request.timeout.ms", 2'000, kEarlyRetries, kLateRetries},
    {"socket.timeout.ms", 2'000, kEarlyRetries, kLateRetries},
    {"metadata.max.age.ms", 1'000, kMoreMetadata, "", true},
    {"topic.metadata.refresh.interval.ms", 1'000, kMoreMetadata, "", true},
    {"auto.commit.interval.ms", 500, "the coordinator gets more commits", "", true},
    {"controller.quorum.fetch.timeout.ms", 1'000, "a shorter stall of the controller causes an election",
     "a dead controller is replaced later"},
    {"controller.quorum.election.timeout.ms", 500, "slow votes cause another election",
     "a failed election is repeated later"},
    {"controller.quorum.request.timeout.ms", 1'000, "a slow controller causes retries sooner",
     "a request to a dead controller is repeated later"},
    {"socket.connection.setup.timeout.ms", 1'000, kEarlyRetries, kLateRetries},
    {"socket.connection.setup.timeout.max.ms", 1'000, kEarlyRetries, kLateRetries},
    {"api.version.request.timeout.ms", 1'000, kEarlyRetries, kLateRetries},
    {"reconnect.backoff.ms", 100, kMoreAttempts, ""},
    {"reconnect.backoff.max.ms", 500, kMoreAttempts, ""},
    {"retry.backoff.ms", 100, "the brokers get more retries", "each retry comes later"},
    {"replica.fetch.backoff.ms", 100, "a follower repeats refused fetches more often", ""},
    {"replica.fetch.wait.max.ms", 1, "idle followers send more fetches, which costs the brokers CPU time", ""},
    {"group.initial.rebalance.delay.ms", 1'000, "a new group rebalances more often", ""},
});

}  // namespace

std::span<const Change> changes() { return kChangeRows; }

const Change& change_of(Remedy id) {
  const auto row = std::ranges::find(changes(), id, &Change::id);
  ENSURE(row != changes().end());
  return *row;
}

std::string price_of(Remedy id) { return std::string(change_of(id).price); }

std::span<const Timeout> timeouts() { return kTimeoutRows; }

const Timeout* find_timeout(std::string_view key) {
  const auto row = std::ranges::find(timeouts(), key, &Timeout::key);
  return row == timeouts().end() ? nullptr : &*row;
}

}  // namespace remedies
