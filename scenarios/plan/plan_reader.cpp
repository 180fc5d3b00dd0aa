#include "scenarios/plan/plan_reader.h"
#include "scenarios/json/json_edits.h"

#include <algorithm>
#include <array>

#include "model/rules/changes.h"
#include "model/rules/rules.h"
#include "scenarios/json/decode.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/suggest.h"
#include "scenarios/plan/expectations.h"
#include "scenarios/plan/faults.h"
#include "scenarios/plan/kafka_clients.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/late_topics.h"
#include "scenarios/plan/names.h"
#include "scenarios/plan/pins.h"
#include "scenarios/plan/plan_builder.h"
#include "scenarios/plan/props.h"
#include "scenarios/plan/session.h"
#include "scenarios/plan/settings.h"
#include "scenarios/plan/start_state.h"
#include "sim/kernel/boot.h"
#include "sim/kernel/fault_moment.h"

namespace scenarios {
namespace {

constexpr auto kScenarioKeys = std::to_array<std::string_view>({
    "$schema", "check_timeouts", "clients", "cluster", "defects", "expect",  "exposes", "faults", "finding", "lesson",
    "note",    "on_kafka",       "origins", "pins",    "seed",    "session", "story",   "title",  "until",
});
constexpr auto kClusterKeys = std::to_array<std::string_view>({
    "boot",    "boots_first", "bootstrap_servers", "brokers",           "config",       "controllers",
    "disk",    "down",        "ephemeral",         "latency",           "log_recovery", "mode",
    "network", "note",        "other_partitions",  "per_broker",        "racks",        "topics",
    "version", "voters",      "without",           "zookeeper_tick_ms",
});
constexpr auto kProducerKeys = std::to_array<std::string_view>({
    "acks",
    "also_at",
    "config",
    "count",
    "file",
    "keys",
    "library",
    "note",
    "partition",
    "producer",
    "props",
    "rack",
    "rate",
    "start",
    "tombstone_every",
    "topic",
    "transactions",
    "version",
});
constexpr auto kTopicKeys =
    std::to_array<std::string_view>({"config", "holds", "isr", "note", "partitions", "record_size", "replicas"});
constexpr auto kConsumerKeys =
    std::to_array<std::string_view>({"config", "consumer", "file", "library", "note", "props", "rack", "seek", "start",
                                     "subscribe", "topic", "version"});

bool is_in(std::span<const std::string_view> keys, std::string_view key) {
  return std::find(keys.begin(), keys.end(), key) != keys.end();
}

// Where a key belongs that stands in the wrong object; empty: nowhere. `owner`: whose "config" is at hand.
std::string home_of(const std::string& key, std::optional<KeyOwner> owner) {
  if (owner && is_key_of(*owner, key)) return "write \"config\": {\"" + key + "\": ...}";
  const std::string of_kafka = home_of_key(key);
  if (!of_kafka.empty()) return of_kafka;
  if (key == "violates" || key == "never" || key == "fact") {
    return "it is an expectation: write \"expect\": [{\"" + key + "\": ...}]";
  }
  if (is_in(kScenarioKeys, key)) return "write it beside \"cluster\"";
  if (std::ranges::count(kafka_keys(), key, &KafkaKey::name) > 0) return "write it in \"on_kafka\"";
  if (is_in(kClusterKeys, key)) return "write it in \"cluster\"";
  if (is_in(kTopicKeys, key)) return "write it in a topic";
  if (is_in(kProducerKeys, key) || is_in(kConsumerKeys, key)) return "write it in one of the \"clients\"";
  return "";
}

void check_members(const Value& object, std::span<const std::string_view> allowed, std::string_view what,
                   std::optional<KeyOwner> owner, Problems& problems) {
  for (const Member& member : object.members) {
    if (is_in(allowed, member.key)) continue;
    // "partition" in a topic is a slip of the pen, although producers have that key.
    const std::string home = is_in(allowed, member.key + "s") ? "" : home_of(member.key, owner);
    problems.error_at_key("unknown-key", member, "\"" + member.key + "\" is not a member of " + std::string(what),
                          home.empty() ? did_you_mean_or_list(member.key, allowed, "known") : home);
  }
}

// rename_props() leaves "props" only if it cannot be joined with "config".
const Value* config_of(const Value& client, Problems& problems) {
  if (const Member* props = client.find_member("props")) {
    problems.error_at_key("conflict", *props, "\"props\" is the same as \"config\"", "write all keys into one of them");
  }
  return client.find("config");
}

void read_finding(const Value& value, sim::Plan::Finding& finding, Problems& problems) {
  if (!value.is_object())
    return problems.error("wrong-type", value, "\"finding\" is an object, not " + describe(value));
  constexpr auto kKeys = std::to_array<std::string_view>({"cause", "fix", "note", "title"});
  check_members(value, kKeys, "a finding", std::nullopt, problems);
  const auto text = [&](const std::string& key) {
    const Value* member = value.find(key);
    return member == nullptr ? "" : read_text(*member, "\"" + key + "\"", problems).value_or("");
  };
  finding = {text("title"), text("cause"), text("fix")};
}

// The audit reads and checks the other members.
void read_plan_origins(const Value& value, sim::Plan::Origins& origins, Problems& problems) {
  if (!value.is_object())
    return problems.error("wrong-type", value, "\"origins\" is an object, not " + describe(value));
  if (const Value* samples = value.find("samples_clients"))
    origins.samples_clients = read_boolean(*samples, "\"samples_clients\"", problems).value_or(false);
  for (const std::string key : {"not_understood", "ignored_settings"}) {
    const Value* list = value.find(key);
    if (list == nullptr) continue;
    if (!list->is_array()) problems.error("wrong-type", *list, '"' + key + "\" is a list, not " + describe(*list));
    for (const Value& item : list->items) {
      const std::string text = read_text(item, "an entry", problems).value_or("");
      if (key == "not_understood") origins.not_understood.push_back(text);
    }
  }
  // Release 0.8.0 saved this fact only as a part of its sentences.
  const auto names_stand_in = [](const std::string& sentence) { return sentence.contains(" is unknown, because "); };
  const Value* stand_ins = value.find("stand_ins");
  origins.has_stand_ins = stand_ins == nullptr ? std::ranges::any_of(origins.not_understood, names_stand_in)
                                               : read_boolean(*stand_ins, "\"stand_ins\"", problems).value_or(false) &&
                                                     !origins.not_understood.empty();
}

void read_header(const Value& root, sim::Plan& plan, Problems& problems) {
  if (const Value* title = root.find("title")) plan.title = read_text(*title, "\"title\"", problems).value_or("");
  if (const Value* story = root.find("story")) plan.story = read_text(*story, "\"story\"", problems).value_or("");
  if (const Value* finding = root.find("finding")) read_finding(*finding, plan.finding, problems);
  if (const Value* origins = root.find("origins")) read_plan_origins(*origins, plan.origins, problems);
  if (const Value* own = root.find(kOnKafka)) check_kafka_keys(*own, problems);
  if (const Value* schema = root.find("$schema")) read_text(*schema, "\"$schema\"", problems);
  if (const Value* until = root.find("until")) {
    const auto end = read_duration(*until, "\"until\"", {model::milliseconds(1), kUntilMax}, problems);
    // After a wrong end, the largest one avoids follow-up errors.
    plan.until.us = end.value_or(kUntilMax).us;
  }
  if (const Value* seed = root.find("seed")) {
    plan.seed = static_cast<std::uint64_t>(read_integer(*seed, "\"seed\"", 0, INT64_MAX, problems).value_or(1));
  }
  const Value* exposes = root.find("exposes");
  if (exposes != nullptr) read_exposes(*exposes, plan, problems);
}

// The names of a list that stand in the table `fencepost describe TABLE`.
std::vector<std::string> read_listed(const Member* list, const std::vector<std::string_view>& known,
                                     const std::string& table, Problems& problems) {
  std::vector<std::string> names;
  if (!list->value.is_array())
    problems.error("wrong-type", list->value, "\"" + list->key + "\" is a list of names, not " + describe(list->value));
  for (const Value& item : list->value.items) {
    if (item.is_string() && is_in(known, item.text)) {
      names.push_back(item.text);
    } else {
      problems.error("bad-value", item, describe(item) + " is not in \"fencepost describe " + table + "\"",
                     did_you_mean(item.text, known));
    }
  }
  return names;
}

void read_without(const Member* list, std::vector<std::string>& without, Problems& problems) {
  if (list == nullptr) return;
  std::vector<std::string_view> known;
  for (const model::Change& change : model::changes()) known.push_back(change.id);
  for (const std::string& id : read_listed(list, known, "history", problems)) {
    if (std::find(without.begin(), without.end(), id) == without.end()) without.push_back(id);
  }
}

void read_defects(const Member* list, sim::Plan& plan, Problems& problems) {
  if (list == nullptr) return;
  std::vector<std::string_view> known;
  for (const model::Defect& defect : model::defects()) known.push_back(defect.name);
  plan.defects = read_listed(list, known, "defects", problems);
  for (const std::string& name : plan.defects) sim::plant(*model::find_defect(name), plan);
}

TopicParts topic_parts(const Member& member, Problems& problems) {
  TopicParts topic;
  topic.name = member.key;
  topic.name_at = member.key_at;
  topic.name_end = member.key_end;
  if (member.value.is_object()) {
    check_members(member.value, kTopicKeys, "a topic", KeyOwner::topic, problems);
    topic.partitions = member.value.find("partitions");
    topic.replicas = member.value.find("replicas");
    topic.record_size = member.value.find("record_size");
    topic.holds = member.value.find("holds");
    topic.config = member.value.find("config");
  } else {
    topic.partitions = &member.value;  // reported there as no list of partitions, unless it is one
  }
  return topic;
}

void read_cluster_parts(const Value& cluster, ClusterParts& parts, bool& together, Problems& problems) {
  check_members(cluster, kClusterKeys, "the cluster", KeyOwner::cluster, problems);
  parts.mode = cluster.find("mode");
  parts.version = cluster.find("version");
  parts.brokers = cluster.find("brokers");
  parts.controllers = cluster.find("controllers");
  parts.voters = cluster.find("voters");
  parts.bootstrap_servers = cluster.find("bootstrap_servers");
  parts.tick_ms = cluster.find("zookeeper_tick_ms");
  parts.other_partitions = cluster.find("other_partitions");
  parts.log_recovery = cluster.find("log_recovery");
  parts.config = cluster.find("config");
  parts.per_broker = cluster.find("per_broker");
  parts.racks = cluster.find("racks");
  parts.network = cluster.find("network");
  parts.disk = cluster.find("disk");
  parts.latency = cluster.find("latency");
  read_without(cluster.find_member("without"), parts.without, problems);
  if (const Value* boot = cluster.find("boot")) {
    constexpr auto kBoots = std::to_array<std::string_view>({"in_turn", "together"});
    const auto word = read_text(*boot, "\"boot\"", problems);
    if (word && std::find(kBoots.begin(), kBoots.end(), *word) == kBoots.end()) {
      problems.error("bad-value", *boot, describe(*boot) + " is not a way to boot",
                     did_you_mean_or_list(*word, kBoots, "known"));
    }
    together = word == "together";
  }
  const Value* topics = cluster.find("topics");
  if (topics == nullptr) return;
  if (!topics->is_object()) {
    problems.error("wrong-type", *topics, "\"topics\" is an object of topics by name, not " + describe(*topics),
                   "write {\"t\": {\"partitions\": [[1, 2, 3]]}}");
    return;
  }
  for (const Member& member : topics->members) parts.topics.push_back(topic_parts(member, problems));
}

void read_client(const Value& client, ClusterParts& parts, Problems& problems) {
  if (!client.is_object()) {
    problems.error("wrong-type", client, "a client is an object, not " + describe(client));
    return;
  }
  if (is_copier(client)) return parts.copiers.push_back(&client);
  if (const Value* file = client.find("file")) read_text(*file, "\"file\"", problems);
  if (client.find("consumer") != nullptr) {
    for (const Member& member : client.members) {
      if (is_in(kConsumerKeys, member.key) || !is_in(kProducerKeys, member.key)) continue;
      problems.error_at_key("unknown-key", member, "\"" + member.key + "\" belongs to a producer, not a consumer");
      return;
    }
    check_members(client, kConsumerKeys, "a consumer", KeyOwner::consumer, problems);
    parts.consumers.push_back({client.find("consumer"), client.find("topic"), client.find("start"),
                               config_of(client, problems), client.find("rack"), client.find("seek"),
                               client.find("version"), client.find("library"), client.find("subscribe")});
    return;
  }
  check_members(client, kProducerKeys, "a client", KeyOwner::producer, problems);
  ProducerParts producer;
  producer.name = client.find("producer");
  producer.topic = client.find("topic");
  producer.acks = client.find("acks");
  producer.rate = client.find("rate");
  producer.start = client.find("start");
  producer.count = client.find("count");
  producer.props = config_of(client, problems);
  producer.partition = client.find("partition");
  producer.also_at = client.find("also_at");
  producer.keys = client.find("keys");
  producer.library = client.find("library");
  producer.rack = client.find("rack");
  producer.version = client.find("version");
  if (producer.name == nullptr) {
    problems.error("missing-key", client, "the client has no name", "add \"producer\": \"p1\" or \"consumer\": \"c\"");
    return;
  }
  parts.producers.push_back(producer);
}

// Then every name of a topic or partition would be reported too, though only the topics are wrong.
bool has_unread_topics(const Value& root, const Problems& problems) {
  const Value* cluster = root.find("cluster");
  const Value* topics = cluster == nullptr ? nullptr : cluster->find("topics");
  if (topics == nullptr) return false;
  constexpr auto kUnread = std::to_array<std::string_view>({"wrong-type", "missing-key", "bad-assignment"});
  return std::any_of(kUnread.begin(), kUnread.end(),
                     [&](std::string_view code) { return problems.has_error(code, *topics); });
}

void read_boots_first(const Value& value, const Names& names, sim::Plan& plan, Problems& problems) {
  const auto broker = names.find_replica(value, problems);
  if (!broker) return;
  if (std::binary_search(plan.down.begin(), plan.down.end(), *broker)) {
    problems.error("conflict", value, plan.config.name_of(*broker) + " is down, so it cannot boot first",
                   "name a broker that is not in \"down\"");
    return;
  }
  sim::boot_first(plan, *broker);
}

KafkaNames read_kafka_parts(const Value& root, const ClusterParts& parts, sim::Plan& plan, Problems& problems) {
  KafkaNames names{.is_for_kafka = parts.is_for_kafka, .log_directories = log_directories_of(root)};
  check_transaction_version(part_or_null(root, "cluster"), problems);
  read_kafka_clients(part_or_null(root, "clients"), parts, plan, names, problems);
  if (part_or_null(part_or_null(root, kOnKafka), kApplicationKey).boolean)
    plan.external_clients.emplace_back(kApplicationKey);
  for (const Value& fault : part_or_null(root, "faults").items) {
    if (const Value* topic = fault.find("add_partitions")) names.growing_topics.insert(topic->text);
  }
  return names;
}

void read_scenario(const Value& root, const LoadOptions& options, sim::Plan& plan, Problems& problems) {
  if (!root.is_object()) {
    problems.error("wrong-type", root, "a scenario is an object, not " + describe(root));
    return;
  }
  check_members(root, kScenarioKeys, "a scenario", std::nullopt, problems);
  const Member* session = root.find_member("session");
  if (session != nullptr && !options.takes_session && !(options.served && session->value.members.empty())) {
    return problems.error_at_key("saved-session", *session,
                                 "this is a saved session, which replays only with its own faults, settings and seed",
                                 R"(use run, why or report without such options, or run "fencepost serve" again)");
  }
  read_header(root, plan, problems);
  ClusterParts parts;
  parts.has_application = session != nullptr;
  parts.is_for_kafka = options.is_for_kafka;
  parts.whole = &root;
  parts.asked_mode = options.mode;
  parts.asked_version = options.version;
  parts.without = options.without;
  parts.asked_settings = options.settings;
  bool together = false;
  if (const Value* cluster = root.find("cluster"); cluster == nullptr) {
    problems.error("missing-key", root.at, root.at.offset + 1, "the scenario has no \"cluster\"",
                   "add \"cluster\": {\"version\": \"3.9\", \"brokers\": 3}");
  } else if (!cluster->is_object()) {
    problems.error("wrong-type", *cluster, "\"cluster\" is an object, not " + describe(*cluster));
  } else {
    read_cluster_parts(*cluster, parts, together, problems);
  }
  if (const Value* clients = root.find("clients"); clients != nullptr && !clients->is_array()) {
    problems.error("wrong-type", *clients, "\"clients\" is a list, not " + describe(*clients));
  } else if (clients != nullptr) {
    for (const Value& client : clients->items) read_client(client, parts, problems);
  }
  const Value late = session == nullptr ? Value{} : late_topics_of(root);
  for (const Member& member : late.members) parts.late_topics.push_back(topic_parts(member, problems));
  build_cluster(parts, plan, problems);
  read_defects(root.find_member("defects"), plan, problems);
  const Names names(plan, read_kafka_parts(root, parts, plan, problems));
  if (needs_application(plan) && names.node(kApplicationKey))
    problems.error("bad-name", root, R"(with --client, "application" is your program)", "rename that client");
  std::vector<sim::Start> pinned;
  if (const Value* pins = root.find("pins")) pinned = read_boot_pins(*pins, names, plan, problems);
  if (const Value* faults = root.find("faults")) read_faults(*faults, names, plan, problems);
  const Value* expect = root.find("expect");
  if (expect != nullptr) read_expectations(*expect, names, plan, problems);
  if (const Value* checks = root.find("check_timeouts"))
    plan.config.checks_timeouts = read_boolean(*checks, "\"check_timeouts\"", problems).value_or(false);
  if (const Value* cluster = root.find("cluster")) read_start_state(*cluster, !options.mode.empty(), plan, problems);
  if (has_unread_topics(root, problems)) {
    problems.drop("unknown-partition");
    problems.drop("unknown-topic");
  }
  sim::add_boot(plan, together ? sim::BootOrder::together : sim::BootOrder::in_turn);
  const Value* first = root.find("cluster") == nullptr ? nullptr : root.find("cluster")->find("boots_first");
  if (first != nullptr) read_boots_first(*first, names, plan, problems);
  if (!pinned.empty() && plan.config.has_application()) pinned.emplace_back().node = plan.config.application;
  if (!pinned.empty()) plan.starts = std::move(pinned);
  sim::note_data(plan);
  sim::set_seed(plan, plan.seed);
  if (session != nullptr) read_session(session->value, plan, problems);
}

std::string_view last_component(std::string_view path) {
  const std::size_t slash = path.rfind('/');
  return slash == std::string_view::npos ? path : path.substr(slash + 1);
}

}  // namespace

std::span<const std::string_view> scenario_keys() { return kScenarioKeys; }
std::span<const std::string_view> cluster_keys() { return kClusterKeys; }
std::span<const std::string_view> consumer_keys() { return kConsumerKeys; }
std::span<const std::string_view> producer_keys() { return kProducerKeys; }

sim::Plan read_plan(Value root, std::string_view file_name, Problems& problems, const LoadOptions& options) {
  rename_props(root);
  sim::Plan plan;
  plan.file = last_component(file_name);
  read_scenario(root, options, plan, problems);
  if (options.is_for_kafka) problems.drop(kNeedsKafka);
  return plan;
}

}  // namespace scenarios
