#include "scenarios/plan/rack_edits.h"

#include <algorithm>

#include "scenarios/json/decode.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/places.h"

namespace scenarios {
namespace {

constexpr std::int64_t kUsualServers = 3, kRackLetters = 26;

// Returns the ids of "brokers" or of the dedicated "controllers". The loader reports a wrong value later.
std::vector<std::int64_t> server_ids(const Value& cluster, std::string_view key) {
  const Value* given = cluster.find(key);
  std::vector<std::int64_t> ids;
  const std::int64_t count = given == nullptr ? kUsualServers : std::min<std::int64_t>(given->integer, kBrokersMax);
  for (std::int64_t id = 1; id <= count; ++id) ids.push_back(id);
  for (std::size_t i = 0; given != nullptr && i < given->items.size(); ++i) {
    if (given->items[i].is_integer()) ids.push_back(given->items[i].integer);
  }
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

}  // namespace

bool lists_brokers_in_racks(const Value& cluster) {
  const Value* racks = cluster.find("racks");
  return racks != nullptr && std::ranges::any_of(racks->members, [](const Member& rack) {
           return !std::ranges::all_of(rack.value.items, is_other_server);
         });
}

void spread_over_racks(const Value& count, Value& cluster, Problems& problems) {
  const std::vector<std::int64_t> brokers = server_ids(cluster, "brokers"),
                                  controllers = server_ids(cluster, "controllers");
  if (brokers.empty()) return;
  const auto racks = static_cast<std::size_t>(
      read_integer(count, "--racks", 1, std::min<std::int64_t>(std::ssize(brokers), kRackLetters), problems)
          .value_or(0));
  if (racks == 0) return;
  const bool places_others = cluster.find("racks") != nullptr;
  const auto put = [&](std::size_t turn, const std::string& json) {
    put_in_rack(json, count,
                member_in(member_in(cluster, "racks"), std::string(1, static_cast<char>('a' + turn % racks))));
  };
  for (std::size_t i = 0; i < brokers.size(); ++i) put(i, std::to_string(brokers[i]));
  if (places_others) return;
  if (has_kraft_mode(cluster)) {
    for (std::size_t i = 0; i < controllers.size(); ++i) put(i, controller_json(controllers[i]));
  } else if (racks < kUsualServers) {
    put(0, R"("zookeeper")");
  }
}

void exchange_metadata_servers(Value& cluster) {
  if (cluster.find("racks") == nullptr) return;
  const std::vector<std::int64_t> controllers = server_ids(cluster, "controllers");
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
