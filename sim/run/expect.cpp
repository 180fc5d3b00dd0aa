#include "sim/run/expect.h"

#include <algorithm>
#include <string>
#include <utility>

#include "model/text.h"
#include "sim/kernel/number_words.h"
#include "sim/run/checks.h"
#include "sim/run/impact/impact.h"
#include "sim/run/record_guards.h"

namespace sim {
namespace {

// A search runs the world by itself, so the state of an invariant is judged in on_step_over() instead.
bool is_about_state(const Expectation& row) { return row.form == Expectation::Form::state && !row.is_invariant(); }
bool is_lasting_state(const Expectation& row) { return row.form == Expectation::Form::state && row.is_invariant(); }
bool is_about_facts(const Expectation& row) {
  return row.form != Expectation::Form::state && row.form != Expectation::Form::harm &&
         row.form != Expectation::Form::catches && row.why_vacuous.empty();
}

// A KRaft controller that finds no leader emits no election_failed, but commits a state without a leader. That state
// counts as the fact. The controller may commit it repeatedly, so a row that counts or relates facts ignores it.
bool accepts_leaderless_state(const Expectation& row, const model::ClusterConfig& config) {
  return row.pattern.fact == model::kFactIndex<model::ElectionFailed> && config.is_kraft() && !row.is_relation() &&
         row.times == 0;
}

// "14.250 s"; negative during the boot.
std::string time_text(Time at) { return seconds_text(at.us) + " s"; }

std::string fact_text(const model::ClusterConfig& config, Time at, model::NodeId teller, const model::Fact& fact) {
  std::string text{model::name_of(fact)};
  text += " by " + config.name_of(teller) + " at " + time_text(at);
  const char* separator = ": ";
  for (const model::FieldText& field : model::fields_of(fact, config)) {
    text += separator + std::string(field.name) + " " + field.text;
    separator = ", ";
  }
  return text;
}

void leave_open(Doubt doubt, ExpectationResult& result) {
  result.cure = words_of(doubt).cure;
  result.needs_later_end = needs_later_end(doubt);
}

}  // namespace

Expectations::Expectations(const Plan& plan)
    : plan_(plan),
      results_(plan.expectations.size()),
      progress_(plan.expectations.size()),
      counts_(plan.expectations.size()) {
  for (const Expectation& row : plan.expectations) {
    if (is_about_facts(row)) facts_ |= model::FactSet{1} << row.pattern.fact;
    if (row.form == Expectation::Form::followed_by) facts_ |= model::FactSet{1} << row.sequel.fact;
    if (accepts_leaderless_state(row, plan.config)) facts_ |= model::facts_of<model::PartitionStateChanged>();
    if (row.restart) facts_ |= model::FactSet{1} << row.restart->fact;
    watches_steps_ |= row.needs_calm || is_lasting_state(row);
    if (is_count(row.condition.word)) facts_ |= facts_about(row.condition.word);
  }
}

void Expectations::decide(std::size_t i, bool met, Time at) {
  results_[i].decided = true;
  results_[i].met = met;
  results_[i].at = at;
}

void Expectations::on_fact(Time at, model::NodeId teller, const model::Fact& fact) {
  if (!model::contains(facts_, fact.index())) return;
  for (std::size_t i = 0; i < results_.size(); ++i) {
    const Expectation& row = plan_.expectations[i];
    counts_[i] += counted_by(row.condition, teller, fact);
    if (!is_about_facts(row) || results_[i].decided) continue;
    if (row.pattern.fact == fact.index()) results_[i].culprit = ++progress_[i].seen;
    if (row.is_relation()) {
      judge_relation(i, at, teller, fact);
    } else if (row.pattern.fact == fact.index()) {
      judge_fact(i, at, teller, fact);
    } else if (accepts_leaderless_state(row, plan_.config)) {
      const auto* changed = std::get_if<model::PartitionStateChanged>(&fact);
      if (changed != nullptr && changed->state.leader == model::kNoNode)
        judge_fact(i, at, teller, model::ElectionFailed{changed->partition});
    }
  }
}

void Expectations::on_step_over(Time at, const World& world, bool is_calm) {
  for (std::size_t i = 0; i < results_.size(); ++i) {
    const Expectation& row = plan_.expectations[i];
    if (results_[i].decided || at < row.from) continue;
    if (row.needs_calm && row.form == Expectation::Form::followed_by && calm_since_ && !is_calm)
      look_for_overdue(i, at);
    if (!is_lasting_state(row)) continue;
    results_[i].is_exercised = true;
    judge_state(i, at, false, world);
    if (results_[i].decided) results_[i].found += " at " + time_text(at);
  }
  calm_since_ = is_calm ? std::optional(calm_since_.value_or(at)) : std::nullopt;
}

Time Expectations::deadline_of(const Expectation& row, Time at) const {
  if (!row.needs_calm) return at + row.within;
  return calm_since_ ? std::max(at, *calm_since_) + row.within : kNoDeadline;
}

// A field of `per` that the fact lacks does not restrict the groups.
void Expectations::restart_groups(std::size_t i, model::NodeId teller, const model::Fact& fact) {
  const std::vector<model::FieldText> fields = model::fields_of(fact, plan_.config);
  std::erase_if(progress_[i].sightings, [&](const auto& entry) {
    const RecordedFact& told = entry.second.told;
    return std::ranges::all_of(plan_.expectations[i].per, [&](const std::string& field) {
      return (field != "node" && std::ranges::count(fields, field, &model::FieldText::name) == 0) ||
             field_text(field, plan_.config, teller, fact) == field_text(field, plan_.config, told.node, told.fact);
    });
  });
}

void Expectations::judge_relation(std::size_t i, Time at, model::NodeId teller, const model::Fact& fact) {
  const Expectation& row = plan_.expectations[i];
  const model::ClusterConfig& config = plan_.config;
  const bool waits = row.form == Expectation::Form::followed_by;
  if (row.restart && matches(*row.restart, config, teller, fact)) {
    if (waits) look_for_overdue(i, at);
    if (results_[i].decided) return;
    restart_groups(i, teller, fact);
  }
  const bool is_sequel = waits && matches(row.sequel, config, teller, fact),
             is_match = matches(row.pattern, config, teller, fact);
  if ((!is_sequel && !is_match) || (row.needs_calm && !waits && !calm_since_)) return;
  const auto values_of = [&](const std::vector<std::string>& fields) {
    std::string values;
    for (const std::string& field : fields) values += field_text(field, config, teller, fact) + "\n";
    return values;
  };
  const std::string key = values_of(row.per);
  auto& sightings = progress_[i].sightings;
  if (const auto open = sightings.find(key); is_sequel && open != sightings.end()) {
    if (at > deadline_of(row, open->second.told.at)) return look_for_overdue(i, at);
    sightings.erase(open);
  }
  if (!is_match || (!row.once_per.empty() && !progress_[i].counted.insert(values_of(row.once_per)).second) ||
      at < row.from)
    return;
  results_[i].is_exercised = true;
  const Sighting now{{at, teller, fact}, progress_[i].seen};
  const auto [known, is_first] = sightings.try_emplace(key, now);
  if (is_first || waits) return;
  const RecordedFact earlier = std::exchange(known->second, now).told;
  const std::string was = field_text(row.field, config, earlier.node, earlier.fact),
                    is = field_text(row.field, config, teller, fact);
  if (row.form == Expectation::Form::same ? is == was : std::stoll(is) >= std::stoll(was)) return;
  results_[i].found =
      fact_text(config, at, teller, fact) + ", but " + row.field + " was " + was + " at " + time_text(earlier.at);
  decide(i, false, at);
}

void Expectations::look_for_overdue(std::size_t i, Time now) {
  const auto& open = progress_[i].sightings;
  const auto oldest = std::ranges::min_element(open, {}, [](const auto& entry) { return entry.second.number; });
  if (oldest == open.end()) return;
  const RecordedFact& told = oldest->second.told;
  const Time due = deadline_of(plan_.expectations[i], told.at);
  if (now <= due) return;
  results_[i].found =
      "nothing until " + time_text(due) + " after " + fact_text(plan_.config, told.at, told.node, told.fact);
  results_[i].culprit = oldest->second.number;
  decide(i, false, due);
}

void Expectations::judge_fact(std::size_t i, Time at, model::NodeId teller, const model::Fact& fact) {
  const Expectation& row = plan_.expectations[i];
  const bool in_time = row.from <= at && at <= row.to;
  if (!in_time || !matches(row.pattern, plan_.config, teller, fact)) {
    if (row.form == Expectation::Form::fact) note_nearest(i, at, teller, fact);
    return;
  }
  ++progress_[i].count;
  if (row.form == Expectation::Form::never) {
    results_[i].found = fact_text(plan_.config, at, teller, fact);
    return decide(i, false, at);
  }
  if (row.times == 0) {
    results_[i].found = fact_text(plan_.config, at, teller, fact);
    return decide(i, true, at);
  }
  if (progress_[i].count > row.times) {
    results_[i].found = "once more: " + fact_text(plan_.config, at, teller, fact);
    return decide(i, false, at);
  }
}

// The fact of that name that agrees in most: each wanted field counts, and so does the window. Of equals the one that
// is nearest in time, then the first.
void Expectations::note_nearest(std::size_t i, Time at, model::NodeId teller, const model::Fact& fact) {
  const Expectation& row = plan_.expectations[i];
  const model::Duration outside = at < row.from ? row.from - at : at > row.to ? at - row.to : model::Duration{};
  const std::size_t agreeing =
      agreeing_fields(row.pattern, plan_.config, teller, fact) + (outside.us == 0 ? std::size_t{1} : std::size_t{0});
  Progress& progress = progress_[i];
  const bool is_nearer =
      agreeing > progress.agreeing || (agreeing == progress.agreeing && outside < progress.nearest_outside);
  if (progress.has_nearest && !is_nearer) return;
  progress.has_nearest = true;
  progress.agreeing = agreeing;
  progress.nearest_outside = outside;
  results_[i].found = fact_text(plan_.config, at, teller, fact);
}

std::optional<Time> Expectations::next_look(Time after) const {
  std::optional<Time> next;
  for (std::size_t i = 0; i < results_.size(); ++i) {
    const Expectation& row = plan_.expectations[i];
    if (!is_about_state(row) || results_[i].decided) continue;
    // A window beyond the end is watched to the end.
    for (const Time at : {row.from, std::min(row.to, plan_.until)}) {
      if (at > after && at <= plan_.until && (!next || at < *next)) next = at;
    }
  }
  return next;
}

bool Expectations::is_watching(Time at) const {
  for (std::size_t i = 0; i < results_.size(); ++i) {
    const Expectation& row = plan_.expectations[i];
    if (is_about_state(row) && !results_[i].decided && row.from <= at && at < row.to) return true;
  }
  return false;
}

void Expectations::run_until(World& world, Time end) {
  while (const auto next = next_look(looked_)) {
    while (is_watching(looked_) && world.step_until(std::min(*next, end))) {
      looked_ = world.now();
      judge_states(looked_, false, world);
    }
    if (*next > end && end < plan_.until) break;
    world.run_until(*next);
    looked_ = *next;
    judge_states(looked_, true, world);
  }
  world.run_until(end);
}

// While an instant is under way, only open windows look: a window begins, and a single time is judged, when all of
// its instant has happened.
void Expectations::judge_states(Time at, bool is_complete, const World& world) {
  for (std::size_t i = 0; i < results_.size(); ++i) {
    const Expectation& row = plan_.expectations[i];
    if (!is_about_state(row) || results_[i].decided || at < row.from || at > row.to) continue;
    if (is_complete || row.from < at) judge_state(i, at, is_complete && at == row.to, world);
  }
}

void Expectations::judge_state(std::size_t i, Time at, bool is_last, const World& world) {
  const Expectation& row = plan_.expectations[i];
  bool is_so = false;
  if (is_count(row.condition.word)) {
    const std::int64_t count = counts_[i];
    is_so = row.condition.least <= count && count <= row.condition.most;
    results_[i].found = std::to_string(count);
  } else {
    is_so = holds(row.condition, world.view());
    results_[i].found = value_text(row.condition, world.view());
  }
  // One instant is enough to meet an expectation of "at some instant", and to break one of "always".
  if (is_last || is_so != row.always) decide(i, is_so, at);
}

std::vector<ExpectationResult> Expectations::conclude(const Impact& impact) {
  for (std::size_t i = 0; i < results_.size(); ++i) {
    const Expectation& row = plan_.expectations[i];
    if (!row.why_vacuous.empty()) {
      results_[i].found = row.why_vacuous;
      continue;
    }
    if (row.form == Expectation::Form::harm) {
      results_[i] = judge_limit(row, impact, words_of(impact.harms[row.harm].doubt));
      if (results_[i].decided) results_[i].at = plan_.until;
    }
    if (is_lasting_state(row) && results_[i].is_exercised && !results_[i].decided) decide(i, true, plan_.until);
    // Every run could have had the fact that a "never" forbids.
    if (row.form == Expectation::Form::never) results_[i].is_exercised = row.from <= plan_.until;
    if (!results_[i].decided && row.form == Expectation::Form::followed_by) look_for_overdue(i, plan_.until);
    if (results_[i].decided || !is_about_facts(row)) continue;
    // If the run ends before the window does, the expectation stays undecided. A window without an end lasts as long as
    // the run.
    const bool seen = row.from <= plan_.until && (row.to <= plan_.until || row.to.us == INT64_MAX);
    if (!seen) continue;
    const Measure forbidden = count_for_guard(plan_, row, impact);
    if (forbidden.value > 0) {
      results_[i].found = std::to_string(forbidden.value) + " of the records that were sent with acks=0 are lost";
      results_[i].culprit = 0;
      decide(i, false, std::min(row.to, plan_.until));
      continue;
    }
    if (!forbidden.is_exact()) {
      results_[i].found = words_of(forbidden.doubt).reason;
      leave_open(forbidden.doubt, results_[i]);
      continue;
    }
    const bool met = row.form == Expectation::Form::never || row.is_relation() ||
                     (row.times != 0 && progress_[i].count == row.times);
    decide(i, met, std::min(row.to, plan_.until));
    if (!met && row.times != 0) results_[i].found = std::to_string(progress_[i].count) + " times";
  }
  for (std::size_t i = 0; i < results_.size(); ++i) {
    if (results_[i].decided || !results_[i].cure.empty() || !plan_.expectations[i].why_vacuous.empty()) continue;
    results_[i].found = "the run ends at " + time_text(plan_.until);
    results_[i].cure = "choose a later --until";
  }
  return std::move(results_);
}

}  // namespace sim
