#include "sim/run/story_end.h"

#include <algorithm>
#include <utility>

#include "sim/kernel/fault_moment.h"

namespace sim {
namespace {

// The first extension covers the default timeouts of requests and sessions, and the second those of five minutes.
constexpr model::Duration kFirstExtension = model::seconds(70);
constexpr std::int64_t kGrowth = 6;
// A run must go on for a while after a wait, because a record that still waits is not late at once.
constexpr model::Duration kTimeAfterHarm = model::seconds(5);
// A broker that returns needs a while to register, and can only then do harm.
constexpr model::Duration kTimeAfterFault = model::seconds(30);
constexpr std::int64_t kSecondUs = model::seconds(1).us;

Time next_whole_second(Time time) { return {(time.us + kSecondUs - 1) / kSecondUs * kSecondUs}; }

// A lasting cut or pause may harm nobody until the cluster notices it, and lose records only then.
Time end_of_faults(const Plan& plan, const Outcome& outcome) {
  model::Duration wait = kTimeAfterFault;
  const model::ClusterConfig& config = plan.config;
  if (outcome.quiet.us < 0) {
    for (const model::BrokerSettings& broker : config.brokers) {
      const model::Duration session =
          config.is_kraft() ? config.quorum.broker_session_timeout : broker.zookeeper_session_timeout;
      const model::Duration eviction = broker.replica_lag_time_max + broker.replica_lag_time_max / 2;
      wait = std::max({wait, session + session / 2 + kTimeAfterHarm, eviction + kTimeAfterHarm});
    }
  }
  return outcome.last_fault + wait;
}

// The members of a group wait together.
bool is_alive(const model::ClusterConfig& config, const Ending& ending, model::NodeId client) {
  const auto lives = [&](model::NodeId one) {
    return std::ranges::count(ending.dead_clients, one, &DeadClient::client) == 0;
  };
  return config.is_producer(client) ? lives(client) : model::has_any(config.members_with(client), lives);
}

bool has_waiting_client(const model::ClusterConfig& config, const Impact& impact) {
  std::vector<model::NodeId> waiting;
  for (const Episode& episode : impact.episodes) {
    if (is_client_wait(episode.kind) && !episode.ended) std::ranges::copy(episode.clients, std::back_inserter(waiting));
  }
  for (std::size_t i = 0; i < impact.producers.size(); ++i) {
    if (impact.producers[i].waits.cut_short == Doubt::ongoing) waiting.push_back(config.producer_id(i));
  }
  for (std::size_t i = 0; i < impact.consumers.size(); ++i) {
    if (impact.consumers[i].waits.cut_short == Doubt::ongoing) waiting.push_back(config.consumer_id(i));
  }
  return model::has_any(waiting, [&](model::NodeId client) { return is_alive(config, impact.ending, client); });
}

// A producer with acks=0 does not wait for its records, although TCP may still deliver or lose them.
bool has_late_unanswered_records(const ProducerFigures& producer) {
  return std::ranges::any_of(producer.streams, [](const StreamEnd& stream) {
    return stream.acks == static_cast<std::int32_t>(model::Acks::none) && stream.of_losses == Doubt::uncommitted;
  });
}

bool has_open_harm(const Plan& plan, const Outcome& outcome) {
  return outcome.impact.harms[harm_index("no_leader_us")].doubt == Doubt::ongoing ||
         has_waiting_client(plan.config, outcome.impact) ||
         std::ranges::any_of(outcome.impact.producers, has_late_unanswered_records) ||
         std::ranges::any_of(outcome.checks, &Check::needs_later_end);
}

// A producer that ran out of numbers for its records would end an outage by giving up its last one.
Time latest_end(const Plan& plan, const Outcome& outcome) {
  Time end = outcome.last_fault + kLongestAftermath;
  for (const model::ProducerConfig& producer : plan.config.producers) {
    const std::int64_t bursts = (INT32_MAX - producer.count) / producer.burst - 2;
    if (bursts < (end - plan.until).us / producer.interval.us) end = plan.until + producer.interval * bursts;
  }
  return {end.us / kSecondUs * kSecondUs};
}

}  // namespace

bool is_cut_off(const Plan& plan, const Outcome& outcome) {
  return outcome.awaits_trigger || plan.until < end_of_faults(plan, outcome) || has_open_harm(plan, outcome);
}

bool has_reached_last_end(const Plan& plan, const Outcome& outcome) {
  return !is_cut_off(plan, outcome) || latest_end(plan, outcome) <= plan.until;
}

Time end_of_story(const Plan& plan, const Outcome& outcome) {
  Time end = end_of_faults(plan, outcome);
  for (const Episode& episode : outcome.impact.episodes) {
    if (episode.ended) end = std::max(end, episode.until + kTimeAfterHarm);
  }
  return next_whole_second(end);
}

Outcome run_to_end(Plan& plan, const std::function<Outcome(const Plan&)>& run_once) {
  Outcome outcome = run_once(plan);
  if (!plan.origins.has_open_end || !outcome.has_figures) return outcome;
  Plan shorter = plan;  // the longest plan that ends too early
  // What follows a broken invariant says nothing about Kafka, and a planted defect may make that part very slow.
  for (model::Duration more = kFirstExtension;
       outcome.verdict != Verdict::safety_violated && is_cut_off(plan, outcome);) {
    Time end = end_of_faults(plan, outcome);
    if (end <= plan.until) end = plan.until + std::exchange(more, more * kGrowth);
    end = std::min(next_whole_second(end), latest_end(plan, outcome));
    if (end <= plan.until) return outcome;
    Plan longer = with_later_end(plan, end - plan.until);
    Outcome later = run_once(longer);
    if (!later.has_figures) return outcome;
    shorter = std::exchange(plan, std::move(longer));
    outcome = std::move(later);
  }
  const Time end = end_of_story(plan, outcome);
  if (end <= shorter.until || end >= plan.until || outcome.verdict == Verdict::safety_violated) return outcome;
  Plan exact = with_later_end(shorter, end - shorter.until);
  Outcome earlier = run_once(exact);
  if (!earlier.has_figures || is_cut_off(exact, earlier)) return outcome;
  plan = std::move(exact);
  return earlier;
}

Plan with_story_end(Plan plan) {
  if (plan.origins.has_open_end)
    run_to_end(plan, [](const Plan& one) { return run(one, {.keep_figures = true, .decides_liveness = true}); });
  return plan;
}

}  // namespace sim
