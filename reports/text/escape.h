// Foreign text (titles, paths, what a run found) inside the formats that reports write. The result is
// always well-formed: bytes that are not UTF-8 become U+FFFD.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace reports {

// Length of the well-formed UTF-8 sequence at the beginning of `text`; 0 if there is none. Overlong forms,
// surrogates and values beyond U+10FFFF are not well-formed.
std::size_t utf8_length(std::string_view text);

inline constexpr std::string_view kReplacement = "\xEF\xBF\xBD";

// Calls `take` with each character of `text`: one well-formed sequence of UTF-8 at a time.
template <typename Take>
void for_each_character(std::string_view text, const Take& take) {
  while (!text.empty()) {
    const std::size_t length = utf8_length(text);
    take(length == 0 ? kReplacement : text.substr(0, length));
    text.remove_prefix(length == 0 ? 1 : length);
  }
}

// Returns "\n", "\r" or "\t" with its backslash, as C and JSON write them. Returns nothing for any other character.
constexpr std::string_view named_escape(char c) {
  return c == '\n' ? "\\n" : c == '\r' ? "\\r" : c == '\t' ? "\\t" : "";
}

// For a terminal, on one line: control characters, C1 included, are written out ("\x1b"), so that no text of a file
// can move the cursor or forge a line.
std::string one_line(std::string_view text);
// The same for lines of one's own that have foreign words in them: their breaks and tabs stay.
std::string plain_lines(std::string_view text);

// For XML 1.0: markup is escaped, characters that XML does not allow are written out ("\x1b"). In an attribute line
// breaks and tabs become character references, since a parser would make blanks of them.
std::string xml_text(std::string_view text);
std::string xml_attribute(std::string_view text);

// For a workflow command of GitHub: the message behind "::", or the value of a property before it.
std::string github_message(std::string_view text);
std::string github_property(std::string_view text);

// For a cell of a table in Markdown (as GitHub renders it), which is one line: no markup, no HTML, no mention.
std::string markdown(std::string_view text);

}  // namespace reports
