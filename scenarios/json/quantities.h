// Numbers and durations as people write them, wherever they stand: in files, behind options, in the words of `step`.
// What can mean two numbers is refused, and the message says so.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "model/time.h"

namespace scenarios {

constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }  // in every locale

// Why a text is not what it should be, and what to write.
struct Mistake {
  std::string_view code;  // of the problem that it becomes
  std::string message, hint;
};

std::string sentence_of(const Mistake& mistake);  // "\"1,5s\" is not a duration; write 1.5s, with a point"

// value / 10^decimals
struct Decimal {
  std::int64_t value = 0;
  int decimals = 0;
};
// Digits with at most one point, off the front of `text`. None: there are none, or more than fifteen.
std::optional<Decimal> take_decimal(std::string_view& text);
// number * unit; none if that is no whole number or far too large.
std::optional<std::int64_t> scaled(Decimal number, std::int64_t unit);

// A number with its unit, as Fencepost prints it too: "250ms", "1.5 s", "-2s", "2 min"; units us, ms, s, m, h. Whole
// microseconds. `bare`: a number alone is one of seconds, "16.205", as the story of a run has its times.
std::variant<model::Duration, Mistake> duration_of(std::string_view text, bool bare = false);

// A whole number from 0, plain or with commas as Fencepost prints it: "3130", "3,130". None: anything else, "3,13" too.
std::optional<std::uint64_t> grouped_number(std::string_view text);

// What to write where `text` is no number for its commas, points or blanks: "write 1.5s, with a point" for "1,5s", both
// readings for "1,500s". `whole`: "1.500" is no number either. Then the advice of lookalikes.h. Empty: there is no
// advice.
std::string advice_on_number(std::string_view text, bool whole);
// Of a string where JSON has a whole number: also "write 5, without quotes".
std::string advice_on_integer(std::string_view text);

// "25 s", "100 ms", "1.5 s", "2 min", "24 h"
std::string text_of(model::Duration duration);

}  // namespace scenarios
