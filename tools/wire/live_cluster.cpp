#include "tools/wire/live_cluster.h"

#include <algorithm>
#include <utility>

#include "scenarios/json/value_tree.h"
#include "scenarios/loader.h"
#include "scenarios/plan/plan_reader.h"
#include "scenarios/plan/session.h"
#include "sim/run/ledger/ledger.h"

namespace wire {

LiveCluster::LiveCluster(sim::Plan plan, scenarios::Value scenario)
    : plan_(std::move(plan)), scenario_(std::move(scenario)) {
  boot();
}

void LiveCluster::boot() {
  story_ = {};
  story_facts_ = std::make_unique<sim::StoryFacts>(plan_);
  world_ = std::make_unique<sim::World>(plan_, static_cast<sim::Observer*>(this));
  world_->run_past_end({-plan_.session->lead_in.us});
}

void LiveCluster::repeat_until(sim::Time end) {
  is_repeating_ = true;
  boot();
  world_->run_past_end(end);
  is_repeating_ = false;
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
  repeat_until({-1});
  ENSURE(world_->events() == events);
}

void LiveCluster::add_input(sim::SessionInput input) {
  if (is_traffic(input)) begin();
  std::vector<sim::SessionInput>& all = session().inputs;
  input.at = world_->now() + model::microseconds(1);
  inputs_.add(input, input.at - (all.empty() ? sim::Time{-session().lead_in.us} : all.back().at), plan_.config);
  all.push_back(std::move(input));
  world_->take_added_inputs();
}

void LiveCluster::add_fault(const scenarios::Value& written, const std::vector<sim::Fault>& faults) {
  begin();
  for (const sim::Fault& fault : faults) {
    plan_.faults.push_back(fault);
    world_->take_added_fault();
  }
  member_in(scenario_, "faults").kind = scenarios::Value::Kind::array;
  member_in(scenario_, "faults").items.push_back(written);
}

std::string LiveCluster::add_topics(const scenarios::Value& topics) {
  scenarios::Value scenario = scenario_;
  merge_patch(member_in(member_in(scenario, "session"), "topics"), topics);
  auto loaded =
      scenarios::load_scenario(plan_.file, json_of(scenario), {.mode = "", .version = "", .takes_session = true});
  if (!loaded.value) return loaded.errors.front().message;
  sim::Plan& other = *loaded.value;
  scenarios::set_lead_in(other, session().lead_in);
  other.config.real_groups = plan_.config.real_groups;
  const sim::Time now = world_->now();
  const std::uint64_t fingerprint = world_->fingerprint();
  const auto switch_plans = [&] {
    world_.reset();
    std::swap(plan_, other);
    std::swap(plan_.session, other.session);  // the session keeps its address
    std::swap(session().awaited_topics, other.session.own().awaited_topics);
    repeat_until(now);
  };
  switch_plans();
  if (world_->fingerprint() != fingerprint) {
    switch_plans();
    return "an earlier fault depends on the topic; declare it with --topic";
  }
  scenario_ = std::move(scenario);
  return "";
}

scenarios::Value LiveCluster::saved() const {
  scenarios::Value scenario = scenario_, finished = *scenario_.find("session");
  merge_patch(finished, scenarios::session_value(plan_, inputs_.text()));
  erase_member(scenario, "session");  // it comes last, because it is long
  member_in(scenario, "session") = std::move(finished);
  return scenario;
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
  if (!is_repeating_ && event.node == plan_.config.application && event.peer != model::kNoNode)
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
