// Puts the clients of a cluster's files into a story.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "tools/cluster_files/readers/client_file.h"
#include "tools/cluster_files/stories/cluster_story.h"

namespace scenarios {

// Replaces each of the story's producers by one for each producer's file, and adds a subscriber for each consumer's
// file. The expectations that hold only with acks=all go if a producer has other acks. A story that needs acks=1 to
// show its point also keeps its own producer.
void use_clients(const std::vector<FileClient>& clients, ClusterStory& story);

// Returns "app", "app-b", "app-c" and so on. No name ends in a digit, because --consumers numbers the members.
std::string consumer_name(std::size_t index);

}  // namespace scenarios
