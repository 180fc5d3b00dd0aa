#include "reports/scene/servers.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "model/invariants/invariant.h"
#include "reports/scene/members.h"
#include "reports/text/words.h"
#include "sim/kernel/committed_metadata.h"

namespace reports::scene {
namespace {

using model::NodeId;

Label state_of_process(const model::Node& node) {
  using model::BrokerState;
  const auto* broker = std::get_if<model::Broker>(&node);
  if (broker == nullptr) return {};
  if (const auto& kraft = broker->memory.kraft) {
    const BrokerState state = kraft->lifecycle.state;
    if (state == BrokerState::running) return {};
    return state < BrokerState::running ? Label("starting") : Label("stopping");
  }
  if (broker->memory.phase == model::BrokerPhase::running) return {};
  return broker->memory.phase == model::BrokerPhase::stopping ? Label("stopping") : Label("starting");
}

ServerView process_view(const Sight& sight, const ServerPast& past, NodeId node) {
  ServerView view{"plain", state_of_process(sight.node(node)), {}};
  if (!sight.world.is_running(node)) {
    view.look = "down";
    view.state = past.of(node).has_started ? past.of(node).ending : Label("not started");
    if (sight.impairments.has(node, sim::Impairment::Kind::empty_disk)) view.state = Label("disk replaced");
    if (sight.impairments.has(node, sim::Impairment::Kind::no_power)) view.state = Label("power is off");
  } else if (sight.world.is_paused(node)) {
    view.look = "paused";
    view.state = Label("paused");
  }
  view.marks = sight.marks_of(node);
  return view;
}

void show_office(bool believes, bool holds, ServerView& view) {
  if (!believes) return;
  view.is_zombie = !holds;
  view.badge = holds ? Label("controller") : Label("zombie controller");
}

// A healthy broker reports three times within a timeout, so half a timeout of silence is trouble.
void add_session_ring(const Sight& sight, NodeId broker, NodeId registry, Ring ring, ServerView& view) {
  const sim::Time half_over = ring.due - ring.span / 2;
  ring.is_urgent = !sight.can_talk(broker, registry) || sight.now > half_over;
  ring.label = !ring.is_urgent        ? Label("session timer")
               : ring.due < sight.now ? Label("has timed out")
                                      : Label("expires in");
  if (ring.is_urgent) {
    ring.says = fmt::format("{} does not hear from {}, and waits for the session to expire.", sight.name(registry),
                            sight.name(broker));
    const model::ClusterConfig& config = sight.plan.config;
    ring.rule = fmt::format(
        "{} cannot tell a dead broker from a slow one, so {} stays registered until it has been silent for {} ({}).",
        sight.name(registry), sight.name(broker),
        short_seconds(config.is_kraft() ? config.quorum.broker_session_timeout
                                        : config.broker(broker).zookeeper_session_timeout),
        config.is_kraft() ? "broker.session.timeout.ms" : "zookeeper.session.timeout.ms");
    // A KRaft controller fences the broker only at its next check.
    ring.expiry = config.is_kraft() ? fmt::format("the session of {} at the controller runs out", sight.name(broker))
                                    : fmt::format("ZooKeeper gives up on {}", sight.name(broker));
  }
  if (ring.is_urgent || sight.plan.config.brokers.size() <= kBrokersWithoutTilesMax) view.ring = std::move(ring);
}

// ZooKeeper ends a session at its first tick after the timeout.
void add_zookeeper_rings(const Sight& sight, const model::ZooKeeper& server, std::vector<ServerView>& views) {
  const std::optional<sim::Time> tick = sight.world.due(model::kZooKeeper, {model::TimerKind::zk_expire, 0});
  if (!tick || !sight.is_awake(model::kZooKeeper) || server.memory.live.size() != server.disk.sessions.size()) return;
  const std::int64_t period =
      std::max<std::int64_t>(sight.world.clock_of(model::kZooKeeper).takes_us(sight.plan.config.zookeeper_tick.us), 1);
  for (std::size_t i = 0; i < server.disk.sessions.size(); ++i) {
    const model::ZkSession& session = server.disk.sessions[i];
    const model::Znode* znode = model::find(server.disk.tree, model::paths::broker_id(session.owner));
    if (znode == nullptr || znode->stat.ephemeral_owner != session.id) continue;
    const sim::Time timeout = sight.after(model::kZooKeeper, server.memory.live[i].touched, session.timeout);
    const std::int64_t ticks = timeout < *tick ? 0 : (timeout - *tick).us / period + 1;
    const sim::Time due{tick->us + ticks * period};
    Ring ring{due, session.timeout + (due - timeout), false, {}};
    if (due - sight.now > session.timeout && !sight.can_talk(session.owner, model::kZooKeeper))
      ring.note = Label("{}, then ZooKeeper's next check", short_seconds(session.timeout));
    add_session_ring(sight, session.owner, model::kZooKeeper, std::move(ring),
                     views[static_cast<std::size_t>(session.owner)]);
  }
}

// A controller watches both paths, and the list of brokers matters more.
void add_watches(const model::ZooKeeper& server, std::vector<ServerView>& views) {
  for (const model::ZkWatch& watch : server.memory.watches) {
    const bool is_of_brokers = watch.path == model::paths::broker_ids();
    if (!is_of_brokers && watch.path != model::paths::controller()) continue;
    const auto session = std::ranges::lower_bound(server.disk.sessions, watch.session, {}, &model::ZkSession::id);
    if (session == server.disk.sessions.end() || session->id != watch.session) continue;
    std::string_view& watches = views[static_cast<std::size_t>(session->owner)].watches;
    if (is_of_brokers || watches.empty()) watches = is_of_brokers ? "/brokers/ids" : "/controller";
  }
}

std::optional<Progress> reload_of(const Sight& sight, NodeId broker) {
  const model::ClusterConfig& config = sight.plan.config;
  const auto& others = config.other_partitions;
  const std::int32_t charged = config.partitions_to_reload();
  const auto& step = std::get<model::Broker>(sight.node(broker)).memory.controller.current;
  const auto* work = step ? std::get_if<model::TakeTime>(&*step) : nullptr;
  if (work == nullptr || work->min.us == 0 || work->min != others.read * charged || !sight.is_awake(broker))
    return std::nullopt;
  const model::Duration left = sight.world.due(broker, {model::TimerKind::take_time}).value_or(sight.now) - sight.now;
  const std::int64_t all = charged + (charged > others.count ? model::kPartitionsOfUsualFailover : 0);
  return Progress{std::clamp<std::int64_t>(100 - 100 * left.us / work->min.us, 0, 100),
                  Label("loads {} partition{}", all, plural(all))};
}

void add_zookeeper_mode(const Sight& sight, const ServerPast& past, std::vector<ServerView>& views) {
  const model::ClusterConfig& config = sight.plan.config;
  const NodeId controller = sight.world.controller();
  for (std::size_t i = 1; i <= config.brokers.size(); ++i) {
    const NodeId id = model::node_id(i);
    ServerView& view = views[i];
    const model::Controller& own = broker_in(sight.world, id).memory.controller;
    const bool believes = own.active_id == id;
    // A running broker is the controller from the moment at which ZooKeeper has stored that.
    const bool has_won = controller == id && view.state.empty();
    show_office(has_won || (believes && sight.world.is_running(id)), controller == id, view);
    view.session = Label::verbatim("/brokers/ids/" + std::to_string(config.kafka_id(id)));
    view.is_registered = sim::is_registered(sight.world.view(), id);
    if (!view.is_registered) view.session_note = past.of(id).session_ending;
    if (controller == id)
      view.holds =
          Label("/controller epoch {}", past.epoch).in(Layer::controller_epochs, Label::verbatim("/controller"));
    if (!view.badge.empty()) view.term = controller_epoch_label(view.is_zombie ? own.epoch : past.epoch);
    view.progress = reload_of(sight, id);
  }
  add_watches(std::get<model::ZooKeeper>(sight.node(model::kZooKeeper)), views);
  add_zookeeper_rings(sight, std::get<model::ZooKeeper>(sight.node(model::kZooKeeper)), views);
}

void add_kraft_mode(const Sight& sight, const ServerPast& past, std::vector<ServerView>& views) {
  const model::ClusterConfig& config = sight.plan.config;
  for (std::size_t i = 1; i < views.size(); ++i) {
    const NodeId id = model::node_id(i);
    const model::QuorumMember member = model::member_of(sight.node(id));
    if (member.memory != nullptr) {
      show_office(model::is_leader(*member.memory), member.memory->epoch >= past.epoch, views[i]);
    }
    if (!config.is_broker(id)) continue;
    const model::BrokerRegistration* registration = model::find_broker(sight.world.view().committed->image(), id);
    views[i].session = Label("live session");
    views[i].is_registered = registration != nullptr && !registration->fenced;
    if (!views[i].is_registered)
      views[i].session_note = registration == nullptr ? Label("not registered") : Label("fenced");
  }
  const NodeId leader = sight.world.controller();
  if (leader == model::kNoNode || !sight.is_awake(leader)) return;
  const model::QuorumController* active = model::member_of(sight.node(leader)).controller;
  if (active == nullptr) return;
  const model::Duration timeout = config.quorum.broker_session_timeout;
  for (const model::BrokerContact& contact : active->contacts) {
    ServerView& view = views[static_cast<std::size_t>(contact.broker)];
    if (!contact.tracked || !view.is_registered) continue;
    add_session_ring(sight, contact.broker, leader, {sight.after(leader, contact.contact, timeout), timeout, false, {}},
                     view);
  }
}

}  // namespace

void ServerPast::on_start(NodeId node) {
  Life& life = lives[static_cast<std::size_t>(node)];
  life.has_started = true;
  life.ending = Label("down");
}

void ServerPast::on_fact(NodeId node, const model::Fact& fact) {
  if (const auto* closed = std::get_if<model::ZkSessionClosed>(&fact)) {
    lives[static_cast<std::size_t>(closed->owner)].session_ending =
        closed->expired ? Label("session expired") : Label("session closed");
  } else if (std::holds_alternative<model::Stopped>(fact)) {
    lives[static_cast<std::size_t>(node)].ending = Label("shut down");
  } else if (std::holds_alternative<model::Halted>(fact)) {
    lives[static_cast<std::size_t>(node)].ending = Label("halted");
  } else if (std::holds_alternative<model::StartFailed>(fact)) {
    lives[static_cast<std::size_t>(node)].ending = Label("failed to start");
  } else if (const auto* assigned = std::get_if<model::PartitionAssigned>(&fact)) {
    Life& life = lives[static_cast<std::size_t>(node)];
    if (std::exchange(life.generation, assigned->generation) != assigned->generation) life.owned.clear();
    if (std::ranges::count(life.owned, assigned->partition) == 0) life.owned.push_back(assigned->partition);
  } else if (std::holds_alternative<model::PartitionsRevoked>(fact)) {
    lives[static_cast<std::size_t>(node)].owned.clear();
  } else if (const auto* removed = std::get_if<model::MemberRemoved>(&fact)) {
    lives[static_cast<std::size_t>(removed->consumer)].owned.clear();
  } else if (const auto* raised = std::get_if<model::ControllerEpochChanged>(&fact)) {
    epoch = std::max(epoch, raised->epoch);
  } else if (const auto* changed = std::get_if<model::QuorumRoleChanged>(&fact)) {
    if (changed->role == model::QuorumRole::leader) epoch = std::max(epoch, changed->epoch);
  }
}

std::vector<ServerView> server_views(const Sight& sight, const ServerPast& past) {
  const model::ClusterConfig& config = sight.plan.config;
  std::vector<ServerView> views(config.node_count());
  for (std::size_t i = config.is_kraft() ? 1 : 0; i < views.size(); ++i) {
    views[i] = process_view(sight, past, model::node_id(i));
  }
  if (config.is_kraft()) {
    add_kraft_mode(sight, past, views);
  } else {
    add_zookeeper_mode(sight, past, views);
  }
  add_members(sight, past, views);
  return views;
}

bool show_stopped(const ServerView& server, RowView& row) {
  if (server.look == "plain") return false;
  row.look = server.look;
  row.role = server.state;
  return true;
}

BoardView brokers_board(const Sight& sight, const std::vector<ServerView>& servers) {
  BoardView board;
  const NodeId controller = sight.world.controller();
  const std::size_t brokers = sight.plan.config.brokers.size();
  for (std::size_t i = 1; i <= brokers; ++i) {
    const ServerView& server = servers[i];
    RowView row{.node = model::node_id(i)};
    if (brokers > kBrokersWithoutTilesMax && row.node != controller && server.badge.empty()) continue;
    if (!show_stopped(server, row)) {
      const NodeId known = std::get<model::Broker>(sight.node(row.node)).memory.controller.active_id;
      row.role = server.state.empty() ? Label("running") : server.state;
      if (known == model::kNoNode && server.badge.empty()) row.detail = Label("knows no controller");
      if (known != model::kNoNode && server.badge.empty()) row.detail = Label("obeys {}", sight.name(known));
    }
    board.rows.push_back(std::move(row));
  }
  if (controller == model::kNoNode) board.alarm = Label("no controller");
  board.summary = controller == model::kNoNode ? Label("The cluster has no controller.")
                                               : Label("{} holds /controller.", sight.name(controller));
  return board;
}

}  // namespace reports::scene
