#include "reports/scene/message_words.h"

#include <algorithm>

#include "model/text.h"
#include "reports/text/words.h"

namespace reports::scene {
namespace {

using model::ErrorCode;

std::string offset_text(model::Offset offset) {
  return grouped(static_cast<std::uint64_t>(std::max<model::Offset>(offset, 0)));
}

Label refusal(Label request, ErrorCode error) {
  return Label("{} refused: {}", std::move(request), model::name_of(error));
}

Label epoch_end_words(Label epoch, model::Offset end) {
  return Label("{} ended at offset {}", std::move(epoch), offset_text(end));
}

Label fetch_response(Label content) { return Label("Fetch response: {}", std::move(content)).in(Layer::fetches); }

Label control_request(std::string_view name, model::ControllerEpoch epoch) {
  return Label("{} of {}", name, controller_epoch_label(epoch)).in(Layer::controller_epochs, Label::verbatim(name));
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
  Label leadership(model::NodeId leader, model::LeaderEpoch epoch, Layer layer = Layer::epochs) const {
    const Label who = leader == model::kNoNode ? Label("nobody leads") : Label("{} leads", config.name_of(leader));
    return Label("{} in {}", who, layer == Layer::epochs ? leader_epoch_label(epoch) : quorum_epoch_label(epoch))
        .in(layer, who);
  }

  Label operator()(const model::FetchRequest& m) const {
    const auto* item = item_in(m.partitions);
    return item == nullptr ? Label() : fetch_words(item->fetch_offset);
  }
  Label operator()(const model::FetchResponse& m) const {
    const auto* item = item_in(m.partitions);
    if (item == nullptr) return {};
    if (item->error != ErrorCode::none) return refusal(Label::verbatim("Fetch"), item->error).in(Layer::fetches);
    Label words = Label("high watermark {}", offset_text(item->high_watermark)).in(Layer::watermarks);
    if (item->diverging.end >= 0)
      words = epoch_end_words(leader_epoch_label(item->diverging.epoch), item->diverging.end);
    if (item->preferred_read_replica != model::kNoNode) {
      words = Label("read from {}", config.name_of(item->preferred_read_replica));
    }
    if (item->records.size() == 1) words = records.of(item->partition, item->records.front());
    if (item->records.size() > 1) words = records_label(item->records.back().end() - item->records.front().base_offset);
    return fetch_response(words);
  }
  Label operator()(const model::ProduceRequest& m) const {
    const auto* item = item_in(m.partitions);
    return item == nullptr ? Label() : Label("Produce {}", records.of(item->partition, item->batch));
  }
  Label operator()(const model::ProduceResponse& m) const {
    const auto* item = item_in(m.partitions);
    if (item == nullptr) return {};
    if (item->error != ErrorCode::none) return refusal(Label::verbatim("Produce"), item->error);
    return item->base_offset < 0 ? Label("Acknowledged")
                                 : Label("Acknowledged at offset {}", offset_text(item->base_offset));
  }
  Label operator()(const model::OffsetsForLeaderEpochResponse& m) const {
    const auto* item = item_in(m.partitions);
    if (item == nullptr || item->end.end < 0) return {};
    return Label("OffsetsForLeaderEpoch: {}", epoch_end_words(leader_epoch_label(item->end.epoch), item->end.end));
  }
  Label operator()(const model::ListOffsetsResponse& m) const {
    return m.partition == partition && m.error == ErrorCode::none ? Label("The log ends at {}", offset_text(m.log_end))
                                                                  : Label();
  }
  Label operator()(const model::LeaderAndIsrRequest& m) const {
    const auto* item = item_in(m.partitions);
    if (item == nullptr) return control_request("LeaderAndIsr", m.controller_epoch);
    return Label("LeaderAndIsr: {}", leadership(item->leader, item->leader_epoch));
  }
  Label operator()(const model::UpdateMetadataRequest& m) const {
    return control_request("UpdateMetadata", m.controller_epoch);
  }
  Label operator()(const model::StopReplicaRequest&) const { return Label::verbatim("StopReplica"); }
  Label operator()(const model::AlterPartitionRequest& m) const {
    const auto* item = item_in(m.partitions);
    return item == nullptr ? Label::verbatim("AlterPartition")
                           : Label("AlterPartition: ISR {}", model::text_of(item->new_isr, config)).in(Layer::isr);
  }
  Label operator()(const model::AlterPartitionResponse& m) const {
    const auto* item = item_in(m.partitions);
    const ErrorCode error = m.error != ErrorCode::none || item == nullptr ? m.error : item->error;
    return error == ErrorCode::none ? Label("The ISR change is stored").in(Layer::isr)
                                    : refusal(Label("ISR change").in(Layer::isr), error);
  }
  Label operator()(const model::ControlledShutdownRequest&) const { return Label("Move my leaderships away"); }
  Label operator()(const model::ZkConnectResponse& m) const {
    return m.session == 0 ? Label("Your session has expired") : Label();
  }
  Label operator()(const model::ZkRequest& m) const {
    for (const model::ZkOp& op : m.ops) {
      if (const auto* state = std::get_if<model::PartitionState>(&op.data)) {
        const Label store("Store: {}", leadership(state->leader, state->leader_epoch));
        return Label("{}, ISR {}", store, model::text_of(state->isr, config)).in(Layer::isr, store);
      }
      if (op.type == model::ZkOpType::create && op.ephemeral) {
        const auto* broker = std::get_if<model::BrokerInfo>(&op.data);
        return broker == nullptr ? Label("Create /controller")
                                 : Label("Create /brokers/ids/{}", std::to_string(config.kafka_id(broker->broker)));
      }
      if (op.type == model::ZkOpType::close_session) return Label("Close my session");
    }
    return {};
  }
  Label operator()(const model::ZkEvent& m) const {
    if (m.path == model::paths::broker_ids()) return Label("Watch: /brokers/ids has changed");
    if (m.path != model::paths::controller()) return Label("Watch: a node has changed");
    return m.type == model::ZkEventType::node_deleted ? Label("Watch: /controller is gone")
                                                      : Label("Watch: /controller has changed");
  }
  Label operator()(const model::ZkResponse& m) const {
    return m.code == model::ZkCode::ok ? Label() : Label("Refused: {}", model::name_of(m.code));
  }
  Label operator()(const model::VoteRequest& m) const { return vote_request_words(m.epoch, m.last.offset, m.pre_vote); }
  Label operator()(const model::VoteResponse& m) const { return m.granted ? Label("Yes") : Label("No"); }
  Label operator()(const model::BeginQuorumEpochRequest& m) const {
    return Label("I lead in {}", quorum_epoch_label(m.epoch)).in(Layer::controller_epochs, Label("I lead"));
  }
  Label operator()(const model::EndQuorumEpochRequest& m) const {
    return Label("I resign from {}", quorum_epoch_label(m.epoch)).in(Layer::controller_epochs, Label("I resign"));
  }
  Label operator()(const model::QuorumFetchRequest& m) const {
    return partition ? Label() : fetch_words(m.fetch_offset);
  }
  Label operator()(const model::QuorumFetchResponse& m) const {
    if (partition) return {};
    if (m.error != ErrorCode::none)
      return Label("Fetch refused: {}", leadership(m.leader, m.epoch, Layer::controller_epochs)).in(Layer::fetches);
    if (m.diverging)
      return fetch_response(epoch_end_words(quorum_epoch_label(m.diverging->epoch), m.diverging->offset));
    if (m.records.empty()) return {};
    return fetch_response(records_label(m.records.back().end() - m.records.front().base_offset));
  }
  Label operator()(const model::FetchSnapshotResponse& m) const {
    return m.snapshot.empty() ? Label() : Label("Snapshot up to offset {}", offset_text(m.snapshot.front().id.offset));
  }
  Label operator()(const model::BrokerRegistrationResponse& m) const {
    return m.error == ErrorCode::none ? Label() : refusal(Label("Registration"), m.error);
  }
  Label operator()(const auto&) const { return {}; }
};

Label token_of(const BodyWords& words, const model::Body& body) {
  using namespace model;
  const auto name = [&](const Batch& batch) {
    return batch.count == 1 && batch.producer != kNoNode
               ? Label::verbatim(words.records.of(*words.partition, batch.producer, first_index(batch)))
               : Label("records");
  };
  // The message has words, so it has an item about the partition.
  if (const auto* write = std::get_if<ProduceRequest>(&body)) return name(words.item_in(write->partitions)->batch);
  if (const auto* fetched = std::get_if<FetchResponse>(&body)) {
    const auto& batches = words.item_in(fetched->partitions)->records;
    return batches.empty() ? Label("reply") : batches.size() == 1 ? name(batches.front()) : Label("records");
  }
  if (std::holds_alternative<FetchRequest>(body) || std::holds_alternative<QuorumFetchRequest>(body))
    return Label("fetch");
  if (std::holds_alternative<VoteRequest>(body)) return Label("vote?");
  if (const auto* vote = std::get_if<VoteResponse>(&body)) return vote->granted ? Label("yes") : Label("no");
  if (std::holds_alternative<ProduceResponse>(body)) return Label("reply");
  return std::holds_alternative<ZkEvent>(body) ? Label("watch") : Label();
}

Label vote_words(model::VoteRefusal reason) {
  switch (reason) {
    case model::VoteRefusal::none:
      return Label("Yes");
    case model::VoteRefusal::epoch_has_passed:
      return Label("No, that quorum epoch is over").in(Layer::controller_epochs, Label("No"));
    case model::VoteRefusal::voted_for_another:
      return Label("No, I have voted in this quorum epoch").in(Layer::controller_epochs, Label("No"));
    case model::VoteRefusal::is_candidate:
      return Label("No, I am a candidate myself");
    case model::VoteRefusal::has_leader:
      return Label("No, this quorum epoch has a leader").in(Layer::controller_epochs, Label("No"));
    case model::VoteRefusal::shorter_log:
      return Label("No, your log ends before mine");
  }
  return {};
}

}  // namespace

std::optional<MessageView> message_of(const model::ClusterConfig& config, const RecordNames& records,
                                      const sim::EventView& event, std::optional<model::PartitionId> partition) {
  if (event.body == nullptr) return std::nullopt;
  const BodyWords words{config, records, partition};
  Label text = std::visit(words, *event.body);
  if (text.empty()) return std::nullopt;
  return MessageView{event.peer, event.node, std::move(text), false, false, token_of(words, *event.body)};
}

std::optional<MessageView> answer_of(model::NodeId teller, const model::Fact& fact, model::NodeId sender) {
  if (std::holds_alternative<model::NotEnoughReplicas>(fact) && sender != model::kNoNode) {
    return MessageView{teller, sender, Label("Refused: {}", "not_enough_replicas")};
  }
  // The loser tells this fact only after it has also read who won.
  if (const auto* lost = std::get_if<model::ControllerRaceLost>(&fact); lost && lost->error != model::ZkCode::ok) {
    return MessageView{model::kZooKeeper, teller, Label("Refused: /controller exists"), false, false, Label("no")};
  }
  if (const auto* vote = std::get_if<model::VoteAnswered>(&fact)) {
    return MessageView{teller, vote->candidate, vote_words(vote->reason),
                       false,  false,           vote->granted ? Label("yes") : Label("no")};
  }
  if (const auto* fenced = std::get_if<model::RequestFenced>(&fact); fenced && fenced->sender != model::kNoNode) {
    return MessageView{teller, fenced->sender, Label("Refused: {}", model::name_of(fenced->error))};
  }
  return std::nullopt;
}

Label fetch_words(model::Offset offset) {
  return Label("Fetch from offset {}", offset_text(offset)).in(Layer::fetches);
}

Label vote_request_words(model::LeaderEpoch epoch, model::Offset log_end, bool is_pre_vote) {
  const Label question =
      is_pre_vote
          ? Label("Would you vote for me?")
          : Label("Vote for me in {}?", quorum_epoch_label(epoch)).in(Layer::controller_epochs, Label("Vote for me?"));
  return Label("{} My log ends at {}", question, offset_text(log_end));
}

}  // namespace reports::scene
