#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "model/data/sizes.h"
#include "reports/conform/outcome_words.h"
#include "reports/text/colour.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "tools/rehearse/report/play.h"

namespace reports {
namespace {

// Lines under a label in the left margin.
class PlayPage {
 public:
  PlayPage(std::size_t columns, bool is_verbose) : columns_(columns), is_verbose_(is_verbose) {}

  bool is_verbose() const { return is_verbose_; }

  void add(std::string_view label, const std::vector<std::string>& lines) {
    constexpr std::size_t kMargin = 14, kHanging = 2;
    for (const std::string& line : lines) {
      text_ += padded("  " + std::string(&line == &lines.front() ? label : ""), kMargin);
      append_wrapped(text_, line, kMargin + kHanging, columns_, kMargin);
    }
  }
  const std::string& text() const { return text_; }

 private:
  std::size_t columns_;
  bool is_verbose_;
  std::string text_;
};

void add_timing(const Play& play, const Preparation& preparation, PlayPage& page) {
  std::vector<std::string> lines{timing_summary(preparation)};
  for (std::string& line : sensitive_faults(preparation)) lines.push_back(std::move(line));
  if (!play.virtual_seed) page.add("timing", lines);  // a virtual play always has the exact times
  page.add("changes", timing_changes(preparation));
  page.add("scaled", preparation.scaling);
  constexpr std::int64_t kNoticeableBytes = 10'000'000;
  if (preparation.forecast.bytes >= kNoticeableBytes)
    page.add("size", {"the replicas store about " + model::bytes_text(preparation.forecast.bytes) +
                      (play.virtual_seed ? ", first in a temporary folder" : ", first in memory") +
                      " and then in the play's folder"});
}

void add_prediction(const Preparation& preparation, PlayPage& page) {
  constexpr std::size_t kOutcomesMax = 3, kOtherLines = 3;
  std::vector<std::string> likeliest;
  const std::vector<sim::Forecast::Likely>& likely = preparation.forecast.likely;
  std::int64_t rest = sim::kForecastSeeds;
  for (std::size_t i = 0; i < std::min(likely.size(), kOutcomesMax); ++i) {
    std::vector<std::string> lines =
        outcome_lines(likely[i].outcome, likely[i].episodes, preparation.written.config, page.is_verbose());
    if (i == 0) likeliest = lines;
    if (i > 0 && !page.is_verbose()) {
      std::erase_if(lines, [&](const std::string& line) { return std::ranges::count(likeliest, line) > 0; });
      lines.resize(std::min(lines.size(), kOtherLines));
    }
    lines.push_back(fmt::format("this is the outcome of {} of {} seeds, such as seed {}", likely[i].seeds,
                                sim::kForecastSeeds, likely[i].seed));
    page.add(i == 0 ? "predicted" : "or", lines);
    rest -= likely[i].seeds;
  }
  if (rest > 0) page.add("or", {fmt::format("another outcome, in {} of {} seeds", rest, sim::kForecastSeeds)});
}

void add_expectations(const Preparation& preparation, const sim::Review& review, PlayPage& page) {
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < review.expectations.size(); ++i) {
    const sim::CheckedExpectation& checked = review.expectations[i];
    lines.push_back(fmt::format("{}: {}{}", words_of(checked.result), expectation_text(preparation, i),
                                checked.detail.empty() ? "" : "; " + checked.detail));
  }
  page.add("expected", lines);
}

void add_review(const Play& play, const Preparation& preparation, const sim::Review& review, PlayPage& page) {
  const model::ClusterConfig& config = preparation.written.config;
  if (const auto first = first_outcome_difference(review.conformance.outcome, config)) page.add("difference", {*first});
  const sim::Forecast& forecast = preparation.forecast;
  if (play.verdict == PlayVerdict::agrees && review.unpredicted) {
    page.add("but", {"this is not the outcome that was predicted with the scenario's own seed; a race or the played "
                     "timing went another way, which the model allows too",
                     difference_text(*review.unpredicted, config, "the prediction")});
  }
  if (play.verdict == PlayVerdict::agrees && forecast.harm && !review.has_predicted_harm) {
    page.add("hint",
             {fmt::format("the model has the {} in {} of {} seeds, so one play does not rule it out; try --repeat 5",
                          name_of(*forecast.harm), forecast.seeds_harmed, sim::kForecastSeeds)});
  }
  page.add(play.virtual_seed ? "outcome" : "real Kafka",
           outcome_lines(review.outcome, review.episodes, config, page.is_verbose()));
  if (review.unpredicted) add_prediction(preparation, page);
  add_timing(play, preparation, page);
  const sim::OutcomeAgreement& agreement = review.conformance.outcome;
  std::vector<std::string> remarks = handful_remarks(agreement, config);
  if (!agreement.not_compared.empty()) remarks.push_back("not compared: " + joined(agreement.not_compared, ", "));
  for (std::string& remark : timing_remarks(review, config)) remarks.push_back(std::move(remark));
  page.add("remarks", remarks);
  add_expectations(preparation, review, page);
}

std::string_view headline_of(const Play& play) {
  if (play.verdict == PlayVerdict::not_played) return "not played as written";
  const bool is_rare = play.verdict == PlayVerdict::agrees && play.review && play.review->conformance.outcome.is_rare();
  return is_rare ? "agrees, but rare" : name_of(play.verdict);
}

}  // namespace

