// Reads texts as a deployment, and writes the result in a form that is short enough to compare.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/cluster_files/deployments/deployment.h"

namespace deployments {

using Read = scenarios::Result<scenarios::Deployment>;

// The files are named 1.yml, 2.yml and so on.
inline Read read_texts(const std::vector<std::string>& texts) {
  std::vector<scenarios::ClusterFile> files;
  files.reserve(texts.size());
  for (const std::string& text : texts) files.push_back({std::to_string(files.size() + 1) + ".yml", text});
  return scenarios::read_deployment(files);
}

// "1.yml:3 no-broker", for each error.
inline std::string errors_of(const Read& read) {
  std::string text;
  for (const scenarios::Problem& problem : read.errors) {
    text += problem.file + ":" + std::to_string(problem.line) + " " + problem.code;
  }
  return text;
}

// "k1=2 k2=-": the value that each process has for the key. After an error, the result is that error.
inline std::string values_of(const Read& read, std::string_view key) {
  if (!read.value) return errors_of(read);
  std::string text;
  for (const scenarios::DeployedProcess& process : read.value->processes) {
    std::string value = "-";
    for (const scenarios::Property& property : process.properties) {
      if (property.key == key) value = property.value;
    }
    text += (text.empty() ? "" : " ") + process.name + "=" + value;
  }
  return text;
}

// "orders 6x3 clicks -x-"
inline std::string topics_of(const Read& read) {
  if (!read.value) return errors_of(read);
  std::string text;
  for (const scenarios::DeployedTopic& topic : read.value->topics) {
    text += (text.empty() ? "" : " ") + topic.name + " " +
            (topic.partitions ? std::to_string(*topic.partitions) : "-") + "x" +
            (topic.replicas ? std::to_string(*topic.replicas) : "-");
  }
  return text;
}

inline std::string ephemeral_in(const Read& read) {
  if (!read.value) return errors_of(read);
  std::string text;
  for (const scenarios::DeployedProcess& process : read.value->processes) {
    if (process.is_ephemeral) text += (text.empty() ? "" : " ") + process.name;
  }
  return text;
}

inline std::string version_of(const Read& read) { return read.value ? read.value->version : errors_of(read); }

// All assumptions, each on its own line.
inline std::string assumptions_of(const Read& read) {
  if (!read.value) return errors_of(read);
  std::string text;
  for (const std::string& sentence : read.value->assumptions) text += sentence + "\n";
  return text;
}

inline bool assumes(const Read& read, std::string_view part) {
  return assumptions_of(read).find(part) != std::string::npos;
}

}  // namespace deployments
