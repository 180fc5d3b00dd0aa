// What stands at a path, and whether output may go there: over an earlier output, never over what somebody wrote.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/arguments.h"
#include "scenarios/json/file_kind.h"

namespace cli {

// As far as it can be read as JSON; otherwise `other`.
scenarios::FileKind kind_of_file(const std::string& path);

// Is it a scenario, a recording or an answer sheet, or the draft of one? The name of the file does not matter.
bool holds_own_kind(const std::string& path);

// Returns whether `serve` has saved a session in the file. A file that cannot be read or parsed holds no session.
bool holds_session(const std::string& path);

// Why no file can be written there, as far as that shows beforehand: a folder that is missing, or may not be written
// to. Empty: the file can be written.
std::string obstacle_to(const std::string& path);

// False, which is said on standard error: there is an obstacle, or `path` is one of the files of `run` or the further
// `inputs`, or a scenario, a recording or an answer sheet. Empty and "-" are no files.
bool may_write(std::string_view command, const std::string& path, const RunArguments& run,
               std::vector<std::string> inputs = {});

// False, which is said on standard error: two of these paths name one file, so that one output would replace the other.
bool are_distinct_outputs(std::string_view command, const std::vector<std::string>& paths);

}  // namespace cli
