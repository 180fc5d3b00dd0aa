// What a cluster's files show about its mode, its version and its features. Each rule names its source in Kafka.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/node_file.h"

namespace scenarios {

// Returns the index in model::release_lines() of "3.6.1", "3.6-IV2" or Confluent Platform's "7.6.1-ccs". For an unknown
// release it returns the closest older one, or the oldest. The result is nullopt if the text is not a version.
std::optional<std::int32_t> release_line_of(std::string_view version);

// An image tag or a log's "Kafka version:" names the software. Any other text adds no clue.
void add_software_clue(const InputPlace& place, std::string_view version, std::vector<ReleaseClue>& clues);

// The SupportedMaxVersion of metadata.version is the software's MetadataVersion.LATEST_PRODUCTION, which is named after
// its release. `level` is such a name or its number.
void add_supported_level_clue(const InputPlace& place, std::string_view level, std::vector<ReleaseClue>& clues);
// Only KRaft mode finalizes a metadata.version. The software is at least as new as the level, and eligible leader
// replicas need a level of 4.0 (MetadataVersion.isElrSupported). Also sets input.metadata_version.
void add_finalized_level(const InputPlace& place, std::string_view level, ClusterInput& input);
// The level of eligible.leader.replicas.version.
void add_feature_clue(const InputPlace& place, bool is_on, std::vector<ReleaseClue>& clues);

// A running Kafka reports every key that it defines, so a complete list bounds the version in both directions. The
// release that added each key is in tests/oracle/defaults.jsonl. A list that looks filtered adds no clue.
void add_key_list_clue(const InputPlace& place, const std::set<std::string_view>& keys,
                       std::vector<ReleaseClue>& clues);

// The columns of kafka-topics.sh --describe (TopicCommand):
// - A TopicId is printed only if the cluster assigned one, which it does since 2.8.
// - "Elr: N/A" is printed when the tool falls back to the Metadata request (TopicPartitionInfo), because the cluster
//   does not answer DescribeTopicPartitions. Every cluster since 4.0 answers that request.
// - An empty "Elr:" shows that the cluster answered. The request exists since 3.8 and only on KRaft brokers
//   (DescribeTopicPartitionsRequest.json, "listeners"). The list is empty whether the feature is on or off.
// - A missing column shows only that the tool is old.
void add_column_clues(const TopicList& list, std::vector<ReleaseClue>& clues);

// The keys without which a process would not start or work (KafkaConfig.validateValues): process.roles or
// zookeeper.connect, and controller.quorum.bootstrap.servers instead of voters (KIP-853, 3.9). In ZooKeeper mode the
// software is at least as new as inter.broker.protocol.version; KRaft mode ignores that key.
void add_process_clues(const NodeFile& node, ClusterInput& input);

}  // namespace scenarios
