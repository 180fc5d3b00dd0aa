#include "scenarios/plan/misnamed.h"

#include <algorithm>
#include <array>
#include <optional>

#include "model/base/lower_case.h"
#include "scenarios/json/quantities.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/names.h"

namespace scenarios {
namespace {

constexpr std::string_view kSeparators = " \t-_.:#=/";

// A kind of process in small letters, perhaps none, and its number.
struct Numbered {
  std::string kind;
  std::int32_t number = 0;
};
std::optional<Numbered> numbered(std::string_view name) {
  std::size_t digits = name.size();
  while (digits > 0 && is_digit(name[digits - 1])) --digits;
  const auto number = whole_number<std::int32_t>(name.substr(digits));
  if (!number) return std::nullopt;
  return Numbered{model::lower_case(trimmed(name.substr(0, digits), kSeparators)), *number};
}

constexpr auto kBrokers = std::to_array<std::string_view>(
    {"", "b", "broker", "brokers", "kafka", "server", "node", "kafka-broker", "broker id"});
constexpr auto kControllers = std::to_array<std::string_view>({"c", "controller", "kafka-controller"});

// What a role has in its parentheses.
enum class Argument : std::uint8_t { rack, partition };
struct MisnamedRole {
  std::string_view word;
  Argument argument;
};
constexpr std::array kMisnamedRoles{MisnamedRole{"rack", Argument::rack}, MisnamedRole{"leader", Argument::partition},
                                    MisnamedRole{"follower", Argument::partition},
                                    MisnamedRole{"isr", Argument::partition}};

std::string written(std::string_view role, std::string_view argument) {
  return "write \"" + std::string(role) + "(" + std::string(argument) + ")\"";
}

// A rack's or a partition's name alone.
std::string role_for(std::string_view name, const Names& names) {
  if (std::ranges::contains(names.racks(), name)) return written("rack", name);
  const std::string partition = names.partition(name) ? std::string(name) : meant_partition(name, names);
  return partition.empty() ? "" : written("leader", partition);
}

}  // namespace

std::string meant_node(std::string_view name, const model::ClusterConfig& config) {
  const std::optional<Numbered> found = numbered(name);
  if (!found) return {};
  const auto is_one = [&](std::size_t count, const std::vector<std::int32_t>& ids) {
    if (ids.empty()) return found->number >= 1 && static_cast<std::size_t>(found->number) <= count;
    return std::binary_search(ids.begin(), ids.end(), found->number);
  };
  if (std::ranges::contains(kBrokers, found->kind) && is_one(config.brokers.size(), config.broker_ids)) {
    return "b" + std::to_string(found->number);
  }
  const bool is_controller = std::ranges::contains(kControllers, found->kind) &&
                             is_one(static_cast<std::size_t>(config.controllers), config.controller_ids);
  return is_controller ? "c" + std::to_string(found->number) : "";
}

bool is_numbered_broker(std::string_view name) {
  const std::optional<Numbered> found = numbered(name);
  return found && found->kind != "b" && std::ranges::contains(kBrokers, found->kind);
}

std::string meant_partition(std::string_view name, const Names& names) {
  if (names.topic(name)) return std::string(name) + "-0";
  std::size_t digits = name.size();
  while (digits > 0 && is_digit(name[digits - 1])) --digits;
  const std::string_view topic = trimmed(name.substr(0, digits), kSeparators);
  const std::string partition = std::string(topic) + "-" + std::string(name.substr(digits));
  return digits < name.size() && names.partition(partition) ? partition : "";
}

std::string advice_on_target(std::string_view text, const Names& names) {
  text = trimmed(text);
  for (const MisnamedRole& role : kMisnamedRoles) {
    if (!text.starts_with(role.word) || text.size() == role.word.size()) continue;
    std::string_view rest = text.substr(role.word.size());
    if (kSeparators.find(rest.front()) == std::string_view::npos) continue;
    rest = trimmed(rest, kSeparators);
    for (const std::string_view filler : {"of ", "in ", "for "}) {
      if (rest.starts_with(filler)) rest = trimmed(rest.substr(filler.size()));
    }
    if (role.argument == Argument::rack) return rest.empty() ? "" : written(role.word, rest);
    const std::string partition = names.partition(rest) ? std::string(rest) : meant_partition(rest, names);
    if (!partition.empty()) return written(role.word, partition);
  }
  return role_for(text, names);
}

}  // namespace scenarios
