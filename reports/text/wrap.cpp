#include "reports/text/wrap.h"

#ifndef __wasi__
#include <utf8proc.h>
#endif

#include <algorithm>
#include <array>

#include "reports/text/escape.h"

namespace reports {
namespace {

#ifdef __wasi__
// The playground's module writes to no terminal, so it does without utf8proc's tables.
std::size_t width_of_character(std::string_view /*character*/) { return 1; }
#else
std::size_t width_of_character(std::string_view character) {
  if (character.size() == 1) return 1;
  std::array<utf8proc_uint8_t, 4> bytes{};
  std::ranges::copy(character, bytes.begin());
  utf8proc_int32_t code = 0;
  utf8proc_iterate(bytes.data(), std::ssize(character), &code);
  // macOS stores a syllable in a file name as its letters. The vowel and the final consonant join the first letter.
  const int kind = utf8proc_get_property(code)->boundclass;
  if (kind == UTF8PROC_BOUNDCLASS_V || kind == UTF8PROC_BOUNDCLASS_T) return 0;
  return static_cast<std::size_t>(utf8proc_charwidth(code));
}
#endif

}  // namespace

std::size_t width_of(std::string_view text) {
  std::size_t width = 0;
  for_each_character(text, [&](std::string_view character) { width += width_of_character(character); });
  return width;
}

void append_wrapped(std::string& out, std::string_view text, std::size_t indent, std::size_t columns) {
  append_wrapped(out, text, indent, columns, indent);
}

void append_wrapped(std::string& out, std::string_view words, std::size_t indent, std::size_t columns,
                    std::size_t used) {
  const std::string line = one_line(words);
  std::string_view text = line;
  bool is_first = true;
  while (!text.empty()) {
    const std::size_t length = std::min(text.find(' '), text.size());
    const std::string_view word = text.substr(0, length);
    if (!is_first && used + 1 + width_of(word) > columns) {
      out += '\n';
      out.append(indent, ' ');
      used = indent;
      is_first = true;
    }
    if (!is_first) {
      out += ' ';
      ++used;
    }
    out += word;
    used += width_of(word);
    is_first = false;
    text.remove_prefix(std::min(length + 1, text.size()));
  }
  out += '\n';
}

void append_parts(std::string& out, std::string_view text, std::string_view separator, std::size_t indent,
                  std::size_t columns, std::size_t used) {
  while (used + width_of(text) > columns) {
    // The separator ends with a blank, which the line break replaces.
    std::size_t length = 0;
    for (std::size_t at = text.find(separator); at != std::string_view::npos; at = text.find(separator, at + 1)) {
      if (length > 0 && used + width_of(text.substr(0, at + separator.size() - 1)) > columns) break;
      length = at + separator.size() - 1;
    }
    if (length == 0) break;
    // A separator that is a word must not wrap to a line of its own.
    const bool drops_separator = separator.starts_with(' ') && used + width_of(text.substr(0, length)) > columns;
    append_wrapped(out, text.substr(0, drops_separator ? length + 1 - separator.size() : length), indent, columns,
                   used);
    out.append(indent, ' ');
    used = indent;
    text.remove_prefix(length + 1);
  }
  append_wrapped(out, text, indent, columns, used);
}

std::string with_broken_lines(std::string_view text, std::size_t columns) {
  std::string out;
  while (!text.empty()) {
    const std::size_t length = std::min(text.find('\n'), text.size());
    const std::string_view line = text.substr(0, length);
    text.remove_prefix(std::min(length + 1, text.size()));
    const std::size_t begin = std::min(line.find_first_not_of(' '), line.size());
    const std::string_view words = line.substr(begin);
    out.append(begin, ' ');
    if (width_of(line) <= columns || words.starts_with("again: ") || words.starts_with("why: ")) {
      out.append(words) += '\n';
    } else {
      append_wrapped(out, words, begin + 4, columns, begin);
    }
  }
  return out;
}

std::string indented(const std::string& lines) {
  std::string text;
  for (std::size_t at = 0; at < lines.size();) {
    const std::size_t end = lines.find('\n', at) + 1;
    text += "  " + lines.substr(at, end - at);
    at = end;
  }
  return text;
}

std::string text_of_table(const std::vector<TextRow>& rows, std::string_view alignments) {
  std::vector<std::size_t> widths;
  for (const TextRow& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], width_of(row[i]));
  }
  std::string text;
  for (const TextRow& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      const std::string gap(widths[i] - width_of(row[i]), ' ');
      line += (i < alignments.size() && alignments[i] == '>' ? gap + row[i] : row[i] + gap) + "  ";
    }
    text += line.erase(line.find_last_not_of(' ') + 1) + "\n";
  }
  return text;
}

std::string padded(std::string_view text, std::size_t width) {
  const std::size_t used = width_of(text);
  return std::string(text) + std::string(used < width ? width - used : 0, ' ');
}

}  // namespace reports
