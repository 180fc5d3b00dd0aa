#include "sim/run/experiment/wanted_races.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "sim/run/record_guards.h"

namespace sim {
namespace {

bool writes_to(const model::ClusterConfig& config, const model::ProducerConfig& producer, model::PartitionId id) {
  const auto& partition = config.partitions[model::index(id)];
  return partition.topic == producer.topic &&
         (producer.partitions.empty() || std::ranges::contains(producer.partitions, partition.number));
}

// A race harms one write, or one poll, so it cannot exceed a limit that allows so many records.
bool can_break(const Plan& plan, const Expectation& row) {
  if (row.form == Expectation::Form::never) {
    const auto wants_other_reason = [](const auto& field) { return field.first == "reason" && field.second != "acks"; };
    return std::ranges::none_of(row.pattern.fields, wants_other_reason);
  }
  return model::has_any(plan.config.producers, [&](const model::ProducerConfig& one) { return row.most < one.burst; });
}

bool is_permitted(const model::ClusterConfig& config, EpisodeKind harm) {
  if (harm == EpisodeKind::records_read_again)
    return std::ranges::any_of(config.consumers, &model::ConsumerConfig::has_group_id);
  return model::has_any(config.producers, [&](const model::ProducerConfig& one) { return is_exposed(one, harm); });
}

// Whether a write that a retry would duplicate can still wait for its answer when its leader changes. With acks=1, the
// model's leader answers in the step of the append, so only a lost answer duplicates a record, at any rate.
bool can_outlast_leader(const model::ClusterConfig& config) {
  return model::has_any(config.producers, [](const model::ProducerConfig& one) {
    return one.acks == model::Acks::all && is_exposed(one, EpisodeKind::records_duplicated);
  });
}

bool is_broken(const Summary& summary, std::size_t row) {
  return model::has_any(summary.checks, [&](const Check& check) {
    return check.subject == Check::Subject::expectation && check.row == row && check.state == CheckState::broken;
  });
}

// A producer that has ended before the first fault, or starts after the change, has no record at risk.
bool writes_before(const Plan& plan, model::NodeId client, Time change) {
  const auto start = std::ranges::find(plan.starts, client, &Start::node);
  if (start == plan.starts.end() || start->at >= change) return false;
  const model::ProducerConfig& producer = plan.config.producer(client);
  const Time last = start->at + producer.due_after(producer.count - 1);
  return model::has_any(plan.faults, [&](const Fault& fault) {
    const Time earliest = fault.window ? fault.window->first + fault.window->offset : fault.at;
    return !fault.is_old_topic && (has_trigger(fault) || earliest <= last);
  });
}

bool endangers(Change::Kind kind, model::Acks acks, EpisodeKind harm) {
  using enum Change::Kind;
  if (acks == model::Acks::all) return true;
  // With acks=0, the producer does not learn of a refusal or of a broken connection.
  if (acks == model::Acks::none) return kind != small_isr;
  if (harm == EpisodeKind::records_lost) return kind == new_leader;
  // With acks=1, the leader answers as it appends. A refused write can fail or be overtaken, but it has no first copy.
  return harm == EpisodeKind::records_duplicated ? kind == disconnect : kind != small_isr;
}

}  // namespace

std::vector<WantedRace> wanted_races(const Plan& plan, const Summary& summary) {
  const Harms worst = worst_harms_of(summary);
  const auto is_unseen = [&](EpisodeKind harm) { return worst[static_cast<std::size_t>(harm)].value == 0; };
  std::vector<WantedRace> wanted;
  const auto add = [&](WantedRace race) -> WantedRace& {
    const auto key = [](const WantedRace& one) { return std::tie(one.harm, one.filters, one.from, one.to); };
    const auto known = std::ranges::find(wanted, key(race), key);
    return known == wanted.end() ? wanted.emplace_back(std::move(race)) : *known;
  };
  for (std::size_t i = 0; i < plan.expectations.size(); ++i) {
    const Expectation& row = plan.expectations[i];
    const auto harm = static_cast<EpisodeKind>(std::min(limited_harm(row).value_or(kEpisodeKinds), kEpisodeKinds));
    if (!counts_records(harm) || !is_permitted(plan.config, harm) || !can_break(plan, row)) continue;
    WantedRace race{harm};
    if (row.form == Expectation::Form::never) race = {harm, stream_filters_of(row.pattern), row.from, row.to};
    if (row.form == Expectation::Form::never ? !is_broken(summary, i) : is_unseen(harm)) add(race).limits.push_back(i);
  }
  using enum EpisodeKind;
  if (is_unseen(records_lost) && is_permitted(plan.config, records_lost)) add({records_lost});
  if (is_unseen(records_duplicated) && can_outlast_leader(plan.config)) add({records_duplicated});
  return wanted;
}

bool concerns(const Plan& plan, const WantedRace& race, model::NodeId client, model::PartitionId partition) {
  const model::ClusterConfig& config = plan.config;
  if (race.harm == EpisodeKind::records_read_again)
    return config.is_consumer(client) && config.consumer(client).has_group_id();
  if (!config.is_producer(client)) return false;
  const model::ProducerConfig& producer = config.producer(client);
  const model::RecordLost loss{partition, client, 0, 1, static_cast<std::int32_t>(producer.acks)};
  return is_exposed(producer, race.harm) && writes_to(config, producer, partition) &&
         (race.filters.fields.empty() || matches(race.filters, config, client, loss));
}

bool can_cause(const Plan& plan, const WantedRace& race, const Change& change) {
  if (change.at < race.from || change.at > race.to) return false;
  if (change.kind == Change::Kind::lost_reader) return concerns(plan, race, change.client, change.partition);
  for (std::size_t i = 0; i < plan.config.producers.size(); ++i) {
    const model::NodeId producer = plan.config.producer_id(i);
    if ((change.client == model::kNoNode || change.client == producer) &&
        concerns(plan, race, producer, change.partition) && writes_before(plan, producer, change.at) &&
        endangers(change.kind, plan.config.producers[i].acks, race.harm))
      return true;
  }
  return false;
}

bool has_met(const Plan& plan, const WantedRace& race, const Outcome& outcome) {
  return model::has_any(outcome.impact.episodes, [&](const Episode& episode) {
    if (episode.kind != race.harm || episode.until < race.from || episode.from > race.to) return false;
    return race.filters.fields.empty() || model::has_any(episode.clients, [&](model::NodeId client) {
             return model::has_any(episode.partitions, [&](model::PartitionId partition) {
               return concerns(plan, race, client, partition);
             });
           });
  });
}

ExpectationResult missed_race(const Plan& plan, EpisodeKind harm) {
  const auto undecided = [](std::string risk, const std::string& cure) {
    return ExpectationResult{.at = {}, .found = std::move(risk) + ", but no run met that race", .cure = cure};
  };
  if (harm == EpisodeKind::records_lost)
    return undecided("without acks=all, these faults can lose a write in flight", "use acks=all, or raise --rate");
  if (harm == EpisodeKind::records_failed)
    return undecided("with retries=0, these faults can fail a write in flight", "allow retries, or raise --rate");
  if (harm == EpisodeKind::records_read_again)
    return undecided("a consumer that dies before its commit reads its last poll again", "raise --rate");
  const std::string cure = "use enable.idempotence=true with acks=all";
  if (harm == EpisodeKind::records_reordered)
    return undecided("without idempotence, these faults can reorder writes in flight", cure + ", or raise --rate");
  return undecided("without idempotence, these faults can duplicate a write in flight",
                   can_outlast_leader(plan.config) ? cure + ", or raise --rate" : cure);
}

}  // namespace sim
