// What a learner writes as an answer, and what it says. People write "yes" for true and "20" for 20; a range can say
// too little.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/json/json_value.h"
#include "scenarios/lab/lesson.h"

namespace scenarios {

// How an answer is written: "a number", "a list of brokers, [\"b1\", ...]", "\"yes\" or \"no\"".
std::string form_of(const Question& question);

// How the page asks for an answer.
enum class AnswerKind : std::uint8_t {
  one_of,   // one of options_of()
  some_of,  // any number of options_of()
  number,
  design,  // a part of the scenario, such as a list of faults
  text,
};
AnswerKind kind_of_answer(const Question& question);
// The words or names from which an answer is chosen. They do not depend on the right answer.
std::vector<std::string> options_of(const Question& question, const model::ClusterConfig& config);

// The answer as the question's rows and choices have it: true for "yes" or the other way round, 20 for "20",
// ["b1", "b2"] for "B1, b2", [] for an ISR of "none", and "none" for a leader of []. It keeps its place.
Value taken_as(const Question& question, Value answer);
// The nodes in a taken answer to a question about an ISR, a leader or a controller. Empty if the question asks for
// something else, or if the answer has anything but the names of different nodes.
std::optional<model::Replicas> nodes_named(const Question& question, const Value& answer,
                                           const model::ClusterConfig& config);
// Reports an answer that is no number where one is asked for, or neither yes nor no, in the words of a sheet. Other
// mistakes are reported by the expectations that the answer fills.
bool check_form(const Question& question, const Value& answer, Problems& problems);

// Of answers that can be read. 21 is the mistake {"at_least": 15, "at_most": 30}.
bool is_mistake(const Question& question, const Value& answer, const WrongAnswer& mistake);
// The answer allows several of those that the question knows, right or wrong: {"at_least": 0}. No run decides it.
bool is_too_wide(const Question& question, const Value& answer);

}  // namespace scenarios
