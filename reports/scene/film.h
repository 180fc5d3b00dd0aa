// Stores the views of all moments as JSON. Most of a picture stays the same from one moment to the next, so each
// distinct part is stored once, and a track lists only the moments at which it shows another part.
#pragma once

#include <cstdint>
#include <vector>

#include "reports/scene/views.h"
#include "reports/state/page_columns.h"
#include "reports/text/json_writer.h"

namespace reports::scene {

class Film {
 public:
  Film(std::size_t nodes, std::size_t boards) : servers_(nodes), brokers_(nodes), boards_(boards) {}

  // Moments come in ascending order.
  void put(std::size_t moment, const FrameView& frame);
  void put(std::size_t moment, std::size_t node, const ServerView& server);
  void put(std::size_t moment, std::size_t board, const BoardView& view);
  void put(std::size_t moment, std::size_t node, const BrokerView& broker);
  void put(std::size_t moment, const ClusterView& cluster);

  // Writes the members "parts", "frames", "cluster", "servers", "brokers" and "boards".
  void write(JsonWriter& json) const;

 private:
  using Track = std::vector<std::int64_t>;  // pairs of a moment and a part

  TextTable parts_;
  Track frames_, cluster_;
  std::vector<Track> servers_, brokers_, boards_;
};

}  // namespace reports::scene
