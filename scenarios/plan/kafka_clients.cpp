#include "scenarios/plan/kafka_clients.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "scenarios/json/decode.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/late_topics.h"
#include "scenarios/plan/plan_reader.h"

namespace scenarios {
namespace {

constexpr auto kCopierKeys =
    std::to_array<std::string_view>({"abort_every", "config", "copier", "from", "note", "rack", "start", "to"});
constexpr auto kTransactionKeys = std::to_array<std::string_view>({"abort_every", "note", "open_for", "records"});
constexpr std::int64_t kPeriodMax = 1'000'000;

// With 1, the client would never commit, or never write a value.
void check_period(const Value& object, std::string_view key, Problems& problems) {
  if (const Value* period = object.find(key))
    read_integer(*period, fmt::format("\"{}\"", key), 2, kPeriodMax, problems);
}

void check_transactions(const Member& member, bool has_id, Problems& problems) {
  const Value& object = member.value;
  refuse_in_model(member, "the model has no transactions", problems);
  if (!has_id)
    problems.error_at_key("conflict", member, "a producer needs a transactional.id for its transactions",
                          R"(add "config": {"transactional.id": "payments"})");
  if (!object.is_object()) {
    problems.error("wrong-type", object, "\"transactions\" is an object, not " + describe(object),
                   R"(write {"records": 3, "abort_every": 4})");
    return;
  }
  check_keys(object, kTransactionKeys, "\"transactions\"", problems);
  if (const Value* records = object.find("records")) read_integer(*records, "\"records\"", 1, kPeriodMax, problems);
  check_period(object, "abort_every", problems);
  if (const Value* open = object.find("open_for")) read_duration(*open, "\"open_for\"", {{0}, kUntilMax}, problems);
}

void read_kafka_producer(const Value& producer, const ClusterParts& parts, KafkaNames& names, Problems& problems) {
  const std::string id = transactional_id_of(&settings_of_client(producer), parts.asked_settings);
  if (!id.empty()) {
    names.transactional_producers.push_back(producer.find("producer")->text);
    names.transactional_ids.insert(id);
  }
  if (const Member* member = producer.find_member("transactions")) check_transactions(*member, !id.empty(), problems);
  const Member* tombstones = producer.find_member("tombstone_every");
  if (tombstones == nullptr) return;
  refuse_in_model(*tombstones, "the model has no tombstones", problems);
  check_period(producer, "tombstone_every", problems);
  if (producer.find("keys") == nullptr)
    problems.error_at_key("conflict", *tombstones, "a tombstone deletes a key, and this producer has no \"keys\"",
                          R"(add "keys": 12)");
}

void check_copier_topics(const Value& copier, const Names& names, Problems& problems) {
  for (const auto& [key, question] : {std::pair("from", "which topic does the copier read?"),
                                      std::pair("to", "which topic does the copier write to?")}) {
    const Value* topic = copier.find(key);
    if (topic == nullptr) {
      problems.error("missing-key", *copier.find(kCopier), question, fmt::format("add \"{}\"", key));
    } else if (const auto name = read_text(*topic, fmt::format("\"{}\"", key), problems)) {
      if (*name != model::kOffsetsTopic) {
        names.find_topic(*name, *topic, problems);
      } else {
        problems.error("bad-value", *topic, "a copier cannot use Kafka's own topic " + *name, "name another topic");
      }
    }
  }
  const Value &from = part_or_null(copier, "from"), &to = part_or_null(copier, "to");
  if (to.is_string() && from.text == to.text)
    problems.error("conflict", to, "the copier would read its own records from " + to.text,
                   R"(give "from" and "to" different topics)");
}

// The checks of a copier rely on these values.
void check_fixed_setting(const Member& setting, Problems& problems) {
  constexpr auto kFixed = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"acks", "all"},
      {"auto.offset.reset", "earliest"},
      {"enable.auto.commit", "false"},
      {"enable.idempotence", "true"},
      {"isolation.level", "read_committed"},
  });
  const std::string text = setting_text(setting.value);
  for (const auto& [key, value] : kFixed) {
    if (setting.key == key && text != value && !(key == "acks" && text == "-1"))
      problems.error("conflict", setting.value, fmt::format("a copier always has {}={}", key, value),
                     "remove the setting");
  }
  if (text.empty() && (setting.key == "group.id" || setting.key == kTransactionalId))
    problems.error("bad-value", setting.value, "a copier needs a " + setting.key,
                   "remove the setting, so that the copier uses its name");
}

