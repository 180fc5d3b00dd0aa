// Says why a fault hurt: what was waited for, and which placement, setting or gap let the harm happen.
#pragma once

#include <string>
#include <vector>

#include "sim/run/impact/episode.h"

namespace reports {

// The phases of an episode that wait for the same thing.
struct Wait {
  std::vector<sim::Phase> phases;
  model::Duration length{};
  std::string text{};        // "waiting for the session of b1 to expire (broker.session.timeout.ms=9000)"
  std::string plain_text{};  // without the setting
};
// In the order of their beginnings, without those that round to 0.0 s.
std::vector<Wait> waits_of(const sim::Plan& plan, const std::vector<sim::Phase>& phases);
// Returns an indented line for each kind of wait, with its total length. Waits that round to 0.0 s are left out.
// A line names a timeout only if Phase::is_decisive.
std::vector<std::string> phase_lines(const sim::Plan& plan, const sim::Episode& episode);

std::string awaited_by(sim::PhaseKind kind);     // "waiting for the session of a node to expire"
std::string_view title_of(sim::PhaseKind kind);  // "The failure goes unnoticed"

// "t-0 has one replica, on b1." The reasons that name the awaited brokers of one partition share a sentence.
std::string reason_sentence(const model::ClusterConfig& config, const sim::Episode& episode,
                            const sim::EpisodeReason& reason);

}  // namespace reports
