#include "tools/cluster_files/stories/sketch_state.h"

#include <algorithm>
#include <utility>

#include "scenarios/json/text_parts.h"
#include "tools/cluster_files/merging/cluster_topics.h"

namespace scenarios {
namespace {

std::size_t min_insync_of(const SketchTopic& topic, const SketchFacts& facts) {
  std::int32_t wanted = facts.broker.min_insync_replicas;
  for (const SketchSetting& setting : topic.config) {
    if (setting.key == "min.insync.replicas") wanted = whole_number<std::int32_t>(setting.value).value_or(wanted);
  }
  return static_cast<std::size_t>(std::max(wanted, 1));
}

// In ClusterSketch::down and ClusterSketch::ephemeral, an id that a broker has too means the broker.
bool names_controller(const ClusterSketch& sketch, const std::vector<std::int32_t>& list, std::int32_t id) {
  return contains(list, id) && !contains(sketch.brokers, id);
}

}  // namespace

std::vector<PartitionAtStart> partitions_at_start(const ClusterSketch& sketch, const SketchFacts& facts) {
  const auto is_down = [&](std::int32_t broker) { return contains(sketch.down, broker); };
  std::vector<PartitionAtStart> all;
  for (std::size_t t = 0; t < sketch.topics.size(); ++t) {
    const SketchTopic& topic = sketch.topics[t];
    const std::size_t first = all.size();
    const std::size_t wanted = min_insync_of(topic, facts);
    for (const std::vector<std::int32_t>& replicas : topic.partitions) {
      const std::size_t min_isr = facts.is_capped ? std::min(wanted, replicas.size()) : wanted;
      all.push_back({t, all.size() - first, replicas, replicas, 0, min_isr});
    }
    for (const auto& [number, isr] : topic.isr) {
      const auto place = static_cast<std::size_t>(number);
      if (place < topic.partitions.size()) all[first + place].isr = isr;
    }
  }
  for (PartitionAtStart& partition : all) {
    std::erase_if(partition.isr, is_down);
    partition.behind = static_cast<std::size_t>(std::ranges::count_if(
        partition.replicas, [&](std::int32_t broker) { return !is_down(broker) && !contains(partition.isr, broker); }));
  }
  return all;
}

std::string name_of(const ClusterSketch& sketch, const PartitionAtStart& partition) {
  return sketch.topics[partition.topic].name + "-" + std::to_string(partition.number);
}

bool has_controller_without(const ClusterSketch& sketch, const SketchServers& gone) {
  const auto broker_runs = [&](std::int32_t id) { return !contains(gone.brokers, id) && !contains(sketch.down, id); };
  const auto controller_runs = [&](std::int32_t id) {
    return !contains(gone.controllers, id) && !names_controller(sketch, sketch.down, id);
  };
  if (!sketch.is_kraft) return std::ranges::any_of(sketch.brokers, broker_runs);
  if (!sketch.combined.empty())
    return std::ranges::count_if(sketch.combined, broker_runs) * 2 > std::ssize(sketch.combined);
  return std::ranges::count_if(sketch.controllers, controller_runs) * 2 > std::ssize(sketch.controllers);
}

bool has_ephemeral_voter(const ClusterSketch& sketch, const SketchServers& servers) {
  const auto is_combined = [&](std::int32_t id) {
    return contains(sketch.combined, id) && contains(sketch.ephemeral, id);
  };
  const auto is_separate = [&](std::int32_t id) { return names_controller(sketch, sketch.ephemeral, id); };
  return std::ranges::any_of(servers.brokers, is_combined) || std::ranges::any_of(servers.controllers, is_separate);
}

std::optional<ClusterStory> story_of_dead_cluster(const ClusterSketch& sketch, const SketchFacts& facts) {
  if (sketch.down.empty()) return std::nullopt;
  const bool has_controller = has_controller_without(sketch, {});
  const auto is_led = [](const PartitionAtStart& partition) { return !partition.isr.empty(); };
  if (has_controller && std::ranges::any_of(partitions_at_start(sketch, facts), is_led)) return std::nullopt;
  std::string names;
  for (const std::int32_t id : sketch.down) {
    names.append(names.empty() ? "" : ", ");
    names.append(quoted((contains(sketch.brokers, id) ? "b" : "c") + std::to_string(id)));
  }
  const StoryTimes times = times_of(sketch, facts);
  ClusterStory story;
  story.title = "The servers that are down start again";
  story.story = std::string(has_controller ? "No partition has a leader" : "The cluster has no controller") +
                " at the start, so nothing is left that could fail. The servers that are down start instead.";
  story.clients = {producer_of("p1", sketch.topics.front().name, times.until)};
  story.faults = {"{\"at\": " + seconds(times.crash) + ", \"start\": [" + names + "]}"};
  story.expectations = {R"({"never": "record_lost"})"};
  return story;
}

}  // namespace scenarios
