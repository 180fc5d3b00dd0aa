// Picks the line of a program's standard error that best says why the program has failed.
#pragma once

#include <string>
#include <string_view>

namespace cli {

// Returns the last line, or the line that names the error if a stack trace follows, as in Java, Go and Node.js. The
// result has at most 200 bytes and only printable ASCII characters.
std::string last_error_line(std::string_view output);

}  // namespace cli
