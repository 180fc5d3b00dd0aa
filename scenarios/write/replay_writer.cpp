#include "scenarios/write/replay_writer.h"

#include "scenarios/plan/pins.h"
#include "scenarios/write/writer.h"

namespace scenarios {
namespace {

Value& added_item(Value& object, std::string_view key, std::string_view json) {
  Value& list = member_in(object, key);
  list.kind = Value::Kind::array;
  return list.items.emplace_back(tree_of_json(json));
}

// Without settings: scenario_of() adds those.
void write_layout(const model::ClusterConfig& config, Value& cluster) {
  member_in(cluster, "brokers") = integer_value(std::ssize(config.brokers));
  member_in(cluster, "controllers") = integer_value(config.controllers);
  member_in(cluster, "zookeeper_tick_ms") = integer_value(config.zookeeper_tick.us / 1'000);
  for (std::size_t i = 0; i < config.racks.size(); ++i) {
    if (config.racks[i].empty()) continue;
    Value& broker = member_in(member_in(cluster, "per_broker"), config.name_of(model::node_id(i + 1)));
    member_in(broker, "broker.rack") = string_value(config.racks[i]);
  }
  for (const model::TopicConfig& topic : config.topics) {
    for (const model::Replicas& replicas : topic.assignment) {
      Value& list = added_item(member_in(member_in(cluster, "topics"), topic.name), "partitions", "[]");
      for (const model::NodeId replica : replicas) list.items.push_back(integer_value(config.kafka_id(replica)));
    }
  }
}

// nullopt: it is no whole number.
std::optional<std::int64_t> records_a_second(const model::ProducerConfig& producer) {
  const std::int64_t rate = 1'000'000 / producer.interval.us;
  const bool is_whole = producer.burst == 1 && rate > 0 && rate <= 100'000 && 1'000'000 / rate == producer.interval.us;
  return is_whole ? std::optional(rate) : std::nullopt;
}

void write_client_list(const model::ClusterConfig& config, Value& scenario) {
  const auto add = [&](const char* kind, const auto& client) -> Value& {
    Value& entry = added_item(scenario, "clients", "{}");
    member_in(entry, kind) = string_value(client.name);
    member_in(entry, "topic") = string_value(config.topics[index(client.topic)].name);
    return entry;
  };
  for (const model::ProducerConfig& producer : config.producers) {
    Value& entry = add("producer", producer);
    if (const auto rate = records_a_second(producer))
      member_in(entry, "rate") = string_value(std::to_string(*rate) + "/s");
  }
  for (const model::ConsumerConfig& consumer : config.consumers) add("consumer", consumer);
}

void write_start(const model::ClusterConfig& config, const sim::Start& start, Value& row) {
  member_in(row, "node") = string_value(config.name_of(start.node));
  member_in(row, "at") = time_value({start.at.us});
  if (start.connect) member_in(row, "connect") = time_value(*start.connect);
  if (start.registration) member_in(row, "registration") = time_value(*start.registration);
  if (start.isr_check) member_in(row, "isr_check") = time_value(*start.isr_check);
  if (config.is_producer(start.node)) {
    const model::ProducerConfig& producer = config.producer(start.node);
    if (!records_a_second(producer)) member_in(row, "interval") = time_value(producer.interval);
    if (producer.burst > 1) member_in(row, "burst") = integer_value(producer.burst);
    if (producer.record_bytes > 0) member_in(row, "record_size") = integer_value(producer.record_bytes);
  } else if (config.is_consumer(start.node)) {
    const model::ConsumerConfig& consumer = config.consumer(start.node);
    member_in(row, "group_join") = time_value(consumer.group_join);
    member_in(row, "first_metadata_max") = time_value(consumer.first_metadata_max);
    if (consumer.group_offsets) member_in(row, "group_offsets") = string_value(config.name_of(*consumer.group_offsets));
  }
}

void write_boot(const sim::Plan& plan, Value& pins) {
  member_in(pins, "begins") = time_value({plan.begins.us});
  if (plan.boot_draw != 0) member_in(pins, "boot_draw") = integer_value(static_cast<std::int64_t>(plan.boot_draw));
  for (const StartupPin& pin : kStartupPins) member_in(pins, pin.key) = time_value(plan.config.startup.*pin.member);
  if (!plan.links.bandwidths.empty()) {
    member_in(pins, "network") = string_value(std::to_string(plan.links.bandwidths.front().network) + "B/s");
  }
  for (const sim::Start& start : plan.starts) write_start(plan.config, start, added_item(pins, "starts", "{}"));
}

}  // namespace

Value scenario_of_replay(const sim::Plan& plan, std::string_view rehearsed) {
  // The mode and the version read best at the top.
  Value origin = tree_of_json(rehearsed.empty() ? R"({"cluster": {"mode": "", "version": ""}})" : rehearsed);
  if (rehearsed.empty()) {
    write_layout(plan.config, member_in(origin, "cluster"));
    write_client_list(plan.config, origin);
  }
  write_boot(plan, member_in(origin, "pins"));
  return scenario_of(plan, origin);
}

}  // namespace scenarios
