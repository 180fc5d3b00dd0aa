#include "scenarios/plan/kafka_only.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "scenarios/json/decode.h"
#include "scenarios/on_kafka/faults.h"
#include "scenarios/on_kafka/invariants.h"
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
});

struct FaultReader {
  std::string_view name;
  void (*read)(const Member& verb, const Value& object, sim::Fault& fault, const FaultContext& context);
};
constexpr auto kFaultReaders = std::to_array<FaultReader>({
    {kUpgrade, read_upgrade},
});
static_assert(std::ranges::equal(kFaultReaders, kKafkaFaults, {}, &FaultReader::name, &sim::FaultTraits::name));

bool has_its_type(const KafkaKey& key, const Value& value, Problems& problems) {
  const std::string what = fmt::format("\"{}\"", key.name);
  if (key.kind == Value::Kind::boolean) return read_boolean(value, what, problems).has_value();
  if (key.kind == Value::Kind::integer) return read_integer(value, what, 0, INT64_MAX, problems).has_value();
  return read_text(value, what, problems).has_value();
}

}  // namespace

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
  std::ranges::find(kFaultReaders, traits_of(fault).name, &FaultReader::name)->read(verb, object, fault, context);
}

std::string refusal_of_kafka_invariant(std::string_view name) {
  if (!find_kafka_invariant(name)) return "";
  return fmt::format("\"{}\" is checked only on Kafka's own code; use run --on-kafka or test --on-kafka", name);
}

}  // namespace scenarios
