// What a run cost those who use the cluster: how long nobody controlled it, nobody led a partition, no write was
// acknowledged; what was lost, and how many messages it took. For comparing runs, not for judging one.
// The figures are those of Outcome, made dense.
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
  Harms harms{};
  std::vector<std::string> broken{};  // the names of the broken invariants, including the user's; a median has none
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

Tally run_tallied(const Plan& plan);
// Many seeds on `jobs` threads, in the order of the seeds.
std::vector<Tally> run_tallied(const Plan& plan, std::uint64_t first, std::uint64_t last, int jobs);

// Of each figure by itself the median, of an even number of runs the lower of the two in the middle. Not empty.
Tally median_of(const std::vector<Tally>& tallies);

}  // namespace sim
