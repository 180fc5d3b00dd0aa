// What takes time on a partition's board: queued writes, held fetches, distances and the copy of a reassignment.
#pragma once

#include "reports/scene/sight.h"

namespace reports::scene {

// The board must have its rows, their clients and its alarm. `adding` are the replicas that a reassignment adds.
void add_waits(const Sight& sight, model::PartitionId partition, const model::PartitionState& stored,
               const model::Replicas& adding, BoardView& board);

}  // namespace reports::scene
