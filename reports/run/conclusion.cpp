#include "reports/run/conclusion.h"

#include <fmt/format.h>

#include <array>
#include <cstdlib>
#include <utility>

#include "model/data/sizes.h"
#include "reports/run/harm_table.h"
#include "reports/run/limits.h"
#include "reports/text/words.h"

namespace reports {
namespace {

sim::Measure harm_with_seed(const ComparedMode& side, std::size_t harm, std::size_t nth) {
  return nth < side.harms.size() ? side.harms[nth][harm] : side.further_harms[nth - side.harms.size()][harm];
}

struct SeedVotes {
  std::int64_t better = 0, worse = 0;  // seeds with which B is noticeably so
  std::size_t widest = 0;              // counts from the first seed; its difference has the direction of the majority
  bool is_chance = false;
};

SeedVotes votes_on(const ComparedMode& a, const ComparedMode& b, std::size_t harm, std::size_t seeds) {
  const bool is_time = sim::kHarmMeasures[harm].is_time();
  SeedVotes votes;
  std::int64_t sum_a = 0, sum_b = 0;
  std::vector<std::int64_t> gains(seeds);
  for (std::size_t i = 0; i < seeds; ++i) {
    const sim::Measure in_a = harm_with_seed(a, harm, i), in_b = harm_with_seed(b, harm, i);
    sum_a += in_a.value;
    sum_b += in_b.value;
    const std::int64_t apart = std::abs(in_a.value - in_b.value) + 1;
    if (is_better(is_time, in_b, in_a)) {
      gains[i] = apart;
      ++votes.better;
    } else if (is_better(is_time, in_a, in_b)) {
      gains[i] = -apart;
      ++votes.worse;
    }
  }
  const std::int64_t lead = votes.better - votes.worse, cast = votes.better + votes.worse;
  votes.widest = static_cast<std::size_t>(
      (lead > 0 ? std::ranges::max_element(gains) : std::ranges::min_element(gains)) - gains.begin());
  const bool is_contradicted = std::abs(lead) != cast && lead * lead < 4 * cast;
  votes.is_chance = is_contradicted || (is_time && 2 * cast < std::ssize(gains) && !is_noticeable(true, sum_a, sum_b));
  return votes;
}

bool never_matters(const ComparedMode& side, std::size_t harm) {
  const auto is_spare = [&](const sim::Harms& run) { return adds_nothing(run, harm); };
  return std::ranges::all_of(side.harms, is_spare) && std::ranges::all_of(side.further_harms, is_spare);
}

void add_harm_difference(const ComparedMode& a, const ComparedMode& b, std::size_t harm, Conclusion& conclusion) {
  using enum HarmDifference::Kind;
  if (never_matters(a, harm) && never_matters(b, harm)) return;
  const sim::HarmMeasure& measure = sim::kHarmMeasures[harm];
  const SeedVotes votes = votes_on(a, b, harm, conclusion.seeds);
  const SideNames& names = conclusion.names;
  sim::Measure before = a.tally.harms[harm], after = b.tally.harms[harm];
  const bool falls = is_better(measure.is_time(), after, before);
  const bool is_shown = falls || is_better(measure.is_time(), before, after);
  if (!is_shown && (votes.is_chance || votes.better == votes.worse)) return;
  const HarmDifference::Kind kind = votes.is_chance ? chance : votes.better > votes.worse ? better : worse;
  if (kind != chance && !(kind == better ? after : before).is_exact()) return;
  std::string where, count;
  if (kind != chance && (!is_shown || (kind == better) != falls)) {
    before = harm_with_seed(a, harm, votes.widest);
    after = harm_with_seed(b, harm, votes.widest);
    where = fmt::format(", with seed {}", a.first_seed + votes.widest);
  }
  if (kind == chance) {
    count =
        fmt::format(" ({} is better with {} and worse with {})", names.b, counted(votes.better, "seed"), votes.worse);
  } else if (const std::int64_t agree = std::max(votes.better, votes.worse); std::cmp_less(agree, conclusion.seeds)) {
    count = fmt::format(" ({} of {} seeds)", agree, conclusion.seeds);
  }
  const auto text = [&](sim::Measure value) { return value == sim::exactly(0) ? "none" : harm_text(harm, value); };
  conclusion.differences.push_back({kind, measure.key,
                                    fmt::format("{}{}: {} in {}, {} in {}{}", measure.label, where, text(after),
                                                names.b, text(before), names.a, count)});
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
      names.push_back(seed == side.first_seed ? name : fmt::format("{} (seed {})", name, seed));
  }
  if (!names.empty())
    conclusion.invariants.push_back(
        fmt::format("{} the invariant{} {}.", subject, names.size() > 1 ? "s" : "", listed(names)));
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

Conclusion conclusion_of(const ComparedMode& a, const ComparedMode& b, const SideNames& names) {
  Conclusion conclusion{names, input_differences(*a.plan, *b.plan, names), {},
                        {},    a.harms.size() + a.further_harms.size(),    ""};
  add_broken("Only " + names.b + " breaks", b, a, false, conclusion);
  add_broken("Only " + names.a + " breaks", a, b, false, conclusion);
  add_broken("Both " + names.a + " and " + names.b + " break", b, a, true, conclusion);
  for (std::size_t harm = 0; harm < sim::kHarmMeasures.size(); ++harm) add_harm_difference(a, b, harm, conclusion);
  add_copy_difference(a, b, conclusion);
  add_client_difference(a, b, conclusion);
  const auto& all = conclusion.differences;
  if (std::ranges::count(all, HarmDifference::Kind::chance, &HarmDifference::kind) < std::ssize(all)) return conclusion;
  const bool is_limited = !limits_of(*a.plan, a.first).empty() || !limits_of(*b.plan, b.first).empty();
  if (a.harms != b.harms) {
    conclusion.otherwise = fmt::format("No harm is clearly smaller or larger in {} than in {}.", names.b, names.a);
  } else {
    conclusion.otherwise = is_limited ? "The model shows no difference, but a real cluster may"
                                      : names.b + " changes nothing that users notice";
  }
  return conclusion;
}

void test_differences(std::span<ComparedMode> sides, int jobs) {
  if (sides.size() < 2) return;
  try_further_seeds(sides, 5, jobs);
  for (const ComparedMode& side : sides.subspan(1)) {
    if (std::ranges::count(conclusion_of(sides.front(), side).differences, HarmDifference::Kind::chance,
                           &HarmDifference::kind) > 0)
      try_further_seeds(sides, 20, jobs);
  }
}

std::vector<std::string> lines_of(const Conclusion& conclusion) {
  std::vector<std::string> lines = conclusion.invariants;
  if (!conclusion.otherwise.empty()) lines.push_back(conclusion.otherwise);
  const std::array headings{"Better in " + conclusion.names.b + ":", "Worse in " + conclusion.names.b + ":",
                            fmt::format("Within chance, judging by {} seeds:", conclusion.seeds)};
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
