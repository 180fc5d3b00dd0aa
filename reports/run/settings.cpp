#include "reports/run/settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <concepts>
#include <iterator>
#include <map>
#include <type_traits>
#include <utility>

#include "model/client/libraries.h"
#include "model/data/sizes.h"
#include "model/rules/rules.h"
#include "reports/run/session_words.h"
#include "reports/text/words.h"

namespace reports {
namespace {

std::string key_of(std::string_view field, bool is_duration) {
  std::string key(field);
  std::replace(key.begin(), key.end(), '_', '.');
  if (field == "retry_backoff_max" || field == "reconnect_backoff_max") return key + ".ms";
  if (field == "max_in_flight") return "max.in.flight.requests.per.connection";
  if (field == "metadata_max_age") return "metadata.max.age.ms";
  if (field == "leader_imbalance_check_interval") return key + ".seconds";
  return is_duration ? key + ".ms" : key;
}

std::string value_text(std::string_view field, model::Duration d) {
  return std::to_string(d.us / (field == "leader_imbalance_check_interval" ? 1'000'000 : 1'000));
}
std::string value_text(std::string_view, bool truth) { return truth ? "true" : "false"; }
std::string value_text(std::string_view field, std::integral auto number) {
  const bool may_inherit = field.find("flush") != std::string_view::npos || field == "max_message_bytes";
  return may_inherit && std::cmp_less(number, 0) ? "not set" : std::to_string(number);
}
std::string value_text(std::string_view, model::Acks acks) {
  return acks == model::Acks::all ? "all" : std::to_string(static_cast<int>(acks));
}

std::string value_text(std::string_view, model::ReplicaSelector selector) {
  return selector == model::ReplicaSelector::leader ? "LeaderSelector" : "RackAwareReplicaSelector";
}
std::string value_text(std::string_view, model::OffsetReset reset) {
  if (reset == model::OffsetReset::none) return "none";
  return reset == model::OffsetReset::earliest ? "earliest" : "latest";
}

std::string value_text(std::string_view, model::RecoveryStrategy strategy) {
  return strategy == model::RecoveryStrategy::none ? "none" : "rebootstrap";
}

// False for members of the model that are no settings of Kafka or its Java clients.
bool is_kafka_setting(std::string_view field) {
  return field != "name" && field != "topic" && field != "interval" && field != "count" && field != "batch_records" &&
         field != "metadata_record_bytes" && field != "first_metadata_max" && field != "group_join" &&
         field != "record_bytes" && field != "burst" && field != "ack_timeout" && field != "buffer_records" &&
         field != "subscribes" && field != "fetch_error_backoff" && field != "api_version_request_timeout";
}

template <typename T>
std::vector<Setting> rows_of(const T& settings) {
  std::vector<Setting> rows;
  model::for_each_field(settings, [&](std::string_view field, const auto& held) {
    using Held = std::decay_t<decltype(held)>;
    if constexpr (!std::is_same_v<Held, model::TopicId> && requires { value_text(field, held); }) {
      if (!is_kafka_setting(field)) return;
      rows.push_back({key_of(field, std::is_same_v<Held, model::Duration>), value_text(field, held)});
    }
  });
  return rows;
}

// Gives the rows of a Java client the keys of librdkafka, and appends those that only librdkafka has.
std::vector<Setting> librdkafka_rows(std::vector<Setting> rows, const std::vector<Setting>& own) {
  std::erase_if(rows, [](const Setting& row) {
    return row.key == "buffer.memory" || row.key == "max.block.ms" ||
           row.key == "socket.connection.setup.timeout.max.ms";
  });
  for (Setting& row : rows) {
    if (row.key == "request.timeout.ms") row.key = "socket.timeout.ms";
    if (row.key == "metadata.max.age.ms") row.key = "topic.metadata.refresh.interval.ms";
    if (row.key == "max.request.size") row.key = "message.max.bytes";
    if (row.key == "fetch.max.wait.ms") row.key = "fetch.wait.max.ms";
  }
  rows.insert(rows.end(), own.begin(), own.end());
  return rows;
}

// What a process of that version has by default.
model::Profile defaults_of(const std::string& version) {
  const model::Profile* profile = model::nearest_profile(version);
  return profile != nullptr ? *profile : model::Profile{};
}

std::vector<std::string> differences(const std::vector<Setting>& now, const std::vector<Setting>& usual) {
  std::vector<std::string> changed;
  for (std::size_t i = 0; i < now.size(); ++i) {
    if (now[i].value != usual[i].value) changed.push_back(now[i].key + "=" + now[i].value);
  }
  return changed;
}

// "20/s"; also where the interval is the nearest whole number of microseconds, as with 3/s.
std::string rate_text(model::Duration interval) {
  constexpr std::int64_t kSecond = 1'000'000;
  const std::int64_t rate = interval.us > 0 ? (kSecond + interval.us / 2) / interval.us : 0;
  if (rate > 0 && kSecond / rate == interval.us) return fmt::format("{}/s", rate);
  return "one every " + short_seconds(interval);
}

// The client of that name.
model::NodeId named(const sim::Plan& plan, std::string_view name) {
  for (std::size_t node = 0; node < plan.config.node_count(); ++node) {
    const auto id = static_cast<model::NodeId>(node);
    const bool is_client = plan.config.is_producer(id) || plan.config.is_consumer(id);
    if (is_client && plan.config.name_of(id) == name) return id;
  }
  return model::kNoNode;
}

// Of a client with a version of its own.
std::string version_text(const sim::Plan& plan, model::NodeId client) {
  const std::string& version = sim::version_of(plan, client);
  return version == plan.version ? "" : ", Kafka " + version;
}

// What brokers or topics have. What many of them have is said once, with their number.
class Owners {
 public:
  void add(std::string owner, std::string text) {
    ++counts_[text];
    rows_.emplace_back(std::move(owner), std::move(text));
  }
  // What so many have as `all` says stands without an owner.
  void append_to(std::vector<std::string>& texts, std::string_view noun, std::size_t all) {
    constexpr std::size_t kNamedMax = 6;
    for (const auto& [owner, text] : rows_) {
      std::size_t& count = counts_[text];
      if (count == 0) continue;
      if (count != all && count <= kNamedMax) {
        texts.push_back(owner + " " + text);
        continue;
      }
      texts.push_back(count == all ? text : counted(static_cast<std::int64_t>(count), noun) + " " + text);
      count = 0;
    }
  }

 private:
  std::vector<std::pair<std::string, std::string>> rows_;
  std::map<std::string, std::size_t> counts_;
};

}  // namespace

std::vector<Setting> settings_of(const model::BrokerSettings& settings) { return rows_of(settings); }
std::vector<Setting> settings_of(const model::ProducerConfig& producer) {
  if (producer.library == model::Library::java) return rows_of(producer);
  return librdkafka_rows(
      rows_of(producer),
      {{"request.timeout.ms", value_text("", producer.ack_timeout)},
       {"api.version.request.timeout.ms", value_text("", producer.api_version_request_timeout)},
       {"queue.buffering.max.messages", std::to_string(producer.buffer_records)},
       {"queue.buffering.max.kbytes", std::to_string(producer.buffer_memory / 1'024)},
       {"partitioner", std::string(model::kKeyHashNames.at(static_cast<std::size_t>(producer.key_hash)))}});
}
std::vector<Setting> settings_of(const model::ConsumerConfig& consumer) {
  std::vector<Setting> rows = rows_of(consumer);
  rows.push_back({"group.id", consumer.group_id.empty() ? "none" : consumer.group_id});
  rows.push_back({"group.instance.id", consumer.group_instance_id.empty() ? "none" : consumer.group_instance_id});
  if (consumer.library == model::Library::java) return rows;
  return librdkafka_rows(rows,
                         {{"fetch.error.backoff.ms", value_text("", consumer.fetch_error_backoff)},
                          {"api.version.request.timeout.ms", value_text("", consumer.api_version_request_timeout)}});
}
std::vector<Setting> settings_of(const model::QuorumSettings& settings) { return rows_of(settings); }

std::vector<Setting> settings_of(const model::TopicConfig& topic) {
  const auto list = [](const std::string& replicas) { return replicas.empty() ? "none" : replicas; };
  return {{"min.insync.replicas", std::to_string(topic.min_insync_replicas)},
          {"unclean.leader.election.enable", value_text("", topic.unclean_leader_election_enable)},
          {"leader.replication.throttled.replicas", list(topic.leader_replication_throttled_replicas)},
          {"follower.replication.throttled.replicas", list(topic.follower_replication_throttled_replicas)},
          {"flush.messages", value_text("flush_messages", topic.flush_messages)},
          {"flush.ms", value_text("flush_ms", topic.flush_ms)},
          {"max.message.bytes", value_text("max_message_bytes", topic.max_message_bytes)}};
}

std::vector<std::string> changed_settings(const sim::Plan& plan) {
  const model::Profile defaults = defaults_of(plan.version);
  const std::vector<Setting> usual = settings_of(defaults.broker);
  Owners brokers, topics;
  for (std::size_t id = 1; id <= plan.config.brokers.size(); ++id) {
    for (std::string& text : differences(settings_of(plan.config.brokers[id - 1]), usual)) {
      if (plan.config.is_kraft() && text.starts_with("zookeeper.")) continue;
      brokers.add(plan.config.name_of(model::node_id(id)), std::move(text));
    }
  }
  const model::BrokerSettings& first = plan.config.brokers.empty() ? defaults.broker : plan.config.brokers.front();
  model::TopicConfig inherited;
  inherited.min_insync_replicas = first.min_insync_replicas;
  inherited.unclean_leader_election_enable = first.unclean_leader_election_enable;
  for (const model::TopicConfig& topic : plan.config.topics) {
    for (std::string& text : differences(settings_of(topic), settings_of(inherited)))
      topics.add(topic.name, std::move(text));
  }
  std::vector<std::string> changed;
  brokers.append_to(changed, "broker", plan.config.brokers.size());
  topics.append_to(changed, "topic", 0);
  if (plan.config.is_kraft()) {
    const std::vector<Setting> quorum = settings_of(defaults.quorum);
    for (std::string& text : differences(settings_of(plan.config.quorum), quorum)) changed.push_back(std::move(text));
    return changed;
  }
  if (plan.config.zookeeper_tick != model::ClusterConfig{}.zookeeper_tick) {
    changed.push_back(fmt::format("zookeeper tickTime={}", plan.config.zookeeper_tick.us / 1000));
  }
  return changed;
}

std::vector<std::string> data_texts(const sim::Plan& plan) {
  std::vector<std::string> texts;
  for (const auto& [name, which] :
       {std::pair{"network", &sim::Bandwidth::network}, std::pair{"disk", &sim::Bandwidth::disk}}) {
    Owners by_rate;
    for (std::size_t id = 0; id < plan.links.bandwidths.size(); ++id) {
      const std::int64_t rate = plan.links.bandwidths[id].*which;
      if (rate > 0)
        by_rate.add(plan.config.name_of(model::node_id(id)), fmt::format("{} {}/s", name, model::bytes_text(rate)));
    }
    by_rate.append_to(texts, "broker", plan.config.brokers.size());
  }
  if (plan.config.startup.log_recovery.us > 0)
    texts.push_back("log recovery takes " + short_seconds(plan.config.startup.log_recovery));
  Owners by_size;
  for (const model::TopicConfig& topic : plan.config.topics) {
    if (topic.held_records > 0)
      by_size.add(topic.name, model::bytes_text(topic.held_records * topic.record_bytes) + " a partition");
  }
  by_size.append_to(texts, "topic", plan.config.topics.size());
  return texts;
}

std::string destination_text(const model::ClusterConfig& config, const model::ProducerConfig& producer) {
  const std::string& topic = config.topics[model::index(producer.topic)].name;
  if (!producer.keys.empty()) return topic + " by " + counted(static_cast<std::int64_t>(producer.keys.size()), "key");
  return producer.partitions.empty() ? topic : fmt::format("{}-{}", topic, producer.partitions.front());
}

std::string producer_text(const sim::Plan& plan, const model::ProducerConfig& producer) {
  const model::NodeId id = named(plan, producer.name);
  if (plan.config.is_real(id)) return real_client_text(plan, id);
  std::string text = fmt::format("{} → {}, acks={}", producer.name, destination_text(plan.config, producer),
                                 value_text("", producer.acks));
  const std::int64_t bytes = std::int64_t{producer.burst} * producer.record_bytes;
  text += ", " + (producer.burst == 1 ? rate_text(producer.interval)
                                      : model::bytes_text(bytes * 1'000'000 / producer.interval.us) + "/s");
  text += ", " + counted(producer.count, "record");
  if (producer.record_bytes > 0) text += " of " + model::bytes_text(producer.record_bytes);
  const bool is_java = producer.library == model::Library::java;
  text += is_java ? version_text(plan, id) : ", librdkafka";
  model::ProducerConfig defaults =
      is_java ? defaults_of(sim::version_of(plan, id)).producer : model::librdkafka::producer_defaults();
  defaults.acks = producer.acks;
  for (const std::string& changed : differences(settings_of(producer), settings_of(defaults))) text += ", " + changed;
  return text;
}

std::string consumer_text(const sim::Plan& plan, const model::ConsumerConfig& consumer) {
  std::string text = fmt::format("{} ← {}", consumer.name, plan.config.topics[model::index(consumer.topic)].name);
  const model::NodeId id = named(plan, consumer.name);
  if (plan.config.is_real(id)) return real_client_text(plan, id);
  const bool is_java = consumer.library == model::Library::java;
  text += is_java ? version_text(plan, id) : ", librdkafka";
  if (consumer.subscribes) text += ", subscribes";
  if (!consumer.client_rack.empty()) text += ", client.rack=" + consumer.client_rack;
  const std::vector<Setting> usual =
      settings_of(is_java ? defaults_of(sim::version_of(plan, id)).consumer : model::librdkafka::consumer_defaults());
  for (const std::string& changed : differences(settings_of(consumer), usual)) {
    text += ", " + changed;
  }
  return text;
}

std::vector<std::string> setting_notes(const sim::Plan& plan) {
  std::vector<std::string> lines = plan.notes.sentences;
  if (const auto& quorum = plan.config.quorum;
      plan.config.is_kraft() && quorum.broker_heartbeat_interval >= quorum.broker_session_timeout)
    lines.push_back(fmt::format(
        "broker.heartbeat.interval.ms={} is not below broker.session.timeout.ms={}, so healthy brokers are fenced",
        quorum.broker_heartbeat_interval.us / 1'000, quorum.broker_session_timeout.us / 1'000));
  return lines;
}

std::vector<std::string> note_lines(const sim::Plan& plan) {
  std::vector<std::string> lines;
  lines.reserve(plan.origins.not_understood.size());
  for (const std::string& sentence : plan.origins.not_understood) lines.push_back("Not understood: " + sentence);
  // The title of a sample says which partitions have no clients, or do not exist. An answer has no title.
  if (plan.origins.samples_clients && !plan.title.empty() && !plan.title.ends_with("every topic"))
    lines.push_back(plan.title);
  std::ranges::move(setting_notes(plan), std::back_inserter(lines));
  if (const auto& dropped = plan.notes.dropped_expectations; !dropped.empty())
    lines.push_back(fmt::format("{} dropped in {} mode: {}", counted(std::ssize(dropped), "expectation"), plan.mode,
                                joined(dropped, "; ")));
  return lines;
}

std::string unplaced_text(const sim::Plan& plan) {
  const model::ClusterConfig& config = plan.config;
  if (config.racks.empty()) return "";
  std::vector<model::NodeId> servers;
  if (!config.is_kraft()) servers.push_back(model::kZooKeeper);
  for (std::int32_t number = 1; number <= config.controllers; ++number) servers.push_back(config.controller(number));
  std::erase_if(servers, [&](model::NodeId server) { return !plan.place_of(server).empty(); });
  return servers.empty() ? "" : "no rack's failure hits " + names_of(servers, config);
}

std::string timeouts_text(const sim::Plan& plan) {
  const model::ClusterConfig& config = plan.config;
  if (!config.is_kraft())
    return fmt::format("zookeeper.session.timeout.ms={}", config.brokers.front().zookeeper_session_timeout.us / 1'000);
  return fmt::format("broker.session.timeout.ms={} and controller.quorum.fetch.timeout.ms={}",
                     config.quorum.broker_session_timeout.us / 1'000,
                     config.quorum.controller_quorum_fetch_timeout.us / 1'000);
}

}  // namespace reports
