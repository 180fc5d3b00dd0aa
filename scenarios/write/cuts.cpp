#include "scenarios/write/cuts.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <span>
#include <string>

#include "scenarios/json/quantities.h"
#include "scenarios/write/writer.h"

namespace scenarios {
namespace {

Value ids_value(std::span<const model::NodeId> nodes, const model::ClusterConfig& config) {
  Value list;
  list.kind = Value::Kind::array;
  for (const model::NodeId node : nodes) list.items.push_back(integer_value(config.kafka_id(node)));
  return list;
}

// The partitions get the numbers from 0 on.
void keep_isrs(Value& topic, const std::vector<std::size_t>& numbers) {
  if (topic.find("isr") == nullptr) return;
  const auto place = [&](const Member& isr) { return std::ranges::find(numbers, std::stoul(isr.key)); };
  std::vector<Member>& isrs = member_in(topic, "isr").members;
  std::erase_if(isrs, [&](const Member& isr) { return place(isr) == numbers.end(); });
  for (Member& isr : isrs) isr.key = std::to_string(place(isr) - numbers.begin());
  if (isrs.empty()) erase_member(topic, "isr");
}

}  // namespace

Value partitions_value(const std::vector<model::Replicas>& assignment, const model::ClusterConfig& config) {
  Value list = tree_of_json("[]");
  for (const model::Replicas& replicas : assignment) list.items.push_back(ids_value(replicas, config));
  return list;
}

void keep_brokers(Value& scenario, const model::ClusterConfig& config, const std::vector<model::NodeId>& kept) {
  std::set<std::string> gone;  // as "2" and as "b2"
  for (std::size_t id = 1; id <= config.brokers.size(); ++id) {
    const model::NodeId node = model::node_id(id);
    if (!std::binary_search(kept.begin(), kept.end(), node))
      gone.insert({std::to_string(config.kafka_id(node)), config.name_of(node)});
  }
  const auto is_gone = [&](const Value& item) { return gone.contains(item.text); };
  Value& cluster = member_in(scenario, "cluster");
  member_in(cluster, "brokers") = ids_value(kept, config);
  for (Member& part : cluster.members) {
    std::vector<Member>& members = part.value.members;
    if (part.key == "topics") {
      for (Member& topic : members) {
        for (Value& replicas : member_in(topic.value, "partitions").items) std::erase_if(replicas.items, is_gone);
        if (topic.value.find("isr") == nullptr) continue;
        // An ISR that becomes empty stays, so that the loader refuses the cut. Without it the partition would be
        // healthy.
        for (Member& isr : member_in(topic.value, "isr").members) std::erase_if(isr.value.items, is_gone);
      }
    } else if (part.key == "down" || part.key == "ephemeral") {
      std::erase_if(part.value.items, is_gone);
    } else if (part.key == "racks") {
      for (Member& rack : members) std::erase_if(rack.value.items, is_gone);
      std::erase_if(members, [](const Member& rack) { return rack.value.items.empty(); });
    } else {
      std::erase_if(members, [&](const Member& member) { return gone.contains(member.key); });
    }
  }
  std::erase_if(cluster.members, [](const Member& part) {
    return (part.value.is_object() || part.value.is_array()) && part.value.members.empty() && part.value.items.empty();
  });
}

void keep_partitions(Value& scenario, const model::ClusterConfig& config, std::size_t topic, std::size_t first,
                     std::size_t end) {
  std::vector<std::size_t> numbers(end - first);
  std::iota(numbers.begin(), numbers.end(), first);
  keep_partitions(scenario, config, topic, numbers);
}

void keep_partitions(Value& scenario, const model::ClusterConfig& config, std::size_t topic,
                     const std::vector<std::size_t>& numbers) {
  const model::TopicConfig& was = config.topics[topic];
  Value& topics = member_in(member_in(scenario, "cluster"), "topics");
  if (numbers.empty()) {
    erase_member(topics, was.name);
    if (scenario.find("clients") == nullptr) return;
    std::erase_if(member_in(scenario, "clients").items, [&](const Value& client) {
      return client.find("topic") == nullptr || client.find("topic")->text == was.name;
    });
    return;
  }
  std::vector<model::Replicas> kept;
  PartitionNames names;
  for (const std::size_t number : numbers) {
    names[was.name + "-" + std::to_string(number)] = was.name + "-" + std::to_string(kept.size());
    kept.push_back(was.assignment[number]);
  }
  erase_member(member_in(topics, was.name), "replicas");
  member_in(member_in(topics, was.name), "partitions") = partitions_value(kept, config);
  keep_isrs(member_in(topics, was.name), numbers);
  if (scenario.find("faults") != nullptr) rename_partitions(member_in(scenario, "faults"), names);
}

void rename_partitions(Value& tree, const PartitionNames& names) {
  const auto rename = [&](std::string& text) {
    const std::size_t at = text.find('(') + 1;  // 0 without one
    const auto name = names.find(text.substr(at, text.find_first_of(",) ", at) - at));
    if (name != names.end()) text.replace(at, name->first.size(), name->second);
  };
  if (tree.is_string()) rename(tree.text);
  for (Value& item : tree.items) rename_partitions(item, names);
  for (Member& member : tree.members) {
    rename(member.key);
    rename_partitions(member.value, names);
  }
}

void keep_latencies(Value& cluster, const std::set<std::string_view>& racks) {
  if (cluster.find("latency") == nullptr) return;
  std::vector<Value>& rows = member_in(cluster, "latency").items;
  std::erase_if(rows, [&](const Value& row) {
    const std::vector<Value>& ends = row.find("between")->items;
    return !racks.contains(ends[0].text) || !racks.contains(ends[1].text);
  });
  if (rows.empty()) erase_member(cluster, "latency");
}

}  // namespace scenarios
