// Messages in a few words, as the picture writes them on an arrow.
#pragma once

#include <optional>

#include "reports/scene/record_names.h"
#include "reports/scene/views.h"
#include "sim/kernel/observer.h"

namespace reports::scene {

// The message of an event, as far as it concerns `partition`, or the quorum if that is empty. Returns nothing for an
// event that is no message, and for a message that would only distract there.
std::optional<MessageView> message_of(const model::ClusterConfig& config, const RecordNames& records,
                                      const sim::EventView& event, std::optional<model::PartitionId> partition);

// The answer that a node sends when it tells this fact: a vote, or the refusal of a request. `sender` has sent
// the message that led to the fact, or is kNoNode.
std::optional<MessageView> answer_of(model::NodeId teller, const model::Fact& fact, model::NodeId sender);

Label fetch_words(model::Offset offset);
Label vote_request_words(model::LeaderEpoch epoch, model::Offset log_end, bool is_pre_vote);

}  // namespace reports::scene
