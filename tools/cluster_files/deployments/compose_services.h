// Reads the services of Docker Compose files, with `extends`, overrides and variables resolved. It knows nothing about
// Kafka.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tools/cluster_files/deployments/compose_variables.h"
#include "tools/cluster_files/deployments/deployment_draft.h"

namespace scenarios {

struct ComposeVariable {
  ComposeText value;
  YamlPlace name_at, value_at;
};

struct ComposeMount {
  std::string target;  // without a slash at either end
  bool is_tmpfs = false;
  bool supplies_files = false;  // a plain volume starts with the files of the image
};

struct ComposeService {
  std::string name;
  YamlPlace at;                    // of its name
  std::vector<std::string> hosts;  // its name, host name and container name
  ComposeText image;
  std::string entrypoint, command;
  std::set<std::string> defaulted_in_command;  // variables whose default was used in these two
  std::map<std::string, ComposeVariable> environment;
  std::vector<ComposeMount> mounts;
  ComposeText replicas;       // empty: one
  bool is_global = false;     // Swarm runs one replica on each machine
  bool has_env_file = false;  // that could not be read
  bool has_profiles = false;
  std::map<std::string, ComposeVariable> of_env_files;  // `environment` outranks and includes these
  std::string missing_base;  // the service that it extends, if that service is not in the files
};

// Returns whether the document has the form of a Compose file, including format 1, which has no `services` key.
bool is_compose(const Value& document);

// Services of the same name are merged in the order of the files, as by Compose. Some clusters have one Compose file
// for each host, so a service with an image stays distinct if it has another node id, or the same file name in another
// folder.
std::vector<ComposeService> read_services(std::span<const YamlDocument> documents, DeploymentDraft& draft);

}  // namespace scenarios
