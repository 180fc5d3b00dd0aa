// The Ledger's account of a real application's consumer groups: what they skip, and whether their commits advance. A
// fetch names no group, so the client.id connects the two.
#include <algorithm>

#include "sim/kernel/session.h"
#include "sim/run/ledger/ledger.h"

namespace sim {

Ledger::GroupProgress& Ledger::progress_of(model::GroupId group, model::PartitionId partition) {
  real_groups_[group].partitions.insert(partition);
  return fetchings_[partition].groups[group];
}

void Ledger::note_group_use(Time at, const model::GroupUsed& used) {
  using enum model::GroupUsed::Act;
  groups_of_client_[used.client].insert(used.group);
  GroupCommits& group = real_groups_[used.group];
  if (used.act == commit && !group.deliveries.empty()) ++group.attempts;
  if (used.act == join || used.act == sync) group.is_joining = used.act == join;
  if (used.act != commit && used.act != fetch_offsets) group.has_left = used.act == leave;
  for (const model::PartitionId partition : group.partitions) {
    Fetching& fetching = fetchings_[partition];
    GroupProgress& progress = fetching.groups[used.group];
    if (fetching.left && (used.act == commit || used.act == fetch_offsets)) fetching.has_group_returned = true;
    progress.fetched_at_leave.reset();
    if (used.act == leave) progress.fetched_at_leave = fetched_by(used.group, partition);
    if ((used.act == leave || used.act == join) && !progress.generations.empty() && !progress.generations.back().second)
      progress.generations.back().second = at;
  }
}

void Ledger::note_group_commit(Time at, const model::GroupCommitted& stored) {
  const model::Offset offset = std::clamp<model::Offset>(stored.committed.offset, 0, INT32_MAX);
  GroupProgress& progress = progress_of(stored.group, stored.committed.partition);
  const bool is_new = progress.first < 0;
  if (is_new) progress.first = offset;
  const std::int64_t step = offset - progress.committed();
  progress.peak = real_groups_[stored.group].has_left ? offset : std::max(progress.peak, offset);
  auto& commits = progress.commits;
  while (!commits.empty() && commits.back().second > offset) commits.pop_back();
  if (commits.empty() || commits.back().second < offset) commits.emplace_back(at, offset);
  if (step <= 0 && !(is_new && fetchings_[stored.committed.partition].since)) return;
  progress.generations.clear();
  GroupCommits& group = real_groups_[stored.group];
  group.step = step + (group.advanced == at ? group.step : 0);
  group.largest_step = std::max(group.largest_step, group.step);
  if (!group.deliveries.empty()) group.longest_delay = std::max(group.longest_delay, at - group.deliveries.front());
  group.deliveries.clear();
  group.attempts = 0;
  group.advanced = at;
}

void Ledger::note_group_fetch(Time at, GroupProgress& progress, model::PartitionId partition, model::Offset offset) {
  if (progress.fetched_at_leave) return;
  if (progress.first < 0) progress.first = offset;
  if (progress.next >= 0 && offset > std::max(progress.next, progress.committed())) {
    progress.left_uncommitted += std::max<std::int64_t>(progress.next - progress.committed(), 0);
    // The log may have grown since the client asked for its end.
    progress.jumped_to_end |= history_.committed(partition).end - offset < (offset - progress.next) / 4;
  }
  progress.next = std::max(progress.next, offset);
  progress.peak = std::min(progress.peak, offset);
  if (offset != progress.asked.second) progress.asked = {at, offset};
}

void Ledger::note_group_delivery(Time at, model::GroupId group, const model::RecordsConsumed& records) {
  GroupProgress& progress = progress_of(group, records.partition);
  if (progress.fetched_at_leave) return;
  const model::Offset end = records.base_offset + records.count;
  progress.next = std::max(progress.next, end);
  if (end <= progress.committed()) return;
  real_groups_[group].deliveries.push_back(at);
  if (records.base_offset <= progress.committed() &&
      (progress.generations.empty() || progress.generations.back().second))
    progress.generations.emplace_back(at, std::nullopt);
}

RecordSet Ledger::fetched_by(model::GroupId group, model::PartitionId partition) {
  const Fetching& fetching = fetchings_[partition];
  std::optional<RecordSet> own;
  for (const auto& [client, records] : fetching.by_client) {
    if (groups_of_client_[client].contains(group)) (own ? *own : own.emplace()).add(records);
  }
  // Some frameworks commit through another client than the one that fetches.
  return own.value_or(fetching.fetched);
}

// A consumer may still go back for records that it has passed, so only its last commit and its last fetch decide.
void Ledger::count_passed(model::PartitionId partition, model::GroupId group) {
  const GroupProgress& progress = progress_of(group, partition);
  const RecordSet fetched = progress.fetched_at_leave.value_or(fetched_by(group, partition));
  const CommittedRecords committed = history_.committed(partition);
  auto positions = progress.commits;
  // The reader of a changelog rightly passes the records that its own process wrote.
  if (!positions.empty() || !written_.contains(partition)) positions.push_back(progress.asked);
  model::Offset from = std::max<model::Offset>(progress.first, 0);
  std::int64_t skipped = 0;
  for (const auto& [at, to] : positions) {
    for (std::size_t i = committed.first_at(from);
         from < to && i < committed.batches.size() && committed.batches[i].base_offset < to; ++i) {
      const RecordRange records = records_of(committed.batches[i], from, to);
      const std::int64_t passed = records.end - records.first - fetched.count(records);
      skipped += passed;
      if (passed == 0 || evidence_ == nullptr) continue;
      const std::span<const Entry> entries = entries_of(partition, records);
      const Time due = entries.empty() ? at : entries.front().due;
      evidence_
          ->add({EpisodeKind::records_skipped, config_.application, partition, due, std::max(due, at), true, passed})
          .follows_truncation = history_.losses(partition).lowest_offset <= committed.batches[i].base_offset;
    }
    from = std::max(from, to);
  }
  if (skipped == 0) return;
  reader(config_.application).figures.skipped += skipped;
  application_.left_uncommitted += progress.left_uncommitted;
  application_.jumped_to_end |= progress.jumped_to_end;
}

void Ledger::doubt_skips(const Fetching& fetching) {
  const auto commits_here = [&](model::GroupId group) {
    return fetching.groups.contains(group) && !fetching.groups.at(group).commits.empty();
  };
  for (const auto& client : fetching.by_client) {
    if (std::ranges::count_if(groups_of_client_[client.first], commits_here) > 1)
      application_.skips_doubt = Doubt::shared_client_id;
  }
  // A record that only a killed process has fetched may never have been processed.
  for (const ApplicationFault& fault : plan_.session->application_faults) {
    if (!fault.ends_process() || !fault.at) continue;
    const auto later =
        std::ranges::find_if(fetching.starts, [&](const auto& start) { return start.first > *fault.at; });
    if (later == fetching.starts.begin()) continue;
    if (later == fetching.starts.end() || later->second > fetching.starts.front().second)
      application_.skips_doubt = Doubt::inside_application;
  }
}

// Commits stand still if generation after generation fetches the same records, or if the group has had far more time
// and records than any earlier commit needed. Time under a fault does not count. A last commit below an earlier one
// is no advance either, unless the group was reset to there. A drill can wait for the last commit, so it judges by
// FinalCount::lag instead.
CheckState Ledger::check_commits(model::GroupId group) {
  constexpr model::Duration kSlack = model::seconds(10);  // twice Kafka's auto.commit.interval.ms
  constexpr std::int64_t kSeveral = 3;
  const GroupCommits& own = real_groups_[group];
  const Time end = end_for(config_.application, plan_.until);
  Time struck{-1}, calm{-1};
  for (const FaultPeriod& fault : faults_) {
    if (fault.from > end) continue;
    struck = std::max(struck, fault.from);
    calm = std::max(calm, fault.until);
  }
  std::int64_t behind = 0, vain = 0, taken_back = 0;
  for (const model::PartitionId partition : own.partitions) {
    const GroupProgress& progress = fetchings_[partition].groups[group];
    if (progress.commits.empty() && own.advanced) continue;  // another reader may share the client.id
    taken_back += std::max<std::int64_t>(progress.commits.empty() ? 0 : progress.peak - progress.committed(), 0);
    behind += std::max<std::int64_t>(progress.next - progress.committed(), 0);
    vain = std::max<std::int64_t>(
        vain, std::ranges::count_if(progress.generations, [&](const auto& generation) {
          return generation.second && *generation.second - std::max(generation.first, std::min(calm, end)) >= kLate * 2;
        }));
  }
  if (taken_back > 0) {
    application_.behind_commit += taken_back;
    application_.commit_went_back = true;
    return CheckState::broken;
  }
  // A program may commit the offset of its last record instead of the next one.
  const bool is_behind = behind > std::max<std::int64_t>(own.largest_step, std::ssize(own.partitions));
  const auto delivery = std::ranges::lower_bound(own.deliveries, calm);
  const bool is_overdue = is_behind && !own.is_joining && delivery != own.deliveries.end() &&
                          end - *delivery > own.longest_delay * 2 + kSlack &&
                          (own.advanced ? *own.advanced <= calm : own.attempts >= kSeveral);
  if (is_overdue || (is_behind && vain >= (own.advanced || own.attempts > 0 ? 2 : kSeveral))) {
    application_.behind_commit += behind;
    application_.vain_generations = std::max(application_.vain_generations, vain);
    return CheckState::broken;
  }
  return own.advanced && (*own.advanced > struck || behind == 0) ? CheckState::held : CheckState::undecided;
}

void Ledger::balance_groups() {
  std::set<CheckState> states;
  for (const auto& [group, commits] : real_groups_) {
    for (const model::PartitionId partition : commits.partitions) count_passed(partition, group);
    if (commits.advanced || !commits.deliveries.empty()) states.insert(check_commits(group));
  }
  for (const auto& entry : fetchings_) doubt_skips(entry.second);
  for (const model::RealGroup& group : config_.real_groups) application_.partitions.push_back(group.offsets);
  application_.has_group = !states.empty();
  for (const CheckState state : {CheckState::held, CheckState::undecided, CheckState::broken}) {
    if (states.contains(state)) application_.commits_advance = state;
  }
}

}  // namespace sim
