#include "reports/story/change_words.h"

#include <fmt/format.h>

#include <vector>

#include "model/text.h"
#include "reports/story/story.h"
#include "reports/text/words.h"

namespace reports {

bool changes_only_isr(const std::optional<model::PartitionState>& before, const model::PartitionState& after) {
  return before && before->leader == after.leader && before->leader_epoch == after.leader_epoch;
}

std::string partition_change_text(const std::optional<model::PartitionState>& before,
                                  const model::PartitionState& after, const model::ClusterConfig& config) {
  std::string isr = "isr " + model::text_of(after.isr, config);
  if (changes_only_isr(before, after)) return isr;
  const std::string leader = after.leader == model::kNoNode ? "no leader" : "leader " + config.name_of(after.leader);
  return fmt::format("{} · leader epoch {} · {}", leader, after.leader_epoch, isr);
}

std::string isr_change(const model::Replicas& before, const model::Replicas& after,
                       const model::ClusterConfig& config) {
  const model::Replicas gone = model::without(before, after), come = model::without(after, before);
  std::vector<std::string> parts;
  if (!gone.empty()) parts.push_back("isr without " + model::text_of(gone, config));
  if (!come.empty()) parts.push_back("isr with " + model::text_of(come, config));
  return joined(parts, ", ");
}

std::string change_in_common(const std::optional<model::PartitionState>& before, const model::PartitionState& after,
                             bool is_unclean, const model::ClusterConfig& config) {
  std::vector<std::string> parts;
  if (after.leader == model::kNoNode) {
    parts.emplace_back("no leader");
  } else if (!changes_only_isr(before, after)) {
    parts.push_back(fmt::format("{}leader {}", is_unclean ? "UNCLEAN " : "", kNodes));
  }
  const std::string isr = before ? isr_change(before->isr, after.isr, config) : "";
  if (!isr.empty()) parts.push_back(isr);
  return joined(parts, " · ");
}

}  // namespace reports
