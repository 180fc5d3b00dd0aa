#include "sim/search/election_window.h"

#include <algorithm>
#include <set>

#include "model/invariants/invariant.h"
#include "sim/kernel/world.h"
#include "sim/search/failures.h"

namespace sim {
namespace {

constexpr model::Duration kComebackMost = model::seconds(3);

class ElectionWatch final : public Observer {
 public:
  explicit ElectionWatch(const Plan& plan)
      : plan_(plan), session_(pace_of(plan.config).session), leaders_(plan.config.partitions.size(), model::kNoNode) {}

  void on_fault(const AppliedFault& applied) override {
    if (plan_.faults[applied.row].is_old_topic) return;
    if (!first_fault_) first_fault_ = applied.at;
    last_fault_ = applied.at;
    // A node that comes back later also learns who leads, but that is its recovery and no longer the election.
    learns_until_ = std::min(learns_until_, applied.at);
  }

  void on_fact(Time at, model::NodeId /*node*/, const model::Fact& fact) override {
    using namespace model;
    constexpr FactSet kElections = facts_of<ControllerElected, LeaderChange>();
    constexpr FactSet kLearning =
        facts_of<BelievesController, ControllerRaceLost, QuorumRoleChanged, BecameLeader, BecameFollower, Truncated>();
    bool is_election = contains(kElections, fact.index());
    elects_controller_ |= is_election && first_fault_;
    if (const auto* changed = std::get_if<PartitionStateChanged>(&fact)) {
      NodeId& leader = leaders_[index(changed->partition)];
      is_election = changed->state.leader != kNoNode && changed->state.leader != leader;
      leader = changed->state.leader;
      if (is_election && first_fault_) partitions_.insert(changed->partition);
    }
    if (is_election && first_fault_) learns_until_ = at + session_;
    if (at < learns_until_ && (is_election || contains(kLearning, fact.index()))) learned_ = at;
    if (first_fault_ && contains(kLearning | facts_of<ControllerResigned>(), fact.index()) &&
        at < last_fault_ + kComebackMost)
      returned_ = at;
  }

  std::optional<ElectionWindow> window() const {
    if (!first_fault_ || !learned_) return std::nullopt;
    ElectionWindow window{*first_fault_,
                          std::min(*learned_ + kAfterElection, plan_.until - model::microseconds(1)),
                          last_fault_,
                          elects_controller_,
                          {partitions_.begin(), partitions_.end()}};
    if (last_fault_ > window.to && returned_ >= last_fault_)
      window.comeback = {last_fault_, std::min(returned_ + kAfterElection, plan_.until - model::microseconds(1))};
    return window;
  }

 private:
  const Plan& plan_;
  model::Duration session_;
  std::vector<model::NodeId> leaders_;  // by PartitionId
  std::optional<Time> first_fault_, learned_;
  Time last_fault_, returned_, learns_until_{INT64_MIN};
  bool elects_controller_ = false;
  std::set<model::PartitionId> partitions_;
};

}  // namespace

std::optional<ElectionWindow> election_window(const Plan& plan) {
  ElectionWatch watch(plan);
  World(plan, &watch).run();
  return watch.window();
}

}  // namespace sim
