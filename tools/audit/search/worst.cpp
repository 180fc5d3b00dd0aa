#include "tools/audit/search/worst.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "model/base/stable_sort.h"
#include "sim/run/impact/stops.h"
#include "sim/run/threads.h"
#include "sim/search/draw.h"
#include "sim/search/goal.h"
#include "tools/audit/search/aimed_attempts.h"
#include "tools/audit/search/loss_causes.h"

namespace sim {
namespace {

// The second moment has another phase of heartbeats and ISR checks, and a record on its way.
constexpr std::array kFailureMoments{Time{5'000'000}, Time{12'000'400}};
constexpr model::Duration kAWhile = model::seconds(5);  // for records to be written in a new state

// What a single failure has made of the partition, before its repair.
struct Weakened {
  std::size_t attempt = 0;
  Time since;
  model::PartitionState state;
  bool lacks_controller = false;
};

class Weakening final : public Observer {
 public:
  Weakening(Time repair, model::NodeId producer) : repair_(repair), producer_(producer) {}
  void on_fact(Time at, model::NodeId node, const model::Fact& fact) override {
    const auto* acknowledged = std::get_if<model::RecordsAcknowledged>(&fact);
    if (acknowledged != nullptr && node == producer_) {
      if (acknowledgements.empty()) first_answer_ = at;
      acknowledgements.push_back({acknowledged->first_value, acknowledged->count, isr_});
    }
    const auto* changed = std::get_if<model::PartitionStateChanged>(&fact);
    if (changed == nullptr) return;
    isr_ = changed->state.isr;
    if (at >= repair_) return;
    found.since = at;
    found.state = changed->state;
  }
  bool was_writable(Time before) const { return !acknowledgements.empty() && first_answer_ < before; }
  Weakened found;
  std::vector<Acknowledgement> acknowledgements;

