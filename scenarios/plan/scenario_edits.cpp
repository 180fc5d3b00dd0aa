#include "scenarios/plan/scenario_edits.h"

#include <fmt/format.h>
#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "scenarios/json/decode.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/file_clients.h"
#include "scenarios/plan/kafka_clients.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/layout_edits.h"
#include "scenarios/plan/plan_builder.h"
#include "scenarios/plan/plan_reader.h"
#include "sim/kernel/session.h"

namespace scenarios {
namespace {

constexpr std::int64_t kDefaultBrokers = 3, kLargestCount = 1'000'000;

Value typed_value(const std::string& text) {
  Value value;
  const auto number = whole_number<std::int64_t>(text);
  value.kind = number ? Value::Kind::integer : Value::Kind::string;
  value.integer = number.value_or(0);
  value.number = static_cast<double>(value.integer);
  value.text = number ? std::to_string(*number) : text;
  return without_place(std::move(value));
}

Value typed_words(const std::string& words) {
  Value value = typed_value(words);
  value.kind = Value::Kind::string;
  return value;
}

std::int64_t count_or(const std::string& text, std::int64_t otherwise) {
  return std::clamp<std::int64_t>(whole_number<std::int64_t>(text).value_or(otherwise), 1, kLargestCount);
}

void edit_topics(const ScenarioEdits& edits, Value& cluster, Problems& problems) {
  if (edits.partitions.empty() && edits.replicas.empty()) return;
  const std::string option = edits.partitions.empty() ? "--replicas" : "--partitions";
  Value& topics = member_in(cluster, "topics");
  if (topics.members.empty()) problems.error("conflict", cluster, option + " needs a topic, and the scenario has none");
  for (Member& topic : topics.members) {
    if (topic.value.is_integer())
      topic.value = without_place(tree_of_json(R"({"partitions": )" + topic.value.text + "}"));
    const Value* partitions = topic.value.find("partitions");
    if (partitions == nullptr) continue;
    if (!partitions->is_array()) {
      if (!edits.partitions.empty()) member_in(topic.value, "partitions") = typed_value(edits.partitions);
      if (!edits.replicas.empty()) member_in(topic.value, "replicas") = typed_value(edits.replicas);
    } else if (!edits.partitions.empty()) {
      problems.error("conflict", *partitions,
                     "--partitions conflicts with the replicas that the file lists for " + topic.key,
                     R"(write numbers instead: "partitions": 3, "replicas": 3)");
    }
  }
  if (!edits.replicas.empty()) resize_listed_replicas(typed_value(edits.replicas), cluster, problems);
}

void edit_controllers(const ScenarioEdits& edits, Value& cluster, Problems& problems) {
  const Value *known = cluster.find("controllers"), *brokers = cluster.find("brokers");
  const bool was_combined = known != nullptr && std::ranges::any_of(known->items, &Value::is_string);
  if (!edits.is_combined && !was_combined) {
    return resize_controllers_in(typed_value(edits.controllers), cluster);
  }
  const auto size_of = [](const Value* servers) {
    if (servers == nullptr) return kDefaultBrokers;
    return servers->is_array() ? std::int64_t{std::ssize(servers->items)}
                               : std::clamp<std::int64_t>(servers->integer, 1, kBrokersMax);
  };
  const std::int64_t count =
      edits.controllers.empty()
          ? std::min(size_of(known), size_of(brokers))
          : read_integer(typed_value(edits.controllers), "--controllers", 1, kBrokersMax, problems).value_or(1);
  if (count > size_of(brokers))
    return problems.error("conflict", typed_value(edits.controllers),
                          "combined nodes need a broker for each controller", "add --brokers " + std::to_string(count));
  Value names = without_place(tree_of_json("[]"));
  for (std::size_t i = 0; std::cmp_less(i, count); ++i)
    names.items.push_back(typed_value(
        "b" + (brokers != nullptr && brokers->is_array() ? brokers->items[i].text : std::to_string(i + 1))));
  member_in(cluster, "controllers") = std::move(names);
}

std::vector<std::string> rack_names(const Value& cluster) {
  std::vector<std::string> names;
  if (cluster.find("racks") == nullptr) return names;
  for (const Member& rack : cluster.find("racks")->members) {
    if (rack.value.is_array()) names.push_back(rack.key);
  }
  return names;
}

void edit_latency(const std::string& takes, Value& cluster, Problems& problems) {
  constexpr std::size_t kMostRacks = 26;
  const std::vector<std::string> racks = rack_names(cluster);
  if (racks.size() < 2 || racks.size() > kMostRacks)
    return problems.error("conflict", typed_value(takes), "--latency needs 2 to 26 racks", "add --racks 3");
  if (!read_duration(typed_value(takes), "--latency", {{1}, kUntilMax}, problems)) return;
  Value rows = tree_of_json("[]");
  for (std::size_t a = 0; a < racks.size(); ++a) {
    for (std::size_t b = a + 1; b < racks.size(); ++b)
      rows.items.push_back(tree_of_json(R"({"between": [)" + json_string(racks[a]) + ", " + json_string(racks[b]) +
                                        R"(], "takes": )" + json_string(takes) + "}"));
  }
  member_in(cluster, "latency") = without_place(std::move(rows));
}

void edit_servers(const ScenarioEdits& edits, Value& cluster, Problems& problems) {
  if (!edits.brokers.empty()) resize_brokers_in(typed_value(edits.brokers), cluster, problems);
  const bool is_kraft = cluster.find("mode") != nullptr && cluster.find("mode")->text == "kraft";
  if (is_kraft && (edits.is_combined || !edits.controllers.empty())) edit_controllers(edits, cluster, problems);
  if (!edits.racks.empty()) resize_racks_in(typed_value(edits.racks), cluster, problems);
  if (!edits.latency.empty()) edit_latency(edits.latency, cluster, problems);
}

Value& list_in(Value& root, std::string_view key) {
  if (root.find(key) == nullptr) member_in(root, key).kind = Value::Kind::array;
  return member_in(root, key);
}

void edit_rate(const ScenarioEdits& edits, Value& root, Problems& problems) {
  const bool is_fraction =
      edits.rate.find('.') != std::string::npos && edits.rate.find_first_not_of("0123456789.") == std::string::npos;
  const std::string rate = edits.rate + (is_fraction ? "/s" : "");
  bool has_producer = false;
  for (Value& client : list_in(root, "clients").items) {
    if (client.find("producer") == nullptr) continue;
    has_producer = true;
    member_in(client, "rate") = typed_value(rate);
  }
  if (!has_producer)
    problems.error(
        "conflict", typed_value(rate), "--rate needs a producer, and the scenario has none",
        edits.needs_application ? "--client replaces the default clients, and your program sets its own rate" : "");
}

void edit_library(const std::string& library, Value& root, Problems& problems) {
  std::vector<Value>& clients = list_in(root, "clients").items;
  if (clients.empty())
    problems.error("conflict", typed_value(library), "--library needs a simulated client, and the scenario has none");
  if (library != "java" && library != "librdkafka")
    return problems.error("bad-value", typed_value(library), "--library is java or librdkafka",
                          "\"fencepost serve\" runs other libraries");
  for (Value& client : clients) {
    if (client.is_object() && !is_copier(client)) member_in(client, "library") = typed_value(library);
  }
}

void edit_client_version(const std::string& version, Value& root, Problems& problems) {
  bool has_java = false;
  for (Value& client : list_in(root, "clients").items) {
    if (!client.is_object() || is_copier(client) || part_or_null(client, "library").text == "librdkafka") continue;
    has_java = true;
    member_in(client, "version") = without_place(tree_of_json(json_string(version)));
  }
  if (!has_java)
    problems.error("conflict", typed_value(version),
                   "--client-version needs a simulated Java client, and the scenario has none");
}

// The consumer app becomes app1, app2, ...
void add_members(Value member, std::int64_t count, std::vector<Value>& clients) {
  std::string stem = member.find("consumer")->text;
  stem.resize(stem.find_last_not_of("0123456789") + 1);
  member_in(member, "subscribe") = without_place(tree_of_json("true"));
  Value& config = member_in(member, "config");
  if (config.find("group.id") == nullptr) member_in(config, "group.id") = typed_value(stem);
  std::erase_if(clients, [&](const Value& other) {
    const Value* group = part_or_null(other, "config").find("group.id");
    return other.find("subscribe") != nullptr && other.find(kClientFile) == nullptr && group != nullptr &&
           group->text == member_in(config, "group.id").text;
  });
  for (std::int64_t i = 1; i <= count; ++i) {
    const Value name = typed_value(stem + std::to_string(i));
    member_in(member, "consumer") = name;
    if (config.find("group.instance.id") != nullptr) member_in(config, "group.instance.id") = name;
    clients.push_back(member);
  }
}

// Each consumer's file gets the members on each of its topics. Without such files, the members replace the first
// consumer and the other subscribers of its group.
void edit_consumers(const std::string& text, Value& root, Problems& problems) {
  const auto count = read_integer(typed_value(text), "--consumers", 1, kConsumersMax, problems);
  if (!count) return;
  std::vector<Value>& clients = list_in(root, "clients").items;
  const auto is_consumer = [](const Value& one) { return one.find("consumer") != nullptr; };
  const auto has_file = [&](const Value& one) { return is_consumer(one) && one.find(kClientFile) != nullptr; };
  std::vector<Value> originals;
  std::set<std::pair<std::string, std::string>> seen;
  for (const Value& client : clients) {
    if (has_file(client) && seen.emplace(client.find(kClientFile)->text, part_or_null(client, "topic").text).second)
      originals.push_back(client);
  }
  std::erase_if(clients, has_file);
  const auto first = std::ranges::find_if(clients, is_consumer);
  if (originals.empty() && first != clients.end()) {
    originals.push_back(*first);
    clients.erase(first);
  } else if (originals.empty()) {
    originals.push_back(
        without_place(tree_of_json(R"({"consumer": "app", "config": {"auto.offset.reset": "earliest"}})")));
  }
  for (Value& original : originals) add_members(std::move(original), *count, clients);
}

void declare_topic(const std::string& words, const ScenarioEdits& edits, bool is_default, std::int64_t usual_replicas,
                   Value& topics, Problems& problems) {
  std::array<std::string, 3> parts{"", edits.partitions.empty() ? "3" : edits.partitions,
                                   edits.replicas.empty() ? std::to_string(usual_replicas) : edits.replicas};
  for (std::size_t i = 0, at = 0; at <= words.size(); ++i) {
    parts.at(i) = words.substr(at, i + 1 == parts.size() ? std::string::npos : words.find(':', at) - at);
    at += parts.at(i).size() + 1;
  }
  if (!whole_number<std::int64_t>(parts[1]) || !whole_number<std::int64_t>(parts[2]))
    return problems.error("out-of-range", typed_value(words),
                          "--topic takes a name and numbers of partitions and replicas, as in orders:6:3");
  if (topics.find(parts[0]) != nullptr)
    return problems.error("conflict", typed_value(words), "--topic " + parts[0] + " is declared already");
  const bool has_spare = is_default && count_or(parts[2], 1) > 2;
  Value& topic = member_in(topics, parts[0]) =
      without_place(tree_of_json(has_spare ? R"({"config": {"min.insync.replicas": 2}})" : "{}"));
  topics.members.back().key_at = topic.at;
  member_in(topic, "partitions") = typed_value(parts[1]);
  member_in(topic, "replicas") = typed_value(parts[2]);
}

std::int64_t usual_replicas_of(const Value& cluster) {
  const Value* brokers = cluster.find("brokers");
  if (brokers == nullptr) return kDefaultBrokers;
  return std::clamp<std::int64_t>(brokers->is_array() ? std::ssize(brokers->items) : brokers->integer, 1,
                                  kDefaultBrokers);
}

void declare_topics(const std::vector<std::string>& topics, const std::string& feed_topic, const ScenarioEdits& edits,
                    bool is_default, Value& cluster, Problems& problems) {
  const std::int64_t replicas = usual_replicas_of(cluster);
  if (is_default && (!topics.empty() || edits.omits_default_topic)) erase_member(cluster, "topics");
  for (const std::string& words : topics)
    declare_topic(words, edits, is_default, replicas, member_in(cluster, "topics"), problems);
  if (!feed_topic.empty() && member_in(cluster, "topics").find(feed_topic) == nullptr)
    declare_topic(feed_topic, edits, is_default, replicas, member_in(cluster, "topics"), problems);
}

}  // namespace

void apply_edits(const ScenarioEdits& edits, Value& root, Problems& problems) {
  const Value* cluster = root.find("cluster");
  if (!edits.any() || cluster == nullptr || !cluster->is_object()) return;
  erase_member(root, "lesson");  // its answers belong to another run
  edit_servers(edits, member_in(root, "cluster"), problems);
  edit_topics(edits, member_in(root, "cluster"), problems);
  declare_topics(edits.topics, edits.feed_topic, edits, edits.has_default_cluster, member_in(root, "cluster"),
                 problems);
  if (!edits.rate.empty()) edit_rate(edits, root, problems);
  if (!edits.consumers.empty()) edit_consumers(edits.consumers, root, problems);
  if (!edits.library.empty()) edit_library(edits.library, root, problems);
  if (!edits.client_version.empty()) edit_client_version(edits.client_version, root, problems);
  if (!edits.until.empty()) member_in(root, "until") = typed_value(edits.until);
  if (edits.needs_application && (root.find(kOnKafka) == nullptr || root.find(kOnKafka)->is_object()))
    member_in(member_in(root, kOnKafka), kApplicationKey) = without_place(tree_of_json("true"));
  for (const JsonEdit& edit : edits.of_remedy) apply_json_edit(edit, root);
}

std::string place_unplaced_clients(const std::string& client_rack, Value& root) {
  const std::vector<std::string> racks = rack_names(member_in(root, "cluster"));
  std::string note;
  for (Value& client : list_in(root, "clients").items) {
    const Value* config = client.find("config");
    if (racks.empty() || !client.is_object() || client.find("rack") != nullptr) continue;
    const bool is_consumer = client.find("consumer") != nullptr;
    if (is_consumer && !client_rack.empty()) {
      member_in(client, "rack") = without_place(tree_of_json(json_string(client_rack)));
    } else if (!is_consumer || config == nullptr || config->find("client.rack") == nullptr) {
      member_in(client, "rack") = without_place(tree_of_json(json_string(racks.front())));
      note = "--latency puts the clients that have no rack into rack " + racks.front();
    }
  }
  return note;
}

void apply_served_edits(const ServedEdits& served, const ScenarioEdits& edits, Value& root, Problems& problems) {
  erase_member(root, "lesson");
  for (const std::string_view key : {"clients", "until", "title"}) {
    if (served.origin != ServedEdits::Origin::file) erase_member(root, key);
  }
  if (served.origin == ServedEdits::Origin::real_cluster) erase_member(member_in(root, "origins"), "samples_clients");
  apply_edits(edits, root, problems);
  // A modelled producer plans its records up to the end.
  const auto writes = [](const Value& client) { return client.find("producer") != nullptr; };
  if (root.find("until") == nullptr && std::ranges::none_of(list_in(root, "clients").items, writes))
    member_in(root, "until") = typed_value(std::to_string(kOpenEndSeconds) + "s");
  member_in(root, "session") = without_place(tree_of_json("{}"));
  Value& cluster = member_in(root, "cluster");
  const std::int64_t replicas = usual_replicas_of(cluster);
  const bool is_default = served.origin == ServedEdits::Origin::default_cluster;
  if (is_default && replicas < kDefaultBrokers)
    member_in(member_in(cluster, "config"), "offsets.topic.replication.factor") = typed_value(std::to_string(replicas));
  declare_topics(served.topics, served.feed_topic, edits, is_default, cluster, problems);
  if (served.feed_topic.empty()) return;
  // The late start lets a consumer find the end of all its partitions first. The feed never gives up a record.
  Value feed = without_place(tree_of_json(fmt::format(
      R"({{"producer": "{}", "topic": {}, "acks": "all", "start": "1s", "keys": 100, "count": {}, "version": "3.9", "config": )"
      R"({{"enable.idempotence": true, "request.timeout.ms": 5000, "delivery.timeout.ms": 43200000}}}})",
      sim::kFeedName, json_string(served.feed_topic), served.feed_records)));
  member_in(feed, "rate") = typed_value(served.feed_rate);
  list_in(root, "clients").items.push_back(std::move(feed));
}

void add_typed_faults(const ScenarioEdits& edits, Value& root, Problems& problems) {
  if (edits.faults.empty()) return;
  Value& list = list_in(root, "faults");
  if (!list.is_array()) return problems.error("conflict", list, R"(--fault needs "faults" to be a list)");
  for (const std::string& words : edits.faults) list.items.push_back(typed_words(words));
}

std::string default_scenario(const ScenarioEdits& edits, std::string_view mode) {
  const std::int64_t replicas =
      count_or(edits.replicas, std::min(count_or(edits.brokers, kDefaultBrokers), kDefaultBrokers));
  const std::string release = mode == "zookeeper" ? R"("mode": "zookeeper")" : R"("mode": "kraft")";
  const std::string clients = edits.needs_application
                                  ? ""
                                  : R"("clients": [{"producer": "p1", "acks": "all", "rate": "100/s", "keys": 1000},)"
                                    R"({"consumer": "app", "config": {"auto.offset.reset": "earliest"}}], )";
  return R"({"cluster": {)" + release +
         R"(, "version": "3.9", "brokers": 3, "topics": {"t": {"partitions": 3, "replicas": )" +
         std::to_string(replicas) + R"(, "config": {"min.insync.replicas": )" + (replicas > 2 ? "2" : "1") + "}}}}," +
         clients + R"("faults": []})";
}

}  // namespace scenarios
