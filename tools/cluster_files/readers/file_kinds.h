// Recognises a file by its content: which of a cluster's files it is, or what else it is.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tools/cluster_files/readers/properties.h"

namespace scenarios {

enum class InputKind : std::uint8_t {
  process,     // the properties or environment variables of a broker or a controller
  client,      // the properties of a producer, a consumer or both
  deployment,  // see deployment.h
  server_log,
  description,  // kafka-topics.sh --describe
  configs,      // kafka-configs.sh --describe
  features,     // kafka-features.sh describe
  quorum,       // kafka-metadata-quorum.sh describe --status
  kcat,         // kcat -L
  json,         // kcat -L -J, kafka-log-dirs.sh, or a reassignment
  log_folder,   // its meta.properties
};

struct RecognisedFile {
  // Several kinds: one file holds several outputs, or settings too. None: the file does not describe a cluster.
  std::vector<InputKind> kinds{};
  // The remaining members apply only if there is no kind.
  std::string name{}, hint{};  // "a consumer's configuration"; what to give instead
  // The file seems to be about a cluster, so leaving it out would give a wrong picture. A file that is not foreign only
  // happens to lie beside a broker's file.
  bool is_foreign = false;
  bool is_empty = false;
  bool is_unknown = false;  // false also for a file that is known to belong to another program
};
RecognisedFile recognise_file(std::string_view text);

// Splits a properties file, or a file of environment variables.
PropertiesText split_settings(std::string_view text);

// These two split a file of several kinds. All other lines become empty, so that line numbers stay the same.
// The output of kafka-topics.sh --describe includes the rest of a wrapped line, which its reader then refuses.
std::string description_lines_of(std::string_view text);
std::string setting_lines_of(std::string_view text);

enum class JsonKind : std::uint8_t { kcat, log_dirs, reassignment, scenario, other };
struct JsonDocument {
  std::string_view text;  // a view into the file
  JsonKind kind = JsonKind::other;
};
// Returns the JSON objects that start at the beginning of a line. Kafka's tools print other lines around them.
std::vector<JsonDocument> json_documents_in(std::string_view text);

}  // namespace scenarios
