// Finds the lines that set the values on which a finding can rest, and the edits that would change them.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "tools/cluster_files/readers/cluster_input.h"

namespace scenarios {

// The settings of a server that a patch may change or add.
inline constexpr auto kPatchedKeys = std::to_array<std::string_view>(
    {"default.replication.factor", "min.insync.replicas", "unclean.leader.election.enable",
     "offsets.topic.replication.factor", "transaction.state.log.replication.factor", "transaction.state.log.min.isr"});
// Those, and the settings that a finding only names.
bool is_source_key(std::string_view key);

std::string variable_of_key(std::string_view prefix, std::string_view key);  // "KAFKA_MIN_INSYNC_REPLICAS"

// The result has an edit only if the line holds nothing but the key and its value, because a patch repeats the line.
SettingSource source_of_value(const Source& file, const Property& property, const std::string& spelling);
// For a key that a file of properties or variables lacks. `prefix` goes before the key in a new line.
SettingSource source_of_unset_key(const ProcessPart& part, std::string_view key, std::string_view prefix = {});
// For a key that a YAML map, or a list of NAME=VALUE, lacks. `sibling` is the offset of another entry's key. The new
// entry goes before that one, in a new map if `parent` is not empty.
SettingSource source_before(const Source& file, std::size_t sibling, std::string_view key, const std::string& spelling,
                            const std::string& parent = {});

// Adds the sources in properties files and in the output of tools. The readers of deployments add their own.
void note_sources(ClusterInput& input);

}  // namespace scenarios
