#include "tools/remedies/advice_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "model/rules/changes.h"
#include "reports/run/answer.h"
#include "reports/run/harm_table.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "sim/run/experiment/paired.h"

namespace remedies {
namespace {

struct ResultWords {
  std::string_view key, heading;
};
// By Trial::Result.
constexpr auto kResultWords = std::to_array<ResultWords>({
    {"helps", ""},
    {"no_help", "No help"},
    {"harmful", "Harmful"},
    {"unconfirmed", "Helped in this run, but not tried at other moments"},
    {"not_applicable", "Not tried, because the scenario or its release refuses the change"},
    {"too_large", "Not tried without --no-budget"},
});

bool is_offered(const Trial& trial, bool as_trade_off) {
  return trial.result == Trial::Result::helps && (trial.proposal.kind == Kind::weakens_durability) == as_trade_off;
}

struct Worsening {
  std::size_t harm = 0;
  sim::Measure before, after;
  bool is_in_one_run = false;  // of several
};

// A price must matter to a user, and must not be a value that the unchanged scenario has at another moment too. Each
// lost record matters.
bool is_price(const Advice& advice, const Worsening& one) {
  const bool is_wait = sim::kHarmMeasures[one.harm].is_time() && one.harm < sim::harm_index("write_median_us");
  const std::int64_t usual =
      one.is_in_one_run ? worst_of(measures_of(advice.before, one.harm)).value : one.before.value;
  const std::int64_t growth = one.after.value - usual;
  if (one.harm <= sim::harm_index("records_skipped")) return growth > 0;
  // A percentile that lies within an outage moves with the length of the run.
  if (one.harm >= sim::harm_index("write_median_us") && usual >= sim::kLate.us) return false;
  return growth >= (is_wait ? sim::kLate.us : 1) && growth * 10 >= one.after.value;
}

// A measure counts if it is worse on average, or else in the asked run.
std::vector<Worsening> worsenings_of(const Trial& trial) {
  std::vector<Worsening> found;
  for (std::size_t harm = 0; harm < sim::kHarmMeasures.size(); ++harm) {
    if (std::ranges::all_of(trial.runs,
                            [&](const sim::RunResult& run) { return reports::adds_nothing(run.harms, harm); }))
      continue;
    const bool is_time = sim::kHarmMeasures[harm].is_time();
    const sim::PairedResult average =
        compare_paired(is_time, measures_of(trial.before, harm), measures_of(trial.runs, harm));
    const sim::Measure before = trial.before.front().harms[harm], after = trial.runs.front().harms[harm];
    // Fetches are 500 ms apart, so a single run differs by as much without any reason.
    const bool is_jitter = is_time && after.is_exact() && after.value - before.value < sim::kLate.us;
    if (average.ranking == sim::Ranking::worse && average.in_a != average.in_b) {
      found.push_back({harm, average.in_a, average.in_b});
    } else if (!is_jitter && is_better(is_time, is_time ? before : sim::exactly(before.value), after)) {
      const auto grows = [&](const sim::RunResult& was, const sim::RunResult& is) {
        return is.harms[harm].value > was.harms[harm].value;
      };
      found.push_back(
          {harm, before, after, trial.runs.size() > 1 && !std::ranges::equal(trial.before, trial.runs, grows)});
    }
  }
  return found;
}

std::string harm_words(std::size_t harm) {
  std::string words(sim::kHarmMeasures[harm].name());
  std::ranges::replace(words, '_', ' ');
  return words;
}

std::string range_of_runs(const std::vector<sim::RunResult>& runs, std::size_t harm) {
  const sim::Measure worst = worst_of(measures_of(runs, harm));
  if (worst.value == 0 && needs_later_end(worst.doubt)) return "none so far";
  if (harm >= sim::harm_index("write_median_us")) {
    // A latency needs milliseconds.
    const std::string least = reports::harm_text(harm, std::ranges::min(measures_of(runs, harm))),
                      most = reports::harm_text(harm, worst);
    return least == most ? most : least + " to " + most;
  }
  sim::Summary summary;
  summary.runs = runs;
  summary.moments = runs.size();
  return reports::range_text(summary, harm);
}

// Returns what the change leaves of the harms that come with the cured one.
std::vector<std::string> remaining_harms(const Advice& advice, const Trial& trial) {
  std::vector<std::string> parts;
  const sim::Harms& harms = trial.runs.front().harms;
  const auto remains = [&](std::size_t cured, std::size_t other) {
    return trial.harm == cured && 4 * harms[other].value > 3 * trial.before.front().harms[cured].value;
  };
  constexpr std::size_t kWrites = sim::harm_index("writes_stopped_us"), kReads = sim::harm_index("reads_stopped_us"),
                        kSlowReads = sim::harm_index("reads_slow_us");
  if (trial.runs.front().unended[kWrites]) parts.emplace_back("writes do not resume within the run");
  if (remains(kWrites, kReads)) parts.push_back("reads still stop for " + range_of_runs(trial.runs, kReads));
  if (remains(sim::harm_index("writes_slow_us"), kSlowReads))
    parts.push_back("reads stay slow for " + range_of_runs(trial.runs, kSlowReads));
  const std::size_t wait = advice.harms.back();
  if (wait != trial.harm && harms[wait].value > 0)
    parts.push_back(fmt::format("{}: still {}", harm_words(wait), range_of_runs(trial.runs, wait)));
  return parts;
}

// The first part is what each of the changes always costs. The second has the harms to clients that have grown in the
// runs, or else the most important of the rest.
std::string price_text(const Advice& advice, const Trial& trial) {
  std::vector<std::string> rest, details;
  const sim::Measure was = trial.before.front().harms[trial.harm], is = trial.runs.front().harms[trial.harm];
  if (is.value * 4 > was.value * 3) {
    const bool ends = needs_later_end(was.doubt) && is_comparable(is) && is.value < was.value;
    rest.emplace_back(ends ? "most of the harm comes before the change, which ends it"
                           : "it helps at other moments, but not in this run");
  }
  std::vector<Worsening> worsenings = worsenings_of(trial);
  // A server that was taken out must catch up, as the first part says.
  std::erase_if(worsenings, [&](const Worsening& one) {
    return !is_price(advice, one) || (one.harm == sim::harm_index("recovery_us") && takes_out_server(trial.proposal));
  });
  const auto repeats = [&](std::size_t harm, std::size_t slow, std::size_t stopped) {
    return harm == slow && std::ranges::count(worsenings, stopped, &Worsening::harm) > 0;
  };
  for (const auto& [harm, before, after, is_in_one_run] : worsenings) {
    if (harm == sim::harm_index("under_replicated_us") || harm == sim::harm_index("partitions_harmed") ||
        repeats(harm, sim::harm_index("writes_slow_us"), sim::harm_index("writes_stopped_us")) ||
        repeats(harm, sim::harm_index("reads_slow_us"), sim::harm_index("reads_stopped_us")))
      continue;
    // The states of the cluster and the latencies only repeat what the clients suffer.
    (harm >= sim::harm_index("no_leader_us") ? details : rest)
        .push_back(fmt::format("{}: {} instead of {}{}", harm_words(harm), reports::harm_text(harm, after),
                               reports::harm_text(harm, before.value == 0 ? sim::exactly(0) : before),
                               is_in_one_run ? " in one run" : ""));
  }
  const std::vector<std::string> remaining = remaining_harms(advice, trial);
  if (rest.empty() && !remaining.empty()) rest = {remaining.front()};
  if (rest.empty() && !details.empty()) rest = {details.front()};
  return reports::joined(trial.proposal.prices, ", and ") + (rest.empty() ? "" : "; " + reports::joined(rest, ", "));
}

std::vector<std::string> words_of_options(const Trial& trial) {
  std::vector<std::string> words;
  for (const Option& option : trial.proposal.options) words.insert(words.end(), {option.name, option.value});
  return words;
}

std::string quoted_options(const Trial& trial) {
  std::vector<std::string> words = words_of_options(trial);
  for (std::string& word : words) {
    if (word.find_first_of(" *") != std::string::npos) word = fmt::format("'{}'", word);
  }
  return reports::joined(words, " ");
}

std::string change_words(const Trial& trial) {
  std::vector<std::string> parts = trial.proposal.instructions;
  if (!trial.proposal.options.empty()) parts.push_back((parts.empty() ? "" : "add ") + quoted_options(trial));
  return reports::joined(parts, ", and ");
}

using OfferRows = std::vector<std::array<std::string, 3>>;

void add_offer_rows(const Advice& advice, std::size_t harm, bool lists_all, OfferRows& rows) {
  const std::size_t first = rows.size();
  for (const bool as_trade_off : {false, true}) {
    const std::string heading = as_trade_off ? "Trade-offs that weaken durability" : "What helps";
    const std::size_t section = rows.size();
    for (const Trial& trial : advice.trials) {
      if (trial.harm != harm || !is_offered(trial, as_trade_off) || !(lists_all || trial.is_recommended)) continue;
      const OfferWords words = words_of_offer(advice, trial);
      if (rows.size() == first) {
        rows.push_back(
            {heading, words.harm + (std::ranges::contains(advice.totals, harm) ? " in total" : ""), "price"});
        rows.push_back(
            {"  (unchanged, at " + reports::counted(std::ssize(advice.before), "moment") + ")", words.before, ""});
      } else if (rows.size() == section) {
        rows.push_back({heading, "", ""});
      }
      rows.push_back({"  " + words.change, words.after, words.price});
    }
  }
}

std::string table_of_offers(const OfferRows& rows, std::size_t columns) {
  constexpr std::size_t kWidestOptions = 44, kNarrowestPrice = 24;
  std::size_t first = 0, second = 0;
  for (const auto& row : rows) {
    if (row[0].size() <= kWidestOptions) first = std::max(first, row[0].size() + 2);
    second = std::max(second, row[1].size() + 2);
  }
  std::string text;
  for (const auto& [options, range, price] : rows) {
    // Long options stay on one line, so that they can be copied.
    text += range.empty()            ? options
            : options.size() < first ? reports::padded(options, first)
                                     : options + "\n" + std::string(first, ' ');
    text += price.empty() ? range + "\n" : reports::padded(range, second);
    if (!price.empty())
      reports::append_wrapped(text, price, first + second + kNarrowestPrice > columns ? 6 : first + second, columns,
                              first + second);
  }
  return text;
}

std::string other_trials(const Advice& advice, std::size_t harm, std::size_t columns) {
  std::string text;
  for (std::size_t result = 1; result < kResultWords.size(); ++result) {
    std::string lines;
    for (const Trial& trial : advice.trials) {
      if (trial.harm != harm || static_cast<std::size_t>(trial.result) != result) continue;
      const bool is_risky =
          trial.result == Trial::Result::unconfirmed && trial.proposal.kind == Kind::weakens_durability;
      const std::string remark = is_risky ? "weakens durability" : trial.remark;
      reports::append_wrapped(lines += "  ", change_words(trial) + (remark.empty() ? "" : " (" + remark + ")"), 4,
                              columns, 2);
    }
    if (!lines.empty()) text += fmt::format("{}:\n{}", kResultWords[result].heading, lines);
  }
  return text;
}

void write_change(reports::JsonWriter& json, const Trial& trial) {
  json.member("name", reports::listed(trial.proposal.names));
  json.list("options", words_of_options(trial));
  json.key("edits");
  json.raw(json_of(trial.proposal.edits));
  json.member("change", change_words(trial));
  json.member("harm", sim::kHarmMeasures[trial.harm].key);
}

void write_offer(reports::JsonWriter& json, const Advice& advice, const Trial& trial) {
  const auto value_of = [&](const sim::RunResult& run) { return run.harms[trial.harm].value; };
  json.begin_object();
  write_change(json, trial);
  json.member("recommended", trial.is_recommended);
  json.member("before", value_of(trial.before.front()));
  json.member("after", value_of(trial.runs.front()));
  json.list("moments_before", trial.before, value_of);
  json.list("moments_after", trial.runs, value_of);
  json.member("price", price_text(advice, trial));
  json.list("fixes", trial.fixes, [](const model::Change* change) { return change->id; });
  json.list("worse", worsenings_of(trial), [](const Worsening& one) { return sim::kHarmMeasures[one.harm].key; });
  json.end_object();
}

}  // namespace

OfferWords words_of_offer(const Advice& advice, const Trial& trial) {
  return {change_words(trial),
          harm_words(trial.harm),
          range_of_runs(advice.before, trial.harm),
          range_of_runs(trial.runs, trial.harm),
          price_text(advice, trial),
          quoted_options(trial)};
}

std::string remarks_on(const Advice& advice) {
  std::vector<std::string> sentences;
  const auto cures_first = [&](const Trial& one) { return one.is_recommended && one.harm == advice.harms.front(); };
  if (!model::has_any(advice.trials, cures_first))
    sentences.push_back(fmt::format("No change was found that removes a quarter of the {}.",
                                    sim::kHarmMeasures[advice.harms.front()].label));
  const auto meets_limit = [&](const Trial& one) {
    return cures_first(one) && worst_of(measures_of(one.runs, one.harm)).value <= advice.limit;
  };
  if (sentences.empty() && advice.limit && !model::has_any(advice.trials, meets_limit))
    sentences.emplace_back("None of these changes meets the limit at every moment.");
  for (const Trial& trial : advice.trials) {
    if (!trial.is_recommended) continue;
    for (const model::Change* fix : trial.fixes)
      sentences.push_back(fmt::format("Kafka {} helps through {}: {}", trial.proposal.new_release, fix->id, fix->what));
  }
  // The search has left out what contradicts a remedy for the first harm.
  for (const Trial& other : advice.trials) {
    const bool is_lower = other.proposal.shortened_ms > 0;
    const auto is_opposite = [&](const Trial& one) {
      return cures_first(one) && one.proposal.names == other.proposal.names && one.proposal.kind == Kind::tuning &&
             (one.proposal.shortened_ms > 0) != is_lower;
    };
    const bool has_gain = other.result == Trial::Result::helps || other.result == Trial::Result::unconfirmed;
    if (has_gain && other.harm != advice.harms.front() && other.proposal.kind == Kind::tuning &&
        model::has_any(advice.trials, is_opposite))
      sentences.push_back(fmt::format("To reduce the {} instead, {} {}.", sim::kHarmMeasures[other.harm].label,
                                      is_lower ? "lower" : "raise", other.proposal.names.front()));
  }
  if (advice.sampled_moments > 0)
    sentences.push_back("The changes were ranked on a sample of the cluster, at " +
                        reports::counted(static_cast<std::int64_t>(advice.sampled_moments), "moment") + ".");
  const auto untried = std::ranges::count(advice.trials, Trial::Result::too_large, &Trial::result);
  if (untried > 0)
    sentences.push_back(fmt::format("The trials take long, so {} left; --no-budget tries all.",
                                    reports::counted(untried, "change") + (untried == 1 ? " was" : " were")));
  if (untried == 0 && advice.has_met_budget)
    sentences.emplace_back("The trials take long, so some were left; --no-budget runs all.");
  return reports::joined(sentences, " ");
}

std::string text_of_advice(const Advice& advice, bool lists_all, std::size_t columns) {
  std::string text;
  OfferRows rows;
  for (const std::size_t harm : advice.harms) {
    add_offer_rows(advice, harm, lists_all, rows);
    if (!lists_all) continue;
    if (harm != advice.harms.front()) text += fmt::format("\nAgainst the {}:\n", sim::kHarmMeasures[harm].label);
    text += table_of_offers(std::exchange(rows, {}), columns) + other_trials(advice, harm, columns);
  }
  text += table_of_offers(rows, columns);
  const bool points_to_trials =
      !lists_all && !advice.trials.empty() && std::ranges::none_of(advice.trials, &Trial::is_recommended);
  if (const std::string remarks = remarks_on(advice); !remarks.empty())
    reports::append_wrapped(text, remarks + (points_to_trials ? " -v lists the trials." : ""), 0, columns);
  return text;
}

void write_advice(reports::JsonWriter& json, const Advice& advice) {
  for (const bool as_trade_off : {false, true}) {
    json.key(as_trade_off ? "trade_offs" : "remedies");
    json.begin_array();
    for (const Trial& trial : advice.trials) {
      if (is_offered(trial, as_trade_off)) write_offer(json, advice, trial);
    }
    json.end_array();
  }
  json.key("other_changes");
  json.begin_array();
  for (const Trial& trial : advice.trials) {
    if (trial.result == Trial::Result::helps) continue;
    json.begin_object();
    write_change(json, trial);
    json.member("remark", trial.remark);
    json.member("result", kResultWords.at(static_cast<std::size_t>(trial.result)).key);
    json.end_object();
  }
  json.end_array();
}

}  // namespace remedies
