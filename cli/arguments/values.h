// Checks the values of the command line's options. Each function returns a sentence about what is wrong, or nullopt. An
// empty text means that the option was not given, and leaves the value as it is.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/arguments.h"

namespace cli {

// Texts of options before they are checked.
struct Texts {
  std::string seed, seeds, jobs, format = "text", colour = "auto", tries, modes = "zookeeper,kraft";
  std::string seed_a, seed_b;                                                   // of diff
  std::string failures, runs, shard, silent, offline, repair, pairs, tolerate;  // of searches
};

using Wrong = std::optional<std::string>;

inline constexpr int kJobsMax = 256;

const std::vector<std::string>& formats();         // "text", "json"
const std::vector<std::string>& run_formats();     // and "jsonl": of `run`
const std::vector<std::string>& report_formats();  // and "junit", "github": of `test`
const std::vector<std::string>& colours();
const std::vector<std::string>& why_formats();     // text, mermaid, dot, json
const std::vector<std::string>& export_formats();  // shiviz, perfetto, mermaid, csv
const std::vector<std::string>& lab_actions();     // list, start, check, grade
const std::vector<std::string>& completion_shells();
std::vector<std::string> mode_names();

// "; did you mean \"crash\"?", or empty.
std::string suggestion(std::string_view word, const std::vector<std::string>& words);

Wrong read_format(const Texts& texts, const std::vector<std::string>& known, Format& format);
Wrong read_colour(const Texts& texts, Colour& colour);
Wrong read_upgrade(const DescribeArguments& describe);  // its releases
Wrong read_seed(const Texts& texts, std::optional<std::uint64_t>& seed);
Wrong read_count(std::string_view option, const std::string& text, int least, int most, int& count);

Wrong read_runs(const Texts& texts, RunArguments& run);  // what all commands that run scenarios have
Wrong read_run(const Texts& texts, RunArguments& run);
Wrong read_twice(const Texts& texts, RunArguments& run);
Wrong read_compare(const Texts& texts, CompareArguments& compare);
Wrong read_search(const Texts& texts, SearchArguments& search);
Wrong read_audit(const Texts& texts, SearchArguments& audit);
Wrong read_why(const Texts& texts, WhyArguments& why);
Wrong read_diff(const Texts& texts, DiffArguments& diff);
Wrong read_export(const Texts& texts, ExportArguments& arguments);
Wrong read_test(const Texts& texts, TestArguments& test);
Wrong read_conform(const Texts& texts, ConformArguments& conform);
Wrong read_lab(const Texts& texts, LabArguments& lab);
Wrong read_new(NewArguments& arguments);  // finds the NAME that stands behind the files of --from

}  // namespace cli
