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
  std::string acks, seed, seeds, jobs, format = "text", colour = "auto";
  std::string failures, runs, shard, silent, offline, repair, pairs, tolerate;  // of searches
  std::optional<std::string> breaks;
};

using Wrong = std::optional<std::string>;

inline constexpr int kJobsMax = 256;

const std::vector<std::string>& formats();  // "text", "json"
const std::vector<std::string>& colours();
std::vector<std::string> mode_names();

// "; did you mean \"crash\"?", or empty.
std::string suggestion(std::string_view word, const std::vector<std::string>& words);

Wrong choose(std::string_view option, const std::string& text, const std::vector<std::string>& words);
Wrong read_version(std::string_view option, const std::string& version);
Wrong read_without(std::string_view option, const std::vector<std::string>& without);
Wrong read_mode(std::string_view option, const std::string& mode);
Wrong read_length(const std::string& option, const std::string& text, std::optional<model::Duration>& length);
Wrong read_format(const Texts& texts, const std::vector<std::string>& known, Format& format);
Wrong read_colour(const Texts& texts, Colour& colour);
Wrong read_seed(const Texts& texts, std::optional<std::uint64_t>& seed);
Wrong read_count(std::string_view option, const std::string& text, int least, int most, int& count);

Wrong read_runs(const Texts& texts, RunArguments& run);  // what all commands that run scenarios have
Wrong read_search(const Texts& texts, SearchArguments& search);
Wrong read_search_with(const std::vector<std::string>& known_formats, const Texts& texts, SearchArguments& search);

// Gives side B of a comparison the options for both sides, which the parser has stored in A.
void share(const RunArguments& a, RunArguments& b);

}  // namespace cli
