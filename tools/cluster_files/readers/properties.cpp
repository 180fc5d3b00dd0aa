#include "tools/cluster_files/readers/properties.h"

#if __has_include(<utf8cpp/utf8.h>)
#include <utf8cpp/utf8.h>
#else
#include <utf8.h>
#endif

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>

#include "scenarios/json/json_value.h"

namespace scenarios {
namespace {

bool is_properties_blank(char c) { return c == ' ' || c == '\t' || c == '\f'; }
bool is_line_end(char c) { return c == '\n' || c == '\r'; }

// The text of a key and its value. Lines that end in a backslash are joined, and each byte keeps its place in the file.
struct LogicalLine {
  std::string text;
  std::vector<std::size_t> at;
  std::size_t end = 0;  // in the file, behind the last byte

  void clear() {
    text.clear();
    at.clear();
  }
  void push(char c, std::size_t offset) {
    text += c;
    at.push_back(offset);
    end = offset + 1;
  }
  void pop() {
    text.pop_back();
    at.pop_back();
  }
  std::size_t place(std::size_t i) const { return i < at.size() ? at[i] : end; }
};

class Lines {
 public:
  explicit Lines(std::string_view text) : text_(text), at_(text.size() - without_mark(text).size()) {}

  bool next(LogicalLine& line) {
    line.clear();
    if (!skip_to_content()) return false;
    bool is_escaped = false;
    while (at_ < text_.size()) {
      const char c = text_[at_];
      if (!is_line_end(c)) {
        is_escaped = c == '\\' && !is_escaped;
        line.push(c, at_++);
        continue;
      }
      skip_line_end();
      if (!is_escaped) return true;
      line.pop();
      is_escaped = false;
      // Java's reader is done with the line here, be it empty; behind CR LF it first looks for more.
      if (at_ >= text_.size() && !text_.ends_with("\r\n")) return true;
      if (line.text.empty() && !skip_to_content()) return false;
      skip_blanks();
    }
    if (is_escaped) line.pop();
    return true;
  }

 private:
  void skip_blanks() {
    while (at_ < text_.size() && is_properties_blank(text_[at_])) ++at_;
  }
  void skip_line_end() {
    const bool is_pair = text_.substr(at_, 2) == "\r\n";
    at_ += is_pair ? 2 : 1;
  }
  // Over empty lines and comments. False: the text ends.
  bool skip_to_content() {
    while (true) {
      skip_blanks();
      if (at_ >= text_.size()) return false;
      if (is_line_end(text_[at_])) {
        skip_line_end();
      } else if (text_[at_] == '#' || text_[at_] == '!') {
        while (at_ < text_.size() && !is_line_end(text_[at_])) ++at_;
      } else {
        return true;
      }
    }
  }

  std::string_view text_;
  std::size_t at_;
};

std::optional<char32_t> hex4(std::string_view digits) {
  if (digits.size() != 4) return std::nullopt;
  char32_t code = 0;
  for (const char c : digits) {
    const char32_t digit = c >= '0' && c <= '9'   ? static_cast<char32_t>(c - '0')
                           : c >= 'a' && c <= 'f' ? static_cast<char32_t>(c - 'a' + 10)
                           : c >= 'A' && c <= 'F' ? static_cast<char32_t>(c - 'A' + 10)
                                                  : 16U;
    if (digit == 16U) return std::nullopt;
    code = code * 16U + digit;
  }
  return code;
}

// One part of a logical line without its escapes. Java's strings are UTF-16: two \u may make one character.
class Unescaper {
 public:
  Unescaper(const LogicalLine& line, std::vector<BadEscape>& bad) : line_(line), bad_(bad) {}

  std::string read(std::size_t begin, std::size_t end) {
    for (std::size_t i = begin; i < end;) i = line_.text[i] == '\\' ? escape(i, end) : plain(i);
    flush();
    return std::move(out_);
  }

