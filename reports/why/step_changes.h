// What one step changed, sent and reported, as short lines for people.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "model/config.h"
#include "model/ids.h"
#include "model/message.h"
#include "sim/why/wrong_step.h"

namespace reports {

class StepChanges {
 public:
  // `config` outlives it. With `partition`, the lines leave out other partitions.
  StepChanges(const model::ClusterConfig& config, std::optional<model::PartitionId> partition)
      : config_(config), partition_(partition) {}

  // The first fields of a message: "partition t-0, fetch_offset 12, …".
  std::string content_of(const model::Body& body) const;

  // What the step did: "reports truncates (partition t-0, from 9, to 7)", "sends Fetch to b1 (…)",
  // "sets memory.partitions[0]: fetch_offset 9 → 7".
  std::vector<std::string> effects_of(const sim::StepRecord& step) const;

  // What `other` does differently from `step`, which has the same state and input: "does not report truncates (…)",
  // "sets memory.partitions[0]: fetch_offset 9 instead of 7".
  std::vector<std::string> alternatives_of(const sim::StepRecord& step, const sim::StepRecord& other) const;

 private:
  std::vector<std::string> facts_of(const sim::StepRecord& step) const;
  std::string message_text(const sim::SentMessage& message) const;

  const model::ClusterConfig& config_;
  std::optional<model::PartitionId> partition_;
};

}  // namespace reports
