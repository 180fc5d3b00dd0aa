#include "reports/run/conclusion.h"

#include <fmt/format.h>

#include <array>
#include <map>
#include <set>
#include <utility>

#include "model/data/sizes.h"
#include "reports/run/harm_table.h"
#include "reports/text/words.h"

namespace reports {
namespace {

// A race has no part in an average. But it decides if only one side can lose or duplicate records at all.
void add_race_difference(const ComparedMode& a, const ComparedMode& b, std::size_t harm, Conclusion& conclusion) {
  if (harm != sim::harm_index("records_lost") && harm != sim::harm_index("records_duplicated")) return;
  const auto is_exposed = [&](const model::ProducerConfig& producer) {
    return sim::is_exposed(producer, static_cast<sim::EpisodeKind>(harm));
  };
  // The race of an exposed producer may merely have missed its write.
  const auto only_race_harms = [&](const ComparedMode& side, const ComparedMode& other) {
    return worst_run_for(side.paired, harm).harms[harm].value > 0 &&
           !model::has_any(other.plan->config.producers, is_exposed) &&
           worst_of(measures_of(other.paired.runs, harm)) == sim::exactly(0);
  };
  const bool is_better = only_race_harms(a, b);
  if (!is_better && !only_race_harms(b, a)) return;
  conclusion.differences.push_back({is_better ? sim::Ranking::better : sim::Ranking::worse,
                                    sim::kHarmMeasures[harm].key,
                                    fmt::format("{} in a race", sim::kHarmMeasures[harm].label)});
}

void add_harm_difference(const ComparedMode& a, const ComparedMode& b, std::size_t harm, Conclusion& conclusion) {
  using enum sim::Ranking;
  const auto is_spare = [&](const sim::RunResult& run) { return adds_nothing(run.harms, harm); };
  if (std::ranges::all_of(a.paired.typical(), is_spare) && std::ranges::all_of(b.paired.typical(), is_spare))
    return add_race_difference(a, b, harm, conclusion);
  const sim::HarmMeasure& measure = sim::kHarmMeasures[harm];
  const sim::PairedResult average =
      compare_paired(measure.is_time(), measures_of(a.paired.typical(), harm), measures_of(b.paired.typical(), harm));
  const sim::Measure before = median_of(measures_of(a.shown.typical(), harm)),
                     after = median_of(measures_of(b.shown.typical(), harm));
  const sim::Ranking shown = is_better(measure.is_time(), after, before)   ? better
                             : is_better(measure.is_time(), before, after) ? worse
                                                                           : chance;
  const sim::Ranking kind = average.ranking;
  if (kind == chance ? shown == chance : !is_comparable(kind == better ? after : before)) return;
  const auto both = [&](sim::Measure in_a, sim::Measure in_b) {
    const auto text = [&](sim::Measure value) { return value == sim::exactly(0) ? "none" : harm_text(harm, value); };
    return fmt::format("{} in {}, {} in {}", text(in_b), conclusion.names.b, text(in_a), conclusion.names.a);
  };
  const std::int64_t agree = kind == better ? average.better : average.worse;
  const bool is_rare = kind != chance && !measure.is_time() && std::cmp_less(2 * agree, conclusion.seeds);
  const std::string figures = is_rare         ? fmt::format("at {} of {} moments", agree, conclusion.seeds)
                              : kind == shown ? both(before, after)
                                              : "on average " + both(average.in_a, average.in_b);
  // The later harms that are left to chance mostly follow from the first.
  const bool needs_figures =
      is_rare || (kind != shown &&
                  (kind != chance || std::ranges::count(conclusion.differences, kind, &HarmDifference::kind) == 0));
  conclusion.differences.push_back({kind, measure.key, fmt::format("{}: {}", measure.label, figures),
                                    std::string(measure.label) + (needs_figures ? " (" + figures + ")" : ""),
                                    kind == chance || std::min(average.better, average.worse) > 0});
}

// If neither side recovers within the run, only this figure tells their recoveries apart.
void add_copy_difference(const ComparedMode& a, const ComparedMode& b, Conclusion& conclusion) {
  const std::int64_t before = bytes_behind(a), after = bytes_behind(b);
  if (!sim::is_noticeable(true, before, after)) return;
  // A dead broker, or a partition without a leader, copies nothing.
  const sim::Ending &less = (after < before ? b : a).first.impact.ending,
                    &more = (after < before ? a : b).first.impact.ending;
  if (less.down.size() > more.down.size() || less.leaderless.size() > more.leaderless.size()) return;
  conclusion.differences.push_back(
      {after < before ? sim::Ranking::better : sim::Ranking::worse, "bytes_behind",
       fmt::format("data left to copy at the end: {} in {}, {} in {}", model::bytes_text(after), conclusion.names.b,
                   model::bytes_text(before), conclusion.names.a)});
}

void add_client_difference(const ComparedMode& a, const ComparedMode& b, Conclusion& conclusion) {
  const std::size_t before = a.first.impact.ending.dead_clients.size(),
                    after = b.first.impact.ending.dead_clients.size();
  if (before == after) return;
  conclusion.differences.push_back({after < before ? sim::Ranking::better : sim::Ranking::worse, "dead_clients",
                                    fmt::format("dead clients at the end: {} in {}, {} in {}", after,
                                                conclusion.names.b, before, conclusion.names.a)});
}

using Invariants = std::map<std::string, std::string>;

// Returns the invariants of `side` that `other` has too, or those that `other` lacks.
std::vector<std::string> names_in(const Invariants& side, const Invariants& other, bool is_shared) {
  std::vector<std::string> names;
  for (const auto& [name, where] : side) {
    if (other.contains(name) == is_shared) names.push_back(name + where);
  }
  return names;
}

void add_broken(const Invariants& a, const Invariants& b, Conclusion& conclusion) {
  const auto add = [&](const std::string& subject, const std::vector<std::string>& names) {
    if (names.empty()) return;
    conclusion.invariants.push_back(
        fmt::format("{} the invariant{} {}.", subject, names.size() > 1 ? "s" : "", listed(names)));
  };
  const SideNames& sides = conclusion.names;
  add("Only " + sides.b + " breaks", names_in(b, a, false));
  add("Only " + sides.a + " breaks", names_in(a, b, false));
  add("Both " + sides.a + " and " + sides.b + " break", names_in(b, a, true));
}

// A guarantee that both sides lack is no difference.
void add_missing_guarantees(const ComparedMode& side, const ComparedMode& other, const std::string& name,
                            Conclusion& conclusion) {
  const std::vector<std::string> names = names_in(missing_guarantees_in(side), missing_guarantees_in(other), false);
  if (names.empty()) return;
  const bool is_one = names.size() == 1;
  conclusion.invariants.push_back(fmt::format(
      "{} and {} differ: {} {} not hold in {}, whose Kafka lacks {}.", conclusion.names.a, conclusion.names.b,
      listed(names), is_one ? "does" : "do", name, is_one ? "that guarantee" : "those guarantees"));
}

bool has_open_stop(const ComparedMode& side) {
  return std::ranges::any_of(side.shown.runs, [](const sim::RunResult& run) {
    return run.unended[sim::harm_index("writes_stopped_us")] || run.unended[sim::harm_index("reads_stopped_us")];
  });
}

// Returns the keys, or "".
std::string ignored_differences(const sim::Plan& a, const sim::Plan& b) {
  const auto values_in = [](const sim::Plan& plan) {
    return std::set(plan.origins.ignored.begin(), plan.origins.ignored.end());
  };
  std::vector<sim::IgnoredSetting> differing;
  std::ranges::set_symmetric_difference(values_in(a), values_in(b), std::back_inserter(differing));
  std::set<std::string> keys;
  for (const sim::IgnoredSetting& setting : differing) keys.insert(setting.key);
  return first_few({keys.begin(), keys.end()}, "settings");
}

// By sim::Ranking.
std::array<std::string, 3> headings_of(const Conclusion& conclusion) {
  return {"Better in " + conclusion.names.b + ":", "Worse in " + conclusion.names.b + ":",
          fmt::format("Within chance, judging by {} moments:", conclusion.seeds)};
}

}  // namespace

Conclusion conclusion_of(const ComparedMode& a, const ComparedMode& b, const SideNames& names) {
  Conclusion conclusion{names, input_differences(*a.plan, *b.plan, names), {}, {}, a.paired.moments, ""};
  conclusion.has_met_budget = a.paired.has_met_budget;
  const std::string ignored = ignored_differences(*a.plan, *b.plan);
  if (!ignored.empty()) conclusion.inputs.push_back("the model ignores the difference in " + ignored);
  add_broken(broken_in(a), broken_in(b), conclusion);
  add_missing_guarantees(b, a, names.b, conclusion);
  add_missing_guarantees(a, b, names.a, conclusion);
  for (std::size_t harm = 0; harm < sim::kHarmMeasures.size(); ++harm) add_harm_difference(a, b, harm, conclusion);
  add_copy_difference(a, b, conclusion);
  add_client_difference(a, b, conclusion);
  const auto& all = conclusion.differences;
  if (std::ranges::count(all, sim::Ranking::chance, &HarmDifference::kind) < std::ssize(all)) return conclusion;
  const bool is_limited = !a.shown.caveats.empty() || !b.shown.caveats.empty();
  const auto harms = &sim::RunResult::harms;
  if (!std::ranges::equal(a.shown.runs, b.shown.runs, {}, harms, harms) ||
      !std::ranges::equal(a.paired.runs, b.paired.runs, {}, harms, harms)) {
    conclusion.otherwise =
        fmt::format("No harm is clearly smaller or larger in {} than in {}{}.", names.b, names.a,
                    has_open_stop(a) == has_open_stop(b) ? "" : " within the run; choose a later --until");
  } else if (!ignored.empty()) {
    conclusion.otherwise = fmt::format("No conclusion: {} and {} differ in {}, which the model does not simulate.",
                                       names.a, names.b, ignored);
    conclusion.is_open = true;
  } else if (std::ranges::any_of(a.shown.runs, [](const sim::RunResult& run) { return run.unended.any(); })) {
    conclusion.otherwise = fmt::format(
        "No conclusion: {} and {} are equal so far, but the harm lasts to the end; choose a later --until, or let the "
        "fault end.",
        names.a, names.b);
    conclusion.is_open = true;
  } else {
    conclusion.otherwise = is_limited ? "The model shows no difference, but a real cluster may"
                                      : names.b + " changes nothing that users notice";
  }
  return conclusion;
}

std::vector<std::string> lines_of(const Conclusion& conclusion) {
  std::vector<std::string> lines = conclusion.invariants;
  if (!conclusion.otherwise.empty()) lines.push_back(conclusion.otherwise);
  const std::array headings = headings_of(conclusion);
  for (std::size_t kind = 0; kind < headings.size(); ++kind) {
    lines.push_back(headings[kind]);
    for (const HarmDifference& one : conclusion.differences) {
      if (static_cast<std::size_t>(one.kind) == kind) lines.push_back("  " + one.text);
    }
    if (lines.back() == headings[kind]) lines.pop_back();
  }
  if (conclusion.seeds == 1 && !conclusion.differences.empty())
    lines.emplace_back("Only one seed was tried, so a small difference may be chance.");
  if (conclusion.has_met_budget)
    lines.push_back(fmt::format("Only {} moments were tried; --no-budget tries more.", conclusion.seeds));
  return lines;
}

std::vector<std::string> brief_lines_of(const Conclusion& conclusion) {
  std::vector<std::string> lines = conclusion.invariants;
  if (!conclusion.otherwise.empty()) lines.push_back(conclusion.otherwise);
  const std::array headings = headings_of(conclusion);
  for (std::size_t kind = 0; kind < headings.size(); ++kind) {
    std::vector<std::string> items;
    for (const HarmDifference& one : conclusion.differences) {
      if (static_cast<std::size_t>(one.kind) == kind) items.push_back(one.brief.empty() ? one.text : one.brief);
    }
    if (!items.empty()) lines.push_back(headings[kind] + " " + joined(items, "; "));
  }
  if (conclusion.is_open) return lines;
  lines.push_back(fmt::format("This conclusion rests on the average of {}{}.",
                              counted(static_cast<std::int64_t>(conclusion.seeds), "moment"),
                              conclusion.has_met_budget ? "; --no-budget tries more" : ""));
  return lines;
}

void write_conclusion(JsonWriter& json, const Conclusion& conclusion) {
  constexpr auto kLists = std::to_array<std::string_view>({"better", "worse", "chance"});
  json.begin_object();
  json.member("of", conclusion.names.b);
  json.member("seeds_tried", conclusion.seeds);
  json.list("inputs", conclusion.inputs);
  for (std::size_t kind = 0; kind < kLists.size(); ++kind) {
    json.key(kLists[kind]);
    json.begin_array();
    for (const HarmDifference& one : conclusion.differences) {
      if (static_cast<std::size_t>(one.kind) == kind) json.value(one.key);
    }
    json.end_array();
  }
  json.list("lines", lines_of(conclusion));
  json.end_object();
}

}  // namespace reports