 private:
  // Half a character has no UTF-8, so U+FFFD replaces it and the escapes directly behind it.
  void flush() {
    try {
      utf8::utf16to8(units_.begin(), units_.end(), std::back_inserter(out_));
    } catch (const utf8::invalid_utf16&) {
      out_ += "\uFFFD";
    }
    units_.clear();
  }
  std::size_t plain(std::size_t i) {
    flush();
    out_ += line_.text[i];
    return i + 1;
  }
  std::size_t escape(std::size_t i, std::size_t end) {
    if (i + 1 >= end) return end;
    const char c = line_.text[i + 1];
    if (c == 'u') return unicode(i, end);
    constexpr std::string_view kLetters = "tnrf", kMeaning = "\t\n\r\f";
    const std::size_t letter = kLetters.find(c);
    if (letter == std::string_view::npos) return plain(i + 1);
    flush();
    out_ += kMeaning[letter];
    return i + 2;
  }
  std::size_t unicode(std::size_t i, std::size_t end) {
    const std::size_t stop = std::min(i + 6, end);
    const auto code = hex4(std::string_view(line_.text).substr(i + 2, stop - std::min(i + 2, stop)));
    if (!code) {
      bad_.push_back({line_.place(i), line_.place(stop - 1) + 1});
      return stop;
    }
    units_ += static_cast<char16_t>(*code);
    return stop;
  }

  const LogicalLine& line_;
  std::vector<BadEscape>& bad_;
  std::string out_;
  std::u16string units_;  // the latest consecutive \u escapes, which are not yet in out_
};

// The key ends at the first blank, '=' or ':' without a backslash; one '=' or ':' may stand among the blanks behind it.
Property split(const LogicalLine& line, std::vector<BadEscape>& bad) {
  const std::string& text = line.text;
  std::size_t key_end = 0;
  for (bool is_escaped = false; key_end < text.size(); ++key_end) {
    const char c = text[key_end];
    if (!is_escaped && (c == '=' || c == ':' || is_properties_blank(c))) break;
    is_escaped = c == '\\' && !is_escaped;
  }
  std::size_t value = key_end;
  for (bool has_separator = false; value < text.size(); ++value) {
    const bool is_separator = !has_separator && (text[value] == '=' || text[value] == ':');
    if (!is_separator && !is_properties_blank(text[value])) break;
    has_separator = has_separator || is_separator;
  }
  Property property;
  property.key = Unescaper(line, bad).read(0, key_end);
  property.value = Unescaper(line, bad).read(value, text.size());
  property.key_begin = line.place(0);
  property.key_end = key_end == 0 ? property.key_begin : line.place(key_end - 1) + 1;
  property.value_begin = line.place(value);
  property.value_end = line.end;
  return property;
}

}  // namespace

PropertiesText split_properties(std::string_view text) {
  PropertiesText properties;
  if (text.size() > kTextBytesMax) return properties;
  Lines lines(text);
  // Reading one more than the limit is enough to refuse the file.
  for (LogicalLine line; properties.entries.size() <= kPropertiesMax && lines.next(line);) {
    properties.entries.push_back(split(line, properties.bad_escapes));
  }
  return properties;
}

bool is_plain_key(std::string_view key) {
  constexpr std::size_t kKeyMax = 100;
  if (key == "listeners") return true;
  return key.size() <= kKeyMax && key.find('.') != std::string_view::npos &&
         std::all_of(key.begin(), key.end(), [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' ||
                  c == '-';
         });
}

bool has_plain_key(const Property& property) {
  return is_plain_key(property.key) && (!property.value.empty() || property.value_begin != property.key_end);
}

std::vector<Property> read_properties(const PropertiesText& properties, Problems& problems) {
  const Source& source = problems.source();
  if (source.text().size() > kTextBytesMax) {
    problems.error("too-large", source.position(0), 0,
                   "the file has " + std::to_string(source.text().size()) + " bytes; at most " +
                       std::to_string(kTextBytesMax) + " are read");
    return {};
  }
  for (const BadEscape& bad : properties.bad_escapes) {
    problems.error("bad-escape", source.position(bad.begin), bad.end, "\\u is followed by four hexadecimal digits",
                   "write \\\\ for a backslash");
  }
  if (properties.entries.size() > kPropertiesMax) {
    const Property& beyond = properties.entries.back();
    problems.error("too-many", source.position(beyond.key_begin), beyond.key_end,
                   "a file has at most " + std::to_string(kPropertiesMax) + " keys");
  }
  std::vector<Property> last;
  std::map<std::string_view, std::size_t> places;
  for (const Property& property : properties.entries) {
    const auto [place, is_new] = places.emplace(property.key, last.size());
    if (is_new) {
      last.push_back(property);
      continue;
    }
    const std::string name = has_plain_key(property) ? "\"" + property.key + "\"" : "this key";
    const std::int32_t line = source.position(last[place->second].key_begin).line;
    problems.warning(
        "duplicate-key", source.position(property.key_begin), property.key_end,
        name + " appears in line " + std::to_string(line) + " already; the last value is used, as in Kafka");
    last[place->second] = property;
  }
  return last;
}

}  // namespace scenarios
