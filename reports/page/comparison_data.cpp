#include "reports/page/comparison_data.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/data/sizes.h"
#include "reports/page/overview.h"
#include "reports/run/conclusion.h"
#include "reports/run/harm_table.h"
#include "reports/run/impact_words.h"
#include "reports/run/mechanism_words.h"
#include "reports/run/settings.h"
#include "reports/text/words.h"
#include "sim/why/causes_of_episodes.h"
#include "sim/why/tested_waits.h"

namespace reports {
namespace {

using BothPlans = std::array<ComparedPlan, 2>;
using BothOutcomes = std::array<sim::Outcome, 2>;

struct ComparedRow {
  std::string label;
  std::vector<std::string> values;
  std::string change{};  // "falls", "rises" or "changes"; empty if the runs hardly differ
  bool is_phase = false;
  bool is_slight = false;  // one seed can make such a difference, so it is no headline
  std::string_view key{};  // as in HarmDifference; empty if only the page has this row
  bool is_open = false;    // the values differ, but the smaller one is not exact
};

ComparedRow measured_row(std::string_view label, bool is_time, sim::Measure a, sim::Measure b) {
  ComparedRow row{std::string(label), {amount_in_words(is_time, a), amount_in_words(is_time, b)}};
  if (is_better(is_time, b, a)) row.change = "falls";
  if (is_better(is_time, a, b)) row.change = "rises";
  row.is_slight = is_time && std::abs(a.value - b.value) < model::milliseconds(20).us;
  row.is_open = row.change.empty() && sim::is_noticeable(is_time, a.value, b.value);
  return row;
}

ComparedRow measured_row(std::string_view label, bool is_time, std::int64_t a, std::int64_t b) {
  return measured_row(label, is_time, sim::exactly(a), sim::exactly(b));
}

// The phases of the longest episode of that kind in each run.
void add_phase_rows(const BothPlans& sides, const BothOutcomes& outcomes, std::size_t kind,
                    std::vector<ComparedRow>& rows) {
  const auto in_a = worst_wait(outcomes[0].impact), in_b = worst_wait(outcomes[1].impact);
  std::array<const sim::Episode*, 2> worst{in_a ? &*in_a : nullptr, in_b ? &*in_b : nullptr};
  std::vector<sim::PhaseKind> phases;
  for (std::size_t side = 0; side < 2; ++side) {
    const auto is_of_kind = [&](const sim::Episode& one) { return static_cast<std::size_t>(one.kind) == kind; };
    if (!model::has_any(outcomes[side].impact.episodes, is_of_kind)) worst[side] = nullptr;
    if (worst[side] == nullptr) continue;
    if (!is_of_kind(*worst[side])) return;
    for (const Wait& wait : waits_of(sides[side].plan, worst[side]->phases)) {
      if (!std::ranges::contains(phases, wait.phases.front().kind)) phases.push_back(wait.phases.front().kind);
    }
  }
  for (const sim::PhaseKind phase : phases) {
    const auto time = [&](std::size_t side) { return worst[side] == nullptr ? 0 : worst[side]->time_in(phase).us; };
    rows.push_back(measured_row(title_of(phase), true, time(0), time(1)));
    rows.back().is_phase = true;
  }
}

std::vector<ComparedRow> compared_rows(const BothPlans& sides, const BothOutcomes& outcomes) {
  const model::ClusterConfig &a = sides[0].plan.config, &b = sides[1].plan.config;
  const sim::Impact &in_a = outcomes[0].impact, &in_b = outcomes[1].impact;
  const std::array harms{in_a.harms, in_b.harms};
  std::vector<ComparedRow> rows;
  for (std::size_t i = 0; i < sim::kHarmMeasures.size(); ++i) {
    if (i == (a.producers.empty() ? 0 : sim::kEpisodeKinds) && a.is_kraft() == b.is_kraft() &&
        in_a.ending.controller != in_b.ending.controller)
      rows.push_back(
          {"controller at the end", {a.name_of(in_a.ending.controller), b.name_of(in_b.ending.controller)}, "changes"});
    const bool is_always_shown = i == static_cast<std::size_t>(sim::EpisodeKind::records_lost) && !a.producers.empty();
    if (adds_nothing(harms[0], i) && adds_nothing(harms[1], i) && !is_always_shown) continue;
    rows.push_back(
        measured_row(sim::kHarmMeasures[i].label, sim::kHarmMeasures[i].is_time(), harms[0][i], harms[1][i]));
    rows.back().key = sim::kHarmMeasures[i].key;
    if (sim::kHarmMeasures[i].key == "recovery_us") rows.back().is_slight = true;
    add_phase_rows(sides, outcomes, i, rows);
  }
  const auto most_short = [](const sim::Impact& impact) {
    return std::ranges::max(impact.series.samples, {}, &sim::Sample::peak_under_replicated).peak_under_replicated;
  };
  if (most_short(in_a) != most_short(in_b))
    rows.push_back(measured_row("peak of under-replicated partitions", false, most_short(in_a), most_short(in_b)));
  constexpr std::size_t kConsumersMax = 4;
  for (std::size_t i = 0;
       a.consumers.size() > 1 && i < std::min({a.consumers.size(), b.consumers.size(), kConsumersMax}); ++i) {
    if (a.consumers[i].name == b.consumers[i].name && !a.consumers[i].subscribes && !b.consumers[i].subscribes)
      rows.push_back(measured_row("median latency of " + a.consumers[i].name, true, in_a.consumers[i].median,
                                  in_b.consumers[i].median));
  }
  return rows;
}

std::string change_in_words(const ComparedRow& row) {
  std::string subject = row.label;
  if (subject.starts_with("records") || subject.starts_with("partitions")) subject = "number of " + subject;
  if (const std::size_t comma = subject.find(", "); comma != std::string::npos)
    subject = subject.substr(comma + 2) + " " + subject.substr(0, comma);
  return fmt::format("the {} {} from {} to {}", subject, row.change, row.values[0], row.values[1]);
}

// Names the first real difference, and the first one in the other direction.
std::string comparison_headline(const std::string& label, const std::vector<ComparedRow>& rows,
                                const Conclusion& conclusion) {
  using enum sim::Ranking;
  if (!conclusion.invariants.empty()) return conclusion.invariants.front();
  const auto is_real = [&](const ComparedRow& row) {
    const auto found = std::ranges::find(conclusion.differences, row.key, &HarmDifference::key);
    const bool is_confirmed =
        found != conclusion.differences.end() && found->kind == (row.change == "falls" ? better : worse);
    return !row.change.empty() && !row.is_phase && !row.is_slight && (row.key.empty() || is_confirmed);
  };
  const auto first = std::ranges::find_if(rows, is_real);
  if (first == rows.end() && (conclusion.is_open || std::ranges::any_of(rows, &ComparedRow::is_open)))
    return fmt::format("With {}, no harm is proven to be smaller or larger.", label);
  if (first == rows.end()) return fmt::format("With {}, clients notice hardly any difference.", label);
  const auto opposite = std::find_if(first, rows.end(), [&](const ComparedRow& row) {
    return is_real(row) && !first->key.empty() && !row.key.empty() && row.change != first->change;
  });
  return fmt::format("With {}, {}{}.", label, change_in_words(*first),
                     opposite == rows.end() ? "" : ", but " + change_in_words(*opposite));
}

// The modes have different default timeouts, which can decide the comparison by themselves.
std::string timeout_caveat(const BothPlans& sides) {
  const auto timeout_of = [](const model::ClusterConfig& config) {
    return config.is_kraft() ? config.quorum.broker_session_timeout : config.brokers.front().zookeeper_session_timeout;
  };
  const model::ClusterConfig &a = sides[0].plan.config, &b = sides[1].plan.config;
  if (a.is_kraft() == b.is_kraft() || timeout_of(a) == timeout_of(b)) return "";
  return fmt::format(" The session timeout also changes, from {} to {}.", short_seconds(timeout_of(a)),
                     short_seconds(timeout_of(b)));
}

}  // namespace

std::string amount_in_words(bool is_time, sim::Measure measure) {
  if (!is_time) return measure_text(measure, grouped(static_cast<std::uint64_t>(measure.value)));
  const model::Duration time{measure.value};
  return measure_text(measure, time < model::seconds(1) ? short_seconds(time) : rounded(time));
}

ComparisonData comparison_data(const BothPlans& sides, bool may_rerun) {
  std::array runs{ComparedMode{&sides[0].plan}, ComparedMode{&sides[1].plan}};
  run_sides({}, runs, 1, may_rerun);
  const Conclusion conclusion = conclusion_of(runs[0], runs[1]);
  const std::array behind{bytes_behind(runs[0]), bytes_behind(runs[1])};
  BothOutcomes outcomes{std::move(runs[0].first), std::move(runs[1].first)};
  for (std::size_t side = 0; side < 2; ++side)
    (may_rerun ? sim::prove_causes : sim::test_waits)(sides[side].plan, outcomes[side]);
  std::vector<ComparedRow> rows = compared_rows(sides, outcomes);
  if (behind[0] + behind[1] > 0) {
    rows.push_back(measured_row("data left to copy at the end", true, behind[0], behind[1]));
    rows.back().values = {model::bytes_text(behind[0]), model::bytes_text(behind[1])};
    rows.back().key = "bytes_behind";
  }
  ComparisonData data{comparison_headline(sides[1].label, rows, conclusion) + timeout_caveat(sides), ""};
  JsonWriter json(data.json);
  json.begin_object();
  json.member("title", sides[0].plan.title.empty() ? sides[0].plan.file : sides[0].plan.title);
  json.member("seed", std::to_string(outcomes[0].seed));
  json.member("headline", data.headline);
  json.list("changes", conclusion.inputs);
  std::vector<std::string> lines = lines_of(conclusion);
  for (const std::string& note : note_lines(sides[1].plan)) lines.push_back("Note: " + note);
  json.list("conclusion", lines);
  json.list("labels", std::vector{sides[0].label, sides[1].label});
  json.list("fingerprints", std::vector{hex16(outcomes[0].fingerprint), hex16(outcomes[1].fingerprint)});
  json.key("runs");
  json.begin_array();
  for (std::size_t side = 0; side < 2; ++side) write_overview(json, sides[side].plan, outcomes[side]);
  json.end_array();
  json.key("rows");
  json.begin_array();
  for (const ComparedRow& row : rows) {
    json.begin_object();
    json.member("label", row.label);
    json.list("values", row.values);
    json.member("differs", !row.change.empty());
    json.member("isPhase", row.is_phase);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return data;
}

}  // namespace reports
