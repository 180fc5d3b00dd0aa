#include "sim/kernel/number_words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace sim {

std::string seconds_text(std::int64_t us) {
  const std::int64_t ms = us / 1000;
  const std::int64_t size = ms < 0 ? -ms : ms;
  return fmt::format("{}{}.{:03}", ms < 0 ? "-" : "", size / 1000, size % 1000);
}

std::string short_seconds(model::Duration length) {
  const std::int64_t ms = length.us / 1000;
  if (length.us < 0 || (ms == 0 && length.us != 0)) return fmt::format("{} µs", length.us);
  if (ms != 0 && ms < 1000) return fmt::format("{} ms", ms);
  if (ms % 1000 == 0) return fmt::format("{} s", ms / 1000);
  std::string fraction = fmt::format("{:03}", ms % 1000);
  fraction.erase(fraction.find_last_not_of('0') + 1);
  return fmt::format("{}.{} s", ms / 1000, fraction);
}

std::string tenths(model::Duration length) {
  return fmt::format("{}.{} s", length.us / 1'000'000, length.us / 100'000 % 10);
}

std::string rounded(model::Duration length) { return tenths(length + model::milliseconds(50)); }

std::string grouped(std::uint64_t number) {
  std::string digits = std::to_string(number);
  for (std::size_t i = digits.size(); i > 3; i -= 3) digits.insert(i - 3, 1, ',');
  return digits;
}

std::string hex16(std::uint64_t number) { return fmt::format("{:016x}", number); }

std::string counted(std::int64_t n, std::string_view noun) {
  return fmt::format("{} {}{}", grouped(static_cast<std::uint64_t>(n)), noun, n == 1 ? "" : "s");
}

std::string joined(const std::vector<std::string>& parts, std::string_view separator) {
  return fmt::format("{}", fmt::join(parts, separator));
}

std::string listed(const std::vector<std::string>& parts) {
  std::string text;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (i > 0) text += i + 1 == parts.size() ? " and " : ", ";
    text += parts[i];
  }
  return text;
}

std::string first_few(std::vector<std::string> names, std::string_view noun) {
  constexpr std::int64_t kShown = 3;
  if (const std::int64_t rest = std::ssize(names) - kShown; rest > 1) {
    names.resize(kShown);
    names.push_back(fmt::format("{} more {}", rest, noun));
  }
  return listed(names);
}

}  // namespace sim
