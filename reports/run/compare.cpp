#include "reports/run/compare.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "reports/run/plan_differences.h"
#include "reports/text/escape.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"

namespace reports {
namespace {

constexpr std::size_t kPartitionsShown = 6;
constexpr std::size_t kColumns = 100;

struct Row {
  std::string name;
  std::vector<std::string> values;  // by mode
};

std::string seconds(model::Duration d) { return seconds_text(d.us) + " s"; }
std::string figure_text(std::int64_t n) { return grouped(static_cast<std::uint64_t>(n)); }

// Of all partitions together.
sim::Outage summed(const std::vector<sim::Outage>& partitions) {
  sim::Outage sum;
  for (const sim::Outage& partition : partitions) {
    sum.total = sum.total + partition.total;
    sum.longest = std::max(sum.longest, partition.longest);
  }
  return sum;
}

class Rows {
 public:
  explicit Rows(const Comparison& comparison) : modes_(comparison.modes) {}

  template <typename Value>
  void add(std::string name, Value value_of) {
    Row row{std::move(name), {}};
    for (const ComparedMode& mode : modes_) row.values.push_back(value_of(mode.tally));
    rows_.push_back(std::move(row));
  }
  template <typename Part>
  void add_outage(const std::string& name, Part part) {
    add(name, [&](const sim::Tally& tally) { return seconds(part(tally).total); });
    const bool is_one = std::all_of(modes_.begin(), modes_.end(), [&](const ComparedMode& mode) {
      return part(mode.tally).total == part(mode.tally).longest;
    });
    if (!is_one) add("  the longest time", [&](const sim::Tally& tally) { return seconds(part(tally).longest); });
  }
  // A line below a figure with the value of the worst seed, if that is much worse than the median.
  template <typename Worst, typename Text>
  void add_worst(Worst worst_of, Text text_of) {
    const bool helps = std::any_of(modes_.begin(), modes_.end(), [&](const ComparedMode& mode) {
      const auto& [worst, median] = worst_of(mode);
      return worst.value > 2 * median;
    });
    if (!helps) return;
    Row row{"  the worst seed", {}};
    for (const ComparedMode& mode : modes_) {
      const WorstSeed worst = worst_of(mode).first;
      row.values.push_back(fmt::format("{} (seed {})", text_of(worst.value), worst.seed));
    }
    rows_.push_back(std::move(row));
  }
  const std::vector<Row>& all() const { return rows_; }

 private:
  const std::vector<ComparedMode>& modes_;
  std::vector<Row> rows_;
};

std::vector<Row> rows_of(const Comparison& comparison) {
  const model::ClusterConfig& config = comparison.modes.front().plan->config;
  Rows rows(comparison);
  rows.add_outage("without a controller", [](const sim::Tally& tally) { return tally.controller; });
  const std::size_t partitions = config.partitions.size();
  for (std::size_t i = 0; i < partitions && partitions <= kPartitionsShown; ++i) {
    const std::string name = config.name_of(model::partition_id(i));
    rows.add_outage(name + " without a leader", [i](const sim::Tally& tally) { return tally.partitions[i]; });
  }
  if (partitions > 1) {
    rows.add_outage(fmt::format("all {} partitions, summed", partitions),
                    [](const sim::Tally& tally) { return summed(tally.partitions); });
  }
  const bool any_below = std::any_of(comparison.modes.begin(), comparison.modes.end(), [](const ComparedMode& mode) {
    return summed(mode.tally.below_min_isr).total.us > 0;
  });
  if (any_below) {
    rows.add_outage(partitions > 1 ? "below min.insync.replicas, summed" : "below min.insync.replicas",
                    [](const sim::Tally& tally) { return summed(tally.below_min_isr); });
  }
  for (std::size_t i = 0; i < config.producers.size(); ++i) {
    rows.add(config.producers[i].name + " without an acknowledged write",
             [i](const sim::Tally& tally) { return seconds(tally.silences[i]); });
    rows.add_worst(
        [i](const ComparedMode& mode) {
          return std::pair(i < mode.silences.size() ? mode.silences[i] : WorstSeed{}, mode.tally.silences[i].us);
        },
        [](std::int64_t us) { return seconds(model::microseconds(us)); });
  }
  if (!config.producers.empty()) {
    rows.add("records acknowledged", [](const sim::Tally& tally) { return figure_text(tally.acknowledged); });
    rows.add("records given up", [](const sim::Tally& tally) { return figure_text(tally.failed); });
    rows.add("records lost", [](const sim::Tally& tally) { return figure_text(tally.lost); });
    rows.add_worst([](const ComparedMode& mode) { return std::pair(mode.lost, mode.tally.lost); }, figure_text);
  }
  if (comparison.is_of_sides) return rows.all();
  for (std::size_t i = 0; i < sim::kMessageGroups; ++i) {
    rows.add(fmt::format("messages, {}", sim::name_of(static_cast<sim::MessageGroup>(i))),
             [i](const sim::Tally& tally) { return figure_text(tally.messages[i]); });
  }
  rows.add("events", [](const sim::Tally& tally) { return grouped(tally.events); });
  return rows.all();
}

std::string seeds_text(const Comparison& comparison) {
  return comparison.first_seed == comparison.last_seed
             ? fmt::format("seed {}", comparison.first_seed)
             : fmt::format("medians of seeds {} to {}", comparison.first_seed, comparison.last_seed);
}

// What the change costs or gives users: one line for each figure that differs in B.
class Contrast {
 public:
  explicit Contrast(const Comparison& comparison)
      : in_a_(comparison.modes[0]), in_b_(comparison.modes[1]), a_(in_a_.tally), b_(in_b_.tally) {}

