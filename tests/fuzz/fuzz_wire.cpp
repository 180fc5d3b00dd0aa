// libFuzzer's entry: any bytes as a request and as a record batch. meson.build says how to run it.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "model/base/ensure.h"
#include "tests/support/tools/wire/properties.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  ENSURE(is_refused_or_round_trips(bytes));
  wire::validate_batch(bytes);  // with the input's own length and checksum
  ENSURE(is_refused_or_can_be_sliced(wire::Bytes(bytes)));
  return 0;
}
