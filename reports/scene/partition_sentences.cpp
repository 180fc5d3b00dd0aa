// The sentences about the moves on a partition's board.
#include <fmt/format.h>

#include <algorithm>

#include "reports/scene/partition_board.h"
#include "reports/text/words.h"

namespace reports::scene {
namespace {

using model::NodeId;
using model::Offset;

// The part of a batch that lies between two offsets.
model::Batch part_between(const model::Batch& batch, Offset from, Offset to) {
  from = std::max(from, batch.base_offset);
  return {.count = static_cast<std::int32_t>(std::min(to, batch.end()) - from),
          .first_value = first_index(batch) + static_cast<std::int32_t>(from - batch.base_offset),
          .producer = batch.producer};
}

template <typename Fact>
model::Batch batch_of(model::NodeId producer, const Fact& fact) {
  return {.count = fact.count, .first_value = first_index(fact), .producer = producer};
}

}  // namespace

// The records at these offsets, by name if they belong to one batch.
std::string PartitionBoard::records_at(const Sight& sight, NodeId broker, Offset from, Offset count) {
  const model::Batch* batch = log_of(broker).records().batch_at(from);
  if (batch == nullptr || batch->end() < from + count) return counted(count, "record");
  return sight.records.of(partition_, part_between(*batch, from, from + count)).english();
}

bool PartitionBoard::moves_extra_record(const Sight& sight, NodeId node, const model::Fact& fact) {
  const auto has_extra = [&](const model::Batch& batch) { return sight.records.has_extra_record(partition_, batch); };
  if (const auto* done = std::get_if<model::RecordsAcknowledged>(&fact)) return has_extra(batch_of(node, *done));
  if (const auto* read = std::get_if<model::RecordsConsumed>(&fact)) return has_extra(batch_of(read->producer, *read));
  Stretch offsets;
  if (const auto* appended = std::get_if<model::RecordsAppended>(&fact))
    offsets = {appended->base_offset, appended->base_offset + appended->count};
  if (const auto* moved = std::get_if<model::HighWatermarkMoved>(&fact); moved != nullptr && moved->as_leader)
    offsets = {moved->from, moved->to};
  while (offsets.from < offsets.to) {
    const model::Batch* batch = log_of(node).records().batch_at(offsets.from);
    if (batch == nullptr) return false;
    if (has_extra(part_between(*batch, offsets.from, offsets.to))) return true;
    offsets.from = batch->end();
  }
  return false;
}

// The copies are counted in the logs, because a defect can commit a record that the ISR does not have.
std::string PartitionBoard::commit_words(const Sight& sight, NodeId leader, const model::HighWatermarkMoved& moved) {
  const Records& records = log_of(leader).records();
  const model::Replicas assigned = sight.world.assignment(partition_);
  const auto copies =
      static_cast<std::size_t>(std::count_if(replicas_.begin(), replicas_.end(), [&](const Replica& one) {
        return assigned.contains(one.node) && agree_at(records, one.log.records(), moved.to - 1);
      }));
  std::string holders = fmt::format("{} of {} replicas have", copies, assigned.size());
  if (copies == assigned.size())
    holders = copies == 2 ? "both replicas have" : fmt::format("all {} replicas have", copies);
  if (copies <= 1) holders = "no other replica has";
  std::string words =
      fmt::format("{} commits {}, which {}: its high watermark moves to {}.", sight.name(leader),
                  records_at(sight, leader, moved.from, moved.to - moved.from), holders, amount(moved.to));
  const model::Batch* last = records.batch_at(moved.to - 1);
  if (last != nullptr && last->producer != model::kNoNode &&
      config_.producer(last->producer).acks == model::Acks::all && !is_acknowledged_by_all(leader, moved.to - 1)) {
    words += " A write with acks=all waits for this.";
  }
  return words;
}

std::string PartitionBoard::leading_words(const Sight& sight, NodeId leader, const model::BecameLeader& leads) {
  std::string words = fmt::format("{} learns that it leads {} in leader epoch {}.", sight.name(leader),
                                  config_.name_of(partition_), leads.leader_epoch);
  const model::Partition* replica = replica_in(sight.world, leader, partition_);
  if (replica == nullptr || !is_acknowledged_by_all(leader, replica->high_watermark)) return words;
  return fmt::format("{} Its high watermark is still {}, so consumers cannot read the acknowledged {} yet.", words,
                     amount(replica->high_watermark), records_at(sight, leader, replica->high_watermark, 1));
}

std::string PartitionBoard::repair_words(const Sight& sight, NodeId follower, const model::Truncated& truncated) {
  const model::Partition* replica = replica_in(sight.world, follower, partition_);
  if (replica == nullptr || replica->leader == model::kNoNode || replica->leader == follower) return {};
  const Records& leading = log_of(replica->leader).records();
  const std::vector<Ghost>& ghosts = log_of(follower).ghosts();
  const model::Batch* last = ghosts.empty() ? nullptr : ghosts.back().records.batch_at(truncated.from - 1);
  const model::Batch* rival = leading.batch_at(truncated.to);
  if (last == nullptr || rival == nullptr || rival->epoch >= last->epoch) return {};
  if (std::ranges::count(leading.batches, last->epoch, &model::Batch::epoch) > 0) return {};
  return fmt::format("The logs had diverged: {} has no leader epoch {}.", sight.name(replica->leader), last->epoch);
}

std::string PartitionBoard::read_words(const Sight& sight, NodeId reader, const model::RecordsConsumed& read) const {
  const std::string_view here = sight.plan.place_of(reader), there = sight.plan.place_of(read.broker);
  std::string remark;
  if (!here.empty() && !there.empty()) remark = here == there ? ", in its own rack" : ", in another rack";
  bool is_any_stopped = false;
  for (std::size_t i = 1; i <= config_.brokers.size(); ++i) is_any_stopped |= !sight.is_awake(model::node_id(i));
  if (is_any_stopped && sight.world.assignment(partition_).size() == 1) {
    remark = ", which has the only replica and waits for no other broker";
  }
  return fmt::format("The consumer {} reads {} from {}{}.", sight.name(reader),
                     sight.records.of(partition_, batch_of(read.producer, read)).english(), sight.name(read.broker),
                     remark);
}

std::string PartitionBoard::says(const Sight& sight, NodeId node, const model::Fact& fact) {
  using namespace model;
  const std::string who = sight.name(node);
  if (const auto* appended = std::get_if<RecordsAppended>(&fact)) {
    const std::string what = records_at(sight, node, appended->base_offset, appended->count);
    if (appended->as_leader) return fmt::format("{} appends {} to its log.", who, what);
    const Partition* replica = replica_in(sight.world, node, partition_);
    return fmt::format("{} copies {} from {}.", who, what, replica ? sight.name(replica->leader) : "its leader");
  }
  if (const auto* moved = std::get_if<HighWatermarkMoved>(&fact); moved != nullptr && moved->to > moved->from) {
    if (moved->as_leader) return commit_words(sight, node, *moved);
    return fmt::format("{} learns from a fetch response that the high watermark is {}.", who, amount(moved->to));
  }
  if (const auto* done = std::get_if<RecordsAcknowledged>(&fact)) {
    const std::string what = sight.records.of(partition_, batch_of(node, *done)).english();
    return config_.producer(node).acks == Acks::none ? fmt::format("{} sends {} and expects no answer.", who, what)
                                                     : fmt::format("{} gets the acknowledgement of {}.", who, what);
  }
  if (const auto* read = std::get_if<RecordsConsumed>(&fact)) return read_words(sight, node, *read);
  if (const auto* leads = std::get_if<BecameLeader>(&fact)) return leading_words(sight, node, *leads);
  if (const auto* follows = std::get_if<BecameFollower>(&fact)) {
    if (follows->leader == kNoNode)
      return fmt::format("{} learns that {} has no leader.", who, config_.name_of(partition_));
    return fmt::format("{} follows {} in leader epoch {}.", who, sight.name(follows->leader), follows->leader_epoch);
  }
  return {};
}

}  // namespace reports::scene
