// Ranks the lines of a story by how well their picture shows the point of the run.
#include <algorithm>
#include <map>

#include "reports/scene/moments.h"

namespace reports::scene {
namespace {

constexpr int kWeightOfHarm = 1'000, kWeightOfZombie = 72, kWeightOfFault = 10, kBonusOfExpectation = 20;

// A rare outcome weighs more than the steps that every failover has.
class FactScale {
 public:
  int operator()(const model::RecordLost&) const { return kWeightOfHarm; }
  int operator()(const model::InvariantViolated&) const { return kWeightOfHarm; }
  int operator()(const model::QuorumFailed&) const { return 90; }
  int operator()(const model::StartFailed&) const { return 85; }
  int operator()(const model::ConsumerFailed&) const { return 85; }
  int operator()(const model::PositionReset& f) const { return f.reason == model::ResetReason::no_position ? 5 : 80; }
  int operator()(const model::ControllerMoved&) const { return 80; }
  int operator()(const model::MetadataSnapshot& f) const { return f.loaded ? 78 : 5; }
  int operator()(const model::VoteAnswered& f) const { return f.granted ? 30 : 70; }
  int operator()(const model::Truncated& f) const { return f.from > f.to ? 68 : 0; }
  int operator()(const model::MetadataTruncated&) const { return 68; }
  int operator()(const model::ElectionFailed&) const { return 66; }
  int operator()(const model::NotEnoughReplicas&) const { return 65; }
  int operator()(const model::RecordsFailed&) const { return 62; }
  int operator()(const model::LogLost&) const { return 61; }
  int operator()(const model::VotersChanged&) const { return 60; }
  int operator()(const model::ControllerRaceLost&) const { return 52; }
  int operator()(const model::ControllerElected&) const { return 50; }
  int operator()(const model::AssignmentChanged&) const { return 48; }
  int operator()(const model::IsrChangeRefused&) const { return 44; }
  int operator()(const model::IsrShrinkProposed&) const { return 42; }
  int operator()(const model::FetchesFrom&) const { return 35; }
  int operator()(const model::ReadReplicaPreferred&) const { return 35; }
  int operator()(const model::QuorumRoleChanged& f) const { return f.role == model::QuorumRole::leader ? 50 : 25; }
  int operator()(const model::RequestFenced& f) const {
    if (f.error == model::ErrorCode::stale_controller_epoch) return 80;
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

}  // namespace

std::size_t key_moment(const sim::Plan& plan, const sim::Outcome& outcome, const std::vector<Line>& lines,
                       const std::vector<Moment>& moments) {
  constexpr std::size_t kFactsWeighed = 4;  // a line may sum up thousands of facts of one kind
  FactScale scale;
  std::size_t noted = 0, key = moments.size() - 1;
  int best = kWeightOfFault - 1;
  for (std::size_t i = 0; i < moments.size() && best < kWeightOfHarm; ++i) {
    const Moment& moment = moments[i];
    if (!moment.line) continue;
    const Line& line = lines[*moment.line];
    for (; noted < outcome.facts.size() && outcome.facts[noted].at < line.at; ++noted) {
      scale.note(outcome.facts[noted].fact);
    }
    int weight = moment.has_zombie ? kWeightOfZombie : kWeightOfFault;
    for (std::size_t k = 0; k < std::min(line.facts.size(), kFactsWeighed); ++k) {
      const sim::RecordedFact& told = outcome.facts[line.facts[k]];
      const int own = std::max(std::visit(scale, told.fact), moment.has_zombie ? kWeightOfZombie : 0);
      weight = std::max(weight, own + (is_named_by_expectation(plan, told) ? kBonusOfExpectation : 0));
    }
    if (weight <= best || (line.at.us < 0 && weight < kWeightOfHarm)) continue;
    best = weight;
    key = i;
  }
  return key;
}

}  // namespace reports::scene
