#include "scenarios/json/json_lookalikes.h"

#include <algorithm>
#include <array>

#include "scenarios/json/lookalikes.h"
#include "scenarios/json/quantities.h"
#include "scenarios/json/text_parts.h"

namespace scenarios {
namespace {

bool is_of_number(char c) { return (c >= '0' && c <= '9') || c == '-' || c == '+' || c == '.'; }
bool ends_value(char c) { return std::string_view(",:;={}[]\"\r\n").find(c) != std::string_view::npos; }

// In JSON's quotes, as far as it can be shown.
std::string as_json_string(std::string_view words) {
  constexpr std::size_t kShownMax = 60;
  const bool is_plain = words.size() <= kShownMax && words.find_first_of("\"\\") == std::string_view::npos;
  return is_plain ? "write \"" + std::string(words) + "\"" : "put it between \" and \"";
}

// 60O0 and 1l0 have letters that look like digits. No unit consists of these letters.
std::optional<std::string> with_digits_for_letters(std::string_view words) {
  constexpr std::size_t kDigitsMax = 20;
  const bool fits = words.size() <= kDigitsMax && words.find_first_not_of("0123456789OoIl") == std::string_view::npos;
  if (!fits || !is_of_number(words.front())) return std::nullopt;
  std::string number(words);
  for (char& c : number) c = c == 'O' || c == 'o' ? '0' : c == 'I' || c == 'l' ? '1' : c;
  return number;
}

// Signs that are seen as something else, or not at all.
struct Sign {
  std::string_view sign, message, hint;
};
constexpr std::array kLookalikeSigns{
    Sign{"\u00A0", "a no-break space, probably copied from a web page", "write a normal space"},
    Sign{"\u202F", "a no-break space, probably copied from a web page", "write a normal space"},
    Sign{"\u200B", "an invisible space, probably copied from a web page", "delete it"},
    Sign{"\uFEFF", "a byte-order mark in the middle of the text: two files were joined", "delete it"},
    Sign{"#", "a comment begins with //", "write // instead of #"},
    Sign{";", "a comma separates values, not a semicolon", "write a comma"},
    Sign{"=", "a colon separates a key from its value", "write a colon instead of ="},
};
std::optional<Lookalike> sign_at(std::string_view text, std::size_t at) {
  for (const Sign& row : kLookalikeSigns) {
    if (!text.substr(at).starts_with(row.sign)) continue;
    return Lookalike{at, at + row.sign.size(), std::string(row.message), std::string(row.hint)};
  }
  return std::nullopt;
}

std::optional<Lookalike> placeholder_at(std::string_view text, std::size_t at) {
  // {{ id }}: the first brace has opened an object.
  const std::size_t begin = at > 0 && text.substr(at - 1, 2) == "{{" ? at - 1 : at;
  const std::string_view line = text.substr(begin, text.find_first_of("\r\n", begin) - begin);
  const std::string_view found = placeholder_in(line);
  if (found.empty() || found.data() != line.data()) return std::nullopt;
  return Lookalike{begin, begin + found.size(), "a placeholder that is not filled in", "write the value"};
}

std::optional<Lookalike> quotes_at(std::string_view text, std::size_t at) {
  const auto quoted = foreign_quotes_at(text.substr(at));
  if (!quoted) return std::nullopt;
  const bool is_curly = text[at] != '\'' && text[at] != '`';
  return Lookalike{
      at, at + quoted->end,
      is_curly ? "curly quotes from a word processor are not valid in JSON" : "JSON allows only double quotes",
      as_json_string(quoted->word)};
}

// A string that its line does not end.
std::optional<Lookalike> open_string_at(std::string_view text, std::size_t at) {
  if (text[at] != '"') return std::nullopt;
  std::size_t end = at + 1;
  while (end < text.size() && text[end] != '"' && text[end] != '\n' && text[end] != '\r') {
    end += text[end] == '\\' ? 2 : 1;
  }
  if (end < text.size() && text[end] == '"') return std::nullopt;
  return Lookalike{at, at + 1, "this string has no closing quote in its line", "write \" at its end"};
}

struct OtherWord {
  std::string_view word, hint;
};
// Of Python, JavaScript and people in a hurry.
constexpr std::array kOtherWords{
    OtherWord{"True", "write true"},
    OtherWord{"TRUE", "write true"},
    OtherWord{"False", "write false"},
    OtherWord{"FALSE", "write false"},
    OtherWord{"Null", "write null"},
    OtherWord{"NULL", "write null"},
    OtherWord{"nil", "write null"},
    OtherWord{"undefined", "write null"},
    OtherWord{"NaN", "write a number"},
    OtherWord{"Infinity", "write a number"},
    OtherWord{"None", "write null, or \"none\" if the word is meant"},
};

std::optional<Lookalike> number_at(std::string_view text, std::size_t begin, std::string_view number) {
  const std::size_t end = begin + number.size();
  // {"rate": 1,5}: the 5 stands where a key is expected.
  const bool has_comma = begin > 1 && text[begin - 1] == ',' && is_digit(text[begin - 2]);
  if (has_comma && std::all_of(number.begin(), number.end(), is_digit)) {
    std::size_t first = begin - 1;
    while (first > 0 && is_of_number(text[first - 1])) --first;
    const std::string whole(text.substr(first, begin - 1 - first));
    return Lookalike{first, end, "a number has a point and no comma",
                     "write " + whole + "." + std::string(number) + " or " + whole + std::string(number)};
  }
  const bool is_odd = number.starts_with('+') || number.starts_with('.') || number.ends_with('.') ||
                      (number.size() > 1 && number.front() == '0' && is_digit(number[1])) ||
                      std::count(number.begin(), number.end(), '.') > 1;
  if (!is_odd) return std::nullopt;
  return Lookalike{begin, end, std::string(number) + " is not a JSON number", "numbers are written 5, -5 and 0.5"};
}

}  // namespace

std::optional<Lookalike> lookalike_at(std::string_view text, std::size_t at) {
  if (at >= text.size()) return std::nullopt;
  if (auto found = sign_at(text, at)) return found;
  if (auto found = placeholder_at(text, at)) return found;
  if (auto found = quotes_at(text, at)) return found;
  if (auto found = open_string_at(text, at)) return found;
  // 60s: the number has been read, and the error is what follows it.
  std::size_t begin = at, end = at;
  while (begin > 0 && is_of_number(text[begin - 1])) --begin;
  while (end < text.size() && !ends_value(text[end]) && text.substr(end, 2) != "//") ++end;
  const std::string_view words = trimmed(text.substr(begin, end - begin), " \t");
  if (words.empty() || words == "true" || words == "false" || words == "null") return std::nullopt;
  if (std::all_of(words.begin(), words.end(), is_of_number)) return number_at(text, begin, words);
  for (const OtherWord& row : kOtherWords) {
    if (row.word != words) continue;
    return Lookalike{begin, begin + words.size(), "JSON does not know " + std::string(words), std::string(row.hint)};
  }
  if (const std::optional<std::string> number = with_digits_for_letters(words)) {
    return Lookalike{begin, begin + words.size(), "this number has a letter in it", "write " + *number};
  }
  return Lookalike{begin, begin + words.size(),
                   is_digit(words.front()) ? "a number with a unit needs quotes" : "a word needs quotes",
                   as_json_string(words)};
}

}  // namespace scenarios
