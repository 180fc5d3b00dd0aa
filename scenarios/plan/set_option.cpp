// `--set key=value`: a setting for a whole plan.
#include <algorithm>
#include <optional>
#include <utility>

#include "model/rules/rules.h"
#include "scenarios/json/lookalikes.h"
#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/client_partitions.h"
#include "scenarios/plan/consistency.h"
#include "scenarios/plan/key_tables.h"
#include "scenarios/plan/release.h"

namespace scenarios {
namespace {

using model::BrokerSettings;
using model::ConsumerConfig;
using model::ProducerConfig;
using model::QuorumSettings;
using model::TopicConfig;

Problem option_problem(const Complaint& complaint) {
  Problem problem;
  problem.severity = complaint.is_warning ? Problem::Severity::warning : Problem::Severity::error;
  problem.file = "--set";
  problem.code = complaint.code;
  problem.message = complaint.message;
  problem.hint = complaint.hint;
  return problem;
}

Complaint conflict(std::string message) { return {false, true, "conflict", std::move(message), {}}; }

template <typename Client>
bool is_key_of_librdkafka_client(const std::vector<Client>& clients, std::string_view key) {
  return std::ranges::any_of(clients, [&](const Client& client) {
    return client.library == model::Library::librdkafka && find_in(keys_of(&client).modelled, key) != nullptr;
  });
}

// A client that only serves to check the key and its value.
template <typename Client>
Client probe_for(const std::vector<Client>& clients, std::string_view key) {
  const bool has_java = clients.empty() || std::ranges::count(clients, model::Library::java, &Client::library) > 0;
  Client probe;
  if (!has_java || is_key_of_librdkafka_client(clients, key)) probe.library = model::Library::librdkafka;
  return probe;
}

// A mistake is one even if there are no clients.
Complaint apply_to_producers(const sim::Plan& plan, model::ClusterConfig& config, std::string_view key,
                             std::string_view text) {
  ProducerConfig probe = probe_for(config.producers, key);
  Complaint complaint = apply_key(plan.version, key, text, probe);
  const ExplicitKeys set{key == "enable.idempotence", key == "delivery.timeout.ms",
                         key == "max.in.flight.requests.per.connection"};
  for (std::size_t i = 0; i < config.producers.size(); ++i) {
    ProducerConfig& producer = config.producers[i];
    const model::NodeId node = config.producer_id(i);
    apply_key(sim::version_of(plan, node), key, text, producer);
    SettledProducer settled = settle_producer(producer, set, sim::version_of(plan, node));
    if (!settled.conflict.empty()) return conflict(producer.name + ": " + settled.conflict);
    if (!settled.refusal.empty() && complaint.message.empty()) {
      complaint = {
          .is_warning = true,
          .code = "conflict",
          .message = producer.name + ": a producer of Kafka " + sim::version_of(plan, node) + " " + settled.refusal,
          .hint = std::move(settled.hint),
          .is_applied = true};
    }
  }
  return complaint;
}

// Idempotence is decided anew: fewer acks than all have turned off what the version's producers have by default.
Complaint apply_acks(sim::Plan& plan, model::ClusterConfig& config, std::string_view text) {
  const std::optional<model::Acks> acks = acks_of(text);
  if (!acks) {
    return {false, false, "bad-value", "acks is 0, 1 or all, not \"" + std::string(text) + "\"", advice_on_text(text)};
  }
  for (std::size_t i = 0; i < config.producers.size(); ++i) {
    ProducerConfig& producer = config.producers[i];
    const model::Profile* profile = model::find_profile(sim::version_of(plan, config.producer_id(i)));
    const bool is_usual =
        profile != nullptr ? profile->producer.enable_idempotence : ProducerConfig{}.enable_idempotence;
    if (producer.acks != model::Acks::all)
      producer.enable_idempotence = is_usual && producer.library == model::Library::java;
    producer.acks = *acks;
    settle_producer(producer, {}, sim::version_of(plan, config.producer_id(i)));
  }
  return {};
}

Complaint apply_to_consumers(const sim::Plan& plan, model::ClusterConfig& config, std::string_view key,
                             std::string_view text) {
  ConsumerConfig probe = probe_for(config.consumers, key);
  for (std::size_t i = 0; i < config.consumers.size(); ++i) {
    if (config.consumers[i].stores_commits()) config.consumers[i].group_offsets.reset();  // it is assigned anew
    apply_key(sim::version_of(plan, config.consumer_id(i)), key, text, config.consumers[i]);
  }
  return apply_key(plan.version, key, text, probe);
}

Complaint apply_to_brokers(const sim::Plan& plan, model::ClusterConfig& config, std::string_view key,
                           std::string_view text) {
  if (key == feature_level_key(config.is_kraft())) {
    // The loader has applied it (LoadOptions::settings).
    return check_feature_level(text, model::release_of(plan.version).value(), config.is_kraft());
  }
  if (const std::optional<Complaint> complaint = check_offsets_setting(config, key, text)) return *complaint;
  BrokerSettings probe;
  Complaint complaint = apply_key(plan.version, key, text, NodeSettings{probe, &config.quorum, config.is_kraft()});
  for (BrokerSettings& broker : config.brokers) {
    if (find_quorum_setting(key) == nullptr) apply_key(plan.version, key, text, broker);
    std::string message = broker_conflict(broker);
    if (!message.empty()) return conflict(std::move(message));
  }
  if (find_setting<TopicConfig>(key) != nullptr) {
    for (TopicConfig& topic : config.topics) apply_key({}, key, text, topic);
  }
  return complaint;
}

Complaint apply_to_cluster(const sim::Plan& plan, model::ClusterConfig& config, std::string_view key,
                           std::string_view text) {
  constexpr std::string_view kProducerPrefix = "producer.";
  constexpr std::string_view kConsumerPrefix = "consumer.";
  // producer.id.expiration.ms is one
  if (is_key_of(KeyOwner::cluster, key)) return apply_to_brokers(plan, config, key, text);
  if (key.substr(0, kProducerPrefix.size()) == kProducerPrefix) {
    return apply_to_producers(plan, config, key.substr(kProducerPrefix.size()), text);
  }
  if (key.substr(0, kConsumerPrefix.size()) == kConsumerPrefix) {
    return apply_to_consumers(plan, config, key.substr(kConsumerPrefix.size()), text);
  }
  // A client's key that has an effect goes before one that has none: producers have a client.rack too.
  if (find_setting<ProducerConfig>(key) != nullptr || is_key_of_librdkafka_client(config.producers, key))
    return apply_to_producers(plan, config, key, text);
  if (find_setting<ConsumerConfig>(key) != nullptr || is_key_of_librdkafka_client(config.consumers, key))
    return apply_to_consumers(plan, config, key, text);
  if (is_key_of(KeyOwner::producer, key)) return apply_to_producers(plan, config, key, text);
  if (is_key_of(KeyOwner::consumer, key)) return apply_to_consumers(plan, config, key, text);
  if (is_key_of(KeyOwner::topic, key)) {
    for (TopicConfig& topic : config.topics) apply_key({}, key, text, topic);
    TopicConfig probe;
    return apply_key({}, key, text, probe);
  }
  return apply_to_brokers(plan, config, key, text);
}

}  // namespace

std::vector<Problem> apply_setting(sim::Plan& plan, std::string_view assignment) {
  const std::size_t equals = assignment.find('=');
  Complaint complaint;
  if (equals == std::string_view::npos || equals == 0) {
    complaint = {false, true, "bad-value", "\"" + std::string(assignment) + "\" is not of the form key=value", {}};
  } else {
    model::ClusterConfig config = plan.config;
    const std::string_view key = assignment.substr(0, equals), text = assignment.substr(equals + 1);
    const bool is_acks = key == "acks" || key == "producer.acks";
    complaint = is_acks ? apply_acks(plan, config, text) : apply_to_cluster(plan, config, key, text);
    if (!assign_client_partitions(config))
      complaint = {true, true, "no-effect", "group.id has no effect without the topic __consumer_offsets",
                   "add that topic to the cluster"};
    if (complaint.message.empty() || complaint.is_applied) plan.config = std::move(config);
    sim::note_data(plan);
    if (complaint.message.empty()) {
      complaint = {true, true, "no-effect", why_without_effect(key, plan), {}};
    }
  }
  if (complaint.message.empty()) return {};
  return {option_problem(complaint)};
}

}  // namespace scenarios
