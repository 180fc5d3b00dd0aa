// Ranks the moments of a run by how well their picture shows the point of the run.
#include <algorithm>
#include <map>

#include "model/invariants/invariant.h"
#include "reports/scene/moments.h"

namespace reports::scene {
namespace {

constexpr int kWeightOfViolation = 1'002, kWeightOfRepair = 1'001, kWeightOfLoss = 1'000;
constexpr int kWeightOfPassingState = 105, kWeightOfRefusedWrite = 75, kWeightOfCatchingUp = 62, kWeightOfRoutine = 50;

// A rare outcome weighs more than the steps that every failover has.
class FactScale {
 public:
  int operator()(const model::RecordLost&) const { return kWeightOfLoss; }
  int operator()(const model::InvariantViolated&) const { return kWeightOfViolation; }
  int operator()(const model::RecordDuplicated&) const { return 72; }
  int operator()(const model::RecordReordered&) const { return 71; }
  int operator()(const model::QuorumFailed&) const { return 90; }
  int operator()(const model::StartFailed&) const { return 85; }
  int operator()(const model::Halted&) const { return 85; }
  int operator()(const model::ProducerFailed&) const { return 85; }
  int operator()(const model::MemberFailed&) const { return 85; }
  int operator()(const model::MemberRemoved&) const { return 82; }
  int operator()(const model::CommitChecked&) const { return 83; }
  int operator()(const model::CoordinatorLost&) const { return 70; }
  int operator()(const model::LogRecoveryStarted&) const { return 70; }
  int operator()(const model::LogRecovered&) const { return 60; }
  int operator()(const model::ConsumerFailed&) const { return 85; }
  int operator()(const model::PositionReset& f) const { return f.reason == model::ResetReason::no_position ? 5 : 80; }
  int operator()(const model::ControllerMoved&) const { return 94; }
  int operator()(const model::MetadataSnapshot& f) const { return f.loaded ? 78 : 5; }
  int operator()(const model::VoteAnswered& f) const {
    if (f.reason == model::VoteRefusal::shorter_log || f.reason == model::VoteRefusal::voted_for_another) return 54;
    return f.granted ? 15 : 48;
  }
  int operator()(const model::Truncated& f) const { return f.from > f.to ? 66 : 0; }
  int operator()(const model::MetadataTruncated&) const { return 68; }
  int operator()(const model::ElectionFailed&) const { return 66; }
  int operator()(const model::NotEnoughReplicas&) const { return 65; }
  int operator()(const model::RecordsFailed&) const { return 34; }
  int operator()(const model::LogLost&) const { return 61; }
  int operator()(const model::VotersChanged&) const { return 60; }
  int operator()(const model::ControllerRaceLost&) const { return 44; }
  int operator()(const model::ControllerElected&) const { return 50; }
  int operator()(const model::AssignmentChanged&) const { return 48; }
  int operator()(const model::IsrChangeRefused&) const { return 44; }
  int operator()(const model::IsrShrinkProposed&) const { return 42; }
  int operator()(const model::FetchesFrom&) const { return 35; }
  int operator()(const model::ReadReplicaPreferred&) const { return 15; }
  int operator()(const model::QuorumRoleChanged& f) const { return f.role == model::QuorumRole::leader ? 50 : 25; }
  int operator()(const model::RequestFenced& f) const {
    if (f.error == model::ErrorCode::stale_controller_epoch) return 94;
    return f.error == model::ErrorCode::stale_broker_epoch ? 64 : 28;
  }
  int operator()(const model::PartitionStateChanged& f) const {
    const auto before = states_.find(f.partition);
    if (before == states_.end()) return 32;
    if (f.state.leader != before->second.leader) return f.state.leader == model::kNoNode ? 56 : 60;
    return f.state.isr.size() < before->second.isr.size() ? 46 : 30;
  }
  int operator()(const auto&) const { return 15; }

  void note(const model::Fact& fact) {
    if (const auto* changed = std::get_if<model::PartitionStateChanged>(&fact)) {
      states_[changed->partition] = changed->state;
    }
  }

