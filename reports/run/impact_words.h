// The impact of a run in an operator's words: what users suffered, for how long and why.
#pragma once

#include <string>
#include <vector>

#include "sim/run/run.h"

namespace reports {

// "Writes stopped for 9.1 s from 10.0 s on, because of the crash of b1."
std::string episode_sentence(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode);
// "the crash of b1 and the pause of b2", of the first `faults` faults of the run. It is empty if no cause is known.
std::string causes_text(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode,
                        std::size_t faults = SIZE_MAX);
std::string rounded(model::Duration length);  // "9.1 s"

// The phases of an episode that wait for the same thing.
struct Wait {
  std::vector<sim::Phase> phases;
  model::Duration length{};
  std::string text{};  // "waiting for the session of b1 to expire (broker.session.timeout.ms=9000)"
};
// In the order of their beginnings, without those that round to 0.0 s.
std::vector<Wait> waits_of(const sim::Plan& plan, const std::vector<sim::Phase>& phases);
// Returns an indented line for each kind of wait, with its total length. Waits that round to 0.0 s are left out.
std::vector<std::string> phase_lines(const sim::Plan& plan, const sim::Episode& episode);

// Returns the worst episodes, or all of them, the worst first. Repetitions of one harm share a sentence.
std::vector<std::string> impact_lines(const sim::Plan& plan, const sim::Outcome& outcome, bool lists_all);
// One sentence for the worst episodes of each kind, without causes and without a full stop.
std::vector<std::string> harm_lines(const model::ClusterConfig& config, const std::vector<sim::Episode>& episodes);
// Returns a time axis and a line of bars for each series that shows trouble, within `columns`. May be empty.
std::vector<std::string> chart_lines(const sim::Plan& plan, const sim::Impact& impact, std::size_t columns);
// "The cluster is healthy again at 43.3 s.", or what is still wrong at the end.
std::string recovery_line(const sim::Plan& plan, const sim::Outcome& outcome);

}  // namespace reports
