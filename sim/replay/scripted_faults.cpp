#include "sim/replay/scripted_faults.h"

#include <algorithm>
#include <utility>

#include "sim/replay/replay.h"

namespace sim {
namespace {

// Returns the time at which the player applied a timed fault, and removes that row from `recorded`. A fault without
// any effect has no row, and keeps its time.
Time take_played_time(const Fault& fault, std::vector<Fault>& recorded) {
  const auto row = std::ranges::find_if(recorded, [&](const Fault& played) {
    const Millis delay = millis_of(played.at) - millis_of(fault.at);
    return played.kind == fault.kind && delay >= 0 && delay <= kLatestStep;
  });
  if (row == recorded.end()) return fault.at;
  const Time played = row->at;
  recorded.erase(row);
  return played;
}

bool is_named_node(const Target& target) { return target.form == Target::Form::node; }

// Gives the fault the speed of the first recorded restart that the fault can have caused.
void pin_first_restart(const RecordingSetup& setup, Fault& fault) {
  constexpr Millis kRounding = 1;
  const Time begin = has_trigger(fault) ? std::max(fault.waits_from, Time{0}) + fault.after : fault.at;
  const Millis earliest = millis_of(begin + fault.lasts.value_or(model::Duration{})) - kRounding;
  Millis first = INT64_MAX;
  for (const ProcessStart& row : setup.starts) {
    if (!row.started || *row.started < earliest || *row.started >= first) continue;
    const auto may_be_node = [&](const Target& target) { return !is_named_node(target) || target.node == row.node; };
    if (std::ranges::none_of(fault.who, may_be_node)) continue;
    first = *row.started;
    pin_restart(setup, row.node, first, fault);
  }
}

// Each named server gets a fault of its own, because a fault holds only one speed. Roles must be resolved together.
void add_restarting_fault(const RecordingSetup& setup, const Fault& fault, std::vector<Fault>& faults) {
  if (!std::ranges::all_of(fault.who, is_named_node)) {
    faults.push_back(fault);
    pin_first_restart(setup, faults.back());
    return;
  }
  for (const Target& target : fault.who) {
    faults.push_back(fault);
    faults.back().who = {target};
    pin_first_restart(setup, faults.back());
  }
}

}  // namespace

std::vector<Fault> scripted_faults(const RecordingSetup& setup) {
  if (!setup.script || std::ranges::none_of(setup.script->faults, has_trigger)) return {};
  std::vector<Fault> recorded = setup.faults;
  std::vector<Fault> faults;
  for (Fault fault : setup.script->faults) {
    if (fault.is_old_topic) continue;
    if (!has_trigger(fault)) fault.at = take_played_time(fault, recorded);
    if (fault.kind == FaultKind::start || (fault.lasts && traits_of(fault.kind).ends_process)) {
      add_restarting_fault(setup, fault, faults);
    } else {
      faults.push_back(std::move(fault));
    }
  }
  return faults;
}

}  // namespace sim
