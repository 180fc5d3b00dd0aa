// Connects findings to the lines of the user's files.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tools/audit/cluster_knowledge.h"

namespace scenarios {

// It points into the knowledge.
class SourceIndex {
 public:
  using Sources = std::vector<const SettingSource*>;
  explicit SourceIndex(const ClusterKnowledge& knowledge);

  // An empty topic stands for the servers and the producers.
  const Sources& own(const std::string& topic, const std::string& key) const;
  // The topic's own lines, or else those of the servers' default.
  const Sources& deciding(const std::string& topic, const std::string& key) const;
  // Returns no line for a finding that no setting causes.
  std::vector<sim::SourceLine> lines_of(const sim::AuditFinding& finding) const;

 private:
  std::map<std::pair<std::string, std::string>, Sources> by_setting_;
  Sources none_;
};

// Whether that line would not have to change for the value: it sets the same value or a safer one.
bool is_as_safe(const SettingSource& source, const std::string& value);

}  // namespace scenarios
