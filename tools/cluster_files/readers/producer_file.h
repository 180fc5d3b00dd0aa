// Reads a producer's properties, with the keys of Kafka's Java client or of librdkafka (its CONFIGURATION.md).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/config.h"
#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/stories/cluster_sketch.h"
#include "tools/cluster_files/stories/cluster_story.h"

namespace model {
struct Profile;
}

namespace scenarios {

// Returns whether only a producer has this key.
bool is_producer_key(const std::string& key);
// Returns whether the scenario uses the key's value. A message may repeat such a value.
bool is_used_producer_key(std::string_view key);

struct SketchProducer {
  model::Acks acks = model::Acks::all;
  std::vector<SketchSetting> config{};
  model::Library library = model::Library::java;
};
// Returns the producer with the weakest acks, or nullopt if no file is a producer's. A file with a key that only
// librdkafka has selects that library. Keys that the client of `profile` does not have yet are left out.
std::optional<SketchProducer> read_producer(const model::Profile& profile, ClusterInput& input);

// Gives the story's first client the producer's settings, and removes the expectations that hold only with acks=all.
// A story that needs other acks than all to show its point keeps its own client.
void use_producer(const SketchProducer& producer, ClusterStory& story);

}  // namespace scenarios
