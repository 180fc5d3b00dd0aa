// The help of -h, which fits a screen of 24 lines and 100 columns. It begins with examples.
#pragma once

#include <span>
#include <string>

#include "cli/arguments/command.h"

namespace cli {

std::string short_help(std::span<const Command* const> commands);
std::string short_help(const CommandHelp& help, const Options& options);

}  // namespace cli
