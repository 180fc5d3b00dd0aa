// The settings of a plan beside Kafka's defaults, and the setting that is responsible for a harm.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "sim/run/run.h"

namespace reports {

struct SettingInForce {
  std::string owner;  // "broker", "topic", "producer" or "consumer"
  std::string key, value;
  std::string usual;  // the default of the owner's release and library
  auto operator<=>(const SettingInForce&) const = default;
};
using SettingsInForce = std::set<SettingInForce>;
SettingsInForce settings_in_force(const sim::Plan& plan);
// The key may have its owner as a prefix. If the owners differ, a value that is not the default is returned.
std::optional<SettingInForce> find_in_force(const SettingsInForce& settings, std::string_view key);

// "The longest wait follows from replica.lag.time.max.ms=10000 (Kafka's default is 30000)." May be empty.
std::string responsible_settings(const sim::Plan& plan, const sim::Impact& impact);

}  // namespace reports
