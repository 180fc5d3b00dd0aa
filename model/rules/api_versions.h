// The versions of the client APIs that a broker of each release advertises.
//
// The ranges were read from the class ApiKeys in the kafka-clients jars of the first and the last patch of each release
// line, and of 4.0.1. Versions that a release marks as unstable are left out, because a broker hides them by default.
#pragma once

#include <cstdint>
#include <optional>

#include "model/rules/releases.h"

namespace model {

// Kafka's numbers. A value from the wire may be none of these.
enum class ApiKey : std::int16_t {
  produce = 0,
  fetch = 1,
  list_offsets = 2,
  metadata = 3,
  offset_commit = 8,
  offset_fetch = 9,
  find_coordinator = 10,
  join_group = 11,
  heartbeat = 12,
  leave_group = 13,
  sync_group = 14,
  describe_groups = 15,
  list_groups = 16,
  sasl_handshake = 17,
  api_versions = 18,
  create_topics = 19,
  delete_topics = 20,
  init_producer_id = 22,
  offset_for_leader_epoch = 23,
  describe_configs = 32,
  elect_leaders = 43,
  list_partition_reassignments = 46,
  describe_quorum = 55,
  describe_cluster = 60,
};

// Includes both ends.
struct VersionRange {
  std::int16_t min = 0;
  std::int16_t max = 0;
  bool operator==(const VersionRange&) const = default;
};

// Returns nullopt if the release lacks the API, or if ApiKey does not name it.
std::optional<VersionRange> advertised_versions(const Release& release, ApiKey api);

}  // namespace model
