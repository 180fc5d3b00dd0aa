#include "tools/remedies/advice_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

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
    {"not_applicable", "Not tried, because the scenario or its release refuses the option"},
    {"too_large", "Not tried, because the scenario is too large"},
});

bool is_offered(const Trial& trial, bool as_trade_off) {
  return trial.result == Trial::Result::helps && (trial.effect == Effect::weakens_durability) == as_trade_off;
}

struct Worsening {
  std::size_t harm = 0;
  sim::Measure before, after;
};

// A measure counts if it is worse on average, or else in the asked run.
std::vector<Worsening> worsenings_of(const Advice& advice, const Trial& trial) {
  std::vector<Worsening> found;
  for (std::size_t harm = 0; harm < sim::kHarmMeasures.size(); ++harm) {
    if (std::ranges::all_of(trial.summary.runs,
                            [&](const sim::RunResult& run) { return reports::adds_nothing(run.harms, harm); }))
      continue;
    const bool is_time = sim::kHarmMeasures[harm].is_time();
    const sim::PairedResult average =
        compare_paired(is_time, measures_of(advice.before.runs, harm), measures_of(trial.summary.runs, harm));
    const sim::Measure before = advice.before.runs.front().harms[harm], after = trial.summary.runs.front().harms[harm];
    // Fetches are 500 ms apart, so a single run differs by as much without any reason.
    const bool is_jitter = is_time && after.is_exact() && after.value - before.value < sim::kLate.us;
    if (average.ranking == sim::Ranking::worse && average.in_a != average.in_b) {
      found.push_back({harm, average.in_a, average.in_b});
    } else if (!is_jitter && is_better(is_time, is_time ? before : sim::exactly(before.value), after)) {
      found.push_back({harm, before, after});
    }
  }
  return found;
}

std::string harm_words(std::size_t harm) {
  std::string words(sim::kHarmMeasures[harm].name());
  std::ranges::replace(words, '_', ' ');
  return words;
}

std::string full_price(const Advice& advice, const Trial& trial) {
  std::vector<std::string> parts{trial.price};
  if (std::ranges::count(trial.options, "--brokers", &Option::name) > 0) parts.emplace_back("more brokers");
  for (const auto& [harm, before, after] : worsenings_of(advice, trial))
    parts.push_back(fmt::format("{}: {} instead of {}", harm_words(harm), reports::harm_text(harm, after),
                                reports::harm_text(harm, before)));
  constexpr std::size_t kReads = sim::harm_index("reads_stopped_us");
  if (advice.harm == sim::harm_index("writes_stopped_us") &&
      4 * trial.summary.runs.front().harms[kReads].value > 3 * advice.before.runs.front().harms[advice.harm].value)
    parts.push_back("reads still stop for " + reports::range_text(trial.summary, kReads));
  return reports::joined(parts, "; ");
}

std::vector<std::string> words_of_options(const Trial& trial) {
  std::vector<std::string> words;
  for (const Option& option : trial.options) words.insert(words.end(), {option.name, option.value});
  return words;
}

// Another value may help, so the name includes the value that was tried.
std::string name_with_value(const Trial& trial) {
  const Option& option = trial.options.front();
  if (option.name == "--kafka-version") return "Kafka " + option.value;
  return trial.name.ends_with(".ms") ? trial.name + option.value.substr(option.value.find('=')) : trial.name;
}

std::string table_of_offers(const Advice& advice, std::size_t columns) {
  constexpr std::size_t kWidestOptions = 44, kNarrowestPrice = 24;
  std::vector<std::array<std::string, 3>> rows;
  for (const bool as_trade_off : {false, true}) {
    if (std::ranges::none_of(advice.trials, [&](const Trial& one) { return is_offered(one, as_trade_off); })) continue;
    const std::string heading = as_trade_off ? "Trade-offs that weaken durability" : "What helps";
    if (rows.empty()) {
      rows.push_back({heading, harm_words(advice.harm), "price"});
      rows.push_back({fmt::format("  (unchanged, at {} moments)", advice.before.moments),
                      reports::range_text(advice.before, advice.harm), ""});
    } else {
      rows.push_back({heading, "", ""});
    }
    for (const Trial& trial : advice.trials) {
      if (is_offered(trial, as_trade_off))
        rows.push_back({"  " + reports::joined(words_of_options(trial), " "),
                        reports::range_text(trial.summary, advice.harm), full_price(advice, trial)});
    }
  }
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

void write_offer(reports::JsonWriter& json, const Advice& advice, const Trial& trial) {
  const auto value_of = [&](const sim::RunResult& run) { return run.harms[advice.harm].value; };
  json.begin_object();
  json.member("name", trial.name);
  json.list("options", words_of_options(trial));
  json.member("harm", sim::kHarmMeasures[advice.harm].key);
  json.member("before", value_of(advice.before.runs.front()));
  json.member("after", value_of(trial.summary.runs.front()));
  json.list("moments_before", advice.before.runs, value_of);
  json.list("moments_after", trial.summary.runs, value_of);
  json.member("price", full_price(advice, trial));
  json.list("worse", worsenings_of(advice, trial),
            [](const Worsening& one) { return sim::kHarmMeasures[one.harm].key; });
  json.end_object();
}

}  // namespace

std::string text_of_advice(const Advice& advice, std::size_t columns) {
  std::string text = table_of_offers(advice, columns);
  if (text.empty())
    reports::append_wrapped(
        text,
        fmt::format("No change was found that removes a quarter of the {}.", sim::kHarmMeasures[advice.harm].label), 0,
        columns);
  for (std::size_t result = 1; result < kResultWords.size(); ++result) {
    std::vector<std::string> names;
    for (const Trial& trial : advice.trials) {
      if (static_cast<std::size_t>(trial.result) != result) continue;
      const bool is_risky = trial.result == Trial::Result::unconfirmed && trial.effect == Effect::weakens_durability;
      const std::string_view remark = is_risky ? "weakens durability" : trial.damage;
      names.push_back(name_with_value(trial) + (remark.empty() ? "" : fmt::format(" ({})", remark)));
    }
    if (!names.empty())
      reports::append_wrapped(text, fmt::format("{}: {}", kResultWords[result].heading, reports::joined(names, ", ")),
                              2, columns, 0);
  }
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
    json.member("name", trial.name);
    json.list("options", words_of_options(trial));
    json.member("result", kResultWords.at(static_cast<std::size_t>(trial.result)).key);
    json.end_object();
  }
  json.end_array();
}

}  // namespace remedies
