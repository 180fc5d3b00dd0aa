#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "reports/conform/outcome_words.h"
#include "reports/run/impact_words.h"
#include "reports/text/words.h"
#include "tools/rehearse/report/play.h"
#include "tools/rehearse/report/recorded_words.h"

namespace reports {
namespace {

std::string time_words(sim::Time time) { return short_seconds({time.us}); }

std::string judging_model(const Play& play, const Preparation& preparation) {
  const std::string& version = play.review ? play.review->version : preparation.written.version;
  const std::vector<std::string>& defects = preparation.written.defects;
  return "the model" + (version == play.kafka_version ? "" : " of Kafka " + version) +
         (defects.empty() ? "" : " with the defect " + listed(defects));
}

std::string leaders_line(const std::vector<sim::Leadership>& states, const model::ClusterConfig& config) {
  std::vector<std::string> parts;
  parts.reserve(states.size());
  for (const sim::Leadership& state : states) {
    parts.push_back((state.from > 0 ? tenths(model::milliseconds(state.from)) + " " : "") +
                    leadership_text(state, config));
  }
  return joined(parts, " → ") + (states.size() == 1 ? " throughout" : "");
}

std::string controllers_line(const std::vector<sim::ControllerChange>& changes, const model::ClusterConfig& config) {
  std::vector<std::string> parts;
  parts.reserve(changes.size());
  for (const auto& [t, controller] : changes)
    parts.push_back((t > 0 ? tenths(model::milliseconds(t)) + " " : "") + config.name_of(controller));
  return "controller: " + joined(parts, " → ");
}

// The partitions that changed come first.
void add_partition_lines(const sim::ObservedOutcome& outcome, const model::ClusterConfig& config, std::size_t most,
                         std::vector<std::string>& lines) {
  std::map<std::string, std::vector<std::string>> names;
  std::vector<std::string> histories;
  for (const bool has_changed : {true, false}) {
    for (std::size_t i = 0; i < outcome.partitions.size(); ++i) {
      if (outcome.partitions[i].empty() || (outcome.partitions[i].size() > 1) != has_changed) continue;
      const std::string history = leaders_line(outcome.partitions[i], config);
      if (!names.contains(history)) histories.push_back(history);
      names[history].push_back(config.name_of(model::partition_id(i)));
    }
  }
  std::int64_t rest = 0;
  for (std::size_t i = 0; i < histories.size(); ++i) {
    if (i < most) lines.push_back(first_few(names[histories[i]], "partitions") + ": " + histories[i]);
    if (i >= most) rest += std::ssize(names[histories[i]]);
  }
  if (rest > 0) lines.push_back("and " + counted(rest, "more partition") + " (-v lists all)");
}

std::string nudge_words(const sim::Nudge& nudge) {
  if (nudge.kind == sim::Nudge::Kind::slow_restart) {
    return "takes " + short_seconds(sim::kSlowRestart) + " to bring its server back";
  }
  return fmt::format("{} {} {}", nudge.kind == sim::Nudge::Kind::end ? "ends" : "comes", short_seconds(sim::kNudge),
                     nudge.is_later ? "later" : "earlier");
}

std::string harm_clause(const sim::Forecast& forecast, const sim::Review& review) {
  if (sim::totals_of(review.outcome).lost > 0 && forecast.harm != sim::RehearsedHarm::loss)
    return "Kafka lost records, which was not predicted; ";
  if (!forecast.harm) return "";
  // The harm's size may be the very difference.
  if (review.has_predicted_harm && !review.conformance.outcome.agrees())
    return fmt::format("a {} occurred, but ", name_of(*forecast.harm));
  if (2 * forecast.seeds_harmed < sim::kForecastSeeds) {
    return fmt::format("{} {} occurred, as in {} of {} predictions; ", review.has_predicted_harm ? "a" : "no",
                       name_of(*forecast.harm),
                       review.has_predicted_harm ? forecast.seeds_harmed : sim::kForecastSeeds - forecast.seeds_harmed,
                       sim::kForecastSeeds);
  }
  return fmt::format("the predicted {} {}; ", name_of(*forecast.harm),
                     review.has_predicted_harm ? "occurred" : "did not occur");
}

}  // namespace

std::string_view name_of(PlayVerdict verdict) {
  constexpr auto kNames = std::to_array<std::string_view>({"ready", "agrees", "not_played", "refused", "differs"});
  return kNames.at(static_cast<std::size_t>(verdict));
}

std::string_view words_of(sim::Shown result) {
  constexpr auto kWords = std::to_array<std::string_view>(
      {"met", "met at another time", "not met", "not shown by a recording", "not comparable"});
  return kWords.at(static_cast<std::size_t>(result));
}

PlayVerdict worst_verdict(const std::vector<Play>& plays) {
  PlayVerdict worst = PlayVerdict::ready;
  const bool skips_all = std::ranges::all_of(plays, &Play::is_skipped);
  for (const Play& play : plays) {
    if (skips_all || !play.is_skipped) worst = std::max(worst, play.verdict);
  }
  return worst;
}

std::string conclusion_of(const Play& play) {
  if (!play.preparation)
    return std::string("this scenario cannot be rehearsed") + (play.is_skipped ? ", so it is skipped" : "");
  if (play.verdict == PlayVerdict::ready)
    return "the script for Kafka " + play.kafka_version + " is written; nothing was started";
  if (!play.review) return "the play left no recording to judge";
  const sim::Conformance& found = play.review->conformance;
  if (found.outcome.untested) {
    return fmt::format("the predicted {} did not occur, but this play does not decide whether the model is wrong",
                       name_of(found.outcome.untested->harm));
  }
  const std::string share =
      fmt::format("{} of {} seeds ({})", found.outcome.seeds, found.seeds_tried, share_text(found.outcome.share));
  const std::string judge = judging_model(play, *play.preparation);
  if (play.verdict == PlayVerdict::not_played) return "the play departed from its script, so it decides nothing";
  return fmt::format("{}{} has the outcome of Kafka {}{} in {}", harm_clause(play.preparation->forecast, *play.review),
                     judge, play.kafka_version, play.has_own_classes ? " with your classes" : "", share);
}

std::vector<std::string> outcome_lines(const sim::ObservedOutcome& outcome, const std::vector<sim::Episode>& episodes,
                                       const model::ClusterConfig& config, bool is_verbose) {
  std::vector<std::string> lines = client_lines(outcome, config, is_verbose);
  for (std::string& line : recorded_harm_lines(config, episodes)) lines.push_back(std::move(line));
  if (outcome.controllers.size() > 1) lines.push_back(controllers_line(outcome.controllers, config));
  add_partition_lines(outcome, config, is_verbose ? SIZE_MAX : 2, lines);
  if (lines.empty()) lines.emplace_back("there is no partition and no client");
  return lines;
}

std::string timing_summary(const Preparation& preparation) {
  const std::string start = preparation.timing.is_shortened ? "shortened" : "as written";
  switch (preparation.timing.status) {
    case sim::TimingCheck::Status::robust:
      return start + "; in the model, the outcome survives moving each timed fault by a second";
    case sim::TimingCheck::Status::retimed:
      return "changed, because as written the outcome does not survive moving each fault by a second";
    case sim::TimingCheck::Status::sensitive:
      return start + ", although the outcome is sensitive to it; the search found no more robust timing";
    case sim::TimingCheck::Status::chance:
      return start + "; the outcome depends so much on the seed that the effect of the timing cannot be measured";
    case sim::TimingCheck::Status::too_large:
      return start + "; the scenario is too large to try moving each fault by a second";
    case sim::TimingCheck::Status::skipped:
      break;
  }
  return start + ", without a check of its robustness";
}

std::vector<std::string> timing_changes(const Preparation& preparation) {
  const sim::Plan& written = preparation.written;
  const sim::Plan played = sim::retimed(written, preparation.timing.timing);
  std::vector<std::string> changes;
  const auto instead = [](sim::Time now, sim::Time before) {
    return "at " + time_words(now) + " instead of " + time_words(before);
  };
  for (std::size_t i = 0; i < written.faults.size(); ++i) {
    const sim::Fault &before = written.faults[i], &now = played.faults[i];
    std::vector<std::string> parts;
    if (now.at != before.at) parts.push_back(instead(now.at, before.at));
    if (now.waits_from != before.waits_from)
      parts.push_back("begins to wait " + instead(now.waits_from, before.waits_from));
    if (now.lasts && now.lasts != before.lasts) parts.push_back("lasts " + short_seconds(*now.lasts));
    if (!parts.empty()) changes.push_back(before.text + ": " + joined(parts, ", and "));
  }
  for (std::size_t i = 0; i < written.starts.size(); ++i) {
    const sim::Start &before = written.starts[i], &now = played.starts[i];
    if (now.at != before.at)
      changes.push_back(written.config.name_of(now.node) + " starts " + instead(now.at, before.at));
  }
  if (played.until != written.until) changes.push_back("the play ends " + instead(played.until, written.until));
  for (std::size_t i = 0; i < written.config.producers.size(); ++i) {
    const model::ProducerConfig &before = written.config.producers[i], &now = played.config.producers[i];
    if (now.count != before.count)
      changes.push_back(fmt::format("{} sends {} records instead of {}", now.name, now.count, before.count));
  }
  return changes;
}

std::vector<std::string> sensitive_faults(const Preparation& preparation) {
  std::vector<std::string> lines;
  const std::vector<sim::Nudge>& nudges = preparation.timing.sensitive;
  for (auto first = nudges.begin(); first != nudges.end();) {
    const sim::Fault& fault = preparation.written.faults[first->row];
    std::vector<std::string> ways;
    for (const std::size_t row = first->row; first != nudges.end() && first->row == row; ++first)
      ways.push_back(nudge_words(*first));
    lines.push_back(fmt::format("as written, the outcome changes if \"{}\"{} {}", fault.text,
                                sim::has_trigger(fault) ? "" : " at " + time_words(fault.at), joined(ways, " or ")));
  }
  return lines;
}

std::vector<std::string> timing_remarks(const sim::Review& review, const model::ClusterConfig& config) {
  const sim::Conformance& found = review.conformance;
  std::vector<std::string> remarks;
  if (found.status == sim::ConformStatus::reproduced) {
    remarks.push_back(fmt::format("the strict check of conform, which also compares times, passes with {} of the seeds",
                                  share_text(found.share)));
  } else {
    remarks.push_back("the strict check of conform, which also compares times, passes with no seed: " +
                      found.first_difference.value_or(""));
  }
  const sim::TimeDifference& largest = found.outcome.closest.largest;
  if (!found.outcome.agrees() || largest.size() == 0) return remarks;
  remarks.push_back(
      fmt::format("the largest time difference of the closest run (seed {}) is {}: Kafka reaches {} {} at {} s, and "
                  "the run at {} s",
                  found.outcome.closest_seed, short_seconds(model::milliseconds(largest.size())),
                  config.name_of(largest.partition), leadership_text(largest.recorded, config),
                  sim::recorded_time_text(largest.recorded.from), sim::recorded_time_text(largest.simulated_from)));
  return remarks;
}

std::string expectation_text(const Preparation& preparation, std::size_t index) {
  const sim::Expectation& written = preparation.written.expectations[index];
  const sim::Time from = preparation.timing.timing.played(written.from),
                  to = preparation.timing.timing.played(written.to);
  if (from == written.from && to == written.to) return written.text;
  const std::string window = from == to           ? "at " + time_words(from)
                             : from.us < 0        ? "before " + time_words(to)
                             : to.us == INT64_MAX ? "after " + time_words(from)
                                                  : "between " + time_words(from) + " and " + time_words(to);
  return written.text + " (as played: " + window + ")";
}

}  // namespace reports
