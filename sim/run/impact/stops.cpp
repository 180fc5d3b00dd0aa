#include "sim/run/impact/stops.h"

#include <algorithm>
#include <map>

#include "sim/run/impact/periods.h"

namespace sim {

void measure_stops(const model::ClusterConfig& config, const Evidence& evidence, std::span<const FaultPeriod> faults,
                   Impact& impact) {
  std::map<model::NodeId, Waits*> clients;
  for (std::size_t i = 0; i < impact.producers.size(); ++i) clients[config.producer_id(i)] = &impact.producers[i].waits;
  for (std::size_t i = 0; i < impact.consumers.size(); ++i) clients[config.consumer_id(i)] = &impact.consumers[i].waits;
  for (const auto& [node, waits] : clients) waits->stops = waits->stalls;
  for (const std::vector<Harmed>& group : grouped_periods(evidence.harmed)) {
    const auto client = clients.find(group.front().node);
    if (client == clients.end() || counts_records(group.front().kind)) continue;
    Ranges& stops = client->second->stops;
    if (is_warm_up(group, config, evidence, faults, impact)) {
      stops.remove(group.front().from.us, end_of_group(group).us);
    } else if (is_stall(group)) {
      stops.add(group.front().from.us, end_of_group(group).us);
    }
  }
}

bool is_warm_up(std::span<const Harmed> group, const model::ClusterConfig& config, const Evidence& evidence,
                std::span<const FaultPeriod> faults, const Impact& impact) {
  const Time until = end_of_group(group);
  return !counts_records(group.front().kind) && std::ranges::all_of(group, &Harmed::ended) &&
         until != impact.application_end &&
         std::ranges::none_of(faults, [&](const FaultPeriod& fault) { return fault.from <= until; }) &&
         follows_client_start(config, evidence, group.front().from, until);
}

Stop longest_stop(const Waits& waits) {
  Stop longest;
  for (const auto& [from, until] : waits.stops.all()) {
    if (until - from > longest.length().us) longest = {Time{from}, Time{until}};
  }
  return longest;
}

}  // namespace sim
