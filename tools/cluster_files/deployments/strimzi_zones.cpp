#include "tools/cluster_files/deployments/strimzi_zones.h"

#include <algorithm>
#include <set>
#include <span>

#include "tools/cluster_files/yaml/yaml_documents.h"

namespace scenarios {
namespace {

std::span<const Value> list_at(const Value& root, const std::string& path) {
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

}  // namespace

PoolZones zones_of(const Value& pool, const Value& kafka) {
  const Value* pod = value_at(pool, "spec template pod");
  if (pod == nullptr) pod = value_at(kafka, "spec kafka template pod");
  if (pod == nullptr) return {};
  std::string_view label = text_at(kafka, "spec kafka rack topologyKey");
  if (label.empty()) label = "topology.kubernetes.io/zone";
  const std::string required = " requiredDuringSchedulingIgnoredDuringExecution";
  const auto is_about_zones = [&](const Value& rule) { return text_at(rule, "topologyKey") == label; };
  const auto spreads = [&](const Value& rule) {
    return is_about_zones(rule) && text_at(rule, "maxSkew") == "1" &&
           text_at(rule, "whenUnsatisfiable") == "DoNotSchedule";
  };
  return {allowed_by(list_at(*pod, "affinity nodeAffinity" + required + " nodeSelectorTerms"), label),
          std::ranges::any_of(list_at(*pod, "affinity podAntiAffinity" + required), is_about_zones) ||
              std::ranges::any_of(list_at(*pod, "topologySpreadConstraints"), spreads)};
}

}  // namespace scenarios
