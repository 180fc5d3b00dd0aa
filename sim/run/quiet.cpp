#include "sim/run/quiet.h"

#include <algorithm>

#include "model/invariants/liveness.h"
#include "model/rules/gaps.h"

namespace sim {

void Quiet::on_fault(const Plan& plan, const AppliedFault& applied) {
  // Topics that are created are part of a cluster's ordinary life.
  if (plan.faults[applied.row].kind != FaultKind::create_topic) restart(applied.at);
}

void Quiet::restart(Time at) {
  last_fault_.us = at.us;
  is_known_ = false;  // it is told before it does anything
}

const model::Moment& Quiet::at(Time now, const World& world) {
  moment_.now.us = now.us;
  if (is_known_) return moment_;
  is_known_ = true;
  moment_.quiet_since.reset();
  // A delay is at work until the last packet that it has slowed arrives.
  if (!world.is_disturbed())
    moment_.quiet_since = model::Instant{std::max(last_fault_.us, world.last_delayed_arrival().us)};
  // A client may try each such machine before it asks one that answers. The timeout has doubled up to its maximum by
  // then.
  const model::ClusterConfig& config = world.view().config;
  model::Duration attempt = model::ProducerConfig().socket_connection_setup_timeout_max;
  const auto include = [&](const auto& client) {
    attempt = std::max({attempt, client.socket_connection_setup_timeout, client.socket_connection_setup_timeout_max});
  };
  std::ranges::for_each(config.producers, include);
  std::ranges::for_each(config.consumers, include);
  moment_.client_detours = {};
  for (std::size_t id = 1; id <= config.brokers.size(); ++id) {
    if (!world.has_power(model::node_id(id))) moment_.client_detours = moment_.client_detours + attempt;
  }
  return moment_;
}

model::Duration Quiet::lasts(Time now, const World& world) {
  is_known_ = false;
  at(now, world);
  return known_length(now);
}

model::Duration Quiet::known_length(Time now) const {
  const std::optional<model::Instant>& since = moment_.quiet_since;
  if (!since) return model::Duration{-1};
  return *since == model::kNever ? now - Time{0} : model::Duration{now.us - since->us};
}

bool is_calm(const World& world, const model::View& view) {
  if (world.is_disturbed() || world.has_late_packets()) return false;
  for (std::size_t i = view.config.is_kraft() ? 1 : 0; i < view.config.first_consumer(); ++i) {
    if (!view.config.is_producer(model::node_id(i)) && !world.is_running(model::node_id(i))) return false;
  }
  if (view.config.is_kraft() && model::obstacle_to_controller(view) != model::GapId::none) return false;
  return std::ranges::none_of(view.history.gaps.open, [&](std::uint32_t number) {
    const model::OpenGap& gap = view.history.gaps.all[number];
    const model::Gap& row = model::row_of(gap.what.gap);
    return !gap.until && (row.kind == model::GapKind::kafka_bug || row.reason != model::LossReason::none);
  });
}

void tell(model::Judge& judge, const Plan& plan, const AppliedFault& applied) {
  const Fault& fault = plan.faults[applied.row];
  judge.on_time(model::Instant{applied.at.us});
  judge.look_at_gaps();
  if (fault.kind == FaultKind::elect && fault.unclean) judge.on_unclean_request(fault.partition);
  if (fault.kind != FaultKind::clock_rate) return;
  for (const model::NodeId node : applied.who) {
    if (plan.config.is_producer(node)) judge.on_other_clock(node);
  }
}

}  // namespace sim
