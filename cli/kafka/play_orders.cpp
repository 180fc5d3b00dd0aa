#include "cli/kafka/play_orders.h"

#include <deque>
#include <filesystem>

#include "cli/kafka/folders.h"
#include "cli/kafka/play_queue.h"
#include "cli/output.h"
#include "cli/scenario_file.h"
#include "scenarios/json/json_edits.h"

namespace cli {
namespace {

int play_orders_in(const std::string& folder, PlayQueue& queue, const NextOrder& next, const TakePlay& take) {
  std::deque<scenarios::PlayOrder> playing;
  for (std::optional<scenarios::PlayOrder> order = next(); order || !queue.is_empty();) {
    if (const std::optional<EndedPlay> ended = queue.poll()) {
      if (ended->exit == kInterrupted) return kInterrupted;
      const auto play = read_searched_play(text_of_file(ended->play.folder + "/searched.json"), playing.front());
      if (ended->exit != kGood || !play) {
        print_error(ended->messages + "fencepost: the player has left no result\n");
        const bool is_explained =
            ended->exit == kUsage || ended->exit == sim::kMissingTool || ended->exit == exit_code(sim::kNoChecks);
        return is_explained ? ended->exit : kInternal;
      }
      std::error_code error;
      std::filesystem::remove_all(ended->play.folder, error);
      playing.pop_front();
      if (!take(*play)) break;
    } else if (order && !queue.is_full()) {
      reports::Play play;
      play.virtual_seed = static_cast<std::uint64_t>(part_or_null(order->scenario, "seed").integer);
      play.folder = make_play_folder(folder, "play").value_or("");
      if (play.folder.empty() || !write_file(play.folder + "/script.json", script_of(*order).value_or("")))
        return kUsage;
      queue.start(std::move(play));
      playing.push_back(*order);
      order = next();
    }
  }
  return kGood;
}

}  // namespace

int play_orders(const Player& player, const RehearseArguments& arguments, const NextOrder& next, const TakePlay& take) {
  const TemporaryFolder folder;
  PlayQueue queue(player, arguments, arguments.run.jobs, folder.path());
  return folder.path().empty() ? kUsage : play_orders_in(folder.path(), queue, next, take);
}

}  // namespace cli
