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

#include "scenarios/cluster/deployments/deployment_draft.h"

namespace scenarios {

// A text after Compose's interpolation. The environment of this program is never read, so every variable is unset.
struct ComposeText {
  std::string text;                    // a variable without a default stays in it as ${NAME}
  std::vector<std::string> unset;      // variables without a default
  std::vector<std::string> defaulted;  // variables whose default was used
};
ComposeText interpolate(std::string_view text);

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
  ComposeText replicas;    // empty: one
  bool is_global = false;  // Swarm runs one replica on each machine
  bool has_env_file = false, has_profiles = false;
  std::string missing_base;  // the service that it extends, if that service is not in the files
};

// Returns whether the document has the form of a Compose file, including format 1, which has no `services` key.
bool is_compose(const Value& document);

// A service overrides the service of the same name if it has no image, or if its file is named like
// compose.override.yml. All other services are distinct, because some clusters have one Compose file for each host.
std::vector<ComposeService> read_services(std::span<const YamlDocument> documents, DeploymentDraft& draft);

}  // namespace scenarios