std::string text_before_play(const Play& play, std::size_t columns, bool is_verbose) {
  PlayPage page(columns, is_verbose);
  if (play.preparation) {
    add_timing(play, *play.preparation, page);
    add_prediction(*play.preparation, page);
  }
  return fmt::format("rehearsing {} in {}\n{}", one_line(play.name), one_line(play.folder), page.text());
}

std::string text_of_play(const Play& play, bool colour, std::size_t columns, bool is_verbose) {
  constexpr std::array kInks{Ink::bold, Ink::green, Ink::yellow, Ink::yellow, Ink::red};  // by PlayVerdict
  const std::string name = one_line(play.name) + ": ";
  const std::string_view headline = headline_of(play);
  std::string text = name + paint(headline, kInks.at(static_cast<std::size_t>(play.verdict)), colour) + ": ";
  append_wrapped(text, conclusion_of(play), 4, columns, width_of(name) + headline.size() + 2);
  PlayPage page(columns, is_verbose);
  if (play.virtual_clock) {
    page.add("played on", {virtual_clock_text(*play.virtual_clock)});
  } else if (play.virtual_seed) {
    page.add("meant for", {fmt::format("Kafka's code on a virtual clock · seed {}", *play.virtual_seed)});
  }
  page.add("because", play.reasons);
  if (play.verdict == PlayVerdict::not_played && !play.virtual_seed)
    page.add("hint", {"with --virtual, faults keep their exact times, and a busy machine changes nothing"});
  if (play.preparation && play.review) {
    add_review(play, *play.preparation, *play.review, page);
    page.add("recording", {play.folder + "/recording.json"});
  } else if (play.preparation && play.verdict == PlayVerdict::ready) {
    add_timing(play, *play.preparation, page);
    add_prediction(*play.preparation, page);
    page.add("script", {play.folder + "/script.json"});
  }
  if (play.preparation && play.verdict != PlayVerdict::ready) page.add("logs", {play.folder + "/logs"});
  return text + page.text();
}

std::string text_of_verdicts(const std::vector<Play>& plays) {
  constexpr auto kWords =
      std::to_array<std::string_view>({"ready", "agreed", "not played as written", "refused", "differed"});
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < kWords.size(); ++i) {
    const auto count = std::ranges::count_if(
        plays, [&](const Play& play) { return play.verdict == static_cast<PlayVerdict>(i) && !play.is_skipped; });
    if (count > 0) parts.push_back(fmt::format("{} {}", count, kWords.at(i)));
  }
  if (const auto count = std::ranges::count_if(plays, &Play::is_skipped); count > 0)
    parts.push_back(fmt::format("{} skipped", count));
  return counted(std::ssize(plays), "rehearsal") + ": " + joined(parts, ", ") + "\n";
}

}  // namespace reports
