#include "scenarios/plan/places.h"

#include <algorithm>
#include <array>
#include <string>

#include "scenarios/json/decode.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/suggest.h"
#include "scenarios/plan/names.h"
#include "scenarios/plan/settings.h"

namespace scenarios {
namespace {

constexpr auto kLatencyKeys = std::to_array<std::string_view>({"between", "jitter", "note", "takes"});
constexpr model::Duration kLatencyMax = model::seconds(10);

void place_servers(const ClusterParts& parts, sim::Plan& plan, Problems& problems) {
  for (std::size_t i = 0; i < plan.config.racks.size(); ++i) plan.places[i + 1] = plan.config.racks[i];
  if (parts.racks == nullptr || !parts.racks->is_object()) return;
  const Names names(plan.config);
  for (const Member& rack : parts.racks->members) {
    for (const Value& item : rack.value.items) {
      if (!is_other_server(item)) continue;
      const auto node = names.find_node(item.text, item, problems);
      if (node) plan.places[static_cast<std::size_t>(*node)] = rack.key;
    }
  }
}

std::vector<std::string_view> known_racks(const std::vector<std::string>& places) {
  std::vector<std::string_view> racks;
  for (const std::string& place : places) {
    if (!place.empty() && std::find(racks.begin(), racks.end(), place) == racks.end()) racks.push_back(place);
  }
  return racks;
}

// Both ways between all that stand in the two racks, or in the one.
void set_ways(const std::string& a, const std::string& b, sim::Latency latency, sim::Plan& plan) {
  const std::size_t nodes = plan.config.node_count();
  for (std::size_t from = 0; from < nodes; ++from) {
    for (std::size_t to = 0; to < nodes; ++to) {
      const bool is_between =
          (plan.places[from] == a && plan.places[to] == b) || (plan.places[from] == b && plan.places[to] == a);
      if (is_between && from != to) plan.links.by_way[from * nodes + to] = latency;
    }
  }
}

using RackPairs = std::vector<std::pair<std::string, std::string>>;

void read_latency(const Value& row, const std::vector<std::string_view>& racks, RackPairs& seen, sim::Plan& plan,
                  Problems& problems) {
  const Value* between = row.is_object() ? row.find("between") : nullptr;
  const Value* takes = row.is_object() ? row.find("takes") : nullptr;
  if (between == nullptr || takes == nullptr || !between->is_array() || between->items.size() != 2) {
    problems.error("wrong-type", row, "a latency needs two racks and the time that a packet takes",
                   "write {\"between\": [\"us-east\", \"jp-tokyo\"], \"takes\": \"75ms\", \"jitter\": \"5ms\"}");
    return;
  }
  check_keys(row, kLatencyKeys, "a latency", problems);
  std::vector<std::string> ends;
  for (const Value& item : between->items) {
    const auto rack = read_text(item, "a rack", problems);
    if (!rack) continue;
    if (std::find(racks.begin(), racks.end(), *rack) != racks.end()) {
      ends.push_back(*rack);
    } else {
      problems.error("unknown-rack", item, "no node is in \"" + *rack + "\"",
                     did_you_mean_or_list(*rack, racks, "racks"));
    }
  }
  const auto usual = read_duration(*takes, "\"takes\"", {model::microseconds(1), kLatencyMax}, problems);
  const Value* spread = row.find("jitter");
  const auto jitter = spread == nullptr || !usual
                          ? std::optional<model::Duration>(model::Duration{})
                          : read_duration(*spread, "\"jitter\"", {model::Duration{}, *usual}, problems);
  if (ends.size() != 2) return;
  std::pair<std::string, std::string> pair = std::minmax(ends[0], ends[1]);
  if (std::find(seen.begin(), seen.end(), pair) != seen.end()) {
    problems.error("conflict", *between,
                   "the latency between \"" + ends[0] + "\" and \"" + ends[1] + "\" appears twice",
                   "one latency applies in both directions");
    return;
  }
  seen.push_back(std::move(pair));
  if (usual && jitter) set_ways(ends[0], ends[1], {*usual - *jitter, *usual + *jitter}, plan);
}

// Who a client is, and where its file says that it stands.
struct PlacedClient {
  std::size_t node = 0;
  const Value* name = nullptr;
  const Value* rack = nullptr;
  const Value* client_rack = nullptr;  // what a consumer tells brokers
  std::string told;                    // the same as a text
};

std::vector<PlacedClient> clients_of(const ClusterParts& parts, const model::ClusterConfig& config) {
  std::vector<PlacedClient> clients;
  for (std::size_t i = 0; i < config.producers.size() - parts.loads; ++i) {
    clients.push_back({1 + config.brokers.size() + i, parts.producers[i].name, parts.producers[i].rack, nullptr, ""});
  }
  for (std::size_t i = 0; i < config.consumers.size() && !config.is_real(config.consumer_id(i)); ++i) {
    const ConsumerParts& consumer = parts.consumers[i];
    const Value* told = consumer.props != nullptr ? consumer.props->find("client.rack") : nullptr;
    clients.push_back(
        {config.first_consumer() + i, consumer.name, consumer.rack, told, config.consumers[i].client_rack});
  }
  return clients;
}

void place_client(const PlacedClient& client, sim::Plan& plan, Problems& problems) {
  const auto name = client.rack != nullptr ? read_text(*client.rack, "\"rack\"", problems) : std::nullopt;
  plan.places[client.node] = name.value_or(client.told);
}

// Racks that have a meaning without the clients: a server stands there, or a latency names them.
std::vector<std::string_view> racks_beside(const ClusterParts& parts, std::vector<std::string_view> racks) {
  if (parts.latency == nullptr) return racks;
  for (const Value& row : parts.latency->items) {
    const Value* between = row.find("between");
    if (between == nullptr) continue;
    for (const Value& item : between->items) {
      if (item.is_string() && std::find(racks.begin(), racks.end(), item.text) == racks.end()) {
        racks.push_back(item.text);
      }
    }
  }
  return racks;
}

// A client without a rack, or alone in its rack, is equally near to every node. In a scenario with distant racks that
// is probably a mistake.
void warn_of_lost_client(const PlacedClient& client, bool is_placed, const std::vector<std::string_view>& racks,
                         const sim::Plan& plan, Problems& problems) {
  for (const Value* rack : {client.rack, client.client_rack}) {
    const bool is_lost = rack != nullptr && rack->is_string() && !rack->text.empty() &&
                         std::find(racks.begin(), racks.end(), rack->text) == racks.end();
    if (is_lost) {
      problems.warning("unknown-rack", *rack, "no other node is in \"" + rack->text + "\"",
                       did_you_mean_or_list(rack->text, racks, "racks"));
    } else if (rack != nullptr && rack == client.client_rack) {
      const std::string why = why_rack_is_unknown(client.told, plan.config);
      if (!why.empty()) problems.warning("unknown-rack", *rack, why, R"(use "rack" for the consumer's own place)");
    }
  }
  if (plan.links.by_way.empty() || is_placed || client.name == nullptr) return;
  std::string choice;
  for (const std::string_view rack : racks) {
    choice += (choice.empty() ? "add \"rack\": \"" : " or \"") + std::string(rack) + "\"";
  }
  problems.warning("no-rack", *client.name,
                   client.name->text + " has no rack, so no latency applies to it, as if it were next to every node",
                   choice);
}

// Settings that choose among replicas, in a version whose consumers have no choice.
void warn_of_leaders_only(const ClusterParts& parts, const sim::Plan& plan, Problems& problems) {
  std::vector<const Value*> objects{parts.config};
  if (parts.per_broker != nullptr) {
    for (const Member& broker : parts.per_broker->members) objects.push_back(&broker.value);
  }
  for (const ConsumerParts& consumer : parts.consumers) objects.push_back(consumer.props);
  for (const Value* object : objects) {
    if (object == nullptr) continue;
    for (const Member& member : object->members) {
      const std::string why = why_without_effect(member.key, plan);
      if (!why.empty()) problems.warning_at_key("no-effect", member, why);
    }
  }
}

void read_latencies(const ClusterParts& parts, sim::Plan& plan, Problems& problems) {
  if (parts.latency == nullptr) return;
  if (!parts.latency->is_array()) {
    problems.error("wrong-type", *parts.latency, "\"latency\" is a list, not " + describe(*parts.latency));
    return;
  }
  if (plan.places.empty()) {
    problems.error("conflict", *parts.latency, "latencies are between racks, and there are none",
                   "write \"racks\": {\"us-east\": [1, 2]}");
    return;
  }
  const std::size_t nodes = plan.config.node_count();
  plan.links.by_way.assign(nodes * nodes, {plan.links.latency_min, plan.links.latency_max});
  RackPairs seen;
  std::vector<std::string> places = plan.places;
  for (const Value* copier : parts.copiers) places.push_back(part_or_null(*copier, "rack").text);
  for (const Value& row : parts.latency->items) read_latency(row, known_racks(places), seen, plan, problems);
}

}  // namespace

bool is_other_server(const Value& item) {
  if (!item.is_string() || item.text.empty()) return false;
  const bool is_controller =
      item.text.size() > 1 && item.text[0] == 'c' && item.text.find_first_not_of("0123456789", 1) == std::string::npos;
  return is_controller || item.text == "zookeeper" || item.text == "zk";
}

void read_places(const ClusterParts& parts, sim::Plan& plan, Problems& problems) {
  plan.places.assign(plan.config.node_count(), "");
  place_servers(parts, plan, problems);
  const std::vector<std::string> servers = plan.places;
  const std::vector<PlacedClient> clients = clients_of(parts, plan.config);
  for (const PlacedClient& client : clients) place_client(client, plan, problems);
  if (known_racks(plan.places).empty()) plan.places.clear();
  read_latencies(parts, plan, problems);
  const std::vector<std::string_view> racks = racks_beside(parts, known_racks(servers));
  for (const PlacedClient& client : clients)
    warn_of_lost_client(client, !plan.place_of(model::node_id(client.node)).empty(), racks, plan, problems);
  for (const Value* copier : parts.copiers) {
    const Value* rack = copier->find("rack");
    const bool is_placed = rack != nullptr && read_text(*rack, "\"rack\"", problems);
    warn_of_lost_client({0, copier->find("copier"), rack, nullptr, ""}, is_placed, racks, plan, problems);
  }
  warn_of_leaders_only(parts, plan, problems);
}

}  // namespace scenarios
