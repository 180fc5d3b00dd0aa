// The real settings of Kafka that a scenario has and the model does not simulate. They fill Plan::Origins::ignored.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/json_value.h"
#include "scenarios/plan/key_tables.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// Stands for a value, or a part of a value, that was not saved because it could be a secret.
inline constexpr std::string_view kUnsavedValue = "...";

// A setting of a real cluster's files. It is saved in the list "ignored_settings" of "origins" instead of a "config",
// where it would cause a warning in every run of the model.
struct FileSetting {
  enum class Owner : std::uint8_t { nobody, servers, brokers, topics, producers, consumers };
  Owner owner{};
  std::vector<std::string> names;  // of the brokers, the topics or the clients' files; empty: all clients
  std::string key, value;

  bool is_of_clients() const { return owner == Owner::producers || owner == Owner::consumers; }
};
// Returns entries such as "servers: num.io.threads=8" or "topics orders payments: segment.ms=60000". A long list of
// names takes several entries. An entry without an owner is "key=value".
std::vector<std::string> entries_of(const FileSetting& setting);
// Returns the entries of a scenario, without the owners whose "config" has the key too.
std::vector<FileSetting> file_settings_of(const Value& root);
// The topics of a cluster's sample stand for all others, except for those that Kafka and its tools keep for themselves.
std::vector<sim::IgnoredSetting> ignored_settings_of(const FileSetting& setting);

// Returns the settings in each "config" of the brokers, topics, clients and faults. The scenario has no errors.
std::vector<sim::IgnoredSetting> written_ignored_settings(const Value& root);
// Takes those, and the settings of the cluster's files.
void read_ignored_settings(const Value& root, sim::Plan& plan);

// Takes a setting of `--set`, which replaces all earlier values of the key, or with "TOPIC:KEY" those of one topic. A
// modelled key changes nothing.
void set_ignored_setting(std::string_view key, std::string_view value, sim::Plan& plan);

// Takes a setting of `--set` that gives a value to a key whose value was unknown (sim::kUnknownValue).
void settle_unknown_value(const ScopedKey& scoped, sim::Plan& plan);

// Whether a real process of a play gets this key. It gets none about addresses, folders, ids, roles, security, plug-ins
// or feature levels. These keys would not fit the throwaway cluster, or would reach beyond it.
bool is_played_key(std::string_view key);

}  // namespace scenarios
