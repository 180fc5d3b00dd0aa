// The terse words for changes of the metadata. The timelines of a run and of a play of Kafka's code share them, so
// they state only the change, and no reason for it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "model/config.h"
#include "model/facts/facts.h"

namespace reports {

inline constexpr std::string_view kLeadsQuorum = "leads the metadata quorum";

// Whether the leader and its epoch have stayed the same.
bool changes_only_isr(const std::optional<model::PartitionState>& before, const model::PartitionState& after);
// "leader b2 · leader epoch 1 · isr b2 b3", or "isr b2 b3"
std::string partition_change_text(const std::optional<model::PartitionState>& before,
                                  const model::PartitionState& after, const model::ClusterConfig& config);
// "isr without b1": only the difference. Empty: there is none.
std::string isr_change(const model::Replicas& before, const model::Replicas& after, const model::ClusterConfig& config);
// What many partitions with the same change have in common. Draft::nodes are their leaders.
std::string change_in_common(const std::optional<model::PartitionState>& before, const model::PartitionState& after,
                             bool is_unclean, const model::ClusterConfig& config);

}  // namespace reports
