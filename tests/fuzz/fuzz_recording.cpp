// libFuzzer's entry: any bytes as a recording. meson.build says how to run it.
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>

#include "scenarios/json/text_file.h"
#include "scenarios/recording/recordings.h"
#include "tests/support/scenarios/soundness.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto read = scenarios::text_of_bytes("fuzz.json", {reinterpret_cast<const char*>(data), size});
  if (!read.ok()) return 0;
  const std::string& text = *read.value;
  const std::string wrong = unsoundness_of(scenarios::load_recording("fuzz.json", text), text);
  if (wrong.empty()) return 0;
  std::fprintf(stderr, "%s\n", wrong.c_str());
  std::abort();
}
