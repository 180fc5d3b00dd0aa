#include "scenarios/plan/kafka_acts.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "scenarios/json/decode.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/ignored_settings.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/key_tables.h"
#include "scenarios/plan/late_topics.h"
#include "scenarios/plan/upgrade.h"

namespace scenarios {
namespace {

constexpr std::int64_t kGrownPartitionsMax = 1'000;
constexpr std::string_view kMinInsyncReplicas = "min.insync.replicas";

void put_number(Value& step, std::string_view key, std::int64_t number) {
  member_in(step, key) = tree_of_json(std::to_string(number));
}

std::string quoted_verb(const KafkaAct& act) { return "\"" + act.verb.key + "\""; }

void refuse_offsets_topic(const KafkaAct& act) {
  act.context.problems.error(
      "bad-value", act.verb.value,
      fmt::format("{} cannot change Kafka's own topic {}", quoted_verb(act), model::kOffsetsTopic),
      "name another topic");
}

// Returns null after a report.
const model::TopicConfig* read_changed_topic(const KafkaAct& act) {
  const FaultContext& context = act.context;
  const auto name = read_text(act.verb.value, quoted_verb(act), context.problems);
  const auto topic = name ? context.names.find_topic(*name, act.verb.value, context.problems) : std::nullopt;
  if (!topic) return nullptr;
  if (name == model::kOffsetsTopic) refuse_offsets_topic(act);
  act.fault.topic = *topic;
  member_in(act.step, "topic") = act.verb.value;
  return &context.plan.config.topics[model::index(*topic)];
}

void read_named_partition(const KafkaAct& act) {
  const Value& value = act.verb.value;
  if (!read_text(value, quoted_verb(act), act.context.problems)) return;
  act.fault.partition = act.context.names.find_partition(value.text, value.at, value.end, act.context.problems)
                            .value_or(model::PartitionId{});
  member_in(act.step, "partition") = value;
}

// Fills Fault::who, and returns the targets as a text.
std::string read_servers(const Value& value, bool takes_controllers, const KafkaAct& act) {
  using Form = sim::Target::Form;
  const model::ClusterConfig& config = act.context.plan.config;
  act.fault.who = read_targets(value, act.context.names, act.context.problems);
  std::string text;
  for (const sim::Target& target : act.fault.who) {
    text += (text.empty() ? "" : ", ") + target.text;
    const bool is_node = target.form == Form::node;
    const bool is_controller =
        is_node ? config.is_controller(target.node)
                : config.controllers > 0 && (target.form == Form::controller || target.form == Form::controllers);
    const bool is_broker = is_node ? config.is_broker(target.node)
                                   : !std::ranges::contains(act.context.plan.external_clients, target.text);
    if (is_controller ? takes_controllers : is_broker) continue;
    act.context.problems.error("bad-target", value,
                               fmt::format("{} needs a broker, and {} is not one", quoted_verb(act), target.text),
                               R"j(write "b1" or "leader(t-0)")j");
  }
  return text;
}

// Returns 0 if the fault names no directory, or a wrong one.
std::int64_t read_directory(const KafkaAct& act) {
  const Value* value = act.object.find("directory");
  if (value == nullptr) return 0;
  Problems& problems = act.context.problems;
  const std::int64_t count = act.context.names.on_kafka().log_directories;
  const std::int64_t number = read_integer(*value, "\"directory\"", 1, kLogDirectoriesMax, problems).value_or(0);
  if (number <= count) return number;
  problems.error("out-of-range", *value,
                 fmt::format("there is no directory {}, because a broker has {}", number, count),
                 fmt::format(R"(add "on_kafka": {{"log_directories": {}}})", number));
  return 0;
}

// Returns the number of directories, or 0 after a report.
std::int64_t need_directories(const KafkaAct& act, std::string_view alternative) {
  const std::int64_t count = act.context.names.on_kafka().log_directories;
  if (count > 1) return count;
  act.context.problems.error_at_key("conflict", act.verb, quoted_verb(act) + " needs several log directories",
                                    fmt::format(R"(add "on_kafka": {{"log_directories": 2}}{})", alternative));
  return 0;
}

// A script has each value as a text, or null.
Value config_as_texts(Value config) {
  for (Member& setting : config.members) {
    if (!setting.value.is(Value::Kind::null)) setting.value = tree_of_json(json_string(setting_text(setting.value)));
  }
  return config;
}

std::string text_of_changes(const Value& config) {
  std::string text;
  for (const Member& setting : config.members) {
    text += text.empty() ? "" : ", ";
    text +=
        setting.value.is(Value::Kind::null) ? "delete " + setting.key : setting.key + "=" + setting_text(setting.value);
  }
  return text;
}

void check_broker_changes(const Value& config, const FaultContext& context) {
  Problems own(context.problems.source());  // its warnings concern only the model
  model::BrokerSettings broker;
  model::QuorumSettings quorum;
  apply_config(without_deleted_keys(config, KeyOwner::cluster, own),
               NodeSettings{broker, &quorum, context.plan.config.is_kraft()}, own);
  for (Problem& error : own.finish(true).errors) context.problems.add(std::move(error));
  if (config.is_object() && config.members.empty())
    context.problems.error("bad-value", config, "no key is altered", R"(write {"log.retention.ms": 5000})");
  for (const Member& setting : config.members) {
    if (is_played_key(setting.key) || !is_key_of(KeyOwner::cluster, setting.key)) continue;
    context.problems.error_at_key("bad-value", setting, "a play cannot alter " + setting.key,
                                  "remove the key; a play chooses its own addresses, folders, security and plug-ins");
  }
}

// A fault with a trigger has no time, so the order of the list decides.
bool comes_before(const sim::Fault& one, const sim::Fault& other) {
  const bool has_times = !has_trigger(one) && !has_trigger(other);
  return has_times && one.at != other.at ? one.at < other.at : &one < &other;
}

}  // namespace

void read_delete_records(const KafkaAct& act) {
  read_named_partition(act);
  if (act.verb.value.text.starts_with(std::string(model::kOffsetsTopic) + "-")) refuse_offsets_topic(act);
  const Value* before = act.object.find("before");
  const std::int64_t offset =
      before == nullptr ? -1 : read_integer(*before, "\"before\"", 1, INT32_MAX, act.context.problems).value_or(-1);
  put_number(act.step, "offset", offset);
  act.fault.text = "delete the records of " + act.verb.value.text +
                   (offset < 0 ? " below the high watermark" : fmt::format(" before offset {}", offset));
}

void read_delete_topic(const KafkaAct& act) {
  read_changed_topic(act);
  act.fault.text = "delete topic " + act.verb.value.text;
}

void read_add_partitions(const KafkaAct& act) {
  Problems& problems = act.context.problems;
  const model::TopicConfig* topic = read_changed_topic(act);
  const std::int64_t known = topic == nullptr ? 1 : std::ssize(topic->assignment);
  const Value* to = need(act.object, "to", act.verb, fmt::format("{}", known + 1), problems);
  const auto count = to == nullptr ? std::nullopt : read_integer(*to, "\"to\"", 1, kGrownPartitionsMax, problems);
  if (!count || topic == nullptr) return;
  if (*count <= known)
    problems.error("out-of-range", *to,
                   fmt::format("\"to\" is the new number of partitions, and {} already has {}", topic->name, known),
                   fmt::format("write {} or more", known + 1));
  put_number(act.step, "count", *count);
  act.fault.text = fmt::format("raise the partitions of {} to {}", topic->name, *count);
}

void read_cancel_reassignment(const KafkaAct& act) {
  read_named_partition(act);
  act.fault.text = "cancel the reassignment of " + act.verb.value.text;
}

void read_alter_broker_config(const KafkaAct& act) {
  const Value& whom = act.verb.value;
  const std::string owner = whom.text == kWholeCluster ? "the cluster" : read_servers(whom, false, act);
  const Value* config = need(act.object, "config", act.verb, R"({"log.retention.ms": 5000})", act.context.problems);
  if (config == nullptr) return;
  check_broker_changes(*config, act.context);
  member_in(act.step, "config") = config_as_texts(*config);
  act.fault.text = fmt::format("alter the config of {}: {}", owner, text_of_changes(*config));
}

void read_fail_directory(const KafkaAct& act) {
  const std::string brokers = read_servers(act.verb.value, false, act);
  const std::int64_t last = need_directories(act, R"(, or write "fail_disk")");
  if (last == 0) return;
  const std::int64_t written = read_directory(act), directory = written > 0 ? written : last;
  put_number(act.step, "directory", directory);
  act.fault.text = fmt::format("fail directory {} of {}", directory, brokers);
}

void read_fill_disk(const KafkaAct& act) {
  const std::int64_t directory = read_directory(act);
  const std::string servers = read_servers(act.verb.value, directory <= 1, act);  // a controller has one directory
  put_number(act.step, "directory", directory);
  act.fault.text =
      directory == 0 ? "fill the disk of " + servers : fmt::format("fill directory {} of {}", directory, servers);
}

void read_move_replica(const KafkaAct& act) {
  read_named_partition(act);
  const Value* on = need(act.object, "on", act.verb, "\"b1\"", act.context.problems);
  const std::string brokers = on == nullptr ? "" : read_servers(*on, false, act);
  if (need_directories(act, "") == 0) return;
  const std::int64_t directory = read_directory(act);
  put_number(act.step, "directory", directory);
  act.fault.text = fmt::format("move {} on {} to {}", act.verb.value.text, brokers,
                               directory == 0 ? "another directory" : fmt::format("directory {}", directory));
}

void keep_altered_config(const Member& verb, const Value& config, sim::Fault& fault) {
  const auto is_modelled = [](const Member& setting) {
    return !setting.value.is(Value::Kind::null) &&
           std::ranges::contains(std::to_array<std::string_view>({kMinInsyncReplicas, "unclean.leader.election.enable",
                                                                  kThrottledLeaders, kThrottledFollowers}),
                                 setting.key);
  };
  if (std::ranges::all_of(config.members, is_modelled)) return;
  fault.text = fmt::format("alter the config of {}: {}", verb.value.text, text_of_changes(config));
  fault.external = sim::ExternalAction{.traits = &traits_of(fault),
                                       .written = R"({"config": )" + json_of(config) + "}",
                                       .played = R"({"config": )" + json_of(config_as_texts(config)) + "}"};
}

Value without_deleted_keys(const Value& config, KeyOwner owner, Problems& problems) {
  const auto is_deleted = [](const Member& setting) { return setting.value.is(Value::Kind::null); };
  for (const Member& setting : config.members) {
    if (!is_deleted(setting)) continue;
    if (is_key_of(owner, setting.key)) {
      refuse_in_model(setting, "the model cannot delete a setting", problems);
    } else {
      problems.error_at_key("unknown-key", setting, fmt::format("\"{}\" is not {}", setting.key, kind_of(owner)),
                            home_of_key(setting.key));
    }
  }
  Value rest = config;
  std::erase_if(rest.members, is_deleted);
  return rest;
}

void mark_recreated_topics(const model::ClusterConfig& config, std::vector<sim::Fault>& faults) {
  for (sim::Fault& creation : faults) {
    const auto is_earlier_deletion = [&](const sim::Fault& one) {
      return traits_of(one).name == "delete_topic" && one.topic == creation.topic && comes_before(one, creation);
    };
    if (creation.kind != sim::FaultKind::create_topic || model::index(creation.topic) >= config.topics.size() ||
        std::ranges::none_of(faults, is_earlier_deletion))
      continue;
    const std::string name = json_string(config.topics[model::index(creation.topic)].name);
    creation.external = sim::ExternalAction{.traits = &traits_of(creation),
                                            .written = R"({"create_topic": )" + name + "}",
                                            .played = R"({"topic": )" + name + "}"};
    creation.kind = sim::FaultKind::external;
  }
}

bool alters_min_insync_replicas(const sim::Fault& fault) {
  return fault.alteration.min_insync_replicas ||
         (fault.external &&
          part_or_null(tree_of_json(fault.external->written), "config").find(kMinInsyncReplicas) != nullptr);
}

}  // namespace scenarios
