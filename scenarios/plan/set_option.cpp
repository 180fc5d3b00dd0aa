// `--set key=value`: a setting for a whole plan.
#include <algorithm>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "model/rules/rules.h"
#include "scenarios/json/lookalikes.h"
#include "scenarios/json/suggest.h"
#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/client_partitions.h"
#include "scenarios/plan/client_spelling.h"
#include "scenarios/plan/consistency.h"
#include "scenarios/plan/ignored_settings.h"
#include "scenarios/plan/key_tables.h"
#include "scenarios/plan/release.h"
#include "sim/kernel/boot.h"

namespace scenarios {
namespace {

using model::BrokerSettings;
using model::ConsumerConfig;
using model::ProducerConfig;
using model::QuorumSettings;
using model::TopicConfig;

// The settings that follow the one that is applied.
using LaterSettings = std::span<const std::string>;

Problem option_problem(const Complaint& complaint) {
  Problem problem;
  problem.severity = complaint.is_warning ? Problem::Severity::warning : Problem::Severity::error;
  problem.file = "--set";
  problem.code = complaint.code;
  problem.message = complaint.message;
  problem.hint = complaint.hint;
  return problem;
}

Complaint conflict(std::string message) { return {false, true, "conflict", std::move(message), {}}; }

template <typename Client>
bool is_modelled_for(const Client& client, std::string_view key) {
  return key == kBootstrapServers || find_in(keys_of(&client).modelled, key) != nullptr;
}

// Checks a key that has no effect on any of these clients. A mistake is reported even if there are no clients.
template <typename Client>
Complaint check_client_key(const sim::Plan& plan, const std::vector<Client>& clients, std::string_view key,
                           std::string_view text) {
  Client probe;
  if (!clients.empty() && std::ranges::count(clients, model::Library::java, &Client::library) == 0)
    probe.library = model::Library::librdkafka;
  return apply_key(plan.version, key, text, probe);
}

Complaint apply_to_producer(const std::string& version, ProducerConfig& producer, std::string_view key,
                            std::string_view text) {
  Complaint complaint = apply_key(version, key, text, producer);
  if (!complaint.message.empty()) return complaint;
  SettledProducer settled = settle_producer(producer, {key}, version);
  if (!settled.conflict.empty()) return conflict(producer.name + ": " + settled.conflict);
  if (settled.refusal.empty()) return {};
  return {.is_warning = true,
          .code = "conflict",
          .message = producer.name + ": " + settled.refusal,
          .hint = std::move(settled.hint),
          .is_applied = true};
}

// Idempotence is decided anew: fewer acks than all have turned off what the version's producers have by default.
Complaint apply_acks(sim::Plan& plan, model::ClusterConfig& config, std::string_view text, LaterSettings later) {
  const std::optional<model::Acks> acks = acks_of(text);
  if (!acks) {
    return {false, false, "bad-value", "acks is 0, 1 or all, not \"" + std::string(text) + "\"", advice_on_text(text)};
  }
  for (std::size_t i = 0; i < config.producers.size(); ++i) {
    ProducerConfig& producer = config.producers[i];
    if (last_producer_value(later, producer.library, "acks")) continue;
    const model::Profile* profile = model::nearest_profile(sim::version_of(plan, config.producer_id(i)));
    const bool is_usual =
        profile != nullptr ? profile->producer.enable_idempotence : ProducerConfig{}.enable_idempotence;
    if (producer.acks != model::Acks::all)
      producer.enable_idempotence = is_usual && producer.library == model::Library::java;
    producer.acks = *acks;
    settle_producer(producer, {}, sim::version_of(plan, config.producer_id(i)));
  }
  return {};
}

Complaint apply_to_brokers(const sim::Plan& plan, model::ClusterConfig& config, std::string_view key,
                           std::string_view text) {
  if (key == feature_level_key(config.is_kraft())) {
    // The loader has applied it (LoadOptions::settings).
    return check_feature_level(text, model::nearest_release(plan.version).value(), config.is_kraft());
  }
  if (const std::optional<Complaint> complaint = check_offsets_setting(config, key, text)) return *complaint;
  BrokerSettings probe;
  Complaint complaint = apply_key(plan.version, key, text, NodeSettings{probe, &config.quorum, config.is_kraft()});
  for (BrokerSettings& broker : config.brokers) {
    if (find_quorum_setting(key) == nullptr) apply_key(plan.version, key, text, broker);
    std::string message = broker_conflict(broker);
    if (!message.empty()) return conflict(std::move(message));
  }
  return complaint;
}

Complaint apply_to_topics(model::ClusterConfig& config, std::string_view key, std::string_view text) {
  for (TopicConfig& topic : config.topics) apply_key({}, key, text, topic);
  TopicConfig probe;
  return apply_key({}, key, text, probe);
}

// "orders:min.insync.replicas". No key and no topic has a colon in its name.
Complaint apply_to_one_topic(model::ClusterConfig& config, std::string_view written, std::string_view text) {
  const std::string name(written.substr(0, written.find(':'))), key(written.substr(name.size() + 1));
  const auto topic = std::ranges::find(config.topics, name, &TopicConfig::name);
  if (topic == config.topics.end()) {
    std::vector<std::string_view> known;
    for (const TopicConfig& one : config.topics) known.emplace_back(one.name);
    return {false, true, "unknown-topic", "\"" + name + "\" is not a topic",
            did_you_mean_or_list(name, known, "topics")};
  }
  return apply_key({}, key, text, *topic);
}

// What one owner of a key says about the new value.
struct OwnerReply {
  std::string owner;
  Complaint complaint;
  bool is_accepted() const { return complaint.message.empty() || complaint.is_applied; }
};

std::vector<OwnerReply> apply_to_owners(const sim::Plan& plan, model::ClusterConfig& config, const ScopedKey& scoped,
                                        std::string_view text, LaterSettings later) {
  const std::string_view key = scoped.key;
  std::vector<OwnerReply> replies;
  if (scoped.reaches(KeyOwner::cluster) && is_key_of(KeyOwner::cluster, key))
    replies.push_back({"the brokers", apply_to_brokers(plan, config, key, text)});
  if (scoped.reaches(KeyOwner::topic) && is_key_of(KeyOwner::topic, key))
    replies.push_back({"the topics", apply_to_topics(config, key, text)});
  for (std::size_t i = 0; scoped.reaches(KeyOwner::producer) && i < config.producers.size(); ++i) {
    ProducerConfig& producer = config.producers[i];
    if (!is_modelled_for(producer, key) || last_producer_value(later, producer.library, key)) continue;
    replies.push_back(
        {producer.name, apply_to_producer(sim::version_of(plan, config.producer_id(i)), producer, key, text)});
  }
  for (std::size_t i = 0; scoped.reaches(KeyOwner::consumer) && i < config.consumers.size(); ++i) {
    ConsumerConfig& consumer = config.consumers[i];
    if (!is_modelled_for(consumer, key)) continue;
    if (consumer.subscribes && key == "group.id" && text.empty())
      return {{consumer.name, conflict("a consumer that subscribes needs a group.id")}};
    if (consumer.has_group_id()) consumer.group_offsets.reset();  // it is assigned anew
    replies.push_back({consumer.name, apply_key(sim::version_of(plan, config.consumer_id(i)), key, text, consumer)});
    if (const std::string refusal = consumer_refusal(consumer); !refusal.empty() && replies.back().is_accepted())
      replies.back().complaint = {true, false, "conflict", consumer.name + ": " + refusal, {}, {}, true};
  }
  return replies;
}

// A conflict refuses the whole setting. An owner whose version lacks the key is skipped if another owner has the key.
Complaint merge_replies(const std::vector<OwnerReply>& replies) {
  for (const OwnerReply& reply : replies) {
    if (reply.complaint.code == "conflict" && !reply.complaint.is_warning) return reply.complaint;
  }
  if (std::ranges::none_of(replies, &OwnerReply::is_accepted)) return replies.front().complaint;
  for (const OwnerReply& reply : replies) {
    Complaint complaint = reply.complaint;
    if (complaint.message.empty() || complaint.code == "no-effect" || complaint.code == "not-modelled") continue;
    if (!complaint.is_applied)
      complaint.message = "the setting does not change " + reply.owner + ": " + complaint.message;
    complaint.is_warning = complaint.is_applied = true;
    return complaint;
  }
  return {};
}

Complaint apply_to_cluster(const sim::Plan& plan, model::ClusterConfig& config, const ScopedKey& scoped,
                           std::string_view text, LaterSettings later) {
  const std::string_view key = scoped.key;
  if (key.find(':') != std::string_view::npos) return apply_to_one_topic(config, key, text);
  // A plan does not record which topics have inherited their value.
  if (scoped.only == KeyOwner::cluster && find_setting<TopicConfig>(key) != nullptr) {
    return {false, true, "conflict", "the brokers' " + std::string(key) + " is only the default of the topics",
            R"(leave out "broker." to change every topic, or set the default in the "config" of the cluster)"};
  }
  const std::vector<OwnerReply> replies = apply_to_owners(plan, config, scoped, text, later);
  if (!replies.empty()) return merge_replies(replies);
  if (scoped.only == KeyOwner::producer) return check_client_key(plan, config.producers, key, text);
  // A client's key that has an effect goes before one that has none: producers have a client.rack too.
  const bool is_for_consumers = scoped.only == KeyOwner::consumer || (find_setting<ConsumerConfig>(key) != nullptr &&
                                                                      find_setting<ProducerConfig>(key) == nullptr);
  if (!is_for_consumers && is_key_of(KeyOwner::producer, key))
    return check_client_key(plan, config.producers, key, text);
  if (is_for_consumers || is_key_of(KeyOwner::consumer, key))
    return check_client_key(plan, config.consumers, key, text);
  return apply_to_brokers(plan, config, key, text);
}

Complaint warning_of_unknown_rack(std::string_view rack, const model::ClusterConfig& config) {
  std::set<std::string_view> known(config.racks.begin(), config.racks.end());
  known.erase("");
  const std::vector<std::string_view> racks(known.begin(), known.end());
  return {true, false, "unknown-rack", why_rack_is_unknown(rack, config),
          racks.empty() ? "give the brokers racks, as --racks does" : did_you_mean_or_list(rack, racks, "racks")};
}

// Whether a later setting gives the key a value for all owners that this one reaches.
bool is_replaced(std::string_view assignment, LaterSettings later) {
  const auto key_of = [](std::string_view setting) { return scoped_key_of(setting.substr(0, setting.find('='))); };
  const ScopedKey own = key_of(assignment);
  return assignment.find('=') != std::string_view::npos && std::ranges::any_of(later, [&](std::string_view setting) {
           const ScopedKey other = key_of(setting);
           return other.key == own.key && (!other.only || other.only == own.only);
         });
}

std::vector<Problem> apply_before(sim::Plan& plan, std::string_view assignment, LaterSettings later) {
  const std::size_t equals = assignment.find('=');
  Complaint complaint;
  if (equals == std::string_view::npos || equals == 0) {
    complaint = {false, true, "bad-value", "\"" + std::string(assignment) + "\" is not of the form key=value", {}};
  } else {
    model::ClusterConfig config = plan.config;
    const ScopedKey scoped = scoped_key_of(assignment.substr(0, equals));
    const std::string_view text = assignment.substr(equals + 1);
    const bool is_acks = scoped.key == "acks" && scoped.reaches(KeyOwner::producer);
    complaint = is_acks ? apply_acks(plan, config, text, later) : apply_to_cluster(plan, config, scoped, text, later);
    if (!assign_client_partitions(config))
      complaint = {true, true, "no-effect", "group.id has no effect without the topic __consumer_offsets",
                   "add that topic to the cluster"};
    const bool changes_servers = config.brokers != plan.config.brokers || config.quorum != plan.config.quorum;
    if (complaint.message.empty() || complaint.is_applied) plan.config = std::move(config);
    if (changes_servers) sim::fit_boot(plan);
    if (complaint.message.empty() || (complaint.is_warning && complaint.code != "no-effect"))
      set_ignored_setting(scoped.key, text, plan);
    if (complaint.message.empty() || complaint.is_applied) settle_unknown_value(scoped, plan);
    sim::note_data(plan);
    if (complaint.message.empty()) {
      complaint = {true, true, "no-effect", why_without_effect(scoped.key, plan), {}};
    }
    if (complaint.message.empty() && scoped.key == "client.rack")
      complaint = warning_of_unknown_rack(text, plan.config);
  }
  if (complaint.message.empty()) return {};
  return {option_problem(complaint)};
}

}  // namespace

std::vector<Problem> apply_setting(sim::Plan& plan, std::string_view assignment) {
  return apply_before(plan, assignment, {});
}

bool try_setting(sim::Plan& plan, std::string_view assignment) {
  return std::ranges::none_of(apply_setting(plan, assignment), [](const Problem& problem) {
    return problem.severity == Problem::Severity::error || problem.code == "conflict";
  });
}

std::vector<std::vector<Problem>> apply_settings(sim::Plan& plan, const std::vector<std::string>& assignments) {
  const auto apply_all = [&] {
    std::vector<std::vector<Problem>> problems;
    for (const std::string& assignment : assignments) {
      const bool is_carried = !plan.notes.carried_key.empty() && assignment.starts_with(plan.notes.carried_key + "=");
      const LaterSettings later = LaterSettings(assignments).subspan(problems.size() + 1);
      problems.push_back(is_carried || is_replaced(assignment, later) ? std::vector<Problem>()
                                                                      : apply_before(plan, assignment, later));
    }
    return problems;
  };
  const auto is_refused = [](const std::vector<Problem>& some) {
    return std::ranges::count(some, Problem::Severity::error, &Problem::severity) > 0;
  };
  std::vector<std::vector<Problem>> problems = apply_all();
  if (std::ranges::any_of(problems, is_refused)) problems = apply_all();
  // A later setting may have resolved the conflict of an earlier one.
  const auto is_resolved = [&](const Problem& problem) {
    return problem.severity == Problem::Severity::warning && problem.code == "conflict" &&
           model::has_any(plan.config.consumers, [&](const ConsumerConfig& consumer) {
             return problem.message.starts_with(consumer.name + ": ") && consumer_refusal(consumer).empty();
           });
  };
  for (std::vector<Problem>& some : problems) std::erase_if(some, is_resolved);
  return problems;
}

}  // namespace scenarios
