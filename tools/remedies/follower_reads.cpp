#include "tools/remedies/follower_reads.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/run/budget.h"
#include "sim/run/experiment/paired.h"
#include "tools/remedies/catalogue.h"
#include "tools/remedies/explained_harms.h"
#include "tools/remedies/safety.h"

namespace remedies {
namespace {

// Each follower fetches from each of its leaders once in the wait, so a short wait makes a large scenario expensive.
std::int64_t shortest_affordable_ms(const sim::Plan& plan) {
  constexpr std::int64_t kEventsPerFetch = 4;
  const auto most_events = static_cast<std::int64_t>(sim::Budget(sim::Work::proof, plan, 0).left());
  const std::int64_t brokers = std::ssize(plan.config.brokers);
  const auto fetchers = std::min<std::int64_t>(brokers * (brokers - 1), 2 * std::ssize(plan.config.partitions));
  return plan.until.us / 1'000 * fetchers * kEventsPerFetch / most_events + 1;
}

}  // namespace

std::optional<model::Duration> shorter_follower_wait(const sim::Plan& plan, const sim::Outcome& outcome,
                                                     std::size_t harm, sim::Measure latency) {
  const model::ClusterConfig& config = plan.config;
  const auto refers = [](const model::BrokerSettings& one) {
    return one.replica_selector_class == model::ReplicaSelector::rack_aware;
  };
  const auto has_rack = [](const model::ConsumerConfig& one) { return !one.client_rack.empty(); };
  const bool is_of_reads = harm == sim::harm_index("read_median_us") || harm == sim::harm_index("read_p99_us");
  if (!is_of_reads || !model::has_any(config.brokers, refers) || !model::has_any(config.consumers, has_rack))
    return std::nullopt;
  std::int64_t us = latency.value / 4;
  for (const sim::Expectation* limit : broken_limits(plan, outcome)) {
    if (limit->harm == harm) us = std::min(us, limit->most / 2);
  }
  const model::Duration wait = model::milliseconds(
      std::max({us / 1'000, find_timeout(kFollowerWaitKey)->least_ms, shortest_affordable_ms(plan)}));
  const auto waits_longer = [&](const model::BrokerSettings& one) { return one.replica_fetch_wait_max > wait; };
  return model::has_any(config.brokers, waits_longer) ? std::optional(wait) : std::nullopt;
}

std::string follower_delay_sentences(const sim::Plan& plan, const sim::Outcome& outcome, std::size_t harm,
                                     sim::Measure latency) {
  constexpr std::int64_t kLeastSharePercent = 25;
  const auto told = std::ranges::find_if(outcome.facts, [](const sim::RecordedFact& one) {
    return std::holds_alternative<model::ReadReplicaPreferred>(one.fact);
  });
  const std::optional<model::Duration> wait = shorter_follower_wait(plan, outcome, harm, latency);
  if (told == outcome.facts.end() || !wait) return "";
  sim::Plan calm = without_faults(plan);
  calm.expectations.clear();
  for (model::BrokerSettings& broker : calm.config.brokers) broker.replica_fetch_wait_max = *wait;
  if (!is_better(true, sim::run(calm, {.keep_figures = true}).impact.harms[harm], latency, kLeastSharePercent))
    return "";
  const model::ClusterConfig& config = plan.config;
  const auto& referral = std::get<model::ReadReplicaPreferred>(told->fact);
  return fmt::format(
      "{0} reads {1} from the follower {2}, which learns the high watermark late. {2} learns it only from the answer "
      "to its next fetch, and the leader holds that fetch until another record arrives or {3}={4} expires.",
      config.name_of(told->node), config.name_of(referral.partition), config.name_of(referral.broker), kFollowerWaitKey,
      config.broker(referral.broker).replica_fetch_wait_max.us / 1'000);
}

}  // namespace remedies
