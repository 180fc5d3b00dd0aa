// The moment of a fault in words, for a finding and for a comparison.
#pragma once

#include <string>

#include "sim/kernel/plan.h"

namespace sim {

// Returns "at 10s", or "when TRIGGER from 5s on, 2s later, up to 3 times". `spell` writes the durations.
inline std::string moment_words(const Fault& fault, std::string (*spell)(model::Duration)) {
  if (!fault.when && !fault.when_state) return "at " + spell({fault.at.us});
  std::string words = "when " + fault.when_text;
  if (fault.waits_from.us > 0) words += " from " + spell({fault.waits_from.us}) + " on";
  if (fault.after.us != 0) words += ", " + spell(fault.after) + " later";
  if (fault.times != 1) words += ", up to " + std::to_string(fault.times) + " times";
  return words;
}

}  // namespace sim
