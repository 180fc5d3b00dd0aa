#include "cli/arguments/values.h"

#include <algorithm>
#include <array>
#include <thread>

#include "cli/known_words.h"
#include "model/invariants/invariant.h"
#include "scenarios/json/quantities.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/text_file.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/plan_builder.h"
#include "scenarios/plan/release.h"
#include "sim/search/record.h"

namespace cli {
namespace {

std::string not_a_number(const std::string& text) {
  const std::string advice = scenarios::advice_on_number(text, true);
  return ", not \"" + text + "\"" + (advice.empty() ? "" : "; " + advice);
}

constexpr std::uint64_t kSeedsMax = 10'000'000;

Wrong read_seeds(const std::string& text, std::optional<std::pair<std::uint64_t, std::uint64_t>>& seeds) {
  if (text.empty()) return std::nullopt;
  const std::size_t colon = text.find(':');
  const auto first = scenarios::whole_number<std::uint64_t>(text.substr(0, colon));
  const auto last =
      colon == std::string::npos ? std::nullopt : scenarios::whole_number<std::uint64_t>(text.substr(colon + 1));
  if (!first || !last) return "--seeds takes FIRST:LAST, such as 1:100, not \"" + text + "\"";
  if (*last < *first) return "--seeds " + text + " is empty: the first seed is the larger one";
  if (*last - *first >= kSeedsMax) return "--seeds " + text + " are more than " + std::to_string(kSeedsMax) + " seeds";
  seeds = {*first, *last};
  return std::nullopt;
}

Wrong read_shard(const std::string& text, SearchArguments& search) {
  if (text.empty()) return std::nullopt;
  const std::size_t slash = std::min(text.find('/'), text.size() - 1);
  search.shard = scenarios::whole_number<int>(text.substr(0, slash)).value_or(0);
  search.shards = scenarios::whole_number<int>(text.substr(slash + 1)).value_or(0);
  if (1 <= search.shard && search.shard <= search.shards && search.shards <= sim::kShardsMax) return std::nullopt;
  return "--shard takes K/N, such as 3/16, with K from 1 to N and N up to " + std::to_string(sim::kShardsMax) +
         ", not \"" + text + "\"";
}

int all_cores() { return std::max(1, static_cast<int>(std::thread::hardware_concurrency())); }

}  // namespace

const std::vector<std::string>& formats() {
  static const std::vector<std::string> kFormats{"text", "json"};
  return kFormats;
}
std::vector<std::string> mode_names() { return {scenarios::modes().begin(), scenarios::modes().end()}; }
const std::vector<std::string>& colours() {
  static const std::vector<std::string> kColours{"auto", "always", "never"};
  return kColours;
}

std::string suggestion(std::string_view word, const std::vector<std::string>& words) {
  const std::vector<std::string_view> views(words.begin(), words.end());
  const std::string text = scenarios::did_you_mean(word, views);
  return text.empty() ? "" : "; " + text;
}

Wrong choose(std::string_view option, const std::string& text, const std::vector<std::string>& words) {
  if (std::find(words.begin(), words.end(), text) != words.end()) return std::nullopt;
  std::string known;
  for (const std::string& word : words) {
    known += known.empty() ? "" : &word == &words.back() ? " or " : ", ";
    known += word;
  }
  return std::string(option) + " takes " + known + ", not \"" + text + "\"" + suggestion(text, words);
}

Wrong read_version(std::string_view option, const std::string& version) {
  if (version.empty() || scenarios::is_known_version(version)) return std::nullopt;
  const std::vector<std::string> known = scenarios::known_versions();
  const std::string meant = scenarios::meant_version(version);
  return std::string(option) + " takes a release of Kafka from " + known.front() + " to " + known.back() + ", not \"" +
         version + "\"" + (meant.empty() ? "" : "; did you mean \"" + meant + "\"?");
}

Wrong read_without(std::string_view option, const std::vector<std::string>& without) {
  const std::vector<std::string> known = change_ids();
  for (const std::string& id : without) {
    if (std::find(known.begin(), known.end(), id) != known.end()) continue;
    return std::string(option) + ": \"" + id + "\" is no known change of Kafka" +
           (suggestion(id, known).empty() ? "; \"fencepost describe history\" lists them" : suggestion(id, known));
  }
  return std::nullopt;
}

Wrong read_mode(std::string_view option, const std::string& mode) {
  return mode.empty() ? std::nullopt : choose(option, mode, mode_names());
}

Wrong read_length(const std::string& option, const std::string& text, std::optional<model::Duration>& length) {
  if (text.empty()) return std::nullopt;
  const auto read = scenarios::duration_of(text);
  if (const auto* mistake = std::get_if<scenarios::Mistake>(&read))
    return option + ": " + scenarios::sentence_of(*mistake);
  length = std::get<model::Duration>(read);
  if (*length < model::milliseconds(100) || *length > model::seconds(43'200))
    return option + " takes 100ms to 12h, not \"" + text + "\"";
  return std::nullopt;
}

void share(const RunArguments& a, RunArguments& b) {
  b.program = a.program;
  b.edits = a.edits;
  b.from = a.from;
  b.topics = a.topics;
  b.ignore = a.ignore;
  b.broker_racks = a.broker_racks;
  b.cluster = a.cluster;
  if (b.mode.empty()) b.mode = a.mode;
  if (b.version.empty()) b.version = a.version;
  b.suffix = "-b";
  b.shared_settings = a.settings.size();
  b.shared_defects = a.defects.size();
  b.without.insert(b.without.begin(), a.without.begin(), a.without.end());
  b.settings.insert(b.settings.begin(), a.settings.begin(), a.settings.end());
  b.defects.insert(b.defects.begin(), a.defects.begin(), a.defects.end());
}

Wrong read_format(const Texts& texts, const std::vector<std::string>& known, Format& format) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"text", "json", "jsonl", "junit", "github", "markdown", "html"});  // as in Format
  if (Wrong wrong = choose("--format", texts.format, known)) return wrong;
  format = static_cast<Format>(std::find(kNames.begin(), kNames.end(), texts.format) - kNames.begin());
  return std::nullopt;
}

