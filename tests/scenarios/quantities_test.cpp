#include "scenarios/json/quantities.h"

#include <doctest/doctest.h>

#include <cmath>
#include <string>
#include <string_view>
#include <variant>

#include "sim/kernel/dice.h"

namespace quantities_test {

using namespace scenarios;

namespace {

// Microseconds, or what is said instead.
std::string read(std::string_view text, bool bare = false) {
  const auto found = duration_of(text, bare);
  if (const auto* duration = std::get_if<model::Duration>(&found)) return std::to_string(duration->us);
  const Mistake& mistake = std::get<Mistake>(found);
  CHECK(mistake.code == "bad-duration");
  return mistake.message + "; " + mistake.hint;
}

}  // namespace

TEST_CASE("a duration is a number with its unit, as the program prints it too") {
  CHECK(read("250ms") == "250000");
  CHECK(read("1.5s") == "1500000");
  CHECK(read("-2 s") == "-2000000");
  CHECK(read("2 min") == "120000000");
  CHECK(read("1.500s") == "1500000");
  CHECK(read("0.25h") == "900000000");
  CHECK(read("1m30s") == "90000000");
  CHECK(read("-1 minute 30 seconds") == "-90000000");
  CHECK(read("3 µs") == "3");
  CHECK(read("16.205", true) == "16205000");
  CHECK(read("-3", true) == "-3000000");
  CHECK(read("500ms", true) == "500000");
  for (const std::string_view text :
       {"", "-", "s", "5", "1.s", ".5s", "5  s", "5 ", "5s ", "--5s", "1m30", "1m-5s", "ever"}) {
    CAPTURE(text);
    CHECK(read(text).find("is not a duration") != std::string::npos);
  }
}

TEST_CASE("what can be read in two ways is refused with both, and nothing is left out") {
  CHECK(read("1,5s") == "\"1,5s\" is not a duration; write 1.5s, with a point");
  CHECK(read("1,5", true) == "\"1,5\" is not a duration; write 1.5, with a point");
  CHECK(read("-0,25 s") == "\"-0,25 s\" is not a duration; write -0.25 s, with a point");
  CHECK(read("1,500s") == "\"1,500s\" is not a duration; that can be 1500s or 1.500s: write the one that is meant");
  CHECK(read("1.234,5s") == "\"1.234,5s\" is not a duration; write 1234.5s, with a point");
  CHECK(read("1 500 ms") == "\"1 500 ms\" is not a duration; write 1500 ms");
  CHECK(read("10 secs") == "\"10 secs\" is not a duration; write \"10s\"");
  CHECK(read("“5s”") == "\"“5s”\" is not a duration; write 5s without the quotes around it");
  CHECK(read("${PAUSE}") == "\"${PAUSE}\" is not a duration; ${PAUSE} is a placeholder that is not filled in");
}

TEST_CASE("a whole number may have the commas that it is printed with, and no others") {
  CHECK(grouped_number("3130") == 3130U);
  CHECK(grouped_number("3,130") == 3130U);
  CHECK(grouped_number("12,345,678") == 12345678U);
  for (const std::string_view text : {"", ",", "3,13", "3,1300", "31,30", "1,5", "0,130", "3.130", "3,130s", ",130",
                                      "3,,130", "3,130,", "-3", "99,999,999,999,999,999,999"}) {
    CAPTURE(text);
    CHECK_FALSE(grouped_number(text));
  }
  CHECK(advice_on_number("3.130", true) == "that can be 3130 or 3.130: write the one that is meant");
  CHECK(advice_on_number("3.5", true) == "");
  CHECK(advice_on_number("0.25%", false) == "");
  CHECK(advice_on_number("1'234'567", true) == "write 1234567");
  CHECK(advice_on_number(" 5 ", true) == "write 5");
  CHECK(advice_on_number("many", true) == "");
}

TEST_CASE("every duration that is printed is read as what it was") {
  sim::Dice dice(11);
  for (int i = 0; i < 20'000; ++i) {
    const std::int64_t most = static_cast<std::int64_t>(std::pow(10, static_cast<double>(dice.below(15))));
    const std::int64_t size = dice.range(0, most);
    const model::Duration duration{dice.below(4) == 0 ? -size : size};
    CAPTURE(text_of(duration));
    CHECK(read(text_of(duration)) == std::to_string(duration.us));
  }
}

TEST_CASE("any text is a duration or is answered, and what is advised can be read") {
  constexpr std::string_view kLetters = "0123456789,.' -+_smh";
  sim::Dice dice(12);
  int advised = 0;
  for (int i = 0; i < 20'000; ++i) {
    std::string text;
    for (std::uint64_t length = 1 + dice.below(9); length > 0; --length) text += kLetters[dice.below(kLetters.size())];
    text += 's';
    const auto found = duration_of(text);
    if (std::holds_alternative<model::Duration>(found)) {
      CHECK(text.find_first_of(",'_+") == std::string::npos);
      continue;
    }
    const std::string hint = std::get<Mistake>(found).hint;
    CAPTURE(text);
    CAPTURE(hint);
    if (!hint.starts_with("write ") || !hint.ends_with(", with a point")) continue;
    ++advised;
    const std::string form = hint.substr(6, hint.size() - 6 - std::string_view(", with a point").size());
    // The unit may be wrong as well; the number may not.
    std::string_view rest = form;
    if (rest.starts_with('-')) rest.remove_prefix(1);
    CHECK(take_decimal(rest));
  }
  CHECK(advised > 100);
}

}  // namespace quantities_test
