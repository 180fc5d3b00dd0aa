#include "tools/wire/activity.h"

#include <algorithm>

namespace wire {
namespace {

bool advances(const PartitionActivity& use, model::Offset offset) {
  return use.delivered && offset > std::max(use.first, use.committed);
}

void move_position(PartitionActivity& use, sim::Time now, model::Offset offset) {
  if (offset > use.highest) use.advanced = now;
  use.highest = std::max(use.highest, offset);
  use.position = offset;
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
    }
  } else if (const auto* fetch = std::get_if<model::FetchRequest>(&request)) {
    for (const model::FetchPartition& asked : fetch->partitions) {
      PartitionActivity& use = activity.partitions[asked.partition];
      if (use.first < 0) use.first = asked.fetch_offset;
      if (asked.fetch_offset > use.highest) use.uncommitted_end = model::kUnknownOffset;  // the reader has jumped
      move_position(use, now, asked.fetch_offset);
    }
  } else if (const auto* join = std::get_if<model::JoinGroupRequest>(&request)) {
    activity.offsets = join->from.offsets;
    activity.session_timeout = std::max(activity.session_timeout, join->session_timeout);
  }
}

void note_answer(Activity& activity, sim::Time now, const model::Body& request, const model::Body& answer) {
  const auto* stored = std::get_if<model::OffsetCommitResponse>(&answer);
  if (const auto* written = std::get_if<model::ProduceResponse>(&answer)) {
    for (const model::ProduceResult& result : written->partitions) {
      if (result.error != model::ErrorCode::none) continue;
      activity.last_acknowledgement = now;
      activity.partitions[result.partition].waiting_since.reset();
    }
  } else if (const auto* fetched = std::get_if<model::FetchResponse>(&answer)) {
    for (const model::FetchData& data : fetched->partitions) {
      if (data.records.empty()) continue;
      PartitionActivity& use = activity.partitions[data.partition];
      activity.first_delivery = activity.first_delivery.value_or(now);
      activity.last_delivery = use.delivered = now;
      use.uncommitted_end = data.records.back().end();
      move_position(use, now, use.uncommitted_end);
    }
  } else if (stored != nullptr && stored->error == model::ErrorCode::none) {
    const auto& commit = std::get<model::OffsetCommitRequest>(request);
    activity.offsets = commit.from.offsets;
    for (const model::CommittedOffset& offset : commit.offsets) {
      PartitionActivity& use = activity.partitions[offset.partition];
      if (advances(use, offset.offset)) activity.last_commit = use.advanced = now;
      use.committed = std::max(use.committed, offset.offset);
    }
  }
}

void note_kill(Activity& activity) {
  for (auto& [partition, use] : activity.partitions) {
    use.position = use.uncommitted_end = model::kUnknownOffset;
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
