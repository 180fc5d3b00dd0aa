// The terms that lessons use. The answer sheets, the page and the manual all take their definitions from here.
// A meaning uses only terms that the course introduces no later than its own term.
#pragma once

#include <span>
#include <string_view>
#include <vector>

namespace reports {

struct Term {
  std::string_view name;
  std::string_view meaning;     // one or two sentences
  std::string_view words = {};  // the words that use the term, separated by '|'; empty: only its name
};

// In alphabetical order.
std::span<const Term> glossary();

std::vector<std::string_view> words_of_term(const Term& term);

// Whether the text has one of the term's words as a whole word, or with a plural "s". Capitals do not matter.
bool is_used_in(const Term& term, std::string_view text);

}  // namespace reports
