// What a sound cluster looks like. The audit's fixes and the proposals of `why` take their values from these rules.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"

namespace model {
struct Profile;
}

namespace remedies {

inline constexpr std::size_t kUsualCopies = 3;  // of replicas, racks and controllers
inline constexpr std::int64_t kHeartbeatsInSession = 3;

std::int32_t fewest_replicas(const model::TopicConfig& topic);
// Returns at least 2, and leaves one replica to spare. A topic with fewer than three replicas cannot have both, and
// `prefers_writes` then chooses the spare replica.
std::int32_t better_min_insync_replicas(const model::TopicConfig& topic, bool prefers_writes);
std::int32_t better_quorum_size(std::int32_t voters);
const model::Profile& newest_release_in_mode(const sim::Plan& plan);
// Returns the milliseconds below which one late heartbeat would end a session, or 0 if the key has no heartbeats.
std::int64_t shortest_session_ms(std::string_view key, const model::ClusterConfig& config);

// Chooses better replicas for one partition after another, and counts the replicas of each broker.
class Balancer {
 public:
  explicit Balancer(const sim::Plan& plan);
  // Returns three replicas in as many racks as possible, or more if that lets writes survive a rack. Replicas stay
  // where they are if they can, and a new one goes to the running broker with the fewest replicas.
  model::Replicas better(const model::Replicas& old, std::int32_t min_insync_replicas);
  std::int64_t load_of(model::NodeId broker) const { return static_cast<std::int64_t>(load_[number_of(broker)]); }
  std::ptrdiff_t most_in_one_rack(const model::Replicas& replicas) const;

 private:
  static std::size_t number_of(model::NodeId broker) { return static_cast<std::size_t>(broker); }
  model::Replicas choose(const model::Replicas& old, std::size_t wanted) const;
  std::ptrdiff_t in_rack_of(model::NodeId broker, const model::Replicas& replicas) const;

  std::vector<std::size_t> load_, rack_;  // by NodeId
  std::vector<model::NodeId> running_;
};

}  // namespace remedies
