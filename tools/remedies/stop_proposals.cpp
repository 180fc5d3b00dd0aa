// Planned stops of brokers that overlap each other or an outage, done later instead.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "model/base/stable_sort.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/fault_windows.h"
#include "scenarios/plan/rolling_restart.h"
#include "sim/kernel/fault_moment.h"
#include "sim/kernel/number_words.h"
#include "tools/remedies/proposals.h"

namespace remedies {
namespace {

// The return of a broker falls differently between the heartbeats at another moment.
constexpr model::Duration kMargin = model::seconds(5);
constexpr std::size_t kMostStops = 8;

// The time in which one broker is stopped.
struct PlannedStop {
  model::NodeId broker{};
  sim::Time at;  // the latest time of a window
  model::Duration lasts;
  std::size_t row = 0;                     // of Plan::faults
  std::optional<std::size_t> start_row{};  // if a fault of its own starts the broker again
  bool shares_row = false;
  bool replaces_disk = false;  // kMargin after the stop
};

// Returns nothing if some broker does not return, or if its stop cannot be moved.
std::vector<PlannedStop> planned_stops(const Symptom& symptom) {
  std::vector<PlannedStop> stops;
  const std::vector<sim::RecordedFault>& faults = symptom.outcome.faults;
  for (auto stop = faults.begin(); stop != faults.end(); ++stop) {
    const sim::AppliedFault& applied = stop->applied;
    const sim::Fault& fault = symptom.plan.faults[applied.row];
    if (fault.kind != sim::FaultKind::stop || applied.undo) continue;
    const bool has_own_window =
        fault.window && !stops.empty() && fault.window != symptom.plan.faults[stops[0].row].window;
    if (has_trigger(fault) || has_own_window) return {};
    for (const model::NodeId broker : applied.who) {
      const auto start = std::find_if(stop, faults.end(), [&](const sim::RecordedFault& one) {
        return symptom.plan.faults[one.applied.row].kind == sim::FaultKind::start &&
               one.applied.who == std::vector{broker};
      });
      if (!symptom.plan.config.is_broker(broker) || (!fault.lasts && start == faults.end())) return {};
      stops.push_back({broker, fault.window ? fault.window->last : applied.at,
                       fault.lasts ? *fault.lasts : start->applied.at - applied.at, applied.row,
                       fault.lasts ? std::nullopt : std::optional(start->applied.row), applied.who.size() > 1});
    }
  }
  return stops;
}

// Runs this stop alone. Returns how long after its beginning every ISR is full again.
std::optional<model::Duration> time_until_full(const sim::Plan& asked, const PlannedStop& stop) {
  const sim::Time end = stop.at + stop.lasts + std::max(stop.lasts, model::seconds(60));
  sim::Plan plan = with_later_end(asked, std::max(end - asked.until, model::Duration{}));
  plan.until = end;
  plan.expectations.clear();
  std::erase_if(plan.faults, [](const sim::Fault& one) { return one.at >= sim::Time{0} && is_disturbance(one.kind); });
  sim::Fault& fault = plan.faults.emplace_back();
  fault.kind = sim::FaultKind::stop;
  fault.at = stop.at;
  fault.lasts = stop.lasts;
  fault.who.emplace_back().node = stop.broker;
  if (stop.replaces_disk) {
    sim::Fault wipe = fault;
    wipe.kind = sim::FaultKind::wipe;
    wipe.at = stop.at + kMargin;
    wipe.lasts.reset();
    plan.faults.push_back(std::move(wipe));
  }
  std::erase_if(plan.faults,
                [&](const sim::Fault& one) { return one.kind == sim::FaultKind::start && one.at >= sim::Time{0}; });
  const std::optional<sim::Time> healthy = sim::run(plan, {.keep_figures = true}).impact.healthy_from;
  return healthy ? std::optional(std::max(*healthy - stop.at, stop.lasts)) : std::nullopt;
}

// An entry of "faults" that has a time or a window.
struct TimedEntry {
  std::size_t place = 0;
  std::string_view verb;
  std::string targets;  // "b1,b2"
  sim::Time at;         // the earliest time of a window
};

// Returns the entries with these verbs, the earliest first.
std::vector<TimedEntry> timed_entries(const Symptom& symptom, std::initializer_list<std::string_view> verbs) {
  const scenarios::Source source("", "");
  scenarios::Problems ignored(source);
  const std::vector<scenarios::Value>& faults = part_or_null(symptom.scenario, "faults").items;
  std::vector<TimedEntry> entries;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    for (const std::string_view verb : verbs) {
      const scenarios::Value *who = faults[i].find(verb), *at = faults[i].find("at");
      if (who == nullptr || at == nullptr) continue;
      std::string targets = json_of(*who);
      std::erase_if(targets, [](char sign) { return sign == '"' || sign == '[' || sign == ']' || sign == ' '; });
      if (const auto window = read_fault_time(*at, {{0}, scenarios::kUntilMax}, ignored))
        entries.push_back({i, verb, targets, window->first});
    }
  }
  model::stable_sort(entries, {}, &TimedEntry::at);
  return entries;
}

// Keeps the faults that come before a stop at that time, each at the end of its window, and lets the cluster recover
// from them. nullopt: there is no such fault.
std::optional<sim::Plan> plan_before(sim::Plan plan, sim::Time stop) {
  constexpr model::Duration kRecovery = model::seconds(60);
  std::erase_if(plan.faults, [&](const sim::Fault& one) {
    const sim::Time first = one.window ? one.window->first + one.window->offset : one.at;
    return is_disturbance(one.kind) && (first > stop || (first == stop && one.kind == sim::FaultKind::stop));
  });
  if (std::ranges::none_of(plan.faults, sim::is_disturbance, &sim::Fault::kind)) return std::nullopt;
  for (const auto& [window, at] : windows_of(plan)) set_time(plan, window, window.second);
  sim::Time last = stop;
  for (const sim::Fault& one : plan.faults) last = std::max(last, one.at + one.lasts.value_or(model::Duration{}));
  const sim::Time end = std::min(last, plan.until) + kRecovery;
  const model::Duration more = std::max(end - plan.until, model::Duration{});
  plan = with_later_end(std::move(plan), more);
  plan.until = end;
  plan.expectations.clear();
  return plan;
}

// "b3 is back and ", for the brokers whose own impairments last beyond that time.
std::string returns_after(const model::ClusterConfig& config, const sim::Outcome& outcome, sim::Time at) {
  std::set<std::string> names;
  for (const sim::ImpairmentSpan& span : sim::spans_of(outcome.impairments)) {
    if (config.is_broker(span.what.node) && !span.what.is_of_link() && span.until > at)
      names.insert(config.name_of(span.what.node));
  }
  if (names.empty()) return "";
  return sim::first_few({names.begin(), names.end()}, "brokers") + (names.size() == 1 ? " is" : " are") + " back and ";
}

// Moves the stops, and the starts that end them, by the same delay.
Proposal postponed(const Symptom& symptom, std::span<const TimedEntry> stops, model::Duration delay,
                   const std::string& awaited) {
  std::vector<TimedEntry> entries(stops.begin(), stops.end());
  for (const TimedEntry& start : timed_entries(symptom, {"start"})) {
    const auto is_ended = [&](const TimedEntry& one) { return one.targets == start.targets && one.at < start.at; };
    if (std::ranges::any_of(stops, is_ended)) entries.push_back(start);
  }
  Proposal proposal = proposal_of(Remedy::wait_for_isr);
  end_later_by(symptom, delay, proposal.options);
  std::vector<std::string> moves;
  for (const TimedEntry& entry : entries) {
    const std::string at = whole_seconds({(entry.at + delay).us});
    proposal.edits.push_back({{"faults", entry.place, "at"}, scenarios::json_string(at)});
    moves.push_back(fmt::format("{} {} at {}", entry.verb, entry.targets, at));
  }
  proposal.instructions = {fmt::format("wait until {}the ISR is full: {}", awaited, fmt::join(moves, ", "))};
  return proposal;
}

}  // namespace

