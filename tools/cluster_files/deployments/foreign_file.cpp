// Recognises the files of other programs by their lines, because templates are not valid in any language.
#include <algorithm>
#include <set>

#include "model/base/small_vec.h"
#include "scenarios/json/text_parts.h"
#include "tools/cluster_files/deployments/deployment.h"
#include "tools/cluster_files/deployments/deployment_draft.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/readers/text_lines.h"

namespace scenarios {
namespace {

// What the lines of a text show, without its comments.
struct LineSurvey {
  std::set<std::string_view> top_keys, keys;  // of lines that look like YAML
  std::size_t lines = 0, key_lines = 0;
  bool is_nested = false;  // a key without a value has a list or another key below it
  bool has_broker_key = false, has_variable = false, has_tool_output = false;
  bool has_terraform = false, has_inventory_group = false, has_spring = false;
  bool has_helm_action = false, has_template_action = false, has_ansible = false, starts_with_list = false;
};

bool is_made_of(std::string_view text, std::string_view others) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [&](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           others.find(c) != std::string_view::npos;
  });
}

// Returns the key of a line such as `key: value` or `- key:`, or an empty text.
std::string_view yaml_key_in(std::string_view line) {
  if (line.starts_with("- ")) line = trimmed(line.substr(2));
  const std::size_t colon = line.find(':');
  if (colon == std::string_view::npos || (colon + 1 < line.size() && line[colon + 1] != ' ')) return {};
  const std::string_view key = trimmed(line.substr(0, colon), "\"'");
  return is_made_of(key, "._-/") ? key : std::string_view();
}

bool is_terraform_line(std::string_view line) {
  const std::string_view word = line.substr(0, line.find_first_of(" ="));
  const std::string_view rest = trimmed(line.substr(word.size()));
  if (word == "terraform" || word == "locals") return rest == "{";
  if (word == "resource" || word == "module" || word == "variable" || word == "provider" || word == "data" ||
      word == "output") {
    return rest.starts_with('"') && has_text(rest, "{");
  }
  // A file of variables assigns here-documents and maps.
  const bool is_lower_case = is_made_of(word, "_") && word.front() >= 'a';
  return is_lower_case && (rest.starts_with("= <<") || rest == "= {");
}

// A group of an inventory lists hosts with their variables. A section of another INI file lists assignments, switches
// such as "skip-name-resolve", or keys with values such as "Name tail".
bool is_host_line(std::string_view line) {
  const std::vector<std::string_view> words = split_at_any(line, " \t");
  if (words.empty() || !is_made_of(words[0], "._-:[]")) return false;
  if (words.size() > 1) return has_text(words[1], "=") && !words[1].starts_with('=');
  return words[0].find_first_of("0123456789.") != std::string_view::npos ||
         contains_any(words[0], {"localhost", "kafka", "broker"});
}

bool is_tool_output_line(std::string_view line) {
  return line.starts_with("Topic:") || line.starts_with("Feature:") || line.starts_with("ClusterId:") ||
         line.starts_with("Metadata for ") || line.starts_with("Querying brokers") ||
         contains_any(line, {" sensitive=", "Config values:", " configs for "});
}

// Adds what one line shows. `previous` is the line before it, and both are trimmed.
void survey_line(std::string_view line, std::string_view previous, bool is_indented, LineSurvey& survey) {
  const std::string_view key = yaml_key_in(line);
  if (!key.empty()) {
    ++survey.key_lines;
    survey.keys.insert(key);
    if (!is_indented) survey.top_keys.insert(key);
  }
  if (survey.lines++ == 0) survey.starts_with_list = line.starts_with("- ") && !key.empty();
  const std::string_view word = line.substr(0, line.find_first_of(" \t=:"));
  if (!is_indented) {
    survey.has_broker_key = survey.has_broker_key || shows_value(word) || word == "log.dirs";
    survey.has_variable =
        survey.has_variable || (word.starts_with("KAFKA_") && line.substr(word.size()).starts_with('='));
    survey.has_terraform = survey.has_terraform || is_terraform_line(line);
    survey.has_spring = survey.has_spring || word == "spring" || word.starts_with("spring.");
    survey.has_tool_output = survey.has_tool_output || is_tool_output_line(line);
  }
  survey.has_tool_output = survey.has_tool_output || (line.starts_with("Topic:") && has_text(line, "Partition"));
  if (previous.starts_with('[') && previous.ends_with(']') && is_made_of(trimmed(previous, "[]"), "_-:")) {
    survey.has_inventory_group = survey.has_inventory_group || is_host_line(line) || previous.ends_with(":vars]") ||
                                 previous.ends_with(":children]");
  }
  survey.has_helm_action = survey.has_helm_action ||
                           (has_text(line, "{{") &&
                            contains_any(line, {".Values", ".Release", ".Chart", "{{- ", "{{ include", "{{ template"}));
  survey.has_template_action =
      survey.has_template_action || (contains_any(line, {"{{", "{%"}) && !has_text(line, "${{"));
  survey.has_ansible = survey.has_ansible || contains_any(line, {"ansible_", "ansible.builtin", "_custom_properties"});
}

