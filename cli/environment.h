// The environment of this process.
#pragma once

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

}  // namespace cli
