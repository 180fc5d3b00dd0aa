#include "tools/cluster_files/readers/client_file.h"

#include <algorithm>
#include <set>
#include <utility>

#include "model/base/small_vec.h"
#include "model/base/stable_sort.h"
#include "model/client/libraries.h"
#include "model/rules/rules.h"
#include "scenarios/json/lookalikes.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/client_spelling.h"
#include "scenarios/plan/consistency.h"
#include "scenarios/plan/key_tables.h"
#include "sim/kernel/number_words.h"
#include "sim/kernel/unknown_value.h"
#include "tools/cluster_files/readers/client_keys.h"
#include "tools/cluster_files/readers/setting_sources.h"
#include "tools/cluster_files/readers/text_lines.h"

namespace scenarios {
namespace {

using model::Library;

bool has_role(const ProcessPart& part, KeyOwner role) {
  return model::has_any(part.settings, [&](const StatedSetting& setting) {
    const std::string& key = setting.property.key;
    return role == KeyOwner::consumer ? is_consumer_key(key) : is_producer_key(key) || key.starts_with("compression.");
  });
}

// Returns the last `depth` components of a path. The entries of "ignored_settings" end a name at a blank or a colon.
std::string end_of_path(std::string_view path, std::size_t depth) {
  constexpr std::size_t kBytesMax = 200;
  std::size_t begin = path.size();
  for (; depth > 0 && begin != std::string_view::npos && begin > 0; --depth) begin = path.rfind('/', begin - 1);
  std::string end(path.substr(begin + 1));
  if (end.size() > kBytesMax) end.erase(0, end.size() - kBytesMax);
  std::ranges::replace_if(
      end, [](char c) { return c <= ' ' || c > '~' || c == ':' || c == '='; }, '_');
  return end;
}

std::vector<std::string> distinct_file_names(const std::vector<ProcessPart>& parts) {
  constexpr std::size_t kDepthMax = 4;
  std::vector<std::string> names(parts.size());
  for (std::size_t depth = 1; depth <= kDepthMax; ++depth) {
    std::vector<std::string> ends;
    ends.reserve(parts.size());
    for (const ProcessPart& part : parts) ends.push_back(end_of_path(part.place.file->name, depth));
    const std::multiset<std::string> all(ends.begin(), ends.end());
    for (std::size_t i = 0; i < parts.size(); ++i) {
      if (names[i].empty() && all.count(ends[i]) == 1) names[i] = ends[i];
    }
  }
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (names[i].empty()) names[i] = end_of_path(parts[i].place.file->name, 1) + "#" + std::to_string(i + 1);
  }
  return names;
}

class ClientReader {
 public:
  ClientReader(const ProcessPart& part, KeyOwner role, ClusterInput& input)
      : part_(part), input_(input), is_strict_(role == KeyOwner::producer && has_role(part, role)) {
    client_.role = role;
    for (const StatedSetting& setting : part.settings) {
      if (client_key_in(setting.property.key).only.value_or(role) == role) settings_.push_back(&setting);
    }
    // A key with a prefix outranks the same key without one, so it comes later.
    model::stable_sort(settings_, {},
                       [](const StatedSetting* one) { return client_key_in(one->property.key).prefix.size(); });
    const auto keys_of = [&](Library library) {
      return std::ranges::count_if(settings_, [&](const StatedSetting* one) {
        return library_of_key(client_key_in(one->property.key)) == library;
      });
    };
    if (keys_of(Library::librdkafka) >= std::max<std::ptrdiff_t>(keys_of(Library::java), 1))
      client_.library = Library::librdkafka;
  }

  FileClient read_consumer(const model::Profile& profile) {
    model::ConsumerConfig config = is_java() ? profile.consumer : model::librdkafka::consumer_defaults();
    for (const StatedSetting* setting : settings_) take(*setting, config);
    return client_;
  }

  FileClient read_producer(const model::Profile& profile) {
    model::ProducerConfig config = is_java() ? profile.producer : model::librdkafka::producer_defaults();
    for (const StatedSetting* setting : settings_) take(*setting, config);
    const bool is_transactional = client_.unused.contains("transactional.id");
    // rd_kafka_conf_finalize turns idempotence on for a transactional producer.
    if (is_transactional && !is_java() && client_.config.try_emplace("enable.idempotence", "true").second)
      config.enable_idempotence = true;
    // Idempotence and transactions imply acks=all in every release (ProducerConfig.maybeOverrideAcksAndRetries).
    const bool demands_idempotence = client_.config.contains("enable.idempotence") && config.enable_idempotence;
    if (!client_.acks && (!is_java() || is_transactional || demands_idempotence)) client_.acks = model::Acks::all;
    config.acks = client_.acks.value_or(config.acks);
    client_.has_weak_acks = config.acks != model::Acks::all;
    if (is_java() && config.delivery_timeout < config.linger + config.request_timeout) drop_delivery_timeout();
    ExplicitKeys set;
    for (const auto& [key, value] : client_.config) set.push_back(key);
    const std::string conflict = settle_producer(config, set, profile.version).conflict;
    if (!conflict.empty()) part_.place.error("conflict", conflict);
    if (!client_.acks && client_.has_weak_acks && !has_open_acks_) note_missing_acks();
    return client_;
  }

 private:
  bool is_java() const { return client_.library == Library::java; }

  template <typename Config>
  void take(const StatedSetting& setting, Config& config) {
    const ClientKey key = client_key_in(setting.property.key);
    const std::string text(trimmed(setting.property.value, kLineBlanks));
    const std::string name(is_java() ? key.spelling : key.name);
    if (key.name == "acks") {
      take_acks(setting, text);
    } else if (key.name == kBootstrapServers) {
      client_.addresses = text;
    } else if (const Setting<Config>* row = find_in(keys_of(&config).modelled, name)) {
      take_value(setting, *row, text, config);
    } else if (!text.empty() && text != "null") {
      client_.unused[name.ends_with("transactional.id") ? "transactional.id" : name] = text;
    }
  }

