// The impact of a run in an operator's words: what users suffered, for how long and why.
#pragma once

#include <string>
#include <vector>

#include "sim/run/run.h"

namespace reports {

// "Writes stopped for 9.1 s from 10.0 s on, because of the crash of b1."
std::string episode_sentence(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode);
// Returns an indented line for each kind of wait, with its total length. Waits that round to 0.0 s are left out.
std::vector<std::string> phase_lines(const sim::Plan& plan, const sim::Episode& episode);

// Returns the worst episodes, or all of them, the worst first. Repetitions of one harm share a sentence.
std::vector<std::string> impact_lines(const sim::Plan& plan, const sim::Outcome& outcome, bool lists_all);
// Returns a time axis and a line of bars for each series that shows trouble, within `columns`. May be empty.
std::vector<std::string> chart_lines(const sim::Plan& plan, const sim::Impact& impact, std::size_t columns);
// "The cluster is healthy again at 43.3 s.", or what is still wrong at the end.
std::string recovery_line(const sim::Plan& plan, const sim::Outcome& outcome);

}  // namespace reports
