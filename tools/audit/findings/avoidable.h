// Decides by experiment whether a finding's harm is avoidable. The sound configuration has Kafka's default timeouts,
// three in-sync replicas, a minimum of 2, acks=all, clean elections and persistent disks, as far as the brokers allow.
// It keeps the machines, the release, the flush settings, and the replicas of a partition that has three already.
#pragma once

#include <optional>

#include "tools/audit/findings/findings.h"

namespace scenarios {

// Whether the fix changes nothing but the settings of the sound configuration.
bool is_sound(const sim::Fix& fix);

// Returns the change toward the sound configuration that cures at least one partition of the finding, or nullopt if the
// harm stays. It resets only the timeouts that matter, and only if the other settings are not enough.
std::optional<sim::Fix> sound_change_for(const FoundRisk& found, const AuditInput& input, Surveyor& surveyor);

}  // namespace scenarios
