#include "scenarios/plan/layout_edits.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>

#include "scenarios/json/decode.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/layout.h"
#include "scenarios/plan/places.h"

namespace scenarios {
namespace {

constexpr std::int64_t kUsualServers = 3;

// Reads 2 or "b2". -1: the item is neither.
std::int32_t id_in(const Value& item, char letter = 'b') {
  if (!item.is_integer() && !item.text.starts_with(letter)) return -1;
  return whole_number<std::int32_t>(std::string_view(item.text).substr(item.is_integer() ? 0 : 1)).value_or(-1);
}

ServerIds ids_in(const Value& list) {
  ServerIds ids(list.items.size());
  std::ranges::transform(list.items, ids.begin(), [](const Value& item) { return id_in(item); });
  return ids;
}

Value list_of_ids(const ServerIds& ids) {
  return without_place(tree_of_json(fmt::format("[{}]", fmt::join(ids, ","))));
}

// Returns the ids of "brokers" or of the dedicated "controllers". The loader reports a wrong value later.
ServerIds server_ids(const Value& cluster, std::string_view key) {
  const Value* given = cluster.find(key);
  ServerIds ids;
  const std::int64_t count = given == nullptr ? kUsualServers : std::min<std::int64_t>(given->integer, kBrokersMax);
  for (std::int32_t id = 1; id <= count; ++id) ids.push_back(id);
  for (const Value& item : part_or_null(cluster, key).items) {
    if (item.is_integer() && ids.size() <= kBrokersMax) ids.push_back(id_in(item));
  }
  std::ranges::sort(ids);
  return ids;
}

bool has_kraft_mode(const Value& cluster) {
  return cluster.find("mode") != nullptr && cluster.find("mode")->text == "kraft";
}

std::string controller_json(std::int64_t id) { return json_string("c" + std::to_string(id)); }

void put_in_rack(const std::string& json, const Value& place, Value& rack) {
  rack.kind = Value::Kind::array;
  rack.items.push_back(tree_of_json(json));
  move_to(rack.items.back(), place);
}

bool is_zookeeper(const Value& item) { return item.text == "zookeeper" || item.text == "zk"; }

bool has_wellformed_racks(const Value& cluster) {
  const auto is_server = [](const Value& item) { return id_in(item) >= 0 || is_other_server(item); };
  const Value* racks = cluster.find("racks");
  return racks == nullptr || (racks->is_object() && std::ranges::all_of(racks->members, [&](const Member& rack) {
                                const std::vector<Value>& items = rack.value.items;
                                return !items.empty() && std::ranges::all_of(items, is_server);
                              }));
}

std::vector<Rack> racks_in(const Value& cluster) {
  std::vector<Rack> racks;
  for (const Member& listed : part_or_null(cluster, "racks").members) {
    Rack& rack = racks.emplace_back(Rack{listed.key});
    for (const Value& item : listed.value.items) {
      if (!is_other_server(item)) rack.brokers.push_back(id_in(item));
      if (is_other_server(item) && !is_zookeeper(item)) rack.controllers.push_back(id_in(item, 'c'));
    }
  }
  for (const Member& broker : part_or_null(cluster, "per_broker").members) {
    const std::string& name = part_or_null(broker.value, "broker.rack").text;
    if (name.empty()) continue;
    auto rack = std::ranges::find(racks, name, &Rack::name);
    if (rack == racks.end()) rack = racks.insert(rack, {name});
    rack->brokers.push_back(id_in(tree_of_json(json_string(broker.key))));
  }
  return racks;
}

// ZooKeeper stays where it is.
void write_racks(const std::vector<Rack>& racks, const Value& place, Value& cluster) {
  if (racks.empty() || !has_wellformed_racks(cluster)) return;
  for (Member& part : cluster.members) {
    if (part.key != "per_broker") continue;
    for (Member& broker : part.value.members) erase_member(broker.value, "broker.rack");
  }
  Value& all = member_in(cluster, "racks");
  for (Member& rack : all.members) std::erase_if(rack.value.items, std::not_fn(is_zookeeper));
  for (const Rack& rack : racks) {
    for (const std::int32_t id : rack.brokers) put_in_rack(std::to_string(id), place, member_in(all, rack.name));
    for (const std::int32_t id : rack.controllers) put_in_rack(controller_json(id), place, member_in(all, rack.name));
  }
  std::erase_if(all.members, [](const Member& rack) { return rack.value.items.empty(); });
}

// New servers get ephemeral storage if all others of their role have it.
void follow_servers(const ServerIds& old, const ServerIds& now, char letter, Value& cluster) {
  const auto id_of = [&](const Value& item) { return item.is_integer() && letter != 'b' ? -1 : id_in(item, letter); };
  const auto is_old = [&](const Value& item) { return std::ranges::contains(old, id_of(item)); };
  const auto is_removed = [&](const Value& item) { return is_old(item) && !std::ranges::contains(now, id_of(item)); };
  for (Member& part : cluster.members) {
    if (part.key == "per_broker")
      std::erase_if(part.value.members,
                    [&](const Member& one) { return is_removed(tree_of_json(json_string(one.key))); });
    if (part.key != "ephemeral" && part.key != "down") continue;
    const bool has_all = std::ranges::count_if(part.value.items, is_old) == std::ssize(old);
    std::erase_if(part.value.items, is_removed);
    for (const std::int32_t id : now) {
      if (part.key == "ephemeral" && has_all && !std::ranges::contains(old, id))
        part.value.items.push_back(without_place(tree_of_json(fmt::format(R"("{}{}")", letter, id))));
    }
  }
}

void resize_role_in(const Value& count, RackRole role, Value& cluster) {
  const bool of_brokers = role == &Rack::brokers;
  const std::string_view key = of_brokers ? "brokers" : "controllers";
  const bool lists_ids = part_or_null(cluster, key).is_array();
  const ServerIds old = server_ids(cluster, key);
  member_in(cluster, key) = count;
  if (count.integer < 1 || count.integer > kBrokersMax) return;
  // Where the ids are not listed, brokers and controllers both count from 1.
  ServerIds taken, ids = old;
  if (lists_ids) taken = of_brokers ? ids_in(part_or_null(cluster, "controllers")) : server_ids(cluster, "brokers");
  std::vector<Rack> racks = racks_in(cluster);
  resize_servers(static_cast<std::size_t>(count.integer), taken, role, ids, racks);
  if (lists_ids) member_in(cluster, key) = list_of_ids(ids);
  if (ids == old) return;
  write_racks(racks, count, cluster);
  follow_servers(old, ids, key.front(), cluster);
}

// A topic may be written as its partitions alone.
const Value& partitions_in(const Value& topic) { return topic.is_array() ? topic : part_or_null(topic, "partitions"); }

void place_zookeeper(const std::vector<Rack>& old, const std::vector<Rack>& now, const Value& count, Value& cluster) {
  Value& all = member_in(cluster, "racks");
  for (Member& rack : all.members) {
    if (std::ranges::none_of(rack.value.items, is_zookeeper)) continue;
    const bool had_brokers = !std::ranges::find(old, rack.key, &Rack::name)->brokers.empty();
    if (!had_brokers || (count.integer < kUsualServers && rack.value.items.size() > 1)) return;
    std::erase_if(rack.value.items, is_zookeeper);
  }
  std::erase_if(all.members, [](const Member& rack) { return rack.value.items.empty(); });
  if (count.integer < kUsualServers) put_in_rack(R"("zookeeper")", count, member_in(all, now.front().name));
}

void link_new_racks(const std::vector<Rack>& old, const std::vector<Rack>& now, Value& cluster) {
  const auto is_old = [&](const std::string& name) { return std::ranges::count(old, name, &Rack::name) > 0; };
  const std::vector<Value> rows = part_or_null(cluster, "latency").items;
  const auto sample = std::ranges::find_if(rows, [&](const Value& row) {
    const std::vector<Value>& ends = part_or_null(row, "between").items;
    return ends.size() == 2 && ends[0].text != ends[1].text && is_old(ends[0].text) && is_old(ends[1].text);
  });
  for (std::size_t added = 0; sample != rows.end() && added < now.size(); ++added) {
    for (std::size_t other = 0; other < added && !is_old(now[added].name); ++other) {
      std::vector<Value>& ends = member_in(member_in(cluster, "latency").items.emplace_back(*sample), "between").items;
      ends[0].text = now[other].name;
      ends[1].text = now[added].name;
    }
  }
}

void resize_topic(std::size_t wanted, ReplicaResizer& resizer, Member& topic) {
  Value& partitions = topic.value.is_array() ? topic.value : member_in(topic.value, "partitions");
  for (std::size_t number = 0; number < partitions.items.size(); ++number) {
    const std::string key = std::to_string(number);
    ServerIds replicas = ids_in(partitions.items[number]);
    if (replicas.size() == wanted || replicas.empty() || std::ranges::min(replicas) < 0) continue;
    ServerIds isr = ids_in(part_or_null(part_or_null(topic.value, "isr"), key));
    const bool has_isr = !isr.empty();
    resizer.resize(topic.key, wanted, replicas, isr);
    partitions.items[number] = list_of_ids(replicas);
    if (has_isr) member_in(member_in(topic.value, "isr"), key) = list_of_ids(isr.empty() ? replicas : isr);
  }
}

}  // namespace

void resize_brokers_in(const Value& count, Value& cluster, Problems& problems) {
  const ServerIds old = server_ids(cluster, "brokers");
  for (const Member& topic : part_or_null(cluster, "topics").members) {
    for (const Value& partition : partitions_in(topic.value).items) {
      for (const Value& replica : partition.items) {
        const auto place = std::ranges::find(old, id_in(replica));
        if (place == old.end() || count.integer < 1 || place - old.begin() < count.integer) continue;
        return problems.error("conflict", replica,
                              fmt::format("--brokers {} would remove b{}, which has a listed replica of {}", count.text,
                                          *place, topic.key),
                              "move its replicas in the file");
      }
    }
  }
  resize_role_in(count, &Rack::brokers, cluster);
}

void resize_controllers_in(const Value& count, Value& cluster) { resize_role_in(count, &Rack::controllers, cluster); }

void resize_racks_in(const Value& count, Value& cluster, Problems& problems) {
  const ServerIds brokers = server_ids(cluster, "brokers");
  if (brokers.empty() || !has_wellformed_racks(cluster)) return;
  const auto wanted =
      read_integer(count, "--racks", 1, std::min<std::int64_t>(std::ssize(brokers), kRackLetters), problems);
  if (!wanted) return;
  const std::vector<Rack> old = racks_in(cluster);
  const bool places_only_others =
      !old.empty() && std::ranges::all_of(old, [](const Rack& rack) { return rack.brokers.empty(); });
  const bool moves_controllers = has_kraft_mode(cluster) && !places_only_others;
  std::vector<Rack> racks = old;
  resize_racks(static_cast<std::size_t>(*wanted), brokers,
               moves_controllers ? server_ids(cluster, "controllers") : ServerIds{}, racks);
  write_racks(racks, count, cluster);
  if (places_only_others) return;
  if (!has_kraft_mode(cluster)) place_zookeeper(old, racks, count, cluster);
  link_new_racks(old, racks, cluster);
}

void resize_listed_replicas(const Value& count, Value& cluster, Problems& problems) {
  const auto is_listed = [](const Member& topic) { return partitions_in(topic.value).is_array(); };
  std::vector<Member>& topics = member_in(cluster, "topics").members;
  if (std::ranges::none_of(topics, is_listed)) return;
  const auto wanted = read_integer(count, "--replicas", 1, model::kReplicasMax, problems);
  if (!wanted) return;
  const ServerIds brokers = server_ids(cluster, "brokers");
  if (*wanted > std::ssize(brokers))
    return problems.error("conflict", count, "--replicas exceeds the number of brokers", "add --brokers " + count.text);
  ReplicaResizer resizer(brokers, ids_in(part_or_null(cluster, "down")), racks_in(cluster));
  for (const Member& topic : topics) {
    for (const Value& partition : partitions_in(topic.value).items) resizer.count(ids_in(partition));
  }
  for (Member& topic : topics) {
    if (is_listed(topic)) resize_topic(static_cast<std::size_t>(*wanted), resizer, topic);
  }
}

void exchange_metadata_servers(Value& cluster) {
  if (cluster.find("racks") == nullptr) return;
  const ServerIds controllers = server_ids(cluster, "controllers");
  const bool was_kraft = has_kraft_mode(cluster);
  std::vector<Member>& racks = member_in(cluster, "racks").members;
  for (Member& rack : racks) {
    const std::size_t there = std::erase_if(rack.value.items, is_other_server);
    if (was_kraft && 2 * there > controllers.size()) put_in_rack(R"("zookeeper")", rack.value, rack.value);
    if (was_kraft || there == 0) continue;
    for (const std::int64_t id : controllers) put_in_rack(controller_json(id), rack.value, rack.value);
  }
  std::erase_if(racks, [](const Member& rack) { return rack.value.is_array() && rack.value.items.empty(); });
  if (racks.empty()) erase_member(cluster, "racks");
}

}  // namespace scenarios
