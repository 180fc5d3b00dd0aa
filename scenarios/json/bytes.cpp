#include "scenarios/json/bytes.h"

#include <algorithm>
#include <array>
#include <string>

#include "model/data/sizes.h"
#include "scenarios/json/quantities.h"

namespace scenarios {
namespace {

struct ByteUnit {
  std::string_view name;
  std::int64_t bytes;
};
constexpr std::int64_t kKilo = 1'000, kMega = kKilo * kKilo, kGiga = kMega * kKilo, kTera = kGiga * kKilo;
constexpr auto kByteUnits = std::to_array<ByteUnit>({{"B", 1},
                                                     {"kB", kKilo},
                                                     {"KB", kKilo},
                                                     {"MB", kMega},
                                                     {"GB", kGiga},
                                                     {"TB", kTera},
                                                     {"KiB", 1LL << 10},
                                                     {"MiB", 1LL << 20},
                                                     {"GiB", 1LL << 30},
                                                     {"TiB", 1LL << 40},
                                                     {"kbit", kKilo / 8},
                                                     {"Mbit", kMega / 8},
                                                     {"Gbit", kGiga / 8}});

// Rounded down to whole bytes; INT64_MAX if it is larger. nullopt: it is no size, or no rate.
std::optional<std::int64_t> bytes_in(std::string_view text, bool is_rate) {
  const std::optional<Decimal> number = take_decimal(text);
  if (text.starts_with(' ')) text.remove_prefix(1);
  std::string name(text);
  if (name.ends_with("bps")) name = name.substr(0, name.size() - 2) + "it/s";
  if (!number || name.ends_with("/s") != is_rate) return std::nullopt;
  if (is_rate) name.resize(name.size() - 2);
  const auto unit =
      std::find_if(kByteUnits.begin(), kByteUnits.end(), [&](const ByteUnit& row) { return row.name == name; });
  if (unit == kByteUnits.end()) return std::nullopt;
  __extension__ using Wide = __int128;
  Wide bytes = Wide{number->value} * unit->bytes;
  for (int i = 0; i < number->decimals; ++i) bytes /= 10;
  return static_cast<std::int64_t>(std::min<Wide>(bytes, INT64_MAX));
}

std::string advice_on(const std::string& text, bool is_rate) {
  if (bytes_in(text, !is_rate))
    return is_rate ? "write \"" + text + "/s\"" : "that is a rate; write a size such as \"20GB\"";
  std::string advice = advice_on_number(text, false);
  if (!advice.empty()) return advice;
  return is_rate ? "write bytes as \"40MB/s\", and bits as \"1Gbit/s\""
                 : "write a number and B, kB, MB, GB or TB: \"1kB\", \"1.5GiB\"";
}

std::optional<std::int64_t> read(const Value& value, std::string_view what, ByteRange range, bool is_rate,
                                 Problems& problems) {
  std::optional<std::int64_t> bytes;
  if (value.is_integer()) bytes = value.integer;
  if (value.is_string()) bytes = bytes_in(value.text, is_rate);
  if (!bytes) {
    problems.error("bad-value", value,
                   std::string(what) + (is_rate ? " is a rate" : " is a size") + ", not " + describe(value),
                   advice_on(value.text, is_rate));
    return std::nullopt;
  }
  if (range.min <= *bytes && *bytes <= range.max) return bytes;
  const std::string each = is_rate ? "/s" : "";
  problems.error("out-of-range", value,
                 std::string(what) + " is " + model::bytes_text(range.min) + each + " to " +
                     model::bytes_text(range.max) + each + ", not " + describe(value));
  return std::nullopt;
}

}  // namespace

std::optional<std::int64_t> read_size(const Value& value, std::string_view what, ByteRange range, Problems& problems) {
  return read(value, what, range, false, problems);
}

std::optional<std::int64_t> read_byte_rate(const Value& value, std::string_view what, ByteRange range,
                                           Problems& problems) {
  return read(value, what, range, true, problems);
}

bool is_about_bytes(const Value& value) {
  return value.is_string() && value.text.find_first_of("bB") != std::string::npos;
}

}  // namespace scenarios
