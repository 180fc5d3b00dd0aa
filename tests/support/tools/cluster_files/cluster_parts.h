// One text as the files of a cluster, so that a fuzzer has one input: properties, one process after the other, and a
// description of topics behind the last line "%%".
#pragma once

#include <string>
#include <string_view>

#include "scenarios/json/text_file.h"
#include "tests/support/scenarios/soundness.h"
#include "tools/cluster_files/from_cluster.h"

inline scenarios::ClusterFiles cluster_files_of(std::string_view text) {
  constexpr std::string_view kBetween = "\n%%\n";
  scenarios::ClusterFiles files;
  for (std::size_t at = text.find(kBetween); at != std::string_view::npos; at = text.find(kBetween)) {
    files.properties.push_back({"node.properties", std::string(text.substr(0, at))});
    text.remove_prefix(at + kBetween.size());
  }
  if (files.properties.empty()) {
    files.properties.push_back({"node.properties", std::string(text)});
  } else {
    files.topics = scenarios::ClusterFile{"topics", std::string(text)};
  }
  return files;
}

// Empty, or what is wrong with what became of `bytes`: as the files of a cluster, and as a description alone.
inline std::string unsoundness_of_cluster(std::string_view bytes) {
  const auto read = scenarios::text_of_bytes("cluster", std::string(bytes), scenarios::Unmarked::latin1);
  if (!read.ok()) return read.errors.front().message.empty() ? "refused without a message" : "";
  const std::string& text = *read.value;
  scenarios::ClusterFiles topics;
  topics.properties.push_back({"node.properties", "broker.id=1\n"});
  topics.topics = scenarios::ClusterFile{"topics", text};
  for (const scenarios::ClusterFiles& files : {cluster_files_of(text), topics}) {
    const auto made = scenarios::scenario_from_cluster(files);
    if (std::string wrong = unsoundness_of(made, text); !wrong.empty()) return wrong;
    for (const scenarios::Problem& problem : made.errors) {
      if (problem.message.find("would not load") != std::string::npos) return scenarios::text_of(problem);
    }
  }
  return {};
}
