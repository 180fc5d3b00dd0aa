#include "tools/remedies/trials.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <tuple>
#include <utility>

#include "model/base/stable_sort.h"
#include "model/rules/changes.h"
#include "reports/run/other_episodes.h"
#include "sim/run/experiment/paired.h"
#include "sim/run/impact/mechanisms.h"
#include "tools/remedies/explained_harms.h"
#include "tools/remedies/safety.h"
#include "tools/remedies/trial_runs.h"

namespace remedies {
namespace {

using Result = Trial::Result;
using Runs = std::span<const sim::RunResult>;

constexpr std::int64_t kEqualPercent = 10;  // two effects are equal if they differ by this share of the harm
constexpr std::size_t kMostPartners = 3;

struct Candidate : Trial {
  TrialRuns::Variant* variant = nullptr;
  std::size_t number = 0;                   // in the order of the proposals
  std::optional<TrialRuns::Pairs> whole{};  // if `runs` are those of a sample
  bool is_promising() const { return result == Result::helps || result == Result::unconfirmed; }
  bool is_trade_off() const { return proposal.kind == Kind::weakens_durability; }
};

bool is_gentle_action(const Candidate* one) {
  return is_immediate(one->proposal) && one->proposal.kind == Kind::gentle_action;
}

// A new leader is of no use to a client that knows only the dead one.
bool strands_client(const Candidate& one) {
  const auto waits = [](const sim::Episode& harm) { return harm.time_in(sim::PhaseKind::bootstrap) >= sim::kLate; };
  return is_immediate(one.proposal) && model::has_any(one.variant->summary.worst.impact.episodes, waits);
}

// Timeouts follow the other changes of their kind. A large scenario tries only the first proposals, so what an operator
// can do at once counts as a design.
std::pair<Kind, std::ptrdiff_t> place_in_catalogue(const Proposal& proposal) {
  std::ptrdiff_t row = 0;
  for (const std::string& name : proposal.names)
    row = std::max(row, std::ranges::find(changes(), name, &Change::name) - changes().begin());
  return {is_immediate(proposal) ? Kind::design : proposal.kind, row};
}

// How long the run waited for the timeout that the proposal lowers.
model::Duration time_governed_by(const Proposal& proposal, const sim::Outcome& outcome) {
  model::Duration sum;
  for (const sim::Episode& episode : outcome.impact.episodes) {
    for (const sim::Phase& phase : episode.phases) {
      if (proposal.shortened_ms > 0 && phase.setting.ends_with(proposal.names.front()))
        sum = sum + (phase.until - phase.from);
    }
  }
  return sum;
}

// The search against one harm.
class RemedySearch {
 public:
  RemedySearch(const Symptom& symptom, TrialRuns& runs) : symptom_(symptom), runs_(runs), harm_(symptom.measure) {}

  void try_proposals() {
    std::vector<Proposal> singles;
    for (const auto propose : {client_proposals, design_proposals, action_proposals, recovery_proposals,
                               flapping_proposals, trouble_proposals, timeout_proposals, upgrade_proposals})
      std::ranges::move(propose(symptom_), std::back_inserter(singles));
    model::stable_sort(singles, {}, place_in_catalogue);
    try_once(singles);
    try_with_rebootstrap();
    try_quorum_timeouts();
    try_pairs();
    // An operator's reaction does not prevent the next incident.
    const auto prevents = [](const Candidate& one) {
      return one.is_promising() && !one.is_trade_off() && !is_gentle_action(&one);
    };
    if (std::ranges::any_of(candidates_, prevents)) return;
    // Some harms need a whole design, such as brokers, replicas and controllers, or all timeouts of a failover.
    try_all_together(
        [](const Proposal& one) { return one.kind == Kind::design && find_timeout(one.names.front()) == nullptr; });
    try_all_together([](const Proposal& one) { return one.shortened_ms > 0; });
  }

