// A scenario that comes through a pipe: "-" on the command line.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "scenarios/json/text_file.h"

namespace cli {

inline constexpr std::string_view kStandardInput = "-";

// The file at `path`, or all of standard input: a pipe can be read only once, and a command looks at its scenario more
// often than that. Problem "no-file" if it cannot be read.
scenarios::Result<std::string> read_input(const std::string& path, std::size_t most,
                                          scenarios::Unmarked unmarked = scenarios::Unmarked::refused);

// What messages call it: "standard input", the path, or "command line" if there is no file.
std::string shown_name(const std::string& path);

// What the files that a command writes for it are named after: the path's stem, or "scenario".
std::string stem_for_results(const std::string& path);

}  // namespace cli
