#include "scenarios/plan/names.h"

#include <algorithm>
#include <array>
#include <utility>

#include "scenarios/json/lookalikes.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/misnamed.h"

namespace scenarios {
namespace {

using sim::Target;

std::vector<std::string_view> views_of(const std::vector<std::string>& words) { return {words.begin(), words.end()}; }

std::string quoted_name(std::string_view name) {
  constexpr std::size_t kShownMax = 60;
  return "\"" + std::string(name.substr(0, kShownMax)) + (name.size() > kShownMax ? "...\"" : "\"");
}

std::string advice_on_partitions(const model::ClusterConfig& config) {
  constexpr std::size_t kShownMax = 4;
  std::vector<std::string> topics;
  for (const model::TopicConfig& topic : config.topics) {
    if (topic.name != model::kOffsetsTopic) topics.push_back(topic.name);
  }
  if (topics.empty()) return "the cluster has no topic";
  std::string hint = "partitions are written topic-number, as in \"" + topics.front() + "-0\"";
  for (std::size_t i = 1; i < std::min(topics.size(), kShownMax); ++i) hint += " or \"" + topics[i] + "-0\"";
  return topics.size() > kShownMax ? hint + "; there are " + std::to_string(topics.size()) + " topics" : hint;
}

struct Role {
  std::string_view word;
  Target::Form form;
  std::size_t arguments;
  std::string_view example;
};
constexpr std::array kTargetRoles{
    Role{"controller", Target::Form::controller, 0, "controller"},
    Role{"quorum_leader", Target::Form::controller, 0, "quorum_leader"},
    Role{"controllers", Target::Form::controllers, 0, "controllers"},
    Role{"brokers", Target::Form::brokers, 0, "brokers"},
    Role{"others", Target::Form::others, 1, "others(b1)"},
    Role{"leader", Target::Form::leader, 1, "leader(t-0)"},
    Role{"follower", Target::Form::follower, 1, "follower(t-0)"},
    Role{"followers", Target::Form::followers, 1, "followers(t-0)"},
    Role{"coordinator", Target::Form::coordinator, 1, "coordinator(billing)"},
    Role{"isr", Target::Form::isr, 1, "isr(t-0)"},
    Role{"rack", Target::Form::rack, 1, "rack(us-east)"},
    Role{"replica", Target::Form::replica, 2, "replica(t-0, 2)"},
};

constexpr std::string_view kTransactionCoordinator = "transaction_coordinator";

// Roles that only KRaft mode has.
constexpr auto kQuorumRoles = std::to_array<std::string_view>({"controllers", "quorum_leader"});

bool is_missing(std::string_view role, const Names& names) {
  return !names.config().is_kraft() && std::find(kQuorumRoles.begin(), kQuorumRoles.end(), role) != kQuorumRoles.end();
}

// The groups of --set and of a real application are not known yet.
std::optional<Target> with_group(Target target, const Value& value, const Names& names, Problems& problems) {
  std::vector<std::string_view> groups;
  for (const model::ConsumerConfig& consumer : names.config().consumers) {
    if (consumer.has_group_id() && std::ranges::count(groups, consumer.group_id) == 0)
      groups.emplace_back(consumer.group_id);
  }
  const std::set<std::string>& of_copiers = names.on_kafka().groups_of_copiers;
  for (const std::string& group : of_copiers) {
    if (std::ranges::count(groups, group) == 0) groups.emplace_back(group);
  }
  if (target.group.empty() && groups.size() == 1 && !of_copiers.empty()) target.group = groups.front();
  if (of_copiers.contains(target.group)) target.form = Target::Form::external;
  const bool is_served = names.config().has_application();
  if (!names.topic(model::kOffsetsTopic)) {
    problems.error("bad-target", value, "there is no consumer group, so there is no coordinator",
                   "add --consumers 3, or give a consumer a group.id");
  } else if (target.group.empty() && (groups.size() > 1 || is_served)) {
    problems.error("bad-target", value, "each group has its own coordinator",
                   "write \"coordinator(" + std::string(groups.empty() ? "GROUP" : groups.front()) + ")\"");
  } else if (!target.group.empty() && !is_served && !groups.empty() && std::ranges::count(groups, target.group) == 0) {
    problems.error("bad-target", value, quoted_name(target.group) + " is not a group",
                   did_you_mean_or_list(target.group, groups, "groups"));
  } else {
    return target;
  }
  return std::nullopt;
}

// Target::group gets the transactional.id. Without one, the player accepts only a cluster with one coordinator.
std::optional<Target> read_transaction_coordinator(const Call& call, const Value& value, const Names& names,
                                                   Problems& problems) {
  const std::vector<std::string_view> ids(names.on_kafka().transactional_ids.begin(),
                                          names.on_kafka().transactional_ids.end());
  Target target{.form = Target::Form::external, .rack = "", .text = std::string(trimmed(value.text))};
  if (call.has_parentheses || ids.size() == 1)
    target.group = call.has_parentheses ? call.arguments.front() : ids.front();
  if (call.has_parentheses && (call.arguments.size() > 1 || !std::ranges::contains(ids, target.group))) {
    problems.error("bad-target", value, quoted_name(value.text) + " does not name a client's transactional.id",
                   did_you_mean_or_list(target.group, ids, "known"));
    return std::nullopt;
  }
  problems.error(kNeedsKafka, value, "the model has no transaction coordinator",
                 "use run --on-kafka or test --on-kafka");
  return target;
}

std::optional<Target> read_role(const Role& role, const Call& call, const Value& value, const Names& names,
                                Problems& problems) {
  if (is_missing(role.word, names)) {
    problems.error("unknown-role", value, "with ZooKeeper there is no " + quoted_name(role.word),
                   "write \"controller\", or add \"mode\": \"kraft\" to the cluster");
    return std::nullopt;
  }
  Target target;
  target.form = role.form;
  target.text = trimmed(value.text);
  if (role.form == Target::Form::coordinator && call.arguments.size() <= 1) {
    if (call.has_parentheses) target.group = call.arguments.front();
    return with_group(std::move(target), value, names, problems);
  }
  if (call.arguments.size() != role.arguments || call.has_parentheses != (role.arguments > 0)) {
    problems.error("bad-target", value, quoted_name(value.text) + " is incomplete",
                   "write \"" + std::string(role.example) + "\"");
    return std::nullopt;
  }
  if (role.form == Target::Form::others) {
    const auto node = names.find_broker(call.arguments[0], value, problems);
    if (!node) return std::nullopt;
    target.node = *node;
  } else if (role.form == Target::Form::rack) {
    const auto rack = names.find_rack(call.arguments[0], value, problems);
    if (!rack) return std::nullopt;
    target.rack = *rack;
  } else if (role.arguments > 0) {
    const auto partition = names.find_partition(call.arguments[0], value.at, value.end, problems);
    if (!partition) return std::nullopt;
    target.partition = *partition;
  }
  if (role.form == Target::Form::replica) {
    const std::string_view text = call.arguments[1];
    const model::PartitionConfig& part = names.config().partitions[model::index(target.partition)];
    const auto& assignment = names.config().topic_of(target.partition).assignment;
    const std::size_t replicas = assignment[static_cast<std::size_t>(part.number)].size();
    const auto rank = whole_number<std::int32_t>(text);
    if (!rank || *rank < 0 || static_cast<std::size_t>(*rank) >= replicas) {
      problems.error("bad-target", value,
                     quoted_name(text) + " is not a replica's position in the assignment; positions count from 0 to " +
                         std::to_string(replicas - 1));
      return std::nullopt;
    }
    target.rank = *rank;
  }
  return target;
}

// A program makes its own topics, groups and transactions, so the loader knows only the form of their names.
bool is_external(const Call& call, const Names& names) {
  if (!call.has_parentheses && std::ranges::contains(names.external_clients(), call.role)) return true;
  if (!std::ranges::contains(names.external_clients(), kApplicationKey)) return false;
  if (names_application(call.role) || names_service(call.role)) return !call.has_parentheses && !names.node(call.role);
  if (call.role == "coordinator" || call.role == kTransactionCoordinator) return call.arguments.size() <= 1;
  const auto role = std::ranges::find(kTargetRoles, call.role, &Role::word);
  if (role == kTargetRoles.end() || role->example.find("(t-0") == std::string_view::npos ||
      call.arguments.size() != role->arguments)
    return false;
  const std::string_view partition = call.arguments.front();
  const std::size_t hyphen = partition.rfind('-');
  return hyphen != std::string_view::npos && whole_number<std::int32_t>(partition.substr(hyphen + 1)) &&
         !names.partition(partition) &&
         (role->arguments == 1 || whole_number<std::int32_t>(call.arguments.back()).value_or(-1) >= 0);
}

std::optional<Target> read_target(const Value& value, const Names& names, Problems& problems) {
  if (!value.is_string()) {
    const std::string node = value.is_integer() ? meant_node(value.text, names.config()) : "";
    problems.error("wrong-type", value,
                   "a target is a string such as \"b1\" or \"leader(t-0)\", not " + describe(value),
                   node.empty() ? "" : "write \"" + node + "\"");
    return std::nullopt;
  }
  const std::optional<Call> call = parse_call(value.text);
  if (!call) {
    problems.error("bad-target", value, quoted_name(value.text) + " is not a target",
                   "write a name or a role: \"b1\", \"controller\", \"leader(t-0)\"");
    return std::nullopt;
  }
  if (is_external(*call, names))
    return Target{.form = Target::Form::external, .rack = "", .text = std::string(trimmed(value.text))};
  if (call->role == kTransactionCoordinator && !names.node(call->role)) {
    if (!names.on_kafka().transactional_ids.empty()) return read_transaction_coordinator(*call, value, names, problems);
    problems.error("unknown-node", value, "no client has transactions, so there is no transaction coordinator",
                   "use --on-kafka with a transactional.id, a copier or --client 'java ...'");
    return std::nullopt;
  }
  if (names_application(call->role) && !names.node(call->role)) {
    problems.error("unknown-node", value, quoted_name(call->role) + " exists only with your own program",
                   "add --on-kafka --client 'java ...', or use fencepost serve");
    return std::nullopt;
  }
  for (const Role& role : kTargetRoles) {
    // Stored scenarios may have clients with the names of these two roles.
    const bool is_client = (role.form == Target::Form::coordinator || role.form == Target::Form::followers) &&
                           names.node(trimmed(value.text));
    if (role.word == call->role && !is_client) return read_role(role, *call, value, names, problems);
  }
  if (call->has_parentheses) {
    std::vector<std::string_view> words;
    for (const Role& role : kTargetRoles) words.push_back(role.word);
    problems.error("unknown-role", value, quoted_name(call->role) + " is not a role",
                   did_you_mean_or_list(call->role, words, "known"));
    return std::nullopt;
  }
  const auto node = names.find_node(call->role, value, problems);
  if (!node) return std::nullopt;
  Target target;
  target.node = *node;
  target.text = names.config().name_of(*node);
  return target;
}

// "all", "clients" and "consumers" stand for several targets. Returns none for another word, or for a client with that
// name.
std::vector<std::string> members_of_group(const std::string& word, const Names& names) {
  const model::ClusterConfig& config = names.config();
  if (word == "all" && config.is_kraft() && config.controllers == 0) return {"brokers"};
  if (word == "all") return {"brokers", config.is_kraft() ? "controllers" : "zookeeper"};
  std::vector<std::string> members;
  if ((word != "clients" && word != "consumers") || names.node(word)) return members;
  for (const model::ProducerConfig& producer : config.producers) {
    if (word == "clients") members.push_back(producer.name);
  }
  for (const model::ConsumerConfig& consumer : config.consumers) members.push_back(consumer.name);
  if (word == "clients")
    members.insert(members.end(), names.external_clients().begin(), names.external_clients().end());
  return members;
}

void add_targets(Value value, const Names& names, std::vector<Target>& targets, Problems& problems) {
  std::vector<std::string> words = members_of_group(value.text, names);
  if (words.empty()) words.push_back(value.text);
  for (const std::string& word : words) {
    value.text = word;
    if (auto target = read_target(value, names, problems)) targets.push_back(std::move(*target));
  }
}

}  // namespace

Names::Names(const model::ClusterConfig& config) : config_(config) {
  for (std::size_t i = 0; i < config.node_count(); ++i) {
    const bool is_there = i > 0 || !config.is_kraft();
    nodes_.push_back(is_there ? config.name_of(static_cast<model::NodeId>(i)) : std::string());
  }
  add_racks(config.racks);
}

Names::Names(const sim::Plan& plan, KafkaNames on_kafka) : Names(plan.config) {
  on_kafka_ = std::move(on_kafka);
  add_racks(plan.places);
  external_clients_ = plan.external_clients;
}

void Names::add_racks(const std::vector<std::string>& racks) {
  for (const std::string& rack : racks) {
    if (!rack.empty() && std::find(racks_.begin(), racks_.end(), rack) == racks_.end()) racks_.push_back(rack);
  }
}

std::optional<model::NodeId> Names::node(std::string_view name) const {
  const auto at = std::find(nodes_.begin(), nodes_.end(), name);
  if (name.empty() || at == nodes_.end()) return std::nullopt;
  return static_cast<model::NodeId>(at - nodes_.begin());
}

std::optional<model::PartitionId> Names::partition(std::string_view name) const {
  const std::size_t hyphen = name.rfind('-');
  if (hyphen == std::string_view::npos) return std::nullopt;
  const auto found = topic(name.substr(0, hyphen));
  const auto number = whole_number<std::int32_t>(name.substr(hyphen + 1));
  if (!found || !number || std::to_string(*number) != name.substr(hyphen + 1)) return std::nullopt;
  const bool exists =
      *number >= 0 && static_cast<std::size_t>(*number) < config_.topics[model::index(*found)].assignment.size();
  return exists ? std::optional(config_.partition_of(*found, *number)) : std::nullopt;
}

std::optional<model::TopicId> Names::topic(std::string_view name) const {
  for (std::size_t i = 0; i < config_.topics.size(); ++i) {
    if (config_.topics[i].name == name) return static_cast<model::TopicId>(i);
  }
  return std::nullopt;
}

// The hint for a name that fits no node: first a certain meaning, then the nearest name.
std::string Names::advice_on_node(std::string_view name) const {
  if (const std::string node = meant_node(name, config_); !node.empty()) return "did you mean \"" + node + "\"?";
  if (std::string advice = advice_on_target(name, *this); !advice.empty()) return advice;
  if (std::string advice = advice_on_text(name); !advice.empty()) return advice;
  std::vector<std::string_view> words = views_of(nodes_);
  if (words.front().empty()) words.erase(words.begin());
  words.insert(words.end(), external_clients_.begin(), external_clients_.end());
  std::string list = did_you_mean_or_list(name, words, "nodes");
  // "broker-9" is near to "brokers", and that is all of them.
  if (is_numbered_broker(name)) return list;
  for (const Role& role : kTargetRoles) words.push_back(role.word);
  const std::string guess = did_you_mean(name, words);
  return guess.empty() ? list : guess;
}

std::string Names::advice_on_broker(std::string_view name) const {
  const std::string node = meant_node(name, config_);
  if (node.starts_with('b')) return "did you mean \"" + node + "\"?";
  if (std::string advice = advice_on_text(name); !advice.empty()) return advice;
  std::vector<std::string_view> words = views_of(nodes_);
  words.erase(words.begin() + 1 + static_cast<std::ptrdiff_t>(config_.brokers.size()), words.end());
  words.erase(words.begin());
  return did_you_mean_or_list(name, words, "brokers");
}

std::optional<model::NodeId> Names::find_node(std::string_view name, const Value& at, Problems& problems) const {
  if (const auto found = node(name)) return found;
  if (name == "zookeeper" || name == "zk" || name == "ZooKeeper") {
    if (!config_.is_kraft()) return model::kZooKeeper;
    problems.error("unknown-node", at, "in KRaft mode there is no \"zookeeper\"",
                   "write \"controllers\", or leave out \"mode\"");
    return std::nullopt;
  }
  problems.error("unknown-node", at, quoted_name(name) + " is not a node", advice_on_node(name));
  return std::nullopt;
}

std::optional<model::NodeId> Names::find_broker(std::string_view name, const Value& at, Problems& problems) const {
  const auto found = node(name);
  if (found && config_.is_broker(*found)) return found;
  problems.error("unknown-node", at, quoted_name(name) + " is not a broker", advice_on_broker(name));
  return std::nullopt;
}

std::optional<model::NodeId> Names::find_replica(const Value& value, Problems& problems) const {
  if (value.is_string()) return find_broker(value.text, value, problems);
  const auto brokers = static_cast<std::int64_t>(config_.brokers.size());
  const std::vector<std::int32_t>& ids = config_.broker_ids;
  if (!ids.empty()) {
    const auto at = std::lower_bound(ids.begin(), ids.end(), value.integer);
    if (value.is_integer() && at != ids.end() && *at == value.integer) return model::node_id(at - ids.begin() + 1);
    problems.error(
        "unknown-node", value, describe(value) + " is not a broker",
        "\"brokers\" lists their ids, from " + std::to_string(ids.front()) + " to " + std::to_string(ids.back()));
    return std::nullopt;
  }
  if (value.is_integer() && value.integer >= 1 && value.integer <= brokers) return model::node_id(value.integer);
  problems.error("unknown-node", value, describe(value) + " is not a broker",
                 "brokers are numbered 1 to " + std::to_string(brokers));
  return std::nullopt;
}

std::optional<model::NodeId> Names::find_controller(std::string_view name, const Value& at, Problems& problems) const {
  const auto found = node(name);
  if (found && (config_.is_controller(*found) || config_.voters.contains(*found))) return found;
  std::vector<std::string_view> words;
  for (std::size_t i = 1; i < nodes_.size(); ++i) {
    const auto id = static_cast<model::NodeId>(i);
    if (config_.is_controller(id) || config_.voters.contains(id)) words.push_back(nodes_[i]);
  }
  problems.error("unknown-node", at, quoted_name(name) + " is not a controller",
                 did_you_mean_or_list(name, words, "controllers"));
  return std::nullopt;
}

// The nearest name of a topic, or of a partition where there are few.
std::string Names::nearest_partition(std::string_view name) const {
  constexpr std::size_t kFew = 1'000;
  std::vector<std::string> words;
  if (config_.partitions.size() <= kFew) {
    for (std::size_t i = 0; i < config_.partitions.size(); ++i)
      words.push_back(config_.name_of(model::partition_id(i)));
  } else {
    for (const model::TopicConfig& topic : config_.topics) words.push_back(topic.name + "-0");
  }
  return did_you_mean(name, views_of(words));
}

std::optional<model::PartitionId> Names::find_partition(std::string_view name, Position at, std::size_t end,
                                                        Problems& problems) const {
  if (const auto found = partition(name)) return found;
  const std::string meant = meant_partition(name, *this);
  std::string hint = meant.empty() ? nearest_partition(name) : "did you mean \"" + meant + "\"?";
  if (hint.empty()) hint = advice_on_text(name);
  if (hint.empty()) hint = advice_on_partitions(config_);
  if (on_kafka_.growing_topics.contains(std::string(name.substr(0, name.rfind('-')))))
    hint = R"(name a partition that the topic has at first; a scenario cannot name those of "add_partitions")";
  problems.error("unknown-partition", at, end, quoted_name(name) + " is not a partition", hint);
  return std::nullopt;
}

std::optional<model::TopicId> Names::find_topic(std::string_view name, const Value& at, Problems& problems) const {
  if (const auto found = topic(name)) return found;
  std::vector<std::string_view> words;
  for (const model::TopicConfig& topic : config_.topics) words.push_back(topic.name);
  problems.error("unknown-topic", at, quoted_name(name) + " is not a topic",
                 did_you_mean_or_list(name, words, "topics"));
  return std::nullopt;
}

std::optional<std::string> Names::find_rack(std::string_view name, const Value& at, Problems& problems) const {
  const auto rack = std::find(racks_.begin(), racks_.end(), name);
  if (rack != racks_.end()) return *rack;
  problems.error("unknown-rack", at, quoted_name(name) + " is not a rack",
                 racks_.empty() ? "add \"racks\": {\"us-east\": [1, 2]} to the cluster"
                                : did_you_mean_or_list(name, views_of(racks_), "racks"));
  return std::nullopt;
}

std::optional<Call> parse_call(std::string_view text) {
  Call call;
  text = trimmed(text);
  const std::size_t open = text.find('(');
  call.role = trimmed(text.substr(0, open));
  if (call.role.empty()) return std::nullopt;
  if (open == std::string_view::npos) return call;
  if (text.back() != ')') return std::nullopt;
  call.has_parentheses = true;
  std::string_view inside = text.substr(open + 1, text.size() - open - 2);
  while (true) {
    const std::size_t comma = inside.find(',');
    call.arguments.push_back(trimmed(inside.substr(0, comma)));
    if (comma == std::string_view::npos) return call;
    inside.remove_prefix(comma + 1);
  }
}

std::vector<Target> read_targets(const Value& value, const Names& names, Problems& problems) {
  constexpr std::size_t kTargetsMax = 32;
  std::vector<Target> targets;
  if (!value.is_array()) {
    add_targets(value, names, targets, problems);
    return targets;
  }
  if (value.items.empty() || value.items.size() > kTargetsMax) {
    problems.error("out-of-range", value, "a list of targets has 1 to " + std::to_string(kTargetsMax) + " entries");
    return targets;
  }
  for (const Value& item : value.items) add_targets(item, names, targets, problems);
  return targets;
}

}  // namespace scenarios
