#include "reports/run/answer.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "reports/run/assumptions.h"
#include "reports/run/check_words.h"
#include "reports/run/harm_table.h"
#include "reports/run/harm_totals.h"
#include "reports/run/impact_words.h"
#include "reports/run/limits.h"
#include "reports/run/log_words.h"
#include "reports/run/mechanism_words.h"
#include "reports/run/settings.h"
#include "reports/run/verdict.h"
#include "reports/story/waits.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/experiment/sample.h"
#include "sim/run/record_guards.h"

namespace reports {
namespace {

constexpr std::size_t kStoppedWrites = sim::harm_index("writes_stopped_us"),
                      kStoppedReads = sim::harm_index("reads_stopped_us");

std::string rounded_amount(std::size_t harm, sim::Measure measure) {
  return measure_text(measure, sim::kHarmMeasures[harm].is_time() ? rounded(model::Duration{measure.value})
                                                                  : grouped(static_cast<std::uint64_t>(measure.value)));
}

// Brokers that fail together are noticed one by one, so each has its own episode.
sim::Episode with_simultaneous(sim::Episode episode, const std::vector<sim::Episode>& all) {
  std::set<model::PartitionId> partitions;
  for (const sim::Episode& other : all) {
    if (other.kind == episode.kind && other.from < episode.until && episode.from < other.until)
      partitions.insert(other.partitions.begin(), other.partitions.end());
  }
  episode.partitions.assign(partitions.begin(), partitions.end());
  return episode;
}

// `clause` is a HarmMeasure::clause.
std::string range_sentence(const sim::Plan& plan, const sim::Summary& summary, std::size_t harm, std::string clause) {
  const auto kind = static_cast<sim::EpisodeKind>(harm);
  const sim::Impact& worst = summary.worst.impact;
  const model::Duration longest = longest_episode(worst.episodes, harm);
  const auto episode = std::ranges::find_if(
      worst.episodes, [&](const sim::Episode& one) { return one.kind == kind && one.length() == longest; });
  const bool has_wait = !sim::counts_records(kind) && episode != worst.episodes.end();
  const bool is_total = has_wait && worst.harms[harm].value - longest.us >= sim::kLate.us;
  if (has_wait && !is_total && episode->role_loss != sim::RoleLoss::missing) clause = role_clause(*episode) + " for {}";
  if (has_wait && !is_total && kind >= sim::EpisodeKind::no_leader && !episode->partitions.empty())
    clause.insert(clause.find(" for {}"),
                  " in " + harmed_partitions(plan.config, with_simultaneous(*episode, worst.episodes)));
  const auto lasting =
      std::ranges::count_if(summary.runs, [&](const sim::RunResult& run) { return run.unended[harm]; });
  if (lasting == std::ssize(summary.runs) && !sim::counts_records(kind)) {
    return capitalized(sim::is_stop(kind) ? clause.substr(0, clause.find(" stopped")) + " were " +
                                                still_stopped_text(summary.worst.until)
                                          : clause.substr(0, clause.find(" for {}")) + " until the end") +
           ".";
  }
  const std::vector<sim::Measure> typical = tried_measures_of(summary.typical(), harm);
  const bool needs_race = sim::worst_of(typical).value == 0;
  const std::string range =
      needs_race ? rounded_amount(harm, worst_of(measures_of(summary.runs, harm))) : range_text(summary, harm);
  std::string text = capitalized(clause.replace(clause.find("{}"), 2, range + (is_total ? " in total" : "")));
  constexpr std::string_view kOne = "1 records were";
  if (const std::size_t at = text.starts_with("Up to ") ? 6 : 0; text.compare(at, kOne.size(), kOne) == 0)
    text.replace(at, kOne.size(), "1 record was");
  if (text.ends_with(" 1 records failed") || text == "1 records failed") text.erase(text.rfind("s failed"), 1);
  if (needs_race) text += " in a race";
  const bool is_estimate = !summary.estimates.empty();
  if (range.find(" to ") != std::string::npos && (!is_estimate || sim::is_ranked_by_sample(harm)))
    text += (is_estimate ? " (median about " : " (median ") + rounded_amount(harm, median_of(typical)) + ")";
  const char* ending = sim::is_stop(kind) ? ", and were still stopped at the end of " : ", until the end in ";
  return text + (lasting > 0 ? ending + counted(lasting, "run") : "") + ".";
}

// A fault can slow every write without stopping any.
std::string latency_sentence(const sim::Harms& harms) {
  constexpr std::size_t kMedian = sim::harm_index("write_median_us"), kP99 = sim::harm_index("write_p99_us");
  constexpr model::Duration kUsual = model::milliseconds(30);
  if (harms[kStoppedWrites].value > 0 || harms[kP99].value < kUsual.us || !harms[kP99].is_exact()) return "";
  return fmt::format("Writes took {} (median) and {} (p99).", harm_text(kMedian, harms[kMedian]),
                     harm_text(kP99, harms[kP99]));
}

// The cause of the worst wait, or of the loss, in a few lines.
std::vector<std::string> worst_run_lines(const sim::Plan& plan, const sim::Outcome& outcome, bool is_quiet) {
  const sim::Impact& impact = outcome.impact;
  if (impact.episodes.empty()) return server_wait_lines(plan.config, impact);
  std::vector<std::string> lines = worst_episode_lines(plan, outcome);
  if (is_quiet) return lines;
  const std::optional<sim::Episode> wait = worst_wait(impact);
  if (wait) {
    const auto after = std::ranges::find(lines, episode_sentence(plan, outcome, *wait)) + 1;
    std::ranges::move(phase_lines(plan, *wait), std::inserter(lines, after));
  }
  if (lost_with_reason(outcome) > 0) lines.insert(lines.begin() + 1, "  " + losses_text(plan, outcome));
  lines.push_back(errors_sentence(plan.config, impact.episodes));
  return lines;
}

}  // namespace

std::string runs_text(const sim::Summary& summary) {
  const auto races =
      std::ranges::count_if(summary.races(), [](const sim::RunResult& run) { return is_about_write(run.moment.race); });
  if (!summary.estimates.empty())
    return fmt::format("{} on a sample of the cluster, and {} on all of it",
                       counted(std::ssize(summary.estimates), "moment"), counted(std::ssize(summary.runs), "run"));
  return counted(std::ssize(summary.runs) - races, summary.worst_moment.times.empty() ? "seed" : "moment") +
         (races == 0 ? "" : " and " + counted(races, "race")) +
         (summary.has_met_budget ? " (--no-budget tries more)" : "");
}

std::string range_text(const sim::Summary& summary, std::size_t harm) {
  const sim::Measure least = std::ranges::min(tried_measures_of(summary.typical(), harm)),
                     worst = worst_of(measures_of(summary.runs, harm));
  // A sample has ranked the moments, and the best of them have not run.
  if (!summary.estimates.empty()) return (worst.is_exact() ? "up to " : "") + rounded_amount(harm, worst);
  std::string from = rounded_amount(harm, sim::exactly(least.value));
  const std::string to = rounded_amount(harm, sim::exactly(worst.value));
  if (from == to) return rounded_amount(harm, worst);
  if (from.ends_with(" s")) from.resize(from.size() - 2);
  return least.is_exact() ? from + " to " + rounded_amount(harm, worst) : "at least " + from + " to " + to;
}

std::string range_sentences(const sim::Plan& plan, const sim::Summary& summary) {
  const sim::Harms worst = worst_harms_of(summary);
  const bool is_joint = std::ranges::all_of(summary.runs, [](const sim::RunResult& run) {
    const sim::Measure writes = run.harms[kStoppedWrites], reads = run.harms[kStoppedReads];
    return writes.doubt == reads.doubt && std::abs(writes.value - reads.value) < sim::kNoticed.us / 2;
  });
  std::vector<std::string> sentences;
  for (std::size_t harm = 0; harm < sim::kEpisodeKinds; ++harm) {
    if ((is_joint && harm == kStoppedReads) ||
        std::ranges::all_of(summary.runs, [&](const sim::RunResult& run) { return adds_nothing(run.harms, harm); }))
      continue;
    std::string clause(is_joint && harm == kStoppedWrites ? "writes and reads stopped for {}"
                                                          : sim::kHarmMeasures[harm].clause);
    constexpr std::string_view kOrStopped = " or stopped";
    const bool has_stop = worst[clause.starts_with("writes") ? kStoppedWrites : kStoppedReads].value > 0;
    if (!has_stop && clause.find(kOrStopped) != std::string::npos)
      clause.erase(clause.find(kOrStopped), kOrStopped.size());
    sentences.push_back(range_sentence(plan, summary, harm, clause));
  }
  const sim::Measure wait = worst[sim::harm_index("longest_wait_us")], lost = worst[sim::harm_index("records_lost")];
  if (wait.value == 0)
    sentences.push_back(wait.is_exact()
                            ? fmt::format("No record waited for over {}.", short_seconds(sim::kLate))
                            : fmt::format("The waits of records are unknown: {}.", words_of(wait.doubt).reason));
  sentences.push_back(latency_sentence(worst));
  // A reader may well count a record that its producer has given up as lost.
  const char* record = worst[sim::harm_index("records_failed")].value > 0 ? "acknowledged record" : "record";
  if (lost.value == 0 && lost.is_measured())
    sentences.push_back(fmt::format("No {} was lost{}.", record, lost.is_exact() ? "" : " yet"));
  std::erase(sentences, "");
  return joined(sentences, " ");
}

std::vector<std::string> worst_episode_lines(const sim::Plan& plan, const sim::Outcome& outcome) {
  const std::vector<sim::Episode>& episodes = outcome.impact.episodes;
  std::vector<std::string> lines;
  const auto worst = std::ranges::min_element(episodes, sim::is_worse);
  if (worst != episodes.end() && worst->kind < sim::EpisodeKind::writes_stopped)
    lines.push_back(episode_sentence(plan, outcome, *worst));
  if (const auto wait = worst_wait(outcome.impact)) {
    lines.push_back(episode_sentence(plan, outcome, *wait));
    std::vector<sim::Episode> stops = joint_episodes(episodes);
    std::erase_if(stops, [&](const sim::Episode& one) {
      return !sim::is_stop(one.kind) || std::ranges::contains(wait->clients, one.clients.front());
    });
    if (!stops.empty()) lines.push_back(episode_sentence(plan, outcome, std::ranges::min(stops, sim::is_worse)));
  }
  for (std::string& line : server_wait_lines(plan.config, outcome.impact)) lines.push_back(std::move(line));
  lines.push_back(clients_sentence(plan, outcome));
  std::erase(lines, "");
  return lines;
}

std::vector<std::string> range_caveats(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<std::string> lines = caveat_lines(plan, outcome);
  if (!has_windows(plan)) return lines;
  for (const std::string& clause : dead_client_clauses(plan.config, outcome.impact.ending))
    lines.push_back(clause + ".");
  return lines;
}

std::string text_of_checks(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options) {
  const std::string& path = options.path.empty() ? plan.file : options.path;
  const auto is_limit = [&](const sim::Check& check) {
    return check.subject == sim::Check::Subject::expectation && sim::limited_harm(plan.expectations[check.row]);
  };
  std::string text;
  if (options.range == nullptr) {
    for (const sim::Check& check : outcome.checks) {
      if (is_limit(check) || is_complaint(check)) text += text_of_check(check, path, "", options.columns);
    }
    return text;
  }
  for (const sim::WorstCheck& check : options.range->checks) {
    if (!is_limit(check) && !prevents_pass(check)) continue;
    const bool is_flawless = check.state == sim::CheckState::held && (check.reason.empty() || check.reason == "0");
    const bool has_worst = !options.range->has_one_run() && !is_flawless;
    text += text_of_check(check, path, has_worst ? moment_text(check.moment) : "", options.columns);
  }
  return text;
}

std::string text_of_harms(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options) {
  const bool is_range = options.range != nullptr && !options.range->has_one_run();
  const sim::Impact& impact = outcome.impact;
  std::string text;
  std::vector<std::string> lines, caveats;
  append_parts(text, assumptions_sentence(plan) + (is_range ? " Tried " + runs_text(*options.range) + "." : ""), ". ",
               0, options.columns, 0);
  if (is_range) {
    append_parts(text, range_sentences(plan, *options.range), ". ", 0, options.columns, 0);
    lines = worst_run_lines(plan, outcome, options.is_quiet);
    if (!lines.empty()) lines.front().insert(0, "The worst run: ");
    const std::string said = joined(lines, " ");
    std::ranges::copy_if(options.range->caveats, std::back_inserter(caveats),
                         [&](const std::string& one) { return said.find(one) == std::string::npos; });
  } else {
    lines = options.is_quiet ? worst_episode_lines(plan, outcome) : impact_lines(plan, outcome, options.is_verbose);
    lines.push_back(latency_sentence(impact.harms));
    caveats = caveat_lines(plan, outcome);
  }
  for (const std::string& line : answer_notes(plan, is_range ? worst_harms_of(*options.range) : impact.harms))
    lines.push_back("note: " + line);
  if (is_range) caveats.push_back(skipped_proofs_note(outcome));
  lines.insert(lines.end(), caveats.begin(), caveats.end());
  std::erase(lines, "");
  for (const std::string& line : lines) text += with_broken_lines(one_line(line) + "\n", options.columns);
  return text;
}

std::string text_of_answer(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options) {
  return text_of_harms(plan, outcome, options) + text_of_checks(plan, outcome, options);
}

}  // namespace reports
