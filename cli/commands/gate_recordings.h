// The stage of `test --protocol` that replays the recordings of real clusters.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace cli {

// A few recordings show a race that about one seed in a hundred repeats, and a harmless edit draws all seeds anew.
inline constexpr std::uint64_t kGateReplaySeeds = 1'000;

struct GateReplays {
  std::int64_t reproduced = 0;
  std::string refuted;     // the path of the first recording that no seed reproduces; may be empty
  std::string difference;  // between that recording and the closest run
};

// `defects` are known names. nullopt: the installation's recordings cannot be read, and the reason has been printed.
std::optional<GateReplays> replay_recordings(const std::vector<std::string>& defects);

}  // namespace cli
