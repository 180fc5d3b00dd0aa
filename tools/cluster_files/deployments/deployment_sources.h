// Tells the draft where a Compose file or a Strimzi resource sets the values of setting_sources.h.
#pragma once

#include <string>
#include <string_view>

#include "tools/cluster_files/deployments/kafka_images.h"

namespace scenarios {

void add_service_sources(const KafkaService& kafka, DeploymentDraft& draft);
// For a topic of KAFKA_CREATE_TOPICS, or of a command.
void add_created_topic_sources(const DeployedTopic& topic, DeploymentDraft& draft);

// `path` has keys that are separated by blanks. Nothing is added if the resource lacks that value.
void add_resource_source(const YamlDocument& resource, std::string path, const std::string& key, DeploymentDraft& draft,
                         const std::string& topic = {});
void add_kafka_sources(const YamlDocument& kafka, DeploymentDraft& draft);
void add_topic_sources(const YamlDocument& resource, const std::string& topic, DeploymentDraft& draft);

}  // namespace scenarios
