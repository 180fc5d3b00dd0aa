#include "tools/cluster_files/readers/file_roles.h"

#include <algorithm>
#include <array>

#include "model/base/lower_case.h"
#include "model/base/small_vec.h"
#include "tools/cluster_files/deployments/compose_services.h"
#include "tools/cluster_files/deployments/strimzi.h"
#include "tools/cluster_files/readers/client_keys.h"
#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/setting_sources.h"
#include "tools/cluster_files/readers/suspect_text.h"
#include "tools/cluster_files/readers/text_lines.h"
#include "tools/cluster_files/yaml/yaml_documents.h"

namespace scenarios {
namespace {

bool is_word_of(std::string_view words, std::string_view word) {
  return std::ranges::contains(split_at_any(words, " "), word);
}

enum class FileType : std::uint8_t { document, program, shell, any };

// By convention, a few types have a whole name instead of an extension.
FileType type_of_file(std::string_view path) {
  std::string type = model::lower_case(file_name_of(path));
  if (type == "readme.txt" || type == "license.txt") return FileType::document;
  type.erase(0, type.rfind('.') + 1);
  if (is_word_of(
          "md markdown mdx rst adoc html htm pdf docx png jpg jpeg gif svg ico webp drawio readme license notice "
          "pem crt cer csr key jks p12 jar class pyc patch diff lock gitignore gitattributes gitkeep git "
          "dockerignore helmignore editorconfig codeowners ds_store",
          type))
    return FileType::document;
  if (is_word_of("sh bash zsh bat ps1 makefile dockerfile", type)) return FileType::shell;
  return is_word_of("java kt scala go rs c cc cpp h hpp cs py js jsx ts tsx rb php css proto avsc ipynb", type)
             ? FileType::program
             : FileType::any;
}

// Leaves out what Markdown quotes: fenced and indented blocks, and lines with code or a quotation mark.
std::string without_quotations(std::string_view text) {
  std::string kept;
  bool is_fenced = false, follows_text = false;
  while (!text.empty()) {
    const std::string_view whole = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1),
                           line = trimmed(whole, " \t\r\n");
    text.remove_prefix(whole.size());
    if (line.starts_with("```") || line.starts_with("~~~")) is_fenced = !is_fenced;
    const bool is_indented = whole.starts_with("    ") && !follows_text && !kept.empty();
    follows_text = !line.empty() && !is_fenced && !is_indented && !line.starts_with('>') && !has_text(line, "`");
    if (follows_text) kept += whole;
  }
  return kept;
}

bool is_read_whole(std::string_view text) {
  if (recognise_file(without_quotations(text)).kinds.empty()) return false;
  ClusterInput input;
  const ClusterFiles files{{{"", std::string(text)}}, {}, {}};
  read_cluster_input(files, input);
  std::vector<Problem> errors, warnings;
  take_problems(input, errors, warnings);
  // Other files may hold the rest of the cluster.
  return errors.empty() || errors.front().code == "no-broker" || errors.front().code == "missing-resource";
}

struct ResourceShape {
  std::string_view required, optional;  // its top-level keys; "*" allows any others
  bool only_observes = false;           // so its words about replicas are the names of metrics
};
constexpr auto kOtherResources = std::to_array<ResourceShape>({
    {"groups", "apiVersion namespace", true},                                                 // rules of Prometheus
    {"scrape_configs", "global rule_files alerting remote_write remote_read storage", true},  // Prometheus
    {"route receivers", "global templates inhibit_rules time_intervals", true},               // Alertmanager
    {"rules",
     "lowercaseOutputName lowercaseOutputLabelNames startDelaySeconds hostPort jmxUrl ssl "
     "whitelistObjectNames blacklistObjectNames includeObjectNames excludeObjectNames",
     true},                 // JMX exporter
    {"panels", "*", true},  // Grafana
    {"datasources", "apiVersion deleteDatasources", true},
    {"apiVersion providers", "", true},
    {"$schema properties", "*", true},  // JSON Schema
    {"on jobs", "*"},                   // GitHub Actions
    {"spring", "*"},
    {"Configuration", ""},     // Log4j 2
    {"connector.class", "*"},  // Kafka Connect
});

bool has_shape(const Value& document, const ResourceShape& shape) {
  const auto is_allowed = [&](const Member& member) {
    return shape.optional == "*" || is_word_of(shape.required, member.key) || is_word_of(shape.optional, member.key);
  };
  const auto has_rules = [](const Value& group) { return group.find("rules") != nullptr; };
  const Value* groups = document.find("groups");
  return std::ranges::all_of(split_at_any(shape.required, " "),
                             [&](auto key) { return document.find(key) != nullptr; }) &&
         std::ranges::all_of(document.members, is_allowed) &&
         (groups == nullptr || (groups->is_array() && std::ranges::all_of(groups->items, has_rules)));
}

bool only_lists_own_files(const Value& kustomization) {
  const auto is_outside = [](const Value& path) {
    return !path.is_string() || contains_any(path.text, {"..", ":", ".com/"});
  };
  return std::ranges::all_of(kustomization.members, [&](const Member& member) {
    if (member.key == "resources") return member.value.is_array() && !model::has_any(member.value.items, is_outside);
    return is_word_of("apiVersion kind metadata namespace labels commonLabels commonAnnotations", member.key);
  });
}

// Of a document that no reader takes. Returns an empty text for a harmless resource of another program.
std::string problem_of_document(const Value& document, const std::string& if_unknown) {
  const std::string_view api = text_at(document, "apiVersion"), kind = text_at(document, "kind");
  const Value* resources = document.find("resources");
  if (api.starts_with("kustomize.") || (api.empty() && resources != nullptr && resources->is_array()))
    return only_lists_own_files(document) ? ""
                                          : "changes or adds resources; give the output of kubectl kustomize if it has "
                                            "Strimzi resources, or else export the running cluster";
  if (!api.empty() && !kind.empty() && document.find("metadata") != nullptr) {
    if (api.starts_with("monitoring.") ||
        is_word_of("CustomResourceDefinition KafkaUser KafkaBridge KafkaRebalance KafkaConnect "
                   "KafkaConnector KafkaMirrorMaker KafkaMirrorMaker2",
                   kind))
      return "";
    if (contains_any(model::lower_case(std::string(api).append(kind)), {"kafka", "topic", "helm", "argoproj"}))
      return "is a resource that may deploy Kafka or its topics, and Fencepost cannot read its kind or its template";
    return suspicion_of(document, Suspected::settings);
  }
  if (value_at(document, "config connector.class") != nullptr) return suspicion_of(document, Suspected::settings);
  for (const ResourceShape& shape : kOtherResources) {
    if (has_shape(document, shape)) return shape.only_observes ? "" : suspicion_of(document, Suspected::settings);
  }
  return if_unknown;
}

void add_unread(const std::string& problem, std::string_view name, std::vector<UnreadPart>& unread) {
  if (!problem.empty()) unread.push_back({problem, shown_name(name)});
}

// The reader of Compose files judges the commands of a service itself.
void add_unread_services(const Value& document, std::vector<UnreadPart>& unread) {
  for (const char* section : {"services", "configs"}) {
    const Value* all = document.find(section);
    for (Member service : all == nullptr ? std::vector<Member>() : all->members) {
      std::erase_if(service.value.members,
                    [](const Member& one) { return one.key == "command" || one.key == "entrypoint"; });
      add_unread(suspicion_of(service.value, Suspected::acks), service.key, unread);
    }
  }
}

void add_unread_documents(const std::vector<Value>& documents, bool is_deployed, const std::string& if_unknown,
                          std::vector<UnreadPart>& unread) {
  for (const Value& document : documents) {
    const Value* items = text_at(document, "kind").ends_with("List") ? document.find("items") : nullptr;
    if (items != nullptr) {
      if (items->items.empty()) unread.push_back({"has an empty list of resources"});
      add_unread_documents(items->items, is_deployed, if_unknown, unread);
    } else if (is_deployed && is_compose(document)) {
      add_unread_services(document, unread);
    } else if (!document.is(Value::Kind::null) && (!is_deployed || strimzi_resources_in(document).empty())) {
      // A name is needed only to exclude a part of a file that is read.
      add_unread(problem_of_document(document, if_unknown), is_deployed ? text_at(document, "metadata name") : "",
                 unread);
    }
  }
}

std::vector<Value> yaml_documents_in(std::string_view text) {
  return read_yaml(Source("", text)).value.value_or(std::vector<Value>());
}

}  // namespace

