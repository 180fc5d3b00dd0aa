// The figures of one run that only `compare` shows: acknowledged records, messages and events.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/kernel/observer.h"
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
  std::int64_t acknowledged = 0;                        // records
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
Tally tally_of(const Outcome& outcome);

// Of each figure by itself the median, of an even number of runs the lower of the two in the middle. Not empty.
Tally median_of(const std::vector<Tally>& tallies);

}  // namespace sim