  // Several keys can set acks, and the weakest value counts.
  void take_acks(const StatedSetting& setting, const std::string& text) {
    if (client_.role != KeyOwner::producer) return;
    if (!placeholder_in(text).empty()) {
      has_open_acks_ = input_.assumes_settings = true;
      input_.knowledge.not_understood.emplace_back("acks has a placeholder; write its value.");
      return warn_of_placeholder(setting, "acks");
    }
    model::ProducerConfig probe;
    const Complaint complaint = apply_key({}, "acks", text, probe);
    if (!complaint.message.empty()) return setting.value_place().error(complaint.code, complaint.message);
    if (client_.acks.value_or(model::Acks::all) == model::Acks::all || probe.acks == model::Acks::none)
      client_.acks = probe.acks;
  }

  template <typename Config>
  void take_value(const StatedSetting& setting, const Setting<Config>& row, std::string text, Config& config) {
    const std::string key(row.key);
    client_.config.erase(key);
    client_.unused.erase(key);
    if (row.kind == SettingKind::text && text.empty()) return;
    if (!placeholder_in(text).empty()) {
      // Any name does for a group, and for one of its members.
      if (key == "group.instance.id") client_.config[key] = json_string("");
      if (key == "group.id" || key == "group.instance.id") return;
      client_.unused[key] = sim::kUnknownValue;
      return warn_of_placeholder(setting, key);
    }
    // Released audits accepted any number that is too large, and saved inputs must still open.
    if (whole_number<std::int64_t>(text) > row.max && row.kind < SettingKind::boolean) text = std::to_string(row.max);
    const Complaint complaint = apply_key({}, key, text, config);
    if (complaint.message.empty() || complaint.is_applied) {
      text = client_value_of(client_.library, key, row.kind, row.max, text);
      if (row.kind < SettingKind::boolean) text = std::to_string(whole_number<std::int64_t>(text).value_or(0));
      client_.config[key] = row.kind > SettingKind::boolean ? json_string(text) : text;
      places_[key] = setting.value_place();
    } else if (complaint.code == "not-modelled") {
      client_.unused[key] = text;
    } else if (is_strict_ && !complaint.is_warning) {
      setting.value_place().error(complaint.code, complaint.message);
    } else {
      client_.unused[key] = sim::kUnknownValue;
      setting.value_place().unused_key('"' + key + "\" has a value that Fencepost cannot use",
                                       "the limits that it could decide stay undecided");
    }
  }

  static void warn_of_placeholder(const StatedSetting& setting, const std::string& key) {
    setting.value_place().warning("placeholder", "this placeholder is not filled in, so \"" + key + "\" is unknown",
                                  "write its value, or take the file as the process gets it");
  }

  void drop_delivery_timeout() {
    const std::string key = "delivery.timeout.ms";
    if (client_.config.erase(key) == 0) return;
    client_.unused[key] = sim::kUnknownValue;
    places_.at(key).warning("conflict", key + " must be at least linger.ms + request.timeout.ms",
                            "the limits that it could decide stay undecided");
  }

  // A new line gets the prefix of the producer's other keys.
  void note_missing_acks() {
    const std::string prefix(settings_.empty() ? "" : client_key_in(settings_.back()->property.key).prefix);
    input_.knowledge.sources.push_back(source_of_unset_key(part_, "acks", prefix));
  }

  const ProcessPart& part_;
  ClusterInput& input_;
  // Released versions did not read the other files, so a bad value in one of those must not refuse a saved input.
  bool is_strict_;
  bool has_open_acks_ = false;
  std::vector<const StatedSetting*> settings_;  // of this role
  std::map<std::string, InputPlace> places_;    // of the values in the config
  FileClient client_;
};

std::string files_named(std::vector<std::string> files) {
  std::ranges::sort(files);
  return (files.size() > 1 ? "Each of " : "") + sim::first_few(std::move(files), "files");
}

}  // namespace

std::vector<FileClient> read_clients(const model::Profile& profile, bool is_release_given, ClusterInput& input) {
  std::vector<FileClient> clients;
  std::vector<std::string> without_role, without_acks;
  const std::vector<std::string> names = distinct_file_names(input.clients);
  for (std::size_t i = 0; i < names.size(); ++i) {
    const ProcessPart& part = input.clients[i];
    const bool writes = has_role(part, KeyOwner::producer), reads = has_role(part, KeyOwner::consumer);
    input.has_consumer = input.has_consumer || reads || !writes;
    if (!writes && !reads) without_role.push_back(names[i]);
    if (writes || !reads) {
      clients.emplace_back(ClientReader(part, KeyOwner::producer, input).read_producer(profile)).file = names[i];
      if (!clients.back().acks) without_acks.push_back(names[i]);
    }
    if (reads || !writes)
      clients.emplace_back(ClientReader(part, KeyOwner::consumer, input).read_consumer(profile)).file = names[i];
  }
  if (!without_role.empty()) {
    input.assumptions.push_back(files_named(without_role) +
                                " could be a producer's or a consumer's file, so it counts as both; exclude the file "
                                "of a tool with --ignore.");
  }
  if (!without_acks.empty() && !is_release_given) {
    input.assumptions.push_back(files_named(without_acks) + " sets no acks, so the default of a Java client " +
                                std::string(profile.version) +
                                " applies, which is acks=" + (profile.producer.acks == model::Acks::all ? "all" : "1") +
                                "; give --client-version for another release.");
  }
  return clients;
}

}  // namespace scenarios
