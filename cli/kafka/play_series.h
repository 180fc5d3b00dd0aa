// The plays of one `find --on-kafka`, with everything that the command line fixes in their worlds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/arguments.h"
#include "kafka/search/searched_play.h"
#include "scenarios/json/result.h"

namespace cli {

class PlaySeries {
 public:
  // nullopt: no world fits the options. Standard error has said why, and `exit` is set.
  static std::optional<PlaySeries> of(const SearchArguments& arguments, int& exit);

  // Plays count from 1. The result depends only on the number and the options. Play 1 of a given cluster draws no
  // settings.
  scenarios::PlayOrder at(std::int64_t play) const;

 private:
  explicit PlaySeries(const SearchArguments& arguments);

  std::string base_of(std::uint64_t seed) const;
  scenarios::Result<scenarios::PlayOrder> draw(std::int64_t play, std::uint64_t attempt) const;
  scenarios::Result<scenarios::PlayOrder> first_fitting(std::int64_t play) const;

  RunArguments run_;
  scenarios::PlayOrder common_;  // without a scenario
  std::string upgrade_to_;       // empty: the plays have no upgrade of their own
  std::string given_;            // the text of the user's scenario; empty: each play draws one
};

}  // namespace cli
