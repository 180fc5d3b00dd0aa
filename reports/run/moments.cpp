#include "reports/run/moments.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "reports/run/harm_table.h"
#include "reports/run/harm_totals.h"
#include "reports/run/invariants.h"
#include "reports/run/limits.h"
#include "reports/run/log_words.h"
#include "reports/run/settings.h"
#include "reports/run/verdict.h"
#include "reports/story/waits.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "sim/run/checks.h"

namespace reports {
namespace {

// By sim::EpisodeKind.
constexpr auto kRangeSentences = std::to_array<std::string_view>({
    "Committed metadata was lost for {}",
    "{} records were lost",
    "{} records were skipped",
    "{} records were given up",
    "{} records were duplicated",
    "{} records were read again",
    "{} records were written out of order",
    "Writes stopped for {}",
    "Reads stopped for {}",
    "The lag grew for {}",
    "Writes were slow or stopped for {}",
    "Reads were slow or stopped for {}",
    "A leader was missing for {}",
    "An ISR was below its minimum for {}",
    "There was no controller for {}",
});
static_assert(kRangeSentences.size() == sim::kEpisodeKinds);

std::vector<sim::Measure> column_of_harm(const std::vector<sim::Harms>& runs, std::size_t harm) {
  std::vector<sim::Measure> measures;
  measures.reserve(runs.size());
  for (const sim::Harms& run : runs) measures.push_back(run[harm]);
  return measures;
}

std::string rounded_amount(std::size_t harm, sim::Measure measure) {
  return measure_text(measure, sim::kHarmMeasures[harm].is_time() ? rounded(model::Duration{measure.value})
                                                                  : grouped(static_cast<std::uint64_t>(measure.value)));
}

std::string range_sentence(const std::vector<sim::Harms>& runs, std::size_t harm, std::string_view words) {
  const std::string range = range_text(runs, harm);
  std::string text = capitalized(fmt::format(fmt::runtime(words), range));
  constexpr std::string_view kOne = "1 records were";
  if (text.starts_with(kOne)) text.replace(0, kOne.size(), "1 record was");
  if (range.find(" to ") != std::string::npos)
    text += " (median " + rounded_amount(harm, sim::median_of(column_of_harm(runs, harm))) + ")";
  const auto lasting = std::ranges::count_if(
      runs, [&](const sim::Harms& run) { return run[harm].doubt == sim::Doubt::ongoing && run[harm].value > 0; });
  if (lasting > 0)
    text +=
        lasting == std::ssize(runs) ? ", until the end of each run" : ", until the end of " + counted(lasting, "run");
  return text + ".";
}

// A line breaks between sentences where it can, so that a range stays together.
void append_sentences(std::string& out, std::string_view text, std::size_t columns) {
  while (text.size() > columns) {
    std::size_t end = text.rfind(". ", columns - 1);
    if (end == std::string_view::npos) end = text.find(". ");
    if (end == std::string_view::npos) break;
    append_wrapped(out, text.substr(0, end + 1), 0, columns);
    text.remove_prefix(end + 2);
  }
  append_wrapped(out, text, 0, columns);
}

// Lost and skipped records count first, then the longest stop, and then the other harms in their order.
std::vector<std::int64_t> rank_of_moment(const sim::Outcome& outcome) {
  using sim::harm_index;
  const sim::Harms& harms = outcome.impact.harms;
  std::vector<std::int64_t> rank{
      severity_of(outcome.verdict), harms[harm_index("metadata_lost_us")].value,
      harms[harm_index("records_lost")].value, harms[harm_index("records_skipped")].value,
      std::max(harms[harm_index("writes_stopped_us")].value, harms[harm_index("reads_stopped_us")].value)};
  for (const sim::Measure& measure : harms) rank.push_back(measure.value);
  return rank;
}

}  // namespace

std::string range_text(const std::vector<sim::Harms>& runs, std::size_t harm) {
  const std::vector<sim::Measure> measures = column_of_harm(runs, harm);
  const sim::Measure least = std::ranges::min(measures), worst = sim::worst_of(measures);
  std::string from = rounded_amount(harm, sim::exactly(least.value));
  const std::string to = rounded_amount(harm, sim::exactly(worst.value));
  if (from == to) return rounded_amount(harm, worst);
  if (from.ends_with(" s")) from.resize(from.size() - 2);
  return least.is_exact() ? from + " to " + rounded_amount(harm, worst) : "at least " + from + " to " + to;
}

std::string range_sentences(const std::vector<sim::Harms>& runs) {
  constexpr std::size_t kWrites = sim::harm_index("writes_stopped_us"), kReads = sim::harm_index("reads_stopped_us");
  const bool is_joint = std::ranges::all_of(runs, [](const sim::Harms& run) {
    return run[kWrites].doubt == run[kReads].doubt &&
           std::abs(run[kWrites].value - run[kReads].value) < sim::kNoticed.us / 2;
  });
  std::vector<std::string> sentences;
  for (std::size_t harm = 0; harm < sim::kEpisodeKinds; ++harm) {
    if ((is_joint && harm == kReads) ||
        std::ranges::all_of(runs, [&](const sim::Harms& run) { return adds_nothing(run, harm); }))
      continue;
    sentences.push_back(range_sentence(
        runs, harm, is_joint && harm == kWrites ? "Writes and reads stopped for {}" : kRangeSentences.at(harm)));
  }
  const sim::Measure wait = sim::worst_of(column_of_harm(runs, sim::harm_index("longest_wait_us"))),
                     lost = sim::worst_of(column_of_harm(runs, sim::harm_index("records_lost")));
  if (wait.value == 0)
    sentences.push_back(wait.is_exact()
                            ? fmt::format("No record waited for over {}.", short_seconds(sim::kLate))
                            : fmt::format("The waits of records are unknown: {}.", explanation_of(wait.doubt)));
  if (lost.value == 0 && lost.is_measured())
    sentences.emplace_back(lost.is_exact() ? "No record was lost." : "No record was lost yet.");
  return joined(sentences, " ");
}

void MomentSummary::add(const sim::Plan& plan, const sim::Outcome& outcome) {
  if (runs_.empty() || rank_of_moment(outcome) > rank_of_moment(worst_)) worst_ = outcome;
  runs_.push_back(outcome.impact.harms);
  if (outcome.verdict == sim::Verdict::passed) ++passed_;
  if (lost_with_reason(outcome) > 0) ++losing_;
  if (lost_with_reason(outcome) > 0 && !outcome.losses_are_expected) losses_are_expected_ = false;
  for (const std::string& clause : dead_client_clauses(plan.config, outcome.impact.ending))
    dead_clients_.insert(clause + ".");
  for (std::string& line : caveat_lines(plan, outcome)) caveats_.insert(std::move(line));
}

std::string MomentSummary::text(const sim::Plan& plan, const TextOptions& options) const {
  std::vector<std::string> lines{
      fmt::format("Tried {}. {}", counted(std::ssize(runs_), "moment"), range_sentences(runs_)),
      joined({dead_clients_.begin(), dead_clients_.end()}, " ")};
  if (!options.is_quiet) lines.push_back(errors_sentence(plan.config, worst_.impact.episodes));
  for (const std::string& line : server_wait_lines(plan.config, worst_.impact))
    lines.push_back("In the worst run, " + line);
  for (const std::string& line : note_lines(plan)) lines.push_back("note: " + line);
  lines.insert(lines.end(), caveats_.begin(), caveats_.end());
  std::erase(lines, "");
  std::string text;
  for (const std::string& line : lines) append_sentences(text, line, options.columns);

  const std::string_view word = word_of(worst_.verdict, losing_, losses_are_expected_);
  std::vector<std::string> parts = findings_of(worst_);
  const std::string moments = counted(std::ssize(runs_), "moment");
  parts.push_back(word == "LOST" ? fmt::format("{} of {} lost records", losing_, moments)
                                 : fmt::format("{} of {} passed", passed_, moments));
  text += paint(word, ink_of_word(word), options.colour) + "  ";
  append_wrapped(text, joined(parts, " · "), word.size() + 2, options.columns);
  std::vector<std::string> complaints = complaints_of(plan, worst_, options.path);
  for (std::size_t i = 0; i < worst_.invariants.size(); ++i) {
    const sim::InvariantResult& result = worst_.invariants[i];
    if (result.broken && !is_known_gap(plan, result, i))
      complaints.push_back(fmt::format("{} is broken: {}", model::invariants()[i].name, result.breach.what));
  }
  for (const std::string& complaint : complaints)
    text += with_broken_lines("  " + one_line(complaint) + "\n", options.columns);
  if (options.is_quiet) return text;
  if (worst_.verdict != sim::Verdict::passed) text += "again: " + one_line(options.repeat) + "\n";
  const bool has_question =
      !worst_.impact.episodes.empty() || !worst_.impact.server_waits.empty() || sim::ends_with_breach(plan, worst_);
  return has_question ? text + "the worst: " + one_line(options.why_lost) + "\n" : text;
}

}  // namespace reports
