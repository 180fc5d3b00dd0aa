#include "tools/remedies/change_sentence.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>

#include "reports/story/waits.h"
#include "reports/text/words.h"

namespace remedies {
namespace {

struct RemedyAction {
  Remedy id{};
  std::string_view action;
};
constexpr auto kRemedyActions = [] {
  using enum Remedy;
  return std::to_array<RemedyAction>({
      {restore_replicas, "bring every replica back into its ISR first"},
      {persistent_storage, "keep the logs on persistent storage"},
      {default_timeouts, "return to Kafka's default timeouts"},
      {more_brokers, "add brokers"},
      {more_racks, "use a third rack"},
      {more_replicas, "give each partition more replicas"},
      {spread_replicas, "put the replicas of a partition into different racks"},
      {min_insync_replicas, "require more in-sync replicas for a write"},
      {clean_elections, "elect only replicas that are in sync"},
      {eligible_leader_replicas, "turn on eligible leader replicas"},
      {more_controllers, "add controllers"},
      {spread_controllers, "put the controllers into different racks"},
      {acks_all, "let each write wait for all in-sync replicas"},
      {more_offsets_replicas, "give the committed offsets more replicas"},
      {idempotence, "make the producers idempotent"},
      {static_membership, "give each consumer a permanent identity in its group"},
      {committed_offsets, "let the consumers commit their offsets"},
      {earliest_reset, "let a consumer without a position start at the oldest record"},
      {more_retries, "let the producers retry for longer"},
      {rebootstrap, "let the clients return to their bootstrap servers"},
      {more_bootstrap_servers, "give the clients every broker as a bootstrap server"},
      {larger_records, "allow larger records"},
      {larger_buffer, "give the producers a larger buffer"},
      {flushes, "flush each write to the disk"},
      {throttle, "throttle the reassignment"},
      {clean_stop, "stop the brokers cleanly instead of killing them"},
      {slower_roll, "wait longer between the restarts"},
      {wait_for_isr, "stop the next broker only when the ISRs are full again"},
      {throttled_copy, "throttle the copying of replicas"},
      {stop_sick_broker, "stop the broker that has the bad disk"},
      {stop_cut_broker, "stop the broker that is cut off"},
      {stop_slow_broker, "stop the broker that has the bad link"},
      {stop_controller, "stop the controller that has the trouble"},
      {keep_down, "keep the server down that fails again and again"},
      {move_leaders, "move the leaders off the broker that has the trouble"},
      {move_replicas, "move the replicas off the broker that has the trouble"},
      {start_server, "start the servers that are down"},
      {replace_replicas, "move the replicas of the broker that is gone"},
      {forced_election, "elect a replica from outside the ISR, and accept the loss"},
      {lower_min_insync_replicas, "require fewer in-sync replicas for a write"},
      {unclean_elections, "let a replica from outside the ISR become the leader"},
      {acks_one, "let the leader alone acknowledge a write"},
      {newer_kafka, "upgrade the brokers"},
      {newer_clients, "upgrade the clients"},
  });
}();
static_assert(kRemedyActions.size() == static_cast<std::size_t>(Remedy::acks_one) + 1);

struct TimeoutMeaning {
  std::string_view key, meaning;
};
constexpr auto kTimeoutMeanings = std::to_array<TimeoutMeaning>({
    {"delivery.timeout.ms", "the producers' time limit for a record"},
    {"message.timeout.ms", "the producers' time limit for a record"},
    {"max.block.ms", "the longest wait in send()"},
    {"replica.lag.time.max.ms", "the time for which a follower may lag"},
    {"broker.session.timeout.ms", "the brokers' session timeout"},
    {"zookeeper.session.timeout.ms", "the brokers' session timeout"},
    {"session.timeout.ms", "the consumers' session timeout"},
    {"max.poll.interval.ms", "the longest pause between two polls"},
    {"request.timeout.ms", "the wait for a response"},
    {"socket.timeout.ms", "the wait for a response"},
    {"metadata.max.age.ms", "the interval of the clients' metadata refresh"},
    {"topic.metadata.refresh.interval.ms", "the interval of the clients' metadata refresh"},
    {"auto.commit.interval.ms", "the interval of the consumers' commits"},
    {"controller.quorum.fetch.timeout.ms", "the controllers' wait for their leader"},
    {"controller.quorum.election.timeout.ms", "the time limit of a controller election"},
    {"controller.quorum.request.timeout.ms", "the wait for a controller's response"},
    {"socket.connection.setup.timeout.ms", "the first wait for a connection"},
    {"socket.connection.setup.timeout.max.ms", "the longest wait for a connection"},
    {"api.version.request.timeout.ms", "the wait for a new connection's first response"},
    {"reconnect.backoff.ms", "the first pause before a reconnect"},
    {"reconnect.backoff.max.ms", "the longest pause before a reconnect"},
    {"retry.backoff.ms", "the pause before a retry"},
    {"replica.fetch.backoff.ms", "a follower's pause after a refused fetch"},
    {"replica.fetch.wait.max.ms", "the time for which a leader holds a follower's empty fetch"},
    {"group.initial.rebalance.delay.ms", "the delay of a group's first rebalance"},
});

// Returns the values that the options give to a key, with or without a prefix such as "consumer.".
std::vector<std::string> values_of_setting(const Proposal& proposal, const std::string& key) {
  std::vector<std::string> values;
  for (const Option& option : proposal.options) {
    const std::size_t sign = option.value.find('=');
    if (option.name != "--set" || sign == std::string::npos) continue;
    const std::string name = option.value.substr(0, sign);
    // "broker.session.timeout.ms" is a timeout of its own, and not "session.timeout.ms" with a prefix.
    if (name != key && (!name.ends_with("." + key) || find_timeout(name) != nullptr)) continue;
    std::string value = option.value.substr(sign + 1);
    std::int64_t ms = 0;
    if (key.ends_with(".ms") && std::from_chars(value.data(), value.data() + value.size(), ms).ec == std::errc())
      value = reports::short_seconds(model::milliseconds(ms));
    if (!std::ranges::contains(values, value)) values.push_back(value);
  }
  return values;
}

std::string clause_for(const Proposal& proposal, const std::string& name) {
  if (const auto row = std::ranges::find(changes(), name, &Change::name); row != changes().end()) {
    const bool names_release = row->kind == Kind::upgrade && !proposal.new_release.empty();
    return std::string(std::ranges::find(kRemedyActions, row->id, &RemedyAction::id)->action) +
           (names_release ? " to Kafka " + proposal.new_release : "");
  }
  const auto known = std::ranges::find(kTimeoutMeanings, name, &TimeoutMeaning::key);
  const std::string_view subject = known == kTimeoutMeanings.end() ? name : known->meaning;
  const std::vector<std::string> values = values_of_setting(proposal, name);
  return values.empty() ? fmt::format("change {}", subject)
                        : fmt::format("set {} to {}", subject, reports::listed(values));
}

}  // namespace

std::string change_sentence(const Proposal& proposal) {
  std::vector<std::string> clauses;
  for (const std::string& name : proposal.names) clauses.push_back(clause_for(proposal, name));
  return reports::capitalized(reports::joined(clauses, ", and ")) + ".";
}

}  // namespace remedies
