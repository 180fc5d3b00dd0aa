// The board of the metadata quorum: a row for each controller, with its role, its vote and its metadata log.
#pragma once

#include <map>
#include <vector>

#include "reports/scene/log_copy.h"
#include "reports/scene/servers.h"

namespace reports::scene {

class QuorumBoard {
 public:
  explicit QuorumBoard(const model::ClusterConfig& config);

  // Takes a fact about the quorum, right after the step that told it.
  void on_fact(const sim::World& world, model::NodeId node, const model::Fact& fact);
  BoardView view(const Sight& sight, const std::vector<ServerView>& servers);

 private:
  std::map<model::NodeId, LogCopy> logs_;
};

// A sentence about a fact that moves a metadata record or a vote.
std::string quorum_says(const Sight& sight, model::NodeId node, const model::Fact& fact);

}  // namespace reports::scene
