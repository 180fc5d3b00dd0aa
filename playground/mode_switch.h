// Moves a scenario between ZooKeeper mode and KRaft mode.
#pragma once

#include "reports/text/json_writer.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/source.h"
#include "sim/kernel/plan.h"

namespace playground {

// Writes a run's member "other_mode", which lists the edits that turn the text into a scenario of the other mode. A
// fault against ZooKeeper becomes a fault against the controllers, and the other way round. The edits remove the
// expectations and whatever the other mode refuses. `plan` was loaded from `root`, which is `source` after the edits
// `first`.
void write_mode_switch(reports::JsonWriter& json, const sim::Plan& plan, const scenarios::Value& root,
                       const scenarios::Source& source, const std::vector<scenarios::JsonEdit>& first = {});

}  // namespace playground
