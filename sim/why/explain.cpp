#include "sim/why/explain.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "model/base/stable_sort.h"
#include "model/invariants/invariant.h"
#include "sim/kernel/world.h"

namespace sim {
namespace {

// How many steps a story has that goes back to no fault: the nearest ones.
constexpr std::size_t kNearest = 8;

// How much a link costs in a story. A link that explains less costs more.
int cost_of(LinkKind kind) {
  switch (kind) {
    case LinkKind::message:
    case LinkKind::timer:
    case LinkKind::connection:
    case LinkKind::fault:
    case LinkKind::held_back:
      return 2;
    case LinkKind::state:
      return 8;
    case LinkKind::undoing:
    case LinkKind::trigger:
    case LinkKind::decided:
    case LinkKind::silence:
    case LinkKind::not_copied:
    case LinkKind::needed:
      break;
  }
  return 1;
}

// Every step from which a target can be reached, the nearest first, and how.
struct Ways {
  std::vector<Cause> order;
  std::map<std::size_t, const Link*> onward;  // by order of the run

  // A `not_copied` link explains which records are missing, but not who was elected and why. Without
  // `takes_not_copied` the ways avoid such links.
  Ways(const CausalRun& run, const Slice& slice, bool takes_not_copied) {
    std::map<std::size_t, std::vector<const Link*>> links;  // by order of what they lead to
    for (const Link& link : slice.links) {
      if (link.kind != LinkKind::not_copied || takes_not_copied) links[run.order(link.to)].push_back(&link);
    }
    std::map<std::size_t, int> costs;
    std::map<std::size_t, Cause> steps;
    std::set<std::pair<int, std::size_t>> open;
    for (const Cause step : slice.steps) steps[run.order(step)] = step;
    for (const Cause target : slice.targets) open.emplace(costs[run.order(target)] = 0, run.order(target));
    while (!open.empty()) {
      const auto [cost, to] = *open.begin();
      open.erase(open.begin());
      order.push_back(steps[to]);
      for (const Link* link : links[to]) {
        const std::size_t from = run.order(link->from);
        const int more = cost + cost_of(link->kind);
        const auto known = costs.find(from);
        if (known != costs.end() && known->second <= more) continue;
        if (known != costs.end()) open.erase({known->second, from});
        costs[from] = more;
        onward[from] = link;
        open.emplace(more, from);
      }
    }
  }
};

class Storyteller {
 public:
  Storyteller(const CausalRun& run, const Slice& slice)
      : run_(run), slice_(slice), all_(run, slice, true), without_copies_(run, slice, false) {
    for (const Cause target : slice_.targets) choose(target);
  }

  // Adds a step, and the steps by which it led to a target.
  void tell(Cause step) {
    follow(step, all_);
    follow(step, without_copies_);
  }
  // The elections by which its nodes have their roles, back to something that is told.
  void tell_elections() {
    for (const Link& link : slice_.links) {
      if (link.kind == LinkKind::decided && is_told(link.to) && !is_told(link.from)) tell_back_to_told(link.from);
    }
  }
  void tell_nearest() {
    for (std::size_t i = 0; i < all_.order.size() && chosen_.size() < kNearest; ++i) choose(all_.order[i]);
  }

  // The faults of the slice, without the ends of faults.
  std::vector<Cause> faults() const {
    std::vector<Cause> faults;
    for (const Cause step : all_.order) {
      if (step.is_fault() && !run_.fault(step.fault()).applied.undo) faults.push_back(step);
    }
    return faults;
  }

  Slice story() const {
    Slice story;
    story.targets = slice_.targets;
    for (const Cause step : slice_.steps) {
      if (chosen_.contains(run_.order(step))) story.steps.push_back(step);
    }
    for (const Link& link : slice_.links) {
      if (chosen_.contains(run_.order(link.from)) && chosen_.contains(run_.order(link.to))) story.links.push_back(link);
    }
    return story;
  }

