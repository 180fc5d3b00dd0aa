// The positions of the page's cursor, and which log each of them is about. They are chosen from the first run, so that
// the second run only has to stop at them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "reports/scene/boards.h"
#include "reports/story/narrate.h"
#include "sim/why/causes.h"

namespace reports::scene {

// What is remarkable about a picture, whatever its line says.
enum class Drama : std::uint8_t {
  none,
  retried,     // a producer has repeated records, and the log has each of them once
  stuck,       // no leader can be elected now
  zombie,      // a running node acts in a role that its successor has taken over
  wrong_log,   // a log has duplicates or failed records, or differs from the leader's
  unreadable,  // the leader's high watermark is below a record that was acknowledged with acks=all
  repaired,    // a follower has just truncated a whole epoch, in whose place the leader has an earlier one
};

// How much attention a moment between lines deserves while the run plays.
enum class Weight : std::uint8_t {
  minor,    // no record travels: a high watermark moves, or a write is acknowledged
  routine,  // a record travels, or only time passes
  news,     // its sentence should be read
};

// A step is an event or a fault, as CausalRun::order counts them.
struct Moment {
  sim::Time at;
  std::size_t steps = 0;  // how many steps have happened; the last of them is the moment's own
  // How many steps the picture shows. A line that sums up several steps is drawn after the last of them.
  std::size_t shown_steps = 0;
  std::optional<std::size_t> line = {};
  std::optional<std::size_t> fact = {};  // index into Outcome::facts of what happens; empty if only time passes
  std::size_t board = 0;
  // If a producer with acks=0 sees its connection close, the number of the event in which the broker refused its write.
  std::uint64_t refused_write = 0;
  bool is_watch = false;    // a watch of ZooKeeper fires
  bool is_aside = false;    // a move on another board than the one that the story is about
  std::string label = {};   // makes a moment between lines a stop
  std::uint32_t fault = 0;  // the number of the fault that the line tells, or 0
  // The scene fills these in when it takes the picture.
  std::string says = {};    // only between lines
  std::string remark = {};  // only at a line: a further sentence, about what only the logs reveal
  Drama drama = Drama::none;
  Weight weight = Weight::routine;
};

// Returns the moments in the order of time: one for each line, one before each fault, the start, the end, each of
// `times`, up to 120 whole seconds, about 300 at which a record or a vote moves, and up to 120 at which a write with
// acks=0 is refused. Watches, long work and the records of "also_at" have moments too. Apart from those, the choice
// depends only on the run before the moment and on the run's length, so a later fault leaves it alone.
std::vector<Moment> choose_moments(const sim::Plan& plan, const sim::CausalRun& run, const std::vector<Line>& lines,
                                   const Boards& boards, const std::vector<sim::Time>& times);

// Returns the number of the fault that each line tells, or 0.
std::vector<std::uint32_t> faults_of_lines(const sim::Plan& plan, const sim::Outcome& outcome,
                                           const std::vector<Line>& lines);

// The moment of the first broken invariant, or else of an expected repair of diverged logs, or else of the first loss,
// or else the most telling one after the first fault. The scene must have taken the pictures.
std::size_t key_moment(const sim::Plan& plan, const sim::Outcome& outcome, const std::vector<Line>& lines,
                       const std::vector<Moment>& moments);

}  // namespace reports::scene
