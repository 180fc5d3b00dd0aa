#include "scenarios/cluster/cluster_reading.h"

#include <algorithm>
#include <array>
#include <utility>

#include "scenarios/cluster/environment_file.h"
#include "scenarios/json/lookalikes.h"

namespace scenarios {
namespace {

PropertiesText split(std::string_view text) {
  if (!foreign_format_of(text).empty()) return {};
  return is_environment(text) ? split_environment(text) : split_properties(text);
}

// Does the value have a placeholder in a part that the scenario needs? It needs no hosts.
bool is_open(const Property& property) {
  const std::string_view value = property.value;
  if (property.key == "zookeeper.connect" || property.key == "controller.quorum.bootstrap.servers") return false;
  if (property.key != "controller.quorum.voters") return !placeholder_in(value).empty();
  for (std::size_t begin = 0; begin < value.size();) {  // 1@host:9093,2@host:9093
    const std::size_t end = std::min(value.find(',', begin), value.size());
    const std::string_view voter = value.substr(begin, end - begin);
    if (!placeholder_in(voter.substr(0, voter.find('@'))).empty()) return true;
    begin = end + 1;
  }
  return false;
}

// Drops properties whose placeholder nobody has filled in. Else three brokers with the same placeholder as their rack
// would stand in one rack.
std::vector<Property> with_values(std::vector<Property> properties, Problems& problems) {
  std::erase_if(properties, [&](const Property& property) {
    if (!shows_value(property.key) || !is_open(property)) return false;
    problems.warning("placeholder", problems.source().position(property.value_begin), property.value_end,
                     "this placeholder is not filled in; \"" + property.key + "\" is taken as not set",
                     "write its value, or take the file as the broker gets it");
    return true;
  });
  return properties;
}

}  // namespace

Reading::Reading(const ClusterFile& file)
    : text(split(file.text)),
      shown(without_values(file.text, text, shows_value)),
      source(file.name, shown),
      problems(source),
      properties(with_values(read_properties(text, problems), problems)),
      node(read_node(properties, problems)) {
  has_open_id = std::any_of(text.entries.begin(), text.entries.end(), [](const Property& property) {
    return (property.key == "broker.id" || property.key == "node.id") && is_open(property);
  });
  const std::string_view format = foreign_format_of(file.text);
  if (format.empty()) return;
  error("", "wrong-file", "this is " + std::string(format) + ", not the settings of one broker or controller",
        "give the server.properties that each of them was started with, or its environment variables");
}

Position Reading::place_of(std::string_view key, std::size_t& end) const {
  for (const Property& property : properties) {
    if (property.key != key) continue;
    end = property.key_end;
    return source.position(property.key_begin);
  }
  return source.position(0);
}

void Reading::error(std::string_view key, std::string_view code, std::string message, std::string hint) {
  std::size_t end = 0;
  const Position at = place_of(key, end);
  problems.error(code, at, end, std::move(message), std::move(hint));
}

void Reading::warning(std::string_view key, std::string_view code, std::string message) {
  std::size_t end = 0;
  const Position at = place_of(key, end);
  problems.warning(code, at, end, std::move(message));
}

bool is_of_process(std::string_view text) {
  constexpr auto kKeys =
      std::to_array<std::string_view>({"broker.id", "log.dir", "log.dirs", "node.id", "process.roles"});
  const PropertiesText properties = split(text);
  return std::any_of(properties.entries.begin(), properties.entries.end(), [&](const Property& property) {
    return std::find(kKeys.begin(), kKeys.end(), property.key) != kKeys.end();
  });
}

}  // namespace scenarios
