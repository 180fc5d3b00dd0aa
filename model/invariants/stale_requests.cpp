#include "model/invariants/stale_requests.h"

#include <algorithm>

namespace model {
namespace {

std::uint64_t controlled_state(const BrokerMemory& memory) {
  Hasher hasher;
  const auto add = [&](const auto&... values) { (hash_append(hasher, values), ...); };
  add(memory.controller_epoch, memory.cached_controller, memory.cached_live, memory.cached);
  for (std::size_t p = 0; p < memory.partitions.size(); ++p) {
    const Partition& replica = memory.partitions[p];
    if (replica.hosted) add(replica.role, replica.leader, replica.leader_epoch, replica.isr, replica.fetch_state);
  }
  return hasher.value();
}

}  // namespace

std::optional<StaleRequest> stale_request(const View& view, NodeId broker, const Body& request) {
  const BrokerMemory& memory = broker_at(view, broker).memory;
  const ControllerEpoch highest = std::max(
      memory.controller_epoch, view.history.brokers[static_cast<std::size_t>(broker)].highest_controller_epoch);
  std::optional<StaleRequest> stale;
  const auto compare = [&](std::string_view invariant, std::string_view name, std::int64_t epoch,
                           std::int64_t current) {
    if (stale || epoch < 0 || epoch >= current) return;
    stale = {broker,  id_of(*find_invariant(invariant)), name_of(request), name, epoch,
             current, controlled_state(memory)};
  };
  const auto look_at = [&](const auto* control) {
    if (control == nullptr) return;
    compare("controller-requests-fenced", "controller epoch", control->controller_epoch, highest);
    compare("older-incarnations-fenced", "broker epoch", control->broker_epoch, memory.broker_epoch);
  };
  look_at(std::get_if<LeaderAndIsrRequest>(&request));
  look_at(std::get_if<UpdateMetadataRequest>(&request));
  look_at(std::get_if<StopReplicaRequest>(&request));
  return stale;
}

bool was_ignored(const View& view, const StaleRequest& stale, Breach& breach) {
  if (controlled_state(broker_at(view, stale.broker).memory) == stale.state_before) return true;
  breach = {stale.broker, false, {}, {}};
  breach.what = std::string(stale.name) + " with " + std::string(stale.epoch_name) + " " + std::to_string(stale.epoch) +
                " changes the state of " + name_of(view, stale.broker) + ", which knows epoch " +
                std::to_string(stale.current);
  return false;
}

}  // namespace model
