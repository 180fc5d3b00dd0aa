#include "tools/cluster_files/readers/environment_file.h"

#include <algorithm>
#include <array>
#include <string>

#include "model/base/lower_case.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/source.h"
#include "scenarios/json/text_parts.h"

namespace scenarios {
namespace {

constexpr std::string_view kPrefix = "KAFKA_", kBitnamiPrefix = "KAFKA_CFG_", kBlanks = " \t\r";

// What the images read themselves: KafkaDockerWrapper of Apache's image leaves the same ones out.
constexpr auto kOfTheImage = std::to_array<std::string_view>({
    "CLUSTER_ID",
    "HOME",
    "JMX_HOSTNAME",
    "JMX_PORT",
    "KRAFT_CLUSTER_ID",
    "LOG4J_LOGGERS",
    "LOG4J_ROOT_LOGLEVEL",
    "TOOLS_LOG4J_LOGLEVEL",
    "VERSION",
});

struct Variable {
  std::string_view name, value;
  std::size_t name_begin = 0, value_begin = 0;
};

// A line of a shell or of `env`: quotes around the whole value are the shell's. No name: it is none.
Variable variable_of(std::string_view text, std::size_t begin, std::size_t end) {
  constexpr std::string_view kExport = "export ";
  const auto skip_blanks = [&] {
    while (begin < end && kBlanks.find(text[begin]) != std::string_view::npos) ++begin;
  };
  skip_blanks();
  while (end > begin && kBlanks.find(text[end - 1]) != std::string_view::npos) --end;
  if (text.substr(begin, end - begin).starts_with(kExport)) begin += kExport.size();
  skip_blanks();
  const std::string_view line = text.substr(begin, end - begin);
  const std::size_t equals = line.find('=');
  if (equals == std::string_view::npos) return {};
  Variable variable{line.substr(0, equals), line.substr(equals + 1), begin, begin + equals + 1};
  const bool is_name = std::all_of(variable.name.begin(), variable.name.end(), [](char c) {
    return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
  });
  if (!is_name) return {};
  const std::string_view value = variable.value;
  const bool is_quoted =
      value.size() > 1 && (value.front() == '"' || value.front() == '\'') && value.ends_with(value.front());
  if (is_quoted) {
    variable.value = value.substr(1, value.size() - 2);
    ++variable.value_begin;
  }
  return variable;
}

std::vector<Variable> variables_of(std::string_view text) {
  std::vector<Variable> variables;
  for (std::size_t begin = text.size() - without_mark(text).size(); begin < text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    const Variable variable = variable_of(text, begin, end);
    if (!variable.name.empty() && variables.size() <= kPropertiesMax) variables.push_back(variable);
    begin = end + 1;
  }
  return variables;
}

// MIN_INSYNC_REPLICAS is min.insync.replicas; two underscores are one, three a hyphen.
std::string key_of(std::string_view name) {
  constexpr auto kMeaning = std::to_array<std::string_view>({"", ".", "_", "-"});
  std::string key;
  for (std::size_t i = 0; i < name.size();) {
    const std::size_t end = std::min(name.find_first_not_of('_', i), name.size());
    if (end == i) {
      key += model::lower_case(name[i++]);
      continue;
    }
    for (; end - i >= kMeaning.size(); ++i) key += '_';
    key += kMeaning[end - i];
    i = end;
  }
  return key;
}

bool is_of_the_image(std::string_view name) {
  return name.ends_with("_OPTS") || name == "OPTS" ||
         std::find(kOfTheImage.begin(), kOfTheImage.end(), name) != kOfTheImage.end();
}

}  // namespace

bool is_environment(std::string_view text) {
  if (text.size() > kTextBytesMax) return false;
  const std::vector<Variable> variables = variables_of(text);
  const auto is_of_kafka = [](const Variable& variable) { return variable.name.starts_with(kPrefix); };
  if (std::none_of(variables.begin(), variables.end(), is_of_kafka)) return false;
  const PropertiesText properties = split_properties(text);
  return std::none_of(properties.entries.begin(), properties.entries.end(),
                      [](const Property& property) { return is_plain_key(property.key); });
}

PropertiesText split_environment(std::string_view text) {
  const std::vector<Variable> variables = variables_of(text);
  // With Bitnami's prefix the other variables are the image's.
  const bool is_bitnami = std::any_of(variables.begin(), variables.end(), [](const Variable& variable) {
    return variable.name.starts_with(kBitnamiPrefix);
  });
  const std::string_view prefix = is_bitnami ? kBitnamiPrefix : kPrefix;
  PropertiesText properties;
  for (const Variable& variable : variables) {
    if (!variable.name.starts_with(prefix)) continue;
    const std::string_view name = variable.name.substr(prefix.size());
    if (name.empty() || is_of_the_image(name)) continue;
    properties.entries.push_back({key_of(name), std::string(variable.value), variable.name_begin,
                                  variable.name_begin + variable.name.size(), variable.value_begin,
                                  variable.value_begin + variable.value.size()});
  }
  return properties;
}

}  // namespace scenarios
