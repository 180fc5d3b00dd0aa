// The parts that the two files of the table of deviations share.
#pragma once

#include <vector>

#include "reports/fidelity/deviations.h"

namespace reports::fidelity {

inline constexpr NoCondition kFollowsLinux("The model follows Linux here.");
inline constexpr NoCondition kBelowTimeouts("The difference is far shorter than Kafka's default timeouts.");
inline constexpr NoCondition kNotExpressible("A scenario cannot ask for this.");
inline constexpr NoCondition kSettingWarns("A scenario can ask for this only with a setting, which causes a warning.");
inline constexpr NoCondition kUnpredictableRace(
    "Such a race could occur in any run, and nothing in a run predicts it.");
inline constexpr NoCondition kSameResult("Clients and replicas see the same result.");
inline constexpr NoCondition kNeedsLargeCluster(
    "This needs a large cluster, for which a result names processing or other-partitions.");

// Returns the first rows of the table, which describe networks and machines.
std::vector<Deviation> machine_deviations();

}  // namespace reports::fidelity
