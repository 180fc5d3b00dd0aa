// Reads Strimzi's Kafka, KafkaNodePool and KafkaTopic resources into the processes and topics that the operator
// creates.
#pragma once

#include <span>
#include <vector>

#include "tools/cluster_files/deployments/deployment_draft.h"

namespace scenarios {

// Returns the resources of these three kinds in a document, which may be a list as kubectl prints it.
std::vector<const Value*> strimzi_resources_in(const Value& document);

void read_strimzi(std::span<const YamlDocument> resources, DeploymentDraft& draft);

}  // namespace scenarios
