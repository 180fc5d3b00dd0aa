// Decides which parts of a tool's standard output are saved. A tool can log its client settings there, and a broker's
// settings can hold secrets that Kafka does not mark as sensitive. So each function keeps only the lines that have the
// tool's own format, and returns an empty text if the output does not describe anything.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace cli {

// Splits a text into lines, without their LF or CR LF.
std::vector<std::string_view> output_lines(std::string_view text);

// kafka-topics --describe. The Configs column keeps only the topic settings of Apache Kafka.
std::string kept_of_topics(std::string_view output);

// kafka-configs --describe --all. A key that is not on the allow list keeps its name, because the set of keys shows the
// version. Its value becomes null and its synonyms are dropped. A setting whose value has several lines is dropped.
std::string kept_of_configs(std::string_view output);

std::string kept_of_features(std::string_view output);  // kafka-features describe
std::string kept_of_quorum(std::string_view output);    // kafka-metadata-quorum describe --status
std::string kept_of_log_dirs(std::string_view output);  // kafka-log-dirs --describe

}  // namespace cli
