// Has the player carry out the plays of a search, several at a time.
#pragma once

#include <functional>
#include <optional>

#include "cli/kafka/player.h"
#include "cli/kafka/rehearsed_file.h"
#include "kafka/search/searched_play.h"

namespace cli {

using NextOrder = std::function<std::optional<scenarios::PlayOrder>()>;  // nullopt: there is no further play
using TakePlay = std::function<bool(const scenarios::SearchedPlay&)>;    // false: no further play is wanted

// `take` gets the plays in the order of `next`, whatever the number of jobs. Each scenario must load. The logs are
// deleted. A result other than 0 is the exit code of a command without a verdict; standard error has said why.
int play_orders(const Player& player, const RehearseArguments& arguments, const NextOrder& next, const TakePlay& take);

}  // namespace cli
