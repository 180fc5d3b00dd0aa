#include "cli/arguments/values.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <thread>

#include "cli/cluster_files.h"
#include "cli/known_words.h"
#include "scenarios/json/quantities.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/plan_builder.h"
#include "scenarios/plan/release.h"
#include "sim/search/record.h"

namespace cli {
namespace {

Wrong choose(std::string_view option, const std::string& text, const std::vector<std::string>& words,
             std::size_t& chosen) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i] == text) {
      chosen = i;
      return std::nullopt;
    }
  }
  std::string known;
  for (const std::string& word : words) {
    known += known.empty() ? "" : &word == &words.back() ? " or " : ", ";
    known += word;
  }
  return std::string(option) + " takes " + known + ", not \"" + text + "\"" + suggestion(text, words);
}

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

int all_cores() { return std::max(1, static_cast<int>(std::thread::hardware_concurrency())); }

Wrong read_version(std::string_view option, const std::string& version) {
  if (version.empty() || scenarios::is_known_version(version)) return std::nullopt;
  const std::vector<std::string> known = scenarios::known_versions();
  return std::string(option) + " takes a release of Kafka from " + known.front() + " to " + known.back() + ", not \"" +
         version + "\"" + suggestion(version, known);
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
  std::size_t ignored = 0;
  return mode.empty() ? std::nullopt : choose(option, mode, mode_names(), ignored);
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

Wrong read_shard(const std::string& text, SearchArguments& search) {
  if (text.empty()) return std::nullopt;
  const std::size_t slash = std::min(text.find('/'), text.size() - 1);
  search.shard = scenarios::whole_number<int>(text.substr(0, slash)).value_or(0);
  search.shards = scenarios::whole_number<int>(text.substr(slash + 1)).value_or(0);
  if (1 <= search.shard && search.shard <= search.shards && search.shards <= sim::kShardsMax) return std::nullopt;
  return "--shard takes K/N, such as 3/16, with K from 1 to N and N up to " + std::to_string(sim::kShardsMax) +
         ", not \"" + text + "\"";
}

// A shell makes several words of *.properties, so --from takes all that follow, and a NAME behind them too.
void take_name_from_files(NewArguments& arguments) {
  if (!arguments.name.empty() || arguments.list || arguments.from.size() < 2) return;
  std::error_code error;
  const std::string& last = arguments.from.back();
  if (last.ends_with(".properties") || std::filesystem::is_regular_file(last, error)) return;
  arguments.name = last;
  arguments.from.pop_back();
}

// Options for both sides of a comparison are stored in A: B gets them from there.
void share(const RunArguments& a, RunArguments& b) {
  b.suffix = "-b";
  b.shared_settings = a.settings.size();
  b.shared_defects = a.defects.size();
  b.without.insert(b.without.begin(), a.without.begin(), a.without.end());
  b.settings.insert(b.settings.begin(), a.settings.begin(), a.settings.end());
  b.defects.insert(b.defects.begin(), a.defects.begin(), a.defects.end());
}

}  // namespace

