// Creates topics for clients. The checks follow ReplicationControlManager.createTopics. The edge chooses the replicas,
// and the modelled controller then creates the topic, or fails to.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "scenarios/json/value_tree.h"
#include "scenarios/plan/placement.h"
#include "scenarios/plan/settings.h"
#include "scenarios/plan/topics.h"
#include "scenarios/write/writer.h"
#include "tools/wire/edge.h"
#include "tools/wire/topic_validation.h"

namespace wire {
namespace {

constexpr ErrorCode kTopicAlreadyExists{36}, kInvalidPartitions{37}, kInvalidReplicationFactor{38}, kInvalidConfig{40};

struct TopicError {
  ErrorCode code = ErrorCode::none;
  std::string message{};
};

struct NewTopic {
  std::vector<model::Replicas> assignment{};
  Configs configs{};
  TopicError error{};
};

// Checks and places the topics of one request.
class TopicPlanner {
 public:
  TopicPlanner(Edge& edge, model::NodeId broker, const model::DescribeResponse& view)
      : edge_(edge), broker_(broker), view_(view) {
    for (const auto& entry : edge.topics) names_.insert(without_dots(entry.first));
    for (std::size_t i = 0; i < edge.topic_names.size(); ++i) {
      const model::TopicId id = model::topic_id(i);
      if (!edge.config.is_late(id)) continue;
      ++topics_;
      partitions_ += edge.config.topics[index(id)].assignment.size();
    }
  }

  NewTopic plan(const CreateTopicsRequest::Topic& asked) {
    if (!scenarios::is_topic_name(asked.name)) return {.error = {kInvalidTopic, "The topic's name is not valid."}};
    // Kafka 3.3 to 3.8 refuse this name with another error code.
    if (asked.name == "__cluster_metadata" && edge_.release >= model::release_of("3.3.0").value())
      return {.error = {ErrorCode::invalid_request, "The name belongs to the metadata log."}};
    if (names_.contains(without_dots(asked.name)))
      return {.error = {kInvalidTopic, "The name differs from that of another topic only in '.' and '_'."}};
    NewTopic topic;
    topic.error = asked.assignments.empty() ? place(asked, topic) : take_assignments(asked, topic);
    if (topic.error.code == ErrorCode::none) topic.error = take_configs(asked, topic);
    if (topic.error.code != ErrorCode::none) return topic;
    names_.insert(without_dots(asked.name));
    ++topics_;
    partitions_ += topic.assignment.size();
    return topic;
  }

 private:
  static std::string without_dots(std::string name) {
    std::ranges::replace(name, '.', '_');
    return name;
  }

  TopicError check_limits(std::size_t partitions, std::size_t replicas) {
    if (topics_ < kCreatedTopicsMax && partitions_ + partitions <= kCreatedPartitionsMax &&
        replicas <= model::kReplicasMax)
      return {};
    return {
        kPolicyViolation,
        edge_.refuse(fmt::format("a session creates at most {} topics and {} partitions, each with at most {} replicas",
                                 kCreatedTopicsMax, kCreatedPartitionsMax, model::kReplicasMax))};
  }

  // The live brokers come first. KRaft also uses fenced ones if it must (StripedReplicaPlacer).
  std::vector<model::NodeId> usable_brokers() const {
    std::vector<model::NodeId> brokers(view_.brokers.begin(), view_.brokers.end());
    for (std::size_t i = 1; edge_.config.is_kraft() && i <= edge_.config.brokers.size(); ++i) {
      const model::NodeId broker = model::node_id(i);
      if (!view_.brokers.contains(broker) && !std::ranges::contains(edge_.cluster.plan().down, broker))
        brokers.push_back(broker);
    }
    return brokers;
  }

