#include "sim/run/story_facts.h"

#include <algorithm>
#include <utility>

namespace sim {
namespace {

// Facts that have no line in any story, unless they are milestones.
bool is_never_told(const model::Fact& fact) {
  return std::holds_alternative<model::RecordsAppended>(fact) || std::holds_alternative<model::AcksAllAnswered>(fact) ||
         std::holds_alternative<model::OffsetCommitted>(fact) || std::holds_alternative<model::CommitStored>(fact) ||
         std::holds_alternative<model::ControlRequestApplied>(fact) ||
         std::holds_alternative<model::MetadataAppended>(fact) ||
         std::holds_alternative<model::MetadataHighWatermarkMoved>(fact);
}

}  // namespace

StoryFacts::StoryFacts(const Plan& plan)
    : plan_(plan),
      milestones_(plan.config),
      clients_(plan.config.node_count()),
      committed_(plan.config.partitions.size()),
      highest_(plan.config.partitions.size(), -1) {}

// The usual time between two records: the application may make them slowly.
model::Duration StoryFacts::usual(model::NodeId client) const {
  const bool is_producer = plan_.config.is_producer(client);
  return is_producer ? std::max(kSilenceTold, plan_.config.producer(client).interval * 2) : kSilenceTold;
}

template <typename Records>
void StoryFacts::take_records(const RecordedFact& told, bool is_due, std::vector<RecordedFact>& facts) {
  Client& client = clients_[static_cast<std::size_t>(told.node)];
  const bool is_first = !std::exchange(client.has_told, true);
  const bool is_after_silence = client.heard && told.at - *client.heard > usual(told.node);
  client.heard = told.at;
  if (!is_first && !is_after_silence && !is_due) {
    client.last = told;
    return;
  }
  if (client.last) {
    std::get<Records>(client.last->fact).count = 0;
    facts.push_back(*std::exchange(client.last, std::nullopt));
  }
  facts.push_back(told);
}

void StoryFacts::take(const RecordedFact& told, std::vector<RecordedFact>& facts) {
  const bool is_milestone = milestones_.take(told);
  if (is_never_told(told.fact) && !is_milestone) return;
  if (const auto* moved = std::get_if<model::HighWatermarkMoved>(&told.fact)) {
    const std::size_t partition = model::index(moved->partition);
    if (!moved->as_leader || moved->to <= highest_[partition]) return;
    highest_[partition] = moved->to;
    committed_[partition] = told;
    return;
  }
  if (std::holds_alternative<model::RecordsAcknowledged>(told.fact))
    return take_records<model::RecordsAcknowledged>(told, false, facts);
  if (const auto* consumed = std::get_if<model::RecordsConsumed>(&told.fact)) {
    std::vector<bool>& asks = clients_[static_cast<std::size_t>(told.node)].asks;
    const std::size_t partition = model::index(consumed->partition);
    const bool is_due = partition < asks.size() && asks[partition];
    if (is_due) asks[partition] = false;
    return take_records<model::RecordsConsumed>(told, is_due || is_milestone, facts);
  }
  const auto* cut = std::get_if<model::Truncated>(&told.fact);
  const auto* follows = std::get_if<model::BecameFollower>(&told.fact);
  const auto keep_committed = [&](model::PartitionId partition) {
    std::optional<RecordedFact>& committed = committed_[model::index(partition)];
    if (committed) facts.push_back(*std::exchange(committed, std::nullopt));
  };
  if (cut != nullptr || follows != nullptr) {
    keep_committed(cut != nullptr ? cut->partition : follows->partition);
  } else if (const auto* from = std::get_if<model::FetchesFrom>(&told.fact)) {
    keep_committed(from->partition);
    std::vector<bool>& asks = clients_[static_cast<std::size_t>(told.node)].asks;
    asks.resize(plan_.config.partitions.size(), false);
    asks[model::index(from->partition)] = true;
  } else if (std::holds_alternative<model::ProducerStarted>(told.fact)) {
    Client& producer = clients_[static_cast<std::size_t>(told.node)];
    producer.heard = told.at;
    producer.last.reset();
  }
  facts.push_back(told);
}

}  // namespace sim
