// Notes the moments of a run at which another fault might matter. Each is a fact: one step of the protocol is done, and
// the next is not.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/kernel/observer.h"

namespace sim {

inline constexpr std::size_t kFeatures = 4'096;

struct Opening {
  Time at;
  model::NodeId node{};  // whom the fact is about, or who told it
  std::optional<model::PartitionId> partition;
  // Below kFeatures: the kind of the fact, with its error, role or size of the ISR. A search counts how often it has
  // seen each.
  std::uint16_t feature = 0;
};

class Scout final : public Observer {
 public:
  void on_fact(Time at, model::NodeId node, const model::Fact& fact) override;
  void on_fault(const AppliedFault& applied) override;

  std::vector<Opening> openings;       // the first few of each feature, from second 0 on
  std::size_t smallest_isr = 1'000;    // of a partition with a leader: how few copies a committed record had
  std::optional<Opening> single_copy;  // the first answer to acks=all from a leader that was alone in its ISR

 private:
  void add(Opening opening, std::size_t kind, std::size_t detail);

  std::vector<std::uint8_t> seen_ = std::vector<std::uint8_t>(kFeatures);
};

}  // namespace sim