 private:
  void choose(Cause step) { chosen_.insert(run_.order(step)); }
  bool is_told(Cause step) const { return chosen_.contains(run_.order(step)); }

  // Adds the fewest steps that connect `step` to a step that is told. Adds none if no such step led there.
  void tell_back_to_told(Cause step) {
    std::vector<Cause> reached{step};
    std::vector<std::size_t> before{0};  // by `reached`: where it was reached from
    for (std::size_t i = 0; i < reached.size(); ++i) {
      if (is_told(reached[i])) {
        for (; i != 0; i = before[i]) choose(reached[i]);
        return choose(step);
      }
      for (const Link& link : slice_.links) {
        const bool is_idle_fault = link.from.is_fault() && !is_told(link.from);
        if (link.to != reached[i] || is_idle_fault) continue;
        if (std::find(reached.begin(), reached.end(), link.from) != reached.end()) continue;
        reached.push_back(link.from);
        before.push_back(i);
      }
    }
  }

  void follow(Cause step, const Ways& ways) {
    choose(step);
    for (auto link = ways.onward.find(run_.order(step)); link != ways.onward.end();
         link = ways.onward.find(run_.order(step))) {
      step = link->second->to;
      choose(step);
    }
  }

  const CausalRun& run_;
  const Slice& slice_;
  Ways all_, without_copies_;
  std::set<std::size_t> chosen_;  // by order of the run
};

// The last application of the row no later than that.
Cause applied_by(const CausalRun& run, std::size_t row, Time until) {
  Cause last;
  for (const RecordedFault& fault : run.outcome.faults) {
    if (fault.applied.row == row && !fault.applied.undo && fault.applied.at <= until) {
      last = Cause::fault(fault.applied.number);
    }
  }
  return last;
}

// Adds a fault that left no trace, but without which the run is another one.
void add_fault(Slice& slice, const CausalRun& run, Cause fault) {
  const auto place = std::find_if(slice.steps.begin(), slice.steps.end(),
                                  [&](Cause step) { return run.order(step) > run.order(fault); });
  slice.steps.insert(place, fault);
  if (slice.targets.empty() || run.order(slice.targets.back()) < run.order(fault)) return;
  slice.links.push_back({fault, slice.targets.back(), LinkKind::needed, {}, 0});
}

// Index of the last fact that the step told beyond routine; none: it told none.
std::optional<std::size_t> kind_of(const CausalRun& run, Cause step) {
  if (!step.is_event()) return std::nullopt;
  const CausalEvent& event = run.event(step.event());
  for (std::size_t f = event.facts_end; f-- > event.facts_begin;) {
    const model::Fact& fact = run.outcome.facts[f].fact;
    if (!is_routine(fact)) return fact.index();
  }
  return std::nullopt;
}

// A step that only passes on the news of a death, a return or an election.
bool is_on_the_way(const CausalRun& run, Cause step) {
  using namespace model;
  constexpr FactSet kOnTheWay = facts_of<ZkSessionOpened, BrokerRegistered, BrokerUnregistered, ZkConnectionLost,
                                         BelievesController, ControllerRaceLost, ControllerSeesBrokers, BecameFollower,
                                         IsrCommitted, QuorumRoleChanged, VoteAnswered>();
  if (!step.is_event()) return false;
  const CausalEvent& event = run.event(step.event());
  for (std::size_t f = event.facts_begin; f < event.facts_end; ++f) {
    const Fact& fact = run.outcome.facts[f].fact;
    if (!is_routine(fact) && !contains(kOnTheWay, fact.index())) return false;
  }
  return true;
}

// Removes the step, and links its causes directly to its effects.
void pass_through(Slice& story, Cause step) {
  std::vector<Link> in, out;
  for (const Link& link : story.links) {
    if (link.to == step) in.push_back(link);
    if (link.from == step) out.push_back(link);
  }
  std::erase_if(story.links, [&](const Link& link) { return link.to == step || link.from == step; });
  std::erase(story.steps, step);
  for (const Link& before : in) {
    for (const Link& after : out) {
      const bool is_known = std::any_of(story.links.begin(), story.links.end(), [&](const Link& link) {
        return link.from == before.from && link.to == after.to;
      });
      if (is_known) continue;
      const bool is_given = after.kind == LinkKind::state || after.kind == LinkKind::decided;
      Link through{before.from, after.to, is_given ? after.kind : LinkKind::message, before.through, 0};
      through.through.push_back(step.event());
      through.through.insert(through.through.end(), after.through.begin(), after.through.end());
      story.links.push_back(std::move(through));
    }
  }
}

bool explains_itself(const Slice& story, Cause step) {
  return std::any_of(story.links.begin(), story.links.end(), [&](const Link& link) {
    return link.to == step &&
           (link.kind == LinkKind::silence || link.kind == LinkKind::not_copied || link.kind == LinkKind::needed);
  });
}

bool is_target(const Slice& story, Cause step) {
  return std::find(story.targets.begin(), story.targets.end(), step) != story.targets.end();
}

// Of steps in a row by which one node tells the same again and again the first one stays.
void fold(Explanation& explanation, const CausalRun& run) {
  constexpr std::size_t kRow = 4;
  Slice& story = explanation.story;
  for (std::size_t first = 0; first < story.steps.size(); ++first) {
    const Cause step = story.steps[first];
    const std::optional<std::size_t> kind = kind_of(run, step);
    std::size_t end = first + 1;
    while (kind && end < story.steps.size() && kind_of(run, story.steps[end]) == kind &&
           !is_target(story, story.steps[end]) &&
           run.event(story.steps[end].event()).node == run.event(step.event()).node) {
      ++end;
    }
    if (end - first < kRow) continue;
    explanation.repeated.push_back({step, end - first - 1});
    const std::vector<Cause> same(story.steps.begin() + static_cast<std::ptrdiff_t>(first + 1),
                                  story.steps.begin() + static_cast<std::ptrdiff_t>(end));
    for (const Cause other : same) pass_through(story, other);
  }
}

void condense(Explanation& explanation, const CausalRun& run) {
  Slice& story = explanation.story;
  const std::vector<Cause> steps = story.steps;
  for (const Cause step : steps) {
    if (is_on_the_way(run, step) && !is_target(story, step) && !explains_itself(story, step)) {
      pass_through(story, step);
    }
  }
  fold(explanation, run);
  model::stable_sort(story.links, [&](const Link& a, const Link& b) { return run.order(a.to) < run.order(b.to); });
}

}  // namespace

Explanation explain(const Plan& plan, const CausalRun& run, const Question& question) {
  Slice slice;
  if (!question.targets.empty()) slice = slice_of(plan, run, question.targets, question.finding.partition);
  const bool is_found = question.finding.kind != Finding::Kind::none || question.targets.empty();
  const Time until = is_found ? question.finding.at : run.at(question.targets.back());
  Explanation explanation;
  explanation.needs = needs_of(plan, run, question.finding, until);
  const Needs& needs = explanation.needs;
  std::vector<Cause> faults = Storyteller(run, slice).faults();
  if (needs.is_known) {
    const auto is_needed = [&](Cause fault) {
      const std::size_t row = run.fault(fault.fault()).applied.row;
      return std::binary_search(needs.enough.begin(), needs.enough.end(), row);
    };
    std::erase_if(faults, [&](Cause fault) { return !is_needed(fault); });
    for (const std::size_t row : needs.enough) {
      const bool is_there = std::any_of(faults.begin(), faults.end(),
                                        [&](Cause fault) { return run.fault(fault.fault()).applied.row == row; });
      if (is_there) continue;
      faults.push_back(applied_by(run, row, until));
      add_fault(slice, run, faults.back());
    }
  }
  Storyteller teller(run, slice);
  for (const Cause fault : faults) teller.tell(fault);
  if (faults.empty()) teller.tell_nearest();
  teller.tell_elections();
  explanation.story = teller.story();
  explanation.partition = question.finding.partition;
  explanation.finding = question.finding;
  condense(explanation, run);
  return explanation;
}

std::vector<Cause> essence_of(const Slice& slice, std::size_t most) {
  std::vector<Cause> chosen = slice.targets;
  const auto add = [&](Cause step) {
    if (chosen.size() < most && std::find(chosen.begin(), chosen.end(), step) == chosen.end()) chosen.push_back(step);
  };
  // A fault that only ended another one is shown with that one.
  for (const Cause step : slice.steps) {
    if (step.is_fault()) add(step);
  }
  std::vector<Cause> near = slice.targets;
  for (std::size_t i = 0; i < near.size() && chosen.size() < most; ++i) {
    for (const Link& link : slice.links) {
      if (link.to != near[i] || std::find(near.begin(), near.end(), link.from) != near.end()) continue;
      near.push_back(link.from);
      add(link.from);
    }
  }
  std::vector<Cause> ordered;
  for (const Cause step : slice.steps) {
    if (std::find(chosen.begin(), chosen.end(), step) != chosen.end()) ordered.push_back(step);
  }
  return ordered;
}

Question question_of(const Plan& plan, const CausalRun& run, Cause step) {
  return {{step}, finding_of_step(plan, run, step)};
}

Question question_of_state(const Plan& plan, const CausalRun& run, const Condition& condition, Time at) {
  Question question;
  Finding& finding = question.finding;
  finding.kind = Finding::Kind::state;
  finding.condition = condition;
  finding.at = at;
  using enum Condition::Word;
  constexpr std::array kOfPartitions{isr, leader, high_watermark, log_end_offset, role};
  if (std::find(kOfPartitions.begin(), kOfPartitions.end(), condition.word) != kOfPartitions.end()) {
    finding.partition = condition.partition;
  }
  Cause last;
  if (is_count(condition.word)) {
    std::int64_t count = 0;
    for (std::size_t i = 0; i < run.told_by.size() && run.outcome.facts[i].at <= at; ++i) {
      const std::int64_t more = counted_by(condition, run.outcome.facts[i].node, run.outcome.facts[i].fact);
      count += more;
      if (more != 0) last = run.told_by[i];
    }
    finding.value = std::to_string(count);
  } else {
    StepFollower follower;
    World world(plan, &follower);
    finding.value = value_text(condition, world.view());
    while (world.step_until(at)) {
      std::string value = value_text(condition, world.view());
      if (value == finding.value) continue;
      finding.value = std::move(value);
      last = follower.last();
    }
  }
  if (last != Cause()) question.targets.push_back(last);
  return question;
}

Question question_of_breach(const CausalRun& run, std::size_t invariant) {
  const InvariantResult& result = run.outcome.invariants[invariant];
  Question question;
  if (!result.broken) return question;
  question.finding.kind = Finding::Kind::breach;
  question.finding.invariant = invariant;
  question.finding.at = result.at;
  if (result.breach.has_partition) question.finding.partition = result.breach.partition;
  std::vector<Cause>& causes = question.targets;
  const model::FactSet exposing = model::invariants()[invariant].exposed_by;
  const std::size_t end = result.event == 0 ? run.told_by.size() : run.event(result.event).facts_end;
  for (std::size_t i = end; i-- > 0 && causes.empty();) {
    const model::Fact& fact = run.outcome.facts[i].fact;
    const model::PartitionId* about = model::partition_of(fact);
    const bool is_elsewhere = about != nullptr && result.breach.has_partition && *about != result.breach.partition;
    if (!model::contains(exposing, fact.index()) || is_elsewhere || run.told_by[i] == Cause()) continue;
    causes.push_back(run.told_by[i]);
  }
  const Cause shown = Cause::event(result.event);
  if (result.event != 0 && std::find(causes.begin(), causes.end(), shown) == causes.end()) causes.push_back(shown);
  return question;
}

}  // namespace sim
