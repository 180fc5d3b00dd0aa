// `find --on-kafka`: plays random episodes of faults on Kafka's code, and saves and shrinks what breaks an invariant.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "cli/kafka/play_series.h"
#include "cli/kafka/player.h"
#include "cli/kafka/rehearsed_file.h"
#include "sim/search/record.h"

namespace cli {

struct PreparedSearch {
  SearchArguments search;
  RehearseArguments kafka;
  PlaySeries plays;
  Player player;
  std::string release;
  std::string subject;  // differs between searches of different worlds or different classes
};

// Starts no Kafka. nullopt: standard error has said why nothing can be played, and `exit` is set.
std::optional<PreparedSearch> prepare_search(std::string_view command, const SearchArguments& search,
                                             const RehearseArguments& kafka, int& exit);

// Both return false after they have printed an error.
struct SearchFiles {
  std::string folder;                                                            // with its slash
  std::function<bool(std::string& name, const std::string& text)> put_scenario;  // may change the name
  std::function<bool()> save_record;
};

// Makes the plays that `record` does not have yet, and then shrinks its findings. It saves the record after each play
// and each finding. A result other than 0 is the exit code of a command without a verdict.
int continue_on_kafka(const PreparedSearch& prepared, const SearchFiles& files, sim::SearchRecord& record);

}  // namespace cli
