#include "tools/cluster_files/readers/joined_values.h"

#include "model/base/lower_case.h"
#include "scenarios/json/lookalikes.h"
#include "scenarios/plan/key_tables.h"
#include "tools/cluster_files/deployments/deployment_draft.h"
#include "tools/cluster_files/readers/client_keys.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/readers/text_lines.h"

namespace scenarios {
namespace {

bool names_secret(std::string_view key) {
  return contains_any(model::lower_case(key), {"pass", "pwd", "secret", "jaas", "token", "credential", ".key", "_key",
                                               "auth", "ssl", "sasl", "license"});
}

void report_joined(const std::string& key, std::size_t begin, std::size_t end, Problems& problems) {
  problems.error("bad-value", problems.source().position(begin), end,
                 "the value of \"" + key + "\" contains another setting", "put each setting on its own line");
}

void refuse_joined(std::vector<StatedSetting>& settings, bool (*is_used)(std::string_view)) {
  std::erase_if(settings, [&](const StatedSetting& setting) {
    const Property& property = setting.property;
    if (!is_used(property.key) || !holds_other_setting(property.value)) return false;
    report_joined(property.key, property.key_begin, property.key_end, setting.file->problems);
    return true;
  });
}

void refuse_joined(std::vector<DescribedTopic>& topics) {
  for (DescribedTopic& topic : topics) {
    std::erase_if(topic.configs, [](const DescribedConfig& config) {
      if (find_setting<model::TopicConfig>(config.key) == nullptr || !holds_other_setting(config.value)) return false;
      report_joined(config.key, config.key_begin, config.key_end, *config.problems);
      return true;
    });
  }
}

}  // namespace

bool holds_other_setting(std::string_view value) {
  const std::string_view before = value.substr(0, value.find('='));
  const bool is_assignment = before.size() < value.size() && before.find_first_of("._ ") != std::string_view::npos;
  if (is_assignment && placeholder_in(before).empty() && !contains_any(before, {"${", "{{", "{%", "<%"})) return true;
  // Properties may also separate a key from its value by a colon or a blank. A host's name is followed by its port.
  for (const std::string_view item : split_at_any(value, ",")) {
    const std::vector<std::string_view> words = split_at_any(item, "=: \t\n");
    for (std::size_t i = 0; i + 1 < words.size(); ++i) {
      const bool is_port = whole_number<std::uint16_t>(words[i + 1].substr(0, words[i + 1].find('/'))).has_value();
      const bool is_key = words[i].find_first_of("._") != std::string_view::npos && !words[i].starts_with("${");
      if (is_key && names_secret(words[i]) && !is_port && !words[i + 1].ends_with('}')) return true;
    }
  }
  return false;
}

void refuse_joined_values(ClusterInput& input) {
  for (ProcessPart& part : input.processes) refuse_joined(part.settings, shows_value);
  for (ProcessPart& part : input.clients) refuse_joined(part.settings, is_used_client_key);
  refuse_joined(input.cluster_defaults, shows_value);
  for (TopicList& list : input.topic_lists) refuse_joined(list.topics);
  refuse_joined(input.topic_settings);
}

}  // namespace scenarios