  // Returns up to `count` remedies, the best first. They change nothing that `taken` has changed.
  std::vector<Candidate*> confirm_best(std::size_t count, const std::vector<Candidate*>& taken) {
    std::vector<Candidate*> best;
    std::vector<Candidate*> order = ranked(with_result(Result::unconfirmed));
    // The election is all that is left if the broker cannot return, so it gets a place although it is a trade-off.
    const auto is_election = [](const Candidate* one) { return one->is_trade_off() && is_immediate(one->proposal); };
    if (count > 1 && model::has_any(order, is_election)) {
      // Nobody should accept a loss without seeing the action that costs no record.
      const auto harmless = std::ranges::find_if(
          order, [](const Candidate* one) { return !one->is_trade_off() && is_immediate(one->proposal); });
      if (harmless != order.end()) std::rotate(order.begin(), harmless, harmless + 1);
      std::stable_partition(order.begin(), order.end(), is_election);
    }
    for (Candidate* one : order) {
      const auto also_loses = [&](const Candidate* other) {
        return accepts_loss(other->proposal) && accepts_loss(one->proposal);
      };
      if (model::has_any(best, also_loses) || model::has_any(taken, also_loses)) continue;
      const auto is_other_value = [&](const Candidate* other) { return other->proposal.names == one->proposal.names; };
      const auto overlaps = [&](const Candidate* other) { return share_name(other->proposal, one->proposal); };
      if (best.size() == count || model::has_any(best, is_other_value) || model::has_any(taken, overlaps)) continue;
      // A timeout only decides how long a fault must last to lose records.
      const auto ends_loss = [&](const Candidate* other) { return symptom_.is_loss() && total_of(other->runs) == 0; };
      if (find_timeout(one->proposal.names.front()) != nullptr && model::has_any(best, ends_loss)) continue;
      confirm(*one);
      if (one->result == Result::helps) best.push_back(one);
    }
    if (!model::has_any(best, is_gentle_action) && !model::has_any(taken, is_gentle_action)) add_actions_at_once(best);
    // Taking a broker out does not prevent the next time at which clients cling to one.
    const bool clings =
        symptom_.waits_for(sim::PhaseKind::stale_broker) || symptom_.waits_for(sim::PhaseKind::request_timeout);
    const auto is_last_resort = [&](const Candidate* one) {
      return one->is_trade_off() || (clings && takes_out_server(one->proposal));
    };
    if (std::ranges::all_of(best, is_last_resort)) add_short_timeouts(taken, best);
    return ranked(best);
  }

  void confirm_rest() {
    for (Candidate* one : ranked(with_result(Result::unconfirmed))) confirm(*one);
  }

  void append_to(std::vector<Trial>& trials) {
    for (const bool is_recommended : {true, false}) {
      std::vector<Candidate*> offers = with_result(Result::helps);
      std::erase_if(offers, [&](const Candidate* one) { return one->is_recommended != is_recommended; });
      for (const Candidate* one : ranked(offers)) {
        trials.push_back(*one);
        // The report keeps the doubts that discount_outage() has removed.
        const Runs was = one->whole ? one->whole->before : before(one->runs.size());
        const Runs is = one->whole ? one->whole->after : Runs(one->variant->summary.runs).first(one->runs.size());
        trials.back().before.assign(was.begin(), was.end());
        trials.back().runs.assign(is.begin(), is.end());
      }
    }
    for (const Trial& one : candidates_) {
      if (one.result != Result::helps) trials.push_back(one);
    }
  }

 private:
  bool is_time() const { return sim::kHarmMeasures[harm_].is_time(); }
  Runs before(std::size_t moments) const { return Runs(runs_.before().runs).first(moments); }

  // A value that may still grow proves no gain, and neither does a run that one of the faults has missed.
  std::vector<sim::Measure> proven_measures(Runs after) const {
    std::vector<sim::Measure> measures = measures_of(after, harm_);
    for (std::size_t i = 0; i < after.size(); ++i) {
      const sim::RunResult& was = runs_.before().runs[i];
      if (!is_comparable(measures[i]) || after[i].felt_faults < was.felt_faults)
        measures[i] = std::max(measures[i], was.harms[harm_]);
    }
    return measures;
  }

