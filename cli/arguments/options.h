// The options of a command, as values. The parser, the help and the completion scripts are all made from them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "cli/arguments/values.h"

namespace cli {

// The kind of file that a value names. A scenario or a recording may be given by its bare name (cli/paths.h).
enum class FileKind : std::uint8_t { none, any, scenario, recording };

// The heading of the options that only the developers of the model need. The help lists them last.
inline constexpr const char* kDeveloperOptions = "Developer options";

struct Option {
  std::string names;  // "--out,-o"; a name without a dash, such as "FILE", is a positional argument
  // The parser writes here. A bool makes a flag. An optional makes an option whose value may be left out.
  std::variant<bool*, std::string*, std::optional<std::string>*, std::vector<std::string>*> into;
  // The help shows this in place of the value. If it ends with "...", a list takes all words that follow. Otherwise a
  // list takes one word each time that the option is repeated.
  std::string value;
  std::string about;
  FileKind file = FileKind::none;
  std::vector<std::string> choices = {};  // completion offers these; the command checks the value itself
  bool is_required = false;
  std::string excludes = {};  // an earlier option that must not be given together with this one
  std::string heading = {};   // in the help; empty: "Options"
  bool takes_last = false;    // a repetition replaces the value
  bool needs_equals = false;  // an optional value must follow "=", so that the next word is never taken
  bool may_be_empty = false;  // an empty word omits only an additional report, and changes no test
};

struct Options {
  std::string program;                  // as the user called it, for the commands that the output suggests
  std::vector<std::string> words = {};  // the rest of that call
  Texts texts = {};
  std::vector<Option> all = {};
  std::vector<std::string>* command = nullptr;  // if given, it gets the words after "--"

  Option& add(Option option) { return all.emplace_back(std::move(option)); }
  Option& named(std::string_view names) { return *std::ranges::find(all, names, &Option::names); }  // it must exist
};

}  // namespace cli
