// The values of a cluster that its files do not establish. A simulation may use such a value, but a command that
// changes the real cluster must not depend on it.
#pragma once

#include <set>
#include <string>

namespace scenarios {

struct AssumedValues {
  bool placement = false;                    // which brokers exist, or the rack of a broker
  bool default_min_insync_replicas = false;  // the one value that all brokers apply to topics without their own
  std::set<std::string> topics{};            // their settings, their replicas or their ISRs
};

}  // namespace scenarios
