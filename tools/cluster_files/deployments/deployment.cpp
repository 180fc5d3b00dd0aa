#include "tools/cluster_files/deployments/deployment.h"

#include <deque>
#include <utility>

#include "model/base/small_vec.h"
#include "scenarios/json/text_parts.h"
#include "tools/cluster_files/deployments/compose.h"
#include "tools/cluster_files/deployments/compose_services.h"
#include "tools/cluster_files/deployments/strimzi.h"
#include "tools/cluster_files/readers/text_lines.h"
#include "tools/cluster_files/yaml/yaml_documents.h"

namespace scenarios {
namespace {

bool has_template_action(const Value& value) {
  const auto in_member = [](const Member& member) {
    // Annotations for Vault or Datadog use the same braces in finished manifests.
    return member.key != "annotations" && has_template_action(member.value);
  };
  return has_text(value.text, "{{") || model::has_any(value.items, has_template_action) ||
         model::has_any(value.members, in_member);
}

// Judges a text that is not valid YAML by its lines, so that its author gets the syntax error with its place.
bool looks_like_deployment(std::string_view text) {
  bool has_services = false, has_strimzi = false, has_kind = false;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    const std::string_view whole = text.substr(begin, end - begin);
    const std::string_view line = trimmed(whole.substr(0, whole.find('#')), " \t\r");
    begin = end + 1;
    const bool is_template = line.starts_with("{{") || contains_any(line, {"{%", ": {{", "- {{"});
    if (is_template) return false;
    has_services = has_services || (line == "services:" && whole.starts_with(line));
    has_strimzi = has_strimzi || (has_text(line, "apiVersion:") && has_text(line, "kafka.strimzi.io/"));
    has_kind = has_kind || line == "kind: Kafka" || line == "kind: KafkaNodePool" || line == "kind: KafkaTopic";
  }
  return has_services || (has_strimzi && has_kind);
}

}  // namespace

bool is_deployment(std::string_view text) {
  if (!contains_any(text, {"kafka.strimzi.io/", "services", "image:", "build:", "include:"})) return false;
  const Result<std::vector<Value>> documents = read_yaml(Source("", text));
  if (!documents.value) return looks_like_deployment(without_mark(text));
  bool is_found = false;
  for (const Value& document : *documents.value) {
    for (const Value* resource : strimzi_resources_in(document)) {
      if (has_template_action(*resource)) return false;
      is_found = true;
    }
    is_found = is_found || is_compose(document);
  }
  return is_found;
}

bool is_compose_file(std::string_view text) {
  const Result<std::vector<Value>> documents = read_yaml(Source("", text));
  return documents.value && model::has_any(*documents.value, is_compose);
}

Result<Deployment> read_deployment(std::span<const ClusterFile> files) {
  DeploymentDraft draft(files);
  std::deque<Value> trees;
  std::vector<YamlDocument> compose, strimzi;
  for (std::size_t file = 0; file < files.size() && !draft.has_failed(); ++file) {
    Result<std::vector<Value>> documents = read_yaml(draft.source(file));
    if (!documents.value) {
      draft.fail(std::move(documents.errors.front()));
      break;
    }
    const std::size_t before = compose.size() + strimzi.size();
    for (Value& document : *documents.value) {
      const Value& root = trees.emplace_back(std::move(document));
      for (const Value* resource : strimzi_resources_in(root)) strimzi.push_back({file, resource});
      if (is_compose(root)) compose.push_back({file, &root});
    }
    if (compose.size() + strimzi.size() == before) {
      draft.fail({file, 0, 0}, "wrong-file", "this file has no Compose services and no Strimzi resources",
                 "give a Compose file, or Kafka, KafkaNodePool and KafkaTopic resources");
    }
  }
  if (!compose.empty() && !strimzi.empty()) {
    draft.fail(place_of_value(strimzi.front().file, *strimzi.front().root), "several-clusters",
               "the files hold both Compose services and Strimzi resources", "give the files of one cluster");
  }
  if (draft.has_failed()) return draft.finish();
  if (compose.empty()) {
    read_strimzi(strimzi, draft);
  } else {
    read_compose(compose, draft);
  }
  return draft.finish();
}

}  // namespace scenarios