  std::vector<std::string> lines() {
    count("records lost", lost(in_a_), lost(in_b_));
    count("records given up", some(a_.failed), some(b_.failed));
    time("the longest time without an acknowledged write", longest(a_.silences), longest(b_.silences));
    time("the longest time of a partition without a leader", summed(a_.partitions).longest,
         summed(b_.partitions).longest);
    time("the longest time of a partition below min.insync.replicas", summed(a_.below_min_isr).longest,
         summed(b_.below_min_isr).longest);
    if (lines_.empty()) lines_.push_back("B changes nothing that users notice");
    return lines_;
  }

 private:
  static model::Duration longest(const std::vector<model::Duration>& silences) {
    return silences.empty() ? model::Duration{} : *std::max_element(silences.begin(), silences.end());
  }
  static std::string some(std::int64_t n) { return n == 0 ? "none" : figure_text(n); }
  // A median of 0 would hide that some seeds lose records.
  static std::string lost(const ComparedMode& side) {
    const std::string usual = some(side.tally.lost);
    return side.lost.value > side.tally.lost
               ? fmt::format("{} ({} with seed {})", usual, figure_text(side.lost.value), side.lost.seed)
               : usual;
  }
  void count(std::string_view what, const std::string& in_a, const std::string& in_b) {
    if (in_a != in_b) lines_.push_back(fmt::format("{}: {} in B, {} in A", what, in_b, in_a));
  }
  // Latencies alone make differences of milliseconds.
  void time(std::string_view what, model::Duration in_a, model::Duration in_b) {
    const model::Duration more = std::max(in_a, in_b), less = std::min(in_a, in_b);
    if (more - less < model::milliseconds(100) || (more - less) * 10 < more) return;
    lines_.push_back(fmt::format("{}: {} in B, {} in A", what, seconds(in_b), seconds(in_a)));
  }