const std::vector<std::string>& formats() {
  static const std::vector<std::string> kFormats{"text", "json"};
  return kFormats;
}
const std::vector<std::string>& run_formats() {
  static const std::vector<std::string> kFormats{"text", "json", "jsonl"};
  return kFormats;
}
const std::vector<std::string>& report_formats() {
  static const std::vector<std::string> kFormats{"text", "json", "junit", "github"};
  return kFormats;
}
const std::vector<std::string>& why_formats() {
  static const std::vector<std::string> kFormats{"text", "mermaid", "dot", "json"};
  return kFormats;
}
const std::vector<std::string>& export_formats() {
  static const std::vector<std::string> kFormats{"shiviz", "perfetto", "mermaid", "csv"};
  return kFormats;
}
const std::vector<std::string>& lab_actions() {
  static const std::vector<std::string> kActions{"list", "start", "check", "grade"};
  return kActions;
}
const std::vector<std::string>& completion_shells() {
  static const std::vector<std::string> kShells{"bash", "zsh", "fish"};
  return kShells;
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

Wrong read_format(const Texts& texts, const std::vector<std::string>& known, Format& format) {
  constexpr auto kNames =
      std::to_array<std::string_view>({"text", "json", "jsonl", "junit", "github"});  // as in Format
  std::size_t ignored = 0;
  if (Wrong wrong = choose("--format", texts.format, known, ignored)) return wrong;
  format = static_cast<Format>(std::find(kNames.begin(), kNames.end(), texts.format) - kNames.begin());
  return std::nullopt;
}

Wrong read_colour(const Texts& texts, Colour& colour) {
  std::size_t chosen = 0;
  Wrong wrong = choose("--color", texts.colour, colours(), chosen);
  colour = static_cast<Colour>(chosen);
  return wrong;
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
  if (auto wrong = read_seed(texts, run.seed)) return wrong;
  if (auto wrong = read_seeds(texts.seeds, run.seeds)) return wrong;
  if (run.seed && run.seeds) return "--seed and --seeds exclude each other";
  if (auto wrong = read_count("--jobs", texts.jobs, 0, kJobsMax, run.jobs)) return wrong;
  if (run.jobs == 0) run.jobs = all_cores();
  if (auto wrong = read_mode("--mode", run.mode)) return wrong;
  if (auto wrong = read_version("--kafka-version", run.version)) return wrong;
  if (auto wrong = read_without("--without", run.without)) return wrong;
  return read_colour(texts, run.colour);
}

Wrong read_search(const Texts& texts, SearchArguments& search) {
  search.run.jobs = 0;
  if (auto wrong = read_runs(texts, search.run)) return wrong;
  // The scenario of a finding has to hold it.
  if (search.run.seed > UINT32_MAX) return "--seed of a search takes a number of at most 32 bits";
  if (auto wrong = read_count("--failures", texts.failures, 1, 50, search.failures)) return wrong;
  if (auto wrong = read_count("--runs", texts.runs, 1, 2'000'000'000, search.runs)) return wrong;
  if (auto wrong = read_shard(texts.shard, search)) return wrong;
  if (auto wrong = read_length("--silent", texts.silent, search.goal.silent)) return wrong;
  if (auto wrong = read_length("--offline", texts.offline, search.goal.offline)) return wrong;
  if (search.goal.count() > 1) return "one goal at a time: --lost, --silent, --offline, --breaks, --expect or --unmet";
  const std::vector<std::string> names = goal_invariants();
  const std::string& name = search.goal.breaks;
  if (!name.empty() && std::find(names.begin(), names.end(), name) == names.end()) {
    return "--breaks: \"" + name + "\" is not in \"fencepost describe invariants\"" + suggestion(name, names);
  }
  search.keeps_record = !texts.shard.empty();
  return read_format(texts, formats(), search.run.format);
}

Wrong read_audit(const Texts& texts, SearchArguments& audit) {
  std::erase(audit.run.files, "");
  if (audit.run.files.empty() == audit.from.empty()) return "give either a scenario or --from server.properties";
  if (audit.from.empty() && !audit.topics.empty()) return "--topics goes with --from server.properties";
  std::optional<model::Duration> repair;
  if (auto wrong = read_length("--repair", texts.repair, repair)) return wrong;
  audit.repair = repair.value_or(audit.repair);
  if (auto wrong = read_count("--pairs", texts.pairs, 1, 100'000, audit.pairs)) return wrong;
  if (auto wrong = read_count("--tolerate", texts.tolerate, 0, 2, audit.tolerate)) return wrong;
  return read_search(texts, audit);
}

Wrong read_upgrade(const DescribeArguments& describe) {
  if (auto wrong = read_version("--from", describe.from)) return wrong;
  return read_version("--to", describe.to);
}

Wrong read_run(const Texts& texts, RunArguments& run) {
  if (auto wrong = read_runs(texts, run)) return wrong;
  if (auto wrong = read_format(texts, run_formats(), run.format)) return wrong;
  if (run.trace.empty()) return std::nullopt;
  if (run.seeds || run.files.size() > 1) return "--trace takes one run: one FILE and one seed";
  if (run.trace == "-" && run.format != Format::text) {
    return "--trace - and --format " + texts.format + " would mix on standard output; give the trace a file";
  }
  return std::nullopt;
}

Wrong read_twice(const Texts& texts, RunArguments& run) {
  if (auto wrong = read_runs(texts, run)) return wrong;
  return read_format(texts, formats(), run.format);
}

Wrong read_compare(const Texts& texts, CompareArguments& compare) {
  if (auto wrong = read_runs(texts, compare.run)) return wrong;
  if (auto wrong = read_format(texts, formats(), compare.run.format)) return wrong;
  RunArguments& b = compare.b;
  if (auto wrong = read_version("--kafka-version-b", b.version)) return wrong;
  if (auto wrong = read_without("--without-b", b.without)) return wrong;
  compare.has_b = !b.version.empty() || !b.without.empty() || !b.settings.empty() || !b.defects.empty();
  if (compare.has_b) {
    share(compare.run, b);
    b.files = compare.run.files;
    b.seed = compare.run.seed;
    if (b.version.empty()) b.version = compare.run.version;
    return std::nullopt;
  }
  const std::vector<std::string> known(scenarios::modes().begin(), scenarios::modes().end());
  for (std::size_t begin = 0; begin <= texts.modes.size();) {
    const std::size_t end = std::min(texts.modes.find(',', begin), texts.modes.size());
    const std::string mode = texts.modes.substr(begin, end - begin);
    std::size_t ignored = 0;
    if (auto wrong = choose("--modes", mode, known, ignored)) return wrong;
    if (std::find(compare.modes.begin(), compare.modes.end(), mode) != compare.modes.end()) {
      return "--modes has \"" + mode + "\" twice";
    }
    compare.modes.push_back(mode);
    begin = end + 1;
  }
  return std::nullopt;
}

Wrong read_why(const Texts& texts, WhyArguments& why) {
  if (auto wrong = read_runs(texts, why.run)) return wrong;
  std::size_t chosen = 0;
  why.format = texts.format;
  return choose("--format", why.format, why_formats(), chosen);
}

// Options without "-b" hold for both sides.
Wrong read_diff(const Texts& texts, DiffArguments& diff) {
  if (auto wrong = read_mode("--mode-a", diff.a.mode)) return wrong;
  if (auto wrong = read_mode("--mode-b", diff.b.mode)) return wrong;
  if (auto wrong = read_version("--kafka-version-a", diff.a.version)) return wrong;
  if (auto wrong = read_version("--kafka-version-b", diff.b.version)) return wrong;
  if (auto wrong = read_without("--without-b", diff.b.without)) return wrong;
  if (auto wrong = read_runs(texts, diff.a)) return wrong;
  const auto read_side = [](const char* option, const std::string& text, std::optional<std::uint64_t>& seed) {
    Texts side;
    side.seed = text;
    Wrong wrong = read_seed(side, seed);
    return wrong ? Wrong(option + wrong->substr(std::string_view("--seed").size())) : wrong;
  };
  diff.b.seed = diff.a.seed;
  if (auto wrong = read_side("--seed-a", texts.seed_a, diff.a.seed)) return wrong;
  if (auto wrong = read_side("--seed-b", texts.seed_b, diff.b.seed)) return wrong;
  share(diff.a, diff.b);
  if (diff.b.files.front().empty()) diff.b.files = diff.a.files;
  return read_format(texts, formats(), diff.format);
}

Wrong read_export(const Texts& texts, ExportArguments& arguments) {
  if (auto wrong = read_runs(texts, arguments.run)) return wrong;
  std::size_t chosen = 0;
  return choose("--format", arguments.format, export_formats(), chosen);
}

Wrong read_test(const Texts& texts, TestArguments& test) {
  if (auto wrong = read_runs(texts, test.run)) return wrong;
  return read_format(texts, report_formats(), test.run.format);
}

Wrong read_conform(const Texts& texts, ConformArguments& conform) {
  if (auto wrong = read_seed(texts, conform.seed)) return wrong;
  if (auto wrong = read_count("--seeds", texts.tries, 1, 1'000'000, conform.seeds)) return wrong;
  if (auto wrong = read_count("--jobs", texts.jobs, 0, kJobsMax, conform.jobs)) return wrong;
  if (auto wrong = read_format(texts, formats(), conform.format)) return wrong;
  return read_colour(texts, conform.colour);
}

Wrong read_lab(const Texts& texts, LabArguments& lab) {
  std::size_t chosen = 0;
  if (auto wrong = choose("ACTION", lab.action, lab_actions(), chosen)) return wrong;
  if (auto wrong = read_format(texts, formats(), lab.format)) return wrong;
  if (auto wrong = read_colour(texts, lab.run.colour)) return wrong;
  const bool is_start = lab.action == "start";
  if (!is_start && (!lab.out.empty() || lab.page)) return "--out and --page belong to start";
  if (lab.page && !lab.out.empty()) return "--page writes no file; leave --out away";
  const bool has_format = lab.action == "list" || lab.action == "grade";
  if (!has_format && lab.format != Format::text) return "--format json is for list and grade";
  if (lab.action == "list") return lab.which.empty() ? Wrong{} : "list takes no further argument";
  if (is_start && lab.which.size() != 1) return "start takes one lesson: its number or name (fencepost lab list)";
  if (lab.which.empty()) return lab.action + " takes one SHEET or more";
  return std::nullopt;
}

Wrong read_new(NewArguments& arguments) {
  if (arguments.list_stories) return std::nullopt;
  take_name_from_files(arguments);
  if (arguments.list != arguments.name.empty()) {
    return arguments.list ? "--list writes no file; leave NAME out"
                          : "which NAME? --list shows what there is to start from";
  }
  const bool has_files = std::any_of(arguments.from.begin(), arguments.from.end(), is_cluster_file);
  if (!has_files && !(arguments.topics.empty() && arguments.version.empty())) {
    return "--topics and --kafka-version go with --from server.properties";
  }
  if (!arguments.story.empty()) {
    std::size_t ignored = 0;
    if (auto wrong = choose("--story", arguments.story, story_names(), ignored)) return wrong;
    if (!has_files) return "--story goes with --from server.properties";
  }
  if (!has_files && arguments.from.size() > 1) return "several --from are several server.properties";
  for (const std::string& name : arguments.from) {
    if (has_files && !is_cluster_file(name)) return "--from: \"" + name + "\" is no file, as the others are";
  }
  return read_version("--kafka-version", arguments.version);
}

}  // namespace cli
