#include "reports/run/conclusion.h"

#include <fmt/format.h>

#include <array>
#include <cstdlib>
#include <map>
#include <utility>

#include "model/data/sizes.h"
#include "reports/run/harm_table.h"
#include "reports/run/limits.h"
#include "reports/text/words.h"
#include "sim/kernel/dice.h"

namespace reports {
namespace {

constexpr std::size_t kFewMoments = 8, kManyMoments = 20;

// The moments cover a period evenly, so the differences between neighbouring moments estimate the error of the average
// (Wolter, Introduction to Variance Estimation, on systematic sampling).
bool exceeds_two_errors(const std::vector<std::int64_t>& gains) {
  std::map<std::uint64_t, std::int64_t> by_time;
  for (std::size_t i = 0; i < gains.size(); ++i) by_time[i * sim::kGoldenGamma] = gains[i];
  const auto square = [](std::int64_t value) {
    return static_cast<sim::Wide>(std::abs(value)) * static_cast<sim::Wide>(std::abs(value));
  };
  sim::Wide steps = 0;
  std::int64_t sum = 0, previous = by_time.rbegin()->second;
  for (const auto& [time, gain] : by_time) {
    steps += square(gain - std::exchange(previous, gain));
    sum += gain;
  }
  return square(sum) >= 2 * steps;
}

void add_harm_difference(const ComparedMode& a, const ComparedMode& b, std::size_t harm, Conclusion& conclusion) {
  using enum HarmDifference::Kind;
  const std::vector<sim::Harms> of_a = harms_by_moment(a), of_b = harms_by_moment(b);
  const auto is_spare = [&](const sim::Harms& run) { return adds_nothing(run, harm); };
  if (std::ranges::all_of(of_a, is_spare) && std::ranges::all_of(of_b, is_spare)) return;
  const sim::HarmMeasure& measure = sim::kHarmMeasures[harm];
  const AverageDifference average = average_difference(of_a, of_b, harm);
  const sim::Measure before = a.tally.harms[harm], after = b.tally.harms[harm];
  const HarmDifference::Kind shown = is_better(measure.is_time(), after, before)   ? better
                                     : is_better(measure.is_time(), before, after) ? worse
                                                                                   : chance;
  const HarmDifference::Kind kind = average.kind;
  if (kind == chance ? shown == chance : !(kind == better ? after : before).is_exact()) return;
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
  if (!is_noticeable(true, before, after)) return;
  // A dead broker, or a partition without a leader, copies nothing.
  const sim::Ending &less = (after < before ? b : a).first.impact.ending,
                    &more = (after < before ? a : b).first.impact.ending;
  if (less.down.size() > more.down.size() || less.leaderless.size() > more.leaderless.size()) return;
  conclusion.differences.push_back(
      {after < before ? HarmDifference::Kind::better : HarmDifference::Kind::worse, "bytes_behind",
       fmt::format("data left to copy at the end: {} in {}, {} in {}", model::bytes_text(after), conclusion.names.b,
                   model::bytes_text(before), conclusion.names.a)});
}

void add_client_difference(const ComparedMode& a, const ComparedMode& b, Conclusion& conclusion) {
  const std::size_t before = a.first.impact.ending.dead_clients.size(),
                    after = b.first.impact.ending.dead_clients.size();
  if (before == after) return;
  conclusion.differences.push_back({after < before ? HarmDifference::Kind::better : HarmDifference::Kind::worse,
                                    "dead_clients",
                                    fmt::format("dead clients at the end: {} in {}, {} in {}", after,
                                                conclusion.names.b, before, conclusion.names.a)});
}

void add_broken(const std::string& subject, const ComparedMode& side, const ComparedMode& other, bool is_shared,
                Conclusion& conclusion) {
  std::vector<std::string> names;
  for (const auto& [name, seed] : side.broken) {
    if (other.broken.contains(name) == is_shared)
      names.push_back(seed == side.first_seed  ? name
                      : seed == kAtOtherMoment ? name + " (at another moment)"
                                               : fmt::format("{} (seed {})", name, seed));
  }
  if (!names.empty())
    conclusion.invariants.push_back(
        fmt::format("{} the invariant{} {}.", subject, names.size() > 1 ? "s" : "", listed(names)));
}

// By HarmDifference::Kind.
std::array<std::string, 3> headings_of(const Conclusion& conclusion) {
  return {"Better in " + conclusion.names.b + ":", "Worse in " + conclusion.names.b + ":",
          fmt::format("Within chance, judging by {} moments:", conclusion.seeds)};
}

}  // namespace

bool is_better(bool is_time, sim::Measure a, sim::Measure b) {
  if (!a.is_exact() || !b.is_measured()) return false;
  if (b.doubt == sim::Doubt::never_succeeded) return true;
  if (b.value < a.value) return false;
  // A harm that has not ended will exceed an equal one that has.
  const bool lasts = b.doubt == sim::Doubt::not_recovered || (is_time && b.doubt == sim::Doubt::ongoing && b.value > 0);
  return lasts || is_noticeable(is_time, a.value, b.value);
}

AverageDifference average_difference(const std::vector<sim::Harms>& a, const std::vector<sim::Harms>& b,
                                     std::size_t harm) {
  const bool is_time = sim::kHarmMeasures[harm].is_time();
  AverageDifference found;
  sim::Measure sum_a = sim::exactly(0), sum_b = sum_a;
  std::vector<std::int64_t> gains;
  for (std::size_t i = 0; i < a.size(); ++i) {
    const sim::Measure in_a = a[i][harm], in_b = b[i][harm];
    sum_a = {sum_a.value + in_a.value, first_doubt(sum_a.doubt, in_a.doubt)};
    sum_b = {sum_b.value + in_b.value, first_doubt(sum_b.doubt, in_b.doubt)};
    gains.push_back(in_a.value - in_b.value);
    found.better += is_better(is_time, in_b, in_a) ? 1 : 0;
    found.worse += is_better(is_time, in_a, in_b) ? 1 : 0;
  }
  const std::int64_t moments = std::ssize(a), gain = sum_a.value - sum_b.value;
  found.in_a = {(sum_a.value + moments - 1) / moments, sum_a.doubt};
  found.in_b = {(sum_b.value + moments - 1) / moments, sum_b.doubt};
  const std::int64_t lead = found.better - found.worse, cast = found.better + found.worse;
  const bool is_agreed = cast > 0 && std::abs(lead) == cast && (!is_time || 2 * cast > moments);
  const bool has_one_sign = (lead > 0) == (gain > 0);
  std::int64_t direction = 0;
  if (!sum_a.is_exact() || !sum_b.is_exact() || moments == 1) {
    if (is_agreed || (lead * lead >= 4 * cast && has_one_sign)) direction = lead;
  } else {
    const std::int64_t apart = std::abs(gain), more = std::max(sum_a.value, sum_b.value);
    const bool is_large = is_time ? apart >= 1'000 * moments && apart * 20 >= more : apart * 100 >= more;
    if (is_large &&
        ((is_agreed && has_one_sign) || (std::cmp_greater_equal(moments, kFewMoments) && exceeds_two_errors(gains))))
      direction = gain;
  }
  if (direction != 0) found.kind = direction > 0 ? HarmDifference::Kind::better : HarmDifference::Kind::worse;
  return found;
}

Conclusion conclusion_of(const ComparedMode& a, const ComparedMode& b, const SideNames& names) {
  Conclusion conclusion{names, input_differences(*a.plan, *b.plan, names), {}, {}, harms_by_moment(a).size(), ""};
  add_broken("Only " + names.b + " breaks", b, a, false, conclusion);
  add_broken("Only " + names.a + " breaks", a, b, false, conclusion);
  add_broken("Both " + names.a + " and " + names.b + " break", b, a, true, conclusion);
  for (std::size_t harm = 0; harm < sim::kHarmMeasures.size(); ++harm) add_harm_difference(a, b, harm, conclusion);
  add_copy_difference(a, b, conclusion);
  add_client_difference(a, b, conclusion);
  const auto& all = conclusion.differences;
  if (std::ranges::count(all, HarmDifference::Kind::chance, &HarmDifference::kind) < std::ssize(all)) return conclusion;
  const bool is_limited = !limits_of(*a.plan, a.first).empty() || !limits_of(*b.plan, b.first).empty();
  if (a.harms != b.harms || a.further_harms != b.further_harms) {
    conclusion.otherwise = fmt::format("No harm is clearly smaller or larger in {} than in {}.", names.b, names.a);
  } else {
    conclusion.otherwise = is_limited ? "The model shows no difference, but a real cluster may"
                                      : names.b + " changes nothing that users notice";
  }
  return conclusion;
}

void test_differences(std::span<ComparedMode> sides, int jobs) {
  if (sides.size() < 2) return;
  try_further_moments(sides, kFewMoments, jobs);
  for (const ComparedMode& side : sides.subspan(1)) {
    if (std::ranges::any_of(conclusion_of(sides.front(), side).differences, &HarmDifference::is_contested))
      try_further_moments(sides, kManyMoments, jobs);
  }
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
  lines.push_back(fmt::format("This conclusion rests on the average of {}.",
                              counted(static_cast<std::int64_t>(conclusion.seeds), "moment")));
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
