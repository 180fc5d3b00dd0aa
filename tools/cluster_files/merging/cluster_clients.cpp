#include "tools/cluster_files/merging/cluster_clients.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "model/base/lower_case.h"
#include "model/base/small_vec.h"
#include "scenarios/json/lookalikes.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/client_spelling.h"
#include "sim/kernel/number_words.h"
#include "sim/kernel/unknown_value.h"
#include "tools/cluster_files/deployments/deployment_draft.h"
#include "tools/cluster_files/merging/unmodelled_settings.h"
#include "tools/cluster_files/readers/text_lines.h"

namespace scenarios {
namespace {

using BrokerIds = std::set<std::int32_t>;

struct HostAndPort {
  std::string host, port;  // either may be empty
  auto operator<=>(const HostAndPort&) const = default;
};

// Reads "PLAINTEXT://kafka-1:9092", "kafka-1:9092" or "kafka-1".
HostAndPort host_and_port(std::string_view text) {
  if (has_text(text, "://")) text = text_after(text, "://");
  const std::size_t colon = text.ends_with(']') ? text.size() : std::min(text.rfind(':'), text.size());
  HostAndPort address{model::lower_case(text.substr(0, colon)),
                      std::string(text.substr(std::min(colon + 1, text.size())))};
  if (address.host == "127.0.0.1" || address.host == "[::1]") address.host = "localhost";
  if (address.host == "0.0.0.0" || address.host == "[::]") address.host.clear();
  return address;
}

// DNS completes a short name with a search domain.
bool is_same_host(const std::string& a, const std::string& b) {
  return a == b || a.starts_with(b + ".") || b.starts_with(a + ".");
}

class BrokerAddresses {
 public:
  explicit BrokerAddresses(const ClusterSketch& sketch) : brokers_(sketch.brokers.begin(), sketch.brokers.end()) {}

  void add(std::int32_t broker, std::string_view text) {
    HostAndPort address = host_and_port(text);
    if (brokers_.contains(broker) && !address.host.empty() && placeholder_in(text).empty())
      owners_[std::move(address)].insert(broker);
  }

  void add_settings(std::int32_t broker, const std::vector<StatedSetting>& settings) {
    for (const StatedSetting& setting : settings) {
      const std::string& key = setting.property.key;
      const bool has_own = key == "listeners" || key == "advertised.listeners" || key.ends_with("host.name");
      if (setting.is_unset || (!has_own && key != "controller.quorum.voters")) continue;
      for (const std::string_view item : split_at_any(setting.property.value, ",")) {
        const std::optional<std::int32_t> voter = whole_number<std::int32_t>(item.substr(0, item.find('@')));
        if (has_own) add(broker, item);
        if (!has_own && voter && has_text(item, "@")) add(*voter, text_after(item, "@"));
      }
    }
  }

  // The port decides only between brokers on one host, because a container may publish another port.
  BrokerIds owners_of(const HostAndPort& wanted) const {
    BrokerIds on_host, on_port;
    for (const auto& [address, brokers] : owners_) {
      if (!is_same_host(address.host, wanted.host)) continue;
      on_host.insert(brokers.begin(), brokers.end());
      if (address.port == wanted.port) on_port.insert(brokers.begin(), brokers.end());
    }
    return on_port.empty() ? on_host : on_port;
  }

  bool has_all() const {
    BrokerIds known;
    for (const auto& [address, brokers] : owners_) {
      if (brokers.size() == 1 && address.host != "localhost") known.insert(*brokers.begin());
    }
    return known == brokers_;
  }

