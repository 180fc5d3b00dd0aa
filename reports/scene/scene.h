// The picture of the cluster at each moment of a run. The scene observes a second run of the plan, stops it at each
// moment and describes what there is to see. Between two moments it only keeps its copies of the logs up to date.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <vector>

#include "reports/scene/cluster_board.h"
#include "reports/scene/film.h"
#include "reports/scene/moments.h"
#include "reports/scene/partition_board.h"
#include "reports/scene/quorum_board.h"

namespace reports::scene {

class Scene final : public sim::Observer {
 public:
  // The plan, the run and its lines outlive the scene. `focus` is as for Boards, and `times` as for choose_moments.
  Scene(const sim::Plan& plan, const sim::CausalRun& run, const std::vector<Line>& lines,
        std::vector<model::PartitionId> focus, const std::vector<sim::Time>& times);

  // Runs a new world of the plan to its end. The world's observer must pass everything on to this scene.
  void record(sim::World& world, const sim::Figures& figures);

  bool wants_events() const override { return true; }
  bool wants_impairments() const override { return true; }
  void on_impairments(std::span<const sim::ImpairmentChange> changes) override;
  void on_start(sim::Time, model::NodeId node) override { past_.on_start(node); }
  void on_event(const sim::EventView& event) override;
  void on_fact(sim::Time at, model::NodeId node, const model::Fact& fact) override;
  void on_fault(const sim::AppliedFault& applied) override;

  const std::vector<Moment>& moments() const { return moments_; }
  std::size_t key() const { return key_moment(plan_, run_.outcome, lines_, moments_); }
  // Writes one object, as reports/page/src/picture/scene.ts describes it.
  void write(JsonWriter& json) const;

 private:
  struct RefusedWrite {
    model::NodeId producer{}, broker{};
    Label records = {};  // "record C"
  };
  struct CountChange {
    sim::Time at;
    std::size_t moment = 0;                // the first one that shows the change
    std::array<std::int64_t, 3> counts{};  // leaderless, under-replicated, below min.insync.replicas
  };

  void name_new_records();
  void count_partitions(const sim::Figures& figures, std::size_t moment);
  void weigh(const Sight& sight, Moment& moment);
  void take_findings(const Moment& moment);
  const model::PartitionState* state_told_by(const Moment& moment) const;
  void show_fencing_told_by(const Moment& moment, std::vector<ServerView>& servers) const;
  BoardView take_boards(const Sight& sight, std::size_t moment);
  void explain_repair(const Sight& sight, Moment& moment);
  void take_picture(std::size_t index);
  std::string says(const Sight& sight, const Moment& moment, const BoardView& subject, const ClusterView& cluster);
  ClusterView take_cluster(const Sight& sight, std::size_t index, const BoardView& subject);
  void add_explaining_lines(const Moment& moment, ClusterView& cluster);

  const sim::Plan& plan_;
  const sim::CausalRun& run_;
  const std::vector<Line>& lines_;
  Boards boards_;
  std::vector<Moment> moments_;
  std::vector<std::optional<MessageView>> causes_;        // by moment: the message that brought it about
  std::vector<std::size_t> findings_;                     // the facts of the first run that its judge added
  std::map<std::uint64_t, RefusedWrite> refused_writes_;  // by Moment::refused_write
  const sim::World* world_ = nullptr;
  std::optional<RecordNames> records_;   // while there is a world
  std::optional<model::NodeId> writer_;  // a producer whose step may have sent records that have no name yet
  std::size_t steps_ = 0, next_cause_ = 0, next_finding_ = 0;
  sim::Impairments impairments_;
  std::optional<std::vector<LinkView>> links_;  // empty after a change of a link
  ServerPast past_;
  std::vector<ServerView> servers_;  // as the last picture has them
  std::vector<PartitionBoard> partitions_;
  std::vector<bool> is_outdated_;  // by partition
  QuorumBoard quorum_;
  ClusterBoard cluster_;
  std::vector<BrokerView> brokers_;                    // as the last picture has them
  std::map<std::uint32_t, std::int64_t> fault_lines_;  // so far, by the number of the fault
  std::map<std::size_t, std::int64_t> state_lines_;    // by board: the last line that changed its leader or its ISR
  std::optional<std::int64_t> controller_line_;
  std::vector<CountChange> count_changes_{CountChange{}};
  FrameView frame_;
  Film film_;
};

}  // namespace reports::scene
