// Topic configurations that change while the cluster runs (ZkConfigManager, ZkNodeChangeNotificationListener,
// TopicConfigHandler). A tool writes /config/topics/T and then a notification under /config/changes, on which every
// broker has a watch. A broker also reads the configurations when it opens a session, since it may have missed
// notifications. Until it has read a change, it uses the old configuration.
//
// A notification makes a broker read the configuration of every topic. In Kafka it only reads that of the topic that
// the notification names.
#include "model/broker/broker.h"
#include "model/rules/rules.h"

namespace model {
namespace {

constexpr std::uint32_t kWatchTag = 0xffffU;  // other tags are TopicIds

void watch_changes(const Context& context, Broker& broker) {
  zk_request(context, broker, ZkOwner::topic_config, kWatchTag,
             zk_single(zk_read(ZkOpType::children, paths::config_changes(), true)));
}

void read_all(const Context& context, Broker& broker) {
  for (std::size_t i = 0; i < broker.memory.topic_settings.size(); ++i) {
    // The past must not depend on a topic that an application creates later. UpdateMetadata causes the first read.
    if (context.config.is_late(topic_id(i)) &&
        !std::as_const(broker.memory.cached)[index(context.config.partition_of(topic_id(i), 0))].known)
      continue;
    const Path path = paths::topic_config(topic_id(i));
    zk_request(context, broker, ZkOwner::topic_config, static_cast<std::uint32_t>(i),
               zk_single(zk_read(ZkOpType::get, path, false)));
  }
}

}  // namespace

TopicSettings settings_of(const ClusterConfig& config, const Broker& broker, TopicId topic) {
  if (broker.memory.kraft) return broker.memory.kraft->image.topics[index(topic)].settings;
  if (!broker.memory.topic_settings.empty()) return broker.memory.topic_settings[index(topic)];
  const TopicConfig& created = config.topics[index(topic)];
  return {created.min_insync_replicas, created.unclean_leader_election_enable};
}

void forget_topic_configs(const Context& context, Broker& broker) {
  if (!context.config.topic_configs_change || context.config.is_kraft()) return;
  for (const TopicConfig& created : context.config.topics) {
    broker.memory.topic_settings.push_back({created.min_insync_replicas, created.unclean_leader_election_enable});
  }
}

void read_topic_configs(const Context& context, Broker& broker) {
  if (broker.memory.topic_settings.empty()) return;
  watch_changes(context, broker);  // before the read, so that no change in between is missed
  read_all(context, broker);
}

bool on_config_watch(const Context& context, Broker& broker, const ZkEvent& event) {
  if (event.path != paths::config_changes()) return false;
  if (event.type == ZkEventType::node_children_changed) read_topic_configs(context, broker);
  return true;
}

void on_topic_config_reply(const Context& context, Broker& broker, std::uint32_t tag, const ZkResponse& response) {
  if (response.code != ZkCode::ok) return;  // without a znode the settings stay as created
  const TopicSettings* read = std::get_if<TopicSettings>(&response.results.front().data);
  if (read == nullptr) return;  // the answer to watch_changes
  TopicSettings& known = broker.memory.topic_settings[tag];
  if (known == *read) return;
  const bool may_elect = read->unclean_leader_election_enable && !known.unclean_leader_election_enable;
  known = *read;
  const TopicId topic = topic_id(tag);
  context.tell(TopicConfigApplied{topic, known.min_insync_replicas, known.unclean_leader_election_enable});
  // The controller among the brokers elects where a partition has no leader (enableTopicUncleanLeaderElection).
  if (may_elect && context.rules.unclean_setting_elects) put_event(context, broker, UncleanElectionEnabled{topic});
}

}  // namespace model
