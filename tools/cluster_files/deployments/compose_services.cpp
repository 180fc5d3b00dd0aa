#include "tools/cluster_files/deployments/compose_services.h"

#include <algorithm>
#include <array>
#include <utility>

#include "model/base/small_vec.h"
#include "scenarios/json/text_parts.h"
#include "tools/cluster_files/compose_stacks.h"
#include "tools/cluster_files/readers/text_lines.h"
#include "tools/cluster_files/yaml/yaml_documents.h"

namespace scenarios {
namespace {

constexpr std::size_t kServicesMax = 2'000, kExtendsMax = 16;

// Compose accepts one text in the place of a list.
std::span<const Value> items_at(const Value& service, std::string_view key) {
  const Value* value = value_at(service, key);
  if (value == nullptr) return {};
  return value->is_array() ? std::span<const Value>(value->items) : std::span<const Value>(value, 1);
}

bool has_own_image(const Value& service) {
  return !text_at(service, "image").empty() || value_at(service, "build") != nullptr ||
         value_at(service, "extends") != nullptr;
}

const Value& services_in(const Value& document) {
  const Value* services = document.find("services");
  return services != nullptr ? *services : document;
}

std::string_view last_path_part(std::string_view path) { return path.substr(path.rfind('/') + 1); }

class ServiceReader {
 public:
  ServiceReader(std::span<const YamlDocument> documents, DeploymentDraft& draft)
      : documents_(documents), draft_(draft) {}

  std::vector<ComposeService> read() {
    find_projects();
    std::vector<Definition> definitions;
    for (const YamlDocument& document : documents_) {
      if (const Value* volumes = value_at(*document.root, "volumes")) {
        for (const Member& volume : volumes->members) {
          if (text_at(volume.value, "driver_opts type") == "tmpfs") tmpfs_volumes_.insert(volume.key);
          if (!text_at(volume.value, "driver_opts device").empty() || text_at(volume.value, "external") == "true") {
            filled_volumes_.insert(volume.key);
          }
        }
      }
      for (const Member& member : services_in(*document.root).members) {
        if (replaces(document.file, member.value))
          refuse(place_of_value(document.file, member.value), "!override or !reset to a service");
        if (member.value.is_object() && !member.key.starts_with("x-")) definitions.push_back({document, &member});
      }
      if (definitions.size() <= kServicesMax && documents_.size() <= kServicesMax) continue;
      draft_.fail(place_of_value(document.file, *document.root), "too-large",
                  "the files have more than " + std::to_string(kServicesMax) + " services",
                  "leave out the services that do not belong to the Kafka cluster");
      return {};
    }
    std::vector<ComposeService> services = merge(std::move(definitions));
    for (ComposeService& each : services) each.environment.insert(each.of_env_files.begin(), each.of_env_files.end());
    // A service that is extended from another file is only a template.
    std::erase_if(services, [&](const ComposeService& each) { return bases_.contains({each.at.file, each.name}); });
    return services;
  }

 private:
  struct Definition {
    YamlDocument document;
    const Member* member = nullptr;
  };

  // Compose takes `.env` and the paths of `env_file` from the folder of a project's first file.
  struct Project {
    std::size_t file = 0;
    std::string text;  // of `.env`
    ComposeVariables variables;
    std::size_t bytes = 0;
  };

  std::vector<ComposeService> merge(std::vector<Definition> definitions) {
    // A shell's *.yaml names an override before the file that it overrides.
    const auto key_of = [&](const Definition& each) {
      return std::pair(project_of(each.document.file).file, std::string_view(each.member->key));
    };
    std::map<std::pair<std::size_t, std::string_view>, const Member*> firsts;
    for (const Definition& each : definitions) {
      if (!is_override(each)) firsts.emplace(key_of(each), each.member);
    }
    std::stable_partition(definitions.begin(), definitions.end(), [&](const Definition& each) {
      return firsts.contains(key_of(each)) && firsts.at(key_of(each)) == each.member;
    });
    std::vector<ComposeService> services;
    for (const Definition& definition : definitions) {
      const Member& member = *definition.member;
      project_ = &project_of(definition.document.file);
      auto service = std::ranges::find_if(services, [&](const ComposeService& each) {
        return each.name == member.key && &project_of(each.at.file) == project_;
      });
      if (service == services.end()) service = std::ranges::find(services, member.key, &ComposeService::name);
      if (service == services.end() || is_of_other_host(definition, *service)) {
        service = services.emplace(services.end());
        service->name = member.key;
        service->at = {definition.document.file, member.key_at.offset, member.key_end};
        service->hosts = {member.key};
      } else if (project_of(service->at.file).text != project_->text &&
                 !is_same_file_name(service->at.file, definition.document.file)) {
        refuse({definition.document.file}, "several .env files");
      }
      apply(definition, 0, *service);
    }
    return services;
  }

