#include "tools/remedies/change_sentence.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>

#include "reports/story/waits.h"
#include "reports/text/words.h"

namespace remedies {
namespace {

std::string_view action_of(Remedy id) {
  using enum Remedy;
  switch (id) {
    case restore_replicas:
      return "bring every replica back into its ISR first";
    case persistent_storage:
      return "keep the logs on persistent storage";
    case more_brokers:
      return "add brokers";
    case more_racks:
      return "use a third rack";
    case more_replicas:
      return "give each partition more replicas";
    case spread_replicas:
      return "put the replicas of a partition into different racks";
    case min_insync_replicas:
      return "require more in-sync replicas for a write";
    case clean_elections:
      return "elect only replicas that are in sync";
    case eligible_leader_replicas:
      return "turn on eligible leader replicas";
    case more_controllers:
      return "add controllers";
    case spread_controllers:
      return "put the controllers into different racks";
    case acks_all:
      return "let each write wait for all in-sync replicas";
    case more_offsets_replicas:
      return "give the committed offsets more replicas";
    case idempotence:
      return "make the producers idempotent";
    case static_membership:
      return "give each consumer a permanent identity in its group";
    case committed_offsets:
      return "let the consumers commit their offsets";
    case earliest_reset:
      return "let a consumer without a position start at the oldest record";
    case more_retries:
      return "let the producers retry for longer";
    case rebootstrap:
      return "let the clients return to their bootstrap servers";
    case larger_records:
      return "allow larger records";
    case larger_buffer:
      return "give the producers a larger buffer";
    case flushes:
      return "flush each write to the disk";
    case throttle:
      return "throttle the reassignment";
    case clean_stop:
      return "stop the brokers cleanly instead of killing them";
    case slower_roll:
      return "wait longer between the restarts";
    case wait_for_isr:
      return "stop the next broker only when the ISRs are full again";
    case throttled_copy:
      return "throttle the copying of replicas";
    case stop_sick_broker:
      return "stop the broker that has the bad disk";
    case stop_cut_broker:
      return "stop the broker that is cut off";
    case lower_min_insync_replicas:
      return "require fewer in-sync replicas for a write";
    case unclean_elections:
      return "let a replica from outside the ISR become the leader";
    case acks_one:
      return "let the leader alone acknowledge a write";
    case newer_kafka:
      return "upgrade the brokers";
    case newer_clients:
      return "upgrade the clients";
  }
  return "";
}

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
    {"socket.connection.setup.timeout.ms", "the first wait for a connection"},
    {"socket.connection.setup.timeout.max.ms", "the longest wait for a connection"},
    {"api.version.request.timeout.ms", "the wait for a new connection's first response"},
    {"reconnect.backoff.ms", "the first pause before a reconnect"},
    {"reconnect.backoff.max.ms", "the longest pause before a reconnect"},
    {"retry.backoff.ms", "the pause before a retry"},
    {"replica.fetch.backoff.ms", "a follower's pause after a refused fetch"},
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
    if (!model::is_among(values, value)) values.push_back(value);
  }
  return values;
}

std::string clause_for(const Proposal& proposal, const std::string& name) {
  if (const auto row = std::ranges::find(changes(), name, &Change::name); row != changes().end()) {
    const bool names_release = row->kind == Kind::upgrade && !proposal.new_release.empty();
    return std::string(action_of(row->id)) + (names_release ? " to Kafka " + proposal.new_release : "");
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