bool has_harmless_type(std::string_view path) { return type_of_file(path) != FileType::any; }

bool has_only_settings(std::string_view text) {
  const std::vector<Property> entries = split_properties(text).entries;
  return !entries.empty() && std::ranges::all_of(entries, [&](const Property& entry) {
    const bool is_assignment = has_text(text.substr(entry.key_end, entry.value_begin - entry.key_end), "=");
    return has_plain_key(entry) || entry.key == "export" ||
           (is_assignment && !entry.key.empty() &&
            std::ranges::all_of(entry.key, [](char c) { return c > ' ' && c <= '~'; }));
  });
}

bool configures_other_program(std::string_view text) {
  if (!has_only_settings(text)) return false;
  const RecognisedFile recognised = recognise_file(text);
  const auto is_of_spring = [](const Property& entry) { return entry.key.starts_with("spring."); };
  const auto is_of_broker = [](const Property& entry) { return std::ranges::contains(kPatchedKeys, entry.key); };
  const std::vector<Property> entries = split_properties(text).entries;
  if (!recognised.kinds.empty() || model::has_any(entries, is_of_broker)) return false;
  if (!recognised.is_unknown) return suspicion_of(text, Suspected::acks).empty();
  return model::has_any(entries, is_of_spring) && suspicion_of(text, Suspected::settings).empty();
}

