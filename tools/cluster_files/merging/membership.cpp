#include "tools/cluster_files/merging/membership.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "model/base/lower_case.h"
#include "scenarios/json/lookalikes.h"
#include "scenarios/json/text_parts.h"
#include "tools/cluster_files/deployments/deployment_draft.h"

namespace scenarios {
namespace {

constexpr std::string_view kRolesKey = "process.roles";

struct ServerAddress {
  enum class Form : std::uint8_t { unknown, name, number } form = Form::unknown;
  std::string text{};  // equal for two spellings of one address in the same form
};

// HOST:PORT, perhaps after "ID@" or "LISTENER://".
ServerAddress server_address_of(std::string_view written, const ClusterInput& input) {
  if (!placeholder_in(written).empty()) return {};
  written.remove_prefix(written.find_last_of("@/") + 1);
  const std::size_t colon = std::min(written.rfind(':'), written.size());
  const std::string port(written.substr(colon));
  std::string host(written.substr(0, colon));
  if (const auto service = input.host_names.find(host); service != input.host_names.end()) host = service->second;
  host = model::lower_case(host);
  const bool is_local = host == "localhost" || host.starts_with("127.") || host == "[::1]" || host == "0.0.0.0" ||
                        host == "host.docker.internal";
  if (host.empty() || is_local) return {};
  if (host.starts_with('[') || host.find_first_not_of("0123456789.") == std::string::npos)
    return {ServerAddress::Form::number, host + port};
  return {ServerAddress::Form::name, host.substr(0, host.find('.')) + port};
}

struct StatedList {
  const StatedSetting* setting = nullptr;
  bool is_deployed = false;

