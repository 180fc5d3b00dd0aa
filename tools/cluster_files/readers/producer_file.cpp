#include "tools/cluster_files/readers/producer_file.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "model/base/lower_case.h"
#include "model/base/small_vec.h"
#include "model/client/libraries.h"
#include "model/rules/rules.h"
#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/client_spelling.h"
#include "scenarios/plan/consistency.h"
#include "scenarios/plan/key_tables.h"
#include "tools/cluster_files/readers/text_lines.h"

namespace scenarios {
namespace {

// These keys, and its aliases, show that librdkafka reads the file.
constexpr auto kLibrdkafkaKeys = std::to_array<std::string_view>({
    "api.version.request",
    "batch.num.messages",
    "broker.version.fallback",
    "compression.codec",
    "compression.level",
    "delivery.report.only.error",
    "enable.gapless.guarantee",
    "metadata.broker.list",
    "partitioner",
    "queue.buffering.max.kbytes",
    "queue.buffering.max.messages",
    "sasl.mechanisms",
    "sasl.password",
    "sasl.username",
    "socket.keepalive.enable",
    "socket.timeout.ms",
    "ssl.ca.location",
    "ssl.certificate.location",
    "ssl.key.location",
    "statistics.interval.ms",
    "topic.metadata.refresh.interval.ms",
});
// Applications that embed a producer put one of these prefixes before its keys.
std::string_view without_producer_prefix(std::string_view key) {
  for (const std::string_view prefix : {"kafka.producer.", "producer.override.", "producer."}) {
    if (key.starts_with(prefix)) return key.substr(prefix.size());
  }
  return key;
}

std::string_view java_key_of(std::string_view key) {
  return client_key_of(model::Library::librdkafka, without_producer_prefix(key));
}

// 0, 1, and 2 for all.
int strength_of(model::Acks acks) { return acks == model::Acks::all ? 2 : acks == model::Acks::leader ? 1 : 0; }

class ProducerReader {
 public:
  ProducerReader(const ProcessPart& part, const model::Profile& profile) : part_(part), profile_(profile) {}

  SketchProducer read(std::vector<std::string>& assumptions) {
    for (const StatedSetting& setting : part_.settings) {
      const std::string_view key = without_producer_prefix(setting.property.key);
      is_librdkafka_ = is_librdkafka_ || java_key_of(key) != key || model::is_among(kLibrdkafkaKeys, key);
    }
    for (const StatedSetting& setting : part_.settings) collect(setting);
    if (is_librdkafka_) add_implied_idempotence();
    SketchProducer producer;
    model::ProducerConfig config = is_librdkafka_ ? model::librdkafka::producer_defaults() : profile_.producer;
    producer.library = config.library;
    config.acks = producer.acks = acks_.value_or(model::Acks::all);
    for (const auto& [key, value] : values_) {
      const Complaint complaint = apply_key(profile_.version, key, value.text, config);
      if (complaint.message.empty() || complaint.is_applied) {
        const auto& row = *row_of(key);
        const std::string text = client_value_of(config.library, key, row.kind, row.max, value.text);
        producer.config.push_back({key, row.kind == SettingKind::word ? scenarios::quoted(text) : text});
      }
      if (!complaint.message.empty() && !complaint.is_warning) value.place.error(complaint.code, complaint.message);
    }
    const auto is_set = [&](std::string_view key) {
      return std::any_of(producer.config.begin(), producer.config.end(),
                         [&](const auto& row) { return row.key == key; });
    };
    if (!is_librdkafka_ && is_set("delivery.timeout.ms") &&
        config.delivery_timeout < config.linger + config.request_timeout) {
      values_.at("delivery.timeout.ms")
          .place.warning("conflict",
                         "delivery.timeout.ms must be at least linger.ms + request.timeout.ms; it is taken as not set");
      std::erase_if(producer.config, [](const SketchSetting& row) { return row.key == "delivery.timeout.ms"; });
    }
    ExplicitKeys set;
    for (const SketchSetting& row : producer.config) set.push_back(row.key);
    const std::string conflict = settle_producer(config, set, profile_.version).conflict;
    if (!conflict.empty()) part_.place.error("conflict", conflict);
    if (!acks_ && !is_librdkafka_) {
      assumptions.push_back(file_name_of(part_.place.file->name) +
                            " sets no acks, so acks=all applies; Java clients before 3.0 use acks=1.");
    }
    return producer;
  }

 private:
  struct ProducerValue {
    std::string text;
    InputPlace place;
  };

  const Setting<model::ProducerConfig>* row_of(std::string_view key) const {
    return find_in(producer_settings(is_librdkafka_ ? model::Library::librdkafka : model::Library::java), key);
  }

