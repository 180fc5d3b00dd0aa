// The APIs and versions that the codec supports, and those that a simulated broker of a release offers.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "model/rules/api_versions.h"
#include "model/rules/releases.h"

namespace wire {

using model::ApiKey;
using model::VersionRange;

// Names any API of Kafka, like "AddPartitionsToTxn". An unknown key gives "API 999".
std::string api_name(ApiKey key);

struct SupportedApi {
  ApiKey key = ApiKey::produce;
  VersionRange versions{};
  std::int16_t first_flexible_version = 0;  // with compact lengths and tagged fields (KIP-482)
};
// In the order of the keys, which is also the order of the alternatives of Request and Response.
std::span<const SupportedApi> supported_apis();

struct OfferedApi {
  ApiKey key = ApiKey::produce;
  VersionRange versions{};
};
// Returns the versions that both the release and the codec support, in the order of the keys.
std::vector<OfferedApi> offered_apis(const model::Release& release);

struct Shortfall {
  std::string api{};
  VersionRange of_release{};
  std::optional<VersionRange> offered{};  // nullopt only for Fetch before Kafka 0.11
};
// Lists the supported APIs of which the release has versions that are not offered.
std::vector<Shortfall> shortfalls(const model::Release& release);

}  // namespace wire
