// The partitions that follow from a client's settings: those of its keys, and the one of __consumer_offsets.
#pragma once

#include <optional>
#include <string_view>

#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/plan_builder.h"

namespace scenarios {

// Reads the topics. If a consumer has a group.id and the scenario lists no __consumer_offsets, that topic is added.
// With a subscriber it has Kafka's defaults. Otherwise it has one partition, and at most one replica for each broker.
// The plan must have its release, because a release without KIP-115 always lowers the factor to the number of brokers.
void read_topics_with_offsets(const ClusterParts& parts, const model::BrokerSettings& usual, sim::Plan& plan,
                              Problems& problems);
// Warns if __consumer_offsets does not have the size that the setting asks for. A bad value is no error, because stored
// scenarios may have one. Returns nullopt if the key does not size that topic, or if the cluster lacks the topic.
std::optional<Complaint> check_offsets_setting(const model::ClusterConfig& config, std::string_view key,
                                               std::string_view text);
// Reads "subscribe", after the consumer's config and "seek".
void read_subscription(const ConsumerParts& parts, const ClusterParts& cluster, model::ConsumerConfig& consumer,
                       Problems& problems);
// Returns false if a group has no __consumer_offsets.
bool assign_client_partitions(model::ClusterConfig& config);
// Warns of a shared group.id without "subscribe", a flush.ms that nothing checks, and an unused size of
// __consumer_offsets.
void warn_of_idle_settings(const ClusterParts& parts, const model::ClusterConfig& config, Problems& problems);

}  // namespace scenarios
