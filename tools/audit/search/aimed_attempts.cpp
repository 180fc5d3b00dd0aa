#include "tools/audit/search/aimed_attempts.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/search/draw.h"
#include "tools/audit/search/loss_causes.h"

namespace sim {
namespace {

using Nodes = std::vector<model::NodeId>;

// The operating system has written the earlier records to the disk by then, so a sound setting loses none of them.
constexpr model::Duration kUntilFlushed = model::seconds(45);
// This follows a session timeout, and covers the election of a controller and a few writes.
constexpr model::Duration kUntilWritten = model::seconds(10);
// If the replicas take the quorum with them, races decide who leaves the ISR in time and who registers first.
constexpr std::uint64_t kSeedsWithVoters = 8;

const char* verb_of(FaultKind kind, bool is_plural) {
  if (kind == FaultKind::stop) return is_plural ? " stop" : " stops";
  if (kind == FaultKind::power_loss) return is_plural ? " lose power" : " loses power";
  if (kind == FaultKind::wipe) return is_plural ? " lose their disks" : " loses its disk";
  return is_plural ? " crash" : " crashes";
}

// Each machine counts as a failure of its own.
void add_failures(const Plan& probe, FaultKind kind, std::span<const model::NodeId> machines, Time at,
                  Attempt& attempt) {
  for (const model::NodeId& machine : machines) attempt.failures.push_back(failure_of(probe, kind, {&machine, 1}, at));
}

// The second machine crashes first.
Attempt two_crashes(const Plan& probe, const Nodes& machines, Time first) {
  Attempt attempt{{}, probe.seed, 3 * kRanksOfKind};
  add_failures(probe, FaultKind::crash, std::span(machines).subspan(1, 1), first, attempt);
  add_failures(probe, FaultKind::crash, std::span(machines).first(1), first + model::seconds(1), attempt);
  return attempt;
}

void add_quorum_checks(const Plan& probe, const Nodes& isr, Time first, std::vector<Attempt>& attempts) {
  const model::Replicas& all = probe.config.voters;
  Nodes voters = isr;
  std::erase_if(voters, [&](model::NodeId node) { return !all.contains(node); });
  for (const model::NodeId node : all) {
    if (!std::ranges::contains(voters, node) && !std::ranges::contains(probe.down, node)) voters.push_back(node);
  }
  if (voters.size() >= 2) attempts.emplace_back(two_crashes(probe, voters, first)).is_quorum_check = true;
  // One voter that stays restores the logs of the others, so no pair shows what an ephemeral quorum risks.
  const auto is_ephemeral = [&](model::NodeId voter) { return std::ranges::contains(probe.ephemeral, voter); };
  if (all.size() <= 2 || !std::ranges::all_of(all, is_ephemeral)) return;
  Attempt& attempt = attempts.emplace_back(Attempt{{}, probe.seed, 4 * kRanksOfKind});
  add_failures(probe, FaultKind::crash, {all.begin(), all.size()}, first, attempt);
  attempt.is_quorum_check = true;
}

Attempt aimed_at(RiskCause cause, const Plan& probe, model::NodeId leader) {
  Attempt attempt{{}, probe.seed, 5 * kRanksOfKind};
  attempt.aim = cause;
  // The failure of a follower must not wait for the election of a controller.
  if (!probe.config.is_kraft() || probe.config.voters.contains(leader)) attempt.controller = leader;
  return attempt;
}

// The last follower misses some records, and is the first to return after the others have crashed. A clean stop takes
// it out of the ISR at once, so it waits less for a controller, and a long session cannot make it give up.
Attempt follower_returns_first(RiskCause cause, FaultKind kind, const Plan& probe, std::span<const model::NodeId> isr,
                               Time first) {
  Attempt attempt = aimed_at(cause, probe, isr.front());
  const Time left = kind == FaultKind::stop ? first : first + pace_of(probe.config).session;
  add_failures(probe, kind, isr.last(1), first, attempt);
  add_failures(probe, FaultKind::crash, isr.first(isr.size() - 1), left + kUntilWritten, attempt);
  return attempt;
}

// A controlled shutdown shrinks the ISR even if it then takes the quorum's majority, which a crash cannot do.
Attempt last_replica_fails(RiskCause cause, const Plan& probe, Nodes others, Failure last, Time first) {
  Attempt attempt = aimed_at(cause, probe, last.hits.front());
  std::erase(others, last.hits.front());
  add_failures(probe, FaultKind::stop, others, first, attempt);
  attempt.failures.push_back(std::move(last));
  return attempt;
}

std::vector<Attempt> attempts_on_weak_settings(const Plan& probe, const Nodes& isr, Time first,
                                               model::Duration repair) {
  const model::TopicConfig& topic = probe.config.topics.front();
  std::vector<Attempt> attempts;
  const auto add_last = [&](RiskCause cause, FaultKind kind, model::NodeId node) {
    const Time at = first + std::min(kUntilFlushed, model::seconds(repair.us / 2'000'000));
    attempts.push_back(last_replica_fails(cause, probe, isr, failure_of(probe, kind, {&node, 1}, at), first));
  };
  if (topic.unclean_leader_election_enable) {
    for (const FaultKind kind : {FaultKind::crash, FaultKind::stop})
      attempts.push_back(follower_returns_first(RiskCause::unclean_election, kind, probe, isr, first));
  }
  if (topic.min_insync_replicas < 2) {
    for (const FaultKind kind : {FaultKind::power_loss, FaultKind::wipe})
      add_last(RiskCause::leader_alone, kind, isr.front());
  }
  if (const auto ephemeral = std::ranges::find_first_of(isr, probe.ephemeral); ephemeral != isr.end()) {
    attempts.push_back(follower_returns_first(RiskCause::ephemeral_storage, FaultKind::crash, probe, isr, first));
    add_last(RiskCause::ephemeral_storage, FaultKind::crash, *ephemeral);
  }
  return attempts;
}

}  // namespace

Failure failure_of(const Plan& probe, FaultKind kind, std::span<const model::NodeId> machines, Time at) {
  Failure failure{{}, "", {machines.begin(), machines.end()}, true};
  failure.fault.kind = kind;
  failure.fault.at = at;
  for (const model::NodeId machine : machines) {
    failure.fault.who.push_back(node_target(probe, machine));
    if (machine != machines.front()) failure.words += machine == machines.back() ? " and " : ", ";
    failure.words += probe.config.name_of(machine);
  }
  failure.words += verb_of(kind, machines.size() > 1);
  return failure;
}

std::vector<Attempt> aimed_attempts(const Plan& probe, Time first, model::Duration repair) {
  const model::Replicas in_sync = in_sync_at_start(probe, {});
  const Nodes isr(in_sync.begin(), in_sync.end());
  std::vector<Attempt> attempts;
  add_quorum_checks(probe, isr, first, attempts);
  if (isr.size() < 2) return attempts;
  if (std::cmp_less(isr.size() - 2, probe.config.topics.front().min_insync_replicas))
    attempts.emplace_back(two_crashes(probe, isr, first)).aim = RiskCause::two_replicas_down;
  const bool has_voter = std::ranges::find_first_of(isr, probe.config.voters) != isr.end();
  for (const Attempt& attempt : attempts_on_weak_settings(probe, isr, first, repair)) {
    for (std::uint64_t seed = 1; seed <= (has_voter ? kSeedsWithVoters : 1); ++seed)
      attempts.emplace_back(attempt).seed = seed;
  }
  return attempts;
}

}  // namespace sim
