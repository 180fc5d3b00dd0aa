// What a fault does: the member that names it, and those that go with it.
#pragma once

#include "scenarios/json/json_value.h"
#include "scenarios/plan/names.h"
#include "sim/kernel/plan.h"

namespace scenarios {

struct FaultContext {
  const Names& names;
  const sim::Plan& plan;
  Problems& problems;
};

// `verb` is the member of `object` that names fault.kind. Fills whom it is about, its numbers and its text.
void read_action(const Member& verb, const Value& object, sim::Fault& fault, const FaultContext& context);

// Returns the member `key` of `object`. If it is missing, reports that `verb` needs it, and returns null.
const Value* need(const Value& object, std::string_view key, const Member& verb, std::string_view example,
                  Problems& problems);

// Keys of a topic that get other values: of "config" in an `alter_config`.
void read_altered_config(const Value& config, sim::Fault& fault, Problems& problems);

}  // namespace scenarios
