#include "scenarios/plan/plan_builder.h"

#include <algorithm>
#include <array>
#include <limits>

#include "model/client/libraries.h"
#include "model/rules/rules.h"
#include "scenarios/json/decode.h"
#include "scenarios/json/suggest.h"
#include "scenarios/plan/client_partitions.h"
#include "scenarios/plan/consistency.h"
#include "scenarios/plan/data.h"
#include "scenarios/plan/kafka_clients.h"
#include "scenarios/plan/names.h"
#include "scenarios/plan/places.h"
#include "scenarios/plan/release.h"
#include "scenarios/plan/settings.h"
#include "scenarios/plan/topics.h"
#include "sim/kernel/session.h"

namespace scenarios {
namespace {

using model::ClusterConfig;
using model::ConsumerConfig;
using model::ProducerConfig;
using model::TopicConfig;

constexpr std::int64_t kOffsetMax = 2'000'000'000;

constexpr auto kModeWords = std::to_array<std::string_view>({"zookeeper", "kraft"});

void read_mode(const ClusterParts& parts, sim::Plan& plan, Problems& problems) {
  if (implies_kraft(parts.version, parts.is_for_kafka)) plan.mode = "kraft";
  if (parts.mode == nullptr && parts.asked_mode.empty()) return;
  const Value& place = parts.mode != nullptr ? *parts.mode : *parts.whole;
  const auto mode =
      parts.asked_mode.empty() ? read_text(place, "\"mode\"", problems) : std::optional<std::string>(parts.asked_mode);
  if (!mode) return;
  if (std::find(kModeWords.begin(), kModeWords.end(), *mode) != kModeWords.end()) {
    plan.mode = *mode;
  } else {
    problems.error("unknown-mode", place, describe(place) + " is not a mode",
                   did_you_mean_or_list(*mode, kModeWords, "modes"));
  }
}

bool is_kraft(const sim::Plan& plan) { return plan.mode == "kraft"; }

// With an unknown version, the rest is checked with the defaults of the newest one.
const model::Profile& newest(bool kraft) {
  const model::Profile* found = nullptr;
  for (const model::Profile& profile : model::profiles()) {
    if (kraft ? profile.kraft : profile.zookeeper) found = &profile;
  }
  return *found;
}

// Kafka's node.id of several processes, ascending. At least one, so that a mistake is one error.
std::vector<std::int32_t> read_ids(const Value& list, const std::string& what, std::int32_t most, Problems& problems) {
  std::vector<std::int32_t> ids;
  if (list.items.empty() || list.items.size() > static_cast<std::size_t>(most)) {
    problems.error("out-of-range", list, what + " has 1 to " + std::to_string(most) + " ids, not " + describe(list));
    return {1};
  }
  for (const Value& item : list.items) {
    const auto id = read_integer(item, "an id", 0, std::numeric_limits<std::int32_t>::max(), problems);
    if (id) ids.push_back(static_cast<std::int32_t>(*id));
  }
  std::sort(ids.begin(), ids.end());
  const auto twice = std::adjacent_find(ids.begin(), ids.end());
  if (twice != ids.end()) problems.error("bad-value", list, std::to_string(*twice) + " appears twice in the list");
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  if (ids.empty()) ids.push_back(1);
  return ids;
}

void read_brokers(const ClusterParts& parts, const model::Profile& profile, sim::Plan& plan, Problems& problems) {
  ClusterConfig& config = plan.config;
  constexpr std::int64_t kByDefault = 3;
  std::optional<std::int64_t> count = kByDefault;
  if (parts.brokers != nullptr && parts.brokers->is_array()) {
    config.broker_ids = read_ids(*parts.brokers, "\"brokers\"", kBrokersMax, problems);
    count = static_cast<std::int64_t>(config.broker_ids.size());
  } else if (parts.brokers != nullptr) {
    count = read_integer(*parts.brokers, "\"brokers\"", 1, kBrokersMax, problems);
  }
  model::BrokerSettings settings = profile.broker;
  config.quorum = profile.quorum;
  if (parts.config != nullptr) {
    apply_config(*parts.config, NodeSettings{settings, &config.quorum, is_kraft(plan), nullptr, plan.version},
                 problems);
  }
  // After a wrong count, a large cluster avoids follow-up errors.
  constexpr std::int64_t kAfterError = 12;
  config.brokers.assign(static_cast<std::size_t>(count.value_or(kAfterError)), settings);
  if (parts.tick_ms != nullptr) {
    const auto tick = read_integer(*parts.tick_ms, "\"zookeeper_tick_ms\"", 1, 60'000, problems);
    if (tick) config.zookeeper_tick = model::milliseconds(*tick);
  }
  if (parts.other_partitions != nullptr) {
    const auto others = read_integer(*parts.other_partitions, "\"other_partitions\"", 0, kOtherPartitionsMax, problems);
    config.other_partitions.count = static_cast<std::int32_t>(others.value_or(0));
  }
  if (parts.log_recovery != nullptr)
    config.startup.log_recovery =
        read_duration(*parts.log_recovery, "\"log_recovery\"", {{0}, model::seconds(86'400)}, problems)
            .value_or(model::Duration{});
  const std::string conflict = broker_conflict(settings);
  if (!conflict.empty() && parts.config != nullptr) problems.error("conflict", *parts.config, conflict);
}

void read_per_broker(const ClusterParts& parts, std::string_view version, ClusterConfig& config, Problems& problems) {
  if (parts.per_broker == nullptr) return;
  if (!parts.per_broker->is_object()) {
    problems.error("wrong-type", *parts.per_broker,
                   "\"per_broker\" is an object of brokers and their keys, not " + describe(*parts.per_broker));
    return;
  }
  const Names names(config);
  for (const Member& member : parts.per_broker->members) {
    const auto node = names.node(member.key);
    if (!node || !config.is_broker(*node)) {
      std::vector<std::string> words;
      for (std::size_t i = 1; i <= config.brokers.size(); ++i) words.push_back(config.name_of(model::node_id(i)));
      const std::vector<std::string_view> views(words.begin(), words.end());
      problems.error_at_key("unknown-node", member, "\"" + member.key + "\" is not a broker",
                            did_you_mean_or_list(member.key, views, "brokers"));
      continue;
    }
    model::BrokerSettings& settings = config.brokers[static_cast<std::size_t>(*node) - 1];
    const bool was_fine = broker_conflict(settings).empty();
    std::string rack;
    apply_config(member.value, NodeSettings{settings, nullptr, config.is_kraft(), &rack, version}, problems);
    if (!rack.empty()) {
      config.racks.resize(config.brokers.size());
      config.racks[static_cast<std::size_t>(*node) - 1] = rack;
    }
    const std::string conflict = broker_conflict(settings);
    if (was_fine && !conflict.empty()) problems.error("conflict", member.value, conflict);
  }
}

// Three of their own, unless it says how many, or which brokers have both roles. They vote: until the producers are
// known, whose ids come first, the number is enough.
void read_controllers(const ClusterParts& parts, bool kraft, ClusterConfig& config, Problems& problems) {
  constexpr std::int32_t kByDefault = 3;
  if (!kraft) {
    for (const Value* part : {parts.controllers, parts.voters, parts.bootstrap_servers}) {
      // A file that is run in a mode other than its own says more than that mode needs.
      if (part == nullptr || !parts.asked_mode.empty()) continue;
      problems.error("wrong-mode", *part, "with ZooKeeper a broker is the controller; only KRaft mode has controllers",
                     "add \"mode\": \"kraft\" to the cluster");
    }
    return;
  }
  if (parts.tick_ms != nullptr) {
    problems.warning("no-effect", *parts.tick_ms, "\"zookeeper_tick_ms\" has no effect in KRaft mode");
  }
  const bool has_own_ids = parts.controllers != nullptr && parts.controllers->is_array() &&
                           !parts.controllers->items.empty() && parts.controllers->items.front().is_integer();
  if (has_own_ids) {
    config.controller_ids = read_ids(*parts.controllers, "\"controllers\"", kControllersMax, problems);
    config.controllers = static_cast<std::int32_t>(config.controller_ids.size());
    for (std::int32_t i = 1; i <= config.controllers; ++i) config.voters.push_back(config.controller(i));
    return;
  }
  if (parts.controllers == nullptr || !parts.controllers->is_array()) {
    std::optional<std::int64_t> count = parts.controller_count.value_or(kByDefault);
    if (parts.controllers != nullptr && parts.controllers->is_integer()) {
      count = read_integer(*parts.controllers, "\"controllers\"", 1, kControllersMax, problems);
    } else if (parts.controllers != nullptr) {
      problems.error(
          "wrong-type", *parts.controllers,
          "\"controllers\" is their number, their ids, or the list of brokers that are controllers as well, not " +
              describe(*parts.controllers),
          "write 3 or [\"b1\", \"b2\", \"b3\"]");
    }
    config.controllers = static_cast<std::int32_t>(count.value_or(kByDefault));
    for (std::int32_t i = 1; i <= config.controllers; ++i) config.voters.push_back(config.controller(i));
    return;
  }
  if (parts.controllers->items.size() > model::kReplicasMax) {
    problems.error("out-of-range", *parts.controllers,
                   "at most " + std::to_string(model::kReplicasMax) + " brokers are controllers as well, not " +
                       std::to_string(parts.controllers->items.size()));
    config.voters.push_back(model::NodeId{1});
    return;
  }
  const Names names(config);
  for (const Value& item : parts.controllers->items) {
    const auto name = read_text(item, "a broker", problems);
    const auto broker = name ? names.find_broker(*name, item, problems) : std::nullopt;
    if (!broker) continue;
    if (config.voters.contains(*broker)) {
      problems.error("bad-value", item, "\"" + *name + "\" appears twice in the list");
      continue;
    }
    config.voters.push_back(*broker);
  }
  if (parts.controllers->items.empty()) {
    problems.error("out-of-range", *parts.controllers, "the cluster needs at least one controller",
                   "write 3 or [\"b1\", \"b2\", \"b3\"]");
  }
  if (config.voters.empty()) config.voters.push_back(model::NodeId{1});
}

// Empty if `list` is null.
model::Replicas read_controller_list(const Value* list, const std::string& key, const ClusterConfig& config,
                                     Problems& problems) {
  model::Replicas chosen;
  if (list == nullptr) return chosen;
  if (!list->is_array() || list->items.empty()) {
    problems.error("wrong-type", *list, "\"" + key + "\" is a list of controllers, not " + describe(*list),
                   R"(write ["c1", "c2", "c3"])");
    return chosen;
  }
  const Names names(config);
  for (const Value& item : list->items) {
    const auto name = read_text(item, "a controller", problems);
    const auto node = name ? names.find_controller(*name, item, problems) : std::nullopt;
    if (node && chosen.contains(*node)) {
      problems.error("bad-value", item, "\"" + *name + "\" appears twice in the list");
    } else if (node) {
      chosen.push_back(*node);
    }
  }
  return chosen;
}

// Once all ids are known.
void read_voters(const ClusterParts& parts, ClusterConfig& config, Problems& problems) {
  if (!config.is_kraft()) return;
  if (config.controllers > 0) {
    config.voters.clear();
    for (std::int32_t i = 1; i <= config.controllers; ++i) config.voters.push_back(config.controller(i));
  }
  config.quorum_bootstrap_servers =
      read_controller_list(parts.bootstrap_servers, "bootstrap_servers", config, problems);
  const model::Replicas chosen = read_controller_list(parts.voters, "voters", config, problems);
  const bool is_part = !chosen.empty() && chosen.size() < config.voters.size();
  if (is_part && config.quorum.kraft_version == 0) {
    problems.error("conflict", *parts.voters, "voters can be added later only with kraft.version 1",
                   "use Kafka 3.9 or later, with \"kraft.version\": 1 in the \"config\" of the cluster");
  }
  if (!chosen.empty()) config.voters = chosen;
}

// Kafka's broker.rack, the other way round: who stands in which rack.
void read_racks(const ClusterParts& parts, ClusterConfig& config, Problems& problems) {
  if (parts.racks == nullptr) return;
  if (!parts.racks->is_object() || parts.racks->members.empty()) {
    problems.error("wrong-type", *parts.racks,
                   "\"racks\" is an object of racks and their brokers, not " + describe(*parts.racks),
                   "write {\"us-east\": [1, 2]}");
    return;
  }
  const Names names(config);
  config.racks.resize(config.brokers.size());
  for (const Member& member : parts.racks->members) {
    if (!is_name(member.key)) {
      problems.error_at_key("bad-name", member, "not a name of a rack", std::string(kNameRule));
      continue;
    }
    if (!member.value.is_array() || member.value.items.empty()) {
      problems.error("wrong-type", member.value, "a rack is a list of brokers, not " + describe(member.value),
                     "write [1, 2]");
      continue;
    }
    for (const Value& item : member.value.items) {
      if (is_other_server(item)) continue;  // see read_places
      const auto broker = names.find_replica(item, problems);
      if (!broker) continue;
      std::string& rack = config.racks[static_cast<std::size_t>(*broker) - 1];
      if (!rack.empty()) {
        problems.error("conflict", item, config.name_of(*broker) + " is in \"" + rack + "\" already");
      }
      rack = member.key;
    }
  }
}

std::optional<model::Acks> read_acks(const Value& value, Problems& problems) {
  const std::optional<model::Acks> acks =
      value.is_integer() || value.is_string() ? acks_of(value.text) : std::optional<model::Acks>();
  if (acks) return acks;
  problems.error("bad-value", value, "\"acks\" is 0, 1 or \"all\", not " + describe(value));
  return std::nullopt;
}

// `question`: what is asked if there are several topics and none is named.
model::TopicId read_client_topic(const Value* topic, const Value& client, const std::string& question,
                                 const ClusterConfig& config, Problems& problems) {
  if (topic == nullptr) {
    for (std::size_t i = 0; config.topics.size() == 2 && i < 2; ++i) {
      if (config.topics[i].name == model::kOffsetsTopic) return model::topic_id(1 - i);
    }
    if (config.topics.size() != 1) problems.error("missing-key", client, question, "add \"topic\"");
    return {};
  }
  const auto name = read_text(*topic, "\"topic\"", problems);
  const auto found = name ? Names(config).find_topic(*name, *topic, problems) : std::nullopt;
  return found.value_or(model::TopicId{});
}

void read_producer_props(const ProducerParts& parts, const ClusterParts& cluster, const sim::Plan& plan,
                         model::NodeId node, ProducerConfig& producer, Problems& problems) {
  const std::string& version = sim::version_of(plan, node);
  if (cluster.producer_retries) producer.retries = *cluster.producer_retries;
  if (cluster.producer_linger) producer.linger = *cluster.producer_linger;
  const model::Acks own = producer.acks;
  ExplicitKeys set;
  if (parts.props != nullptr) {
    apply_config(*parts.props, producer, problems, version);
    for (const Member& member : parts.props->members) set.push_back(member.key);
  }
  if (parts.acks != nullptr && std::exchange(producer.acks, own) != own)
    problems.warning("conflict", *parts.acks, "the producer's config has another acks, which is ignored",
                     "keep one of the two");
  ProducerConfig as_written = producer;
  const SettledProducer settled = settle_producer(as_written, set, version);
  settle_with_settings(producer, set, cluster.asked_settings, version);
  if (!settled.conflict.empty() && parts.props != nullptr) problems.error("conflict", *parts.props, settled.conflict);
  if (settled.refusal.empty() || parts.props == nullptr) return;
  const Value* place = parts.props->find(settled.key);
  problems.warning("conflict", place != nullptr ? *place : *parts.props, settled.refusal, settled.hint);
}

sim::Time read_client_start(const Value* start, const ClusterParts& cluster, const sim::Plan& plan,
                            Problems& problems) {
  if (start == nullptr) return {};
  const DurationRange range{{0}, {plan.until.us}};
  const auto at = cluster.plain_seconds ? read_seconds(*start, "\"start\"", range, problems)
                                        : read_duration(*start, "\"start\"", range, problems);
  return {at.value_or(model::Duration{0}).us};
}

bool is_librdkafka(const Value* library, const Value* version, Problems& problems) {
  constexpr auto kLibraries = std::to_array<std::string_view>({"java", "librdkafka"});
  const std::string word = library == nullptr ? "java" : read_text(*library, "\"library\"", problems).value_or("java");
  if (library == nullptr || word == "java") return false;
  if (word != "librdkafka") {
    problems.error("bad-value", *library, describe(*library) + " is not a client library",
                   did_you_mean_or_list(word, kLibraries, "known"));
  } else if (version != nullptr) {
    problems.error("conflict", *version, "\"version\" chooses a release of the Java client",
                   "leave it out; the model has librdkafka 2");
  }
  return true;
}

// nullopt: the client has the cluster's version.
std::optional<model::Profile> read_client_version(const Value* library, const Value* version,
                                                  const ClusterParts& cluster, model::NodeId node, sim::Plan& plan,
                                                  Problems& problems) {
  std::optional<model::Profile> profile;
  if (is_librdkafka(library, version, problems)) {
    profile = newest(true);
    profile->producer = model::librdkafka::producer_defaults();
    profile->consumer = model::librdkafka::consumer_defaults();
  } else if (version != nullptr) {
    profile = read_client_release(*version, cluster.without, problems);
  }
  if (!profile) return profile;
  // A consumer validates positions only with a broker that supports it (hasUsableOffsetForLeaderEpochVersion).
  model::Rules rules = profile->rules;
  rules.consumers_validate_positions &= plan.rules->consumers_validate_positions;
  plan.clients.push_back({node, profile->version, rules});
  return profile;
}

void read_producer(const ProducerParts& parts, const ClusterParts& cluster, const model::Profile& profile,
                   sim::Plan& plan, Problems& problems) {
  sim::Start start;
  start.node = static_cast<model::NodeId>(1 + plan.config.brokers.size() + plan.config.producers.size());
  ProducerConfig producer =
      read_client_version(parts.library, parts.version, cluster, start.node, plan, problems).value_or(profile).producer;
  producer.name = read_client_name(*parts.name, "a producer's name", plan.config, problems);
  producer.topic =
      read_client_topic(parts.topic, *parts.name, "which topic does the producer write to?", plan.config, problems);
  // Transactions imply these two defaults in every release.
  if (cluster.is_for_kafka && producer.library == model::Library::java &&
      !transactional_id_of(parts.props, cluster.asked_settings).empty()) {
    producer.acks = model::Acks::all;
    producer.enable_idempotence = true;
  }
  if (parts.acks != nullptr) producer.acks = read_acks(*parts.acks, problems).value_or(producer.acks);
  read_producer_props(parts, cluster, plan, start.node, producer, problems);
  start.at = read_client_start(parts.start, cluster, plan, problems);
  read_records(parts, plan.until - start.at, plan.config, producer, problems);
  if (parts.also_at != nullptr) read_extra_records(*parts.also_at, start.at, plan.until, producer, problems);
  plan.config.producers.push_back(std::move(producer));
  plan.starts.push_back(start);
}

// Once all ids are known: consumers' come last.
void read_consumer(const ConsumerParts& parts, const ClusterParts& cluster, const model::Profile& profile,
                   sim::Plan& plan, Problems& problems) {
  sim::Start start;
  start.node = static_cast<model::NodeId>(plan.config.node_count());
  ConsumerConfig consumer =
      read_client_version(parts.library, parts.version, cluster, start.node, plan, problems).value_or(profile).consumer;
  consumer.name = read_client_name(*parts.name, "a consumer's name", plan.config, problems);
  consumer.topic =
      read_client_topic(parts.topic, *parts.name, "which topic does the consumer read?", plan.config, problems);
  if (parts.props != nullptr) apply_config(*parts.props, consumer, problems, sim::version_of(plan, start.node));
  if (const std::string refusal = consumer_refusal(consumer); !refusal.empty() && parts.props != nullptr)
    problems.warning("conflict", *parts.props, refusal);
  if (cluster.ignores_groups) consumer.group_id.clear();
  if (parts.seek != nullptr) consumer.seek = read_integer(*parts.seek, "\"seek\"", 0, kOffsetMax, problems);
  read_subscription(parts, cluster, consumer, problems);
  start.at = read_client_start(parts.start, cluster, plan, problems);
  plan.config.consumers.push_back(std::move(consumer));
  plan.starts.push_back(start);
}

void add_application(const ClusterParts& parts, const model::Profile& profile, sim::Plan& plan, Problems& problems) {
  if (Names(plan.config).node(sim::kApplicationName))
    problems.error("bad-name", *parts.whole, R"(in a session, "application" is the real application)",
                   "rename that client");
  plan.config.consumers.emplace_back(profile.consumer).name = sim::kApplicationName;
  plan.config.application = model::node_id(plan.config.node_count() - 1);
  plan.starts.emplace_back().node = plan.config.application;
}

// How many of them are read; one too many is a mistake.
template <typename Parts>
std::size_t count_of(const std::vector<Parts>& parts, std::size_t most, const std::string& what, Problems& problems) {
  if (parts.size() <= most) return parts.size();
  problems.error("out-of-range", *parts[most].name, "at most " + std::to_string(most) + " " + what);
  return most;
}

}  // namespace

std::span<const std::string_view> modes() { return kModeWords; }

std::string read_client_name(const Value& at, std::string_view what, const ClusterConfig& config, Problems& problems) {
  const auto name = read_text(at, what, problems);
  if (!name) return {};
  constexpr auto kTaken = std::to_array<std::string_view>({"none", "controller", "brokers", "all"});
  const Names names(config);
  if (!is_name(*name)) {
    problems.error("bad-name", at, "not a name", std::string(kNameRule));
  } else if (names.node(*name)) {
    problems.error("bad-name", at, "\"" + *name + "\" is already a node", "choose another name");
  } else if (std::find(kTaken.begin(), kTaken.end(), *name) != kTaken.end()) {
    problems.error("bad-name", at, "\"" + *name + "\" means something else in a scenario", "choose another name");
  }
  return *name;
}

void build_cluster(const ClusterParts& parts, sim::Plan& plan, Problems& problems) {
  read_mode(parts, plan, problems);
  const std::optional<ChosenRelease> chosen = read_release(parts, plan.version, is_kraft(plan), problems);
  const model::Profile& known = chosen ? chosen->profile : newest(is_kraft(plan));
  plan.version = known.version;
  plan.without = parts.without;
  if (chosen) plan.platform = chosen->platform;
  plan.rules = known.rules;
  read_brokers(parts, known, plan, problems);
  read_controllers(parts, is_kraft(plan), plan.config, problems);
  const model::BrokerSettings usual = plan.config.brokers.front();
  read_per_broker(parts, plan.version, plan.config, problems);
  read_racks(parts, plan.config, problems);
  read_topics_with_offsets(parts, usual, plan, problems);
  const std::size_t producers = count_of(parts.producers, kProducersMax, "producers", problems);
  const std::size_t consumers = count_of(parts.consumers, kConsumersMax, "consumers", problems);
  for (std::size_t i = 0; i < producers; ++i) read_producer(parts.producers[i], parts, known, plan, problems);
  plan.config.producers.insert(plan.config.producers.end(), parts.loads, known.producer);
  read_voters(parts, plan.config, problems);
  for (std::size_t i = 0; i < consumers; ++i) read_consumer(parts.consumers[i], parts, known, plan, problems);
  if (parts.has_application) add_application(parts, known, plan, problems);
  assign_client_partitions(plan.config);
  warn_of_idle_settings(parts, plan.config, problems);
  read_places(parts, plan, problems);
  read_bandwidths(parts, plan, problems);
}

}  // namespace scenarios