  TopicError place(const CreateTopicsRequest::Topic& asked, NewTopic& topic) {
    const NewTopics& usual = edge_.settings.new_topics;
    const std::int32_t partitions = asked.num_partitions == -1 ? usual.partitions : asked.num_partitions;
    const std::int32_t factor = asked.replication_factor == -1 ? usual.replicas : asked.replication_factor;
    const std::vector<model::NodeId> brokers = usable_brokers();
    if (factor < 1) return {kInvalidReplicationFactor, "The replication factor must be positive, or -1."};
    if (partitions < 1) return {kInvalidPartitions, "The number of partitions must be positive, or -1."};
    if (factor > std::ssize(brokers) || view_.brokers.empty())
      return {kInvalidReplicationFactor,
              fmt::format("The replication factor {} exceeds the {} available brokers.", factor, brokers.size())};
    const auto count = static_cast<std::size_t>(partitions), replicas = static_cast<std::size_t>(factor);
    TopicError limit = check_limits(count, replicas);
    if (limit.code != ErrorCode::none) return limit;
    const std::size_t live = view_.brokers.size();
    std::vector<std::string> racks;
    for (std::size_t i = 0; i < live && !edge_.config.racks.empty(); ++i)
      racks.push_back(edge_.config.racks[static_cast<std::size_t>(brokers[i]) - 1]);
    topic.assignment = scenarios::place_replicas({count, std::min(replicas, live), live, racks, partitions_, topics_});
    for (model::Replicas& chosen : topic.assignment) {
      for (model::NodeId& replica : chosen) replica = brokers[static_cast<std::size_t>(replica) - 1];
      while (chosen.size() < replicas) chosen.push_back(brokers[chosen.size()]);
    }
    return {};
  }

  TopicError take_assignments(const CreateTopicsRequest::Topic& asked, NewTopic& topic) {
    constexpr ErrorCode kWrong = ErrorCode::invalid_replica_assignment;
    if (asked.num_partitions != -1 || asked.replication_factor != -1)
      return {ErrorCode::invalid_request, "With assignments, the partitions and the replication factor must be -1."};
    const std::size_t replicas = asked.assignments.front().broker_ids.size();
    TopicError limit = check_limits(asked.assignments.size(), replicas);
    if (limit.code != ErrorCode::none) return limit;
    const std::vector<model::NodeId> brokers = usable_brokers();
    topic.assignment.resize(asked.assignments.size());
    for (const CreateTopicsRequest::Assignment& given : asked.assignments) {
      const auto number = static_cast<std::size_t>(given.partition_index);
      if (number >= topic.assignment.size() || !topic.assignment[number].empty() || given.broker_ids.size() != replicas)
        return {kWrong, "The partitions must count from 0, and have equally many replicas."};
      model::Replicas& chosen = topic.assignment[number];
      for (const std::int32_t id : given.broker_ids) {
        const auto broker = std::ranges::find(brokers, id, [&](model::NodeId one) { return edge_.node_id(one); });
        if (broker == brokers.end() || chosen.contains(*broker))
          return {kWrong, fmt::format("Broker {} is not registered, or is named twice.", id)};
        chosen.push_back(*broker);
      }
      if (!model::has_any(chosen, [&](model::NodeId one) { return view_.brokers.contains(one); }))
        return {kWrong, "A partition has no live replica."};
    }
    return {};
  }

  TopicError take_configs(const CreateTopicsRequest::Topic& asked, NewTopic& topic) {
    topic.configs = edge_.settings.new_topics.configs;
    if (edge_.settings.new_topics.needs_two_of_three && topic.assignment.front().size() > 2)
      topic.configs["min.insync.replicas"] = "2";
    for (const CreateTopicsRequest::Config& config : asked.configs) {
      if (!config.value) return {kInvalidConfig, "A setting has no value."};
      const TopicKey* row = find_topic_key(config.name, edge_.release);
      if (row == nullptr)
        return {kInvalidConfig, fmt::format(R"("{}" is not a topic key of Kafka {})",
                                            config.name.substr(0, kNameBytesMax), edge_.cluster.plan().version)};
      const std::optional<std::string> value = parse_setting(*row, *config.value, edge_.release);
      if (!value) return {kInvalidConfig, config.name + " must be " + accepted_values(*row)};
      topic.configs[config.name] = *value;
    }
    const std::string conflict = conflict_in_settings(topic.configs, edge_.configs_of_broker(broker_), edge_.release);
    return {conflict.empty() ? ErrorCode::none : kInvalidConfig, conflict};
  }