  const ComparedMode &in_a_, &in_b_;
  const sim::Tally &a_, &b_;
  std::vector<std::string> lines_;
};

// Who is A and who is B.
std::string sides_text(const Comparison& comparison) {
  std::string text;
  for (std::size_t i = 0; i < comparison.modes.size(); ++i) {
    const std::string& changes = comparison.modes[i].changes;
    text += fmt::format("{}  {}\n", i == 0 ? "A" : "B", changes.empty() ? "as the file says" : changes.substr(1));
  }
  const std::vector<std::string> clauses = plan_differences(*comparison.modes[0].plan, *comparison.modes[1].plan);
  append_wrapped(text, clauses.empty() ? "A and B are the same" : joined(clauses, "; "), 0, kColumns);
  return text;
}

std::string name_of_column(const Comparison& comparison, std::size_t i) {
  if (comparison.is_of_sides) return i == 0 ? "A" : "B";
  return comparison.modes[i].plan->mode;
}

void write_outage(JsonWriter& json, std::string_view key, const sim::Outage& outage) {
  json.key(key);
  json.begin_object();
  json.member("total_us", outage.total.us);
  json.member("longest_us", outage.longest.us);
  json.end_object();
}

void write_worst(JsonWriter& json, std::string_view key, std::string_view what, const WorstSeed& worst) {
  json.key(key);
  json.begin_object();
  json.member(what, worst.value);
  json.member("seed", worst.seed);
  json.end_object();
}

void write_mode(JsonWriter& json, const Comparison& comparison, std::size_t column) {
  const ComparedMode& mode = comparison.modes[column];
  const model::ClusterConfig& config = mode.plan->config;
  const sim::Tally& tally = mode.tally;
  json.begin_object();
  if (comparison.is_of_sides) {
    json.member("side", column == 0 ? "a" : "b");
    json.member("changes", mode.changes.empty() ? "" : mode.changes.substr(1));
  }
  json.member("mode", mode.plan->mode);
  json.member("kafka", mode.plan->version);
  write_outage(json, "without_controller", tally.controller);
  json.key("without_leader");
  json.begin_object();
  for (std::size_t i = 0; i < tally.partitions.size(); ++i)
    write_outage(json, config.name_of(model::partition_id(i)), tally.partitions[i]);
  json.end_object();
  json.key("below_min_isr");
  json.begin_object();
  for (std::size_t i = 0; i < tally.below_min_isr.size(); ++i)
    write_outage(json, config.name_of(model::partition_id(i)), tally.below_min_isr[i]);
  json.end_object();
  json.key("without_acknowledged_write_us");
  json.begin_object();
  for (std::size_t i = 0; i < tally.silences.size(); ++i) json.member(config.producers[i].name, tally.silences[i].us);
  json.end_object();
  json.member("records_acknowledged", tally.acknowledged);
  json.member("records_given_up", tally.failed);
  json.member("records_lost", tally.lost);
  json.key("worst_seed");
  json.begin_object();
  write_worst(json, "records_lost", "records", mode.lost);
  json.key("without_acknowledged_write");
  json.begin_object();
  for (std::size_t i = 0; i < mode.silences.size(); ++i)
    write_worst(json, config.producers[i].name, "us", mode.silences[i]);
  json.end_object();
  json.end_object();
  json.key("messages");
  json.begin_object();
  for (std::size_t i = 0; i < sim::kMessageGroups; ++i)
    json.member(sim::name_of(static_cast<sim::MessageGroup>(i)), tally.messages[i]);
  json.end_object();
  json.member("events", tally.events);
  json.end_object();
}

}  // namespace

ComparedMode compared(const sim::Plan& plan, const std::vector<sim::Tally>& tallies, std::uint64_t first_seed) {
  ComparedMode mode{&plan, sim::median_of(tallies)};
  mode.lost.seed = first_seed;
  mode.silences.assign(plan.config.producers.size(), {0, first_seed});
  for (std::size_t i = 0; i < tallies.size(); ++i) {
    const std::uint64_t seed = first_seed + i;
    if (tallies[i].lost > mode.lost.value) mode.lost = {tallies[i].lost, seed};
    for (std::size_t p = 0; p < mode.silences.size(); ++p) {
      const std::int64_t silence = tallies[i].silences[p].us;
      if (silence > mode.silences[p].value) mode.silences[p] = {silence, seed};
    }
  }
  return mode;
}

std::string text_of_comparison(const Comparison& comparison) {
  const std::vector<Row> rows = rows_of(comparison);
  std::vector<std::size_t> widths;
  std::size_t names = 0;
  for (const Row& row : rows) names = std::max(names, width_of(row.name));
  for (std::size_t i = 0; i < comparison.modes.size(); ++i) {
    widths.push_back(width_of(name_of_column(comparison, i)));
    for (const Row& row : rows) widths[i] = std::max(widths[i], width_of(row.values[i]));
  }
  const auto line = [&](const std::string& name, const auto& value_of) {
    std::string text = name + std::string(names - std::min(names, width_of(name)), ' ');
    for (std::size_t i = 0; i < widths.size(); ++i) text += fmt::format("  {:>{}}", value_of(i), widths[i]);
    return text + "\n";
  };
  const sim::Plan& plan = *comparison.modes.front().plan;
  std::string text =
      fmt::format("{}  {}  Kafka {} rules\n", one_line(comparison.path), seeds_text(comparison), plan.version);
  if (!plan.title.empty()) text += one_line(plan.title) + "\n";
  for (const LeftOutMode& mode : comparison.left_out) text += fmt::format("without {}: {}\n", mode.mode, mode.why);
  if (comparison.is_of_sides) text += "\n" + sides_text(comparison);
  text += "\n" + line("", [&](std::size_t i) { return name_of_column(comparison, i); });
  for (const Row& row : rows) text += line(row.name, [&](std::size_t i) { return row.values[i]; });
  if (comparison.is_of_sides) text += "\n" + joined(Contrast(comparison).lines(), "\n") + "\n";
  return text;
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
