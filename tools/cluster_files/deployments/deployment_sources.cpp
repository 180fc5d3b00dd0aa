#include "tools/cluster_files/deployments/deployment_sources.h"

#include <algorithm>

#include "tools/cluster_files/readers/setting_sources.h"
#include "tools/cluster_files/readers/text_lines.h"
#include "tools/cluster_files/yaml/yaml_documents.h"

namespace scenarios {
namespace {

SettingSource source_at(const YamlPlace& at, std::string_view key, const std::string& spelling, bool is_set,
                        const DeploymentDraft& draft) {
  const Source& file = draft.source(at.file);
  return {"", std::string(key), "", {std::string(file.name()), file.position(at.begin).line, spelling, is_set}};
}

// The variables of an env_file have the place of that file's name.
bool is_in_compose_file(const std::string& name, const ComposeVariable& variable, const DeploymentDraft& draft) {
  const YamlPlace& at = variable.name_at;
  return has_text(draft.source(at.file).text().substr(at.begin, at.end - at.begin), name);
}

// The first variable of the file is the likeliest to be in an anchor that all brokers share.
std::optional<YamlPlace> first_variable(const ComposeService& service, const DeploymentDraft& draft) {
  std::optional<YamlPlace> first;
  for (const auto& [name, variable] : service.environment) {
    const bool is_earlier = !first || variable.name_at.begin < first->begin;
    if (is_earlier && name.starts_with("KAFKA_") && is_in_compose_file(name, variable, draft)) first = variable.name_at;
  }
  return first;
}

SettingSource source_of_variable(const KafkaService& kafka, std::string_view key, const DeploymentDraft& draft) {
  const auto& environment = kafka.service->environment;
  const Property* property = find_property(kafka.properties, key);
  const std::string usual = variable_of_key(kafka.has_bitnami_names ? "KAFKA_CFG_" : "KAFKA_", key);
  SettingSource source = source_at(kafka.service->at, key, usual, false, draft);
  for (const std::string& name : {variable_of_key("KAFKA_", key), usual}) {
    const auto found = environment.find(name);
    if (property == nullptr || found == environment.end() || std::ranges::count(kafka.ignored, name) > 0) continue;
    const auto& [text, name_at, value_at] = found->second;
    source = source_of_value(draft.source(name_at.file),
                             {property->key, property->value, name_at.begin, name_at.end, value_at.begin, value_at.end},
                             name);
    if (is_in_compose_file(name, found->second, draft)) return source;
    break;
  }
  // A new variable also outranks that of an env_file.
  const auto open = environment.find(usual);
  if (open != environment.end() && is_in_compose_file(usual, open->second, draft))
    return source_at(open->second.name_at, key, usual, true, draft);
  if (const std::optional<YamlPlace> sibling = first_variable(*kafka.service, draft)) {
    const SettingSource added = source_before(draft.source(sibling->file), sibling->begin, key, source.place.key);
    if (!source.place.is_set) source.place = added.place;
    if (source.place.file == added.place.file) source.edit = added.edit;
  }
  return source;
}

// Returns the offset of the topic's name in its command or list, or npos.
std::size_t offset_of_name(std::string_view text, const DeployedTopic& topic) {
  constexpr std::size_t kSearchedMax = 65'536;
  text = text.substr(0, topic.begin + kSearchedMax);
  for (std::size_t at = text.find(topic.name, topic.begin); at != std::string_view::npos;
       at = text.find(topic.name, at + 1)) {
    const bool is_word = at > 0 && has_text(" =,\"'", text.substr(at - 1, 1)) &&
                         has_text(" :;\"'\r\n", text.substr(at + topic.name.size(), 1));
    if (is_word && (at < topic.end || trimmed(text.substr(0, at), " =\"'").ends_with("--topic"))) return at;
  }
  return std::string_view::npos;
}

}  // namespace

void add_service_sources(const KafkaService& kafka, DeploymentDraft& draft) {
  for (const std::string_view key : kPatchedKeys) draft.add_source(source_of_variable(kafka, key, draft));
  for (const Property& property : kafka.properties) {
    if (is_source_key(property.key) && std::ranges::count(kPatchedKeys, property.key) == 0)
      draft.add_source(source_of_variable(kafka, property.key, draft));
  }
  if (kafka.is_ephemeral) draft.add_source(source_at(kafka.service->at, kStorageKey, "tmpfs", true, draft));
}

void add_created_topic_sources(const DeployedTopic& topic, DeploymentDraft& draft) {
  const Source& file = draft.source(topic.file);
  const std::string_view text = file.text();
  const std::size_t name = offset_of_name(text, topic);
  const bool is_listed = name < topic.end;
  const std::size_t begin = is_listed ? name : std::min(text.rfind("kafka-topics", name), name);
  const std::string_view command =
      name == std::string_view::npos
          ? ""
          : text.substr(begin, (is_listed ? topic.end : text.find("kafka-topics", name)) - begin);
  const auto add = [&](const std::string& key, const std::string& value, const std::string& label) {
    const std::string spelling = is_listed ? "KAFKA_CREATE_TOPICS" : label;
    const std::size_t at = command.find(label);
    // There is no edit, because the command does not change a topic that exists.
    SettingSource source =
        source_at({topic.file, at == std::string_view::npos ? topic.begin : begin + at}, key, spelling, true, draft);
    source.value = value;
    draft.add_source(std::move(source), topic.name);
  };
  if (topic.replicas) {
    add(kReplicasKey, std::to_string(*topic.replicas),
        is_listed ? topic.name + ":" + std::to_string(topic.partitions.value_or(-1)) + ":" : "--replication-factor");
  }
  for (const Property& config : topic.config) {
    if (is_source_key(config.key)) add(config.key, config.value, config.key);
  }
}

void add_resource_source(const YamlDocument& resource, std::string path, const std::string& key, DeploymentDraft& draft,
                         const std::string& topic) {
  const std::size_t blank = path.rfind(' ');
  const Value* parent = value_at(*resource.root, path.substr(0, blank));
  const Member* member = parent == nullptr ? nullptr : parent->find_member(path.substr(blank + 1));
  if (member == nullptr) return;
  const Value& value = member->value;
  const Property property{key, value.text, member->key_at.offset, member->key_end, value.at.offset, value.end};
  std::ranges::replace(path, ' ', '.');
  draft.add_source(source_of_value(draft.source(resource.file), property, has_text(path, ".config.") ? key : path),
                   topic);
}

void add_kafka_sources(const YamlDocument& kafka, DeploymentDraft& draft) {
  add_resource_source(kafka, "spec kafka rack", "broker.rack", draft);
  const Value* config = value_at(*kafka.root, "spec kafka config");
  const Value* map = config != nullptr ? config : value_at(*kafka.root, "spec kafka");
  for (const std::string_view key : kPatchedKeys) {
    const std::string name(key);
    if (config != nullptr && config->find(key) != nullptr) {
      add_resource_source(kafka, "spec kafka config " + name, name, draft);
    } else if (map != nullptr && !map->members.empty() && map->find("config") == nullptr) {
      draft.add_source(source_before(draft.source(kafka.file), map->members.back().key_at.offset, key, name,
                                     config != nullptr ? "" : "config"));
    } else {
      draft.add_source(
          source_at(place_of_value(kafka.file, map != nullptr ? *map : *kafka.root), key, name, false, draft));
    }
  }
}

void add_topic_sources(const YamlDocument& resource, const std::string& topic, DeploymentDraft& draft) {
  add_resource_source(resource, "spec replicas", kReplicasKey, draft, topic);
  for (const std::string key : {"min.insync.replicas", "unclean.leader.election.enable"})
    add_resource_source(resource, "spec config " + key, key, draft, topic);
}

}  // namespace scenarios
