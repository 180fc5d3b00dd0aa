// The runs of the gate's random stage that break an invariant in the unchanged model, and whose cause is still open.
// The gate names these runs and does not fail on them. docs/evidence/validation.md lists their shrunk scenarios.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace cli {

// `fencepost find --all --runs 25000 --seed SEED --format json` prints the members "run" and "cause".
struct KnownRun {
  std::uint64_t seed = 0;     // of the gate
  std::uint64_t run = 0;      // its number in the random stage
  std::string_view cause;     // the invariant that breaks first; any other failure of this run fails the gate
  std::string_view scenario;  // in tests/random/open/, without ".json"
};

inline constexpr auto kKnownRuns = std::to_array<KnownRun>({
    {7301, 4724, "truncation-noticed", "consumer-after-wipe"},
    {7302, 14442, "isr-complete", "reassignments-in-old-release"},
    {7304, 17956, "acks-all-earned", "acknowledged-while-shrinking"},
    {7305, 20586, "isr-complete", "reassignment-and-paused-controller"},
    {7306, 11876, "isr-recovers", "endless-isr-shrinks"},
    {7306, 11879, "isr-recovers", "endless-isr-shrinks"},
    {7306, 11881, "partition-led", "leader-never-told"},
    {7306, 11882, "isr-recovers", "endless-isr-shrinks"},
    {7306, 11883, "isr-recovers", "endless-isr-shrinks"},
    {7306, 11884, "isr-recovers", "endless-isr-shrinks"},
    {7306, 11885, "isr-recovers", "endless-isr-shrinks"},
    {7306, 11886, "isr-recovers", "endless-isr-shrinks"},
    {7306, 11890, "isr-recovers", "endless-isr-shrinks"},
    {7306, 11894, "isr-recovers", "endless-isr-shrinks"},
    {7306, 11898, "partition-led", "leader-never-told"},
    {7306, 11900, "isr-recovers", "endless-isr-shrinks"},
    {7306, 20994, "epoch-order", "epochs-after-reassignments"},
    {7309, 17971, "clean-election", "election-after-wipe"},
    {8101, 18232, "positions-kept", "reset-after-two-shutdowns"},
    {8104, 816, "isr-recovers", "paused-old-controller"},
    {8104, 821, "isr-recovers", "paused-old-controller"},
    {8104, 6772, "reads-progress", "reader-after-cuts"},
    {8104, 17489, "writes-answered", "write-without-zookeeper"},
    {8104, 23200, "isr-complete", "three-reassignments"},
    {8105, 3594, "acked-record-not-lost", "loss-after-pause"},
    {8105, 4854, "writes-answered", "write-after-slow-disk"},
    {8105, 7702, "acks-all-earned", "acknowledged-while-moving"},
    {8105, 10296, "truncation-bound", "truncation-after-reassignments"},
    {8106, 3544, "isr-complete", "reassignment-during-cut"},
    {8106, 7307, "epoch-order", "epochs-after-wipe"},
    {8106, 14871, "clean-election", "election-after-quorum-cuts"},
    {8106, 19839, "isr-recovers", "slow-zookeeper-link"},
    {8108, 24100, "positions-kept", "reset-after-unclean-election"},
    {8109, 12758, "epoch-order", "epochs-in-old-release"},
    {8110, 11968, "acked-record-not-lost", "loss-after-delay"},
});

}  // namespace cli
