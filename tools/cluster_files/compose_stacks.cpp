#include "tools/cluster_files/compose_stacks.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <set>

#include "tools/cluster_files/deployments/deployment.h"
#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/yaml/yaml_documents.h"

namespace scenarios {
namespace {

std::vector<std::string> files_named_by(const ClusterFile& file) {
  std::vector<std::string> paths;
  const auto add = [&](std::string_view path) {
    if (!path.empty()) paths.push_back(path_beside(file.name, std::string(path)));
  };
  for (const Value& document : read_yaml(Source("", file.text)).value.value_or(std::vector<Value>())) {
    const Value* services = document.find("services");
    for (const Member& service : (services == nullptr ? document : *services).members)
      add(text_at(service.value, "extends file"));
    const Value* included = document.find("include");
    if (included == nullptr) continue;
    for (const Value& item : included->items)
      add(item.is_string() ? std::string_view(item.text) : text_at(item, "path"));
  }
  return paths;
}

}  // namespace

std::string path_beside(const std::string& file, const std::string& path) {
  return (std::filesystem::path(file).parent_path() / path).lexically_normal().string();
}

std::vector<std::string> override_paths(const std::string& path) {
  constexpr auto kDefaults =
      std::to_array<std::string_view>({"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"});
  std::vector<std::string> paths;
  if (!std::ranges::contains(kDefaults, file_name_of(path))) return paths;
  for (const char* name :
       {"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"})
    paths.push_back(path_beside(path, name));
  return paths;
}

std::vector<std::vector<ClusterFile>> take_compose_stacks(std::vector<ClusterFile>& files) {
  std::map<std::string, ClusterFile> by_path;
  std::erase_if(files, [&](const ClusterFile& file) {
    if (!is_deployment(file.text) || !is_compose_file(file.text)) return false;
    by_path.emplace(std::filesystem::path(file.name).lexically_normal().string(), file);
    return true;
  });
  std::map<std::string, std::vector<std::string>> needs;
  std::set<std::string> taken;  // by a default file
  for (const auto& [path, file] : by_path) {
    std::vector<std::string>& own = needs[path];
    for (const std::string& other : override_paths(path)) {
      if (own.empty() && by_path.contains(other)) own.push_back(other);
    }
    for (const std::string& other : files_named_by(file)) {
      if (other != path && by_path.contains(other)) own.push_back(other);
    }
  }
  std::vector<std::vector<ClusterFile>> stacks;
  // If staging.yml extends prod.yml, the latter is still a cluster.
  for (const bool takes_defaults : {true, false}) {
    for (const auto& [path, file] : by_path) {
      if (taken.contains(path) || override_paths(path).empty() == takes_defaults) continue;
      std::vector<std::string> paths{path};
      std::vector<ClusterFile>& stack = stacks.emplace_back();
      for (std::size_t i = 0; i < paths.size(); ++i) {
        stack.push_back(by_path.at(paths[i]));
        for (const std::string& other : needs[paths[i]]) {
          if (!std::ranges::contains(paths, other)) paths.push_back(other);
        }
      }
      if (takes_defaults) taken.insert(paths.begin(), paths.end());
    }
  }
  return stacks;
}

}  // namespace scenarios
