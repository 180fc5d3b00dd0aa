// The state of a node, field by field, under the names that the model gives its members.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "model/config.h"
#include "model/node_declaration.h"

namespace reports {

struct StateField {
  std::string name;  // "memory.partitions[0].leader_epoch"
  std::string text;
};
// In the order of FIELDS; instants are left out, as they are of fingerprints.
std::vector<StateField> state_fields(const model::Node& node, const model::ClusterConfig& config);

struct FieldDifference {
  std::string field;  // "memory.partitions[0].leader_epoch"
  std::string a, b;   // "-": there is no such field
};
// In the order of the fields.
std::vector<FieldDifference> differences(const model::Node& a, const model::Node& b,
                                         const model::ClusterConfig& config);

}  // namespace reports