  std::int64_t total_of(Runs runs) const {
    std::int64_t total = 0;
    for (const sim::Measure& measure : proven_measures(runs)) total += measure.value;
    return total;
  }

  // Where records are counted, none is better than a few.
  bool is_clearly_less(Runs a, Runs b) const {
    const std::int64_t less = total_of(a), more = total_of(b);
    return (more - less) * 100 > total_of(before(a.size())) * kEqualPercent || (!is_time() && less == 0 && more > 0);
  }

  bool has_gain(Runs after, bool removes_cause = true) const {
    const sim::PairedResult gain =
        compare_paired(is_time(), measures_of(before(after.size()), harm_), proven_measures(after), kLeastGainPercent);
    const bool may_be_luck =
        !removes_cause && std::cmp_less(gain.better, std::min<std::uint64_t>(after.size(), sim::kFewestMoments));
    return gain.ranking == sim::Ranking::better && !may_be_luck;
  }

  // A harm that lasts to the end has no length of which a quarter could be taken.
  bool ends_lasting_harm(Runs after) const {
    const std::vector<sim::Measure> measures = proven_measures(after);
    for (std::size_t i = 0; i < after.size(); ++i) {
      const sim::Measure was = runs_.before().runs[i].harms[harm_];
      if (!is_time() || !needs_later_end(was.doubt) || !is_comparable(measures[i]) || measures[i].value >= was.value)
        return false;
    }
    return true;
  }

  // Any change moves a count a little, so only a change that would otherwise be offered is called harmful.
  void judge(Candidate& one, std::size_t moments, Result if_good) const {
    const Runs measured = Runs(one.variant->summary.runs).first(moments);
    one.runs.assign(measured.begin(), measured.end());
    for (sim::RunResult& run : one.runs) run.felt_faults += one.proposal.prevented_faults;
    // Any other change may only have postponed the loss beyond the end.
    for (std::size_t i = 0; i < moments && symptom_.is_loss() && one.proposal.removes_cause; ++i)
      discount_outage(harm_, runs_.before().runs[i], one.runs[i]);
    const Runs after = one.runs;
    one.result = Result::no_help;
    if (!has_gain(after, one.proposal.removes_cause) && !(is_immediate(one.proposal) && ends_lasting_harm(after)))
      return;
    for (const Candidate& part : candidates_) {
      if (!part.is_promising() || !is_part_of(part.proposal, one.proposal) || part.runs.size() < moments) continue;
      if (is_immediate(one.proposal) || is_clearly_less(after, Runs(part.runs).first(moments))) continue;
      one.remark = "one of them does as much alone";
      return;
    }
    const std::vector<sim::RunResult> vetted =
        is_immediate(one.proposal) ? without_pending_harms(before(moments), after) : one.runs;
    one.remark = damage_of(symptom_.harm, before(moments), vetted, accepts_loss(one.proposal));
    one.result = one.remark.empty() ? if_good : Result::harmful;
  }

  void try_once(const std::vector<Proposal>& proposals) {
    const std::vector<TrialRuns::Variant*> variants = runs_.run_once(proposals);
    for (std::size_t i = 0; i < proposals.size(); ++i) {
      TrialRuns::Variant* variant = variants[i];
      if (variant != nullptr && std::ranges::count(candidates_, variant, &Candidate::variant) > 0) continue;
      Candidate one{{variant == nullptr ? proposals[i] : variant->proposal, harm_}, variant, candidates_.size()};
      if (variant != nullptr) one.result = Result::not_applicable;
      if (variant != nullptr && variant->plan) judge(one, 1, Result::unconfirmed);
      if (one.is_promising()) reject_dodge(one);
      candidates_.push_back(std::move(one));
    }
  }

  void try_with_rebootstrap() {
    std::vector<Proposal> pairs;
    for (Candidate& one : candidates_) {
      if (one.result != Result::no_help || !strands_client(one)) continue;
      one.remark = "a client knows only dead brokers";
      pairs.push_back(together(one.proposal, rebootstrap_proposal()));
    }
    try_once(pairs);
  }

