#include "reports/scene/message_words.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/text.h"
#include "reports/text/words.h"

namespace reports::scene {
namespace {

using model::ErrorCode;

std::string offset_text(model::Offset offset) {
  return grouped(static_cast<std::uint64_t>(std::max<model::Offset>(offset, 0)));
}

std::string refusal(std::string_view request, ErrorCode error) {
  return fmt::format("{} refused: {}", request, model::name_of(error));
}

std::string epoch_end_words(model::LeaderEpoch epoch, model::Offset end) {
  return fmt::format("epoch {} ended at offset {}", epoch, offset_text(end));
}

// An empty text leaves the message out.
struct BodyWords {
  const model::ClusterConfig& config;
  const RecordNames& records;
  std::optional<model::PartitionId> partition;

  // The part of a message that is about the partition, or null.
  template <typename Items>
  const auto* item_in(const Items& items) const {
    const auto found =
        std::find_if(items.begin(), items.end(), [&](const auto& item) { return item.partition == partition; });
    return found == items.end() ? nullptr : &*found;
  }
  std::string leadership(model::NodeId leader, model::LeaderEpoch epoch) const {
    return fmt::format("{} leads in epoch {}", leader == model::kNoNode ? "nobody" : config.name_of(leader), epoch);
  }

  std::string operator()(const model::FetchRequest& m) const {
    const auto* item = item_in(m.partitions);
    return item == nullptr ? "" : "Fetch from offset " + offset_text(item->fetch_offset);
  }
  std::string operator()(const model::FetchResponse& m) const {
    const auto* item = item_in(m.partitions);
    if (item == nullptr) return "";
    if (item->error != ErrorCode::none) return refusal("Fetch", item->error);
    std::string words = "high watermark " + offset_text(item->high_watermark);
    if (item->diverging.end >= 0) words = epoch_end_words(item->diverging.epoch, item->diverging.end);
    if (item->preferred_read_replica != model::kNoNode) {
      words = "read from " + config.name_of(item->preferred_read_replica);
    }
    if (item->records.size() == 1) words = records.of(item->partition, item->records.front());
    if (item->records.size() > 1)
      words = counted(item->records.back().end() - item->records.front().base_offset, "record");
    return "Fetch response: " + words;
  }
  std::string operator()(const model::ProduceRequest& m) const {
    const auto* item = item_in(m.partitions);
    return item == nullptr ? "" : "Produce " + records.of(item->partition, item->batch);
  }
  std::string operator()(const model::ProduceResponse& m) const {
    const auto* item = item_in(m.partitions);
    if (item == nullptr) return "";
    if (item->error != ErrorCode::none) return refusal("Produce", item->error);
    return item->base_offset < 0 ? "Acknowledged" : "Acknowledged at offset " + offset_text(item->base_offset);
  }
  std::string operator()(const model::OffsetsForLeaderEpochResponse& m) const {
    const auto* item = item_in(m.partitions);
    if (item == nullptr || item->end.end < 0) return "";
    return "OffsetsForLeaderEpoch: " + epoch_end_words(item->end.epoch, item->end.end);
  }
  std::string operator()(const model::ListOffsetsResponse& m) const {
    return m.partition == partition && m.error == ErrorCode::none ? "The log ends at " + offset_text(m.log_end) : "";
  }
  std::string operator()(const model::LeaderAndIsrRequest& m) const {
    const auto* item = item_in(m.partitions);
    if (item == nullptr) return fmt::format("LeaderAndIsr of controller epoch {}", m.controller_epoch);
    return "LeaderAndIsr: " + leadership(item->leader, item->leader_epoch);
  }
  std::string operator()(const model::UpdateMetadataRequest& m) const {
    return fmt::format("UpdateMetadata of controller epoch {}", m.controller_epoch);
  }
  std::string operator()(const model::StopReplicaRequest&) const { return "StopReplica"; }
  std::string operator()(const model::AlterPartitionRequest& m) const {
    const auto* item = item_in(m.partitions);
    return item == nullptr ? "AlterPartition" : "AlterPartition: ISR " + model::text_of(item->new_isr, config);
  }
  std::string operator()(const model::AlterPartitionResponse& m) const {
    const auto* item = item_in(m.partitions);
    const ErrorCode error = m.error != ErrorCode::none || item == nullptr ? m.error : item->error;
    return error == ErrorCode::none ? "The ISR change is stored" : refusal("ISR change", error);
  }
  std::string operator()(const model::ControlledShutdownRequest&) const { return "Move my leaderships away"; }
  std::string operator()(const model::ZkConnectResponse& m) const {
    return m.session == 0 ? "Your session has expired" : "";
  }
  std::string operator()(const model::ZkRequest& m) const {
    for (const model::ZkOp& op : m.ops) {
      if (const auto* state = std::get_if<model::PartitionState>(&op.data)) {
        return fmt::format("Store: {}, ISR {}", leadership(state->leader, state->leader_epoch),
                           model::text_of(state->isr, config));
      }
      if (op.type == model::ZkOpType::create && op.ephemeral) {
        const auto* broker = std::get_if<model::BrokerInfo>(&op.data);
        return broker == nullptr ? "Create /controller"
                                 : fmt::format("Create /brokers/ids/{}", config.kafka_id(broker->broker));
      }
      if (op.type == model::ZkOpType::close_session) return "Close my session";
    }
    return "";
  }
  std::string operator()(const model::ZkEvent& m) const {
    if (m.path == model::paths::broker_ids()) return "Watch: /brokers/ids has changed";
    if (m.path != model::paths::controller()) return "Watch: a node has changed";
    return m.type == model::ZkEventType::node_deleted ? "Watch: /controller is gone" : "Watch: /controller has changed";
  }
  std::string operator()(const model::ZkResponse& m) const {
    return m.code == model::ZkCode::ok ? "" : fmt::format("Refused: {}", model::name_of(m.code));
  }
  std::string operator()(const model::VoteRequest& m) const {
    return vote_request_words(m.epoch, m.last.offset, m.pre_vote);
  }
  std::string operator()(const model::VoteResponse& m) const { return m.granted ? "Yes" : "No"; }
  std::string operator()(const model::BeginQuorumEpochRequest& m) const {
    return fmt::format("I lead in epoch {}", m.epoch);
  }
  std::string operator()(const model::EndQuorumEpochRequest& m) const {
    return fmt::format("I resign from epoch {}", m.epoch);
  }
  std::string operator()(const model::QuorumFetchRequest& m) const {
    return partition ? "" : "Fetch from offset " + offset_text(m.fetch_offset);
  }
  std::string operator()(const model::QuorumFetchResponse& m) const {
    if (partition) return "";
    if (m.error != ErrorCode::none) return "Fetch refused: " + leadership(m.leader, m.epoch);
    if (m.diverging) return "Fetch response: " + epoch_end_words(m.diverging->epoch, m.diverging->offset);
    if (m.records.empty()) return "";
    return "Fetch response: " + counted(m.records.back().end() - m.records.front().base_offset, "record");
  }
  std::string operator()(const model::FetchSnapshotResponse& m) const {
    return m.snapshot.empty() ? "" : "Snapshot up to offset " + offset_text(m.snapshot.front().id.offset);
  }
  std::string operator()(const model::BrokerRegistrationResponse& m) const {
    return m.error == ErrorCode::none ? "" : refusal("Registration", m.error);
  }
  std::string operator()(const auto&) const { return ""; }
};

std::string token_of(const BodyWords& words, const model::Body& body) {
  using namespace model;
  const auto name = [&](const Batch& batch) {
    return batch.count == 1 && batch.producer != kNoNode
               ? words.records.of(*words.partition, batch.producer, first_index(batch))
               : "records";
  };
  // The message has words, so it has an item about the partition.
  if (const auto* write = std::get_if<ProduceRequest>(&body)) return name(words.item_in(write->partitions)->batch);
  if (const auto* fetched = std::get_if<FetchResponse>(&body)) {
    const auto& batches = words.item_in(fetched->partitions)->records;
    return batches.empty() ? "reply" : batches.size() == 1 ? name(batches.front()) : "records";
  }
  if (std::holds_alternative<FetchRequest>(body) || std::holds_alternative<QuorumFetchRequest>(body)) return "fetch";
  if (std::holds_alternative<VoteRequest>(body)) return "vote?";
  if (const auto* vote = std::get_if<VoteResponse>(&body)) return vote->granted ? "yes" : "no";
  if (std::holds_alternative<ProduceResponse>(body)) return "reply";
  return std::holds_alternative<ZkEvent>(body) ? "watch" : "";
}

std::string_view vote_words(model::VoteRefusal reason) {
  switch (reason) {
    case model::VoteRefusal::none:
      return "Yes";
    case model::VoteRefusal::epoch_has_passed:
      return "No, that epoch is over";
    case model::VoteRefusal::voted_for_another:
      return "No, I have voted in this epoch";
    case model::VoteRefusal::is_candidate:
      return "No, I am a candidate myself";
    case model::VoteRefusal::has_leader:
      return "No, this epoch has a leader";
    case model::VoteRefusal::shorter_log:
      return "No, your log ends before mine";
  }
  return "";
}

}  // namespace

std::optional<MessageView> message_of(const model::ClusterConfig& config, const RecordNames& records,
                                      const sim::EventView& event, std::optional<model::PartitionId> partition) {
  if (event.body == nullptr) return std::nullopt;
  const BodyWords words{config, records, partition};
  std::string text = std::visit(words, *event.body);
  if (text.empty()) return std::nullopt;
  return MessageView{event.peer, event.node, std::move(text), false, false, token_of(words, *event.body)};
}

std::optional<MessageView> answer_of(model::NodeId teller, const model::Fact& fact, model::NodeId sender) {
  if (std::holds_alternative<model::NotEnoughReplicas>(fact) && sender != model::kNoNode) {
    return MessageView{teller, sender, "Refused: not_enough_replicas"};
  }
  if (const auto* vote = std::get_if<model::VoteAnswered>(&fact)) {
    return MessageView{teller, vote->candidate, std::string(vote_words(vote->reason)),
                       false,  false,           vote->granted ? "yes" : "no"};
  }
  if (const auto* fenced = std::get_if<model::RequestFenced>(&fact); fenced && fenced->sender != model::kNoNode) {
    return MessageView{teller, fenced->sender, fmt::format("Refused: {}", model::name_of(fenced->error))};
  }
  return std::nullopt;
}

std::string vote_request_words(model::LeaderEpoch epoch, model::Offset log_end, bool is_pre_vote) {
  const std::string question = is_pre_vote ? "Would you vote for me?" : fmt::format("Vote for me in epoch {}?", epoch);
  return fmt::format("{} My log ends at {}", question, offset_text(log_end));
}

}  // namespace reports::scene
