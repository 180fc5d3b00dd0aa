#include "sim/run/boot_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/kernel/boot.h"
#include "sim/run/recorder.h"

namespace sim {
namespace {

using model::BrokerSettings;

std::string obstacle_text(const BootObstacle& obstacle, const model::ClusterConfig& config) {
  switch (obstacle.kind) {
    case BootObstacle::Kind::server_exited:
      return config.name_of(obstacle.node) + " exits before it has registered";
    case BootObstacle::Kind::no_controller:
      return "no controller stays elected";
    case BootObstacle::Kind::broker_unregistered:
      return config.name_of(obstacle.node) + (config.is_kraft() ? " is fenced" : " has no ZooKeeper session");
    case BootObstacle::Kind::no_topic:
      return config.name_of(obstacle.partition) + " does not exist";
    case BootObstacle::Kind::replica_not_ready:
      break;
  }
  return fmt::format("{} does not keep its role in {}", config.name_of(obstacle.node),
                     config.name_of(obstacle.partition));
}

// Returns the timeouts that are too short for an answer in this cluster, each with a value that is long enough.
std::vector<std::string> longer_timeouts(const Plan& plan) {
  const model::ClusterConfig& config = plan.config;
  model::Duration way = plan.links.latency_max;
  for (const Latency& latency : plan.links.by_way) way = std::max(way, latency.max);
  // An answer needs a connection, a handshake, the request and a commit. A new process is slow to answer at all.
  const model::Duration answer = way * 8 + config.quorum.controller_quorum_append_linger * 2 + model::milliseconds(900);
  std::vector<std::string> settings;
  const auto require = [&](std::string_view key, model::Duration value, model::Duration least) {
    if (value >= least) return value;
    const std::int64_t seconds = least.us * 2 / 1'000'000 + 1;
    settings.push_back(fmt::format("{}={}000", key, seconds));
    return model::seconds(seconds);
  };
  const auto shortest = [&](model::Duration BrokerSettings::*timeout) {
    return std::ranges::min(config.brokers, {}, timeout).*timeout;
  };
  if (config.is_kraft()) {
    const model::QuorumSettings& quorum = config.quorum;
    const model::Duration election =
        require("controller.quorum.election.timeout.ms", quorum.controller_quorum_election_timeout, answer);
    require("controller.quorum.fetch.timeout.ms", quorum.controller_quorum_fetch_timeout, answer);
    require("controller.quorum.request.timeout.ms", quorum.controller_quorum_request_timeout, answer);
    const model::Duration heartbeat = require("broker.heartbeat.interval.ms", quorum.broker_heartbeat_interval, answer);
    require("broker.session.timeout.ms", quorum.broker_session_timeout, heartbeat + answer);
    require("initial.broker.registration.timeout.ms", quorum.initial_broker_registration_timeout,
            (election + answer + quorum.controller_quorum_retry_backoff) * 4);
  } else {
    require("zookeeper.session.timeout.ms", shortest(&BrokerSettings::zookeeper_session_timeout), answer);
    const auto connection = &BrokerSettings::zookeeper_connection_timeout;
    const BrokerSettings hastiest = std::ranges::min(config.brokers, {}, connection);
    if (hastiest.zookeeper_connection_timeout_ms != model::kInherited)
      require("zookeeper.connection.timeout.ms", hastiest.zookeeper_connection_timeout(), answer);
  }
  require("controller.socket.timeout.ms", shortest(&BrokerSettings::controller_socket_timeout), answer);
  require("socket.connection.setup.timeout.ms", shortest(&BrokerSettings::socket_connection_setup_timeout), answer);
  require("replica.socket.timeout.ms", shortest(&BrokerSettings::replica_socket_timeout), answer);
  require("replica.lag.time.max.ms", shortest(&BrokerSettings::replica_lag_time_max),
          answer + std::ranges::max(config.brokers, {}, &BrokerSettings::replica_fetch_backoff).replica_fetch_backoff);
  return settings;
}

Check unready_check(const Plan& plan, const BootObstacle& at_end) {
  Check check{Check::Subject::run, 0, std::string(kBootCheck)};
  if (const std::optional<BootObstacle> lasting = lasting_obstacle(plan)) {
    const std::vector<std::string> settings = longer_timeouts(plan);
    check.reason = "the cluster cannot become ready, because " + obstacle_text(*lasting, plan.config);
    check.cure = settings.empty() ? "shorten its longest timeout or backoff, so that it boots within minutes"
                                  : fmt::format("set {}", fmt::join(settings, " "));
    return check;
  }
  check.reason = "the cluster was not ready at second 0, because " + obstacle_text(at_end, plan.config);
  check.cure = has_timed_boot_fault(plan) ? "give no fault a time before second 0, so that the boot can begin earlier"
                                          : "choose another --seed";
  return check;
}

}  // namespace

std::optional<Check> run_and_check_boot(const Plan& plan, World& world, Recorder& recorder, const Outcome& outcome) {
  const Time end = end_of_boot(plan);
  if (world.now() > end) return std::nullopt;
  recorder.expectations().run_until(world, end);
  const std::optional<BootObstacle> obstacle = obstacle_to_readiness(plan, world);
  if (!obstacle || !must_become_ready(plan)) return std::nullopt;
  const bool was_struck = std::ranges::any_of(
      outcome.faults, [&](const RecordedFault& fault) { return !plan.faults[fault.applied.row].is_old_topic; });
  if (was_struck || !plan.defects.empty()) return std::nullopt;
  return unready_check(plan, *obstacle);
}

void add_boot_check(Check check, const Plan& plan, std::vector<Check>& checks) {
  std::erase_if(checks, [&](const Check& other) {
    return other.subject == Check::Subject::fault && plan.faults[other.row].is_old_topic;
  });
  checks.insert(checks.begin(), std::move(check));
}

}  // namespace sim
