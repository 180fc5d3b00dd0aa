// Words for the moments between the lines of the story.
#pragma once

#include <string_view>

#include "model/facts/facts.h"

namespace reports::scene {

struct MoveWords {
  std::string_view verb{};  // follows the node's name on the time bar: "copies"
  std::string_view rule{};  // a sentence for "Why?" with the rule of the protocol behind the move
};
// Both are empty if the picture does not show such a fact as a move.
MoveWords move_words(const model::Fact& fact);

}  // namespace reports::scene
