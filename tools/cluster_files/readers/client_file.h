// Reads the properties of producers and consumers.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "model/config.h"
#include "scenarios/plan/settings.h"
#include "tools/cluster_files/readers/cluster_input.h"

namespace model {
struct Profile;
}

namespace scenarios {

struct FileClient {
  KeyOwner role = KeyOwner::producer;
  std::string file;  // the shortest end of its path that no other client's file has, as one word
  model::Library library = model::Library::java;
  std::optional<model::Acks> acks{};            // nullopt: the default of its release applies
  bool has_weak_acks = false;                   // in the release with which it was read
  std::map<std::string, std::string> config{};  // the settings that the model has, with their values in JSON
  // The other settings, as written. A setting of the model whose value cannot be used has sim::kUnknownValue.
  std::map<std::string, std::string> unused{};
  std::string addresses{};  // bootstrap.servers
};

// Returns a client for each role of each file. A file that shows no role has both, and the keys decide its library.
// The clients keep the keys that the release of `profile` lacks, because an option can choose another release.
// `is_release_given`: the user has named the clients' release, so its default acks are no assumption.
std::vector<FileClient> read_clients(const model::Profile& profile, bool is_release_given, ClusterInput& input);

}  // namespace scenarios
