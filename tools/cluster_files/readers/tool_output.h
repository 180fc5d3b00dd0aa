// Readers for what Kafka's tools, kcat and a server print. Each reader adds to `input` and skips the lines that are not
// its tool's, such as a pasted command or the output of another tool. No message repeats a line of these files.
#pragma once

#include <string>
#include <string_view>

#include "tools/cluster_files/readers/cluster_input.h"

namespace scenarios {

// kafka-configs.sh --describe for brokers and topics, with or without --all (ConfigCommand.describeResourceConfig).
void read_configs_output(Reading& file, ClusterInput& input);

// The last "KafkaConfig values:" block of each process (AbstractConfig.logAll), and the last "Kafka version:" line.
// Lines may have the prefixes that `docker compose logs` or journalctl add.
void read_server_log(Reading& file, ClusterInput& input);

// kafka-features.sh describe (FeatureCommand.handleDescribe).
void read_features_output(Reading& file, ClusterInput& input);

// kafka-metadata-quorum.sh describe --status (MetadataQuorumCommand). A node is a number or, in newer tools, an object.
void read_quorum_output(Reading& file, ClusterInput& input);

// kcat -L (metadata_print in kcat.c).
void read_kcat_output(Reading& file, ClusterInput& input);

// kcat -L -J (metadata_print_json in json.c), kafka-log-dirs.sh --describe (LogDirsCommand), and the input and output
// of kafka-reassign-partitions.sh (ReassignPartitionsCommand).
void read_json_output(Reading& file, ClusterInput& input);

// Returns whether `value` risks more records than `other`. It is false for a key whose values have no such order.
bool is_less_safe(std::string_view key, std::string_view value, std::string_view other);

// Returns a topic without partitions. Reports a name that Kafka does not allow.
DescribedTopic topic_at(std::string name, const InputPlace& place);

}  // namespace scenarios
