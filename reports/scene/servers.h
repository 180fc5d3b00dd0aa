// What the picture says about each server apart from its logs: its process, its session and its office as controller.
#pragma once

#include <vector>

#include "reports/scene/sight.h"
#include "reports/scene/views.h"

namespace reports::scene {

// A larger cluster is drawn as tiles, and only its urgent sessions have rings.
inline constexpr std::size_t kBrokersWithoutTilesMax = 9;

// What the facts have said about the servers so far.
struct ServerPast {
  struct Life {
    bool has_started = false;
    Label ending = Label("down");  // how its last process ended
    Label session_ending = Label("not registered");
    // A member's partitions, and the generation that assigned them. They outlast a crash of the member.
    std::vector<model::PartitionId> owned;
    std::int32_t generation = 0;
  };
  std::vector<Life> lives;       // by NodeId
  model::LeaderEpoch epoch = 0;  // of the latest controller, or of the latest leader of the quorum

  const Life& of(model::NodeId node) const { return lives[static_cast<std::size_t>(node)]; }
  void on_start(model::NodeId node);
  void on_fact(model::NodeId node, const model::Fact& fact);
};

// By NodeId. The view of a client tells only the state of its process, and its place in a group.
std::vector<ServerView> server_views(const Sight& sight, const ServerPast& past);

// Returns false if the server is awake. Otherwise the row gets the look and the role of a paused or dead process.
bool show_stopped(const ServerView& server, RowView& row);

// The last board of ZooKeeper mode, which shows brokers without logs.
BoardView brokers_board(const Sight& sight, const std::vector<ServerView>& servers);

}  // namespace reports::scene
