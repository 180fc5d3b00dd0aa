// What the properties of one process say about its cluster: its roles and place, and the settings that the model has.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/config.h"
#include "tools/cluster_files/readers/cluster_input.h"

namespace model {
struct Profile;
}

namespace scenarios {

struct NodeFile {
  InputPlace place;                       // its most important file
  std::vector<StatedSetting> settings;    // each key once
  std::optional<std::int32_t> id;         // node.id or broker.id
  std::vector<const ProcessPart*> parts;  // what `settings` was merged from, the lowest rank first
  bool is_broker = true;
  bool is_controller = false;  // with a process of its own, or besides being a broker
  bool says_kraft = false;
  bool says_zookeeper = false;
  bool has_broker_id = false;  // a file that somebody wrote uses broker.id, which is typical of ZooKeeper mode
  bool has_own_file = false;   // and not only a template, or dynamic settings
  bool has_settings = false;   // from its own file or from a template
  bool is_ephemeral = false;
  std::map<std::string, std::string> unmodelled;  // the values that only Kafka's own code can obey
  std::string rack;
  std::vector<std::int32_t> voters;  // controller.quorum.voters
  std::size_t bootstrap_servers = 0;
  std::string protocol;                                                     // inter.broker.protocol.version
  std::optional<std::int32_t> partitions, replicas;                         // that a topic gets by default
  std::optional<std::int32_t> offsets_replicas;                             // offsets.topic.replication.factor
  std::optional<std::int32_t> transactions_replicas, transactions_min_isr;  // transaction.state.log.*

  // Of read_settings. A key that is not among `written` has its default.
  model::BrokerSettings broker;
  model::QuorumSettings quorum;
  std::vector<std::string> written;         // keys of the model that have an effect in this mode
  std::vector<std::string> without_effect;  // real keys of Kafka, and those of the other mode
  std::vector<std::string> unknown;         // that may be repeated
  std::size_t unreadable = 0;               // how many may not

  const StatedSetting* find(std::string_view key) const;
  InputPlace place_of(std::string_view key) const;  // `place` if the key is not set
  // Returns the line with a placeholder, if that is all that the files say about the key.
  const StatedSetting* find_open(std::string_view key) const;
};

// Returns whether the model has the key, and Kafka obeys it in that mode.
bool is_simulated(std::string_view key, bool is_kraft);

// What the active controller of KRaft mode decides by its own properties, and the model by those of the brokers.
bool is_of_controller(std::string_view key);

// May its value be shown? Those that the model understands; all others may be secrets.
bool shows_value(std::string_view key);

// Returns whether the key affects replication in Kafka, but not in the model.
bool is_about_replication(std::string_view key);

// Returns whether a key that Fencepost does not know, or a text that it cannot read, seems to set replicas or
// elections.
bool may_decide_replication(std::string_view text);

// Roles, ids and the like.
NodeFile read_node(const InputPlace& place, std::vector<StatedSetting> settings);
// The rest, once mode and version are known. A key that is real, about replication, but not in the model warns, as
// it does in a scenario; so does one that nobody knows. Of the values that Kafka reports, only those that differ from
// the version's defaults count as written.
void read_settings(const model::Profile& profile, bool is_kraft, NodeFile& node);

}  // namespace scenarios