 private:
  Time repair_, first_answer_;
  model::NodeId producer_;
  model::Replicas isr_;
};

std::size_t rank_of(const Failure& failure) {
  constexpr std::array kByFrequency{FaultKind::crash, FaultKind::power_loss, FaultKind::stop, FaultKind::pause,
                                    FaultKind::wipe};
  const auto kind = std::find(kByFrequency.begin(), kByFrequency.end(), failure.fault.kind) - kByFrequency.begin();
  return 1 + 3 * static_cast<std::size_t>(kind) + (failure.hits.size() > 1 ? 1U : 0U) +
         (failure.fault.one_way ? 1U : 0U);
}

// When the first machine comes back; nullopt: none has to.
std::optional<Time> first_repair(const Plan& plan, const Attempt& attempt) {
  const std::size_t own = plan.faults.size() - attempt.failures.size();
  for (std::size_t i = 0; i < attempt.failures.size(); ++i) {
    if (attempt.failures[i].needs_repair) return plan.faults[own + i].at + *plan.faults[own + i].lasts;
  }
  return std::nullopt;
}

ByHarm<Damage> damage_in(const Plan& plan, const Attempt& attempt, const Outcome& outcome) {
  ENSURE(outcome.impact.imbalances.empty());
  ByHarm<Damage> damage;
  damage[Harm::records_lost].amount.value = records_lost(plan, outcome, model::Acks::all);
  damage[Harm::acks1_records_lost].amount.value = records_lost(plan, outcome, model::Acks::leader);
  const std::optional<Time> repair = first_repair(plan, attempt);
  const ProducerFigures& producer = outcome.impact.producers.front();
  const Stop stop = longest_stop(producer.waits);
  // A slow disk holds up each write of any cluster, but the writes still arrive one by one.
  const auto is_slow_disk = [](const Failure& failure) { return failure.fault.kind == FaultKind::slow_disk; };
  if (model::has_any(attempt.failures, is_slow_disk) && producer.silence.lasted * 2 < stop.length()) return damage;
  // The time between two records is no refusal.
  if (stop.length() <= plan.config.producers.front().interval * 2) return damage;
  const bool waits = repair && stop.from < *repair && *repair <= stop.until;
  damage[Harm::writes_refused] = {lasting_if(stop.length().us, stop.until >= plan.until), waits};
  if (outcome.impact.outages.empty()) return damage;
  const model::Duration leaderless = outcome.impact.outages.front().leaderless.longest;
  // A controller that hears no broker takes all leaders away on paper. They do not learn of it, and take writes.
  if (leaderless > stop.length() + kAWhile) return damage;
  // A leader that is cut off counts as leader until its session is over.
  const bool is_unled = waits && leaderless >= (*repair - attempt.failures.back().fault.at) / 2;
  damage[Harm::leaderless] = {lasting_if(leaderless.us, !outcome.impact.ending.leaderless.empty()), is_unled};
  return damage;
}

// Most producers are heard again long before the repair, and then the rest of that run is not needed.
ByHarm<Damage> damage_with_whole_repair(const Plan& probe, const Attempt& attempt, model::Duration repair, Time tried) {
  const Plan whole = plan_of(probe, attempt, repair, true);
  Plan shorter = whole;
  shorter.until = Time{tried.us * 2};
  if (shorter.until < first_repair(whole, attempt).value_or(Time{})) {
    const ByHarm<Damage> damage = damage_of(shorter, attempt);
    if (!damage[Harm::writes_refused].is_endless()) return damage;
  }
  return damage_of(whole, attempt);
}

model::NodeId first_leader(const Plan& probe) {
  const model::Replicas isr = in_sync_at_start(probe, {});
  return isr.empty() ? model::kNoNode : isr.front();
}

bool is_out_of_service(const Ending& ending) {
  return ending.controller == model::kNoNode || !ending.leaderless.empty() || !ending.below_min_isr.empty();
}

// Most clusters only need a little longer than the first run gave them.
bool stays_out_of_service(Plan plan) {
  for (const model::Duration more : {kAWhile * 8, kTimeToRecover}) {
    plan.until = plan.until + more;
    if (!is_out_of_service(run(plan, {.keep_figures = true, .totals_only = true}).impact.ending)) return false;
  }
  return true;
}

bool does_lasting_harm(const Attempt& attempt) {
  return !attempt.loss_causes.empty() || attempt.loses_metadata || attempt.never_recovers;
}

Weakened try_out(const Plan& probe, Attempt& attempt, const WorstOptions& options) {
  const Plan plan = plan_of(probe, attempt, options.repair, false);
  const Fault& last = plan.faults.back();
  Weakening weakening(first_repair(plan, attempt).value_or(last.lasts ? last.at + *last.lasts : plan.until),
                      plan.config.producer_id(0));
  const Outcome outcome = run(plan, {.keep_figures = true, .observer = &weakening, .totals_only = true});
  attempt.damage = damage_in(plan, attempt, outcome);
  attempt.loss_causes = loss_causes(plan, attempt.failures, weakening.acknowledgements, outcome);
  attempt.loses_metadata = outcome.impact.has_lost_metadata;
  attempt.fails_records = outcome.impact.producers.front().failed > 0;
  attempt.lost_races = 0;
  const bool was_in_service = !attempt.failures.empty() && weakening.was_writable(attempt.failures.front().fault.at);
  attempt.never_recovers = !options.is_brief && attempt.failures.size() <= 2 && was_in_service &&
                           attempt.loss_causes.empty() && !attempt.loses_metadata &&
                           is_out_of_service(outcome.impact.ending) && stays_out_of_service(plan);
  attempt.without_controller = outcome.impact.controller.longest;
  weakening.found.lacks_controller = outcome.impact.controller.longest > pace_of(probe.config).notice;
  // A producer may need longer than an early repair takes. Only the whole time tells whether it waits for the repair.
  const model::PartitionState& state = weakening.found.state;
  const bool is_stuck = state.leader == model::kNoNode ||
                        std::cmp_less(state.isr.size(), probe.config.topics.front().min_insync_replicas);
  const Damage refused = attempt.damage[Harm::writes_refused];
  const bool is_cut = !attempt.failures.empty() && attempt.failures.front().fault.kind == FaultKind::cut;
  // Without a controller nothing changes before the repair.
  const bool is_settled = (refused.until_repair && weakening.found.lacks_controller) ||
                          (!options.times_all_outages && (is_cut || attempt.failures.size() > 1));
  if (!options.is_brief && !is_settled && (refused.until_repair ? !is_stuck : refused.is_endless())) {
    const ByHarm<Damage> whole = damage_with_whole_repair(probe, attempt, options.repair, plan.until);
    for (const Harm harm : kHarms) {
      if (!is_loss(harm) || whole[harm].amount.value > 0) attempt.damage[harm] = whole[harm];
    }
    if (attempt.loss_causes.empty() && whole[Harm::records_lost].amount.value > 0)
      attempt.loss_causes = {RiskCause::unexplained};
  }
  const std::int64_t later =
      attempt.damage[Harm::writes_refused].amount.value - attempt.damage[Harm::leaderless].amount.value;
  attempt.leaves_producer_behind = attempt.failures.size() == 1 && attempt.failures.front().needs_repair &&
                                   later > kAWhile.us && !is_stuck && !weakening.found.lacks_controller &&
                                   state.leader != first_leader(probe);
  return weakening.found;
}

// The files of a cluster do not say which broker is the controller, and tomorrow it is another.
model::NodeId controller_at(const Plan& probe, std::size_t moment) {
  const model::Replicas replicas = in_sync_at_start(probe, {});
  if (replicas.empty()) return model::kNoNode;
  const model::NodeId broker = moment == 0 ? replicas.front() : replicas.back();
  return !probe.config.is_kraft() || probe.config.voters.contains(broker) ? broker : model::kNoNode;
}

// A machine that is down already cannot fail, and the repair of such a failure would start it.
std::vector<Failure> possible_failures(const Plan& probe) {
  std::vector<Failure> failures = single_failures(probe);
  std::erase_if(failures, [&](const Failure& failure) {
    return std::all_of(failure.hits.begin(), failure.hits.end(),
                       [&](model::NodeId node) { return std::ranges::contains(probe.down, node); });
  });
  return failures;
}

bool takes_copies(const Failure& failure, const model::Replicas& replicas) {
  if (replicas.empty()) return false;
  const Fault& fault = failure.fault;
  if (fault.kind == FaultKind::crash) return hits(failure, replicas.back());
  const bool sheds_followers =
      fault.kind == FaultKind::cut && !fault.one_way && fault.to.front().form == Target::Form::others;
  return (fault.kind == FaultKind::power_loss || sheds_followers) && hits(failure, replicas.front());
}

// The most dangerous first. Of failures that leave the partition in the same state, one comes before all the others.
void sort_by_danger(std::vector<Weakened>& all) {
  std::set<std::uint64_t> seen;
  std::vector<std::pair<bool, std::size_t>> danger(all.back().attempt + 1);
  for (const Weakened& one : all) {
    const bool is_new = seen.insert(model::hash_of(one.state) + (one.lacks_controller ? 1 : 0)).second;
    const std::size_t copies = one.state.leader == model::kNoNode ? model::kReplicasMax : one.state.isr.size();
    danger[one.attempt] = {!is_new, one.lacks_controller ? 1 : copies};
  }
  model::stable_sort(all, [&](const Weakened& a, const Weakened& b) { return danger[a.attempt] < danger[b.attempt]; });
}

// What destroys the remaining copies comes first, then what keeps their leader away.
std::vector<const Failure*> seconds_for(const Weakened& first, const std::vector<Failure>& failures) {
  std::vector<const Failure*> seconds;
  for (const Failure& failure : failures) seconds.push_back(&failure);
  const auto mildness = [&](const Failure* failure) {
    const FaultKind kind = failure->fault.kind;
    const bool destroys = kind == FaultKind::power_loss || kind == FaultKind::wipe;
    const auto spared = std::count_if(first.state.isr.begin(), first.state.isr.end(),
                                      [&](model::NodeId id) { return !hits(*failure, id); });
    const bool is_grave = destroys || kind == FaultKind::crash || kind == FaultKind::cut;
    return std::tuple(!is_grave, !hits(*failure, first.state.leader), kind == FaultKind::cut, spared, !destroys,
                      failure->fault.one_way);
  };
  model::stable_sort(seconds, [&](const Failure* a, const Failure* b) { return mildness(a) < mildness(b); });
  return seconds;
}

// A machine that is down can only lose more of its disk.
bool adds_nothing(const Failure& first, const Failure& second) {
  const auto is_spared = [&](model::NodeId node) { return !hits(first, node); };
  if (!first.needs_repair || !traits_of(first.fault.kind).ends_process || model::has_any(second.hits, is_spared))
    return second.words == first.words;
  const FaultKind kind = second.fault.kind;
  const bool takes_more =
      kind == FaultKind::wipe || (kind == FaultKind::power_loss && first.fault.kind == FaultKind::crash);
  return !takes_more || second.words == first.words;
}

std::vector<Attempt> pairs_after(const std::vector<Attempt>& singles, std::vector<Weakened> firsts,
                                 const std::vector<Failure>& failures, const WorstOptions& options, Pace pace) {
  struct Pair {
    std::size_t cost, first;
    const Failure* second;
    Time at;
  };
  std::vector<Pair> pairs;
  sort_by_danger(firsts);
  for (std::size_t i = 0; i < firsts.size(); ++i) {
    const Failure& first = singles[firsts[i].attempt].failures.front();
    // A brief search is for a scenario that holds with every seed.
    const Time settled = options.is_brief ? first.fault.at + pace.notice : std::max(firsts[i].since, first.fault.at);
    const Time later = first.fault.at + model::seconds((settled - first.fault.at).us / 1'000'000) + kAWhile;
    std::size_t cost = 0;
    for (const Failure* second : seconds_for(firsts[i], failures)) {
      if (adds_nothing(first, *second)) continue;
      cost += i + 1;
      pairs.push_back({cost, firsts[i].attempt, second, later});
      // Before the cluster has noticed the first failure.
      if (!options.is_brief) pairs.push_back({2 * cost, firsts[i].attempt, second, first.fault.at + model::seconds(1)});
    }
  }
  model::stable_sort(pairs, [](const Pair& a, const Pair& b) { return a.cost < b.cost; });
  std::vector<Attempt> attempts;
  for (std::size_t i = 0; i < std::min(pairs.size(), options.pairs); ++i) {
    Attempt& attempt = attempts.emplace_back(singles[pairs[i].first]);
    attempt.failures.push_back(*pairs[i].second);
    attempt.failures.back().fault.at = pairs[i].at;
    attempt.rank += kRanksOfKind + rank_of(*pairs[i].second);
  }
  return attempts;
}

// The failures with the longest stop get more seeds, and the longest of those still more.
void add_second_looks(const Plan& probe, std::vector<Attempt>& attempts, const WorstOptions& options) {
  struct Round {
    std::size_t failures, seeds;
  };
  std::uint64_t seed = probe.seed + kFailureMoments.size();
  for (const Round round : {Round{6, 2}, Round{2, 8}}) {
    std::vector<Attempt> longest = attempts;
    model::stable_sort(longest,
                       [](const Attempt& a, const Attempt& b) { return is_worse(Harm::writes_refused, a, b); });
    if (longest.front().damage[Harm::writes_refused].until_repair) return;  // nothing is worse
    const std::size_t known = attempts.size();
    std::set<std::string> chosen;
    for (Attempt& attempt : longest) {
      if (!attempt.leaves_producer_behind || chosen.size() == round.failures) continue;
      if (!chosen.insert(attempt.failures.front().words).second) continue;
      attempt.is_second_look = true;
      for (std::size_t i = 0; i < round.seeds; ++i) {
        attempt.seed = seed++;
        attempts.push_back(attempt);
      }
    }
    for_each_on_threads(attempts.size() - known, options.jobs,
                        [&](std::size_t i) { try_out(probe, attempts[known + i], options); });
  }
}

bool ends_in_race(const Plan& probe, const Attempt& attempt) {
  if (attempt.failures.empty() || attempt.failures.size() > 2) return false;
  if (attempt.without_controller <= pace_of(probe.config).notice) return false;
  const auto loses_data = [&](model::NodeId node) {
    return model::has_any(attempt.failures,
                          [&](const Failure& failure) { return destroys_copy(probe, failure, node); });
  };
  if (attempt.is_quorum_check) return model::has_any(probe.config.voters, loses_data);
  const model::Replicas isr = in_sync_at_start(probe, {});
  return attempt.failures.size() == 1 && model::has_any(isr, loses_data) && !std::ranges::all_of(isr, loses_data);
}

// The seeds are fixed, so that the verdict does not depend on --seed. A run that lost the race replaces the attempt.
void repeat_races(const Plan& probe, std::vector<Attempt>& attempts, const WorstOptions& options) {
  std::map<std::string, std::vector<Attempt*>> races;
  for (Attempt& attempt : attempts) {
    if (ends_in_race(probe, attempt))
      races[attempt.is_quorum_check ? "" : attempt.failures.front().words].push_back(&attempt);
  }
  for (const auto& race : races) {
    std::vector<Attempt> runs(kRaceSeeds, *race.second.back());
    for_each_on_threads(runs.size(), options.jobs, [&](std::size_t i) {
      runs[i].seed = i + 1;
      try_out(probe, runs[i], options);
    });
    std::erase_if(runs, std::not_fn(does_lasting_harm));
    if (!runs.empty()) *race.second.back() = runs.front();
    race.second.back()->was_repeated = true;
    for (Attempt* attempt : race.second) {
      attempt->lost_races = static_cast<std::int32_t>(runs.size());
    }
  }
}

bool is_tried_first(const Plan& probe, const Failure& failure, const WorstOptions& options) {
  if (options.is_brief) return takes_copies(failure, in_sync_at_start(probe, {}));
  if (!options.racks.empty()) return options.racks.contains(std::string(rack_of(failure)));
  const model::NodeId node = failure.hits.front();
  // Only a table needs every standby controller, unless the controllers differ.
  const bool tries_all =
      (options.times_all_outages && !options.is_screening) || !probe.ephemeral.empty() || !probe.down.empty();
  return tries_all || !rack_of(failure).empty() || !probe.config.is_controller(node) ||
         node == probe.config.controller(1);
}

}  // namespace

bool is_worse(Harm harm, const Attempt& a, const Attempt& b) {
  const auto weight = [harm](const Attempt& attempt) {
    const Damage& damage = attempt.damage[harm];
    const std::int64_t size = is_loss(harm) || damage.until_repair ? 0 : damage.amount.value / 1'000'000;
    return std::tuple(damage.amount.value > 0, damage.until_repair, size, SIZE_MAX - attempt.rank, damage.amount.value);
  };
  return weight(a) > weight(b);
}

Attempt with_crash_of_leader(const Plan& probe, Attempt attempt) {
  const std::array leader{first_leader(probe)};
  const auto hits_leader = [&](const Failure& failure) { return hits(failure, leader.front()); };
  if (attempt.failures.empty() || leader.front() == model::kNoNode || model::has_any(attempt.failures, hits_leader))
    return attempt;
  attempt.failures.push_back(
      failure_of(probe, FaultKind::crash, leader, attempt.failures.back().fault.at + model::seconds(1)));
  return attempt;
}

Plan plan_of(const Plan& probe, const Attempt& attempt, model::Duration repair, bool is_whole) {
  const Pace pace = pace_of(probe.config);
  Schedule schedule{attempt.seed};
  for (const Failure& failure : attempt.failures) {
    const model::Duration apart = attempt.failures.back().fault.at - attempt.failures.front().fault.at;
    Fault& fault = schedule.faults.emplace_back(failure.fault);
    if (failure.needs_repair) fault.lasts = is_whole ? repair : std::min(repair, apart + pace.notice + kAWhile * 3);
  }
  // TCP tries again two minutes after a long cut at the latest.
  const model::Duration tail = is_whole ? pace.notice + probe.links.retransmit_max : pace.session + kAWhile * 2;
  Plan plan = with_schedule(probe, schedule, Time{end_of(schedule).us / 1'000'000 * 1'000'000} + tail);
  if (attempt.controller != model::kNoNode) boot_first(plan, attempt.controller);
  return plan;
}

ByHarm<Damage> damage_of(const Plan& plan, const Attempt& attempt) {
  return damage_in(plan, attempt, run(plan, {.keep_figures = true, .totals_only = true}));
}

std::vector<Attempt> attempts_on(const Plan& probe, const WorstOptions& options) {
  const std::vector<Failure> failures = possible_failures(probe);
  const bool has_dedicated = probe.config.controllers > 0;
  const std::size_t first_moment = options.is_screening && has_dedicated ? 1 : 0;
  std::vector<Attempt> attempts(1);
  for (std::size_t moment = first_moment; moment < (options.is_brief ? 1 : kFailureMoments.size()); ++moment) {
    for (const Failure& failure : failures) {
      if (!is_tried_first(probe, failure, options)) continue;
      attempts.push_back({{failure}, probe.seed + moment, rank_of(failure), controller_at(probe, moment)});
      attempts.back().failures.front().fault.at = kFailureMoments[moment];
    }
  }
  std::vector<Weakened> firsts(attempts.size());
  for_each_on_threads(attempts.size(), options.jobs, [&](std::size_t i) {
    firsts[i] = try_out(probe, attempts[i], options);
    firsts[i].attempt = i;
  });
  if (options.has_second_looks && !options.is_brief) add_second_looks(probe, attempts, options);
  std::erase_if(firsts, [&](const Weakened& one) {
    return one.attempt == 0 || (has_dedicated && attempts[one.attempt].seed != probe.seed + first_moment);
  });
  std::vector<Attempt> pairs;
  if (!firsts.empty()) pairs = pairs_after(attempts, std::move(firsts), failures, options, pace_of(probe.config));
  if (!options.is_brief && options.racks.empty())
    std::ranges::move(aimed_attempts(probe, kFailureMoments.front(), options.repair), std::back_inserter(pairs));
  if (!options.is_brief)
    for_each_on_threads(pairs.size(), options.jobs, [&](std::size_t i) { try_out(probe, pairs[i], options); });
  const auto loses = [](const Attempt& attempt) { return attempt.damage[Harm::records_lost].amount.value > 0; };
  for (Attempt& pair : pairs) {
    if (options.is_brief && std::any_of(attempts.begin(), attempts.end(), loses)) break;
    if (options.is_brief) try_out(probe, pair, options);
    attempts.push_back(std::move(pair));
  }
  if (options.repeats_races && !options.is_brief) repeat_races(probe, attempts, options);
  return attempts;
}

std::vector<Attempt> last_attempts_on(const Plan& probe, const WorstOptions& options) {
  const model::Replicas all = in_sync_at_start(probe, {});
  const std::span<const model::NodeId> replicas(all.begin(), all.size());
  const Time first = kFailureMoments.front();
  std::vector<Attempt> attempts;
  // The last cut of a machine is the one from the whole cluster.
  std::optional<Failure> isolation;
  for (const Failure& failure : possible_failures(probe)) {
    const bool is_cut = failure.fault.kind == FaultKind::cut && !failure.fault.one_way && rack_of(failure).empty();
    if (is_cut && hits(failure, first_leader(probe))) isolation = failure;
  }
  if (isolation) {
    isolation->fault.at = first;
    attempts.push_back({{*isolation}, probe.seed, rank_of(*isolation), controller_at(probe, 1)});
  }
  const model::Duration apart = pace_of(probe.config).notice + kAWhile;
  for (std::size_t behind = 1; behind < all.size(); ++behind) {
    Failure followers = failure_of(probe, FaultKind::crash, replicas.last(behind), first);
    followers.needs_repair = false;
    followers.fault.lasts = apart + model::seconds(1);
    const Failure others = failure_of(probe, FaultKind::crash, replicas.first(all.size() - behind), first + apart);
    attempts.push_back({{followers, others}, probe.seed, 2 * kRanksOfKind + behind, controller_at(probe, 0)});
  }
  for (Attempt& attempt : attempts) try_out(probe, attempt, options);
  return attempts;
}

}  // namespace sim