  bool is_same_file_name(std::size_t a, std::size_t b) const {
    return last_path_part(draft_.source(a).name()) == last_path_part(draft_.source(b).name());
  }

  bool is_override(const Definition& definition) const {
    return !has_own_image(definition.member->value) ||
           has_text(last_path_part(draft_.source(definition.document.file).name()), ".override.");
  }

  bool is_of_other_host(const Definition& definition, const ComposeService& known) {
    if (is_override(definition)) return false;
    ComposeService own;
    own.at = known.at;
    apply(definition, 0, own);
    const auto is_other_id = [&](const auto& variable) {
      const auto other = known.environment.find(variable.first);
      return contains_any(variable.first, {"NODE_ID", "BROKER_ID"}) && other != known.environment.end() &&
             other->second.value.text != variable.second.value.text;
    };
    return bases_.contains({known.at.file, known.name}) || bases_.contains({definition.document.file, known.name}) ||
           model::has_any(own.environment, is_other_id) ||
           (!own.environment.empty() && is_same_file_name(known.at.file, definition.document.file));
  }

  void refuse(const YamlPlace& at, const std::string& what) {
    draft_.fail(at, "hidden-settings", "Fencepost cannot apply " + what, "give the output of docker compose config");
  }

  std::string folder_of(std::size_t file) const { return path_beside(std::string(draft_.source(file).name()), ""); }

  const Project& project_of(std::size_t file) const { return *project_by_file_.at(file); }

  // Another folder is the project of another host if it defines a service in a file of the first file's name, or
  // beside a `.env` of its own. All other files extend the first project.
  void find_projects() {
    const std::size_t first = documents_.front().file;
    const auto runs_image = [](const Member& member) { return has_own_image(member.value); };
    for (const YamlDocument& document : documents_) {
      if (projects_.contains(folder_of(document.file))) continue;
      const std::optional<std::string> text = draft_.read_beside(document.file, ".env");
      const bool is_of_host = (text || is_same_file_name(first, document.file)) &&
                              model::has_any(services_in(*document.root).members, runs_image);
      if (document.file != first && !is_of_host) continue;
      Project& project = projects_[folder_of(document.file)] = {document.file, text.value_or(""), {}};
      if (document.file != first && !draft_.count_copy({document.file}, project.text.size())) continue;
      project.variables = read_variables(project.text, {});
      for (const auto& [name, value] : project.variables) project.bytes += name.size() + value.text.size();
      if (document.file != first) draft_.count_copy({document.file}, project.bytes);
    }
    for (const YamlDocument& document : documents_) {
      const auto own = projects_.find(folder_of(document.file));
      const Project& project = own != projects_.end() ? own->second : projects_.at(folder_of(first));
      project_by_file_[document.file] = &project;
      if (draft_.read_beside(document.file, ".env").value_or(project.text) != project.text)
        refuse({document.file}, "several .env files");
    }
  }

  // The place of a value begins with its anchor and its tag.
  bool has_tag(std::size_t file, const Value& value, std::string_view tag) const {
    const std::vector<std::string_view> words =
        split_at_any(draft_.source(file).text().substr(value.at.offset, 200), " \n,}");
    const std::size_t place = !words.empty() && words.front().starts_with('&') ? 1 : 0;
    return place < words.size() && words[place] == tag;
  }
  bool replaces(std::size_t file, const Value& value) const {
    return has_tag(file, value, "!override") || has_tag(file, value, "!reset");
  }

  void check_unsupported(const Definition& definition) {
    const Value& body = definition.member->value;
    const std::size_t file = definition.document.file;
    for (const std::string_view key :
         {"image", "command", "entrypoint", "env_file", "volumes", "tmpfs", "profiles", "scale", "deploy"}) {
      const Value* value = body.find(key);
      const auto is_tagged = [&](const Member& inner) { return replaces(file, inner.value); };
      if (value != nullptr && (replaces(file, *value) || model::has_any(value->members, is_tagged)))
        refuse(place_of_value(file, *value), "!override or !reset to " + std::string(key));
    }
    if (body.find("profiles") != nullptr && project_->variables.contains("COMPOSE_PROFILES"))
      refuse(place_of_value(file, body), "COMPOSE_PROFILES");
  }

