#include "model/rules/releases.h"

#include <algorithm>
#include <array>
#include <charconv>

namespace model {
namespace {

// Releases: those that Maven Central has of org.apache.kafka:kafka-clients. Metadata versions: MetadataVersion.java.
constexpr auto kLines = std::to_array<ReleaseLine>({
    {"0.10.2", 2},  {"0.11.0", 3},  {"1.0", 2},     {"1.1", 1},     {"2.0", 1},     {"2.1", 1},     {"2.2", 2},
    {"2.3", 1},     {"2.4", 1},     {"2.5", 1},     {"2.6", 3},     {"2.7", 2},     {"2.8", 2},     {"3.0", 2},
    {"3.1", 2},     {"3.2", 3},     {"3.3", 2, 7},  {"3.4", 1, 8},  {"3.5", 2, 11}, {"3.6", 2, 14}, {"3.7", 2, 19},
    {"3.8", 1, 20}, {"3.9", 2, 21}, {"4.0", 2, 25}, {"4.1", 2, 27}, {"4.2", 2, 29}, {"4.3", 2, 30}, {"4.4", 0, 33},
});

// Returns the numbers between the dots, or none if a part is not a number.
std::vector<std::uint32_t> numbers_in(std::string_view text) {
  std::vector<std::uint32_t> numbers;
  for (std::size_t from = 0; from <= text.size();) {
    const std::string_view part = text.substr(from, text.find('.', from) - from);
    const auto read = std::from_chars(part.data(), part.data() + part.size(), numbers.emplace_back());
    if (read.ec != std::errc() || read.ptr != part.data() + part.size()) return {};
    from += part.size() + 1;
  }
  return numbers;
}

}  // namespace

std::span<const ReleaseLine> release_lines() { return kLines; }

std::optional<Release> release_of(std::string_view number) {
  if (number == "0.11") number = "0.11.0";  // the only line of 0.11, and everybody calls it so
  for (std::size_t i = 0; i < kLines.size(); ++i) {
    const ReleaseLine& line = kLines[i];
    const auto index = static_cast<std::int32_t>(i);
    if (number == line.name) return Release{index, line.last_patch};
    if (!number.starts_with(line.name) || number.size() < line.name.size() + 2 || number[line.name.size()] != '.') {
      continue;
    }
    const std::string_view digits = number.substr(line.name.size() + 1);
    std::int32_t patch = 0;
    const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), patch);
    if (read.ec != std::errc() || read.ptr != digits.data() + digits.size()) return std::nullopt;
    if (patch < 0 || patch > line.last_patch) return std::nullopt;
    return Release{index, patch};
  }
  return std::nullopt;
}

std::optional<Release> nearest_release(std::string_view number) {
  if (const std::optional<Release> known = release_of(number)) return known;
  std::vector<std::uint32_t> line = numbers_in(number);
  if (line.size() != 2 && line.size() != 3) return std::nullopt;
  line.resize(2);
  const std::vector<std::uint32_t> newest = numbers_in(kLines.back().name);
  if (line > newest && line.front() <= newest.front() + 1) return release_of(kLines.back().name);
  return release_of(number.substr(0, number.rfind('.')));
}

std::vector<Release> releases() {
  std::vector<Release> all;
  for (std::size_t i = 0; i < kLines.size(); ++i) {
    for (std::int32_t patch = 0; patch <= kLines[i].last_patch; ++patch) {
      all.push_back({static_cast<std::int32_t>(i), patch});
    }
  }
  return all;
}

std::string text_of(const Release& release) {
  return std::string(kLines[static_cast<std::size_t>(release.line)].name) + "." + std::to_string(release.patch);
}

// Confluent Platform 5.0 has Kafka 2.0, 6.0 has 2.6, 7.0 has 3.0, 8.0 has 4.0, and so on by minor releases.
std::optional<Release> release_of_confluent(std::string_view number) {
  struct Begin {
    char major;
    std::string_view kafka;
    std::int32_t minor;
  };
  constexpr auto kBegins = std::to_array<Begin>({{'5', "2.", 0}, {'6', "2.", 6}, {'7', "3.", 0}, {'8', "4.", 0}});
  for (const Begin& begin : kBegins) {
    if (number.size() < 3 || number[0] != begin.major || number[1] != '.') continue;
    const std::size_t dot = std::min(number.find('.', 2), number.size());
    std::int32_t minor = 0;
    const auto read = std::from_chars(number.data() + 2, number.data() + dot, minor);
    if (read.ec != std::errc() || read.ptr != number.data() + dot) return std::nullopt;
    return release_of(std::string(begin.kafka) + std::to_string(begin.minor + minor) + std::string(number.substr(dot)));
  }
  return std::nullopt;
}

}  // namespace model