 private:
  std::map<model::PartitionId, model::PartitionState> states_;
};

// The author of a scenario names its point in the expectations.
bool is_named_by_expectation(const sim::Plan& plan, const sim::RecordedFact& told) {
  return std::any_of(plan.expectations.begin(), plan.expectations.end(), [&](const sim::Expectation& expected) {
    return expected.form == sim::Expectation::Form::fact && expected.from <= told.at && told.at <= expected.to &&
           sim::matches(expected.pattern, plan.config, told.node, told.fact);
  });
}

int weight_of(Drama drama) {
  switch (drama) {
    case Drama::none:
    case Drama::unreadable:
    case Drama::repaired:
      return 0;
    case Drama::retried:
      return 20;
    case Drama::stuck:
      return 80;
    case Drama::zombie:
      return 92;
    case Drama::wrong_log:
      return 70;
  }
  return 0;
}

// Such a state lasts, so the end of the run shows it best.
bool is_lasting(Drama drama) { return drama == Drama::wrong_log || drama == Drama::retried; }

// A fact that a fault waits for only sets the stage.
bool triggers_fault(const sim::Plan& plan, const sim::Outcome& outcome, const sim::RecordedFact& told) {
  return std::any_of(outcome.faults.begin(), outcome.faults.end(), [&](const sim::RecordedFault& one) {
    return one.applied.at == told.at && !one.applied.undo && plan.faults[one.applied.row].when;
  });
}

int weight_of(const sim::Plan& plan, const sim::Outcome& outcome, const FactScale& scale,
              const sim::RecordedFact& told) {
  using namespace model;
  // Nearly every scenario expects these facts, so expecting them says less about its point.
  constexpr FactSet kUsual =
      facts_of<PartitionStateChanged, BrokerChanged, ControllerElected, QuorumRoleChanged, ZkSessionClosed,
               TopicCreated, BrokerRegistered, Truncated, IsrShrinkProposed, FetchesFrom>();
  const int weight = std::visit(scale, told.fact);
  if (weight >= kWeightOfLoss || !is_named_by_expectation(plan, told) || triggers_fault(plan, outcome, told))
    return weight;
  return weight + (contains(kUsual, told.fact.index()) ? 15 : 35);
}

// Two states pass within moments and have no line of their own: the quorum commits beside a zombie, and a new leader
// hides acknowledged records. Many failovers have them, so they are the point only if the scenario expects their end.
bool shows_passing_state(const sim::Plan& plan, const sim::Outcome& outcome, const std::vector<Moment>& moments,
                         std::size_t index) {
  const Moment& moment = moments[index];
  if (!moment.fact) return false;
  const model::Fact& fact = outcome.facts[*moment.fact].fact;
  const bool is_told = moment.drama == Drama::zombie
                           ? std::holds_alternative<model::MetadataHighWatermarkMoved>(fact)
                           : moment.drama == Drama::unreadable && std::holds_alternative<model::BecameLeader>(fact);
  if (!is_told) return false;
  const auto end = std::find_if(moments.begin() + static_cast<std::ptrdiff_t>(index), moments.end(),
                                [&](const Moment& later) { return !later.is_aside && later.drama != moment.drama; });
  return end != moments.end() && end->fact && is_named_by_expectation(plan, outcome.facts[*end->fact]);
}

// How well a move shows a cluster at work. A read tells more than a write, and most if it depends on the racks.
int rank_of_move(const sim::Plan& plan, const sim::RecordedFact& told, model::NodeId leader) {
  if (const auto* read = std::get_if<model::RecordsConsumed>(&told.fact)) {
    if (leader != model::kNoNode && read->broker != leader) return 5;
    return plan.place_of(told.node) != plan.place_of(read->broker) ? 4 : 3;
  }
  if (const auto* moved = std::get_if<model::HighWatermarkMoved>(&told.fact)) return moved->as_leader ? 2 : 0;
  return std::holds_alternative<model::RecordsAppended>(told.fact) ? 1 : 0;
}

// The last of the best moves from `from` until before `to`, or else the last moment before `to`.
std::size_t busy_moment(const sim::Plan& plan, const sim::Outcome& outcome, const std::vector<Moment>& moments,
                        sim::Time from, sim::Time to) {
  std::size_t busy = 0;
  int best = 0;
  model::NodeId leader = model::kNoNode;
  for (std::size_t i = 0; i < moments.size() && moments[i].at < to; ++i) {
    int rank = 0;
    if (moments[i].fact) {
      const sim::RecordedFact& told = outcome.facts[*moments[i].fact];
      const auto* appended = std::get_if<model::RecordsAppended>(&told.fact);
      if (appended != nullptr && appended->as_leader) leader = told.node;
      if (told.at >= from) rank = rank_of_move(plan, told, leader);
    }
    if (rank < best) continue;
    best = rank;
    busy = i;
  }
  return busy;
}

}  // namespace

std::size_t key_moment(const sim::Plan& plan, const sim::Outcome& outcome, const std::vector<Line>& lines,
                       const std::vector<Moment>& moments) {
  constexpr std::size_t kFactsWeighed = 4;  // a line may sum up thousands of facts of one kind
  const auto fault = std::find_if(outcome.faults.begin(), outcome.faults.end(),
                                  [](const sim::RecordedFault& one) { return one.applied.at.us >= 0; });
  const bool has_fault = fault != outcome.faults.end();
  const sim::Time from = has_fault ? fault->applied.at : sim::Time{0};
  FactScale scale;
  // A run without a telling line is shown at work.
  std::size_t noted = 0, key = busy_moment(plan, outcome, moments, plan.begins, {plan.until.us + 1});
  int best = has_fault ? 0 : kWeightOfRoutine;
  for (std::size_t i = 0; i < moments.size(); ++i) {
    const Moment& moment = moments[i];
    for (; noted < outcome.facts.size() && outcome.facts[noted].at < moment.at; ++noted) {
      scale.note(outcome.facts[noted].fact);
    }
    int weight = 0;
    if (moment.line) {
      const std::vector<std::size_t>& facts = lines[*moment.line].facts;
      for (std::size_t k = 0; k < std::min(facts.size(), kFactsWeighed); ++k) {
        weight = std::max(weight, weight_of(plan, outcome, scale, outcome.facts[facts[k]]));
      }
      // A line without facts counts a little.
      const int drama = is_lasting(moment.drama) ? 0 : weight_of(moment.drama);
      weight = std::max({weight, 1, drama});
      // The picture of a repair still shows the records that the divergence has cost.
      if (moment.drama == Drama::repaired && is_named_by_expectation(plan, outcome.facts[*moment.fact])) {
        weight = kWeightOfRepair;
      }
    } else if (shows_passing_state(plan, outcome, moments, i)) {
      weight = kWeightOfPassingState;
    } else if (moment.refused_write != 0) {
      weight = kWeightOfRefusedWrite;
    } else if (i + 1 == moments.size()) {
      weight = is_lasting(moment.drama) ? weight_of(moment.drama) : 0;
    } else if (moment.fact && std::holds_alternative<model::BecameFollower>(outcome.facts[*moment.fact].fact)) {
      // The story has no line for a follower that begins to catch up.
      weight = is_named_by_expectation(plan, outcome.facts[*moment.fact]) ? kWeightOfCatchingUp : 0;
    }
    if (weight <= best || (moment.at < from && weight < kWeightOfLoss)) continue;
    best = weight;
    key = i;
  }
  // If the story tells nothing but faults, the point is that the cluster works on while the first of them lasts.
  const auto undo = std::find_if(outcome.faults.begin(), outcome.faults.end(),
                                 [](const sim::RecordedFault& one) { return one.applied.undo; });
  return best == 1 && undo != outcome.faults.end() ? busy_moment(plan, outcome, moments, from, undo->applied.at) : key;
}

}  // namespace reports::scene
