// A broker's session at ZooKeeper, and at the active controller of KRaft mode.
#include <algorithm>

#include "model/invariants/timeouts/decider.h"

namespace model {
namespace {

// A broker may ask to be fenced, and a process that repeats its registration may be fenced for that. But a new process
// gets the registration only because the session of the previous process has expired.
bool is_fenced_on_request(const Decider& decider, const WatchKey& key) {
  const auto* heartbeat = decider.received<BrokerHeartbeatRequest>();
  if (heartbeat != nullptr && heartbeat->broker == key.peer) return true;
  const auto* registration = decider.received<BrokerRegistrationRequest>();
  return registration != nullptr && registration->broker == key.peer && registration->incarnation == key.about;
}

WatchKey session_key(const BrokerRegistration& broker) {
  return {TimeoutId::broker_session, broker.broker, broker.incarnation};
}

void compare_registrations(const Decider& decider, const MetadataImage& image) {
  decider.for_each(TimeoutId::broker_session, [&](const WatchKey& key, const TimeoutWatch&) {
    const BrokerRegistration* broker = find_broker(image, key.peer);
    if (broker != nullptr && !broker->fenced && session_key(*broker) == key) return;
    if (!is_fenced_on_request(decider, key)) decider.judge_decision(key);
    decider.own.watches.erase(key);
  });
  for (const BrokerRegistration& broker : image.brokers) {
    if (broker.fenced || decider.find(session_key(broker)) != nullptr) continue;
    decider.begin(session_key(broker), decider.view.config.quorum.broker_session_timeout, decider.just_now());
  }
}

void note_broker_request(const Decider& decider, const MetadataImage& image) {
  const auto* heartbeat = decider.received<BrokerHeartbeatRequest>();
  const auto* registration = decider.received<BrokerRegistrationRequest>();
  if (heartbeat == nullptr && registration == nullptr) return;
  const BrokerRegistration* sender = find_broker(image, decider.via().client);
  TimeoutWatch* watch = sender == nullptr ? nullptr : decider.find(session_key(*sender));
  if (watch == nullptr) return;
  if (heartbeat != nullptr && heartbeat->broker_epoch == sender->broker_epoch) watch->contact = decider.just_now();
  // Only some releases count a repeated registration.
  if (registration != nullptr && registration->incarnation == sender->incarnation)
    watch->contact.latest = decider.step.now;
}

}  // namespace

void watch_zookeeper_sessions(const Decider& decider) {
  const ClusterConfig& config = decider.view.config;
  if (std::holds_alternative<Received>(*decider.step.input)) {
    const ConnectionId& via = decider.via();
    const auto* granted = decider.immediate_answer<ZkConnectResponse>();
    if (granted != nullptr && granted->session != 0) {
      // ZooKeeperServer.processConnectRequest
      const Duration limit = std::clamp(config.broker(via.client).zookeeper_session_timeout, config.zookeeper_tick * 2,
                                        config.zookeeper_tick * 20);
      decider.begin({TimeoutId::zookeeper_session, via.client, granted->session}, limit, decider.just_now()).via = via;
    }
    decider.for_each(TimeoutId::zookeeper_session, [&](const WatchKey&, TimeoutWatch& watch) {
      if (watch.via == via) watch.contact = decider.just_now();
    });
  }
  for (const Fact& fact : decider.step.effects->facts) {
    const auto* closed = std::get_if<ZkSessionClosed>(&fact);
    if (closed == nullptr) continue;
    const WatchKey key{TimeoutId::zookeeper_session, closed->owner, closed->session};
    if (closed->expired && !std::holds_alternative<Act>(*decider.step.input)) decider.judge_decision(key);
    decider.own.watches.erase(key);
  }
}

void watch_broker_sessions(const Decider& decider) {
  const QuorumController* controller = controller_at(decider.view, decider.step.node);
  if (controller == nullptr) return;
  const auto ends_role = [](const Fact& fact) { return std::holds_alternative<ControllerResigned>(fact); };
  if (has_any(decider.step.effects->facts, ends_role)) {
    std::erase_if(decider.own.watches, [](const auto& one) { return one.first.timeout == TimeoutId::broker_session; });
    decider.own.image_offset = kUnknownOffset;
  }
  if (!is_active(*controller)) return;
  const MetadataImage& image = image_of(*controller);
  if (image.offset != decider.own.image_offset) compare_registrations(decider, image);
  decider.own.image_offset = image.offset;
  note_broker_request(decider, image);
}

}  // namespace model
