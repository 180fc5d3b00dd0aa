// Grows or shrinks a cluster whose servers, racks and replicas are listed, and moves as little as possible. Scenarios
// and the files of real clusters share these rules. All ids are Kafka's.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace scenarios {

using ServerIds = std::vector<std::int32_t>;

inline constexpr std::int32_t kRackLetters = 26;

struct Rack {
  std::string name;
  ServerIds brokers{}, controllers{};  // the controllers are dedicated ones
};
using RackRole = ServerIds Rack::*;

// Adds ids after the last of `ids` until there are `count`, and skips those that are `taken`. `ids` ascend before and
// after the call. Returns the added ids.
ServerIds continue_ids(std::size_t count, const ServerIds& taken, ServerIds& ids);

// Removes the highest ids, or continues them. If the role has racks, each new server goes to the emptiest of them.
void resize_servers(std::size_t count, const ServerIds& taken, RackRole role, ServerIds& ids, std::vector<Rack>& racks);

// Changes the number of racks that hold brokers. New racks get the names a, b, c, ... The given servers then move until
// those racks are equally full. Racks without brokers stay as they are.
void resize_racks(std::size_t count, const ServerIds& brokers, const ServerIds& controllers, std::vector<Rack>& racks);

// `homes` has the rack of each server. A server moves to the emptiest of `racks` if its own is fuller by two, or is
// none of them.
void spread_evenly(const std::vector<std::string>& racks, std::vector<std::string>& homes);

// Changes the number of replicas of one partition after another.
class ReplicaResizer {
 public:
  ReplicaResizer(const ServerIds& brokers, const ServerIds& down, const std::vector<Rack>& racks);
  // Call this function for every partition of the cluster first.
  void count(const ServerIds& replicas);
  // Keeps the first replicas. A new one goes to a running broker, in the rack with the fewest replicas of the
  // partition, and there to the broker with the fewest replicas. It joins the ISR, unless the ISR is empty. Kafka's
  // internal topics only grow. `wanted` does not exceed the number of brokers.
  void resize(const std::string& topic, std::size_t wanted, ServerIds& replicas, ServerIds& isr);

 private:
  struct Broker {
    bool is_down = false;
    std::string rack{};
    std::int64_t replicas = 0;
  };
  std::map<std::int32_t, Broker> brokers_;
};

}  // namespace scenarios
