// The planted defects, by what they break. A defect changes what the protocol does, never what an observer is told. So
// a check that stays green over a defect is asleep.
#pragma once

#include <span>

#include "model/rules/rules.h"

namespace model {

std::span<const Defect> control_defects();
std::span<const Defect> high_watermark_defects();
std::span<const Defect> isr_defects();
std::span<const Defect> log_defects();
std::span<const Defect> client_defects();
std::span<const Defect> liveness_defects();
std::span<const Defect> quorum_defects();
std::span<const Defect> kraft_defects();
std::span<const Defect> recovery_defects();
std::span<const Defect> timeout_defects();

}  // namespace model
