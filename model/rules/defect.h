// Planted defects by name. A file that only lists or plants them needs no rules.h.
#pragma once

#include <span>
#include <string_view>

#include "model/rules/modes.h"

namespace model {

struct Rules;

// A planted defect replaces entries of a profile's table.
struct Defect {
  std::string_view name;
  Modes modes;              // in which the decision is taken
  std::string_view breaks;  // one sentence
  void (*plant)(Rules&);
};
std::span<const Defect> defects();
const Defect* find_defect(std::string_view name);

}  // namespace model
