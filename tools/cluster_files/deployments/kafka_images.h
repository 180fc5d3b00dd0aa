// Knows how the Docker images of Kafka turn a service's variables and command into the properties of a process.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tools/cluster_files/deployments/compose_services.h"

namespace scenarios {

// A Compose service that runs a broker or a controller.
struct KafkaService {
  const ComposeService* service = nullptr;
  std::vector<Property> properties;  // with the image's defaults; their offsets are in the service's file
  std::vector<Property> open;        // as in DeployedProcess
  Property cluster_id;               // as in DeployedProcess
  std::string version;               // of Kafka; empty: the image tag does not say
  bool is_ephemeral = false;
  bool has_unmounted_log = false;  // a known log directory is on no volume
  bool has_data_volume = false;    // it mounts a volume where some image keeps its log
  bool has_bitnami_names = false;  // its variables begin with KAFKA_CFG_
  bool creates_topics = false;     // the image may act on KAFKA_CREATE_TOPICS
  // What holds further settings that cannot be read, such as "an env_file". Empty: nothing does.
  std::string hidden_settings;
  std::set<std::string> other_keys;  // of plug-ins, and those whose value has an unset variable
  // The variables of the shell on which a simulated setting or the version depends.
  std::set<std::string> unset, defaulted;
  std::vector<std::string> ignored;  // the service's variables that name a simulated setting which the image ignores
};

// The result is nullopt for every other service, including one that uses Kafka's image to run a script.
std::optional<KafkaService> kafka_service_of(const ComposeService& service);

// Returns Kafka's version, or "" if the tag has none, for a service that starts an image of Kafka with a command which
// is no known tool. Such a command may start a broker.
std::optional<std::string> version_behind_own_command(const ComposeService& service);

}  // namespace scenarios
