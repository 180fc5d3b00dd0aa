#include "sim/search/setting_concerns.h"

namespace sim {
namespace {

// Adds the concern if one of the settings differs from its default in one of the owners.
template <typename Owner, typename... Setting>
void add_concern(std::vector<Concern>& all, Concern concern, const std::vector<Owner>& owners,
                 Setting Owner::*... settings) {
  const Owner usual{};
  if (model::has_any(owners, [&](const Owner& one) { return ((one.*settings != usual.*settings) || ...); }))
    all.push_back(concern);
}

void add_broker_concerns(std::vector<Concern>& all, const std::vector<model::BrokerSettings>& brokers) {
  using enum Concern;
  using Broker = model::BrokerSettings;
  add_concern(all, shutdowns, brokers, &Broker::controlled_shutdown_enable, &Broker::controlled_shutdown_max_retries);
  add_concern(all, shutdowns, brokers, &Broker::leader_imbalance_per_broker_percentage);
  add_concern(all, restarts, brokers, &Broker::replica_high_watermark_checkpoint_interval);
  add_concern(all, moved_replicas, brokers, &Broker::num_replica_fetchers);
  add_concern(all, moved_replicas, brokers, &Broker::leader_replication_throttled_rate,
              &Broker::follower_replication_throttled_rate);
  add_concern(all, lagging_replicas, brokers, &Broker::replica_fetch_min_bytes, &Broker::replica_fetch_max_bytes,
              &Broker::replica_fetch_response_max_bytes);
  add_concern(all, lagging_replicas, brokers, &Broker::replica_selector_class);
}

void add_quorum_concerns(std::vector<Concern>& all, const std::vector<model::QuorumSettings>& quorum) {
  using enum Concern;
  using Quorum = model::QuorumSettings;
  add_concern(all, lost_controllers, quorum, &Quorum::controller_quorum_append_linger,
              &Quorum::controller_quorum_fetch_timeout, &Quorum::controller_quorum_election_timeout,
              &Quorum::controller_quorum_election_backoff_max, &Quorum::controller_quorum_request_timeout,
              &Quorum::controller_quorum_retry_backoff);
  add_concern(all, lost_controllers, quorum, &Quorum::initial_broker_registration_timeout);
  add_concern(all, restarts, quorum, &Quorum::metadata_max_retention_bytes);
}

}  // namespace

std::vector<Concern> concerns_of(const model::ClusterConfig& config) {
  using enum Concern;
  using Producer = model::ProducerConfig;
  using Consumer = model::ConsumerConfig;
  std::vector<Concern> all;
  add_broker_concerns(all, config.brokers);
  if (config.is_kraft()) add_quorum_concerns(all, {config.quorum});
  add_concern(all, lost_isr, config.topics, &model::TopicConfig::unclean_leader_election_enable);
  add_concern(all, lost_requests, config.producers, &Producer::max_in_flight, &Producer::buffer_memory,
              &Producer::buffer_records);
  add_concern(all, lost_requests, config.consumers, &Consumer::group_instance_id, &Consumer::enable_auto_commit);
  const auto needs_three = [](const model::TopicConfig& topic) { return topic.min_insync_replicas > 2; };
  if (model::has_any(config.topics, needs_three)) all.push_back(lagging_replicas);
  const auto never_resets = [](const Consumer& one) { return one.auto_offset_reset == model::OffsetReset::none; };
  if (model::has_any(config.consumers, never_resets)) all.push_back(lost_isr);
  return all;
}

}  // namespace sim