  // Raises all timeouts of the quorum, and then leaves out each one that the gain does not need.
  void try_quorum_timeouts() {
    const auto joint = [](const std::vector<Proposal>& parts) {
      return std::accumulate(parts.begin() + 1, parts.end(), parts.front(), together);
    };
    for (std::vector<Proposal> parts : longer_quorum_timeouts(symptom_)) {
      const Runs whole = first_run(joint(parts));
      const bool helps = !whole.empty() && has_gain(whole);
      for (std::size_t i = parts.size(); helps && i-- > 0 && parts.size() > 1;) {
        std::vector<Proposal> fewer = parts;
        fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
        const Runs run = first_run(joint(fewer));
        if (!run.empty() && has_gain(run) && !is_clearly_less(whole, run)) parts = std::move(fewer);
      }
      try_once({joint(parts)});
      if (helps && total_of(whole) * 100 <= total_of(before(1)) * kEqualPercent) return;
    }
  }

  // An operator who needs time comes first, because that is the realistic case.
  void add_actions_at_once(std::vector<Candidate*>& best) {
    const std::size_t known = candidates_.size();
    try_once(trouble_proposals_at_once(symptom_));
    std::vector<Candidate*> fresh = with_result(Result::unconfirmed);
    std::erase_if(fresh, [&](const Candidate* one) { return one->number < known; });
    for (Candidate* one : ranked(fresh)) {
      if (model::has_any(best, [&](const Candidate* other) { return share_name(other->proposal, one->proposal); }))
        continue;
      confirm(*one);
      if (one->result == Result::helps) best.push_back(one);
    }
  }

  // Whom a client asks for metadata is a matter of chance, so one run without a gain does not rule these out.
  void add_short_timeouts(const std::vector<Candidate*>& taken, std::vector<Candidate*>& best) {
    std::vector<Candidate*> helping;
    for (const Proposal& proposal : short_client_timeouts(symptom_)) {
      const auto overlaps = [&](const Candidate* other) { return share_name(other->proposal, proposal); };
      if (model::has_any(taken, overlaps) || model::has_any(helping, overlaps)) continue;
      try_once({proposal});
      const auto one = std::ranges::find(candidates_, proposal.options,
                                         [](const Candidate& known) { return known.proposal.options; });
      if (one == candidates_.end() || (one->result != Result::no_help && one->result != Result::unconfirmed)) continue;
      confirm(*one);
      if (one->result == Result::helps) helping.push_back(&*one);
    }
    best.insert(best.end(), helping.begin(), helping.end());
  }

  void reject_dodge(Candidate& one) const {
    const std::optional<sim::Plan> fair = with_added_brokers_hit(
        one.variant->plan.value(), symptom_.plan.config.brokers.size(), one.variant->summary.worst);
    if (!fair || has_gain(std::vector{runs_.run_alone(*fair)})) return;
    one.result = Result::no_help;
    one.remark = "the fault hit every broker, so it would hit a new one too";
  }

  // A change that does nothing alone may still be needed, if the harm has a second cause.
  std::vector<Candidate*> combinable() {
    std::vector<Candidate*> found;
    for (Candidate& one : candidates_) {
      const bool is_sound = one.is_promising() || (one.result == Result::no_help && one.remark.empty());
      if (is_sound && !one.is_trade_off() && !is_clearly_less(before(1), one.runs)) found.push_back(&one);
    }
    return ranked(found);
  }

  void try_pairs() {
    std::vector<Candidate*> all = combinable();
    if (all.empty()) return;
    const Candidate& best = *all.front();
    const std::int64_t left = total_of(best.runs);
    if (left == 0 || (is_time() && left * 100 <= total_of(before(1)) * kEqualPercent)) return;
    model::stable_sort(all, std::greater(), [&](const Candidate* one) {
      if (one->is_promising() || one->proposal.kind == Kind::design) return model::Duration{INT64_MAX};
      return time_governed_by(one->proposal, best.variant->summary.worst);
    });
    std::vector<Proposal> pairs;
    for (const Candidate* other : all) {
      if (pairs.size() < kMostPartners && !share_name(best.proposal, other->proposal) &&
          can_combine(best.proposal, other->proposal) &&
          !(takes_out_server(best.proposal) && takes_out_server(other->proposal)))
        pairs.push_back(pair_of(symptom_, best.proposal, other->proposal));
    }
    try_once(pairs);
  }

