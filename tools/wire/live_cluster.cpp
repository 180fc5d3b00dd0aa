#include "tools/wire/live_cluster.h"

#include <algorithm>
#include <utility>

#include "scenarios/plan/plan_reader.h"
#include "scenarios/plan/session.h"
#include "sim/run/ledger/ledger.h"

namespace wire {

LiveCluster::LiveCluster(sim::Plan plan) : plan_(std::move(plan)) { boot(); }

void LiveCluster::boot() {
  story_ = {};
  story_facts_ = std::make_unique<sim::StoryFacts>(plan_);
  world_ = std::make_unique<sim::World>(plan_, static_cast<sim::Observer*>(this));
  world_->run_past_end({-plan_.session->lead_in.us});
}

model::Duration LiveCluster::next_event() const {
  return elapsed() + (std::min(world_->next_event_time(), world_->now() + model::seconds(1)) - world_->now());
}

std::vector<Delivery> LiveCluster::advance(model::Duration until) {
  const sim::Time end{(until - plan_.session->lead_in).us};
  while (deliveries_.empty() && world_->now() < end) world_->run_past_end(std::min(world_->next_event_time(), end));
  has_begun_ = has_begun_ || world_->now() >= sim::Time{0};
  return std::exchange(deliveries_, {});
}

// The plan has placed second 0 in the far future. Nothing before it depends on the absolute time, so the same past
// results from a plan whose boot is later.
void LiveCluster::begin() {
  if (std::exchange(has_begun_, true)) return;
  const std::uint64_t events = world_->events();
  scenarios::set_lead_in(plan_, elapsed() + model::microseconds(1));
  boot();
  world_->run_past_end({-1});
  ENSURE(world_->events() == events);
  deliveries_.clear();
}

void LiveCluster::add_input(sim::SessionInput input) {
  if (is_traffic(input)) begin();
  std::vector<sim::SessionInput>& all = session().inputs;
  input.at = world_->now() + model::microseconds(1);
  inputs_.add(input, input.at - (all.empty() ? sim::Time{-session().lead_in.us} : all.back().at), plan_.config);
  all.push_back(std::move(input));
  world_->take_added_inputs();
}

void LiveCluster::add_fault(const sim::Fault& fault) {
  plan_.faults.push_back(fault);
  world_->take_added_fault();
}

model::GroupId LiveCluster::add_group(model::RealGroup group) {
  plan_.config.real_groups.push_back(std::move(group));
  return static_cast<model::GroupId>(plan_.config.consumers.size() + plan_.config.real_groups.size() - 1);
}

void LiveCluster::finish(sim::Time least) {
  begin();
  add_input({sim::SessionInput::Kind::end});
  const model::ClusterConfig& config = plan_.config;
  model::Duration notice = config.quorum.broker_session_timeout;
  for (const model::BrokerSettings& broker : config.brokers) {
    if (!config.is_kraft()) notice = std::max(notice, broker.zookeeper_session_timeout);
  }
  constexpr model::Duration kRecovery = model::seconds(20), kSecond = model::seconds(1);
  sim::Time end = std::max(least, world_->now() + sim::kStillOnTheWay + kSecond);
  const auto outlast = [&](sim::Time at, const sim::Fault& fault) {
    if (at >= sim::Time{0}) end = std::max(end, at + fault.lasts.value_or(model::Duration{}) + notice + kRecovery);
  };
  for (const sim::Fault& fault : plan_.faults) outlast(fault.at, fault);
  for (const sim::RecordedFault& past : story_.faults) {
    if (!past.applied.undo) outlast(past.applied.at, plan_.faults[past.applied.row]);
  }
  plan_.until.us = std::min((end.us + kSecond.us - 1) / kSecond.us * kSecond.us, 2 * scenarios::kUntilMax.us);
  world_->run();
  session().fingerprint = world_->fingerprint();
}

void LiveCluster::on_event(const sim::EventView& event) {
  if (event.node == plan_.config.application && event.peer != model::kNoNode)
    deliveries_.push_back({event.kind, event.via.number, event.body == nullptr ? model::Body{} : *event.body});
}

void LiveCluster::on_fact(sim::Time at, model::NodeId node, const model::Fact& fact) {
  // This fact may name a writer, which only the replay knows.
  if (!std::holds_alternative<model::RecordsConsumed>(fact)) story_facts_->take({at, node, fact}, story_.facts);
}

void LiveCluster::on_fault(const sim::AppliedFault& applied) {
  story_.faults.push_back({applied, {.acted = true}, story_.facts.size(), world_->events()});
}

void LiveCluster::on_impairments(std::span<const sim::ImpairmentChange> changes) {
  for (const sim::ImpairmentChange& change : changes)
    story_.impairments.push_back({change, story_.facts.size(), story_.faults.size()});
}

}  // namespace wire
