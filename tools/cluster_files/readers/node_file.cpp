#include "tools/cluster_files/readers/node_file.h"

#include <algorithm>
#include <array>
#include <iterator>

#include "model/base/lower_case.h"
#include "model/base/small_vec.h"
#include "model/rules/rules.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/consistency.h"
#include "scenarios/plan/key_tables.h"

namespace scenarios {
namespace {

// About the node or the cluster itself.
constexpr auto kPlaceKeys = std::to_array<std::string_view>({
    "broker.id",
    "broker.rack",
    "controller.quorum.bootstrap.servers",
    "controller.quorum.voters",
    "default.replication.factor",
    "inter.broker.protocol.version",
    "metadata.version",
    "node.id",
    "num.partitions",
    "offsets.topic.replication.factor",
    "process.roles",
    "transaction.state.log.min.isr",
    "transaction.state.log.replication.factor",
    "zookeeper.connect",
    "zookeeper.metadata.migration.enable",
});
// What the model leaves out although it is about replication: these warn, the others only stand in the scenario.
constexpr auto kReplicationKeys = std::to_array<std::string_view>({
    kAutoCreate,
    "broker.id.generation.enable",
    "eligible.leader.replicas.enable",
    "metadata.max.retention.ms",
    "offsets.commit.required.acks",
    "remote.log.storage.system.enable",
    "unclean.recovery.strategy",
    "zookeeper.metadata.migration.enable",
});

bool is_modelled(std::string_view key) {
  return find_setting<model::BrokerSettings>(key) != nullptr || find_quorum_setting(key) != nullptr;
}

// Kafka trims values (ConfigDef.parseType).
std::string_view trimmed_as_kafka(std::string_view text) {
  while (!text.empty() && static_cast<unsigned char>(text.front()) <= 0x20U) text.remove_prefix(1);
  while (!text.empty() && static_cast<unsigned char>(text.back()) <= 0x20U) text.remove_suffix(1);
  return text;
}

// Kafka takes booleans in either case.
std::string lower(std::string_view text) { return model::lower_case(trimmed_as_kafka(text)); }

std::vector<std::string_view> list_entries(std::string_view text) {
  std::vector<std::string_view> parts;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    const std::string_view part = trimmed_as_kafka(text.substr(begin, end - begin));
    if (!part.empty()) parts.push_back(part);
    begin = end + 1;
  }
  return parts;
}

std::optional<std::int32_t> number_of(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  return whole_number<std::int32_t>(text);
}

class NodeReader {
 public:
  explicit NodeReader(NodeFile& node) : node_(node) {}

  void read() {
    NodeFile& node = node_;
    read_id(node);
    read_roles(node);
    read_voters(node);
    if (const Property* servers = find("controller.quorum.bootstrap.servers")) {
      node.bootstrap_servers = list_entries(servers->value).size();
      node.says_kraft = node.says_kraft || node.bootstrap_servers > 0;
    }
    node.says_zookeeper = find("zookeeper.connect") != nullptr;
    if (const Property* rack = find("broker.rack")) node.rack = trimmed_as_kafka(rack->value);
    if (const Property* protocol = find("inter.broker.protocol.version"))
      node.protocol = trimmed_as_kafka(protocol->value);
    node.partitions = count("num.partitions");
    node.replicas = count("default.replication.factor");
    node.offsets_replicas = count("offsets.topic.replication.factor");
    node.transactions_replicas = count("transaction.state.log.replication.factor");
    node.transactions_min_isr = count("transaction.state.log.min.isr");
  }

 private:
  const Property* find(std::string_view key) const {
    const StatedSetting* setting = node_.find(key);
    return setting != nullptr ? &setting->property : nullptr;
  }
  void error(std::string_view code, const Property& at, std::string message, std::string hint = {}) {
    node_.find(at.key)->value_place().error(code, std::move(message), std::move(hint));
  }

  std::optional<std::int32_t> integer(std::string_view key, std::int32_t min) {
    const Property* property = find(key);
    if (property == nullptr) return std::nullopt;
    const auto number = number_of(trimmed_as_kafka(property->value));
    if (!number || *number < min) {
      const bool is_quoted = property->value.find_first_of("\"'") != std::string::npos;
      error("bad-value", *property, std::string(key) + " is a whole number from " + std::to_string(min),
            is_quoted ? "leave the quotes out: they are a part of a property's value" : "");
      return std::nullopt;
    }
    return number;
  }
  std::optional<std::int32_t> count(std::string_view key) {
    const auto number = integer(key, -1);
    return number && *number > 0 ? number : std::nullopt;
  }

