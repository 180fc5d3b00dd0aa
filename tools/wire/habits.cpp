#include "tools/wire/habits.h"

#include <algorithm>

#include "tools/wire/activity.h"

namespace wire {
namespace {

std::int64_t written_until(const sim::Session& session, sim::Time until) {
  Activity activity;
  for (const sim::SessionInput& input : session.inputs) {
    if (input.at <= until && is_traffic(input)) note_request(activity, input.at, input.request);
  }
  return activity.written;
}

}  // namespace

Habits habits_of(const sim::Plan& plan, const sim::Outcome& outcome) {
  const sim::Session& session = *plan.session;
  const model::ClusterConfig& config = plan.config;
  Activity activity;
  // A saved session has no answers, but a reader asks for a higher offset when it has got records.
  std::optional<sim::Time> first_input, last_input;
  const sim::FinalCount count = session.count.value_or(sim::FinalCount{});
  bool commits = false;
  for (const sim::SessionInput& input : session.inputs) {
    if (input.at > count.stopped.value_or(plan.until)) break;
    commits |= std::holds_alternative<model::OffsetCommitRequest>(input.request);
    if (!is_traffic(input)) continue;
    const auto* fetch = std::get_if<model::FetchRequest>(&input.request);
    const auto has_advanced = [&](const model::FetchPartition& asked) {
      const PartitionActivity& use = activity.partitions[asked.partition];
      return !use.written && use.first >= 0 && asked.fetch_offset > use.highest;
    };
    const bool has_read = fetch != nullptr && std::ranges::any_of(fetch->partitions, has_advanced);
    note_request(activity, input.at, input.request);
    if (!has_read) continue;
    first_input = first_input.value_or(input.at);
    last_input = input.at;
  }
  const sim::Time begin = first_input.value_or(activity.first_write.value_or(sim::Time{0}));
  const sim::Time last_write = activity.last_write.value_or(begin);
  const auto is_replicated = [&](const auto& used) {
    return config.topic_of(used.first).assignment.front().size() > 1;
  };
  return {.exits = session.command_stop == sim::CommandStop::none,
          .reads_input = first_input.has_value(),
          .has_group = outcome.impact.application.has_group,
          .commits = commits && outcome.impact.application.commits_advance == sim::CheckState::held,
          .has_followers = std::ranges::any_of(activity.partitions, is_replicated),
          .written = activity.written,
          .written_before_last_second = written_until(session, last_write - kShortly),
          .last_record = last_input.value_or(last_write) - begin,
          .last_write = last_write - begin,
          .end = outcome.impact.application_end.value_or(plan.until) - begin,
          .count = count};
}

std::vector<sim::OutputCount> summed(const std::vector<sim::OutputCount>& outputs) {
  if (outputs.empty()) return {};
  sim::OutputCount total;
  for (const sim::OutputCount& output : outputs) {
    total.records += output.records;
    total.distinct += output.distinct;
  }
  return {total};
}

void expect_usual(const Habits& habits, std::vector<sim::OutputCount>& outputs) {
  for (const sim::OutputCount& usual : habits.count.outputs) {
    const auto known = std::ranges::find(outputs, usual.topic, &sim::OutputCount::topic);
    sim::OutputCount& output = known == outputs.end() ? outputs.emplace_back(sim::OutputCount{usual.topic}) : *known;
    output.expected = usual.expected;
    output.repeats_content = usual.repeats_content;
  }
}

}  // namespace wire
