// Records on their way. A transfer takes its size over the bandwidth, and the transfers that use a network card or a
// disk at once share it evenly, as TCP connections do. A transfer ends when the slowest of them has carried it.
//
// No event counts bytes. A transfer is looked at when it would end if no other one began. If one has, it gets a later
// time.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <vector>

#include "model/message.h"
#include "sim/kernel/observer.h"
#include "sim/kernel/plan.h"

namespace sim {

// One direction of a network card, or a disk (generalized processor sharing: Parekh, Gallager 1993).
class SharedRate {
 public:
  __extension__ using Mark = __int128;  // millionths of a byte, so that a microsecond carries a whole number of them
  explicit SharedRate(std::int64_t bytes_a_second) : rate_(bytes_a_second) {}  // 0: no limit

  // Returns the mark at which the transfer ends.
  Mark begin(std::int64_t now_us, std::int64_t bytes);
  // How long it still takes, unless another one begins.
  std::int64_t left_us(std::int64_t now_us, Mark mark);
  // For how long it has carried bytes so far.
  std::int64_t busy_us(std::int64_t now_us) const;

 private:
  void advance(std::int64_t now_us);

  std::int64_t rate_;
  std::int64_t now_us_ = 0;
  Mark carried_ = 0;         // for all transfers together
  Mark served_ = 0;          // what a transfer would have had that had always been there
  std::vector<Mark> marks_;  // of those that have not ended, descending
};

class Transfers {
 public:
  explicit Transfers(const Plan& plan);  // which outlives it, and has bandwidths

  // How long the records of a packet still take. The first call begins the transfer, and the answer 0 ends it. Only
  // records count: other messages are small, and pass them.
  std::int64_t left_us(std::int64_t now_us, std::uint32_t packet, model::NodeId from, model::NodeId to,
                       const model::Body& body);
  void forget(std::uint32_t packet) { running_.erase(packet); }
  BusyTimes busy_times(std::int64_t now_us, model::NodeId node) const;

 private:
  struct Machine {
    SharedRate out, in, disk;
  };
  const model::ClusterConfig& config_;
  std::vector<Machine> machines_;                                     // by NodeId
  std::map<std::uint32_t, std::array<SharedRate::Mark, 4>> running_;  // by packet: disk, out, in, disk
};

}  // namespace sim
