// Numbers, durations and lists in words, for the reasons of checks and for reports.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/time.h"

namespace sim {

std::string seconds_text(std::int64_t us);                   // "-7.862": three decimals, cut, not rounded
std::string short_seconds(model::Duration length);           // "25 s", "1.5 s", "40 ms", below that "250 µs"
std::string tenths(model::Duration length);                  // "6.4 s"
std::string rounded(model::Duration length);                 // the same, but to the nearest tenth
std::string grouped(std::uint64_t number);                   // "10,412"
std::string hex16(std::uint64_t number);                     // "00000000000000ff"
std::string counted(std::int64_t n, std::string_view noun);  // "1 message", "31 messages"
std::string joined(const std::vector<std::string>& parts, std::string_view separator);
std::string listed(const std::vector<std::string>& parts);  // "b1", "b1 and b2", "b1, b2 and b3"
// Lists at most four names: "b1, b2, b3 and 9 more nodes".
std::string first_few(std::vector<std::string> names, std::string_view noun);

}  // namespace sim
