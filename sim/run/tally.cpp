#include "sim/run/tally.h"

#include <algorithm>
#include <string_view>

#include "model/base/ensure.h"
#include "sim/run/run.h"

namespace sim {

std::string_view name_of(MessageGroup group) {
  switch (group) {
    case MessageGroup::replication:
      return "replication";
    case MessageGroup::controller:
      return "controller";
    case MessageGroup::metadata:
      return "metadata";
    case MessageGroup::clients:
      return "clients";
  }
  return "";
}

MessageGroup group_of(model::ChannelKind kind) {
  switch (kind) {
    case model::ChannelKind::zookeeper:
    case model::ChannelKind::quorum:
      return MessageGroup::metadata;
    case model::ChannelKind::control:
    case model::ChannelKind::alter_partition:
    case model::ChannelKind::controlled_shutdown:
    case model::ChannelKind::broker_lifecycle:
      return MessageGroup::controller;
    case model::ChannelKind::fetch:
      return MessageGroup::replication;
    case model::ChannelKind::client:
      return MessageGroup::clients;
  }
  return MessageGroup::clients;
}

void MessageCounter::on_event(const EventView& event) {
  if (event.kind != EventKind::message || event.at < Time{0}) return;
  ++messages_[static_cast<std::size_t>(group_of(event.via.kind))];
}

// --- runs ----------------------------------------------------------------------------------------

Tally tally_of(const Outcome& outcome) {
  ENSURE(outcome.impact.imbalances.empty());
  Tally tally;
  for (const ProducerFigures& producer : outcome.impact.producers) tally.acknowledged += producer.acknowledged;
  tally.events = outcome.events;
  return tally;
}

namespace {

template <typename Figure>
auto median(const std::vector<Tally>& tallies, Figure figure) {
  std::vector<decltype(figure(tallies.front()))> values;
  for (const Tally& tally : tallies) values.push_back(figure(tally));
  const auto middle = values.begin() + static_cast<std::ptrdiff_t>((values.size() - 1) / 2);
  std::nth_element(values.begin(), middle, values.end());
  return *middle;
}

}  // namespace

Tally median_of(const std::vector<Tally>& tallies) {
  ENSURE(!tallies.empty());
  Tally middle;
  middle.acknowledged = median(tallies, [](const Tally& tally) { return tally.acknowledged; });
  for (std::size_t i = 0; i < kMessageGroups; ++i)
    middle.messages[i] = median(tallies, [i](const Tally& tally) { return tally.messages[i]; });
  middle.events = median(tallies, [](const Tally& tally) { return tally.events; });
  return middle;
}

}  // namespace sim