  Edge& edge_;
  model::NodeId broker_;
  const model::DescribeResponse& view_;
  std::set<std::string> names_;
  std::size_t topics_ = 0, partitions_ = 0;  // that the session has created, even if it has deleted them
};

scenarios::Value written_topic(Edge& edge, const NewTopic& topic) {
  scenarios::Value value = scenarios::tree_of_json(R"({"partitions": []})");
  for (const model::Replicas& replicas : topic.assignment) {
    std::vector<std::string> names;
    for (const model::NodeId replica : replicas) names.push_back(edge.config.name_of(replica));
    member_in(value, "partitions").items.push_back(scenarios::strings_value(names));
  }
  for (const auto& row : scenarios::topic_settings()) {
    const auto set = topic.configs.find(std::string(row.key));
    if (set == topic.configs.end()) continue;
    // The model prepares for these three at the boot, so they would change the past.
    if (row.key == "flush.ms" || row.key == scenarios::kThrottledLeaders || row.key == scenarios::kThrottledFollowers) {
      edge.name_refusal(set->first + " has an effect only in a topic that the scenario declares");
    } else {
      member_in(member_in(value, "config"), row.key) = scenarios::string_value(set->second);
    }
  }
  return value;
}

// Adds the topics without an error to the plan, or gives them an error.
void add_to_plan(Edge& edge, std::map<std::string, NewTopic>& topics) {
  scenarios::Value written = scenarios::tree_of_json("{}");
  for (const auto& [name, topic] : topics) {
    if (topic.error.code == ErrorCode::none) member_in(written, name) = written_topic(edge, topic);
    if (topic.error.code != ErrorCode::none)
      edge.name_refusal(
          fmt::format(R"(the topic "{}" was not created ({}))", name.substr(0, kNameBytesMax), topic.error.message));
  }
  if (written.members.empty()) return;
  const std::string obstacle = edge.cluster.add_topics(written);
  edge.index_topics();
  for (const scenarios::Member& member : written.members) {
    NewTopic& topic = topics[member.key];
    edge.own_configs[member.key] = topic.configs;
    if (!obstacle.empty())
      topic.error = {kPolicyViolation,
                     edge.refuse("the topic " + member.key + " does not fit the scenario: " + obstacle)};
  }
}

// A controller ignores the request for a topic that it already has.
void ask_to_create(Edge& edge, model::TopicId topic) {
  edge.cluster.add_input(
      {.kind = sim::SessionInput::Kind::create_topic, .partition = edge.config.partition_of(topic, 0)});
}

struct Creation {
  Caller caller;
  CreateTopicsRequest request;
  model::Duration deadline;
  Topics topics{};                                 // that the broker is asked about
  std::optional<CreateTopicsResponse> response{};  // once the controller has been reached
};

// For a topic that the plan has. An earlier request may have lost its controller.
TopicError obstacle_to_creating(Edge& edge, const model::DescribeResponse& view, const std::string& name) {
  const model::TopicId topic = edge.topics.at(name);
  if (known_topic(edge, view, name) != nullptr || edge.cluster.elapsed() < edge.creating[topic] ||
      edge.cluster.world().partition_state(edge.config.partition_of(topic, 0)) != nullptr)
    return {kTopicAlreadyExists, fmt::format("Topic '{}' already exists.", name)};
  if (edge.config.is_late(topic)) return {};
  return {kPolicyViolation, edge.refuse("the scenario decides when the topic " + name + " is created")};
}

CreateTopicsResponse decide_creation(Edge& edge, Creation& creation, const model::DescribeResponse& view) {
  TopicPlanner planner(edge, creation.caller.broker, view);
  std::map<std::string, int> mentions;
  for (const CreateTopicsRequest::Topic& asked : creation.request.topics) ++mentions[asked.name];
  std::map<std::string, NewTopic> topics, others;
  for (const CreateTopicsRequest::Topic& asked : creation.request.topics) {
    if (mentions[asked.name] > 1) {
      others[asked.name].error = {ErrorCode::invalid_request, "The request names the topic twice."};
    } else if (edge.topics.contains(asked.name)) {
      others[asked.name] = {edge.config.topics[index(edge.topics[asked.name])].assignment, edge.own_configs[asked.name],
                            obstacle_to_creating(edge, view, asked.name)};
    } else {
      topics[asked.name] = planner.plan(asked);
    }
  }
  if (!creation.request.validate_only) add_to_plan(edge, topics);
  topics.merge(others);
  CreateTopicsResponse response;
  for (const auto& [name, topic] : topics) {
    CreateTopicsResponse::Topic& row =
        response.topics.emplace_back(CreateTopicsResponse::Topic{name, {}, topic.error.code});
    if (row.error_code != ErrorCode::none) {
      row.error_message = topic.error.message;
      continue;
    }
    row.num_partitions = static_cast<std::int32_t>(topic.assignment.size());
    row.replication_factor = static_cast<std::int16_t>(topic.assignment.front().size());
    for (const auto& [key, config] :
         topic_configs(edge.configs_of_broker(creation.caller.broker), topic.configs, edge.release))
      row.configs.push_back({key, config.value, false, config.config_source});
    if (creation.request.validate_only) continue;
    row.topic_id = uuid_of(edge.topics[name]);
    creation.topics.insert(edge.topics[name]);
  }
  return response;
}

Exchange fail_creation(const Creation& creation, ErrorCode error) {
  CreateTopicsResponse response;
  for (const CreateTopicsRequest::Topic& asked : creation.request.topics)
    response.topics.push_back({asked.name, {}, error});
  return reply(creation.caller, std::move(response));
}

// Answers once the asked broker knows the new topics.
Exchange pursue_creation(Edge& edge, const std::shared_ptr<Creation>& shared, model::Duration pause) {
  const auto look = [&edge, shared](const model::DescribeResponse& view) {
    Creation& creation = *shared;
    const bool is_over = edge.cluster.elapsed() >= creation.deadline,
               forwards = can_forward(edge, creation.caller.broker);
    if (!creation.response) {
      if (view.controller != creation.caller.broker) return fail_creation(creation, ErrorCode::not_controller);
      if (is_over) return fail_creation(creation, ErrorCode::request_timed_out);
      if (!forwards) return pursue_creation(edge, shared, kForwardInterval);
      creation.response = decide_creation(edge, creation, view);
    }
    bool waits = false;
    for (CreateTopicsResponse::Topic& row : creation.response->topics) {
      // A refused topic has no id, and another client may already have deleted a new one.
      if (!edge.find_topic("", row.topic_id) || known_topic(edge, view, row.name) != nullptr) continue;
      if (is_over) {
        row = {row.name, {}, ErrorCode::request_timed_out};
        continue;
      }
      waits = true;
      edge.creating[edge.topics[row.name]] = edge.cluster.elapsed() + kForwardInterval;
      if (forwards) ask_to_create(edge, edge.topics[row.name]);
    }
    return waits ? pursue_creation(edge, shared, kForwardInterval) : reply(creation.caller, *creation.response);
  };
  return with_view(shared->topics, look, pause);
}

}  // namespace

Exchange translate(Edge& edge, const Caller& caller, const CreateTopicsRequest& request) {
  Creation creation{caller, request,
                    edge.cluster.elapsed() + std::max(timeout_of(request.timeout_ms), kTopicTimeoutMin)};
  for (const CreateTopicsRequest::Topic& asked : request.topics) add_topic(edge, asked.name, creation.topics);
  return pursue_creation(edge, std::make_shared<Creation>(std::move(creation)), {});
}

// As in Kafka's AutoTopicCreationManager, the answer does not wait, and the client asks again.
void create_automatically(Edge& edge, model::NodeId broker, const model::DescribeResponse& view,
                          MetadataResponse& response) {
  const auto is_unknown = [](const MetadataResponse::Topic& row) {
    return row.error_code == ErrorCode::unknown_topic_or_partition;
  };
  if (!model::has_any(response.topics, is_unknown) || !can_forward(edge, broker)) return;
  TopicPlanner planner(edge, broker, view);
  std::map<std::string, NewTopic> topics;
  for (const MetadataResponse::Topic& row : response.topics) {
    if (is_unknown(row) && !edge.topics.contains(row.name)) topics[row.name] = planner.plan({row.name, -1, -1});
  }
  add_to_plan(edge, topics);
  for (MetadataResponse::Topic& row : response.topics) {
    const std::optional<model::TopicId> topic = edge.find_topic(row.name);
    if (!is_unknown(row) || (topic && !edge.config.is_late(*topic))) continue;
    if (topic) ask_to_create(edge, *topic);
    if (!edge.config.is_kraft()) row.error_code = topic ? ErrorCode::leader_not_available : topics[row.name].error.code;
  }
}

}  // namespace wire
