// What `describe` can tell of.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "reports/describe/history.h"
#include "reports/describe/tables.h"

namespace cli {

struct DescribeTopic {
  std::string_view name;
  std::string_view what;
  reports::Table (*table)() = nullptr;
  std::string (*json)() = nullptr;  // where a row has more members than a table's
  // In their place for a topic that takes --from and --to.
  reports::Table (*upgrade)(const reports::Upgrade&) = nullptr;
  std::string (*upgrade_json)(const reports::Upgrade&) = nullptr;
};
std::span<const DescribeTopic> describe_topics();
std::vector<std::string> describe_topic_names();

// Returns the rows with that name in all topics, or in `only`. Without such a row, it returns those that mention the
// name.
reports::Table entries_about(const std::string& name, const DescribeTopic* only);
std::string nearest_entry(const std::string& name);  // "did you mean ...?", other advice, or ""

}  // namespace cli