  // -1: the broker gets a number from ZooKeeper.
  void read_id(NodeFile& node) {
    const auto broker = integer("broker.id", -1), id = integer("node.id", -1);
    if (broker && id && *broker != *id) {
      error("conflict", *find("node.id"), "node.id and broker.id are the same number");
    }
    node.id = id ? id : broker;
    if (node.id && *node.id < 0) node.id = std::nullopt;
  }

  void read_roles(NodeFile& node) {
    const Property* roles = find("process.roles");
    if (roles == nullptr || trimmed_as_kafka(roles->value).empty()) return;
    constexpr auto kRoles = std::to_array<std::string_view>({"broker", "controller"});
    node.says_kraft = true;
    node.is_broker = false;
    for (const std::string_view role : list_entries(roles->value)) {
      if (!std::ranges::contains(kRoles, role)) {
        error("bad-value", *roles, "a role is broker or controller", did_you_mean(role, kRoles));
      }
      node.is_broker = node.is_broker || role == kRoles[0];
      node.is_controller = node.is_controller || role == kRoles[1];
    }
  }

  // 1@host:9093,2@host:9093
  void read_voters(NodeFile& node) {
    const Property* voters = find("controller.quorum.voters");
    if (voters == nullptr) return;
    for (const std::string_view voter : list_entries(voters->value)) {
      const auto id = number_of(voter.substr(0, voter.find('@')));
      if (!id || *id < 0 || voter.find('@') == std::string_view::npos) {
        error("bad-value", *voters, "a voter is written id@host:port", "write 1@host1:9093,2@host2:9093");
        return;
      }
      if (std::ranges::contains(node.voters, *id)) {
        error("bad-value", *voters, "voter " + std::to_string(*id) + " appears twice in the list");
        return;
      }
      node.voters.push_back(*id);
    }
    node.says_kraft = node.says_kraft || !node.voters.empty();
  }

  NodeFile& node_;
};

// As the loader knows it: a member of an object of keys, which stands in the properties file.
Member member_of(const Property& property, const Source& source) {
  Member member;
  member.key = property.key;
  member.key_at = source.position(property.key_begin);
  member.key_end = property.key_end;
  member.value.kind = Value::Kind::string;
  member.value.at = source.position(property.value_begin);
  member.value.end = property.value_end;
  std::string_view text = trimmed_as_kafka(property.value);
  if (text.starts_with('+')) text.remove_prefix(1);
  member.value.text = text;
  const auto* row = find_setting<model::BrokerSettings>(property.key);
  const bool is_boolean = row != nullptr && row->kind == SettingKind::boolean;
  if (is_boolean) member.value.text = lower(property.value);
  return member;
}

// A class of one's own, as replica.selector.class may name, is no mistake.
bool is_own_class(const Property& property) {
  const auto* row = find_setting<model::BrokerSettings>(property.key);
  return row != nullptr && row->kind == SettingKind::word &&
         !std::ranges::contains(row->words, trimmed_as_kafka(property.value));
}

bool has_effect(std::string_view key, bool is_kraft, const NodeFile& node) {
  if (find_quorum_setting(key) != nullptr) return is_kraft;
  if (!node.is_broker && !is_of_controller(key)) return false;
  return !is_kraft || (!key.starts_with("zookeeper.") && key != "controller.socket.timeout.ms");
}

bool is_without_effect(const std::string& key) {
  const auto listed = unmodelled_broker_keys();
  return std::binary_search(listed.begin(), listed.end(), key) ||
         (is_plain_key(key) && is_unmodelled<model::BrokerSettings>(key));
}

void note_unknown(const Property& property, NodeFile& node, Problems& problems) {
  const bool is_told = node.unknown.size() + node.unreadable < Problems::kProblemsMax;  // no more are kept
  const std::string hint = is_told ? advice_on_broker_key(property.key) : std::string();
  const Position at = problems.source().position(property.key_begin);
  if (has_plain_key(property)) {
    node.unknown.push_back(property.key);
    problems.warning("unknown-key", at, property.key_end, "\"" + property.key + "\" is not a broker key of Kafka",
                     hint);
  } else {
    ++node.unreadable;
    problems.warning("unknown-key", at, property.key_end, "this is not a broker key of Kafka", hint);
  }
}

// Kafka reports every key, also those of the other mode. Such a key is skipped without a warning.
void read_reported_setting(const StatedSetting& setting, std::string_view version, bool is_kraft, NodeFile& node) {
  const std::string& key = setting.property.key;
  model::BrokerSettings broker = node.broker;
  model::QuorumSettings quorum = node.quorum;
  const Member member = member_of(setting.property, setting.file->source);
  const Complaint complaint = apply_key(version, key, member.value.text, NodeSettings{broker, &quorum, is_kraft});
  if (!complaint.message.empty()) {
    if (!complaint.is_warning) setting.value_place().error(complaint.code, complaint.message, complaint.hint);
    return;
  }
  if (broker == node.broker && quorum == node.quorum) return;
  node.broker = broker;
  node.quorum = quorum;
  if (has_effect(key, is_kraft, node)) node.written.push_back(key);
}

void read_setting(const StatedSetting& setting, std::string_view version, bool is_kraft, NodeFile& node) {
  const Property& property = setting.property;
  Problems& problems = setting.file->problems;
  const bool is_reported = setting.origin != SettingOrigin::file;
  const bool asks_for_nothing = property.key == kAutoCreate && lower(property.value) == "false";
  const bool is_left_out = is_own_class(property) || (is_about_replication(property.key) && !asks_for_nothing);
  if (is_modelled(property.key) && !is_own_class(property)) {
    if (is_reported) return read_reported_setting(setting, version, is_kraft, node);
    Value object;
    object.kind = Value::Kind::object;
    object.members.push_back(member_of(property, problems.source()));
    apply_config(object, NodeSettings{node.broker, &node.quorum, is_kraft}, problems);
    (has_effect(property.key, is_kraft, node) ? node.written : node.without_effect).push_back(property.key);
  } else if (setting.is_default) {
    return;
  } else if (is_left_out || asks_for_nothing || is_without_effect(property.key)) {
    if (!std::ranges::contains(kPlaceKeys, property.key)) node.without_effect.push_back(property.key);
    if (!is_left_out) return;
    setting.key_place().unused_key("\"" + property.key + "\" is a real key of Kafka, but has no effect in the model");
  } else if (!std::ranges::contains(kPlaceKeys, property.key)) {
    note_unknown(property, node, problems);
  }
}

}  // namespace

