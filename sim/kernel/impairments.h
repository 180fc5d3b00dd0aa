// What is wrong with each process, machine and link, and which fault caused it. The kernel reads this from its own
// state and publishes every change. No other code may work it out from the list of faults.
#pragma once

#include <compare>
#include <cstdint>
#include <set>
#include <vector>

#include "model/ids.h"
#include "sim/kernel/plan.h"

namespace sim {

struct Impairment {
  enum class Kind : std::uint8_t {
    not_started,  // the first start of the process is still to come
    down,
    stopping,  // the process is shutting down
    paused,
    no_power,
    empty_disk,  // from a wipe until the next start
    slow_disk,
    skewed_clock,
    session_expired,  // ends at the moment when it begins
    cut,
    delayed,
    lossy,
    reset,  // ends at the moment when it begins
    failed_disk,
    hung_disk,
    recovering,  // a broker recovers its logs
    stalled,     // a consumer's application does not poll
  };
  model::NodeId node{};
  model::NodeId peer = model::kNoNode;  // for a link, the receiver of the packets that `node` sends
  Kind kind{};
  std::uint32_t fault = 0;  // AppliedFault::number, or 0 if no fault caused the impairment

  bool is_of_link() const { return peer != model::kNoNode; }
  bool touches(model::NodeId one) const { return node == one || (is_of_link() && peer == one); }
  // Whether it affects one of the two nodes or their link. TCP needs both directions of a link.
  bool separates(model::NodeId a, model::NodeId b) const {
    return is_of_link() ? touches(a) && touches(b) && a != b : node == a || node == b;
  }
  auto operator<=>(const Impairment&) const = default;
};

struct ImpairmentChange {
  Time at;
  Impairment what;
  bool begins = false;
  std::uint32_t by = 0;  // the number of the fault that made the change, or 0
};

// The impairments at one moment: the sum of the changes so far.
class Impairments {
 public:
  explicit Impairments(std::size_t nodes) : cuts_(nodes) {}

  void apply(const ImpairmentChange& change);

  const std::set<Impairment>& all() const { return all_; }
  bool has(model::NodeId node, Impairment::Kind kind, model::NodeId peer = model::kNoNode) const;
  // The process exists. This is false for kNoNode.
  bool lives(model::NodeId node) const;
  bool acts(model::NodeId node) const { return lives(node) && !has(node, Impairment::Kind::paused); }
  // A link of the node is cut in at least one direction: any link, or the link to `other`.
  bool is_cut_off(model::NodeId node) const { return cuts_[static_cast<std::size_t>(node)] > 0; }
  bool is_cut_off(model::NodeId node, model::NodeId other) const;

 private:
  std::set<Impairment> all_;
  std::vector<std::int32_t> cuts_;  // by NodeId
};

}  // namespace sim
