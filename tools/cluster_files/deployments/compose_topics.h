// Reads the topics that a Compose service creates with kafka-topics in its entrypoint or command.
#pragma once

#include "tools/cluster_files/deployments/compose_services.h"

namespace scenarios {

// Adds the topics of literal commands. Any other command that creates or alters a topic causes an assumption.
void read_created_topics(const ComposeService& service, DeploymentDraft& draft);

}  // namespace scenarios
