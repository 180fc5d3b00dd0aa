// The board of one partition: a row for each replica, with the clients that use it.
#pragma once

#include <map>
#include <vector>

#include "reports/scene/log_copy.h"
#include "reports/scene/sight.h"
#include "reports/scene/views.h"
#include "sim/kernel/loss_cause.h"

namespace reports::scene {

class PartitionBoard {
 public:
  PartitionBoard(const model::ClusterConfig& config, model::PartitionId partition);

  // Takes a fact about this partition, or about its topic, right after the step that told it.
  void on_fact(const sim::World& world, model::NodeId node, const model::Fact& fact);
  void count_loss(sim::LossCause cause, std::int64_t records) { losses_[cause] += records; }
  // Takes a batch that has reached the broker, before the facts of that step.
  void on_produce(model::NodeId broker, const model::Batch& batch);
  // `told` is shown instead of the partition's stored state, unless it is null.
  BoardView view(const Sight& sight, const std::vector<ServerView>& servers, const model::PartitionState* told);
  // A sentence about a fact that moves a record or changes a role.
  std::string says(const Sight& sight, model::NodeId node, const model::Fact& fact);
  // Whether the fact moves a record of "also_at".
  bool moves_extra_record(const Sight& sight, model::NodeId node, const model::Fact& fact);
  // A sentence about the epoch that a follower has just truncated. It is empty unless the leader's log lacks that epoch
  // and has records of an earlier epoch in its place, which is the case that KIP-279 repairs.
  std::string repair_words(const Sight& sight, model::NodeId follower, const model::Truncated& truncated);

 private:
  struct Replica {
    model::NodeId node{};
    LogCopy log;
  };
  struct Tally {
    std::int64_t done = 0, failed = 0, lost = 0;  // done: acknowledged or read
    model::Offset read_until = model::kUnknownOffset;
  };

  LogCopy& log_of(model::NodeId broker);
  std::string records_at(const Sight& sight, model::NodeId broker, model::Offset from, model::Offset count);
  void on_client_fact(model::NodeId node, const model::Fact& fact);
  Label membership(const Sight& sight, model::NodeId broker, const model::PartitionState& stored) const;
  void add_role(const Sight& sight, const ServerView& server, const model::PartitionState& stored, RowView& row) const;
  model::NodeId leader_known_to(const Sight& sight, model::NodeId producer) const;
  bool gets_unanswered_writes(const Sight& sight, model::NodeId broker) const;
  void add_producers(const Sight& sight, model::NodeId leader, BoardView& board);
  std::vector<model::Offset> add_readers(const Sight& sight, const std::vector<ServerView>& processes,
                                         model::NodeId leader, BoardView& board, std::size_t row);
  void add_words(const Sight& sight, const model::PartitionState* stored, BoardView& board);
  bool is_acknowledged_by_all(model::NodeId broker, model::Offset offset);
  void mark_unreadable(const Sight& sight, BoardView& board);
  std::string leading_words(const Sight& sight, model::NodeId leader, const model::BecameLeader& leads);
  std::string commit_words(const Sight& sight, model::NodeId leader, const model::HighWatermarkMoved& moved);
  std::string read_words(const Sight& sight, model::NodeId reader, const model::RecordsConsumed& read) const;

  const model::ClusterConfig& config_;
  model::PartitionId partition_;
  std::vector<Replica> replicas_;  // in the order of their first assignment, so that rows keep their places
  std::vector<model::NodeId> producers_, readers_;  // the first few, and all members of groups
  std::map<model::NodeId, Tally> tallies_;
  std::map<sim::LossCause, std::int64_t> losses_;
  std::map<std::string, model::Offset> commits_;  // of the first few groups
  RecordFates fates_;
  std::int64_t repeated_ = 0;  // records that reached a broker whose log had them already
  model::Replicas adding_, removing_, eligible_;
  std::int32_t min_insync_replicas_ = 1;
};

}  // namespace reports::scene
