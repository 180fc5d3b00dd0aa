#include "sim/run/fidelity/conditions.h"

#include <algorithm>
#include <set>

#include "model/rules/releases.h"
#include "model/rules/rules.h"
#include "sim/kernel/session.h"

namespace sim::fidelity {

model::Duration FinishedRun::length_of(const sim::ImpairmentSpan& span) const {
  return std::min(span.until, plan.until) - span.from;
}

const sim::Fault* FinishedRun::fault_of(const sim::ImpairmentSpan& span) const {
  return span.what.fault == 0 ? nullptr : &plan.faults[outcome.faults[span.what.fault - 1].applied.row];
}

bool FinishedRun::had(model::NodeId node, Impaired kind, model::Duration least) const {
  return std::ranges::any_of(spans, [&](const sim::ImpairmentSpan& span) {
    return span.what.kind == kind && span.what.touches(node) && length_of(span) >= least;
  });
}

bool FinishedRun::was_absent(model::NodeId broker) const {
  const auto keeps_sessions = [&](model::NodeId node) {
    return node == model::kZooKeeper || config.is_controller(node) || config.voters.contains(node);
  };
  return std::ranges::any_of(spans, [&](const sim::ImpairmentSpan& span) {
    const sim::Impairment& what = span.what;
    if (!what.touches(broker)) return false;
    if (what.kind == Impaired::cut) return keeps_sessions(what.node == broker ? what.peer : what.node);
    return what.kind == Impaired::down || what.kind == Impaired::stopping || what.kind == Impaired::paused ||
           what.kind == Impaired::session_expired;
  });
}

bool FinishedRun::is_before(std::string_view release) const {
  return model::nearest_release(plan.version) < model::release_of(release);
}

bool outlasts_tcp(const FinishedRun& run) {
  constexpr model::Duration kTcpGivesUp = model::seconds(900);  // roughly, with the default of tcp_retries2
  return std::ranges::any_of(run.spans, [&](const sim::ImpairmentSpan& span) {
    if (span.what.kind != Impaired::cut || run.length_of(span) <= kTcpGivesUp) return false;
    const model::NodeId node = run.config.is_broker(span.what.node) ? span.what.peer : span.what.node;
    if (run.config.is_producer(node)) return run.config.producer(node).request_timeout > kTcpGivesUp;
    return run.config.is_consumer(node) && run.config.consumer(node).request_timeout > kTcpGivesUp;
  });
}

bool reconnects_old_broker(const FinishedRun& run) {
  if (run.plan.rules->connects_time_out) return false;
  return std::ranges::any_of(run.spans, [&](const sim::ImpairmentSpan& span) {
    if (span.what.kind != Impaired::cut || span.until == sim::kNoEnd) return false;
    if (!run.config.is_broker(span.what.node) || !run.config.is_broker(span.what.peer)) return false;
    const model::BrokerSettings& broker = run.config.broker(span.what.node);
    return run.length_of(span) > broker.replica_socket_timeout + broker.socket_connection_setup_timeout;
  });
}

bool waits_during_packet_loss(const FinishedRun& run) {
  return std::ranges::any_of(run.spans, [&](const sim::ImpairmentSpan& span) {
    const auto overlaps = [&](const sim::Episode& episode) {
      return sim::is_client_wait(episode.kind) && episode.from < span.until && span.from < episode.until;
    };
    return span.what.kind == Impaired::lossy && std::ranges::any_of(run.outcome.impact.episodes, overlaps);
  });
}

bool connects_through_cut(const FinishedRun& run) {
  if (!run.config.has_application()) return false;
  return std::ranges::any_of(run.spans, [&](const sim::ImpairmentSpan& span) {
    if (span.what.kind != Impaired::cut || !span.what.touches(run.config.application)) return false;
    return std::ranges::any_of(run.plan.session->inputs, [&](const sim::SessionInput& input) {
      return input.kind == sim::SessionInput::Kind::open && span.what.touches(input.broker) && span.from <= input.at &&
             input.at < span.until;
    });
  });
}

bool outlasts_rebootstrap_trigger(const FinishedRun& run) {
  constexpr model::Duration kNearlyTrigger = model::seconds(240);  // the gap opens only after the first timeouts
  return std::ranges::any_of(run.outcome.gaps, [&](const model::OpenGap& gap) {
    if (gap.what.gap != model::GapId::no_rebootstrap) return false;
    const model::NodeId client = gap.what.broker;
    const model::RecoveryStrategy strategy = run.config.is_producer(client)
                                                 ? run.config.producer(client).metadata_recovery_strategy
                                                 : run.config.consumer(client).metadata_recovery_strategy;
    const std::int64_t until_us = gap.until ? gap.until->us : run.plan.until.us;
    return strategy == model::RecoveryStrategy::rebootstrap && until_us - gap.since.us > kNearlyTrigger.us;
  });
}

bool times_out_control_request(const FinishedRun& run) {
  if (run.config.is_kraft()) return false;
  return std::ranges::any_of(run.config.brokers, [&](const model::BrokerSettings& controller) {
    if (controller.controller_socket_timeout == controller.request_timeout) return false;
    const model::Duration shorter = std::min(controller.controller_socket_timeout, controller.request_timeout);
    return std::ranges::any_of(run.spans, [&](const sim::ImpairmentSpan& span) {
      const bool is_cut = span.what.kind == Impaired::cut && run.config.is_broker(span.what.peer);
      return (is_cut || span.what.kind == Impaired::paused) && run.config.is_broker(span.what.node) &&
             run.length_of(span) >= shorter;
    });
  });
}

bool hangs_broker_disk(const FinishedRun& run) {
  return std::ranges::any_of(run.spans, [&](const sim::ImpairmentSpan& span) {
    return span.what.kind == Impaired::hung_disk && run.config.is_broker(span.what.node);
  });
}

bool loses_zookeeper_site(const FinishedRun& run) {
  if (run.config.is_kraft()) return false;
  const auto has_site = [&](const std::vector<sim::Target>& targets) {
    return std::ranges::any_of(targets, [&](const sim::Target& target) {
      return target.form == sim::Target::Form::rack && target.rack == run.plan.place_of(model::kZooKeeper);
    });
  };
  return std::ranges::any_of(run.spans, [&](const sim::ImpairmentSpan& span) {
    const sim::Fault* fault = run.fault_of(span);
    const Impaired kind = span.what.kind;
    if (fault == nullptr || !span.what.touches(model::kZooKeeper)) return false;
    if (kind == Impaired::cut) return has_site(fault->from) || has_site(fault->to);
    return (kind == Impaired::down || kind == Impaired::paused) && has_site(fault->who);
  });
}

bool reassigns_in_old_release(const FinishedRun& run) {
  if (!run.is_before("2.4.0")) return false;
  return std::ranges::any_of(run.outcome.faults, [&](const sim::RecordedFault& recorded) {
    return run.plan.faults[recorded.applied.row].kind == sim::FaultKind::reassign;
  });
}

// A member would have to join again after a restart or a long absence, and joining needs a working coordinator.
bool disturbs_group(const FinishedRun& run) {
  constexpr model::Duration kShortestSession = model::seconds(10);  // the default before Kafka 3.0
  using enum sim::Impairment::Kind;
  for (std::size_t i = 0; i < run.config.consumers.size(); ++i) {
    const model::ConsumerConfig& consumer = run.config.consumers[i];
    if (!consumer.has_group_id() || consumer.subscribes) continue;
    for (const sim::PartitionOutage& outage : run.outcome.impact.outages) {
      if (outage.partition == consumer.offsets_partition() && outage.longest() >= sim::kLate) return true;
    }
    for (const sim::ImpairmentSpan& span : run.spans) {
      if (!span.what.touches(run.config.consumer_id(i)) || span.until == sim::kNoEnd) continue;
      const bool is_silent = span.what.kind == paused || span.what.kind == cut;
      if (span.what.kind == down || (is_silent && span.until - span.from >= kShortestSession)) return true;
    }
  }
  return false;
}

bool assigns_by_rack(const FinishedRun& run) {
  const model::ClusterConfig& config = run.config;
  if (config.racks.empty()) return false;
  std::set<model::NodeId> brokers;
  for (std::size_t i = 0; i < config.consumers.size(); ++i) {
    const model::ConsumerConfig& consumer = config.consumers[i];
    const model::NodeId id = config.consumer_id(i);
    if (!consumer.subscribes || consumer.client_rack.empty()) continue;
    if (consumer.library == model::Library::java && !sim::rules_of(run.plan, id).members_rejoin_for_racks) continue;
    const bool shares_topic = config.members_with(id).size() > 1;
    const model::RackId rack = config.rack_id(consumer.client_rack);
    const auto is_near = [&](model::NodeId broker) { return config.rack_of(broker) == rack; };
    for (const model::Replicas& replicas : config.topics[model::index(consumer.topic)].assignment) {
      if (shares_topic && std::ranges::none_of(replicas, is_near)) return true;
      brokers.insert(replicas.begin(), replicas.end());
    }
  }
  return std::ranges::any_of(brokers, [&](model::NodeId broker) { return run.was_absent(broker); });
}

bool truncates_old_follower(const FinishedRun& run) {
  if (!run.is_before("2.0.1")) return false;
  return std::ranges::any_of(run.outcome.impact.losses, [&](const sim::RecordedFact& told) {
    const auto& lost = std::get<model::RecordLost>(told.fact);
    const model::PartitionConfig& partition = run.config.partitions[index(lost.partition)];
    const model::TopicConfig& topic = run.config.topics[index(partition.topic)];
    const auto has_kept_log = [&](model::NodeId replica) {
      return !run.had(replica, Impaired::empty_disk) && !run.had(replica, Impaired::no_power);
    };
    const model::Replicas& replicas = topic.assignment[static_cast<std::size_t>(partition.number)];
    return !topic.unclean_leader_election_enable && model::has_any(replicas, has_kept_log) &&
           !std::ranges::all_of(replicas, has_kept_log);
  });
}

bool stalls_librdkafka_member(const FinishedRun& run) {
  for (std::size_t i = 0; i < run.config.consumers.size(); ++i) {
    const model::ConsumerConfig& consumer = run.config.consumers[i];
    if (consumer.library == model::Library::librdkafka && consumer.subscribes &&
        run.had(run.config.consumer_id(i), Impaired::stalled, {}))
      return true;
  }
  return false;
}

}  // namespace sim::fidelity