Wrong read_colour(const Texts& texts, Colour& colour) {
  if (Wrong wrong = choose("--color", texts.colour, colours())) return wrong;
  colour = static_cast<Colour>(std::find(colours().begin(), colours().end(), texts.colour) - colours().begin());
  return std::nullopt;
}

Wrong read_seed(const Texts& texts, std::optional<std::uint64_t>& seed) {
  if (texts.seed.empty()) return std::nullopt;
  seed = scenarios::whole_number<std::uint64_t>(texts.seed);
  if (!seed) return "--seed takes a number of at most 64 bits" + not_a_number(texts.seed);
  return std::nullopt;
}

Wrong read_count(std::string_view option, const std::string& text, int least, int most, int& count) {
  if (text.empty()) return std::nullopt;
  const auto number = scenarios::whole_number<std::uint64_t>(text);
  if (!number || *number < static_cast<std::uint64_t>(least) || *number > static_cast<std::uint64_t>(most)) {
    return std::string(option) + " takes a number from " + std::to_string(least) + " to " + std::to_string(most) +
           not_a_number(text);
  }
  count = static_cast<int>(*number);
  return std::nullopt;
}

Wrong read_runs(const Texts& texts, RunArguments& run) {
  if (!run.invariants.empty()) {
    const scenarios::Result<std::string> text = scenarios::read_file(run.invariants, scenarios::kTextBytesMax);
    if (!text.value) return "--invariants " + run.invariants + ": " + text.errors.front().message;
    run.invariants_text = *text.value;
  }
  for (const std::string& setting : run.settings) {
    if (!texts.acks.empty() && setting.starts_with("acks=") && setting != "acks=" + texts.acks)
      return "--acks contradicts --set acks; give only one of them";
  }
  if (!run.ignore.empty() && run.from.empty()) return "--ignore goes with --from";
  run.has_acks_option = !texts.acks.empty();
  if (!texts.acks.empty()) run.settings.insert(run.settings.begin(), "acks=" + texts.acks);
  if (auto wrong = read_seed(texts, run.seed)) return wrong;
  if (auto wrong = read_seeds(texts.seeds, run.seeds)) return wrong;
  if (run.quiet && run.verbose) return "--quiet and --verbose exclude each other";
  if (run.seed && run.seeds) return "--seed and --seeds exclude each other";
  if (auto wrong = read_count("--jobs", texts.jobs, 0, kJobsMax, run.jobs)) return wrong;
  if (run.jobs == 0) run.jobs = all_cores();
  run.moment_jobs = texts.jobs.empty() ? all_cores() : run.jobs;
  if (auto wrong = read_mode("--mode", run.mode)) return wrong;
  if (auto wrong = read_version("--kafka-version", run.version)) {
    if (!scenarios::is_later_release(run.version)) return wrong;
    if (!run.is_on_kafka) return *wrong + "; run, test, why and find play a later release with --on-kafka";
  }
  if (auto wrong = read_without("--without", run.without)) return wrong;
  return read_colour(texts, run.colour);
}

Wrong read_search(const Texts& texts, SearchArguments& search) { return read_search_with(formats(), texts, search); }

Wrong read_search_with(const std::vector<std::string>& known_formats, const Texts& texts, SearchArguments& search) {
  search.run.jobs = 0;
  if (auto wrong = read_runs(texts, search.run)) return wrong;
  // The scenario of a finding has to hold it.
  if (search.run.seed > UINT32_MAX) return "--seed of a search takes a number of at most 32 bits";
  if (auto wrong = read_count("--failures", texts.failures, 1, 50, search.failures)) return wrong;
  if (auto wrong = read_count("--runs", texts.runs, 1, 2'000'000'000, search.runs)) return wrong;
  if (auto wrong = read_shard(texts.shard, search)) return wrong;
  if (auto wrong = read_length("--silent", texts.silent, search.goal.silent)) return wrong;
  if (auto wrong = read_length("--offline", texts.offline, search.goal.offline)) return wrong;
  if (texts.breaks) search.goal.breaks = texts.breaks->empty() ? "any" : *texts.breaks;
  search.run.checks_timeouts = search.goal.breaks == model::kTimeoutsKept;
  if (search.goal.count() > 1) {
    return "one goal at a time: --lost, --duplicated, --reordered, --silent, --offline, --breaks, --expect or --unmet";
  }
  search.keeps_record = !texts.shard.empty();
  return read_format(texts, known_formats, search.run.format);
}

}  // namespace cli
