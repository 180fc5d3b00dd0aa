// A run as a story: faults and facts turned into sentences, what belongs together in one line. What a
// reader can infer is left out (a broker that acts on what the controller decided); JSON has every fact.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "reports/text/colour.h"
#include "sim/kernel/plan.h"
#include "sim/run/run.h"

namespace reports {

inline constexpr std::size_t kLongestSentence = 160, kLongestLabel = 32;

// A line as a learner reads it. It tells nothing that happens after the line's time, whereas `what` and `why` may look
// ahead. Equal events within 100 ms count as one event, and so does one node's decision about many partitions.
struct PlainLine {
  std::string sentence = {};  // "b2 follows b3 and truncates its log. Ten acknowledged records are lost."
  std::string stress = {};    // the part of the sentence that matters most; may be empty
  std::string label = {};     // for the time bar: "b2 truncates its log"
};

// The names and figures from which a line's text is made.
struct Claims {
  std::set<std::string> tellers = {}, partitions = {}, nodes = {};
  std::int64_t records = 0;    // in all
  sim::Time until{INT64_MIN};  // the time of the last event that has joined the line
};

struct Line {
  sim::Time at;
  std::string who;   // "FAULT", "CLEAR", "ACT", "zk", "b2", "p1"
  std::string what;  // "t-0 no leader · leader epoch 1 · isr b2 b3"
  std::string why;   // "b1 is dead"; may be empty
  Ink ink = Ink::plain;
  std::vector<std::size_t> facts = {};  // of Outcome::facts: what it tells; of a fault none
  PlainLine plain = {};
  Claims claims = {};
  std::vector<model::NodeId> waiting = {};  // the clients, if the line is a step or the end of their wait
};

// In short, many lines that differ only in details become one without them: of a hundred partitions that their
// leader leaves, which epoch each of them is in. In full each line keeps them, for a question about one partition.
// Without routine, it also leaves out the partitions of __consumer_offsets that no group uses.
enum class Telling : std::uint8_t { in_short, in_full, without_routine };

// Needs Outcome::facts. The lines about backlogs and about committed records need the facts that come with
// each record as well; without them those lines are left out.
std::vector<Line> narrate(const sim::Plan& plan, const sim::Outcome& outcome, Telling telling = Telling::in_short);

}  // namespace reports
