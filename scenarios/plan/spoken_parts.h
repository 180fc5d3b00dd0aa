// What the readers of faults, expectations and states in words have in common.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/result.h"
#include "scenarios/plan/state_words.h"

namespace scenarios::spoken {

inline constexpr std::string_view kTyped = "typed";  // in the place of a file's name
inline constexpr std::size_t kSuggestionsMax = 5;

std::string_view bare(std::string_view words);
// Splits at the separators that are in no parentheses or brackets, and leaves out empty parts.
std::vector<std::string_view> split(std::string_view text, std::string_view separators);
std::string joined(std::span<const std::string_view> words);  // by blanks

// These return JSON.
std::string list_of(std::string_view words);
std::string plain_or_quoted(std::string_view text);

std::string in_quotes(std::string_view words);                    // for a message; long words are shortened
std::string write_one_of(const std::vector<std::string>& words);  // "write 'a' or 'b'"
// A result without a value. Its problem has no place.
Result<std::string> wrong(std::string message, std::string hint, std::string_view code = "bad-value");

struct Comparison {
  std::string_view state, sign, value;
};
std::optional<Comparison> comparison_in(std::string_view words);
std::string example_of(const StateWord& word);  // "isr(t-0) == b1 b2"
// These return the members of a JSON object, without its braces. They do not check names.
Result<std::string> members_of_state(const Comparison& asked);
Result<std::string> members_of_fact(std::string_view form, std::string_view words);  // `form`: "fact" or "never"
Result<std::string> members_of_fault(std::string_view words);

// Each of these returns a hint for words with a mistake. It offers an example only if that example completes the
// words, because any other example would mean something else.
std::string hint_on_fault(std::string_view words);
std::string hint_on_expectation(std::string_view words);
std::string hint_with_example(std::string_view words, const std::string& example, std::string_view otherwise);

// The readers of JSON describe a mistake in JSON's terms. This replaces those terms, and shortens a list of names.
void put_in_words(Problem& problem, std::string_view words, const std::string& hint);

}  // namespace scenarios::spoken
