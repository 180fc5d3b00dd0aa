// Changes of a JSON tree that keep the places of what they take over, so that a mistake in a changed scenario is still
// shown where it was written.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "scenarios/json/json_value.h"

namespace scenarios {

inline constexpr std::string_view kHole = "?";

// RFC 7396: members of `patch` replace those of `target`, objects member by member; null takes a member away.
void merge_patch(Value& target, const Value& patch);

// Of JSON that the program has made itself.
Value tree_of_json(std::string_view json);
// The member of that name. A new one is an empty object, and comes last.
Value& member_in(Value& object, std::string_view key);
void erase_member(Value& object, std::string_view key);

std::size_t count_holes(const Value& tree);
void fill_holes(Value& tree, const Value& filling);
// Everything in `tree` stands where `place` stands: what is wrong with it is then told there.
void move_to(Value& tree, const Value& place);

// Numbers by their value, lists in any order (an ISR is a set), wherever the two stand.
bool same_value(const Value& a, const Value& b);

std::string json_string(std::string_view text);  // with its quotes
// ["b1", "b2"]: on one line.
std::string json_of(const Value& value);
// The same on lines of at most 100 columns where that can be, without a line break at the end.
std::string json_text_of(const Value& value, std::size_t indent = 0);

}  // namespace scenarios
