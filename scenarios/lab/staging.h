// How a lesson directs the page: what each screen shows, and the measure on which the lesson ends.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// The parts of the picture that a lesson can leave out. reports/page/src/picture/layers.ts hides them.
inline constexpr auto kLayers = std::to_array<std::string_view>(
    {"controller-epochs", "epochs", "fetches", "isr", "sessions", "watches", "watermarks"});

// Subjects and layers pass from the lesson to its switch, to each question and to each step, until one names its own.
struct Direction {
  std::string headline;               // empty: the page uses the sentence of the story
  std::vector<std::string> subjects;  // names of nodes
  std::vector<std::string> layers{kLayers.begin(), kLayers.end()};
  std::string partition{};  // the subject that is a partition; it passes only from a "show" to its steps
};

struct ShownStep {
  enum class Kind : std::uint8_t {
    proof,  // the step that decides the question
    time,   // `when.from`
    fact,   // the first fact after the previous step that meets `when`
    watch,  // the first watch of ZooKeeper that fires after the previous step
  };
  Kind kind{};
  sim::Expectation when;
  Direction direction;
  std::string picture;  // empty: the picture of the question
  Value written;        // for the place of a problem
};

// The member "show". Its direction holds at the start of a part, or at the curtain of a question.
struct Show {
  Direction direction;
  std::vector<ShownStep> steps;     // in the order of the run
  std::vector<Value> introduces{};  // names of terms, which the page explains first
};

struct Measure {
  enum class Kind : std::uint8_t { none, harm, number, time_until, answers };
  Kind kind{};
  std::string label, first_run;
  std::size_t harm = 0;                  // index into sim::kHarmMeasures
  std::array<sim::Expectation, 2> rows;  // by part: the state of a number, or the fact that ends a time
  std::array<std::string, 2> questions;  // by part: an id
};

// Reads the member "picture" of a question or a step: "brokers", "cluster", "leaders" or "partition". Returns "" if the
// member is missing.
std::string read_picture(const Value& object, Problems& problems);

struct Lesson;
// Reads every "show" and the "measure" of `value`, which is the member "lesson". The lesson has its questions and its
// plans already.
void read_staging(const Value& value, Lesson& lesson, Problems& problems);

}  // namespace scenarios
