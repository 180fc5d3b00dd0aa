// A walk through a run by commands, each a line of words: where it goes, what it shows, what it watches, and forks.
// It knows no terminal and no file except the scenario that it saves.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/arguments.h"
#include "reports/why/step_view.h"
#include "sim/why/time_machine.h"

namespace cli {

struct StepAnswer {
  enum class Kind : std::uint8_t { good, refused, unmet, ended };  // unmet: what was expected is not so
  Kind kind = Kind::good;
  std::string text;  // with its line breaks

  // Of a sentence, which gets its line break.
  static StepAnswer refused(std::string_view sentence);
  static StepAnswer not_so(std::string_view sentence);
};

class StepSession {
 public:
  // `scenario`: the text of the run's file, of which `plan` was made.
  StepSession(const StepArguments& arguments, sim::Plan plan, std::string scenario, reports::StepViewOptions view);

  std::string opening() const;
  std::string prompt() const;  // "742 16.205> "
  // An empty line repeats the last command that moved.
  StepAnswer take(std::string_view line);

  // All that may stand in the place of the last word of `line`, for completion.
  std::vector<std::string> completions(std::string_view line) const;

 private:
  using Handler = StepAnswer (StepSession::*)(std::string_view);
  struct Command {
    std::string_view name, key, usage, about;
    Handler handler;
    bool moves = false;
    std::string_view examples = {};  // lines
  };
  static const std::vector<Command>& commands();
  const Command* find_command(std::string_view word) const;

  StepAnswer next(std::string_view words);
  StepAnswer previous(std::string_view words);
  StepAnswer tell(std::string_view words);
  StepAnswer go(std::string_view words);
  StepAnswer run(std::string_view words);
  StepAnswer back(std::string_view words);
  StepAnswer look(std::string_view words);
  StepAnswer change(std::string_view words);
  StepAnswer around(std::string_view words);
  StepAnswer why(std::string_view words);
  StepAnswer watch(std::string_view words);
  StepAnswer unwatch(std::string_view words);
  StepAnswer expect(std::string_view words);
  StepAnswer fork(std::string_view words);
  StepAnswer undo(std::string_view words);
  StepAnswer save(std::string_view words);
  StepAnswer help(std::string_view words);
  StepAnswer quit(std::string_view words);

  // Goes there and shows the move, and which watches changed.
  StepAnswer arrive(std::size_t place);
  StepAnswer move_by(std::string_view words, bool forward);
  StepAnswer search(std::string_view words, bool forward);
  // The move with the next step (or the one before) that `is_wanted`.
  template <typename IsWanted>
  std::optional<std::size_t> find_step(bool forward, IsWanted is_wanted) const;
  // The same for a question that needs the details of each event, and therefore runs the plan again.
  using IsWantedEvent = std::function<bool(const sim::WalkedStep&)>;
  std::optional<std::size_t> find_event(bool forward, const IsWantedEvent& is_wanted) const;
  std::vector<std::string> fact_names() const;                           // that occur in the run
  std::optional<model::NodeId> node_named(std::string_view word) const;  // also as the story has it: "zk"
  std::optional<reports::Watch> read_watch(std::string_view words, std::string& wrong) const;
  std::string changed_watches();
  // A plan of `scenario`, as the arguments change it.
  std::optional<sim::Plan> plan_of(const std::string& scenario, std::string& wrong) const;
  void start(sim::Plan plan);

  struct Watched {
    reports::Watch watch;
    std::string last;
  };
  struct Fork {
    std::string before;  // the scenario without it
    std::string fault;
    std::size_t place = 0;
  };

  StepArguments arguments_;
  std::string scenario_;
  reports::StepViewOptions view_;
  std::unique_ptr<sim::TimeMachine> machine_;
  std::unique_ptr<reports::StepWords> words_;
  std::vector<Watched> watched_;
  std::vector<Fork> forks_;
  std::string last_move_ = "next";
};

}  // namespace cli
