// What operators do to a sketched cluster while producers write: they restart its brokers, or move replicas.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "tools/cluster_files/merging/cluster_topics.h"
#include "tools/cluster_files/stories/cluster_story.h"
#include "tools/cluster_files/stories/sketch_state.h"

namespace scenarios {
namespace {

using Brokers = std::vector<std::int32_t>;

constexpr std::int64_t kCertainUntil = 600, kDay = 86'400;

// What a rolling restart can rely on.
struct RestartOutlook {
  std::set<std::int32_t> hosts;    // brokers with a replica
  std::set<std::int32_t> lagging;  // out of sync at the start, so they may catch up before their own restart
  std::set<std::int32_t> doomed;   // with a replica of a partition that may have no leader at the end
  bool may_lose = false;           // a partition has no second copy that survives the restart of its leader
};

RestartOutlook outlook_of(const ClusterSketch& sketch, const SketchFacts& facts, bool waits) {
  RestartOutlook outlook;
  const auto is_ephemeral = [&](std::int32_t broker) { return contains(sketch.ephemeral, broker); };
  for (const PartitionAtStart& partition : partitions_at_start(sketch, facts)) {
    const bool is_alone = partition.isr.size() == 1;
    const bool is_destroyed = (is_alone || !waits) && std::ranges::any_of(partition.isr, is_ephemeral);
    // An unclean election may choose a replica that is behind.
    outlook.may_lose = outlook.may_lose || is_destroyed || (partition.isr.size() <= 1 && partition.behind > 0);
    for (const std::int32_t broker : partition.replicas) {
      outlook.hosts.insert(broker);
      if (!contains(partition.isr, broker)) outlook.lagging.insert(broker);
      if (is_destroyed || partition.isr.empty()) outlook.doomed.insert(broker);
    }
  }
  return outlook;
}

std::string busy_producer(std::string_view name, const SketchTopic& topic) {
  return fmt::format(R"({{"producer": "{}", "topic": "{}", "acks": "all", "rate": "10MB/s", "start": "1s"}})", name,
                     topic.name);
}

std::string after_stop(std::int32_t broker, std::int64_t after) {
  return fmt::format(R"("when": {{"fact": "stopped", "node": "b{}"}}, "after": "{}s")", broker, after);
}

// A running broker without a replica of the partition: if there is one in the rack of the broker that leaves, that one.
std::int32_t destination(ClusterSketch& sketch, const Brokers& replicas, std::int32_t leaving) {
  Brokers candidates;
  for (const SketchRack& rack : sketch.racks) {
    if (contains(rack.brokers, leaving)) candidates = rack.brokers;
  }
  candidates.insert(candidates.end(), sketch.brokers.begin(), sketch.brokers.end());
  for (const std::int32_t broker : candidates) {
    if (!contains(replicas, broker) && !contains(sketch.down, broker)) return broker;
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
  if (auto dead = story_of_dead_cluster(sketch, facts)) return *std::move(dead);
  const StoryTimes usual = times_of(sketch, facts);
  const std::int64_t recovery = usual.until - usual.back();
  const RestartOutlook outlook = outlook_of(sketch, facts, waits);
  Brokers running = sketch.brokers;
  std::erase_if(running, [&](std::int32_t broker) { return contains(sketch.down, broker); });
  const std::size_t count = std::min(running.size(), kRestartedMax);
  // Raft promises nothing once voters forget their logs.
  const bool forgets = has_ephemeral_voter(sketch, {running});
  sketch.network = kGuessedNetwork;
  ClusterStory story;
  story.title =
      std::string("The brokers of this cluster restart one after the other") + (waits ? "" : ", without waiting");
  const std::string each = sketch.down.empty() ? "Each broker" : "Each running broker";
  story.story =
      fmt::format("{} stops cleanly and starts again after {} seconds. The next broker stops {} seconds after {}.",
                  count < running.size() ? fmt::format("Each of the first {} brokers", count) : each, kDown, kNext,
                  waits ? "it is in all its ISRs again" : "that start");
  const std::int64_t until =
      std::min(kDay, usual.crash + static_cast<std::int64_t>(count) * (kStops + kDown + recovery));
  std::string turn = "\"at\": " + seconds(usual.crash);
  bool has_fixed_wait = false;
  for (std::size_t i = 0; i < count; ++i) {
    const std::int32_t broker = running[i];
    const std::string in_sync = fmt::format("\"in_sync(b{})\": true", broker);
    story.faults.push_back(fmt::format(R"({{{}, "stop": "b{}"}})", turn, broker));
    story.faults.push_back(fmt::format(R"({{{}, "start": "b{}"}})", after_stop(broker, kDown), broker));
    const bool is_doomed = forgets || outlook.doomed.contains(broker);
    if (!waits || !outlook.hosts.contains(broker)) {
      turn = after_stop(broker, kDown + kNext);
    } else if (is_doomed || outlook.lagging.contains(broker)) {
      turn = after_stop(broker, kDown + recovery);
      has_fixed_wait = true;
    } else {
      turn = fmt::format(R"("when": {{{}}}, "after": "{}s")", in_sync, kNext);
    }
    if (is_calm(facts) && usual.until <= kCertainUntil && !is_doomed)
      story.expectations.push_back(fmt::format(R"({{"at": "{}s", {}}})", until - 1, in_sync));
  }
  if (has_fixed_wait) {
    story.story +=
        fmt::format(" A broker that is behind at the start, or may never be in sync again, gets {} seconds.", recovery);
  }
  if (!sketch.ephemeral.empty()) story.story += " A broker with ephemeral storage starts with an empty disk.";
  if (forgets) story.story += " A voter forgets its metadata log too, so the quorum may lose committed metadata.";
  // A broker with an empty disk copies all that was written so far, so a busy producer would make each turn longer.
  const auto producer = [&](const std::string& name, const SketchTopic& topic) {
    return sketch.ephemeral.empty() ? busy_producer(name, topic) : producer_of(name, topic.name, until);
  };
  story.clients = {producer("p1", sketch.topics.front())};
  if (weakest != 0) story.clients.push_back(producer("p2", sketch.topics[weakest]));
  if (waits && is_calm(facts) && !outlook.may_lose && !forgets)
    story.expectations.emplace_back(R"({"never": "record_lost"})");
  return story;
}

ClusterStory reassignment(ClusterSketch& sketch, const SketchFacts& facts) {
  constexpr std::size_t kMovedMax = 4;
  // A gigabyte takes so long at the half of the throttle that the producer leaves in any case.
  constexpr std::int64_t kEach = 40;
  if (auto dead = story_of_dead_cluster(sketch, facts)) return *std::move(dead);
  const StoryTimes usual = times_of(sketch, facts);
  std::vector<PartitionAtStart> moved = partitions_at_start(sketch, facts);
  std::erase_if(moved, [](const PartitionAtStart& partition) { return partition.isr.empty(); });
  const std::size_t place = moved.front().topic;
  const std::int32_t leaving = moved.front().isr.front();
  std::erase_if(moved,
                [&](const PartitionAtStart& one) { return one.topic != place || !contains(one.replicas, leaving); });
  moved.resize(std::min(moved.size(), kMovedMax));
  // A replica that is behind can keep a reassignment waiting, and one that is down adds another copy.
  const bool is_certain =
      is_calm(facts) && usual.until <= kCertainUntil && std::ranges::none_of(moved, &PartitionAtStart::is_degraded);
  SketchTopic& topic = sketch.topics[place];
  sketch.network = kGuessedNetwork;
  topic.holds = "1GB";
  ClusterStory story;
  const std::int64_t until = usual.until + kEach * static_cast<std::int64_t>(kMovedMax);
  for (const PartitionAtStart& partition : moved) {
    const std::string name = name_of(sketch, partition);
    Brokers to = partition.replicas;
    for (std::int32_t& broker : to) {
      if (broker != leaving && !contains(sketch.down, broker)) continue;
      Brokers taken = to;
      taken.push_back(leaving);
      broker = destination(sketch, taken, broker);
    }
    story.faults.push_back(fmt::format(R"({{"at": "{}s", "reassign": "{}", "to": {}, "throttle": "50MB/s"}})",
                                       usual.crash, name, brokers_of(to)));
    if (!is_certain) continue;
    story.expectations.push_back(fmt::format(R"j({{"at": "{}s", "isr({})": {}}})j", until - 1, name, brokers_of(to)));
  }
  story.title = "Replicas of this cluster move to other brokers";
  story.story = fmt::format(
      "b{} gives away replicas of {}, a gigabyte each. A throttle limits the copying, and a producer writes meanwhile.",
      leaving, topic.name);
  if (!sketch.down.empty())
    story.story += " Where these partitions have a replica on a broker that is down, that replica moves too.";
  story.clients = {busy_producer("p1", topic)};
  if (is_calm(facts)) story.expectations.emplace_back(R"({"never": "record_lost"})");
  return story;
}

}  // namespace scenarios