  void try_all_together(bool (*belongs)(const Proposal&)) {
    Proposal all;
    for (const Candidate* one : combinable()) {
      if (belongs(one->proposal)) all = together(std::move(all), one->proposal);
    }
    if (all.names.size() > 1) try_once({all});
  }

  void confirm_as_is(Candidate& one) {
    const bool is_affordable = runs_.run_at_all_moments(*one.variant);
    if (!is_affordable) return;
    judge(one, one.variant->summary.moments, Result::helps);
    if (one.result != Result::helps) return;
    one.remark = runs_.damage_in_calm(one.proposal);
    if (!one.remark.empty()) one.result = Result::harmful;
  }

  void confirm(Candidate& one) {
    confirm_as_is(one);
    if (one.result == Result::helps && !one.proposal.new_release.empty()) find_first_release(one);
    if (one.result == Result::helps && strands_client(one)) add_rebootstrap(one);
    if (one.result == Result::helps && runs_.uses_sample()) confirm_on_whole(one);
  }

  // The sample has shown a gain over all moments, so the whole cluster must only agree.
  void confirm_on_whole(Candidate& one) {
    const auto& [was, is] = one.whole.emplace(runs_.run_whole(*one.variant, harm_));
    one.remark = damage_of(symptom_.harm, was, is_immediate(one.proposal) ? without_pending_harms(was, is) : is,
                           accepts_loss(one.proposal));
    const auto gains_nothing = [&](const sim::RunResult& a, const sim::RunResult& b) {
      return !sim::is_better(true, b.harms[harm_], a.harms[harm_]);
    };
    if (!one.remark.empty()) one.result = Result::harmful;
    if (!std::ranges::equal(was, is, gains_nothing)) return;
    one.result = Result::no_help;
    one.remark = "it helps only on a sample of the cluster";
  }

  // Replaces an action that strands a client at some moment, if the client's return to its bootstrap servers helps.
  void add_rebootstrap(Candidate& one) {
    TrialRuns::Variant* variant = runs_.run_once({together(one.proposal, rebootstrap_proposal())}).front();
    if (variant == nullptr || !variant->plan) return;
    Candidate both{{variant->proposal, harm_}, variant, one.number};
    confirm_as_is(both);
    if (both.result == Result::helps && total_of(both.runs) < total_of(one.runs)) one = std::move(both);
  }

  // Returns the asked run of a proposal, or nothing if it does not apply or the budget is spent.
  Runs first_run(const Proposal& proposal) {
    const TrialRuns::Variant* variant = runs_.run_once({proposal}).front();
    return variant == nullptr || !variant->plan ? Runs() : Runs(variant->summary.runs).first(1);
  }

  // Replaces an upgrade by the one to the first release that does as much, and finds the changes that it needs.
  void find_first_release(Candidate& one) {
    const std::vector<std::string> releases = releases_within(one.proposal);
    const auto first = std::ranges::partition_point(releases, [&](const std::string& release) {
      const Runs run = first_run(with_new_release(one.proposal, release));
      return run.empty() || !has_gain(run) || is_clearly_less(Runs(one.runs).first(1), run);
    });
    if (first != releases.end()) {
      TrialRuns::Variant* variant = runs_.run_once({with_new_release(one.proposal, *first)}).front();
      Candidate earlier{{variant->proposal, harm_}, variant, one.number};
      confirm_as_is(earlier);
      if (earlier.result != Result::helps) return;
      one = std::move(earlier);
    }
    const std::string& previous = first == releases.begin() ? one.proposal.old_release : *std::prev(first);
    for (const model::Change* change : changes_since(previous, one.proposal, symptom_.plan.config.is_kraft())) {
      Proposal undone = one.proposal;
      undone.options.push_back({"--without", std::string(change->id)});
      if (const Runs run = first_run(undone); run.empty() || has_gain(run)) continue;
      // One run may lose the gain by chance.
      TrialRuns::Variant& variant = *runs_.run_once({undone}).front();
      const bool is_affordable = runs_.run_at_all_moments(variant);
      if (is_affordable && !has_gain(variant.summary.runs)) one.fixes.push_back(change);
    }
  }