std::optional<Proposal> stops_after_recovery(const Symptom& symptom) {
  constexpr std::size_t kMostRuns = 3;
  const std::vector<TimedEntry> stops = timed_entries(symptom, {"stop", "restart", scenarios::kRollingRestart});
  // stops_in_turn() covers a scenario that has nothing but single stops.
  const bool has_roll = std::ranges::count(stops, std::string_view(scenarios::kRollingRestart), &TimedEntry::verb) > 0;
  const auto is_accident = [](sim::FaultKind kind) { return is_disturbance(kind) && kind != sim::FaultKind::stop; };
  if (!has_roll && std::ranges::none_of(symptom.plan.faults, is_accident, &sim::Fault::kind)) return std::nullopt;
  std::size_t runs = 0;
  for (std::size_t i = 0; i < stops.size() && runs < kMostRuns; ++i) {
    const sim::Time at = stops[i].at;
    if (symptom.first_need_after(at) == sim::kNoEnd) break;
    const std::optional<sim::Plan> earlier = plan_before(symptom.plan, at);
    if (!earlier) continue;
    ++runs;
    const sim::Outcome outcome = sim::run(*earlier, {.keep_figures = true});
    const std::optional<sim::Time> healthy = outcome.impact.healthy_from;
    if (!healthy) break;
    if (*healthy <= at) continue;
    Proposal proposal = postponed(symptom, std::span(stops).subspan(i), *healthy + kMargin - at,
                                  returns_after(symptom.plan.config, outcome, at));
    if (keeps_moments(symptom, proposal)) return proposal;
  }
  return std::nullopt;
}