LineSurvey survey_lines(std::string_view text) {
  constexpr std::size_t kLinesMax = 100'000;
  LineSurvey survey;
  std::string_view previous;
  std::optional<std::size_t> open_key_indent;
  for (std::size_t begin = 0; begin < text.size() && survey.lines < kLinesMax;) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    const std::string_view whole = text.substr(begin, end - begin);
    begin = end + 1;
    const std::string_view line = trimmed(whole.substr(0, whole.find(" #")), " \t\r");
    if (line.empty() || line.starts_with('#') || line.starts_with('!') || line == "---") continue;
    const std::size_t indent = whole.find_first_not_of(" \t");
    survey_line(line, previous, indent > 0, survey);
    previous = line;
    if (line.starts_with("{{") || line.starts_with("{%")) continue;
    const bool has_key = !yaml_key_in(line).empty();
    if (open_key_indent && (line.starts_with("- ") || indent > *open_key_indent)) survey.is_nested = true;
    const bool is_open = has_key && (line.ends_with(':') || contains_any(line, {": |", ": >", ": &"}));
    open_key_indent = is_open ? std::optional(indent) : std::nullopt;
  }
  return survey;
}

bool is_yaml_text(const LineSurvey& survey) {
  if (survey.is_nested || survey.starts_with_list || survey.top_keys.contains("apiVersion")) return true;
  // Properties may be written `key: value` too, but their keys have dots, or are one word in lower case.
  const auto is_dotted = [](std::string_view key) { return has_text(key, "."); };
  const auto is_compound = [](std::string_view key) {
    return key.front() >= 'a' && model::has_any(key, [](char c) { return c == '_' || (c >= 'A' && c <= 'Z'); });
  };
  return survey.key_lines == survey.lines && !model::has_any(survey.keys, is_dotted) &&
         model::has_any(survey.keys, is_compound);
}

constexpr std::string_view kLiveClusterHint =
    "give the output of kafka-configs.sh --describe --all --entity-type brokers and of kafka-topics.sh --describe";

ForeignFile kind_of_yaml(const LineSurvey& survey) {
  const std::string live(kLiveClusterHint);
  const auto has_any_key = [&](std::initializer_list<std::string_view> keys) {
    return model::has_any(keys, [&](std::string_view key) { return survey.keys.contains(key); });
  };
  const bool is_manifest = survey.top_keys.contains("apiVersion") && survey.top_keys.contains("kind");
  const bool has_values =
      !is_manifest &&
      has_any_key({"replicaCount", "nameOverride", "fullnameOverride", "pullPolicy", "imagePullSecrets", "persistence",
                   "extraConfig", "configurationOverrides", "provisioning", "nodeSelector", "tolerations"});
  if (has_values) return {"a file of Helm values", live};
  if (survey.has_helm_action) {
    return {"a Helm template", "give the output of helm template if it has Strimzi resources, or else " + live};
  }
  const bool is_playbook = survey.starts_with_list && has_any_key({"hosts", "tasks", "roles", "become", "when"});
  if (!is_manifest &&
      (survey.has_ansible || is_playbook || has_any_key({"hosts"}) ||
       model::has_any(survey.top_keys, [](std::string_view key) { return key.starts_with("kafka_"); }))) {
    return {"an Ansible file", "give the server.properties that Ansible writes, or " + live};
  }
  if (survey.has_template_action &&
      (!is_manifest || survey.keys.contains("strimzi.io/cluster") || has_any_key({"kafka"}))) {
    return {"a template of a YAML file", "give the rendered Compose file or Strimzi resources, or " + live};
  }
  if (is_manifest) {
    return {"a Kubernetes manifest without a Kafka, KafkaNodePool or KafkaTopic resource of Strimzi", live};
  }
  if (survey.top_keys.contains("meta") && survey.top_keys.contains("spec")) {
    return {"a topicctl file", "give the output of kafka-topics.sh --describe"};
  }
  return {"a YAML file without Compose services or Strimzi resources", live};
}

}  // namespace

std::optional<ForeignFile> foreign_file_of(std::string_view text) {
  const std::string_view start = trimmed(without_mark(text), " \t\r\n");
  const bool is_template = start.starts_with("{{") || start.starts_with("{%") || start.starts_with("{#");
  if (start.starts_with('{') && !is_template) return std::nullopt;
  const LineSurvey survey = survey_lines(without_mark(text));
  // The here-documents of Terraform and the variables of an inventory hold broker keys at the start of a line.
  if (survey.has_terraform) return ForeignFile{"a Terraform file", std::string(kLiveClusterHint)};
  if (survey.has_inventory_group && (survey.has_ansible || !survey.has_broker_key)) {
    return ForeignFile{"an Ansible inventory",
                       "give the server.properties that Ansible writes, or " + std::string(kLiveClusterHint)};
  }
  if (survey.has_broker_key || survey.has_variable || survey.has_tool_output) return std::nullopt;
  if (!survey.has_spring && !is_yaml_text(survey)) return std::nullopt;
  if (is_deployment(text)) return std::nullopt;
  if (survey.has_spring) {
    return ForeignFile{"a Spring configuration",
                       "give the producer's settings as a properties file with Kafka's keys, such as acks=all"};
  }
  return kind_of_yaml(survey);
}

}  // namespace scenarios
