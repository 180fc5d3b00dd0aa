// Changes of the clients, apart from their timeouts.
#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "model/rules/rules.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/client_spelling.h"
#include "sim/run/impact/mechanisms.h"
#include "tools/remedies/proposals.h"

namespace remedies {
namespace {

using sim::EpisodeKind, sim::PhaseKind;

void propose_guarantees(const Symptom& symptom, std::vector<Proposal>& found) {
  const std::vector<model::ProducerConfig>& producers = symptom.plan.config.producers;
  const auto with_all = std::ranges::count(producers, model::Acks::all, &model::ProducerConfig::acks);
  Options options;
  if (with_all < std::ssize(producers)) options.push_back(setting_option("acks", "all"));
  if (symptom.is_loss() && !options.empty()) found.push_back(proposal_of(Remedy::acks_all, options));
  const bool is_misplaced =
      symptom.harm == EpisodeKind::records_duplicated || symptom.harm == EpisodeKind::records_reordered;
  if (is_misplaced && !std::ranges::all_of(producers, &model::ProducerConfig::enable_idempotence)) {
    constexpr std::int32_t kMostInFlight = 5;
    const auto has_too_many = [](const model::ProducerConfig& one) {
      return one.max_in_flight > kMostInFlight && one.library == model::Library::java;
    };
    if (model::has_any(producers, has_too_many))
      options.push_back(setting_option("max.in.flight.requests.per.connection", kMostInFlight));
    options.push_back(setting_option("enable.idempotence", "true"));
    found.push_back(proposal_of(Remedy::idempotence, options));
  }
  const bool is_of_writes =
      sim::kHarmMeasures[static_cast<std::size_t>(symptom.harm)].sufferer == sim::Sufferer::producer;
  if (symptom.is_outage() && is_of_writes && with_all > 0)
    found.push_back(proposal_of(Remedy::acks_one, {setting_option("acks", 1)}));
}

// The producer and the topic must both accept the record.
Proposal for_larger_records(const model::ProducerConfig& producer) {
  constexpr std::uint64_t kBatchOverhead = 1'024, kUsualLimit = 1U << 20U;
  const auto bytes = static_cast<std::int64_t>(
      std::bit_ceil(std::max(static_cast<std::uint64_t>(producer.record_bytes) + kBatchOverhead, kUsualLimit)));
  Options options{setting_option("max.message.bytes", bytes)};
  if (producer.max_request_size < bytes)
    options.push_back(setting_option(
        producer.library == model::Library::java ? "max.request.size" : "producer.message.max.bytes", bytes));
  return proposal_of(Remedy::larger_records, options);
}

// Raises the limit at which records were given up.
void propose_higher_limit(const Symptom& symptom, const sim::EpisodeReason& reason, std::vector<Proposal>& found) {
  constexpr std::int64_t kGrowth = 4;
  if (!symptom.plan.config.is_producer(reason.node)) return;
  const model::ProducerConfig& producer = symptom.plan.config.producer(reason.node);
  if (reason.error == model::ErrorCode::message_too_large) {
    found.push_back(for_larger_records(producer));
  } else if (reason.setting == "retries") {
    found.push_back(proposal_of(Remedy::more_retries, {setting_option("retries", INT32_MAX)}));
  } else if (reason.setting.starts_with("queue.")) {
    found.push_back(proposal_of(Remedy::larger_buffer, {setting_option(reason.setting, reason.value * kGrowth)}));
  } else if (reason.kind == sim::ReasonKind::send_blocked && producer.buffer_memory < INT32_MAX) {
    const std::int64_t bytes = std::max(producer.buffer_memory * kGrowth, model::ProducerConfig{}.buffer_memory);
    found.push_back(proposal_of(Remedy::larger_buffer, {setting_option("buffer.memory", bytes)}));
  }
}

// Only --consumers derives an id for each member from one option.
void propose_static_members(const Symptom& symptom, std::vector<Proposal>& found) {
  const std::vector<scenarios::Value>& clients = part_or_null(symptom.scenario, "clients").items;
  Proposal proposal = proposal_of(Remedy::static_membership);
  auto consumer = symptom.plan.config.consumers.begin();
  bool is_typed = false;
  for (std::size_t i = 0; i < clients.size(); ++i) {
    if (clients[i].find("consumer") == nullptr) continue;
    if (consumer->subscribes && consumer->group_instance_id.empty()) {
      is_typed = is_typed || clients[i].find("consumer")->at.line == 0;
      proposal.edits.push_back({{"clients", i, "config", "group.instance.id"}, scenarios::json_string(consumer->name)});
    }
    ++consumer;
  }
  if (proposal.edits.empty()) return;
  proposal.instructions = {R"(give each member its own "group.instance.id")"};
  found.push_back(is_typed ? proposal_of(Remedy::static_membership, {setting_option("group.instance.id", "member")})
                           : proposal);
}

void propose_for_consumers(const Symptom& symptom, std::vector<Proposal>& found) {
  const std::vector<model::ConsumerConfig>& consumers = symptom.plan.config.consumers;
  if (symptom.waits_for(PhaseKind::member_session) || symptom.waits_for(PhaseKind::rebalance))
    propose_static_members(symptom, found);
  if (sim::is_misreading(symptom.harm) && std::ranges::none_of(consumers, &model::ConsumerConfig::has_group_id))
    found.push_back(proposal_of(Remedy::committed_offsets, {setting_option("group.id", "app")}));
  const auto skips = [](const model::ConsumerConfig& one) {
    return one.auto_offset_reset != model::OffsetReset::earliest;
  };
  const bool is_of_position =
      symptom.harm == EpisodeKind::records_skipped || symptom.waits_for(PhaseKind::client_error);
  if (is_of_position && model::has_any(consumers, skips))
    found.push_back(proposal_of(Remedy::earliest_reset, {setting_option("auto.offset.reset", "earliest")}));
}

void propose_bootstrap_servers(const model::ClusterConfig& config, std::vector<Proposal>& found) {
  const auto has_list = [](const auto& client) { return !client.bootstrap_servers.empty(); };
  if (!model::has_any(config.producers, has_list) && !model::has_any(config.consumers, has_list)) return;
  model::BootstrapIds all;
  for (std::size_t id = 1; id <= config.brokers.size(); ++id) all.push_back(config.kafka_id(model::node_id(id)));
  found.push_back(proposal_of(Remedy::more_bootstrap_servers,
                              {setting_option(scenarios::kBootstrapServers, scenarios::bootstrap_text_of(all))}));
}

}  // namespace

Proposal with_group(const Symptom& symptom, Proposal proposal) {
  const model::ClusterConfig& config = symptom.plan.config;
  if (config.topics.empty() || std::ranges::any_of(config.consumers, &model::ConsumerConfig::subscribes))
    return proposal;
  const std::size_t topic = config.producers.empty() ? 0 : index(config.producers.front().topic);
  proposal.edits.push_back(
      {{"clients", std::size_t{SIZE_MAX}},
       fmt::format(R"({{"consumer": "{0}", "topic": {1}, "subscribe": true, "config": {{"group.id": "{0}"}}}})",
                   "trial-group", scenarios::json_string(config.topics[topic].name))});
  return proposal;
}

Proposal rebootstrap_proposal() {
  return proposal_of(Remedy::rebootstrap, {setting_option("metadata.recovery.strategy", "rebootstrap")});
}

std::vector<Proposal> client_proposals(const Symptom& symptom) {
  std::vector<Proposal> found;
  propose_guarantees(symptom, found);
  for (const sim::Episode& episode : symptom.outcome.impact.episodes) {
    for (const sim::EpisodeReason& reason : episode.reasons) {
      if (episode.kind == symptom.harm) propose_higher_limit(symptom, reason, found);
    }
  }
  propose_for_consumers(symptom, found);
  if (symptom.waits_for(PhaseKind::bootstrap)) {
    propose_bootstrap_servers(symptom.plan.config, found);
    found.push_back(rebootstrap_proposal());
  }
  return found;
}

}  // namespace remedies
