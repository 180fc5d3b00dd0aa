// The steps with which an operator applies a fix. A simulation may use assumed values, but a command must not. The code
// that writes commands therefore takes ConfirmedSteps, which only a procedure without assumed values can make.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace sim {

// `kafka_default`: a file that would have the value was read, and does not set it.
enum class Origin : std::uint8_t { assumed, kafka_default, read };

// The values that a step can depend on.
enum class NeededInput : std::uint8_t { placement, default_min_insync_replicas, topics, release };

struct Reassignment {
  std::string topic;
  std::int32_t partition = 0;
  std::vector<std::int32_t> replicas;  // Kafka's ids
  std::vector<std::int32_t> before{};
  bool operator==(const Reassignment&) const = default;
};

inline constexpr std::int64_t kFixThrottle = 50'000'000;  // bytes per second; 40 % of a link with 1 Gbit/s

struct FixStep {
  enum class Kind : std::uint8_t {  // in the order of their use
    await_leaders,
    await_other_moves,
    await_replicas,
    pin_min_isr,  // writes the value that is in force because the topic has so few replicas
    reassign,
    await_moves,  // this also removes every broker's throttle, and those of the moved topics
    restore_throttle,
    configure_topic,
    upgrade,
    set_default_min_isr,
    enable_eligible_replicas,
  };
  Kind kind{};
  std::string topic{};
  std::map<std::string, std::string> configs{};
  std::vector<Reassignment> moves{};
  std::int64_t throttle = kFixThrottle;
  std::int32_t broker = 0;  // Kafka's id, for a throttle without a topic
  bool operator==(const FixStep&) const = default;
};

class ConfirmedSteps {
 public:
  std::span<const FixStep> steps() const { return steps_; }

 private:
  friend class Procedure;
  explicit ConfirmedSteps(std::span<const FixStep> steps) : steps_(steps) {}
  std::span<const FixStep> steps_;
};

class Procedure {
 public:
  using Basis = std::vector<std::pair<NeededInput, Origin>>;

  // `basis` has the origin of every value from which the step was computed.
  void add(FixStep step, const Basis& basis) {
    steps_.push_back(std::move(step));
    for (const auto& [input, origin] : basis) {
      if (origin == Origin::assumed) needs_.insert(input);
    }
  }
  bool is_empty() const { return steps_.empty(); }
  const std::set<NeededInput>& needs() const { return needs_; }
  // Returns a view of all steps, or of none. A part can do harm: min.insync.replicas=2 without the reassignment stops
  // the writes to a topic with one replica.
  ConfirmedSteps confirmed() const { return ConfirmedSteps({steps_.data(), needs_.empty() ? steps_.size() : 0}); }
  bool operator==(const Procedure&) const = default;

 private:
  std::vector<FixStep> steps_;
  std::set<NeededInput> needs_;
};

}  // namespace sim
