// What an audit must know about a cluster's files besides the scenario that was made from them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tools/audit/search/finding.h"

namespace scenarios {

struct TopicOrigins {
  sim::Origin settings{};
  sim::Origin state{};  // its replicas and ISRs
  // Before Kafka 3.0, kafka-topics.sh --zookeeper did not show what a topic inherits from the brokers.
  bool may_inherit_unseen = false;
  bool operator==(const TopicOrigins&) const = default;
};

// Every value is assumed until a reader says otherwise.
struct ValueOrigins {
  sim::Origin placement{};                    // which brokers exist, and their racks
  sim::Origin default_min_insync_replicas{};  // the one value that all brokers apply to topics without their own
  sim::Origin quorum{};                       // the number of controllers
  std::map<std::string, TopicOrigins> topics{};

  TopicOrigins of(const std::string& topic) const { return topics.contains(topic) ? topics.at(topic) : TopicOrigins{}; }
};

// A dynamic setting that kafka-reassign-partitions.sh --verify deletes (ReassignPartitionsCommand.clearAllThrottles).
struct StandingThrottle {
  std::string topic;  // empty: the setting is the broker's
  std::int32_t broker = 0;
  std::string key, value;
};

inline bool is_throttle(const StandingThrottle& setting) {
  const std::string end = setting.topic.empty() ? ".replication.throttled.rate" : ".replication.throttled.replicas";
  const bool has_key = setting.key == "leader" + end || setting.key == "follower" + end ||
                       setting.key == "replica.alter.log.dirs.io.max.bytes.per.second";
  return has_key && !setting.value.empty() && setting.value.find_first_not_of("0123456789:,*") == std::string::npos;
}

// Replaces a range of bytes by `before`, the new value and `after`. Insertions at one place share their `heading`.
struct ValueEdit {
  std::size_t begin = 0, end = 0;
  std::string before{}, after{}, heading{};
  auto operator<=>(const ValueEdit&) const = default;
};

// These stand beside Kafka's keys in SettingSource.
inline constexpr const char* kReplicasKey = "replicas";
inline constexpr const char* kStorageKey = "storage";
inline constexpr const char* kIsrKey = "Isr";

// Whether a key of Kafka is a timeout, an interval or a producer's number of retries, which also limits how long it
// tries. A flush setting is a matter of durability instead.
inline bool is_timeout(std::string_view key) {
  if (key == "retries" || key == "message.send.max.retries") return true;
  return (key.ends_with(".ms") || key.ends_with(".seconds")) && key.find("flush") == std::string_view::npos;
}

// Where the files set a value that can cause a finding, or where they could set it.
struct SettingSource {
  std::string topic;  // empty: the setting is a server's or a producer's
  std::string key, value;
  sim::SourceLine place;
  std::optional<ValueEdit> edit{};  // nullopt: nobody edits this file, or the line holds more than the setting
  bool is_reported = false;         // by a tool or a log, so the value may be a dynamic setting
};

struct ClusterKnowledge {
  ValueOrigins origins{};
  // Input that can affect replication and that the scenario does not reflect. One sentence each, with what settles it.
  std::vector<std::string> not_understood{};
  bool has_stand_ins = false;  // one of those parts is a server's setting, for which the scenario has another value
  std::set<std::int32_t> unknown_racks{};   // Kafka's ids of the brokers that have a rack which the files do not show
  std::vector<sim::Reassignment> moving{};  // the final replicas of running reassignments
  // Partitions without a leader, such as "orders-1", although the members of their ISRs seem to run. A scenario cannot
  // start in that state.
  std::set<std::string> offline{};
  std::string offline_assumption{};  // what the scenario assumes instead
  bool has_made_up_topic = false, has_made_up_brokers = false;
  bool is_invented = false;  // made-up servers or settings stand in for files that were not understood
  std::vector<StandingThrottle> throttles{};
  std::int32_t default_replicas = 0;  // default.replication.factor; 0: no file has the settings of a broker
  std::vector<SettingSource> sources{};
  std::set<std::string> ignored_settings{};  // "key=value" of those that can hide a harm (sim/run/blind_spots.h)
  bool has_source_code = false;
  bool is_reshaped = false;  // options have changed the cluster, so no command and no patch fits the real one
};

inline constexpr std::string_view kApplicationsNote =
    "Applications are not examined: their code may create other topics or set acks.";

}  // namespace scenarios
