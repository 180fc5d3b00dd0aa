// What all commands are given: the program's own name, and the files to work on.
#pragma once

#include <string_view>

#include "cli/arguments/options.h"

namespace cli {

// Tells every command how its user called the program, for commands to be repeated.
void set_program(CommandLine& line, std::string_view called);

// Gives every file of the command the path that its name stands for: see scenario_named and recording_named.
void find_inputs(CommandLine& line);

}  // namespace cli
