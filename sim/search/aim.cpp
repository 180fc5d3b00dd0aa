#include "sim/search/aim.h"

#include <algorithm>
#include <bitset>
#include <utility>

#include "sim/search/draw.h"
#include "sim/search/ephemeral_voters.h"

namespace sim {
namespace {

// A focus may leave nothing to draw. After so many draws anything is taken.
constexpr int kDrawsMost = 200;
// Only runs of one seed can share their beginning. The next Aim has other seeds.
constexpr std::uint64_t kSeedsOfAim = 2;

}  // namespace

Aim::Aim(const Space& space, std::uint64_t seed, std::int32_t failures)
    : space_(space), dice_(seed), failures_(static_cast<std::size_t>(failures)) {
  const model::ClusterConfig& config = space.plan.config;
  first_seed_ = 1 + dice_.below(99'998);
  if (chance(60)) kinds_ = dice_.next();
  if (config.is_kraft() && chance(25)) {
    focus_.assign(config.voters.begin(), config.voters.end());
  } else if (!config.partitions.empty() && chance(35)) {
    const model::Replicas& replicas = first_replicas(config, one_of(used_partitions(config)));
    focus_.assign(replicas.begin(), replicas.end());
  }
  // Two lost disks may be all that had a committed record.
  if (config.quorum.kraft_version > 0 && space.goal.kind == Goal::Kind::breaks && !config.voters.empty())
    wiped_voter_ = config.voters[dice_.below(config.voters.size())];
}

// Short ones as often as long ones.
model::Duration Aim::length(model::Duration most) {
  std::int64_t bound = std::max<std::int64_t>(most.us / 1'000, 1);
  while (bound > 20 && chance(45)) bound /= 3;
  return model::milliseconds(dice_.range(1, bound));
}

bool Aim::is_allowed(const Fault& fault) const {
  if (((kinds_ >> static_cast<unsigned>(fault.kind)) & 1U) == 0) return false;
  if (space_.goal.kind == Goal::Kind::breaks && may_empty_voter(space_.plan, fault)) return false;
  // Every cluster loses records once an operator has left it one copy. That says nothing about its settings.
  const bool drops_copies = fault.kind == FaultKind::reassign &&
                            fault.replicas.size() < first_replicas(space_.plan.config, fault.partition).size();
  return is_sensible(fault, space_.plan.config) && (!drops_copies || space_.goal.kind == Goal::Kind::breaks);
}

// `node`: whom it should hit; kNoNode: anybody.
Fault Aim::listed_fault(Time at, model::NodeId node) {
  const Failure* failure = &space_.failures.front();
  for (int draws = 0; draws < kDrawsMost; ++draws) {
    const Failure& drawn = one_of(space_.failures);
    if (wiped_voter_ != model::kNoNode && wipes_voter(drawn, space_.plan.config) && drawn.hits.front() != wiped_voter_)
      continue;
    failure = &drawn;
    if (failure->fault.kind == FaultKind::cut && chance(65)) continue;  // half of the list is cuts
    const bool hits = node == model::kNoNode || std::count(failure->hits.begin(), failure->hits.end(), node) > 0;
    if (hits && is_allowed(failure->fault)) break;
  }
  Fault fault = failure->fault;
  fault.at = at;
  if (failure->needs_repair || fault.lasts) fault.lasts = length(space_.longest);
  if (fault.kind == FaultKind::stop) fault.lasts = *fault.lasts + space_.pace.session / 2;
  return fault;
}

Fault Aim::any_fault(Time at) {
  if (!focus_.empty() && chance(80)) return listed_fault(at, one_of(focus_));
  const bool is_blind = !space_.plan.config.partitions.empty() && chance(60);
  for (int draws = 0; is_blind && draws < kDrawsMost; ++draws) {
    Fault fault = drawn_fault(space_.plan, dice_.next(), at, space_.longest);
    if (is_allowed(fault)) return fault;
  }
  return listed_fault(at, model::kNoNode);
}

std::optional<Fault> Aim::taken_back(const Fault& act) const {
  Fault back = act;
  if (act.kind == FaultKind::reassign) {
    back.replicas = first_replicas(space_.plan.config, act.partition);
  } else if (act.kind == FaultKind::alter_config) {
    const model::TopicConfig& topic = space_.plan.config.topics[index(act.alteration.topic)];
    back.alteration = {act.alteration.topic, topic.min_insync_replicas, topic.unclean_leader_election_enable};
  } else if (act.kind == FaultKind::add_voter || act.kind == FaultKind::remove_voter) {
    back.kind = act.kind == FaultKind::add_voter ? FaultKind::remove_voter : FaultKind::add_voter;
  } else {
    return std::nullopt;
  }
  return back;
}

Fault Aim::aimed_fault(const Opening& opening, const Schedule& before) {
  // Between this step and the next, just before it, or while its consequences last.
  const std::uint64_t when = dice_.below(10);
  const model::Duration shift = when < 2   ? model::microseconds(dice_.range(1, 300))
                                : when < 5 ? length(model::milliseconds(50))
                                : when < 7 ? model::Duration{-length(model::milliseconds(50)).us}
                                           : length(space_.pace.session);
  const Time at = std::clamp(opening.at + shift, space_.first, space_.last);
  if (!before.faults.empty() && chance(30)) {
    if (std::optional<Fault> back = taken_back(one_of(before.faults))) {
      back->at = at;
      return *back;
    }
  }
  if (chance(45)) return any_fault(at);
  if (!opening.partition || chance(60)) return listed_fault(at, opening.node);
  const model::Replicas& replicas = first_replicas(space_.plan.config, *opening.partition);
  return listed_fault(at, replicas[dice_.below(replicas.size())]);
}

// The best of three. A schedule that has room for another fault is worth more.
const Aim::Known& Aim::parent() {
  const auto worth = [&](const Known& known) {
    std::int64_t rarest = 0;
    for (const Opening& opening : known.openings) rarest = std::max(rarest, rarity(opening));
    return rarest + known.near + (known.schedule.faults.size() < failures_ ? 20 : 0);
  };
  const Known* best = &one_of(known_);
  for (int i = 0; i < 2; ++i) {
    const Known& other = one_of(known_);
    if (worth(other) > worth(*best)) best = &other;
  }
  return *best;
}

const Opening& Aim::opening_of(const Known& known) {
  const Opening* rarest = &one_of(known.openings);
  for (std::uint64_t more = dice_.below(6); more > 0; --more) {
    const Opening& other = one_of(known.openings);
    if (runs_with_[other.feature] < runs_with_[rarest->feature]) rarest = &other;
  }
  return *rarest;
}

Aim::Branch Aim::new_branch() {
  const Known& known = parent();
  Branch branch{known.schedule, opening_of(known)};
  std::vector<Fault>& faults = branch.before.faults;
  if (faults.size() == failures_) {
    const std::uint64_t gone = chance(60) ? failures_ - 1 : dice_.below(failures_);
    faults.erase(faults.begin() + static_cast<std::ptrdiff_t>(gone));
  }
  return branch;
}

Schedule Aim::next() {
  constexpr std::size_t kFirstLooks = 8;
  // Another fault at the same moment costs only what comes after it.
  if (!branch_ || chance(50)) {
    branch_.reset();
    if (known_.size() >= kFirstLooks && chance(70)) branch_ = new_branch();
  }
  if (branch_) {
    Schedule child = branch_->before;
    child.faults.push_back(aimed_fault(branch_->opening, branch_->before));
    return child;
  }
  Schedule fresh{first_seed_ + dice_.below(kSeedsOfAim)};
  const model::Duration busy = space_.busy_until - space_.first;
  const model::Duration span = chance(75) ? std::min(busy, space_.pace.notice) : busy;
  for (std::uint64_t count = 1 + dice_.below(failures_); count > 0; --count) {
    fresh.faults.push_back(any_fault(std::min(space_.first + length(span), space_.last)));
  }
  return fresh;
}

void Aim::learn(Schedule schedule, Scout scout, std::int64_t near) {
  const Time begins =
      std::min_element(schedule.faults.begin(), schedule.faults.end(), [](const Fault& a, const Fault& b) {
        return a.at < b.at;
      })->at;
  std::erase_if(scout.openings,
                [&](const Opening& opening) { return opening.at < begins || opening.at > space_.last; });
  if (scout.openings.empty()) return;
  std::bitset<kFeatures> counted;
  for (const Opening& opening : scout.openings) {
    if (!counted[opening.feature]) ++runs_with_[opening.feature];
    counted[opening.feature] = true;
  }
  known_.push_back({std::move(schedule), std::move(scout.openings), near});
}

}  // namespace sim
