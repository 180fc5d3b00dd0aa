#include "reports/run/compare.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "reports/run/answer.h"
#include "reports/run/assumptions.h"
#include "reports/run/conclusion.h"
#include "reports/run/harm_table.h"
#include "reports/run/harm_totals.h"
#include "reports/run/impact_json.h"
#include "reports/run/limits.h"
#include "reports/run/settings.h"
#include "reports/story/outage_words.h"
#include "reports/text/escape.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "sim/kernel/fault_moment.h"

namespace reports {
namespace {

struct Row {
  std::string name;
  std::vector<std::string> values;  // by mode
};

std::string figure_text(std::int64_t n) { return grouped(static_cast<std::uint64_t>(n)); }

// A harm that no run suffers has no row. The worst seed gets a row if the median would hide it.
std::vector<Row> rows_of(const Comparison& comparison) {
  std::vector<Row> rows;
  const auto add = [&](std::string_view name, const auto& text_of) {
    rows.push_back({std::string(name), {}});
    for (const ComparedMode& mode : comparison.modes) rows.back().values.push_back(text_of(mode));
  };
  const auto any = [&](const auto& holds) { return std::ranges::any_of(comparison.modes, holds); };
  std::map<const ComparedMode*, sim::Harms> medians;
  std::map<const ComparedMode*, sim::Tally> tallies;
  for (const ComparedMode& mode : comparison.modes) {
    medians[&mode] = medians_of(mode.shown);
    tallies[&mode] = median_tally(mode);
  }
  const bool has_records = any([](const ComparedMode& mode) { return !mode.plan->config.producers.empty(); });
  const bool has_acks_0 = any([](const ComparedMode& mode) {
    return std::ranges::count(mode.plan->config.producers, model::Acks::none, &model::ProducerConfig::acks) > 0;
  });
  if (any([](const ComparedMode& mode) { return !broken_in(mode).empty(); }))
    add("invariants broken", [](const ComparedMode& mode) { return grouped(broken_in(mode).size()); });
  if (has_records)
    add(has_acks_0 ? "records acknowledged, or sent with acks=0" : "records acknowledged",
        [&](const ComparedMode& mode) { return figure_text(tallies[&mode].acknowledged); });
  for (std::size_t i = 0; i < sim::kHarmMeasures.size(); ++i) {
    const bool hides_worst = any([&](const ComparedMode& mode) {
      const sim::Harms& worst = worst_run_for(mode.shown, i).harms;
      return !adds_nothing(worst, i) && worst[i].value > 2 * medians[&mode][i].value;
    });
    const bool is_always_shown = has_records && i == static_cast<std::size_t>(sim::EpisodeKind::records_lost);
    if (!hides_worst && !is_always_shown &&
        !any([&](const ComparedMode& mode) { return !adds_nothing(medians[&mode], i); }))
      continue;
    add(sim::kHarmMeasures[i].label, [&](const ComparedMode& mode) { return harm_text(i, medians[&mode][i]); });
    if (!hides_worst) continue;
    add("  the worst seed", [&](const ComparedMode& mode) {
      const sim::RunResult& worst = worst_run_for(mode.shown, i);
      return harm_text(i, worst.harms[i]) + (worst.moment.race == sim::Race::none
                                                 ? fmt::format(" (seed {})", worst.moment.seed)
                                             : is_about_write(worst.moment.race) ? " (a race)"
                                                                                 : " (aimed)");
    });
  }
  if (comparison.is_of_sides) return rows;
  for (std::size_t i = 0; i < sim::kMessageGroups; ++i) {
    add(fmt::format("messages, {}", sim::name_of(static_cast<sim::MessageGroup>(i))),
        [&](const ComparedMode& mode) { return figure_text(tallies[&mode].messages[i]); });
  }
  add("events", [&](const ComparedMode& mode) { return grouped(tallies[&mode].events); });
  return rows;
}

std::string seeds_text(const Comparison& comparison) {
  return comparison.first_seed == comparison.last_seed
             ? fmt::format("seed {}", comparison.first_seed)
             : fmt::format("medians of seeds {} to {}", comparison.first_seed, comparison.last_seed);
}

std::string name_of_column(const Comparison& comparison, std::size_t i) {
  return comparison.is_of_sides ? std::string(1, static_cast<char>('A' + i)) : comparison.modes[i].plan->mode;
}

std::vector<Conclusion> conclusions_of(const Comparison& comparison) {
  std::vector<Conclusion> conclusions;
  for (std::size_t i = 1; i < comparison.modes.size(); ++i)
    conclusions.push_back(conclusion_of(comparison.modes[0], comparison.modes[i],
                                        {name_of_column(comparison, 0), name_of_column(comparison, i)}));
  return conclusions;
}

// Says what each letter stands for, and how the inputs differ.
std::string sides_text(const Comparison& comparison, const std::vector<Conclusion>& conclusions, std::size_t columns) {
  std::string text;
  for (std::size_t i = 0; i < comparison.modes.size(); ++i) {
    const std::string& changes = comparison.modes[i].changes;
    if (comparison.is_of_sides)
      text += fmt::format("{}  {}\n", name_of_column(comparison, i),
                          changes.empty() ? "as the file says" : one_line(changes.substr(1)));
    if (i == 0) continue;
    const Conclusion& conclusion = conclusions[i - 1];
    for (const std::string& clause : conclusion.inputs) append_wrapped(text += "   ", one_line(clause), 5, columns);
    if (conclusion.inputs.empty() && comparison.modes[0].first.fingerprint == comparison.modes[i].first.fingerprint)
      text += fmt::format("{} and {} are the same\n", conclusion.names.a, conclusion.names.b);
  }
  return text;
}

// The ranges of a side with windows, and the worst episodes of its first seed with their causes and reasons.
std::string headline_of_side(const ComparedMode& side) {
  const bool has_ranges = side.shown.moments > 1 && sim::has_windows(*side.plan);
  const bool has_reasons =
      std::ranges::any_of(side.first.impact.episodes, [](const sim::Episode& one) { return !one.reasons.empty(); });
  std::vector<std::string> sentences;
  if (!has_ranges || has_reasons) sentences = worst_episode_lines(*side.plan, side.first);
  if (!sentences.empty() && side.shown.moments > 1)
    sentences.insert(sentences.begin(), fmt::format("With seed {}:", side.first.seed));
  if (has_ranges) sentences.insert(sentences.begin(), range_sentences(*side.plan, side.shown));
  return joined(sentences, " ");
}

// The scenario's faults may not show what weaker settings cost.
bool is_less_durable(const model::ClusterConfig& side, const model::ClusterConfig& other) {
  for (std::size_t i = 0; i < std::min(side.producers.size(), other.producers.size()); ++i) {
    const model::Acks acks = side.producers[i].acks, usual = other.producers[i].acks;
    if (acks != usual && (usual == model::Acks::all || acks == model::Acks::none)) return true;
  }
  for (std::size_t i = 0; i < std::min(side.topics.size(), other.topics.size()); ++i) {
    const model::TopicConfig &topic = side.topics[i], &usual = other.topics[i];
    if (topic.name == usual.name && (topic.min_insync_replicas < usual.min_insync_replicas ||
                                     (topic.unclean_leader_election_enable && !usual.unclean_leader_election_enable)))
      return true;
  }
  return false;
}

// Says what the table cannot show: which runs never recover, and which limits of the model they touch.
std::string comparison_notes(const Comparison& comparison) {
  std::map<std::string, std::vector<std::string>> endings;
  std::set<std::string> caveats;
  for (std::size_t i = 0; i < comparison.modes.size(); ++i) {
    const ComparedMode& mode = comparison.modes[i];
    if (mode.first.has_figures && !mode.first.impact.healthy_from)
      endings[ending_line(*mode.plan, mode.first)].push_back(name_of_column(comparison, i));
    for (const std::string& clause : dead_client_clauses(mode.plan->config, mode.first.impact.ending))
      caveats.insert(fmt::format("In {}, {}.", name_of_column(comparison, i), clause));
    for (const auto& [weak, strong] : {std::pair{i, std::size_t{0}}, std::pair{std::size_t{0}, i}}) {
      if (is_less_durable(comparison.modes[weak].plan->config, comparison.modes[strong].plan->config))
        caveats.insert(
            fmt::format("note: {} has weaker durability settings than {}, so other failures can lose more records",
                        name_of_column(comparison, weak), name_of_column(comparison, strong)));
    }
    for (const std::string& line : answer_notes(*mode.plan, worst_harms_of(mode.shown)))
      caveats.insert("note: " + one_line(line));
    if (const std::string unplaced = unplaced_text(*mode.plan); !unplaced.empty()) caveats.insert("note: " + unplaced);
    caveats.insert(mode.shown.caveats.begin(), mode.shown.caveats.end());
  }
  std::string text;
  for (const auto& [ending, names] : endings)
    text +=
        fmt::format("{} did not recover within the run (seed {}); {}\n", listed(names), comparison.first_seed, ending);
  for (const std::string& line : caveats) text += line + "\n";
  return text.empty() ? "" : "\n" + text;
}

void write_mode(JsonWriter& json, const Comparison& comparison, std::size_t column) {
  const ComparedMode& mode = comparison.modes[column];
  const sim::Tally tally = median_tally(mode);
  json.begin_object();
  if (comparison.is_of_sides) {
    json.member("side", std::string(1, static_cast<char>('a' + column)));
    json.member("changes", mode.changes.empty() ? "" : mode.changes.substr(1));
  }
  json.member("mode", mode.plan->mode);
  json.member("kafka", mode.plan->version);
  json.member("records_acknowledged", tally.acknowledged);
  json.key("broken_invariants");
  json.begin_array();
  for (const auto& [name, where] : broken_in(mode)) json.value(name);
  json.end_array();
  json.key("missing_guarantees");
  json.begin_array();
  for (const auto& [name, where] : missing_guarantees_in(mode)) json.value(name);
  json.end_array();
  json.list("notes", note_lines(*mode.plan));
  json.member("headline", headline_of_side(mode));
  write_harms(json, medians_of(mode.shown));
  write_limits(json, limits_of(*mode.plan, mode.first));
  json.key("messages");
  json.begin_object();
  for (std::size_t i = 0; i < sim::kMessageGroups; ++i)
    json.member(sim::name_of(static_cast<sim::MessageGroup>(i)), tally.messages[i]);
  json.end_object();
  json.member("events", tally.events);
  json.end_object();
}

// The sides that do not fit beside the others get a further table.
std::string table_of_sides(const Comparison& comparison, std::size_t columns) {
  std::vector<Row> rows = rows_of(comparison);
  rows.insert(rows.begin(), Row{});
  std::size_t names = 0;
  for (const Row& row : rows) names = std::max(names, width_of(row.name));
  std::string text;
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < comparison.modes.size(); ++i) {
    rows.front().values.push_back(name_of_column(comparison, i));
    std::size_t width = 0;
    for (const Row& row : rows) width = std::max(width, width_of(row.values[i]));
    if (i > 0 && lines.front().size() + 2 + width > columns) text += joined(std::exchange(lines, {}), "\n") + "\n\n";
    for (std::size_t row = 0; row < rows.size(); ++row) {
      if (row == lines.size()) lines.push_back(padded(rows[row].name, names));
      lines[row] += fmt::format("  {:>{}}", rows[row].values[i], width);
    }
  }
  return text + joined(lines, "\n") + "\n";
}

std::string findings_of_sides(const Comparison& comparison, std::size_t columns) {
  std::string text;
  for (std::size_t i = 0; i < comparison.modes.size(); ++i) {
    const std::string name = name_of_column(comparison, i) + ": ", headline = headline_of_side(comparison.modes[i]);
    if (!headline.empty()) append_wrapped(text += name, headline, name.size(), columns);
  }
  text += with_broken_lines(comparison_notes(comparison), columns);
  for (const Conclusion& conclusion : conclusions_of(comparison))
    text += "\n" + with_broken_lines(joined(brief_lines_of(conclusion), "\n") + "\n", columns);
  return text.starts_with('\n') ? text.substr(1) : text;
}

}  // namespace