// A copier is a consumer and a producer, so it takes the keys of both.
void check_copier_config(const Value& config, Problems& problems) {
  Value of_producer = config, of_consumer = config;
  std::erase_if(of_producer.members, [](const Member& one) { return !is_key_of(KeyOwner::producer, one.key); });
  std::erase_if(of_consumer.members, [](const Member& one) { return is_key_of(KeyOwner::producer, one.key); });
  Problems own(problems.source());
  model::ProducerConfig producer;
  model::ConsumerConfig consumer;
  if (config.is_object()) apply_config(of_producer, producer, own);
  apply_config(of_consumer, consumer, own);
  for (Problem& error : own.finish(true).errors) problems.add(std::move(error));
  for (const Member& setting : config.members) check_fixed_setting(setting, problems);
}

void read_copier(const Value& copier, sim::Plan& plan, KafkaNames& names, Problems& problems) {
  const Member& named = *copier.find_member(kCopier);
  refuse_in_model(named, "the model has no transactions, so it has no copier", problems);
  check_keys(copier, kCopierKeys, "a copier", problems);
  const std::string name = read_client_name(named.value, "a copier's name", plan.config, problems);
  if (std::ranges::contains(plan.external_clients, name) || name == kApplicationKey)
    problems.error("bad-name", named.value, "\"" + name + "\" is already a node", "choose another name");
  if (plan.external_clients.size() >= kConsumersMax) {
    problems.error("out-of-range", named.value, fmt::format("at most {} copiers", kConsumersMax));
    return;
  }
  plan.external_clients.push_back(name);
  names.groups_of_copiers.insert(id_of_copier(copier, "group.id"));
  names.transactional_ids.insert(id_of_copier(copier, kTransactionalId));
  check_copier_topics(copier, Names(plan.config), problems);
  check_period(copier, "abort_every", problems);
  if (const Value* start = copier.find("start")) read_duration(*start, "\"start\"", {{0}, {plan.until.us}}, problems);
  if (const Value* config = copier.find("config")) check_copier_config(*config, problems);
}

}  // namespace

bool has_copiers(const sim::Plan& plan) {
  return model::has_any(plan.external_clients, [](const std::string& name) { return name != kApplicationKey; });
}

std::span<const std::string_view> copier_keys() { return kCopierKeys; }

const Value& settings_of_client(const Value& client) { return part_or_null(client, "config"); }

std::string id_of_copier(const Value& copier, std::string_view key) {
  const Value* written = settings_of_client(copier).find(key);
  return written != nullptr ? setting_text(*written) : part_or_null(copier, kCopier).text;
}

std::string transactional_id_of(const Value* config, const std::vector<std::string>& settings) {
  return last_value_in(settings, kTransactionalId)
      .value_or(last_value_in(settings, "producer.transactional.id")
                    .value_or(config == nullptr ? "" : part_or_null(*config, kTransactionalId).text));
}

void read_kafka_clients(const Value& clients, const ClusterParts& parts, sim::Plan& plan, KafkaNames& names,
                        Problems& problems) {
  for (const Value& client : clients.items) {
    if (is_copier(client)) {
      read_copier(client, plan, names, problems);
    } else if (client.find("producer") != nullptr) {
      read_kafka_producer(client, parts, names, problems);
    }
  }
}

}  // namespace scenarios
