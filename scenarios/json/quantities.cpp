#include "scenarios/json/quantities.h"

#include <algorithm>
#include <array>
#include <vector>

#include "scenarios/json/lookalikes.h"
#include "scenarios/json/text_parts.h"

namespace scenarios {
namespace {

constexpr std::size_t kDigitsMax = 15;
constexpr std::size_t kQuantityShownMax = 40;

struct Unit {
  std::string_view name;
  std::int64_t us;
};
constexpr std::array kUnits{
    Unit{"us", 1},
    Unit{"µs", 1},
    Unit{"ms", 1'000},
    Unit{"s", 1'000'000},
    Unit{"m", 60'000'000},
    Unit{"min", 60'000'000},
    Unit{"h", 3'600'000'000},
    Unit{"millisecond", 1'000},
    Unit{"milliseconds", 1'000},
    Unit{"second", 1'000'000},
    Unit{"seconds", 1'000'000},
    Unit{"minute", 60'000'000},
    Unit{"minutes", 60'000'000},
    Unit{"hour", 3'600'000'000},
    Unit{"hours", 3'600'000'000},
};
// Other names that people write for units. A message then names the right one.
struct OtherName {
  std::string_view name, unit;
};
constexpr std::array kOtherNames{
    OtherName{"msec", "ms"}, OtherName{"millis", "ms"}, OtherName{"sec", "s"}, OtherName{"secs", "s"},
    OtherName{"mins", "m"},  OtherName{"hr", "h"},      OtherName{"hrs", "h"}, OtherName{"MS", "ms"},
    OtherName{"S", "s"},     OtherName{"M", "m"},       OtherName{"H", "h"},
};

std::string quoted_quantity(std::string_view text) {
  return text.size() <= kQuantityShownMax ? "\"" + std::string(text) + "\"" : "a long string";
}

std::string decimal_text(std::int64_t us, std::int64_t unit) {
  std::string text = std::to_string(us / unit);
  if (us % unit == 0) return text;
  std::string rest = std::to_string(unit + us % unit).substr(1);
  while (rest.back() == '0') rest.pop_back();
  return text + "." + rest;
}

// Digits between signs that people put into numbers: "1.234.567,5s" is 1 234 567 5, and "s" behind them.
struct Groups {
  std::string_view sign;
  std::vector<std::string_view> digits;
  std::vector<std::string_view> between;  // one less
  std::string_view rest;
};
constexpr auto kBetween = std::to_array<std::string_view>({",", ".", "'", "’", "_", " ", "\u00A0", "\u202F"});

std::string_view sign_between(std::string_view text) {
  for (const std::string_view sign : kBetween) {
    if (text.starts_with(sign) && text.size() > sign.size() && is_digit(text[sign.size()])) return sign;
  }
  return {};
}

Groups groups_of(std::string_view text) {
  Groups groups;
  if (text.starts_with('-') || text.starts_with('+')) {
    groups.sign = text.substr(0, text.front() == '-' ? 1 : 0);
    text.remove_prefix(1);
  }
  while (!text.empty() && is_digit(text.front())) {
    std::size_t end = 0;
    while (end < text.size() && is_digit(text[end])) ++end;
    groups.digits.push_back(text.substr(0, end));
    text.remove_prefix(end);
    const std::string_view sign = sign_between(text);
    if (sign.empty()) break;
    groups.between.push_back(sign);
    text.remove_prefix(sign.size());
  }
  groups.rest = text;
  return groups;
}

// Thousands: one sign, three digits behind each.
bool are_thousands(const Groups& groups, std::size_t count) {
  if (count < 2) return true;
  if (groups.digits.front().size() > 3 || groups.digits.front() == "0") return false;
  for (std::size_t i = 1; i < count; ++i) {
    if (groups.digits[i].size() != 3 || groups.between[i - 1] != groups.between.front()) return false;
  }
  return true;
}

std::string joined(const Groups& groups, std::size_t count) {
  std::string text(groups.sign);
  for (std::size_t i = 0; i < count; ++i) text += groups.digits[i];
  return text;
}

// `unit` is the end of the text, from where a unit was expected.
Mistake no_duration(std::string_view text, std::string_view unit) {
  std::string hint = advice_on_number(text, false);
  const auto other = std::ranges::find(kOtherNames, unit, &OtherName::name);
  if (hint.empty() && other != kOtherNames.end()) {
    const std::string_view digits = trimmed(text.substr(0, text.size() - unit.size()));
    hint = "write \"" + std::string(digits) + std::string(other->unit) + "\"";
  }
  if (hint.empty()) hint = "write a number and us, ms, s, m or h: \"250ms\", \"1.5s\"";
  return {"bad-duration", quoted_quantity(text) + " is not a duration", std::move(hint)};
}

}  // namespace

std::string sentence_of(const Mistake& mistake) {
  return mistake.hint.empty() ? mistake.message : mistake.message + "; " + mistake.hint;
}

std::optional<Decimal> take_decimal(std::string_view& text) {
  Decimal number;
  bool has_point = false;
  std::size_t digits = 0, i = 0;
  for (; i < text.size(); ++i) {
    if (text[i] == '.' && !has_point && digits > 0) {
      has_point = true;
    } else if (is_digit(text[i])) {
      if (++digits > kDigitsMax) return std::nullopt;
      number.value = number.value * 10 + (text[i] - '0');
      number.decimals += has_point ? 1 : 0;
    } else {
      break;
    }
  }
  if (digits == 0 || text[i - 1] == '.') return std::nullopt;
  text.remove_prefix(i);
  return number;
}

std::optional<std::int64_t> scaled(Decimal number, std::int64_t unit) {
  constexpr std::int64_t kLargest = 1'000'000'000'000'000;  // 31 years of microseconds
  while (number.decimals > 0 && unit % 10 == 0) {
    unit /= 10;
    --number.decimals;
  }
  while (number.decimals > 0 && number.value % 10 == 0) {
    number.value /= 10;
    --number.decimals;
  }
  if (number.decimals > 0 || number.value > kLargest / unit) return std::nullopt;
  return number.value * unit;
}

std::variant<model::Duration, Mistake> duration_of(std::string_view text, bool bare) {
  constexpr int kPartsMax = 5;  // as in "1h30m15s"; their sum cannot overflow
  std::string_view rest = text;
  const bool is_negative = rest.starts_with('-');
  if (is_negative) rest.remove_prefix(1);
  std::int64_t total = 0;
  for (int part = 0; part < kPartsMax; ++part) {
    const std::optional<Decimal> number = take_decimal(rest);
    if (!number) return no_duration(text, "");
    if (rest.starts_with(' ') && rest.size() > 1) rest.remove_prefix(1);
    if (bare && part == 0 && rest.empty()) rest = "s";
    const auto unit = std::ranges::find(kUnits, rest.substr(0, rest.find_first_of(" 0123456789")), &Unit::name);
    if (unit == kUnits.end()) return no_duration(text, rest);
    const std::optional<std::int64_t> us = scaled(*number, unit->us);
    if (!us) return Mistake{"bad-duration", quoted_quantity(text) + " is too long, or finer than a microsecond", {}};
    total += *us;
    rest.remove_prefix(unit->name.size());
    if (rest.empty()) return model::Duration{is_negative ? -total : total};
    if (rest.starts_with(' ')) rest.remove_prefix(1);
  }
  return no_duration(text, "");
}

std::optional<std::uint64_t> grouped_number(std::string_view text) {
  if (const auto plain = whole_number<std::uint64_t>(text)) return plain;
  if (text.empty() || !is_digit(text.front())) return std::nullopt;
  const Groups groups = groups_of(text);
  const bool is_grouped = groups.rest.empty() && groups.digits.size() > 1 && groups.between.front() == "," &&
                          are_thousands(groups, groups.digits.size());
  return is_grouped ? whole_number<std::uint64_t>(joined(groups, groups.digits.size())) : std::nullopt;
}

std::string advice_on_number(std::string_view text, bool whole) {
  if (text.size() > kQuantityShownMax) return {};
  const std::string_view bare = trimmed(text, " \t");
  const Groups groups = groups_of(bare);
  const std::size_t count = groups.digits.size();
  if (count < 2) return count == 1 && whole && bare != text ? "write " + std::string(bare) : advice_on_text(text);
  const std::string_view last = groups.between.back();
  const std::string rest(groups.rest), all = joined(groups, count) + rest;
  const bool may_be_decimal = (last == "," || last == ".") && (count == 2 || last != groups.between.front());
  const std::string decimal = joined(groups, count - 1) + "." + std::string(groups.digits.back()) + rest;
  if (are_thousands(groups, count)) {
    if (!may_be_decimal) return "write " + all;
    return "that can be " + all + " or " + decimal + ": write the one that is meant";
  }
  const bool is_right = last == "." && count == 2;  // what is wrong is something else
  if (whole || is_right || !may_be_decimal || !are_thousands(groups, count - 1)) return {};
  return "write " + decimal + ", with a point";
}

std::string advice_on_integer(std::string_view text) {
  if (whole_number<std::int64_t>(text)) return "write " + std::string(text) + ", without quotes";
  return advice_on_number(text, true);
}

std::string text_of(model::Duration duration) {
  const std::int64_t us = duration.us < 0 ? -duration.us : duration.us;
  std::string text = duration.us < 0 ? "-" : "";
  if (us == 0) return "0 s";
  if (us < 1'000) return text + std::to_string(us) + " us";
  if (us < 1'000'000) return text + decimal_text(us, 1'000) + " ms";
  if (us >= 7'200'000'000 && us % 3'600'000'000 == 0) return text + std::to_string(us / 3'600'000'000) + " h";
  if (us >= 120'000'000 && us % 60'000'000 == 0) return text + std::to_string(us / 60'000'000) + " min";
  return text + decimal_text(us, 1'000'000) + " s";
}

}  // namespace scenarios