  void read_env_files(std::size_t file, const Value& body, std::size_t depth, ComposeService& service) {
    for (const Value& item : items_at(body, "env_file")) {
      const std::string path =
          text_of(file, item.is_string() ? std::string_view(item.text) : text_at(item, "path"), item).text;
      const std::optional<std::string> text = draft_.read_beside(depth == 0 ? project_->file : file, path);
      if (!text && text_at(item, "required") == "false") continue;
      const YamlPlace at = place_of_value(file, item);
      if (!text || item.find("format") != nullptr || !draft_.count_copy(at, text->size() + project_->bytes)) {
        service.has_env_file = true;
        return;
      }
      for (auto& [name, value] : read_variables(*text, project_->variables)) {
        if (draft_.count_copy(at, value.text.size())) service.of_env_files[name] = {std::move(value), at, at};
      }
    }
  }

  ComposeText text_of(std::size_t file, std::string_view text, const Value& at) {
    if (draft_.has_failed()) return {};
    ComposeText result = interpolate(text, project_->variables);
    return draft_.count_copy(place_of_value(file, at), std::max(text.size(), result.text.size())) ? result
                                                                                                  : ComposeText{};
  }

  void apply(const Definition& definition, std::size_t depth, ComposeService& service) {
    const Value& body = definition.member->value;
    const std::size_t file = definition.document.file;
    if (const Value* base = value_at(body, "extends")) extend(definition.document, *base, depth, service);
    if (!draft_.count_copy(service.at, body.members.size())) return;
    if (const Value* image = value_at(body, "image")) service.image = text_of(file, image->text, *image);
    for (const std::string_view path : {"hostname", "container_name"}) {
      if (const Value* host = value_at(body, path)) service.hosts.push_back(text_of(file, host->text, *host).text);
    }
    for (const std::string_view path : {"scale", "deploy replicas"}) {
      if (const Value* count = value_at(body, path)) service.replicas = text_of(file, count->text, *count);
    }
    service.is_global = service.is_global || text_at(body, "deploy mode") == "global";
    read_words(file, body, "entrypoint", service.entrypoint, service);
    read_words(file, body, "command", service.command, service);
    check_unsupported(definition);
    read_env_files(file, body, depth, service);
    service.has_profiles = service.has_profiles || !items_at(body, "profiles").empty();
    if (const Value* environment = body.find("environment")) read_environment(file, *environment, service);
    read_mounts(file, body, service);
  }

  void extend(const YamlDocument& document, const Value& base, std::size_t depth, ComposeService& service) {
    if (depth >= kExtendsMax) {
      draft_.fail(place_of_value(document.file, base), "too-deep",
                  "extends forms a cycle or a chain of more than " + std::to_string(kExtendsMax) + " services",
                  "let the chain end at a service with an image");
      return;
    }
    const std::string_view name = base.is_string() ? std::string_view(base.text) : text_at(base, "service");
    const std::string_view file = last_path_part(text_at(base, "file"));
    for (const YamlDocument& other : documents_) {
      const bool is_named =
          file.empty() ? other.root == document.root : last_path_part(draft_.source(other.file).name()) == file;
      const Member* member = is_named ? services_in(*other.root).find_member(name) : nullptr;
      // Two folders may each hold a docker-compose.yml, so a service may seem to extend itself.
      if (member == nullptr || (!file.empty() && value_at(member->value, "extends") == &base)) continue;
      if (other.file != document.file) bases_.emplace(other.file, member->key);
      apply({other, member}, depth + 1, service);
      return;
    }
    service.missing_base = name;
  }

  void read_words(std::size_t file, const Value& body, std::string_view key, std::string& words,
                  ComposeService& service) {
    if (body.find(key) == nullptr) return;
    words.clear();
    for (const Value& word : items_at(body, key)) {
      const ComposeText text = text_of(file, word.text, word);
      words += text.text + " ";
      service.defaulted_in_command.insert(text.defaulted.begin(), text.defaulted.end());
    }
    words = std::string(trimmed(words, " \n"));
  }

  // A variable without a value takes its value from the shell that runs Compose.
  void read_environment(std::size_t file, const Value& environment, ComposeService& service) {
    const auto from_shell = [&](const std::string& name) {
      return project_->variables.contains(name) ? text_of(file, "${" + name + "}", environment)
                                                : ComposeText{"${" + name + "}", {name}, {}};
    };
    if (replaces(file, environment)) service.environment.clear();
    if (has_tag(file, environment, "!reset")) return;
    for (const Member& member : environment.members) {
      const YamlPlace name_at{file, member.key_at.offset, member.key_end};
      if (!draft_.count_copy(name_at, member.key.size())) return;
      service.environment[member.key] = {
          member.value.is_string() ? text_of(file, member.value.text, member.value) : from_shell(member.key), name_at,
          place_of_value(file, member.value)};
      if (has_tag(file, member.value, "!reset")) service.environment.erase(member.key);
    }
    for (const Value& item : environment.items) {
      const YamlPlace at = place_of_value(file, item);
      const std::size_t equals = std::min(item.text.find('='), item.text.size());
      if (!draft_.count_copy(at, equals)) return;
      const std::string name = item.text.substr(0, equals);
      ComposeVariable variable{from_shell(name), at, at};
      if (equals < item.text.size()) variable.value = text_of(file, item.text.substr(equals + 1), item);
      const std::size_t begin = draft_.source(file).text().substr(at.begin, at.end - at.begin).find(name + "=");
      if (begin != std::string_view::npos) {
        variable.name_at = {file, at.begin + begin, at.begin + begin + equals};
        variable.value_at = {file, variable.name_at.end + 1, at.end - (begin == 1 ? 1 : 0)};
      }
      service.environment[name] = std::move(variable);
    }
  }

