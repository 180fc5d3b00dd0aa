// On what grounds a controller has elected a partition's leader, judged without the controller's own reasoning.
#pragma once

#include <cstdint>

#include "model/invariants/history/history.h"

namespace model {

enum class ElectionGround : std::uint8_t {
  in_sync,            // it is in the ISR, or joins the ISR with this change
  eligible,           // it is an eligible leader replica (KIP-966)
  last_known_leader,  // the ISR is empty, and no replica can be eligible
  unclean,            // an unclean election is allowed, and no member of the ISR can lead
  too_early,          // one of the last two would apply, but a replica with all records can lead or is still awaited
  none,
};

// `changed` must name a leader, and the history must not know `changed` yet.
ElectionGround ground_of_election(const View& view, NodeId teller, const PartitionStateChanged& changed);

// Updates PartitionHistory::entitled. The history knows the new state already, and the one before it.
void note_entitled(PartitionHistory& past, const View& view, PartitionId p);

// KIP-966: a broker that registers after an unclean shutdown leaves the ISR and is no longer eligible.
bool has_eligible_leader_replicas(const View& view);

}  // namespace model
