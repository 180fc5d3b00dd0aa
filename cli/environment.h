// The environment of this process.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#ifdef __APPLE__
#include <crt_externs.h>
#else
#include <unistd.h>
#endif

namespace cli {

// Returns the variables as NAME=VALUE, followed by a null pointer. No header of macOS declares `environ`.
inline char** environment_variables() {
#ifdef __APPLE__
  return *_NSGetEnviron();
#else
  return environ;
#endif
}

// Returns the same form for the arguments or the variables of a new process.
inline std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> pointers(texts.size() + 1, nullptr);
  std::ranges::transform(texts, pointers.begin(), [](std::string& text) { return text.data(); });
  return pointers;
}

}  // namespace cli
