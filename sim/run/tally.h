// The figures of one run that only `compare` shows: outages by partition, silences by producer, and messages.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/kernel/observer.h"
#include "sim/kernel/plan.h"
#include "sim/run/impact/impact.h"
#include "sim/run/outages.h"
#include "sim/run/run.h"

namespace sim {

// By the connection that they come on.
enum class MessageGroup : std::uint8_t {
  replication,  // between followers and leaders
  controller,   // between the controller and brokers: orders, ISR changes, shutdowns, registrations, heartbeats
  metadata,     // ZooKeeper's, or the metadata quorum's
  clients,
};
inline constexpr std::size_t kMessageGroups = 4;
std::string_view name_of(MessageGroup group);
MessageGroup group_of(model::ChannelKind kind);

struct Tally {
  Outage controller;                                    // without one
  std::vector<Outage> partitions;                       // by PartitionId: without a leader
  std::vector<Outage> below_min_isr;                    // by PartitionId
  std::vector<model::Duration> silences;                // by producer: ProducerFigures::silence
  std::int64_t acknowledged = 0;                        // records
  std::int64_t failed = 0;                              // given up by their producers
  std::int64_t lost = 0;                                // of those acknowledged, by design or not
  std::array<std::int64_t, kMessageGroups> messages{};  // that arrived
  std::uint64_t events = 0;
  bool operator==(const Tally&) const = default;
};

// Counts the messages of a run.
class MessageCounter final : public Observer {
 public:
  bool wants_events() const override { return true; }
  void on_event(const EventView& event) override;
  const std::array<std::int64_t, kMessageGroups>& messages() const { return messages_; }

 private:
  std::array<std::int64_t, kMessageGroups> messages_{};
};

// What an outcome with figures says, but for the messages.
Tally tally_of(const Plan& plan, const Outcome& outcome);

// Of each figure by itself the median, of an even number of runs the lower of the two in the middle. Not empty.
Tally median_of(const std::vector<Tally>& tallies);

}  // namespace sim
