// The cases that an audit tries where its input leaves something open: each plausible release, the racks of dedicated
// controllers, and the placement of replicas.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/audit/findings/audit.h"

namespace scenarios {

enum class Variation : std::uint8_t {
  none,
  controllers_spread,
  controllers_together,
  other_placement,
  brokers_together,  // those whose racks are unknown
  reassigned,        // the running reassignments are complete
  offline,  // the last leader of a partition without a leader is down, which is how a scenario shows that state
};

struct AuditCase {
  std::size_t release = 0;  // index into AuditInput::releases
  Variation variation{};
  std::size_t choice = 0;  // the number of the rack, of the placement, or of the last leader
  Depth depth{};
  Survey survey{};
};

struct AuditCases {
  // The first cases are the releases without a variation, in their own order.
  std::vector<AuditCase> all;
  std::size_t worst = 0;  // one of the first cases; it has the depth of a table
};

// Every release is screened. The oldest and the newest releases, with and without eligible leader replicas, are tried
// thoroughly, and so is the worst release. Those releases are also tried with each variation that applies.
AuditCases try_cases(const AuditInput& input, Surveyor& surveyor);
AuditedCluster cluster_of(const AuditCase& one, const AuditInput& input);

// Places the topics whose replicas are unknown as Kafka may. Each `choice` gives another placement.
void place_unknown_replicas(const AuditInput& input, std::size_t choice, sim::Plan& plan);

std::vector<std::string> racks_of_brokers(const sim::Plan& cluster);  // in the order of their names
// Whether brokers have racks and some dedicated controller has none.
bool lacks_controller_racks(const sim::Plan& cluster);
bool has_eligible_leader_replicas(const sim::Plan& cluster);

// "Kafka 3.3 to 3.6 and 4.0". `chosen` has a bit for each release.
std::string releases_text(const AuditInput& input, std::uint64_t chosen);

}  // namespace scenarios
