#include "scenarios/cluster/deployments/compose_services.h"

#include <algorithm>
#include <array>
#include <utility>

#include "model/base/small_vec.h"
#include "scenarios/cluster/readers/text_lines.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/yaml/yaml_documents.h"

namespace scenarios {
namespace {

constexpr std::size_t kServicesMax = 2'000, kExtendsMax = 16, kDefaultsDepthMax = 8;

std::size_t variable_name_size(std::string_view text) {
  const auto is_letter = [](char c) { return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || c == '_'; };
  std::size_t size = 0;
  while (size < text.size() && (is_letter(text[size]) || (size > 0 && text[size] >= '0' && text[size] <= '9'))) ++size;
  return size;
}

// `text` begins with an opening brace. Returns the offset of its closing brace, or the size of the text.
std::size_t closing_brace(std::string_view text) {
  std::size_t depth = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '{') ++depth;
    if (text[i] == '}' && --depth == 0) return i;
  }
  return text.size();
}

void interpolate_into(std::string_view text, std::size_t depth, ComposeText& result) {
  for (std::size_t dollar = text.find('$'); dollar != std::string_view::npos; dollar = text.find('$')) {
    result.text += text.substr(0, dollar);
    text.remove_prefix(dollar + 1);
    const bool has_braces = text.starts_with('{');
    const std::size_t size = has_braces ? closing_brace(text) : variable_name_size(text);
    if (size == 0) {
      result.text += '$';
      if (text.starts_with('$')) text.remove_prefix(1);
      continue;
    }
    const std::string_view inside = has_braces ? text.substr(1, size - 1) : text.substr(0, size);
    text.remove_prefix(std::min(text.size(), has_braces ? size + 1 : size));
    const std::string name(inside.substr(0, variable_name_size(inside)));
    std::string_view rest = inside.substr(name.size());
    if (rest.starts_with(':')) rest.remove_prefix(1);
    if (rest.starts_with('-') && depth < kDefaultsDepthMax) {
      result.defaulted.push_back(name);
      interpolate_into(rest.substr(1), depth + 1, result);
    } else if (rest.starts_with('+')) {
      result.defaulted.push_back(name);
    } else {
      result.unset.push_back(name);
      result.text += "${" + name + "}";
    }
  }
  result.text += text;
}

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
        if (member.value.is_object() && !member.key.starts_with("x-")) definitions.push_back({document, &member});
      }
      if (definitions.size() <= kServicesMax && documents_.size() <= kServicesMax) continue;
      draft_.fail(place_of_value(document.file, *document.root), "too-large",
                  "the files have more than " + std::to_string(kServicesMax) + " services",
                  "leave out the services that do not belong to the Kafka cluster");
      return {};
    }
    std::stable_partition(definitions.begin(), definitions.end(),
                          [&](const Definition& each) { return !is_override(each); });
    std::vector<ComposeService> services;
    for (const Definition& definition : definitions) {
      const Member& member = *definition.member;
      auto service = std::find_if(services.begin(), services.end(),
                                  [&](const ComposeService& each) { return each.name == member.key; });
      if (service == services.end() || !is_override(definition)) {
        service = services.emplace(services.end());
        service->name = member.key;
        service->at = {definition.document.file, member.key_at.offset, member.key_end};
        service->hosts = {member.key};
      }
      apply(definition, 0, *service);
    }
    // A service that is extended from another file is only a template.
    std::erase_if(services, [&](const ComposeService& each) { return bases_.contains({each.at.file, each.name}); });
    return services;
  }

 private:
  struct Definition {
    YamlDocument document;
    const Member* member = nullptr;
  };

  bool is_override(const Definition& definition) const {
    return !has_own_image(definition.member->value) ||
           has_text(last_path_part(draft_.source(definition.document.file).name()), ".override.");
  }

  ComposeText text_of(std::size_t file, std::string_view text, const Value& at) {
    return draft_.count_copy(place_of_value(file, at), text.size()) ? interpolate(text) : ComposeText{};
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
    service.has_env_file = service.has_env_file || !items_at(body, "env_file").empty();
    service.has_profiles = service.has_profiles || !items_at(body, "profiles").empty();
    if (const Value* environment = value_at(body, "environment")) read_environment(file, *environment, service);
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
    const auto from_shell = [](const std::string& name) { return ComposeText{"${" + name + "}", {name}, {}}; };
    for (const Member& member : environment.members) {
      const YamlPlace name_at{file, member.key_at.offset, member.key_end};
      if (!draft_.count_copy(name_at, member.key.size())) return;
      service.environment[member.key] = {
          member.value.is_string() ? text_of(file, member.value.text, member.value) : from_shell(member.key), name_at,
          place_of_value(file, member.value)};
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
        service.mounts.push_back(
            {std::string(trimmed(target, "/")), is_tmpfs, !is_tmpfs && (key != "volumes" || is_bind)});
      }
    }
  }

  std::span<const YamlDocument> documents_;
  DeploymentDraft& draft_;
  std::set<std::pair<std::size_t, std::string>> bases_;
  std::set<std::string_view> tmpfs_volumes_;
  std::set<std::string_view> filled_volumes_;  // with files from outside of Compose
};

}  // namespace

ComposeText interpolate(std::string_view text) {
  ComposeText result;
  interpolate_into(text, 0, result);
  return result;
}

bool is_compose(const Value& document) {
  constexpr auto kTopKeys = std::to_array<std::string_view>(
      {"configs", "include", "models", "name", "networks", "secrets", "services", "version", "volumes"});
  constexpr auto kServiceKeys = std::to_array<std::string_view>(
      {"command", "container_name", "depends_on", "env_file", "environment", "hostname", "links", "ports", "volumes"});
  const auto is_top_key = [&](const Member& member) {
    return model::is_among(kTopKeys, member.key) || member.key.starts_with("x-");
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
            model::has_any(keys, [&](const Member& key) { return model::is_among(kServiceKeys, key.key); }));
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
