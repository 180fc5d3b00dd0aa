// Kafka's releases from 0.10.2 to 4.4, and what their numbers mean.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace model {

// A minor release with its patch releases: "3.7" with 3.7.0, 3.7.1 and 3.7.2.
struct ReleaseLine {
  std::string_view name;
  std::int32_t last_patch = 0;
  std::int16_t metadata_version = 0;  // with which it formats a cluster in KRaft mode; 0: it has none here
};
// Oldest first.
std::span<const ReleaseLine> release_lines();

struct Release {
  std::int32_t line = 0;  // index of release_lines()
  std::int32_t patch = 0;
  auto operator<=>(const Release&) const = default;
};
// "3.7.1", or "3.7" for its last patch release. nullopt: there is no such release.
std::optional<Release> release_of(std::string_view number);
// As release_of(), but a later release of Kafka gives the last known one before it: 4.1.2 for "4.1.7", and the newest
// for "4.5" or "5.0". nullopt: the number is neither known, nor a later patch, nor at most one major release ahead.
std::optional<Release> nearest_release(std::string_view number);
std::vector<Release> releases();              // all of them, oldest first
std::string text_of(const Release& release);  // "3.7.1"

// The Kafka in a Confluent Platform: "7.6.1" has 3.6.1. From 5.0 on.
std::optional<Release> release_of_confluent(std::string_view number);

}  // namespace model