 private:
  BrokerIds brokers_;
  std::map<HostAndPort, BrokerIds> owners_;
};

// A template gives its address to several brokers, so only the files with an id count.
BrokerAddresses addresses_of(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch,
                             const ClusterInput& input) {
  BrokerAddresses addresses(sketch);
  const auto is_broker = [&](std::int32_t id) {
    return model::has_any(nodes, [&](const NodeFile& node) { return node.is_broker && node.id == id; });
  };
  for (const ProcessPart& part : input.processes) {
    std::optional<std::int32_t> id = part.id;
    for (const StatedSetting& setting : part.settings) {
      if (!id && (setting.property.key == "node.id" || setting.property.key == "broker.id"))
        id = whole_number<std::int32_t>(trimmed(setting.property.value, kLineBlanks));
    }
    const std::int32_t broker = id && is_broker(*id) ? *id : -1;
    addresses.add(broker, part.host);
    addresses.add_settings(broker, part.settings);
    addresses.add_settings(broker, part.unmodelled);
  }
  return addresses;
}

// Returns whether the list has an address that is assumed to reach every broker.
bool place_bootstrap_list(const BrokerAddresses& known, const ClusterSketch& sketch, FileClient& client) {
  std::set<HostAndPort> addresses;
  for (const std::string_view item : split_at_any(client.addresses, ", ")) addresses.insert(host_and_port(item));
  const bool has_placeholder = !placeholder_in(client.addresses).empty();
  BrokerIds listed;
  bool is_open = has_placeholder;
  for (const HostAndPort& address : addresses) {
    const BrokerIds owners = known.owners_of(address);
    // Strimzi and Helm charts name the service of all brokers in this way.
    if (owners.empty() && has_text(address.host, "-bootstrap")) return false;
    if (owners.empty() && known.has_all() && !has_placeholder && address.host != "localhost") return true;
    if (owners.size() == 1) listed.insert(*owners.begin());
    is_open = is_open || owners.size() != 1;
  }
  if (addresses.empty()) return false;
  // A running client has connected before these brokers went down, which a scenario cannot show.
  is_open =
      is_open || std::ranges::all_of(listed, [&](std::int32_t id) { return std::ranges::contains(sketch.down, id); });
  if (is_open) {
    const std::size_t count = has_placeholder ? 1 : std::min(addresses.size(), sketch.brokers.size());
    client.unused[std::string(kBootstrapServers)] = sim::joined(std::vector(count, std::string(kUnsavedValue)), ",");
  } else {
    client.config[std::string(kBootstrapServers)] = json_string(bootstrap_text_of({listed.begin(), listed.end()}));
  }
  return false;
}

// A client without acks has acks=1 or acks=all, depending on its release.
int rank_of_acks(const FileClient& client) {
  if (!client.acks) return 2;
  return client.acks == model::Acks::all ? 3 : static_cast<int>(*client.acks);
}

}  // namespace

void settle_clients(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch, std::vector<FileClient>& clients,
                    ClusterInput& input) {
  if (clients.empty()) return;
  const BrokerAddresses addresses = addresses_of(nodes, sketch, input);
  std::set<std::string> balanced;
  for (FileClient& client : clients) {
    for (auto& [key, value] : client.unused) {
      if (key == "group.protocol") value = model::lower_case(value);
      if (value != sim::kUnknownValue) value = value_to_save(key, value);
    }
    if (place_bootstrap_list(addresses, sketch, client)) balanced.insert(client.file);
  }
  if (!balanced.empty()) {
    input.assumptions.push_back("An address in bootstrap.servers of " +
                                sim::first_few({balanced.begin(), balanced.end()}, "files") +
                                " is no broker's listener, so it reaches every broker, like a load balancer.");
  }
  std::ranges::sort(clients, {}, [](const FileClient& client) {
    return std::tuple_cat(std::tuple(client.role, rank_of_acks(client), client.library),
                          std::tie(client.config, client.unused, client.file));
  });
  for (const FileClient& client : clients) {
    FileSetting setting;
    setting.owner = client.role == KeyOwner::producer ? FileSetting::Owner::producers : FileSetting::Owner::consumers;
    if (std::ranges::count(clients, client.role, &FileClient::role) > 1) setting.names = {client.file};
    for (const auto& [key, value] : client.unused) {
      setting.key = key;
      setting.value = value;
      input.client_settings.push_back(setting);
    }
  }
}

}  // namespace scenarios
