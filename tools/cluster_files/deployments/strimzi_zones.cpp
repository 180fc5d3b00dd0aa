#include "tools/cluster_files/deployments/strimzi_zones.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>

#include "tools/cluster_files/yaml/yaml_documents.h"

namespace scenarios {
namespace {

std::span<const Value> list_at(const Value& root, std::string_view path) {
  const Value* list = value_at(root, path);
  return list == nullptr ? std::span<const Value>() : list->items;
}

// A node must match one of the terms, and all expressions of that term.
std::vector<std::string> allowed_by(std::span<const Value> terms, std::string_view label) {
  std::set<std::string> allowed;
  for (const Value& term : terms) {
    std::set<std::string> zones;
    for (const Value& expression : list_at(term, "matchExpressions")) {
      if (text_at(expression, "key") != label || text_at(expression, "operator") != "In") continue;
      std::set<std::string> both;
      for (const Value& zone : list_at(expression, "values")) {
        if (zones.empty() || zones.contains(zone.text)) both.insert(zone.text);
      }
      zones = both;
    }
    if (zones.empty()) return {};
    allowed.merge(zones);
  }
  return {allowed.begin(), allowed.end()};
}

const Value* template_of(const Value& pool, const Value& kafka, const std::string& part) {
  const Value* own = value_at(pool, "spec template " + part);
  return own != nullptr ? own : value_at(kafka, "spec kafka template " + part);
}

using PodLabels = std::map<std::string, std::string, std::less<>>;

// The operator's own labels are those of its class Labels.
PodLabels labels_of_pods(const Value& pool, const Value& kafka) {
  const std::string cluster(text_at(kafka, "metadata name"));
  const auto has_role = [&](std::string_view role) {
    return std::ranges::count(list_at(pool, "spec roles"), role, &Value::text) > 0;
  };
  PodLabels labels{{"strimzi.io/cluster", cluster},
                   {"strimzi.io/name", cluster + "-kafka"},
                   {"strimzi.io/kind", "Kafka"},
                   {"strimzi.io/component-type", "kafka"},
                   {"strimzi.io/pool-name", std::string(&pool == &kafka ? "kafka" : text_at(pool, "metadata name"))},
                   {"strimzi.io/broker-role", &pool == &kafka || has_role("broker") ? "true" : "false"},
                   {"strimzi.io/controller-role", has_role("controller") ? "true" : "false"},
                   {"app.kubernetes.io/name", "kafka"},
                   {"app.kubernetes.io/instance", cluster},
                   {"app.kubernetes.io/part-of", "strimzi-" + cluster},
                   {"app.kubernetes.io/managed-by", "strimzi-cluster-operator"}};
  for (const Value* owner : {template_of(pool, kafka, "pod"), &pool}) {
    const Value* own = owner == nullptr ? nullptr : value_at(*owner, "metadata labels");
    if (own == nullptr) continue;
    for (const Member& label : own->members) labels.emplace(label.key, label.value.text);
  }
  return labels;
}

// A rule without a selector selects no pod.
bool selects(const Value& rule, const PodLabels& labels) {
  const auto is_equal = [&](const Member& wanted) {
    return labels.contains(wanted.key) && labels.at(wanted.key) == wanted.value.text;
  };
  const auto holds = [&](const Value& expression) {
    const auto label = labels.find(text_at(expression, "key"));
    const std::string_view test = text_at(expression, "operator");
    if (label == labels.end()) return test == "NotIn" || test == "DoesNotExist";
    const bool is_listed = std::ranges::count(list_at(expression, "values"), label->second, &Value::text) > 0;
    return test == "Exists" || test == (is_listed ? "In" : "NotIn");
  };
  const Value* exact = value_at(rule, "labelSelector matchLabels");
  return value_at(rule, "labelSelector") != nullptr &&
         (exact == nullptr || std::ranges::all_of(exact->members, is_equal)) &&
         std::ranges::all_of(list_at(rule, "labelSelector matchExpressions"), holds);
}

PoolZones zone_of_variable(const Value* container, std::string_view name) {
  if (container == nullptr) return {};
  for (const Value& variable : list_at(*container, "env")) {
    const std::string_view value = text_at(variable, "value");
    if (text_at(variable, "name") == name && !value.empty() && value.find('$') == std::string_view::npos)
      return {{std::string(value)}};
  }
  return {};
}

}  // namespace

PoolZones zones_of(const Value& pool, const std::vector<const Value*>& peers, const Value& kafka) {
  if (text_at(kafka, "spec kafka rack type") == "environment-variable")
    return zone_of_variable(template_of(pool, kafka, "kafkaContainer"), text_at(kafka, "spec kafka rack envVarName"));
  const Value* pod = template_of(pool, kafka, "pod");
  if (pod == nullptr) return {};
  std::string_view label = text_at(kafka, "spec kafka rack topologyKey");
  if (label.empty()) label = "topology.kubernetes.io/zone";
  const std::string required = " requiredDuringSchedulingIgnoredDuringExecution";
  const auto is_about_zones = [&](const Value& rule) {
    return text_at(rule, "topologyKey") == label &&
           std::ranges::all_of(peers, [&](const Value* peer) { return selects(rule, labels_of_pods(*peer, kafka)); });
  };
  const auto spreads = [&](const Value& rule) {
    return is_about_zones(rule) && text_at(rule, "maxSkew") == "1" &&
           text_at(rule, "whenUnsatisfiable") == "DoNotSchedule";
  };
  return {allowed_by(list_at(*pod, "affinity nodeAffinity" + required + " nodeSelectorTerms"), label),
          std::ranges::any_of(list_at(*pod, "affinity podAntiAffinity" + required), is_about_zones) ||
              std::ranges::any_of(list_at(*pod, "topologySpreadConstraints"), spreads)};
}

}  // namespace scenarios