  void read_mounts(std::size_t file, const Value& body, ComposeService& service) {
    for (const std::string_view key : {"volumes", "tmpfs", "configs", "secrets"}) {
      for (const Value& mount : items_at(body, key)) {
        const std::string text =
            text_of(file, mount.is_string() ? std::string_view(mount.text) : text_at(mount, "target"), mount).text;
        // SOURCE:TARGET:MODE, or TARGET:OPTIONS for tmpfs. A Windows source has a colon of its own.
        std::string_view target;
        const std::vector<std::string_view> parts = split_at_any(text, ":");
        for (const std::string_view part : parts) {
          if (part.starts_with('/')) target = part;
        }
        if (target.empty() || draft_.has_failed()) continue;
        const std::string_view source = mount.is_string() ? parts.front() : text_at(mount, "source");

        const bool is_tmpfs = key == "tmpfs" || text_at(mount, "type") == "tmpfs" || tmpfs_volumes_.contains(source);
        const std::string_view origin =
            mount.is_string() ? std::string_view(text).substr(0, text.rfind(target)) : source;
        const bool is_bind = text_at(mount, "type") == "bind" || origin.starts_with('.') ||
                             contains_any(origin, {"/", "\\", "~", "$"}) || filled_volumes_.contains(source);
        // An override replaces the volume with the same target.
        if (key == "volumes" && file != service.at.file && service.mounts.size() < kServicesMax)
          std::erase_if(service.mounts, [&](const ComposeMount& old) { return old.target == trimmed(target, "/"); });
        service.mounts.push_back(
            {std::string(trimmed(target, "/")), is_tmpfs, !is_tmpfs && (key != "volumes" || is_bind)});
      }
    }
  }

  std::span<const YamlDocument> documents_;
  DeploymentDraft& draft_;
  std::map<std::string, Project> projects_;  // by folder
  std::map<std::size_t, const Project*> project_by_file_;
  const Project* project_ = nullptr;  // of the definition that is being applied
  std::set<std::pair<std::size_t, std::string>> bases_;
  std::set<std::string_view> tmpfs_volumes_;
  std::set<std::string_view> filled_volumes_;  // with files from outside of Compose
};

}  // namespace

bool is_compose(const Value& document) {
  constexpr auto kTopKeys = std::to_array<std::string_view>(
      {"configs", "include", "models", "name", "networks", "secrets", "services", "version", "volumes"});
  constexpr auto kServiceKeys = std::to_array<std::string_view>(
      {"command", "container_name", "depends_on", "env_file", "environment", "hostname", "links", "ports", "volumes"});
  const auto is_top_key = [&](const Member& member) {
    return std::ranges::contains(kTopKeys, member.key) || member.key.starts_with("x-");
  };
  const auto runs_image = [](const Member& member) { return has_own_image(member.value); };
  // Helm values also name images, but they use camel case and have none of these keys.
  const auto is_service = [&](const Member& member) {
    const std::vector<Member>& keys = member.value.members;
    const auto is_camel_case = [](const Member& key) {
      return model::has_any(key.key, [](char c) { return c >= 'A' && c <= 'Z'; }) || key.key == "replicas";
    };
    return runs_image(member) && !model::has_any(keys, is_camel_case) &&
           (keys.size() == 1 ||
            model::has_any(keys, [&](const Member& key) { return std::ranges::contains(kServiceKeys, key.key); }));
  };
  const std::vector<Member>& members = document.members;
  const bool has_only_top_keys = std::all_of(members.begin(), members.end(), is_top_key);
  if (const Value* services = document.find("services")) {
    return services->is_object() && (has_only_top_keys || model::has_any(services->members, is_service));
  }
  if (has_only_top_keys) return document.find("include") != nullptr;
  return std::all_of(members.begin(), members.end(), runs_image) && model::has_any(members, is_service);
}

std::vector<ComposeService> read_services(std::span<const YamlDocument> documents, DeploymentDraft& draft) {
  return ServiceReader(documents, draft).read();
}

}  // namespace scenarios
