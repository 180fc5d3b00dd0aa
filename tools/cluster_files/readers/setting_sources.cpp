#include "tools/cluster_files/readers/setting_sources.h"

#include <algorithm>

#include "scenarios/json/lookalikes.h"
#include "tools/cluster_files/readers/client_keys.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/readers/text_lines.h"

namespace scenarios {
namespace {

std::size_t start_of_line(std::string_view text, std::size_t at) { return text.substr(0, at).rfind('\n') + 1; }
std::string line_break_of(std::string_view text) {
  return has_text(text.substr(0, text.find('\n')), "\r") ? "\r\n" : "\n";
}

void note_unset_keys(const ProcessPart& part, std::vector<SettingSource>& sources) {
  for (const std::string_view key : kPatchedKeys) {
    if (find_stated(part.settings, key) != nullptr) continue;
    if (const StatedSetting* open = find_stated(part.open, key)) {
      const InputLine line = open->key_place().line();
      sources.push_back({"", std::string(key), "", {std::string(line.file), line.number, std::string(key)}});
    } else {
      sources.push_back(source_of_unset_key(part, key));
    }
  }
}

void note_settings(const std::vector<StatedSetting>& settings, std::string_view editable_text,
                   std::vector<SettingSource>& sources) {
  for (const StatedSetting& setting : settings) {
    Property property = setting.property;
    if (client_key_in(property.key).name == "acks" && is_producer_key(property.key)) property.key = "acks";
    if (property.key == "acks" && !placeholder_in(property.value).empty()) continue;
    if (!is_source_key(property.key) || setting.is_unset) continue;
    if (editable_text.empty()) {
      sources.emplace_back(source_of_value(setting.file->source, property, property.key)).edit.reset();
      sources.back().is_reported = setting.origin != SettingOrigin::file;
    } else {
      const std::string spelling(editable_text.substr(property.key_begin, property.key_end - property.key_begin));
      sources.push_back(source_of_value(Source(setting.file->name, editable_text), property, spelling));
    }
  }
}

void note_listed_topic(const DescribedTopic& topic, std::vector<SettingSource>& sources) {
  const Source& file = topic.problems->source();
  const auto add = [&](const std::string& key, const std::string& value, const std::string& spelling,
                       std::int32_t line) {
    sources.push_back({topic.name, key, value, {std::string(file.name()), line, spelling}, {}, true});
  };
  for (const DescribedConfig& config : topic.configs) {
    if (is_source_key(config.key)) add(config.key, config.value, config.key, file.position(config.key_begin).line);
  }
  if (topic.partitions.empty()) return;
  const auto line_of_least = [&](std::vector<std::int32_t> DescribedPartition::*list) {
    const auto size = [&](const DescribedPartition& one) { return (one.*list).size(); };
    return std::max(topic.at.line, std::ranges::min_element(topic.partitions, {}, size)->at.line);
  };
  add(kReplicasKey, "", "Replicas", line_of_least(&DescribedPartition::replicas));
  add(kIsrKey, "", kIsrKey, line_of_least(&DescribedPartition::isr));
}

}  // namespace

bool is_source_key(std::string_view key) {
  return std::ranges::contains(kPatchedKeys, key) || key == "broker.rack" || key == "acks" || is_timeout(key) ||
         key == "controller.quorum.voters" || key == "controller.quorum.bootstrap.servers";
}

std::string variable_of_key(std::string_view prefix, std::string_view key) {
  std::string name(prefix);
  for (const char c : key) name += c == '.' ? '_' : static_cast<char>(c >= 'a' ? c - 'a' + 'A' : c);
  return name;
}

SettingSource source_of_value(const Source& file, const Property& property, const std::string& spelling) {
  const std::string value(trimmed(property.value, kLineBlanks));
  SettingSource source{
      "", property.key, value, {std::string(file.name()), file.position(property.key_begin).line, spelling}};
  const std::string_view text = file.text();
  const std::size_t begin = start_of_line(text, property.key_begin),
                    end = std::min(text.find('\n', begin), text.size());
  if (value.empty() || property.value_begin < property.key_end || property.value_end > end) return source;
  const auto between = [&](std::size_t from, std::size_t to, std::string_view around) {
    return trimmed(without_mark(text.substr(from, to - from)), around);
  };
  const std::string_view before = between(begin, property.key_begin, " \t-\"'"),
                         rest = between(property.key_end, end, " \t\r\"'=:,");
  if ((before.empty() || before == "export") && rest == value) {
    const auto at = static_cast<std::size_t>(rest.data() - text.data());
    source.edit = {at, at + value.size()};
  }
  return source;
}

// New lines go before a known setting, because the last line may lack its line break or end in a backslash.
SettingSource source_of_unset_key(const ProcessPart& part, std::string_view key, std::string_view prefix) {
  const Source file(part.place.file->name, part.editable_text.empty() ? part.place.file->text : part.editable_text);
  const Property& last = std::ranges::max_element(part.settings, {}, [](const StatedSetting& one) {
                           return std::pair(shows_value(one.property.key), one.property.key_begin);
                         })->property;
  const std::string_view written = file.text().substr(last.key_begin);
  const std::size_t begin = start_of_line(file.text(), last.key_begin);
  std::string spelling = std::string(prefix).append(key);
  if (written.starts_with("KAFKA_"))
    spelling = variable_of_key(written.starts_with("KAFKA_CFG_") ? "KAFKA_CFG_" : "KAFKA_", spelling);
  SettingSource source{
      "", std::string(key), "", {std::string(file.name()), file.position(begin).line, spelling, false}};
  if (!part.editable_text.empty())
    source.edit = {begin, begin, (file.text().substr(begin).starts_with("export ") ? "export " : "") + spelling + "=",
                   line_break_of(file.text())};
  return source;
}

SettingSource source_before(const Source& file, std::size_t sibling, std::string_view key, const std::string& spelling,
                            const std::string& parent) {
  const std::string_view text = file.text();
  SettingSource source{
      "", std::string(key), "", {std::string(file.name()), file.position(sibling).line, spelling, false}};
  const bool is_list = text.substr(std::min(text.find_first_of("=:\n", sibling), text.size())).starts_with('=');
  if (is_list && sibling > 0 && has_text("\"'", text.substr(sibling - 1, 1))) --sibling;
  const std::size_t begin = start_of_line(text, sibling),
                    previous = text.substr(0, sibling).find_last_not_of(" \t\r\n");
  const bool is_flow = previous != std::string_view::npos && has_text("{[,", text.substr(previous, 1));
  if (is_flow) return source;
  const std::string indent(text.substr(begin, sibling - begin)), line_break = line_break_of(text);
  if (trimmed(indent) != (is_list ? "-" : "")) return source;
  // Compose takes no booleans.
  const std::string quote = !is_list && spelling != key ? "\"" : "";
  source.edit = {begin, begin, indent + (parent.empty() ? "" : "  ") + spelling + (is_list ? "=" : ": ") + quote,
                 quote + line_break, parent.empty() ? "" : indent + parent + ":" + line_break};
  return source;
}

void note_sources(ClusterInput& input) {
  std::vector<SettingSource>& sources = input.knowledge.sources;
  for (const ProcessPart& part : input.processes) {
    if (part.is_deployed || part.settings.empty()) continue;
    note_settings(part.settings, part.editable_text, sources);
    if (part.origin == SettingOrigin::file) note_unset_keys(part, sources);
  }
  for (const ProcessPart& part : input.clients) note_settings(part.settings, part.editable_text, sources);
  note_settings(input.cluster_defaults, {}, sources);
  for (const DescribedTopic& topic : input.topic_settings) note_listed_topic(topic, sources);
  for (const TopicList& list : input.topic_lists) {
    if (list.source == TopicSource::deployment) continue;
    for (const DescribedTopic& topic : list.topics) note_listed_topic(topic, sources);
  }
}

}  // namespace scenarios