const StatedSetting* NodeFile::find(std::string_view key) const { return find_stated(settings, key); }

const StatedSetting* NodeFile::find_open(std::string_view key) const {
  const StatedSetting* open = nullptr;
  for (const ProcessPart* part : parts) {
    if (find_stated(part->settings, key) != nullptr) return nullptr;
    if (open == nullptr) open = find_stated(part->open, key);
  }
  return find(key) == nullptr ? open : nullptr;
}

bool is_simulated(std::string_view key, bool is_kraft) { return is_modelled(key) && has_effect(key, is_kraft, {}); }

InputPlace NodeFile::place_of(std::string_view key) const {
  const StatedSetting* setting = find(key);
  return setting != nullptr ? setting->key_place() : place;
}

bool is_of_controller(std::string_view key) {
  return key.starts_with("leader.imbalance.") || key == "auto.leader.rebalance.enable" ||
         key == "unclean.leader.election.enable";
}

bool is_about_replication(std::string_view key) { return std::ranges::contains(kReplicationKeys, key); }

bool may_decide_replication(std::string_view text) {
  constexpr auto kWords = std::to_array<std::string_view>(
      {"replicationfactor", "mininsync", "insyncreplica", "minisr", "uncleanleader", "uncleanelection",
       "replicaassignment", "reassignpartitions", "placementconstraints", "brokerrack", "kindkafkatopic"});
  std::string letters = model::lower_case(text);
  std::erase_if(letters, [](char c) { return c == '.' || c == '_' || c == '-' || c == ' ' || c == ':'; });
  return model::has_any(kWords, [&](std::string_view word) { return letters.find(word) != std::string::npos; });
}

bool shows_value(std::string_view key) { return is_modelled(key) || std::ranges::contains(kPlaceKeys, key); }

NodeFile read_node(const InputPlace& place, std::vector<StatedSetting> settings) {
  NodeFile node;
  node.place = place;
  node.settings = std::move(settings);
  std::erase_if(node.settings, [](const StatedSetting& setting) { return setting.is_unset; });
  NodeReader(node).read();
  return node;
}

void read_settings(const model::Profile& profile, bool is_kraft, NodeFile& node) {
  node.broker = profile.broker;
  node.quorum = profile.quorum;
  for (const StatedSetting& setting : node.settings) read_setting(setting, profile.version, is_kraft, node);
  const std::string conflict = broker_conflict(node.broker);
  if (conflict.empty()) return;
  for (const StatedSetting& setting : node.settings) {
    const std::string& key = setting.property.key;
    if (key.starts_with("replica.") && is_modelled(key)) return setting.value_place().error("conflict", conflict);
  }
}

}  // namespace scenarios
