// Checks fencing by its effect: a control request with an outdated epoch must leave the broker's state unchanged,
// whatever the broker reports. A request that has to wait behind another one is checked only by its facts.
#pragma once

#include <cstdint>
#include <optional>

#include "model/invariants/invariant.h"
#include "model/invariants/view.h"

namespace model {

struct StaleRequest {
  NodeId broker{};
  InvariantId invariant{};  // that forbids obeying it
  std::string_view name, epoch_name;
  std::int64_t epoch = 0, current = 0;
  std::uint64_t state_before = 0;  // a hash of what control requests can change
};

// Call it before the broker's step. Returns nullopt for a current request, and for any other message.
std::optional<StaleRequest> stale_request(const View& view, NodeId broker, const Body& request);
// Call it after the step. Fills in the breach if it returns false.
bool was_ignored(const View& view, const StaleRequest& stale, Breach& breach);

}  // namespace model
