#include "scenarios/plan/settings.h"

#include <algorithm>
#include <optional>

#include "model/rules/rules.h"
#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/librdkafka_checks.h"

namespace scenarios {
namespace {

std::optional<std::string> text_of_scalar(const Value& value) {
  switch (value.kind) {
    case Value::Kind::boolean:
      return value.boolean ? "true" : "false";
    case Value::Kind::integer:
    case Value::Kind::number:
    case Value::Kind::string:
      return value.text;
    case Value::Kind::null:
    case Value::Kind::array:
    case Value::Kind::object:
      break;
  }
  return std::nullopt;
}

template <typename Owner>
void apply_object(const Value& object, Owner&& owner, Problems& problems, std::string_view version) {
  if (!object.is_object()) {
    problems.error("wrong-type", object, "expected an object of configuration keys, not " + describe(object));
    return;
  }
  for (const Member& member : object.members) {
    const std::optional<std::string> text = text_of_scalar(member.value);
    if (!text) {
      problems.error("wrong-type", member.value,
                     "\"" + member.key + "\" is a number, a boolean or a string, not " + describe(member.value));
      continue;
    }
    const Complaint complaint = apply_key(version, member.key, *text, owner);
    if (complaint.message.empty()) continue;
    const std::string& hint = complaint.hint_in_file.empty() ? complaint.hint : complaint.hint_in_file;
    if (complaint.is_of_other_mode || (complaint.code == "not-modelled" && complaint.is_about_key)) {
      problems.unused_key(complaint.code, member.key_at, member.key_end, complaint.message, hint);
    } else if (complaint.is_warning) {
      problems.warning_at_key(complaint.code, member, complaint.message, hint);
    } else if (complaint.is_about_key) {
      problems.error_at_key(complaint.code, member, complaint.message, hint);
    } else {
      problems.error(complaint.code, member.value, complaint.message, hint);
    }
  }
}

void warn_of_librdkafka_refusal(KeyOwner owner, const Value& object, Problems& problems) {
  if (const std::string refusal = librdkafka_refusal(owner, object); !refusal.empty())
    problems.warning("conflict", object, refusal);
}

}  // namespace

std::optional<model::Acks> acks_of(std::string_view word) {
  if (word == "all" || word == "-1") return model::Acks::all;
  if (word == "0") return model::Acks::none;
  if (word == "1") return model::Acks::leader;
  return std::nullopt;
}

std::string why_without_effect(std::string_view key, const sim::Plan& plan) {
  if (std::ranges::contains(kMemberKeys, key) &&
      std::ranges::none_of(plan.config.consumers, &model::ConsumerConfig::subscribes))
    return "\"" + std::string(key) + R"(" has no effect without --consumers or "subscribe": true)";
  const bool chooses_replica = key == "client.rack" || key == "replica.selector.class";
  if (!chooses_replica || plan.rules->consumers_read_from_followers) return {};
  return "\"" + std::string(key) + "\" chooses no replica in Kafka " + plan.version +
         ": only leaders serve consumers before 2.4 (KIP-392)";
}

std::string why_rack_is_unknown(std::string_view rack, const model::ClusterConfig& config) {
  if (rack.empty() || std::ranges::count(config.racks, rack) > 0) return {};
  return "no broker is in the rack \"" + std::string(rack) + "\", so its consumers read from the leaders";
}

void apply_config(const Value& object, NodeSettings settings, Problems& problems) {
  apply_object(object, settings, problems, settings.version);
}
void apply_config(const Value& object, model::TopicConfig& topic, Problems& problems) {
  apply_object(object, topic, problems, {});
}
void apply_config(const Value& object, model::ProducerConfig& producer, Problems& problems, std::string_view version) {
  apply_object(object, producer, problems, version);
  if (producer.library == model::Library::librdkafka) warn_of_librdkafka_refusal(KeyOwner::producer, object, problems);
}
void apply_config(const Value& object, model::ConsumerConfig& consumer, Problems& problems, std::string_view version) {
  apply_object(object, consumer, problems, version);
  if (consumer.library == model::Library::librdkafka) warn_of_librdkafka_refusal(KeyOwner::consumer, object, problems);
}

}  // namespace scenarios
