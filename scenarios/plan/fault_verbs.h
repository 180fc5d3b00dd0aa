// The loader's table of faults. A verb is the member that names a fault, such as "crash".
#pragma once

#include <array>
#include <span>
#include <string_view>

#include "sim/kernel/fault_kind.h"

namespace scenarios {

struct FaultVerb {
  std::string_view key;
  sim::FaultKind kind{};
  bool can_last = false;                   // "for" undoes the fault
  std::array<std::string_view, 3> also{};  // the members that go with the verb; unused entries are empty
};

// Returns one verb for each kind, in the order of sim::FaultKind.
std::span<const FaultVerb> fault_verbs();

}  // namespace scenarios
