// Sizes and rates as people write them: "512B", "1.5 GB", "16KiB", "40MB/s", "1Gbit/s", "10 Gbps". kB, MB, GB and TB
// count in thousands; KiB, MiB, GiB and TiB in 1,024s. "Gb" is refused, since people mean bits by it as well as bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "scenarios/json/json_value.h"

namespace scenarios {

struct ByteRange {
  std::int64_t min = 1, max = 1;
};
inline constexpr ByteRange kByteRates{1, 1'000'000'000'000};

// `what` names the thing in messages. A whole number of JSON counts bytes. nullopt after a report.
std::optional<std::int64_t> read_size(const Value& value, std::string_view what, ByteRange range, Problems& problems);
// Bytes a second.
std::optional<std::int64_t> read_byte_rate(const Value& value, std::string_view what, ByteRange range,
                                           Problems& problems);
// It has a unit of bytes or bits, right or wrong, and so does not count records.
bool is_about_bytes(const Value& value);

}  // namespace scenarios
