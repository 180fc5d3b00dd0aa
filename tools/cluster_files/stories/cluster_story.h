// What happens to a sketched cluster, and what then holds with every seed. The loader takes the text that comes of it:
// names, numbers and limits are its own.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/config.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {

// What the expectations are decided by, as the loader reads it.
struct SketchFacts {
  model::BrokerSettings broker;  // of the first partition's preferred leader
  model::QuorumSettings quorum;
  std::int32_t min_insync = 1;     // of the first topic
  bool is_capped = true;           // by the number of replicas
  bool is_unclean = false;         // an election may be, and this version's controllers heed it
  bool clears_dead_leader = true;  // also if the controller dies with that leader (KAFKA-3143)
};
SketchFacts facts_of(const ClusterSketch& sketch);

// Whole seconds.
struct StoryTimes {
  std::int64_t crash = 10, length = 20, until = 60;
  std::int64_t back() const { return crash + length; }
};
// Long enough for these settings to notice a death, to elect and to have everybody back.
StoryTimes times_of(const ClusterSketch& sketch, const SketchFacts& facts);
std::int64_t rounded_up(model::Duration duration);  // to seconds
// False: with these settings followers leave the ISR and return without any fault.
bool is_calm(const SketchFacts& facts);

struct ClusterStory {
  std::string title, story;
  std::vector<std::string> clients, faults;  // entries of the lists, in JSON
  std::vector<std::string> expectations;
};
// A story that takes the sketch to change it adds what the files do not say: a network, and data.
inline constexpr std::string_view kGuessedNetwork = "1Gbit/s";

// Every story starts from the state that the sketch describes (sketch_state.h).
//
// The leader of the first partition that has one dies and returns: what everyday life looks like.
ClusterStory crash_of_leader(const ClusterSketch& sketch, const SketchFacts& facts);
// The broker whose disk matters most comes back with an empty one. nullopt: the only broker with replicas is the only
// controller too, and nothing of the cluster would be left.
std::optional<ClusterStory> disk_lost(ClusterSketch& sketch, const SketchFacts& facts);
// The rack that hurts most loses power. nullopt: no running server has a known rack.
std::optional<ClusterStory> rack_outage(const ClusterSketch& sketch, const SketchFacts& facts);
// Each broker in turn stops and starts, with producers of the first topic and of the one at `weakest`. `waits`: for
// the broker before to be in all its ISRs again.
ClusterStory rolling_restart(ClusterSketch& sketch, const SketchFacts& facts, std::size_t weakest, bool waits);
// Replicas of the first topic leave one broker under a throttle. A new broker joins if no other can take them.
ClusterStory reassignment(ClusterSketch& sketch, const SketchFacts& facts);

std::string text_of(const ClusterSketch& sketch, const ClusterStory& story);

// An entry of "clients": a producer with acks=all that is done ten seconds before `until`.
std::string producer_of(const std::string& name, const std::string& topic, std::int64_t until);
std::string quoted(const std::string& word);                   // "b1", in JSON
std::string seconds(std::int64_t count);                       // "10s"
std::string brokers_of(const std::vector<std::int32_t>& ids);  // ["b1", "b2"]

}  // namespace scenarios
