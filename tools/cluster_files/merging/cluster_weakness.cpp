#include "tools/cluster_files/merging/cluster_weakness.h"

#include <algorithm>
#include <tuple>

#include "model/ids.h"
#include "scenarios/json/text_parts.h"

namespace scenarios {
namespace {

using Brokers = std::vector<std::int32_t>;

// What a few failures cost a partition: the worst first.
enum class Weakness : std::uint8_t {
  unclean_election,  // crashes are enough: a replica that lacks records becomes the leader
  last_of_isr,       // one replica is enough for acks=all, and that one loses power
  only_copy,         // the one replica loses power: the records of the last seconds
  acks_one,          // only records that were written with acks=1
};

struct Exposure {
  Brokers replicas;         // the preferred leader first
  Brokers voters;           // as in TopicDefaults
  std::size_t min_isr = 1;  // how many replicas must have a record with acks=all
  bool is_unclean = false;  // an election may be, and the version heeds it
};

Exposure exposure_of(const DescribedTopic& topic, const TopicDefaults& defaults) {
  Exposure exposure;
  exposure.replicas = topic.partitions.front().replicas;
  exposure.voters = defaults.voters;
  std::int32_t min_insync = defaults.min_insync;
  bool is_unclean = defaults.is_unclean;
  for (const DescribedConfig& config : topic.configs) {
    if (config.key == "min.insync.replicas") min_insync = whole_number<std::int32_t>(config.value).value_or(min_insync);
    if (config.key == "unclean.leader.election.enable") is_unclean = config.value == "true";
  }
  exposure.min_isr = static_cast<std::size_t>(std::max(min_insync, 1));
  if (defaults.is_capped) exposure.min_isr = std::min(exposure.min_isr, exposure.replicas.size());
  exposure.is_unclean = is_unclean && defaults.heeds_unclean;
  return exposure;
}

Weakness weakness_of(const Exposure& exposure) {
  const Brokers& replicas = exposure.replicas;
  if (replicas.size() == 1) return exposure.min_isr == 1 ? Weakness::only_copy : Weakness::acks_one;
  if (exposure.min_isr >= replicas.size()) return Weakness::acks_one;
  const auto first_slow = replicas.begin() + static_cast<std::ptrdiff_t>(exposure.min_isr);
  // If these brokers are controllers too, their death may leave no majority for an election.
  const bool is_possible = is_decided_without({first_slow, replicas.end()}, exposure.voters) &&
                           is_decided_without({replicas.begin(), first_slow}, exposure.voters);
  if (is_possible && exposure.is_unclean) return Weakness::unclean_election;
  return is_possible && exposure.min_isr == 1 ? Weakness::last_of_isr : Weakness::acks_one;
}

}  // namespace

bool is_internal(const std::string& topic) {
  return topic == "__consumer_offsets" || topic == "__transaction_state" || topic == "__cluster_metadata" ||
         topic == "__share_group_state";
}

bool is_decided_without(const Brokers& brokers, const Brokers& voters) {
  const auto is_gone = [&](std::int32_t voter) {
    return std::find(brokers.begin(), brokers.end(), voter) != brokers.end();
  };
  const auto gone = std::count_if(voters.begin(), voters.end(), is_gone);
  return voters.empty() || static_cast<std::size_t>(gone) * 2 < voters.size();
}

std::optional<std::size_t> weakest_topic(const std::vector<DescribedTopic>& described, const TopicDefaults& defaults) {
  std::optional<std::size_t> weakest;
  std::tuple<Weakness, std::size_t, std::size_t> worst;
  for (std::size_t i = 0; i < described.size(); ++i) {
    const DescribedTopic& topic = described[i];
    if (topic.is_deleted || is_internal(topic.name) || topic.partitions.empty()) continue;
    const Exposure exposure = exposure_of(topic, defaults);
    if (exposure.replicas.empty() || exposure.replicas.size() > model::kReplicasMax) continue;
    // Among topics that lose the same, take the one for which fewer brokers have to fail or to fall behind.
    const std::tuple row(weakness_of(exposure), exposure.min_isr, exposure.replicas.size());
    if (weakest && !(row < worst)) continue;
    weakest = i;
    worst = row;
  }
  return weakest;
}

}  // namespace scenarios