  std::vector<Candidate*> with_result(Result result) {
    std::vector<Candidate*> found;
    for (Candidate& one : candidates_) {
      if (one.result == result) found.push_back(&one);
    }
    return found;
  }

  // The effect decides, and among equal effects the kind and then the order of the proposals. Trade-offs come last, and
  // a combination follows its first part. More brokers follow what helps at once. All candidates have the same number
  // of runs.
  std::vector<Candidate*> ranked(std::vector<Candidate*> rest) const {
    std::vector<Candidate*> order;
    const auto stage_of = [&](const Candidate* one) {
      const auto is_part = [&](const Candidate* other) {
        return other->is_promising() && is_part_of(other->proposal, one->proposal);
      };
      return std::pair(one->is_trade_off(), model::has_any(rest, is_part) && !model::has_any(order, is_part));
    };
    const auto helps_at_once = [](const Candidate* one) {
      return one->is_promising() && !one->is_trade_off() && is_immediate(one->proposal);
    };
    while (!rest.empty()) {
      const Candidate* best = std::ranges::min(
          rest, {}, [&](const Candidate* one) { return std::pair(stage_of(one), total_of(one->runs)); });
      auto next = std::ranges::min_element(rest, {}, [&](const Candidate* one) {
        return std::tuple(stage_of(one), is_clearly_less(best->runs, one->runs), one->proposal.kind, one->number);
      });
      const auto sooner = std::ranges::min_element(
          rest, {}, [&](const Candidate* one) { return std::pair(!helps_at_once(one), total_of(one->runs)); });
      if (needs_brokers((*next)->proposal) && helps_at_once(*sooner)) next = sooner;
      order.push_back(*next);
      rest.erase(next);
    }
    return order;
  }

  Symptom symptom_;
  TrialRuns& runs_;
  std::size_t harm_;
  std::deque<Candidate> candidates_;  // pointers to them stay valid
};

}  // namespace

Advice find_remedies(const Symptom& symptom, const AdviceRequest& request) {
  TrialRuns runs(symptom, request.range, request.harms, request.experiment);
  std::deque<RemedySearch> searches;
  std::vector<Candidate*> best;
  Advice advice;
  advice.harms = request.harms;
  for (const sim::Expectation* limit : broken_limits(symptom.plan, symptom.outcome)) {
    if (limit->form == sim::Expectation::Form::harm && !request.harms.empty() && limit->harm == request.harms.front())
      advice.limit = limit->most;
  }
  for (const std::size_t harm : request.harms) {
    if (reports::exceeds_each_episode(symptom.outcome.impact, harm)) advice.totals.push_back(harm);
    RemedySearch& search = searches.emplace_back(
        Symptom{symptom.plan, symptom.outcome, symptom.scenario, symptom.load, harm, kind_of_measure(harm)}, runs);
    search.try_proposals();
    const auto settled = static_cast<std::size_t>(std::ranges::count(best, false, &Candidate::is_trade_off));
    const std::vector<Candidate*> more =
        search.confirm_best(std::max<std::size_t>(kMostRecommended - settled, 1), best);
    // A second harm gets at least the last place.
    best.insert(best.begin() + static_cast<std::ptrdiff_t>(std::min(best.size(), kMostRecommended - 1)), more.begin(),
                more.end());
  }
  model::stable_sort(best, {}, &Candidate::is_trade_off);
  for (std::size_t i = 0; i < std::min(best.size(), kMostRecommended); ++i) best[i]->is_recommended = true;
  for (RemedySearch& search : searches) {
    if (request.confirms_all) search.confirm_rest();
    search.append_to(advice.trials);
  }
  advice.before = runs.whole_before();
  if (runs.uses_sample()) advice.sampled_moments = runs.before().moments;
  advice.has_met_budget = runs.has_met_budget();
  return advice;
}

}  // namespace remedies
