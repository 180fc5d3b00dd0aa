// The layouts of the messages in cluster_messages.h.
#include "tools/wire/protocol/layouts.h"

namespace wire {
namespace {

// A topic that is known only by its id has a null name.
void layout_topic_name(Stream& stream, std::string& name, bool may_be_null) {
  std::optional<std::string> nullable;
  if (!name.empty() || !may_be_null) nullable = name;
  stream.field(nullable);
  name = nullable.value_or("");
}

// Version 0 says only whether the value is the default.
void layout_config_source(Stream& stream, std::int8_t& source) {
  if (stream.since(1)) {
    stream.field(source);
    return;
  }
  constexpr std::int8_t kDefaultConfig = 5;
  bool is_default = source == kDefaultConfig;
  stream.field(is_default);
  if (is_default) source = kDefaultConfig;
}

}  // namespace

void layout(Stream& stream, NodeEndpoint& endpoint) {
  stream.field(endpoint.node_id);
  stream.field(endpoint.host);
  stream.field(endpoint.port);
  if (stream.since(1)) stream.field(endpoint.rack);
  stream.end_struct();
}

void layout(Stream& stream, MetadataRequest& request) {
  // Version 0 asks for all topics with an empty list.
  if (stream.until(0) && !request.topics) request.topics.emplace();
  for (auto& topic : stream.array(request.topics)) {
    if (stream.since(10)) stream.field(topic.topic_id);
    layout_topic_name(stream, topic.name, topic.topic_id != Uuid{} && stream.since(10));
    stream.end_struct();
  }
  if (stream.until(0) && request.topics && request.topics->empty()) request.topics.reset();
  if (stream.since(4)) stream.field(request.allow_auto_topic_creation);
  if (stream.since(8) && stream.until(10)) stream.field(request.include_cluster_authorized_operations);
  if (stream.since(8)) stream.field(request.include_topic_authorized_operations);
  stream.end_struct();
}

void layout(Stream& stream, MetadataResponse& response) {
  if (stream.since(3)) stream.field(response.throttle_time_ms);
  for (auto& broker : stream.array(response.brokers)) {
    layout(stream, broker);
  }
  if (stream.since(2)) stream.field(response.cluster_id);
  if (stream.since(1)) stream.field(response.controller_id);
  for (auto& topic : stream.array(response.topics)) {
    stream.field(topic.error_code);
    layout_topic_name(stream, topic.name, topic.topic_id != Uuid{} && stream.since(12));
    if (stream.since(10)) stream.field(topic.topic_id);
    if (stream.since(1)) stream.field(topic.is_internal);
    for (auto& partition : stream.array(topic.partitions)) {
      stream.field(partition.error_code);
      stream.field(partition.partition_index);
      stream.field(partition.leader_id);
      if (stream.since(7)) stream.field(partition.leader_epoch);
      stream.field(partition.replica_nodes);
      stream.field(partition.isr_nodes);
      if (stream.since(5)) stream.field(partition.offline_replicas);
      stream.end_struct();
    }
    if (stream.since(8)) stream.field(topic.topic_authorized_operations);
    stream.end_struct();
  }
  if (stream.since(8) && stream.until(10)) stream.field(response.cluster_authorized_operations);
  if (stream.since(13)) stream.field(response.error_code);
  stream.end_struct();
}

void layout(Stream& stream, ApiVersionsRequest& request) {
  if (stream.since(3)) stream.field(request.client_software_name);
  if (stream.since(3)) stream.field(request.client_software_version);
  stream.end_struct();
}

void layout(Stream& stream, ApiVersionsResponse& response) {
  stream.field(response.error_code);
  for (auto& api : stream.array(response.api_keys)) {
    stream.field(api.api_key);
    stream.field(api.min_version);
    stream.field(api.max_version);
    stream.end_struct();
  }
  if (stream.since(1)) stream.field(response.throttle_time_ms);
  stream.end_struct();
}

void layout(Stream& stream, DescribeConfigsRequest& request) {
  for (auto& resource : stream.array(request.resources)) {
    stream.field(resource.resource_type);
    stream.field(resource.resource_name);
    stream.field(resource.configuration_keys);
    stream.end_struct();
  }
  if (stream.since(1)) stream.field(request.include_synonyms);
  if (stream.since(3)) stream.field(request.include_documentation);
  stream.end_struct();
}

void layout(Stream& stream, DescribeConfigsResponse& response) {
  stream.field(response.throttle_time_ms);
  for (auto& result : stream.array(response.results)) {
    stream.field(result.error_code);
    stream.field(result.error_message);
    stream.field(result.resource_type);
    stream.field(result.resource_name);
    for (auto& config : stream.array(result.configs)) {
      stream.field(config.name);
      stream.field(config.value);
      stream.field(config.read_only);
      layout_config_source(stream, config.config_source);
      stream.field(config.is_sensitive);
      if (stream.since(1)) {
        for (auto& synonym : stream.array(config.synonyms)) {
          stream.field(synonym.name);
          stream.field(synonym.value);
          stream.field(synonym.source);
          stream.end_struct();
        }
      }
      if (stream.since(3)) stream.field(config.config_type);
      if (stream.since(3)) stream.field(config.documentation);
      stream.end_struct();
    }
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, ListPartitionReassignmentsRequest& request) {
  stream.field(request.timeout_ms);
  for (auto& topic : stream.array(request.topics)) {
    stream.field(topic.name);
    stream.field(topic.partition_indexes);
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, ListPartitionReassignmentsResponse& response) {
  stream.field(response.throttle_time_ms);
  stream.field(response.error_code);
  stream.field(response.error_message);
  for (auto& topic : stream.array(response.topics)) {
    stream.field(topic.name);
    for (auto& partition : stream.array(topic.partitions)) {
      stream.field(partition.partition_index);
      stream.field(partition.replicas);
      stream.field(partition.adding_replicas);
      stream.field(partition.removing_replicas);
      stream.end_struct();
    }
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, CreateTopicsRequest& request) {
  for (auto& topic : stream.array(request.topics)) {
    stream.field(topic.name);
    stream.field(topic.num_partitions);
    stream.field(topic.replication_factor);
    for (auto& assignment : stream.array(topic.assignments)) {
      stream.field(assignment.partition_index);
      stream.field(assignment.broker_ids);
      stream.end_struct();
    }
    for (auto& config : stream.array(topic.configs)) {
      stream.field(config.name);
      stream.field(config.value);
      stream.end_struct();
    }
    stream.end_struct();
  }
  stream.field(request.timeout_ms);
  if (stream.since(1)) stream.field(request.validate_only);
  stream.end_struct();
}

void layout(Stream& stream, CreateTopicsResponse& response) {
  if (stream.since(2)) stream.field(response.throttle_time_ms);
  for (auto& topic : stream.array(response.topics)) {
    stream.field(topic.name);
    if (stream.since(7)) stream.field(topic.topic_id);
    stream.field(topic.error_code);
    if (stream.since(1)) stream.field(topic.error_message);
    if (stream.since(5)) stream.field(topic.num_partitions);
    if (stream.since(5)) stream.field(topic.replication_factor);
    if (stream.since(5)) {
      for (auto& config : stream.array_or_null(topic.configs)) {
        stream.field(config.name);
        stream.field(config.value);
        stream.field(config.read_only);
        stream.field(config.config_source);
        stream.field(config.is_sensitive);
        stream.end_struct();
      }
    }
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, DeleteTopicsRequest& request) {
  for (auto& topic : stream.array(request.topics)) {
    if (stream.until(5)) {
      stream.field(topic.name ? *topic.name : topic.name.emplace());
      continue;
    }
    stream.field(topic.name);
    stream.field(topic.topic_id);
    stream.end_struct();
  }
  stream.field(request.timeout_ms);
  stream.end_struct();
}

void layout(Stream& stream, DeleteTopicsResponse& response) {
  if (stream.since(1)) stream.field(response.throttle_time_ms);
  for (auto& topic : stream.array(response.responses)) {
    stream.field(topic.name);
    if (stream.since(6)) stream.field(topic.topic_id);
    stream.field(topic.error_code);
    if (stream.since(5)) stream.field(topic.error_message);
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, SaslHandshakeRequest& request) { stream.field(request.mechanism); }

void layout(Stream& stream, SaslHandshakeResponse& response) {
  stream.field(response.error_code);
  stream.field(response.mechanisms);
}

}  // namespace wire