  void collect(const StatedSetting& setting) {
    const std::string_view key = java_key_of(setting.property.key);
    std::string text(trimmed(setting.property.value, kLineBlanks));
    if (key == "acks") {
      model::ProducerConfig probe;
      const Complaint complaint = apply_key({}, key, text, probe);
      if (!complaint.message.empty()) return setting.value_place().error(complaint.code, complaint.message);
      if (!acks_ || strength_of(probe.acks) < strength_of(*acks_)) acks_ = probe.acks;  // several keys can set it
    }
    // The generated client has no keys, so its partitioner does not matter.
    const auto* row = row_of(key);
    if (row == nullptr || key == "partitioner") return;
    // Released audits accepted any number that is too large, and saved inputs must still open.
    if (whole_number<std::int64_t>(text) > row->max && row->kind != SettingKind::boolean)
      text = std::to_string(row->max);
    values_[std::string(key)] = {std::move(text), setting.value_place()};
  }

  void add_implied_idempotence() {
    // rd_kafka_conf_finalize turns idempotence on for a transactional producer.
    const auto is_transactional = [](const StatedSetting& setting) {
      return java_key_of(setting.property.key) == "transactional.id" && !setting.property.value.empty();
    };
    if (model::has_any(part_.settings, is_transactional) && !values_.contains("enable.idempotence"))
      values_["enable.idempotence"] = {"true", part_.place};
  }

  const ProcessPart& part_;
  const model::Profile& profile_;
  bool is_librdkafka_ = false;
  std::optional<model::Acks> acks_;
  std::map<std::string, ProducerValue> values_;
};

}  // namespace

bool is_producer_key(const std::string& key) {
  if (key == "acks" || key == "batch.num.messages" || key == "compression.codec") return true;
  if (key.starts_with("queue.buffering.") || key.starts_with("message.send.")) return true;
  const std::string_view of_java = java_key_of(key);
  return of_java == "acks" || (is_key_of(KeyOwner::producer, of_java) && !is_key_of(KeyOwner::consumer, of_java) &&
                               !is_key_of(KeyOwner::cluster, of_java));
}

bool is_used_producer_key(std::string_view key) {
  return java_key_of(key) == "acks" || find_setting<model::ProducerConfig>(java_key_of(key)) != nullptr ||
         find_in(producer_settings(model::Library::librdkafka), java_key_of(key)) != nullptr;
}

std::optional<SketchProducer> read_producer(const model::Profile& profile, ClusterInput& input) {
  std::optional<SketchProducer> weakest;
  const ProcessPart* tested = nullptr;
  std::string name;
  std::vector<std::string> assumptions;
  for (const ProcessPart& part : input.producers) {
    std::vector<std::string> own;
    SketchProducer producer = ProducerReader(part, profile).read(own);
    const std::string& file = part.place.file->name;
    if (weakest && std::pair(strength_of(weakest->acks), name) <= std::pair(strength_of(producer.acks), file)) continue;
    weakest = std::move(producer);
    name = file;
    assumptions = std::move(own);
    tested = &part;
  }
  for (const ProcessPart& part : input.producers) {
    for (const StatedSetting& setting : part.settings) {
      Property property = setting.property;
      if (is_used_producer_key(property.key)) continue;
      const std::string_view key = setting.property.key;
      property.key = key.ends_with("transactional.id") ? "transactional.id" : java_key_of(key);
      if (&part == tested || property.key == "transactional.id") input.producer_settings.push_back(std::move(property));
    }
  }
  if (input.producers.size() > 1) {
    assumptions.push_back("Only the producer with the weakest acks is tested: " + file_name_of(name) + ".");
  }
  input.assumptions.insert(input.assumptions.end(), assumptions.begin(), assumptions.end());
  return weakest;
}

void use_producer(const SketchProducer& producer, ClusterStory& story) {
  constexpr std::string_view kAll = R"("acks": "all")";
  const bool is_all = producer.acks == model::Acks::all;
  std::string members = is_all ? std::string(kAll) : "\"acks\": " + std::to_string(strength_of(producer.acks));
  if (producer.library == model::Library::librdkafka) members += R"(, "library": "librdkafka")";
  std::string config;
  for (const SketchSetting& setting : producer.config) {
    config += (config.empty() ? "" : ",\n                ") + quoted(setting.key) + ": " + setting.value;
  }
  std::string& client = story.clients.front();
  const std::size_t at = client.find(kAll);
  if (at == std::string::npos) return;
  client.replace(at, kAll.size(), members);
  if (!config.empty()) client.insert(client.size() - 1, ",\n     \"config\": {" + config + "}");
  if (is_all) return;
  std::erase_if(story.expectations, [](const std::string& row) {
    return has_text(row, "\"record_lost\"") || has_text(row, "\"records_acknowledged\"");
  });
}

}  // namespace scenarios
