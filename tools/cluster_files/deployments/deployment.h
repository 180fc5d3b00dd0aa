// Reads the files that describe a whole deployment: Docker Compose files and Strimzi's custom resources. It also
// recognises the files that are only templates of a deployment, or that belong to another program.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/result.h"
#include "tools/cluster_files/from_cluster.h"
#include "tools/cluster_files/readers/properties.h"

namespace scenarios {

// A broker or a controller. The offsets of its properties point into its file. A property that the file only implies
// points to the place that implies it.
struct DeployedProcess {
  std::size_t file = 0;              // index into the files that were read
  std::string name;                  // of the service or the pod
  std::vector<Property> properties;  // by Kafka's keys, each key once, with the defaults of the image or the operator
  bool is_ephemeral = false;         // a restart loses its disk
  std::vector<Property> open{};      // those that `properties` lacks, because their value needs an unset variable
  Property cluster_id{};             // without a value: the file does not say
  std::size_t begin = 0, end = 0;    // where its name is
};

// A topic whose replicas Kafka places.
struct DeployedTopic {
  std::size_t file = 0, begin = 0, end = 0;          // where its name is
  std::string name;                                  // a valid topic name
  std::optional<std::int32_t> partitions, replicas;  // positive; nullopt: the cluster's default
  std::vector<Property> config;
};

// The output of kafka-topics.sh --describe settles a doubt about topics.
enum class Doubt : std::uint8_t { cluster, topics };

struct Deployment {
  std::vector<DeployedProcess> processes;  // empty if the files hold only topics
  std::vector<DeployedTopic> topics;
  // Kafka's version by the image tag or spec.kafka.version, such as "3.9" or "3.6.1". Empty: the files do not say.
  std::string version;
  std::vector<std::string> assumptions;                                              // as in DescribedCluster
  bool assumes_placement = false, assumes_settings = false, hides_settings = false;  // as in ClusterInput
  std::map<std::string, Doubt> doubts{};   // the assumptions that may hide a weakness
  std::set<std::int32_t> guessed_racks{};  // as in ClusterInput
  bool is_spread = true;  // Kubernetes has to spread those brokers, although the zone of each is unknown
  std::vector<SettingSource> sources{};
  // The settings that are among the properties of no process, with values that are safe to save.
  std::map<std::string, std::string> other_settings{};
  // The service that each host name stands for. A name that a reader has made up stands for "".
  std::map<std::string, std::string> host_names{};
};

// Returns whether the text is a Compose file or holds Strimzi resources. It does not check that the text is valid.
bool is_deployment(std::string_view text);
bool is_compose_file(std::string_view text);
// Reads files for which is_deployment() is true as one deployment. No problem repeats a line that may hold a secret.
Result<Deployment> read_deployment(std::span<const ClusterFile> files);

struct ForeignFile {
  std::string kind;  // "a Terraform file"
  std::string hint;  // what to give instead
};
// Recognises Helm values, Terraform, Ansible, Spring, other Kubernetes manifests and other YAML. The result is nullopt
// for a deployment, for properties, for environment variables and for the output of Kafka's tools.
std::optional<ForeignFile> foreign_file_of(std::string_view text);

}  // namespace scenarios
