// Finds what helps, by running a scenario again with each change that is in play.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/run/experiment/experiment.h"
#include "tools/remedies/changes.h"

namespace remedies {

struct Trial {
  enum class Result : std::uint8_t {
    helps,  // it removes a quarter of the harm, in the asked run and over all moments
    no_help,
    harmful,         // it would help, but has a damage
    unconfirmed,     // it helps in the asked run, but was not among the best three
    not_applicable,  // the scenario or its release refuses the options
    too_large,       // the limit on events was reached
  };
  std::string name, price;
  Effect effect{};
  Options options;
  Result result = Result::too_large;
  std::string_view damage{};  // of a harmful change: "loses more records"
  sim::Summary summary{};     // the first moment is the asked run
};

struct Advice {
  std::size_t harm = 0;  // an index into sim::kHarmMeasures
  sim::Summary before;
  std::vector<Trial> trials;  // the best first
};

// Returns lost or skipped records, else the longer stop, else the kind of the worst episode. nullopt: there is no
// episode.
std::optional<sim::EpisodeKind> harm_to_cure(const sim::Impact& impact);

// Loads the scenario as the command line would with these further options. It may respell them. nullopt: they do not
// apply.
using Loader = std::function<std::optional<sim::Plan>(Options&)>;

// Tries each change once, and the best three at eight moments (sim::at_moment). If no timeout helps alone, it tries
// them together.
Advice find_remedies(const Symptom& symptom, const Loader& load, sim::Experiment experiment);

}  // namespace remedies
