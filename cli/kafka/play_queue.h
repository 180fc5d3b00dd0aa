// Plays scripts, several at a time, and returns the plays in the order of their starts.
#pragma once

#include <deque>
#include <memory>
#include <optional>

#include "cli/kafka/player.h"
#include "cli/kafka/rehearsed_file.h"
#include "cli/process/process.h"
#include "cli/process/signals.h"
#include "tools/rehearse/report/play.h"

namespace cli {

struct EndedPlay {
  reports::Play play;
  int exit = 0;            // the player's
  std::string messages{};  // its standard error, if that was held back
};

class PlayQueue {
 public:
  // A player's messages are held back if it inspects, or if there is more than one job.
  // `temporary_folder` is deleted before a signal ends the program, because no destructor runs then.
  PlayQueue(Player player, const RehearseArguments& arguments, int jobs, std::string temporary_folder = "");
  ~PlayQueue();  // stops the remaining players, and waits until they have cleaned up
  PlayQueue(const PlayQueue&) = delete;
  PlayQueue& operator=(const PlayQueue&) = delete;

  bool is_empty() const { return entries_.empty(); }
  bool is_full() const;

  // The play's folder has its script.
  void start(reports::Play play);

  // Supervises the players for a moment, and passes signals on. Returns the oldest play if that has ended.
  std::optional<EndedPlay> poll();

 private:
  struct Entry {
    reports::Play play;
    std::unique_ptr<Process> process;
    int job = 0;                                    // counts from 0; no two running plays share one
    std::optional<model::Duration> now{}, until{};  // as the player has last reported them
  };

  void announce(const reports::Play& play) const;
  bool holds_messages_back() const { return jobs_ > 1 || player_.inspects; }
  void supervise(Entry& entry) const;
  void await_players();

  Player player_;
  const RehearseArguments& arguments_;
  int jobs_;
  std::string temporary_folder_;
  std::optional<HeldSignals> signals_;  // while there are entries
  std::deque<Entry> entries_;
};

}  // namespace cli