  InputLine line() const { return setting->key_place().line(); }
};

// Includes the lines that another file of the same node outranks. Each value appears once.
std::vector<StatedList> stated_lists(std::string_view key, const std::vector<NodeFile>& nodes) {
  std::vector<StatedList> lists;
  std::set<std::string_view> values;
  for (const NodeFile& node : nodes) {
    for (const ProcessPart* part : node.parts) {
      const StatedSetting* setting = find_stated(part->settings, key);
      if (setting == nullptr || setting->is_unset || trimmed(setting->property.value).empty()) continue;
      if (values.insert(setting->property.value).second) lists.push_back({setting, part->is_deployed});
    }
  }
  return lists;
}

struct StatedVoters {
  std::set<std::int32_t> ids{};  // empty: no file names them, or the files disagree
  InputLine line{};
};

StatedVoters agreed_voters(const std::vector<NodeFile>& nodes, ClusterInput& input) {
  StatedVoters agreed{{input.voters.begin(), input.voters.end()}, input.voters_line};
  // A dynamic quorum has its voters in the log, and Kafka then ignores the key (KIP-853).
  if (input.kraft_version > 0) return agreed;
  std::map<std::pair<std::int32_t, ServerAddress::Form>, std::pair<std::string, InputLine>> addresses;
  for (const StatedList& list : stated_lists("controller.quorum.voters", nodes)) {
    std::set<std::int32_t> ids;
    for (const std::string_view voter : split_at_any(list.setting->property.value, ",")) {
      const std::int32_t id = whole_number<std::int32_t>(trimmed(voter.substr(0, voter.find('@')), "+")).value_or(0);
      ids.insert(id);
      const ServerAddress address = server_address_of(voter, input);
      const auto& [text, line] = addresses.try_emplace({id, address.form}, address.text, list.line()).first->second;
      if (text != address.text)
        input.disagree(line, list.line(), "the address of a voter", "write the same address in both");
    }
    if (agreed.ids.empty()) agreed = {ids, list.line()};
    if (agreed.ids == ids) continue;
    input.disagree(agreed.line, list.line(), "the voters of the quorum",
                   input.voters.empty() ? "give all nodes the same controller.quorum.voters"
                                        : "correct the older file, or add the output of kafka-features.sh describe if "
                                          "the quorum is dynamic");
    return {};
  }
  return agreed;
}

// A controller may observe a dynamic quorum without being a voter.
void check_voter_roles(const std::vector<NodeFile>& nodes, const StatedVoters& voters, ClusterInput& input) {
  for (const NodeFile& node : nodes) {
    if (voters.ids.empty() || !node.has_own_file || !node.id || node.find(kRolesKey) == nullptr) continue;
    const bool may_observe = node.voters.empty() || input.kraft_version > 0;
    if (voters.ids.contains(*node.id) ? node.is_controller : !node.is_controller || may_observe) continue;
    input.disagree(voters.line, node.place_of(kRolesKey).line(),
                   "whether node " + std::to_string(*node.id) + " is a controller", "correct its roles or the voters");
  }
}

bool may_share_server(std::string_view one, std::string_view other, const ClusterInput& input) {
  std::set<ServerAddress::Form> forms;
  std::set<std::string> texts;
  for (const std::string_view server : split_at_any(one, ",")) {
    const ServerAddress address = server_address_of(server, input);
    forms.insert(address.form);
    texts.insert(address.text.substr(0, address.text.rfind(':')));
  }
  if (forms.size() != 1 || forms.contains(ServerAddress::Form::unknown)) return true;
  return std::ranges::any_of(split_at_any(other, ","), [&](std::string_view server) {
    const ServerAddress address = server_address_of(server, input);
    return !forms.contains(address.form) || texts.contains(address.text.substr(0, address.text.rfind(':')));
  });
}

// Each node may name only some of the servers, so the lists are compared with the longest one.
void check_servers(std::string_view key, const std::vector<NodeFile>& nodes, ClusterInput& input) {
  const std::vector<StatedList> lists = stated_lists(key, nodes);
  if (lists.empty()) return;
  const auto servers_and_root = [&](const StatedList& list) {
    const std::string_view value = list.setting->property.value;
    const std::size_t slash = key == "zookeeper.connect" ? std::min(value.find('/'), value.size()) : value.size();
    return std::pair(value.substr(0, slash), trimmed(value.substr(slash), "/ \t"));
  };
  const StatedList longest = std::ranges::max(
      lists, {}, [](const StatedList& list) { return std::ranges::count(list.setting->property.value, ','); });
  const auto [all_servers, usual_root] = servers_and_root(longest);
  for (const StatedList& list : lists) {
    // The reader of Compose files has compared its services, and knows which ZooKeeper servers are peers.
    if (list.is_deployed && longest.is_deployed) continue;
    const auto [servers, root] = servers_and_root(list);
    const bool is_known =
        placeholder_in(list.setting->property.value).empty() && placeholder_in(longest.setting->property.value).empty();
    if (is_known && (root != usual_root || !may_share_server(all_servers, servers, input)))
      input.disagree(longest.line(), list.line(), std::string(key),
                     "write the same value in both, or leave out the file of the other cluster");
  }
}

// Returns the first line that shows each broker with a replica in sync.
std::map<std::int32_t, InputLine> brokers_in_sync(const ClusterInput& input) {
  std::map<std::int32_t, InputLine> lines;
  for (const TopicList& list : input.topic_lists) {
    for (const DescribedTopic& topic : list.topics) {
      for (const DescribedPartition& partition : topic.partitions) {
        for (const std::int32_t id : partition.isr)
          lines.try_emplace(id, InputLine{list.file->name, std::max(topic.at.line, partition.at.line)});
      }
    }
  }
  return lines;
}

// A deployment with one broker may be that of one host. Otherwise it has all brokers.
void check_listed_brokers(const std::vector<NodeFile>& nodes, ClusterInput& input) {
  std::map<std::int32_t, const NodeFile*> described;
  std::vector<const ProcessPart*> deployed;
  for (const NodeFile& node : nodes) {
    if (!node.id || !node.has_own_file) continue;
    described[*node.id] = &node;
    if (node.is_broker && node.parts.front()->is_deployed) deployed.push_back(node.parts.front());
  }
  const bool has_all = deployed.size() > 1 && !input.assumes_placement;
  for (const auto& [id, line] : brokers_in_sync(input)) {
    const auto node = described.find(id);
    const std::string subject = "whether node " + std::to_string(id) + " is a broker";
    if (node != described.end() && !node->second->is_broker) {
      input.disagree(node->second->place_of(kRolesKey).line(), line, subject,
                     "correct its roles, or export the topics again");
    } else if (node == described.end() && has_all) {
      input.disagree({deployed.front()->place.file->name}, line, subject,
                     "add the file of that broker, or export the topics again");
    }
  }
}

}  // namespace

void check_membership(const std::vector<NodeFile>& nodes, ClusterInput& input) {
  for (const StatedClusterId& stated : input.cluster_ids) {
    if (const StatedClusterId& first = input.cluster_ids.front(); stated.id != first.id)
      input.disagree(first.line, stated.line, "the id of the cluster",
                     "give all nodes the same id, or leave out the file of the other cluster");
  }
  check_voter_roles(nodes, agreed_voters(nodes, input), input);
  for (const std::string_view key : {"zookeeper.connect", "controller.quorum.bootstrap.servers"})
    check_servers(key, nodes, input);
  check_listed_brokers(nodes, input);
}

}  // namespace scenarios
