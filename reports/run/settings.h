// Kafka's settings under Kafka's own keys, and which of them a plan changes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/config.h"
#include "sim/kernel/plan.h"

namespace reports {

struct Setting {
  std::string key;    // "replica.lag.time.max.ms"
  std::string value;  // in the unit of the key
};
// In the order of the type's fields.
std::vector<Setting> settings_of(const model::BrokerSettings& settings);
std::vector<Setting> settings_of(const model::TopicConfig& topic);
std::vector<Setting> settings_of(const model::ProducerConfig& producer);
std::vector<Setting> settings_of(const model::ConsumerConfig& consumer);
std::vector<Setting> settings_of(const model::QuorumSettings& settings);

// What differs from the defaults of the plan's version, in words: "zookeeper.session.timeout.ms=6000",
// "b2 replica.lag.time.max.ms=500", "t min.insync.replicas=2".
std::vector<std::string> changed_settings(const sim::Plan& plan);

// "p1 → t, acks=all, 20/s, 500 records", then what differs from the version's defaults.
std::string producer_text(const sim::Plan& plan, const model::ProducerConfig& producer);

// "tokyo ← t", then what differs from the defaults.
std::string consumer_text(const sim::Plan& plan, const model::ConsumerConfig& consumer);

// The timeouts with which the plan's mode notices a failure: "zookeeper.session.timeout.ms=18000".
std::string timeouts_text(const sim::Plan& plan);
// "network 125 MB/s", "t 20 GB a partition"
std::vector<std::string> data_texts(const sim::Plan& plan);
// "t", "t-3", "t by 100 keys"
std::string destination_text(const model::ClusterConfig& config, const model::ProducerConfig& producer);

// Returns the sentences of Plan::notes, and a warning of settings that contradict each other.
std::vector<std::string> setting_notes(const sim::Plan& plan);
// Returns those notes, the inputs that were not understood, and one line that names the dropped expectations.
std::vector<std::string> note_lines(const sim::Plan& plan);
// Says which controllers, or ZooKeeper, are in no rack although the brokers are. May be empty.
std::string unplaced_text(const sim::Plan& plan);

}  // namespace reports
