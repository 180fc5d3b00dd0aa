// Reads the Kafka services of Docker Compose files as one cluster.
#pragma once

#include <span>

#include "tools/cluster_files/deployments/deployment_draft.h"

namespace scenarios {

// `documents` is not empty, and is_compose() is true for each of them.
void read_compose(std::span<const YamlDocument> documents, DeploymentDraft& draft);

}  // namespace scenarios
