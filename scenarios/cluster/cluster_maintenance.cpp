// What operators do to a sketched cluster while producers write: they restart its brokers, or move replicas.
#include <fmt/format.h>

#include <algorithm>

#include "scenarios/cluster/cluster_story.h"
#include "scenarios/cluster/cluster_topics.h"

namespace scenarios {
namespace {

using Brokers = std::vector<std::int32_t>;

constexpr std::int64_t kCertainUntil = 600, kDay = 86'400;

bool has_replica(const ClusterSketch& sketch, std::int32_t broker) {
  return std::any_of(sketch.topics.begin(), sketch.topics.end(), [&](const SketchTopic& topic) {
    return std::any_of(topic.partitions.begin(), topic.partitions.end(),
                       [&](const Brokers& replicas) { return contains(replicas, broker); });
  });
}

std::string busy_producer(std::string_view name, const SketchTopic& topic) {
  return fmt::format(R"({{"producer": "{}", "topic": "{}", "acks": "all", "rate": "10MB/s", "start": "1s"}})", name,
                     topic.name);
}

std::string after_stop(std::int32_t broker, std::int64_t after) {
  return fmt::format(R"("when": {{"fact": "stopped", "node": "b{}"}}, "after": "{}s")", broker, after);
}

// A broker without a replica of the partition: if there is one in the rack of the broker that leaves, that one.
std::int32_t destination(ClusterSketch& sketch, const Brokers& replicas, std::int32_t leaving) {
  Brokers candidates;
  for (const SketchRack& rack : sketch.racks) {
    if (contains(rack.brokers, leaving)) candidates = rack.brokers;
  }
  candidates.insert(candidates.end(), sketch.brokers.begin(), sketch.brokers.end());
  for (const std::int32_t broker : candidates) {
    if (!contains(replicas, broker)) return broker;
  }
  std::int32_t id = sketch.brokers.back() < INT32_MAX / 2 ? sketch.brokers.back() : 0;
  while (contains(sketch.brokers, id) || contains(sketch.controllers, id)) ++id;
  sketch.brokers.insert(std::upper_bound(sketch.brokers.begin(), sketch.brokers.end(), id), id);
  sketch.notes.push_back(fmt::format("b{} is a new broker: every other broker already has a replica.", id));
  return id;
}

}  // namespace

ClusterStory rolling_restart(ClusterSketch& sketch, const SketchFacts& facts, std::size_t weakest, bool waits) {
  constexpr std::size_t kRestartedMax = 500;  // two faults each
  constexpr std::int64_t kStops = 20;         // a broker that cannot hand over a partition tries for 15 s
  constexpr std::int64_t kDown = 10, kNext = 2;
  const StoryTimes usual = times_of(sketch, facts);
  const std::size_t count = std::min(sketch.brokers.size(), kRestartedMax);
  sketch.network = kGuessedNetwork;
  ClusterStory story;
  story.title =
      std::string("The brokers of this cluster restart one after the other") + (waits ? "" : ", without waiting");
  story.story =
      fmt::format("{} stops cleanly and starts again after {} seconds. The next broker stops {} seconds after {}.",
                  count < sketch.brokers.size() ? fmt::format("Each of the first {} brokers", count) : "Each broker",
                  kDown, kNext, waits ? "it is in all its ISRs again" : "that start");
  story.until =
      std::min(kDay, usual.crash + static_cast<std::int64_t>(count) * (kStops + kDown + usual.until - usual.back()));
  std::string turn = "\"at\": " + seconds(usual.crash);
  for (std::size_t i = 0; i < count; ++i) {
    const std::int32_t broker = sketch.brokers[i];
    const std::string in_sync = fmt::format("\"in_sync(b{})\": true", broker);
    story.faults.push_back(fmt::format(R"({{{}, "stop": "b{}"}})", turn, broker));
    story.faults.push_back(fmt::format(R"({{{}, "start": "b{}"}})", after_stop(broker, kDown), broker));
    turn = waits && has_replica(sketch, broker) ? fmt::format(R"("when": {{{}}}, "after": "{}s")", in_sync, kNext)
                                                : after_stop(broker, kDown + kNext);
    if (is_calm(facts) && usual.until <= kCertainUntil)
      story.expectations.push_back(fmt::format(R"({{"at": "{}s", {}}})", story.until - 1, in_sync));
  }
  story.clients = {busy_producer("p1", sketch.topics.front())};
  if (weakest != 0) story.clients.push_back(busy_producer("p2", sketch.topics[weakest]));
  if (waits && is_calm(facts)) story.expectations.emplace_back(R"({"never": "record_lost"})");
  return story;
}

ClusterStory reassignment(ClusterSketch& sketch, const SketchFacts& facts) {
  constexpr std::size_t kMovedMax = 4;
  // A gigabyte takes so long at the half of the throttle that the producer leaves in any case.
  constexpr std::int64_t kEach = 40;
  const StoryTimes usual = times_of(sketch, facts);
  SketchTopic& topic = sketch.topics.front();
  const std::int32_t leaving = topic.partitions.front().front();
  sketch.network = kGuessedNetwork;
  topic.holds = "1GB";
  ClusterStory story;
  story.until = usual.until + kEach * static_cast<std::int64_t>(kMovedMax);
  for (std::size_t i = 0; i < topic.partitions.size() && story.faults.size() < kMovedMax; ++i) {
    Brokers to = topic.partitions[i];
    if (!contains(to, leaving)) continue;
    std::replace(to.begin(), to.end(), leaving, destination(sketch, to, leaving));
    story.faults.push_back(fmt::format(R"({{"at": "{}s", "reassign": "{}-{}", "to": {}, "throttle": "50MB/s"}})",
                                       usual.crash, topic.name, i, brokers_of(to)));
    if (!is_calm(facts) || usual.until > kCertainUntil) continue;
    story.expectations.push_back(
        fmt::format(R"j({{"at": "{}s", "isr({}-{})": {}}})j", story.until - 1, topic.name, i, brokers_of(to)));
  }
  story.title = "Replicas of this cluster move to other brokers";
  story.story = fmt::format(
      "b{} gives away replicas of {}, a gigabyte each. A throttle limits the copying, and a producer writes meanwhile.",
      leaving, topic.name);
  story.clients = {busy_producer("p1", topic)};
  if (is_calm(facts)) story.expectations.emplace_back(R"({"never": "record_lost"})");
  return story;
}

}  // namespace scenarios
