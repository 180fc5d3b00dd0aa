#include "sim/run/blind_spots.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <set>

#include "model/base/lower_case.h"
#include "model/data/sizes.h"
#include "sim/kernel/number_words.h"
#include "sim/kernel/unknown_value.h"
#include "sim/run/harm_sets.h"
#include "sim/run/record_guards.h"

namespace sim {
namespace {

using namespace harm_sets;

// --- ignored settings ----------------------------------------------------------------------------

// A setting as it applies to a topic that has a client.
struct SettingInUse {
  const Plan& plan;
  model::TopicId topic;
  std::string value;  // in lower case, without blanks

  // -1 means no limit. A value that is no number counts as 0.
  bool is_below(std::int64_t amount) const {
    std::int64_t limit = 0;
    std::from_chars(value.data(), value.data() + value.size(), limit);
    return limit >= 0 && limit < amount;
  }
};

template <std::int64_t UnitMs>
bool expires_in_run(const SettingInUse& setting) {
  constexpr std::int64_t kUnitUs = UnitMs * 1'000;
  return setting.is_below((setting.plan.until.us + kUnitUs - 1) / kUnitUs);
}

// One partition may get all records, each in a batch of its own.
bool fills_in_run(const SettingInUse& setting) {
  const model::ClusterConfig& config = setting.plan.config;
  const model::TopicConfig& topic = config.topics[index(setting.topic)];
  std::int64_t bytes = std::int64_t{topic.held_records} * std::max(topic.record_bytes, config.record_bytes);
  for (const model::ProducerConfig& producer : config.producers) {
    if (producer.topic == setting.topic)
      bytes += producer.count * (model::record_bytes(config, producer) + model::kBatchHeaderBytes);
  }
  return setting.is_below(bytes);
}

bool has_members(const SettingInUse& setting) {
  return std::ranges::any_of(setting.plan.config.consumers, &model::ConsumerConfig::subscribes);
}
bool is_other_protocol(const SettingInUse& setting) { return has_members(setting) && setting.value != "classic"; }
bool is_other_assignor(const SettingInUse& setting) {
  const std::string first = setting.value.substr(0, setting.value.find(','));
  return has_members(setting) && first != "range" && !first.ends_with(".rangeassignor");
}
bool compacts(const SettingInUse& setting) { return setting.value.find("compact") != std::string::npos; }
bool is_given(const SettingInUse& setting) { return !setting.value.empty(); }

bool is_switched_on(const SettingInUse& setting) { return setting.value != "false"; }
bool is_switched_off(const SettingInUse& setting) { return setting.value != "true"; }
// Each of the other nodes may hold a connection for its requests, and one for its fetches.
bool limits_connections(const SettingInUse& setting) {
  return setting.is_below(2 * static_cast<std::int64_t>(setting.plan.config.node_count()));
}
bool limits_group(const SettingInUse& setting) {
  return setting.is_below(std::ranges::count_if(setting.plan.config.consumers, &model::ConsumerConfig::subscribes));
}
// A client's request, and a fetch of one partition, have up to 1 MiB by default.
bool limits_requests(const SettingInUse& setting) { return setting.is_below(1 << 20) && fills_in_run(setting); }
// The model's broker exits with its only disk. A broker with another log directory keeps running.
bool survives_disk(const SettingInUse& setting) {
  return setting.value.find(',') < setting.value.find_last_not_of(',') &&
         std::ranges::count(setting.plan.faults, FaultKind::fail_disk, &Fault::kind) > 0;
}

// What a play on Kafka's code does with the setting.
enum class InPlay : std::uint8_t {
  obeyed,
  hides_records,  // Kafka would delete records or withhold them from consumers
  left_out
};

struct HidingSetting {
  std::string_view key;
  std::string_view feature;  // of the rows with one feature, Kafka obeys the first that is set
  bool (*matters)(const SettingInUse&);
  std::uint64_t harms;
  InPlay in_play;
};
// isolation.level has no row, because it changes nothing without a transactional producer. TLS and SASL have none,
// because they cost only time to compute, which no run has. A quota counts bytes per second, so it cannot throttle a
// run that has fewer bytes in all.
constexpr auto kHidingSettings = std::to_array<HidingSetting>({
    {"retention.ms", "retention by time", expires_in_run<1>, kSkips, InPlay::hides_records},
    {"log.retention.ms", "retention by time", expires_in_run<1>, kSkips, InPlay::hides_records},
    {"log.retention.minutes", "retention by time", expires_in_run<60'000>, kSkips, InPlay::hides_records},
    {"log.retention.hours", "retention by time", expires_in_run<3'600'000>, kSkips, InPlay::hides_records},
    {"retention.bytes", "retention by size", fills_in_run, kSkips, InPlay::hides_records},
    {"log.retention.bytes", "retention by size", fills_in_run, kSkips, InPlay::hides_records},
    {"offsets.retention.minutes", "the expiry of committed offsets", expires_in_run<60'000>, kPositions,
     InPlay::obeyed},
    {"producer.id.expiration.ms", "the expiry of producer ids", expires_in_run<1>, kRetries, InPlay::obeyed},
    {"cleanup.policy", "compaction", compacts, kSkips, InPlay::hides_records},
    {"log.cleanup.policy", "compaction", compacts, kSkips, InPlay::hides_records},
    {"group.protocol", "the new group protocol", is_other_protocol, kAllReads, InPlay::obeyed},
    {"partition.assignment.strategy", "this assignor", is_other_assignor, kAllReads, InPlay::obeyed},
    {"transactional.id", "transactions", is_given, kAllTraffic, InPlay::hides_records},
    {"enable.gapless.guarantee", "librdkafka's fatal errors for gaps", is_switched_on, kAllTraffic, InPlay::left_out},
    {"enable.auto.offset.store", "offsets that the application stores", is_switched_off, kPositions, InPlay::left_out},
    {"remote.storage.enable", "tiered storage", is_switched_on, kAllReads | kCatchUp, InPlay::left_out},
    {"log.dirs", "several log directories", survives_disk, kDelays, InPlay::left_out},
    {"quota.producer.default", "the producers' quota", fills_in_run, kDelays& kAllTraffic, InPlay::obeyed},
    {"quota.consumer.default", "the consumers' quota", fills_in_run, kAllReads, InPlay::obeyed},
    {"client.quota.callback.class", "client quotas", is_given, kDelays& kAllTraffic, InPlay::left_out},
    {"spec.kafka.quotas", "client quotas", is_given, kDelays& kAllTraffic, InPlay::left_out},  // of Strimzi
    {"max.connections", "the limit of connections", limits_connections, kDelays, InPlay::obeyed},
    {"max.connections.per.ip", "the limit of connections per address", limits_connections, kDelays, InPlay::obeyed},
    {"max.connection.creation.rate", "the limit of new connections", limits_connections, kDelays, InPlay::obeyed},
    {"socket.request.max.bytes", "the limit of a request's size", limits_requests, kDelays, InPlay::obeyed},
    {"fetch.max.bytes", "the limit of a fetch's size", limits_requests, kDelays, InPlay::obeyed},
    {"group.max.size", "the limit of a group's size", limits_group, kAllReads, InPlay::obeyed},
    {"server.max.startup.time.ms", "the limit of a start's length", expires_in_run<1>, kDelays, InPlay::obeyed},
    {"replica.selector.class", "this replica selector", is_given, kAllReads, InPlay::left_out},
    {"zookeeper.metadata.migration.enable", "the migration to KRaft", is_switched_on, kAllHarms, InPlay::left_out},
});

struct FeatureInUse {
  HidingSetting row;
  std::string words;  // "compaction (cleanup.policy=compact)"
};

std::vector<FeatureInUse> ignored_features(const Plan& plan, bool counts_unread_topics) {
  std::vector<FeatureInUse> features;
  if (plan.origins.ignored.empty()) return features;
  std::set<model::TopicId> read, used;
  for (const model::ConsumerConfig& consumer : plan.config.consumers) read.insert(consumer.topic);
  used = read;
  for (const model::ProducerConfig& producer : plan.config.producers) used.insert(producer.topic);
  std::map<std::pair<model::TopicId, std::string_view>, std::string_view> obeyed;  // keys, by topic and feature
  for (const HidingSetting& row : kHidingSettings) {
    std::set<model::TopicId> topics = counts_unread_topics || (row.harms & ~kAllReads) != 0 ? used : read;
    if (topics.empty() && (row.harms & ~kAllTraffic) != 0 && !plan.config.topics.empty())
      topics.insert(model::topic_id(0));  // a harm of the cluster needs no client
    std::string example;
    for (const IgnoredSetting& setting : plan.origins.ignored) {
      if (setting.key != row.key) continue;
      std::string value = model::lower_case(setting.value);
      std::erase(value, ' ');
      for (const model::TopicId topic : topics) {
        if (!setting.topic.empty() && setting.topic != plan.config.topics[index(topic)].name) continue;
        const std::string_view first = obeyed.try_emplace({topic, row.feature}, row.key).first->second;
        // The topics of a sample stand for others, which may not override the brokers' default.
        const bool applies = first == row.key || (plan.origins.samples_clients && !first.starts_with("log."));
        if (applies && row.matters({plan, topic, value})) example = setting.key + "=" + setting.value;
      }
    }
    if (!example.empty()) features.push_back({row, fmt::format("{} ({})", row.feature, example)});
  }
  return features;
}

// --- clients' settings without a usable value ----------------------------------------------------

void add_unknown_values(const Plan& plan, std::vector<BlindSpot>& spots) {
  for (const IgnoredSetting& setting : plan.origins.ignored) {
    const bool is_of_consumer = setting.key.starts_with("consumer.");
    if (setting.value != kUnknownValue || (!is_of_consumer && !setting.key.starts_with("producer."))) continue;
    spots.push_back({"a client's file has no usable value of " + setting.key.substr(setting.key.find('.') + 1),
                     "correct the file, or give --set " + setting.key + "=VALUE",
                     is_of_consumer ? kAllReads : kAllTraffic});
  }
}

bool keeps_from_connecting(Impairment::Kind kind) {
  using enum Impairment::Kind;
  return std::ranges::contains(std::array{down, stopping, paused, no_power, cut, delayed, lossy, recovering}, kind);
}

// A play on Kafka's code reports only its faults. A fault without a length counts to the end, or to a "start".
std::vector<ImpairmentSpan> spans_of_faults(const Plan& plan, const std::vector<RecordedFault>& faults) {
  using enum FaultKind;
  std::vector<ImpairmentSpan> spans;
  for (const RecordedFault& fault : faults) {
    const AppliedFault& applied = fault.applied;
    const Fault& row = plan.faults[applied.row];
    for (ImpairmentSpan& span : spans) {
      if (row.kind == start && !span.what.is_of_link() && std::ranges::contains(applied.who, span.what.node))
        span.until = std::min(span.until, applied.at);
    }
    if (applied.undo || !is_disturbance(row.kind)) continue;
    const Time until = row.lasts ? applied.at + *row.lasts : kNoEnd;
    if (std::ranges::contains(std::array{crash, power_loss, stop, wipe, fail_disk, pause}, row.kind)) {
      const Impairment::Kind kind = row.kind == pause ? Impairment::Kind::paused : Impairment::Kind::down;
      for (const model::NodeId node : applied.who) spans.push_back({{node, model::kNoNode, kind}, applied.at, until});
    }
    for (const model::NodeId node : applied.from) {
      for (const model::NodeId peer : applied.to)
        spans.push_back({{node, peer, Impairment::Kind::cut}, applied.at, until});
    }
  }
  return spans;
}

// Returns how many brokers were out of the client's reach at some time between `from` and `until`.
std::size_t brokers_out_of_reach(const Plan& plan, const std::vector<ImpairmentSpan>& spans, model::NodeId client,
                                 Time from, Time until) {
  std::set<model::NodeId> brokers;
  for (const ImpairmentSpan& span : spans) {
    const Impairment& what = span.what;
    if (span.from > until || span.until <= from || !keeps_from_connecting(what.kind)) continue;
    const model::NodeId other = what.node == client ? what.peer : what.node;
    if (plan.config.is_broker(other) && what.separates(client, other)) brokers.insert(other);
  }
  return brokers.size();
}

// A client needs its bootstrap list when it starts, and with rebootstrap also after it has lost every broker.
bool may_miss_its_list(const Plan& plan, const std::vector<ImpairmentSpan>& spans, const Start& start,
                       std::size_t addresses) {
  const model::ClusterConfig& config = plan.config;
  const model::NodeId client = start.node;
  if (config.is_real(client) || (!config.is_producer(client) && !config.is_consumer(client))) return false;
  const auto unreached_at = [&](Time at) {
    return brokers_out_of_reach(plan, spans, client, at, at + model::milliseconds(100));
  };
  // The brokers that are down from the start did not keep the real client from starting earlier.
  if (const std::size_t count = unreached_at(start.at); count >= addresses && count > plan.down.size()) return true;
  for (const ImpairmentSpan& span : spans) {
    const bool restarts = span.what.node == client && span.what.kind == Impairment::Kind::down && span.until != kNoEnd;
    if (restarts && unreached_at(span.until) >= addresses) return true;
  }
  const model::RecoveryStrategy strategy = config.is_producer(client)
                                               ? config.producer(client).metadata_recovery_strategy
                                               : config.consumer(client).metadata_recovery_strategy;
  return strategy == model::RecoveryStrategy::rebootstrap && model::has_any(spans, [&](const ImpairmentSpan& span) {
           return span.from >= start.at && unreached_at(span.from) == config.brokers.size();
         });
}

void add_unknown_bootstrap_list(const Plan& plan, const Outcome& outcome, std::vector<BlindSpot>& spots) {
  std::size_t addresses = plan.config.brokers.size();
  for (const IgnoredSetting& setting : plan.origins.ignored) {
    if (setting.key == "bootstrap.servers")
      addresses = std::min(addresses, 1 + static_cast<std::size_t>(std::ranges::count(setting.value, ',')));
  }
  if (addresses == plan.config.brokers.size()) return;
  const std::vector<ImpairmentSpan> spans =
      outcome.impairments.empty() ? spans_of_faults(plan, outcome.faults) : spans_of(outcome.impairments);
  for (const Start& start : plan.starts) {
    if (!may_miss_its_list(plan, spans, start, addresses)) continue;
    spots.push_back({plan.config.name_of(start.node) +
                         " needed bootstrap.servers during a fault, and the brokers behind that list are unknown",
                     "name those brokers, as in --set bootstrap.servers=b1,b2", kDelays & kAllTraffic});
    return;
  }
}

// --- faults on empty brokers ---------------------------------------------------------------------

std::set<model::NodeId> brokers_without_role(const Plan& plan, const Outcome& outcome) {
  const model::ClusterConfig& config = plan.config;
  std::set<model::NodeId> empty;
  for (std::size_t i = 1; i <= config.brokers.size(); ++i) {
    if (!config.voters.contains(model::node_id(i))) empty.insert(model::node_id(i));
  }
  for (const model::TopicConfig& topic : config.topics) {
    for (const model::Replicas& replicas : topic.assignment) {
      for (const model::NodeId replica : replicas) empty.erase(replica);
    }
  }
  for (const Fault& fault : plan.faults) {
    for (const model::NodeId target : fault.replicas) empty.erase(target);
  }
  // In ZooKeeper mode, any broker can be the controller.
  for (const RecordedFault& fault : outcome.faults) empty.erase(fault.controller);
  return empty;
}

void add_empty_brokers(const Plan& plan, const Outcome& outcome, std::vector<BlindSpot>& spots) {
  // A session has its own check, which knows the partitions that the application has used.
  if (!plan.origins.has_typed_faults || plan.config.has_application()) return;
  const std::set<model::NodeId> empty = brokers_without_role(plan, outcome);
  const auto is_empty_side = [&](const std::vector<model::NodeId>& side) {
    return !side.empty() && std::ranges::all_of(side, [&](model::NodeId node) { return empty.contains(node); });
  };
  // A plan does not say which faults of its file are words, so without a --fault all of them count.
  const bool has_option = model::has_any(
      plan.faults, [](const Fault& row) { return row.line == 0 && !row.is_old_topic && row.at >= Time{0}; });
  std::set<std::string> names;
  for (const RecordedFault& fault : outcome.faults) {
    const AppliedFault& applied = fault.applied;
    const Fault& row = plan.faults[applied.row];
    if (applied.undo || (row.line == 0) != has_option || row.is_old_topic || row.kind == FaultKind::heal) continue;
    const std::array sides{applied.who, applied.from, applied.to};
    const auto side = std::ranges::find_if(sides, is_empty_side);
    if (side == sides.end()) return;
    for (const model::NodeId node : *side) names.insert(plan.config.name_of(node));
  }
  if (names.empty()) return;
  spots.push_back(
      {fmt::format("{} hit only {}, which {} no replica and no other role", has_option ? "--fault" : "the faults",
                   first_few({names.begin(), names.end()}, "brokers"), names.size() == 1 ? "has" : "have"),
       "name a broker that has a replica, or raise --partitions", UINT64_MAX});
}

// --- guards without a client ---------------------------------------------------------------------

// Returns the doubt about a `never` whose fact needs a kind of client that the plan lacks.
Doubt doubt_of_missing_client(const Plan& plan, const Expectation& row) {
  using namespace model;
  constexpr FactSet kOfProducers =
      facts_of<RecordLost, RecordsFailed, RecordDuplicated, RecordReordered, RecordsAcknowledged, ProducerFailed>();
  constexpr FactSet kOfConsumers =
      facts_of<FetchesFrom, ReadReplicaPreferred, RecordsConsumed, PositionReset, ConsumerFailed, OffsetCommitted,
               CoordinatorLost, CommitStored, CommitLoaded, CommitChecked, GroupStateChanged, MemberAwaited,
               MemberRemoved, MemberFailed, PartitionAssigned, PartitionsRevoked>();
  if (row.form != Expectation::Form::never || plan.config.has_application() || !plan.external_clients.empty())
    return Doubt::none;
  if (plan.config.producers.empty() && contains(kOfProducers, row.pattern.fact)) return Doubt::no_producer;
  return plan.config.consumers.empty() && contains(kOfConsumers, row.pattern.fact) ? Doubt::no_consumer : Doubt::none;
}

}  // namespace

std::vector<BlindSpot> blind_spots(const Plan& plan, const Outcome& outcome) {
  std::vector<BlindSpot> spots;
  add_empty_brokers(plan, outcome, spots);
  add_unknown_values(plan, spots);
  add_unknown_bootstrap_list(plan, outcome, spots);
  for (const auto& [row, words] : ignored_features(plan, false)) {
    const char* cure = row.in_play != InPlay::left_out ? "remove the setting, or use test --on-kafka"
                                                       : "remove the setting, or test this limit on a real cluster";
    spots.push_back({"the run does not simulate " + words, cure, row.harms});
  }
  return spots;
}

std::vector<std::string> features_that_hide_records(const Plan& plan) {
  std::vector<std::string> features;
  for (const auto& [row, words] : ignored_features(plan, true)) {
    if (row.in_play == InPlay::hides_records) features.push_back(words);
  }
  return features;
}

bool can_hide_harm(std::string_view key) { return std::ranges::count(kHidingSettings, key, &HidingSetting::key) > 0; }

void doubt_blind_limits(const Plan& plan, Outcome& outcome) {
  if (plan.expectations.empty()) return;
  const std::vector<BlindSpot> spots = blind_spots(plan, outcome);
  for (std::size_t i = 0; i < plan.expectations.size(); ++i) {
    ExpectationResult& result = outcome.expectations[i];
    const Expectation& row = plan.expectations[i];
    const bool is_broken = result.decided && !result.met;
    if (allows_any_amount(row) || (is_broken && !plan.origins.has_stand_ins)) continue;
    const std::optional<std::size_t> harm = limited_harm(row);
    const auto spot = std::ranges::find_if(spots, [&](const BlindSpot& one) { return harm && one.harms[*harm]; });
    const Doubt missing = outcome.has_figures ? doubt_of_missing_client(plan, row) : Doubt::none;
    if (is_broken) {
      result.found += ", but with a stand-in for an unknown setting";
      result.cure = "write its value";
    } else if (missing != Doubt::none) {
      result.found = words_of(missing).reason;
      result.cure = words_of(missing).cure;
    } else if (spot != spots.end()) {
      result.found = spot->reason;
      result.cure = spot->cure;
    } else if (result.met && !plan.origins.not_understood.empty()) {
      result.found = "it held, but a part of the cluster's files was not understood";
      result.cure = "settle or exclude that part";
    } else {
      continue;
    }
    result.met = result.decided = result.needs_later_end = false;
  }
}

}  // namespace sim
