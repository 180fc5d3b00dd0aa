#include "scenarios/plan/kafka_only.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "scenarios/json/decode.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/on_kafka/faults.h"
#include "scenarios/on_kafka/invariants.h"
#include "scenarios/plan/code_places.h"
#include "scenarios/plan/kafka_acts.h"
#include "scenarios/plan/upgrade.h"

namespace scenarios {
namespace {

// A new key needs one row here. The loader, `describe on_kafka` and the schema (ACCEPT=1) read this table.
constexpr auto kKafkaOnlyKeys = std::to_array<KafkaKey>({
    {"torn_writes", Value::Kind::boolean, "true", "A power loss may keep a part of an unsynced write."},
    {"delayed_threads", Value::Kind::boolean, "false",
     "The seed delays threads for up to 50 ms where they take or release a lock."},
    {"check_each_recovery", Value::Kind::boolean, "false",
     "The cluster must recover after each group of faults, and not only at the end."},
    {kApplicationKey, Value::Kind::boolean, "false",
     "The scenario needs the program of --client, so its faults may name that program and its topics."},
    {kLogDirectories, Value::Kind::integer, "1",
     "Each broker has this many log directories, from 1 to 4. The first one has the metadata log.", 1,
     kLogDirectoriesMax},
});

struct FaultReader {
  std::string_view name;
  void (*read)(const KafkaAct& act);
};
constexpr auto kFaultReaders = std::to_array<FaultReader>({
    {kUpgrade, read_upgrade},
    {"delete_records", read_delete_records},
    {"delete_topic", read_delete_topic},
    {"add_partitions", read_add_partitions},
    {"cancel_reassignment", read_cancel_reassignment},
    {"alter_broker_config", read_alter_broker_config},
    {"fail_directory", read_fail_directory},
    {"fill_disk", read_fill_disk},
    {"move_replica", read_move_replica},
    {"hold_thread", read_hold_thread},
    {"fail_io", read_fail_io},
});
static_assert(std::ranges::equal(kFaultReaders, kKafkaFaults, {}, &FaultReader::name, &sim::FaultTraits::name));

bool has_its_type(const KafkaKey& key, const Value& value, Problems& problems) {
  const std::string what = fmt::format("\"{}\"", key.name);
  if (key.kind == Value::Kind::boolean) return read_boolean(value, what, problems).has_value();
  if (key.kind == Value::Kind::integer) return read_integer(value, what, key.min, key.max, problems).has_value();
  return read_text(value, what, problems).has_value();
}

}  // namespace

bool has_mistakes(Problems problems) {
  problems.drop(kNeedsKafka);
  return problems.has_errors();
}

void refuse_in_model(const Member& member, std::string reason, Problems& problems) {
  problems.error_at_key(kNeedsKafka, member, std::move(reason), "use run --on-kafka or test --on-kafka");
}

std::int64_t log_directories_of(const Value& scenario) {
  return std::max<std::int64_t>(part_or_null(part_or_null(scenario, kOnKafka), kLogDirectories).integer, 1);
}

void check_transaction_version(const Value& cluster, Problems& problems) {
  if (const Member* level = part_or_null(cluster, "config").find_member(kTransactionVersion)) {
    problems.drop_warnings_at(level->key_at);
    refuse_in_model(*level, "the model has no transactions", problems);
  }
  for (const Member& broker : part_or_null(cluster, "per_broker").members) {
    if (const Member* level = broker.value.find_member(kTransactionVersion))
      problems.error_at_key("conflict", *level, "\"transaction.version\" is a feature level of the whole cluster",
                            "set it in the \"config\" of the cluster");
  }
}

std::span<const KafkaKey> kafka_keys() { return kKafkaOnlyKeys; }

std::string_view type_of(const KafkaKey& key) {
  if (key.kind == Value::Kind::boolean) return "boolean";
  return key.kind == Value::Kind::integer ? "integer" : "string";
}

void check_kafka_keys(const Value& object, Problems& problems) {
  if (!object.is_object()) {
    problems.error("wrong-type", object, "\"on_kafka\" is an object, not " + describe(object));
    return;
  }
  std::vector<std::string_view> names;
  for (const KafkaKey& key : kKafkaOnlyKeys) {
    names.push_back(key.name);
    const Member* member = object.find_member(key.name);
    if (member == nullptr || !has_its_type(key, member->value, problems)) continue;
    problems.error_at_key(kNeedsKafka, *member, fmt::format("\"{}\" exists only for Kafka's own code", key.name),
                          "use run --on-kafka or test --on-kafka, or remove the key");
  }
  check_keys(object, names, "\"on_kafka\"", problems);
}

void read_kafka_fault(const Member& verb, const Value& object, sim::Fault& fault, const FaultContext& context) {
  const sim::FaultTraits& traits = traits_of(fault);
  refuse_in_model(verb,
                  is_upgrade(fault) ? "mixed versions are not modelled"
                                    : fmt::format("\"{}\" exists only for Kafka's own code", verb.key),
                  context.problems);
  Value step = tree_of_json("{}"), written = object;
  std::ranges::find(kFaultReaders, traits.name, &FaultReader::name)->read({verb, object, context, fault, step});
  std::erase_if(written.members, [&](const Member& member) {
    return member.key != verb.key && !std::ranges::contains(traits.members, member.key);
  });
  if (!fault.external->written.empty()) return;  // the reader has chosen its own spelling
  fault.external->written = json_of(written);
  fault.external->played = json_of(step);
}

std::string refusal_of_kafka_invariant(std::string_view name) {
  if (!find_kafka_invariant(name)) return "";
  return fmt::format("\"{}\" is checked only on Kafka's own code; use run --on-kafka or test --on-kafka", name);
}

}  // namespace scenarios
