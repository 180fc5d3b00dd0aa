// The timeline of a play of Kafka's code, in the layout and the words of the timeline of `run`.
//
// The narrator of reports/story is not used, because it takes the reasons for events from the model's rules and from
// facts that no recording has. These lines state only what the recording and the ledger show.
#pragma once

#include <vector>

#include "kafka/verdict/played_impact.h"
#include "reports/story/narrate.h"
#include "sim/replay/recording.h"

namespace reports {

// `lists_all` adds the partitions of __consumer_offsets that no group uses.
std::vector<Line> played_timeline(const sim::Recording& recording, const scenarios::PlayedImpact& played,
                                  bool lists_all);

}  // namespace reports
