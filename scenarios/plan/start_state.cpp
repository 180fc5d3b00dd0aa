#include "scenarios/plan/start_state.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/plan/names.h"
#include "scenarios/plan/places.h"

namespace scenarios {
namespace {

// Ascending, each once.
std::vector<model::NodeId> read_servers(const Member* list, const Names& names, bool ignores_controllers,
                                        Problems& problems) {
  std::vector<model::NodeId> servers;
  if (list == nullptr) return servers;
  if (!list->value.is_array()) {
    problems.error("wrong-type", list->value,
                   "\"" + list->key + "\" is a list of brokers and controllers, not " + describe(list->value),
                   R"(write ["b2", "b3"])");
    return servers;
  }
  for (const Value& item : list->value.items) {
    if (item.is_string() && (item.text == "zookeeper" || item.text == "zk")) {
      problems.error("bad-value", item, "\"" + list->key + "\" takes brokers and controllers, not ZooKeeper",
                     R"(a "crash" fault can stop ZooKeeper)");
      continue;
    }
    if (is_other_server(item) && ignores_controllers) continue;
    const auto server =
        is_other_server(item) ? names.find_node(item.text, item, problems) : names.find_replica(item, problems);
    if (!server) continue;
    const auto place = std::ranges::lower_bound(servers, *server);
    if (place != servers.end() && *place == *server) {
      problems.error("bad-value", item, names.config().name_of(*server) + " appears twice in the list");
    } else {
      servers.insert(place, *server);
    }
  }
  return servers;
}

std::optional<std::size_t> read_partition_number(const Member& member, const model::TopicConfig& topic,
                                                 Problems& problems) {
  std::size_t number = 0;
  std::from_chars(member.key.data(), member.key.data() + member.key.size(), number);
  if (std::to_string(number) == member.key && number < topic.assignment.size()) return number;
  problems.error_at_key("unknown-partition", member, "\"" + member.key + "\" is not a partition of " + topic.name,
                        "its partitions are numbered 0 to " + std::to_string(topic.assignment.size() - 1));
  return std::nullopt;
}

model::Replicas read_isr_members(const Value& list, const std::string& partition, const model::Replicas& replicas,
                                 const Names& names, Problems& problems) {
  model::Replicas isr;
  if (!list.is_array() || list.items.empty()) {
    problems.error("bad-isr", list, "an ISR is a list of one or more replicas, the leader first, not " + describe(list),
                   "for a partition without a leader, name its last leader here and in \"down\"");
    return isr;
  }
  for (const Value& item : list.items) {
    const auto member = names.find_replica(item, problems);
    if (!member) continue;
    if (!replicas.contains(*member)) {
      std::string hint = "its replicas are";
      for (const model::NodeId replica : replicas) hint.append(" ").append(names.config().name_of(replica));
      problems.error("bad-isr", item, names.config().name_of(*member) + " is not a replica of " + partition, hint);
    } else if (isr.contains(*member)) {
      problems.error("bad-isr", item, names.config().name_of(*member) + " appears twice in one ISR");
    } else {
      isr.push_back(*member);
    }
  }
  return isr;
}

std::vector<model::Replicas> read_first_isr(const Value& object, const model::TopicConfig& topic, const Names& names,
                                            Problems& problems) {
  if (!object.is_object()) {
    problems.error("wrong-type", object, "\"isr\" maps partition numbers to lists of brokers, not " + describe(object),
                   R"(write {"0": [1, 2]})");
    return {};
  }
  std::vector<model::Replicas> all(topic.assignment.size());
  for (const Member& member : object.members) {
    const auto number = read_partition_number(member, topic, problems);
    if (!number) continue;
    all[*number] =
        read_isr_members(member.value, topic.name + "-" + member.key, topic.assignment[*number], names, problems);
  }
  return all;
}

void leave_out_down_brokers(const std::vector<model::NodeId>& down, model::TopicConfig& topic) {
  for (std::size_t i = 0; i < topic.assignment.size(); ++i) {
    const bool is_given = i < topic.first_isr.size() && !topic.first_isr[i].empty();
    const model::Replicas members = is_given ? topic.first_isr[i] : topic.assignment[i];
    model::Replicas running;
    for (const model::NodeId member : members) {
      if (!std::ranges::binary_search(down, member)) running.push_back(member);
    }
    if (running.size() == members.size()) continue;
    topic.first_isr.resize(topic.assignment.size());
    topic.first_isr[i] = running.empty() ? model::Replicas{members.front()} : running;
  }
}

void warn_of_no_controller(const Value& list, const sim::Plan& plan, Problems& problems) {
  const model::ClusterConfig& config = plan.config;
  const auto is_down = [&](model::NodeId node) { return std::ranges::binary_search(plan.down, node); };
  const auto down = static_cast<std::size_t>(std::count_if(config.voters.begin(), config.voters.end(), is_down));
  const bool has_none =
      config.is_kraft() ? down * 2 >= config.voters.size() : plan.down.size() == config.brokers.size();
  if (!has_none) return;
  problems.warning("no-controller", list, "no controller can be elected, so the cluster starts without its topics",
                   R"(to lose the controller of a running cluster, use a "crash" fault)");
}

}  // namespace

void read_start_state(const Value& cluster, bool is_other_mode, sim::Plan& plan, Problems& problems) {
  const Names names(plan.config);
  const bool ignores_controllers = is_other_mode && !plan.config.is_kraft();
  plan.down = read_servers(cluster.find_member("down"), names, ignores_controllers, problems);
  plan.ephemeral = read_servers(cluster.find_member("ephemeral"), names, ignores_controllers, problems);
  if (const Value* down = cluster.find("down")) warn_of_no_controller(*down, plan, problems);
  const Value* topics = cluster.find("topics");
  if (topics == nullptr) return;
  std::vector<bool> is_created_later(plan.config.topics.size());
  for (const sim::Fault& fault : plan.faults) {
    const std::size_t topic = model::index(fault.topic);
    if (fault.kind == sim::FaultKind::create_topic && topic < is_created_later.size()) is_created_later[topic] = true;
  }
  for (std::size_t i = 0; i < std::min(topics->members.size(), plan.config.topics.size()); ++i) {
    model::TopicConfig& topic = plan.config.topics[i];
    const Value* isr = topics->members[i].value.find("isr");
    if (!is_created_later[i]) {
      if (isr != nullptr) topic.first_isr = read_first_isr(*isr, topic, names, problems);
      if (!plan.down.empty()) leave_out_down_brokers(plan.down, topic);
    } else if (isr != nullptr) {
      problems.error("conflict", *isr, "a fault creates " + topic.name + ", so the topic has no ISR at the start",
                     R"(leave out "isr" or the "create_topic" fault)");
    }
  }
}

}  // namespace scenarios
