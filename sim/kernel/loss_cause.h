// Why acknowledged records are gone. The text, the JSON output and the page all report this.
#pragma once

#include <compare>
#include <string_view>

#include "model/facts/facts.h"

namespace sim {

struct LossCause {
  model::LossReason reason{};
  bool has_lost_disk = false;  // the protocol cannot tell a lost disk from a power loss, so both have that reason
  auto operator<=>(const LossCause&) const = default;
};
inline std::string_view name_of(LossCause cause) { return cause.has_lost_disk ? "lost_disk" : name_of(cause.reason); }

}  // namespace sim
