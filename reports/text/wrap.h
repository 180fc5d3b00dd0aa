// Wraps words into lines of limited width.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace reports {

// Columns that a text takes on a terminal. A Korean syllable takes two, and a combining mark none.
std::size_t width_of(std::string_view text);
std::string padded(std::string_view text, std::size_t width);  // with spaces behind it
std::string indented(const std::string& lines);                // by two columns; each line ends with a line break

// Returns a line for each row, with two spaces between its columns. A column stands at the right if its letter in
// `alignments` is '>'.
using TextRow = std::vector<std::string>;
std::string text_of_table(const std::vector<TextRow>& rows, std::string_view alignments = "");

// Appends `text` and a line break to a line that is `indent` columns long; what does not fit goes to further lines,
// indented. A word that is longer than a line stays whole. Control characters are written out: the words may be those
// of a file.
void append_wrapped(std::string& out, std::string_view text, std::size_t indent, std::size_t columns);
// The same to a line of another length than the indentation of those that follow.
void append_wrapped(std::string& out, std::string_view text, std::size_t indent, std::size_t columns, std::size_t used);

// The same, but a line breaks after a `separator` where it can, so that the parts stay whole.
void append_parts(std::string& out, std::string_view text, std::string_view separator, std::size_t indent,
                  std::size_t columns, std::size_t used);

// Breaks the lines that are too long. The rest of a line is indented four columns deeper than its beginning. A command
// ("again: ...", "why: ...") stays on one line, so that it can be copied.
std::string with_broken_lines(std::string_view text, std::size_t columns);

}  // namespace reports
