#include "cli/commands/gate_recordings.h"

#include "cli/load.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/scenario_file.h"
#include "model/rules/defect.h"
#include "scenarios/recording/recordings.h"
#include "sim/replay/conform.h"

namespace cli {

std::optional<GateReplays> replay_recordings(const std::vector<std::string>& defects) {
  const std::string folder = built_in_recordings();
  const Found found = folder.empty() ? Found{} : find_scenarios({folder});
  GateReplays replays;
  for (const std::string& path : found.files) {
    scenarios::Result<sim::Recording> loaded = scenarios::load_recording(path, text_of_file(path), "");
    print_problems(loaded.errors);
    if (!loaded.value) return std::nullopt;
    sim::Recording& recording = *loaded.value;
    if (!recording.not_supported.empty() || !recording.has_observations) continue;
    for (const std::string& name : defects) sim::plant(*model::find_defect(name), recording.setup);
    if (const auto difference = sim::refutation_of(recording, kGateReplaySeeds))
      return GateReplays{replays.reproduced, path, *difference};
    ++replays.reproduced;
  }
  if (replays.reproduced > 0) return replays;
  print_error("fencepost test: the installation lacks the recordings\n");
  return std::nullopt;
}

}  // namespace cli