std::optional<Proposal> wipes_in_turn(const Symptom& symptom) {
  const std::map<std::size_t, std::size_t> places = written_places(symptom, {sim::FaultKind::wipe});
  if (places.size() < 2 || places.size() > kMostStops) return std::nullopt;
  Proposal proposal = proposal_of(Remedy::wait_for_isr);
  std::vector<std::string> moves;
  sim::Time free_from;
  model::Duration delay;
  for (const sim::RecordedFault& recorded : symptom.outcome.faults) {
    const sim::AppliedFault& applied = recorded.applied;
    const sim::Fault& fault = symptom.plan.faults[applied.row];
    if (fault.kind != sim::FaultKind::wipe || applied.undo) continue;
    const bool is_one_broker = applied.who.size() == 1 && symptom.plan.config.is_broker(applied.who.front());
    if (!is_one_broker || !fault.lasts || has_trigger(fault)) return std::nullopt;
    const sim::Time asked = fault.window ? fault.window->last : applied.at;
    const PlannedStop stop{.broker = applied.who.front(),
                           .at = std::max(asked, free_from),
                           .lasts = *fault.lasts + kMargin,
                           .replaces_disk = true};
    const std::string name = symptom.plan.config.name_of(stop.broker), at = whole_seconds({(stop.at + kMargin).us});
    const std::size_t place = places.at(applied.row);
    proposal.edits.push_back({{"faults", place, "at"}, scenarios::json_string(at)});
    // A role would name another broker after the stop.
    proposal.edits.push_back({{"faults", place, "wipe"}, scenarios::json_string(name)});
    proposal.options.push_back(
        {"--fault", fmt::format("stop {} at {} for {}", name, whole_seconds({stop.at.us}), whole_seconds(stop.lasts))});
    moves.push_back(fmt::format("{} at {}", name, at));
    delay = std::max(delay, stop.at + kMargin - asked);
    const std::optional<model::Duration> busy = time_until_full(symptom.plan, stop);
    if (!busy) return std::nullopt;
    free_from = stop.at + *busy + kMargin;
  }
  if (moves.size() < 2) return std::nullopt;
  proposal.prices.emplace_back("only a planned replacement allows it");
  proposal.instructions = {
      fmt::format("stop each broker first, and wait until the ISR is full: wipe {}", fmt::join(moves, ", "))};
  end_later_by(symptom, delay, proposal.options);
  return keeps_moments(symptom, proposal) ? std::optional(proposal) : std::nullopt;
}

std::optional<Proposal> stops_in_turn(const Symptom& symptom) {
  const std::vector<PlannedStop> stops = planned_stops(symptom);
  std::map<std::size_t, std::size_t> places = written_places(symptom, {sim::FaultKind::stop, sim::FaultKind::start});
  if (stops.size() < 2 || stops.size() > kMostStops || places.empty()) return std::nullopt;
  Proposal proposal = proposal_of(Remedy::wait_for_isr);
  const auto text_of = [](sim::Time at) { return scenarios::json_string(whole_seconds({at.us})); };
  std::vector<std::string> moves;
  sim::Time free_from = stops.front().at;
  model::Duration delay;
  std::size_t written = part_or_null(symptom.scenario, "faults").items.size();
  for (const PlannedStop& stop : stops) {
    const std::string name = symptom.plan.config.name_of(stop.broker);
    const sim::Time at = std::max(stop.at, free_from);
    const std::size_t place = places[stop.row];
    const bool is_restart = part_or_null(symptom.scenario, "faults").items[place].find("restart") != nullptr;
    // The first broker of a shared fault keeps that fault, and the others get their own.
    const bool keeps_row = &stop == stops.data() || (&stop - 1)->row != stop.row;
    if (stop.shares_row && keeps_row)
      proposal.edits.push_back({{"faults", place, is_restart ? "restart" : "stop"}, scenarios::json_string(name)});
    if (at > stop.at) {
      moves.push_back(fmt::format("{} at {}", name, whole_seconds({at.us})));
      delay = std::max(delay, at - stop.at);
      if (stop.start_row)
        proposal.edits.push_back({{"faults", places[*stop.start_row], "at"}, text_of(at + stop.lasts)});
      if (keeps_row) proposal.edits.push_back({{"faults", place, "at"}, text_of(at)});
    }
    if (!keeps_row)
      proposal.edits.push_back({{"faults", written++},
                                fmt::format(R"({{"at": {}, "stop": {}{}}})", text_of(at), scenarios::json_string(name),
                                            stop.start_row ? "" : R"(, "for": )" + text_of({stop.lasts.us}))});
    if (&stop == &stops.back()) break;
    const std::optional<model::Duration> busy = time_until_full(symptom.plan, stop);
    if (!busy) return std::nullopt;
    free_from = at + *busy + kMargin;
  }
  if (moves.empty()) return std::nullopt;
  proposal.instructions = {fmt::format("wait until the ISR is full: stop {}", fmt::join(moves, ", "))};
  end_later_by(symptom, delay, proposal.options);
  return proposal;
}

}  // namespace remedies
