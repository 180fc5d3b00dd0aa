// Variables by which Docker images of Kafka are given its properties, as `env` prints them and --env-file takes them:
// KAFKA_CFG_NODE_ID=1 (Bitnami), KAFKA_NODE_ID=1 (Apache, Confluent).
#pragma once

#include <string_view>

#include "tools/cluster_files/readers/properties.h"

namespace scenarios {

// Has `text` such variables, and no property under its own name?
bool is_environment(std::string_view text);

// The properties that the variables become, each with the place of its variable. Variables of the image itself, such as
// KAFKA_HEAP_OPTS, and those of others are passed over.
PropertiesText split_environment(std::string_view text);

}  // namespace scenarios
