#include "sim/run/record_guards.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "sim/kernel/harm_measures.h"

namespace sim {
namespace {

struct GuardedFact {
  std::size_t fact = 0, harm = 0;
};
constexpr std::size_t kLossFact = model::kFactIndex<model::RecordLost>;
constexpr auto kGuardedFacts = std::to_array<GuardedFact>({
    {kLossFact, harm_index("records_lost")},
    {model::kFactIndex<model::RecordsFailed>, harm_index("records_failed")},
    {model::kFactIndex<model::RecordDuplicated>, harm_index("records_duplicated")},
    {model::kFactIndex<model::RecordReordered>, harm_index("records_reordered")},
});

struct GuardedStreams {
  std::vector<StreamEnd> streams;
  bool are_all = true, has_real_writer = false;
  std::int64_t silently_lost = 0;
};

GuardedStreams streams_of_guard(const model::ClusterConfig& config, const Expectation& guard, const Impact& impact) {
  const FactPattern filters = stream_filters_of(guard.pattern);
  GuardedStreams guarded;
  for (std::size_t i = 0; i < impact.producers.size(); ++i) {
    const model::NodeId producer = config.producer_id(i);
    for (const StreamEnd& stream : impact.producers[i].streams) {
      const model::RecordLost loss{stream.partition,     producer,    0,
                                   stream.silently_lost, stream.acks, model::LossReason::acks};
      if (!matches(filters, config, producer, loss)) {
        guarded.are_all = false;
        continue;
      }
      guarded.streams.push_back(stream);
      guarded.has_real_writer |= config.is_real(producer);
      if (matches(guard.pattern, config, producer, loss)) guarded.silently_lost += loss.count;
    }
  }
  return guarded;
}

// `of_all` is the doubt about the count of all records.
Doubt doubt_of_streams(const GuardedStreams& guarded, bool is_about_losses, Doubt of_all) {
  const std::vector<StreamEnd>& streams = guarded.streams;
  if (guarded.are_all || (guarded.has_real_writer && of_all != Doubt::none && !needs_later_end(of_all))) return of_all;
  if (is_about_losses) return doubt_of_losses(streams);
  if (of_all != Doubt::none && std::ranges::any_of(streams, &StreamEnd::is_held_up)) return Doubt::records_waiting;
  return std::ranges::any_of(streams, &StreamEnd::has_records) ? Doubt::none : Doubt::no_writes;
}

}  // namespace

bool allows_any_amount(const Expectation& row) {
  return row.form == Expectation::Form::harm && kHarmMeasures[row.harm].without_limit != WithoutLimit::passes &&
         row.least == 0 && row.most == INT64_MAX;
}

FactPattern stream_filters_of(const FactPattern& pattern) {
  const bool is_told_by_producer = pattern.fact == model::kFactIndex<model::RecordsFailed>;
  FactPattern filters{kLossFact, {}};
  for (const auto& [field, wanted] : pattern.fields) {
    if (wanted.starts_with(' ')) continue;  // it compares two fields
    if (field == "producer" || field == "partition" || field == "acks") filters.fields.emplace_back(field, wanted);
    if (is_told_by_producer && (field == "node" || field == "broker")) filters.fields.emplace_back("producer", wanted);
  }
  return filters;
}

std::optional<std::size_t> limited_harm(const Expectation& row) {
  if (row.form == Expectation::Form::harm) return row.harm;
  const auto guarded = std::ranges::find(kGuardedFacts, row.pattern.fact, &GuardedFact::fact);
  if (row.form != Expectation::Form::never || guarded == kGuardedFacts.end()) return std::nullopt;
  return guarded->harm;
}

Measure count_for_guard(const Plan& plan, const Expectation& guard, const Impact& impact) {
  const std::optional<std::size_t> harm = limited_harm(guard);
  if (guard.form != Expectation::Form::never || !harm) return exactly(0);
  const Doubt of_all = impact.harms[*harm].doubt;
  if (of_all == Doubt::no_figures) return exactly(0);
  const GuardedStreams guarded = streams_of_guard(plan.config, guard, impact);
  const bool loses_in_span = std::ranges::any_of(impact.episodes, [&](const Episode& episode) {
    return episode.kind == EpisodeKind::records_lost && episode.until >= guard.from;
  });
  // The guard's own count is 0, so it does not matter that the count of the other records is a sample.
  return {guard.from <= Time{0} || loses_in_span ? guarded.silently_lost : 0,
          doubt_of_streams(guarded, guard.pattern.fact == kLossFact, of_all == Doubt::sampled ? Doubt::none : of_all)};
}

}  // namespace sim