std::vector<UnreadPart> unread_parts(std::string_view text, const std::vector<InputKind>& kinds) {
  std::vector<UnreadPart> unread;
  if (kinds == std::vector{InputKind::deployment}) {
    add_unread_documents(yaml_documents_in(text), true, "has a document that is no known resource", unread);
  } else if (kinds == std::vector{InputKind::process} || kinds == std::vector{InputKind::client}) {
    add_unread(suspicion_of(text, Suspected::commands), "", unread);
    if (!text.starts_with("#!") && !has_only_settings(text)) unread.push_back({"has a line that is no setting"});
    for (const Property& entry : split_settings(text).entries) {
      if (kinds.front() == InputKind::client && !is_used_client_key(entry.key))
        add_unread(suspicion_of(entry.key + "=" + entry.value, Suspected::acks), "", unread);
    }
  } else if (!std::ranges::contains(kinds, InputKind::server_log) &&
             contains_any(text, {"Error while executing", "] ERROR "})) {
    unread.push_back({"holds an error message, so it may be incomplete"});
  }
  return unread;
}

FileRole role_of_file(std::string_view path, std::string_view text) {
  const RecognisedFile recognised = recognise_file(text);
  FileType type = type_of_file(path);
  if (text.starts_with("#!") && type != FileType::program) type = FileType::shell;
  if (!recognised.kinds.empty() && (type == FileType::any || is_read_whole(text)))
    return {recognised.kinds, unread_parts(text, recognised.kinds)};
  FileRole role;
  if (type == FileType::document) return role;
  if (type == FileType::program) return {.is_source_code = true};
  if (type == FileType::shell) {
    add_unread(suspicion_of(text, Suspected::settings), "", role.unread);
    return role;
  }
  if (recognised.is_empty) return {{}, {{"is empty, so its export may have failed"}}};
  if (configures_other_program(text)) return role;
  std::string problem = suspicion_of(text, Suspected::settings);
  if (problem.empty())
    problem =
        recognised.is_foreign && recognised.is_unknown ? "is " + recognised.name : "is in no form that Fencepost reads";
  const std::vector<Value> documents = yaml_documents_in(text);
  if (std::ranges::none_of(documents, &Value::is_object)) return {{}, {{problem}}};
  add_unread_documents(documents, false, problem, role.unread);
  return role;
}

}  // namespace scenarios
