// Options that several commands have, and where the parser puts what it reads.
#pragma once

#include <CLI/CLI.hpp>
#include <map>
#include <string>
#include <vector>

#include "cli/arguments/options.h"
#include "cli/arguments/values.h"
#include "cli/known_words.h"
#include "cli/templates.h"

namespace cli {

// What completion has to know about an option beyond what CLI11 keeps.
struct Meaning {
  bool is_file = false;
  std::vector<std::string> values;
};

struct Options {
  Texts texts;
  CommandLine line;
  std::map<const CLI::Option*, Meaning> meanings;
  std::vector<std::string> library = library_names();

  void file(CLI::Option* option) { meanings[option].is_file = true; }
  void scenario(CLI::Option* option) { meanings[option] = {true, library}; }
  void choice(CLI::Option* option, const std::vector<std::string>& values) { meanings[option].values = values; }
};

inline constexpr const char* kModeAbout = "use this mode instead of the file's";
inline constexpr const char* kVersionAbout = "use the rules of this version instead of the file's";
inline constexpr const char* kWithoutAbout = "undo a change of Kafka, such as KIP-101 (fencepost describe history)";
inline constexpr const char* kSetAbout = "change a setting of Kafka everywhere; repeat it for more";

std::string alternatives(const std::vector<std::string>& words);
void add_format(CLI::App& app, Options& options, const std::vector<std::string>& known = formats(),
                const char* about = "text (for people) or json (for programs; with a \"version\")");
void add_colour(CLI::App& app, Options& options);
void add_jobs(CLI::App& app, Options& options, const char* about);
void add_defect(CLI::App& app, Options& options, std::vector<std::string>& defects);
void add_set(CLI::App& app, Options& options, const char* name, std::vector<std::string>& settings, const char* about);
void add_never(CLI::App& app, Options& options, RunArguments& run);
void add_mode(CLI::App& app, Options& options, const char* name, RunArguments& run, const std::string& about);
void add_version(CLI::App& app, Options& options, const char* name, std::string& text, const std::string& about);
void add_without(CLI::App& app, Options& options, const char* name, RunArguments& run, const std::string& about);
// Of every command that looks into one run.
void add_one_run(CLI::App& app, Options& options, RunArguments& run);

// --- search_options.cpp ---
void add_audit(CLI::App& app, Options& options);
void add_find(CLI::App& app, Options& options);
void add_shrink(CLI::App& app, Options& options);
void add_merge(CLI::App& app, Options& options);

}  // namespace cli
