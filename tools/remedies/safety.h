// When a change that reduces a harm must not be recommended.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/run/experiment/summary.h"

namespace remedies {

// The worst comes first. Skipped records count as lost, and reordered or repeated ones as duplicated.
enum class Severity : std::uint8_t { lost, failed, duplicated, stopped, slow };
Severity severity_of_harm(sim::EpisodeKind kind);
// Only a worse kind of harm vetoes a cure. Any other harm is its price.
bool vetoes(sim::EpisodeKind caused, sim::EpisodeKind cured);

// These two return words such as "loses more records", or "". The lists have the same moments. More waiting, and
// more records that are read again, are only a price. So are lost and skipped records if the change accepts a loss.
std::string damage_of(sim::EpisodeKind cured, std::span<const sim::RunResult> before,
                      std::span<const sim::RunResult> after, bool accepts_loss = false);
// Without a fault, nothing may be lost, fail or stop that did not before.
std::string damage_without_faults(const sim::RunResult& before, const sim::RunResult& after);

// A cure for lost records may keep a partition down until the end, so that the run can neither confirm the last records
// nor find a leader for a later fault. That outage is the cure's price, so the records that were lost so far count.
void discount_outage(std::size_t harm, const sim::RunResult& before, sim::RunResult& after);
// Records that still wait at the end will fail or be sent again, whatever ends their outage. So if an operator ends it,
// those harms are a price and no veto.
std::vector<sim::RunResult> without_pending_harms(std::span<const sim::RunResult> before,
                                                  std::span<const sim::RunResult> after);

// Keeps only the faults that set the cluster up, and ends the run once every client has worked for a while.
sim::Plan without_faults(sim::Plan plan);

// `changed` has brokers after the first `old_brokers`. If one kind of fault hit all old brokers in `outcome`, but no
// added one, this function returns a plan in which it hits the added ones too. The failure of a cluster's only broker
// counts as the failure of one machine.
std::optional<sim::Plan> with_added_brokers_hit(sim::Plan changed, std::size_t old_brokers,
                                                const sim::Outcome& outcome);

}  // namespace remedies
