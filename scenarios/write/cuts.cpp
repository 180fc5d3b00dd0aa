#include "scenarios/write/cuts.h"

#include <algorithm>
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

// Also within a role: "leader(t-2)".
void rename_partition(Value& tree, const std::string& from, const std::string& to) {
  const auto rename = [&](std::string& text) {
    const std::size_t at = text.find('(') + 1;  // 0 without one
    if (text.compare(at, from.size(), from) == 0 && !is_digit(text[at + from.size()]))
      text.replace(at, from.size(), to);
  };
  if (tree.is_string()) rename(tree.text);
  for (Value& item : tree.items) rename_partition(item, from, to);
  for (Member& member : tree.members) {
    rename(member.key);
    rename_partition(member.value, from, to);
  }
}

// The partitions from `first` to `end` get the numbers from 0 on.
void keep_isrs(Value& topic, std::size_t first, std::size_t end) {
  if (topic.find("isr") == nullptr) return;
  std::vector<Member>& isrs = member_in(topic, "isr").members;
  std::erase_if(isrs, [&](const Member& isr) { return std::stoul(isr.key) < first || std::stoul(isr.key) >= end; });
  for (Member& isr : isrs) isr.key = std::to_string(std::stoul(isr.key) - first);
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
  const model::TopicConfig& was = config.topics[topic];
  Value& topics = member_in(member_in(scenario, "cluster"), "topics");
  if (first == end) {
    erase_member(topics, was.name);
    if (scenario.find("clients") == nullptr) return;
    std::erase_if(member_in(scenario, "clients").items, [&](const Value& client) {
      return client.find("topic") == nullptr || client.find("topic")->text == was.name;
    });
    return;
  }
  const auto kept = std::span(was.assignment).subspan(first, end - first);
  erase_member(member_in(topics, was.name), "replicas");
  member_in(member_in(topics, was.name), "partitions") = partitions_value({kept.begin(), kept.end()}, config);
  keep_isrs(member_in(topics, was.name), first, end);
  for (std::size_t p = first; first > 0 && p < end; ++p) {
    rename_partition(member_in(scenario, "faults"), was.name + "-" + std::to_string(p),
                     was.name + "-" + std::to_string(p - first));
  }
}

}  // namespace scenarios
