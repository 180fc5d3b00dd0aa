#include "reports/run/assumptions.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "model/data/sizes.h"
#include "model/text.h"
#include "reports/run/settings.h"
#include "reports/text/words.h"
#include "scenarios/on_kafka/clients.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/experiment/races.h"
#include "sim/run/record_guards.h"

namespace reports {
namespace {

using sim::EpisodeKind;

std::string acks_setting(const model::ProducerConfig& producer) {
  return producer.acks == model::Acks::all ? "acks=all" : fmt::format("acks={}", static_cast<int>(producer.acks));
}

std::string total_rate_text(const model::ClusterConfig& config) {
  constexpr std::int64_t kSecond = 1'000'000, kThousand = 1'000;
  std::int64_t bytes = 0, thousandths = 0;
  for (const model::ProducerConfig& producer : config.producers) {
    bytes += std::int64_t{producer.burst} * model::record_bytes(config, producer) * kSecond / producer.interval.us;
    thousandths += kThousand * kSecond / producer.interval.us;
  }
  if (model::has_any(config.producers, [](const model::ProducerConfig& one) { return one.burst > 1; }))
    return model::bytes_text(bytes) + "/s";
  if (thousandths >= 10 * kThousand || thousandths % kThousand == 0)
    return counted((thousandths + kThousand / 2) / kThousand, "record") + "/s";
  const std::string number = fmt::format("{}.{:03}", thousandths / kThousand, thousandths % kThousand);
  return number.substr(0, number.find_last_not_of('0') + 1) + " records/s";
}

std::string how_to_harm_writes(const model::ClusterConfig& config, const model::ProducerConfig& producer,
                               EpisodeKind harm) {
  const model::TopicConfig& topic = config.topics[index(producer.topic)];
  if (harm == EpisodeKind::records_failed && producer.retries < INT32_MAX)
    return fmt::format("with retries={}, a change of leader can fail a write in flight", producer.retries);
  if (sim::is_exposed(producer, harm))
    return harm == EpisodeKind::records_lost
               ? fmt::format("with {}, a change of leader can lose a write in flight", acks_setting(producer))
           : harm == EpisodeKind::records_duplicated ? "without idempotence, a retry can duplicate a record in flight"
                                                     : "without idempotence, a retry can reorder records if several "
                                                       "requests are in flight, as at a higher rate";
  if (harm != EpisodeKind::records_lost || topic.assignment.front().size() == 1) return "";
  if (topic.unclean_leader_election_enable)
    return "with unclean.leader.election.enable=true, a replica that lacks acknowledged records can become the leader";
  return topic.min_insync_replicas > 1 ? ""
                                       : "with min.insync.replicas=1, an acknowledged record can have only one copy";
}

std::string how_to_harm_reads(const model::ConsumerConfig& consumer, EpisodeKind harm) {
  if (harm == EpisodeKind::records_skipped && consumer.auto_offset_reset == model::OffsetReset::latest)
    return "with auto.offset.reset=latest, a consumer that has no valid position skips records";
  if (harm == EpisodeKind::records_read_again && consumer.has_group_id() && consumer.enable_auto_commit)
    return "with enable.auto.commit=true, the records since the last commit are read again after a consumer's crash";
  return "";
}

// A guard may choose its producers and partitions.
bool covers(const model::ClusterConfig& config, const sim::Expectation& row, std::size_t number) {
  if (row.form != sim::Expectation::Form::never) return true;
  const model::ProducerConfig& producer = config.producers[number];
  const model::NodeId id = config.producer_id(number);
  const sim::FactPattern filters = stream_filters_of(row.pattern);
  for (std::int32_t i = 0; i < std::ssize(config.topics[index(producer.topic)].assignment); ++i) {
    const model::RecordLost loss{config.partition_of(producer.topic, i), id, 0, 1,
                                 static_cast<std::int32_t>(producer.acks)};
    if (matches(filters, config, id, loss)) return true;
  }
  return false;
}

}  // namespace

std::string assumptions_sentence(const sim::Plan& plan) {
  const model::ClusterConfig& config = plan.config;
  std::vector<std::string> parts{"Kafka " + plan.version, config.is_kraft() ? "KRaft" : "ZooKeeper",
                                 counted(std::ssize(config.brokers), "broker")};
  if (!plan.platform.empty()) parts.front() += " (" + plan.platform + ")";
  if (!plan.without.empty()) parts.front() += " without " + listed(plan.without);
  std::set<std::int64_t> replicas;
  std::int64_t partitions = 0;
  for (const model::TopicConfig& topic : config.topics) {
    if (topic.name == model::kOffsetsTopic) continue;
    partitions += std::ssize(topic.assignment);
    for (const model::Replicas& one : topic.assignment) replicas.insert(std::ssize(one));
  }
  if (partitions > 0)
    parts.push_back(fmt::format("{} × {}{}", counted(partitions, "partition"),
                                replicas.size() > 1 ? fmt::format("{} to ", *replicas.begin()) : "",
                                counted(*replicas.rbegin(), "replica")));
  std::set<std::string> acks;
  for (const model::ProducerConfig& producer : config.producers) acks.insert(acks_setting(producer));
  // A real application chooses its own rate, and may not have written yet.
  if (!acks.empty()) parts.push_back(listed({acks.begin(), acks.end()}));
  if (!config.has_application() && !(scenarios::needs_application(plan) && acks.empty()))
    parts.push_back(acks.empty() ? "no producer" : total_rate_text(config));
  if (scenarios::needs_application(plan)) parts.emplace_back("your program");
  return joined(parts, ", ") + ".";
}

std::vector<std::string> permitted_harm_notes(const sim::Plan& plan, const sim::Harms& worst) {
  const model::ClusterConfig& config = plan.config;
  std::vector<std::string> notes;
  const auto add = [&](EpisodeKind harm, std::string note) {
    if (note.empty() || worst[static_cast<std::size_t>(harm)].value > 0 || config.has_application()) return;
    // A range has tried the races.
    if (note.ends_with("in flight") && !has_windows(plan)) note += "; without a seed, `test` tries that race";
    if (!std::ranges::contains(notes, note)) notes.push_back(std::move(note));
  };
  for (const sim::Expectation& row : plan.expectations) {
    const std::size_t limited = limited_harm(row).value_or(sim::kEpisodeKinds);
    if (limited >= sim::kEpisodeKinds || row.least > 0) continue;
    const auto harm = static_cast<EpisodeKind>(limited);
    for (std::size_t i = 0; i < config.producers.size(); ++i) {
      if (covers(config, row, i)) add(harm, how_to_harm_writes(config, config.producers[i], harm));
    }
    for (const model::ConsumerConfig& consumer : config.consumers) add(harm, how_to_harm_reads(consumer, harm));
  }
  // Whoever asks about a failover also wants to know about a loss, with or without a limit.
  for (const model::ProducerConfig& producer : config.producers) {
    if (plan.origins.has_typed_faults && worst[sim::harm_index("no_leader_us")].value > 0 &&
        sim::is_exposed(producer, EpisodeKind::records_lost))
      add(EpisodeKind::records_lost, how_to_harm_writes(config, producer, EpisodeKind::records_lost));
  }
  return notes;
}

std::vector<std::string> answer_notes(const sim::Plan& plan, const sim::Harms& worst) {
  std::vector<std::string> notes = permitted_harm_notes(plan, worst);
  std::ranges::move(note_lines(plan), std::back_inserter(notes));
  return notes;
}

}  // namespace reports