std::string text_of_comparison(const Comparison& comparison, std::size_t columns) {
  const sim::Plan& plan = *comparison.modes.front().plan;
  const bool has_one_version = std::ranges::all_of(
      comparison.modes, [&](const ComparedMode& mode) { return mode.plan->version == plan.version; });
  std::string text = fmt::format("{}  {}{}\n", one_line(comparison.path), seeds_text(comparison),
                                 has_one_version ? "  Kafka " + plan.version + " rules" : "");
  if (!plan.title.empty()) text += one_line(plan.title) + "\n";
  for (const LeftOutMode& mode : comparison.left_out) text += fmt::format("without {}: {}\n", mode.mode, mode.why);
  const std::vector<Conclusion> conclusions = conclusions_of(comparison);
  if (!conclusions.empty())
    text += (comparison.is_of_sides ? "\n" : "\nThe inputs differ:\n") + sides_text(comparison, conclusions, columns);
  text = with_broken_lines(text, columns) + "\n" + table_of_sides(comparison, columns) + "\n";
  for (const ComparedMode& mode : comparison.modes) text += mode.race_command;
  return text + (text.ends_with("\n\n") ? "" : "\n") + findings_of_sides(comparison, columns);
}

std::string answer_of_comparison(const Comparison& comparison, std::size_t columns) {
  std::string text =
      name_of_column(comparison, 0) + " is " + assumptions_sentence(*comparison.modes.front().plan) + "\n";
  for (const Conclusion& conclusion : conclusions_of(comparison)) {
    if (comparison.is_of_sides && !conclusion.inputs.empty())
      text += one_line(conclusion.names.b + " against " + conclusion.names.a + ": " + joined(conclusion.inputs, "; ")) +
              ".\n";
  }
  return with_broken_lines(text, columns) + findings_of_sides(comparison, columns);
}

std::string json_of_comparisons(const std::vector<Comparison>& comparisons) {
  std::string out;
  JsonWriter json(out, 6);
  json.begin_object();
  json.member("version", 1);
  json.key("comparisons");
  json.begin_array();
  for (const Comparison& comparison : comparisons) {
    json.begin_object();
    json.member("file", comparison.path);
    json.key("seeds");
    json.begin_array();
    json.value(comparison.first_seed);
    json.value(comparison.last_seed);
    json.end_array();
    json.key("modes");
    json.begin_array();
    for (std::size_t i = 0; i < comparison.modes.size(); ++i) write_mode(json, comparison, i);
    json.end_array();
    json.key("conclusions");
    json.begin_array();
    for (const Conclusion& conclusion : conclusions_of(comparison)) write_conclusion(json, conclusion);
    json.end_array();
    json.key("left_out");
    json.begin_array();
    for (const LeftOutMode& mode : comparison.left_out) {
      json.begin_object();
      json.member("mode", mode.mode);
      json.member("because", mode.why);
      json.end_object();
    }
    json.end_array();
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return out;
}

}  // namespace reports
