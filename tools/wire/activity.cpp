#include "tools/wire/activity.h"

#include <algorithm>

namespace wire {
namespace {

bool advances(const PartitionActivity& use, model::Offset offset) {
  return use.delivered && offset > std::max(use.first, use.committed);
}

void move_position(PartitionActivity& use, model::Offset offset) {
  use.highest = std::max(use.highest, offset);
  use.position = offset;
}

void note_group(Activity& activity, const model::GroupSender& from) {
  activity.groups[from.group].offsets = from.offsets;
  activity.groups[from.group].is_current = true;
}

}  // namespace

void note_request(Activity& activity, sim::Time now, const model::Body& request) {
  if (const auto* produce = std::get_if<model::ProduceRequest>(&request)) {
    activity.first_write = activity.first_write.value_or(now);
    activity.last_write = now;
    if (!sim::awaits_answer(request)) activity.last_acknowledgement = now;
    for (const model::ProduceData& data : produce->partitions) {
      PartitionActivity& use = activity.partitions[data.partition];
      activity.written += data.batch.count;
      use.written = now;
      use.acks = produce->acks;
      if (sim::awaits_answer(request)) use.waiting_since = use.waiting_since.value_or(now);
      if (!sim::awaits_answer(request)) use.acknowledged += data.batch.count;
    }
  } else if (const auto* fetch = std::get_if<model::FetchRequest>(&request)) {
    for (const model::FetchPartition& asked : fetch->partitions) {
      PartitionActivity& use = activity.partitions[asked.partition];
      if (use.first < 0) use.first = asked.fetch_offset;
      move_position(use, asked.fetch_offset);
    }
  } else if (const auto* join = std::get_if<model::JoinGroupRequest>(&request)) {
    activity.offsets = join->from.offsets;
    activity.session_timeout = std::max(activity.session_timeout, join->session_timeout);
    note_group(activity, join->from);
  } else if (const auto* commit = std::get_if<model::OffsetCommitRequest>(&request)) {
    note_group(activity, commit->from);
  } else if (const auto* asked = std::get_if<model::OffsetFetchRequest>(&request)) {
    note_group(activity, asked->from);
  }
}

void note_answer(Activity& activity, sim::Time now, const model::Body& request, const model::Body& answer) {
  const auto* stored = std::get_if<model::OffsetCommitResponse>(&answer);
  if (const auto* written = std::get_if<model::ProduceResponse>(&answer)) {
    for (std::size_t i = 0; i < written->partitions.size(); ++i) {
      const model::ProduceResult& result = written->partitions[i];
      if (result.error != model::ErrorCode::none) continue;
      activity.last_acknowledgement = now;
      PartitionActivity& use = activity.partitions[result.partition];
      use.waiting_since.reset();
      use.acknowledged += std::get<model::ProduceRequest>(request).partitions[i].batch.count;
    }
  } else if (const auto* fetched = std::get_if<model::FetchResponse>(&answer)) {
    for (const model::FetchData& data : fetched->partitions) {
      if (data.records.empty()) continue;
      PartitionActivity& use = activity.partitions[data.partition];
      activity.first_delivery = activity.first_delivery.value_or(now);
      activity.last_delivery = use.delivered = now;
      move_position(use, data.records.back().end());
    }
  } else if (stored != nullptr && stored->error == model::ErrorCode::none) {
    const auto& commit = std::get<model::OffsetCommitRequest>(request);
    activity.offsets = commit.from.offsets;
    for (const model::CommittedOffset& offset : commit.offsets) {
      PartitionActivity& use = activity.partitions[offset.partition];
      if (advances(use, offset.offset)) activity.last_commit = now;
      use.committed = std::max(use.committed, offset.offset);
    }
  }
}

void note_process_end(Activity& activity) {
  for (auto& [group, use] : activity.groups) use.is_current = false;
  for (auto& [partition, use] : activity.partitions) {
    use.position = model::kUnknownOffset;
    use.waiting_since.reset();
  }
}

bool advances_commit(const Activity& activity, const model::Body& request) {
  const auto* commit = std::get_if<model::OffsetCommitRequest>(&request);
  return commit != nullptr && std::ranges::any_of(commit->offsets, [&](const model::CommittedOffset& offset) {
           const auto use = activity.partitions.find(offset.partition);
           return use != activity.partitions.end() && advances(use->second, offset.offset);
         });
}

}  // namespace wire
