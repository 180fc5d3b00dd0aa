#include <fmt/format.h>

#include <algorithm>

#include "reports/conform/conform.h"
#include "reports/conform/outcome_words.h"
#include "reports/text/colour.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"

namespace reports {
namespace {

struct ConformTotals {
  std::int64_t reproduced = 0, refuted = 0, not_supported = 0;
};

Ink ink_of(sim::ConformStatus status) {
  switch (status) {
    case sim::ConformStatus::reproduced:
      return Ink::green;
    case sim::ConformStatus::refuted:
      return Ink::red;
    case sim::ConformStatus::not_supported:
      break;
  }
  return Ink::dim;
}

void count(sim::ConformStatus status, ConformTotals& totals) {
  switch (status) {
    case sim::ConformStatus::reproduced:
      ++totals.reproduced;
      return;
    case sim::ConformStatus::refuted:
      ++totals.refuted;
      return;
    case sim::ConformStatus::not_supported:
      ++totals.not_supported;
      return;
  }
}

std::string_view status_word(sim::ConformStatus status) {
  return status == sim::ConformStatus::not_supported ? "not supported" : sim::name_of(status);
}

std::string outcome_text(const sim::Conformance& found, const model::ClusterConfig& config) {
  if (const auto untested = untested_text(found)) return "not played as written: " + *untested;
  const sim::OutcomeAgreement& outcome = found.outcome;
  if (const auto first = first_outcome_difference(outcome, config)) return "differs with every seed: " + *first;
  return fmt::format("{} {} of the seeds have it", outcome.is_rare() ? "agrees, but rare;" : "agrees;",
                     share_text(outcome.share));
}

std::string criteria_text(const sim::Judgement& judgement) {
  const auto word = [](bool is_ok) { return is_ok ? "as recorded" : "otherwise"; };
  return fmt::format("story {}, times {}, ends {}", word(judgement.story_ok), word(judgement.times_ok),
                     word(judgement.ends_ok));
}

std::string text_of_row(const ConformedRecording& row, std::size_t width, bool colour) {
  const sim::Conformance& found = *row.conformance;
  const std::string status = fmt::format("{:<13}", status_word(found.status));
  std::string text =
      fmt::format("{:<{}}  {}", row.recording->setup.name, width, paint(status, ink_of(found.status), colour));
  if (found.status == sim::ConformStatus::not_supported) return text + "  " + found.reason + "\n";
  text += fmt::format("  {:>7} of {}, shown: seed {}\n", share_text(found.share),
                      counted(static_cast<std::int64_t>(found.seeds_tried), "seed"), found.judgement.seed);
  if (row.recording->virtual_clock) text += "    " + virtual_clock_text(*row.recording->virtual_clock) + "\n";
  if (found.race) text += "    race: " + *found.race + "\n";
  if (found.first_difference) {
    text += "    " + criteria_text(found.judgement) + "\n";
    text += "    first difference: " + *found.first_difference + "\n";
  }
  text += "    outcome: " + outcome_text(found, row.recording->setup.config) + "\n";
  for (const std::string& remark : handful_remarks(found.outcome, row.recording->setup.config))
    text += "    remark: " + remark + "\n";
  if (!found.outcome.not_compared.empty())
    text += "    not compared: " + joined(found.outcome.not_compared, ", ") + "\n";
  if (const auto shortfall = load_shortfall(found.outcome, row.recording->setup.config))
    text += "    not played as written: " + *shortfall + "\n";
  for (const std::string& deviation : row.recording->deviations) {
    text += "    not played as written: " + one_line(deviation) + "\n";
  }
  return text;
}

}  // namespace

std::string text_of_conformance(const std::vector<ConformedRecording>& rows, bool colour) {
  std::size_t width = 0;
  ConformTotals totals;
  for (const ConformedRecording& row : rows) {
    width = std::max(width, row.recording->setup.name.size());
    count(row.conformance->status, totals);
  }
  std::string text;
  for (const ConformedRecording& row : rows) text += text_of_row(row, width, colour);
  const std::int64_t judged = totals.reproduced + totals.refuted;
  if (judged > 1) {
    const auto agrees = [](const ConformedRecording& row) { return row.conformance->outcome.agrees(); };
    text +=
        fmt::format("{} of {} recordings agree in outcome\n", std::count_if(rows.begin(), rows.end(), agrees), judged);
  }
  text +=
      fmt::format("{} of {} reproduced, {} refuted\n", totals.reproduced, counted(judged, "recording"), totals.refuted);
  if (totals.not_supported > 0) text += fmt::format("{} not supported\n", totals.not_supported);
  return text;
}

}  // namespace reports
