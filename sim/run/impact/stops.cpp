#include "sim/run/impact/stops.h"

#include <algorithm>

#include "sim/run/impact/periods.h"

namespace sim {
namespace {

// Returns nullptr for a node that is no client.
template <typename Figures>
auto* waits_of(model::NodeId node, const model::ClusterConfig& config, Figures& impact) {
  const auto in = [](auto& clients, std::size_t i) { return i < clients.size() ? &clients[i].waits : nullptr; };
  return config.is_producer(node) ? in(impact.producers, config.producer_index(node))
                                  : in(impact.consumers, config.consumer_index(node));
}

}  // namespace

void measure_stops(const model::ClusterConfig& config, const Evidence& evidence, std::span<const FaultPeriod> faults,
                   Impact& impact) {
  for (ProducerFigures& producer : impact.producers) producer.waits.stops = producer.waits.stalls;
  for (ConsumerFigures& consumer : impact.consumers) consumer.waits.stops = consumer.waits.stalls;
  for (const std::vector<Harmed>& group : grouped_periods(evidence.harmed)) {
    Waits* waits = waits_of(group.front().node, config, impact);
    if (waits == nullptr || counts_records(group.front().kind)) continue;
    Ranges& stops = waits->stops;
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

bool is_mostly_stopped(std::span<const Harmed> group, const model::ClusterConfig& config, const Impact& impact) {
  const Waits* waits = waits_of(group.front().node, config, impact);
  if (waits == nullptr) return is_stall(group);
  const Time from = group.front().from, until = end_of_group(group);
  return is_stall({waits->stops.count(from.us, until.us)}, until - from);
}

Stop longest_stop(const Waits& waits) {
  Stop longest;
  for (const auto& [from, until] : waits.stops.all()) {
    if (until - from > longest.length().us) longest = {Time{from}, Time{until}};
  }
  return longest;
}

}  // namespace sim
