#include "tools/remedies/changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "model/base/ensure.h"
#include "model/client/libraries.h"
#include "model/rules/changes.h"
#include "model/rules/rules.h"
#include "scenarios/plan/key_tables.h"
#include "sim/run/impact/mechanisms.h"

namespace remedies {
namespace {

using sim::EpisodeKind;
using sim::PhaseKind;

template <typename Value>
Option set(std::string_view key, const Value& value) {
  return {"--set", fmt::format("{}={}", key, value)};
}
Options only_if(bool is_in_play, const Option& option) { return is_in_play ? Options{option} : Options{}; }

bool waits_for(const Symptom& symptom, PhaseKind kind) {
  return std::ranges::any_of(symptom.outcome.impact.episodes,
                             [&](const sim::Episode& one) { return one.time_in(kind) >= sim::kLate; });
}
bool is_loss(const Symptom& symptom) {
  return symptom.harm == EpisodeKind::records_lost || symptom.harm == EpisodeKind::records_skipped;
}
bool is_outage(const Symptom& symptom) {
  return symptom.harm >= EpisodeKind::writes_stopped || symptom.harm == EpisodeKind::records_failed;
}

// The topics that had an episode, except for __consumer_offsets.
std::vector<const model::TopicConfig*> harmed_topics(const Symptom& symptom) {
  const model::ClusterConfig& config = symptom.plan.config;
  std::vector<bool> is_harmed(config.topics.size());
  for (const sim::Episode& episode : symptom.outcome.impact.episodes) {
    for (const model::PartitionId partition : episode.partitions)
      is_harmed[index(config.partitions[index(partition)].topic)] = true;
  }
  std::vector<const model::TopicConfig*> topics;
  for (std::size_t i = 0; i < config.topics.size(); ++i) {
    if (is_harmed[i] && config.topics[i].name != model::kOffsetsTopic) topics.push_back(&config.topics[i]);
  }
  return topics;
}

// --- timeouts ------------------------------------------------------------------------------------

using Timeouts = std::map<std::string_view, std::int64_t>;  // milliseconds, by the key of --set

void add_timeout(Timeouts& timeouts, std::string_view key, model::Duration value) {
  timeouts.try_emplace(key, value.us / 1'000);
}

// A fault may end before the timeout that would have worked around it.
void add_unexpired_timeouts(const model::ClusterConfig& config, model::NodeId absent, Timeouts& timeouts) {
  if (config.is_broker(absent)) {
    add_timeout(timeouts, "replica.lag.time.max.ms", config.broker(absent).replica_lag_time_max);
    if (config.is_kraft())
      return add_timeout(timeouts, "broker.session.timeout.ms", config.quorum.broker_session_timeout);
    add_timeout(timeouts, "zookeeper.session.timeout.ms", config.broker(absent).zookeeper_session_timeout);
  } else if (config.is_consumer(absent) && config.consumer(absent).subscribes) {
    add_timeout(timeouts, "session.timeout.ms", config.consumer(absent).session_timeout);
    add_timeout(timeouts, "max.poll.interval.ms", config.consumer(absent).max_poll_interval);
  }
}

Timeouts timeouts_in_play(const Symptom& symptom) {
  const model::ClusterConfig& config = symptom.plan.config;
  Timeouts timeouts;
  bool has_stale_route = waits_for(symptom, PhaseKind::client_metadata) || waits_for(symptom, PhaseKind::stale_broker);
  bool has_open_request = !symptom.outcome.impact.timeouts.empty() || waits_for(symptom, PhaseKind::retransmission);
  for (const sim::Episode& episode : symptom.outcome.impact.episodes) {
    has_stale_route |=
        std::ranges::count(episode.reasons, sim::ReasonKind::stale_replica, &sim::EpisodeReason::kind) > 0;
    for (const sim::Phase& phase : episode.phases) {
      if (phase.setting.ends_with(".ms")) timeouts.try_emplace(phase.setting, phase.value);
      const bool awaits_repair = phase.kind == PhaseKind::link_repair || phase.kind == PhaseKind::fault_end ||
                                 phase.kind == PhaseKind::hung_disk;
      if (!awaits_repair || phase.until - phase.from < sim::kLate) continue;
      add_unexpired_timeouts(config, phase.node, timeouts);
      has_open_request |= config.is_broker(phase.node);
    }
  }
  const auto add_client = [&](const auto& client, std::string_view model::LibraryRules::*request_key) {
    const model::LibraryRules& library = model::library_rules(client.library);
    if (has_open_request) add_timeout(timeouts, library.*request_key, client.request_timeout);
    if (has_stale_route || symptom.harm == EpisodeKind::records_lost)
      add_timeout(timeouts, library.metadata_age_key, client.metadata_max_age);
  };
  for (const model::ProducerConfig& producer : config.producers)
    add_client(producer, &model::LibraryRules::producer_timeout_key);
  for (const model::ConsumerConfig& consumer : config.consumers) {
    add_client(consumer, &model::LibraryRules::consumer_timeout_key);
    if (symptom.harm == EpisodeKind::records_read_again && consumer.has_group_id() && consumer.enable_auto_commit)
      add_timeout(timeouts, "auto.commit.interval.ms", consumer.auto_commit_interval);
  }
  return timeouts;
}

// A timeout is halved. If that would still be most of the episode, it becomes a third of the episode. A periodic
// refresh comes after half of its interval on average, so its interval is cut to a quarter.
Options lowered(const Change& change, const Symptom& symptom, std::int64_t divisor) {
  const std::int64_t episode_ms =
      longest_episode(symptom.outcome.impact.episodes, static_cast<std::size_t>(symptom.harm)).us / 1'000;
  Options options;
  for (const auto& [key, value] : timeouts_in_play(symptom)) {
    if (scenarios::scoped_key_of(key).key != change.name) continue;
    const bool is_too_long = value * 3 > episode_ms * 4;
    const std::int64_t lower =
        std::max(is_too_long ? episode_ms / (divisor + 1) / 500 * 500 : value / divisor, change.least_ms);
    if (lower < value) options.push_back(set(key, lower));
  }
  return options;
}
Options shorter_timeout(const Change& change, const Symptom& symptom) { return lowered(change, symptom, 2); }
Options shorter_interval(const Change& change, const Symptom& symptom) { return lowered(change, symptom, 4); }

// --- clients -------------------------------------------------------------------------------------

Options all_acks(const Symptom& symptom) {
  const auto is_weak = [](const model::ProducerConfig& one) { return one.acks != model::Acks::all; };
  return only_if(std::ranges::any_of(symptom.plan.config.producers, is_weak), set("acks", "all"));
}

Options stronger_acks(const Change& /*change*/, const Symptom& symptom) {
  return is_loss(symptom) ? all_acks(symptom) : Options{};
}

Options weaker_acks(const Change& /*change*/, const Symptom& symptom) {
  const bool is_of_writes = symptom.harm == EpisodeKind::writes_stopped || symptom.harm == EpisodeKind::writes_slow ||
                            symptom.harm == EpisodeKind::records_failed;
  return only_if(is_of_writes && std::ranges::count(symptom.plan.config.producers, model::Acks::all,
                                                    &model::ProducerConfig::acks) > 0,
                 set("acks", 1));
}

Options idempotence(const Change& /*change*/, const Symptom& symptom) {
  const auto& producers = symptom.plan.config.producers;
  if (symptom.harm != EpisodeKind::records_duplicated && symptom.harm != EpisodeKind::records_reordered) return {};
  if (std::ranges::all_of(producers, &model::ProducerConfig::enable_idempotence)) return {};
  Options options = all_acks(symptom);
  options.push_back(set("enable.idempotence", true));
  return options;
}

Options more_patience(const Change& /*change*/, const Symptom& symptom) {
  for (const sim::Episode& episode : symptom.outcome.impact.episodes) {
    for (const sim::EpisodeReason& reason : episode.reasons) {
      if (episode.kind != symptom.harm || reason.count == 0 || reason.error == model::ErrorCode::message_too_large)
        continue;
      if (reason.setting == "retries") return {set("retries", INT32_MAX)};
      if (reason.setting == "delivery.timeout.ms" || reason.setting == "message.timeout.ms")
        return {set(reason.setting, reason.value + (episode.length().us / 1'000'000 + 1) * 1'000)};
    }
  }
  return {};
}

Options earliest_reset(const Change& /*change*/, const Symptom& symptom) {
  const auto skips = [](const model::ConsumerConfig& one) {
    return one.auto_offset_reset != model::OffsetReset::earliest;
  };
  const bool is_of_position =
      symptom.harm == EpisodeKind::records_skipped || waits_for(symptom, PhaseKind::client_error);
  return only_if(is_of_position && std::ranges::any_of(symptom.plan.config.consumers, skips),
                 set("auto.offset.reset", "earliest"));
}

Options rebootstrap(const Change& /*change*/, const Symptom& symptom) {
  return only_if(waits_for(symptom, PhaseKind::bootstrap), set("metadata.recovery.strategy", "rebootstrap"));
}

// --- topics and servers --------------------------------------------------------------------------

Options with_brokers(const Symptom& symptom, std::size_t brokers, const Option& option) {
  if (symptom.plan.config.brokers.size() >= brokers) return {option};
  return {{"--brokers", std::to_string(brokers)}, option};
}

// Without an outage of the topic, more replicas on more brokers could only move the work away from the fault.
bool had_outage(const Symptom& symptom, const model::TopicConfig& topic) {
  return std::ranges::any_of(symptom.outcome.impact.outages, [&](const sim::PartitionOutage& one) {
    return one.longest() >= sim::kLate && &symptom.plan.config.topic_of(one.partition) == &topic;
  });
}

Options more_replicas(const Change& /*change*/, const Symptom& symptom) {
  const bool lacks_replica = symptom.harm == EpisodeKind::records_lost || waits_for(symptom, PhaseKind::isr_growth) ||
                             waits_for(symptom, PhaseKind::eligible_replica);
  std::size_t replicas = 0;
  for (const model::TopicConfig* topic : harmed_topics(symptom)) {
    const std::size_t now = topic->assignment.front().size();
    if (lacks_replica || (now == 1 && had_outage(symptom, *topic)))
      replicas = std::max({replicas, now + 1, std::size_t{3}});
  }
  // The option changes every topic, and must take replicas from none.
  for (const model::TopicConfig& topic : symptom.plan.config.topics) {
    if (replicas > 0) replicas = std::max(replicas, topic.assignment.front().size());
  }
  return replicas == 0 ? Options{} : with_brokers(symptom, replicas, {"--replicas", std::to_string(replicas)});
}

Options more_offsets_replicas(const Change& /*change*/, const Symptom& symptom) {
  const model::ClusterConfig& config = symptom.plan.config;
  const auto offsets = std::ranges::find(config.topics, model::kOffsetsTopic, &model::TopicConfig::name);
  if (!waits_for(symptom, PhaseKind::group_coordinator) && !sim::is_misreading(symptom.harm)) return {};
  if (config.unmet_offsets_replicas > 0) return {{"--brokers", std::to_string(config.unmet_offsets_replicas)}};
  if (offsets == config.topics.end() || offsets->assignment.front().size() >= 3 || !had_outage(symptom, *offsets))
    return {};
  return with_brokers(symptom, 3, set("offsets.topic.replication.factor", 3));
}

Options more_controllers(const Change& /*change*/, const Symptom& symptom) {
  if (!waits_for(symptom, PhaseKind::quorum_majority)) return {};
  const std::size_t voters = (symptom.plan.config.voters.size() + 1) | 1U;
  return with_brokers(symptom, symptom.plan.config.controllers == 0 ? voters : 0,
                      {"--controllers", std::to_string(voters)});
}

Options higher_minimum(const Change& /*change*/, const Symptom& symptom) {
  const auto is_low = [](const model::TopicConfig* one) {
    return one->min_insync_replicas == 1 && one->assignment.front().size() > 1;
  };
  if (!is_loss(symptom) || std::ranges::none_of(harmed_topics(symptom), is_low)) return {};
  // The option changes every topic, and must lower the minimum of none.
  if (std::ranges::max_element(symptom.plan.config.topics, {}, &model::TopicConfig::min_insync_replicas)
          ->min_insync_replicas > 2)
    return {};
  Options options = all_acks(symptom);
  options.push_back(set("min.insync.replicas", 2));
  return options;
}

Options lower_minimum(const Change& /*change*/, const Symptom& symptom) {
  std::int64_t minimum = 1;
  for (const sim::Episode& episode : symptom.outcome.impact.episodes) {
    for (const sim::Phase& phase : episode.phases) {
      if (phase.kind == PhaseKind::isr_growth) minimum = std::max(minimum, phase.value);
    }
  }
  return only_if(is_outage(symptom) && minimum > 1, set("min.insync.replicas", minimum - 1));
}

Options clean_elections(const Change& /*change*/, const Symptom& symptom) {
  return only_if(is_loss(symptom) &&
                     std::ranges::any_of(harmed_topics(symptom), &model::TopicConfig::unclean_leader_election_enable),
                 set("unclean.leader.election.enable", false));
}

Options unclean_elections(const Change& /*change*/, const Symptom& symptom) {
  const auto could_elect = [](const model::TopicConfig* one) {
    return !one->unclean_leader_election_enable && one->assignment.front().size() > 1;
  };
  return only_if(is_outage(symptom) && waits_for(symptom, PhaseKind::eligible_replica) &&
                     std::ranges::any_of(harmed_topics(symptom), could_elect),
                 set("unclean.leader.election.enable", true));
}

Options flushes(const Change& /*change*/, const Symptom& symptom) {
  return only_if(
      is_loss(symptom) && std::ranges::count(symptom.plan.faults, sim::FaultKind::power_loss, &sim::Fault::kind) > 0,
      set("flush.messages", 1));
}

// The newest release that has the cluster's mode.
Options newer_release(const Change& /*change*/, const Symptom& symptom) {
  std::string newest;
  for (const model::Profile& profile : model::profiles()) {
    if (symptom.plan.config.is_kraft() ? profile.kraft : profile.zookeeper) newest = profile.version;
  }
  return only_if(model::release_of(newest) > model::release_of(symptom.plan.version), {"--kafka-version", newest});
}

using enum Effect;
constexpr std::string_view kEarlyRetries = "a slow broker causes retries sooner";
constexpr std::string_view kEarlyFailover = "a shorter stall of a broker counts as a failure";
constexpr std::string_view kMoreMetadata = "the clients ask for metadata more often";

// A large scenario tries only the first rows that are in play.
constexpr auto kChangeRows = std::to_array<Change>({
    {"acks=all", "each write waits for the followers", on_cause, stronger_acks},
    {"enable.idempotence", "a producer needs acks=all, and has at most 5 requests in flight", on_cause, idempotence},
    {"auto.offset.reset", "a consumer without a position reads the whole log", on_cause, earliest_reset},
    {"clean elections", "a partition has no leader while its whole ISR is down", on_cause, clean_elections},
    {"a higher min.insync.replicas", "a leader that is cut off from its followers refuses writes", on_cause,
     higher_minimum},
    {"flush.messages", "each write waits for the disk", on_cause, flushes},
    {"longer retries", "the application learns of a failure later", on_cause, more_patience},
    {"metadata.recovery.strategy", "bootstrap.servers must always name a running broker", on_cause, rebootstrap},
    {"replica.lag.time.max.ms", "a slow follower leaves the ISR sooner", on_timing, shorter_timeout, 2'000},
    {"broker.session.timeout.ms", kEarlyFailover, on_timing, shorter_timeout, 4'000},
    {"zookeeper.session.timeout.ms", kEarlyFailover, on_timing, shorter_timeout, 4'000},
    {"session.timeout.ms", "a shorter pause of a member causes a rebalance", on_timing, shorter_timeout, 6'000},
    {"max.poll.interval.ms", "slow processing causes a rebalance sooner", on_timing, shorter_timeout, 5'000},
    {"request.timeout.ms", kEarlyRetries, on_timing, shorter_timeout, 2'000},
    {"socket.timeout.ms", kEarlyRetries, on_timing, shorter_timeout, 2'000},
    {"metadata.max.age.ms", kMoreMetadata, on_timing, shorter_interval, 1'000},
    {"topic.metadata.refresh.interval.ms", kMoreMetadata, on_timing, shorter_interval, 1'000},
    {"auto.commit.interval.ms", "the coordinator gets more commits", on_timing, shorter_interval, 500},
    {"controller.quorum.fetch.timeout.ms", "a shorter stall of the controller causes an election", on_timing,
     shorter_timeout, 1'000},
    {"socket.connection.setup.timeout.ms", kEarlyRetries, on_timing, shorter_timeout, 1'000},
    {"socket.connection.setup.timeout.max.ms", kEarlyRetries, on_timing, shorter_timeout, 1'000},
    {"api.version.request.timeout.ms", kEarlyRetries, on_timing, shorter_timeout, 1'000},
    {"reconnect.backoff.ms", "a dead broker gets more connection attempts", on_timing, shorter_timeout, 100},
    {"reconnect.backoff.max.ms", "a dead broker gets more connection attempts", on_timing, shorter_timeout, 500},
    {"replica.fetch.backoff.ms", "a follower repeats refused fetches more often", on_timing, shorter_timeout, 100},
    {"more replicas", "more disk space and replication traffic", on_timing, more_replicas},
    {"more replicas of __consumer_offsets", "an existing __consumer_offsets must be reassigned", on_timing,
     more_offsets_replicas},
    {"more controllers", "new or moved machines", on_timing, more_controllers},
    {"a newer release", "an upgrade", on_timing, newer_release},
    {"a lower min.insync.replicas", "less durability, because a leader may acknowledge records that its followers lack",
     weakens_durability, lower_minimum},
    {"unclean elections", "a replica that lacks acknowledged records may become the leader", weakens_durability,
     unclean_elections},
    {"acks=1", "a leader's failure can lose acknowledged records", weakens_durability, weaker_acks},
});

}  // namespace

std::span<const Change> changes() { return kChangeRows; }

std::string price_of(std::string_view name) {
  const auto row = std::ranges::find(kChangeRows, name, &Change::name);
  ENSURE(row != kChangeRows.end());
  return std::string(row->price);
}

}  // namespace remedies
